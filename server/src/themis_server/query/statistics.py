"""The statistics from which plans are costed. They may be stale or wrong, which only ever costs time."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol, runtime_checkable

import msgspec

from themis_server.indexes.secondary.entries import IndexRanges
from themis_server.query.store import Collection
from themis_server.storage.pages import Pair


class Distribution(msgspec.Struct, frozen=True, array_like=True):
    """The values of an expression over a collection, apart from null."""

    distinct: float
    per_document: float
    common: dict[int, float] = {}
    """The fraction of the documents that has each of the most common values, by a hash of the value."""
    others: float = 0.0
    """The fraction that has any one other value."""


class Sample(msgspec.Struct, frozen=True, array_like=True):
    """Some documents of a collection, chosen regardless of their content."""

    pairs: list[Pair]
    distributions: dict[int, Distribution] = {}
    """Caches what has been computed from it, in one process."""


class RangeEstimate(msgspec.Struct, frozen=True, array_like=True):
    """The number of entries in some index ranges."""

    entries: float
    is_lower_bound: bool = False


class Statistics(Protocol):
    """The statistics of the collections that one query has resolved."""

    def documents(self, collection: Collection) -> float:
        """Estimate the number of documents."""
        ...

    def incomplete_indexes(self, collection: Collection) -> Sequence[int]:
        """Return the numbers of the indexes that are known to be still building."""
        ...

    def sample(self, collection: Collection) -> Sample:
        """Return a recent sample."""
        ...

    def index_entries(self, collection: Collection, ranges: IndexRanges) -> RangeEstimate:
        """Estimate the entries in some ranges by counting a few: an index dive."""
        ...

    def shard_of(self, collection: int, uuid: bytes) -> int:
        """Return the shard number of an entity, exactly. Scans are ordered by it, and then by uuid."""
        ...


@runtime_checkable
class StatisticsSource(Protocol):
    """A store that has statistics. Over any other, plans are chosen by rules alone."""

    @property
    def statistics(self) -> Statistics | None:
        """The statistics of its query."""
        ...
