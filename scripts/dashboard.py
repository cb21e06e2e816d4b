#!/usr/bin/env python3
"""Writes deploy/dashboard.json, the dashboard for Grafana, from the panels below.

dashboard.py           writes it
dashboard.py --check   fails if it is out of date
"""

import json
import sys
from pathlib import Path
from typing import Any, NamedTuple

OUT = Path(__file__).resolve().parent.parent / "deploy" / "dashboard.json"
# In units of Grafana's 24-column grid.
WIDTH, HEIGHT = 8, 7
# The label that identifies a node.
NODE = "instance"
BACKUP = "woad_backup_verified_timestamp_seconds"
DRILL = "woad_backup_drilled_timestamp_seconds"
CERTIFICATE = "woad_tls_certificate_not_after_timestamp_seconds"


class Panel(NamedTuple):
    """A graph and its queries."""

    title: str
    unit: str
    lines: list[tuple[str, str]]


def rate(metric: str, by: str) -> str:
    return f'sum by ({by}) (rate({metric}{{job="$job"}}[$__rate_interval]))'


def quantile(metric: str, by: str = "") -> str:
    labels = f"le, {by}" if by else "le"
    return f"histogram_quantile(0.99, {rate(metric + '_bucket', labels)})"


def now(metric: str, by: str = "instance") -> str:
    return f'max by ({by}) ({metric}{{job="$job"}})'


ROWS: dict[str, list[Panel]] = {
    "Cluster": [
        Panel(
            "Condition: 0 healthy, 1 degraded, 2 no quorum", "none", [(now("woad_cluster_condition"), "{{instance}}")]
        ),
        Panel("Ready for requests", "none", [(now("woad_ready"), "{{instance}}")]),
        Panel("Leader, as seen by each node", "none", [(now("woad_raft_leader_id"), "{{instance}}")]),
    ],
    "Requests": [
        Panel("Requests", "reqps", [(rate("woad_http_requests_total", "route"), "{{route}}")]),
        Panel("Responses by status", "reqps", [(rate("woad_http_requests_total", "code"), "{{code}}")]),
        Panel("Latency, 99th percentile", "s", [(quantile("woad_http_request_seconds", "route"), "{{route}}")]),
        Panel("Tokens", "reqps", [(rate("woad_tokens_total", "grant, outcome"), "{{grant}}: {{outcome}}")]),
        Panel("Password sign-ins", "reqps", [(rate("woad_sign_ins_total", "outcome"), "{{outcome}}")]),
        Panel(
            "Rejected requests",
            "reqps",
            [
                (rate("woad_requests_shed_total", "reason"), "overload: {{reason}}"),
                (rate("woad_rate_limited_total", "of"), "rate limit: {{of}}"),
                (rate("woad_authentications_throttled_total", "job"), "invalid credentials"),
            ],
        ),
    ],
    "Replication": [
        Panel("Commit, 99th percentile", "s", [(quantile("woad_commit_seconds"), "commit")]),
        Panel("Log fsync, 99th percentile", "s", [(quantile("woad_wal_fsync_seconds", NODE), "{{instance}}")]),
        Panel("Linearizable read, 99th percentile", "s", [(quantile("woad_read_index_seconds", NODE), "{{instance}}")]),
        Panel("Entries behind the leader", "none", [(now("woad_replication_lag_entries", "peer"), "node {{peer}}")]),
        Panel("Time since last acknowledgement", "s", [(now("woad_peer_last_ack_seconds", "peer"), "node {{peer}}")]),
        Panel("Clock offset", "s", [(now("woad_clock_offset_seconds"), "{{instance}}")]),
    ],
    "Hosts": [
        Panel(
            "Memory",
            "bytes",
            [(now("woad_memory_used_bytes"), "{{instance}}"), (now("woad_memory_limit_bytes"), "{{instance}}: limit")],
        ),
        Panel("Free disk space", "bytes", [(now("woad_disk_free_bytes"), "{{instance}}")]),
        Panel("CPU", "percentunit", [(rate("process_cpu_seconds_total", "instance"), "{{instance}}")]),
    ],
    "Messages": [
        Panel("Queued", "none", [(now("woad_messages_waiting", "kind"), "{{kind}}")]),
        Panel("In doubt (needs a decision)", "none", [(now("woad_messages_in_doubt", "kind"), "{{kind}}")]),
        Panel("Attempts", "reqps", [(rate("woad_message_attempts_total", "kind, outcome"), "{{kind}}: {{outcome}}")]),
    ],
    "Backups and certificates": [
        Panel(
            "Age of the latest complete backup and restore drill",
            "s",
            [(f"time() - ({now(BACKUP, 'job')} > 0)", "backup"), (f"time() - ({now(DRILL, 'job')} > 0)", "drill")],
        ),
        Panel("Server certificate expiry", "s", [(f"{now(CERTIFICATE)} - time()", "{{instance}}")]),
        Panel("Peer certificate expiry", "s", [(now("woad_peer_certificate_expiry_seconds"), "{{instance}}")]),
    ],
}


def drawn(panel: Panel, number: int, column: int, height: int) -> dict[str, Any]:
    return {
        "id": number,
        "type": "timeseries",
        "title": panel.title,
        "datasource": {"type": "prometheus", "uid": "${source}"},
        "gridPos": {"x": column * WIDTH, "y": height, "w": WIDTH, "h": HEIGHT},
        "fieldConfig": {"defaults": {"unit": panel.unit}, "overrides": []},
        "targets": [
            {"refId": chr(ord("A") + at), "expr": expr, "legendFormat": text}
            for at, (expr, text) in enumerate(panel.lines)
        ],
    }


def dashboard() -> dict[str, Any]:
    panels: list[dict[str, Any]] = []
    height = 0
    for title, row in ROWS.items():
        place = {"x": 0, "y": height, "w": 24, "h": 1}
        panels.append({"id": len(panels) + 1, "type": "row", "title": title, "gridPos": place})
        height += 1
        for at, panel in enumerate(row):
            panels.append(drawn(panel, len(panels) + 1, at % 3, height + at // 3 * HEIGHT))
        height += -(-len(row) // 3) * HEIGHT
    source = {"name": "source", "type": "datasource", "query": "prometheus", "label": "Prometheus"}
    job = {
        "name": "job",
        "type": "query",
        "label": "Cluster",
        "refresh": 1,
        "datasource": {"type": "prometheus", "uid": "${source}"},
        "query": "label_values(woad_build_info, job)",
    }
    return {
        "title": "Woad",
        "uid": "woad",
        "schemaVersion": 39,
        "refresh": "30s",
        "time": {"from": "now-3h", "to": "now"},
        "templating": {"list": [source, job]},
        "panels": panels,
    }


def main(words: list[str]) -> int:
    text = json.dumps(dashboard(), indent=1) + "\n"
    if words == ["--check"]:
        same = OUT.exists() and OUT.read_text(encoding="utf-8") == text
        if not same:
            print("deploy/dashboard.json is out of date: run scripts/dashboard.py", file=sys.stderr)
        return 0 if same else 1
    if words:
        print(__doc__, file=sys.stderr)
        return 2
    OUT.write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
