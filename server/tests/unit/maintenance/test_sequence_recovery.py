"""Sequences after a recovery from quorum loss that has rewound one and lost another."""

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.coordinator.documents.test_document_updates import updater_of
from server.tests.unit.gateway.references import shop_on_one_node
from server.tests.unit.inprocess import colocate, refused
from server.tests.unit.maintenance.test_constraint_recovery import marked, started
from themis_server._generated.names import key_of
from themis_server.backup.repository import open_repository
from themis_server.coordinator.documents.sequences import Sequences
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.maintenance.constraint_recovery import mark_recovered
from themis_server.metadata.stores.local_cache import InMemoryCache


@pytest.fixture
async def shop():
    async with shop_on_one_node() as shop:
        yield shop


async def draw(shop, name):
    sequences = Sequences(shop.node.gateway, updater_of(shop.node), shop.node.clock)
    return (await sequences.next_value(BACKGROUND, "app", key_of(name), None))[0]


async def test_a_sequence_is_refused_until_it_is_set(shop):
    await shop.put("_sequences/rewound", value=3)
    recovery = started(shop.node, marked())
    await refused(draw(shop, "rewound"), ErrorCode.NOT_READY)
    await recovery.run_once()
    for name in ("rewound", "lost"):
        assert f"_sequences/{name}" in (await refused(draw(shop, name), ErrorCode.QUERY_FAILED)).detail
        await shop.put(f"_sequences/{name}", value=10)
        await started(shop.node, marked()).run_once()  # another survivor
        assert [await draw(shop, name), await draw(shop, name)] == [11, 12]

    await started(shop.node, marked("second")).run_once()
    await refused(draw(shop, "lost"), ErrorCode.QUERY_FAILED)
    await shop.delete("_sequences/_quorum_loss")
    assert [await draw(shop, "lost"), await draw(shop, "new")] == [13, 1]


async def test_a_restore_does_not_count_as_setting_a_sequence(shop, tmp_path):
    repository = open_repository(str(tmp_path))
    await shop.put("_sequences/lost", value=3)
    manifest = await back_up(shop.node, repository)
    await shop.delete("_sequences/lost")
    await started(shop.node, marked()).run_once()
    await restore(shop.node, repository, manifest, overwrite=True)
    await refused(draw(shop, "lost"), ErrorCode.QUERY_FAILED)


async def test_sequences_in_a_shard_that_kept_its_quorum_continue(shop):
    await colocate(shop.node, 2)
    await draw(shop, "intact")
    mark_recovered(local := InMemoryCache(), "plan", kept=[2])
    await started(shop.node, local).run_once()
    assert await draw(shop, "intact") == 2


@pytest.mark.parametrize("kept", [[], [2]])
async def test_a_sequence_of_a_schema_is_refused_even_if_the_catalog_has_lost_its_first_use(shop, kept):
    await colocate(shop.node, 2)
    await shop.define("orders", generated={"id": "sequence:orders"})
    view = shop.node.gateway.routing.topology
    view.current = replace(view.current, metadata=view.current.shards[0].replicas)
    mark_recovered(local := InMemoryCache(), "plan", kept)
    await started(shop.node, local).run_once()
    await refused(draw(shop, "orders"), ErrorCode.QUERY_FAILED)
    await shop.put("_sequences/orders", value=16)
    assert await draw(shop, "orders") == 17
