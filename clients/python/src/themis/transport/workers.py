"""A cached pool of daemon threads. Unlike `ThreadPoolExecutor`, it never queues a task or delays the process's exit."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import Final, TypeAlias

__all__ = ["WorkerPool"]

_IDLE_S: Final = 5.0
_Inbox: TypeAlias = SimpleQueue[Callable[[], None] | None]


class WorkerPool:
    """Runs each task at once: in an idle thread, else in a new one."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._is_closed = False
        self._idle: list[_Inbox] = []
        """Whoever removes an inbox decides what its thread does next. List operations are atomic."""

    def submit(self, task: Callable[[], None]) -> None:
        """Start a task. Raises RuntimeError if no thread can be started."""
        inbox: _Inbox
        try:
            self._idle.pop().put(task)
        except IndexError:
            inbox = SimpleQueue()
            inbox.put(task)
            threading.Thread(target=self._work, args=[inbox], name=self._name, daemon=True).start()

    def close(self) -> None:
        """End the idle threads now, and the others after their tasks."""
        self._is_closed = True
        with suppress(IndexError):
            while True:
                self._idle.pop().put(None)

    def _work(self, inbox: _Inbox) -> None:
        while (task := self._take(inbox)) is not None:
            task()
            del task  # an idle thread must not keep a response or its client alive
            self._idle.append(inbox)

    def _take(self, inbox: _Inbox) -> Callable[[], None] | None:
        with suppress(Empty):
            return inbox.get(timeout=0 if self._is_closed else _IDLE_S)
        with suppress(ValueError):
            self._idle.remove(inbox)
            return None
        return inbox.get()  # it was just taken
