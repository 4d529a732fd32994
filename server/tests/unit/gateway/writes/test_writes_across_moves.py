"""No write fails, and none is applied twice, because ranges move."""

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.references import CASCADE, Shop, address, foreign_key
from server.tests.unit.gateway.test_contract import append, points
from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get
from server.tests.unit.moving import moving
from themis_server._generated.urn import uuid_to_bytes
from themis_server.api.calls.consistency import with_table_epoch, write_headers
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request import session
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.contender import Contender
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.records import identity_of
from themis_server.gateway.transactions.service import Options
from themis_server.gateway.writes.path import Applied, WriteOptions
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.statemachine.commands.command import Status, Write, WriteOp
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.storage import values
from themis_server.timeseries.tags import identify_series

NUMBERS = range(1, 41)
MODES = {"independent": {"independent": True}, "ordered": {}, "atomic": {"atomic": True}}


def put(number, value, expect=None):
    return Write(WriteOp.PUT, 0, uuid_to_bytes(uuid(number)), b'{"n":%d}' % value, expect)


async def write(gateway, writes, key=None, **mode):
    handle = await gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
    return await gateway.writes.write(handle, writes, WriteOptions(key, **mode), Provenance("test"))


async def stored(node):
    handle = await node.gateway.resolve(prefix().text, Action.READ)
    listed = (await node.scanner.page(handle, None, 1000)).entities
    return {key: (orjson.loads(values.document_of(one))["n"], values.version_of(one)) for key, one in listed}


def owned_by(node, shard_id):
    return [number for number in NUMBERS if node.gateway.router.shard_of(uuid(number)) == shard_id]


def lose_commands(gateway, rng):
    """Make a command get lost before or after it is applied; its shard then hears nothing more of the request."""
    propose, lost = gateway.writes.propose, set()

    async def lossy(commands):
        results = []
        for shard_id, command in commands:
            if shard_id not in lost and rng.random() < 0.8:
                results += await propose([(shard_id, command)])
                continue
            if shard_id not in lost and rng.random() < 0.5:
                await propose([(shard_id, command)])
            lost.add(shard_id)
            results.append(outcome_unknown("lost"))
        return results

    gateway.writes.propose = lossy
    return gateway


@pytest.mark.medium
@pytest.mark.parametrize("mode", MODES)
async def test_a_batch_is_applied_once_however_its_retries_are_split(mode):
    rng, model = random.Random(mode), {}
    async with InProcess() as node, moving(node) as control:
        for batch in range(6):
            writes = [put(rng.choice(NUMBERS), 100 * batch + at) for at in range(50)]
            reported = {}
            for is_last in (False, False, False, True):
                gateway = node.new_gateway(command_bytes_max=rng.choice([200, 500, 1 << 20]))
                before = await stored(node) if batch or reported else {}
                results = await write(
                    gateway if is_last else lose_commands(gateway, rng), writes, f"k{batch}", **MODES[mode]
                )
                for at, result in enumerate(results):
                    if isinstance(result, Applied):
                        assert reported.setdefault(at, result.outcome) == result.outcome
                    else:
                        assert (result.code, is_last) == (ErrorCode.OUTCOME_UNKNOWN, False)
                after = await stored(node)
                # Each item has its own, greater value: one that is applied again shows as a step back or a new version.
                assert all(after[key] == old or after[key][0] > old[0] for key, old in before.items())
                source = rng.choice(list(node.topology.shard_map.ranges_since))
                await control.move(source, rng.choice([g for g in range(1, 5) if g != source]), rng.choice([1, 2, 3]))
            for at, one in enumerate(writes):
                assert reported[at].status == (Status.REPLACED if one.uuid in model else Status.CREATED)
                model[one.uuid] = 100 * batch + at, reported[at].version
            assert await stored(node) == model


async def test_another_batch_under_the_same_key_is_refused_after_a_move():
    async with InProcess() as node, moving(node) as control:
        items = [WriteItem(urn(number), b'{"n":1}') for number in NUMBERS]
        await node.batches.write(BACKGROUND, WriteOp.PUT, items, "key")
        written = await stored(node)
        await control.move(1, 2, 2)
        assert (await node.batches.write(BACKGROUND, WriteOp.PUT, items, "key"))[1]
        for other in (items[:-1], items[::-1], items[:1], [*items[:-1], WriteItem(urn(40), b'{"n":2}')]):
            await refused(node.batches.write(BACKGROUND, WriteOp.PUT, other, "key"), ErrorCode.IDEMPOTENCY_KEY_REUSED)
        assert await stored(node) == written


async def test_requests_that_shared_a_key_in_different_shards_are_not_applied_again_when_the_shards_merge():
    async with InProcess() as node, moving(node) as control:
        gateway = node.new_gateway(command_bytes_max=100)
        requests = [[put(number, 1) for number in owned_by(node, shard)] for shard in ("shard_001", "shard_002")]
        for writes in requests:
            assert len(writes) > 1
            await write(gateway, writes, "key", independent=True)
        written = await stored(node)
        for source, target, every in ((1, 2, 1), (2, 3, 2)):
            await control.move(source, target, every)
            for writes in requests:
                results = await write(gateway, writes, "key", independent=True)
                assert {result.code for result in results} == {ErrorCode.IDEMPOTENCY_KEY_REUSED}
        assert await stored(node) == written


async def test_a_record_has_its_latest_value_after_moving_away_and_back():
    async with InProcess() as node, moving(node) as control:
        names, swap = [f"lock {number}" for number in range(12)], node.gateway.records.swap
        for value, (source, target) in enumerate([(1, 2), (2, 1), (1, 2)]):
            for name in names:
                assert await swap(name, b"f", b"v" * value, b"v" * (value + 1)) == b"v" * (value + 1)
            await control.move(source, target)
        assert [await swap(name, b"f", None, b"") for name in names] == [b"vvv"] * len(names)


@pytest.mark.medium
async def test_a_moved_record_stays_in_its_pool():
    async with InProcess() as node, moving(node) as control:
        gateway, key = node.gateway, IdempotencyKey("import-1", KeyOrigin.CALLER)
        batch = [put(number, 1) for number in NUMBERS]
        await write(gateway, batch, key, independent=True)
        await control.move(1, 2)
        for number in range(2 * gateway.writes.commands.limits.idempotency_records_max + 5):
            await write(gateway, batch[::4], IdempotencyKey(str(number), KeyOrigin.UNKNOWN), independent=True)
        assert all([one.replayed for one in await write(gateway, batch, key, independent=True)])


def announce_when_awaited(control, node):
    """Keep a node stale until a write waits for a newer topology; return the list of those waits."""
    newer, waits = node.topology.newer, []

    async def announce(epoch):
        waits.append(epoch)
        control.stale = []
        control.announce()
        await newer(epoch)

    node.topology.newer = announce
    return waits


async def _batch(node, key, mode):
    writes = [put(number, value) for value in (6, 7) for number in NUMBERS]
    results = await write(node.new_gateway(command_bytes_max=300), writes, key, **MODES[mode])
    assert [getattr(result, "outcome", [result])[0] for result in results] == [Status.CREATED] * 40 + [
        Status.REPLACED
    ] * 40
    # A call that timed out on a slow machine is repeated, and then rightly replayed.
    assert node.dispatcher.repeated or not any(result.replayed for result in results)
    assert [document(await get(node, number)) for number in NUMBERS] == [b'{"n":7}'] * 40


async def _swaps(node, _number):
    swaps = [node.gateway.records.swap(f"lock {number}", b"f", b"", b"mine") for number in range(12)]
    assert await asyncio.gather(*swaps) == [b"mine"] * 12


async def _points(node, _number):
    await asyncio.gather(*[append(node, number) for number in range(1, 13)])
    assert await points(node) == 12


async def _locks(node, number):
    handle = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
    item, service = Item.bound(handle, put(number, 7)), node.gateway.transaction_service
    contender = Contender(node.gateway.reservations)
    await contender.reserve(BACKGROUND, ReadSet(node.gateway.resolver, BACKGROUND), [item.entity_key], 1, 0)
    assert contender.reservation
    await service.run(BACKGROUND, [item], Options(reservation=contender.reservation), Provenance("test"))
    contender.release()
    assert document(await get(node, number)) == b'{"n":7}'


async def _background(node, number):
    handle, one = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE), put(number, 7)

    async def body(transaction):
        transaction.buffer(Write(WriteOp.PUT, handle.collection.id, one.uuid, one.document))

    await node.gateway.transaction_service.run_background(one.uuid, body)
    assert document(await get(node, number)) == b'{"n":7}'


def _batch_of(key, mode):
    return pytest.param(lambda node, _number: _batch(node, key, mode), id=f"{mode}-{key}")


@pytest.mark.medium
@pytest.mark.parametrize(
    "work", [*[_batch_of(key, mode) for key in (None, "key") for mode in MODES], _swaps, _points, _locks, _background]
)
async def test_a_write_through_a_node_with_a_stale_table_succeeds(work):
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        shard_id = cluster.nodes["node-1"].gateway.router.shard_of(identify_series({"host": "a"})[0])
        node = next(node for node in cluster.nodes.values() if not node.shards.leads(shard_id))
        moved = owned_by(node, shard_id)[0]
        source, control.stale = node.topology.groups[shard_id], [node]
        await control.move(source, source % 4 + 1)
        waits = announce_when_awaited(control, node)
        await work(node, moved)
        assert waits


async def test_a_transaction_that_began_before_a_move_commits_after_it():
    async with InProcess() as node, moving(node) as control:
        handle = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
        number, service = owned_by(node, "shard_001")[0], node.gateway.transaction_service
        item = Item.bound(handle, put(number, 7))
        begun = service.begin(BACKGROUND, item.write.uuid)
        await control.move(1, 2)
        (result,) = (await service.run(BACKGROUND, [item], Options("key"), Provenance("test"), begun)).results
        assert not isinstance(result, ThemisServerError)
        assert document(await get(node, number)) == b'{"n":7}'


@pytest.mark.parametrize("in_query", [False, True])
async def test_a_session_does_not_read_from_a_lagging_replica_of_the_former_owner(in_query):
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        nodes = list(cluster.nodes.values())
        stale = next(
            node for node in nodes if not node.shards.leads("shard_001") and not node.shards.leads("shard_002")
        )
        current, number = next(node for node in nodes if node is not stale), owned_by(stale, "shard_001")[0]
        await write(current.gateway, [put(number, 1)])
        collection = (await stale.gateway.resolve(prefix().text, Action.READ)).collection
        replica, key = stale.replicas.by_shard["shard_001"], uuid_to_bytes(uuid(number))
        await cluster.until(lambda: replica.get(collection.id, key) is not None)
        control.stale, stale.held = [stale], True
        await control.move(1, 2)
        written = await current.gateway.entities.write(
            BACKGROUND, WriteOp.PUT, prefix().text, uuid(number), b'{"n":2}', None, None
        )
        head = with_table_epoch(write_headers(written.served), current.topology.table_epoch)
        seen = session.parse(dict(line.split(": ") for line in head.splitlines())[session.HEADER])

        async def read(seen):
            consistency = Consistency(Level.EVENTUAL, session=seen)
            if in_query:
                return values.document_of((await stale.gateway.read_session(consistency).fetch(collection, key))[0])
            return document(
                await stale.gateway.entities.read(stale.gateway.context(consistency), prefix().text, uuid(number))
            )

        assert await read({"shard_002": seen["shard_002"]}) == b'{"n":1}'
        reading, wire = asyncio.create_task(read(seen)), cluster.wires[stale.me.node_id]
        calls = len(wire.calls)
        await cluster.until(lambda: reading.done() or len(wire.calls) > calls)
        control.stale, stale.held = [], False
        control.announce()
        assert await reading == b'{"n":2}'


async def test_a_cascade_finds_all_children_when_a_move_overtakes_its_lookup():
    async with InProcess() as node, moving(node) as control:
        shop = Shop(node)
        await shop.define("orders", foreign_key("user", "users", CASCADE))
        await shop.put("users/u")
        assert await shop.batch({f"orders/o{number}": {"user": "u"} for number in NUMBERS}) == {}
        look_up, lookups = node.shards.index_lookup, []
        locked = node.topology.groups[node.gateway.router.shard_of(address("users/u")[1])]

        async def overtaken(*arguments):
            lookups.append(arguments)
            if len(lookups) == 1:
                await control.move(locked % 4 + 1, (locked + 1) % 4 + 1)
            return await look_up(*arguments)

        node.shards.index_lookup = overtaken
        await shop.delete("users/u")
        assert lookups
        assert await shop.rows("orders") == {}


async def test_a_transaction_is_not_replayed_from_the_copy_that_a_former_owner_has_of_a_record():
    async with InProcess() as node, moving(node) as control:
        identity, service = identity_of("journal", b"f" * 16), node.gateway.transaction_service
        handle = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
        await node.gateway.records.swap("journal", identity.fingerprint, b"", b"old")
        begun = service.begin(BACKGROUND, identity.anchor)
        await control.move(begun.coordinator.home, begun.coordinator.home % 4 + 1)
        await node.gateway.records.swap("journal", identity.fingerprint, b"old", b"new")
        items = [Item.bound(handle, put(1, 1))]
        report = await service.run(BACKGROUND, items, Options(identity=identity), Provenance("test"), begun)
        assert (report.replayed, report.value) == (True, b"new")
