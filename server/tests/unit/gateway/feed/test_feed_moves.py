"""The change feed while ranges move, compared with a record of the acknowledged writes."""

import asyncio
import itertools
import math
import random

import orjson
import pytest

from server.tests.unit.gateway.feed.test_feed import drain, now, put, read, trim_all, urn_of, waiting, write
from server.tests.unit.inprocess import SHARDS, InProcess, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.moving import moving
from themis_server._generated.names import key_of
from themis_server.errors import ErrorCode
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed import reader, watcher
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import shard_changes
from themis_server.metadata.topology.model import shard_id
from themis_server.shard.reads import feed as feed_reads
from themis_server.statemachine.commands.command import WriteOp

NAMES = [f"k{number}" for number in range(60)]
NEW = SHARDS


@pytest.fixture(autouse=True)
def last_shard_is_new(monkeypatch):
    build = topologies.build_token_table
    monkeypatch.setattr(topologies, "build_token_table", lambda shards, count: build(shards[:-1], count))


def names_in(node, group):
    return [name for name in NAMES if node.topology.table.shard_for_uuid(key_of(name).uuid) == shard_id(group)]


class Consumer:
    """Stops anywhere in a batch, and continues at any node."""

    def __init__(self, nodes, chance, since):
        self.nodes, self.chance, self.since = nodes, chance, since
        self.delivered = []

    async def step(self, wait_s=0):
        batch = await read(self.chance.choice(self.nodes), self.since, limit=self.chance.randint(1, 9), wait_s=wait_s)
        taken = batch.changes[: self.chance.randint(1, 9)]
        self.delivered += taken
        self.since = batch.position if taken == batch.changes else taken[-1].position
        return batch.caught_up and taken == batch.changes

    async def check(self, history):
        while not await self.step():
            pass
        last = {}
        for change in self.delivered:
            assert change.version > last.get(change.key, 0), f"feed differs: out of order: {change}"
            if change.key in last:
                previous = max([at for at in history[change.key] if at < change.version])
                assert last[change.key] == previous, f"feed differs: a revision is missing before {change}"
                before = change.before and orjson.loads(change.before)
                assert history[change.key][previous] == before, f"feed differs: wrong previous document: {change}"
            last[change.key] = change.version
            document = change.document and orjson.loads(change.document)
            assert history[change.key][change.version] == document, f"feed differs: wrong document: {change}"
        assert last == {name: max(writes) for name, writes in history.items()}, "feed differs: a last write is missing"
        deletes = {(name, at) for name, writes in history.items() for at, found in writes.items() if found is None}
        assert deletes <= {(one.key, one.version) for one in self.delivered}, "feed differs: a delete is missing"


async def check_moves(nodes, seed, *, writes_per_move):
    chance, numbers, history = random.Random(seed), itertools.count(), {name: {} for name in NAMES}

    async def change(name):
        writes = history[name]
        exists = writes and writes[max(writes)] is not None
        op, document = (
            (WriteOp.DELETE, None) if exists and chance.random() < 0.4 else (WriteOp.PUT, {"n": next(numbers)})
        )
        writes[(await write(chance.choice(nodes), op, name, document)).version] = document

    async def writer(names):
        for _ in range(writes_per_move):
            await change(chance.choice(names))

    async def follow():
        while not is_done:
            await live.step(wait_s=0.01)

    for name in NAMES:
        await change(name)
    start, is_done = (await read(nodes[0], "start")).position, False
    live, slow, late, lagging = [Consumer(nodes, chance, start) for _ in range(4)]
    while not await lagging.step():
        pass
    async with moving(*nodes) as control, asyncio.timeout(60), asyncio.TaskGroup() as tasks:
        tasks.create_task(follow())
        for _ in range(10):
            source = chance.choice(sorted(nodes[0].topology.shard_map.ranges_since))
            target = chance.choice([group for group in range(1, SHARDS + 1) if group != source])
            move = control.move(source, target, chance.choice([1, 2]))
            await asyncio.gather(move, writer(NAMES[:50:2]), writer(NAMES[1:50:2]), slow.step())
        is_done = True
    for consumer in live, slow, late, lagging:
        await consumer.check(history)


@pytest.mark.slow
@pytest.mark.parametrize(("seed", "events_max"), [(0, 3), (1, 3), (2, 1024), (3, 1024)])
async def test_live_listing_and_lagging_consumers_follow_random_moves(seed, events_max, monkeypatch):
    monkeypatch.setattr(feed_reads, "_EVENTS_MAX", events_max)
    async with InProcess() as node:  # its clock stands still, so the versions of the shards drift apart
        await check_moves([node], seed, writes_per_move=15)


@pytest.mark.medium
async def test_consumers_follow_random_moves_through_any_node():
    async with InProcessCluster() as cluster:
        await check_moves(list(cluster.nodes.values()), 0, writes_per_move=8)


def skip_moved_entities(monkeypatch):
    item = feed_reads._item
    monkeypatch.setattr(feed_reads._Revisions, "overwritten", lambda *_: None)
    monkeypatch.setattr(feed_reads, "_item", lambda *args: None if (one := item(*args)) and one.has_moved else one)


def overtake_the_source(monkeypatch):
    monkeypatch.setattr(reader, "_safe_version", lambda *_: math.inf)
    monkeypatch.setattr(feed_reads, "_EVENTS_MAX", 3)


def list_later_writes(monkeypatch):
    async def none(*_):
        return set()

    monkeypatch.setattr(reader.FeedReader, "_written_later", none)


@pytest.mark.medium
@pytest.mark.parametrize("plant", [skip_moved_entities, overtake_the_source, list_later_writes])
async def test_the_check_finds_a_planted_fault(plant, monkeypatch):
    plant(monkeypatch)

    async def search():
        # A fault shows only in some interleavings, and the move service runs on the real clock.
        for seed in range(10):
            async with InProcess() as node:
                await check_moves([node], seed, writes_per_move=15)

    with pytest.raises(AssertionError, match="feed differs"):
        await search()


async def test_moves_deliver_nothing_and_moved_documents_come_in_batches_of_the_usual_size(monkeypatch):
    monkeypatch.setattr(reader, "BATCH_BYTES_MAX", 2000)
    async with InProcess() as node, moving(node) as control:
        await put(node, "first")
        before = await now(node)
        for name in NAMES:
            await put(node, name, {"text": "x" * 900})
        after = await now(node)
        for source, target in (1, NEW), (NEW, 1), (2, NEW):
            await control.move(source, target)
        assert (await drain(node, after))[0] == []
        assert sorted((await drain(node, before))[0]) == sorted(("put", name) for name in NAMES)


async def test_a_listing_after_a_move_leaves_a_later_transaction_to_its_event():
    async with InProcess() as node, moving(node) as control:
        names = [names_in(node, group)[0] for group in (1, 2)]
        for name in names:
            await put(node, name)
        start = (await read(node, "start")).position
        for name in names:
            await write(node, WriteOp.DELETE, name)
        items = [TransactionItem(WriteOp.PUT, urn_of(name), b"{}", name=name) for name in names]
        await node.gateway.transactions.execute(BACKGROUND, items, None)
        for source in 1, 2:
            await control.move(source, NEW)
        seen, _ = await drain(node, start)
        for name in names:
            assert [kind for kind, key in seen if key == name] == ["delete", "put"]


async def test_a_listing_after_a_move_leaves_a_later_write_of_a_lagging_shard_to_its_event():
    async with InProcess() as node, moving(node) as control:
        name = names_in(node, 1)[0]
        await put(node, name)
        for _ in range(10):  # the clock stands still, so this shard's versions run ahead
            await put(node, names_in(node, 2)[0])
        start = (await read(node, "start")).position
        await write(node, WriteOp.DELETE, name)
        await put(node, name)
        await control.move(1, NEW)
        assert [kind for kind, key in (await drain(node, start))[0] if key == name] == ["delete", "put"]


async def test_a_waiting_consumer_gets_a_write_to_a_new_shard(monkeypatch):
    monkeypatch.setattr(watcher, "_HOLD_MS", 20)
    async with InProcess() as node, moving(node) as control:
        await put(node, names_in(node, 2)[0])
        poll = await waiting(node, await now(node))
        await control.move(1, NEW)
        name = names_in(node, NEW)[0]
        await put(node, name)
        assert [change.key for change in (await poll).changes] == [name]
        node.gateway.feeds.close()


async def test_a_node_that_does_not_know_of_a_move_continues_a_position_from_after_it():
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        stale, other, _ = cluster.nodes.values()
        for group in 1, NEW:
            await cluster.move(group, other)
        await put(stale, "first")
        control.stale.append(stale)
        await control.move(1, NEW)
        since, name = await now(other), names_in(other, NEW)[0]
        await put(other, name)
        repeated, reading = stale.dispatcher.repeated, asyncio.create_task(drain(stale, since))
        await cluster.until(lambda: stale.dispatcher.repeated > repeated)
        control.stale.clear()
        control.announce()
        assert (await reading)[0] == [("put", name)]


async def test_only_a_position_that_needs_a_deleted_shard_expires():
    async with InProcess() as node, moving(node) as control:
        await put(node, "first")
        before_it_had_keys = await now(node)
        await control.move(1, NEW)
        behind, name = await now(node), names_in(node, NEW)[0]
        await put(node, name)
        await control.move(NEW, 2)
        await control.change(lambda topology: shard_changes.retire(topology, NEW))
        seen, current = await drain(node, behind)
        assert seen == [("put", name)]
        await control.change(lambda topology: shard_changes.delete(topology, topology.shard(shard_id(NEW))))
        for since in behind, before_it_had_keys:
            assert shard_id(NEW) in (await refused(read(node, since), ErrorCode.POSITION_EXPIRED)).detail
        await trim_all(node)
        starts = current, await now(node)
        await put(node, name)
        for start in starts:
            seen, since = await drain(node, start)
            assert seen == [("put", name)]
            assert NEW not in [cursor.group for cursor in positions.decode(since).cursors]
            assert (await drain(node, since))[0] == []
