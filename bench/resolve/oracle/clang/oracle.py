"""Says what libclang makes of the C or C++ files of a directory; see ../../doc.go for the lines.

usage: oracle.py c|cpp HEADERS DIR OUT.jsonl   (HEADERS: those of the compiler itself)

Each source file is compiled on its own, with every directory that holds headers searched for them,
or with the flags of compile_commands.json. What does not compile is not graded; a header is if some
file that compiles includes it, but for the parts that no such file compiles. CPPFLAGS go to all.
"""

import json
import os
import sys

from clang.cindex import Index, TranslationUnit

import tree

ENDINGS = {"c": (".c",), "cpp": (".cc", ".cpp", ".cxx", ".c++")}
HEADERS = (".h", ".hh", ".hpp", ".hxx", ".inl", ".ipp")
STANDARD = {"c": ["-x", "c", "-std=gnu11"], "cpp": ["-x", "c++", "-std=gnu++17"]}
SKIP = {".git", "vendor", "node_modules"}


def files(root):
    for base, dirs, names in os.walk(root):
        dirs[:] = sorted(d for d in dirs if d not in SKIP)
        for name in sorted(names):
            yield os.path.join(base, name)


def commands(root):
    """The flags of compile_commands.json by file, if there is one."""
    out = {}
    for where in ("", "build"):
        name = os.path.join(root, where, "compile_commands.json")
        if not os.path.exists(name):
            continue
        with open(name, encoding="utf-8") as f:
            for c in json.load(f):
                args = c.get("arguments") or c["command"].split()
                path = os.path.normpath(os.path.join(c["directory"], c["file"]))
                out[path] = ["-working-directory=" + c["directory"]] + [
                    a for a in args[1:] if a[:2] in ("-I", "-D", "-U", "-s", "-i")]
    return out


def main():
    language, headers, root, out = sys.argv[1:]
    root = os.path.realpath(root)
    sources, dirs = [], []
    for path in files(root):
        end = os.path.splitext(path)[1].lower()
        if end in ENDINGS[language]:
            sources.append(path)
        if end in HEADERS and os.path.dirname(path) not in dirs:
            dirs.append(os.path.dirname(path))
    dirs += {d.rsplit("/include/", 1)[0] + "/include" for d in dirs if "/include/" in d[len(root):]}
    dirs.sort(key=lambda d: (d.count("/"), d))
    # behind the system's, for trees carry replacements of those for other platforms
    search = ["-idirafter" + d for d in [root] + dirs if d != root + "/include"]
    search.append("-I" + root + "/include")  # before a copy of the library that is installed
    flags = commands(root)
    index, facts, failed = Index.create(), tree.Facts(root), []
    for path in sources:
        args = STANDARD[language] + ["-isystem", headers, "-w", "-ferror-limit=1"]
        args += os.environ.get("CPPFLAGS", "").split()
        near = ["-I" + os.path.dirname(path)]
        unit = index.parse(path, args=args + flags.get(path, near + search),
                           options=TranslationUnit.PARSE_DETAILED_PROCESSING_RECORD)
        errors = [d for d in unit.diagnostics if d.severity >= 3]
        if errors:
            failed.append(os.path.relpath(path, root) + ": " + errors[0].spelling)
            continue
        facts.unit(unit)
    facts.write(out)
    print(f"{len(sources) - len(failed)} of {len(sources)} files compile", file=sys.stderr)
    for line in failed[:20]:
        print("  not graded: " + line, file=sys.stderr)


main()
