"""The start of the fork server."""

from __future__ import annotations

import asyncio
import threading

import pytest

from themis_server.worker.pool import WorkerPool


async def test_a_cancelled_start_leaves_no_second_fork_server(tmp_path, monkeypatch):
    pool = WorkerPool(tmp_path, idle_max=1, keep_bytes_max=1 << 20)
    spawn, processes, spawned, cancelled = pool._spawn, [], threading.Event(), threading.Event()

    def slow_spawn(control):
        processes.append(process := spawn(control))
        spawned.set()
        cancelled.wait(60)
        return process

    monkeypatch.setattr(pool, "_spawn", slow_spawn)
    starting = asyncio.create_task(pool.start())
    assert await asyncio.to_thread(spawned.wait, 60)
    starting.cancel()
    with pytest.raises(asyncio.CancelledError):
        await starting
    cancelled.set()

    await pool.start()
    await pool.close()

    assert len(processes) == 1
    assert processes[0].returncode is not None
