"""Memory accounting and limits of a worker process.

The limit is the kernel's RLIMIT_DATA. When an allocation fails, Python and most C extensions raise MemoryError. (A
library that aborts instead kills only that worker.) Where the size of the data segment is unknown, the limit only tells
operators when to spill.
"""

from __future__ import annotations

import gc
import resource
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, Self

from themis_server.portability import HAS_PROC, MemoryMeter

_BYTES_PER_YOUNG_OBJECT: Final = 2048
_YOUNG_OBJECTS_MAX: Final = 200_000
"""Rows have no cycles, so the garbage collector waits as long as the memory limit allows: most rows die before it runs.

At Python's default of 700 objects it spends a fifth of a large query on them.
"""


class ProcessMemory:
    """Measures this process, relative to the moment of construction: a worker creates one when it starts."""

    def __init__(self) -> None:
        self._meter = MemoryMeter()
        self.usage = self._meter.usage
        self._initial = self.usage().anonymous
        self._before = 0

    def private_bytes(self) -> int:
        """Return the growth of anonymous memory: what ending the worker would free."""
        return max(self.usage().anonymous - self._initial, 0)

    def reset_peak(self) -> None:
        """Start a new peak measurement."""
        self._meter.reset_peak()
        self._before = self.usage().resident

    def peak_bytes(self) -> int:
        """Return the peak growth of resident memory since `reset_peak`."""
        return max(self._meter.peak_bytes() - self._before, 0)


class MemoryLimit:
    """A context in which MemoryError is raised once the process has grown by `bytes_max`."""

    def __init__(self, process: ProcessMemory, bytes_max: int) -> None:
        self._process = process
        self._bytes_max = bytes_max
        self._soft = 0
        _, self._hard = resource.getrlimit(resource.RLIMIT_DATA)

    def __enter__(self) -> Self:
        gc.set_threshold(min(self._bytes_max // _BYTES_PER_YOUNG_OBJECT, _YOUNG_OBJECTS_MAX))
        self._set(self._process.usage().data + self._bytes_max)
        return self

    def __exit__(self, *_: object) -> None:
        self._set(self._hard)

    def used_bytes(self) -> int:
        """Return how much of the limit is in use."""
        return self._bytes_max - (self._soft - self._process.usage().data)

    @contextmanager
    def lifted(self) -> Iterator[None]:
        """Suspend the limit; memory allocated inside is not charged to the query."""
        soft = resource.getrlimit(resource.RLIMIT_DATA)[0] if HAS_PROC else self._soft
        before = self._process.usage().data
        self._set(self._hard)
        try:
            yield
        finally:
            self._set(soft + self._process.usage().data - before)

    def _set(self, soft: int) -> None:
        if self._hard != resource.RLIM_INFINITY:
            soft = min(soft, self._hard)
        self._soft = soft
        if HAS_PROC:
            resource.setrlimit(resource.RLIMIT_DATA, (soft, self._hard))
