"""Limits how long a query may occupy the event loop, by a timer signal whose handler raises an exception.

The exception may be raised between any two instructions, so only in code that has no state beyond its query. Elsewhere
the handler returns, and the timer fires again.
"""

from __future__ import annotations

import os
import re
import signal
import time
from types import FrameType
from typing import Final

from themis_server import query
from themis_server.indexes.fulltext import analyzers
from themis_server.query.codegen.compiler import SOURCE_NAME
from themis_server.worker import fulltext

_INTERRUPTIBLE: Final = (
    SOURCE_NAME,
    query.__path__[0] + os.sep,
    re.__file__.removesuffix("__init__.py"),
    analyzers.__file__,
    fulltext.__file__,
)
"""Prefixes of the file names of that code."""
_REPEAT_S: Final = 0.0005
_ELAPSED_FACTOR: Final = 10
"""Planning, and waiting for a disk or a core, may take this many times the limit."""


class SliceExpired(BaseException):
    """The time slice is used up. Not an `Exception`, so that the interrupted code cannot mistake it for an error."""


class TimeSlice:
    """A reusable context that limits its code to some CPU time. Main thread only, and one per process."""

    def __init__(self, cpu_s: float) -> None:
        self._cpu_s = self._usual_cpu_s = cpu_s
        self._is_active = False
        self._cpu_start_s: float | None = None
        self._entered_s = 0.0
        self.is_expired = False
        """For code that is not interrupted, to check between its steps."""
        signal.signal(signal.SIGALRM, self._on_timer)
        signal.siginterrupt(signal.SIGALRM, False)  # other threads must not see EINTR

    def times(self, factor: int) -> TimeSlice:
        """Multiply the limit of the next use."""
        self._cpu_s = factor * self._usual_cpu_s
        return self

    def __enter__(self) -> None:
        self._entered_s = time.monotonic()
        self._cpu_start_s, self.is_expired, self._is_active = None, False, True
        signal.setitimer(signal.ITIMER_REAL, self._cpu_s, _REPEAT_S)

    def __exit__(self, *_: object) -> None:
        self._is_active, self._cpu_s = False, self._usual_cpu_s
        signal.setitimer(signal.ITIMER_REAL, 0)

    def start_counting(self) -> None:
        """Count CPU time from now on. Until then only the elapsed time is limited."""
        self._cpu_start_s = time.thread_time()

    def counted_s(self) -> float:
        """Return the CPU time since `start_counting`."""
        assert self._cpu_start_s is not None
        return time.thread_time() - self._cpu_start_s

    def _on_timer(self, _signal: int, frame: FrameType | None) -> None:
        if not self._is_active:
            return
        start_s = self._cpu_start_s
        if time.monotonic() - self._entered_s >= _ELAPSED_FACTOR * self._cpu_s or (
            start_s is not None and time.thread_time() - start_s >= self._cpu_s
        ):
            self.is_expired = True
            if frame is not None and frame.f_code.co_filename.startswith(_INTERRUPTIBLE):
                raise SliceExpired
