#!/usr/bin/env python3
"""Fails if the pages on security and standards name a test that does not exist."""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGES = ("docs/reference/security-model.md", "docs/internals/security-tests.md", "docs/reference/standards.md")
# The last cell of a row, in a table whose last column is headed "Tests".
TABLE = re.compile(r"^\|.*\| Tests \|\n((?:\|.*\n)+)", re.MULTILINE)
NAME = re.compile(r"`([a-z0-9_]+)`")


def named(page: str) -> set[str]:
    rows = [row for table in TABLE.findall(page) for row in table.splitlines()]
    return {name for row in rows for name in NAME.findall(row.rsplit("|", 2)[1])}


def functions() -> set[str]:
    command = ["git", "grep", "--untracked", "-hoE", "fn [a-z0-9_]+", "--", "*.rs"]
    found = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True)
    return set(found.stdout.split())


def main() -> int:
    known = functions()
    faults = []
    for page in PAGES:
        names = named((ROOT / page).read_text())
        faults += [f"{page}: there is no test {name}" for name in sorted(names - known)]
        faults += [] if names else [f"{page}: names no test"]
    for fault in faults:
        print(fault, file=sys.stderr)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
