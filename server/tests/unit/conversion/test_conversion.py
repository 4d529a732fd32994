"""A conversion keeps the data and its constraints, wherever it is interrupted, and pauses only writes."""

from __future__ import annotations

import asyncio
from copy import deepcopy
from functools import partial
from itertools import count

import pytest

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.conversion.converting import ORDERS, PEOPLE, POINTS, Tenant
from server.tests.unit.gateway.references import address
from server.tests.unit.inprocess import SHARDS, InProcess, refused, urn
from server.tests.unit.maintenance.test_constraint_recovery import lose
from themis_server.backup.definitions import describe
from themis_server.backup.repository import open_repository
from themis_server.conversion import copier
from themis_server.conversion.resumer import ConversionResumer
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.feed.batch import ChangeFilter
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.metadata.catalog.catalog import NO_EXTRAS, stored_ids
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.placement import slot_of

pytestmark = pytest.mark.medium

CONTENTS = PEOPLE, ORDERS, POINTS
CONVERTING = ErrorCode.NAMESPACE_CONVERTING


class Crash(BaseException):
    pass


@pytest.fixture
async def tenant(monkeypatch):
    monkeypatch.setattr(copier, "PAGE_ENTITIES", 5)
    async with InProcess(page_bytes_max=1 << 24) as node:
        filled = Tenant(node)
        await filled.fill()
        yield filled


async def check_whole(tenant, mode):
    catalog = tenant.node.catalog
    slot, stored = catalog.namespace("app").record.slot, [key for key, _ in tenant.node.state.scan(b"E", b"F")]
    ids = {int.from_bytes(key[3:7]) for key in stored}
    assert await tenant.contents() == CONTENTS
    assert ids == set(stored_ids(catalog.by_id.values())) == set(stored_ids(catalog.by_prefix.values()))
    assert set(map(slot_of, ids)) == {slot}
    assert len({key[1:3] for key in stored}) == (SHARDS if mode == "hashed" else 1)
    await refused(tenant.put("people/twin", **PEOPLE["p1"]), ErrorCode.UNIQUE_VIOLATION)
    await refused(tenant.put("orders/orphan", person="nobody"), ErrorCode.FOREIGN_KEY_VIOLATION)
    await refused(tenant.put("orders/empty"), ErrorCode.SCHEMA_VIOLATION)
    await tenant.transact({"people/new": {"email": "new"}, "orders/new": {"person": "new"}})
    await tenant.delete("people/new")
    await tenant.append([3])
    assert await tenant.contents() == CONTENTS


@pytest.mark.parametrize("stride", [9, pytest.param(1, marks=pytest.mark.slow)])
async def test_a_conversion_resumes_after_a_crash_that_follows_any_effect(tenant, monkeypatch, stride):
    node, left, test = tenant.node, -1, asyncio.current_task()

    async def effect(real, *arguments):
        nonlocal left
        result = await real(*arguments)
        if asyncio.current_task() is test and (left := left - 1) == 0:
            raise Crash
        return result

    effects = [
        (node.store, "transaction"),
        (node.shards, "on_every_shard"),
        (node.gateway.writes, "propose_without_quota"),
    ]
    for owner, name in effects:
        monkeypatch.setattr(
            owner, name, partial(lambda real, *a, **k: effect(partial(real, **k), *a), getattr(owner, name))
        )
    interrupted = set()
    for after in count(1, stride):
        crashes = 0
        for mode in ("colocated", "hashed"):
            left = after
            try:
                await tenant.convert(mode)
            except Crash:
                crashes += 1
                assert await tenant.contents() == CONTENTS
                interrupted.add(tenant.state)
                await Tenant(node).run()
            left = -1
            await check_whole(tenant, mode)
        await node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)  # nothing compacts repeated points here
        await tenant.fill()
        if not crashes:
            break
    assert interrupted >= {"copying", "indexing", "publishing"}


@pytest.mark.parametrize("state", ["copying", "indexing", "publishing"])
async def test_writes_and_ddl_are_refused_and_only_an_unpublished_conversion_can_be_canceled(tenant, state):
    node, before = tenant.node, describe(tenant.node.catalog)
    await tenant.convert("colocated", until=state)

    assert (await refused(tenant.put("people/p1", email="other"), CONVERTING)).retryable(with_key=False)
    await refused(tenant.append([9]), CONVERTING)
    await refused(tenant.put("others/first"), CONVERTING)
    await refused(tenant.define("people"), CONVERTING)
    await refused(node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS), CONVERTING)
    await refused(tenant.records.start("app", "hashed"), ErrorCode.CONVERSION_CONFLICT)
    assert describe(node.catalog) == before  # a backup has neither the copies nor the pause
    if state == "publishing":
        await refused(tenant.records.cancel("app"), ErrorCode.CONVERSION_CONFLICT)
    else:
        await tenant.records.cancel("app")
        await tenant.run("canceled")
        await check_whole(tenant, "hashed")


async def test_versions_grow_although_the_clock_stands_still_and_feed_positions_expire(tenant):
    node, (text, uuid, _), people = tenant.node, address("people/p1"), QualifiedName("app", "people")
    for mode in ("colocated", "hashed"):
        old = [await tenant.patch("people/p1", n=n) for n in range(80)][-1]
        position = (await node.gateway.feeds.read(people, "now", ChangeFilter(), 1, 0)).position
        await tenant.convert(mode)

        stale = node.entities.write(BACKGROUND, WriteOp.PATCH, text, uuid, b"{}", (old.version,), None)
        assert (await refused(stale, ErrorCode.PRECONDITION_FAILED)).fields["version"] > old.version
        expired = await refused(
            node.gateway.feeds.read(people, position, ChangeFilter(), 1, 0), ErrorCode.POSITION_EXPIRED
        )
        assert "conversion" in expired.detail


@pytest.mark.parametrize("collection", ["people", "plain"])
async def test_a_retry_from_before_a_conversion_is_not_applied_again(tenant, collection):
    keys = [f"{collection}/k{n}" for n in range(4)]
    items = [TransactionItem(WriteOp.PUT, "".join(address(key)[:2]), b'{"email":"%b"}' % key.encode()) for key in keys]
    requests = [
        lambda key: tenant.write(WriteOp.PUT, keys[0], {"email": 0}, f"put {key}"),
        lambda key: tenant.node.gateway.transactions.execute(BACKGROUND, items, f"transaction {key}"),
    ]
    batch, used = {key: {"email": key} for key in keys}, []
    for mode in ("colocated", "hashed"):
        for request in requests:
            await request(mode)
        assert not await tenant.batch(batch, mode)
        assert not await tenant.batch(dict.fromkeys(keys))
        used.append(mode)
        await tenant.convert(mode)

        for key in used:
            for request in requests:
                await refused(request(key), ErrorCode.OUTCOME_UNKNOWN)
            assert await tenant.batch(batch, key) == dict.fromkeys(keys, ErrorCode.OUTCOME_UNKNOWN)
        assert (await tenant.rows(collection)).keys() <= PEOPLE.keys()


async def test_a_key_from_before_a_conversion_is_refused_for_its_whole_retention(monkeypatch):
    monkeypatch.setattr("server.tests.unit.inprocess.RETENTION_MS", 86_400_000)
    async with InProcess(page_bytes_max=1 << 24) as node:
        tenant = Tenant(node)
        request = partial(tenant.write, WriteOp.PUT, "plain/k", {"n": 1}, "key")
        await request()
        await tenant.convert("colocated")

        await node.changes.forget_expired()
        node.clock.set_unix_ms(node.clock.unix_ms() + 500_000_000)
        node.clock.advance(86_000)
        await node.changes.forget_expired()
        await refused(request(), ErrorCode.OUTCOME_UNKNOWN)
        node.clock.advance(500)
        await node.changes.forget_expired()
        await request()


async def test_a_late_write_of_a_deposed_copier_is_rejected(tenant, monkeypatch):
    loads, load = [], BulkLoader.load
    monkeypatch.setattr(BulkLoader, "load", lambda *arguments: (loads.append(arguments), load(*arguments))[1])
    await tenant.convert("colocated")

    assert loads
    for loader, handle, _, *rows in loads:
        await refused(load(loader, handle, "late", *rows), ErrorCode.SCHEMA_CHANGED)


async def test_a_snapshot_from_before_the_copy_does_not_read_it_as_empty(tenant):
    gateway = tenant.node.gateway
    async with gateway.snapshots.open() as snapshot:
        await tenant.convert("colocated")

        await refused(
            gateway.entities.read(gateway.context(snapshot.consistency), *address("people/p1")[:2]), CONVERTING
        )


async def test_a_copy_that_lacks_entities_fails_the_conversion_and_writes_go_on(tenant, monkeypatch):
    node, load = tenant.node, BulkLoader.load

    async def lossy(loader, handle, key, deleted, entities, points):
        await load(loader, handle, key, deleted, entities[handle.collection.name == "orders" :], points)

    monkeypatch.setattr(BulkLoader, "load", lossy)
    await tenant.records.start("app", "colocated")
    node.gateway.jobs.register(resumer := ConversionResumer(node.catalog, tenant.converter, tenant.records))
    await (execution := node.gateway.jobs.start(*resumer.discover())).task

    assert tenant.state == execution.job.state == "failed"
    assert "orders has 9 entities, but its copy 7" in node.catalog.namespace("app").record.conversion.error
    await check_whole(tenant, "hashed")


async def test_increments_across_a_conversion_and_moves_restore_their_moments(tmp_path):
    repository = open_repository(str(tmp_path))
    async with Node() as node:
        tenant = Tenant(node)
        await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(1, namespace="other"), b"{}")], None)
        await node.change(60)
        moments = [(await back_up(node, repository), deepcopy(node.model))]
        for source, state in enumerate(("indexing", "publishing", "done", "done"), 1):
            await tenant.convert("colocated", until=state)
            await node.move(source, source % SHARDS + 1)
            await node.change(20 * (state == "done"))
            moments.append((await back_up(node, repository, moments[-1][0]), deepcopy(node.model)))
    for manifest, expected in moments[1:]:
        assert manifest.parent
        async with Node() as target:
            await restore(target, repository, manifest)
            await target.check(expected)


async def lose_copies(tenant, *names):
    node = tenant.node
    for copy in [one for one in node.catalog.by_id.values() if one.name in names and slot_of(one.id) is not None]:
        page = await node.scanner.page(copier.handle_of(copy), None, 3)
        await lose(node, copy.id, [uuid for uuid, _ in page.entities])


async def test_a_copy_that_loses_entities_while_it_is_indexed_is_not_published(tenant):
    await tenant.convert("colocated", until="indexing")
    await lose_copies(tenant, "orders")

    assert (
        "27 entities were copied, but the copy has 24"
        in (await refused(tenant.run(), ErrorCode.CONVERSION_CONFLICT)).detail
    )
    assert await tenant.contents() == CONTENTS


async def test_a_published_copy_that_loses_rows_is_filled_again_before_its_original_is_dropped(tenant):
    await tenant.convert("colocated", until="publishing")
    await tenant.converter.step("app")
    await lose_copies(tenant, "orders", "people", "cpu")
    await tenant.run()

    await check_whole(tenant, "colocated")


async def test_points_are_copied_again_after_a_restart(tenant, monkeypatch):
    load = BulkLoader.load
    with monkeypatch.context() as patch:
        patch.setattr(BulkLoader, "load", lambda *arguments: load(*arguments[:-1], ()))
        await tenant.convert("colocated", until="indexing")
    await Tenant(tenant.node).run()

    assert await tenant.contents() == CONTENTS
