"""Passes measurements from the Raft driver's thread to the event loop, which owns the metrics."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from time import monotonic
from typing import Final

from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger

_SYNC_WINDOW: Final = 7
"""The window of recent fsyncs: its median detects a slow disk after four of them, but ignores one outlier."""
_SYNCS_MIN: Final = 3
_RECENT_S: Final = 10.0
_log = get_logger(__name__)


class DriverObserver:
    """A `replication.ports.Observer` that records on the driver's thread and updates metrics on the event loop."""

    def __init__(self, instruments: Instruments) -> None:
        self._instruments = instruments
        self._measurements: deque[Callable[[], None]] = deque()
        self._syncs: deque[tuple[float, float]] = deque(maxlen=_SYNC_WINDOW)
        self.stalls = False
        """Whether the driver is waiting for disk space."""

    def logged(self, entries: int, size_bytes: int, sync_s: float) -> None:
        """Note a log write."""

        if sync_s:
            self._syncs.append((monotonic(), sync_s))

        def measure() -> None:
            self._instruments.log_batch_entries.observe(entries)
            self._instruments.log_batch_bytes.observe(size_bytes)
            if sync_s:
                self._instruments.log_fsync_seconds.observe(sync_s)

        self._measurements.append(measure)

    def applied(self, entries: int, duration_s: float) -> None:
        """Note that entries were applied."""
        self._measurements.append(lambda: self._instruments.apply_seconds.observe(duration_s))

    def stalled(self, full: bool) -> None:
        """Note that the disk became full, or has space again."""
        self.stalls = full
        _log.warning("disk.full" if full else "disk.recovered")

    def sync_s(self) -> float:
        """Return the median duration of recent log fsyncs in seconds; 0 if there were too few."""
        since_s = monotonic() - _RECENT_S
        recent = sorted(took_s for at_s, took_s in list(self._syncs) if at_s >= since_s)
        return recent[len(recent) // 2] if len(recent) >= _SYNCS_MIN else 0.0

    def flush(self) -> None:
        """Apply the recorded measurements to the metrics; call on the event loop."""
        measurements = self._measurements
        while measurements:
            measurements.popleft()()
