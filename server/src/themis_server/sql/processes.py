"""The node's side of the SQL processes."""

from __future__ import annotations

import asyncio
import itertools
import pickle
import socket
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager
from typing import Final, TypeAlias

import msgspec

from themis_server.sql.messages import (
    DESCRIPTORS_MAX,
    FRAME_BYTES_MAX,
    LENGTH,
    TABLE_REQUESTS_MAX,
    Batch,
    Configure,
    Execute,
    Failure,
    Fetch,
    FromProcess,
    NeedTables,
    Ready,
    SqlError,
    Table,
    Tables,
    ToProcess,
)
from themis_server.worker.processes.forks import Forks
from themis_server.worker.processes.launcher import ChildProcess

TableSource: TypeAlias = Callable[[NeedTables], AbstractAsyncContextManager[tuple[Sequence[Table], Mapping[str, int]]]]
"""Yields the tables among some names that the caller may read, and read-only descriptors of their files by name."""

_ENVIRONMENT: Final = {"ARROW_DEFAULT_MEMORY_POOL": "system"}
"""Arrow's own allocator reserves a gigabyte at its start, which no later limit would count."""
_RECEIVE_BYTES: Final = 1 << 18
_decoder: Final[msgspec.msgpack.Decoder[FromProcess]] = msgspec.msgpack.Decoder(FromProcess)


class SqlProcess:
    """One process, which runs one statement at a time for one caller. Event loop only.

    A call that is canceled kills it, and so does any failure that is not a statement's own.
    """

    def __init__(self, forks: Forks[SqlProcess], number: int) -> None:
        self.status: asyncio.Future[int | None] = asyncio.get_running_loop().create_future()
        self.pid = 0
        self.unconfined = "it has not started"
        """Why the kernel does not confine it; empty if it does."""
        self.is_killed = False
        self._forks, self._number = forks, number
        self._socket = forks.fork(number, self)
        self._socket.setblocking(False)
        self._received = bytearray()

    def on_started(self, pid: int) -> None:
        """Record the id of the process."""
        self.pid = pid

    async def configure(self, limits: Configure) -> None:
        """Have it confine itself. Raises `SqlError`."""
        ready = await self._guarded(self._exchange(limits))
        if not isinstance(ready, Ready):
            raise self._broken(ready.message if isinstance(ready, Failure) else "it did not start")
        self.unconfined = ready.unconfined

    async def execute(self, statement: Execute, source: TableSource) -> Batch:
        """Start a statement, and return its first rows. Raises `SqlError`, and what `source` raises."""
        return self._batch(await self._guarded(self._execute(statement, source)))

    async def fetch(self, rows_max: int) -> Batch:
        """Return the next rows. Raises `SqlError`."""
        return self._batch(await self._guarded(self._exchange(Fetch(rows_max))))

    def kill(self) -> None:
        """End it, whatever it is doing. Cancel a running call first."""
        if not self.is_killed:
            self.is_killed = True
            self._forks.kill(self._number)
            self._socket.close()

    async def _execute(self, statement: Execute, source: TableSource) -> FromProcess:
        reply = await self._exchange(statement)
        for _ in range(TABLE_REQUESTS_MAX):
            if not isinstance(reply, NeedTables):
                break
            async with source(reply) as (tables, files):
                descriptors = list(files.values())
                for start in range(0, len(descriptors), DESCRIPTORS_MAX):
                    socket.send_fds(self._socket, [LENGTH.pack(0)], descriptors[start : start + DESCRIPTORS_MAX])
            reply = await self._exchange(Tables(tuple(tables), tuple(files)))
        return reply

    async def _guarded(self, exchange: Awaitable[FromProcess]) -> FromProcess:
        try:
            return await exchange
        except (ConnectionError, msgspec.DecodeError) as error:
            raise self._broken(str(error)) from error
        except BaseException:
            self.kill()
            raise

    async def _exchange(self, message: ToProcess) -> FromProcess:
        data = pickle.dumps(message)
        await asyncio.get_running_loop().sock_sendall(self._socket, LENGTH.pack(len(data)) + data)
        (length,) = LENGTH.unpack(await self._take(LENGTH.size))
        if length > FRAME_BYTES_MAX:
            raise ConnectionError(f"it sent a message of {length} bytes")
        return _decoder.decode(await self._take(length))

    async def _take(self, count: int) -> bytearray:
        while len(self._received) < count:
            if not (data := await asyncio.get_running_loop().sock_recv(self._socket, _RECEIVE_BYTES)):
                raise ConnectionError("it has exited")
            self._received += data
        taken = self._received[:count]
        del self._received[:count]
        return taken

    def _batch(self, reply: FromProcess) -> Batch:
        if isinstance(reply, Batch):
            return reply
        if not isinstance(reply, Failure):
            raise self._broken("it answered out of turn")
        if reply.cause in ("memory", "internal"):  # either may have left DuckDB unusable
            self.kill()
        raise SqlError(reply.cause, reply.message, reply.position, reply.sqlstate)

    def _broken(self, why: str) -> SqlError:
        self.kill()
        return SqlError("internal", f"the process that runs the statement has failed: {why}")


class SqlProcesses:
    """Forks SQL processes from a fork server of their own, which has never held a key or a document."""

    def __init__(self) -> None:
        self._forks: Forks[SqlProcess] = Forks(
            lambda: ChildProcess("themis_server.sql.engine", environment=_ENVIRONMENT, is_trusted=False)
        )
        self._numbers = itertools.count(1)

    async def open(self, limits: Configure) -> SqlProcess:
        """Return a new process, which the caller kills in the end. Raises `SqlError`."""
        await self._forks.start()
        process = SqlProcess(self._forks, next(self._numbers))
        await process.configure(limits)
        return process

    async def close(self) -> None:
        """End all processes and the fork server."""
        await self._forks.close()
