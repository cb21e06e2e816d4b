#!/usr/bin/env python3
"""Checks that crates of this workspace depend on each other only as `allowed` says, that protocols leave typed tables to the
domain, that no Rust file is too long, and that there is no new import cycle (`scripts/import_cycles.py`).

    node -> api/protocols, api/web -> api/runtime -> api/domain -> raft-store/core        node -> raft-store -> raft-store/core

`raft-store` never names a user, `identity` never names HTTP, protocols never import each other, and the programs that look
at Woad from outside (woadctl, tests, benchmarks) do so over the wire only. The realm for unit tests is never in a program.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from import_cycles import CycleTests, check_cycles  # noqa: F401 - the tests run with those below

ROOT = Path(__file__).resolve().parent.parent
MAX_LINES = 800

CORE, STORE, IDENTITY, HTTP, NODE = "raft-store-core", "raft-store", "woad-identity", "woad-http", "woad"
ADMISSION = "woad-admission"
TEXT_FILE = "woad-text-file"
# The parser of user lists, for woadctl and the console.
USER_LIST = "woad-user-list"
# How people join and leave: more of the domain, on top of identity.
ENROLMENT = "woad-enrolment"
# Identity managers: what their settings mean, and what becomes of what they say. More of the domain.
DIRECTORY = "woad-identity-sources"
# Roles of applications, policy decisions, events, reports. More of the domain.
AUTHORISATION = "woad-authorization"
# Event subscriptions: webhooks, Shared Signals and SCIM targets.
EVENTS = "woad-events"
# Asks them.
SOURCES = "woad-connectors"
# Requests to servers that others name.
OUTGOING = "woad-outgoing"
# Who presents a client certificate.
GRID_CERTIFICATES = "woad-grid-certificates"
# What all pages for people share.
FRAME = "woad-ui"
# People and groups as SCIM's resources, for every protocol that shows or finds them so.
SCIM_RESOURCES = "woad-scim-resources"
# The format of backups, and where they lie.
BACKUP = "woad-backup"
# The format of VOMS attribute certificates.
ATTRIBUTE_CERTIFICATES = "woad-attribute-certificates"
# The DER reader of both certificate crates.
DER = "woad-der"
# RSA-OAEP with any pair of hash functions.
RSA_OAEP = "woad-rsa-oaep"
# SAML's messages and metadata.
SAML = "woad-saml"
# The library with which services check tokens.
VERIFY = "woad-verify"
# What operators' programs and the administration API say to each other.
WIRE = "woad-admin-api"
# What node and woadctl both know of each setting.
FIELDS = "woad-settings"
# A realm in memory for the unit tests of protocols.
TEST_REALM = "woad-test-realm"
# Second factors in software, for any test.
AUTHENTICATOR = "woad-test-authenticator"
SIMULATION = "woad-simulation"
# Runs the domain and configuration as code on an in-memory store.
ACCESS_SIMULATOR = "woad-access-simulator"
# The store without protocols, for the bench.
BENCH_STORE = "woad-bench-store"
# Fuzz targets call the parsers of every crate.
FUZZ = "woad-fuzz"
OUTSIDE = {
    "woadctl": {TEXT_FILE, USER_LIST, WIRE, FIELDS, BACKUP, ATTRIBUTE_CERTIFICATES, GRID_CERTIFICATES},
    "woad-tests": set(),
    "woad-benches": {"woad-tests"},
    "woad-chaos": {"woad-tests", AUTHENTICATOR},
}
MAY_TEST_ANYTHING = {"woad-tests", "woad-benches"}


def allowed(name, folder, members):
    """Names that the crate `name` in `folder` may depend on, or None when no rule knows the crate.

    `members` maps each crate of the workspace to its folder, relative to the root."""
    fixed = {
        CORE: set(),
        ADMISSION: set(),
        OUTGOING: {ADMISSION},
        TEXT_FILE: set(),
        USER_LIST: {TEXT_FILE},
        DER: set(),
        GRID_CERTIFICATES: {DER},
        BACKUP: set(),
        WIRE: set(),
        FIELDS: set(),
        ATTRIBUTE_CERTIFICATES: {DER},
        RSA_OAEP: set(),
        SAML: {RSA_OAEP},
        VERIFY: set(),
        IDENTITY: {CORE, ATTRIBUTE_CERTIFICATES, FIELDS, SAML},
        ENROLMENT: {IDENTITY, CORE},
        DIRECTORY: {IDENTITY, CORE, FIELDS, SAML},
        AUTHORISATION: {IDENTITY, ENROLMENT, DIRECTORY, CORE},
        EVENTS: {AUTHORISATION, IDENTITY, ENROLMENT, CORE},
        SOURCES: {DIRECTORY, HTTP, IDENTITY, CORE, OUTGOING, SAML},
        SCIM_RESOURCES: {IDENTITY, CORE},
        FRAME: {HTTP, IDENTITY, ENROLMENT, EVENTS, CORE, WIRE},
        HTTP: {IDENTITY, CORE, ADMISSION, OUTGOING, WIRE, ATTRIBUTE_CERTIFICATES, GRID_CERTIFICATES},
        STORE: {CORE, ADMISSION},
        SIMULATION: {STORE, CORE},
        ACCESS_SIMULATOR: {CORE, IDENTITY, ENROLMENT, DIRECTORY, AUTHORISATION, EVENTS, HTTP, WIRE, "woad-admin", TEST_REALM, AUTHENTICATOR},
        BENCH_STORE: {STORE, CORE},
        TEST_REALM: {IDENTITY, CORE},
        AUTHENTICATOR: set(),
    }
    if name in fixed:
        return fixed[name]
    if name in OUTSIDE:
        return OUTSIDE[name]
    if name == FUZZ:
        return set(members)
    if name == NODE:
        certificates = {ATTRIBUTE_CERTIFICATES, GRID_CERTIFICATES}
        protocols = {member for member, where in members.items() if where.startswith("api/")}
        return {STORE, CORE, ADMISSION, OUTGOING, TEXT_FILE, BACKUP} | certificates | protocols
    if folder.startswith("api/"):
        domain = {IDENTITY, ENROLMENT, DIRECTORY, AUTHORISATION, EVENTS}
        return domain | {TEXT_FILE, USER_LIST, HTTP, SOURCES, FRAME, SCIM_RESOURCES, CORE, WIRE, ATTRIBUTE_CERTIFICATES, GRID_CERTIFICATES}
    return None


def allowed_in_tests(name, folder, target):
    """Whether the crate `name` in `folder` may have `target` as a dev-dependency, whatever `allowed` says."""
    if target == AUTHENTICATOR or (name, target) in {(AUTHORISATION, HTTP), (EVENTS, HTTP), ("woad-pages", "woad-console")}:
        return True
    # Not for the domain: its tests would get a second copy of the domain with the realm.
    return name in MAY_TEST_ANYTHING or (target == TEST_REALM and folder.startswith("api/") and name != IDENTITY)


def check_arrows(packages):
    """Yields a sentence for each arrow of `packages` (as in `cargo metadata`) that may not be."""
    members = {p["name"]: os.path.relpath(os.path.dirname(p["manifest_path"]), ROOT) for p in packages}
    for package in packages:
        name = package["name"]
        may = allowed(name, members[name], members)
        if may is None:
            yield f"{name} ({members[name]}): no rule for this crate; add one to scripts/arrows.py"
            continue
        for dependency in package["dependencies"]:
            target, kind = dependency["name"], dependency["kind"] or "normal"
            if target not in members or target in may or (kind == "dev" and allowed_in_tests(name, members[name], target)):
                continue
            yield f"{name} -> {target} ({kind} dependency): not an arrow of the design; allowed: {sorted(may) or 'none'}"


def check_tables(root):
    """Yields a sentence for each line of a protocol's crate that reads or writes a typed table itself, or uses what only the
    domain may: whether the caller may do so is decided in the domain, and api/runtime/http keeps no records but its own."""
    typed = re.compile(
        r"\.\s*(get|find|all|scan|insert|put|put_blind|delete|touch|marker|epoch|unseal|seal)::<|\bwoad_identity::unchecked\b"
        r"|\bwoad_authorization::find\b"
    )
    for folder in sorted(Path(root, "api").glob("*/*")):
        if folder.name in {"identity", "enrolment", "identity-sources", "authorization", "events", "http"}:
            continue
        for path in sorted(folder.rglob("*.rs")):
            for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
                if typed.search(line):
                    yield f"{path.relative_to(root)}:{number}: a typed table, or the inside of the domain, used by a protocol"


def check_lengths(root, limit=MAX_LINES):
    """Yields a sentence for each Rust file under `root` that has more than `limit` lines."""
    for folder, folders, files in os.walk(root):
        folders[:] = sorted(f for f in folders if not f.startswith(".") and f != "target")
        for file in sorted(files):
            path = Path(folder, file)
            if path.suffix == ".rs":
                lines = len(path.read_bytes().splitlines())
                if lines > limit:
                    yield f"{path.relative_to(root)}: {lines} lines, more than {limit}: it is two files"


def main():
    command = ["cargo", "metadata", "--no-deps", "--offline", "--format-version", "1"]
    packages = json.loads(subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE).stdout)["packages"]
    faults = [*check_arrows(packages), *check_tables(ROOT), *check_lengths(ROOT), *check_cycles(ROOT)]
    for fault in faults:
        print(f"FAULT  {fault}")
    print(f"{len(packages)} crates, {len(faults)} faults")
    return 1 if faults else 0


class Tests(unittest.TestCase):
    FOLDERS = {
        CORE: "raft-store/core",
        ADMISSION: "crates/admission",
        TEXT_FILE: "crates/text-file",
        GRID_CERTIFICATES: "crates/grid-certificates",
        BACKUP: "crates/backup",
        WIRE: "crates/admin-api",
        FIELDS: "crates/settings",
        ATTRIBUTE_CERTIFICATES: "crates/attribute-certificates",
        STORE: "raft-store",
        IDENTITY: "api/domain/identity",
        ENROLMENT: "api/domain/enrolment",
        HTTP: "api/runtime/http",
        SCIM_RESOURCES: "api/domain/scim-resources",
        "woad-oauth": "api/protocols/oauth",
        "woad-scim": "api/protocols/scim",
        NODE: "node",
        "woadctl": "cluster-tools",
        "woad-tests": "tests",
        "woad-benches": "benches",
        "woad-fuzz": "tests/fuzz",
    }

    def faults(self, name, target, kind=None, **more):
        folders = self.FOLDERS | more
        packages = [{"name": n, "manifest_path": str(ROOT / f / "Cargo.toml"), "dependencies": []} for n, f in folders.items()]
        next(p for p in packages if p["name"] == name)["dependencies"] = [{"name": target, "kind": kind}]
        return len(list(check_arrows(packages)))

    def test_arrows_of_the_design_pass(self):
        for name, target in [
            (IDENTITY, CORE), (HTTP, IDENTITY), ("woad-oauth", HTTP), ("woad-scim", CORE), (STORE, CORE),
            (NODE, "woad-scim"), (NODE, STORE), (NODE, IDENTITY), ("woadctl", "serde"), ("woad-fuzz", STORE),
            ("woad-scim", SCIM_RESOURCES), (STORE, ADMISSION), (HTTP, ADMISSION), ("woad-benches", "woad-tests"), (NODE, TEXT_FILE), ("woadctl", TEXT_FILE),
            ("woadctl", WIRE), ("woad-scim", WIRE), (IDENTITY, FIELDS), ("woadctl", FIELDS), (NODE, BACKUP), ("woadctl", BACKUP),
            (IDENTITY, ATTRIBUTE_CERTIFICATES), ("woad-scim", ATTRIBUTE_CERTIFICATES), ("woadctl", ATTRIBUTE_CERTIFICATES),
            (NODE, GRID_CERTIFICATES), ("woad-oauth", GRID_CERTIFICATES), ("woadctl", GRID_CERTIFICATES),
        ]:
            self.assertEqual(self.faults(name, target), 0, f"{name} -> {target}")

    def test_other_arrows_fail(self):
        for name, target in [
            (CORE, STORE), (STORE, IDENTITY), (IDENTITY, HTTP), (IDENTITY, STORE), (HTTP, STORE), ("woad-oauth", "woad-scim"),
            ("woad-oauth", STORE), ("woadctl", IDENTITY), ("woad-tests", NODE), ("woad-oauth", NODE), (NODE, "woad-fuzz"),
            (ADMISSION, CORE), ("woad-benches", NODE), ("woad-tests", "woad-benches"),
            (WIRE, CORE), (FIELDS, CORE), (IDENTITY, WIRE), (NODE, WIRE), (BACKUP, STORE), (STORE, BACKUP),
            (ATTRIBUTE_CERTIFICATES, CORE), (STORE, ATTRIBUTE_CERTIFICATES),
            (IDENTITY, GRID_CERTIFICATES), (GRID_CERTIFICATES, CORE), (HTTP, SCIM_RESOURCES), (SCIM_RESOURCES, HTTP),
        ]:
            self.assertEqual(self.faults(name, target), 1, f"{name} -> {target}")

    def test_only_tests_and_benchmarks_have_free_dev_dependencies(self):
        self.assertEqual(self.faults("woad-tests", STORE, "dev"), 0)
        self.assertEqual(self.faults(IDENTITY, STORE, "dev"), 1)
        self.assertEqual(self.faults(IDENTITY, STORE, "build"), 1)

    def test_the_realm_of_tests_is_for_tests_of_protocols_and_for_fuzz_targets(self):
        realm = {TEST_REALM: "tests/realm"}
        for name, kind, faults in [
            (HTTP, "dev", 0), ("woad-scim", "dev", 0), ("woad-fuzz", None, 0),
            (HTTP, None, 1), ("woad-scim", None, 1), ("woad-scim", "build", 1), (IDENTITY, "dev", 1), (STORE, "dev", 1),
            (NODE, "dev", 1), (NODE, None, 1),
        ]:
            self.assertEqual(self.faults(name, TEST_REALM, kind, **realm), faults, f"{name} -> {TEST_REALM} ({kind})")
        self.assertEqual(self.faults(TEST_REALM, IDENTITY, **realm), 0)
        self.assertEqual(self.faults(TEST_REALM, HTTP, **realm), 1)

    def test_a_protocol_leaves_typed_tables_to_the_domain(self):
        with tempfile.TemporaryDirectory() as root:
            for crate, faults in [("domain/identity", 0), ("runtime/http", 0), ("protocols/scim", 1)]:
                source = Path(root, "api", crate, "src")
                source.mkdir(parents=True)
                Path(source, "lib.rs").write_text("fn f() {\n    tx.put::<Users>(key, row)?;\n}\n", encoding="utf-8")
                self.assertEqual(len(list(check_tables(Path(root)))), faults, crate)

    def test_modules_that_skip_permission_checks_exist_under_the_names_that_are_searched_for(self):
        domain = Path(__file__).resolve().parent.parent / "api/domain"
        for crate, module in [("identity", "unchecked"), ("authorization", "find")]:
            self.assertIn(f"pub mod {module};", (domain / crate / "src/lib.rs").read_text(encoding="utf-8"))
            with tempfile.TemporaryDirectory() as root:
                source = Path(root, "api/protocols/scim/src")
                source.mkdir(parents=True)
                Path(source, "lib.rs").write_text(f"use woad_{crate}::{module};\n", encoding="utf-8")
                self.assertEqual(len(list(check_tables(Path(root)))), 1, module)

    def test_a_crate_without_a_rule_fails(self):
        self.assertEqual(self.faults("woad-other", "serde", **{"woad-other": "other"}), 1)


if __name__ == "__main__":
    if sys.argv[1:] == ["--self-test"]:
        unittest.main(argv=sys.argv[:1])
    sys.exit(main())
