"""The metrics of the read path: the entity cache, index filters, request coalescing and replica lag."""

from __future__ import annotations

from typing import Final

from themis_server.observability.metrics import HistogramAlias, Kind, MetricSpec, Registry

__all__ = ["READ_PATH_METRICS", "ReadPathInstruments"]

HITS: Final = MetricSpec(
    "themis_entity_cache_hits_total", Kind.COUNTER, "Reads of entities that were answered from memory."
)
NEGATIVE_HITS: Final = MetricSpec(
    "themis_entity_cache_negative_hits_total", Kind.COUNTER, "The hits that said that the entity does not exist."
)
MISSES: Final = MetricSpec(
    "themis_entity_cache_misses_total", Kind.COUNTER, "Reads of entities that went to the database."
)
EVICTIONS: Final = MetricSpec("themis_entity_cache_evictions_total", Kind.COUNTER, "Entries removed to make room.")
WARMED: Final = MetricSpec(
    "themis_entity_cache_warmed_total", Kind.COUNTER, "Entities of the saved hot set that were loaded after the start."
)
BYTES: Final = MetricSpec(
    "themis_entity_cache_bytes",
    Kind.GAUGE,
    "Memory of the entity cache, estimated; bounded by storage.entity_cache_bytes.",
)
PROTECTED_BYTES: Final = MetricSpec(
    "themis_entity_cache_protected_bytes", Kind.GAUGE, "The hot set: entries that were read again, or are pinned."
)
PINNED_BYTES: Final = MetricSpec(
    "themis_entity_cache_pinned_bytes",
    Kind.GAUGE,
    "The entries of storage.pinned_collections; beyond half of the cache they are evicted like any other.",
)
FILTER_NEGATIVES: Final = MetricSpec(
    "themis_index_filter_negatives_total", Kind.COUNTER, "Index lookups of absent values that a Bloom filter answered."
)
FILTER_FALSE_POSITIVES: Final = MetricSpec(
    "themis_index_filter_false_positives_total", Kind.COUNTER, "Index lookups that passed a filter and found nothing."
)
FILTER_BYTES: Final = MetricSpec(
    "themis_index_filter_bytes", Kind.GAUGE, "Memory of the Bloom filters; bounded by storage.index_filter_bytes."
)
COALESCED: Final = MetricSpec(
    "themis_reads_coalesced_total", Kind.COUNTER, "Reads that shared another read's request to another node."
)
COALESCE_WAIT: Final = MetricSpec(
    "themis_read_coalesce_wait_seconds",
    Kind.HISTOGRAM,
    "Time that a shared request waited for the previous request for its key.",
    (),
    (0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025),
)
REPLICA_LAG: Final = MetricSpec(
    "themis_replica_read_lag_seconds",
    Kind.HISTOGRAM,
    "Replication lag of the bounded and eventual reads that this node's followers and learners served, as in "
    "Themis-Lag-Ms. It is an upper bound, which is loose for the first read after an idle period.",
    (),
    (0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30),
    HistogramAlias("themis_replication_lag_ms", scale=1000),
)

READ_PATH_METRICS: Final = tuple(value for value in list(globals().values()) if isinstance(value, MetricSpec))


class ReadPathInstruments:
    """The metric objects. All but the histograms are copied from existing counters once a second."""

    def __init__(self, registry: Registry) -> None:
        counter, gauge = registry.counter, registry.gauge
        self.hits: Final = counter(HITS)
        self.negative_hits: Final = counter(NEGATIVE_HITS)
        self.misses: Final = counter(MISSES)
        self.evictions: Final = counter(EVICTIONS)
        self.warmed: Final = counter(WARMED)
        self.size_bytes: Final = gauge(BYTES)
        self.protected_bytes: Final = gauge(PROTECTED_BYTES)
        self.pinned_bytes: Final = gauge(PINNED_BYTES)
        self.filter_negatives: Final = counter(FILTER_NEGATIVES)
        self.filter_false_positives: Final = counter(FILTER_FALSE_POSITIVES)
        self.filter_bytes: Final = gauge(FILTER_BYTES)
        self.coalesced: Final = counter(COALESCED)
        self.coalesce_wait_seconds: Final = registry.histogram(COALESCE_WAIT)
        self.replica_lag_seconds: Final = registry.histogram(REPLICA_LAG)
