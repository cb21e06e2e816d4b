"""Finds import cycles between the modules of each product crate. `scripts/arrows.py` runs this check.

Cycles within one module are allowed. So are those in `KNOWN`, a list that may only shrink. To cut a cycle, move what
two files share (often a constant, a type or a read-only function) into a third file.

Names are followed through `use` and through re-exports. Macros and methods are not, so the graph is an approximation.
"""

import re
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import ClassVar

# The directories of the crates that are checked, as glob patterns.
CRATES = ("api/*/*", "crates/*", "node", "raft-store", "raft-store/core", "cluster-tools")
# The files of each crate that are still in a cycle with another module.
KNOWN: dict[str, set[str]] = {
    "api/domain/identity-sources": {
        "federation/entity_configuration.rs",
        "oidc_upstream/login_state.rs",
        "saml_sp/service_provider.rs",
    },
    "api/protocols/admin": {
        "users/erasure.rs",
        "users/mod.rs",
    },
    "api/protocols/scim": {
        "error.rs",
        "etag.rs",
        "me.rs",
        "users/delete.rs",
        "users/fields.rs",
        "users/mod.rs",
        "users/patch.rs",
        "users/replace.rs",
        "users/update.rs",
    },
    "api/protocols/voms": {
        "members.rs",
        "response/mod.rs",
    },
    "api/runtime/connectors": {
        "connector.rs",
        "ldap/connection.rs",
        "ldap/pool.rs",
        "oidc_upstream/discovery.rs",
        "saml_sp/cache.rs",
    },
    "api/web/console": {
        "users/export.rs",
        "users/list.rs",
    },
    "api/web/pages": {
        "aup.rs",
        "device/mod.rs",
        "login/provider/start.rs",
        "return_target.rs",
        "saml/sp/authn_request.rs",
    },
    "cluster-tools": {
        "demo/error.rs",
        "error.rs",
    },
    "crates/admission": {
        "connection_limiter.rs",
        "connection_table.rs",
    },
    "crates/backup": {
        "age/identity.rs",
        "age/mod.rs",
        "age/recipient.rs",
        "key.rs",
    },
    "crates/grid-certificates": {
        "certificate.rs",
        "error.rs",
        "key.rs",
        "name_constraints.rs",
        "proxy.rs",
    },
    "raft-store": {
        "agreement/hasher.rs",
        "machine/digest.rs",
        "machine/mod.rs",
        "node/assemble.rs",
        "node/move_damaged_data.rs",
        "node/start.rs",
        "recovery/new_cluster.rs",
        "recovery/rebuild.rs",
        "recovery/restore.rs",
    },
    "raft-store/core": {
        "apply.rs",
        "backfill.rs",
        "cluster.rs",
        "health.rs",
        "outcomes.rs",
        "read.rs",
        "tx.rs",
        "view.rs",
    },
}
# Directories of `woad-identity` that only group modules.
GROUPS = {"authentication", "clients", "events", "lifecycle", "protocols", "realms", "tokens", "users"}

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
        self.reexported: dict[Name, list[Name]] = {}
        for path in sorted(source.rglob("*.rs")):
            within = path.relative_to(source)
            if any(TEST_FILE.search(part) for part in within.parts):
                continue
            module = within.with_suffix("").parts
            module = module[:-1] if module[-1] in {"mod", "lib", "main"} else module
            text = re.sub(r"//[^\n]*", "", TEST_MODULE.sub("", path.read_text(encoding="utf-8")))
            trees = [(public, path) for public, tree in USE.findall(text) for path in leaves(tree)]
            self.files[module] = str(within)
            self.code[module] = USE.sub("", text)
            self.used[module] = [path for public, path in trees if not public]
            self.reexported[module] = [path for public, path in trees if public]

    def from_root(self, module: Name, path: Name) -> Name | None:
        """Resolves a path written in `module` from the crate's root. Returns None for a path into another crate."""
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
        for path in [*self.reexported[module], *self.used[module]] if rest and steps else []:
            target = self.from_root(module, path) if path[-1] == rest[0] else None
            if target and target != name:
                return self.home(target + rest[1:], steps - 1)
        return module

    def calls_namesake(self, name: Name, code: str) -> bool:
        """Whether `code` uses a function that has the name of its module, as in `pub use accept::accept`."""
        last = name[-1]
        paths = [name, *(path for paths in self.reexported.values() for path in paths)]
        is_function = any(path[-2:] == (last, last) for path in paths)
        return is_function and bool(re.search(rf"(?<![\w.]){last}\b(?!::\w)", code))

    def needs(self, module: Name) -> set[Name]:
        """The modules whose definitions a module uses. A re-export is not a use."""
        names = {path for path in (self.from_root(module, path) for path in self.used[module]) if path}
        code = self.code[module]
        inline = re.findall(r"\b(?:crate|super|self)(?:::\w+)+", code)
        names |= {path for path in (self.from_root(module, tuple(path.split("::"))) for path in inline) if path}
        found = set()
        for name in names:
            home = self.home(name)
            if home and home[-1] == name[-1]:
                # A module is imported: follow the items that are used from it.
                found |= {self.home((*home, item)) for item in re.findall(rf"\b{name[-1]}::(\w+)", code)}
                if self.calls_namesake(name, code):
                    found.add(self.home((*home, name[-1])))
            else:
                found.add(home)
        return found - {module}


def find_cycles(needs: dict[Name, set[Name]]) -> Iterator[set[Name]]:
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
    yield from (cycle for cycle in found if len(cycle) > 1)


def shortest_cycle(needs: dict[Name, set[Name]], start: Name, cycle: set[Name]) -> list[Name]:
    """The shortest path from a module back to itself."""
    paths = [[start]]
    for path in paths:
        for other in sorted(needs[path[-1]] & cycle):
            if other == start:
                return [*path, start]
            if all(other not in known for known in paths):
                paths.append([*path, other])
    return [start]


def top_module(path: Name) -> Name:
    """The module within which the file at `path` may be in a cycle."""
    if path[:2] == ("protocols", "oauth"):
        return path[:3]
    return path[:2] if path and path[0] in GROUPS else path[:1]


def check_cycles(root: Path, known: dict[str, set[str]] | None = None) -> Iterator[str]:
    """Yields an error for each file that is newly in a cycle, and for each file in `KNOWN` that no longer is."""
    for folder in sorted(str(path.relative_to(root)) for pattern in CRATES for path in root.glob(pattern)):
        still = (KNOWN if known is None else known).get(folder, set())
        crate = Crate(root / folder / "src")
        # The table registry imports every table, and each table takes its ID from the registry.
        needs = {module: crate.needs(module) - {("tables",)} for module in crate.files if module != ("tables",)}
        across = [cycle for cycle in find_cycles(needs) if len({top_module(path) for path in cycle}) > 1]
        cyclic = {crate.files[module]: (module, cycle) for cycle in across for module in cycle}
        for file in sorted(cyclic.keys() - still):
            module, cycle = cyclic[file]
            round_trip = " -> ".join(crate.files[step] for step in shortest_cycle(needs, module, cycle))
            yield f"{folder}/src: import cycle: {round_trip}. Move what they share into a file of its own"
        for file in sorted(still - cyclic.keys()):
            yield f"scripts/import_cycles.py: {folder}/src/{file} is no longer in a cycle: remove it from KNOWN"


class CycleTests(unittest.TestCase):
    """Run by `scripts/arrows.py --self-test`."""

    FILES: ClassVar[dict[str, str]] = {
        "lib.rs": "mod a;\nmod b;\nmod c;\n",
        "a/mod.rs": "mod one;\nmod two;\npub use one::One;\npub(crate) use two::Two;\n",
        "a/one.rs": "use super::Two;\nuse crate::b;\npub struct One(Two);\nfn f() { b::used() }\n",
        "a/two.rs": "use super::one::One;\npub struct Two(Box<One>);\n",
        "b.rs": "use crate::{a::{self, One as Other}, c::C};\npub fn used() {}\n",
        "c.rs": "pub struct C;\n#[cfg(test)]\nmod tests {\n    use crate::b;\n    fn f() { b::used() }\n}\n",
    }

    def errors(self, still: set[str], **changed: str) -> list[str]:
        """Returns the errors for these files."""
        with tempfile.TemporaryDirectory() as root:
            files = self.FILES | {name.replace("_rs", ".rs"): text for name, text in changed.items()}
            for name, text in files.items():
                path = Path(root, "crates/x/src", name)
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text, encoding="utf-8")
            return list(check_cycles(Path(root), {"crates/x": still}))

    def test_cycle_across_modules_is_reported_with_its_path(self) -> None:
        """The files of `a` import each other, which is allowed, and `b`, which imports them."""
        errors = self.errors(set())
        self.assertEqual(len(errors), 3, errors)
        self.assertIn("b.rs -> a/one.rs -> b.rs", errors[2])

    def test_function_named_like_its_module_is_followed(self) -> None:
        """`accept` names both a module and a function, which `b` calls by each possible path."""
        files = {
            "lib_rs": "mod accept;\nmod b;\npub use accept::accept;\n",
            "accept_rs": "use crate::b::B;\npub fn accept(b: B) {}\n",
        }
        for caller in (
            "use crate::accept;\nfn f() { accept(B) }\n",
            "use crate::accept::accept;\nfn f() { run(accept) }\n",
            "fn f() { crate::accept(B) }\n",
            "fn f() { crate::accept::accept(B) }\n",
        ):
            with self.subTest(caller):
                self.assertEqual(self.errors({"accept.rs", "b.rs"}, b_rs=caller, **files), [])

    def test_known_cycles_pass_and_can_only_shrink(self) -> None:
        """A file that left a cycle must leave the list."""
        known = {"a/one.rs", "a/two.rs", "b.rs"}
        self.assertEqual(self.errors(known), [])
        self.assertEqual(len(self.errors(known, b_rs="pub fn used() {}\n")), 3)
        self.assertEqual(self.errors(set(), b_rs="pub fn used() {}\n"), [])
