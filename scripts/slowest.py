#!/usr/bin/env python3
"""Where the time of a run of the tests went.

slowest.py REPORT [BEFORE]   reads the JUnit report that cargo-nextest writes. BEFORE is the first line of /proc/stat
                             from before the run: then it also tells how busy the processors were
slowest.py --self-test
"""

import sys
import unittest
from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

SHOWN = 15
# Fields of a line of /proc/stat: idle, and waiting for a disk.
RESTING = (3, 4)


class Test(NamedTuple):
    """A test, the file or package that it is in, and when it ran, in seconds."""

    file: str
    name: str
    start: float
    took: float


class Sum(NamedTuple):
    """What several tests took together."""

    seconds: float
    tests: int
    name: str


def tests(report: str) -> list[Test]:
    """All tests of a report, without those that were left out."""
    found = []
    for case in ElementTree.fromstring(report).iter("testcase"):
        start = datetime.fromisoformat(case.get("timestamp", "1970-01-01T00:00:00+00:00")).timestamp()
        found.append(Test(case.get("classname", ""), case.get("name", ""), start, float(case.get("time", 0))))
    return found


def sums(pairs: Iterable[tuple[str, float]]) -> list[Sum]:
    """The seconds under each name, the most first."""
    seconds: dict[str, list[float]] = defaultdict(list)
    for name, took in pairs:
        seconds[name].append(took)
    return sorted((Sum(sum(all_of), len(all_of), name) for name, all_of in seconds.items()), reverse=True)


def busy(before: str, after: str) -> float:
    """The share of the time between two lines of /proc/stat in which the processors had work."""
    spent = [int(new) - int(old) for old, new in zip(before.split()[1:], after.split()[1:], strict=False)]
    return 1 - sum(spent[field] for field in RESTING) / max(1, sum(spent))


def told(all_tests: list[Test], worked: float | None) -> list[str]:
    """The lines to print."""
    if not all_tests:
        return []
    long = max(test.start + test.took for test in all_tests) - min(test.start for test in all_tests)
    together = sum(test.took for test in all_tests)
    head = f"{len(all_tests)} tests in {long:.0f} s, {together:.0f} s one after the other"
    if worked is not None:
        head += f"; the processors were busy for {worked:.0%} of the time"
    lines = [head + ". By package:"]
    lines += [row(one) for one in sums((test.file.split("::")[0], test.took) for test in all_tests) if one.seconds >= 1]
    lines.append("By file of tests, the slowest:")
    lines += [row(one) for one in sums((test.file, test.took) for test in all_tests)[:SHOWN]]
    lines.append("The slowest tests:")
    slowest = sorted(all_tests, key=lambda test: test.took, reverse=True)[:SHOWN]
    lines += [f"{test.took:8.1f} s  {test.file} {test.name}" for test in slowest]
    return lines


def failures(report: str) -> list[str]:
    """Why each failed test failed, for those who see only the end of a log."""
    lines = []
    for case in ElementTree.fromstring(report).iter("testcase"):
        if case.find("failure") is None:
            continue
        output = "\n".join(case.itertext()).splitlines()
        begins = [place for place, line in enumerate(output) if line.startswith("Error: ") or "panicked at" in line]
        lines.append(f"Failed: {case.get('classname')} {case.get('name')}")
        lines += [f"    {line[:400]}" for line in (output[begins[-1] :][:8] if begins else output[-8:])]
    return lines


def row(one: Sum) -> str:
    """A line of a table of sums."""
    return f"{one.seconds:8.1f} s  {one.name} ({one.tests})"


class SelfTest(unittest.TestCase):
    """The tests of this script."""

    REPORT = """<testsuites><testsuite>
        <testcase name="a" classname="woad-tests::faults" timestamp="2026-12-22T04:12:56.000+00:00" time="3.0"/>
        <testcase name="b" classname="woad-tests::faults" timestamp="2026-12-22T04:12:57.000+00:00" time="4.0"/>
        <testcase name="c" classname="woad-tests::system" timestamp="2026-12-22T04:12:57.000+00:00" time="5.0"/>
        </testsuite></testsuites>"""

    def test_sums(self) -> None:
        """Tests are summed by package and by file."""
        lines = told(tests(self.REPORT), 0.5)
        self.assertTrue(
            lines[0].startswith("3 tests in 6 s, 12 s one after the other; the processors were busy for 50%")
        )
        self.assertEqual(lines[1], "    12.0 s  woad-tests (3)")
        self.assertEqual(lines[3], "     7.0 s  woad-tests::faults (2)")
        self.assertEqual(lines[6], "     5.0 s  woad-tests::system c")

    def test_failures(self) -> None:
        """A failed test is named with its error."""
        case = '<testcase name="a" classname="b"><failure/><system-err>noise\nError: why</system-err></testcase>'
        self.assertEqual(failures(f"<testsuites>{case}</testsuites>"), ["Failed: b a", "    Error: why"])
        self.assertEqual(failures(self.REPORT), [])

    def test_busy(self) -> None:
        """Waiting for a disk is no work."""
        self.assertEqual(busy("cpu  10 0 10 100 20 0 0", "cpu  40 0 20 120 60 0 0"), 0.4)


def main() -> None:
    """Prints what a report tells."""
    if sys.argv[1:] == ["--self-test"]:
        unittest.main(argv=sys.argv[:1])
    worked = None
    if len(sys.argv) > 2:
        worked = busy(sys.argv[2], Path("/proc/stat").read_text(encoding="ascii").partition("\n")[0])
    report = Path(sys.argv[1]).read_text(encoding="utf-8")
    print("\n".join(told(tests(report), worked) + failures(report)))


if __name__ == "__main__":
    main()
