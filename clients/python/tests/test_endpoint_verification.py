"""Advertised endpoints receive no data or token until they report the expected cluster ID."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from typing import Any

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_server import Fault, ScriptedServer
from clients.python.tests.test_batch import new_uuids, uuids_at
from clients.python.tests.test_faults import wait_until
from clients.python.tests.test_router import A, B, C, Clock, view
from themis import AsyncThemisClient, ThemisClient
from themis._core.router import Router
from themis._core.topology import TopologyView
from themis.testing import FailureKind, FakeTransport, Request, Response, TransportFailure, json_response


@pytest.fixture
def here() -> Iterator[ScriptedServer]:
    """Another database, at the address that the far one has where it runs."""
    with ScriptedServer() as other:
        other.cluster_id = "ee"
        yield other


def probes(server: ScriptedServer) -> int:
    return sum(seen.target == "/health/live" for seen in server.log)


@pytest.mark.medium
def test_another_database_at_a_advertised_address_receives_no_data(
    server: ScriptedServer, here: ScriptedServer, connect: Connect
) -> None:
    server.cluster_id, server.published = "aa", here.urls
    client = connect(server.urls, token="s3cret", refresh_interval=0.05)
    client.put("document", "users", "alice", {"for": "production"})
    wait_until(lambda: probes(here) == 1, 20)
    uuids = new_uuids(20)
    client.batch_put("document", "users", {uuid: {} for uuid in uuids}).raise_for_errors()
    assert list(client.batch_get("document", "users", uuids, consistency="eventual")) == [{}] * 20
    server.epoch += 1
    client.get("document", "users", "alice")
    wait_until(lambda: server.topology_fetches() > 2, 20)
    assert [(seen.method, seen.target, seen.headers.get("authorization")) for seen in here.log] == [
        ("GET", "/health/live", None)
    ], "one look, remembered, without the token"
    assert len(server.store) == 21


@pytest.mark.medium
def test_advertised_nodes_of_the_same_cluster_are_used_once_verified(cluster: ScriptedServer, connect: Connect) -> None:
    cluster.cluster_id = "aa"
    cluster.faults = [Fault("status", path="/health/live", times=999)]
    client, uuids = connect([cluster.url(0)], refresh_interval=0.05), uuids_at(cluster, 0, 1, 2)
    for uuid in uuids:
        client.get("document", "users", uuid)
    asked = [seen for seen in cluster.log if seen.target.startswith("/entity")]
    assert [seen.node for seen in asked] == [0, 0, 0], "the given one answers meanwhile"
    cluster.faults = []
    wait_until(lambda: len(client._core.router.known()) == 3, 20)
    cluster.log.clear()
    for uuid in uuids:
        client.get("document", "users", uuid)
    assert [seen.node for seen in cluster.entity_requests()] == [0, 1, 2]
    assert probes(cluster) == 0, "each is remembered"


def test_given_endpoints_are_never_probed(cluster: ScriptedServer, connect: Connect) -> None:
    cluster.cluster_id = "aa"
    client, uuids = connect(cluster.urls), uuids_at(cluster, 0, 1, 2)
    for uuid in uuids:
        client.get("document", "users", uuid)
    assert [seen.node for seen in cluster.entity_requests()] == [0, 1, 2]


@pytest.mark.medium
def test_discover_keeps_to_the_given_endpoints(cluster: ScriptedServer, connect: Connect) -> None:
    client = connect([cluster.url(0)], discover=False, refresh_interval=0.05)
    for uuid in uuids_at(cluster, 0, 1, 2):
        client.get("document", "users", uuid)
    wait_until(lambda: cluster.topology_fetches() > 2, 20)
    assert {seen.node for seen in cluster.log} == {0}
    assert probes(cluster) == 0


def test_an_owner_that_is_not_known_is_not_followed(
    server: ScriptedServer, here: ScriptedServer, connect: Connect
) -> None:
    server.cluster_id = "aa"
    members = {"owner": here.url(), "epoch": 1}
    server.faults = [Fault("wrong_shard", status=421, code="wrong_shard", members=members)]
    connect(server.urls).put("document", "users", "alice", {})
    assert (here.log, len(server.store)) == ([], 1)


def behind_a_gateway(request: Request) -> Response:
    """The addresses that the cluster publishes are its own network's."""
    if request.endpoint.host != "gateway":
        raise TransportFailure(FailureKind.CONNECT, "no route", sent=False)
    if request.target.startswith("/topology"):
        return json_response(200, {**TOPOLOGY, "cluster_id": "aa"})
    return json_response(200, {"name": "Alice"})


TOPOLOGY: dict[str, Any] = {
    "epoch": 1,
    "nodes": [
        {"node_id": "a", "endpoint": "http://10.0.0.1", "datacenter": "", "rack": "", "state": "up", "version": ""}
    ],
    "shards": [{"shard_id": "s", "leader": "a", "replicas": [{"node_id": "a", "role": "voter"}]}],
    "tokens": [["f" * 16, "s"]],
}


def inside(transport: FakeTransport) -> set[str]:
    return {request.target for request in transport.requests if request.endpoint.host != "gateway"}


def test_behind_a_gateway_no_call_waits_for_what_cannot_be_reached() -> None:
    transport = FakeTransport(behind_a_gateway, topology=True)
    with ThemisClient(["http://gateway"], transport=transport, max_retries=0) as client:
        for _ in range(20):
            assert client.get("document", "users", "alice") == {"name": "Alice"}
        wait_until(lambda: inside(transport) != set(), 20)
        assert client.get("document", "users", "alice") == {"name": "Alice"}
    assert inside(transport) == {"/health/live"}


async def test_behind_a_gateway_no_call_waits_in_asyncio() -> None:
    transport = FakeTransport(behind_a_gateway, topology=True)
    async with AsyncThemisClient(["http://gateway"], transport=transport, max_retries=0) as client:
        for _ in range(20):
            assert await client.get("document", "users", "alice") == {"name": "Alice"}
        while not inside(transport):
            await asyncio.sleep(0)
        assert await client.get("document", "users", "alice") == {"name": "Alice"}
    assert inside(transport) == {"/health/live"}


def of_cluster(cluster_id: str | None, epoch: int = 1) -> TopologyView:
    made = view(epoch, ("a", "b"))
    made.cluster_id = cluster_id
    return made


def test_the_given_endpoints_say_which_cluster_is_meant() -> None:
    router = Router([C], Clock(), lambda: 0.0)
    assert router.install(of_cluster("aa", epoch=5), C)
    assert (router.known(), set(router.unverified_endpoints())) == ([C], {A, B})
    assert router.record_cluster_id(A, "aa")
    assert not router.record_cluster_id(B, "ee")
    assert (router.known(), router.unverified_endpoints(), router.choose(0)) == ([A, C], [], A)
    assert router.is_trusted(A)
    assert not router.is_trusted(B)
    assert not router.install(of_cluster("ee", epoch=9), A), "who was found does not say it"
    assert router.install(of_cluster("bb", epoch=1), C), "the database was made anew"
    assert (router.known(), set(router.unverified_endpoints())) == ([C], {A, B})


def test_a_cluster_without_an_id_is_trusted() -> None:
    router = Router([C], Clock(), lambda: 0.0)
    router.install(of_cluster(None), C)
    assert (set(router.known()), router.unverified_endpoints()) == ({A, B, C}, [])
