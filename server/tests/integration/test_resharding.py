"""Resharding a single node that has no peer port."""

from __future__ import annotations

import json
import random

from server.tests.conformance import SpecClient
from server.tests.integration.cases import urn
from server.tests.process import Fleet
from server.tests.rawhttp import exchange, request
from tools.waiting import wait_for

FAST = {"mode": "fast"}


def test_a_rebalance_is_steered_survives_a_crash_and_rolls_back(fleet: Fleet) -> None:
    node = fleet.start(settings={"shards.count": 1})
    client = SpecClient(node.port)
    names = [urn() for _ in range(300)]
    client.call("batchPut", {"items": [{"urn": name, "doc": {"text": "x" * 500}} for name in names]}, expect=200)

    def ends(state: str) -> None:
        wait_for(lambda: client.call("adminRebalanceStatus", expect=200).json()["state"] == state, state, 60)

    def counts() -> dict[str, int]:
        shards = client.call("adminTopology", expect=200).json()["shards"]
        for shard in shards:
            assert not client.call("adminVerifyShard", {}, shard_id=shard["shard_id"], expect=200).json()["problems"]
        return {shard["shard_id"]: shard["key_count"] for shard in shards}

    client.call("adminRemoveShard", {}, shard_id="shard_001", expect="placement_refused")
    client.call("adminAddShards", {"count": 2}, expect=200)
    client.call("adminSplitShard", {}, shard_id="shard_002", expect="placement_refused")
    assert client.call("adminStatus", expect=200).json()["shards"]["down"] == 0
    client.call("adminRebalance", {"max_bytes_per_s": 1}, expect=200)
    client.call("adminPauseRebalance", expect=200)
    client.call("adminRebalance", {}, expect="rebalance_conflict")
    client.call("adminRollBackRebalance", {}, expect="rebalance_conflict")
    client.call("adminSplitShard", {}, shard_id="shard_001", expect="rebalance_conflict")
    client.call("adminMergeShard", {"target": "shard_002"}, shard_id="shard_001", expect="rebalance_conflict")
    client.call("adminRemoveShard", {}, shard_id="shard_002", expect="rebalance_conflict")
    client.call("adminCancelRebalance", expect=200)
    ends("canceled")
    assert counts() == {"shard_001": 300, "shard_002": 0, "shard_003": 0}

    without_body = exchange(node.port, request("POST", "/api/admin/rebalance"))
    assert json.loads(without_body.body)["status"] == "rebalancing started"
    client.call("adminPauseRebalance", expect=200)
    node.kill()
    client.port = node.start().port
    client.call("adminSetRebalancePace", FAST, expect=200)
    client.call("adminResumeRebalance", expect=200)
    ends("done")
    assert all(60 < count < 140 for count in counts().values())
    assert client.call("adminRebalance", {}, expect=200).json()["moves"] == []
    client.call("adminRollBackRebalance", FAST, expect=200)
    ends("done")
    assert counts() == {"shard_001": 300, "shard_002": 0, "shard_003": 0}

    client.call("adminRemoveShard", {}, shard_id="shard_003", expect=200)
    client.call("adminSplitShard", FAST, shard_id="shard_001", expect=200)
    ends("done")
    halves = counts()
    assert list(halves) == ["shard_001", "shard_002", "shard_004"]
    client.call("adminMergeShard", FAST | {"target": "shard_002"}, shard_id="shard_001", expect=200)
    ends("done")
    assert counts() == {"shard_002": halves["shard_001"], "shard_004": halves["shard_004"]}
    client.call("adminRollBackRebalance", FAST, expect=200)
    ends("done")
    assert counts() == halves
    assert all("doc" in item for item in client.call("batchGet", {"urns": names}, expect=200).json()["items"])


def test_a_plan_by_load_relieves_the_shard_that_gets_the_requests(fleet: Fleet) -> None:
    client = SpecClient(fleet.start(settings={"shards.count": 2}).port)
    hot = urn()
    client.call("putEntity", {}, urn=hot, expect=201)
    (shard,) = [one["shard_id"] for one in client.call("adminTopology").json()["shards"] if one["key_count"]]
    for _ in range(1500):
        client.call("getEntity", urn=hot, expect=200)
    (move,) = client.call("adminRebalance", {"by": "load", "dry_run": True}, expect=200).json()["moves"]
    assert move["source"] == shard
    assert move["share"] > 0.1


def test_the_replica_of_a_removed_shard_is_destroyed(fleet: Fleet) -> None:
    node = fleet.start(settings={"shards.count": 1})
    client = SpecClient(node.port)
    client.call("adminAddShards", {"count": 1}, expect=200)

    def groups() -> int:
        text = exchange(node.port, request("GET", "/metrics")).body.decode()
        return int(sum(float(line.split()[-1]) for line in text.splitlines() if line.startswith("themis_groups{")))

    wait_for(lambda: groups() == 3, "the new group", 60)
    client.call("adminRemoveShard", {}, shard_id="shard_002", expect=200)
    wait_for(lambda: groups() == 2, "its removal", 60)


def test_a_plan_weighs_the_points_of_time_series(fleet: Fleet) -> None:
    client, chance = SpecClient(fleet.start(settings={"shards.count": 1}).port), random.Random(1)
    series = [
        {
            "tags": {"host": str(n)},
            "time": list(range(1, 1001)),
            "values": {"v": [chance.random() for _ in range(1000)]},
        }
        for n in range(10)
    ]
    client.call("appendPoints", {"collection": "cpu", "series": series}, expect=200)
    client.call("adminAddShards", {"count": 1}, expect=200)

    plan = client.call("adminRebalance", {"dry_run": True}, expect=200).json()
    assert 5000 * 6 < plan["total_bytes"] < 5000 * 24
