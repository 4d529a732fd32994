"""A worker's requests for planner statistics. Each docstring ends with the type of the reply."""

from __future__ import annotations

import msgspec

from themis_server.indexes.secondary.entries import IndexRanges
from themis_server.query.store import Collection


class CollectionSummary(msgspec.Struct, array_like=True, frozen=True):
    """The estimated size of a collection, and the numbers of its indexes that are still building."""

    documents: float
    incomplete_indexes: list[int]


class SummaryRequest(msgspec.Struct, array_like=True, frozen=True, tag=120):
    """Summarize a collection: `CollectionSummary`."""

    number: int
    collection: Collection


class SampleRequest(msgspec.Struct, array_like=True, frozen=True, tag=121):
    """Sample a collection: `Sample`."""

    number: int
    collection: Collection


class DiveRequest(msgspec.Struct, array_like=True, frozen=True, tag=122):
    """Estimate the entries in some index ranges: `RangeEstimate`."""

    number: int
    collection: Collection
    ranges: IndexRanges


StatisticsRequest = SummaryRequest | SampleRequest | DiveRequest
