"""Judges cgctl analyze, diff, check and plan with compilers, test runners and other outside tools.

scripts/eval-analysis.sh installs the tools and runs this. Every part works on a copy of its sources.
"""

import argparse
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

DEAD_CODE = ["github.com/dlclark/regexp2@v1.11.0",
             "github.com/google/pprof@v0.0.0-20240727154555-813a5fbdbec8"]
RELEASES = [("github.com/yuin/goldmark", "v1.1.0", "v1.7.4"),
            ("github.com/alecthomas/kong", "v0.2.4", "v0.9.0"),
            ("github.com/goccy/go-yaml", "v1.8.0", "v1.15.0")]
GO_MODULE = "github.com/google/go-cmp@v0.6.0"
TESTED_MODULE = "github.com/spf13/pflag@v1.0.5"
NPM_PACKAGE = "@tanstack/query-core@5.59.0"
PYTHON_PACKAGE = "click==8.1.7"
JAVA_SOURCES = "commons-cli:commons-cli:1.6.0"
SARIF_SCHEMA = "github.com/owenrumney/go-sarif/v3@v3.3.1"  # carries the OASIS schema
RENAMES, BREAKS, MIN_GIVEN = 50, 30, 0.8
MIN_GIVEN_PYTHON_JAVA, MAX_LACKING = 0.75, 0.005
REFUSED, VIOLATED = 7, 8  # exit codes of cgctl

Result = subprocess.CompletedProcess[str]


class Evaluation:
    """A local node, scratch copies of sources, and the verdicts so far."""

    def __init__(self, args: argparse.Namespace, scratch: Path) -> None:
        self.tools = Path(args.cache) / "tools"
        self.bin = Path(args.bin).resolve()
        self.repo = Path(args.repo).resolve() if args.repo else None
        self.scratch = scratch
        self.seed: int = args.seed
        self.missed: list[str] = []
        self.env = {k: v for k, v in os.environ.items() if not k.startswith("CGCTL_")} | {
            "CGCTL_CONFIG": str(scratch / "cgctl.yaml"), "XDG_STATE_HOME": str(scratch / "state"),
            "GOFLAGS": "-mod=mod '-gcflags=-N -l'", "GOWORK": "off"}

    def run(self, cwd: Path, *command: str | Path, stdin: str = "", check: bool = True) -> Result:
        result = subprocess.run([str(c) for c in command], cwd=cwd, env=self.env, input=stdin,
                                capture_output=True, text=True, errors="replace", timeout=3600)
        if check and result.returncode != 0:
            raise RuntimeError(f"{command} failed:\n{result.stdout[-1000:]}{result.stderr[-1000:]}")
        return result

    def cgctl(self, cwd: Path, *args: str, check: bool = True) -> Result:
        return self.run(cwd, self.bin / "cgctl", *args, check=check)

    def json(self, cwd: Path, *args: str) -> Any:
        return json.loads(self.cgctl(cwd, *args, "-o", "json", "--limit", "1000000").stdout)

    def module(self, spec: str) -> Path:
        return Path(json.loads(self.run(self.scratch, "go", "mod", "download", "-json", spec).stdout)["Dir"])

    def checkout(self, source: Path, name: str) -> Path:
        """Copies sources into a new git repository, and ingests it as the only repository."""
        tree = self.scratch / "trees" / name
        shutil.rmtree(tree, ignore_errors=True)
        for repo in json.loads(self.cgctl(self.scratch, "repo", "list", "-o", "json").stdout)["repositories"]:
            self.cgctl(self.scratch, "repo", "delete", repo["name"])
        tree.mkdir(parents=True)
        self.run(tree, "git", "init", "-q")
        self.commit(source, tree)
        return tree

    def commit(self, source: Path, tree: Path) -> str:
        self.run(tree, "git", "rm", "-rq", "--ignore-unmatch", ".")
        shutil.copytree(source, tree, dirs_exist_ok=True, symlinks=True,
                        ignore=shutil.ignore_patterns(".git", "node_modules"))
        self.run(tree, "chmod", "-R", "u+w", ".")
        if (source / "node_modules").exists():
            (tree / "node_modules").symlink_to(source / "node_modules")
        if (tree / "go.mod").exists():
            self.run(tree, "go", "list", "-test", "-deps", "./...", check=False)  # completes go.sum
        self.run(tree, "git", "add", "-A")
        self.run(tree, "git", "-c", "user.name=eval", "-c", "user.email=eval@example.com", "commit", "-qm", ".")
        self.cgctl(tree, "ingest", "--name", tree.name, "--replace")
        return self.run(tree, "git", "rev-parse", "HEAD").stdout.strip()

    def restore(self, tree: Path) -> None:
        self.run(tree, "git", "checkout", "-q", ".")

    def go_sources(self, *specs: str) -> list[tuple[str, Path]]:
        if self.repo:
            return [(self.repo.name, self.repo)] if (self.repo / "go.mod").exists() else []
        return [(spec, self.module(spec)) for spec in specs]

    def verdict(self, ok: bool, text: str) -> None:
        print("ok    " if ok else "MISSED", text, flush=True)
        if not ok:
            self.missed.append(text)

    def go_test(self, tree: Path, *packages: str) -> tuple[set[tuple[str, str]], set[tuple[str, str]]]:
        """Returns the (package, test) pairs that pass and that fail."""
        out = self.run(tree, "go", "test", "-json", "-vet=off", "-timeout=10m", *packages, check=False).stdout
        events = [json.loads(line) for line in out.splitlines() if line.startswith("{")]
        passed, failed = ({(e["Package"], e["Test"].split("/")[0]) for e in events
                           if e["Action"] == action and "Test" in e} for action in ("pass", "fail"))
        return passed - failed, failed

    def go_errors(self, tree: Path) -> set[str]:
        """Type-checks all packages with their tests."""
        result = self.run(tree, "go", "vet", "-atomic", "./...", check=False)
        return set(result.stderr.splitlines()) if result.returncode else set()


def detail(text: str) -> None:
    print("      ", text, flush=True)


def share(part: int, whole: int) -> str:
    return f"{part}/{whole} ({100 * part / whole:.1f} %)" if whole else "0/0"


def delete(tree: Path, symbols: list[Any]) -> None:
    lines: dict[str, set[int]] = {}
    for s in symbols:
        lines.setdefault(s["path"], set()).update(range(s["line"], s["end_line"] + 1))
    for path, gone in lines.items():
        text = (tree / path).read_bytes().split(b"\n")
        (tree / path).write_bytes(b"\n".join(x for i, x in enumerate(text, 1) if i not in gone))


def dead_code(e: Evaluation) -> None:
    for name, source in e.go_sources(*DEAD_CODE):
        tree = e.checkout(source, "dead")
        found = e.json(tree, "analyze", "dead-code", "--tests")["symbols"]
        closed = e.json(tree, "analyze", "dead-code", "--tests", "--exported")["symbols"]
        certain = [d["symbol"] for d in found if d["certain"]]
        report = json.loads(e.run(tree, e.tools / "deadcode", "-test", "-json", "./...").stdout) or []
        theirs = {(f["Position"]["File"], f["Position"]["Line"]) for p in report for f in p["Funcs"]}

        def recall(symbols: list[Any]) -> str:
            return share(len(theirs & {(s["path"], s["line"]) for s in symbols}), len(theirs))

        before, _ = e.go_test(tree, "./...")
        known = e.go_errors(tree)
        delete(tree, certain)
        if files := sorted({s["path"] for s in certain if s["language"] == "go"}):
            e.run(tree, e.tools / "goimports", "-w", *files)
        errors = e.go_errors(tree) - known
        after, _ = e.go_test(tree, "./...")
        for package, test in sorted(before - after)[:5] * 2:  # some depend on timing
            if (package, test) not in after:
                after |= e.go_test(tree, "-count=1", f"-run=^{test}$", package)[0]
        e.verdict(not errors and bool(before) and before <= after,
                  f"dead code in {name}: deleted {len(certain)} certain of {len(found)}; {len(errors)} compile "
                  f"errors; {share(len(before & after), len(before))} of tests still pass; recall against "
                  f"deadcode: certain {recall(certain)}, with possibly {recall([d['symbol'] for d in found])}, "
                  f"with --exported {recall([d['symbol'] for d in closed])}")
        for line in sorted(errors) + [str(t) for t in sorted(before - after)]:
            detail(line)


def apidiff_names(module: str, report: str) -> set[tuple[str, str]]:
    """Returns (directory, top-level name) for each incompatible change; no name for a removed package."""
    names = set()
    for line in report.splitlines():
        subject = line.removeprefix("- ").split(": ")[0]
        if subject.startswith("package "):
            names.add((subject.removeprefix("package " + module).strip("/") or ".", ""))
        elif line.startswith("- "):
            subject = subject.split("method set of ")[-1].replace("(*", "").replace("*", "")
            m = re.match(r"(?:\./([^.]+)\.)?(\w+)", subject)
            if m:
                names.add((m[1] or ".", m[2]))
    return {n for n in names if "internal" not in n[0].split("/")}


def breaking(e: Evaluation) -> None:
    for module, old, new in [] if e.repo else RELEASES:
        tree = e.checkout(e.module(f"{module}@{old}"), "releases")
        base = e.run(tree, "git", "rev-parse", "HEAD").stdout.strip()
        e.run(tree, e.tools / "apidiff", "-m", "-w", e.scratch / "old.api", module)
        head = e.commit(e.module(f"{module}@{new}"), tree)
        e.run(tree, e.tools / "apidiff", "-m", "-w", e.scratch / "new.api", module)
        theirs = apidiff_names(module, e.run(tree, e.tools / "apidiff", "-m", "-incompatible",
                                             e.scratch / "old.api", e.scratch / "new.api").stdout)
        ours = set()
        for b in e.json(tree, "diff", f"{base}..{head}", "--breaking")["breaking"]:
            s = b["symbol"]
            directory = os.path.dirname(s["path"]) or "."
            if s["key"].split(" ")[1] == module:  # not a nested module
                top = s["qualified_name"].split(".")[-2] if s["kind"] in ("Method", "Field") else s["name"]
                ours.add((directory, "" if (directory, "") in theirs else top))
        both = len(ours & theirs)
        e.verdict(both > 0 and both >= 0.8 * len(ours) and both >= 0.6 * len(theirs),
                  f"breaking changes in {module} {old}..{new}: precision "
                  f"{share(both, len(ours))}, recall {share(both, len(theirs))}")
        for label, names in ("only ours", ours - theirs), ("only apidiff", theirs - ours):
            if names:
                detail(f"{label}: " + " ".join(f"{d}.{n}" for d, n in sorted(names)))


def sample(e: Evaluation, tree: Path, condition: str) -> list[Any]:
    """Returns the symbols outside of tests that meet a condition, in a seeded order."""
    result = e.json(tree, "query", "MATCH (s:Symbol) WHERE NOT s.test AND NOT s.generated AND "
                    f"{condition} RETURN s ORDER BY s.key")
    symbols = [row[0] for row in result["rows"]]
    random.Random(e.seed).shuffle(symbols)
    return symbols


def renames(e: Evaluation, name: str, tree: Path, languages: str, errors: Callable[[], set[str]],
            least: float = MIN_GIVEN) -> None:
    known, given, broken = errors(), 0, 0
    kinds: Counter[str] = Counter()
    # Constructors and Go's embedded fields have no name of their own.
    symbols = [s for s in sample(e, tree, f"s.language IN {languages} AND NOT s:Constructor")
               if (s["language"], s["kind"]) != ("go", "Field") or re.match(r"\w+ [^`]", s["signature"])][:RENAMES]
    for s in symbols:
        kinds[s["kind"]] += 1
        result = e.cgctl(tree, "plan", "rename", s["key"], s["name"] + "Renamed", "--patch", check=False)
        if result.returncode != 0:
            reasons = [x for x in result.stderr.splitlines() if x.startswith(("# uncertain", "cgctl"))]
            detail(f"refused {s['kind']} {s['name']} ({s['path']}:{s['line']}): {reasons[0]}")
            broken += result.returncode not in (REFUSED, 2)
            continue
        given += 1
        e.run(tree, "git", "apply", stdin=result.stdout)
        if new := errors() - known:
            broken += 1
            detail(f"BROKEN {s['kind']} {s['name']} ({s['path']}:{s['line']}): {sorted(new)[-3:]}")
        e.restore(tree)
    e.verdict(broken == 0 and given >= least * len(symbols) > 0,
              f"renames in {name}: {share(given, len(symbols))} given, {broken} do not compile; "
              f"{len(known)} errors beforehand; sample: {dict(kinds.most_common())}")


def rename_go(e: Evaluation) -> None:
    for name, source in e.go_sources(GO_MODULE):
        tree = e.checkout(source, "go")
        renames(e, name, tree, "['go']", lambda: e.go_errors(tree))


def npm_sources(e: Evaluation) -> Path:
    source = e.scratch / "npm"
    source.mkdir()
    archive = e.run(source, "npm", "pack", "--silent", NPM_PACKAGE).stdout.strip()
    e.run(source, "tar", "xzf", archive, "--strip-components=1", "--exclude=__tests__", "package/src",
          "package/package.json")
    (source / archive).unlink()
    (source / "src" / "globals.d.ts").write_text("declare const process: any\n")
    (source / "tsconfig.json").write_text(json.dumps({"include": ["src"], "compilerOptions": {
        "strict": True, "target": "es2022", "module": "esnext", "moduleResolution": "bundler",
        "skipLibCheck": True, "types": []}}))
    return source


def rename_ts(e: Evaluation) -> None:
    if e.repo and not (e.repo / "tsconfig.json").exists():
        return
    tree = e.checkout(e.repo or npm_sources(e), "typescript")

    def errors() -> set[str]:
        out = e.run(tree, e.tools / "node_modules/.bin/tsc", "--noEmit", "--pretty", "false", check=False)
        # Without columns and messages, which a rename changes.
        return {re.sub(r",\d+\): error (TS\d+).*", r") \1", x) for x in out.stdout.splitlines() if "error TS" in x}

    renames(e, e.repo.name if e.repo else NPM_PACKAGE, tree, "['typescript', 'tsx']", errors)


def python_tree(e: Evaluation) -> Path:
    source = e.scratch / "python"
    if not source.exists():
        source.mkdir()
        e.run(source, e.tools / "venv/bin/pip", "download", "-q", "--no-deps", "--no-binary",
              PYTHON_PACKAGE.split("=")[0], PYTHON_PACKAGE)
        archive = next(source.glob("*.tar.gz"))
        e.run(source, "tar", "xzf", archive, "--strip-components=1")
        archive.unlink()
    return e.checkout(source, "python")


def pytest_failures(e: Evaluation, tree: Path, *options: str) -> set[str]:
    out = e.run(tree, "env", f"PYTHONPATH={tree / 'src'}:{Path(__file__).resolve().parent}",
                "PYTHONDONTWRITEBYTECODE=1", e.tools / "venv/bin/pytest", "-q", "--tb=no", "-rfE",
                "-p", "no:cacheprovider", *options, check=False)
    failures = {x.split(" - ")[0] for x in out.stdout.splitlines() if x.startswith(("FAILED", "ERROR"))}
    return failures if " passed" in out.stdout else failures | {"no test passes"}


def java_errors(e: Evaluation, tree: Path) -> set[str]:
    out = e.run(tree, "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-nowarn", "-d", e.scratch / "classes",
                *tree.rglob("*.java"), check=False)
    return {x for x in out.stderr.splitlines() if "error" in x}


def deletions(e: Evaluation, name: str, tree: Path, errors: Callable[[], set[str]]) -> None:
    known = errors()
    certain = [d["symbol"] for d in e.json(tree, "analyze", "dead-code", "--certain")["symbols"]]
    delete(tree, certain)
    new = errors() - known
    e.restore(tree)
    e.verdict(not new and "no test passes" not in known,
              f"dead code in {name}: deleted {len(certain)} certain; {len(new)} new errors")


def rename_python(e: Evaluation) -> None:
    if not e.repo:
        tree = python_tree(e)
        deletions(e, PYTHON_PACKAGE, tree, lambda: pytest_failures(e, tree))
        renames(e, PYTHON_PACKAGE, tree, "['python'] AND s.path STARTS WITH 'src/'",
                lambda: pytest_failures(e, tree), MIN_GIVEN_PYTHON_JAVA)


def rename_java(e: Evaluation) -> None:
    if e.repo:
        return
    source = e.scratch / "java"
    source.mkdir()
    e.run(source, "mvn", "-q", "dependency:unpack", f"-Dartifact={JAVA_SOURCES}:jar:sources", "-DoutputDirectory=.")
    tree = e.checkout(source, "java")
    deletions(e, JAVA_SOURCES, tree, lambda: java_errors(e, tree))
    renames(e, JAVA_SOURCES, tree, "['java']", lambda: java_errors(e, tree), MIN_GIVEN_PYTHON_JAVA)


def trace_python(e: Evaluation) -> None:
    """Compares callers and dead code with the calls that a run of the tests makes."""
    if e.repo:
        return
    tree, log = python_tree(e), e.scratch / "calls.json"
    pytest_failures(e, tree, "-p", "trace_calls", f"--trace-calls={log}")
    functions = [s for s in sample(e, tree, "s:Callable") if s["path"].startswith("src/")]
    by_start = {(s["path"], s["line"]): s["key"] for s in functions}
    observed: dict[str, set[tuple[str, int]]] = {}
    for path, line, caller_path, caller_line in json.loads(log.read_text()):
        if key := by_start.get((path, line)):
            observed.setdefault(key, set()).update([(caller_path, caller_line)] if caller_path else [])
    dead = {d["symbol"]["key"] for d in e.json(tree, "analyze", "dead-code", "--certain")["symbols"]}
    complete, lacking = 0, 0
    for s in functions:
        answer = e.json(tree, "callers", s["key"])
        if not answer["trailer"]["complete"]:
            continue
        complete += 1
        callers = [r["symbol"] for r in answer["relations"]]
        # Nested functions of one name share a symbol, whose span is that of the first.
        sites = {(x["path"], x["line"]) for r in answer["relations"] for x in r["edge"]["sites"]}
        if missing := [f"{path}:{line}" for path, line in sorted(observed.get(s["key"], set()) - sites) if not any(
                c["path"] == path and c["line"] <= line <= c["end_line"] for c in callers)]:
            lacking += 1
            detail(f"{s['name']} ({s['path']}:{s['line']}) is also called at {missing[:3]}")
    e.verdict(bool(observed) and not dead & observed.keys() and lacking <= MAX_LACKING * complete,
              f"traced tests of {PYTHON_PACKAGE}: {len(observed)} functions ran, {len(dead & observed.keys())} of "
              f"them certainly dead; {share(complete, len(functions))} complete, {share(lacking, complete)} "
              "of those lack an observed caller")


def break_function(tree: Path, s: Any) -> bool:
    """Makes a function panic on entry; False if its body does not begin at the end of a line."""
    lines = (tree / s["path"]).read_text().split("\n")
    for i in range(s["line"] - 1, s["end_line"] - 1):
        if lines[i].endswith("{") and not lines[i].endswith(("struct {", "interface {")):
            lines[i] += ' panic("broken")'
            (tree / s["path"]).write_text("\n".join(lines))
            return True
    return False


def failing(e: Evaluation, tree: Path, tests: set[tuple[str, str]]) -> bool:
    """Reports whether any of the tests fails."""
    return any(e.run(tree, "go", "test", "-vet=off", "-timeout=5m", package, "-run",
                     "^(" + "|".join(sorted(t for p, t in tests if p == package)) + ")$", check=False).returncode
               for package in sorted({p for p, _ in tests}))


def tests(e: Evaluation) -> None:
    for name, source in e.go_sources(TESTED_MODULE):
        tree = e.checkout(source, "tested")
        healthy, _ = e.go_test(tree, "./...")
        done = noticed = missed = selections = 0
        for s in sample(e, tree, "s:Callable AND s.language = 'go' AND NOT s.abstract"):
            if done == BREAKS or not break_function(tree, s):
                continue
            done += 1
            report = json.loads(e.cgctl(tree, "check", "--repo", tree.name, "-o", "json", check=False).stdout)
            selected = healthy & {(re.sub(r"[ _]test$", "", t["symbol"]["qualified_name"].rsplit(".", 1)[0]),
                                   t["symbol"]["name"]) for t in report["tests"]}
            selections += len(selected)
            noticed += failing(e, tree, selected)
            if failing(e, tree, healthy - selected):
                missed += 1
                detail(f"{s['qualified_name']}: a test that was not selected fails")
            e.restore(tree)
        e.verdict(missed == 0 and noticed > 0 and done == BREAKS,
                  f"test selection in {name}: {done} functions broken; selected tests fail for {noticed}, others "
                  f"for {missed}; {share(selections, done * len(healthy))} of all test runs selected")


POLICY = """
rules:
  - {id: complexity, complexity: {cyclomatic: 1}, severity: warning}
  - {id: imports, description: No "os" here, forbid: {from: ., to: os}}
  - {id: query, cypher: "MATCH (f:Function {name: 'added'}) RETURN f"}
  - {id: unlocated, cypher: "RETURN '[a] {0}' AS message"}
  - {id: broken, cypher: "MATCH (f:Nonsense) RETURN f"}
  - {id: cycles, no_new_cycles: package}
exceptions:
  - {rule: query, reason: Accepted., expires: 2999-01-01}
"""


def sarif(e: Evaluation) -> None:
    tree = e.checkout(e.module(TESTED_MODULE), "sarif")
    (tree / ".codegraph-policy.yaml").write_text(POLICY)
    (tree / "a dded.go").write_text('package pflag\nimport "os"\nfunc added(b bool) { if b { os.Exit(1) } }\n')
    result = e.cgctl(tree, "check", "--repo", tree.name, "-o", "sarif", check=False)
    source = (e.module(SARIF_SCHEMA) / "pkg/report/v210/sarif/schema.go").read_text()
    (e.scratch / "schema.json").write_text(source[source.index("`") + 1:source.rindex("`")])

    def valid(log: str) -> bool:
        (e.scratch / "log.json").write_text(log)
        return e.run(e.scratch, e.tools / "venv/bin/check-jsonschema", "--schemafile", "schema.json",
                     "log.json", check=False).returncode == 0

    results = len(json.loads(result.stdout)["runs"][0]["results"])
    accepted, control = valid(result.stdout), valid(result.stdout.replace('"warning"', '"severe"'))
    e.verdict(result.returncode == VIOLATED and results == 5 and accepted and not control,
              f"SARIF with {results} results: valid {accepted}; with a planted mistake valid {control}")


PARTS: dict[str, Callable[[Evaluation], None]] = {
    "dead-code": dead_code, "breaking": breaking, "rename-go": rename_go, "rename-ts": rename_ts,
    "rename-python": rename_python, "rename-java": rename_java, "trace-python": trace_python,
    "tests": tests, "sarif": sarif}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in "--cache", "--bin", "--only", "--port":
        parser.add_argument(option, required=True)
    parser.add_argument("--repo")
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    parts = args.only.split(",") if args.only else list(PARTS)
    if unknown := set(parts) - set(PARTS):
        parser.error(f"unknown parts {sorted(unknown)}; there are {list(PARTS)}")
    if args.repo and not any((Path(args.repo) / f).exists() for f in ("go.mod", "tsconfig.json")):
        parser.error(f"{args.repo} has neither a go.mod nor a tsconfig.json")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the node is stopped
    with tempfile.TemporaryDirectory(prefix="eval-analysis-") as scratch:
        e = Evaluation(args, Path(scratch))
        e.cgctl(e.scratch, "dev", "up", "--nodes", "1", "--base-port", args.port)
        try:
            for part in parts:
                try:
                    PARTS[part](e)
                except RuntimeError as error:
                    e.verdict(False, f"{part}: {error}")
        finally:
            e.cgctl(e.scratch, "dev", "down")
    return 1 if e.missed else 0


if __name__ == "__main__":
    sys.exit(main())
