"""The metric objects of a node, as attributes for the code that updates them.

One `Instruments` is created at startup and passed to each component. A request handler holds its `OperationMetrics`, so
a request costs two calls and no lookup by name.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Iterator
from http import HTTPStatus
from typing import Final

from prometheus_client import Counter, Metric, generate_latest

from themis_server.errors import ERRORS
from themis_server.observability import definitions
from themis_server.observability.cluster import ClusterInstruments
from themis_server.observability.histogram import Distribution, Histogram
from themis_server.observability.log import LogHandler, get_logger
from themis_server.observability.metrics import Registry, family, histogram_families, set_total
from themis_server.observability.process import GcMonitor, collect_process
from themis_server.observability.read_path import ReadPathInstruments
from themis_server.observability.rocksdb import RocksdbMetrics

__all__ = ["Instruments", "OperationMetrics"]

_log = get_logger(__name__).limited(burst=1, interval_s=60.0)

_MULTIPLEX: Final = "multiplex"
_FIRST_SERVER_ERROR: Final = 500
_SERVER_ERRORS: Final = sorted({error.status for error in ERRORS.values() if error.status >= _FIRST_SERVER_ERROR})


class OperationMetrics:
    """The request metrics of one API operation. They are plain numbers, since admission control reads them often."""

    __slots__ = ("duration", "in_flight", "operation", "statuses")

    def __init__(self, operation: str) -> None:
        self.operation = operation
        self.in_flight = 0
        self.duration = Histogram(definitions.HTTP_REQUEST_DURATION.bounds)
        # Prometheus sees an increase only from one scrape to the next: the first error needs a zero before it.
        self.statuses = defaultdict(int, dict.fromkeys(_SERVER_ERRORS, 0))

    def begin(self) -> None:
        """Count a request as in flight; exactly one `end` follows."""
        self.in_flight += 1

    def end(self, status: int, seconds: float) -> None:
        """Count the request as completed with `status` after `seconds`."""
        self.in_flight -= 1
        self.statuses[status] += 1
        # Histogram.observe, inlined: this runs once a request.
        duration = self.duration
        duration.counts[bisect_left(duration.bounds, seconds)] += 1
        duration.sum += seconds

    @property
    def requests(self) -> int:
        """Requests completed so far."""
        return sum(self.statuses.values())

    @property
    def errors(self) -> int:
        """Requests completed with a status of 500 or above so far."""
        return sum(count for status, count in self.statuses.items() if status >= _FIRST_SERVER_ERROR)

    def durations(self) -> Distribution:
        """Return the durations in seconds so far."""
        return self.duration.snapshot()


class _MultiplexMetrics(OperationMetrics):
    """The parts count as requests, so the one that carries them does only if it is refused and none has started."""

    __slots__ = ("_accepted",)

    def __init__(self, accepted: Counter) -> None:
        super().__init__(_MULTIPLEX)
        self._accepted = accepted

    def begin(self) -> None:
        """Count nothing yet."""

    def end(self, status: int, seconds: float) -> None:
        """Count the request as accepted, or as completed with an error."""
        if status == HTTPStatus.OK:
            self._accepted.inc()
        else:
            super().begin()
            super().end(status, seconds)


class Instruments:
    """Every metric of a node."""

    def __init__(self, version: str) -> None:
        self.registry: Final = Registry(self._on_failure)
        counter, gauge, histogram = self.registry.counter, self.registry.gauge, self.registry.histogram
        self.registry.register("requests", self._collect_requests)
        self._http_multiplexed = counter(definitions.HTTP_MULTIPLEXED)
        self._operations: dict[str, OperationMetrics] = {}
        self.http_waiting: Final = gauge(definitions.HTTP_WAITING)
        self.http_connections = 0
        self.http_connections_refused: Final = counter(definitions.HTTP_CONNECTIONS_REFUSED)
        self.postgres_connections: Final = gauge(definitions.POSTGRES_CONNECTIONS)
        self.postgres_connections_refused: Final = counter(definitions.POSTGRES_CONNECTIONS_REFUSED)
        self.log_fsync_seconds: Final = histogram(definitions.LOG_FSYNC)
        self.log_batch_entries: Final = histogram(definitions.LOG_BATCH_ENTRIES)
        self.log_batch_bytes: Final = histogram(definitions.LOG_BATCH_BYTES)
        self.apply_lag_entries: Final = gauge(definitions.APPLY_LAG)
        self.apply_seconds: Final = histogram(definitions.APPLY)
        self.proposals_in_flight: Final = gauge(definitions.PROPOSALS_IN_FLIGHT)
        self.proposal_bytes_in_flight: Final = gauge(definitions.PROPOSAL_BYTES_IN_FLIGHT)
        self.storage_damaged: Final = gauge(definitions.STORAGE_DAMAGED)
        self.storage_repairs: Final = counter(definitions.STORAGE_REPAIRS)
        self.scrub_passes: Final = counter(definitions.SCRUB_PASSES)
        self.disk_free_bytes: Final = gauge(definitions.DISK_FREE)
        self.disk_reserve_bytes: Final = gauge(definitions.DISK_RESERVE)
        self.topology_epoch: Final = gauge(definitions.TOPOLOGY_EPOCH)
        self.ready: Final = gauge(definitions.READY)
        self.event_loop_lag_seconds: Final = histogram(definitions.EVENT_LOOP_LAG)
        self.points_dropped: Final = counter(definitions.POINTS_DROPPED)
        self.ttl_refused: Final = counter(definitions.TTL_REFUSED)
        self.quota_refusals: Final = counter(definitions.QUOTA_REFUSALS)
        self.audit_events: Final = counter(definitions.AUDIT_EVENTS)
        self.audit_dropped: Final = counter(definitions.AUDIT_DROPPED)
        self.audit_failing: Final = gauge(definitions.AUDIT_FAILING)
        self.queries: Final = counter(definitions.QUERIES)
        self.query_restarts: Final = counter(definitions.QUERY_RESTARTS)
        self.query_routing: Final = counter(definitions.QUERY_ROUTING)
        self.query_seconds: Final = histogram(definitions.QUERY_SECONDS)
        self.queries_now: Final = gauge(definitions.QUERIES_NOW)
        self.take_query_peak: Callable[[], int] = lambda: 0
        """Returns the most concurrent queries since the previous call. `queries_now` is current only at a scrape."""
        self.query_workers: Final = gauge(definitions.QUERY_WORKERS)
        self.query_memory_bytes: Final = gauge(definitions.QUERY_MEMORY)
        self.decrypted_bytes: Final = gauge(definitions.DECRYPTED_BYTES)
        self.query_spill_bytes: Final = gauge(definitions.QUERY_SPILL_BYTES)
        self.query_spilled_bytes: Final = counter(definitions.QUERY_SPILLED_BYTES)
        self.query_spills: Final = counter(definitions.QUERY_SPILLS)
        self.transactions: Final = counter(definitions.TRANSACTIONS)
        self.write_intents: Final = gauge(definitions.WRITE_INTENTS)
        self.intents_recovered: Final = counter(definitions.INTENTS_RECOVERED)
        self.cascades_running: Final = gauge(definitions.CASCADES_RUNNING)
        self.cascade_writes: Final = counter(definitions.CASCADE_WRITES)
        self.snapshots_open: Final = gauge(definitions.SNAPSHOTS_OPEN)
        self.snapshot_hold_seconds: Final = histogram(definitions.SNAPSHOT_HOLD)
        self.admission_share: Final = gauge(definitions.ADMISSION_SHARE)
        self.admission_request_delay: Final = counter(definitions.ADMISSION_REQUEST_DELAY)
        self.admission_job_seconds: Final = counter(definitions.ADMISSION_JOB_SECONDS)
        self.cutover_seconds: Final = histogram(definitions.CUTOVER_HOLD)
        self.backup_last_success: Final = gauge(definitions.BACKUP_LAST_SUCCESS)
        self.backup_interval: Final = gauge(definitions.BACKUP_INTERVAL)
        self.backup_failures: Final = counter(definitions.BACKUP_FAILURES)
        self.history_bytes: Final = gauge(definitions.HISTORY_BYTES)
        self.history_reach: Final = gauge(definitions.HISTORY_REACH)
        self.jobs: Final = gauge(definitions.JOBS)
        self.jobs_blocking: Final = gauge(definitions.JOBS_BLOCKING)
        self.job_stalled: Final = gauge(definitions.JOB_STALLED)
        self.encryption_bytes: Final = gauge(definitions.ENCRYPTION_BYTES)
        self.encryption_key_since: Final = gauge(definitions.ENCRYPTION_KEY_SINCE)
        self.shard_bytes: Final = gauge(definitions.SHARD_BYTES)
        self.rebalance_state: Final = gauge(definitions.REBALANCE_STATE)
        self.rebalance_moves: Final = gauge(definitions.REBALANCE_MOVES)
        self.rebalance_bytes: Final = gauge(definitions.REBALANCE_BYTES)
        self.rebalance_stalled: Final = gauge(definitions.REBALANCE_STALLED)
        self.log_records_dropped: Final = counter(definitions.LOG_RECORDS_DROPPED)
        self.metric_failures: Final = counter(definitions.METRIC_FAILURES)
        self.gc: Final = GcMonitor(self.registry)
        self.rocksdb: Final = RocksdbMetrics(self.registry)
        self.read_path: Final = ReadPathInstruments(self.registry)
        self.cluster: Final = ClusterInstruments(self.registry)
        self.registry.register("process", collect_process)
        gauge(definitions.BUILD_INFO).labels(version).set(1)

    def operation(self, operation: str) -> OperationMetrics:
        """Return the metrics of an operationId; the same object at every call."""
        found = self._operations.get(operation)
        if found is None:
            is_carrier = operation == _MULTIPLEX
            found = _MultiplexMetrics(self._http_multiplexed) if is_carrier else OperationMetrics(operation)
            self._operations[operation] = found
        return found

    def operations(self) -> tuple[OperationMetrics, ...]:
        """Return the metrics of all operations known so far."""
        return tuple(self._operations.values())

    def all_durations(self) -> Distribution:
        """Return the durations in seconds of all operations together."""
        total = Histogram(definitions.HTTP_REQUEST_DURATION.bounds).snapshot()
        for operation in self._operations.values():
            total += operation.durations()
        return total

    def watch_log(self, handler: LogHandler) -> None:
        """Export the number of lines that `handler` has dropped."""
        self.registry.before_scrape(lambda: set_total(self.log_records_dropped, handler.dropped))

    def render(self) -> bytes:
        """Return the body of GET /metrics, in the text format 0.0.4."""
        return generate_latest(self.registry)

    def _collect_requests(self) -> Iterator[Metric]:
        operations = self._operations.items()
        counts: dict[tuple[str, ...], float] = {
            (name, str(status)): count for name, one in operations for status, count in one.statuses.items()
        }
        yield family(definitions.HTTP_REQUESTS, counts)
        # Most operations are never called, and their empty histograms would be most of a scrape.
        used = [(name, one) for name, one in operations if one.requests]
        durations: dict[tuple[str, ...], Histogram] = {(name,): one.duration for name, one in used}
        yield from histogram_families(definitions.HTTP_REQUEST_DURATION, durations)
        yield family(definitions.HTTP_IN_FLIGHT, {(): sum([one.in_flight for _, one in operations])})
        yield family(definitions.HTTP_CONNECTIONS, {(): self.http_connections})

    def _on_failure(self, name: str, error: Exception) -> None:
        self.metric_failures.inc()
        _log.warning("metric.failed", metric=name, exc=error)
