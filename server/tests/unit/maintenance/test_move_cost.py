"""What a move reads, what it carries, and what paces it."""

import random
import time
from collections import Counter
from itertools import count, pairwise

import pytest

from server.tests import memory_engine
from server.tests.unit.backup.test_moves import Node
from server.tests.unit.inprocess import urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.moving import moving
from themis_server.admission.controller import AdmissionController
from themis_server.errors import outcome_unknown
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.indexes.secondary.entries import Index
from themis_server.maintenance.moves import service
from themis_server.maintenance.moves.effects import RunSize, StepSize
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Pace
from themis_server.statemachine.commands.command import BackfillIndex, SetIndexes, WriteOp, encode_command
from themis_server.statemachine.commands.moves import Phase, Tally
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.moves import move_manifest, move_rows
from themis_server.storage import keys, placement
from themis_server.storage.engine import Overlay
from themis_server.storage.hash_ranges import HashRanges

EIGHTH, HALF = HashRanges([(0, 1 << 61)]), HashRanges([(0, 1 << 63)])


def count_reads(monkeypatch):
    """Return a counter of the entities that storage returns from now on, by shard."""
    read, selected, get = Counter(), memory_engine._selected, memory_engine.MemoryEngine.get

    def counted(key, value):
        if key[:1] == b"E" and value is not None:
            read[int.from_bytes(key[1:3])] += 1
        return key, value

    monkeypatch.setattr(
        memory_engine, "_selected", lambda *arguments: (counted(*pair) for pair in selected(*arguments))
    )
    monkeypatch.setattr(memory_engine.MemoryEngine, "get", lambda self, key: counted(key, get(self, key))[1])
    return read


def entities(node):
    return Counter([int.from_bytes(key[1:3]) for key, _ in node.state.scan(b"E", b"F")])


async def write_batch(node, key=None):
    results, _, _ = await node.batches.write(
        BACKGROUND, WriteOp.PUT, [WriteItem(urn(n), b"{}") for n in range(1, 801)], key
    )
    return [result.version for result in results]


async def create_indexes(node, number_max):
    ((key, _),) = node.state.scan(b"E", b"F", 1)
    indexes = tuple([Index(number, (f"f{number}",)) for number in range(1, number_max + 1)])
    command = SetIndexes(move_rows.collection_of(keys.without_shard(key)), 1 << 20, "default", indexes)
    for replica in [node.replicas.by_group[group] for group in range(1, 5)]:
        await replica.propose(encode_command(command))
        for index in indexes:
            await replica.propose(encode_command(BackfillIndex(command.collection, index.number, 1000)))


async def test_a_move_reads_its_source_once_and_nothing_of_its_target(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(4, 1 << 20))
    async with Node() as node:
        await write_batch(node)
        before = entities(node)
        with monkeypatch.context() as patch:
            read = count_reads(patch)
            await node.move(1, 2, EIGHTH)

        moved = entities(node)[2] - before[2]
        assert 10 < moved == before[1] - entities(node)[1]
        assert read == {1: before[1]}


@pytest.mark.medium
async def test_a_move_by_runs_reads_no_document_for_its_purge_and_a_sample_of_its_target(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(4, 1 << 20, RunSize(10_000, 1 << 20, rows_min=1)))
    async with Node() as node:
        await write_batch(node)
        await create_indexes(node, 2)
        before = entities(node)
        with monkeypatch.context() as patch:
            read = count_reads(patch)
            await node.move(1, 2, HALF)

        assert 50 < entities(node)[2] - before[2] == before[1] - entities(node)[1]
        assert read[1] == before[1] + 3  # the mover looks three times at the first key of the collection
        assert read[2] == 1
        assert len(list(node.state.scan(b"A", b"B"))) == 2 * 800


@pytest.mark.medium
async def test_a_step_takes_fewer_rows_the_more_indexes_they_have(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(60, 1 << 20))
    async with Node() as node:
        await write_batch(node)
        await create_indexes(node, 12)
        counts = [entities(node)]

        async def note():
            counts.append(entities(node))

        node.after_step = note
        await node.move(1, 2, HALF)

        assert counts[-1].total() == 800
        for shard in (1, 2):
            assert max([abs(after[shard] - before[shard]) for before, after in pairwise(counts)]) in (4, 5)


async def test_the_record_of_a_batch_brings_only_the_items_that_move():
    async with Node() as node:
        versions = await write_batch(node, "key")
        await node.move(1, 2, EIGHTH)

        ((_, record),) = node.state.scan(b"I\0\2", b"I\0\3")
        assert len(idempotency.hashes_of(record)) == entities(node)[2]
        await node.move(2, 3, HALF)
        await node.move(3, 1)
        assert await write_batch(node, "key") == versions


@pytest.mark.medium
async def test_a_move_that_is_interrupted_among_writes_loses_and_leaves_nothing(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(4, 1 << 20))
    monkeypatch.setattr(service, "_POLL_S", 0)
    async with Node() as node:
        await node.change(200)
        for source, target in ((1, 2), (2, 3), (3, 1)):

            async def disturb(source=source):
                if not move_rows.load_record(node.state, source).is_verified:
                    await node.change(2)
                if node.chance.random() < 0.05:
                    raise outcome_unknown("the answer was lost")

            node.after_step = disturb
            await node.move(source, target, ~EIGHTH)

            await node.check(node.model)
            manifest, owned = keys.move_manifest(source), node.replicas.by_group[source].ownership.ranges
            assert not list(node.state.scan(manifest, keys.after_prefix(manifest)))
            assert not move_rows.select(
                ~owned, move_rows.scan(node.state, source, move_rows.DATA, b"", 9999, 1 << 30).rows
            )


@pytest.mark.medium
async def test_a_move_ends_although_clients_change_more_rows_per_step_than_a_step_takes(monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(4, 1 << 20))
    async with Node() as node:
        await write_batch(node)
        moving_urns = [urn(n) for n in range(1, 801) if node.router.shard_of(uuid(n)) == "shard_001"][:10]
        steps = count()

        async def write_until_the_freeze():
            assert next(steps) < 200
            if move_rows.load_record(node.state, 1).phase == Phase.EXPORTING:
                await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(one, b"{}") for one in moving_urns], None)

        node.after_step = write_until_the_freeze
        await node.move(1, 2)

        assert entities(node).total() == 800


@pytest.mark.parametrize("limit", [1, 7, 256, 257, 1000])
def test_a_manifest_lists_each_key_once_and_in_order(limit):
    chance, overlay = random.Random(limit), Overlay(memory_engine.MemoryEngine())
    every = [chance.choice([b"E", b"W"]) + chance.randbytes(20) for _ in range(700)]
    copied = sorted(every[:600])
    for start, end in pairwise([0, 1, 2, 3, 4, 260, 600]):
        move_manifest.add_keys(overlay, 1, copied[start:end])
    for key in every[500:]:
        move_manifest.add_delta(overlay, 1, key, Tally(1, 1, 1))

    listed = []
    while len(found := move_manifest.next_keys(overlay, 1, listed[-1] + b"\0" if listed else b"", limit)) == limit:
        listed += found
    assert listed + found == sorted(every)


@pytest.mark.parametrize("collection", [7, placement.prefix_placed(7), placement.colocated_id(3, 7)])
def test_hashes_of_a_page_are_those_of_its_rows(collection):
    page = [keys.entity_prefix(1, collection) + random.Random(n).randbytes(16) for n in range(20)]
    assert placement.row_hashes(page) == [placement.placement_hash(placement.row_placement(key)) for key in page]


async def test_a_gradual_move_asks_for_admission_by_every_replica(monkeypatch):
    asked = set()
    monkeypatch.setattr(AdmissionController, "share_with", lambda self, nodes: asked.update(nodes) or 1.0)
    async with InProcessCluster() as cluster, moving(*cluster.nodes.values()) as control:
        await control.move(1, 2)

        assert asked == {node.me.node_id for node in cluster.nodes.values()}


@pytest.mark.medium
async def test_the_rate_limit_is_a_ceiling_also_on_an_idle_node():
    async with Node() as node:
        await write_batch(node)
        size = sum([len(value) for _, value in node.state.scan(b"E\0\1", b"E\0\2")])
        async with moving(node) as control:
            ranges, began_s = node.topology.shard_map.ranges("shard_001"), time.monotonic()
            begun = await control.change(lambda now: moves.begin(now, 1, 2, ranges, Pace(bytes_per_s=4 * size)))

            assert (await control.ended(begun.epoch)).state == "done"
            assert time.monotonic() - began_s > 0.24
