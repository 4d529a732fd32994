"""The records of the history, compared with a list of the acknowledged writes."""

import itertools
import random

import orjson
import pytest

from server.tests.unit.inprocess import SHARDS, InProcess, prefix, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.moving import moving
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.history.listing import NEWEST, list_writes
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.security.rights import SYSTEM
from themis_server.shard.protocol.history_wire import WriteFilter
from themis_server.shard.reads import history as history_reads
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.commands.history import CloseExtents, CloseSegment, EraseHistory, TrimHistory
from themis_server.statemachine.history import history_format
from themis_server.statemachine.history.history_format import Kind
from themis_server.storage import values

NAMES = [f"k{number}" for number in range(24)]
GROUPS = range(1, SHARDS + 1)
UNAVAILABLE = ErrorCode.HISTORY_UNAVAILABLE


def uuid_of(name):
    return uuid_to_bytes(key_of(name).uuid)


async def write(node, documents, how="transaction", collection="users"):
    """Put documents by name, or delete those that are None; return the write's id."""
    tag, start = WriteTag.new("ann"), prefix(collection).text
    context, tag.is_single = node.gateway.context(principal=SYSTEM, write=tag), how == "alone"
    for op in WriteOp.PUT, WriteOp.DELETE:
        chosen = {name: one for name, one in documents.items() if (one is None) == (op == WriteOp.DELETE)}
        encoded = {name: b"" if one is None else orjson.dumps(one) for name, one in chosen.items()}
        if how in ("singly", "alone"):
            for name, text in encoded.items():
                await node.entities.write(context, op, start, key_of(name).uuid, text, None, None, name if text else "")
        elif how == "batch" and encoded:
            items = [
                WriteItem(start + key_of(name).uuid, text, name=name if text else "") for name, text in encoded.items()
            ]
            await node.gateway.batches.write(context, op, items, None)
        elif encoded:
            steps = [
                TransactionItem(op, start + key_of(name).uuid, text, name=name if text else "")
                for name, text in encoded.items()
            ]
            await node.gateway.transactions.execute(context, steps, None)
    return tag.id


async def collect(pages):
    return [record async for page in pages for record in page]


def described(record):
    return record.name, record.write_id, record.kind, record.before and orjson.loads(values.document_of(record.before))


async def maintain(node, command_of, groups=GROUPS):
    """Send each shard the command for the number of its open segment."""
    numbers = {group: history_format.load_open_segment(node.state, group).number for group in groups}
    for result in await node.shards.transact([(group, command_of(number)) for group, number in numbers.items()]):
        assert isinstance(result, tuple), result


async def close(node):
    await node.shards.await_intents()
    await maintain(node, lambda number: CloseSegment(number, node.clock.unix_ms()))


async def close_extents(node):
    for group in GROUPS:
        extents = history_format.load_extents(
            node.state, group, history_format.load_open_segment(node.state, group).number
        )
        await maintain(node, lambda _, extents=extents: CloseExtents(tuple([one.id for one in extents])), [group])


async def users(node):
    return (await node.collection(prefix().text)).id


async def check_random_writes(nodes, seed):
    chance, numbers, current, changes = random.Random(seed), itertools.count(), {}, []
    async with moving(*nodes) as control:
        for step in range(24):
            documents = {
                name: None if name in current and chance.random() < 0.3 else {"n": next(numbers)}
                for name in chance.sample(NAMES, chance.choice([1, 3, 20]))
            }
            how = "alone" if len(documents) == 1 else chance.choice(["singly", "batch", "transaction"])
            write_id = await write(chance.choice(nodes), documents, how)
            for name, after in documents.items():
                kind = Kind.DELETED if after is None else Kind.UPDATED if name in current else Kind.CREATED
                changes.append((name, write_id, kind, current.pop(name, None)))
                current |= {} if after is None else {name: after}
            if step % 5 == 4:
                await close(nodes[0])
            elif step % 3 == 0:
                await close_extents(nodes[0])
            if step % 8 == 3:
                source = chance.choice(sorted(nodes[0].topology.shard_map.ranges_since))
                await control.move(source, chance.choice([one for one in GROUPS if one != source]), 2)
    history, number = nodes[-1].gateway.history, await users(nodes[-1])
    records = await collect(history.of_collection(number, {}))
    assert list(map(described, records)) == sorted(changes, key=lambda change: uuid_of(change[0]))
    assert await collect(history.of_collection(number, {}, records[0].uuid)) == [
        one for one in records if one.uuid != records[0].uuid
    ]
    since = {group: chance.choice([0, *[one.version for one in records if one.shard == group]]) for group in GROUPS}
    assert await collect(history.of_collection(number, since)) == [
        one for one in records if one.version > since[one.shard]
    ]
    after = {one.uuid: one.version for one in chance.sample(records, 15)}
    later = [one for one in records if one.uuid in after and one.version > after[one.uuid]]
    assert await collect(history.of_documents(number, after)) == later
    for write_id in {change[1] for change in changes}:
        own = sorted([one for one in records if one.write_id == write_id], key=lambda one: (one.version, one.shard))
        assert await collect(history.of_write(write_id)) == own
        middle = own[len(own) // 2]
        assert await collect(history.of_write(write_id, (middle.version, middle.shard))) == own[len(own) // 2 + 1 :]
        summary = await history.summary(write_id)
        assert summary.counts == {number: tuple([sum([one.kind == kind for one in own]) for kind in Kind])}
        assert summary.user == "ann"
    for earlier, following in itertools.pairwise(records):
        if earlier.uuid == following.uuid:
            assert earlier.revision == (values.version_of(following.before) if following.before else 0)
    assert any(one.intent and one.intent < one.revision < one.version for one in records)


@pytest.mark.medium
@pytest.mark.parametrize("page", [3, 2000])
async def test_every_change_has_its_record_across_segments_and_moves(page, monkeypatch):
    monkeypatch.setattr(history_reads, "_RECORDS_MAX", page)
    async with InProcess() as node:
        await check_random_writes([node], page)


@pytest.mark.slow
async def test_any_node_reads_the_records_of_all_shards():
    async with InProcessCluster() as cluster:
        await check_random_writes(list(cluster.nodes.values()), 1)


async def test_a_write_that_one_shard_has_trimmed_is_refused_and_a_later_one_is_not():
    async with InProcess() as node:
        history, old = node.gateway.history, await write(node, {name: {"n": 1} for name in NAMES})
        await close(node)
        node.clock.advance(1)
        new = await write(node, {name: {"n": 2} for name in NAMES})
        await maintain(node, TrimHistory, [1])
        await refused(collect(history.of_write(old)), UNAVAILABLE)
        await refused(collect(history.of_collection(await users(node), {})), UNAVAILABLE)
        await refused(
            collect(history.of_documents(await users(node), dict.fromkeys(map(uuid_of, NAMES), 0))), UNAVAILABLE
        )
        assert len(await collect(history.of_write(new))) == len(NAMES)


@pytest.mark.parametrize("kind", ["write", "collection"])
async def test_a_trim_during_a_read_fails_it(kind, monkeypatch):
    monkeypatch.setattr(history_reads, "_RECORDS_MAX", 2)
    monkeypatch.setattr("themis_server.gateway.history.reader._PAGE_RECORDS", 1)
    async with InProcess() as node:
        history, write_id = node.gateway.history, await write(node, {name: {} for name in NAMES})
        pages = history.of_write(write_id) if kind == "write" else history.of_collection(await users(node), {})
        await anext(pages)
        await close(node)
        await maintain(node, TrimHistory)
        await refused(collect(pages), UNAVAILABLE)


async def test_an_erased_document_keeps_a_mark_and_no_content():
    async with InProcess() as node:
        history = node.gateway.history
        for text in "secret", "secret too":
            await write(node, {"k0": {"text": text}, "k1": {}})
            await close(node)
        deletion, number = await write(node, {"k0": None, "k1": None}), await users(node)
        await maintain(node, lambda _: EraseHistory(number, uuid_of("k0")))
        assert {(one.name, one.is_erased) for one in await collect(history.of_write(deletion))} == {
            ("", True),
            ("k1", False),
        }
        marks = await collect(history.of_documents(number, {uuid_of("k0"): 0}))
        assert [one.is_erased for one in marks] == [True] * 3
        assert not [row for _, row in node.state.scan(b"", b"\xff") if b"secret" in row]
        again = await write(node, {"k0": {}})
        assert [one.kind for one in await collect(history.of_write(again))] == [Kind.CREATED]


async def test_a_batch_whose_first_attempt_is_trimmed_is_refused():
    async def attempt():
        context = node.gateway.context(principal=SYSTEM, write=WriteTag(write_id))
        await node.gateway.batches.write(context, WriteOp.PUT, items, "key")

    async with InProcess(timeout_s=0.05) as node:
        write_id, items = b"12345678", [WriteItem(prefix().text + key_of(name).uuid, b"{}") for name in NAMES]
        await node.collection(prefix().text, Action.CREATE_OR_WRITE)
        node.lost = lambda group: group == 2
        await attempt()
        node.lost = lambda _: False
        await close(node)
        node.clock.advance(1)
        await attempt()
        assert len(await collect(node.gateway.history.of_write(write_id))) == len(NAMES)
        await maintain(node, TrimHistory)
        await refused(collect(node.gateway.history.of_write(write_id)), UNAVAILABLE)


@pytest.mark.medium
async def test_pages_of_the_listing_have_each_large_enough_write_once(monkeypatch):
    monkeypatch.setattr(history_reads, "_EXAMINED_MAX", 5)
    chance, sizes = random.Random(1), {}
    async with InProcess() as node:
        for step in range(30):
            names = chance.sample(NAMES, chance.choice([1, 1, 2, 9, 10, 24]))
            how = chance.choice(["singly", "batch", "transaction"])
            sizes[await write(node, {name: {} for name in names}, how)] = len(names)
            await write(node, {"other": {}}, "singly", "others")
            await (close(node) if step % 7 == 0 else node.shards.await_intents())
            node.clock.advance(1)
        for least, limit in itertools.product([1, 2, 10, 11, 25], [1, 4, 100]):
            wanted, listed, below = WriteFilter(frozenset([await users(node)]), least), [], NEWEST
            while below is not None:
                page = await list_writes(node.gateway.history, wanted, limit, below)
                assert len(page.writes) <= limit
                listed, below = listed + [(one.id, one.documents) for one in page.writes], page.end
            assert listed == [pair for pair in reversed(sizes.items()) if pair[1] >= least]
