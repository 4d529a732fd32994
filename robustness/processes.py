"""Checks, kills and pauses local processes by PID.

PIDs can be reused, so a process is identified by its PID and start time.
"""

from __future__ import annotations

import contextlib
import os
import signal

import psutil

from tools.waiting import wait_for


def start_time(pid: int) -> int:
    """Return when a process was started, in milliseconds since the boot; 0 if it is gone or only a zombie."""
    with contextlib.suppress(psutil.NoSuchProcess):
        process = psutil.Process(pid)
        if process.status() not in (psutil.STATUS_ZOMBIE, psutil.STATUS_DEAD):
            return round((process.create_time() - psutil.boot_time()) * 1000)  # both move when the clock is set
    return 0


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
        states = {psutil.Process(thread.id).status() for thread in psutil.Process(pid).threads()}
        return states <= {psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP}
    except psutil.NoSuchProcess:
        return True


def resume(pid: int) -> None:
    """Resume a paused process."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGCONT)
