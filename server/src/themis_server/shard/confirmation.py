"""ReadIndex between event loops: passes the read barriers of stable leaders without waking a Raft thread.

    record each group's term, voters and commit index -> ask as few voters for their terms as a majority needs
    -> wait until the index is applied -> the barrier has passed, if the term and the voters are still the same

Both sides only read their `GroupView`s. `replication.read_index` has the correctness argument, which needs no clock.
Anything unusual falls back to its rounds: another term, a peer that is slow or of release 0.5, a change of members.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerFailed, PeerRefused
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.replication.views import GroupView, LeaderClaim
from themis_server.shard.apply_notifier import ApplyNotifier
from themis_server.shard.barriers import Conclude
from themis_server.shard.leadership import current_term, is_confirmed
from themis_server.shard.remote import Calls
from themis_server.storage.keys import METADATA_GROUP

TERMS: Final = "raft.terms"
_PROBE_S: Final = 1.0
"""The interval at which a suspect peer is asked again, by a call that no read waits for."""

_encode: Final = msgspec.msgpack.Encoder().encode
_decode_groups: Final = msgspec.msgpack.Decoder(list[int]).decode
_decode_terms: Final = msgspec.msgpack.Decoder(tuple[int, dict[int, int]]).decode


@dataclass(slots=True)
class _Check:
    """The confirmation of one barrier."""

    undecided: dict[int, tuple[GroupView, LeaderClaim, int]]
    """By group: its view, its leadership and its read index."""
    terms: dict[int, dict[int, int]]
    """By Raft id and group."""
    unanswered: set[int]
    conclude: Conclude


class LeaderConfirmer:
    """Asks other nodes for their terms, and answers them. Event loop only."""

    def __init__(
        self,
        raft_id: int,
        views: Callable[[], Mapping[int, GroupView]],
        applied: ApplyNotifier,
        calls: Calls,
        address: Callable[[int], PeerAddress | None],
        timeout_s: float,
    ) -> None:
        """`timeout_s` limits the wait for a peer, and that for a read index; it affects only latency."""
        self._loop = asyncio.get_running_loop()
        self._me = raft_id
        self._views = views
        self._applied = applied
        self._calls = calls
        self._address = address
        self._timeout_s = timeout_s
        self._suspects: dict[int, float] = {}
        """The peers whose last call failed, and when each is probed next."""
        self._tasks: set[asyncio.Task[object]] = set()

    async def serve(self, peer: Identity, payload: bytes) -> bytes:
        """Return this node's Raft id, and its terms in the requested groups."""
        try:
            groups, views = _decode_groups(payload), self._views()
        except msgspec.DecodeError as error:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"invalid request from {peer.node_id}: {error}") from error
        return _encode((self._me, {group: current_term(views[group]) for group in groups if group in views}))

    def begin(self, groups: Collection[int], conclude: Conclude) -> bool:
        """Begin to confirm groups; False if one of them needs a round, which covers the others at no extra cost."""
        if METADATA_GROUP in groups:  # its watchers must get the applied changes first, from the Raft thread
            return False
        views, undecided, own_terms, electorates = self._views(), {}, {}, set()
        for group in groups:
            view = views.get(group)
            if view is None or not view.is_leader or (leadership := view.leadership) is None:
                return False
            undecided[group] = view, leadership, view.commit_ahead
            own_terms[group] = leadership.term
            electorates.add(leadership.voters)
        if self._suspects:
            self._probe_suspects(frozenset().union(*electorates))
        peers = self._select_peers(electorates)
        check, request = _Check(undecided, {self._me: own_terms}, peers, conclude), _encode(list(groups))
        for peer in peers:
            self._retain(self._loop.create_task(self._ask(peer, request, check)))
        return bool(peers)

    def _select_peers(self, electorates: Collection[frozenset[int]]) -> set[int]:
        """Return few peers that complete a majority of each set of voters; none if the trusted ones cannot."""
        me = self._me
        selected = {me}
        for voters in electorates:
            missing = len(voters) // 2 + 1 - len(voters & selected)
            if missing > 0:
                # Each node starts with its successor, which spreads the load evenly.
                others = sorted(voters.difference(selected, self._suspects), key=lambda peer: (peer < me, peer))
                if len(others) < missing:
                    return set()
                selected.update(others[:missing])
        return selected - {me}

    def _probe_suspects(self, voters: frozenset[int]) -> None:
        for peer in voters:
            if self._suspects.get(peer, math.inf) <= self._loop.time():
                self._suspects[peer] = math.inf
                self._retain(self._loop.create_task(self._fetch_terms(peer, _encode([]))))

    def _retain(self, task: asyncio.Task[object]) -> None:
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _fetch_terms(self, peer: int, request: bytes) -> dict[int, int]:
        """Return a peer's terms; none if it does not answer in time, which makes it a suspect."""
        responder, terms = 0, {}
        if (address := self._address(peer)) is not None:
            try:
                response = await self._calls.call(address, TERMS, request, timeout_s=self._timeout_s)
                responder, terms = _decode_terms(response)
            except (PeerFailed, PeerRefused, msgspec.DecodeError):
                pass  # the round that follows reports what persists
        if responder != peer:  # a node that has replaced it at its address does not know how it voted
            self._suspects[peer] = self._loop.time() + _PROBE_S
            return {}
        self._suspects.pop(peer, None)
        return terms

    async def _ask(self, peer: int, request: bytes, check: _Check) -> None:
        check.terms[peer] = await self._fetch_terms(peer, request)
        check.unanswered.remove(peer)
        passed, failed = [], []
        for group, (view, leadership, index) in list(check.undecided.items()):
            if not is_confirmed(group, leadership, check.terms):
                if not check.unanswered.isdisjoint(leadership.voters):
                    continue
                failed.append(group)
            elif _has_reached(view, leadership, index):
                passed.append(group)
            else:
                self._retain(self._loop.create_task(self._await_index(view, leadership, index, check.conclude)))
            del check.undecided[group]
        check.conclude(passed, failed)

    async def _await_index(self, view: GroupView, leadership: LeaderClaim, index: int, conclude: Conclude) -> None:
        await self._applied.watch(lambda: view.applied >= index, self._timeout_s)
        if _has_reached(view, leadership, index):
            conclude([view.group], [])
        else:
            conclude([], [view.group])


def _has_reached(view: GroupView, leadership: LeaderClaim, index: int) -> bool:
    """Whether the read index is applied, and no entry up to it has changed the voters that were asked."""
    return view.applied >= index and view.leadership is leadership
