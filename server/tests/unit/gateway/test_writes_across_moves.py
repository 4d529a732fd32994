"""No write fails, and none is applied twice, because ranges move."""

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.test_contract import append, points
from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get
from server.tests.unit.moving import moving
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.batch import WriteItem
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import Action
from themis_server.gateway.transactions.service import Options
from themis_server.gateway.transactions.transaction import Item
from themis_server.gateway.write import Applied, EntityWrite, WriteOptions
from themis_server.statemachine.command import Status, Write, WriteOp
from themis_server.storage import values
from themis_server.timeseries.tags import identify_series

NUMBERS = range(1, 41)
MODES = {"independent": {"independent": True}, "ordered": {}, "atomic": {"atomic": True}}


def put(number, value, expect=None):
    return EntityWrite(WriteOp.PUT, uuid_to_bytes(uuid(number)), b'{"n":%d}' % value, expect)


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


async def _batch(node, key, mode):
    writes = [put(number, value) for value in (6, 7) for number in NUMBERS]
    results = await write(node.new_gateway(command_bytes_max=300), writes, key, **MODES[mode])
    assert [getattr(result, "outcome", [result])[0] for result in results] == [Status.CREATED] * 40 + [
        Status.REPLACED
    ] * 40
    assert not any(result.replayed for result in results)
    assert [document(await get(node, number)) for number in NUMBERS] == [b'{"n":7}'] * 40


async def _swaps(node, _number):
    swaps = [node.gateway.records.swap(f"lock {number}", b"f", b"", b"mine") for number in range(12)]
    assert await asyncio.gather(*swaps) == [b"mine"] * 12


async def _points(node, _number):
    await asyncio.gather(*[append(node, number) for number in range(1, 13)])
    assert await points(node) == 12


async def _locks(node, number):
    handle = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
    item, service = Item(handle, put(number, 7)), node.gateway.transaction_service
    locked = await service.begin_locked(BACKGROUND, item.write.uuid, [item.entity_key], 1000)
    assert locked is not None
    await service.run(BACKGROUND, [item], Options(), Provenance("test"), locked)
    assert document(await get(node, number)) == b'{"n":7}'


async def _background(node, number):
    handle, one = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE), put(number, 7)

    async def body(transaction):
        transaction.stage(Write(WriteOp.PUT, handle.collection.id, one.uuid, one.document))

    await node.gateway.transaction_service.run_background(one.uuid, body)
    assert document(await get(node, number)) == b'{"n":7}'


def _batch_of(key, mode):
    return pytest.param(lambda node, _number: _batch(node, key, mode), id=f"{mode}-{key}")


@pytest.mark.parametrize(
    "work", [*[_batch_of(key, mode) for key in (None, "key") for mode in MODES], _swaps, _points, _locks, _background]
)
async def test_a_write_through_a_node_with_a_stale_table_succeeds(work):
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        shard_id = cluster.nodes["node-1"].gateway.router.shard_of(identify_series({"host": "a"})[0])
        node = next(node for node in cluster.nodes.values() if not node.shards.leads(shard_id))
        moved, newer_table, waits = owned_by(node, shard_id)[0], node.topology.newer, []
        source, control.stale = node.topology.groups[shard_id], [node]
        await control.move(source, source % 4 + 1)

        async def hear_at_last(epoch):
            waits.append(epoch)
            control.stale = []
            control.announce()
            await newer_table(epoch)

        node.topology.newer = hear_at_last
        await work(node, moved)
        assert waits


async def test_a_transaction_that_began_before_a_move_commits_after_it():
    async with InProcess() as node, moving(node) as control:
        handle = await node.gateway.resolve(prefix().text, Action.CREATE_OR_WRITE)
        number, service = owned_by(node, "shard_001")[0], node.gateway.transaction_service
        item = Item(handle, put(number, 7))
        begun = service.begin(BACKGROUND, item.write.uuid)
        await control.move(1, 2)
        (result,) = (await service.run(BACKGROUND, [item], Options("key"), Provenance("test"), begun)).results
        assert not isinstance(result, ThemisServerError)
        assert document(await get(node, number)) == b'{"n":7}'
