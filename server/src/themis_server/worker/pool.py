"""The node's pool of query workers: forked on demand, reused while idle, and killed when necessary."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from pathlib import Path
from typing import Final

from themis_server.admission.background import as_background
from themis_server.indexes.derived_files import PLAINTEXT_FILES, DerivedFiles
from themis_server.worker.connection import WorkerConnection
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.processes.fork_server import ENCRYPTED
from themis_server.worker.processes.forks import Forks
from themis_server.worker.processes.launcher import ChildProcess

IDLE_TIMEOUT_S: Final = 30.0


class WorkerPool:
    """Starts, lends and kills workers. Event loop only."""

    def __init__(
        self,
        data: Path,
        *,
        idle_max: int,
        keep_bytes_max: int,
        idle_timeout_s: float = IDLE_TIMEOUT_S,
        copies: DecryptedCopies | None = None,
        on_damage: Callable[[str], None] = lambda cause: None,
    ) -> None:
        """Create the pool without starting a process.

        Args:
            data: the data directory of the node.
            idle_max: the largest number of idle workers.
            keep_bytes_max: a worker that holds more memory than this after its query is not reused. The idle ones
                together hold up to twice as much.
            idle_timeout_s: an idle worker is killed after this time.
            copies: the decrypted files of an encrypted node. Workers get its data keys over their sockets.
            on_damage: called when a worker finds the state database damaged.
        """
        self._idle_max = idle_max
        self._keep_bytes_max = keep_bytes_max
        self.copies = copies
        self._on_damage = on_damage
        self.files: DerivedFiles = PLAINTEXT_FILES if copies is None else copies.files
        """The node's access to the derived files that the workers write."""
        self._idle_timeout_s = idle_timeout_s
        flags = [] if copies is None else [ENCRYPTED]
        self._forks: Forks[WorkerConnection] = Forks(lambda: ChildProcess("themis_server.worker", data, *flags))
        self._last = 0
        self._last_outdated = 0
        """Workers up to this number are not reused."""
        self._idle: dict[WorkerConnection, asyncio.TimerHandle] = {}
        """Idle workers with their timeouts; the most recently used one is reused first."""
        self.all = self._forks.running
        """Every worker that has not been seen to exit, by number."""

    @property
    def is_started(self) -> bool:
        """Whether the fork server has been started, and has not exited."""
        return self._forks.is_started

    async def start(self) -> None:
        """Start the fork server if it is not running."""
        await self._forks.start()

    async def acquire(self) -> WorkerConnection:
        """Return an idle or new worker, which the caller owns until `release` or `kill`."""
        worker = self._take_idle() or await self._fork()
        if self.copies is not None:
            worker.use_data_keys(self.copies.keys.by_number)
        return worker

    def _take_idle(self) -> WorkerConnection | None:
        while self._idle:
            worker, timer = self._idle.popitem()
            timer.cancel()
            worker.is_idle = False
            if not worker.lost:
                return worker
        return None

    async def _fork(self) -> WorkerConnection:
        await self.start()
        self._last += 1
        worker = WorkerConnection(self._last, self.copies, self._on_damage)
        ours = self._forks.fork(worker.number, worker)
        try:
            with as_background(False):  # a worker that a job starts goes on to serve clients
                await asyncio.get_running_loop().create_unix_connection(lambda: worker, sock=ours)
        except BaseException:
            ours.close()  # which makes the worker exit
            raise
        return worker

    def release(self, worker: WorkerConnection) -> None:
        """Return a worker to the pool; kill it if the pool is full or the worker holds too much memory."""
        is_usable = not worker.lost and worker.number > self._last_outdated
        if not is_usable or len(self._idle) >= self._idle_max or worker.private_bytes > self._keep_bytes_max:
            self.kill(worker)
        else:
            self._idle[worker] = asyncio.get_running_loop().call_later(self._idle_timeout_s, self._retire, worker)
            worker.is_idle = True
            if self.copies is not None:
                self.copies.on_idle(worker)
            while sum([idle.private_bytes for idle in self._idle]) > 2 * self._keep_bytes_max:
                self._retire(next(iter(self._idle)))

    def retire_workers(self) -> None:
        """End all present workers: the idle ones at once, the others after their work."""
        self._last_outdated = self._last
        while worker := self._take_idle():
            self.kill(worker)

    async def replace_workers(self) -> None:
        """Like `retire_workers`, and return when they have exited."""
        exits = [worker.status for worker in self.all.values()]
        self.retire_workers()
        if exits:
            await asyncio.wait(exits)

    def _retire(self, worker: WorkerConnection) -> None:
        """Kill an idle worker: it may hold files open that the node has deleted."""
        self._idle.pop(worker).cancel()
        self.kill(worker)

    def kill(self, worker: WorkerConnection) -> None:
        """Kill a worker, whatever it is doing."""
        self._forks.kill(worker.number)
        worker.close()

    async def close(self) -> None:
        """Stop all workers and the fork server, and wait for them to exit."""
        for timer in self._idle.values():
            timer.cancel()
        self._idle.clear()
        for worker in list(self.all.values()):
            worker.close()
        await self._forks.close()
