"""Inline queries on a node that lacks some shards, and this node's part in those of others."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Final, TypeVar

from themis_server.coordinator.inline.reader import BYTES_MAX, ReadBudget
from themis_server.coordinator.inline.time_slice import SliceExpired, TimeSlice
from themis_server.errors import ThemisServerError
from themis_server.gateway.lookups.probe_session import run_probes
from themis_server.gateway.lookups.routed_reads import RoutedReader
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.query.commit.retries import Conflict
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.distributed.selection import select
from themis_server.query.errors import QueryError
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.scatter.probes import Selection
from themis_server.query.scatter.store import LongReadError, ScatterStore, SpeculationLimitError
from themis_server.query.store import Collection
from themis_server.storage.pages import Pair

T = TypeVar("T")

_ROUNDS_MAX: Final = 16
_CACHE_BYTES: Final = 16 * BYTES_MAX
"""More than the budget allows, so that nothing is evicted."""
_LOCAL_KEYS_MAX: Final = 3
_AFTER_A_GUESS: Final = (QueryError, ThemisServerError, Conflict, NeedsWorker, LongReadError, SpeculationLimitError)
"""What a query may raise only because it lacks documents."""


class ProbeError(Exception):
    """Shards cannot be read. A worker would wait as long, and fail too."""

    def __init__(self, error: ThemisServerError) -> None:
        super().__init__()
        self.error = error


async def evaluate_in_rounds(
    evaluate: Callable[[ScatterStore], Awaitable[T]], base: WritingStore, reads: ReadSession, router: RoutedReader
) -> T:
    """Evaluate a query again and again, with one more round of probes each time, until it lacks nothing.

    Raises:
        NeedsWorker, LongReadError, ProbeError; or what the last evaluation raises.
    """
    budget = ReadBudget()
    store = ScatterStore(base, None, _CACHE_BYTES, partial(_fetch_local, reads, budget))
    for _ in range(_ROUNDS_MAX):
        try:
            result = await evaluate(store)
        except _AFTER_A_GUESS:
            if not (probes := store.take_misses()):
                raise
        else:
            if not (probes := store.take_misses()):
                return result
        try:
            results = await run_probes(reads, router, probes, 2 * BYTES_MAX)
        except ThemisServerError as error:
            raise ProbeError(error) from None
        budget.values([stored for found in results for stored in found.documents])
        store.add(probes, results)
    raise NeedsWorker


def _fetch_local(
    reads: ReadSession, budget: ReadBudget, collection: Collection, uuids: Sequence[bytes]
) -> list[bytes | None] | None:
    found = reads.fetch_local(collection, uuids) if len(uuids) <= _LOCAL_KEYS_MAX else None
    return None if found is None else budget.values(found)


def select_inline(time_slice: TimeSlice, selection: Selection, pairs: Sequence[Pair]) -> list[bool] | None:
    """A `shard.reads.probe_reader.Selector` that keeps to the limits of inline queries."""
    try:
        ReadBudget().values([stored for _, stored in pairs])
        with time_slice:
            time_slice.begin()
            return select(selection, pairs, time_slice.start_counting)
    except (QueryError, NeedsWorker, SliceExpired, RecursionError):
        return None
