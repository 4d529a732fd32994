"""Unique and global indexes of collections that are large enough to be built as sorted runs."""

import asyncio
import random
from base64 import b64encode
from itertools import combinations
from unittest.mock import Mock
from uuid import UUID

import msgspec
import pytest

from server.tests.unit.gateway.references import Shop, foreign_key
from server.tests.unit.gateway.transactions import test_global_indexes as copies
from server.tests.unit.gateway.transactions import test_unique as claims
from server.tests.unit.gateway.transactions import test_unique_references as references
from server.tests.unit.gateway.transactions.test_global_indexes import build, step
from server.tests.unit.gateway.transactions.test_unique import (
    DELETE,
    PUT,
    VIOLATION,
    batch,
    commit,
    stored,
    users,
    write,
)
from server.tests.unit.inprocess import SHARDS, InProcess, refused, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.sorted_runs import index_loads, ingested
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.loading import run_loader
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.gateway.transactions.unique.claims import VALUES_MAX, parse
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import CURSOR_UUID, Holder, holder_of
from themis_server.maintenance.routed_indexes import changes, load_tasks, loader, targets
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import Duplicate, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.shard.ingestion.service import IngestionService
from themis_server.statemachine.state.index_dependencies import decode_vector
from themis_server.storage import exact_json, keys, values
from themis_server.storage.view_pages import ViewPages
from themis_server.worker.bulk.tasks import WorkerLost

__all__ = ["index_loads", "ingested"]
pytestmark = [pytest.mark.medium, pytest.mark.usefixtures("index_loads")]
ROWS = {n: n for n in range(1, 41)}


@pytest.fixture
def backfilled(monkeypatch):
    """The numbers of the documents that have gone through transactions."""
    numbers = set()
    for kind in (targets.ClaimTarget, targets.CopyTarget):

        async def fill(target, transaction, rows, cursor, original=kind.fill):
            numbers.update(int.from_bytes(key[:4]) for key, _ in rows)
            return await original(target, transaction, rows, cursor)

        monkeypatch.setattr(kind, "fill", fill)
    return numbers


async def begin(node, rows=ROWS, field="v", **options):
    """Declare an index that is both unique and global."""
    await batch(node, [(n, {"v": value}) for n, value in rows.items()])
    return await copies.declare(node, field, name="u", unique=True, sparse=True, **options)


async def reach(node, state):
    while claims.record(node).uniqueness != state:
        assert await step(node)


async def check(node):
    held, index = await claims.check(node), claims.record(node)
    assert not index.copies or await copies.check(node, index=index) == len(held)
    return held


@pytest.mark.parametrize(("placement", "kinds"), [("hashed", 2), ("colocated", 1)])
async def test_no_document_of_a_quiet_collection_goes_through_a_transaction(ingested, backfilled, placement, kinds):
    async with InProcess() as node:
        node.gateway.placement.default = placement
        await begin(node, ROWS | dict.fromkeys(range(41, 60)))
        progress = []
        while await step(node):
            await node.shards.await_intents()
            await node.crash()
            progress.append(await claims.builder_of(node).progress(node.handle(users(node)), claims.record(node)))

        assert (await check(node), sum(ingested), backfilled) == (ROWS, kinds * len(ROWS), set())
        assert progress == sorted(progress)
        assert 0 < progress[1] < progress[-2] < progress[-1] == 1
        await refused(write(node, 99, v=7.0), VIOLATION)


@pytest.mark.parametrize("placement", ["hashed", "colocated"])
@pytest.mark.parametrize("events", ["kept", "expired", "expired for the purge", "false positives"])
async def test_documents_that_change_behind_the_load_are_caught_up(monkeypatch, backfilled, placement, events):
    if events == "false positives":
        monkeypatch.setattr(changes, "_FILTER_BITS", 16)
    async with InProcess() as node:
        node.gateway.placement.default = placement
        await begin(node)
        for _ in range(2):
            await step(node)
        await commit(node, (DELETE, 1, None), (PUT, 2, {"v": 3}), (PUT, 3, {"v": 2}), (PUT, 4, {"v": 4, "w": 1}))
        monkeypatch.setattr(Snapshot, "has_events", lambda *_: not events.startswith("expired"))
        await reach(node, Uniqueness.PURGING)
        await step(node)
        await commit(node, (PUT, 5, {"v": 50}), (PUT, 41, {"v": 5}))
        await reach(node, Uniqueness.CLAIMING)
        monkeypatch.setattr(Snapshot, "has_events", lambda *_: events != "expired")
        await write(node, 1, v=60)
        await write(node, 42, v=1)  # its stale claim is gone
        await build(node)

        changed = {1: 60, 2: 3, 3: 2, 4: 4, 5: 50, 41: 5, 42: 1}
        assert await check(node) == ROWS | changed
        assert (backfilled == changed.keys()) == (events == "kept")


@pytest.mark.parametrize("seed", [1, pytest.param(2, marks=pytest.mark.slow)])
async def test_two_nodes_build_at_once_beside_writers(ingested, seed):
    rng, expected = random.Random(seed), dict(ROWS)
    async with InProcessCluster() as cluster:
        nodes = list(cluster.nodes.values())
        await begin(nodes[0], stored=("w",) * (seed % 2))

        async def change():
            for node in nodes:
                number = rng.randrange(1, 50)
                expected.pop(number, None)
                if rng.random() < 0.3:
                    await commit(node, (DELETE, number, None))
                else:
                    expected[number] = rng.choice(sorted({*range(1, 51)} - {*expected.values()}))
                    await write(node, number, v=expected[number], w=rng.random())

        while any(await asyncio.gather(step(*nodes), step(*nodes[::-1]), change())):
            rng.shuffle(nodes)

        assert await check(nodes[0]) == expected
        assert ingested


@pytest.mark.parametrize("twin", [2, 39], ids=["in one batch", "in two"])
@pytest.mark.parametrize("is_restored", [False, True])
async def test_duplicates_are_named(twin, is_restored, backfilled):
    async with InProcess() as node:
        index = await begin(node, ROWS | {twin: 1.0, twin + 1: 1})
        if is_restored:
            index = await indexes.rebuild(node.catalog, users(node), index, "restore", lambda _: NO_EXTRAS)
        await build(node)

        failure = claims.record(node).violation if is_restored else claims.record(node).failure
        assert failure.duplicates == [Duplicate([1], [uuid(1), uuid(twin), uuid(twin + 1)])]
        await node.shards.await_intents()
        assert [len(stored(node, one)) for one in index.hidden_ids] == ([39, 41] if is_restored else [0, 0])
        assert 20 not in backfilled


async def test_a_duplicate_that_is_written_behind_the_load_is_named():
    async with InProcess() as node:
        await begin(node)
        await reach(node, Uniqueness.PURGING)
        await write(node, 2, v=30)
        await build(node)
        assert claims.record(node).failure.duplicates == [Duplicate([30], [uuid(30), uuid(2)])]


async def test_a_load_that_gives_up_over_duplicates_is_completed_if_they_go_away(monkeypatch, ingested):
    monkeypatch.setattr(loader, "_HOPELESS_DUPLICATES", 1)
    async with InProcess() as node:
        await begin(node, ROWS | {2: 1}, is_global=False)
        await reach(node, Uniqueness.PURGING)
        await write(node, 1, v=2)
        await build(node)
        assert await check(node) == ROWS | {1: 2, 2: 1}
        assert sum(ingested) < 20


@pytest.mark.parametrize(("size", "code"), [(3, None), (VALUES_MAX + 1, ErrorCode.DOCUMENT_TOO_LARGE)])
async def test_an_array_may_repeat_a_value_but_not_have_too_many(size, code):
    async with InProcess(document_bytes_max=1 << 20) as node:
        await begin(node, {1: ["a", "a", "b"], 2: list(range(size))}, "v[*]", is_global=False)
        await build(node)
        assert getattr(claims.record(node).failure, "code", None) == code


@pytest.mark.parametrize("spellings", [*combinations(references.SEVEN, 2), ("é", "e\u0301"), (7, 8), ("7", "é")])
async def test_two_spellings_of_a_foreign_key_are_duplicates(spellings, backfilled):
    async with InProcess() as node:
        await (shop := Shop(node)).batch({"people/7": {}, "people/8": {}, "people/é": {}})
        await shop.define("desks", foreign_key("owner", "people"))
        assert not await shop.batch({"desks/a": {"owner": spellings[0]}, "desks/b": {"owner": spellings[1]}})

        failure = (await references.unique(shop, "desks", "owner")).failure

        if spellings[1] in (8, "é"):
            assert (failure, backfilled) == (None, set())
        else:
            assert [sorted(one.keys) for one in failure.duplicates] == [["a", "b"]]


async def test_a_run_that_arrives_after_the_load_is_rejected(monkeypatch):
    late, ingest = [], IngestionService.ingest

    async def delay_the_first(service, group, name, request, *rest):
        if late:
            return await ingest(service, group, name, request, *rest)
        service.runs.link(name, "late")
        late.extend([service, group, "late", request])
        raise not_ready("no answer")

    monkeypatch.setattr(IngestionService, "ingest", delay_the_first)
    async with InProcess() as node:
        await begin(node)
        await reach(node, Uniqueness.PURGING)
        assert not await ingest(*late)
        await build(node)
        assert await check(node) == ROWS


async def test_a_batch_is_repeated_if_its_progress_was_not_stored(monkeypatch):
    load_batch = loader.EntryLoader.load_batch

    async def interrupted(*arguments):
        await load_batch(*arguments)
        raise not_ready("lost")

    async with InProcess() as node:
        await begin(node)
        await reach(node, Uniqueness.LOADING)
        with monkeypatch.context() as patch:
            patch.setattr(loader.EntryLoader, "load_batch", interrupted)
            await step(node)
        await write(node, 1, v=50)
        await build(node)
        assert await check(node) == ROWS | {1: 50}


@pytest.mark.parametrize("cause", ["no worker", "few documents"])
async def test_a_build_can_do_without_runs(monkeypatch, ingested, cause):
    async def lost(*_):
        raise WorkerLost("killed")

    async with InProcess() as node:
        await begin(node)
        if cause == "no worker":
            monkeypatch.setattr(node.gateway.ingestion.tasks, "run", lost)
        else:
            monkeypatch.setattr(loader, "DOCUMENTS_MIN", len(ROWS) + 1)
        await build(node)
        assert (await check(node), ingested) == (ROWS, [])


async def test_loaded_copies_depend_on_the_shards_of_their_documents():
    async with InProcess() as node:
        index = await begin(node)
        written = await changes.take_baseline(node.shards, users(node).id)
        await build(node)
        await node.shards.await_intents()
        for shard in range(1, SHARDS + 1):
            vector = dict(decode_vector(node.state.get(keys.index_dependencies(shard, index.copies))))
            assert all(vector[node.topology.groups[one]] >= last for one, last in written.last_writes.items())


def test_the_closest_gaps_are_joined(monkeypatch):
    monkeypatch.setattr(load_tasks, "GAPS_MAX", 3)
    gaps = [(b"x", b"x"), (b"a", b"e"), (b"b", b"c"), (b"g", b"g"), (b"m", b"n"), (b"z", b"z")]
    assert load_tasks.coalesce(gaps) == [(b"a", b"g"), (b"m", b"n"), (b"x", b"z")]


async def test_without_a_load_the_cursors_have_the_format_of_earlier_releases(monkeypatch):
    async with InProcess() as node:
        index = await begin(node)
        monkeypatch.setattr(loader, "DOCUMENTS_MIN", len(ROWS) + 1)
        for _ in range(2):
            await step(node)
        await node.shards.await_intents()

        of_claims, of_copies = [copies.decoded(stored(node, one)[CURSOR_UUID])[2] for one in index.hidden_ids]
        after = b64encode(UUID(uuid(3)).bytes).decode()
        assert of_claims.items() >= {"after": after, "documents": 3, "is_finished": False, "duplicates": []}.items()
        assert of_copies == {"_key": after, "_id": 3, "_rev": False}


_VALUES = [
    *["null", "true", "0", "-0.0", "1.50", "1e2", "0.1000000000000000000001", str(2**53 + 1), str(2**64 - 1)],
    *['""', '"a,b"', r'"\u00e9\n"', '"é"', '"2027-01-05T10:00:00+01:00"', "[1, null]", '{"b": 1.0, "a": [2]}'],
]


@pytest.mark.parametrize("fields", [("v",), ("w", "v")])
@pytest.mark.parametrize("sparse", [False, True])
@pytest.mark.parametrize("is_legacy", [False, True])
def test_claims_read_by_column_are_those_that_writers_derive(fields, sparse, is_legacy):
    rng, index = random.Random(1), Index(1, fields, sparse, is_legacy=is_legacy)
    rows = []
    for number in range(300):
        names = rng.choices(["v", "w", "x", r"\u0076"], k=rng.randrange(4))
        members = ", ".join([f'"{name}" : {rng.choice(_VALUES)}' for name in names])
        rows.append((number.to_bytes(16), values.pack(1, f"{{{members}}}".encode(), rng.choice(["", 'é"']))))

    extracted = load_tasks.extract_claims(index, "app", [msgspec.msgpack.encode(rows)], None)

    digests, forms, _ = msgspec.msgpack.decode(extracted.encoded)
    assert list(zip(digests, map(holder_of, forms), strict=True)) == [
        (digest_of(parts, is_legacy), Holder(key, values.name_of(entity)))
        for key, entity in rows
        for parts in EntryExtractor(index, "app").field_values(parse(values.document_of(entity)))
    ]


async def test_the_first_load_decodes_no_document_and_looks_up_no_claim(monkeypatch, ingested):
    monkeypatch.setattr(run_loader, "BATCH_BYTES", 1 << 20)
    monkeypatch.setattr(loader, "TASK_BYTES", 1 << 20)
    async with InProcess() as node:
        await batch(node, [(n, {"v": n, "text": "not indexed"}) for n in range(1, 201)])
        await claims.declare(node, "v")
        monkeypatch.setattr(exact_json, "decode_value", decode := Mock(wraps=exact_json.decode_value))
        monkeypatch.setattr(ViewPages, "multi_get", look_up := Mock())
        await claims.build(node)

        assert (sum(ingested), look_up.call_count) == (200, 0)
        assert sorted([int(call.args[0]) for call in decode.call_args_list]) == list(range(1, 201))
