"""The change feed on an in-process cluster: a copy built from it equals the state, and a gap is never silent."""

from __future__ import annotations

import asyncio
import itertools
import random
import threading
from contextlib import suppress

import orjson
import pytest
from msgspec.structs import replace

from server.tests.unit.gateway.history.test_history_reader import close, maintain
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import SHARDS, InProcess, prefix, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server._generated.names import key_of
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed import reader, watcher
from themis_server.gateway.feed.batch import BatchBuilder, ChangeFilter
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.metadata.catalog.catalog import NO_EXTRAS, CollectionOptions
from themis_server.shard.background import changefeed
from themis_server.shard.protocol.wire import FeedCursor, FeedItem
from themis_server.shard.reads import feed as feed_reads
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.commands.history import TrimHistory
from themis_server.storage import values

USERS = QualifiedName("app", "users")
EVERYTHING = ChangeFilter()
LONG_S = 600
"""A wait that only a wake-up can end within the test."""


def urn_of(name):
    return prefix().text + key_of(name).uuid


async def write(node, op, name, document=None, collection="users", model="document", key=None):
    encoded = b"" if document is None else orjson.dumps(document)
    stored_name = name if op is WriteOp.PUT else ""
    where = prefix(collection, model=model).text
    return await node.entities.write(BACKGROUND, op, where, key_of(name).uuid, encoded, None, key, stored_name)


async def put(node, name, document=None, **where):
    return await write(node, WriteOp.PUT, name, document or {}, **where)


async def read(node, since, wanted=EVERYTHING, limit=100, wait_s=0, name=USERS):
    return await node.gateway.feeds.read(name, since, wanted, limit, wait_s)


async def drain(node, since, wanted=EVERYTHING, limit=100):
    """Return (type, key) of all changes so far, and the position after them."""
    seen = []
    while True:
        batch = await read(node, since, wanted, limit)
        assert len(batch.changes) <= limit
        seen += [(change.type, change.key) for change in batch.changes]
        since = batch.position
        if batch.caught_up:
            return seen, since


async def now(node):
    return (await read(node, "now")).position


async def trim_all(node):
    await changefeed.trim(node.replicas.by_group.values(), node.clock.unix_ms() + 1_000_000_000)


# A copy under concurrent writes


async def check_copy(seed):
    """Build a copy during writes, transactions and leader changes; compare it with what was acknowledged and stored."""
    chance, numbers = random.Random(seed), itertools.count()
    names = [f"k{number}" for number in range(60)]
    written, deleted, delivered = {}, set(), []
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())

        def any_node():
            return chance.choice([node for node in nodes if node.me.node_id not in cluster.cut])

        async def mutate(op, name):
            number = next(numbers)
            document = None if op is WriteOp.DELETE else {"n": number}
            try:
                done = await write(any_node(), op, name, document, key=f"write-{number}")
            except ThemisServerError:
                return  # a missing entity, or a lost leader: the final state tells
            if op is WriteOp.DELETE:
                deleted.add((name, done.version))
            else:
                written[name, done.version] = document

        async def transact():
            number, (one, other) = next(numbers), chance.sample(names[:40], 2)
            items = [
                TransactionItem(WriteOp.PUT, urn_of(one), b'{"n":%d}' % number, name=one),
                TransactionItem(WriteOp.PUT, urn_of(other), b'{"n":%d}' % number, name=other)
                if number % 2
                else TransactionItem(WriteOp.DELETE, urn_of(other)),
            ]
            with suppress(ThemisServerError):
                results, _, _ = await any_node().gateway.transactions.execute(BACKGROUND, items, f"write-{number}")
                written[one, results[0].version] = {"n": number}

        async def writer(count):
            for _ in range(count):
                await mutate(chance.choice([WriteOp.PUT, WriteOp.PATCH, WriteOp.DELETE]), chance.choice(names[:40]))
                await transact()
                await put(any_node(), "noise", collection="others", key=f"noise-{next(numbers)}")

        async def follow(since):
            while True:
                is_last = writing.done()
                try:
                    batch = await read(any_node(), since, limit=chance.randint(1, 9), wait_s=0.02)
                except ThemisServerError as error:
                    if not error.retryable(with_key=False):
                        raise
                    continue
                taken = batch.changes[: chance.randint(1, 9)]  # as a consumer that stops in the middle of a batch
                delivered.extend(taken)
                since = batch.position if taken == batch.changes else taken[-1].position
                if is_last and batch.caught_up and taken == batch.changes:
                    return

        async def write_through_failover():
            await asyncio.gather(*[writer(12) for _ in range(4)], cluster.move(1, cluster.others(cluster.leader(1))[0]))
            lost = cluster.leader(2).me.node_id
            cluster.cut.add(lost)
            await asyncio.gather(*[writer(12) for _ in range(4)])
            cluster.cut.clear()
            await cluster.settled()

        for name in names:
            await mutate(WriteOp.PUT, name)
        first = await read(nodes[0], (await read(nodes[0], "start")).position, limit=1)
        delivered += first.changes
        writing = asyncio.create_task(write_through_failover())
        await asyncio.wait_for(asyncio.gather(writing, follow(first.position)), 60)
        page = await nodes[0].scanner.page(await nodes[0].gateway.resolve(USERS, Action.READ), None, 1000)

    copy, versions = {}, {}
    for change in delivered:
        assert change.version > versions.get(change.key, 0), f"out of order: {change}"
        versions[change.key] = change.version
        if change.type == "put":
            copy[change.key] = document = orjson.loads(change.document)
            assert written.get((change.key, change.version), document) == document, f"wrong document: {change}"
        else:
            copy.pop(change.key, None)
    state = {values.name_of(stored): orjson.loads(values.document_of(stored)) for _, stored in page.entities}
    assert copy == state, "the copy differs"
    assert deleted
    assert deleted <= {(change.key, change.version) for change in delivered}, "a delete is missing"


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(2))
async def test_a_copy_built_from_the_feed_equals_the_state(seed):
    await check_copy(seed)


def forget_names(monkeypatch):
    item = feed_reads._item
    monkeypatch.setattr(
        feed_reads,
        "_item",
        lambda *args: (found := item(*args)) and replace(found, name=found.name if found.stored else ""),
    )


def resume_after_the_page(monkeypatch):
    monkeypatch.setattr(reader, "_cursor_before", lambda result, *_: result.end)


def deliver_overwritten_puts(monkeypatch):
    item = feed_reads._item

    def current(replica, version, event):
        stored = replica.get(event.collection, event.uuid)
        return item(replica, version, event) or (
            stored and FeedItem(version, event.uuid, values.name_of(stored), stored, False)
        )

    monkeypatch.setattr(feed_reads, "_item", current)
    monkeypatch.setattr(feed_reads, "_EVENTS_MAX", 3)  # a follower that lags


@pytest.mark.slow
@pytest.mark.parametrize("plant", [forget_names, resume_after_the_page, deliver_overwritten_puts])
async def test_the_check_finds_a_planted_fault(plant, monkeypatch):
    plant(monkeypatch)
    with pytest.raises(AssertionError, match=r"the copy differs|out of order|a delete is missing"):
        await check_copy(0)


# What is delivered


async def test_without_the_history_an_overwritten_put_is_skipped_and_a_delete_never():
    async with InProcess() as node:
        await put(node, "old")
        since = await now(node)
        await put(node, "ä b", {"n": 1})
        await write(node, WriteOp.DELETE, "ä b")
        await put(node, "ä b", {"n": 2})
        last = await write(node, WriteOp.PATCH, "ä b", {"m": 3})
        assert [(one.type, one.before, one.document) for one in (await read(node, since)).changes] == [
            ("put", None, b'{"n":1}'),
            ("delete", b'{"n":1}', None),
            ("put", None, b'{"n":2}'),
            ("put", b'{"n":2}', b'{"n":2,"m":3}'),
        ]
        await close(node)
        await maintain(node, TrimHistory)
        gone, back = (await read(node, since)).changes
        assert gone.before is back.before is None
        assert (gone.type, gone.key, gone.document) == ("delete", "ä b", None)
        assert (back.type, back.version, orjson.loads(back.document)) == ("put", last.version, {"n": 2, "m": 3})


async def test_filters_select_changes_and_report_documents_that_leave():
    async with InProcess() as node:
        for name, is_open in [("a1", True), ("a2", True), ("a3", False), ("b1", True)]:
            await put(node, name, {"open": is_open})
        wanted = ChangeFilter(key_prefix="a", condition=lambda _, key, document: orjson.loads(document)["open"])
        listed, since = await drain(node, "start", wanted)
        assert sorted(listed) == [("put", "a1"), ("put", "a2")]
        await put(node, "a1", {"open": False})
        await write(node, WriteOp.DELETE, "a2")
        await put(node, "a3", {"open": True})
        await put(node, "a4", {"open": False})
        await write(node, WriteOp.DELETE, "b1")
        assert sorted((await drain(node, since, wanted))[0]) == [("delete", "a2"), ("leave", "a1"), ("put", "a3")]
        deletes = ChangeFilter(frozenset({"delete"}))
        assert sorted((await drain(node, since, deletes))[0]) == [("delete", "a2"), ("delete", "b1")]


@pytest.mark.parametrize("has_images", [False, True])
async def test_a_costly_filter_runs_beside_the_event_loop_and_ends_its_batch(monkeypatch, has_images):
    monkeypatch.setattr("themis_server.gateway.feed.batch.WORK_S", 1e-9)
    threads = []

    def is_even(_collection, key, _document):
        threads.append(threading.current_thread())
        return int(key) % 2 == 0

    async with InProcess() as node:
        await put(node, "1")
        if has_images:
            old = node.catalog.collection("app", "users")
            await node.catalog.alter_collection("app", "users", CollectionOptions(change_images=True), 0)
            await node.changes.finish_drops()
            await node.gateway.change_logs.activate(old.id)
        since, wanted = await now(node), ChangeFilter(condition=is_even, comparisons=256)
        for number in range(2, 7):
            await put(node, str(number), {"tags": [0] * 100})
        batch = await read(node, since, wanted)
        assert (len(threads), batch.caught_up) == (1, False)
        for position in since, "start":
            assert sorted((await drain(node, position, wanted))[0]) == [("put", "2"), ("put", "4"), ("put", "6")]
        assert threading.current_thread() not in threads[:6]


async def test_a_batch_ends_at_its_size(monkeypatch):
    monkeypatch.setattr("themis_server.gateway.feed.batch.BATCH_BYTES_MAX", 2000)
    async with InProcess() as node:
        await put(node, "first")
        since = await now(node)
        for number in range(20):
            await put(node, f"k{number}", {"text": "x" * 900})
        for start, count in ((since, 20), ("start", 21)):
            assert len((await read(node, start)).changes) <= 4
            assert len((await drain(node, start))[0]) == count


async def test_a_shard_unknown_to_a_position_is_read_from_its_start():
    async with InProcess() as node:
        await put(node, "a")
        position = positions.decode(await now(node))
        assert (await drain(node, positions.encode(replace(position, cursors=()))))[0] == [("put", "a")]
        foreign = positions.encode(replace(position, cursors=(FeedCursor(SHARDS + 1, 0),)))
        await refused(read(node, foreign), ErrorCode.INVALID_POSITION)


# Waiting


async def test_a_write_wakes_all_followers_through_one_call_to_each_node(monkeypatch):
    monkeypatch.setattr(watcher, "_HOLD_MS", 60_000)
    async with InProcessCluster() as cluster:
        leader, follower, _ = cluster.nodes.values()
        for group in range(1, SHARDS + 1):
            await cluster.move(group, leader)
        await put(leader, "a")
        since, calls = await now(follower), cluster.wires[follower.me.node_id].calls
        polls = [asyncio.create_task(read(follower, since, wait_s=LONG_S)) for _ in range(20)]
        watches = follower.gateway.feeds._watcher._watches
        await cluster.until(
            lambda: leader.pending.applied.has_waiters and sum(w.waiters for w in watches.values()) == 20
        )
        await put(leader, "noise", collection="others")
        await put(leader, "b")
        for batch in await asyncio.wait_for(asyncio.gather(*polls), 20):
            assert [change.key for change in batch.changes] == ["b"]
        assert [method for _, method in calls].count("shard.watch") <= 3
        follower.gateway.feeds.close()


@pytest.mark.medium
async def test_a_node_that_is_cut_off_fails_rather_than_report_no_changes():
    async with InProcessCluster(leader_wait_s=0.3) as cluster:
        node = cluster.nodes["node-1"]
        await put(node, "a")
        since = await now(node)
        cluster.cut.add("node-1")
        with pytest.raises(ThemisServerError) as raised:
            await read(node, since)
        assert raised.value.retryable(with_key=False)


async def waiting(node, since):
    poll = asyncio.create_task(read(node, since, wait_s=LONG_S))
    while not node.pending.applied.has_waiters:
        await asyncio.sleep(0)
    return asyncio.wait_for(poll, 20)


async def test_a_read_that_was_slow_before_its_wait_still_returns_the_write_that_wakes_it(monkeypatch):
    monkeypatch.setattr(reader, "WORK_S", 0)
    async with InProcess() as node:
        await put(node, "a")
        poll = await waiting(node, await now(node))
        await put(node, "b")
        assert [change.key for change in (await poll).changes] == ["b"]
        node.gateway.feeds.close()


@pytest.mark.medium
async def test_closing_ends_a_wait_and_refuses_further_reads():
    async with InProcess() as node:
        await put(node, "a")
        poll = await waiting(node, await now(node))
        node.gateway.feeds.close()
        assert (await poll).changes == []
        await refused(read(node, "now"), ErrorCode.SHUTTING_DOWN)


async def test_the_number_of_followed_collections_is_limited(monkeypatch):
    monkeypatch.setattr(watcher, "COLLECTIONS_MAX", 1)
    async with InProcess() as node:
        await put(node, "a")
        await put(node, "a", collection="others")
        poll = await waiting(node, await now(node))
        others = QualifiedName("app", "others")
        since = (await read(node, "now", name=others)).position
        await refused(read(node, since, wait_s=LONG_S, name=others), ErrorCode.TOO_MANY_REQUESTS)
        node.gateway.feeds.close()
        await poll


# Positions that cannot be continued


async def test_a_position_expires_only_if_it_needs_trimmed_events():
    async with InProcess() as node:
        await put(node, "a")
        before = await now(node)
        await put(node, "b")
        after = await now(node)
        for number in range(20):
            await put(node, f"k{number}", collection="others")
        await trim_all(node)
        error = await refused(read(node, before), ErrorCode.POSITION_EXPIRED)
        assert 'since="start"' in error.detail
        seen, after = await drain(node, after)
        assert seen == []
        await put(node, "c")
        assert (await drain(node, after))[0] == [("put", "c")]
        assert len((await drain(node, "start"))[0]) == 3


async def an_hour_later(node):
    """Let time pass without a write; return a time within it."""
    node.clock.advance(3600)
    return node.clock.unix_ms() - 60_000


async def write_every_shard(node, collection="users"):
    for number in range(20):
        await put(node, f"k{number}", collection=collection)


@pytest.mark.parametrize("since", ["now", "start"])
async def test_a_position_taken_after_a_quiet_time_lasts_for_the_retention(since):
    async with InProcess() as node:
        await write_every_shard(node)
        oldest_ms = await an_hour_later(node)
        _, position = await drain(node, since)
        await write_every_shard(node)
        await changefeed.trim(node.replicas.by_group.values(), oldest_ms)
        assert len((await drain(node, position))[0]) == 20


async def test_the_position_of_a_change_needs_no_older_event_of_another_collection():
    async with InProcess() as node:
        await put(node, "a")
        old = await now(node)
        await write_every_shard(node, "others")
        oldest_ms = await an_hour_later(node)
        await write_every_shard(node)
        changes = (await read(node, old)).changes
        await changefeed.trim(node.replicas.by_group.values(), oldest_ms)
        assert [len((await drain(node, one.position))[0]) for one in changes] == list(range(19, -1, -1))


async def test_a_listing_may_take_longer_than_the_retention():
    async with InProcess() as node:
        await write_every_shard(node)
        start = (await read(node, "start")).position
        await write_every_shard(node, "others")
        oldest_ms = await an_hour_later(node)
        position = (await read(node, start, limit=5)).position
        await put(node, "late")
        await changefeed.trim(node.replicas.by_group.values(), oldest_ms)
        seen, _ = await drain(node, position)
        assert (len(seen), seen[-1]) == (16, ("put", "late"))


async def test_a_position_from_a_history_that_was_rolled_back_expires():
    async with InProcess() as node, InProcess() as restored:
        for each in node, restored:
            await put(each, "a")
        node.clock.advance(1)
        await put(node, "a", {"lost": True})
        since = await now(node)
        await refused(read(restored, since), ErrorCode.POSITION_EXPIRED)
        restored.clock.advance(2)
        await put(restored, "a")  # the shard's versions pass the position
        error = await refused(read(restored, since), ErrorCode.POSITION_EXPIRED)
        assert "were lost" in error.detail


async def test_a_garbled_or_foreign_position_is_invalid():
    async with InProcess() as node:
        await put(node, "a")
        await put(node, "a", collection="others")
        since = await now(node)
        altered = [since[:at] + ("A" if since[at] != "A" else "B") + since[at + 1 :] for at in range(len(since) - 1)]
        for text in ["Start", "ä", "=", "AAAAAA", since[:-4], since + "AAAA", *altered]:
            await refused(read(node, text), ErrorCode.INVALID_POSITION)
        error = await refused(read(node, since, name=QualifiedName("app", "others")), ErrorCode.INVALID_POSITION)
        assert "another collection" in error.detail


async def test_a_drop_ends_a_wait():
    async with InProcess() as node:
        await put(node, "a")
        poll = await waiting(node, await now(node))
        await node.changes.drop_collection(*USERS, NO_EXTRAS)
        await refused(poll, ErrorCode.COLLECTION_NOT_FOUND)


@pytest.mark.parametrize("asked", ["old position", "new position", "start"])
async def test_a_node_that_has_not_heard_of_a_new_collection_under_the_name(asked):
    async with InProcessCluster() as cluster:
        stale, other, _ = cluster.nodes.values()
        await put(stale, "old")
        old = await now(stale)
        hold_back(stale)
        await other.changes.drop_collection(*USERS, NO_EXTRAS)
        await put(other, "first")
        new = await now(other)
        await put(other, "second")
        if asked == "old position":
            assert "created again" in (await refused(read(stale, old), ErrorCode.POSITION_EXPIRED)).detail
        elif asked == "new position":
            assert (await drain(stale, new))[0] == [("put", "second")]
        else:
            assert sorted((await drain(stale, "start"))[0]) == [("put", "first"), ("put", "second")]


async def test_a_feed_that_was_turned_off_has_no_gap_afterwards():
    async with InProcess() as node:
        await put(node, "a")
        since = await now(node)
        await node.catalog.alter_collection(*USERS, CollectionOptions(change_feed=False), 0)
        await write(node, WriteOp.DELETE, "a")
        await refused(read(node, since), ErrorCode.CHANGE_FEED_UNAVAILABLE)
        await node.catalog.alter_collection(*USERS, CollectionOptions(), 0)
        assert (await drain(node, since))[0] == [("delete", "a")]


@pytest.mark.medium
async def test_the_changes_of_2048_shards_share_their_cursors(cluster):
    node = cluster.nodes["node-1"]
    await put(node, "a")
    collection, rng = await node.collection(prefix().text), random.Random(1)
    cursors = {group: FeedCursor(group, 1 << 50, 1 << 40, 1 << 20) for group in range(1, 2049)}
    first = positions.Position.of(collection, cursors.values(), 0, None)
    builder = BatchBuilder(collection, first, EVERYTHING, 1000, suffixes=True)
    whole = ""

    for step in range(1000):
        assert not builder.is_full
        for group in rng.sample(range(1, 2049), rng.randint(1, 2)):
            cursors[group] = FeedCursor(group, (1 << 50) + step, 1 << 40, 1 << 20)
            builder.advance(cursors[group])
        await builder.add(FeedItem(step, bytes(16), "a", None, False))
        text = builder.changes[-1].position
        whole = whole + text if text[0] == "." else text
        assert len(whole) <= 2048 * positions.CHARACTERS_PER_SHARD_MAX
        if step % 50 == 0:
            assert positions.decode(whole).cursors == tuple(cursors.values())

    base, _, skipping = [change.position for change in builder.changes[:3]]
    for garbled in (base + skipping, skipping, skipping[1:], base + "."):
        with pytest.raises(ThemisServerError, match="is not a position"):
            positions.decode(garbled)


@pytest.mark.parametrize("seed", range(12))
def test_the_positions_of_a_listing_are_encoded_like_any_other(seed):
    rng = random.Random(seed)
    cursors = tuple(FeedCursor(group + 1, rng.getrandbits(rng.randrange(1, 53))) for group in range(seed))
    position = positions.Position(rng.getrandbits(32), 7, (1 << 63) - 1, cursors, rng.choice([0, 255]))
    encode = positions.listing_encoder(position)

    for uuid in (bytes(16), b"\xff" * 16, rng.randbytes(16)):
        assert encode(uuid) == positions.encode(replace(position, after=uuid))
        assert positions.decode(encode(uuid)) == replace(position, after=uuid)


async def test_positions_with_suffixes_equal_whole_ones(cluster, monkeypatch):
    node, encode_part = cluster.nodes["node-1"], positions.encode_part

    def encode_long(position, previous):  # repeated cursors stand in for many shards
        return encode_part(position if previous else replace(position, cursors=position.cursors * 20), previous)

    monkeypatch.setattr(positions, "SHORT_SHARDS_MAX", 1)
    monkeypatch.setattr(positions, "encode_part", encode_long)
    await put(node, "first")
    before, wanted = await now(node), ChangeFilter(key_prefix="a")
    for number in range(40):
        await put(node, f"{'ab'[number % 2]}{number}")

    for since in (before, (await read(node, "start")).position):
        plain = await read(node, since, wanted)
        short = await node.gateway.feeds.read(USERS, since, wanted, 100, 0, suffixes=True)
        whole = ""
        for expected, change in zip(plain.changes, short.changes, strict=True):
            whole = whole + change.position if change.position[0] == "." else change.position
            assert positions.decode(whole) == positions.decode(expected.position)
        assert any(change.position[0] == "." for change in short.changes)
