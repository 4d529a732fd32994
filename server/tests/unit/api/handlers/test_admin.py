"""The dashboard endpoints, on a cluster whose state is partly unknown."""

from __future__ import annotations

import json
from typing import Any

import msgspec
import pytest

from server.tests.conformance import operations, violations
from server.tests.unit.api.calls.test_call import call
from server.tests.unit.clustered import Clustered
from themis_server.api.handlers.admin import AdminHandlers
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability.instruments import Instruments
from themis_server.observability.monitors import Monitors
from themis_server.peer.errors import PeerLost, PeerUnreachable
from themis_server.peer.identity import Identity
from themis_server.replication.views import GroupStatus


class _Catalog:
    collections: dict[str, dict[str, object]] = {"app": {"users": object()}}  # noqa: RUF012 - never changed


class _Listing:
    def __init__(self) -> None:
        self.counts: dict[str, int | None] = {"shard_001": 3, "shard_002": 4}

    async def shard_totals(self, collections: list[object]) -> dict[str, int | None]:
        return self.counts


class Console:
    """The handlers over a cluster without processes."""

    def __init__(self) -> None:
        self.cluster, self.listing = Clustered(), _Listing()
        instruments = Instruments("0.2.0")
        for database in ("raft", "data"):
            instruments.rocksdb.watch(database, lambda name: 1)

        async def groups() -> list[GroupStatus]:
            return list(self.cluster.machines["node-1"].groups.values())

        self.monitors = Monitors(instruments, self.cluster.clock)
        self.handlers = AdminHandlers(
            "node-1",
            self.cluster.view,
            _Catalog(),  # type: ignore[arg-type]  # only its collections are asked for
            self.listing,  # type: ignore[arg-type]  # only its counts are asked for
            groups,
            self.cluster.cluster_health,
            self.cluster.calls,
            instruments,
            self.monitors,
            self.cluster.clock,
        )

    async def request(self, operation_id: str, query: str = "") -> Any:
        """Run an operation and return its response body."""
        answer = await self.handlers.handlers()[operation_id](call(operation_id, query=query))
        return json.loads(answer.body)


def check(operation_id: str, body: object) -> None:
    """Fail if `body` is not a valid response of an operation."""
    responses = operations()[operation_id].spec["responses"]
    assert violations(responses["200"]["content"]["application/json"]["schema"], body) == []


@pytest.fixture
def console() -> Console:
    return Console()


@pytest.mark.medium
async def test_topology_lists_shards_with_all_details(console: Console) -> None:
    body = await console.request("adminTopology")

    check("adminTopology", body)
    first, second = body["shards"]
    assert (first["primary_endpoint"], second["primary_endpoint"]) == ("http://127.0.0.1:8081", "http://127.0.0.1:8082")
    assert (first["health"], first["key_count"], len(first["replicas"])) == ("healthy", 3, 4)
    assert "key_count_known" not in first
    assert "unreachable" not in body


async def test_topology_marks_unknown_values(console: Console) -> None:
    console.cluster.reports.pop("node-2")
    del console.cluster.leaders[2]
    console.listing.counts["shard_002"] = None

    body = await console.request("adminTopology")

    check("adminTopology", body)
    first, second = body["shards"]
    assert (first["health"], second["health"]) == ("degraded", "down")
    assert (second["key_count"], second["key_count_known"]) == (0, False)
    assert second["primary_endpoint"] is None
    assert body["unreachable"] == [{"node_id": "node-2"}], "no call has failed, so since when is not known"


async def test_an_unreachable_node_is_named_soon_and_before_it_is_down(console: Console) -> None:
    console.cluster.broken["node-3"] = PeerLost("no answer")

    state = await console.cluster.operations.state()

    assert [node.node_id for node in state.unreachable] == ["node-3"]
    assert console.cluster.waited_s == 2.5
    assert [node["node_id"] for node in (await console.request("adminTopology"))["unreachable"]] == ["node-3"]


async def test_metrics_of_this_node(console: Console) -> None:
    body = await console.request("adminMetrics")

    check("adminMetrics", body)
    assert (body["node_id"], body["raft"]["groups"], body["raft"]["groups_led"]) == ("node-1", 3, 2)
    assert (await console.request("adminMetrics", "node_id=node-1"))["node_id"] == "node-1"


async def test_metrics_of_another_node(console: Console) -> None:
    assert await console.request("adminMetrics", "node_id=node-3") == {"node_id": "node-3"}
    assert console.cluster.called == [("node-3", "node.metrics")]


@pytest.mark.parametrize("failure", [PeerUnreachable("connection refused"), PeerLost("no answer within 2 s")])
async def test_metrics_of_a_node_that_is_unreachable(console: Console, failure: Exception) -> None:
    console.cluster.broken["node-3"] = failure

    with pytest.raises(ThemisServerError) as raised:
        await console.request("adminMetrics", "node_id=node-3")

    assert raised.value.code == ErrorCode.NODE_UNREACHABLE, "nothing was changed, so no outcome is unknown"


async def test_history_names_the_nodes_that_do_not_respond(console: Console) -> None:
    console.cluster.broken["node-3"] = PeerUnreachable("connection refused")
    body = await console.request("adminHistory", "minutes=360")
    check("adminHistory", body)
    assert (body["step_ms"], body["missing"]) == (60_000, ["node-3"])
    assert [node["node_id"] for node in body["nodes"]] == ["node-1", "node-2", "reader-1"]


async def test_the_history_is_exchanged_with_nodes_that_have_fewer_metrics(console: Console) -> None:
    now_ms = console.cluster.clock.unix_ms()
    console.monitors.history.add((now_ms, tuple(range(14))))
    mine, older, *_ = [node["figures"] for node in (await console.request("adminHistory"))["nodes"]]
    assert (mine["lag_entries"], older["lag_entries"], older["event_loop_lag_p99_ms"]) == ([13], [None], [12])

    caller = Identity("themis", "node-2", 2, f"{2:032x}", 42, "0.3.0")
    told = await console.handlers.methods()["node.named_history"](caller, msgspec.msgpack.encode(15))
    assert msgspec.msgpack.decode(told)["rows"] == [[now_ms, list(range(14))]]


@pytest.mark.parametrize(
    ("query", "step_ms", "nodes", "missing"),
    [
        ("span=6h&nodes=all", 60_000, ["node-1", "node-2", "reader-1"], ["node-3"]),
        ("nodes=all", 5000, ["node-1", "node-2", "reader-1"], ["node-3"]),
        ("span=15m", 5000, ["node-1"], []),
        ("span=30d&node_id=node-2", 600_000, ["node-2"], []),
    ],
)
async def test_metrics_include_the_requested_history(
    console: Console, query: str, step_ms: int, nodes: list[str], missing: list[str]
) -> None:
    console.cluster.broken["node-3"] = PeerUnreachable("connection refused")
    body = await console.request("adminMetrics", query)
    history = body["history"]
    assert (body["node_id"], history["step_ms"], history["missing"]) == (nodes[0], step_ms, missing)
    assert [node["node_id"] for node in history["nodes"]] == nodes
    assert "history" not in await console.request("adminMetrics")


@pytest.mark.parametrize("query", ["span=6", "span=0h", "span=", "span=6h%0A", "nodes=some"])
async def test_invalid_span_or_nodes_parameter_is_rejected(console: Console, query: str) -> None:
    with pytest.raises(ThemisServerError) as raised:
        await console.request("adminMetrics", query)
    assert raised.value.code == ErrorCode.INVALID_PARAMETER


async def test_metrics_of_an_unknown_node(console: Console) -> None:
    with pytest.raises(ThemisServerError) as raised:
        await console.request("adminMetrics", "node_id=node-7")

    assert raised.value.code == ErrorCode.NODE_NOT_FOUND
