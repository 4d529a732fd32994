"""The node's side of a fork server."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable
from typing import Final, Generic, Protocol, TypeVar

from themis_server.errors import not_ready, shutting_down
from themis_server.observability.log import get_logger
from themis_server.worker.processes.fork_server import FORK, KILL, RECORD, STARTED, Record
from themis_server.worker.processes.launcher import ChildProcess

_END_WAIT_S: Final = 5.0
_log = get_logger(__name__)


class Forked(Protocol):
    """Who is told about one process."""

    status: asyncio.Future[int | None]
    """Gets the exit code, or the negated signal number; None if the fork server has exited."""

    def on_started(self, pid: int) -> None:
        """Record the id of the process."""


_Forked = TypeVar("_Forked", bound=Forked)


class Forks(Generic[_Forked]):
    """Starts a fork server on demand, and has it fork and kill processes. Event loop only."""

    def __init__(self, spawn: Callable[[], ChildProcess]) -> None:
        """`spawn` starts the fork server; it runs in a thread."""
        self._spawn = spawn
        self._server: ChildProcess | None = None
        self._control: socket.socket | None = None
        self._starting = asyncio.Lock()
        self._is_closed = False
        self.running: dict[int, _Forked] = {}
        """Every process that has not been seen to exit, by number."""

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
            if self._control is not None or self._is_closed:
                return
            await self._reap()
            self._server = await asyncio.to_thread(self._spawn)
            self._control = control = self._server.socket
            control.setblocking(False)
            asyncio.get_running_loop().add_reader(control, self._on_readable, control)

    async def _reap(self) -> None:
        """Wait for a disconnected fork server to exit, and kill it if it does not."""
        child, self._server = self._server, None
        if child is not None:
            try:
                async with asyncio.timeout(_END_WAIT_S):
                    await child.wait()
            except TimeoutError:
                await child.end()

    def fork(self, number: int, forked: _Forked) -> socket.socket:
        """Fork a process under a new number, after `start`; return its socket. Closing that makes it exit."""
        if (control := self._control) is None:
            raise shutting_down()
        self.running[number] = forked
        ours, theirs = socket.socketpair()
        try:
            with theirs:
                socket.send_fds(control, [RECORD.pack(FORK, number, 0)], [theirs.fileno()])
        except OSError:
            ours.close()
            self._on_lost(control)
            raise not_ready("the process that starts query workers has exited; retry the query") from None
        return ours

    def kill(self, number: int) -> None:
        """Kill a process, whatever it is doing."""
        if number in self.running and (control := self._control) is not None:
            try:
                control.send(RECORD.pack(KILL, number, 0))
            except OSError:  # it has exited, and its children with it
                self._on_lost(control)

    def _on_readable(self, control: socket.socket) -> None:
        try:
            data = control.recv(RECORD.size * 256)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if not data:
            self._on_lost(control)
            return
        for at in range(0, len(data), RECORD.size):
            record = Record(*RECORD.unpack_from(data, at))
            if record.kind == STARTED:
                self.running[record.worker].on_started(record.value)
            else:
                self._on_exit(record.worker, record.value)

    def _on_exit(self, number: int, status: int | None) -> None:
        if not (future := self.running.pop(number).status).done():
            future.set_result(status)

    def _on_lost(self, control: socket.socket) -> None:
        """Forget a fork server that has exited; the next `start` replaces it."""
        if control is not self._control:
            return
        self._control = None
        asyncio.get_running_loop().remove_reader(control)
        control.close()
        for number in list(self.running):
            self._on_exit(number, None)
        if not self._is_closed:
            _log.warning("query.fork_server.lost", why="the fork server has exited; the next query starts a new one")

    async def close(self) -> None:
        """Stop the fork server and its children, and wait for it to exit."""
        self._is_closed = True
        async with self._starting:
            if self._control is not None:
                self._on_lost(self._control)
            await self._reap()
