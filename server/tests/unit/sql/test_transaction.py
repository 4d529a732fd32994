"""A transaction gives back its snapshot when its client leaves it idle."""

import asyncio
from types import SimpleNamespace
from unittest.mock import AsyncMock, MagicMock

import pytest

from themis_server.errors import ThemisServerError
from themis_server.sql.tables.fixed_state import FixedState
from themis_server.sql.transaction import SqlTransaction


async def test_only_time_without_a_statement_counts_as_idle(monkeypatch):
    services, snapshots, now = MagicMock(), AsyncMock(), SimpleNamespace(s=0)
    services.clock.monotonic_s = lambda: now.s
    services.tables.gateway = SimpleNamespace(pinned_snapshots=snapshots, snapshots=SimpleNamespace(renewal_s=0.001))
    monkeypatch.setattr(FixedState, "take", AsyncMock(return_value=FixedState({}, {}, "snapshot")))
    transaction = SqlTransaction(MagicMock(idle_ttl_s=600), services)
    await transaction.begin()
    holding = asyncio.create_task(transaction.hold())

    async def renews_at(seconds):
        now.s, renewed = seconds, asyncio.create_task((event := asyncio.Event()).wait())
        snapshots.use.side_effect = lambda _: event.set()
        await asyncio.wait([renewed, holding], return_when=asyncio.FIRST_COMPLETED)
        return not renewed.cancel()

    with transaction.in_use():
        assert await renews_at(1000)
    assert await renews_at(1599)
    assert not await renews_at(1600)

    snapshots.close.assert_awaited_once_with("snapshot")
    services.queries.untrack.assert_called_once()
    with pytest.raises(ThemisServerError, match="idle for 600 s"):
        _ = transaction.fixed
