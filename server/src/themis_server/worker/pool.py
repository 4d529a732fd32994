"""The node's pool of query workers: forked on demand, reused while idle, and killed when necessary."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable
from pathlib import Path
from typing import Final

from themis_server.admission.background import as_background
from themis_server.errors import not_ready, shutting_down
from themis_server.indexes.derived_files import PLAINTEXT_FILES, DerivedFiles
from themis_server.observability.log import get_logger
from themis_server.worker.connection import WorkerConnection
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.processes.fork_server import ENCRYPTED, FORK, KILL, RECORD, STARTED, Record
from themis_server.worker.processes.launcher import ChildProcess

IDLE_TIMEOUT_S: Final = 30.0
_END_WAIT_S: Final = 5.0
_log = get_logger(__name__)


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
        self._data = data
        self._copies = copies
        self._on_damage = on_damage
        self.files: DerivedFiles = PLAINTEXT_FILES if copies is None else copies.files
        """The node's access to the derived files that the workers write."""
        self._idle_timeout_s = idle_timeout_s
        self._fork_server: ChildProcess | None = None
        self._control: socket.socket | None = None
        self._starting = asyncio.Lock()
        self._closed = False
        self._last = 0
        self._last_outdated = 0
        """Workers up to this number are not reused."""
        self._idle: dict[WorkerConnection, asyncio.TimerHandle] = {}
        """Idle workers with their timeouts; the most recently used one is reused first."""
        self.all: dict[int, WorkerConnection] = {}
        """Every worker that has not been seen to exit, by number."""

    @property
    def is_started(self) -> bool:
        """Whether the fork server has been started, and has not exited."""
        return self._control is not None

    async def start(self) -> None:
        """Start the fork server if it is not running."""
        # Cancelling would not stop the thread that spawns, and its process would never be reaped.
        await asyncio.shield(self._start())

    async def _start(self) -> None:
        async with self._starting:
            if self._control is not None or self._closed:
                return
            await self._reap()
            flags = [] if self._copies is None else [ENCRYPTED]
            self._fork_server = await asyncio.to_thread(ChildProcess, "themis_server.worker", self._data, *flags)
            self._control = control = self._fork_server.socket
            control.setblocking(False)
            asyncio.get_running_loop().add_reader(control, self._on_readable, control)

    async def _reap(self) -> None:
        """Wait for a disconnected fork server to exit, and kill it if it does not."""
        child, self._fork_server = self._fork_server, None
        if child is not None:
            try:
                async with asyncio.timeout(_END_WAIT_S):
                    await child.wait()
            except TimeoutError:
                await child.end()

    # Acquiring and releasing

    async def acquire(self) -> WorkerConnection:
        """Return an idle or new worker, which the caller owns until `release` or `kill`."""
        worker = self._take_idle() or await self._fork()
        if self._copies is not None:
            worker.use_data_keys(self._copies.keys.by_number)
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
        if self._control is None:
            raise shutting_down()
        self._last += 1
        worker = self.all[self._last] = WorkerConnection(self._last, self._copies, self._on_damage)
        ours, theirs = socket.socketpair()
        try:
            with theirs:
                socket.send_fds(self._control, [RECORD.pack(FORK, worker.number, 0)], [theirs.fileno()])
            with as_background(False):  # a worker that a job starts goes on to serve clients
                await asyncio.get_running_loop().create_unix_connection(lambda: worker, sock=ours)
        except OSError:  # the fork server has exited
            ours.close()
            self._on_fork_server_lost(self._control)
            raise not_ready("the process that starts query workers has exited; retry the query") from None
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
            if self._copies is not None:
                self._copies.on_idle(worker)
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
        if worker.number in self.all and self._control is not None:
            self._send(self._control, Record(KILL, worker.number))
        worker.close()

    # The fork server

    def _send(self, control: socket.socket, record: Record) -> None:
        try:
            control.send(RECORD.pack(*record))
        except OSError:  # it has exited, and its workers with it
            self._on_fork_server_lost(control)

    def _on_readable(self, control: socket.socket) -> None:
        try:
            data = control.recv(RECORD.size * 256)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if not data:
            self._on_fork_server_lost(control)
            return
        for at in range(0, len(data), RECORD.size):
            record = Record(*RECORD.unpack_from(data, at))
            worker = self.all[record.worker]
            if record.kind == STARTED:
                worker.on_started(record.value)
            else:
                self._on_exit(worker, record.value)

    def _on_exit(self, worker: WorkerConnection, status: int | None) -> None:
        del self.all[worker.number]
        if not worker.status.done():
            worker.status.set_result(status)

    def _on_fork_server_lost(self, control: socket.socket) -> None:
        """Forget a fork server that has exited; the next query starts a new one."""
        if control is not self._control:
            return
        self._control = None
        asyncio.get_running_loop().remove_reader(control)
        control.close()
        for worker in list(self.all.values()):
            self._on_exit(worker, None)
        if not self._closed:
            _log.warning("query.fork_server.lost", why="the fork server has exited; the next query starts a new one")

    async def close(self) -> None:
        """Stop all workers and the fork server, and wait for them to exit."""
        self._closed = True
        async with self._starting:
            for timer in self._idle.values():
                timer.cancel()
            self._idle.clear()
            for worker in list(self.all.values()):
                worker.close()
            if self._control is not None:
                self._on_fork_server_lost(self._control)
            await self._reap()
            if self._copies is not None:
                await self._copies.close()
