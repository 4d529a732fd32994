"""The move of one tenant reads its own rows, not those of its shard."""

from __future__ import annotations

import pytest

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.conversion.converting import ORDERS, PEOPLE, POINTS, Tenant
from server.tests.unit.inprocess import SHARDS, prefix, refused, urn
from server.tests.unit.maintenance.test_move_cost import count_reads
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.shards.local_state import LocalShards, LocalState
from themis_server.metadata.rebalance.tenants import slot_ranges
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.placement import slot_key

pytestmark = pytest.mark.medium


async def test_a_small_tenant_moves_without_a_scan_of_either_shard(monkeypatch):
    async with Node() as node:
        placement, others = node.gateway.placement, ["hashed", *[f"neighbor{n}" for n in range(SHARDS)]]
        for name in others:
            await node.batches.write(
                BACKGROUND, WriteOp.PUT, [WriteItem(urn(n, namespace=name), b"{}") for n in range(1, 801)], None
            )
            placement.default = "colocated"
        tenant = Tenant(node)
        await tenant.fill()
        slot = placement.slots["app"]
        same_hash = prefix(namespace="hashed").text, uuid_from_bytes(slot_key(slot))
        await node.entities.write(BACKGROUND, WriteOp.PUT, *same_hash, b"{}", None, None)
        source, read = node.topology.groups[placement.shard_of(slot)], count_reads(monkeypatch)

        await node.move(source, source % SHARDS + 1, slot_ranges([slot]))

        assert 40 <= read.total() < 2 * 40  # its 40 entities are copied; the purge reads indexed ones
        assert node.topology.groups[placement.shard_of(slot)] != source
        assert await tenant.contents() == (PEOPLE, ORDERS, POINTS)
        await refused(tenant.put("people/twin", **PEOPLE["p1"]), ErrorCode.UNIQUE_VIOLATION)
        assert (await node.entities.read(BACKGROUND, *same_hash)).stored is not None
        assert len(list(node.state.scan(b"E", b"F"))) == 800 * len(others) + 40 + 1


async def test_a_move_keeps_the_search_indexes_and_validation_results_of_the_collections_that_stay():
    async with Node() as node:
        hashed, placement = Tenant(node), node.gateway.placement
        await hashed.fill()
        await hashed.validate()
        placement.default = "colocated"
        await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(1, namespace="guest"), b"{}")], None)
        slot, local = placement.slots["guest"], LocalShards(LocalState(node.me.node_id, node.state), node.routing)
        orders, guest = node.catalog.collection("app", "orders").id, node.catalog.collection("guest", "users").id
        source, before = node.topology.groups[placement.shard_of(slot)], local.generations()

        await node.move(source, source % SHARDS + 1, slot_ranges([slot]))
        await node.move(source % SHARDS + 1, source, slot_ranges([slot]))

        assert local.carry_over(orders, before) == local.generations() != before
        assert local.carry_over(guest, before) == before
        assert (await hashed.status("orders")).is_checked
        for group in range(2, SHARDS + 1):
            await node.move(group, 1)
        assert local.carry_over(orders, before)[1] == before[1]
        assert not (await hashed.status("orders")).is_checked
