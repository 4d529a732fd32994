"""Restores of collections that are large enough to be loaded as sorted runs."""

from __future__ import annotations

import asyncio
from itertools import count, cycle

import pytest

from server.tests.unit.backup.transfer import EVERYTHING, back_up, documents, id_of, restore
from server.tests.unit.inprocess import InProcess, refused, urn
from server.tests.unit.inprocess_cluster import put
from server.tests.unit.sorted_runs import ingested
from themis_server._generated.urn import split_urn
from themis_server.backup import chunk_loader
from themis_server.backup.chunks import Chunk, encode_chunk
from themis_server.backup.errors import BackupError
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import open_repository
from themis_server.backup.restore import Restorer
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.loading.run_loader import RunLoader
from themis_server.gateway.request.context import BACKGROUND
from themis_server.indexes.secondary.entries import Index
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine.commands.command import SetIndexes, WriteOp, encode_command
from themis_server.statemachine.commands.moves import BeginMove
from themis_server.statemachine.contents.indexes import PROVISIONAL

pytestmark = pytest.mark.medium

__all__ = ["ingested"]

USERS = {number: b'{"n": %d}' % number for number in range(80)}


@pytest.fixture
def repository(tmp_path):
    return open_repository(str(tmp_path))


@pytest.fixture
async def source():
    async with InProcess() as node:
        await asyncio.gather(*[put(node, number, document) for number, document in USERS.items()])
        yield node


@pytest.fixture
async def target(ingested):
    async with InProcess() as node:
        yield node


@pytest.fixture
async def planned(source, repository):
    plan, (files,), _ = plan_restore(repository, id_of(await back_up(source, repository)), EVERYTHING)
    return plan, [repository.read(*file) for file in files]


def restorer(node):
    return Restorer(node.gateway, node.changes, node.store, node.clock)


async def send(planned, next_restorer, passes_max=5):
    """Do what the command of release 0.5 does; return how often it went through the chunks."""
    plan, chunks = planned
    for passes in range(passes_max):
        if (status := await next_restorer().advance(plan, overwrite=False, is_first=not passes)).state == "done":
            return passes
        for number in range(status.chunks[0], len(chunks)):
            await next_restorer().load(plan.id, 0, number, chunks[number])
    raise AssertionError("the restore makes no progress")


async def test_a_full_backup_is_ingested_and_leaves_no_file(source, target, repository, ingested):
    target.ingestion.start()

    await restore(target, repository, await back_up(source, repository))

    assert await documents(target) == USERS
    assert sum(ingested) == len(USERS)
    async with asyncio.timeout(20):
        while target.state.runs.names() or target.state.bulk_loads():
            await asyncio.sleep(0.01)


@pytest.mark.parametrize("deleted", [(), (3, 40, 79)])
async def test_increments_override_what_was_ingested(source, target, repository, ingested, deleted):
    backup = await back_up(source, repository)
    for generation in range(2):
        for number in deleted[generation::2]:
            await source.entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(number)), b"", None, None)
        for number in range(0, 100, 4):
            await put(source, number, b'{"generation": %d}' % generation)
        backup = await back_up(source, repository, backup)

    await restore(target, repository, backup)

    assert backup.parent is not None
    assert ingested
    assert await documents(target) == await documents(source)


async def test_chunks_that_a_node_had_only_collected_are_sent_again(target, planned, ingested):
    before, after, requests = restorer(target), restorer(target), count()

    assert await send(planned, lambda: before if next(requests) < 2 else after) == 2

    assert await documents(target) == USERS
    assert sum(ingested) == len(USERS)


async def test_chunks_may_reach_the_nodes_in_turn(target, planned):
    assert await send(planned, cycle([restorer(target) for _ in range(3)]).__next__) == 2

    assert await documents(target) == USERS


async def test_each_chunk_may_reach_another_node_in_every_pass(target, planned):
    nodes = [restorer(target) for _ in range(len(planned[1]) + 1)]

    await send(planned, cycle(nodes).__next__, passes_max=2 * len(nodes))

    assert await documents(target) == USERS


async def test_an_idle_batch_is_loaded(target, planned, monkeypatch):
    monkeypatch.setattr(chunk_loader, "IDLE_S", 0)
    (plan, chunks), first, other = planned, restorer(target), restorer(target)
    await first.advance(plan, overwrite=False, is_first=True)

    await first.load(plan.id, 0, 0, chunks[0])

    async with asyncio.timeout(20):
        while (await other.advance(plan, overwrite=False)).chunks != [1]:
            await asyncio.sleep(0.01)


async def test_a_batch_is_repeated_after_an_unknown_outcome_and_its_first_attempt_is_fenced(
    target, planned, monkeypatch
):
    node, load, attempts = restorer(target), RunLoader.load, []

    async def lose_the_first_response(*arguments):
        await load(*arguments)
        attempts.append(arguments)
        if len(attempts) == 1:
            raise not_ready("lost")

    monkeypatch.setattr(RunLoader, "load", lose_the_first_response)
    await refused(send(planned, lambda: node), ErrorCode.NOT_READY)
    await send(planned, lambda: node)
    assert await documents(target) == USERS

    loader, handle, *_ = attempts[0]
    await refused(load(loader, handle, "late", lambda: [[(b"\xff" * 16, "", b"{}")]], 0), ErrorCode.SCHEMA_CHANGED)


@pytest.mark.parametrize("invalid", [b"no chunk", encode_chunk(Chunk(entities=[(bytes(16), "", b"[1]")]))])
async def test_an_invalid_chunk_fails_its_batch(target, planned, invalid):
    (plan, chunks), node = planned, restorer(target)

    with pytest.raises(BackupError):
        await send((plan, [invalid, *chunks[1:]]), lambda: node)

    await send(planned, lambda: node)
    assert await documents(target) == USERS


async def test_the_target_of_a_move_builds_indexes_that_the_catalog_still_lacks(source):
    collection, replica = source.catalog.collection("app", "users").id, source.replicas.by_group[1]
    arriving = source.topology.shard_map.ranges("shard_002").pairs
    await replica.propose(encode_command(BeginMove(move=7, ranges=arriving, is_source=False)))
    await replica.propose(encode_command(SetIndexes(collection, PROVISIONAL, "app", (Index(1, ("n",)),))))
    assert not replica.indexes(collection).built[0].is_complete

    builder = IndexBuilder(source.replicas, source.catalog, StepSizes())
    while [group async for group in builder.steps()]:
        pass

    assert replica.indexes(collection).built[0].is_complete
