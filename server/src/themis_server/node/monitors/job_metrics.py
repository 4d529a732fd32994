"""The metrics of the job registry. Every node reports all jobs, so that those of a dead node are not missed."""

from __future__ import annotations

from themis_server.clock import Clock
from themis_server.jobs.registry import JobRegistry
from themis_server.observability.instruments import Instruments


def watch_jobs(registry: JobRegistry, instruments: Instruments, clock: Clock) -> None:
    """Update the metrics at each scrape."""

    def update() -> None:
        active, now_ms = [job for job in registry.all_cached() if job.is_active], clock.unix_ms()
        blockers = [job.kind for job in registry.paused_blockers()]
        for kind in registry.resumers:
            jobs = [job for job in active if job.kind == kind]
            advanced_ms = [job.advanced_ms for job in jobs if job.state != "paused"]
            instruments.jobs.labels(kind, "running").set(len(advanced_ms))
            instruments.jobs.labels(kind, "paused").set(len(jobs) - len(advanced_ms))
            instruments.jobs_blocking.labels(kind).set(blockers.count(kind))
            instruments.job_stalled.labels(kind).set((now_ms - min([now_ms, *advanced_ms])) / 1000)

    instruments.registry.before_scrape(update)
