"""The memory, file descriptors and disk space that a running node uses, its workers included."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Final

import psutil

_GONE: Final = (FileNotFoundError, ProcessLookupError)
_UNRECLAIMABLE: Final = re.compile(r"^(?:Pss_Anon|Pss_Shmem|SwapPss): +(\d+) kB", re.MULTILINE)
"""psutil's PSS would include mapped files."""


def memory_bytes(pid: int) -> int:
    """Return the memory of a node's processes, without mapped files. Shared pages count once."""
    total = 0
    for member in _session(pid):
        with suppress(*_GONE):
            total += 1024 * sum(map(int, _UNRECLAIMABLE.findall(Path(f"/proc/{member}/smaps_rollup").read_text())))
    return total


def descriptors(pid: int) -> int:
    """Return the number of open file descriptors of a node's processes."""
    total = 0
    for member in _session(pid):
        with suppress(psutil.NoSuchProcess, psutil.AccessDenied):  # those of an exiting process belong to root
            total += psutil.Process(member).num_fds()
    return total


def disk_bytes(directory: Path) -> int:
    """Return the size of the files under a directory that is in use."""
    total = 0
    for folder, _, names in os.walk(directory):
        for name in names:
            with suppress(*_GONE):
                total += Path(folder, name).stat().st_size
    return total


def _session(leader: int) -> list[int]:
    found = []
    for pid in psutil.pids() if leader else ():
        with suppress(*_GONE):
            if os.getsid(pid) == leader:
                found.append(pid)
    return found
