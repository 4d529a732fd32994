"""The node's connection to one worker: sends commands and serves the worker's data requests."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Collection, Mapping
from typing import Final, TypeAlias, cast

from themis_server.observability.log import get_logger
from themis_server.portability import memory_of
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.protocol.memory_messages import MemoryRequest, UnmapFiles
from themis_server.worker.protocol.messages import (
    LENGTH_BYTES,
    CloseQuery,
    Command,
    DescribeLanguage,
    ErrorReply,
    FromWorker,
    LogWarning,
    NextBatch,
    Outcome,
    Reply,
    Request,
    RequestFailure,
    RunQuery,
    ToWorker,
    UseDataKeys,
    VerifyIndex,
    WriteSegment,
    decode_from_worker,
    encode_frame,
    make_reply,
)

RequestHandler: TypeAlias = Callable[[Request], Awaitable[Reply | ErrorReply]]
"""Serves one data request; never raises."""

_log = get_logger(__name__).limited()
_STATUS_WAIT_S: Final = 1.0
"""How long to wait for the fork server to report a worker's exit status."""


class WorkerLost(Exception):
    """The worker exited before it responded.

    `status` is the exit code, or the negated signal number; None if unknown.
    """

    def __init__(self, status: int | None) -> None:
        super().__init__(f"the worker exited with status {status}")
        self.status = status


class WorkerConnection(asyncio.Protocol):
    """The node's end of the socket to one worker. Event loop only."""

    def __init__(self, number: int, copies: DecryptedCopies | None, on_damage: Callable[[str], None]) -> None:
        """`copies` are those of an encrypted node."""
        self.number = number
        self._copies = copies
        self._on_damage = on_damage
        self.is_idle = False
        """Whether it waits in the pool."""
        self.pid = 0
        """0 until the process has started."""
        self._initial_bytes = 0
        self.private_bytes = 0
        """The worker's memory growth since it started, as of its last response."""
        self.lost = False
        self._data_keys: Mapping[int, bytes] = {}
        self.status: asyncio.Future[int | None] = asyncio.get_running_loop().create_future()
        """The exit status of the process."""
        self._transport: asyncio.Transport | None = None
        self._received = bytearray()
        self._serve: RequestHandler | None = None
        self._requests: deque[tuple[RequestHandler, Request]] = deque()
        self._serving: asyncio.Task[None] | None = None
        self._outcomes: deque[Outcome] = deque()
        self._outcome: asyncio.Future[None] | None = None
        """Set while a caller waits for the next outcome."""

    def on_started(self, pid: int) -> None:
        """Record the id and the initial memory of the process."""
        self.pid, self._initial_bytes = pid, memory_of(pid).anonymous

    def memory_bytes(self) -> int:
        """Return the worker's memory growth since it started."""
        if self._outcome is None:
            return self.private_bytes
        return max(memory_of(self.pid).anonymous - self._initial_bytes, 0) if self.pid else 0

    # Commands

    def use_data_keys(self, keys: Mapping[int, bytes]) -> None:
        """Send the data keys to an idle worker, unless it has them."""
        if keys != self._data_keys:
            self._data_keys = keys
            self._send(UseDataKeys(dict(keys)))

    def unmap(self, paths: Collection[str]) -> None:
        """Have a worker that runs no command unmap the decrypted copies of some files."""
        self._send(UnmapFiles(list(paths)))

    async def run_query(self, command: RunQuery, serve: RequestHandler) -> Outcome:
        """Start a query; return its first batch or its failure. Raises `WorkerLost`."""
        self._serve = serve
        return await self._execute(command)

    async def next_batch(self, rows_max: int) -> Outcome:
        """Continue the query; returns like `run_query`."""
        return await self._execute(NextBatch(rows_max))

    async def lookahead(self) -> Outcome:
        """Wait for the `Lookahead` that follows a batch whose `more` is None, or for a failure."""
        return await self._next_outcome()

    async def describe(self) -> Outcome:
        """Request the description of the query language; raises `WorkerLost`."""
        return await self._execute(DescribeLanguage())

    async def verify(self, command: VerifyIndex, serve: RequestHandler) -> Outcome:
        """Verify an index against its documents; raises `WorkerLost`."""
        self._serve = serve
        return await self._execute(command)

    async def write_segment(self, command: WriteSegment, serve: RequestHandler) -> Outcome:
        """Write a segment of a search index; raises `WorkerLost`."""
        self._serve = serve
        return await self._execute(command)

    def close_query(self) -> None:
        """Discard the rest of the result. The worker must not be computing rows."""
        self._send(CloseQuery())

    async def _execute(self, command: Command) -> Outcome:
        self._send(command)
        return await self._next_outcome()

    async def _next_outcome(self) -> Outcome:
        assert self._outcome is None, "a worker runs one command at a time"
        while not self._outcomes:
            if self.lost:
                raise WorkerLost(await self._exit_status())
            self._outcome = asyncio.get_running_loop().create_future()
            try:
                await self._outcome
            finally:
                self._outcome = None
        return self._outcomes.popleft()

    async def _exit_status(self) -> int | None:
        await asyncio.wait([self.status], timeout=_STATUS_WAIT_S)
        return self.status.result() if self.status.done() else None

    def _send(self, message: ToWorker) -> None:
        if self._transport is not None:
            self._transport.write(encode_frame(message))

    # asyncio.Protocol

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Store the transport."""
        self._transport = cast(asyncio.Transport, transport)  # uvloop's transports do not inherit from asyncio's

    def connection_lost(self, exc: Exception | None) -> None:
        """Mark the worker as lost and wake the waiting caller."""
        self._transport, self.lost = None, True
        self._requests.clear()
        if self._copies is not None:
            self._copies.on_exit(self)
        self._wake()

    def data_received(self, data: bytes) -> None:
        """Dispatch every complete message."""
        received = self._received
        received += data
        at = 0
        while len(received) - at >= LENGTH_BYTES:
            end = at + LENGTH_BYTES + int.from_bytes(received[at : at + LENGTH_BYTES])
            if len(received) < end:
                break
            with memoryview(received) as view, view[at + LENGTH_BYTES : end] as body:
                self._dispatch(decode_from_worker(body))
            at = end
        if at:
            del received[:at]

    def _dispatch(self, message: FromWorker) -> None:
        if isinstance(message, LogWarning):
            _log.warning("query.files.unread", why=message.detail)
            return
        if isinstance(message, RequestFailure) and message.damage:
            self._on_damage(message.damage)
        if not isinstance(message, Request):
            self._outcomes.append(message)
            self._wake()
            return
        assert self._serve is not None, "a worker sends requests only during a query"
        self._requests.append((self._serve_memory if isinstance(message, MemoryRequest) else self._serve, message))
        if self._serving is None:
            self._serving = asyncio.create_task(self._serve_all(), name=f"query-data-{self.number}")

    async def _serve_memory(self, request: Request) -> Reply:
        assert self._copies is not None, "only the workers of an encrypted node ask"
        assert isinstance(request, MemoryRequest)
        return make_reply(request.number, await self._copies.serve(request, self))

    def _wake(self) -> None:
        if self._outcome is not None and not self._outcome.done():
            self._outcome.set_result(None)

    async def _serve_all(self) -> None:
        """Serve requests in order, yielding to the event loop after each."""
        try:
            while self._requests:
                serve, request = self._requests.popleft()
                self._send(await serve(request))
                await asyncio.sleep(0)
        finally:
            self._serving = None

    def close(self) -> None:
        """Close the socket; an idle worker then exits."""
        if self._transport is not None:
            self._transport.abort()
