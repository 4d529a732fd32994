"""A node's bulk workers: low-priority processes that are started on demand, and reused while idle.

They are apart from the query workers, so that neither kind of work waits for a slot of the other, and because a node
needs them for snapshots before it serves queries. The node's threads wait for them without the GIL.
"""

from __future__ import annotations

import asyncio
import os
import pickle
import shutil
import socket
import struct
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import count
from typing import Final, Generic, TypeVar, cast

from themis_server.storage.errors import CorruptionError, ViewLost
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.runs.workspace import LocalWorkspace, Workspace
from themis_server.worker.bulk import process as bulk_process
from themis_server.worker.bulk.pinned_view import WorkerView
from themis_server.worker.bulk.process import Setup, WorkerWorkspace, outcome_of, receive, result_of, send
from themis_server.worker.bulk.tasks import SMALL_BYTES, Session, WorkerLost
from themis_server.worker.pool import IDLE_TIMEOUT_S
from themis_server.worker.processes.launcher import ChildProcess

T = TypeVar("T")
R = TypeVar("R")

TASKS_MAX: Final = min(max((os.cpu_count() or 1) // 2, 2), 8)
"""Further tasks wait, which leaves cores for requests and queries."""
_REPLAYED_BYTES_MAX: Final = 16 << 20
"""Each view replays the write-ahead log into its own memory, so a longer one is flushed first."""
_POLL_S: Final = 0.1
_CALL_TIMEOUT_S: Final = 300.0
"""A call has a bounded input, and takes seconds."""
_TIMEVAL: Final = struct.Struct("ll")


@dataclass
class _CallTimeout:
    """How long the workers of a pool may be silent. It doubles after each expiry, so that a slow task still ends."""

    seconds: float


class _Worker:
    """The node's end of one process."""

    def __init__(self, state: RocksEngine, timeout: _CallTimeout) -> None:
        self._state = state
        self._timeout = timeout
        self._timeout_s = 0.0
        self._calling = threading.Lock()
        self.keys = _data_keys(state)
        self.lane: str | None = None
        self.users = 0
        self.is_retired = False
        self.idle_timer: threading.Timer | None = None
        child = ChildProcess(bulk_process.__name__, logs=self.keys is None)  # a panic may quote a document
        self.process, self._socket = child.process, child.socket
        try:
            self._socket.setblocking(True)
            send(self._socket, pickle.dumps(Setup(state.path, state.loads_path, state.run_files.path, self.keys)))
        except OSError:
            self.end()
            raise

    @property
    def is_usable(self) -> bool:
        return not self.is_retired and self.keys == _data_keys(self._state) and self.process.poll() is None

    def call(self, function: Callable[[WorkerWorkspace], T]) -> T:
        request = pickle.dumps(function)
        with self._calling:
            try:
                if self._timeout_s != self._timeout.seconds:
                    self._set_timeout(self._timeout.seconds)
                send(self._socket, request)
                while isinstance(outcome := pickle.loads(receive(self._socket)), str):
                    send(self._socket, outcome_of(partial(self._answer, outcome)))
            except BlockingIOError:
                self.is_retired = True
                self.process.kill()
                self._socket.close()  # the next call of a session must not take a late answer for its own
                self._timeout.seconds = max(self._timeout.seconds, 2 * self._timeout_s)
                raise WorkerLost(f"a bulk worker did not respond for {self._timeout_s:g} s, and was killed") from None
            except OSError:
                self.process.kill()
                raise WorkerLost(f"a bulk worker exited with status {self.process.wait()}") from None
        if isinstance(outcome[1], CorruptionError):
            self._state.damage.report(str(outcome[1]))
        elif outcome[1] is not None and self.keys != _data_keys(self._state):
            raise WorkerLost("a bulk worker failed during a key rotation, without the new key") from outcome[1]
        return cast(T, result_of(outcome))

    def _set_timeout(self, timeout_s: float) -> None:
        """Python's own timeout would make the socket non-blocking, and take the GIL for each piece of a message."""
        self._timeout_s = timeout_s
        for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
            self._socket.setsockopt(socket.SOL_SOCKET, option, _TIMEVAL.pack(*divmod(round(timeout_s * 1e6), 10**6)))

    def _answer(self, question: str) -> int:
        if question == "table_bytes":
            return self._state.table_bytes()
        if self._state.is_lost:
            raise ViewLost("the node's state is being rebuilt")
        if _REPLAYED_BYTES_MAX < self._state.unflushed_bytes < shutil.disk_usage(self._state.path).free // 4:
            self._state.flush()
        return self._state.sequence_number()

    def end(self) -> None:
        if self.idle_timer is not None:
            self.idle_timer.cancel()
        self.process.kill()
        self.process.wait()
        with self._calling:
            self._socket.close()
        self._state.run_files.remove_temporary(self.process.pid)


def _data_keys(state: RocksEngine) -> dict[int, bytes] | None:
    return None if state.binding.keys is None else dict(state.binding.keys.by_number)


class _WorkerSession(Generic[T]):
    def __init__(self, worker: _Worker, number: int, release: Callable[[_Worker], None], closer: Executor) -> None:
        self._worker = worker
        self._number = number
        self._release = release
        self._closer = closer
        self._calling = threading.Lock()
        self._closed = threading.Lock()
        """Acquired once, by the first to close."""

    def call(self, method: Callable[[T], R]) -> R:
        with self._calling:
            if self._closed.locked():
                raise ViewLost("the session was closed")
            return cast(R, self._worker.call(partial(bulk_process.call_session, self._number, method)))

    def close(self) -> None:
        if self._closed.acquire(blocking=False):
            with suppress(RuntimeError):  # the pool is closed, and has ended the worker
                self._closer.submit(self._drop)

    def _drop(self) -> None:
        with self._calling, suppress(WorkerLost):  # the object has gone with it
            self._worker.call(partial(bulk_process.close_session, self._number))
        self._release(self._worker)


@dataclass
class _Attempt:
    worker: _Worker | None = None
    is_canceled: bool = False


class BulkPool:
    """`BulkTasks` in worker processes. Any thread."""

    def __init__(
        self, state: RocksEngine, idle_timeout_s: float = IDLE_TIMEOUT_S, call_timeout_s: float = _CALL_TIMEOUT_S
    ) -> None:
        self._call_timeout = _CallTimeout(call_timeout_s)
        self._state = state
        self._idle_timeout_s = idle_timeout_s
        self._lock = threading.Lock()
        self._workers: list[_Worker] = []
        self._is_closed = False
        self._sessions = count()
        self._waiters = ThreadPoolExecutor(TASKS_MAX, "bulk-task")
        self._small_tasks = ThreadPoolExecutor(1, "bulk-small")
        self._closer = ThreadPoolExecutor(1, "bulk-close")

    @property
    def pids(self) -> list[int]:
        """The process ids of the workers."""
        return [worker.process.pid for worker in self._workers]

    async def run(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> T:
        """Return the result of a task. A cancellation kills its worker."""
        attempt = _Attempt()
        submitted = self._submit(task, size_bytes, attempt)
        future = asyncio.wrap_future(submitted)
        try:
            return await asyncio.shield(future)
        except asyncio.CancelledError:
            submitted.cancel()
            self._cancel(attempt)
            while not future.done():
                with suppress(asyncio.CancelledError):  # the first one is still propagating
                    await asyncio.wait([future])
            if not future.cancelled():
                future.exception()  # expected, so asyncio need not log it
            raise

    def _cancel(self, attempt: _Attempt) -> None:
        with self._lock:
            attempt.is_canceled = True
            if attempt.worker is not None:
                attempt.worker.is_retired = True
                attempt.worker.process.kill()

    def submit(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> Future[T]:
        """Start a task."""
        return self._submit(task, size_bytes, _Attempt())

    def _submit(self, task: Callable[[Workspace], T], size_bytes: int | None, attempt: _Attempt) -> Future[T]:
        self._check_open()
        if size_bytes is not None and size_bytes <= SMALL_BYTES:
            return self._small_tasks.submit(task, LocalWorkspace(self._state))
        return self._waiters.submit(self._run, task, attempt)

    def _run(self, task: Callable[[Workspace], T], attempt: _Attempt) -> T:
        worker = attempt.worker = self._acquire(None)
        try:
            if attempt.is_canceled:
                raise WorkerLost("the task was canceled")
            return worker.call(task)
        finally:
            with self._lock:
                attempt.worker = None
            self._release(worker)

    def open(self, lane: str, create: Callable[[Workspace], T]) -> Session[T]:
        """Create an object in the worker of a lane."""
        worker, number = self._acquire(lane), next(self._sessions)
        try:
            worker.call(partial(bulk_process.open_session, number, create))
        except BaseException:
            self._release(worker)
            raise
        return _WorkerSession(worker, number, self._release, self._closer)

    def pin(self, lane: str, ranges: Sequence[tuple[bytes, bytes]]) -> WorkerView:
        """Pin the present state of some sorted ranges, at once."""
        return WorkerView(self._state, ranges, self, lane)

    def _check_open(self) -> None:
        if self._is_closed:
            raise WorkerLost("the node is stopping")

    def _acquire(self, lane: str | None) -> _Worker:
        with self._lock:
            self._check_open()
            usable = [one for one in self._workers if one.is_usable]
            shared = [one for one in usable if lane is not None and one.lane == lane]
            worker = (shared or [one for one in usable if not one.users] or [self._start()])[0]
            worker.lane = lane
            worker.users += 1
            if worker.idle_timer is not None:
                worker.idle_timer.cancel()
            return worker

    def _start(self) -> _Worker:
        try:
            self._workers.append(_Worker(self._state, self._call_timeout))
        except OSError as error:
            raise WorkerLost(f"the node cannot start a bulk worker: {error}") from error
        return self._workers[-1]

    def _release(self, worker: _Worker) -> None:
        with self._lock:
            worker.users -= 1
            if not worker.users and worker.is_usable:
                worker.idle_timer = threading.Timer(self._idle_timeout_s, self._end_if_idle, [worker])
                worker.idle_timer.daemon = True
                worker.idle_timer.start()
                return
        self._end_if_idle(worker)

    def _end_if_idle(self, worker: _Worker) -> None:
        with self._lock:
            if worker.users or worker not in self._workers:
                return
            self._workers.remove(worker)
        worker.end()

    def _retire_all(self) -> list[_Worker]:
        with self._lock:
            for worker in self._workers:
                worker.is_retired = True
            return list(self._workers)

    async def replace_workers(self) -> None:
        """Return when all present workers have finished their work and exited."""
        for worker in self._retire_all():
            await asyncio.to_thread(self._end_if_idle, worker)
            while worker.process.poll() is None:
                await asyncio.sleep(_POLL_S)

    def close(self) -> None:
        """Kill the workers, and wait for the tasks on threads. Call before closing the engine. Idempotent."""
        self._is_closed = True
        for worker in self._retire_all():
            worker.end()
        for threads in (self._waiters, self._small_tasks, self._closer):
            threads.shutdown(cancel_futures=True)
