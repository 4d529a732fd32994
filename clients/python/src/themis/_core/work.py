"""Tracks the calls that a client has started, so that `close` can wait for them and refuse new ones.

It takes no lock, because a signal handler may close the client.
"""

from __future__ import annotations

from collections.abc import Generator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, Final

from themis.errors import ClientClosed

__all__ = ["POLL_S", "StartedWork"]

POLL_S: Final = 0.005
"""How often `close` looks whether the work has ended."""

_spans: Final[ContextVar[tuple[object, ...]]] = ContextVar("themis_work", default=())
"""The spans that this thread or task is in, or has inherited."""


class StartedWork:
    """The work in progress.

    Attributes:
        running: The owner of each piece of work, which is a thread's id or a task. Whoever begins one removes it.
        is_closing: Whether new work is refused.
    """

    def __init__(self) -> None:
        self.running: dict[object, Any] = {}
        self.is_closing = False

    def begin(self, work: object, owner: object) -> None:
        """Add work. Raises ClientClosed if the client is closing, unless it is part of a span."""
        self.running[work] = owner  # first, so that a concurrent `close` either sees it or is seen
        if self.is_closing and not self._is_in_span():
            del self.running[work]
            raise ClientClosed("the client is closed")

    @contextmanager
    def span(self, owner: object) -> Generator[None]:
        """Count a block as one piece of work, with all the calls that it makes."""
        work = object()
        self.begin(work, owner)
        token = _spans.set((*_spans.get(), work))
        try:
            yield
        finally:
            _spans.reset(token)
            self.running.pop(work, None)

    def awaited_by(self, owner: object) -> list[Any]:
        """The owners that a `close` waits for: none if it is called from within work, which could never end."""
        owners = list(self.running.values())
        return [] if owner in owners or self._is_in_span() else owners

    def _is_in_span(self) -> bool:
        return any(work in self.running for work in _spans.get())
