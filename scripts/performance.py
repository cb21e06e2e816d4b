#!/usr/bin/env python3
"""Formats and compares benchmark results.

    performance.py tables            writes them into the pages, from the JSON files in docs/
    performance.py compare A B       the ratios to peers in two files, and how far they lie apart; exit status 1 when
                                     one that both have differs by more than 15 %

A table of results stands between `<!-- table: NAME.json -->` and `<!-- end -->`, a table of CPU times between
`<!-- cpu: NAME.json -->` and `<!-- end -->`, and a single figure between `<!-- figure: NAME -->` and `<!-- -->`
(FIGURES has the names); what stands there is replaced.
"""

import json
import re
import sys
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, ClassVar

Run = dict[str, Any]
Row = dict[str, Any]

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
PAGES = [
    ROOT / "README.md",
    DOCS / "internals/measurements.md",
    DOCS / "reference/performance.md",
    DOCS / "operate/sizing.md",
]
TABLE = re.compile(r"(<!-- (?P<kind>table|cpu): (?P<name>[\w.-]+) -->\n).*?(<!-- end -->)", re.DOTALL)
FIGURE = re.compile(r"(<!-- figure: (?P<name>[^>]+) -->).*?(<!-- -->)")
# Of two runs of the bench: more is no agreement.
APART = 0.15


def spaced(number: float) -> str:
    """With a comma between thousands."""
    return f"{number:,.0f}"


def figure(row: Row) -> str:
    unit = row["unit"]
    return f"{spaced(row['value'])}{'' if unit.startswith('/') else ' '}{unit}"


def spread(row: Row) -> str:
    if row.get("lowest") is None:
        return ""
    return f"{spaced(row['lowest'])}–{spaced(row['highest'])}"


def beside(row: Row) -> str:
    """Peers and their ratios first; what else stands beside a row behind them."""
    peers = row["peers"]
    told = [f"{peer['peer']} {spaced(peer['per_second'])}/s: **{peer['ratio']:.2f}**" for peer in peers]
    names = tuple(peer["peer"] for peer in peers)
    told += [part for part in row["beside"].split("; ") if part and not part.startswith(names)]
    return "; ".join(part for part in told if not part.startswith("fdatasync"))


def line(cells: list[str]) -> str:
    return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"


def table(run: Run) -> str:
    """What the run was, and its rows."""
    out = [*run["heading"].splitlines()]
    out[-1] += f"; other work used {run['foreign_share'] * 100:.1f}% of the CPU time."
    if not run["valid"]:
        out.append("**The machine was busy with other work: these results are invalid.**")
    out += ["", line(["Benchmark", "Median", "Range", "p50", "p99", "Bottleneck", "Comparison"]), "|" + "---|" * 7]
    out += [
        line([row["what"], figure(row), spread(row), row["p50"], row["p99"], row["limit"], beside(row)])
        for row in run["rows"]
    ]
    return re.sub(r"(?<![\w.])\d{4,}", lambda digits: spaced(int(digits[0])), "\n".join(out)) + "\n"


def rate(row: Row) -> str:
    """To two digits."""
    return spaced(float(f"{row['value']:.2g}"))


def seconds(row: Row) -> str:
    return f"{row['value'] / 1000:.1f} s"


def worst_seconds(row: Row) -> str:
    worst = re.findall(r"worst of \d+ runs: (\d+) ms", row["beside"])[0]
    return f"{int(worst) / 1000:.2f} s"


def times(peer: str) -> Callable[[Row], str]:
    """How many times as fast as that peer."""

    def ratio(row: Row) -> str:
        value = next(one["ratio"] for one in row["peers"] if one["peer"].startswith(peer))
        return f"{value:.2f}" if value < 1 else f"{value:.1f}"

    return ratio


QUICK, LARGE = "performance.json", "performance-large.json"
ES256, RS256 = (f"tokens, {name}, one node on one core, 32 connections" for name in ("ES256", "RS256"))
STORE = "store: transactions of 750 bytes, {} in flight, one follower"
# Where a figure comes from: the file, what its row is called, and how it is written.
FIGURES: dict[str, tuple[str, str, Callable[[Row], str]]] = {
    "tokens ES256": (QUICK, ES256, rate),
    "tokens RS256": (QUICK, RS256, rate),
    "sign-ins": (QUICK, "sign-in, 8 in flight, one follower, 2 password threads", rate),
    "write outage": (QUICK, "leader killed: write outage", worst_seconds),
    "rolling restart": (
        QUICK,
        "rolling restart of both followers, clients at the leader: write outage",
        worst_seconds,
    ),
    "empty node": (QUICK, "memory of an empty node (RSS)", figure),
    "startup": (QUICK, "startup of an empty node, until ready", figure),
    "startup with a million users": (
        LARGE,
        "startup of a follower with 1000000 users, until ready, during writes",
        seconds,
    ),
    "ES256 vs oidc-provider": (QUICK, ES256, times("oidc-provider")),
    "ES256 vs bare signer": (QUICK, ES256, times("bare signer")),
    "RS256 vs oidc-provider": (QUICK, RS256, times("oidc-provider")),
    "VOMS vs voms-server": (
        QUICK,
        "VOMS attribute certificates, mutual TLS, one node on one core, 4 clients",
        times("Debian's voms-server"),
    ),
    "single writes vs etcd": (QUICK, STORE.format(1), times("etcd")),
    "concurrent writes vs etcd": (QUICK, STORE.format(64), times("etcd")),
    "linearizable vs local reads": (
        QUICK,
        "store: linearizable reads of a record, 32 clients, one follower",
        times("local reads"),
    ),
    "introspection vs etcd": (
        QUICK,
        "introspection of a client token, linearizable, one follower, 32 clients",
        times("etcd"),
    ),
    "revocations vs etcd": (QUICK, "durable transactions, 64 in flight, one follower", times("etcd")),
}


# The rows of the table of CPU times, and the benchmarks that they come from. Each sends its requests to one node.
CPU_ROWS = {
    "Token, `client_credentials`, ES256, single node": ES256,
    "Token, `client_credentials`, RS256, single node": RS256,
    "Token, `client_credentials`, ES256": "tokens, ES256, one follower, 32 connections",
    "Introspection of a client's token": "introspection of a client token, linearizable, one follower, 32 clients",
    "Introspection of a user's token": (
        "introspection of a user token (5 groups), linearizable, one follower, 32 clients"
    ),
    "Userinfo": "userinfo with a user token (5 groups), linearizable, one follower, 32 clients",
    "Revocation": "durable transactions, 64 in flight, one follower",
    "Authorization code redemption": "authorization code redemption, 32 in flight, one follower",
    "SCIM: create a user without a password": "SCIM: create user, 32 in flight, one follower",
    "SCIM: get a user by ID": "SCIM: get user by ID, 32 clients, one follower, 18000 users loaded",
    "Password sign-in": "sign-in, 8 in flight, one follower, 2 password threads",
}


def format_cpu_time(microseconds: int) -> str:
    """Rounds to two digits."""
    rounded = float(f"{microseconds:.2g}")
    return f"{rounded / 1000:g} ms" if rounded >= 1000 else f"{rounded:g} µs"


def cpu_cells(row: Row) -> list[str]:
    """Returns the CPU time per request of the receiving node, the leader and the other node, and the rate per core."""
    note = next(note for note in row["notes"] if "load generator" in note)
    # The note lists the leader, the receiving follower and the other follower, or a single node; then the generator.
    *nodes, _ = (int(time) for time in re.findall(r"(\d+) µs per request", note))
    if len(nodes) == 1:
        receiving, others = nodes[0], ["", ""]
    else:
        leader, receiving, other = nodes
        others = [format_cpu_time(leader), format_cpu_time(other)]
    return [format_cpu_time(receiving), *others, spaced(float(f"{1e6 / receiving:.2g}"))]


def cpu_table(run: Run) -> str:
    """Returns the table of CPU times, with those of its rows that the run has."""
    rows = {row["what"]: row for row in run["rows"]}
    heading = ["Request", "Receiving node", "Leader", "Other node", "Requests per second per core"]
    out = [line(heading), "|" + "---|" * len(heading)]
    out += [line([request, *cpu_cells(rows[what])]) for request, what in CPU_ROWS.items() if what in rows]
    return "\n".join(out) + "\n"


def written(page: str, read: Callable[[str], Run]) -> str:
    """The page with today's tables and figures."""

    def one(found: re.Match[str]) -> str:
        name, what, write = FIGURES[found["name"]]
        rows = [row for row in read(name)["rows"] if row["what"] == what]
        # Without such a row the figure stays: `make bench` may have measured a part.
        return found[1] + write(rows[0]) + found[3] if rows else found[0]

    def whole_table(found: re.Match[str]) -> str:
        write = cpu_table if found["kind"] == "cpu" else table
        return found[1] + "\n" + write(read(found["name"])) + "\n" + found[4]

    return FIGURE.sub(one, TABLE.sub(whole_table, page))


def ratios(run: Run) -> dict[tuple[str, str], float]:
    return {(row["what"], peer["peer"]): peer["ratio"] for row in run["rows"] for peer in row["peers"]}


def compare(one: Run, other: Run) -> tuple[list[str], int]:
    """Lines for each ratio that both have, and how many lie too far apart."""
    first, second = ratios(one), ratios(other)
    out, far = [], 0
    for name in first:
        if name not in second:
            continue
        was, now = first[name], second[name]
        apart = max(was, now) / min(was, now) - 1
        far += apart > APART
        out.append(f"{'!' if apart > APART else ' '} {was:6.2f} {now:6.2f} {apart * 100:5.1f} %  {name[0]}; {name[1]}")
    return out, far


def load(path: str | Path) -> Run:
    run: Run = json.loads(Path(path).read_text(encoding="utf-8"))
    return run


class Test(unittest.TestCase):
    """Run by --self-test."""

    RUN: ClassVar[Run] = {
        "heading": "machine\nflush",
        "valid": True,
        "foreign_share": 0.01,
        "rows": [
            {
                "what": "a | b",
                "value": 1234.5,
                "unit": "/s",
                "lowest": 1000.0,
                "highest": 2000.0,
                "p50": "1 ms",
                "p99": "2 ms",
                "limit": "cpu",
                "beside": "fdatasync p50 1 µs; etcd 617 /s (p99 1 ms), ratio 2.00; worst 5000 ms",
                "peers": [{"peer": "etcd", "per_second": 617.0, "ratio": 2.0}],
            },
            {
                "what": "memory of an empty node (RSS)",
                "value": 57.0,
                "unit": "MiB",
                "p50": "",
                "p99": "",
                "limit": "",
                "beside": "",
                "peers": [],
            },
        ],
    }

    def test_a_table_takes_the_place_of_the_one_before(self) -> None:
        page = "above\n<!-- table: x.json -->\nold\n<!-- end -->\nbelow\n"
        once = written(page, lambda _: self.RUN)
        self.assertIn(
            "| a \\| b | 1,234/s | 1,000–2,000 | 1 ms | 2 ms | cpu | etcd 617/s: **2.00**; worst 5,000 ms |", once
        )
        self.assertIn("| memory of an empty node (RSS) | 57 MiB |  |  |  |  |  |", once)
        self.assertTrue(once.startswith("above\n") and once.endswith("<!-- end -->\nbelow\n") and "old" not in once)
        self.assertEqual(written(once, lambda _: self.RUN), once)

    def test_cpu_times_are_assigned_to_their_nodes(self) -> None:
        def usage(microseconds: int) -> str:
            return f"50% of a core, {microseconds} µs per request"

        single = f"27 runs; node {usage(135)}; load generator {usage(44)}"
        cluster = f"leader {usage(340)}; followers {usage(1260)}, and {usage(23)}; load generator {usage(109)}"
        rows = [{"what": ES256, "notes": [single]}, {"what": CPU_ROWS["Revocation"], "notes": ["7 guards", cluster]}]
        page = written("<!-- cpu: x.json -->\n<!-- end -->", lambda _: {"rows": rows})
        self.assertIn("single node | 140 µs |  |  | 7,400 |\n| Revocation | 1.3 ms | 340 µs | 23 µs | 790 |\n", page)

    def test_the_main_benchmark_has_every_row_of_the_cpu_table(self) -> None:
        measured = {row["what"] for row in load(DOCS / QUICK)["rows"]}
        self.assertEqual(set(CPU_ROWS.values()) - measured, set())

    def test_a_figure_is_the_same_on_each_page(self) -> None:
        page = "<!-- figure: empty node -->55 MiB<!-- --> and <!-- figure: startup -->0.1 s<!-- -->"
        new = "<!-- figure: empty node -->57 MiB<!-- --> and <!-- figure: startup -->0.1 s<!-- -->"
        self.assertEqual(written(page, lambda _: self.RUN), new)

    def test_the_pages_have_the_figures_of_the_files(self) -> None:
        for path in PAGES:
            page = path.read_text(encoding="utf-8")
            self.assertEqual(written(page, lambda name: load(DOCS / name)), page, f"{path}: performance.py tables")

    def test_ratios_agree_within_fifteen_percent(self) -> None:
        def run(ratio: float) -> Run:
            return {"rows": [{"what": "a", "peers": [{"peer": "p", "ratio": ratio}]}]}

        self.assertEqual(compare(run(1.0), run(1.14))[1], 0)
        self.assertEqual(compare(run(1.2), run(1.0))[1], 1)


def main(words: list[str]) -> int:
    match words:
        case ["--self-test"]:
            unittest.main(argv=[sys.argv[0]])
        case ["tables"]:
            for path in PAGES:
                page = path.read_text(encoding="utf-8")
                path.write_text(written(page, lambda name: load(DOCS / name)), encoding="utf-8")
        case ["compare", first, second]:
            lines, far = compare(load(first), load(second))
            print("\n".join(lines))
            print(f"{far} of {len(lines)} ratios differ by more than {APART * 100:.0f}%")
            return 1 if far else 0
        case _:
            print(__doc__, file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
