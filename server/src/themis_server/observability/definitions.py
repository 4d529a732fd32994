"""The definition of every node metric: name, kind, labels, buckets and help.

docs/reference/metrics.md is generated from this module, so write help texts for an on-call operator. Names use base
units (seconds, bytes) as a suffix, and counters end in `_total`.
"""

from __future__ import annotations

from typing import Final

from themis_server.observability.cluster_definitions import CLUSTER_METRICS
from themis_server.observability.metrics import HistogramAlias, Kind, MetricSpec
from themis_server.observability.read_path import READ_PATH_METRICS

__all__ = ["ALL_METRICS", "render_reference"]

# 1-2-5 steps: an estimated quantile is off by at most a factor of 2.5.
_REQUEST_SECONDS: Final = (
    *(0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1),
    *(0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0),
)
_FSYNC_SECONDS: Final = (0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 5.0)
_APPLY_SECONDS: Final = (0.00001, 0.00002, 0.00005, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 1.0)
_LAG_SECONDS: Final = (0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0)
_COUNTS: Final = (1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000)
_BYTES: Final = tuple(1 << shift for shift in range(8, 28, 2))

HTTP_REQUESTS: Final = MetricSpec(
    "themis_http_requests_total", Kind.COUNTER, "Completed requests, by operation and status.", ("operation", "status")
)
HTTP_REQUEST_DURATION: Final = MetricSpec(
    "themis_http_request_duration_seconds",
    Kind.HISTOGRAM,
    "Time from a request's last header until its response is ready to send; excludes the wait of long polls.",
    ("operation",),
    _REQUEST_SECONDS,
)
HTTP_MULTIPLEXED: Final = MetricSpec(
    "themis_http_multiplexed_requests_total",
    Kind.COUNTER,
    "Accepted HTTP requests that carried several calls. The other request metrics count the calls instead.",
)
HTTP_IN_FLIGHT: Final = MetricSpec("themis_http_requests_in_flight", Kind.GAUGE, "Requests in progress.")
HTTP_WAITING: Final = MetricSpec(
    "themis_http_requests_waiting", Kind.GAUGE, "Requests that wait for their turn because the node is overloaded."
)
HTTP_CONNECTIONS: Final = MetricSpec("themis_http_connections", Kind.GAUGE, "Open client connections.")
HTTP_CONNECTIONS_REFUSED: Final = MetricSpec(
    "themis_http_connections_refused_total",
    Kind.COUNTER,
    "Connections closed immediately because the per-address or per-node connection limit was reached.",
)
POSTGRES_CONNECTIONS: Final = MetricSpec(
    "themis_postgres_connections", Kind.GAUGE, "Open connections to the PostgreSQL port."
)
POSTGRES_CONNECTIONS_REFUSED: Final = MetricSpec(
    "themis_postgres_connections_refused_total",
    Kind.COUNTER,
    "Connections to the PostgreSQL port that were refused because the per-address or per-node limit was reached.",
)
LOG_FSYNC: Final = MetricSpec(
    "themis_log_fsync_seconds",
    Kind.HISTOGRAM,
    "Time of one fsync of the Raft log; every durable write waits for one.",
    (),
    _FSYNC_SECONDS,
)
LOG_BATCH_ENTRIES: Final = MetricSpec(
    "themis_log_batch_entries",
    Kind.HISTOGRAM,
    "Log entries written with one fsync, over all shards; it grows with load.",
    (),
    _COUNTS,
)
LOG_BATCH_BYTES: Final = MetricSpec(
    "themis_log_batch_bytes", Kind.HISTOGRAM, "Bytes of log written with one fsync, over all shards.", (), _BYTES
)
APPLY_LAG: Final = MetricSpec(
    "themis_apply_lag_entries",
    Kind.GAUGE,
    "Entries that are committed and not yet applied, by shard; `metadata` is Raft group 0.",
    ("shard",),
)
APPLY: Final = MetricSpec(
    "themis_apply_seconds", Kind.HISTOGRAM, "Time to apply one batch of committed entries.", (), _APPLY_SECONDS
)
PROPOSALS_IN_FLIGHT: Final = MetricSpec(
    "themis_proposals_in_flight",
    Kind.GAUGE,
    "Writes waiting to be committed; at limits.proposals_max, further writes are rejected with 429.",
)
PROPOSAL_BYTES_IN_FLIGHT: Final = MetricSpec(
    "themis_proposal_bytes_in_flight", Kind.GAUGE, "Bytes of writes waiting to be committed."
)
STORAGE_DAMAGED: Final = MetricSpec(
    "themis_storage_damaged", Kind.GAUGE, "1 from when the node finds its data damaged until it has repaired it."
)
STORAGE_REPAIRS: Final = MetricSpec("themis_storage_repairs_total", Kind.COUNTER, "Completed repairs of damaged data.")
SCRUB_PASSES: Final = MetricSpec("themis_scrub_passes_total", Kind.COUNTER, "Completed passes of the background scrub.")
DISK_FREE: Final = MetricSpec(
    "themis_disk_free_bytes",
    Kind.GAUGE,
    "Free space on the data disk; below storage.disk_reserve_bytes, writes are rejected with 507.",
)
DISK_RESERVE: Final = MetricSpec(
    "themis_disk_reserve_bytes",
    Kind.GAUGE,
    "storage.disk_reserve_bytes, or the room that a compaction needs if that is more.",
)
TOPOLOGY_EPOCH: Final = MetricSpec("themis_topology_epoch", Kind.GAUGE, "Epoch of this node's topology.")
READY: Final = MetricSpec("themis_ready", Kind.GAUGE, "1 while GET /health/ready answers 200, otherwise 0.")

_DB: Final = ("db",)
ROCKSDB_KEYS: Final = MetricSpec("themis_rocksdb_keys", Kind.GAUGE, "Keys in the database, estimated.", _DB)
ROCKSDB_SST: Final = MetricSpec("themis_rocksdb_sst_bytes", Kind.GAUGE, "Size of all table files.", _DB)
ROCKSDB_LIVE: Final = MetricSpec(
    "themis_rocksdb_live_data_bytes", Kind.GAUGE, "Data that is neither overwritten nor deleted, estimated.", _DB
)
ROCKSDB_MEMTABLES: Final = MetricSpec("themis_rocksdb_memtable_bytes", Kind.GAUGE, "Size of all memtables.", _DB)
ROCKSDB_TABLE_READERS: Final = MetricSpec(
    "themis_rocksdb_table_readers_bytes", Kind.GAUGE, "Memory of open tables outside the block cache, estimated.", _DB
)
ROCKSDB_CACHE: Final = MetricSpec("themis_rocksdb_block_cache_bytes", Kind.GAUGE, "Use of the block cache.", _DB)
ROCKSDB_CACHE_PINNED: Final = MetricSpec(
    "themis_rocksdb_block_cache_pinned_bytes", Kind.GAUGE, "Part of the block cache that cannot be evicted.", _DB
)
ROCKSDB_PENDING_COMPACTION: Final = MetricSpec(
    "themis_rocksdb_pending_compaction_bytes", Kind.GAUGE, "Bytes pending compaction, estimated.", _DB
)
ROCKSDB_NEEDS_COMPACTION: Final = MetricSpec(
    "themis_rocksdb_compaction_pending", Kind.GAUGE, "1 while at least one compaction is pending, otherwise 0.", _DB
)
ROCKSDB_COMPACTIONS: Final = MetricSpec("themis_rocksdb_compactions_running", Kind.GAUGE, "Compactions running.", _DB)
ROCKSDB_FLUSHES: Final = MetricSpec("themis_rocksdb_flushes_running", Kind.GAUGE, "Memtable flushes running.", _DB)
ROCKSDB_STOPPED: Final = MetricSpec(
    "themis_rocksdb_write_stopped", Kind.GAUGE, "1 while RocksDB stalls all writes to catch up, otherwise 0.", _DB
)
ROCKSDB_BACKGROUND_ERRORS: Final = MetricSpec(
    "themis_rocksdb_background_errors_total", Kind.COUNTER, "Flush and compaction errors; alert if above 0.", _DB
)

POINTS_DROPPED: Final = MetricSpec(
    "themis_points_dropped_total",
    Kind.COUNTER,
    "Time-series samples reported to the writer as not stored, by reason: older than the `retention`, a native "
    "`histogram`, an `exemplar`.",
    ("reason",),
)
TTL_REFUSED: Final = MetricSpec(
    "themis_ttl_deletes_refused_total",
    Kind.COUNTER,
    "Attempts to delete an expired document that a constraint refused. The document stays and is tried again.",
)
QUOTA_REFUSALS: Final = MetricSpec(
    "themis_quota_refusals_total", Kind.COUNTER, "Requests that a quota refused, in whole or in part.", ("quota",)
)
AUDIT_EVENTS: Final = MetricSpec("themis_audit_events_total", Kind.COUNTER, "Events queued for an audit log.", ("log",))
AUDIT_DROPPED: Final = MetricSpec(
    "themis_audit_events_dropped_total",
    Kind.COUNTER,
    "Events that an audit log only counted, because too many came or its disk took none.",
    ("log",),
)
AUDIT_FAILING: Final = MetricSpec("themis_audit_failing", Kind.GAUGE, "1 while an audit log cannot be written.")
QUERIES: Final = MetricSpec(
    "themis_queries_total",
    Kind.COUNTER,
    "Finished queries by outcome: ended, failed, stopped, brief (run inline, without a worker), or remembered "
    "(served from the result cache).",
    ("end",),
)
QUERY_RESTARTS: Final = MetricSpec(
    "themis_query_restarts_total",
    Kind.COUNTER,
    "Strong queries that started again in order to see whole transactions, by how they then read: optimistic, "
    "one_view or snapshot.",
    ("mode",),
)
QUERY_ROUTING: Final = MetricSpec(
    "themis_query_routing_total",
    Kind.COUNTER,
    "Answered queries by routing strategy: single_shard, namespace_local, scatter_gather or cross_shard_join.",
    ("strategy",),
)
QUERY_SECONDS: Final = MetricSpec(
    "themis_query_seconds",
    Kind.HISTOGRAM,
    "Query execution time, excluding the time an open cursor was idle.",
    (),
    _REQUEST_SECONDS,
    HistogramAlias("themis_query_duration_seconds"),
)
QUERIES_NOW: Final = MetricSpec(
    "themis_queries",
    Kind.GAUGE,
    "Current queries by state: waiting for admission (query.running_max), running, or idle with an open cursor.",
    ("state",),
)
QUERY_WORKERS: Final = MetricSpec("themis_query_workers", Kind.GAUGE, "Query worker processes, busy or idle.")
QUERY_MEMORY: Final = MetricSpec(
    "themis_query_memory_bytes",
    Kind.GAUGE,
    "Total memory of all queries; above query.memory_total_bytes_max, the largest query is aborted.",
)
DECRYPTED_BYTES: Final = MetricSpec(
    "themis_decrypted_bytes",
    Kind.GAUGE,
    "Memory of an encrypted node for column, vector and full-text files; at most encryption.memory_bytes_max.",
)
QUERY_SPILL_BYTES: Final = MetricSpec(
    "themis_query_spill_bytes",
    Kind.GAUGE,
    "Disk space reserved for the temporary files of queries; at most query.spill_bytes_max.",
)
QUERY_SPILLED_BYTES: Final = MetricSpec(
    "themis_query_spilled_bytes_total", Kind.COUNTER, "Bytes that queries wrote to temporary files, in steps of 1 MiB."
)
QUERY_SPILLS: Final = MetricSpec(
    "themis_query_spills_total", Kind.COUNTER, "Queries and fragments that spilled to disk."
)
TRANSACTIONS: Final = MetricSpec(
    "themis_transaction_attempts_total",
    Kind.COUNTER,
    "Attempts that this node coordinated: committed, failed (a conflict or a violation), replayed, retried or error.",
    ("result",),
)
WRITE_INTENTS: Final = MetricSpec(
    "themis_write_intents", Kind.GAUGE, "Unresolved parts of transactions that hold locks in this node's replicas."
)
INTENTS_RECOVERED: Final = MetricSpec(
    "themis_write_intents_recovered_total",
    Kind.COUNTER,
    "Write intents that this node resolved because their coordinator failed or was slow.",
)
CASCADES_RUNNING: Final = MetricSpec(
    "themis_cascading_deletes", Kind.GAUGE, "Deletes that this node runs in parts because of their cascades."
)
CASCADE_WRITES: Final = MetricSpec(
    "themis_cascading_delete_writes_total", Kind.COUNTER, "Children that deletes in parts have deleted or set to null."
)
SNAPSHOTS_OPEN: Final = MetricSpec(
    "themis_read_snapshots", Kind.GAUGE, "Open snapshots of snapshot reads and backups that this node keeps a view for."
)
SNAPSHOT_HOLD: Final = MetricSpec(
    "themis_read_snapshot_hold_seconds",
    Kind.HISTOGRAM,
    "How long this node held back new writes while a snapshot was captured.",
    (),
    _REQUEST_SECONDS,
)
ADMISSION_SHARE: Final = MetricSpec(
    "themis_admission_share", Kind.GAUGE, "The share of the time that this node grants to background jobs."
)
ADMISSION_REQUEST_DELAY: Final = MetricSpec(
    "themis_admission_request_delay_seconds_total",
    Kind.COUNTER,
    "The estimated time that client requests waited for this node's threads while background jobs ran.",
)
ADMISSION_JOB_SECONDS: Final = MetricSpec(
    "themis_admission_job_seconds_total",
    Kind.COUNTER,
    "The time that this node's background jobs were working, or paused by admission control.",
    ("kind", "state"),
)
CUTOVER_HOLD: Final = MetricSpec(
    "themis_move_cutover_seconds",
    Kind.HISTOGRAM,
    "How long writes to a moving range waited for a cutover that this node drove.",
    (),
    _REQUEST_SECONDS,
)
BACKUP_LAST_SUCCESS: Final = MetricSpec(
    "themis_backup_last_success_timestamp_seconds",
    Kind.GAUGE,
    "When the last successful scheduled backup began, or was last found to lack nothing, in seconds since 1970; "
    "0 if there was none.",
)
BACKUP_INTERVAL: Final = MetricSpec(
    "themis_backup_interval_seconds", Kind.GAUGE, "The setting backup.interval_s; 0 on a node without a schedule."
)
BACKUP_FAILURES: Final = MetricSpec(
    "themis_backup_failures_total", Kind.COUNTER, "Scheduled backups on this node that failed, or whose expiry did."
)
HISTORY_BYTES: Final = MetricSpec(
    "themis_history_bytes", Kind.GAUGE, "The size of the history in this node's replicas, before compression."
)
HISTORY_REACH: Final = MetricSpec(
    "themis_history_reach_seconds", Kind.GAUGE, "How far back the history in this node's replicas is complete."
)
JOBS: Final = MetricSpec(
    "themis_jobs", Kind.GAUGE, "Unfinished jobs of the whole cluster, by state: running, paused.", ("kind", "state")
)
JOBS_BLOCKING: Final = MetricSpec(
    "themis_paused_jobs_blocking_writes", Kind.GAUGE, "Paused jobs of the whole cluster that block writes.", ("kind",)
)
JOB_STALLED: Final = MetricSpec(
    "themis_job_stalled_seconds",
    Kind.GAUGE,
    "The longest time for which a job of the cluster has made no progress, unless it is paused.",
    ("kind",),
)
ENCRYPTION_BYTES: Final = MetricSpec(
    "themis_encryption_bytes",
    Kind.GAUGE,
    "On an encrypted node, the size of its files by key: newest, older, none. Measured every five minutes.",
    ("key",),
)
ENCRYPTION_KEY_SINCE: Final = MetricSpec(
    "themis_encryption_key_timestamp_seconds",
    Kind.GAUGE,
    "When an encrypted node began to use its master key and its oldest data key, in seconds since 1970.",
    ("kind",),
)
SHARD_BYTES: Final = MetricSpec(
    "themis_shard_bytes",
    Kind.GAUGE,
    "Size of the entities in each shard that this node leads, without indexes and points. Measured once a minute.",
    ("shard",),
)
REBALANCE_STATE: Final = MetricSpec(
    "themis_rebalance_state",
    Kind.GAUGE,
    "On the controller, 1 for the state of the last rebalance: running, paused, canceling, done, failed, canceled.",
    ("state",),
)
REBALANCE_MOVES: Final = MetricSpec(
    "themis_rebalance_moves",
    Kind.GAUGE,
    "On the controller, the moves of the last rebalance by state: pending, running, done, failed, canceled.",
    ("state",),
)
REBALANCE_BYTES: Final = MetricSpec(
    "themis_rebalance_bytes",
    Kind.GAUGE,
    "On the controller, the bytes of the last rebalance, by part: copied, remaining (an estimate).",
    ("part",),
)
REBALANCE_STALLED: Final = MetricSpec(
    "themis_rebalance_stalled_seconds",
    Kind.GAUGE,
    "On the controller, how long a rebalance that is not paused has made no progress.",
)

EVENT_LOOP_LAG: Final = MetricSpec(
    "themis_event_loop_lag_seconds",
    Kind.HISTOGRAM,
    "Event loop delay, sampled four times a second; above 0.1, something is blocking the loop.",
    (),
    _LAG_SECONDS,
)
LOG_RECORDS_DROPPED: Final = MetricSpec(
    "themis_log_records_dropped_total",
    Kind.COUNTER,
    "Log lines dropped because the reader was too slow or the write failed.",
)
METRIC_FAILURES: Final = MetricSpec(
    "themis_metric_failures_total", Kind.COUNTER, "Metrics omitted from a scrape because reading them failed."
)
BUILD_INFO: Final = MetricSpec("themis_build_info", Kind.GAUGE, "Always 1; the label holds the version.", ("version",))

PROCESS_CPU: Final = MetricSpec("process_cpu_seconds_total", Kind.COUNTER, "User and system CPU time spent.")
PROCESS_RSS: Final = MetricSpec("process_resident_memory_bytes", Kind.GAUGE, "Resident memory.")
PROCESS_VIRTUAL: Final = MetricSpec("process_virtual_memory_bytes", Kind.GAUGE, "Virtual memory.")
PROCESS_OPEN_FDS: Final = MetricSpec("process_open_fds", Kind.GAUGE, "Open file descriptors.")
PROCESS_MAX_FDS: Final = MetricSpec("process_max_fds", Kind.GAUGE, "Maximum number of open file descriptors.")
PROCESS_START_TIME: Final = MetricSpec(
    "process_start_time_seconds", Kind.GAUGE, "When the process started, in seconds since 1970."
)
GC_COLLECTIONS: Final = MetricSpec(
    "python_gc_collections_total", Kind.COUNTER, "Runs of the garbage collector, by generation.", ("generation",)
)
GC_PAUSE: Final = MetricSpec(
    "python_gc_pause_seconds", Kind.HISTOGRAM, "Duration of one garbage collection.", (), _APPLY_SECONDS
)

ALL_METRICS: Final[tuple[MetricSpec, ...]] = (
    tuple(value for value in list(globals().values()) if isinstance(value, MetricSpec))
    + READ_PATH_METRICS
    + CLUSTER_METRICS
)


def render_reference() -> str:
    """Return docs/reference/metrics.md."""
    lines = [
        "# Metrics",
        "",
        "<!-- Rendered from themis_server.observability.definitions; change the texts there. -->",
        "",
        "`GET /metrics` returns the Prometheus text format. Times are in seconds, sizes in bytes. A metric without",
        "observations yet, or whose source this platform lacks, is absent.",
        "",
        "| metric | kind | labels | meaning |",
        "|---|---|---|---|",
    ]
    for spec in ALL_METRICS:
        labels = ", ".join(f"`{label}`" for label in spec.labels)
        alias = f" It is also exported as `{spec.alias.name}`." if spec.alias else ""
        lines.append(f"| `{spec.name}` | {spec.kind} | {labels} | {spec.help}{alias} |")
    lines += ["", "Histograms have these bucket bounds:", "", "| metric | bounds |", "|---|---|"]
    for spec in ALL_METRICS:
        if spec.bounds:
            lines.append(f"| `{spec.name}` | {', '.join(f'{bound:g}' for bound in spec.bounds)} |")
    return "\n".join(lines) + "\n"
