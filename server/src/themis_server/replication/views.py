"""Lock-free views of group state: written by the Raft thread, readable from any thread.

Each attribute is written on its own, after the state write that it describes is visible. A reader that needs two values
to be consistent reads last the one that can only invalidate the result: a strong read fetches its value from storage
first and checks `leads_alone` afterwards. A replica has one view object for its whole life.
"""

from __future__ import annotations

from collections.abc import Mapping
from math import inf

import msgspec

from themis_server.replication.membership import NO_MEMBERS, Members
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.state.commit_vectors import CommitVectors
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.state.intents import Intent
from themis_server.storage.ownership import UNASSIGNED, ShardOwnership


class LeaderClaim(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """A leader's state has every committed entry, unless a majority of `voters` has left `term`."""

    term: int
    voters: frozenset[int]


class GroupView:
    """One group of this node as of the last driver iteration."""

    __slots__ = (
        "applied",
        "awaited_ticket",
        "claim",
        "commit_ahead",
        "commit_vectors",
        "config_epoch",
        "fresh_at_s",
        "group",
        "has_lost_entries",
        "has_unapplied_commits",
        "index_dependencies",
        "installs",
        "intents",
        "interim_members",
        "is_leader",
        "leader",
        "leadership",
        "leads_alone",
        "members",
        "move_phase",
        "ownership",
        "ownership_ahead",
        "quiesced",
        "released",
        "removed",
        "role",
        "rules",
        "settled",
        "term",
        "term_ahead",
        "version",
        "version_ahead",
    )

    def __init__(self, group: int) -> None:
        self.group = group
        self.role = "follower"
        """leader, follower, candidate, pre_candidate; a learner is a follower (see `members`)."""
        self.leader = 0
        """Raft id of the leader; 0 if unknown."""
        self.term = 0
        self.term_ahead = 0
        """Like `term`, but raised before any message of the new term is sent; 0 while the replica has no log."""
        self.commit_ahead = 0
        """The commit index, raised before another node or a reader of the state can learn of it."""
        self.leadership: LeaderClaim | None = None
        """The claim that holds once `commit_ahead` is applied. It is one object until the term or the members change,
        and is withdrawn before either shows. None for a new leader, and in a joint configuration.
        """
        self.claim: LeaderClaim | None = None
        """`leadership`, but withdrawn before another node can learn of a commit that is not visible here."""
        self.is_leader = False
        self.applied = 0
        """Index of the last log entry whose effects are visible in the state."""
        self.awaited_ticket = 0
        """The ticket of the run that the next entry waits for, some of whose rows may be visible; 0 if none."""
        self.version = 0
        """The machine's last version; everything up to it is visible in the state."""
        self.version_ahead = 0
        """An upper bound on the versions in the state. It is raised before a state write becomes visible, so a value
        read after reading the state covers everything that was seen.
        """
        self.intents: tuple[Intent, ...] = ()
        """The unresolved write intents. Published before `version`, so it has all that are open up to that version."""
        self.ownership: ShardOwnership = UNASSIGNED
        """The hash ranges that the shard owns."""
        self.ownership_ahead: ShardOwnership = UNASSIGNED
        """Replaced before a state write that changes them becomes visible, like `version_ahead`."""
        self.index_dependencies: Mapping[int, VersionVector] = {}
        """Also replaced ahead of the state."""
        self.commit_vectors: CommitVectors | None = None
        """The machine's own, which are ahead of the state too."""
        self.move_phase = Phase.IDLE
        self.rules = 0
        """The active rules version (see `statemachine.rules`)."""
        self.installs = 0
        """A sequence lock: odd while a snapshot replaces the state. Readers compare it before and after reading."""
        self.leads_alone = False
        """It leads as the only voter, so no other replica can acknowledge a write."""
        self.has_unapplied_commits = False
        """Another replica may already serve an entry that is not visible here. Set before the commit is sent."""
        self.fresh_at_s = -inf
        """The state includes every write acknowledged before this monotonic time. A leader does not use it."""
        self.members: Members = NO_MEMBERS
        self.settled = True
        """The active membership is the desired one; on the leader, a majority also knows it."""
        self.interim_members: tuple[tuple[int, ...], tuple[int, ...]] | None = None
        """On the leader, while a desired member cannot be added: the current voters and learners. None if the members
        are the desired ones or are being changed.
        """
        self.config_epoch = 0
        """The epoch of the topology that last set the desired members."""
        self.removed = False
        """A committed change removed this replica from the group: it serves no more reads."""
        self.has_lost_entries = False
        """The leader relies on entries that this replica no longer has: its disk was rolled back."""
        self.released = False
        """A majority of the remaining voters knows of the removal: the replica can be destroyed."""
        self.quiesced = False
        """The group is idle and receives no ticks."""


class GroupStatus(msgspec.Struct, frozen=True):
    """A group as operators see it."""

    group: int
    role: str
    leader: int
    term: int
    commit: int
    applied: int
    log_entries: int
    log_bytes: int
    voters: tuple[int, ...] = ()
    learners: tuple[int, ...] = ()
    settled: bool = True
    quiesced: bool = False
    match: dict[int, int] = {}
    """On the leader: up to which index each replica is known to have the log."""
