"""Memory accounting and limits of a worker process.

The limit is the kernel's RLIMIT_DATA. When an allocation fails, Python and most C extensions raise MemoryError. (A
library that aborts instead kills only that worker.)
"""

from __future__ import annotations

import gc
import os
import resource
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final, NamedTuple, Self

_PAGE_BYTES: Final = resource.getpagesize()
_KIB: Final = 1024
_PROC_READ_BYTES: Final = 4096
_RESET_PEAK: Final = b"5"
_BYTES_PER_YOUNG_OBJECT: Final = 2048
_YOUNG_OBJECTS_MAX: Final = 200_000
"""Rows have no cycles, so the garbage collector waits as long as the memory limit allows: most rows die before it runs.

At Python's default of 700 objects it spends a fifth of a large query on them.
"""


class MemoryUsage(NamedTuple):
    """Memory of a process, in bytes."""

    resident: int
    anonymous: int
    """The resident memory that no file backs."""
    data: int
    """The private data segment, which is what RLIMIT_DATA limits."""


def _parse_statm(statm: bytes) -> MemoryUsage:
    _, resident, shared, _, _, data, _ = [int(pages) * _PAGE_BYTES for pages in statm.split()]
    return MemoryUsage(resident, resident - shared, data)


def usage_of(pid: int) -> MemoryUsage:
    """Return the memory of another process; zeros if it has exited."""
    try:
        return _parse_statm(Path(f"/proc/{pid}/statm").read_bytes())
    except (OSError, ValueError):
        return MemoryUsage(0, 0, 0)


class ProcessMemory:
    """Measures this process, relative to the moment of construction: a worker creates one when it starts."""

    def __init__(self) -> None:
        # Kept open: a read takes 1 us, an open 30 us.
        self._statm = os.open("/proc/self/statm", os.O_RDONLY | os.O_CLOEXEC)
        self._status = os.open("/proc/self/status", os.O_RDONLY | os.O_CLOEXEC)
        self._clear = os.open("/proc/self/clear_refs", os.O_WRONLY | os.O_CLOEXEC)
        self._initial = self.usage().anonymous
        self._before = 0

    def usage(self) -> MemoryUsage:
        """Return the current usage."""
        return _parse_statm(os.pread(self._statm, _PROC_READ_BYTES, 0))

    def private_bytes(self) -> int:
        """Return the growth of anonymous memory: what ending the worker would free."""
        return max(self.usage().anonymous - self._initial, 0)

    def reset_peak(self) -> None:
        """Start a new peak measurement."""
        with suppress(OSError):
            os.write(self._clear, _RESET_PEAK)
        self._before = self.usage().resident

    def peak_bytes(self) -> int:
        """Return the peak growth of resident memory since `reset_peak`."""
        _, found, rest = os.pread(self._status, _PROC_READ_BYTES, 0).partition(b"VmHWM:")
        return max(int(rest.split(maxsplit=1)[0]) * _KIB - self._before, 0) if found else 0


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
        soft, _ = resource.getrlimit(resource.RLIMIT_DATA)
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
        resource.setrlimit(resource.RLIMIT_DATA, (soft, self._hard))
