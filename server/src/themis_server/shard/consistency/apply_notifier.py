"""Wakes requests that wait for the local replicas to apply something: a lock release, or a new change event."""

from __future__ import annotations

import asyncio
from collections.abc import Callable


class ApplyNotifier:
    """Re-evaluates conditions on the replicas' views whenever entries were applied. Event loop only."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._conditions: dict[asyncio.Future[bool], Callable[[], bool]] = {}

    @property
    def has_waiters(self) -> bool:
        """Whether `notify` must be called after an apply. Read on the Raft thread, after it has published its views."""
        return bool(self._conditions)

    def watch(self, condition: Callable[[], bool], timeout_s: float) -> asyncio.Future[bool]:
        """Return a future that ends with True once `condition` holds, or with False after `timeout_s`.

        The condition runs after every apply of any replica, so it must be cheap.
        """
        future: asyncio.Future[bool] = self._loop.create_future()
        # Register first: an apply between the check and the registration would otherwise go unnoticed.
        self._conditions[future] = condition
        if condition():
            del self._conditions[future]
            future.set_result(True)
            return future

        def time_out() -> None:
            if not future.done():
                future.set_result(condition())

        timer = self._loop.call_later(timeout_s, time_out)

        def unregister(_: object) -> None:
            timer.cancel()
            del self._conditions[future]

        future.add_done_callback(unregister)
        return future

    def notify(self) -> None:
        """Wake the waiters whose condition now holds."""
        for future, condition in self._conditions.items():
            if not future.done() and condition():
                future.set_result(True)
