"""Routing decisions, with a clock and a random source of the test's own."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from themis._core.router import Router
from themis._core.topology import TopologyView
from themis.transport.message import Endpoint

A, B, C = (Endpoint.parse(f"http://{name}:8080") for name in "abc")
HALF = 1 << 63


class Clock:
    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now


def view(epoch: int, leaders: tuple[str | None, str | None]) -> TopologyView:
    nodes: list[dict[str, Any]] = [
        {"node_id": name, "endpoint": f"http://{name}:8080", "datacenter": "", "rack": "", "state": "up", "version": ""}
        for name in "ab"
    ]
    replicas = [{"node_id": name, "role": "voter"} for name in "ab"]
    shards = [{"shard_id": f"s{i}", "leader": leader, "replicas": replicas} for i, leader in enumerate(leaders)]
    tokens = [[f"{HALF - 1:016x}", "s0"], ["f" * 16, "s1"]]
    return TopologyView.decode(
        msgspec.json.encode({"epoch": epoch, "nodes": nodes, "shards": shards, "tokens": tokens})
    )


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def router(clock: Clock) -> Router:
    return Router([C], clock, lambda: 0.0)


def test_without_a_topology_the_seeds_are_tried(router: Router) -> None:
    assert router.wants_topology
    assert router.choose(1) == C
    router.load_failed()
    assert not router.wants_topology


def test_keys_go_to_their_leaders_and_the_rest_anywhere(router: Router) -> None:
    router.install(view(1, ("a", "b")))
    assert (router.choose(0), router.choose(HALF)) == (A, B)
    assert router.choose(None) in (A, B)


def test_a_shard_without_leader_goes_to_a_replica(router: Router) -> None:
    router.install(view(1, (None, "b")))
    assert router.choose(0) in (A, B)


def test_replica_reads_are_spread_over_replicas(clock: Clock) -> None:
    draws = iter([0.0, 0.9])
    router = Router([C], clock, lambda: next(draws))
    router.install(view(1, ("a", "a")))
    assert {router.choose(0, any_replica=True), router.choose(0, any_replica=True)} == {A, B}


def test_a_node_that_failed_is_backed_off_for_a_while_that_grows_and_then_probed_once(
    router: Router, clock: Clock
) -> None:
    router.install(view(1, ("a", "a")))
    router.record_failure(A)
    assert router.choose(0) == B
    clock.now = 0.3
    assert router.choose(0) == A
    assert router.choose(0) == B, "one probe at a time"
    router.record_failure(A)
    clock.now = 0.6
    assert router.choose(0) == B
    clock.now = 0.9
    assert router.choose(0) == A
    router.record_response(A)
    assert [router.choose(0) for _ in range(2)] == [A, A]


def test_when_all_are_backed_off_the_next_to_return_is_tried(router: Router, clock: Clock) -> None:
    router.install(view(1, ("a", "a")))
    for endpoint in (B, A, C):
        router.record_failure(endpoint)
        clock.now += 0.01
    assert router.choose(0) == B
    assert router.choose(0, avoid=B) == A


def test_epochs_only_rise(router: Router) -> None:
    assert router.install(view(5, ("a", "a")))
    assert not router.install(view(4, ("b", "b")))
    assert router.choose(0) == A
    assert router.install(view(5, ("b", "b"))), "the same epoch, said anew"
    assert not router.saw_epoch(5)
    assert router.saw_epoch(6)
    assert not router.saw_epoch(6), "told once"
    assert router.stale
    router.install(view(6, ("a", "a")))
    assert not router.stale


def test_refreshing_tries_all_nodes_the_failed_ones_last(router: Router) -> None:
    router.install(view(1, ("a", "b")))
    router.record_failure(A)
    order = router.refresh_order()
    assert set(order) == {A, B, C}
    assert order[-1] == A


def test_a_table_with_unknown_shards_is_invalid() -> None:
    with pytest.raises(ValueError, match="not listed"):
        TopologyView.decode(b'{"epoch":1,"nodes":[],"shards":[],"tokens":[["0000000000000000","s"]]}')


def test_a_stalled_node_is_asked_for_the_topology_last_until_it_serves_again(router: Router, clock: Clock) -> None:
    router.install(view(1, ("a", "b")))
    assert not router.stalls.record_request(A)
    clock.now = 0.7
    assert not router.stalls.record_request(A)
    clock.now = 0.8
    router.stalls.record_response(A, 503)
    assert router.stalls.record_request(A)
    assert router.refresh_order() == [B, C, A]
    router.stalls.record_response(A, 404)
    assert not router.stalls.record_request(A)
    assert router.refresh_order() == [A, B, C]
