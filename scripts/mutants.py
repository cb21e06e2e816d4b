#!/usr/bin/env python3
"""Runs every deliberate bug (raft-store/core/src/mutant.rs) in the laboratory that must catch it, and prints one table.

    mutants.py BIN_DIR [NAME...]

BIN_DIR holds the programs of a build with the feature `mutants`: woad, woad-simulation, woad-chaos. What catches which bug
stands in tests/simulation/mutants.txt and tests/chaos/mutants.txt, a line each:

    NAME  SEED TICKS            WORD...     what the simulation must say
    NAME  ROW[,ROW...]          WORD...     what the fault lab must say

A bug counts as caught when the laboratory ends with exit status 1 and says the word: the fault lab in one of three tries, the
simulation with the seed of the last find or else with one of 1 to 200, which is then written into the file. The same seed or
rows must pass without the bug, or they would catch anything. A bug that is in neither file has survived.
Exit status 0 when all are caught.
"""

import os
import re
import subprocess
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SOURCE = ROOT / "raft-store/core/src/mutant.rs"
VARIABLE = "RAFT_STORE_MUTANT"
# A run that takes longer than this is broken, not slow.
LONGEST_SECONDS = 300
SIMULATED = ROOT / "tests/simulation/mutants.txt"
PLAYED = ROOT / "tests/chaos/mutants.txt"
# With real processes a fault may miss what the bug leaves open.
TRIES = 3
# Any change of the store changes what a seed does.
SEEDS = range(1, 201)


class Case:
    """One bug in one laboratory."""

    def __init__(self, name, laboratory, arguments, word):
        self.name, self.laboratory, self.arguments, self.word = name, laboratory, arguments, word

    def tries(self):
        """What to run until one catches the bug, in lists of what runs at once."""
        if self.laboratory == "woad-chaos":
            return [[self]] * TRIES
        last = self.arguments[1]
        others = [self.with_seed(seed) for seed in SEEDS if str(seed) != last]
        jobs = os.cpu_count() or 1
        batches = [others[at : at + jobs] for at in range(0, len(others), jobs)]
        return [[self], *batches]

    def with_seed(self, seed):
        flag, _, *rest = self.arguments
        return Case(self.name, self.laboratory, [flag, str(seed), *rest], self.word)

    def command(self, programs, bug):
        """What to run, and the variables it needs."""
        command = [str(programs / self.laboratory), *self.arguments]
        if not bug:
            return command, {}
        if self.laboratory == "woad-chaos":
            return [*command, "--env", f"{VARIABLE}={self.name}"], {}
        return command, {VARIABLE: self.name}


def names(source):
    """The names of all bugs."""
    return re.findall(r'^ +\w+ = "([a-z0-9-]+)",$', source, re.MULTILINE)


def lines(text):
    for line in text.splitlines():
        line = line.split("#", 1)[0].strip()
        if line:
            yield line


def simulated(text):
    for line in lines(text):
        name, seed, ticks, word = line.split(None, 3)
        yield Case(name, "woad-simulation", ["--seed", seed, "--ticks", ticks], word)


def played(text):
    for line in lines(text):
        name, rows, word = line.split(None, 2)
        yield Case(name, "woad-chaos", ["--only", rows], word)


def run(case, programs, bug):
    command, variables = case.command(programs, bug)
    environment = {**os.environ, **variables, "WOAD_BIN_DIR": str(programs)}
    try:
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=LONGEST_SECONDS)
    except subprocess.TimeoutExpired:
        return None, "took too long"
    # Only the end is shown, so the verdict on standard output follows the nodes' logs.
    return done.returncode, done.stderr + done.stdout


def judge(case, status, said):
    if status == 0:
        return "SURVIVED"
    if status != 1:
        return f"laboratory broken (exit {status})"
    return "caught" if case.word in said else f"failed without saying {case.word!r}"


class Laboratories:
    """The programs, and what is known of their runs without a bug."""

    def __init__(self, programs):
        self.programs, self.good = programs, {}

    def passes(self, case):
        """Whether it passes without the bug."""
        key = (case.laboratory, *case.arguments)
        if key not in self.good:
            status, said = run(case, self.programs, bug=False)
            self.good[key] = status == 0
            if status != 0:
                print(f"without any bug, {' '.join(key)} ends with {status}:\n{said[-4000:]}", flush=True)
        return self.good[key]

    def hunt(self, first):
        """The case that catches the bug and the verdict; if none does, the first one and what became of it."""
        missed = None
        with ThreadPoolExecutor() as pool:
            for batch in first.tries():
                runs = pool.map(lambda case: run(case, self.programs, bug=True), batch)
                for case, (status, said) in zip(batch, runs, strict=True):
                    verdict = judge(case, status, said)
                    if verdict == "caught" and not self.passes(case):
                        verdict = "proves nothing: it fails without the bug, too"
                    if verdict == "caught":
                        return case, verdict, said
                    missed = missed or (first, verdict, said)
        return missed


def noted(text, case):
    """The table with the seed that found a bug."""
    line = re.compile(rf"^({re.escape(case.name)})( +\S+)", re.MULTILINE)
    return line.sub(lambda old: old[1] + case.arguments[1].rjust(len(old[2])), text)


def main(programs, wanted):
    everything = names(SOURCE.read_text())
    cases = [*simulated(SIMULATED.read_text()), *played(PLAYED.read_text())]
    unknown = sorted(({case.name for case in cases} | wanted) - set(everything))
    if unknown:
        sys.exit(f"mutants: no such bug: {', '.join(unknown)}")
    laboratories, bad, started = Laboratories(programs), 0, time.monotonic()
    print(f"{'deliberate bug':<30} {'caught by':<38} {'seconds':>7}  verdict", flush=True)
    for name in everything:
        if wanted and name not in wanted:
            continue
        own = [case for case in cases if case.name == name]
        if not own:
            bad += 1
            print(f"{name:<30} {'-':<38} {'':>7}  SURVIVED: nothing looks for it", flush=True)
        for case in own:
            since = time.monotonic()
            found, verdict, said = laboratories.hunt(case)
            what = " ".join([found.laboratory, *found.arguments])
            if verdict != "caught":
                bad += 1
                print(said[-2000:], flush=True)
            elif found.arguments != case.arguments:
                SIMULATED.write_text(noted(SIMULATED.read_text(), found))
                verdict = f"caught by another seed than {case.arguments[1]}, which is noted"
            print(f"{name:<30} {what:<38} {time.monotonic() - since:>7.1f}  {verdict}", flush=True)
    print(f"{len(wanted or everything)} bugs, {bad} not caught, {time.monotonic() - started:.0f} s", flush=True)
    return 1 if bad else 0


class SelfTest(unittest.TestCase):
    def test_every_name_is_found(self):
        self.assertEqual(names('    /// x\n    Abc = "a-b",\n    D = "d-2",\n'), ["a-b", "d-2"])
        self.assertGreater(len(names(SOURCE.read_text())), 15)

    def test_tables_are_read(self):
        case = next(simulated("# no\nmissing-dedup 7 20000 taken twice # why\n"))
        self.assertEqual(case.arguments, ["--seed", "7", "--ticks", "20000"])
        self.assertEqual(case.word, "taken twice")
        case = next(played("sentinel-ignored F34 lost\n"))
        self.assertEqual(case.command(Path("/b"), bug=True)[0][-1], f"{VARIABLE}=sentinel-ignored")

    def test_the_last_find_is_tried_first_and_a_new_one_noted(self):
        text = "missing-dedup     77 20000 taken twice # why\nearly-purge     2 10000 order:\n"
        case = next(simulated(text))
        seeds = [one.arguments[1] for batch in case.tries() for one in batch]
        self.assertEqual((seeds[0], seeds[1], len(seeds)), ("77", "1", len(SEEDS)))
        self.assertEqual(noted(text, case.with_seed(5)), text.replace("77", " 5"))

    def test_only_exit_1_with_the_word_counts(self):
        case = Case("n", "woad-simulation", [], "lost")
        self.assertEqual(judge(case, 1, "a write was lost"), "caught")
        for status, said in [(0, "lost"), (2, "lost"), (None, "lost"), (1, "else")]:
            self.assertNotEqual(judge(case, status, said), "caught")


if __name__ == "__main__":
    if sys.argv[1:] == ["--self-test"]:
        unittest.main(argv=sys.argv[:1])
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve(), set(sys.argv[2:])))
