"""The metric objects of a node, as attributes for the code that updates them.

One `Instruments` is created at startup and passed to each component. A request handler holds its `OperationMetrics`, so
a request costs two calls and no lookup by name.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable
from http import HTTPStatus
from typing import Final

from themis_server.errors import ERRORS
from themis_server.observability import definitions, exposition
from themis_server.observability.cluster import ClusterInstruments
from themis_server.observability.log import LogHandler, get_logger
from themis_server.observability.metrics import Counter, Distribution, Family, Gauge, Histogram, Registry
from themis_server.observability.process import watch_process
from themis_server.observability.read_path import ReadPathInstruments
from themis_server.observability.rocksdb import RocksdbMetrics

__all__ = ["Instruments", "OperationMetrics"]

_log = get_logger(__name__).limited(burst=1, interval_s=60.0)

_MULTIPLEX: Final = "multiplex"
_FIRST_SERVER_ERROR: Final = 500
_SERVER_ERRORS: Final = sorted({error.status for error in ERRORS.values() if error.status >= _FIRST_SERVER_ERROR})


class OperationMetrics:
    """The request metrics of one API operation."""

    __slots__ = ("_duration", "_in_flight", "_requests", "_statuses", "operation")

    def __init__(self, operation: str, requests: Family[Counter], duration: Histogram, in_flight: Gauge) -> None:
        self.operation = operation
        self._requests = requests
        self._duration = duration
        self._in_flight = in_flight
        # Prometheus sees an increase only from one scrape to the next: the first error needs a zero before it.
        self._statuses = {status: requests.labels(operation, str(status)) for status in _SERVER_ERRORS}

    def begin(self) -> None:
        """Count a request as in flight; exactly one `end` follows."""
        self._in_flight.value += 1

    def end(self, status: int, seconds: float) -> None:
        """Count the request as completed with `status` after `seconds`."""
        self._in_flight.value -= 1
        counter = self._statuses.get(status)
        if counter is None:
            counter = self._statuses[status] = self._requests.labels(self.operation, str(status))
        counter.value += 1
        # Histogram.observe, inlined: this runs once a request.
        duration = self._duration
        duration.counts[bisect_left(duration.bounds, seconds)] += 1
        duration.sum += seconds

    @property
    def requests(self) -> int:
        """Requests completed so far."""
        return int(sum(counter.value for counter in self._statuses.values()))

    @property
    def errors(self) -> int:
        """Requests completed with a status of 500 or above so far."""
        return int(sum(counter.value for status, counter in self._statuses.items() if status >= _FIRST_SERVER_ERROR))

    def durations(self) -> Distribution:
        """Return the durations in seconds so far."""
        return self._duration.snapshot()


class _MultiplexMetrics(OperationMetrics):
    """The parts count as requests, so the one that carries them does only if it is refused and none has started."""

    __slots__ = ("_accepted",)

    def __init__(self, requests: Family[Counter], duration: Histogram, in_flight: Gauge, accepted: Counter) -> None:
        super().__init__(_MULTIPLEX, requests, duration, in_flight)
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
    """Every metric of a node. A metric with labels is a family; one without is the object itself."""

    def __init__(self, version: str) -> None:
        self.registry: Final = Registry()
        counter, gauge, histogram = self.registry.counter, self.registry.gauge, self.registry.histogram
        self._http_requests = counter(definitions.HTTP_REQUESTS)
        self._http_duration = histogram(definitions.HTTP_REQUEST_DURATION)
        self._http_multiplexed = counter(definitions.HTTP_MULTIPLEXED).labels()
        self._operations: dict[str, OperationMetrics] = {}
        self.http_in_flight: Final = gauge(definitions.HTTP_IN_FLIGHT).labels()
        self.http_waiting: Final = gauge(definitions.HTTP_WAITING).labels()
        self.http_connections: Final = gauge(definitions.HTTP_CONNECTIONS).labels()
        self.http_connections_refused: Final = counter(definitions.HTTP_CONNECTIONS_REFUSED).labels()
        self.log_fsync_seconds: Final = histogram(definitions.LOG_FSYNC).labels()
        self.log_batch_entries: Final = histogram(definitions.LOG_BATCH_ENTRIES).labels()
        self.log_batch_bytes: Final = histogram(definitions.LOG_BATCH_BYTES).labels()
        self.apply_lag_entries: Final = gauge(definitions.APPLY_LAG)
        self.apply_seconds: Final = histogram(definitions.APPLY).labels()
        self.proposals_in_flight: Final = gauge(definitions.PROPOSALS_IN_FLIGHT).labels()
        self.proposal_bytes_in_flight: Final = gauge(definitions.PROPOSAL_BYTES_IN_FLIGHT).labels()
        self.storage_damaged: Final = gauge(definitions.STORAGE_DAMAGED).labels()
        self.storage_repairs: Final = counter(definitions.STORAGE_REPAIRS).labels()
        self.scrub_passes: Final = counter(definitions.SCRUB_PASSES).labels()
        self.disk_free_bytes: Final = gauge(definitions.DISK_FREE).labels()
        self.disk_reserve_bytes: Final = gauge(definitions.DISK_RESERVE).labels()
        self.topology_epoch: Final = gauge(definitions.TOPOLOGY_EPOCH).labels()
        self.ready: Final = gauge(definitions.READY).labels()
        self.event_loop_lag_seconds: Final = histogram(definitions.EVENT_LOOP_LAG).labels()
        self.points_dropped: Final = counter(definitions.POINTS_DROPPED)
        self.ttl_refused: Final = counter(definitions.TTL_REFUSED).labels()
        self.quota_refusals: Final = counter(definitions.QUOTA_REFUSALS)
        self.audit_events: Final = counter(definitions.AUDIT_EVENTS)
        self.audit_dropped: Final = counter(definitions.AUDIT_DROPPED)
        self.audit_failing: Final = gauge(definitions.AUDIT_FAILING).labels()
        self.queries: Final = counter(definitions.QUERIES)
        self.query_routing: Final = counter(definitions.QUERY_ROUTING)
        self.query_seconds: Final = histogram(definitions.QUERY_SECONDS).labels()
        self.queries_now: Final = gauge(definitions.QUERIES_NOW)
        self.take_query_peak: Callable[[], int] = lambda: 0
        """Returns the most concurrent queries since the previous call. `queries_now` is current only at a scrape."""
        self.query_workers: Final = gauge(definitions.QUERY_WORKERS).labels()
        self.query_memory_bytes: Final = gauge(definitions.QUERY_MEMORY).labels()
        self.decrypted_bytes: Final = gauge(definitions.DECRYPTED_BYTES).labels()
        self.query_spill_bytes: Final = gauge(definitions.QUERY_SPILL_BYTES).labels()
        self.query_spilled_bytes: Final = counter(definitions.QUERY_SPILLED_BYTES).labels()
        self.query_spills: Final = counter(definitions.QUERY_SPILLS).labels()
        self.transactions: Final = counter(definitions.TRANSACTIONS)
        self.write_intents: Final = gauge(definitions.WRITE_INTENTS).labels()
        self.intents_recovered: Final = counter(definitions.INTENTS_RECOVERED).labels()
        self.cascades_running: Final = gauge(definitions.CASCADES_RUNNING).labels()
        self.cascade_writes: Final = counter(definitions.CASCADE_WRITES).labels()
        self.snapshots_open: Final = gauge(definitions.SNAPSHOTS_OPEN).labels()
        self.snapshot_hold_seconds: Final = histogram(definitions.SNAPSHOT_HOLD).labels()
        self.admission_share: Final = gauge(definitions.ADMISSION_SHARE).labels()
        self.admission_request_delay: Final = counter(definitions.ADMISSION_REQUEST_DELAY).labels()
        self.admission_job_seconds: Final = counter(definitions.ADMISSION_JOB_SECONDS)
        self.cutover_seconds: Final = histogram(definitions.CUTOVER_HOLD).labels()
        self.backup_last_success: Final = gauge(definitions.BACKUP_LAST_SUCCESS).labels()
        self.backup_interval: Final = gauge(definitions.BACKUP_INTERVAL).labels()
        self.backup_failures: Final = counter(definitions.BACKUP_FAILURES).labels()
        self.jobs: Final = gauge(definitions.JOBS)
        self.jobs_blocking: Final = gauge(definitions.JOBS_BLOCKING)
        self.job_stalled: Final = gauge(definitions.JOB_STALLED)
        self.encryption_bytes: Final = gauge(definitions.ENCRYPTION_BYTES)
        self.encryption_key_since: Final = gauge(definitions.ENCRYPTION_KEY_SINCE)
        self.shard_bytes: Final = gauge(definitions.SHARD_BYTES)
        self.rebalance_state: Final = gauge(definitions.REBALANCE_STATE)
        self.rebalance_moves: Final = gauge(definitions.REBALANCE_MOVES)
        self.rebalance_bytes: Final = gauge(definitions.REBALANCE_BYTES)
        self.rebalance_stalled: Final = gauge(definitions.REBALANCE_STALLED).labels()
        self.log_records_dropped: Final = counter(definitions.LOG_RECORDS_DROPPED).labels()
        self.metric_failures: Final = counter(definitions.METRIC_FAILURES).labels()
        self.gc_collections: Final = counter(definitions.GC_COLLECTIONS)
        self.gc_pause_seconds: Final = histogram(definitions.GC_PAUSE).labels()
        self.rocksdb: Final = RocksdbMetrics(self.registry)
        self.read_path: Final = ReadPathInstruments(self.registry)
        self.cluster: Final = ClusterInstruments(self.registry)
        watch_process(self.registry)
        gauge(definitions.BUILD_INFO).labels(version).set(1)

    def operation(self, operation: str) -> OperationMetrics:
        """Return the metrics of an operationId; the same object at every call."""
        found = self._operations.get(operation)
        if found is None:
            duration = self._http_duration.labels(operation)
            if operation == _MULTIPLEX:
                found = _MultiplexMetrics(self._http_requests, duration, self.http_in_flight, self._http_multiplexed)
            else:
                found = OperationMetrics(operation, self._http_requests, duration, self.http_in_flight)
            self._operations[operation] = found
        return found

    def operations(self) -> tuple[OperationMetrics, ...]:
        """Return the metrics of all operations known so far."""
        return tuple(self._operations.values())

    def all_durations(self) -> Distribution:
        """Return the durations in seconds of all operations together."""
        total = Histogram(definitions.HTTP_REQUEST_DURATION).snapshot()
        for operation in self._operations.values():
            total += operation.durations()
        return total

    def watch_log(self, handler: LogHandler) -> None:
        """Export the number of lines that `handler` has dropped."""

        def refresh() -> None:
            self.log_records_dropped.value = handler.dropped

        self.registry.before_scrape(refresh)

    def render(self) -> bytes:
        """Return the body of GET /metrics (media type: `exposition.CONTENT_TYPE`)."""
        return exposition.render(self.registry, self._on_failure)

    def _on_failure(self, name: str, error: Exception) -> None:
        self.metric_failures.inc()
        _log.warning("metric.failed", metric=name, exc=error)
