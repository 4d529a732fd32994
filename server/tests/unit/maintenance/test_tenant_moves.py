"""The move of one tenant reads its own rows, not those of its shard."""

from __future__ import annotations

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.conversion.converting import ORDERS, PEOPLE, POINTS, Tenant
from server.tests.unit.inprocess import SHARDS, prefix, refused, urn
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.batch import WriteItem
from themis_server.gateway.context import BACKGROUND
from themis_server.metadata.rebalance.tenants import slot_ranges
from themis_server.statemachine import move_rows
from themis_server.statemachine.command import WriteOp
from themis_server.storage.placement import slot_key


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
        source, scan, read = node.topology.groups[placement.shard_of(slot)], move_rows.scan, []
        monkeypatch.setattr(
            move_rows, "scan", lambda *arguments: (found := scan(*arguments), read.extend(found.rows))[0]
        )

        await node.move(source, source % SHARDS + 1, slot_ranges([slot]))

        assert 4 * 40 <= len(read) < 4 * 60  # its 40 entities are copied, verified in both shards, and purged
        assert node.topology.groups[placement.shard_of(slot)] != source
        assert await tenant.contents() == (PEOPLE, ORDERS, POINTS)
        await refused(tenant.put("people/twin", **PEOPLE["p1"]), ErrorCode.UNIQUE_VIOLATION)
        assert (await node.entities.read(BACKGROUND, *same_hash)).stored is not None
        assert len(list(node.state.scan(b"E", b"F"))) == 800 * len(others) + 40 + 1
