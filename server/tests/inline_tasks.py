"""Bulk tasks without worker processes, for unit tests and the simulator."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from typing import TypeVar

from themis_server.storage.engine import Engine
from themis_server.storage.runs.workspace import LocalWorkspace, Workspace
from themis_server.worker.bulk.tasks import LocalSession, Session

T = TypeVar("T")


class InlineTasks:
    """`BulkTasks` that run at once on the caller's thread, for any engine."""

    def __init__(self, engine: Engine) -> None:
        self._workspace = LocalWorkspace(engine)

    async def run(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> T:
        """Return the result of a task."""
        return task(self._workspace)

    def submit(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> Future[T]:
        """Return the finished future of a task."""
        future: Future[T] = Future()
        try:
            future.set_result(task(self._workspace))
        except Exception as error:
            future.set_exception(error)
        return future

    def open(self, lane: str, create: Callable[[Workspace], T]) -> Session[T]:
        """Create an object."""
        return LocalSession(create(self._workspace))
