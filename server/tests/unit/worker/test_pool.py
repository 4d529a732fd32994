"""The workers of a node, as real processes."""

from __future__ import annotations

import asyncio
import ctypes
import os
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, closing
from pathlib import Path
from typing import Any

import msgspec
import pytest

from server.tests.encryption import encrypting_binding
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.pool import WorkerPool
from themis_server.worker.protocol.messages import (
    IndexReport,
    LanguageDescription,
    Reply,
    Request,
    SnapshotInfo,
    VerifyIndex,
)

pytestmark = pytest.mark.medium


@asynccontextmanager
async def workers(data: Path, **options: Any) -> AsyncIterator[WorkerPool]:
    made = WorkerPool(data, **{"idle_max": 1, "keep_bytes_max": 64 << 20, **options})
    try:
        yield made
    finally:
        await made.close()
        assert not made.all


async def until(probe: Callable[[], bool]) -> None:
    async with asyncio.timeout(20):
        while not probe():
            await asyncio.sleep(0.005)


async def test_the_longest_idle_worker_exits_when_all_together_hold_too_much(tmp_path: Path) -> None:
    async with workers(tmp_path, idle_max=8, keep_bytes_max=100) as pool:
        acquired = [await pool.acquire() for _ in range(3)]
        for worker in acquired:
            worker.private_bytes = 70
            pool.release(worker)

        await until(lambda: list(pool.all.values()) == acquired[1:])


async def test_workers_are_reused_up_to_the_idle_limit(tmp_path: Path) -> None:
    async with workers(tmp_path) as pool:
        first, second = await pool.acquire(), await pool.acquire()
        assert isinstance(await first.describe(), LanguageDescription)
        pool.release(first)
        pool.release(second)
        await until(lambda: list(pool.all.values()) == [first])
        assert await pool.acquire() is first
        assert isinstance(await first.describe(), LanguageDescription)


async def test_a_worker_reads_files_of_a_data_key_that_was_added_since_it_started(tmp_path: Path) -> None:
    binding = encrypting_binding()
    assert binding.keys is not None
    with closing(RocksEngine(tmp_path / "data", Role.STATE, binding=binding)) as engine:

        async def serve(request: Request) -> Reply:
            return Reply(request.number, msgspec.Raw(msgspec.msgpack.encode(SnapshotInfo(sequence, {1: 0}))))

        async with workers(tmp_path, copies=DecryptedCopies(binding.keys, 0)) as pool:
            for number in (2, 3):
                binding.keys.add(number, os.urandom(32))
                engine.reopen()
                sequence = engine.sequence_number()
                worker = await pool.acquire()
                assert isinstance(await worker.verify(VerifyIndex(1, 1, 1 << 30), serve), IndexReport)
                assert worker.number == 1
                worker.private_bytes = 0
                pool.release(worker)


async def test_replacing_the_workers_waits_for_a_busy_one_and_spares_a_new_one(tmp_path: Path) -> None:
    async with workers(tmp_path, idle_max=3) as pool:
        idle, busy = await pool.acquire(), await pool.acquire()
        pool.release(idle)
        replacing = asyncio.create_task(pool.replace_workers())
        await until(lambda: list(pool.all.values()) == [busy])
        new = await pool.acquire()
        pool.release(new)
        assert isinstance(await busy.describe(), LanguageDescription)
        assert not replacing.done()

        pool.release(busy)

        await until(replacing.done)
        assert list(pool.all.values()) == [new]


async def test_an_idle_worker_times_out(tmp_path: Path) -> None:
    async with workers(tmp_path, idle_timeout_s=0.05) as pool:
        worker = await pool.acquire()
        pool.release(worker)
        await until(lambda: not pool.all)
        assert await pool.acquire() is not worker


async def test_a_worker_that_has_grown_is_not_reused(tmp_path: Path) -> None:
    async with workers(tmp_path) as pool:
        worker = await pool.acquire()
        worker.private_bytes = 65 << 20
        pool.release(worker)
        await until(lambda: not pool.all)


async def test_workers_have_a_lower_priority_than_their_node(tmp_path: Path) -> None:
    async with workers(tmp_path) as pool:
        worker = await pool.acquire()
        await until(lambda: worker.pid > 0)
        assert isinstance(await worker.describe(), LanguageDescription)
        assert os.getpriority(os.PRIO_PROCESS, worker.pid) > os.getpriority(os.PRIO_PROCESS, 0)
        if _kernel() >= (6, 12) and os.uname().machine == "x86_64":
            assert _time_slice_ns(worker.pid) == 100_000_000


def _kernel() -> tuple[int, ...]:
    return tuple(int(part) for part in os.uname().release.split(".")[:2])


def _time_slice_ns(pid: int) -> int:
    """How long a process wants to keep a core: `sched_runtime` of sched_getattr(2)."""
    attributes = ctypes.create_string_buffer(64)
    assert ctypes.CDLL(None).syscall(315, pid, attributes, len(attributes), 0) == 0
    return int.from_bytes(attributes.raw[24:32], sys.byteorder)
