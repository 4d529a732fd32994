"""Answers a worker's requests for planner statistics."""

from __future__ import annotations

from themis_server.gateway.statistics import QueryStatistics
from themis_server.query.statistics import RangeEstimate, Sample
from themis_server.worker.statistics_messages import CollectionSummary, DiveRequest, SampleRequest, StatisticsRequest


async def read_statistics(
    statistics: QueryStatistics, request: StatisticsRequest
) -> CollectionSummary | Sample | RangeEstimate:
    """Return the reply to a request. The query has resolved the collection, and so may read it."""
    collection = request.collection
    await statistics.load(collection)
    if isinstance(request, DiveRequest):
        return statistics.index_entries(collection, request.ranges)
    if isinstance(request, SampleRequest):
        return Sample(statistics.sample(collection).pairs)
    return CollectionSummary(statistics.documents(collection), statistics.incomplete_indexes(collection))
