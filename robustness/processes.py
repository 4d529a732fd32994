"""Checks, kills and pauses local processes by PID.

PIDs can be reused, so a process is identified by its PID and start time.
"""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path

from tools.waiting import wait_for


def start_time(pid: int) -> int:
    """Return when a process was started, in clock ticks since the boot; 0 if it is gone or only a zombie."""
    fields = _fields(pid)
    return int(fields[19]) if fields and fields[0] not in ("Z", "X") else 0


def _fields(pid: int) -> list[str]:
    """Return the fields of /proc/PID/stat from the state on (proc(5), number 3); none if it is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []


def alive(pid: int) -> bool:
    """Whether the process is alive."""
    return pid > 0 and start_time(pid) > 0


def kill(pid: int, timeout_s: float = 10.0) -> None:
    """Kill a process and wait until it has exited; raises `TimeoutError`."""
    started = start_time(pid)
    if not started:
        return
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)
    wait_for(lambda: start_time(pid) != started, f"process {pid} to be gone", timeout_s)


def pause(pid: int, timeout_s: float = 10.0) -> None:
    """Pause a process, and wait until all its threads have stopped, which happens after the signal."""
    os.kill(pid, signal.SIGSTOP)
    wait_for(lambda: _is_stopped(pid), f"every thread of process {pid} to stop", timeout_s)


def _is_stopped(pid: int) -> bool:
    try:
        tasks = list(Path(f"/proc/{pid}/task").iterdir())
        return all(task.joinpath("stat").read_text().rpartition(")")[2].split()[0] in "Tt" for task in tasks)
    except OSError:
        return True


def resume(pid: int) -> None:
    """Resume a paused process."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGCONT)
