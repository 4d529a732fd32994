"""Concurrent writers and a feed with change images, judged by the checker, which must also catch planted faults."""

import asyncio
import itertools
import random

import pytest

from robustness.checkers import revisions
from robustness.checkers.revisions import Commit, Image
from server.tests.unit.gateway.feed.test_change_images import Feed, parsed, set_images, shown
from server.tests.unit.gateway.references import Shop
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import SHARDS, InProcess, colocate
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.moving import moving
from themis_server.gateway.feed import images
from themis_server.gateway.transactions import change_images
from themis_server.shard import local
from themis_server.shard.reads import change_logs as log_reads
from themis_server.statemachine.commands import command
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.transactions import change_log
from themis_server.statemachine.transactions import participant as transactions
from themis_server.storage.placement import placement_key

pytestmark = pytest.mark.medium

NAMES = ("customers", "orders")
ENTITIES = [f"{name}/{number}" for name in NAMES for number in range(12)]


async def log_group(shop):
    (log,) = (await shop.collection("orders")).log_ids
    return shop.node.topology.groups[shop.node.router.owner(placement_key(log, change_log.prefix_of("app")))]


async def judge(nodes, *, rounds=1, disturb=None, is_live=True):
    chance, clock, commits, changes = random.Random(1), itertools.count(), [], []
    await set_images(shop := Shop(nodes[0]), *NAMES)
    feed = await Feed(nodes[-1], *NAMES, limit=7).open()

    async def write():
        for _ in range(6):
            through, tag, chosen = (
                Shop(chance.choice(nodes)),
                next(clock),
                chance.sample(ENTITIES, chance.choice([1, 3])),
            )
            if len(chosen) == 1:
                await through.write(WriteOp.PUT, chosen[0], {"tag": tag}, f"key-{tag}")
            else:
                await through.transact({chosen.pop(): None} | {entity: {"tag": tag} for entity in chosen})
            commits.append(Commit(tag, frozenset(chosen), tag, next(clock)))

    for _ in range(rounds):
        running = asyncio.gather(*[write() for _ in range(5)], *([disturb(await log_group(shop))] if disturb else []))
        while is_live and not running.done():
            feed.node = chance.choice(nodes)
            changes += await feed.read(0.01)
        await running
    delivered = [
        Image(
            f"{one.urn.split(':')[4]}/{one.key}",
            parsed(one.before),
            parsed(one.document),
            one.transaction,
            one.transaction_size,
            one.ends_transaction,
        )
        for one in changes + await feed.drain()
    ]
    final = {f"{name}/{key}": row for name in NAMES for key, row in (await shop.rows(name)).items()}
    return revisions.check(commits, delivered, {}, final)


@pytest.mark.parametrize("is_colocated", [False, True])
async def test_a_feed_stays_complete_and_ordered_while_its_log_moves(is_colocated):
    async with InProcess() as node, moving(node) as control:
        if is_colocated:
            await colocate(node, 2)
        # The first owner's clock is far ahead of the others'.
        await set_images(Shop(node), "orders")
        await node.shards.transact([(await log_group(Shop(node)), command.AdvanceVersion(1 << 52))])
        found = await judge([node], rounds=3, disturb=lambda group: control.move(group, group % SHARDS + 1))
    assert found.passed, found
    assert found.checked > 90


async def test_a_node_that_has_not_heard_of_the_option_misses_nothing():
    async with InProcessCluster() as cluster:
        admin, writer, reader = map(Shop, cluster.nodes.values())
        for shop in (writer, reader):
            await shop.put("orders/a", n=0)
            hold_back(shop.node)
        catalog = writer.node.catalog
        catalog.wait_for_revision = lambda _: catalog.confirm_all()
        await set_images(admin, "orders")
        feed = await Feed(reader.node).open()
        await writer.put("orders/a", n=1)
        await writer.delete("orders/a")
        assert shown(await feed.drain()) == [("put", "a", {"n": 0}, {"n": 1}), ("delete", "a", {"n": 1}, None)]


@pytest.mark.parametrize("has_watermark", [True, False])
async def test_only_the_watermark_keeps_a_reader_from_passing_an_open_transaction(has_watermark, monkeypatch):
    async with InProcess() as node:
        await set_images(shop := Shop(node), "orders")
        feed, transact = await Feed(node).open(), node.shards.transact
        prepared, released = asyncio.Event(), asyncio.Event()

        async def hold_first_commit(commands, *rest):
            if isinstance(commands[0][1], command.Commit) and not prepared.is_set():
                prepared.set()
                await released.wait()
            return await transact(commands, *rest)

        monkeypatch.setattr(node.shards, "transact", hold_first_commit)
        monkeypatch.setattr(local, "_footprint", lambda _: ((), b""))  # as for an intent that follows the read's wait
        if not has_watermark:
            monkeypatch.setattr(log_reads, "watermark", lambda replica: replica.view.version)
        slow = asyncio.create_task(shop.write(WriteOp.PUT, "orders/slow", {}, "key"))
        await prepared.wait()
        await shop.put("orders/fast")
        changes = await feed.drain()
        released.set()
        await slow
        monkeypatch.undo()
        assert [one.key for one in changes + await feed.drain()] == (["slow", "fast"] if has_watermark else ["fast"])


def sequence_from_skewed_clocks(monkeypatch):
    skews = itertools.cycle([0, 1 << 20])
    monkeypatch.setattr(
        transactions, "Sequencer", lambda own, at, *rest: change_log.Sequencer(own, at - next(skews), *rest)
    )


def single_writes_are_not_logged(monkeypatch):
    logged = change_images._logged
    monkeypatch.setattr(change_images, "_logged", lambda one: logged(one) if len(one.changes) > 1 else ())


def deletes_are_not_logged(monkeypatch):
    logged = change_images._logged
    monkeypatch.setattr(change_images, "_logged", lambda one: [pair for pair in logged(one) if pair[1].after])


def a_page_ends_a_transaction(monkeypatch):
    add_page = images._ImageBatch.add_page

    async def add_and_end(batch, page):
        is_whole = await add_page(batch, page)
        batch._end_transaction()
        return is_whole

    monkeypatch.setattr(images._ImageBatch, "add_page", add_and_end)
    monkeypatch.setattr(images, "BATCH_BYTES_MAX", 1)


@pytest.mark.parametrize(
    ("plant", "rule"),
    [
        (sequence_from_skewed_clocks, "order"),
        (single_writes_are_not_logged, "lost"),
        (deletes_are_not_logged, "gap"),
        (a_page_ends_a_transaction, "torn"),
    ],
)
async def test_the_checker_catches_a_planted_fault(plant, rule, monkeypatch):
    plant(monkeypatch)
    monkeypatch.setattr(
        revisions, "verdict", lambda _name, problems, _checked: problems
    )  # a verdict has only the first
    async with InProcess() as node:
        assert any(problem.startswith(rule) for problem in await judge([node], is_live=False))
