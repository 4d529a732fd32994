"""Request coalescing for the first executions of a statement that lacks its collection or the files of a search index.

One execution goes to a worker, which creates or looks up those. The others wait for it, and then run inline.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Final, TypeVar

T = TypeVar("T")

_WAIT_MAX_S: Final = 5.0
_WAIT_SHARE: Final = 0.25
"""Of a query's time limit. The statement may simply be long, and then the others must not wait for all of it."""


class SharedSetup:
    """The first execution of one statement on a worker. Event loop only."""

    def __init__(self) -> None:
        self._has_begun = False
        self._ended = asyncio.Event()

    @property
    def is_pending(self) -> bool:
        """Whether executions that cannot run inline should `share` it."""
        return not self._ended.is_set()

    async def share(
        self, runtime_s: float, on_worker: Callable[[], Awaitable[T]], retry: Callable[[], Awaitable[T]]
    ) -> T:
        """Run the first caller on a worker, and retry the others afterwards."""
        if self._has_begun:
            with suppress(TimeoutError):
                await asyncio.wait_for(self._ended.wait(), min(_WAIT_MAX_S, _WAIT_SHARE * runtime_s))
            self._ended.set()
            return await retry()
        self._has_begun = True
        try:
            return await on_worker()
        finally:
            self._ended.set()
