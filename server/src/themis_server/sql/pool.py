"""Keeps idle SQL processes, each for the one caller that it has served, and owns their spill directories."""

from __future__ import annotations

import asyncio
import itertools
import os
import shutil
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.config import Query as Settings
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.observability.log import get_logger
from themis_server.portability import memory_of
from themis_server.security.rights import Principal
from themis_server.sql.messages import Configure
from themis_server.sql.processes import SqlProcess, SqlProcesses

SPILL_DIRECTORY: Final = "sql-spill"
"""In the data directory."""
_IDLE_S: Final = 30.0
_log = get_logger(__name__).limited()


class Caller(NamedTuple):
    """Statements share a process only if they agree in all of this."""

    principal: Principal
    rights_digest: str
    namespace: NamespaceId
    memory_bytes_max: int


@dataclass(eq=False)
class PooledProcess:
    """A process with its caller."""

    process: SqlProcess
    caller: Caller
    directory: Path | None
    """Where it spills."""
    initial_bytes: int = 0
    initial_data_bytes: int = 0
    is_worn: bool = False
    """Whether its allocators keep so much address space that the next statement would lack it under RLIMIT_DATA."""

    def memory_bytes(self) -> int:
        """Return its memory growth since it started."""
        if not self.process.pid:
            return 0
        memory = memory_of(self.process.pid)
        self.initial_bytes = self.initial_bytes or memory.anonymous
        self.initial_data_bytes = self.initial_data_bytes or memory.data
        self.is_worn = memory.data - self.initial_data_bytes > self.caller.memory_bytes_max // 2
        return max(memory.anonymous - self.initial_bytes, 0)

    def spilled_bytes(self) -> int:
        """Return the size of its temporary files. It blocks."""
        total = 0
        for folder, _, names in os.walk(self.directory) if self.directory else ():
            for name in names:
                with suppress(FileNotFoundError):
                    total += os.lstat(Path(folder, name)).st_size
        return total


class _Idle(NamedTuple):
    memory_bytes: int
    expiry: asyncio.TimerHandle


class ProcessPool:
    """Lends processes to statements. Event loop only."""

    def __init__(self, settings: Settings, data_path: Path, *, may_spill: bool) -> None:
        """It removes what the processes of a killed node have left."""
        self._settings = settings
        self._spill_path = data_path.absolute() / SPILL_DIRECTORY
        self._may_spill = may_spill and settings.spill_bytes_max > 0
        self._processes = SqlProcesses()
        self._numbers = itertools.count(1)
        self._idle: dict[PooledProcess, _Idle] = {}
        """The longest idle first."""
        self._removals: set[asyncio.Task[None]] = set()
        _remove(self._spill_path)

    async def acquire(self, caller: Caller) -> PooledProcess:
        """Return a process that has served nobody else, to `release` or to kill. Raises `SqlError`."""
        for pooled in reversed(self._idle):
            if pooled.caller == caller and not pooled.process.status.done():
                self._idle.pop(pooled).expiry.cancel()
                return pooled
        directory, settings = self._make_directory(), self._settings
        limits = Configure(
            caller.memory_bytes_max,
            str(directory or ""),
            settings.spill_bytes_max if directory else 0,
            settings.answer_bytes_max,
            caller.principal.user,
        )
        try:
            process = await self._processes.open(limits)
        except BaseException:
            self._remove_later(directory)
            raise
        process.status.add_done_callback(lambda _: self._remove_later(directory))
        pooled = PooledProcess(process, caller, directory)
        pooled.memory_bytes()
        return pooled

    def release(self, pooled: PooledProcess, memory_bytes: int) -> None:
        """Keep a process that runs no call, within the limits on idle workers."""
        bytes_max = self._settings.workers_idle_bytes_max
        if pooled.process.is_killed or pooled.is_worn or memory_bytes > bytes_max // 2:
            pooled.process.kill()
            return
        self._idle[pooled] = _Idle(memory_bytes, asyncio.get_running_loop().call_later(_IDLE_S, self._retire, pooled))
        while (
            len(self._idle) > self._settings.workers_idle_max
            or sum([idle.memory_bytes for idle in self._idle.values()]) > bytes_max
        ):
            self._retire(next(iter(self._idle)))

    def retire_idle(self) -> None:
        """End the idle processes, and so close the files of their last statements."""
        for pooled in list(self._idle):
            self._retire(pooled)

    async def close(self) -> None:
        """End all processes, and remove their files."""
        self.retire_idle()
        await self._processes.close()
        await asyncio.gather(*self._removals)
        await asyncio.to_thread(_remove, self._spill_path)

    def _retire(self, pooled: PooledProcess) -> None:
        self._idle.pop(pooled).expiry.cancel()
        pooled.process.kill()

    def _make_directory(self) -> Path | None:
        if not self._may_spill:
            return None
        directory = self._spill_path / str(next(self._numbers))
        try:
            self._spill_path.mkdir(0o700, exist_ok=True)
            directory.mkdir(0o700)
        except OSError as error:  # a full disk must not stop the statements that fit in memory
            _log.warning("sql.spill.unavailable", why=str(error))
            return None
        return directory

    def _remove_later(self, directory: Path | None) -> None:
        if directory is not None:
            task = asyncio.create_task(asyncio.to_thread(_remove, directory), name="sql-spill-removal")
            self._removals.add(task)
            task.add_done_callback(self._removals.discard)


def _remove(directory: Path) -> None:
    try:
        shutil.rmtree(directory)
    except FileNotFoundError:
        pass
    except (OSError, RecursionError) as error:  # its process has chosen what is in it
        _log.warning("sql.spill.not_removed", path=str(directory), why=str(error))
