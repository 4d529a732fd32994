"""Plans membership changes: the next step from a group's current members to its desired ones.

Placement decides the desired `Members`, and the group's leader gets there one change at a time:

    add the new node as a learner -> wait until it has caught up -> one joint change promotes new voters and demotes
    departing ones -> remove learners that are no longer wanted

A departing leader first transfers leadership to a remaining voter, so that its own vote goes in that joint change too.
Otherwise it would vote beside its replacement for a while, and their rack could hold half of the votes. Each step is
computed from the active configuration alone, so a new leader continues where the previous one stopped.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final, Literal, NamedTuple, TypeAlias

import themis_native

CAUGHT_UP_ENTRIES: Final = 64
"""A learner may be promoted when it lags by at most this many entries; a lagging voter would delay the quorum."""

ChangeKind: TypeAlias = Literal["add_voter", "add_learner", "remove"]


@dataclass(frozen=True)
class Members:
    """The Raft ids of a group's voters and learners."""

    voters: frozenset[int]
    learners: frozenset[int] = frozenset()

    @property
    def all(self) -> frozenset[int]:
        """All members."""
        return self.voters | self.learners

    @property
    def ordered(self) -> tuple[tuple[int, ...], tuple[int, ...]]:
        """The voters and the learners, each in ascending order."""
        return tuple(sorted(self.voters)), tuple(sorted(self.learners))


NO_MEMBERS: Final = Members(frozenset())


class MembershipChange(NamedTuple):
    """A membership change to propose. More than one item goes through joint consensus; none leaves a joint phase."""

    items: tuple[tuple[ChangeKind, int], ...]


class LeaderTransfer(NamedTuple):
    """Leadership must first be transferred to a remaining voter."""

    to: int


def halves_of(state: themis_native.ConfState) -> tuple[frozenset[int], ...]:
    """Return the voter sets that each need a majority: one, or two during joint consensus."""
    return tuple(frozenset(half) for half in (state.voters, state.voters_outgoing) if half)


def active_members(state: themis_native.ConfState) -> Members:
    """Return all members in `state`, merging both halves of a joint configuration."""
    voters = frozenset(state.voters) | frozenset(state.voters_outgoing)
    return Members(voters, frozenset(state.learners) | frozenset(state.learners_next) - voters)


def is_settled(state: themis_native.ConfState, desired: Members | None) -> bool:
    """Whether the active membership is the desired one (None accepts any) and not joint."""
    if state.voters_outgoing:
        return False
    return desired is None or (
        frozenset(state.voters) == desired.voters and frozenset(state.learners) == desired.learners
    )


def next_step(
    me: int,
    state: themis_native.ConfState,
    desired: Members,
    progress: Mapping[int, themis_native.Progress],
    last_index: int,
    since: int = 0,
) -> MembershipChange | LeaderTransfer | None:
    """Return the leader's next step toward `desired`; None if it must wait or is done.

    Args:
        me: Raft id of the leader; its group must have no pending change.
        state: the active membership.
        desired: the target membership; ignored if it has no voters.
        progress: the replication progress of each replica.
        last_index: the end of the leader's log.
        since: the index of the last membership change.
    """
    if not desired.voters:
        return None
    if state.voters_outgoing:
        # A joint configuration normally ends automatically; the leader that entered this one failed before applying it.
        return MembershipChange(())
    voters, learners = frozenset(state.voters), frozenset(state.learners)
    newcomers = sorted(desired.all - voters - learners)
    if newcomers:
        return MembershipChange((("add_learner", newcomers[0]),))
    current = {
        member for member in desired.voters if member == me or _caught_up(progress.get(member), last_index, since)
    }
    if not current >= desired.voters - voters:
        return None
    if me not in desired.voters and (successor := best_successor(me, voters & current, progress)) is not None:
        return LeaderTransfer(successor)
    items: list[tuple[ChangeKind, int]] = [("add_voter", member) for member in sorted(desired.voters - voters)]
    for member in sorted((voters | learners) - desired.voters - {me}):
        if member not in desired.all:
            items.append(("remove", member))
        elif member in voters:
            items.append(("add_learner", member))
    if items:
        # The remaining voters must be able to form a quorum by themselves.
        return MembershipChange(tuple(items)) if 2 * len(current) > len(desired.voters) else None
    if me not in desired.voters:
        successor = best_successor(me, desired.voters & voters, progress)
        return None if successor is None else LeaderTransfer(successor)
    return None


def best_successor(me: int, candidates: frozenset[int], progress: Mapping[int, themis_native.Progress]) -> int | None:
    """Return the recently active voter among `candidates` with the longest log; None if there is none."""
    eligible = [
        (-follower.match, member)
        for member, follower in progress.items()
        if member in candidates and member != me and follower.recent_active and follower.state != "snapshot"
    ]
    return min(eligible)[1] if eligible else None


def _caught_up(follower: themis_native.Progress | None, last_index: int, since: int) -> bool:
    # Require the replica to have committed the last change. Otherwise a late response from an earlier, now destroyed
    # replica on that node could pass for progress of the current one.
    return (
        follower is not None
        and follower.recent_active
        and follower.match >= last_index - CAUGHT_UP_ENTRIES
        and follower.commit >= max(since, 1)
    )
