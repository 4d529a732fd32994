"""Resharding requests that leave the shards as they are: part of the table of `cases`."""

from __future__ import annotations

import secrets

from server.tests.integration.cases import Case, call

DRY = {"dry_run": True}

OF_A_REBALANCE = (
    "adminAddShards", "adminSplitShard", "adminMergeShard", "adminRemoveShard", "adminRebalance",
    "adminSetRebalancePace", "adminPauseRebalance", "adminResumeRebalance", "adminCancelRebalance",
    "adminRollBackRebalance", "adminMoveNamespace",
)  # fmt: skip
"""Some of their outcomes need a rebalance or a new shard; test_resharding.py has those."""
RESHARDING_WRITES = {*OF_A_REBALANCE, "adminPlaceShard", "setPlacement", "cancelConversion"}


def _tenant(stage) -> str:
    name = f"tenant_{secrets.token_hex(4)}"
    stage.client.call("createNamespace", {"name": name, "placement": "colocated"}, expect=201)
    return name


def _case(operation: str, expect: int | str, body: object = None, **at: str) -> Case:
    return Case(operation, expect, lambda _: call(body, **at))


REBALANCE_CASES = [
    _case("getPlacement", 200, namespace="spec"),
    _case("getPlacement", "namespace_not_found", namespace="nowhere"),
    _case("setPlacement", 200, {"placement": "hashed"}, namespace="spec"),
    _case("setPlacement", "invalid_body", {"placement": "nearby"}, namespace="spec"),
    _case("setPlacement", "namespace_not_found", {"placement": "hashed"}, namespace="nowhere"),
    _case("cancelConversion", 200, namespace="spec"),
    _case("cancelConversion", "namespace_not_found", namespace="nowhere"),
    _case("adminMoveNamespace", "invalid_body", {}, namespace="spec"),
    _case("adminMoveNamespace", "placement_refused", {"dedicated": True}, namespace="spec"),
    _case("adminMoveNamespace", "namespace_not_found", {"dedicated": True}, namespace="nowhere"),
    Case("adminMoveNamespace", 200, lambda stage: call(DRY | {"dedicated": True}, namespace=_tenant(stage))),
    Case("adminMoveNamespace", "shard_not_found", lambda stage: call({"shard": "shard_999"}, namespace=_tenant(stage))),
    _case("adminRebalanceStatus", 200),
    _case("adminRebalance", 200, DRY | {"by": "load"}),
    _case("adminRebalance", "invalid_body", {"mode": "slow"}),
    _case("adminRebalance", "invalid_body", {"max_bytes_per_s": -1}),
    _case("adminAddShards", "node_not_found", {"node_id": "nobody"}),
    _case("adminAddShards", "placement_refused", {"datacenter": "nowhere"}),
    _case("adminAddShards", "placement_refused", {"count": 2047}),
    _case("adminPlaceShard", 200, {"adopt": True}, shard_id="shard_001"),
    _case("adminPlaceShard", "shard_not_found", {"adopt": True}, shard_id="shard_999"),
    _case("adminPlaceShard", "node_not_found", {"node_id": "nobody"}, shard_id="shard_001"),
    *[_case("adminPlaceShard", "placement_refused", {}, shard_id=bad) for bad in ("shard_9", "shard_000", "metadata")],
    _case("adminSplitShard", 200, DRY, shard_id="shard_001"),
    _case("adminSplitShard", "shard_not_found", DRY, shard_id="shard_999"),
    _case("adminMergeShard", 200, DRY | {"target": "shard_002"}, shard_id="shard_001"),
    _case("adminMergeShard", "shard_not_found", {"target": "shard_999"}, shard_id="shard_001"),
    _case("adminMergeShard", "placement_refused", {"target": "shard_001"}, shard_id="shard_001"),
    _case("adminRemoveShard", 200, DRY, shard_id="shard_001"),
    _case("adminRemoveShard", "shard_not_found", {}, shard_id="shard_999"),
    _case("adminVerifyShard", 200, {"checksums": True}, shard_id="shard_001"),
    _case("adminVerifyShard", "shard_not_found", {}, shard_id="shard_999"),
    _case("adminVerifyShard", "invalid_cursor", {"cursor": "nonsensé"}, shard_id="shard_001"),
    _case("adminSetRebalancePace", "rebalance_conflict", {"mode": "fast"}),
    _case("adminPauseRebalance", "rebalance_conflict"),
    _case("adminResumeRebalance", "rebalance_conflict"),
    _case("adminCancelRebalance", "rebalance_conflict"),
    _case("adminRollBackRebalance", "rebalance_conflict", {}),
]
