"""On five nodes: the default consistency of a namespace, and a tenant's query on a node without its shard."""

from __future__ import annotations

import json
from unittest.mock import Mock

import pytest
import pytest_asyncio
from msgspec.structs import replace

from server.tests.unit.api.test_catalog import run_operation
from server.tests.unit.coordinator.database import ServedState
from server.tests.unit.coordinator.test_colocated_queries import INCREMENT, tenant_and_twin
from server.tests.unit.inprocess import InProcess
from themis_server.api.query_requests import QueryRequestParser
from themis_server.config import Config
from themis_server.coordinator.inline.statements import StatementCache
from themis_server.coordinator.writes.atomic_requests import with_snapshot_default
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.metadata.catalog.access import UserRecord
from themis_server.metadata.catalog.records import NamespaceOptions
from themis_server.security.rights import Grant, Principal
from themis_server.shard.snapshots import views as snapshot_views

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

_USERS = "FOR n IN 1..9 RETURN n < 5 ? DOCUMENT('users/u1').round : DOCUMENT(CONCAT('users/u', n)).round"
_parser = QueryRequestParser(Config().query, StatementCache(), strict_json=False)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def tenant(tmp_path_factory):
    async with tenant_and_twin(tmp_path_factory.mktemp("one-state")) as made:
        await made.leader.node.catalog.alter_namespace("twin", NamespaceOptions(query_consistency="snapshot"))
        await made.outsider.node.catalog.confirm_all()
        yield made


def parsed(text, namespace, **options):
    body = {"query": text, "namespace": namespace, "batch_size": 2, "options": options}
    return _parser.parse(json.dumps(body).encode(), None)


async def states_seen(tenant, request, first) -> int:
    """Change all users between the batches of a query, and count the states in its rows."""
    batch = json.loads(first.body)
    await tenant.leader.run("FOR u IN users UPDATE u WITH {round: u.round + 1} IN users", namespace=request.namespace)
    rest = json.loads(await tenant.outsider.queries.next(batch["cursor"], None, 100, request.principal))
    rows = batch["results"] + rest["results"]
    assert len(rows) == 9
    return len(set(rows))


@pytest.mark.parametrize(("options", "states"), [({}, 1), ({"consistency": "strong"}, 2)])
async def test_the_default_applies_unless_the_caller_chooses(tenant, options, states, monkeypatch):
    monkeypatch.setattr(ReadSession, "scatters", False)  # it would read the later rows ahead
    request = parsed(_USERS, "twin", **options)
    assert await states_seen(tenant, request, await tenant.outsider.forwarder.run(request)) == states


async def test_the_default_applies_only_to_readers_of_the_namespace(tenant, monkeypatch):
    gateway = tenant.outsider.node.gateway
    monkeypatch.setattr(gateway.access.records, "mode", "enforced")
    for user, namespace in (("ann", "twin"), ("bob", "app")):
        monkeypatch.setitem(
            gateway.access.records.users, user, UserRecord("1", 0, grants=(Grant(namespace, "reader"),))
        )
        request = replace(parsed(_USERS, "twin"), principal=Principal(user, "1"))
        assert with_snapshot_default(request, gateway).is_snapshot == (namespace == "twin")


async def test_a_statement_that_writes_is_not_refused(tenant):
    assert json.loads((await tenant.outsider.forwarder.run(parsed(INCREMENT, "twin"))).body)["results"] == [1]


@pytest.mark.parametrize(("namespace", "atomic"), [("twin", False), ("app", True)])
async def test_a_detached_query_gets_its_snapshot(tenant, namespace, atomic):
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


async def test_the_default_level_is_not_stored():
    async with InProcess() as node:
        await run_operation(node, "createNamespace", body={"name": "app", "options": {"query_consistency": "strong"}})
        assert node.catalog.namespace("app").record.options == NamespaceOptions()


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
