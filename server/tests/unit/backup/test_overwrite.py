"""Restores into a namespace that is in use: its sequences, its snapshots, and a recovery in between."""

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.transfer import EVERYTHING, back_up, id_of, restore
from server.tests.unit.gateway.references import address, shop_on_one_node
from server.tests.unit.inprocess import refused
from server.tests.unit.maintenance.test_constraint_recovery import marked, started
from themis_server.backup import sequences
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import open_repository
from themis_server.backup.restore import Restorer
from themis_server.backup.selection import Selection
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS

BACKED_UP = {"grown": 5, "lowered": 7, "deleted": 2**53 - 2}
ALONE = [Selection("app/orders"), Selection("app/orders", "copy"), Selection("app/_sequences")]


@pytest.fixture
async def shop(monkeypatch):
    monkeypatch.setattr(sequences, "PAGE_SEQUENCES", 2)
    async with shop_on_one_node() as shop:
        await shop.put("orders/5")
        await set_sequences(shop, BACKED_UP)
        yield shop


@pytest.fixture
async def backup(shop, tmp_path):
    repository = open_repository(str(tmp_path))
    return repository, await back_up(shop.node, repository)


async def set_sequences(shop, numbers):
    for name, value in numbers.items():
        await shop.put(f"_sequences/{name}", value=value)


async def last_numbers(shop):
    return {name: row["value"] for name, row in (await shop.rows("_sequences")).items()}


@pytest.mark.parametrize("selection", [EVERYTHING, Selection(namespace="app"), *ALONE])
async def test_sequences_only_move_forward(shop, backup, selection):
    await set_sequences(shop, {"grown": 10, "lowered": 1, "new": 3})
    await shop.delete("_sequences/deleted")
    await restore(shop.node, *backup, selection, overwrite=True)

    assert await last_numbers(shop) == BACKED_UP | {"grown": 10, "new": 3}
    assert not any(one.record.staged_for for one in shop.node.catalog.by_id.values())


@pytest.mark.parametrize("drawn", [{}, {"grown": 1}])
@pytest.mark.parametrize("selection", [Selection(namespace="app"), *ALONE])
async def test_documents_come_back_with_their_sequences(shop, backup, selection, drawn):
    await shop.node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)
    await set_sequences(shop, drawn)
    await restore(shop.node, *backup, selection)

    assert await last_numbers(shop) == BACKED_UP


async def test_a_read_only_transaction_does_not_show_a_restored_collection_as_empty(shop, backup):
    gateway = shop.node.gateway
    async with gateway.snapshots.open() as snapshot:
        pinned = replace(snapshot.consistency.snapshot, catalog_revision=shop.node.catalog.revision)
        context = gateway.context(snapshot.consistency._replace(snapshot=pinned))
        await restore(shop.node, *backup, overwrite=True)

        await refused(gateway.entities.read(context, *address("orders/5")[:2]), ErrorCode.SNAPSHOT_LOST)


async def test_what_was_loaded_before_a_recovery_is_loaded_again(shop, backup):
    node, (repository, manifest) = shop.node, backup
    plan, chunks, _ = plan_restore(repository, id_of(manifest), EVERYTHING)
    restorer = Restorer(node.gateway, node.changes, node.store, node.clock)
    await restorer.advance(plan, overwrite=True)
    await restorer.load(plan.id, 0, 0, repository.read(*chunks[0][0]))

    recovery = started(node, marked())
    await refused(restorer.advance(plan, overwrite=True), ErrorCode.NOT_READY)
    await recovery.run_once()

    assert await restore(node, *backup, overwrite=True) == sum(map(len, chunks))
