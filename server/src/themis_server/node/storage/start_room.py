"""Frees room to start on a full disk, by deleting files that a node can do without.

A running node keeps a ballast file for that purpose, once its disk gets tight.
"""

from __future__ import annotations

import asyncio
import os
import shutil
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from themis_server.node.storage.encryption import CHECKPOINT_PREFIX
from themis_server.observability.log import get_logger
from themis_server.portability import allocate
from themis_server.storage import log_gaps
from themis_server.storage.binding import Binding
from themis_server.storage.directory import BALLAST, DERIVED_FOLDERS
from themis_server.storage.errors import EngineError
from themis_server.storage.space import TIGHT_BYTES, DiskSpace
from themis_server.storage.tuning import Role
from themis_server.threads import finish_in_thread

_EVERY_S: Final = 1.0
_RESERVE_SHARE: Final = 4
_START_BYTES: Final = 8 << 20
"""What a start writes besides the contents of the write-ahead logs."""

_log = get_logger(__name__).limited(burst=3, interval_s=600.0)


async def keep_ballast(path: Path, space: DiskSpace) -> None:
    """Create the ballast once the disk of a data directory gets tight, if it fits above the reserve."""
    while True:
        await asyncio.sleep(_EVERY_S)
        size = space.reserve_bytes // _RESERVE_SHARE
        if 0 < 2 * size < space.free_bytes - space.reserve_bytes < TIGHT_BYTES and not (path / BALLAST).exists():
            try:
                await finish_in_thread(partial(_write_ballast, path / BALLAST, size))
            except OSError as error:
                _log.warning("disk.ballast.failed", why=str(error))


def _write_ballast(file: Path, size_bytes: int) -> None:
    with open(file, "wb", opener=partial(os.open, mode=0o600)) as stream:
        allocate(stream.fileno(), size_bytes)


def make_room(path: Path, binding: Binding, reserve_bytes: int) -> bool:
    """Free what it takes to open the databases of a locked data directory; return whether its disk was short."""
    free_bytes = shutil.disk_usage(path).free
    is_short = free_bytes < max(reserve_bytes, _needed_bytes(path))
    steps = [partial(_trim_logs, path, binding), partial(_remove, path, f"{CHECKPOINT_PREFIX}*")]
    steps += [partial(_remove, path, f"{name}/*") for name in DERIVED_FOLDERS]
    if is_short:
        with suppress(OSError):  # opening the databases reports a directory that cannot be changed
            (path / BALLAST).unlink(missing_ok=True)
    for step in steps:
        if shutil.disk_usage(path).free < _needed_bytes(path):
            step()
    if (freed_bytes := shutil.disk_usage(path).free - free_bytes) > 0 and is_short:
        _log.warning("disk.freed_for_start", free_bytes=free_bytes, freed_bytes=freed_bytes)
    return is_short


def _needed_bytes(path: Path) -> int:
    """The dry run copies the write-ahead logs, and then flushes them."""
    logs = [log for role in Role for log in log_gaps.write_ahead_logs(path / role.value)]
    return _START_BYTES + 2 * sum([log.stat().st_size for log in logs])


def _trim_logs(path: Path, binding: Binding) -> None:
    """The write that has filled the disk is an incomplete record there."""
    for role in Role:
        for log in log_gaps.write_ahead_logs(path / role.value):
            with suppress(OSError, EngineError):  # opening the database reports it
                log_gaps.trim(log, binding)


def _remove(path: Path, pattern: str) -> None:
    for found in path.glob(pattern):
        if found.is_dir():
            shutil.rmtree(found, ignore_errors=True)
        else:
            found.unlink(missing_ok=True)
