"""The SDK follows a colocated namespace on five nodes, and reads its own writes from replicas throughout."""

from __future__ import annotations

from itertools import count

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import Hooks, RequestEnd, ThemisClient

pytestmark = pytest.mark.slow

_KEYS = [f"t{number}" for number in range(12)]
_stamps = count()


class _Recorder(Hooks):
    def __init__(self) -> None:
        self.endpoints: list[str] = []

    def on_request_end(self, end: RequestEnd) -> None:
        self.endpoints.append(end.endpoint)


def _write(db: ThemisClient) -> int:
    stamp = next(_stamps)
    db.batch_put("document", "tickets", {key: {"stamp": stamp} for key in _KEYS}).raise_for_errors()
    return stamp


def _check_replicas(db: ThemisClient, stamp: int) -> None:
    replica = db.with_options(consistency="eventual")
    assert [replica.get("document", "tickets", key) for key in _KEYS] == [{"stamp": stamp}] * len(_KEYS)
    assert list(replica.batch_get("document", "tickets", _KEYS)) == [{"stamp": stamp}] * len(_KEYS)
    assert replica.query("FOR t IN tickets RETURN t.stamp") == [stamp] * len(_KEYS)


def _use_every_model(db: ThemisClient) -> None:
    db.put("graph", "links", "l", {"_from": "tickets/t1", "_to": "tickets/t2"})
    db.put("vector", "vectors", "v", {"embedding": [1, 0]})
    db.batch_get("document", "tickets", _KEYS)
    with db.transaction() as transaction:
        transaction.collection("tickets").put("t3", {"stamp": -1})
    assert len(db.with_options(batch_size=5).query("FOR t IN tickets RETURN t")) == len(_KEYS)
    assert db.graph_traverse("tickets/t1", ids=True) == ["tickets/t2"]
    assert len(db.vector_search([1, 0], collection="vectors")) == 1
    db.append_points("cpu", [{"time": 1, "usage": 2.5}])
    assert len(db.query_points("cpu")) == 1


def test_requests_follow_moves_conversions_and_a_new_namespace_of_the_name(cluster: Cluster) -> None:
    recorder = _Recorder()
    with (
        ThemisClient([cluster.nodes[0].endpoint], timeout=120) as operator,
        ThemisClient([cluster.nodes[0].endpoint], namespace="acme", hooks=[recorder], timeout=120) as db,
    ):

        def is_direct() -> bool:
            _check_replicas(db, _write(db))
            recorder.endpoints.clear()
            _use_every_model(db)
            leader = cluster.leaders()[operator.get_namespace("acme").shard]
            return leader is not None and set(recorder.endpoints) == {cluster.node(leader).endpoint}

        def is_spread() -> bool:
            db.query("FOR t IN tickets FILTER t._key == 't1' RETURN t")
            return len(set(recorder.endpoints)) == len(cluster.nodes)

        def has_moved() -> bool:
            _check_replicas(db, _write(db))
            return operator.get_namespace("acme").shard == target

        source = operator.create_namespace("acme", placement="colocated").shard
        until(is_direct, "direct requests", 120)

        leaders = cluster.leaders()
        target = next(shard for shard, leader in leaders.items() if leader != leaders[source])
        cluster.admin("namespace", "move", "acme", "--shard", target).check_returncode()
        until(has_moved, "the move", 120)
        until(is_direct, "direct requests after the move", 120)

        for placement, is_routed in (("hashed", is_spread), ("colocated", is_direct)):
            stamp = _write(db)
            assert operator.set_placement("acme", placement, wait=True).placement == placement
            _check_replicas(db, stamp)
            _check_replicas(db, _write(db))
            recorder.endpoints.clear()
            until(is_routed, f"the routing of a {placement} namespace", 120)

        operator.drop_namespace("acme", force=True)
        operator.create_namespace("acme", placement="colocated")
        until(is_direct, "direct requests to the new namespace", 120)
