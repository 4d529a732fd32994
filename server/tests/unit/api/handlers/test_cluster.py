"""The cluster administration endpoints: responses match the spec, and every error has a code."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

import pytest
from aiohttp import StreamReader
from aiohttp.base_protocol import BaseProtocol

from server.tests.conformance import operations, violations
from server.tests.unit.api.calls.test_call import call
from server.tests.unit.clustered import Clustered, FakeStore, metadata_unavailable
from themis_server._generated import models
from themis_server.admin.join_tokens import JoinTokens
from themis_server.api.calls.call import Call
from themis_server.api.handlers.cluster import ClusterHandlers
from themis_server.api.handlers.system import SystemHandlers
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology.model import Topology
from themis_server.observability.instruments import Instruments
from themis_server.peer.errors import PeerUnreachable

JSON = {"Content-Type": "application/json"}


class ClusterApi:
    """The handlers over a cluster without processes."""

    def __init__(self) -> None:
        self.cluster = Clustered()
        tokens = JoinTokens(FakeStore(), self.cluster.clock)  # type: ignore[arg-type]  # watches are not needed
        self.cluster_handlers = ClusterHandlers("node-1", "themis", self.cluster.operations, tokens, strict_json=True)
        self.system_handlers = SystemHandlers(
            self.cluster.view,
            self.cluster.cluster_health,
            lambda: None,
            Instruments("0.2.0"),
            partial(asyncio.sleep, 0, "it lags"),
        )
        self.handlers = {**self.cluster_handlers.handlers(), **self.system_handlers.handlers()}

    async def raw(
        self, operation_id: str, *parameters: str, body: object = None, query: str = "", **headers: str
    ) -> Response:
        """Run an operation and check its response against the spec."""
        content, given = None, dict(headers)
        if body is not None:
            content = StreamReader(BaseProtocol(loop=None), 1 << 16)  # type: ignore[arg-type]  # it is never paused
            content.feed_data(body if isinstance(body, bytes) else json.dumps(body).encode())
            content.feed_eof()
            given |= JSON
        handler: Callable[[Call], Awaitable[Response]] = self.handlers[operation_id]
        declared = operations()[operation_id]
        answer = await handler(call(operation_id, *parameters, query=query, headers=given, content=content))
        assert answer.status in declared.successes
        if answer.body:
            schema = declared.spec["responses"][str(answer.status)]["content"]["application/json"]["schema"]
            assert violations(schema, json.loads(answer.body)) == []
        return answer

    async def request(self, operation_id: str, *parameters: str, body: object = None, query: str = "") -> Any:
        """Run an operation and return its response body."""
        return json.loads((await self.raw(operation_id, *parameters, body=body, query=query)).body)

    async def expect_error(
        self, code: ErrorCode, operation_id: str, *parameters: str, body: object = None, query: str = ""
    ) -> ThemisServerError:
        """Run an operation that must fail with `code`."""
        with pytest.raises(ThemisServerError) as raised:
            await self.raw(operation_id, *parameters, body=body, query=query)
        assert raised.value.code == code, repr(raised.value)
        assert code in operations()[operation_id].codes, f"{operation_id} does not declare {code}"
        return raised.value


@pytest.fixture
async def served() -> ClusterApi:
    return ClusterApi()


def lose(served: ClusterApi, name: str) -> None:
    served.cluster.broken[name] = PeerUnreachable("connection refused")
    served.cluster.reports.pop(name)


# Status


async def test_the_status_of_a_healthy_cluster(served: ClusterApi) -> None:
    status = await served.request("adminStatus")

    assert status["nodes"] == {"total": 4, "healthy": 4, "degraded": 0, "down": 0}
    assert status["findings"] == []
    assert "unreachable" not in status
    assert "why" not in status["metadata"]


async def test_the_status_names_lost_nodes(served: ClusterApi) -> None:
    lose(served, "node-3")

    status = await served.request("adminStatus")

    assert status["unreachable"] == [{"node_id": "node-3", "since": "2025-01-01T00:00:00Z"}]


# Nodes


async def test_nodes_are_listed_with_what_is_known_of_them(served: ClusterApi) -> None:
    lose(served, "node-2")

    listed = {node["node_id"]: node for node in (await served.request("adminNodes"))["items"]}

    assert listed["node-1"]["disk"] == {"free_bytes": 1 << 30}
    assert listed["node-1"]["reachable"] is True
    assert "unreachable_since" not in listed["node-1"]
    assert (listed["node-2"]["health"], listed["node-2"]["reachable"]) == ("down", False)
    assert listed["node-2"]["unreachable_since"] == "2025-01-01T00:00:00Z"
    assert "disk" not in listed["node-2"], "no report, no answer: not zero"


async def test_a_node_reports_its_details_unless_unreachable(served: ClusterApi) -> None:
    groups = (await served.request("adminNode", "node-2"))["details"]["groups"]
    assert [(group["shard_id"], group["state"]) for group in groups] == [
        ("metadata", "follower"), ("shard_001", "follower"), ("shard_002", "leader"),
    ]  # fmt: skip

    lose(served, "node-2")
    assert "details" not in await served.request("adminNode", "node-2")


@pytest.mark.medium
async def test_draining_and_removing(served: ClusterApi) -> None:
    assert await served.request("adminDrainNode", "node-3") == {"node_id": "node-3", "state": "leaving", "epoch": 43}
    assert (await served.request("adminUndrainNode", "node-3"))["state"] == "up"
    await served.expect_error(ErrorCode.NODE_IN_USE, "adminRemoveNode", "node-3")
    assert await served.request("adminRemoveNode", "node-3", query="force=true") == {"removed": "node-3", "epoch": 45}


# Shards


async def test_shards_are_listed_with_unreachable_nodes(served: ClusterApi) -> None:
    served.cluster.broken["node-3"] = PeerUnreachable("connection refused")

    answer = await served.request("adminShards")

    assert [shard["shard_id"] for shard in answer["items"]] == ["shard_001", "shard_002"]
    assert [node["node_id"] for node in answer["unreachable"]] == ["node-3"]


async def test_what_only_the_leader_knows_is_left_out_without_it(served: ClusterApi) -> None:
    lose(served, "node-2")

    shard = await served.request("adminShard", "shard_002")

    assert shard.keys().isdisjoint({"commit", "settled"})
    assert all("match" not in replica for replica in shard["replicas"])


async def test_a_leader_is_moved(served: ClusterApi) -> None:
    moved = await served.request("adminTransferLeader", "shard_001", body={"target": "node-2"})
    assert moved == {"shard_id": "shard_001", "leader": "node-2", "leader_term": 6}

    assert (await served.request("adminTransferLeader", "shard_001", body={}))["leader"] != "node-2"


async def test_replicas_are_set_and_replaced(served: ClusterApi) -> None:
    assert await served.request("adminSetReplicas", body={"replicas": 1}) == {"replicas": 1, "epoch": 43}
    await served.expect_error(
        ErrorCode.PLACEMENT_REFUSED, "adminReplaceReplica", "shard_001", body={"source": "node-1", "target": "node-2"}
    )


# Join tokens


@pytest.mark.medium
async def test_a_token_is_shown_once(served: ClusterApi) -> None:
    made = await served.raw("adminCreateJoinToken", body={"ttl_s": 60, "description": "rack 4"})
    token = json.loads(made.body)

    assert "Cache-Control: no-store\r\n" in made.head
    (listed,) = (await served.request("adminJoinTokens"))["items"]
    assert token.pop("token").startswith("themis-join-")
    assert listed == token
    assert await served.request("adminRevokeJoinToken", token["token_id"]) == {"revoked": token["token_id"]}
    await served.expect_error(ErrorCode.JOIN_TOKEN_NOT_FOUND, "adminRevokeJoinToken", token["token_id"])


# Bad input


@pytest.mark.parametrize(
    ("operation", "parameters", "body", "code"),
    [
        ("adminNode", ["node-7"], None, ErrorCode.NODE_NOT_FOUND),
        ("adminNode", ["..%2Fnodes"], None, ErrorCode.INVALID_PARAMETER),
        ("adminNode", ["a" * 64], None, ErrorCode.INVALID_PARAMETER),
        ("adminNode", ["%00"], None, ErrorCode.INVALID_PARAMETER),
        ("adminDrainNode", ["node-7"], None, ErrorCode.NODE_NOT_FOUND),
        ("adminRemoveNode", ["node-7"], None, ErrorCode.NODE_NOT_FOUND),
        ("adminShard", ["shard_099"], None, ErrorCode.SHARD_NOT_FOUND),
        ("adminShard", ["shard 1"], None, ErrorCode.INVALID_PARAMETER),
        ("adminTransferLeader", ["shard_001"], b"", ErrorCode.INVALID_JSON),
        ("adminTransferLeader", ["shard_001"], [], ErrorCode.INVALID_BODY),
        ("adminTransferLeader", ["shard_001"], {"target": 1}, ErrorCode.INVALID_BODY),
        ("adminTransferLeader", ["shard_001"], {"target": ""}, ErrorCode.INVALID_BODY),
        ("adminTransferLeader", ["shard_001"], {"to": "node-2"}, ErrorCode.INVALID_BODY),
        ("adminTransferLeader", ["shard_001"], {"target": "node-7"}, ErrorCode.NODE_NOT_FOUND),
        ("adminTransferLeader", ["shard_001"], {"target": "reader-1"}, ErrorCode.TRANSFER_REFUSED),
        ("adminReplaceReplica", ["shard_001"], {}, ErrorCode.INVALID_BODY),
        ("adminReplaceReplica", ["shard_001"], {"source": "node-1", "target": None}, ErrorCode.INVALID_BODY),
        ("adminReplaceReplica", ["shard_001"], {"source": "node-1", "target": "node-7"}, ErrorCode.NODE_NOT_FOUND),
        ("adminReplaceReplica", ["shard_099"], {"source": "node-1"}, ErrorCode.SHARD_NOT_FOUND),
        ("adminSetReplicas", [], {"replicas": 0}, ErrorCode.INVALID_BODY),
        ("adminSetReplicas", [], {"replicas": 10}, ErrorCode.INVALID_BODY),
        ("adminSetReplicas", [], {"replicas": 3.5}, ErrorCode.INVALID_BODY),
        ("adminSetReplicas", [], {"replicas": "3"}, ErrorCode.INVALID_BODY),
        ("adminCreateJoinToken", [], {"ttl_s": 59}, ErrorCode.INVALID_BODY),
        ("adminCreateJoinToken", [], {"description": "x" * 201}, ErrorCode.INVALID_BODY),
        ("adminRevokeJoinToken", ["nothing"], None, ErrorCode.JOIN_TOKEN_NOT_FOUND),
    ],
)  # fmt: skip
async def test_bad_input_has_a_code(
    served: ClusterApi, operation: str, parameters: list[str], body: object, code: ErrorCode
) -> None:
    await served.expect_error(code, operation, *parameters, body=body)


@pytest.mark.parametrize("query", ["force=yes", "force=true&force=true", "forse=true"])
async def test_a_query_that_is_wrong_removes_nothing(served: ClusterApi, query: str) -> None:
    await served.expect_error(ErrorCode.INVALID_PARAMETER, "adminRemoveNode", "node-3", query=query)

    assert served.cluster.view.epoch == 42


async def test_changes_report_unavailable_metadata(served: ClusterApi) -> None:
    served.cluster.refuse_changes = metadata_unavailable()

    for operation in ("adminDrainNode", "adminUndrainNode", "adminRemoveNode"):
        await served.expect_error(ErrorCode.METADATA_UNAVAILABLE, operation, "node-2")
    await served.expect_error(ErrorCode.METADATA_UNAVAILABLE, "adminSetReplicas", body={"replicas": 1})


# The public topology


async def test_a_concurrent_leader_change_is_reported_next_time(
    served: ClusterApi, monkeypatch: pytest.MonkeyPatch
) -> None:
    wire = served.system_handlers._wire

    def moving(topology: Topology, held: str | None) -> models.Topology:
        answered = wire(topology, held)
        served.cluster.lead(1, "node-2")
        return answered

    monkeypatch.setattr(served.system_handlers, "_wire", moving)
    head = (await served.raw("getTopology")).head
    tag = head.partition("ETag: ")[2].partition("\r\n")[0]
    monkeypatch.undo()

    assert (await served.raw("getTopology", **{"If-None-Match": tag})).status == 200


async def test_the_topology_has_health_kind_and_leaders_with_their_terms(served: ClusterApi) -> None:
    lose(served, "node-3")

    topology = await served.request("getTopology")

    nodes = {node["node_id"]: (node["health"], node["kind"]) for node in topology["nodes"]}
    assert nodes == {
        "node-1": ("healthy", "data"), "node-2": ("healthy", "data"), "node-3": ("down", "data"),
        "reader-1": ("healthy", "read_replica"),
    }  # fmt: skip
    assert [(shard["leader"], shard["leader_term"]) for shard in topology["shards"]] == [("node-1", 5), ("node-2", 5)]


async def test_a_shard_without_a_leader_has_no_term(served: ClusterApi) -> None:
    del served.cluster.leaders[1]

    shard = (await served.request("getTopology"))["shards"][0]

    assert shard["leader"] is None
    assert "leader_term" not in shard


@pytest.mark.parametrize(
    "change",
    [
        lambda served: served.cluster.lead(1, "node-2"),
        lambda served: served.cluster.lead(1, "node-1"),
        lambda served: served.cluster.reports.pop("node-3"),
        lambda served: served.cluster.leaders.pop(2),
    ],
    ids=["another leader", "the same leader in a later term", "a node that is down", "no leader"],
)
async def test_the_tag_moves_with_leaders_and_health(
    served: ClusterApi, change: Callable[[ClusterApi], object]
) -> None:
    first = await served.raw("getTopology")
    tag = first.head.partition("ETag: ")[2].partition("\r\n")[0]
    assert (await served.raw("getTopology", **{"If-None-Match": tag})).status == 304

    change(served)

    again = await served.raw("getTopology", **{"If-None-Match": tag})
    assert (again.status, served.cluster.view.epoch) == (200, 42), "and the epoch does not"


async def test_readiness_waits_for_catching_up_only_if_asked() -> None:
    served = ClusterApi()

    assert (await served.request("getReady"))["status"] == "ok"
    assert (await served.request("getReady", query="caught_up=false"))["status"] == "ok"
    assert (await served.expect_error(ErrorCode.NOT_READY, "getReady", query="caught_up=true")).detail == "it lags"
