"""Bulk tasks in real worker processes."""

from __future__ import annotations

import asyncio
import os
import resource
import signal
from contextlib import closing
from functools import partial
from operator import methodcaller

import pytest

from server.tests.encryption import files_with
from server.tests.unit.storage import bulk_tasks
from themis_server.security.encrypted_files import data_key_number
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptRun, EngineError, ViewLost
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.bulk.pool import BulkPool
from themis_server.worker.bulk.tasks import SMALL_BYTES, WorkerLost
from tools import tree

pytestmark = pytest.mark.medium

plaintext = pytest.mark.parametrize("binding", ["plaintext"], indirect=True)


@pytest.fixture
def state(binding, tmp_path):
    with closing(RocksEngine(tmp_path / "data", Role.STATE)) as engine:
        put(engine, b"E1a", b"secret")
        yield engine


@pytest.fixture
def pool(state, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(tree.ROOT), prepend=os.pathsep)
    with closing(BulkPool(state, idle_timeout_s=600)) as made:
        yield made


def put(engine, key, value):
    overlay = Overlay(engine)
    overlay.put(key, value)
    engine.write(overlay)


async def test_one_worker_exports_and_builds_and_outlives_failed_tasks(state, pool, binding, tmp_path):
    with pytest.raises(CorruptRun, match="cannot be read"):
        await pool.run(partial(bulk_tasks.build, None))
    build = partial(bulk_tasks.build, await pool.run(bulk_tasks.export))
    await pool.run(partial(bulk_tasks.limit_files, 100))
    with pytest.raises(EngineError, match="File too large"):
        await pool.run(build)
    assert (state.bulk_loads(), state.damage.cause) == ({}, None)
    await pool.run(partial(bulk_tasks.limit_files, resource.RLIM_INFINITY))

    pool.submit(build).result()
    list(state.ingest("load"))

    assert state.get(b"E2a") == b"secret"
    assert bool(files_with(b"secret", tmp_path)) == (binding.keys is None)
    assert await pool.run(bulk_tasks.identify, size_bytes=SMALL_BYTES + 1) == (*pool.pids, min(os.nice(0) + 5, 19))
    assert await pool.run(bulk_tasks.identify, size_bytes=SMALL_BYTES) == (os.getpid(), os.nice(0))


@plaintext
async def test_a_killed_or_canceled_task_leaves_no_process_and_no_file(state, pool):
    for error in (WorkerLost, asyncio.CancelledError):
        task = asyncio.create_task(pool.run(bulk_tasks.hang))
        while not (state.runs.names() or task.done()):
            await asyncio.wait([task], timeout=0.01)
        state.runs.remove("began")
        os.kill(*pool.pids, signal.SIGKILL) if error is WorkerLost else task.cancel()
        with pytest.raises(error):
            await task
        assert (pool.pids, list(state.run_files.path.iterdir())) == ([], [])


@pytest.mark.parametrize("binding", ["encrypted"], indirect=True)
async def test_a_session_keeps_its_view_and_a_key_rotation_waits_for_it(state, pool, binding):
    read = methodcaller("multi_get", [b"E1a"])
    earlier = pool.open("lane", methodcaller("state"))
    put(state, b"E1a", b"later")
    state.compact(b"A", b"Z")
    with closing(pool.open("lane", methodcaller("state"))) as later:
        assert (earlier.call(read), later.call(read), len(pool.pids)) == ([b"secret"], [b"later"], 1)

    binding.keys.add(2, os.urandom(32))
    replaced = asyncio.create_task(pool.replace_workers())
    await pool.run(bulk_tasks.export)
    assert (data_key_number(state.run_files.path / "run.run"), replaced.done()) == (2, False)
    earlier.close()
    await replaced
    with pytest.raises(ViewLost):
        earlier.call(read)


async def test_a_view_is_refused_rather_than_lacking_the_rows_of_a_truncated_table(state, pool):
    state.flush()
    (table,) = state.path.glob("*.sst")
    os.truncate(table, table.stat().st_size - 1)
    with pytest.raises(ViewLost):
        await pool.run(bulk_tasks.export)


@plaintext
async def test_a_hung_worker_is_killed_and_the_next_gets_more_time(state, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(tree.ROOT), prepend=os.pathsep)
    with closing(BulkPool(state, call_timeout_s=0.1)) as impatient:
        for seconds in (0.1, 0.2):
            with pytest.raises(WorkerLost, match=f"did not respond for {seconds} s"):
                await impatient.run(bulk_tasks.hang)
            assert impatient.pids == []
