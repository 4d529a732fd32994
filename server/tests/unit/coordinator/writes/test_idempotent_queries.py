"""A short statement under an idempotency key: what it costs, and that it writes once whatever a retry evaluates."""

import asyncio
import signal
from functools import partial
from itertools import count
from types import SimpleNamespace
from unittest.mock import AsyncMock

import msgspec
import pytest
import pytest_asyncio

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.conversion.converting import Tenant
from server.tests.unit.coordinator.query_cluster import QueryNode
from server.tests.unit.inprocess import InProcess, prefix, refused, urn
from server.tests.unit.moving import moving
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.errors import ErrorCode, outcome_unknown
from themis_server.gateway.transactions.records import identity_of
from themis_server.metadata.catalog.catalog import NAMESPACES, NO_EXTRAS
from themis_server.metadata.stores.protocol import Put
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys
from themis_server.worker.pool import WorkerPool

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

INCREMENT = "LET c = DOCUMENT('jobs/j1') UPDATE c WITH {n: c.n + 1} IN jobs RETURN [NEW.n, NEW._rev]"
PATCH = "UPDATE 'j1' WITH {at: RAND()} IN jobs"
INSERT = "INSERT {n: 0} INTO jobs RETURN NEW"
TAKE = "FOR j IN jobs FILTER j.n == @n LIMIT 1 REMOVE j IN jobs RETURN OLD._key"
_numbers, _slots = count(), count()


class App:
    """A new namespace with eight jobs."""

    def __init__(self, server: QueryNode, namespace: str = "") -> None:
        self.server, self.node, self.namespace = server, server.node, namespace or f"app{next(_numbers)}"

    async def create(self, placement: str):
        slot = self.node.topology.shard_map.slots("shard_001")[next(_slots)] if placement == "colocated" else None
        self.node.catalog.default_slot = lambda: slot
        await self.node.catalog.ensure(prefix("jobs", self.namespace), 5)
        await self.run("FOR i IN 1..8 INSERT {_key: CONCAT('j', i), n: 0} INTO jobs")
        return self

    async def run(self, text, key=None, params=None, **options):
        options = {"namespace": self.namespace, "prefer_inline": True, **options}
        found = await self.server.run(text, params, idempotency_key=key and f"{self.namespace}-{key}", **options)
        return found["results"], found["extra"]["stats"]["writes_executed"], found["extra"]["warnings"]

    async def jobs(self):
        return (await self.run("FOR j IN jobs SORT j._key RETURN j"))[0]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def server(tmp_path_factory):
    handler = signal.getsignal(signal.SIGALRM)
    async with InProcess() as node:
        await node.go_by_newest_rules()
        workers = WorkerPool(tmp_path_factory.mktemp("keys"), idle_max=8, keep_bytes_max=1 << 30)
        made = QueryNode(SimpleNamespace(wires={node.me.node_id: None}, topology=node.topology), node, workers)
        yield made
        await made.manager.close(0)
    signal.signal(signal.SIGALRM, handler)


@pytest_asyncio.fixture(params=["colocated", "hashed"], loop_scope="module")
async def app(server, request):
    return await App(server).create(request.param)


@pytest.mark.parametrize(("placement", "entries_max"), [("colocated", 1), ("hashed", 3)])
@pytest.mark.parametrize("options", [{}, {"atomic": True}, {"atomic": True, "is_script": True}])
async def test_a_key_needs_no_worker_and_in_one_shard_no_entry(server, monkeypatch, placement, entries_max, options):
    app, entries, apply = await App(server).create(placement), [], DataMachine.apply
    monkeypatch.setattr(DataMachine, "apply", lambda *args: entries.append(args) or apply(*args))
    for number, text in enumerate((INCREMENT, PATCH, INSERT)):
        await app.run(text, f"first-{number}", prefer_inline=False, **options)
        await app.jobs()  # waits for the intents
        on_workers, before = server.count("ended"), len(entries)

        await app.run(text, f"second-{number}", prefer_inline=False, **options)

        await app.jobs()
        assert server.count("ended") == on_workers
        assert 1 <= len(entries) - before <= entries_max


@pytest.mark.parametrize(
    "text",
    [
        INCREMENT,
        PATCH,
        INSERT,
        TAKE.replace("@n", "0"),
        "FOR j IN jobs REMOVE j IN jobs RETURN WARN(j.n, 'none')",
        "INSERT {_key: 'new'} INTO jobs",
        "REMOVE 'j1' IN jobs",
        "LET j = DOCUMENT('jobs/j1') FILTER ASSERT(j.n == 0, 'taken') UPDATE j WITH {n: 1} IN jobs",
    ],
)
async def test_a_retry_that_would_write_elsewhere_or_nothing_or_fail_gets_the_first_result(app, text):
    first, jobs = await app.run(text, "k"), await app.jobs()

    assert first[1]
    for options in ({}, {"atomic": True}):
        assert await app.run(text, "k", **options) == first
    assert await app.jobs() == jobs


async def test_a_request_that_wrote_nothing_or_failed_stays_so(app):
    await app.run(TAKE, "none", {"n": 1})
    failure = await refused(app.run("REMOVE 'late' IN jobs", "failed"), ErrorCode.ENTITY_NOT_FOUND)
    await app.run("INSERT {_key: 'late', n: 1} INTO jobs")

    assert await app.run(TAKE, "none", {"n": 1}) == ([], 0, [])
    assert (await refused(app.run("REMOVE 'late' IN jobs", "failed"), failure.code)).detail == failure.detail
    assert len(await app.jobs()) == 9


async def test_concurrent_duplicates_write_once(app):
    results = await asyncio.gather(*[app.run(INSERT, "k") for _ in range(3)])

    assert results == results[:1] * 3
    assert len(await app.jobs()) == 9


async def test_another_request_with_the_key_is_refused(app):
    await app.run(TAKE, "k", {"n": 0})
    jobs = await app.jobs()

    for text, params in ((TAKE, {"n": 1}), (PATCH, None), ("RETURN 1", None)):
        await refused(app.run(text, "k", params), ErrorCode.IDEMPOTENCY_KEY_REUSED)
    assert await app.jobs() == jobs


async def test_only_a_colocated_namespace_has_keys_of_its_own(app):
    other = await App(app.server).create("hashed")
    await other.run(INSERT, "k")
    is_colocated = app.namespace in app.node.gateway.placement.slots

    for _ in range(2):
        running = app.server.run(INSERT, namespace=app.namespace, idempotency_key=f"{other.namespace}-k")
        await (running if is_colocated else refused(running, ErrorCode.IDEMPOTENCY_KEY_REUSED))
    assert len(await app.jobs()) == 8 + is_colocated


async def test_a_commit_whose_answer_is_lost_ends_without_a_worker(server, monkeypatch):
    app = await App(server).create("colocated")
    transact, on_workers = app.node.shards.transact, server.count("ended")

    async def lose_answer(*args):
        monkeypatch.undo()
        await transact(*args)
        return [outcome_unknown("lost")]

    monkeypatch.setattr(app.node.shards, "transact", lose_answer)
    rows, _, _ = await app.run(INCREMENT, "k")

    assert app.node.shards.transact == transact
    assert rows == [[1, (await app.jobs())[0]["_rev"]]]
    assert server.count("ended") == on_workers


async def test_a_namespace_of_release_0_5_keeps_its_records_by_the_hash_of_the_key(server, monkeypatch):
    monkeypatch.setattr(
        server.node.catalog, "_put_new", lambda name, new: Put(NAMESPACES + name, msgspec.json.encode(new))
    )
    app = await App(server).create("colocated")
    monkeypatch.undo()

    await app.run(INSERT, "k")

    digest, _, anchor = identity_of(f"{app.namespace}-k", b"")
    assert app.node.state.get(keys.idempotency(app.node.topology.groups[app.node.gateway.router.owner(anchor)], digest))


@pytest.mark.parametrize("text", [INSERT, "INSERT {} INTO jobs RETURN LENGTH(NEW._rev)"])
async def test_a_statement_that_creates_its_colocated_namespace_writes_once(server, text):
    app, slot = App(server), next(_numbers) + 1000
    server.node.catalog.default_slot = lambda: slot

    run = partial(app.run, text, "k", in_batches=text != INSERT)
    assert await run() == await run()
    assert len(await app.jobs()) == 1


async def test_a_statement_that_creates_its_namespace_may_read_another(server):
    await App(server, "source").create("hashed")
    app, params = App(server), {"urn": urn(1, "jobs", "source")}
    text = "INSERT {copy: DOCUMENT(@urn)} INTO jobs RETURN NEW"

    assert await app.run(text, "k", params) == await app.run(text, "k", params)


async def test_keys_outlast_conversions_and_moves(server):
    app, results = await App(server, "app").create("hashed"), {}
    for step, placement in enumerate(("colocated", "hashed", "colocated")):
        results[f"k{step}"] = await app.run(INSERT, f"k{step}")
        await Tenant(app.node).convert(placement)
        assert {key: await app.run(INSERT, key) for key in results} == results

    results["moved"], namespaces = await app.run(INSERT, "moved"), app.node.gateway.placement
    source = app.node.topology.groups[namespaces.shard_of(namespaces.slots["app"])]
    async with moving(app.node) as control:
        await control.move(source, source % 4 + 1)

    assert {key: await app.run(INSERT, key) for key in results} == results
    assert len(await app.jobs()) == 12


async def test_keys_outlast_the_restore_of_a_dropped_namespace(app, tmp_path):
    first, repository = await app.run(INSERT, "k"), open_repository(str(tmp_path))
    manifest = await back_up(app.node, repository)
    await app.node.changes.drop_namespace(app.namespace, force=True, extras=NO_EXTRAS)
    await restore(app.node, repository, manifest, Selection(namespace=app.namespace))

    assert await app.run(INSERT, "k") == first
    assert len(await app.jobs()) == 9


@pytest.mark.parametrize("key", [None, "k"])
@pytest.mark.parametrize("keys", ["LET k = 'j1'", "FOR k IN ['j1']", "FOR k IN ['j1', 'j2']"])
async def test_an_insert_of_a_taken_key_is_not_mistaken_for_contention(app, monkeypatch, keys, key):
    monkeypatch.setattr(app.node.gateway.reservations, "reserve", reserve := AsyncMock(return_value=None))
    text, on_workers = f"{keys} INSERT {{_key: k}} INTO jobs", app.server.count("ended")

    assert await app.run(f"{text} OPTIONS {{overwriteMode: 'ignore'}}", key) == ([], 0, [])
    assert (reserve.call_count, app.server.count("ended")) == (0, on_workers)
    await refused(app.run(text, key and "other"), ErrorCode.QUERY_CONFLICT)
    assert not reserve.called


@pytest.mark.parametrize(("name", "code"), [("j1", ErrorCode.QUERY_CONFLICT), ("free", ErrorCode.QUERY_FAILED)])
async def test_a_script_records_the_error_of_its_first_failing_statement(app, name, code):
    text = "INSERT {_key: @name} INTO jobs; ASSERT(LENGTH(jobs) <= 8, 'full')"
    for _ in range(2):
        await refused(app.run(text, "k", {"name": name}, atomic=True, is_script=True), code)
