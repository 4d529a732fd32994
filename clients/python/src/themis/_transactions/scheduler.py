"""Orders the calls of a transaction, and finds those of an async one that nobody has awaited."""

from __future__ import annotations

import asyncio
import inspect
import threading
from collections.abc import Callable, Coroutine, Iterable
from functools import wraps
from typing import Any, TypeVar, cast

from themis._core.flow import AsyncRunner, Flow, Runner
from themis._transactions.attempt import STILL_RUNNING, Attempt
from themis.errors import ConfigurationError

__all__ = ["AsyncCallScheduler", "CallScheduler"]

_T = TypeVar("_T")


class CallScheduler:
    """Runs one call at a time. A blocking call has ended when it returns, so there is nothing to track."""

    def __init__(self, run: Runner, attempt: Attempt) -> None:
        self._run = run
        self._turn = threading.RLock()

    def run(self, flow: Flow[_T], *, is_statement: bool = False) -> _T:
        """Run a call in its turn."""
        with self._turn:
            return self._run(flow)

    def track_methods(self, owner: object, names: Iterable[str]) -> None:
        """Do nothing."""

    def check_all_awaited(self) -> None:
        """Do nothing."""


class AsyncCallScheduler:
    """Calls by key overlap. A statement runs alone, because it reads and changes the whole write buffer."""

    def __init__(self, run: AsyncRunner, attempt: Attempt) -> None:
        self._run = run
        self._attempt = attempt
        self._turn = asyncio.Lock()
        self._overlapping: set[asyncio.Future[None]] = set()
        self._unfinished = 0
        self._tracked: list[Coroutine[Any, Any, Any]] = []
        self._tasks_with_errors: list[asyncio.Task[Any]] = []

    async def run(self, flow: Flow[_T], *, is_statement: bool = False) -> _T:
        """Run a call in its turn."""
        self._unfinished += 1
        ended = asyncio.get_running_loop().create_future()
        try:
            async with self._turn:
                if is_statement or self._attempt.lacks_snapshot:
                    if self._overlapping:
                        await asyncio.wait(self._overlapping)
                    return await self._run(flow)
                self._overlapping.add(ended)
            return await self._run(flow)
        except Exception:
            if (task := asyncio.current_task()) is not None:
                self._tasks_with_errors.append(task)
            raise
        finally:
            self._unfinished -= 1
            self._overlapping.discard(ended)
            ended.set_result(None)

    def track_methods(self, owner: object, names: Iterable[str]) -> None:
        """Track every call of an object's async methods, which cannot do so themselves unless they are awaited."""

        def tracking(method: Callable[..., Coroutine[Any, Any, Any]]) -> Callable[..., Coroutine[Any, Any, Any]]:
            @wraps(method)
            def call(*args: Any, **kwargs: Any) -> Coroutine[Any, Any, Any]:
                self._tracked.append(method(*args, **kwargs))
                return self._tracked[-1]

            return call

        for name in names:
            setattr(owner, name, tracking(getattr(owner, name)))

    async def check_all_awaited(self) -> None:
        """Raise if a call has not run to its end, or has failed in a task whose error nobody has seen."""
        await asyncio.sleep(0)  # lets the tasks begin that were just created
        for task in self._tasks_with_errors:
            # asyncio has no public way to ask whether an exception was retrieved.
            if task.done() and not task.cancelled() and getattr(task, "_log_traceback", True):
                task.result()
        forgotten = [one for one in self._tracked if inspect.getcoroutinestate(one) == inspect.CORO_CREATED]
        for call in forgotten:
            call.close()
        if forgotten:
            name = cast("Any", forgotten[0]).__name__.lstrip("_")
            raise ConfigurationError(f"{name}() was never awaited, so the transaction wrote nothing: await it")
        if self._unfinished:
            raise ConfigurationError(STILL_RUNNING)
