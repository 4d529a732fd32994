"""Serves probes: short ones on the event loop for all requested shards at once, others in a thread by shard."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.query.scatter.probes import DEFERRED, Matches, ShardProbe, Status
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.leadership import LeaderClaim, current_terms, leader_claim
from themis_server.shard.consistency.read_guard import Level, ReadGrant, ReadRequirement, blocking_intents
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest, ScatterResponse, decode_probes
from themis_server.shard.reads.probe_reader import ProbeReader, Selector
from themis_server.shard.replica import BARRIER_WAIT_S, Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.transactions.read_stamps import ReadStamp
from themis_server.storage.engine import Cursor
from themis_server.storage.errors import EngineError
from themis_server.storage.ownership import OwnedPages, RowFilter, ShardOwnership
from themis_server.storage.pages import PagedReader

_SLICE_S: Final = 0.002
"""After this long, other requests get the event loop."""
_THREAD_S: Final = 0.25
"""After this long, a thread defers the other probes, so that its request does not time out."""
_ENTRY_COST: Final = 16
_DOCUMENT_COST: Final = 64
_FAILURE_COST: Final = 32 << 10
"""What work counts as, in bytes of the response."""

_Read = tuple[Replica, ReadRequirement]


class LocalReader(NamedTuple):
    """What short probes need of the node."""

    cursor: Callable[[], Cursor]
    select: Selector | None


class ScatterServer:
    """Answers `ScatterRequest`s. Event loop only."""

    def __init__(self, replicas: Replicas, clock: Clock) -> None:
        self._replicas = replicas
        self._now_s = clock.monotonic_s
        self.reader: LocalReader | None = None
        """Set once the node runs queries."""

    async def serve(self, request: ScatterRequest) -> ScatterResponse | None:
        """Run the probes; None unless every shard can be read soon. The caller then asks each shard on its own."""
        probes, hosted = decode_probes(request.probes), self._replicas.by_group
        collections, level = {probe.collection for probe in probes}, Level(request.level)
        reads = [
            (
                hosted[group],
                ReadRequirement(level, request.max_lag_ms, version, collections, b"", since, is_stamped=True),
            )
            for group, version, since in request.shards
            if group in hosted
        ]
        if self.reader is None or len(reads) < len(request.shards):
            return None
        if request.keeps_fresh:
            for replica, _ in reads:
                replica.keep_fresh()
        try:
            claims = _claims(reads) if request.confirms_claims else {}
            waiting = [read for read in reads if read[0].group not in claims and not _is_fresh(*read)]
            if waiting and not await _pass_barriers(waiting):
                return None
            return await self._read(self.reader, request, probes, reads, claims)
        except (ThemisServerError, EngineError):
            return None

    def terms(self) -> dict[int, dict[int, int]]:
        """Return the terms of this node's replicas, as `leadership.is_confirmed` takes them."""
        hosted = self._replicas.by_group
        return {next(iter(hosted.values())).raft_id: current_terms(hosted)} if hosted else {}

    async def _read(
        self,
        local: LocalReader,
        request: ScatterRequest,
        probes: Sequence[ShardProbe],
        reads: Sequence[_Read],
        claims: dict[int, LeaderClaim],
    ) -> ScatterResponse | None:
        """Read in slices. A cursor must not be held while waiting, so each has its own view and passes the guard."""
        matches, room, lags = list[Matches](), request.bytes_max, list[int | None]()
        groups, stamps = tuple([replica.group for replica, _ in reads]), list[ReadStamp]()
        while True:
            starts = [replica.capture_start(confirmed=True) for replica, _ in reads]
            cursor, until_s = local.cursor(), self._now_s() + _SLICE_S
            try:
                rows = owned_pages(cursor, [(group, one.ownership) for group, one in zip(groups, starts, strict=True)])
                reader = ProbeReader(rows, groups, request.share, request.bytes_max, local.select)
                for probe in probes[len(matches) :]:
                    matches.append(found := reader.read(probe) if room > 0 else DEFERRED)
                    room -= _cost(found)
                    if self._now_s() > until_s:
                        break
            finally:
                cursor.release()
            verdicts = [replica.check_read(need, start) for (replica, need), start in zip(reads, starts, strict=True)]
            grants = [verdict for verdict in verdicts if isinstance(verdict, ReadGrant)]
            if len(grants) < len(reads):
                return None
            stamps += [grant.stamps[0] for grant in grants]
            lags = lags or [grant.lag_ms for grant in grants]  # the first view is the oldest
            if len(matches) == len(probes):
                served = [(grant.role, lag_ms, grant.version) for grant, lag_ms in zip(grants, lags, strict=True)]
                terms = self.terms() if request.level == Level.STRONG else {}
                return ScatterResponse(matches, served, claims, terms, stamps)
            await asyncio.sleep(0)


def _claims(reads: Sequence[_Read]) -> dict[int, LeaderClaim]:
    """Return the claims of the leaders that no write intent blocks."""
    return {
        replica.group: claim
        for replica, need in reads
        if (claim := leader_claim(replica.view)) is not None
        and not ((intents := replica.view.intents) and blocking_intents(intents, need))
    }


def _is_fresh(replica: Replica, need: ReadRequirement) -> bool:
    before = replica.begin_read(need)
    return before is not None and isinstance(replica.check_read(need, before), ReadGrant)


async def _pass_barriers(reads: Sequence[_Read]) -> bool:
    barriers = [replica.begin_barrier(need, must_lead=False, timeout_s=BARRIER_WAIT_S) for replica, need in reads]
    # The fallback of a strong read would await the same write intents, so use most of the coordinator's timeout.
    await wait_for_barriers(barriers, BARRIER_WAIT_S * (3 if reads[0][1].level == Level.STRONG else 1))
    return not any(barrier.cancelled() or barrier.exception() for barrier in barriers)


def owned_pages(rows: PagedReader, shards: Sequence[tuple[int, ShardOwnership]]) -> PagedReader:
    """Return a reader without the rows that shards store but do not own."""
    return OwnedPages(rows, RowFilter(shards)) if any([owned.has_foreign_rows for _, owned in shards]) else rows


def read_parts(views: Sequence[tuple[ProbePart, PagedReader]]) -> list[list[Matches]]:
    """Run the probes of shards. Slow: for a thread. Raises `EngineError`."""
    results = []
    for part, rows in views:
        reader, matches = ProbeReader(rows, (part.group,), part.share, part.bytes_max), list[Matches]()
        room, until_s = part.bytes_max, time.thread_time() + _THREAD_S / len(views)
        for probe in decode_probes(part.probes):
            matches.append(found := reader.read(probe) if room > 0 else DEFERRED)
            room = room - _cost(found) if time.thread_time() < until_s else 0
        results.append(matches)
    return results


def _cost(found: Matches) -> int:
    if found.status is Status.TOO_LONG:
        return _FAILURE_COST
    return sum(map(len, found.values)) + _ENTRY_COST * found.count + _DOCUMENT_COST * (len(found.keys) + found.rejected)
