"""The workers of a node: forked when they are needed, kept while they may be needed again, ended for certain."""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import sys
from pathlib import Path
from typing import Final

from themis_server.errors import not_ready, shutting_down
from themis_server.observability.log import get_logger
from themis_server.worker.connection import WorkerConnection
from themis_server.worker.fork_server import FORK, KILL, RECORD, STARTED, Record

FORK_SERVER: Final = "themis_server.worker"
"""The module that is run as the nursery."""

IDLE_TIMEOUT_S: Final = 30.0
_END_WAIT_S: Final = 5.0
_SETTINGS_PREFIX: Final = "THEMIS_"
"""What the environment says to a node, secrets among it, is none of a query's business."""
_ONE_THREAD: Final = {"OPENBLAS_NUM_THREADS": "1", "OMP_NUM_THREADS": "1", "MKL_NUM_THREADS": "1"}
"""Matrices would be multiplied by all cores at once: twice the work, and nothing left for others."""
_log = get_logger(__name__)


def child_environment() -> dict[str, str]:
    """Return the environment of a process that works for the node."""
    return _ONE_THREAD | {name: value for name, value in os.environ.items() if not name.startswith(_SETTINGS_PREFIX)}


class WorkerPool:
    """Belongs to the event loop."""

    def __init__(
        self,
        data: Path,
        *,
        idle_max: int,
        keep_bytes_max: int,
        idle_timeout_s: float = IDLE_TIMEOUT_S,
        fork_server: str = FORK_SERVER,
    ) -> None:
        """Prepare; nothing is started.

        Args:
            data: the data directory of the node.
            idle_max: so many are kept that have nothing to do.
            keep_bytes_max: one that holds more memory than this after its query is not kept.
            idle_timeout_s: a worker without a query ends after so many seconds.
            fork_server: the module that forks workers.
        """
        self._idle_max = idle_max
        self._keep_bytes_max = keep_bytes_max
        self._data = data
        self._idle_timeout_s = idle_timeout_s
        self._fork_server = fork_server
        self._process: subprocess.Popen[bytes] | None = None
        self._control: socket.socket | None = None
        self._starting = asyncio.Lock()
        self._closed = False
        self._last = 0
        self._idle: dict[WorkerConnection, asyncio.TimerHandle] = {}
        """Those without a query, and when they end: the one that has worked last is taken first."""
        self.all: dict[int, WorkerConnection] = {}
        """Every worker whose end was not seen, by its number."""

    async def start(self) -> None:
        """Start the nursery unless it runs, so that the first query need not wait for it."""
        async with self._starting:
            if self._control is not None or self._closed:
                return
            await self._reap()
            ours, theirs = socket.socketpair()
            with theirs:
                try:
                    self._process = await asyncio.to_thread(self._spawn, theirs)
                except BaseException:
                    ours.close()
                    raise
            ours.setblocking(False)
            self._control = ours
            asyncio.get_running_loop().add_reader(ours, self._on_readable, ours)

    async def _reap(self) -> None:
        """Wait for the end of a nursery that is not spoken to any more."""
        process, self._process = self._process, None
        if process is None:
            return
        ended = asyncio.ensure_future(asyncio.to_thread(process.wait))
        in_time, _ = await asyncio.wait([ended], timeout=_END_WAIT_S)
        if not in_time:
            process.kill()
        await ended

    def _spawn(self, control: socket.socket) -> subprocess.Popen[bytes]:
        return subprocess.Popen(
            [sys.executable, "-P", "-m", self._fork_server, str(control.fileno()), str(self._data)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            pass_fds=[control.fileno()],
            env=child_environment(),
        )

    # Taking and giving back

    async def acquire(self) -> WorkerConnection:
        """Return a worker that has nothing to do; it is the caller's until `give_back` or `end`."""
        while self._idle:
            worker, timer = self._idle.popitem()
            timer.cancel()
            if not worker.lost:
                return worker
        return await self._fork()

    async def _fork(self) -> WorkerConnection:
        await self.start()
        if self._control is None:
            raise shutting_down()
        self._last += 1
        worker = self.all[self._last] = WorkerConnection(self._last)
        ours, theirs = socket.socketpair()
        try:
            with theirs:
                socket.send_fds(self._control, [RECORD.pack(FORK, worker.number, 0)], [theirs.fileno()])
            await asyncio.get_running_loop().create_unix_connection(lambda: worker, sock=ours)
        except OSError:  # the nursery is gone, and this node learns of it now
            ours.close()
            self._on_fork_server_lost(self._control)
            raise not_ready("the process that starts workers has ended; ask again") from None
        except BaseException:
            ours.close()  # by which the worker ends
            raise
        return worker

    def release(self, worker: WorkerConnection) -> None:
        """Keep a worker for the next query, unless there are enough, or it has grown."""
        if worker.lost or len(self._idle) >= self._idle_max or worker.private_bytes > self._keep_bytes_max:
            self.kill(worker)
        else:
            self._idle[worker] = asyncio.get_running_loop().call_later(self._idle_timeout_s, self._retire, worker)

    def _retire(self, worker: WorkerConnection) -> None:
        """End a worker that nobody has needed: it keeps files open that the node may have removed long ago."""
        del self._idle[worker]
        self.kill(worker)

    def kill(self, worker: WorkerConnection) -> None:
        """End a worker, whatever it is doing."""
        if worker.number in self.all and self._control is not None:
            self._send(self._control, Record(KILL, worker.number))
        worker.close()

    # The nursery

    def _send(self, control: socket.socket, record: Record) -> None:
        try:
            control.send(RECORD.pack(*record))
        except OSError:  # it is gone, and its workers with it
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
        """Forget a nursery that is gone; the next query starts another."""
        if control is not self._control:
            return
        self._control = None
        asyncio.get_running_loop().remove_reader(control)
        control.close()
        for worker in list(self.all.values()):
            self._on_exit(worker, None)
        if not self._closed:
            _log.warning("query.nursery.lost", why="its process has ended; the next query starts another")

    async def close(self) -> None:
        """End all workers, and wait until nothing is left of them."""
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
