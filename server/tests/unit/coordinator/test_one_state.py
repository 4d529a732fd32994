"""On five nodes: strong reads beside transactions, and a tenant's query on a node without its shard."""

from __future__ import annotations

import asyncio
import json
from unittest.mock import Mock

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import ServedState
from server.tests.unit.coordinator.test_colocated_queries import INCREMENT, tenant_and_twin
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.config import Config
from themis_server.coordinator.inline.statements import StatementCache
from themis_server.coordinator.request import ReadMode
from themis_server.coordinator.workers.data_service import QueryDataService
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.scatter import Scatter
from themis_server.observability.metrics import value_of
from themis_server.shard.snapshots import views as snapshot_views
from themis_server.worker.protocol.messages import LaterReads

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

_USERS = "FOR n IN 1..9 RETURN n < 5 ? DOCUMENT('users/u1').round : DOCUMENT(CONCAT('users/u', n)).round"
_NEXT_ROUND = "FOR u IN users FILTER u.n < 10 UPDATE u WITH {round: u.round + 1} IN users"
_FIRST = "LET first = DOCUMENT('users/u1') "
_CHAINS = [
    _FIRST + "RETURN PUSH(DOCUMENT(users, FOR n IN 2..9 RETURN CONCAT('u', n * first.n))[*].round, first.round)",
    _FIRST + "RETURN PUSH(FOR u IN users FILTER u.n > first.n AND u.n < 10 RETURN u.round, first.round)",
    _FIRST
    + """LET rounds = PUSH(FOR u IN users FILTER u.n > first.n AND u.n < 10 RETURN u.round, first.round)
      INSERT {rounds} INTO reports RETURN NEW.rounds""",
]
"""The second read depends on the first, and so follows it."""
_parser = QueryRequestParser(Config().query, StatementCache(), strict_json=False)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def tenant(tmp_path_factory):
    async with tenant_and_twin(tmp_path_factory.mktemp("one-state")) as made:
        await made.outsider.node.catalog.confirm_all()
        yield made


def parsed(text, namespace, **options):
    body = {"query": text, "namespace": namespace, "batch_size": 2, "options": options}
    return _parser.parse(json.dumps(body).encode(), None)


async def resolved(tenant) -> None:
    """Wait until every replica has applied all transactions, so that even an eventual read sees them."""

    def is_applied() -> bool:
        views = [(name, one.view) for node in tenant.nodes for name, one in node.node.replicas.by_shard.items()]
        versions = {(name, view.version) for name, view in views}
        return len(versions) == len(dict(versions)) and not any(view.intents for _, view in views)

    async with asyncio.timeout(30):
        while not is_applied():
            await asyncio.sleep(0.005)


async def states_seen(tenant, request, first) -> int:
    """Change all users between the batches of a query, and count the states in its rows."""
    batch = json.loads(first.body)
    await tenant.leader.run("FOR u IN users UPDATE u WITH {round: u.round + 1} IN users", namespace=request.namespace)
    await resolved(tenant)
    rest = json.loads(await tenant.outsider.queries.next(batch["cursor"], None, 100, request.principal))
    rows = batch["results"] + rest["results"]
    assert len(rows) == 9
    return len(set(rows))


def restarts(node) -> dict[str, float]:
    return {mode.name: value_of(node.instruments.query_restarts.labels(mode.name.lower())) for mode in ReadMode}


def write_after_each_read(tenant, monkeypatch, text, times) -> list[None]:
    """Let a statement commit after each of the outsider's first reads of shards; return a list that counts them."""
    done, shards = [], tenant.outsider.node.gateway.scanner._shards

    def overtaken(read):
        async def call(self, *arguments, **options):
            found = await read(self, *arguments, **options)
            # A statement that writes also validates its reads by key, so it needs some peace in the end.
            is_live = not any(getattr(getattr(one, "consistency", one), "snapshot", None) for one in arguments)
            if getattr(self, "_shards", self) is shards and is_live and len(done) < times:
                done.append(None)
                await tenant.leader.run(text, namespace="twin", atomic=True)
            return found

        return call

    for owner, name in ((Shards, "read_many"), (Shards, "pages"), (Scatter, "probe")):
        monkeypatch.setattr(owner, name, overtaken(getattr(owner, name)))
    return done


@pytest.mark.parametrize("times", [1, 100])
@pytest.mark.parametrize("text", _CHAINS)
async def test_a_query_that_meets_a_part_of_a_transaction_starts_again(tenant, text, times, monkeypatch):
    monkeypatch.setattr(tenant.outsider.manager._modes, "_has_recent", False)
    for _ in range(2):  # on a worker, and then inline
        before = restarts(tenant.outsider)
        with monkeypatch.context() as patch:
            done = write_after_each_read(tenant, patch, _NEXT_ROUND, times)
            (rounds,) = await tenant.rows(text, namespace="twin")
        assert done
        assert len(set(rounds)) == 1
        assert sum(restarts(tenant.outsider).values()) > sum(before.values())
        assert times == 1 or restarts(tenant.outsider)["SNAPSHOT"] == before["SNAPSHOT"] + 1
        tenant.outsider.manager._modes._recent.clear()
        await tenant.rows(text, namespace="twin")


async def test_a_query_sees_one_version_of_a_document_that_it_reads_twice(tenant, monkeypatch):
    write_after_each_read(tenant, monkeypatch, "UPDATE 'u9' WITH {noise: RAND()} IN users", 100)
    text = """LET first = DOCUMENT('users/u9')
      FOR again IN users FILTER again.n == first.n RETURN again.noise == first.noise"""
    assert await tenant.rows(text, namespace="twin") == [True]


async def test_writes_to_other_collections_restart_nothing(tenant, monkeypatch):
    before = restarts(tenant.outsider)
    done = write_after_each_read(tenant, monkeypatch, "FOR n IN 1..9 INSERT {n} INTO others", 100)
    await tenant.rows(_CHAINS[0], namespace="twin")
    assert (len(done) > 1, restarts(tenant.outsider)) == (True, before)


async def test_a_cursor_whose_later_reads_are_unknown_takes_a_snapshot(tenant, monkeypatch):
    settle = QueryDataService.settle_reads

    def too_large(service, later):
        return settle(service, LaterReads.ANY if service.reads_whole and not service.wrote else later)

    monkeypatch.setattr(QueryDataService, "settle_reads", too_large)
    monkeypatch.setattr(snapshot_views, "VIEWS_MAX", 0)
    request, before = parsed(_USERS + " /* large */", "twin"), restarts(tenant.outsider)
    assert await states_seen(tenant, request, await tenant.outsider.forwarder.run(request)) == 1
    assert restarts(tenant.outsider) == before | {"SNAPSHOT": before["SNAPSHOT"] + 1}


@pytest.mark.parametrize(("options", "states"), [({}, 1), ({"consistency": "eventual"}, 2)])
async def test_the_batches_of_a_strong_cursor_agree(tenant, options, states, monkeypatch):
    monkeypatch.setattr(ReadSession, "scatters", False)  # it would read the later rows ahead
    request = parsed(_USERS, "twin", **options)
    await resolved(tenant)
    assert await states_seen(tenant, request, await tenant.outsider.forwarder.run(request)) == states


async def test_a_statement_that_writes_is_not_refused(tenant):
    assert json.loads((await tenant.outsider.forwarder.run(parsed(INCREMENT, "twin"))).body)["results"] == [1]


@pytest.mark.parametrize(("namespace", "atomic"), [("twin", False), ("app", True)])
async def test_a_detached_query_reads_one_state(tenant, namespace, atomic):
    request = parsed(_USERS, namespace, atomic=atomic)
    query = await tenant.outsider.manager.register(request)
    assert await states_seen(tenant, request, await query.first()) == 1


@pytest.mark.parametrize("scatters", [True, False])
async def test_a_node_without_the_shard_reads_one_state_of_a_tenant(tenant, scatters, monkeypatch):
    monkeypatch.setattr(ReadSession, "scatters", scatters)
    monkeypatch.setattr(tenant.outsider.manager._data.local_state, "_state", ServedState())
    monkeypatch.setattr(snapshot_views, "VIEWS_MAX", 0)
    request = parsed(_USERS, "app")
    tenant.calls()
    first = await tenant.outsider.manager.run(request)
    assert {node for node, method in tenant.calls() if "snapshot" in method} == {tenant.leader.id}
    assert await states_seen(tenant, request, first) == 1


@pytest.mark.parametrize("is_script", [True, False])
async def test_an_atomic_read_of_a_tenant_needs_other_shards_only_for_another_namespace(tenant, is_script, monkeypatch):
    all_shards = tenant.leader.node.gateway.snapshots
    monkeypatch.setattr(all_shards, "acquire", acquire := Mock(wraps=all_shards.acquire))
    text = "RETURN LENGTH(users) + DOCUMENT(@id).n"
    (foreign,) = await tenant.rows("RETURN URN('users/u7')", namespace="twin")
    for target in ["users/u7", foreign] * 2:
        acquire.reset_mock()
        found = await tenant.leader.run(text, {"id": target}, atomic=True, is_script=is_script)
        assert (found["results"], acquire.called) == ([107], target == foreign)


async def test_the_cursor_of_an_atomic_read_may_reach_another_namespace_late(tenant):
    (foreign,) = await tenant.rows("RETURN URN('users/u7')", namespace="twin")
    request = parsed(f"FOR n IN 1..9 RETURN DOCUMENT(n < 9 ? 'users/u7' : '{foreign}').n", "app", atomic=True)
    assert await states_seen(tenant, request, await tenant.outsider.forwarder.run(request)) == 1
