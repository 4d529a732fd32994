"""What a node did in the last seven days, for everybody who has no Prometheus: the older, the coarser.

    15 minutes    a row every 5 s
    6 hours       every minute
    7 days        every 10 minutes

The rows are kept in a file from one run to the next. Each node has its own: to keep them in the cluster would fail when
they are needed most.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final

import msgspec

INTERVAL_MS: Final = 5_000
Row = tuple[int, tuple[float | None, ...]]
"""When its time ends, in milliseconds since 1970, and the figures in the order of `FIGURES`; None: not known."""

SPANS: Final[dict[int, int]] = {INTERVAL_MS: 180, 60_000: 360, 600_000: 1008}
"""How many rows there are of each length of time, in milliseconds."""
_MINUTE_MS: Final = 60_000
MINUTES_MAX: Final = max([step_ms * count for step_ms, count in SPANS.items()]) // _MINUTE_MS


def _mean(values: Sequence[float]) -> float:
    return sum(values) / len(values)


FIGURES: Final[dict[str, Callable[[Sequence[float]], float]]] = {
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
"""The names, and what stands for several rows in a coarser one. New ones come last."""


class _Stored(msgspec.Struct, array_like=True):
    names: list[str]
    rows: dict[int, list[Row]]


class History:
    """Belongs to the event loop."""

    def __init__(self) -> None:
        self._rows: dict[int, deque[Row]] = {step_ms: deque(maxlen=count) for step_ms, count in SPANS.items()}
        self._waiting: dict[int, list[Row]] = {step_ms: [] for step_ms in SPANS}
        """What goes into the next row of a coarser kind."""

    def add(self, row: Row) -> None:
        """Take the newest row."""
        finest, *coarser = SPANS
        self._rows[finest].append(row)
        for step_ms in coarser:
            waiting = self._waiting[step_ms]
            if waiting and (waiting[0][0] - 1) // step_ms != (row[0] - 1) // step_ms:
                self._rows[step_ms].append(_together(waiting, step_ms))
                waiting.clear()
            waiting.append(row)

    def rows(self, minutes: int, now_ms: int) -> tuple[Row, ...]:
        """Return the finest rows that reach back so far, the oldest first."""
        begin_ms = now_ms - minutes * _MINUTE_MS
        return tuple([row for row in self._rows[step_of(minutes)] if row[0] > begin_ms])

    def stored(self) -> bytes:
        """Return all of it as it is stored."""
        return msgspec.msgpack.encode(_Stored(list(FIGURES), {step: list(rows) for step, rows in self._rows.items()}))

    def load(self, path: Path) -> None:
        """Go on with what an earlier run has stored; raises `OSError` and `msgspec.MsgspecError`."""
        stored = msgspec.msgpack.decode(path.read_bytes(), type=_Stored)
        for step_ms, rows in self._rows.items():
            rows.extend(rearranged(stored.rows.get(step_ms, []), stored.names, list(FIGURES)))


def rearranged(rows: Sequence[Row], names: Sequence[str], wanted: Sequence[str]) -> tuple[Row, ...]:
    """Return rows of the figures `names` as rows of those `wanted`: another release may have others."""
    places = [names.index(name) if name in names else None for name in wanted]
    return tuple([(end_ms, tuple([None if at is None else values[at] for at in places])) for end_ms, values in rows])


def step_of(minutes: int) -> int:
    """Return for how long a row stands, in milliseconds, where one looks back so far."""
    return next(step_ms for step_ms, count in SPANS.items() if step_ms * count >= minutes * _MINUTE_MS)


def _together(rows: Sequence[Row], step_ms: int) -> Row:
    """Return one row for the time of several."""
    end_ms = ((rows[0][0] - 1) // step_ms + 1) * step_ms
    columns = zip(*[values for _, values in rows], strict=True)
    known = [[value for value in column if value is not None] for column in columns]
    return end_ms, tuple([join(some) if some else None for join, some in zip(FIGURES.values(), known, strict=True)])
