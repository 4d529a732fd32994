from __future__ import annotations

import asyncio
import gc
from pathlib import Path

from themis_server.clock import SystemClock
from themis_server.observability.instruments import Instruments
from themis_server.observability.monitors import Monitors


async def test_monitors_start_and_stop_as_one(tmp_path: Path) -> None:
    instruments = Instruments("0.1.0")
    monitors = Monitors(instruments, SystemClock(), tmp_path / "history")
    tasks, callbacks = asyncio.all_tasks(), list(gc.callbacks)

    monitors.start()
    assert len(asyncio.all_tasks() - tasks) == 3
    gc.collect()
    await monitors.stop()

    assert asyncio.all_tasks() == tasks
    assert gc.callbacks == callbacks
    assert instruments.gc_pause_seconds.snapshot().count >= 1
    assert (tmp_path / "history").exists()


async def test_monitors_that_never_started_stop_too(tmp_path: Path) -> None:
    await Monitors(Instruments("0.1.0"), SystemClock(), tmp_path / "history").stop()
    assert not (tmp_path / "history").exists(), "it would take the place of one that was not read"


async def test_an_unreadable_history_is_discarded(tmp_path: Path) -> None:
    (tmp_path / "history").write_bytes(b"damaged")
    monitors = Monitors(Instruments("0.1.0"), SystemClock(), tmp_path / "history")
    monitors.start()
    await monitors.stop()
    assert monitors.history.rows(10_080, 0) == ()
