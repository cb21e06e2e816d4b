"""Finds files of a crate that need each other in a ring: to understand one, somebody has to read them all.

Files of one module may do so, and those in `KNOWN`, which can only become fewer. A ring is cut by moving what two files
share, often a constant, a type or a function that only reads, into a third one. `scripts/arrows.py` runs this.

Names are followed through `use`, also where a `mod.rs` passes them on. Macros and methods are not, so that this is an
approximation.
"""

import re
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import ClassVar

# The crates that are looked at, and their files that still need those of other modules in a ring.
KNOWN: dict[str, set[str]] = {
    "api/domain/identity": set(),
    "api/runtime/http": set(),
}
# Folders whose own folders are modules.
ROOMS = {"authentication", "clients", "events", "lifecycle", "protocols", "realms", "tokens", "users"}

# A path such as ("client", "Client"), from the crate's root.
Name = tuple[str, ...]

TEST_FILE = re.compile(r"test|scene|golden")
TEST_MODULE = re.compile(r"#\[cfg\(test\)\]\s*(?:pub(?:\([^)]*\))?\s+)?mod\s+\w+\s*\{.*\Z", re.S)
USE = re.compile(r"(\bpub(?:\([^)]*\))?\s+)?\buse\s+([^;]+);")


def leaves(tree: str) -> Iterator[Name]:
    """The paths in a tree such as `a::{self, b::{c, d as e}}`."""
    found = re.fullmatch(r"\s*((?:\w+::)*)\{(.*)\}\s*", tree, re.S)
    if not found:
        path = tuple(re.split(r"\s+as\s+", tree.strip())[0].split("::"))
        yield path[:-1] if path[-1] == "self" and len(path) > 1 else path
        return
    start = tuple(found[1].split("::")[:-1])
    depth, part = 0, ""
    for character in found[2] + ",":
        if character == "," and depth == 0:
            if part.strip():
                yield from (start + rest if rest != ("self",) else start for rest in leaves(part))
            part = ""
        else:
            depth += (character == "{") - (character == "}")
            part += character


class Crate:
    """The files of a crate, without tests, by the path of their module."""

    def __init__(self, source: Path) -> None:
        self.files: dict[Name, str] = {}
        self.code: dict[Name, str] = {}
        self.used: dict[Name, list[Name]] = {}
        self.passed_on: dict[Name, list[Name]] = {}
        for path in sorted(source.rglob("*.rs")):
            within = path.relative_to(source)
            if any(TEST_FILE.search(part) for part in within.parts):
                continue
            module = within.with_suffix("").parts
            module = module[:-1] if module[-1] in {"mod", "lib"} else module
            text = re.sub(r"//[^\n]*", "", TEST_MODULE.sub("", path.read_text(encoding="utf-8")))
            trees = [(public, path) for public, tree in USE.findall(text) for path in leaves(tree)]
            self.files[module] = str(within)
            self.code[module] = USE.sub("", text)
            self.used[module] = [path for public, path in trees if not public]
            self.passed_on[module] = [path for public, path in trees if public]

    def from_root(self, module: Name, path: Name) -> Name | None:
        """A path that stands in `module`, from the root; None: it leads to another crate."""
        if path[0] == "crate":
            return path[1:]
        if path[0] == "self":
            return module + path[1:]
        if path[0] == "super":
            while path and path[0] == "super":
                module, path = module[:-1], path[1:]
            return module + path
        return module + path if module + path[:1] in self.files else None

    def home(self, name: Name, steps: int = 8) -> Name:
        """The module that defines what a path from the root names."""
        end = next(end for end in range(len(name), -1, -1) if name[:end] in self.files)
        module, rest = name[:end], name[end:]
        for path in [*self.passed_on[module], *self.used[module]] if rest and steps else []:
            target = self.from_root(module, path) if path[-1] == rest[0] else None
            if target and target != name:
                return self.home(target + rest[1:], steps - 1)
        return module

    def needs(self, module: Name) -> set[Name]:
        """The modules whose definitions a module uses. What a `mod.rs` only passes on, it does not use."""
        names = {path for path in (self.from_root(module, path) for path in self.used[module]) if path}
        code = self.code[module]
        inline = re.findall(r"\b(?:crate|super|self)(?:::\w+)+", code)
        names |= {path for path in (self.from_root(module, tuple(path.split("::"))) for path in inline) if path}
        found = set()
        for name in names:
            home = self.home(name)
            if home and home[-1] == name[-1]:
                # A module itself: what is taken from it counts.
                found |= {self.home((*home, item)) for item in re.findall(rf"\b{name[-1]}::(\w+)", code)}
            else:
                found.add(home)
        return found - {module}


def rings(needs: dict[Name, set[Name]]) -> Iterator[set[Name]]:
    """Sets of modules that reach each other (Tarjan's algorithm)."""
    number: dict[Name, int] = {}
    lowest: dict[Name, int] = {}
    stack: list[Name] = []
    found: list[set[Name]] = []

    def visit(module: Name) -> None:
        number[module] = lowest[module] = len(number)
        stack.append(module)
        for other in sorted(needs[module]):
            if other not in number:
                visit(other)
            if other in stack:
                lowest[module] = min(lowest[module], lowest[other])
        if lowest[module] == number[module]:
            start = stack.index(module)
            found.append(set(stack[start:]))
            del stack[start:]

    for module in sorted(needs):
        if module not in number:
            visit(module)
    yield from (ring for ring in found if len(ring) > 1)


def way(needs: dict[Name, set[Name]], start: Name, ring: set[Name]) -> list[Name]:
    """The shortest way from a module around its ring back to it."""
    ways = [[start]]
    for path in ways:
        for other in sorted(needs[path[-1]] & ring):
            if other == start:
                return [*path, start]
            if all(other not in known for known in ways):
                ways.append([*path, other])
    return [start]


def check_rings(root: Path, known: dict[str, set[str]] | None = None) -> Iterator[str]:
    """Yields a sentence for each file that has come into a ring, and for each in `KNOWN` that has left it."""
    for folder, still in (KNOWN if known is None else known).items():
        crate = Crate(root / folder / "src")
        # The list of all tables names every table, and each takes its id from there.
        needs = {module: crate.needs(module) - {("tables",)} for module in crate.files if module != ("tables",)}
        across = [ring for ring in rings(needs) if len({path[: 3 if path[:2] == ("protocols", "oauth") else 2 if path[0] in ROOMS else 1] for path in ring}) > 1]
        there = {crate.files[module]: (module, ring) for ring in across for module in ring}
        for file in sorted(there.keys() - still):
            module, ring = there[file]
            round_trip = " -> ".join(crate.files[step] for step in way(needs, module, ring))
            yield f"{folder}/src: a ring of files: {round_trip}. Move what they share into a file of its own"
        for file in sorted(still - there.keys()):
            yield f"scripts/rings.py: {folder}/src/{file} is in no ring any more: take it out of KNOWN"


class RingTests(unittest.TestCase):
    """Run by `scripts/arrows.py --self-test`."""

    FILES: ClassVar[dict[str, str]] = {
        "lib.rs": "mod a;\nmod b;\nmod c;\n",
        "a/mod.rs": "mod one;\nmod two;\npub use one::One;\npub(crate) use two::Two;\n",
        "a/one.rs": "use super::Two;\nuse crate::b;\npub struct One(Two);\nfn f() { b::used() }\n",
        "a/two.rs": "use super::one::One;\npub struct Two(Box<One>);\n",
        "b.rs": "use crate::{a::{self, One as Other}, c::C};\npub fn used() {}\n",
        "c.rs": "pub struct C;\n#[cfg(test)]\nmod tests {\n    use crate::b;\n    fn f() { b::used() }\n}\n",
    }

    def faults(self, still: set[str], **changed: str) -> list[str]:
        """What is said of these files."""
        with tempfile.TemporaryDirectory() as root:
            files = self.FILES | {name.replace("_rs", ".rs"): text for name, text in changed.items()}
            for name, text in files.items():
                path = Path(root, "api/x/src", name)
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text, encoding="utf-8")
            return list(check_rings(Path(root), {"api/x": still}))

    def test_a_ring_across_modules_is_told_with_its_way(self) -> None:
        """The files of `a` need each other, which is no matter, and `b`, which needs them."""
        faults = self.faults(set())
        self.assertEqual(len(faults), 3, faults)
        self.assertIn("b.rs -> a/one.rs -> b.rs", faults[2])

    def test_known_rings_pass_and_can_only_shrink(self) -> None:
        """A file that left a ring has to leave the list."""
        known = {"a/one.rs", "a/two.rs", "b.rs"}
        self.assertEqual(self.faults(known), [])
        self.assertEqual(len(self.faults(known, b_rs="pub fn used() {}\n")), 3)
        self.assertEqual(self.faults(set(), b_rs="pub fn used() {}\n"), [])
