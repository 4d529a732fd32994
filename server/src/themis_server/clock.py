"""Injectable clocks.

`monotonic_s` measures durations and never goes back; `unix_ms` is wall-clock time and may jump either way. Never mix
them. Deterministic layers (state machine, simulator) get a `ManualClock` or plain numbers and never read the system
time.

Unlike CLOCK_MONOTONIC, `monotonic_s` keeps counting while the machine is suspended: after a resume, a replica must see
how stale its data is.
"""

from __future__ import annotations

import time
from functools import partial
from typing import Protocol

from themis_server.portability import ELAPSED_CLOCK

__all__ = ["Clock", "ManualClock", "RetentionClock", "SystemClock"]

_NS_PER_MS = 1_000_000
_NS_PER_S = 1_000_000_000
_CATCH_UP_MAX_MS = 60_000
_GAP_MAX_MS = 180_000
"""A gap that needs no confirmation, such as that of a restart."""


class Clock(Protocol):
    """Reads the time."""

    def monotonic_s(self) -> float:
        """Return seconds since an arbitrary start; never decreases."""
        ...

    def unix_ms(self) -> int:
        """Return milliseconds since 1970-01-01T00:00:00Z; may jump when the machine's clock is set."""
        ...


class SystemClock:
    """The operating system's clocks."""

    __slots__ = ("monotonic_s",)

    def __init__(self) -> None:
        self.monotonic_s = partial(time.clock_gettime, ELAPSED_CLOCK)
        """Returns the seconds since boot, including time suspended. Every request calls it several times."""

    def unix_ms(self) -> int:
        """Return the machine's wall clock in whole milliseconds."""
        return time.time_ns() // _NS_PER_MS


class RetentionClock:
    """The clock for whatever deletes data by age. It follows a jump ahead only at twice the normal speed.

    So a wrong clock that is corrected a minute later has deleted only what was due within that minute. A node
    has one, which `node.background.clock_keeper` carries across restarts.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._read_ms = round(clock.monotonic_s() * 1000)
        self._offset_ms = clock.unix_ms() - self._read_ms
        """The greatest difference between the two clocks that it has accepted. A jump back does not lower it."""
        self._is_resumed = False

    def resume(self, known_ms: int) -> None:
        """Go on from a time that is known to have come. If the wall clock is far beyond it, begin to doubt that."""
        unix_ms, self._read_ms = self._clock.unix_ms(), round(self._clock.monotonic_s() * 1000)
        self._is_resumed = unix_ms - known_ms > _GAP_MAX_MS
        self._offset_ms = (known_ms if self._is_resumed else max(known_ms, unix_ms)) - self._read_ms

    @property
    def is_current(self) -> bool:
        """Whether it is about as late as the wall clock."""
        return self._clock.unix_ms() - self.unix_ms() <= _GAP_MAX_MS

    @property
    def is_doubting(self) -> bool:
        """Whether it stays far behind the wall clock since `resume`. Another `resume` may make it jump ahead."""
        self._is_resumed = self._is_resumed and not self.is_current
        return self._is_resumed

    def monotonic_s(self) -> float:
        """Return the monotonic reading in seconds."""
        return self._clock.monotonic_s()

    def unix_ms(self) -> int:
        """Return the wall clock, or an earlier time."""
        unix_ms, now_ms = self._clock.unix_ms(), round(self._clock.monotonic_s() * 1000)
        gain_ms, self._read_ms = min(now_ms - self._read_ms, _CATCH_UP_MAX_MS), now_ms
        if not self._is_resumed:
            self._offset_ms += max(min(unix_ms - now_ms - self._offset_ms, gain_ms), 0)
        return min(unix_ms, now_ms + self._offset_ms)


class ManualClock:
    """A clock that advances only on request. Both readings are integer nanoseconds, to avoid rounding drift."""

    __slots__ = ("_monotonic_ns", "_unix_ns")

    def __init__(self, *, unix_ms: int = 1_735_689_600_000, monotonic_s: float = 0.0) -> None:
        self._unix_ns = unix_ms * _NS_PER_MS
        self._monotonic_ns = round(monotonic_s * _NS_PER_S)

    def monotonic_s(self) -> float:
        """Return the monotonic reading in seconds."""
        return self._monotonic_ns / _NS_PER_S

    def unix_ms(self) -> int:
        """Return the wall clock reading in whole milliseconds."""
        return self._unix_ns // _NS_PER_MS

    def advance(self, seconds: float) -> None:
        """Advance both readings by `seconds`.

        Raises ValueError if `seconds` is negative; use `set_unix_ms` to move the wall clock back.
        """
        if seconds < 0:
            raise ValueError(f"time cannot pass backwards: {seconds}")
        passed_ns = round(seconds * _NS_PER_S)
        self._monotonic_ns += passed_ns
        self._unix_ns += passed_ns

    def set_unix_ms(self, unix_ms: int) -> None:
        """Set the wall clock alone, as an operator or NTP would; it may go back."""
        self._unix_ns = unix_ms * _NS_PER_MS
