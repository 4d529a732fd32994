"""Sends concurrent calls for one node in one HTTP request (see `multiplex`), without a timer.

Sequential calls go at once and alone. A concurrent one first lets the tasks or threads run
that are ready, and goes with their calls.
"""

from __future__ import annotations

import asyncio
import os
import threading
import time
from collections import defaultdict
from functools import partial
from queue import Empty, SimpleQueue

from themis._base.cancellation import CancellationToken
from themis.transport.message import FailureKind, Request, Response, TransportFailure
from themis.transport.multiplex import Batch, NodeQueue, Outcome, Part, may_share
from themis.transport.sockets import SocketTransport
from themis.transport.streams import StreamTransport
from themis.transport.tls import TlsOptions
from themis.transport.workers import WorkerPool

__all__ = ["CoalescingSocketTransport", "CoalescingStreamTransport"]


class CoalescingSocketTransport(SocketTransport):
    """The `Transport` of `ThemisClient`. A worker thread runs each batch, so that any caller can leave early.

    At most `pool_size` calls are in shared requests to a node. Further ones wait for connections of their own.
    """

    def __init__(self, *, tls: TlsOptions | None, pool_size: int, connect_timeout_s: float) -> None:
        super().__init__(tls=tls, pool_size=pool_size, connect_timeout_s=connect_timeout_s)
        self._sharing_max = pool_size
        self._reset()

    def _reset(self) -> None:
        self._queues_lock = threading.RLock()
        self._queues: dict[str, NodeQueue] = {}
        self._workers = WorkerPool("themis-multiplex")
        self._queues_pid = os.getpid()

    def send(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        if self._queues_pid != os.getpid():  # a forked child lacks the threads that would send what is queued
            self._reset()
        queue = _queue_of(self._queues, request)
        if not may_share(request):
            return queue.observe(super().send(request, timeout))
        with self._queues_lock:
            queue.in_flight += 1
        try:
            if queue.expects_company:
                deadline = time.monotonic() + timeout
                if (response := self._send_shared(queue, request, timeout)) is not None:
                    return response
                timeout = _time_left(deadline)
            return queue.observe(super().send(request, timeout))
        finally:
            with self._queues_lock:
                queue.in_flight -= 1

    def close(self) -> None:
        """Close the connections, and end the idle workers."""
        self._workers.close()
        super().close()

    def _send_shared(self, queue: NodeQueue, request: Request, timeout: float) -> Response | None:
        outcomes: SimpleQueue[Outcome] = SimpleQueue()
        part, is_first = None, False
        try:
            try:
                with self._queues_lock:
                    if queue.sharing >= self._sharing_max:
                        return None
                    is_first = not queue.batches
                    part = queue.add(request, timeout, outcomes.put)
                    queue.sharing += part is not None
                if part is None:
                    return None
                if is_first:
                    time.sleep(0)  # hands the interpreter to the threads that are ready
            finally:
                if is_first:  # after KeyboardInterrupt too, since others rely on it
                    self._flush(queue)
            try:
                return _result(outcomes.get(timeout=timeout))
            except Empty:
                part.batch.withdraw(part)
                raise part.timeout() from None
        finally:
            if part is not None:
                part.batch.withdraw(part)
                with self._queues_lock:
                    queue.sharing -= 1

    def _flush(self, queue: NodeQueue) -> None:
        with self._queues_lock:
            batches = queue.take()
        for batch in batches:
            try:
                self._workers.submit(partial(self._exchange, batch))
            except RuntimeError:  # the interpreter is shutting down, or has too many threads
                batch.settle_rest(None)

    def _exchange(self, batch: Batch) -> None:
        cancellation = CancellationToken()
        batch.abort = cancellation.cancel
        try:
            batch.finish(self.send_batch(batch, cancellation))
        except Exception as error:
            batch.settle_rest(error)


class CoalescingStreamTransport(StreamTransport):
    """The `AsyncTransport` of `AsyncThemisClient`.

    Tasks are cheap, so at most `pool_size` calls are in shared requests to a node: a burst must not flood it.
    """

    def __init__(self, *, tls: TlsOptions | None, pool_size: int, connect_timeout_s: float) -> None:
        super().__init__(tls=tls, pool_size=pool_size, connect_timeout_s=connect_timeout_s)
        self._queues_loop: asyncio.AbstractEventLoop | None = None
        self._queues: dict[str, NodeQueue] = {}
        self._exchanges: dict[asyncio.Task[Response], Batch] = {}
        self._slots: defaultdict[NodeQueue, asyncio.Semaphore] = defaultdict(lambda: asyncio.Semaphore(pool_size))

    async def asend(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        loop = asyncio.get_running_loop()
        if loop is not self._queues_loop:
            self._queues_loop, self._queues, self._exchanges = loop, {}, {}
            self._slots.clear()
        queue = _queue_of(self._queues, request)
        if not may_share(request):
            return queue.observe(await super().asend(request, timeout))
        queue.in_flight += 1
        try:
            if not queue.expects_company:
                return queue.observe(await super().asend(request, timeout))
            deadline, slots = time.monotonic() + timeout, self._slots[queue]
            await (_acquire_within(slots, timeout) if slots.locked() else slots.acquire())
            try:
                shared = await self._send_shared(queue, request, _time_left(deadline), loop)
                return shared or queue.observe(await super().asend(request, _time_left(deadline)))
            finally:
                slots.release()
        finally:
            queue.in_flight -= 1

    async def aclose(self) -> None:
        """Close idle connections now, and those in use when they are released."""
        try:
            if self._queues_loop is asyncio.get_running_loop():
                for queue in self._queues.values():
                    self._flush(queue)
                for task, batch in self._exchanges.items():
                    if not batch.waiting:
                        task.cancel()
                await asyncio.sleep(0)  # calls that began before take their connections
        finally:
            await super().aclose()

    async def _send_shared(
        self, queue: NodeQueue, request: Request, timeout: float, loop: asyncio.AbstractEventLoop
    ) -> Response | None:
        waiter: asyncio.Future[Outcome] = loop.create_future()
        is_first = not queue.batches
        part = queue.add(request, timeout, lambda outcome: None if waiter.done() else waiter.set_result(outcome))
        if part is None:
            return None
        if is_first:
            loop.call_soon(self._flush, queue)
        timer = loop.call_later(timeout, _expire, part)
        try:
            return _result(await waiter)
        except asyncio.CancelledError:
            part.batch.withdraw(part)
            raise
        finally:
            timer.cancel()

    def _flush(self, queue: NodeQueue) -> None:
        for batch in queue.take():
            task = asyncio.create_task(self.asend_batch(batch))
            self._exchanges[task], batch.abort = batch, task.cancel
            task.add_done_callback(self._on_exchanged)

    def _on_exchanged(self, task: asyncio.Task[Response]) -> None:
        if (batch := self._exchanges.pop(task, None)) is None:
            return  # it belongs to an earlier event loop
        try:
            batch.finish(task.result())
        except asyncio.CancelledError:
            batch.settle_rest(TransportFailure(FailureKind.LOST, "the shared request was cancelled", sent=True))
        except Exception as error:
            batch.settle_rest(error)


def _queue_of(queues: dict[str, NodeQueue], request: Request) -> NodeQueue:
    return queues.get(request.endpoint.url) or queues.setdefault(request.endpoint.url, NodeQueue(request.endpoint))


async def _acquire_within(slots: asyncio.Semaphore, timeout: float) -> None:
    try:
        async with asyncio.timeout(timeout):
            await slots.acquire()
    except TimeoutError:
        raise TransportFailure(FailureKind.TIMEOUT, "timed out waiting for a free connection", sent=False) from None


def _expire(part: Part) -> None:
    part.batch.withdraw(part)
    part.settle(part.timeout())


def _result(outcome: Outcome) -> Response | None:
    if isinstance(outcome, Exception):
        raise outcome
    return outcome


def _time_left(deadline: float) -> float:
    left = deadline - time.monotonic()
    if left <= 0:
        raise TransportFailure(FailureKind.TIMEOUT, "timed out before the request was sent", sent=False)
    return left
