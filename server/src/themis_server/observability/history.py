"""Seven days of a node's key metrics at decreasing resolution, for installations without Prometheus.

    15 minutes    a row every 5 s
    6 hours       every minute
    7 days        every 10 minutes

The rows are saved to a local file across restarts. They are not stored in the cluster, which may be unavailable when
they are needed most.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Sequence
from typing import Final

import msgspec

INTERVAL_MS: Final = 5_000
Row = tuple[int, tuple[float | None, ...]]
"""The end of the interval (milliseconds since 1970) and the values in `HISTORY_METRICS` order; None if unknown."""

SPANS: Final[dict[int, int]] = {INTERVAL_MS: 180, 60_000: 360, 600_000: 1008}
"""The number of rows retained at each resolution (in milliseconds)."""
_MINUTE_MS: Final = 60_000
MINUTES_MAX: Final = max([step_ms * count for step_ms, count in SPANS.items()]) // _MINUTE_MS


def _mean(values: Sequence[float]) -> float:
    return sum(values) / len(values)


HISTORY_METRICS: Final[dict[str, Callable[[Sequence[float]], float]]] = {
    "requests_per_s": _mean,
    "errors_per_s": _mean,
    "p50_ms": _mean,
    "p95_ms": max,
    "p99_ms": max,
    "fsync_p99_ms": max,
    "writes_waiting": max,
    "queries": max,
    "connections": max,
    "cpu_cores": _mean,
    "rss_bytes": max,
    "disk_free_bytes": min,
    "event_loop_lag_p99_ms": max,
    "lag_entries": max,
}
"""The metric names, each with the function that downsamples it. Append new ones at the end."""


class _Stored(msgspec.Struct, array_like=True):
    names: list[str]
    rows: dict[int, list[Row]]


class MetricsHistory:
    """Ring buffers of rows, one for each resolution. Event loop only."""

    def __init__(self) -> None:
        self._rows: dict[int, deque[Row]] = {step_ms: deque(maxlen=count) for step_ms, count in SPANS.items()}
        self._pending: dict[int, list[Row]] = {step_ms: [] for step_ms in SPANS}
        """The rows to be downsampled into the next row of each coarser resolution."""

    def add(self, row: Row) -> None:
        """Append the newest row."""
        finest, *coarser = SPANS
        self._rows[finest].append(row)
        for step_ms in coarser:
            pending = self._pending[step_ms]
            if pending and (pending[0][0] - 1) // step_ms != (row[0] - 1) // step_ms:
                self._rows[step_ms].append(_downsample(pending, step_ms))
                pending.clear()
            pending.append(row)

    def rows(self, minutes: int, now_ms: int) -> tuple[Row, ...]:
        """Return the last `minutes` at the finest resolution that covers them, oldest first."""
        begin_ms = now_ms - minutes * _MINUTE_MS
        return tuple([row for row in self._rows[step_of(minutes)] if row[0] > begin_ms])

    def encode(self) -> bytes:
        """Serialize the history."""
        return msgspec.msgpack.encode(
            _Stored(list(HISTORY_METRICS), {step: list(rows) for step, rows in self._rows.items()})
        )

    def load(self, encoded: bytes) -> None:
        """Load the history saved by an earlier run; raises `msgspec.MsgspecError`."""
        stored = msgspec.msgpack.decode(encoded, type=_Stored)
        for step_ms, rows in self._rows.items():
            rows.extend(remap_columns(stored.rows.get(step_ms, []), stored.names, list(HISTORY_METRICS)))


def remap_columns(rows: Sequence[Row], names: Sequence[str], wanted: Sequence[str]) -> tuple[Row, ...]:
    """Convert rows from the columns `names` to the columns `wanted`; the metrics may differ between releases."""
    positions = [names.index(name) if name in names else None for name in wanted]
    return tuple([(end_ms, tuple([None if at is None else values[at] for at in positions])) for end_ms, values in rows])


def step_of(minutes: int) -> int:
    """Return the finest resolution, in milliseconds, that covers the last `minutes`."""
    return next(step_ms for step_ms, count in SPANS.items() if step_ms * count >= minutes * _MINUTE_MS)


def _downsample(rows: Sequence[Row], step_ms: int) -> Row:
    """Downsample several rows into one."""
    end_ms = ((rows[0][0] - 1) // step_ms + 1) * step_ms
    columns = zip(*[values for _, values in rows], strict=True)
    known = [[value for value in column if value is not None] for column in columns]
    return end_ms, tuple(
        [
            aggregate(samples) if samples else None
            for aggregate, samples in zip(HISTORY_METRICS.values(), known, strict=True)
        ]
    )
