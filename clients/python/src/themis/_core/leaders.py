"""The client's cache of shard leaders.

Leadership changes without a new topology epoch, and nodes learn of it at different times, so two may both claim to
lead. The Raft term decides: a shard has one leader per term, and the higher term is newer. Response headers
(`Themis-Node` with `Themis-Role: leader`) carry no term. They are a *hint*, newer than the cached topology, that holds
until a topology with a higher term arrives.

No I/O and no locks: the router calls `update` and `hint` under its own lock; `get` may be called at any time.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from themis.transport.message import Endpoint

__all__ = ["LeaderCache", "LeaderClaim"]


class LeaderClaim(NamedTuple):
    """A topology's view of one shard: its leader, the leader's term (0 if not reported) and its replicas."""

    shard_id: str
    leader: Endpoint | None
    term: int
    replicas: tuple[Endpoint, ...]


class _Entry(NamedTuple):
    term: int
    leader: Endpoint | None
    hinted: bool


_UNKNOWN = _Entry(0, None, False)


class LeaderCache:
    """The leader of each shard."""

    __slots__ = ("_known",)

    def __init__(self) -> None:
        self._known: dict[str, _Entry] = {}

    def get(self, shard_id: str) -> Endpoint | None:
        """Return the leader of a shard; None if unknown."""
        known = self._known.get(shard_id)
        return known.leader if known is not None else None

    def update(self, claims: Iterable[LeaderClaim]) -> None:
        """Apply the claims of a topology wherever they are newer than the cache."""
        self._known = {claim.shard_id: _reconcile(claim, self._known.get(claim.shard_id, _UNKNOWN)) for claim in claims}

    def hint(self, shard_id: str, leader: Endpoint) -> bool:
        """Record that a node responded as a shard's leader. Returns True if the leader changed."""
        known = self._known.get(shard_id)
        if known is None or known.leader == leader:
            return False
        self._known[shard_id] = _Entry(known.term, leader, hinted=True)
        return True


def _reconcile(claim: LeaderClaim, known: _Entry) -> _Entry:
    if claim.leader is None:
        # The reporting node has lost the old leader too. Keep the term so that an older claim cannot return.
        return _Entry(known.term, None, hinted=False)
    older = claim.term < known.term
    if older or (claim.term == known.term > 0 and known.hinted):
        if known.leader in claim.replicas:
            return known
        return _Entry(known.term, None if older else claim.leader, hinted=False)
    return _Entry(claim.term, claim.leader, hinted=False)
