"""Slots and ids of colocated namespaces, and what many of them cost."""

import asyncio
from collections import Counter

import pytest

from server.tests.unit.inprocess import SHARDS, InProcess, colocate, prefix, refused
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.collection_ids import NEXT_ID, SKIPPED, skip_ids
from themis_server.metadata.catalog.records import CollectionOptions, NamespaceOptions, NamespaceRecord
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.shard.background.worklist import Worklist
from themis_server.storage.placement import SERIALS, slot_of


@pytest.fixture
async def node():
    async with InProcess() as started:
        started.gateway.placement.default = "colocated"
        yield started


def add(node, name, slot):
    return node.catalog.add_namespace(name, NamespaceRecord(NamespaceOptions(), 5, slot=slot), NO_EXTRAS)


async def test_first_writes_spread_tenants_evenly_over_the_shards(node):
    slots = {slot_of((await node.catalog.ensure(prefix(namespace=f"t{n}"), 5)).id) for n in range(3 * SHARDS)}

    assert list(Counter(map(node.gateway.placement.shard_of, slots)).values()) == [3] * SHARDS


async def test_of_two_namespaces_that_chose_one_slot_one_chooses_again(node):
    _, error = await asyncio.gather(add(node, "a", 7), add(node, "b", 7), return_exceptions=True)

    assert error.code == ErrorCode.METADATA_CONFLICT


async def test_slots_are_reused_and_then_shared_but_ids_are_not(node):
    ids = []
    for name in "abcdef":
        await add(node, name, node.catalog.ids.choose_slot([[1], [2]]))
        ids.append((await node.catalog.ensure(prefix(namespace=name), 5)).id)
        if name in "ab":
            await node.changes.drop_namespace(name, force=True, extras=NO_EXTRAS)

    assert len(set(ids)) == 6
    assert {slot_of(ids[2]), slot_of(ids[3])} == {slot_of(ids[4]), slot_of(ids[5])} == {1, 2}


async def test_a_recovery_skips_the_ids_of_a_slot_that_it_has_never_heard_of(node):
    before = (await node.store.list("/catalog/")).values
    slot = await colocate(node, 1)
    lost = await node.catalog.ensure(prefix(), 5)
    await node.store.transaction({}, list(map(Delete, (await node.store.list("/catalog/")).values.keys() - before)))
    await node.catalog.commit({}, [Put(*counter) for counter in skip_ids({}.get).items()], NO_EXTRAS)

    await add(node, "app", slot)

    assert (await node.catalog.ensure(prefix(), 5)).id > lost.id


async def test_ids_never_spill_into_the_next_slot(node):
    slot = await colocate(node, 1)
    await node.catalog.commit({}, [Put(SKIPPED, b"%d" % (SERIALS - 2))], NO_EXTRAS)

    last = await node.catalog.ensure(prefix(), 5)

    assert (slot_of(last.id), slot_of(last.id + 1)) == (slot, slot + 1)
    assert "131,072" in (await refused(node.catalog.ensure(prefix("more"), 5), ErrorCode.QUOTA_EXCEEDED)).detail
    await refused(node.catalog.ensure(prefix(namespace="other"), 5), ErrorCode.QUOTA_EXCEEDED)
    await node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)


async def test_only_the_first_barrier_lists_the_catalog(node):
    listed, real = [], node.store.list
    node.store.list = lambda root: listed.append(root) or real(root)

    for _ in range(3):
        await node.catalog.confirm_all()

    assert len(listed) == 1


async def test_background_jobs_look_only_at_what_has_changed_and_only_in_its_shard(node):
    seen = []
    worklist = Worklist(node.replicas, node.catalog, lambda collection: seen.append(collection.id) is None)
    for number in range(8):
        created = await node.catalog.ensure(prefix(namespace=f"t{number}"), 5)
        seen.clear()

        ((replica, collection),) = worklist.due()
        worklist.finish(replica, collection)

        assert (replica.shard_id, collection) == (node.gateway.placement.shard_of(slot_of(created.id)), created)
        assert (worklist.due(), seen) == ([], [created.id] * SHARDS)


async def test_a_barrier_does_not_wait_for_the_drop_of_what_was_created_after_its_listing(node):
    real = node.store.list

    async def list_then_create(root):
        listing = await real(root)
        await add(node, "late", None)
        return listing

    node.store.list = list_then_create

    await node.catalog.confirm_all()

    assert "late" in node.catalog.namespaces


@pytest.mark.parametrize("placement", ["hashed", "colocated"])
async def test_after_one_conflict_concurrent_creations_meet_no_other(node, placement):
    node.gateway.placement.default = placement
    await node.catalog.ensure(prefix("first"), 5)
    await asyncio.gather(*[node.catalog.ensure(prefix(name), 5) for name in "ab"])

    attempts = []

    def note(record):
        attempts.append(record.id)
        return NO_EXTRAS

    created = await asyncio.gather(
        *[node.catalog.create_collection(prefix(f"c{n}"), CollectionOptions(), 5, note) for n in range(80)]
    )

    assert len({one.id for one in created}) == len(attempts) == 80
    counter = await node.catalog.ids.at_counter(node.catalog.namespace("app").record.slot, 0)
    assert max(node.catalog.by_id) < counter.first


async def test_a_namespace_notices_its_new_collections_and_not_those_of_others(node):
    node.gateway.placement.default = "hashed"
    node.catalog.ids.note_conflict([NEXT_ID])
    await node.catalog.ensure(prefix("first"), 5)
    unchanged = await node.catalog.unchanged_members(node.catalog.namespace("app"))

    await node.catalog.ensure(prefix(namespace="other"), 5)
    assert await node.store.transaction(unchanged, []) is not None
    await node.catalog.ensure(prefix("second"), 5)
    assert await node.store.transaction(unchanged, []) is None
