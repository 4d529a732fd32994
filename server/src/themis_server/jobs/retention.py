"""Which finished jobs are forgotten. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Final

from themis_server.jobs.record import Job

RETENTION_S: Final = 14 * 86_400
FINISHED_MAX: Final = 500
_RECENT_MS: Final = 60_000
"""Somebody may still be waiting for the outcome of a job this young."""


def expired(jobs: Iterable[Job], now_ms: int) -> list[str]:
    """Return the ids to remove. The tenant and kind with the most go first, so that none displaces the others."""
    newer = Counter[tuple[str, str]]()
    old, ranked = [], list[tuple[int, int, str]]()
    for job in sorted([job for job in jobs if not job.is_active], key=lambda job: -job.ended_ms):
        age_ms = now_ms - job.ended_ms
        if age_ms >= RETENTION_S * 1000:
            old.append(job.id)
            continue
        rank = newer[job.namespace, job.kind]
        newer[job.namespace, job.kind] += 1
        is_awaited = age_ms < _RECENT_MS and len(ranked) < FINISHED_MAX // 2
        ranked.append((0 if is_awaited else rank, age_ms, job.id))
    return old + [one for _, _, one in sorted(ranked)[FINISHED_MAX:]]
