"""Adds to a node's status what it finds in its metrics, its audit log and the backup schedule."""

from __future__ import annotations

from collections.abc import Iterator

from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.health.finding import Finding
from themis_server.admin.health.symptoms import audit_findings, backup_finding, metric_findings
from themis_server.admin.node_status import StatusService
from themis_server.backup.schedule import BackupSchedule
from themis_server.clock import Clock
from themis_server.observability.history import MetricsHistory


def report_symptoms(
    status: StatusService,
    me: str,
    history: MetricsHistory,
    audit: Recorder,
    schedule: BackupSchedule | None,
    clock: Clock,
) -> None:
    """Make `status` report them; `schedule` is None if this node has no destination."""

    def findings() -> Iterator[Finding]:
        yield from audit_findings(me, audit.failures().values())
        yield from metric_findings(me, history.rows(1, clock.unix_ms()))

    def backup_failure() -> Finding | None:
        if schedule is None or not (state := schedule.state).has_failed:
            return None
        return backup_finding(state.failure, state.recent[0].began_ms if state.recent else None)

    status.findings, status.backup_failure = findings, backup_failure
