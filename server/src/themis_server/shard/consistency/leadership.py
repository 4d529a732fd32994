"""Confirms a leader by terms that ride on the requests and responses of a read, so that it needs no round of its own.

ReadIndex needs two facts, in any order, from after the read began (see `replication.read_index`): the leader of term T
has applied all that it has committed, and a majority of the voters is still in term T. The first is a `LeaderClaim`.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Protocol

from themis_server.replication.views import LeaderClaim
from themis_server.shard.consistency.read_guard import View

__all__ = ["LeaderClaim", "current_term", "current_terms", "is_confirmed", "leader_claim"]


class _Replica(Protocol):
    @property
    def view(self) -> View: ...


def leader_claim(view: View) -> LeaderClaim | None:
    """Return the claim of a replica, before its storage is read; None if it needs a read barrier."""
    return view.claim if view.is_leader else None


def current_term(view: View) -> int:
    """Return the term of a replica, which has voted in no later one; 0 if it cannot tell."""
    return 0 if view.removed else view.term_ahead


def current_terms(replicas: Mapping[int, _Replica]) -> dict[int, int]:
    """Return the `current_term` of replicas, by group."""
    return {group: current_term(replica.view) for group, replica in replicas.items()}


def is_confirmed(group: int, claim: LeaderClaim, terms: Mapping[int, Mapping[int, int]]) -> bool:
    """Whether a majority is in the term of a claim. `terms`, by Raft id, must be from after the read began."""
    agreed = [voter for voter in claim.voters if voter in terms and terms[voter].get(group) == claim.term]
    return 2 * len(agreed) > len(claim.voters)
