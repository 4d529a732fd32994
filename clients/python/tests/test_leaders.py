"""The leader cache under conflicting topologies and hints."""

from __future__ import annotations

import itertools

import pytest

from themis._core.leaders import LeaderCache, LeaderClaim
from themis.transport.message import Endpoint

A, B, C = (Endpoint.parse(f"http://{name}:8080") for name in "abc")


def claim(leader: Endpoint | None, term: int, replicas: tuple[Endpoint, ...] = (A, B, C)) -> list[LeaderClaim]:
    return [LeaderClaim("s", leader, term, replicas)]


@pytest.mark.parametrize("order", list(itertools.permutations([(A, 5), (B, 6), (C, 4)])))
def test_the_greatest_term_leads_in_whatever_order_it_is_heard(order: list[tuple[Endpoint, int]]) -> None:
    leaders = LeaderCache()
    for leader, term in order:
        leaders.update(claim(leader, term))
    assert leaders.get("s") == B


def test_without_terms_the_newest_topology_is_right() -> None:
    leaders = LeaderCache()
    leaders.update(claim(A, 0))
    assert leaders.hint("s", C)
    leaders.update(claim(B, 0))
    assert leaders.get("s") == B


def test_a_hint_stands_until_a_later_term() -> None:
    leaders = LeaderCache()
    leaders.update(claim(A, 5))
    assert leaders.hint("s", B)
    assert not leaders.hint("s", B), "no news"
    leaders.update(claim(A, 5))
    assert leaders.get("s") == B
    leaders.update(claim(C, 6))
    assert leaders.get("s") == C


def test_no_leader_clears_the_leader_and_keeps_the_term() -> None:
    leaders = LeaderCache()
    leaders.update(claim(A, 5))
    leaders.update(claim(None, 0))
    assert leaders.get("s") is None
    leaders.update(claim(B, 4))
    assert leaders.get("s") is None, "an older claim does not come back"
    leaders.update(claim(B, 6))
    assert leaders.get("s") == B


def test_a_leader_that_lost_its_replica_is_none() -> None:
    leaders = LeaderCache()
    leaders.update(claim(C, 5))
    leaders.update(claim(A, 4, (A, B)))
    assert leaders.get("s") is None
    leaders.update(claim(A, 5))
    leaders.hint("s", C)
    leaders.update(claim(A, 5, (A, B)))
    assert leaders.get("s") == A


def test_shards_that_are_gone_are_forgotten_and_unknown_shards_are_ignored() -> None:
    leaders = LeaderCache()
    leaders.update(claim(A, 5))
    leaders.update([LeaderClaim("t", B, 1, (A, B))])
    assert leaders.get("s") is None
    assert not leaders.hint("s", A)
    assert leaders.get("s") is None
