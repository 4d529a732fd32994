"""Unique indexes through the gateway: every way of writing, builds beside writers, stale gateways, and drops."""

import asyncio
import contextlib
import random
from collections import Counter

import orjson
import prometheus_client
import pytest

from server.tests.unit.gateway.index_steps import UniqueSteps
from server.tests.unit.inprocess import SHARDS, InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique import constraint
from themis_server.gateway.transactions.unique.claims import VALUES_MAX, IndexClaims
from themis_server.gateway.transactions.unique.verifier import verify_claims
from themis_server.indexes.secondary.routes import holder_of
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.maintenance.routed_indexes import builder
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import Duplicate, IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.background.ttl import TtlSweeper
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.contents import events
from themis_server.storage import keys, values

PUT, PATCH, DELETE, CHECK = WriteOp
VIOLATION = ErrorCode.UNIQUE_VIOLATION


def builder_of(node):
    return UniqueSteps(node)


def users(node):
    return node.catalog.resolve(prefix())


def record(node):
    return indexes.get_index(node.catalog, users(node), "u")


async def declare(node, *fields, sparse=False, name="u"):
    collection = await node.catalog.ensure(prefix(), 0)
    wanted = IndexRecord(0, name, "persistent", fields, sparse, node.clock.unix_ms(), uniqueness=Uniqueness.RELEASING)
    return await indexes.create(node.catalog, collection, wanted, lambda _: NO_EXTRAS)


async def build(node):
    building = builder_of(node)
    while await building.run_once():
        pass
    return record(node)


async def unique(node, *fields, **options):
    await declare(node, *fields, **options)
    return await build(node)


async def write(node, number, **members):
    return await put(node, number, orjson.dumps(members))


async def batch(node, documents, key=None):
    """Put (number, document) pairs; return the error of each."""
    items = [WriteItem(urn(number), orjson.dumps(body)) for number, body in documents]
    results, _, _ = await node.batches.write(BACKGROUND, PUT, items, key)
    return [result.error for result in results]


async def commit(node, *operations, key=None):
    items = [TransactionItem(op, urn(n), b"" if op == DELETE else orjson.dumps(body)) for op, n, body in operations]
    await node.gateway.transactions.execute(BACKGROUND, items, key)


def stored(node, collection_id):
    return {
        key[-16:]: value
        for shard in range(1, SHARDS + 1)
        for key, value in node.state.scan(*keys.entity_range(shard, collection_id))
    }


async def check(node):
    """Require of a sparse index on integers, by reading storage: no duplicate, and one claim for each value."""
    index = record(node)
    async with node.gateway.snapshots.open() as snapshot:

        async def entities(collection_id):
            pages = [page for shard in snapshot.versions async for page in snapshot.entities(collection_id, shard)]
            return dict(pair for page in pages for pair in page)

        documents, claims = await entities(users(node).id), await entities(index.claims)
        report = await verify_claims(snapshot, IndexClaims(users(node), index))
    held = {key: orjson.loads(values.document_of(one)).get("v") for key, one in documents.items()}
    held = {key: value for key, value in held.items() if value is not None}
    del claims[builder.CURSOR_UUID]
    is_sound = len(set(held.values())) == len(held) and Counter(held.keys()) == Counter(
        holder_of(claim).uuid for claim in claims.values()
    )
    assert (report.lacking == report.surplus == 0) == is_sound, "the verifier disagrees"
    assert is_sound, "claims and values differ"
    assert report.values == len(held)
    return {int.from_bytes(key[:4]): value for key, value in held.items()}


async def test_a_violation_names_index_value_and_holder_and_every_removal_frees_the_value():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        await node.batches.write(BACKGROUND, PUT, [WriteItem(urn(1), b'{"v":7}', name="ada")], None)
        error = await refused(write(node, 2, v=7.0), VIOLATION)
        assert error.fields == {"index": "u", "fields": ["v"], "values": [7], "existing_key": "ada", "error_num": 1210}
        await write(node, 2, v=8)
        await refused(commit(node, (PATCH, 2, {"v": 7})), VIOLATION)
        await write(node, 1, v=7, other=1)
        for holder, (op, body) in enumerate([(DELETE, None), (PATCH, {"v": None}), (PUT, {"v": 9})], 10):
            await commit(node, (op, 1 if holder == 10 else holder - 1, body))
            await write(node, holder, v=7)
        assert await check(node) == {2: 8, 11: 9, 12: 7}


async def test_a_transaction_swaps_values_but_cannot_give_one_to_two_documents():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        await commit(node, (PUT, 1, {"v": 1}), (PUT, 2, {"v": 2}))
        await commit(node, (PUT, 1, {"v": 2}), (PATCH, 2, {"v": 1}))
        await commit(node, (PUT, 3, {"v": 1}), (DELETE, 2, None))
        error = await refused(commit(node, (PUT, 4, {"v": 5}), (DELETE, 3, None), (PUT, 5, {"v": 5})), VIOLATION)
        assert (error.fields["urn"], error.fields["existing_key"]) == (urn(5), uuid(4))
        assert await check(node) == {1: 2, 3: 1}


async def test_a_batch_acts_as_its_items_would_one_after_another_and_is_replayed_alike():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        await unique(node, "w", sparse=True, name="w")
        await write(node, 1, v=1, w=1)
        items = [(2, {"v": 2, "w": 1}), (3, {"v": 2}), (4, {"v": 2}), (5, {"v": 1}), (1, {"v": 9}), (6, {"v": 1})]
        for _ in range(2):
            holders = [error and error.fields["existing_key"] for error in await batch(node, items, "key")]
            assert holders == [uuid(1), None, uuid(3), uuid(1), None, None]
        assert await check(node) == {1: 9, 3: 2, 6: 1}


class Interleaved:
    """A constraint that lets something happen once, after a transaction has read its claims."""

    def __init__(self, node, meanwhile):
        self.constraints, self.meanwhile = node.gateway.transaction_service.constraints, meanwhile
        self.constraints.append(self)

    def covers(self, collection):
        return False

    async def enforce(self, transaction):
        self.constraints.remove(self)
        await self.meanwhile()


async def test_an_item_that_lost_against_an_earlier_one_is_written_if_that_one_fails_after_all():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        Interleaved(node, lambda: write(node, 1, v=9))
        items = [WriteItem(urn(1), b'{"v":1}', (0,)), WriteItem(urn(2), b'{"v":1}'), WriteItem(urn(3), b'{"v":1}')]
        results, _, _ = await node.batches.write(BACKGROUND, PUT, items, None)
        assert [one.error and one.error.code for one in results] == [ErrorCode.PRECONDITION_FAILED, None, VIOLATION]
        assert await check(node) == {1: 9, 2: 1}


async def test_a_transaction_that_loses_a_value_to_the_rival_that_changed_its_read_gets_a_conflict():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        counter = await write(node, 1, next=7)
        rival = Interleaved(node, lambda: commit(node, (PUT, 1, {"next": 8}), (PUT, 2, {"v": 7})))
        rival.constraints.insert(0, rival.constraints.pop())  # before the claims are read
        stale = [
            TransactionItem(PUT, urn(1), b'{"next":8}', (counter.version,)),
            TransactionItem(PUT, urn(3), b'{"v":7}'),
        ]
        await refused(node.gateway.transactions.execute(BACKGROUND, stale, None), ErrorCode.TRANSACTION_CONFLICT)


@pytest.mark.parametrize(
    ("fields", "sparse", "first", "second", "collides"),
    [
        (["a"], False, {}, {"a": None}, True),
        (["a"], True, {}, {"a": None}, False),
        (["a", "b"], True, {"a": 1}, {"a": 1}, False),
        (["a", "b"], False, {"a": 1}, {"a": 1}, True),
        (["a", "b"], False, {"a": "x", "b": "yz"}, {"a": "xy", "b": "z"}, False),
        (["a.b"], False, {"a": {"b": 1, "c": 1}}, {"a": {"b": 1.0}}, True),
        (["a"], False, {"a": [1, 2]}, {"a": [2]}, False),
        (["a[*]"], False, {"a": [1, 2, 2]}, {"a": [2]}, True),
        (["a[*]"], False, {"a": []}, {"a": []}, False),
        (["a[*].n", "b"], False, {"a": [{"n": 1}], "b": 1}, {"a": [{"n": 2}, {"n": 1}], "b": 1}, True),
        (["a"], False, {"a": "x" * 2000 + "1"}, {"a": "x" * 2000 + "2"}, False),
        (["a"], False, {"a": ["x" * 2000]}, {"a": ["x" * 2000]}, True),
    ],
)
async def test_writers_and_the_builder_agree_on_what_collides(fields, sparse, first, second, collides):
    async with InProcess(document_bytes_max=5000) as node:
        await unique(node, *fields, sparse=sparse)
        errors = await batch(node, [(1, first), (2, second)])
        assert [error and error.code for error in errors] == [None, VIOLATION if collides else None]
        assert not collides or len(errors[1].detail) < 500
        await indexes.drop(node.catalog, users(node), "u", NO_EXTRAS)
        await write(node, 2, **second)
        assert (await unique(node, *fields, sparse=sparse)).uniqueness == ("failed" if collides else "holds")


@pytest.mark.medium
async def test_too_many_values_fail_a_build_a_write_or_a_transaction(monkeypatch):
    async with InProcess(document_bytes_max=10_000) as node:
        await write(node, 1, a=list(range(VALUES_MAX + 1)))
        assert (await unique(node, "a[*]")).failure.code == ErrorCode.DOCUMENT_TOO_LARGE
        await write(node, 1, a=list(range(VALUES_MAX)))
        assert (await unique(node, "a[*]")).uniqueness == Uniqueness.HOLDS
        await refused(write(node, 1, a=list(range(VALUES_MAX + 1))), ErrorCode.DOCUMENT_TOO_LARGE)
        monkeypatch.setattr(constraint, "CLAIMS_MAX", 10)
        await refused(write(node, 1), ErrorCode.TRANSACTION_TOO_LARGE)


async def test_a_build_lists_duplicates_by_the_equality_of_aql(monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 2)
    async with InProcess() as node:
        arrays = [[[1], 1, True], [[1.0, None]], [[1]], [1], [True]]
        await batch(node, [(n, {"v": array}) for n, array in enumerate(arrays, 1)])
        await declare(node, "v[*]")
        listed = [one.keys for one in (await build(node)).failure.duplicates]
        assert listed == [[uuid(1), uuid(2), uuid(3)], [uuid(1), uuid(4)], [uuid(1), uuid(5)]]


async def test_a_build_over_duplicates_names_them_leaves_nothing_and_can_be_repeated(monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 3)
    async with InProcess() as node:
        await batch(node, [(n, {"v": {2: 1, 9: 1, 8: 4}.get(n, n)}) for n in range(1, 10)])
        claims = (await declare(node, "v", sparse=True)).claims
        failure = (await build(node)).failure
        assert failure.duplicates == [Duplicate([1], [uuid(1), uuid(2), uuid(9)]), Duplicate([4], [uuid(4), uuid(8)])]
        assert (failure.code, failure.fields["values"]) == (VIOLATION, [1])
        assert not stored(node, claims)
        assert (users(node).indexes, users(node).unique) == ((), ())
        await write(node, 10, v=1)
        await commit(node, *[(DELETE, n, None) for n in (2, 8, 9, 10)])
        assert (await unique(node, "v", sparse=True)).claims > claims
        assert len(await check(node)) == 6


@pytest.mark.medium
async def test_a_build_continues_after_each_crash_and_reads_each_document_once(monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 10)
    async with InProcess() as node:
        await batch(node, [(n, {"v": n}) for n in range(1, 41)])
        await declare(node, "v", sparse=True)
        progress = []
        while await builder_of(node).run_once():
            await node.shards.await_intents()
            await node.crash()
            progress.append(await builder_of(node).progress(node.handle(users(node)), record(node)))
        assert progress == [0, 0.25, 0.5, 0.75, 1]
        assert len(await check(node)) == 40


async def test_during_a_build_nobody_frees_the_claim_of_another_or_hides_a_duplicate(monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 1)
    async with InProcess() as node:
        await batch(node, [(1, {"v": 1}), (5, {"v": 1}), (6, {"v": 6})])
        await declare(node, "v", sparse=True)
        building = builder_of(node)
        for _ in range(2):
            await building.run_once()
        await commit(node, (DELETE, 5, None))
        await refused(write(node, 7, v=1), VIOLATION)
        await write(node, 0, v=6)  # behind the cursor, with a value that is not claimed yet
        assert (await build(node)).failure.duplicates == [Duplicate([6], [uuid(0), uuid(6)])]


@pytest.mark.parametrize("what", ["index", "collection", "namespace"])
async def test_a_drop_removes_the_claims_even_after_a_crash_and_no_feed_has_them(what):
    async with InProcess() as node:
        claims = (await unique(node, "v")).claims
        await batch(node, [(n, {"v": n}) for n in range(1, 9)])
        await node.shards.await_intents()
        assert len(stored(node, claims)) == 9
        written = [
            events.decode(event)
            for shard in range(1, SHARDS + 1)
            for _, event in events.scan(node.state, shard, 0, 1 << 62, 10_000)
        ]
        assert {event.collection for event in written if event.in_feed} == {users(node).id}
        if what == "index":
            await indexes.drop(node.catalog, users(node), "u", NO_EXTRAS)
        elif what == "collection":
            await node.catalog.begin_drop_collection("app", "users")
        else:
            await node.catalog.begin_drop_namespace("app", force=True)
        await node.crash()
        await node.changes.finish_drops()
        assert not stored(node, claims)
        assert await batch(node, [(20, {"v": 1}), (21, {"v": 1})]) == [None, None]
        assert (await node.collection(prefix("next").text, Action.CREATE_OR_WRITE)).id > claims


async def test_an_expired_document_frees_its_value():
    async with InProcess() as node:
        await unique(node, "v", sparse=True)
        await indexes.create(
            node.catalog, users(node), IndexRecord(0, "at", "ttl", ("at",), True, 0), lambda _: NO_EXTRAS
        )
        await batch(node, [(1, {"v": 1, "at": 5}), (2, {"v": 2})])
        indexing = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
        while [steps async for steps in indexing.steps()]:
            pass
        writer = ExpiryWriter(node.gateway, node.clock, prometheus_client.Counter("ttl_refused", "", registry=None))
        await TtlSweeper(node.replicas, node.catalog, writer.delete).run_once(10_000)
        await write(node, 3, v=1)
        assert await check(node) == {2: 2, 3: 1}


@contextlib.contextmanager
def stale_catalog(node):
    """Keep a node from learning of catalog changes, until the block ends or a shard tells it to catch up."""
    catalog, following = node.catalog, []
    node._watch.cancel()

    def follow():
        if not following:
            following.append(True)
            node._watch = asyncio.create_task(catalog.follow())

    def waking(wait):
        async def woken(*arguments):
            follow()
            await wait(*arguments)

        return woken

    with pytest.MonkeyPatch.context() as patch:
        for name in ("wait_for_revision", "confirm_all"):
            patch.setattr(catalog, name, waking(getattr(catalog, name)))
        yield
    follow()


async def test_a_stale_gateway_leaks_no_claim_writes_no_duplicate_and_forgets_a_dropped_index():
    async with InProcessCluster() as cluster:
        current, stale, _ = cluster.nodes.values()
        await write(current, 1, v=1)
        await stale.catalog_sync.confirm_all()
        with stale_catalog(stale):
            await declare(current, "v", sparse=True)
            await write(current, 2, v=2)
            await commit(stale, (DELETE, 2, None))
            await build(current)
            assert not users(stale).unique
            await refused(write(stale, 3, v=1), VIOLATION)
        assert await check(current) == {1: 1}
        with stale_catalog(stale):
            await current.changes.remove_dropped(await indexes.drop(current.catalog, users(current), "u", NO_EXTRAS))
            assert users(stale).unique
            await write(stale, 3, v=1)


@pytest.mark.medium
async def test_of_concurrent_writers_of_one_value_exactly_one_wins():
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        await unique(nodes[0], "v", sparse=True)
        results = await asyncio.gather(*[write(nodes[n % 3], n, v=1) for n in range(1, 13)], return_exceptions=True)
        (winner,) = await check(nodes[0])
        losers = [result.fields["existing_key"] for result in results if isinstance(result, ThemisServerError)]
        assert losers == [uuid(winner)] * 11


async def churn(cluster, seed, *, contested):
    """Have six writers change five documents each during and after a build by two nodes; compare with their models.

    During the build all values differ, so it must succeed. Then each writer takes `contested` steps with few values.
    """
    nodes, chance = list(cluster.nodes.values()), random.Random(seed)
    model = {number: number for number in range(1, 31)}
    await batch(nodes[0], [(number, {"v": value}) for number, value in model.items()])
    recovery = [asyncio.create_task(node.gateway.transaction_recovery.resolve_intents()) for node in nodes]
    violations = 0

    async def step(node, own, key, *, is_contested):
        nonlocal violations
        one, other = chance.sample(own, 2)
        value = chance.randrange(1, 31) if is_contested else 100 * chance.randrange(1, 10**9) + one
        changes = chance.choice([{one: value}, {one: None}, {one: model[other], other: model[one]}])
        operations = [(PUT, n, {"v": v}) if v else (DELETE, n, None) for n, v in changes.items()]
        try:
            await commit(node, *operations, key=key)
        except ThemisServerError as error:
            if error.code != VIOLATION or not is_contested:
                raise
            violations += 1
        else:
            model.update(changes)

    async def writer(number):
        node, own, count = nodes[number % 3], range(5 * number + 1, 5 * number + 6), 0
        while not building.done():
            await step(node, own, f"{number}-{(count := count + 1)}", is_contested=False)
        for extra in range(contested):
            await step(node, own, f"{number}+{extra}", is_contested=True)

    async def build_twice():
        await declare(nodes[0], "v", sparse=True)
        await nodes[1].catalog_sync.confirm_all()
        await asyncio.gather(build(nodes[0]), build(nodes[1]))
        cluster.loses_answers = lambda node_id, method: method == "shard.transact" and chance.random() < 0.05

    building = asyncio.create_task(build_twice())
    try:
        await asyncio.gather(building, *map(writer, range(6)), *[cluster.move(g, nodes[g % 3]) for g in (1, 2)])
        cluster.loses_answers = lambda node_id, method: False
        assert record(nodes[0]).uniqueness == Uniqueness.HOLDS
        assert await check(nodes[0]) == {number: value for number, value in model.items() if value}
    finally:
        for task in recovery:
            task.cancel()
    return violations


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
async def test_claims_equal_values_after_a_build_and_writes_from_all_nodes(seed, monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 5)
    async with InProcessCluster() as cluster:
        assert await churn(cluster, seed, contested=15) > 0


async def race_with_builder(node):
    """Delete a document whose value the builder claims between the writer's read and its commit."""
    await write(node, 1, v=1)
    await declare(node, "v", sparse=True)
    await builder_of(node).run_once()
    Interleaved(node, lambda: build(node))
    await commit(node, (DELETE, 1, None))
    assert document(await get(node, 1)) is None
    await check(node)


async def test_a_writer_releases_a_claim_that_the_builder_made_after_it_had_looked():
    async with InProcess() as node:
        await race_with_builder(node)


async def test_the_checks_catch_a_writer_that_does_not_validate_the_absence_of_a_claim(monkeypatch):
    buffer = Transaction.buffer
    monkeypatch.setattr(Transaction, "buffer", lambda self, write: write.op == CHECK or buffer(self, write))
    async with InProcess() as node:
        with pytest.raises(AssertionError, match="claims and values differ"):
            await race_with_builder(node)


@pytest.mark.medium
async def test_the_model_catches_writers_that_never_release(monkeypatch):
    buffer = Transaction.buffer
    monkeypatch.setattr(Transaction, "buffer", lambda self, write: write.op == DELETE or buffer(self, write))
    async with InProcessCluster() as cluster:
        with pytest.raises(AssertionError, match="claims and values differ"):
            await churn(cluster, 0, contested=5)
