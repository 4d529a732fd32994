"""Limits how long a query may occupy the event loop, by a timer signal whose handler raises an exception.

The exception may be raised between any two instructions, so only in code that has no state beyond its query. Elsewhere
the handler returns, and the timer fires again.

An interrupted query loses its work, so it may first run into overtime, which all queries draw from one allowance.
"""

from __future__ import annotations

import os
import re
import signal
import time
from types import FrameType
from typing import Final

from themis_server import query
from themis_server.admission.token_bucket import TokenBucket
from themis_server.indexes.fulltext import analyzers
from themis_server.query.codegen.compiler import SOURCE_NAME
from themis_server.worker.search import fulltext

_INTERRUPTIBLE: Final = (
    SOURCE_NAME,
    query.__path__[0] + os.sep,
    re.__file__.removesuffix("__init__.py"),
    analyzers.__file__,
    fulltext.__file__,
)
"""Prefixes of the file names of that code."""
_REPEAT_S: Final = 0.001
_ELAPSED_FACTOR: Final = 10
"""Planning, and waiting for a disk or a core, may take this many times the limit."""
_OVERTIME_SHARE: Final = 0.25
"""Of the event loop's time."""
_OVERTIME_BURST_SLICES: Final = 100


class SliceExpired(BaseException):
    """The time slice is used up. Not an `Exception`, so that the interrupted code cannot mistake it for an error."""


class TimeSlice:
    """A context that runs the timer for any number of slices, one after another. Main thread only; one per process."""

    def __init__(self, length_s: float) -> None:
        self.length_s = length_s
        self._allowance = TokenBucket(_OVERTIME_SHARE, _OVERTIME_BURST_SLICES * length_s, time.monotonic())
        self._slices = self._overtime_slices = 0
        self._began_s = 0.0
        self._cpu_start_s: float | None = None
        self.is_active = False
        """Clearing it ends the slice."""
        self.is_expired = False
        """For code that is not interrupted, to check between its steps."""
        signal.signal(signal.SIGALRM, self._on_timer)
        signal.siginterrupt(signal.SIGALRM, False)  # other threads must not see EINTR

    def __enter__(self) -> None:
        signal.setitimer(signal.ITIMER_REAL, self.length_s, _REPEAT_S)

    def __exit__(self, *_: object) -> None:
        self.is_active = False
        signal.setitimer(signal.ITIMER_REAL, 0)

    def begin(self, slices: int = 1, overtime_slices: int = 0) -> None:
        """Limit what follows to a multiple of `length_s`, plus some overtime while the allowance lasts."""
        self._slices, self._overtime_slices, self._began_s = slices, overtime_slices, time.monotonic()
        self._cpu_start_s, self.is_expired, self.is_active = None, False, True

    def start_counting(self) -> None:
        """Count CPU time from now on. Until then only the elapsed time is limited."""
        self._cpu_start_s = time.thread_time()

    def counted_s(self) -> float:
        """Return the CPU time since `start_counting`, if that was called."""
        return 0.0 if self._cpu_start_s is None else time.thread_time() - self._cpu_start_s

    def try_renew(self, slices: int) -> bool:
        """Return whether so many slices are used up, and the allowance has paid for them; new ones may then begin."""
        now_s, due_s = time.monotonic(), slices * self.length_s
        return now_s - self._began_s >= due_s and self.counted_s() >= due_s and self._allowance.try_take(now_s, due_s)

    def _on_timer(self, _signal: int, frame: FrameType | None) -> None:
        if not self.is_active:
            return
        now_s = time.monotonic()
        used_s = max(self.counted_s(), (now_s - self._began_s) / _ELAPSED_FACTOR)
        while not self.is_expired and used_s >= self._slices * self.length_s:
            if self._overtime_slices > 0 and self._allowance.try_take(now_s, self.length_s):
                self._slices, self._overtime_slices = self._slices + 1, self._overtime_slices - 1
            else:
                self.is_expired = True
        if self.is_expired and frame is not None and frame.f_code.co_filename.startswith(_INTERRUPTIBLE):
            raise SliceExpired
