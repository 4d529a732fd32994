"""Runs the background jobs of search indexes on query workers: builds, flushes and merges of segments."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final, Protocol

from themis_server.derived import manifest
from themis_server.derived.manifest import SegmentFile
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.worker.connection import WorkerLost
from themis_server.worker.pool import WorkerPool
from themis_server.worker.protocol.messages import (
    InternalFailure,
    Reply,
    ReportProgress,
    Request,
    RequestFailure,
    SegmentWritten,
    SnapshotInfo,
    WriteSegment,
    make_reply,
)

_JOBS_MAX: Final = 2
"""For each type of job, so that a long merge delays neither a flush nor another index."""


class JobError(Exception):
    """A segment was not written; the message says why."""


class ShardsUnreadableError(JobError):
    """A shard is being replaced or moved, or the node's files cannot be read at the moment."""


class LocalShards(Protocol):
    """The node's replicas (`gateway.shards.local_state.LocalShards`)."""

    def generations(self, collection: int | None = None) -> Mapping[int, int]:
        """Return the intact shards, each with a number that changes when its rows change without being written.

        With `collection`, only those that can have its entities.
        """
        ...

    def carry_over(self, collection: int, generations: Mapping[int, int]) -> Mapping[int, int]:
        """Return earlier generations, renewed for the shards where only rows of other collections have moved."""
        ...

    def snapshot_info(self, generations: Mapping[int, int]) -> SnapshotInfo:
        """Describe a snapshot of those shards that still have their generation."""
        ...


class JobRunner(Protocol):
    """Writes segments; tests do so without a worker."""

    async def run(
        self, command: WriteSegment, shards: Mapping[int, int], on_progress: Callable[[int], None]
    ) -> SegmentFile:
        """Write a segment from a new snapshot of `shards`; raises `JobError`."""
        ...


class WorkerJobRunner:
    """A `JobRunner` on the node's workers. Jobs take no query slot and have no time or memory limit."""

    def __init__(self, workers: WorkerPool, local: LocalShards) -> None:
        self._workers = workers
        self._local = local
        self._slots = defaultdict[type, asyncio.Semaphore](lambda: asyncio.Semaphore(_JOBS_MAX))

    async def run(
        self, command: WriteSegment, shards: Mapping[int, int], on_progress: Callable[[int], None]
    ) -> SegmentFile:
        """Write a segment; raises `JobError`. Cancellation kills the worker."""

        async def serve(request: Request) -> Reply:
            if isinstance(request, ReportProgress):
                on_progress(request.rows)
                return make_reply(request.number, None)
            return make_reply(request.number, self._local.snapshot_info(shards))

        try:
            async with self._slots[type(command.job)]:
                worker = await self._workers.acquire()
                try:
                    outcome = await worker.write_segment(command, serve)
                except BaseException:
                    self._workers.kill(worker)
                    raise
            if isinstance(outcome, SegmentWritten):
                worker.private_bytes = outcome.private_bytes
                self._workers.release(worker)
                path = Path(command.path)
                checksum = await asyncio.to_thread(manifest.seal, self._workers.files, path)
                return SegmentFile(path.name, outcome.rows, outcome.deleted, outcome.size, checksum)
        except (WorkerLost, ThemisServerError, OSError) as error:
            raise JobError(str(error)) from error
        self._workers.kill(worker)
        if isinstance(outcome, RequestFailure):
            raise (ShardsUnreadableError if outcome.code == ErrorCode.NOT_READY else JobError)(outcome.detail)
        cause = Exception(outcome.trace) if isinstance(outcome, InternalFailure) else None
        raise JobError(f"the worker reported {type(outcome).__name__}") from cause
