"""ReadIndex between event loops: passes the read barriers of stable leaders without waking a Raft thread.

    record each group's term, voters and commit index -> ask as few voters for their terms as a majority needs
    -> wait until the index is applied -> the barrier has passed, if the term and the voters are still the same

Both sides only read their `GroupView`s. `replication.read_index` has the correctness argument, which needs no clock.
Anything unusual falls back to its rounds: another term, a peer that is slow, a change of members.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Collection, Mapping
from functools import lru_cache, partial
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerFailed, PeerRefused, PeerUnreachable
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.peer.service import InlineHandler
from themis_server.replication.views import GroupView, LeaderClaim
from themis_server.shard.consistency.apply_notifier import ApplyNotifier
from themis_server.shard.consistency.barriers import Conclude
from themis_server.shard.consistency.leadership import current_term, is_confirmed
from themis_server.storage.keys import METADATA_GROUP

TERMS: Final = "raft.terms"
_PROBE_S: Final = 1.0
"""The interval at which a suspect peer is asked again, by a call that no read waits for."""

_encode: Final = msgspec.msgpack.Encoder().encode
_decode_groups: Final = msgspec.msgpack.Decoder(list[int]).decode
_decode_terms: Final = msgspec.msgpack.Decoder(tuple[int, dict[int, int]]).decode


class _Check(msgspec.Struct):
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
        call: Callable[[PeerAddress, str, bytes, float], asyncio.Future[bytes]],
        address: Callable[[int], PeerAddress | None],
        timeout_s: float,
    ) -> None:
        """`timeout_s` limits the wait for a peer, and that for a read index; it affects only latency."""
        self._loop = asyncio.get_running_loop()
        self._me = raft_id
        self._views = views
        self._applied = applied
        self._call = call
        self._address = address
        self._timeout_s = timeout_s
        self._suspects: dict[int, float] = {}
        """The peers whose last call failed, and when each is probed next."""
        self.serve = InlineHandler(self._report_terms)
        """The handler of `TERMS`."""

    def _report_terms(self, peer: Identity, payload: bytes) -> bytes:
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
        peers = _select_peers(self._me, frozenset(electorates), frozenset(self._suspects))
        check, request = _Check(undecided, {self._me: own_terms}, set(peers), conclude), _encode(list(groups))
        for peer in peers:
            self._ask(peer, request).add_done_callback(partial(self._on_answer, check, peer))
        return bool(peers)

    def _probe_suspects(self, voters: frozenset[int]) -> None:
        for peer in voters:
            if self._suspects.get(peer, math.inf) <= self._loop.time():
                self._suspects[peer] = math.inf
                self._ask(peer, _encode([])).add_done_callback(partial(self._terms_in, peer))

    def _ask(self, peer: int, request: bytes) -> asyncio.Future[bytes]:
        if (address := self._address(peer)) is not None:
            return self._call(address, TERMS, request, self._timeout_s)
        unsent: asyncio.Future[bytes] = self._loop.create_future()
        unsent.set_exception(PeerUnreachable("its address is not known"))
        return unsent

    def _terms_in(self, peer: int, response: asyncio.Future[bytes]) -> dict[int, int]:
        """Return a peer's terms; none if it has not answered in time, which makes it a suspect."""
        try:
            responder, terms = _decode_terms(response.result())
        except (PeerFailed, PeerRefused, msgspec.DecodeError, asyncio.CancelledError):
            responder, terms = 0, {}  # the round that follows reports what persists
        if responder != peer:  # a node that has replaced it at its address does not know how it voted
            self._suspects[peer] = self._loop.time() + _PROBE_S
            return {}
        self._suspects.pop(peer, None)
        return terms

    def _on_answer(self, check: _Check, peer: int, response: asyncio.Future[bytes]) -> None:
        check.terms[peer] = self._terms_in(peer, response)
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
                self._await_index(view, leadership, index, check.conclude)
            del check.undecided[group]
        check.conclude(passed, failed)

    def _await_index(self, view: GroupView, leadership: LeaderClaim, index: int, conclude: Conclude) -> None:
        def finish(_: object) -> None:
            if _has_reached(view, leadership, index):
                conclude([view.group], [])
            else:
                conclude([], [view.group])

        self._applied.watch(lambda: view.applied >= index, self._timeout_s).add_done_callback(finish)


@lru_cache(maxsize=1024)
def _select_peers(me: int, electorates: frozenset[frozenset[int]], suspects: frozenset[int]) -> tuple[int, ...]:
    """Return few peers that complete a majority of each set of voters; none if that would take a suspect."""
    selected = {me}
    for voters in sorted(electorates, key=sorted):
        missing = max(len(voters) // 2 + 1 - len(voters & selected), 0)
        # Each node starts with its successor, which spreads the load evenly.
        others = sorted(voters - selected - suspects, key=lambda peer: (peer < me, peer))
        if len(others) < missing:
            return ()
        selected.update(others[:missing])
    return tuple(sorted(selected - {me}))


def _has_reached(view: GroupView, leadership: LeaderClaim, index: int) -> bool:
    """Whether the read index is applied, and no entry up to it has changed the voters that were asked."""
    return view.applied >= index and view.leadership is leadership
