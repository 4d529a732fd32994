"""Helper processes: their results, their limits, and how tenants share them."""

from __future__ import annotations

import asyncio
import os
import re
import signal
from functools import partial

import pytest

from server.tests.unit.inprocess import refused
from themis_server.errors import ErrorCode
from themis_server.worker.processes import offload as offloading
from themis_server.worker.processes.offload import MEMORY_BYTES_MAX, PROCESSES_MAX, OffloadLimitError, offload

pytestmark = pytest.mark.medium


async def test_limits_and_kills_end_only_their_call(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(OffloadLimitError, match="1,024 MiB"):
        await offload("a", partial(bytes, 2 * MEMORY_BYTES_MAX))
    await refused(offload("a", partial(signal.raise_signal, signal.SIGKILL)), ErrorCode.NOT_READY)
    monkeypatch.setattr(offloading, "CPU_S_MAX", 0.1)
    with pytest.raises(OffloadLimitError, match=r"0\.1 s"):
        await offload("a", partial(re.match, "(a+)+b", "a" * 100))
    assert await offload("a", os.getppid) == os.getpid()


async def test_a_tenant_occupies_one_process_until_its_calls_are_canceled() -> None:
    first = await offload("busy", os.getpid)
    endless = [asyncio.create_task(offload("busy", signal.pause)) for _ in range(2 * PROCESSES_MAX)]
    await asyncio.sleep(0)
    async with asyncio.timeout(60):
        assert await offload("quiet", os.getpid) != first
    for task in endless:
        task.cancel()
    await asyncio.wait(endless)
    with pytest.raises(ProcessLookupError):
        os.kill(first, 0)
