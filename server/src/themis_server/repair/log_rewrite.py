"""Rids the log database of damage that a compaction or the scrub has met, by copying what is still needed.

Nearly all of its bytes are discarded entries, and the others will be discarded soon. A damaged term or vote cannot be
repaired: no peer knows it.
"""

from __future__ import annotations

from collections.abc import Callable

from themis_server.repair.download import RepairBlockedError
from themis_server.repair.ranges import read_through
from themis_server.repair.switchover import try_swap
from themis_server.replication.driver import Driver
from themis_server.replication.log import Log
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.replication.thread import DriverThread
from themis_server.storage import file_swap
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.replacement import Replacement
from themis_server.storage.rocks import RocksEngine
from themis_server.threads import finish_in_thread


async def rewrite_log(
    log: RocksEngine, thread: DriverThread, throttle: Throttle, fatal: Callable[[BaseException], None]
) -> None:
    """Replace the database by a copy; raises `RepairBlockedError`, `EngineError` or `OSError` and changes nothing."""
    file_swap.mark_damaged(log.path)
    replacement = Replacement(log)

    def swap(_: Driver) -> bool:
        try:
            return replacement.swap(Overlay(log))
        except Exception as error:
            fatal(error)  # the next start completes the swap, or finds it not begun
            raise

    try:
        await read_through(Log(log).live_ranges(), replacement.copy_slice, throttle.wait)
        while not await try_swap(thread, swap):
            await finish_in_thread(replacement.catch_up)
    except CorruptionError:
        raise RepairBlockedError(
            "the damaged part of the Raft log is in use; if that lasts, replace the node"
        ) from None
    finally:
        await finish_in_thread(replacement.close)
