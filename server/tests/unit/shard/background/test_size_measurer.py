"""The size of a collection from rules version 0 is measured correctly, even under concurrent writes."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.inprocess import SHARDS, InProcess, urn
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.shard.background import rules, size_measurer
from themis_server.shard.background.size_measurer import SizeMeasurer
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import keys

NUMBERS = range(60)


class LegacyNode(InProcess):
    """A node whose shards stay at rules version 0 until a newer one is activated."""

    async def go_by_newest_rules(self) -> None:
        """Wait."""

    async def upgrade(self) -> None:
        await rules.activate(self.replicas.by_group.values(), self.topology)

    async def write(self, document: bytes) -> None:
        results, _, _ = await self.batches.write(
            BACKGROUND, WriteOp.PUT, [WriteItem(urn(n), document) for n in NUMBERS], None
        )
        assert not [result.error for result in results if result.error]

    def sizes(self) -> list[int | None]:
        """Return what the shards say that the collection takes."""
        found = [self.replicas.by_group[group].stats(1) for group in range(1, SHARDS + 1)]
        return [tally.size_bytes if tally.is_complete else None for tally in found]

    def real_sizes(self) -> list[int]:
        return [
            sum(len(stored) for _, stored in self.state.scan(*keys.entity_range(group, 1)))
            for group in range(1, SHARDS + 1)
        ]


async def test_what_was_there_before_is_added_to_what_changed_since() -> None:
    async with LegacyNode() as node:
        await node.write(b"{}")
        await node.upgrade()
        await node.write(b'{"longer":true}')
        assert node.sizes() == [None] * SHARDS

        await SizeMeasurer(node.state.snapshot).run_once(node.replicas.by_group.values())

        assert node.sizes() == node.real_sizes()


async def test_writes_while_it_is_measured_are_counted_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(size_measurer, "_SLICE", 1)
    monkeypatch.setattr(size_measurer, "_PAUSE_S", 0)
    async with LegacyNode() as node:
        await node.write(b"{}")
        await node.upgrade()

        measured = asyncio.create_task(SizeMeasurer(node.state.snapshot).run_once(node.replicas.by_group.values()))
        while not measured.done():
            await node.write(b'{"longer":true}')
            await node.write(b"{}")
        await measured

        assert node.sizes() == node.real_sizes()


async def test_a_collection_is_measured_only_once_across_leaders() -> None:
    async with LegacyNode() as node:
        await node.write(b"{}")
        await node.upgrade()
        one, other = (SizeMeasurer(node.state.snapshot) for _ in range(2))
        replicas = node.replicas.by_group.values()

        await asyncio.gather(one.run_once(replicas), other.run_once(replicas))

        assert node.sizes() == node.real_sizes()
