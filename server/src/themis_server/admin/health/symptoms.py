"""The findings that a node makes about itself."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from statistics import median_low
from typing import Final

from themis_server.admin.health.finding import Finding, format_time
from themis_server.observability.history import HISTORY_METRICS, Row

_THRESHOLDS: Final = {
    "errors_per_s": (0.1, "fails {:,.1f} requests a second", "read its log"),
    "fsync_p99_ms": (100, "takes up to {:,.0f} ms to sync its disk, and every write waits for that", "check its disk"),
    "event_loop_lag_p99_ms": (100, "is overloaded: requests wait up to {:,.0f} ms for their turn", "check its CPU"),
    "lag_entries": (
        1000,
        "leads a shard whose follower is {:,.0f} entries behind",
        "run `themis-admin shards -o wide`",
    ),
    "p99_ms": (1000, "takes {:,.0f} ms at p99", "look at the slow queries"),
}


def metric_findings(node_id: str, rows: Sequence[Row]) -> Iterator[Finding]:
    """Yield the metrics whose median is too high, so that a single spike is no finding.

    They are notices: load comes and goes, and must not fail a script that waits for a clean status.
    """
    for name, (threshold, problem, remedy) in _THRESHOLDS.items():
        column = list(HISTORY_METRICS).index(name)
        if rows and (value := median_low([values[column] or 0 for _, values in rows])) > threshold:
            yield Finding("notice", f"{node_id} {problem.format(value)}", remedy)


def audit_findings(node_id: str, failures: Iterable[str]) -> Iterator[Finding]:
    """Yield the audit logs that cannot be written."""
    for failure in failures:
        yield Finding("at_risk", f"{node_id} cannot keep its audit log: {failure}", "check its disk")


def backup_finding(failure: str, last_backup_ms: int | None) -> Finding:
    """Describe a scheduled backup that has failed."""
    last = (
        "none has succeeded" if last_backup_ms is None else f"the last good one began at {format_time(last_backup_ms)}"
    )
    return Finding(
        "at_risk",
        f"the scheduled backup failed on {failure} ({last})",
        "remove the cause, and run `themis-admin backup request` to try again at once",
    )
