"""Samples the node's metrics every few seconds and appends a row to the history."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from themis_server.clock import Clock
from themis_server.observability.histogram import Distribution
from themis_server.observability.history import HISTORY_METRICS, MetricsHistory
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of
from themis_server.observability.process import read_process

_MS: Final = 1000


class Sampler:
    """Computes each row from the change since the previous sample. Event loop only."""

    def __init__(self, instruments: Instruments, clock: Clock, history: MetricsHistory) -> None:
        """Take the baseline sample."""
        self._instruments = instruments
        self._clock = clock
        self._history = history
        self._before_s = clock.monotonic_s()
        self._before = self._read()
        self._before_cpu_s = read_process().cpu_s

    def _read(self) -> tuple[Distribution, Distribution, Distribution, int]:
        instruments = self._instruments
        errors = sum([operation.errors for operation in instruments.operations()])
        return (
            instruments.all_durations(),
            instruments.log_fsync_seconds.snapshot(),
            instruments.event_loop_lag_seconds.snapshot(),
            errors,
        )

    def sample(self) -> None:
        """Add a row; nothing if no time has passed."""
        now_s = self._clock.monotonic_s()
        elapsed_s = now_s - self._before_s
        if elapsed_s <= 0:
            return
        now, before = self._read(), self._before
        requests, syncs, lags = [current - previous for current, previous in zip(now[:3], before[:3], strict=True)]
        instruments, process = self._instruments, read_process()
        found: Mapping[str, float | None] = {
            "requests_per_s": requests.count / elapsed_s,
            "errors_per_s": (now[3] - before[3]) / elapsed_s,
            "p50_ms": _quantile_ms(requests, 0.5),
            "p95_ms": _quantile_ms(requests, 0.95),
            "p99_ms": _quantile_ms(requests, 0.99),
            "fsync_p99_ms": _quantile_ms(syncs, 0.99),
            "writes_waiting": value_of(instruments.proposals_in_flight),
            "queries": instruments.take_query_peak(),
            "connections": instruments.http_connections,
            "cpu_cores": (process.cpu_s - self._before_cpu_s) / elapsed_s,
            "rss_bytes": process.rss_bytes,
            "disk_free_bytes": value_of(instruments.disk_free_bytes) or None,
            "event_loop_lag_p99_ms": _quantile_ms(lags, 0.99),
            "lag_entries": instruments.cluster.reachable_lag_entries,
        }
        self._history.add((self._clock.unix_ms(), tuple([found[name] for name in HISTORY_METRICS])))
        self._before, self._before_s, self._before_cpu_s = now, now_s, process.cpu_s


def _quantile_ms(durations: Distribution, quantile: float) -> float | None:
    found = durations.quantile(quantile)
    return None if found is None else found * _MS
