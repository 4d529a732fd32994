"""Probes, the reads that a query scatters to the shards of a collection, and their results. Both go over the wire."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import chain
from typing import Final, Protocol, TypeAlias, runtime_checkable

import msgspec

from themis_server.indexes.secondary.entries import ScanOrder, Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.store import Collection, FragmentRows


class Selection(msgspec.Struct, frozen=True, array_like=True):
    """A query over the matches of a probe that returns the `_key` of those worth sending. A node may ignore it."""

    text: str
    params: bytes
    namespace: str
    collection: str
    stops_after: int | None = None
    """Set if it keeps only the first so many documents that pass its filters."""


class IndexProbe(msgspec.Struct, frozen=True, array_like=True, tag=1, cache_hash=True):
    """The documents with entries in some spans, by index number. With an `order`: only the first ones."""

    collection: int
    ranges: tuple[tuple[int, tuple[Span, ...]], ...]
    order: ScanOrder | None = None
    selection: Selection | None = None
    is_covered: bool = False
    """Whether the attributes that the index stores will do."""
    is_count: bool = False
    """Whether only the number of entries is needed."""
    part_max: float | None = None
    """Set for a long probe, which runs in a thread. A shard gives up once far more than this fraction of it matches."""


class ScanProbe(msgspec.Struct, frozen=True, array_like=True, tag=2):
    """All documents of a small collection, or only the number of documents of any."""

    collection: int
    is_count: bool = False


class KeyProbe(msgspec.Struct, frozen=True, array_like=True, tag=3):
    """Documents by uuid. The result has those that exist among the first `count`, with their uuids as keys."""

    collection: Collection
    uuids: tuple[bytes, ...]


class ValueProbe(msgspec.Struct, frozen=True, array_like=True, tag=5):
    """A `KeyProbe` as it goes to nodes, with the shard number of each uuid."""

    collection: int
    entities: tuple[tuple[int, bytes], ...]


class RoutedProbe(msgspec.Struct, frozen=True, array_like=True, tag=4, cache_hash=True):
    """A lookup in a unique or global index, which goes only to the shards that its values select."""

    collection: Collection
    lookup: RoutedLookup


ShardProbe: TypeAlias = IndexProbe | ScanProbe | ValueProbe
Probe: TypeAlias = IndexProbe | ScanProbe | KeyProbe | RoutedProbe


class Status(IntEnum):
    """How a probe ended. Among several shards the greatest counts."""

    OK = 0
    DEFERRED = 1
    """The response was full. The first probe of a request is never deferred."""
    TOO_LONG = 2
    UNUSABLE = 3
    """The index is incomplete, the collection was dropped, or ranges have moved."""


class Matches(msgspec.Struct, frozen=True, array_like=True):
    """The result of a probe in some shards."""

    status: Status = Status.OK
    count: int = 0
    """How many entries match an unordered probe."""
    keys: Sequence[bytes] = ()
    """In any order: the storage keys of the documents or, for an ordered probe, of their entries."""
    values: Sequence[bytes] = ()
    """The stored form for each key. Empty if it was left out for its size, which ordered probes never do."""
    horizon: bytes | None = None
    """If an ordered probe stopped early: the last `position_of` whose entries it has all read."""
    rejected: int = 0
    """How many documents the selection dropped."""
    routed: RoutedMatches | None = None
    """The whole result of a `RoutedProbe`."""
    dependencies: tuple[tuple[int, int], ...] = ()
    """For the copies of a global index: their version vector (see `statemachine.state.index_dependencies`)."""

    @property
    def documents(self) -> Sequence[bytes]:
        """The stored forms, for any kind of probe."""
        return self.values if self.routed is None else [stored for _, stored in self.routed.pairs]


NO_MATCHES: Final = Matches()
TOO_LONG: Final = Matches(Status.TOO_LONG)
UNUSABLE: Final = Matches(Status.UNUSABLE)
DEFERRED: Final = Matches(Status.DEFERRED)


def merge_matches(parts: Sequence[Matches]) -> Matches:
    """Combine the results of disjoint sets of shards."""
    if status := max([part.status for part in parts]):
        return Matches(status)
    horizons = [part.horizon for part in parts if part.horizon is not None]
    return Matches(
        status,
        sum([part.count for part in parts]),
        list(chain.from_iterable([part.keys for part in parts])),
        list(chain.from_iterable([part.values for part in parts])),
        min(horizons, default=None),
        sum([part.rejected for part in parts]),
        dependencies=tuple([one for part in parts for one in part.dependencies]),
    )


@runtime_checkable
class ProbingStore(WritingStore, Protocol):
    """A store that can wait for other nodes."""

    def probe(self, probes: Sequence[Probe], bytes_max: int) -> Sequence[Matches]:
        """Run probes in one round, whose documents take about `bytes_max` bytes at most."""
        ...

    def gather_task(self, task: bytes, *, reads_documents: bool) -> Iterator[FragmentRows]:
        """Run a task of `searches` on all shards, and yield its rows as they arrive."""
        ...

    def owners(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[int]:
        """Return the shard number of each entity."""
        ...
