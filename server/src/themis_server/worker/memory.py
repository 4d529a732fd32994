"""What a query may take of memory, and what it has taken.

The limit is the kernel's on the private data of the process: Python is then refused memory and raises MemoryError, and
so does what is written in C. (A library that ends the process instead ends one worker.)
"""

from __future__ import annotations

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


class MemoryUsage(NamedTuple):
    """Memory of a process, in bytes."""

    resident: int
    anonymous: int
    """What of it comes from no file."""
    data: int
    """Private data that it has asked for: what the kernel's limit is about."""


def _parse_statm(statm: bytes) -> MemoryUsage:
    _, resident, shared, _, _, data, _ = [int(pages) * _PAGE_BYTES for pages in statm.split()]
    return MemoryUsage(resident, resident - shared, data)


def usage_of(pid: int) -> MemoryUsage:
    """Return what another process takes; nothing if there is no such process any more."""
    try:
        return _parse_statm(Path(f"/proc/{pid}/statm").read_bytes())
    except (OSError, ValueError):
        return MemoryUsage(0, 0, 0)


class ProcessMemory:
    """The memory of this process, since it was made: a worker makes one when it is born."""

    def __init__(self) -> None:
        # Kept open: to read them takes a microsecond, to open them thirty.
        self._statm = os.open("/proc/self/statm", os.O_RDONLY | os.O_CLOEXEC)
        self._status = os.open("/proc/self/status", os.O_RDONLY | os.O_CLOEXEC)
        self._clear = os.open("/proc/self/clear_refs", os.O_WRONLY | os.O_CLOEXEC)
        self._initial = self.usage().anonymous
        self._before = 0

    def usage(self) -> MemoryUsage:
        """Return what it takes now."""
        return _parse_statm(os.pread(self._statm, _PROC_READ_BYTES, 0))

    def private_bytes(self) -> int:
        """Return what it holds beyond what it was born with: what others would have if it ended."""
        return max(self.usage().anonymous - self._initial, 0)

    def reset_peak(self) -> None:
        """Measure the most that it takes from now on."""
        with suppress(OSError):
            os.write(self._clear, _RESET_PEAK)
        self._before = self.usage().resident

    def peak_bytes(self) -> int:
        """Return the most that it has taken since `begin_peak`, beyond what it had then."""
        _, found, rest = os.pread(self._status, _PROC_READ_BYTES, 0).partition(b"VmHWM:")
        return max(int(rest.split(maxsplit=1)[0]) * _KIB - self._before, 0) if found else 0


class MemoryLimit:
    """Raises MemoryError inside once the process has taken so many bytes more than when it was entered."""

    def __init__(self, own: ProcessMemory, bytes_max: int) -> None:
        self._process = own
        self._bytes_max = bytes_max
        _, self._hard = resource.getrlimit(resource.RLIMIT_DATA)

    def __enter__(self) -> Self:
        self._set(self._process.usage().data + self._bytes_max)
        return self

    def __exit__(self, *_: object) -> None:
        self._set(self._hard)

    @contextmanager
    def lifted(self) -> Iterator[None]:
        """Take memory inside that is not the query's own: it comes on top."""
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
        resource.setrlimit(resource.RLIMIT_DATA, (soft, self._hard))
