"""A worker as its node sees it: given orders, and answered what its query asks of the data."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from typing import Final, TypeAlias, cast

from themis_server.observability.log import get_logger
from themis_server.worker import memory
from themis_server.worker.messages import (
    LENGTH_BYTES,
    CloseQuery,
    DescribeLanguage,
    ErrorReply,
    FromWorker,
    LogWarning,
    NextBatch,
    Outcome,
    Reply,
    Request,
    RunQuery,
    ToWorker,
    VerifyIndex,
    decode_from_worker,
    encode_frame,
)

RequestHandler: TypeAlias = Callable[[Request], Awaitable[Reply | ErrorReply]]
"""Carries out what a query asks of the data; never raises."""

_log = get_logger(__name__).limited()
_STATUS_WAIT_S: Final = 1.0
"""How long the nursery may take to say how a worker ended."""


class WorkerLost(Exception):
    """The worker has ended before it answered.

    `status` is how: an exit code, or the number of a signal below zero; None if nobody can say.
    """

    def __init__(self, status: int | None) -> None:
        super().__init__(f"the worker has ended: {status}")
        self.status = status


class WorkerConnection(asyncio.Protocol):
    """The node's end of the socket to one worker. Belongs to the event loop."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.pid = 0
        """Its process; 0 until that is born."""
        self._initial_bytes = 0
        self.private_bytes = 0
        """What it held of memory when it answered last, beyond what it was born with."""
        self.lost = False
        self.status: asyncio.Future[int | None] = asyncio.get_running_loop().create_future()
        """How the process ended."""
        self._transport: asyncio.Transport | None = None
        self._received = bytearray()
        self._serve: RequestHandler | None = None
        self._requests: deque[tuple[RequestHandler, Request]] = deque()
        self._serving: asyncio.Task[None] | None = None
        self._outcomes: deque[Outcome] = deque()
        self._outcome: asyncio.Future[None] | None = None
        """Somebody waits for the next outcome."""

    def on_started(self, pid: int) -> None:
        """Take note of its process, which has just begun."""
        self.pid, self._initial_bytes = pid, memory.usage_of(pid).anonymous

    def memory_bytes(self) -> int:
        """Return what it has of memory now, beyond what it was born with."""
        if self._outcome is None:
            return self.private_bytes
        return max(memory.usage_of(self.pid).anonymous - self._initial_bytes, 0) if self.pid else 0

    # Orders

    async def run_query(self, order: RunQuery, serve: RequestHandler) -> Outcome:
        """Have a query begun; return its first rows, or why there are none. Raises `WorkerLost`."""
        self._serve = serve
        return await self._execute(order)

    async def next_batch(self, rows_max: int) -> Outcome:
        """Have the query go on; return as `begin`."""
        return await self._execute(NextBatch(rows_max))

    async def lookahead(self) -> Outcome:
        """Return whether there are more rows, after an answer that has left it open; return as `begin`."""
        return await self._next_outcome()

    async def describe(self) -> Outcome:
        """Ask which words the language has; raises `WorkerLost`."""
        return await self._execute(DescribeLanguage())

    async def verify(self, order: VerifyIndex, serve: RequestHandler) -> Outcome:
        """Have an index compared with its documents; raises `WorkerLost`."""
        self._serve = serve
        return await self._execute(order)

    def close_query(self) -> None:
        """Tell it that nobody wants more of its rows. It must not be computing any."""
        self._send(CloseQuery())

    async def _execute(self, order: RunQuery | NextBatch | DescribeLanguage | VerifyIndex) -> Outcome:
        self._send(order)
        return await self._next_outcome()

    async def _next_outcome(self) -> Outcome:
        assert self._outcome is None, "a worker does one thing at a time"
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

    # What the transport tells

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Take the transport."""
        self._transport = cast(asyncio.Transport, transport)  # uvloop's do not inherit from asyncio's

    def connection_lost(self, exc: Exception | None) -> None:
        """Tell whoever waits that nothing comes any more."""
        self._transport, self.lost = None, True
        self._requests.clear()
        self._wake()

    def data_received(self, data: bytes) -> None:
        """Take messages as they are complete."""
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
        if not isinstance(message, Request):
            self._outcomes.append(message)
            self._wake()
            return
        assert self._serve is not None, "a worker asks only while it has a query"
        self._requests.append((self._serve, message))
        if self._serving is None:
            self._serving = asyncio.create_task(self._serve_all(), name=f"query-data-{self.number}")

    def _wake(self) -> None:
        if self._outcome is not None and not self._outcome.done():
            self._outcome.set_result(None)

    async def _serve_all(self) -> None:
        """Answer requests one after the other; others get their turn in between."""
        try:
            while self._requests:
                serve, request = self._requests.popleft()
                self._send(await serve(request))
                await asyncio.sleep(0)
        finally:
            self._serving = None

    def close(self) -> None:
        """Hang up: a worker that waits for orders ends by it."""
        if self._transport is not None:
            self._transport.abort()
