"""CPU time and writes of a process and its descendants, read from /proc."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

_PROC = Path("/proc")
_TICKS_PER_S = os.sysconf("SC_CLK_TCK")
_CPUCLOCK_SCHED = 2
"""With a process id, it makes the clock id that clock_getcpuclockid(3) returns on Linux."""
_QUIET_SHARE = 0.05
_QUIET_POLL_S = 0.25


@dataclass(frozen=True, slots=True)
class Stat:
    """The parent and the CPU times from /proc/PID/stat, in clock ticks and including threads."""

    pid: int
    parent: int
    own_ticks: int
    reaped_ticks: int
    """The CPU time of children that have been reaped."""


def parse_stat(text: str) -> Stat:
    """Read one line of /proc/PID/stat; the command's name in it may hold blanks and brackets."""
    pid = int(text[: text.index(" ")])
    fields = text[text.rindex(")") + 2 :].split()
    utime, stime, cutime, cstime = (int(field) for field in fields[11:15])
    return Stat(pid, int(fields[1]), utime + stime, cutime + cstime)


def process_tree(stats: list[Stat], root: int) -> list[Stat]:
    """Pick the process `root` and all its descendants."""
    children: dict[int, list[Stat]] = {}
    found: list[Stat] = []
    for stat in stats:
        children.setdefault(stat.parent, []).append(stat)
        if stat.pid == root:
            found.append(stat)
    for stat in found:  # grows while it is walked
        found.extend(children.get(stat.pid, ()))
    return found


def cpu_s(root: int, proc: Path = _PROC) -> float:
    """Sum the CPU seconds of a process, its threads, its descendants, and those of them that have ended.

    Raises:
        ProcessLookupError: There is no such process.
    """
    return cpu_s_of([root], proc)


def cpu_s_of(roots: Sequence[int], proc: Path = _PROC) -> float:
    """Sum the CPU seconds of several processes as `cpu_s` does; raises `ProcessLookupError` if one is not there."""
    stats = _stats(proc)
    ticks = 0
    for root in roots:
        tree = process_tree(stats, root)
        if not tree:
            raise ProcessLookupError(f"no process {root}")
        ticks += sum(stat.own_ticks + stat.reaped_ticks for stat in tree)
    return ticks / _TICKS_PER_S


def peak_bytes(root: int) -> list[int]:
    """Return the most resident memory that a process has had, and then that of each living descendant."""
    found = [
        re.search(r"VmHWM:\s+(\d+)", _read(_PROC / str(stat.pid) / "status"))
        for stat in process_tree(_stats(_PROC), root)
    ]
    return [int(kibibytes[1]) * 1024 for kibibytes in found if kibibytes]


def written_bytes(root: int, proc: Path = _PROC) -> int:
    """Return the bytes that a process and its descendants, also the ended ones, have written to files and pipes."""
    total = _own_written_bytes(root, proc)  # raises if the kernel has no I/O accounting
    for child in process_tree(_stats(proc), root)[1:]:
        # An ending process passes its count to its parent.
        with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            total += _own_written_bytes(child.pid, proc)
    return total


def _own_written_bytes(pid: int, proc: Path) -> int:
    lines = (proc / str(pid) / "io").read_text(encoding="ascii").splitlines()
    # `write_bytes` would count whole pages and metadata, which depend on the file system.
    return int(dict(map(str.split, lines))["wchar:"])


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
        stats = _stats(_PROC)
        tree = [stat for root in self._roots for stat in process_tree(stats, root)]
        self._known = {stat.pid: stat.own_ticks / _TICKS_PER_S for stat in tree}
        return self.known_s() + sum(stat.reaped_ticks for stat in tree) / _TICKS_PER_S


def wait_until_quiet(*roots: int, timeout_s: float = 5.0) -> None:
    """Wait until processes are idle, so that flushes and compactions are charged to the load."""
    deadline_s = time.monotonic() + timeout_s
    before_s = cpu_s_of(roots)
    while time.monotonic() < deadline_s:
        time.sleep(_QUIET_POLL_S)
        now_s = cpu_s_of(roots)
        if now_s - before_s <= _QUIET_SHARE * _QUIET_POLL_S * len(roots):
            return
        before_s = now_s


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
        (stat.pid, int(task.name), _read(task / "comm").strip())
        for stat in process_tree(_stats(_PROC), root)
        for task in _PROC.glob(f"{stat.pid}/task/*")
    ]


def _stats(proc: Path) -> list[Stat]:
    texts = (_read(entry / "stat") for entry in proc.iterdir() if entry.name.isdecimal())
    return [parse_stat(text) for text in texts if text]


def _read(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except (FileNotFoundError, ProcessLookupError):  # it has ended meanwhile
        return ""
