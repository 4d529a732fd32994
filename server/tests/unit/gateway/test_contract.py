"""The contract of the data-access layer, for every read path and every write path.

Whatever a node has not heard of yet (a drop, a moved key range, a new leader), it never returns outdated data and never
acknowledges a write that the current owner does not have. A new path belongs in `READS` or `WRITES`.

The data has a generation g: entities 1 to g with {"n": g}, and a latest point with the value g. Each read returns the
generation that it saw.
"""

from __future__ import annotations

import asyncio
import threading
from contextlib import suppress
from dataclasses import replace
from functools import wraps

import msgspec
import orjson
import pytest
from prometheus_client import Counter

from server.tests.memory_engine import MemoryEngine, MemoryView
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare, look_up
from server.tests.unit.inprocess import SHARDS, colocate, prefix, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdater
from themis_server.coordinator.writes.committer import Committer
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.feed.batch import ChangeFilter
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.lookups.probe_session import run_probes
from themis_server.gateway.reads.read_session import BarrierRequired, query_collection
from themis_server.gateway.reads.sampling import sample_fields_of
from themis_server.gateway.request.bindings import is_collection_replaced
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter, SeriesInput
from themis_server.gateway.shards.local_state import LocalState
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.gateway.transactions.records import identity_of
from themis_server.gateway.transactions.service import Identity, Options
from themis_server.gateway.writes.retry import is_rejection
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.collection_ids import IdAllocator
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.query.scatter.probes import KeyProbe, ScanProbe
from themis_server.query.update_operators import parse_changes
from themis_server.security.restrictions import Policy, Restriction
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.reads.scatter import LocalReader
from themis_server.statemachine.commands.command import SetOwnership, Write, WriteOp, encode_command
from themis_server.storage import keys, values
from themis_server.storage.ownership import Ownership
from themis_server.storage.placement import placement_key, prefix_placed
from themis_server.timeseries.json_input import parse_points

pytestmark = pytest.mark.medium

USERS = prefix().text
KEY = uuid_to_bytes(uuid(1))
GROUPS = tuple(range(1, SHARDS + 1))
RECORD = "journal"
FLIP = 9
DECLINED = "declined"
"""The result of a local-only or routed path that leaves the read to another path."""


def generation(stored):
    return None if stored is None else orjson.loads(values.document_of(stored))["n"]


async def session_of(node):
    return node.gateway.read_session(STRONG), query_collection(await node.collection(USERS))


def restarting(read):
    """Start again after a replacement or a conversion, as the query manager does."""

    @wraps(read)
    async def run(node):
        try:
            return await read(node)
        except ThemisServerError as error:
            if not is_collection_replaced(error) and error.code != ErrorCode.NAMESPACE_CONVERTING:
                raise
        return await read(node)

    return run


async def get(node):
    return generation((await node.entities.read(BACKGROUND, USERS, uuid(1))).stored)


async def get_local(node):
    stored = node.document(urn(1))
    return DECLINED if stored is None else generation(stored)


async def batch_get(node, times=1):
    ((_, stored, error), *_), _ = await node.batches.read(BACKGROUND, [urn(1)] * times)
    if error is not None:
        raise error
    return generation(stored)


async def long_batch_get(node):
    """Followers serve it too."""
    return await batch_get(node, 8)


async def snapshot_get(node):
    async with node.gateway.snapshots.open() as snapshot:
        ((_, stored, error),), _ = await node.batches.read(node.gateway.context(snapshot.consistency), [urn(1)])
    if error is not None:
        raise error
    return generation(stored)


async def count(node):
    counts, _ = await node.scanner.count(await node.gateway.resolve(USERS, Action.READ))
    return sum(counts.values())


async def list_entities(node):
    handle = await node.gateway.resolve(USERS, Action.READ)
    page = await node.scanner.follow_drop(handle, lambda h: node.scanner.page(h, None, 10), lambda p: not p.entities)
    return len(page.entities)


async def list_visible(node):
    """By the index of a row policy."""
    restriction = Restriction((Policy(("read",), f"doc.number IN {[*range(10)]}"),))
    handle = msgspec.structs.replace(await node.gateway.resolve(USERS, Action.READ), restriction=restriction)
    page = await node.scanner.follow_drop(handle, lambda h: node.scanner.page(h, None, 10), lambda p: not p.entities)
    return len(page.entities)


async def change_feed(node):
    users, feeds = QualifiedName("app", "users"), node.gateway.feeds
    start = await feeds.read(users, "start", ChangeFilter(), 10, 0)
    return len((await feeds.read(users, start.position, ChangeFilter(), 10, 0)).changes)


async def sample(node):
    return (await sample_fields_of(node.scanner, await node.gateway.resolve(USERS, Action.READ), 100))[0]


async def points(node):
    series, _ = await PointReader(node.gateway, node.shards).read(BACKGROUND, "app", "cpu", {"host": "a"})
    return series[0].points.fields["n"].values[-1] if series else None


@restarting
async def query_fetch(node):
    session, collection = await session_of(node)
    return generation((await session.fetch(collection, KEY))[0])


async def query_fetch_local(node):
    session, collection = await session_of(node)
    found = session.fetch_local(collection, [KEY])
    return DECLINED if found is None else generation(found[0])


@restarting
async def query_scan(node):
    session, collection = await session_of(node)
    pages = [await session.scan_page(collection.id, group, None, 10, 1000) for group in GROUPS]
    await session.end_scan(collection, GROUPS)
    return sum(len(pairs) for pairs, _ in pages)


async def query_scatter(node):
    session, collection = await session_of(node)
    (found,) = await run_probes(session, node.gateway.routed, [ScanProbe(collection.id)], 1 << 20)
    return await query_scan(node) if found.status else len(found.values)


@restarting
async def query_scatter_then_fetch(node):
    session, collection = await session_of(node)
    for probe in (ScanProbe(collection.id, is_count=True), KeyProbe(collection, (KEY,))):
        (found,) = await run_probes(session, node.gateway.routed, [probe], 1 << 20)
    return generation(found.values[0] if found.values else None)


async def query_probe(node):
    """Shard by shard, after the node has declined to read them together."""
    node.host.scatter_server.reader = None
    return await query_scatter(node)


@restarting
async def query_count(node):
    session, collection = await session_of(node)
    return await session.count(collection, GROUPS)


async def query_read_local(node):
    """As an inline query does."""
    session, collection = await session_of(node)
    with suppress(BarrierRequired):
        await session.await_local_barriers(LocalState(node.me.node_id, node.state), GROUPS, 1.0)
        read = session.begin_local_read()
        if read is not None and session.end_local_read(read.guard) and session.may_read_local(read, collection):
            rows = read.owned_rows(node.state)
            return sum(len(list(rows.scan(*keys.entity_range(group, collection.id)))) for group in read.guard.groups)
    return DECLINED


@restarting
async def query_snapshot(node):
    """As a worker does, which reads the node's files."""
    session, collection = await session_of(node)
    if await session.await_local_barriers(LocalState(node.me.node_id, node.state), GROUPS, 1.0) < SHARDS:
        return DECLINED
    total = sum(len(list(node.state.scan(*keys.entity_range(group, collection.id)))) for group in GROUPS)
    await session.end_scan(collection, GROUPS)
    return total


async def unique_lookup(node):
    found = await look_up(node, 1)
    return DECLINED if found is None else generation(found.pairs[0][1] if found.pairs else None)


async def global_lookup(node):
    return await unique_lookup(node)


async def put(node, n):
    await node.entities.write(BACKGROUND, WriteOp.PUT, USERS, uuid(1), b'{"n":%d}' % n, None, f"key {n}")


async def patch(node, n):
    await node.entities.write(BACKGROUND, WriteOp.PATCH, USERS, uuid(1), b'{"n":%d}' % n, None, None)


async def batch_put(node, n, numbers=(1,)):
    items = [WriteItem(urn(number), b'{"n":%d,"number":%d}' % (n, number)) for number in numbers]
    results, _, _ = await node.batches.write(BACKGROUND, WriteOp.PUT, items, None)
    for result in results:
        if result.error is not None:
            raise result.error


async def query_write(node, n):
    _, collection = await session_of(node)
    write, written = Write(WriteOp.PUT, collection.id, KEY, b'{"n":%d}' % n), []
    commit = Commit({collection.id: collection}, [write], atomicity=Atomicity.SHARD)
    committer = Committer(node.gateway, lambda _: None, BACKGROUND)
    await committer.stream(commit, Provenance(node.me.node_id), written.append)
    assert written == [1]


async def direct_write(node, n):
    handle = await node.gateway.resolver.resolve(BACKGROUND, USERS, Action.WRITE)
    result = await node.entities.write_once(handle, Write(WriteOp.PUT, handle.collection.id, KEY, b'{"n":%d}' % n))
    if isinstance(result, ThemisServerError):
        if not is_rejection(result):
            raise result
        await query_write(node, n)


async def transaction(node, n):
    items = [TransactionItem(WriteOp.PUT, urn(number), b'{"n":%d}' % n) for number in range(1, n + 1)]
    await node.gateway.transactions.execute(BACKGROUND, items, f"transaction {n}")


async def update(node, n):
    changes = parse_changes(b'{"set":{"n":%d}}' % n)
    upsert = DocumentUpdate(QualifiedName("app", "users"), key_of(uuid(1)), changes, upsert=True)
    await DocumentUpdater(node.gateway, lambda document: None).update(BACKGROUND, upsert, f"update {n}", Provenance(""))


async def append(node, n):
    writer = PointWriter(node.gateway, node.clock, Counter("points_dropped", "", registry=None))
    await writer.append_input(
        BACKGROUND, "app", "cpu", [SeriesInput({"host": "a"}, parse_points([n], "ms", {"n": [n]}))]
    )


async def bulk_load(node, n):
    await BulkLoader(node.gateway).load(
        await node.gateway.resolve(USERS, Action.WRITE), f"chunk {n}", [], [(KEY, "", b'{"n":%d}' % n)], []
    )


async def swap_record(node, n):
    await node.gateway.records.swap(RECORD, KEY, b"", b"%d" % n)


async def read_record(node):
    return int(await node.gateway.records.swap(RECORD, KEY, None, b""))


async def populate(node, n):
    await batch_put(node, n, range(1, n + 1))
    await append(node, n)


LOCAL_READS = [get_local, query_fetch_local, query_read_local, query_snapshot, unique_lookup, global_lookup]
READS = [
    get,
    batch_get,
    long_batch_get,
    snapshot_get,
    count,
    list_entities,
    list_visible,
    sample,
    points,
    query_fetch,
    query_scan,
    query_scatter,
    query_scatter_then_fetch,
    query_probe,
    query_count,
    change_feed,
    *LOCAL_READS,
]
WRITES = [
    (put, get),
    (patch, get),
    (batch_put, get),
    (query_write, get),
    (direct_write, get),
    (transaction, get),
    (update, get),
    (append, points),
]
UNNAMED_WRITES = [(bulk_load, get), (swap_record, read_record), (batch_put, global_lookup)]
"""These resolve no name or need an index, so they do not follow a collection that is created again."""

every_read = pytest.mark.parametrize("read", READS)
every_write = pytest.mark.parametrize(("write", "read"), WRITES)


def is_current(read, result, n):
    return result == n or (result == DECLINED and read in LOCAL_READS)


_ON_FIVE = [
    pytest.param((5, rule), id=f"five-{rule}", marks=pytest.mark.slow) for rule in ("hashed", "prefix", "colocated")
]


@pytest.fixture(params=[pytest.param((3, "hashed"), id="three"), *_ON_FIVE])
async def cluster(request, monkeypatch):
    """Generation 1; node-1 leads every shard."""
    nodes, rule = request.param
    read = request.getfixturevalue("read") if "read" in request.fixturenames else None
    if read in (unique_lookup, global_lookup) and rule != "hashed":
        pytest.skip("only the indexes of hashed collections are routed")
    take = IdAllocator.take

    async def take_prefix_placed(*arguments):
        taken = await take(*arguments)
        return taken._replace(first=prefix_placed(taken.first))

    if rule == "prefix":
        monkeypatch.setattr(IdAllocator, "take", take_prefix_placed)
    async with InProcessCluster(leader_wait_s=1.0, racks=("rack",) * nodes) as started:
        if rule == "colocated":
            await colocate(started.nodes["node-1"], 1)
        for group in GROUPS:
            await started.move(group, started.nodes["node-1"])
        with monkeypatch.context() as setup:  # the short wait is for the tests' partitions; a busy host exceeds it
            for node in started.nodes.values():
                setup.setattr(node.metadata, "_patience_s", 30)
            await prepare(started, read, 1)
        yield started


async def owner_of_first(node):
    return node.router.owner(placement_key((await node.collection(USERS)).id, KEY))


async def prepare(started, read, n):
    """Write generation n, with the index that a read needs."""
    for node in started.nodes.values():
        node.host.scatter_server.reader = LocalReader(node.state.cursor, None)
    await populate(started.nodes["node-1"], n)
    if read in (unique_lookup, global_lookup, list_visible):
        await declare(
            started.nodes["node-1"], "number", unique=read is unique_lookup, is_global=read is not unique_lookup
        )
        await build(*started.nodes.values())
        assert await read(started.nodes["node-1"]) == n


async def drop_unnoticed(cluster):
    stale, other, *_ = cluster.nodes.values()
    hold_back(stale)
    for name in ("users", "cpu"):
        await other.changes.drop_collection("app", name, NO_EXTRAS)
    if other.gateway.placement.slots:  # the successors are in another shard
        await other.changes.drop_namespace("app", force=False, extras=NO_EXTRAS)
        await colocate(other, 2)
    return stale, other


async def move_unnoticed(cluster):
    """Give every key to a shard that had neither entity 1, the series nor the record; tell no node yet."""
    stale, *others = cluster.nodes.values()
    cpu = await stale.gateway.resolve(prefix("cpu", model="timeseries").text, Action.READ)
    ((series, _),) = (await stale.scanner.page(cpu, None, 1)).entities
    owners = {await owner_of_first(stale), stale.router.owner(placement_key(cpu.collection.id, series))}
    owners.add(stale.router.shard_of(uuid_from_bytes(identity_of(RECORD, KEY).anchor)))
    heir = min(stale.replicas.by_shard.keys() - owners)
    for shard_id, replica in stale.replicas.by_shard.items():
        ranges = ((0, 2**64 - 1),) if shard_id == heir else ()
        await replica.propose(encode_command(SetOwnership(Ownership(2, FLIP, ranges, has_foreign_rows=True))))
    tokens = tuple((token, heir) for token, _ in cluster.topology.tokens)
    shards = tuple(msgspec.structs.replace(shard, ranges_since=FLIP) for shard in cluster.topology.shards)
    topology = msgspec.structs.replace(cluster.topology, epoch=FLIP, tokens=tokens, tokens_since=FLIP, shards=shards)
    return stale, others, topology, stale.replicas.by_shard[heir]


async def depose_unnoticed(cluster):
    stale, other, *_ = cluster.nodes.values()
    stale.held = True
    cluster.cut.add(stale.me.node_id)
    await cluster.settled(stale.me.node_id)
    await populate(other, 2)
    assert all(stale.driver.views[group].is_leader for group in GROUPS)
    return stale, other


async def after_reconnecting(cluster, stale, work):
    task = asyncio.create_task(work)
    await asyncio.wait([task], timeout=0.02)
    cluster.cut.clear()
    stale.release()
    return await task


@every_read
async def test_a_read_follows_a_collection_that_was_dropped_and_created_again(cluster, read):
    stale, other = await drop_unnoticed(cluster)
    await populate(other, 2)

    assert is_current(read, await read(stale), 2)


async def snapshot_list(node):
    async with node.gateway.snapshots.open() as snapshot:
        return len(
            (await node.scanner.page(node.handle(await node.collection(USERS), snapshot.consistency), None, 9)).entities
        )


@pytest.mark.parametrize("read", [list_entities, snapshot_list, points, query_scan, query_probe, change_feed])
async def test_the_event_loop_scans_no_range_with_a_run_of_tombstones(cluster, read, monkeypatch):
    threads = set()

    def watched(scan):
        def scan_and_note(reader, start, *rest):
            if keys.by_data_prefix([start]):
                threads.add(threading.current_thread())
            return scan(reader, start, *rest)

        return scan_and_note

    monkeypatch.setattr(MemoryEngine, "has_tombstone_run", lambda *_: True)
    monkeypatch.setattr(MemoryView, "short_scan_end", lambda _, start, _end: start)
    for reader in (MemoryEngine, MemoryView):
        monkeypatch.setattr(reader, "scan", watched(reader.scan))

    assert [await read(cluster.nodes[name]) for name in ("node-1", "node-2")] == [1, 1]
    assert threads
    assert threading.current_thread() not in threads


@every_read
async def test_a_read_of_a_dropped_collection_is_an_error_and_not_empty(cluster, read):
    stale, _ = await drop_unnoticed(cluster)

    (result,) = await asyncio.gather(read(stale), return_exceptions=True)

    assert is_current(read, getattr(result, "code", result), ErrorCode.COLLECTION_NOT_FOUND)


@every_write
async def test_a_write_follows_a_collection_that_was_dropped_and_created_again(cluster, write, read):
    stale, other = await drop_unnoticed(cluster)
    await populate(other, 2)

    await write(stale, 3)

    assert await read(other) == 3


async def test_a_bulk_load_into_a_dropped_collection_fails_and_spares_its_successor(cluster):
    stale, other = await drop_unnoticed(cluster)
    await populate(other, 2)

    with pytest.raises(ThemisServerError) as refused:
        await bulk_load(stale, 3)

    assert (refused.value.code, await get(other)) == (ErrorCode.COLLECTION_NOT_FOUND, 2)


@every_read
async def test_a_shard_serves_no_read_that_was_routed_before_its_ranges_changed(cluster, read):
    stale, *_ = await move_unnoticed(cluster)
    stale.dispatcher._limits = replace(stale.dispatcher._limits, leader_wait_s=0.25)  # every retry is refused too

    (result,) = await asyncio.gather(read(stale), return_exceptions=True)

    if isinstance(result, ThemisServerError):
        assert result.code in (ErrorCode.WRONG_SHARD, ErrorCode.NO_LEADER)
    else:
        assert (result, read in LOCAL_READS) == (DECLINED, True)


@pytest.mark.parametrize(("write", "read"), [pair for pair in WRITES + UNNAMED_WRITES if pair[0] is not patch])
async def test_a_write_to_a_range_that_moved_reaches_the_new_owner(cluster, write, read):
    stale, others, topology, heir = await move_unnoticed(cluster)
    version = heir.view.version

    writing = asyncio.create_task(write(stale, 3))
    done, _ = await asyncio.wait([writing], timeout=0.05)
    for node in (stale, *others):
        node.topology.update(topology)
    await writing

    assert not done
    assert heir.view.version > version or write is swap_record  # a record takes no version
    assert await read(stale) == 3


@pytest.mark.parametrize("read", [read for read in READS if read is not points])
async def test_a_read_sees_an_acknowledged_transaction_whose_intents_are_not_resolved_yet(cluster, read, monkeypatch):
    node, other, *_ = cluster.nodes.values()
    await read(node)  # fills the caches
    group = node.topology.groups[await owner_of_first(node)]
    home = next(number for number in range(41, 99) if cluster.group_of(number) != group)
    monkeypatch.setattr(Driver, "release", lambda *_: asyncio.sleep(0))  # the coordinator dies after it has answered
    service, handle = other.gateway.transaction_service, await other.gateway.resolve(USERS, Action.WRITE)
    items = [Item.of(handle, WriteOp.PUT, uuid_to_bytes(uuid(n)), b'{"n":9,"number":%d}' % n) for n in range(1, 10)]
    options = Options(identity=Identity(KEY, KEY, uuid_to_bytes(uuid(home))))
    await service.run(BACKGROUND, items, options, Provenance(other.me.node_id))
    assert node.replicas.by_group[group].view.intents

    reading = asyncio.create_task(read(node))
    await asyncio.wait([reading], timeout=0.02)
    for _ in range(2):
        await node.gateway.transaction_recovery.resolve_once()

    assert is_current(read, await reading, 9)


@every_read
async def test_a_deposed_leader_returns_nothing_outdated(cluster, read):
    stale, _ = await depose_unnoticed(cluster)

    assert is_current(read, await after_reconnecting(cluster, stale, read(stale)), 2)


@pytest.mark.parametrize(("write", "read"), WRITES + UNNAMED_WRITES)
async def test_a_write_through_a_deposed_leader_is_acknowledged_only_if_it_was_committed(cluster, write, read):
    stale, other = await depose_unnoticed(cluster)

    (result,) = await asyncio.gather(after_reconnecting(cluster, stale, write(stale, 3)), return_exceptions=True)

    if result is None:
        assert await read(other) == 3
    else:
        assert result.code == ErrorCode.OUTCOME_UNKNOWN


async def test_a_scatter_needs_no_barrier_and_rejects_a_leader_that_no_majority_confirms():
    async with InProcessCluster() as cluster:
        stale, other, asking = cluster.nodes.values()
        for group in GROUPS:
            await cluster.move(group, stale)
        await populate(asking, 1)
        for node in cluster.nodes.values():
            node.host.scatter_server.reader = LocalReader(node.state.cursor, None)
        await cluster.until(lambda: all(stale.driver.views[group].claim for group in GROUPS))
        stale.unproven = True
        assert await query_scatter(asking) == 1

        stale.held = True  # it still answers requests
        await cluster.settled(stale.me.node_id)
        await populate(other, 2)

        assert await query_scatter(asking) == 2
