"""Gathers what the syntax trees of several translation units say of the files of one directory."""

import ctypes
import functools
import json
import os

from clang.cindex import (Cursor, CursorKind as K, File, SourceLocation, SourceRange, c_object_p,
                            conf)

import kinds


class Ranges(ctypes.Structure):
    _fields_ = [("count", ctypes.c_uint), ("ranges", ctypes.POINTER(SourceRange))]


def function(name, args, result):
    f = getattr(conf.lib, name)
    f.argtypes, f.restype = args, result
    return f


FILE_LOCATION = function("clang_getFileLocation", [SourceLocation, ctypes.POINTER(ctypes.c_void_p)] +
                         [ctypes.POINTER(ctypes.c_uint)] * 3, None)
INCLUDED = function("clang_getIncludedFile", [Cursor], c_object_p)
SKIPPED = function("clang_getAllSkippedRanges", [ctypes.c_void_p], ctypes.POINTER(Ranges))
OVERRIDDEN = function("clang_getOverriddenCursors", [
    Cursor, ctypes.POINTER(ctypes.POINTER(Cursor)), ctypes.POINTER(ctypes.c_uint)], None)


class Facts:
    """What is known so far. A definition is known by its USR until all units were seen."""

    def __init__(self, root):
        self.root = root
        self.names = {}  # handles of files -> paths, for one unit
        self.text = {}
        self.files = set()
        self.skipped = {}  # path -> ranges that no unit compiled
        self.defs = {}  # place -> (name, kind)
        self.homes = {}  # USR -> places where it is defined
        self.told = {}  # USR -> (place, name, kind) where it is declared
        self.sites = {}  # (what, place) -> targets
        self.impls = set()
        self.imports = set()
        self.seen = set()  # declarations of headers that an earlier unit had

    # Places

    def path(self, handle):
        """The path of a file in the tree, None for others."""
        if not handle.value:
            return None
        if handle.value not in self.names:
            full = os.path.realpath(File(ctypes.cast(handle, c_object_p)).name)
            inside = full.startswith(self.root + "/")
            self.names[handle.value] = os.path.relpath(full, self.root) if inside else None
        return self.names[handle.value]

    def place(self, location):
        """Where something is written: in the argument of a macro if it comes from there, else where
        the macro is used. None outside of the tree."""
        handle, at = ctypes.c_void_p(), ctypes.c_uint()
        FILE_LOCATION(location, ctypes.byref(handle), None, None, ctypes.byref(at))
        path = self.path(handle)
        return (path, at.value) if path else None

    def source(self, path):
        """The bytes of a file."""
        if path not in self.text:
            with open(os.path.join(self.root, path), "rb") as f:
                self.text[path] = f.read()
        return self.text[path]

    def reads(self, place, name):
        """Whether a name stands at a place."""
        return bool(name) and self.source(place[0]).startswith(name.encode(), place[1])

    def line(self, place):
        """The line of a place, up to it."""
        text = self.source(place[0])
        return text[text.rfind(b"\n", 0, place[1]) + 1:place[1]]

    # One unit

    def unit(self, unit):
        self.names = {}
        here = set()
        for c in unit.cursor.get_children():
            place = self.place(c.location)
            if place is None:
                continue
            here.add(place[0])
            if c.kind == K.MACRO_DEFINITION:
                self.define(c, place, "macro")
            elif c.kind == K.MACRO_INSTANTIATION:
                if self.reads(place, c.spelling) and not self.line(place).lstrip().startswith(b"#"):
                    self.refer("ref", place, c.referenced)
            elif c.kind == K.INCLUSION_DIRECTIVE:
                self.include(c, place[0])
            else:
                whole = (place, c.extent.end.offset, c.kind.value, c.spelling)
                if whole not in self.seen:
                    self.seen.add(whole)
                    self.visit(c, None)
        here.add(os.path.relpath(os.path.realpath(unit.spelling), self.root))
        self.skip(unit, here)
        self.files |= here

    def include(self, c, source):
        to = INCLUDED(c)
        to = self.path(ctypes.cast(to, ctypes.c_void_p)) if to else None
        if to:
            self.imports.add((source, "to", to))
        else:
            self.imports.add((source, "ext", ". . " + kinds.escape(c.spelling) + "/"))

    def skip(self, unit, here):
        """Notes which parts of the files were not compiled, in this unit or an earlier one."""
        found = {p: set() for p in here}
        ranges = SKIPPED(unit.obj)
        for n in range(ranges.contents.count):
            r = ranges.contents.ranges[n]
            start, end = self.place(r.start), self.place(r.end)
            if start and end and start[0] in found:
                found[start[0]].update(range(start[1], end[1]))
        for path, parts in found.items():
            old = self.skipped.get(path)
            self.skipped[path] = parts if old is None else old & parts

    # Definitions

    def define(self, c, place, kind):
        name = kinds.name_of(c)
        if not self.reads(place, name):
            kind = "anonymous"  # a macro makes it, or it has no name
        usr = c.get_usr()
        if kind == "macro" or c.is_definition() or c.kind in kinds.ALIASES:
            self.defs[place] = (name, kind)
            self.homes.setdefault(usr, set()).add(place)
        else:
            self.told.setdefault(usr, (place, name, kind))

    def visit(self, c, inside, made=None):
        """Goes through a cursor. inside is the function that it stands in; made names what is
        constructed, if c only wraps that, as for the temporaries among its arguments."""
        kind = kinds.DEFINED.get(c.kind)
        if kind:
            place = self.place(c.location)
            if place:
                self.define(c, place, "local" if inside else kind)
                self.hierarchy(c, place)
            if c.kind in kinds.CALLABLE:
                inside = c
        before = None  # the last name of a type or member: what a constructor is called by
        for x in c.get_children():
            k = x.kind
            if k in (K.CALL_EXPR, K.UNEXPOSED_EXPR) and before is not None and self.constructs(c):
                made = before
            if k == K.CALL_EXPR:
                self.call(x, made)
            elif k in kinds.NAMES:
                before = self.outermost(before, x)
                self.use(x)
            elif k in (K.DECL_REF_EXPR, K.MEMBER_REF_EXPR):
                self.use(x)
            self.visit(x, inside, made if k == K.UNEXPOSED_EXPR else None)

    def outermost(self, name, then):
        """Which of two names in a row names a type: B in A::B, but A in A<B>."""
        a, b = name and self.place(name.location), self.place(then.location)
        if not a or not b or a[0] != b[0]:
            return then
        between = self.source(a[0])[a[1]:b[1]]
        return name if between.count(b"<") > between.count(b">") and b"(" not in between else then

    def constructs(self, c):
        """Whether a constructor is called by the type or member that stands in c: T x(1), T(1), new T,
        and what a constructor initialises. T x = y converts, which nobody wrote as a call."""
        if c.kind != K.VAR_DECL:
            return c.kind in kinds.CONSTRUCTS
        place = self.place(c.location)
        if not place or not self.reads(place, c.spelling):
            return False
        rest = self.text[place[0]][place[1] + len(c.spelling.encode()):][:100].lstrip()
        return rest[:1] in (b"(", b"{", b";", b",", b"[")

    def hierarchy(self, c, place):
        if c.kind in kinds.CLASSES and c.is_definition():
            for b in c.get_children():
                if b.kind == K.CXX_BASE_SPECIFIER:
                    base = kinds.pattern(b.type.get_canonical().get_declaration())
                    self.impls.add((place, base.get_usr()))
        elif c.kind == K.CXX_METHOD:
            list_, n = ctypes.POINTER(Cursor)(), ctypes.c_uint()
            OVERRIDDEN(c, ctypes.byref(list_), ctypes.byref(n))
            for i in range(n.value):
                base = list_[i]  # each index makes a new object
                base._tu = c._tu
                self.impls.add((c.get_usr(), kinds.pattern(base).get_usr()))

    # Uses

    def use(self, c):
        to = c.referenced
        place = self.place(c.location)
        if to is not None and place and to.kind in kinds.DEFINED and \
                self.reads(place, kinds.name_of(to)):
            self.refer("ref", place, to)

    def refer(self, what, place, to):
        if to is None:  # a macro of the compiler
            return
        self.sites.setdefault((what, place), set()).add(self.target(to))

    def target(self, to):
        """What is called or used: (USR, place of the definition in this unit, how it is called
        outside of the tree)."""
        to = kinds.pattern(to)
        known = to.get_definition() or to
        place = self.place(known.location)
        return (to.get_usr(), place if known.is_definition() or place is None else None,
                None if place else kinds.external(to))

    def call(self, c, before):
        """Notes a call at the last name of what is called. Calls without a name, as of conversions,
        are none that somebody wrote."""
        to = c.referenced
        if to is not None and kinds.pattern(to).kind == K.CONSTRUCTOR:
            own = [x for x in c.get_children() if x.kind in kinds.NAMES]
            named = functools.reduce(self.outermost, own) if own else before
            place = named and self.place(named.location)
            if place:
                self.refer("call", place, to)
            return
        name = kinds.callee(c, to)
        place = self.place((name or c).location)
        if place is None:
            return
        if to is None or kinds.pattern(to).kind not in kinds.CALLABLE:
            self.sites.setdefault(("call", self.last_name(name or c, place)), set()).add("dynamic")
        elif name is not None:
            self.refer("call", place, to)

    def last_name(self, c, place):
        """Where the last name of a.b<c>(d) begins: of what depends on a template's parameters
        libclang tells where the whole begins."""
        start, end = self.place(c.extent.start), self.place(c.extent.end)
        if not start or not end or start[0] != end[0]:
            return place
        text = self.source(start[0])[start[1]:end[1]]
        at = kinds.last_name(text)
        return place if at is None else (start[0], start[1] + at)

    # Output

    def resolve(self, to):
        """The target of a site as it is written: several definitions of one name are told apart by
        the linker, not by the compiler."""
        if to == "dynamic":
            return {"dyn": "no declaration"}
        usr, place, ext = to
        homes = self.homes.get(usr, ())
        if place in self.defs:
            return {"to": spot(place)} if self.defs[place][1] != "local" else {"dyn": "local"}
        if len(homes) > 1:
            return {"dyn": "several definitions"}
        if homes:
            return {"to": spot(next(iter(homes)))}
        if usr in self.told:
            return {"to": spot(self.told[usr][0])}
        return {"ext": ext or ". . unknown"}

    def where(self, x):
        if isinstance(x, tuple):
            return x
        homes = self.homes.get(x) or ([self.told[x][0]] if x in self.told else [])
        return next(iter(sorted(homes)), None)

    def write(self, out):
        for usr, (place, name, kind) in self.told.items():
            if usr not in self.homes and kind in ("function", "method", "constructor", "variable"):
                self.defs.setdefault(place, (name, kind))
        with open(out, "w", encoding="utf-8") as f:
            def say(**line):
                f.write(json.dumps(line) + "\n")
            for path in sorted(self.files):
                say(t="file", path=path)
                for start, end in runs(self.skipped.get(path, ())):
                    say(t="skip", path=path, at=start, end=end)
            for (path, at), (name, kind) in sorted(self.defs.items()):
                say(t="def", path=path, at=at, name=name, kind=kind, key="")
            for (what, (path, at)), targets in sorted(self.sites.items(), key=lambda s: s[0]):
                if what == "ref" and ("call", (path, at)) in self.sites:
                    continue  # the name of what is called
                lines = {json.dumps(self.resolve(t), sort_keys=True) for t in targets}
                for to in sorted(lines):
                    if what == "call" or '"to"' in to:
                        say(t=what, path=path, at=at, **json.loads(to))
            pairs = {(self.where(a), self.where(b)) for a, b in self.impls}
            for a, b in sorted(p for p in pairs if None not in p):
                say(t="impl", **{"from": spot(a), "to": spot(b)})
            for source, how, to in sorted(self.imports):
                say(t="import", path=source, **{how: to})


def spot(place):
    return {"path": place[0], "at": place[1]}


def runs(numbers):
    """The ranges that a set of numbers is made of."""
    start = last = None
    for n in sorted(numbers):
        if last is not None and n == last + 1:
            last = n
            continue
        if start is not None:
            yield start, last + 1
        start = last = n
    if start is not None:
        yield start, last + 1
