"""Tracks a client's waiting change feeds, and limits the connections that they hold.

A long poll occupies a connection, and by default a node accepts 200 from one address. Feeds beyond `LONG_POLLS_MAX`
poll at intervals instead, so that connections always remain for other calls.
"""

from __future__ import annotations

from collections.abc import Generator
from contextlib import contextmanager
from typing import Final

from themis._base.cancellation import CancellationToken

__all__ = ["LONG_POLLS_MAX", "FeedRegistry"]

LONG_POLLS_MAX: Final = 96
_INTERVAL_S_MIN: Final = 0.5
_SHORT_POLLS_PER_S: Final = 100


class FeedRegistry:
    """The feeds that are waiting for a change, identified by their cancellation tokens."""

    def __init__(self) -> None:
        self._long_polling: set[CancellationToken] = set()
        self._short_polling: set[CancellationToken] = set()
        self._is_canceled = False

    @contextmanager
    def waiting(self, feed: CancellationToken) -> Generator[float | None]:
        """Register a feed. Yields None if it may long-poll, else the seconds between its polls."""
        may_long_poll = len(self._long_polling) < LONG_POLLS_MAX
        group = self._long_polling if may_long_poll else self._short_polling
        group.add(feed)
        if self._is_canceled:
            feed.cancel()
        try:
            yield None if may_long_poll else max(_INTERVAL_S_MIN, len(group) / _SHORT_POLLS_PER_S)
        finally:
            group.discard(feed)

    def cancel_all(self) -> None:
        """Interrupt every waiting feed, and those that begin to wait later."""
        self._is_canceled = True
        for feed in self._long_polling | self._short_polling:
            feed.cancel()
