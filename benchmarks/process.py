"""CPU time, memory and writes of a process and its descendants."""

from __future__ import annotations

import math
import re
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import psutil

from tools.waiting import wait_for

_CPUCLOCK_SCHED = 2
"""With a process id, it makes the clock id that clock_getcpuclockid(3) returns on Linux."""
_QUIET_SHARE = 0.05
_QUIET_POLL_S = 0.25


def _tree(root: int) -> list[psutil.Process]:
    """Return a process and then its descendants; nothing if it is not there."""
    try:
        parent = psutil.Process(root)
        return [parent, *parent.children(recursive=True)]
    except psutil.NoSuchProcess:
        return []


def _cpu_times(root: int) -> dict[int, tuple[float, float]]:
    """Return the CPU seconds of each process of a tree with its threads, and those of the children it has reaped."""
    found = {}
    for process in _tree(root):
        with suppress(psutil.NoSuchProcess):
            times = process.cpu_times()
            found[process.pid] = times.user + times.system, times.children_user + times.children_system
    return found


def cpu_s(root: int) -> float:
    """Sum the CPU seconds of a process, its threads, its descendants, and those of them that have ended.

    Raises:
        ProcessLookupError: There is no such process.
    """
    if not (times := _cpu_times(root)):
        raise ProcessLookupError(f"no process {root}")
    return sum(map(sum, times.values()))


def cpu_s_of(roots: Sequence[int]) -> float:
    """Sum the CPU seconds of several processes as `cpu_s` does."""
    return sum(map(cpu_s, roots))


def peak_bytes(root: int) -> list[int]:
    """Return the most resident memory that a process has had, and then that of each living descendant."""
    found = [re.search(r"VmHWM:\s+(\d+)", _read(Path(f"/proc/{one.pid}/status"))) for one in _tree(root)]
    return [int(kibibytes[1]) * 1024 for kibibytes in found if kibibytes]


def written_bytes(root: int) -> int:
    """Return the bytes that a process and its descendants, also the ended ones, have written to files and pipes."""
    # `write_bytes` would count whole pages and metadata, which depend on the file system.
    total = psutil.Process(root).io_counters().write_chars
    for child in _tree(root)[1:]:
        with suppress(psutil.NoSuchProcess, psutil.AccessDenied):  # an ending process passes its count to its parent
            total += child.io_counters().write_chars
    return total


class CpuClock:
    """The CPU time of process trees from now on, in nanoseconds rather than ticks while the processes live."""

    def __init__(self, roots: Sequence[int]) -> None:
        self._roots = roots
        self._known: dict[int, float] = {}
        """The last reading of each process."""
        self._start_s = self._total_s()

    def known_s(self) -> float:
        """Read the processes that existed at the start, which takes microseconds. Only differences have meaning."""
        for pid in self._known:
            with suppress(OSError):  # it has ended
                self._known[pid] = time.clock_gettime(~pid << 3 | _CPUCLOCK_SCHED)
        return sum(self._known.values())

    def elapsed_s(self) -> float:
        """Return the CPU seconds since the start, with those of processes that began or ended meanwhile."""
        return self._total_s() - self._start_s

    def _total_s(self) -> float:
        times = {pid: both for root in self._roots for pid, both in _cpu_times(root).items()}
        self._known = {pid: own_s for pid, (own_s, _) in times.items()}
        return self.known_s() + sum(reaped_s for _, reaped_s in times.values())


def wait_until_quiet(*roots: int, timeout_s: float = 5.0) -> None:
    """Wait until processes are idle, so that flushes and compactions are charged to the load."""
    before_s = -math.inf

    def is_quiet() -> bool:
        nonlocal before_s
        earlier_s, before_s = before_s, cpu_s_of(roots)
        return before_s - earlier_s <= _QUIET_SHARE * _QUIET_POLL_S * len(roots)

    with suppress(TimeoutError):
        wait_for(is_quiet, "idle processes", timeout_s, _QUIET_POLL_S)


def idle_cores(roots: Sequence[int], sample_s: float) -> float:
    """Return how many cores some process trees use without a load."""
    wait_until_quiet(*roots, timeout_s=60)
    samples = []
    for _ in range(3):
        clock, began_s = CpuClock(roots), time.monotonic()
        time.sleep(sample_s)
        samples.append(clock.elapsed_s() / (time.monotonic() - began_s))
    return min(samples)  # late compactions and worker starts are not idle cost


def threads(root: int) -> list[tuple[int, int, str]]:
    """Return the process id, thread id and name of every thread of a process and its descendants."""
    return [
        (process.pid, int(task.name), _read(task / "comm").strip())
        for process in _tree(root)
        for task in Path(f"/proc/{process.pid}/task").glob("*")
    ]


def _read(path: Path) -> str:
    """Read what psutil does not offer: the peak of the memory, and the names of threads."""
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except (FileNotFoundError, ProcessLookupError):  # it has ended meanwhile
        return ""
