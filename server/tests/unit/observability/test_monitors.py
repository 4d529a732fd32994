from __future__ import annotations

import asyncio
import gc
import re
from pathlib import Path

import pytest

from themis_server.clock import SystemClock
from themis_server.node.monitors.history_file import HistoryFile
from themis_server.observability.instruments import Instruments
from themis_server.observability.monitors import Monitors
from themis_server.security.data_keys import DataKeys


@pytest.mark.medium
async def test_monitors_start_and_stop_as_one(tmp_path: Path) -> None:
    instruments = Instruments("0.1.0")
    monitors = Monitors(instruments, SystemClock())
    tasks, callbacks = asyncio.all_tasks(), list(gc.callbacks)

    monitors.start(HistoryFile(tmp_path, None))
    assert len(asyncio.all_tasks() - tasks) == 3
    gc.collect()
    await monitors.stop()

    assert asyncio.all_tasks() == tasks
    assert gc.callbacks == callbacks
    assert float(re.search(rb"\npython_gc_pause_seconds_count (.*)", instruments.render())[1]) >= 1
    assert (tmp_path / "history").exists()


async def test_monitors_that_never_started_stop_too() -> None:
    tasks = asyncio.all_tasks()
    await Monitors(Instruments("0.1.0"), SystemClock()).stop()
    assert asyncio.all_tasks() == tasks


@pytest.mark.parametrize("keys", [None, DataKeys({1: bytes(32)})], ids=["plaintext", "encrypted"])
async def test_an_unreadable_history_is_replaced(tmp_path: Path, keys: DataKeys | None) -> None:
    (tmp_path / "history").write_bytes(b"damaged" * 1000)
    (tmp_path / "history.partial").write_bytes(b"left by a crash")
    monitors = Monitors(Instruments("0.1.0"), SystemClock())
    monitors.start(HistoryFile(tmp_path, keys))
    await monitors.stop()
    assert monitors.history.rows(10_080, 0) == ()
    assert HistoryFile(tmp_path, keys).read() == monitors.history.encode()
    assert (b"p99_ms" in (tmp_path / "history").read_bytes()) == (keys is None)
