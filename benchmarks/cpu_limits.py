"""Limits the CPU time of processes by cgroups, so that nodes on one machine behave as if each had a smaller one."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from benchmarks import process
from benchmarks.servers import ServerError

_MOUNT: Final = Path("/sys/fs/cgroup")
_PERIOD_US: Final = 10_000
"""A tenth of the default, which would stop a node for tens of milliseconds at a time."""


@contextlib.contextmanager
def limited(pid: int, cores: float) -> Iterator[None]:
    """Keep a process and its descendants within a share of one core; raises `ServerError` without the right to."""
    is_v1, quota_us = (_MOUNT / "cpu" / "cpu.cfs_quota_us").exists(), round(cores * _PERIOD_US)
    parent = _MOUNT / "cpu" if is_v1 else _MOUNT
    limits = {"cpu.cfs_period_us": _PERIOD_US, "cpu.cfs_quota_us": quota_us}
    group = parent / f"themis-bench-{os.getpid()}-{pid}"
    with contextlib.ExitStack() as stack:
        try:
            group.mkdir()
            stack.callback(_remove, group)
            for name, value in (limits if is_v1 else {"cpu.max": f"{quota_us} {_PERIOD_US}"}).items():
                (group / name).write_text(str(value))
            for member in {member for member, _, _ in process.threads(pid)}:
                _move(member, group)
        except OSError as error:
            raise ServerError(f"a limit needs root and the cgroup controller `cpu` in {parent}: {error}") from error
        yield


def _remove(group: Path) -> None:
    for member in (group / "cgroup.procs").read_text().split():
        _move(int(member), group.parent)
    group.rmdir()


def _move(pid: int, group: Path) -> None:
    with contextlib.suppress(ProcessLookupError):  # a worker has ended
        (group / "cgroup.procs").write_text(str(pid))
