"""Tasks that last as long as the node."""

from __future__ import annotations

import asyncio

import pytest

from themis_server.node import tasks


async def test_run_forever_restarts_after_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tasks, "_RESTART_S", 0.001)
    begun = 0
    going_on = asyncio.Event()

    async def work() -> None:
        nonlocal begun
        begun += 1
        if begun < 3:
            raise ZeroDivisionError
        going_on.set()
        await asyncio.Event().wait()

    task = asyncio.create_task(tasks.run_forever("work", work))
    async with asyncio.timeout(60):
        await going_on.wait()
        await tasks.cancel_all([task])

    assert task.cancelled()
    assert begun == 3
