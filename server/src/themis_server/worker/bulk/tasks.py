"""The interface through which a node runs bulk tasks. `pool` has the workers.

A task is a function of a `Workspace`. It, its result and its exceptions must survive pickling.
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from typing import Final, Generic, Protocol, TypeVar

from themis_server.storage.errors import EngineError, ViewLost
from themis_server.storage.runs.workspace import Workspace

T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)
R = TypeVar("R")

SMALL_BYTES: Final = 1 << 20
"""Up to this much input takes the node milliseconds, far less than starting a worker."""


class WorkerLost(EngineError):
    """A bulk worker has died, hung or not started. Its task may be run again, and may have left an unfinished load."""


class Session(Protocol[T_co]):
    """An object that stays in a worker between calls, so that pages can stream from or to it."""

    def call(self, method: Callable[[T_co], R]) -> R:
        """Wait for a function of the object; raises what that raises, `WorkerLost`, or `ViewLost` once closed."""
        ...

    def close(self) -> None:
        """Have the object dropped, without waiting. Idempotent."""
        ...


class BulkTasks(Protocol):
    """Runs tasks. They raise their own exceptions, or `WorkerLost`. `size_bytes` is that of the input, if known."""

    async def run(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> T:
        """Return the result of a task. A cancellation returns once the task has stopped."""
        ...

    def submit(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> Future[T]:
        """Start a task from any thread."""
        ...

    def open(self, lane: str, create: Callable[[Workspace], T]) -> Session[T]:
        """Create an object in the worker that the sessions of a lane share; blocks, but waits for no task."""
        ...


class LocalSession(Generic[T]):
    """A `Session` whose object is in this process."""

    def __init__(self, held: T) -> None:
        self._held: T | None = held

    def call(self, method: Callable[[T], R]) -> R:
        """Return a function of the object."""
        if (held := self._held) is None:
            raise ViewLost("the session was closed")
        return method(held)

    def close(self) -> None:
        """Drop the object."""
        self._held = None
