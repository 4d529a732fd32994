"""Helpers to run and cancel background tasks that last as long as the node."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from typing import Final

from themis_server.observability.log import get_logger

_RESTART_S: Final = 1.0
_CANCEL_AGAIN_S: Final = 0.2
_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


async def run_forever(name: str, work: Callable[[], Awaitable[None]]) -> None:
    """Run `work` until canceled; if it fails, log the error and restart it after a pause."""
    while True:
        try:
            await work()
        except Exception as error:
            _log.error("task.failed", task=name, exc=error)
        await asyncio.sleep(_RESTART_S)


async def cancel_all(tasks: Iterable[asyncio.Task[None]]) -> None:
    """Cancel tasks repeatedly until they have ended.

    Once is not always enough: `asyncio.wait_for` may lose a cancellation that coincides with its result.
    """
    pending = set(tasks)
    while pending:
        for task in pending:
            task.cancel()
        _done, pending = await asyncio.wait(pending, timeout=_CANCEL_AGAIN_S)
