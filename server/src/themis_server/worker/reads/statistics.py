"""Planner statistics in a worker, which asks its node for them."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property, lru_cache
from typing import TypeVar

import msgspec

from themis_server.indexes.secondary.entries import IndexRanges
from themis_server.query.statistics import RangeEstimate, Sample
from themis_server.query.store import Collection
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import FindRing, Request, Ring
from themis_server.worker.protocol.statistics_messages import (
    CollectionSummary,
    DiveRequest,
    SampleRequest,
    SummaryRequest,
)
from themis_server.worker.reads.snapshot import Placement

T = TypeVar("T")


class WorkerStatistics:
    """A `query.statistics.Statistics` for one query."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self._summaries: dict[int, CollectionSummary] = {}
        self._samples: dict[int, Sample] = {}

    def documents(self, collection: Collection) -> float:
        """Estimate the number of documents."""
        return self._summary(collection).documents

    def incomplete_indexes(self, collection: Collection) -> Sequence[int]:
        """Return the numbers of the indexes that are still building."""
        return self._summary(collection).incomplete_indexes

    def sample(self, collection: Collection) -> Sample:
        """Return a recent sample."""
        if collection.id not in self._samples:
            self._samples[collection.id] = self._call(SampleRequest(self._channel.next_number(), collection), Sample)
        return self._samples[collection.id]

    def index_entries(self, collection: Collection, ranges: IndexRanges) -> RangeEstimate:
        """Estimate the entries in some ranges."""
        return self._call(DiveRequest(self._channel.next_number(), collection, ranges), RangeEstimate)

    def shard_of(self, collection: int, uuid: bytes) -> int:
        """Return the shard number of an entity."""
        return self._placement.shards_of(collection, [uuid])[0]

    @cached_property
    def _placement(self) -> Placement:
        return _decode_placement(bytes(self._call(FindRing(self._channel.next_number()), msgspec.Raw)))

    def _summary(self, collection: Collection) -> CollectionSummary:
        if collection.id not in self._summaries:
            request = SummaryRequest(self._channel.next_number(), collection)
            self._summaries[collection.id] = self._call(request, CollectionSummary)
        return self._summaries[collection.id]

    def _call(self, request: Request, kind: type[T]) -> T:
        return msgspec.msgpack.decode(self._channel.call(request), type=kind)


@lru_cache(1)
def _decode_placement(ring: bytes) -> Placement:
    return Placement(msgspec.msgpack.decode(ring, type=Ring))
