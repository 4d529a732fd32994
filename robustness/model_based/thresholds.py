"""The size thresholds of the server, lowered so that a few rows take the paths that otherwise need thousands.

probes/ sets the constants in the node and its workers. One that another release lacks has no effect there.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

WRITES_MAX: Final = 8
"""Of a small transaction, cascades included. A larger statement is a large one, or writes in batches."""

_WRITES: Final[Mapping[str, Mapping[str, float]]] = {
    "gateway.transactions.transaction": {"WRITES_MAX": WRITES_MAX, "_YIELD_EVERY": 2},
    "gateway.transactions.service": {"_CHUNK_ITEMS": 4},
    "gateway.transactions.large.key_list": {"BATCH_KEYS": 3},
    "statemachine.transactions.intent_rows": {"PIECE_ROWS": 2},
    "query.writes.large": {"PIECE_WRITES": 3},
    "gateway.pacer": {"SLICE": 3},
    "gateway.transactions.foreign_keys.children": {
        "_SPANS_MAX": 3,
        "_ENTRIES_MAX": 6,
        "_FIRST_COUNT": 1,
        "_CANDIDATES_MAX": 2,
    },
    "gateway.transactions.foreign_keys.validation": {"_ENTITIES": 2, "_PROVEN_BYTES_MAX": 500},
    "gateway.transactions.unique.aliases": {"_UNFILTERED_MAX": 3, "_READ_MAX": 3},
    "maintenance.routed_indexes.builder": {"STEP_DOCUMENTS": 5},
    "maintenance.routed_indexes.loader": {"DOCUMENTS_MIN": 100, "SHARD_DOCUMENTS_MIN": 1},
    "maintenance.routed_indexes.targets": {"_STEP_VALUES": 4},
    "shard.background.schema_validation": {"_ENTITIES": 3},
    "query.writes.write_log": {"BATCH_MAX": 3},
    "storage.writes": {"REPLACED_BYTES_MAX": 4096},
    "query.writes.seen_versions": {"_RECENT_MAX": 4},
    "query.writes.tracking_store": {"_FETCHED_MAX": 2},
    "query.buffers.compact": {"_DICTIONARY_MAX": 3, "_FIRST_SLOTS": 2, "_MEMORY_SHARE": 1 << 21},
    "query.constraint_check.dependencies": {"INSPECTED_MAX": 3},
    "query.buffers.records": {"_BLOCK_BYTES": 512, "_CACHED_BLOCKS": 2, "_MEMORY_SHARE": 1 << 20},
}
_READS: Final[Mapping[str, Mapping[str, float]]] = {
    "coordinator.workers.data_service": {"_PAGE_ITEMS": 7, "_INDEX_ENTRIES_MAX": 7},
    "coordinator.workers.fragments": {"_BATCH_ROWS": 9},
    "coordinator.inline.reader": {"DOCUMENTS_MAX": 6, "ENTRIES_MAX": 12},
    "coordinator.inline.store": {"_CACHED_MATCHES_MAX": 2, "_SEARCH_PAGE_MAX": 4, "_POSTINGS_MAX": 20},
    "coordinator.inline.vectors": {"_FILTERED_MAX": 20, "_CHANGED_MAX": 3},
    "derived.feed_position": {"_PAGE_EVENTS": 5},
    "derived.registry": {"_CHANGED_MIN": 5, "_EAGER_ROWS_MIN": 9, "_EAGER_ROWS_PER_VALUE": 2, "_TABLE_ROWS_MIN": 9},
    "derived.search_index": {"_INLINE_KEYS_MAX": 3},
    "gateway.feed.reader": {"_SHARE_ITEMS_MIN": 1},
    "gateway.reads.scan": {"_SHARE_ITEMS_MIN": 1},
    "gateway.snapshots.snapshot": {"_PAGE_ITEMS": 3},
    "shard.reads.feed": {"_EVENTS_MAX": 9},
    "query.codegen.joins": {"_PARTITIONED_MIN": 5},
    "query.cost.memberships": {"_DOCUMENTS_MIN": 5},
    "query.execution.aggregation": {"_ROWS_MAX": 12, "_BUFFER_MIN": 2, "_BUFFER_MAX": 4},
    "query.execution.grouping": {"_PIECE_VALUES": 4, "_FEW_VALUES": 2, "_CACHED_GROUPS": 4},
    "query.execution.hash_join": {"_PACKED_KEYS": 4},
    "query.execution.incremental_sort": {"_FIRST_BATCH": 2, "_STREAMED_MIN": 5},
    "query.execution.index_scan": {"_PROBES_MIN": 3},
    "query.expressions.operators": {"_LINEAR_SEARCH_MAX": 2, "_LINEAR_SEARCHES_MAX": 2},
    "query.execution.row_batches": {"_BATCH_MAX": 5, "_SINGLE_ROWS": 4},
    "query.buffers.rows": {"TOP_K_SLACK": 2},
    "query.documents.scan": {"_LOOKUPS_MIN": 3, "_SHORT_JOIN_KEYS": 3, "KEYS_FIRST": 2, "_KEYS_MAX": 5},
    "query.buffers.sorted_runs": {"_FAN_IN": 3},
    "query.execution.spilled_table": {"_SLICE_ENTITIES": 3, "_CHUNK_ROWS": 9},
    "query.graph.cached_edges": {"_VERDICTS_MAX": 2},
    "query.graph.document_cache": {"_CACHE_ENTRIES_MAX": 8, "_LOOKUPS_MAX": 5},
    "query.graph.edge_arrays": {"_EDGES_MAX": 5},
    "query.graph.edges": {"_ARRAYS_MIN": 5},
    "query.graph.endpoints": {"_UNPACKED_MAX": 5},
    "query.graph.indexed_edges": {"_EDGE_BUDGET_MIN": 5},
    "query.graph.k_paths": {"_HUB_DEGREE": 4},
    "query.graph.lookahead": {"_VERTICES_MAX": 2},
    "query.graph.merged_paths": {"_FEW_PATHS": 3, "_STARTS_MAX": 5},
    "query.graph.path_arrays": {"_WEIGHT_MAX": 2},
    "query.graph.search_operators": {"_FEW_VERTICES": 3},
    "query.graph.traversal": {"_BATCH_MAX": 4},
    "query.graph.visits": {"_VERTICES_MAX": 8},
    "query.spill.space": {"_SPILL_AT": -1, "_GROWTH_MIN": -1},  # every operator spills from its first check on
    "worker.reads.columns": {"_BATCH_ROWS": 9, "_LONG_SCAN_ROWS": 9, "_TESTED_VALUES_MAX": 5},
    "worker.reads.secondary_indexes": {
        "_BATCH_MAX": 8,
        "_FIRST_EQUAL_BATCH": 2,
        "MATCHES_ALWAYS_ALLOWED": 5,
    },
    "indexes.secondary.ordered": {"_BATCH_MAX": 8, "_TIES_MAX": 5, "_SHORT_TIE": 1},
    "query.scatter.store": {"MATCHES_ALWAYS_ALLOWED": 5, "_MISSES_MAX": 6, "_STREAMED_MAX": 4, "_FIRST_PAGE": 2},
    "shard.reads.probe_reader": {"DOCUMENTS_MAX": 6, "_ENTRIES_MAX": 9, "_DEVIATIONS": 0, "_SCANNED_MAX": 8},
    "worker.search.match_columns": {"_TESTS_PER_OPERAND": 0},
    "worker.search.text_operator": {"_SURPLUS_MAX": 1},
    "worker.store": {"_FETCH_BATCH": 3, "_SPANS_MAX": 2},
}
CONSTANTS: Final = {f"themis_server.{module}": values for module, values in {**_WRITES, **_READS}.items()}
"""By module and name."""
SETTINGS: Final = {"raft.entry_bytes_max": "8192"}
