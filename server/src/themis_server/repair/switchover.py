"""Runs the swap of a database at a moment when neither the Raft driver nor the event loop uses it."""

from __future__ import annotations

import asyncio
import concurrent.futures
from collections.abc import Callable
from typing import Final

from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread
from themis_server.threads import finish_in_thread

_WAIT_S: Final = 1.0
_RETRY_S: Final = 0.1


async def try_swap(thread: DriverThread, swap: Callable[[Driver], bool]) -> bool:
    """Call `swap` on the driver's thread; if it declines or the driver is stalled, pause and return False."""
    call = thread.call(swap)
    # Blocks the event loop on purpose: a request that held an iterator and waited for the new database would keep the
    # old one from closing.
    concurrent.futures.wait([call], _WAIT_S)
    if not call.cancel() and await finish_in_thread(call.result):
        return True
    await asyncio.sleep(_RETRY_S)
    return False
