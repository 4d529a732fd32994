"""Whole range moves under concurrent clients, compared with a dictionary."""

import asyncio
import random

import orjson
import pytest
from msgspec.structs import replace

from server.tests.unit.gateway.test_contract import append, points
from server.tests.unit.inprocess import InProcess, prefix, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from server.tests.unit.moving import moving
from themis_server._generated.urn import uuid_to_bytes
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.maintenance.moves import service
from themis_server.maintenance.moves.effects import RunSize, StepSize
from themis_server.metadata.topology import moves
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.commands.moves import AbortMove, BeginMove, Phase
from themis_server.statemachine.moves import participant
from themis_server.storage import keys, values
from themis_server.storage.runs.store import RunWriter

pytestmark = pytest.mark.medium

NUMBERS = range(1, 121)


@pytest.fixture(autouse=True)
def small_steps(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(8, 1000, RunSize(12, 1000, rows_min=8)))


async def fill(node):
    await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(n), b'{"n":0}') for n in NUMBERS], None)
    return await node.gateway.resolve(prefix().text, Action.READ)


def stored_entities(node, collection):
    return [key[-16:] for group in range(1, 5) for key, _ in node.state.scan(*keys.entity_range(group, collection))]


async def test_no_request_fails_and_no_read_is_wrong_while_ranges_move_back_and_forth():
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        nodes, rng = list(cluster.nodes.values()), random.Random(1)
        handle, model, appended = await fill(nodes[0]), dict.fromkeys(NUMBERS, 0), 0

        async def move_ranges():
            for _ in range(8):
                source = rng.choice(list(nodes[0].topology.shard_map.ranges_since))
                await control.move(source, rng.choice([g for g in range(1, 5) if g != source]), rng.choice([1, 2]))

        async def write(numbers):
            first, second = rng.sample(numbers, 2)
            model[first] += 1
            if rng.random() < 0.5:
                await put(rng.choice(nodes), first, b'{"n":%d}' % model[first])
            else:
                model[second] += 1
                items = [TransactionItem(WriteOp.PUT, urn(n), b'{"n":%d}' % model[n]) for n in (first, second)]
                await rng.choice(nodes).gateway.transactions.execute(BACKGROUND, items, None)
            assert document(await get(rng.choice(nodes), first)) == b'{"n":%d}' % model[first]

        async def write_points():
            nonlocal appended
            appended += 1
            await append(rng.choice(nodes), appended)
            assert await points(rng.choice(nodes)) == appended

        async def read_all():
            node = rng.choice(nodes)
            assert sum((await node.scanner.count(handle))[0].values()) == len(NUMBERS)
            listed = (await node.scanner.page(handle, None, 1000)).entities
            assert [key for key, _ in listed] == [uuid_to_bytes(uuid(n)) for n in NUMBERS]
            results, _ = await node.batches.read(BACKGROUND, [urn(n) for n in NUMBERS])
            assert [error for _, _, error in results if error] == []

        async def repeat(step, *arguments):
            while not mover.done():
                await step(*arguments)
                await asyncio.sleep(0.001)

        async with asyncio.TaskGroup() as tasks:
            mover = tasks.create_task(move_ranges())
            for work in (
                repeat(write, NUMBERS[::2]),
                repeat(write, NUMBERS[1::2]),
                repeat(write_points),
                repeat(read_all),
            ):
                tasks.create_task(work)

        listed = (await nodes[0].scanner.page(handle, None, 1000)).entities
        assert [orjson.loads(values.document_of(stored))["n"] for _, stored in listed] == list(model.values())
        assert sum(model.values()) > 0
        await cluster.until(
            lambda: all(len(stored_entities(node, handle.collection.id)) == len(NUMBERS) for node in nodes)
        )


async def test_a_scan_that_began_before_moves_sees_each_row_once():
    async with InProcess() as node, moving(node) as control:
        collection = (await fill(node)).collection.id
        session, seen = node.gateway.read_session(STRONG), []
        pending = dict.fromkeys([place.group for place in session.placements()])
        plan = iter([(1, 2, 2), (2, 3, 1), (3, 1, 2), (4, 2, 1), (1, 4, 1)])
        while pending:
            for group, after in list(pending.items()):
                pairs, more = await session.scan_page(collection, group, after, 4, 1000)
                seen += [key for key, _ in pairs]
                if more:
                    pending[group] = pairs[-1][0]
                else:
                    del pending[group]
            if step := next(plan, None):
                await control.move(*step)

        assert next(plan, None) is None
        assert sorted(seen) == [uuid_to_bytes(uuid(n)) for n in NUMBERS]


async def test_a_retry_is_replayed_by_the_new_owner():
    async with InProcess() as node, moving(node) as control:
        first = await put(node, 1, b'{"n":1}', "key")
        await put(node, 1, b'{"n":2}')
        source = node.topology.groups[node.router.shard_of(uuid(1))]
        await control.move(source, source % 4 + 1)

        assert (await put(node, 1, b'{"n":1}', "key")).version == first.version
        assert document(await get(node, 1)) == b'{"n":2}'
        assert (await put(node, 1, b'{"n":3}')).version > first.version


@pytest.mark.parametrize("fault", ["command", "run", "ingestion", "cutover"])
async def test_a_planted_difference_stops_the_move(fault, monkeypatch):
    async with InProcess() as node, moving(node) as control:
        collection = (await fill(node)).collection.id
        number = next(n for n in NUMBERS if node.router.shard_of(uuid(n)) == "shard_001")
        apply, observe, add = participant.MoveParticipant._import, participant.MoveParticipant.observe, RunWriter.add

        def change_the_rows(self, command, proposed, overlay):
            rows = [(key, value.replace(b":0}", b":1}") if key[:1] == b"E" else value) for key, value in command.rows]
            apply(self, replace(command, rows=tuple(rows)), proposed, overlay)

        def lose_a_change(self, effects, earlier):
            observe(self, effects, earlier)
            if self.record.phase == Phase.DRAINING:
                participant.move_rows.store_tallies(effects, 1, {collection: participant.Tally(0, 0, 1)})

        if fault == "command":
            monkeypatch.setattr(service, "_STEP", StepSize(8, 1000))
            monkeypatch.setattr(participant.MoveParticipant, "_import", change_the_rows)
        elif fault == "run":  # a row that is not in the sample
            monkeypatch.setattr(RunWriter, "add", lambda self, rows: add(self, rows[:1] + rows[2:]))
        elif fault == "ingestion":
            monkeypatch.setattr(node.state, "ingest", lambda *_, **__: iter(()))
        else:
            monkeypatch.setattr(participant.MoveParticipant, "observe", lose_a_change)
        ended = await control.ended(await control.begin(1, 2))

        assert (ended.state, node.topology.table_epoch) == ("canceled", 1)
        assert f"differs from shard_001 in the collections with the ids [{collection}]" in ended.error
        assert len(stored_entities(node, collection)) == len(NUMBERS)
        assert (await put(node, number)).served.shard_id == "shard_001"


async def test_a_move_that_is_canceled_halfway_leaves_no_copy():
    async with InProcess() as node, moving(node) as control:
        collection = (await fill(node)).collection.id
        move_id = await control.begin(1, 2)
        while len(stored_entities(node, collection)) == len(NUMBERS):
            await asyncio.sleep(0)
        await control.change(lambda topology: moves.cancel(topology, move_id))

        assert (await control.ended(move_id)).state == "canceled"
        assert len(stored_entities(node, collection)) == len(NUMBERS)
        await control.move(1, 2)


async def test_a_move_without_a_manifest_is_rolled_back(monkeypatch):
    async with InProcess() as node, moving(node) as control:
        collection = (await fill(node)).collection.id
        with monkeypatch.context() as patch:
            patch.setattr(participant.move_manifest, "create", lambda *_: None)
            ended = await control.ended(await control.begin(1, 2))

        assert ended.state == "canceled"
        assert "start the rebalance again" in ended.error
        await control.move(1, 2)
        assert len(stored_entities(node, collection)) == len(NUMBERS)


async def test_a_move_that_is_canceled_before_the_rules_are_active_cannot_begin_later(monkeypatch):
    async with InProcess() as node, moving(node) as control:
        await fill(node)
        send, aborts = node.shards.move, []

        async def spy(group, command, timeout_s):
            result = await send(group, command, timeout_s)
            if isinstance(command, AbortMove):
                aborts.append(group)
            return result

        with monkeypatch.context() as patch:
            patch.setattr(rules, "MOVES", 1000)
            patch.setattr(node.shards, "move", spy)
            move_id = await control.begin(1, 2)
            await control.change(lambda topology: moves.cancel(topology, move_id))
            async with asyncio.timeout(30):
                while len(aborts) < 2:
                    await asyncio.sleep(0.001)
        canceled = await control.ended(move_id)

        assert not (await send(2, BeginMove(move_id, canceled.ranges, is_source=False), 30)).is_applied
        await control.move(1, 2)
