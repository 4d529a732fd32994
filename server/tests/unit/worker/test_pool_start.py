"""The start of the fork server."""

from __future__ import annotations

import asyncio
import threading

import pytest

from themis_server.worker.pool import WorkerPool
from themis_server.worker.processes.launcher import ChildProcess

pytestmark = pytest.mark.medium


async def test_a_cancelled_start_leaves_no_second_fork_server(tmp_path, monkeypatch):
    pool = WorkerPool(tmp_path, idle_max=1, keep_bytes_max=1 << 20)
    processes, spawned, cancelled = [], threading.Event(), threading.Event()

    def slow_spawn(*arguments):
        processes.append(process := ChildProcess(*arguments))
        spawned.set()
        cancelled.wait(60)
        return process

    monkeypatch.setattr("themis_server.worker.pool.ChildProcess", slow_spawn)
    starting = asyncio.create_task(pool.start())
    assert await asyncio.to_thread(spawned.wait, 60)
    starting.cancel()
    with pytest.raises(asyncio.CancelledError):
        await starting
    cancelled.set()

    await pool.start()
    await pool.close()

    assert len(processes) == 1
    assert processes[0].process.returncode is not None
