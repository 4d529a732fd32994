"""The read guard: the one rule for whether a replica may serve a read. Pure: no clock, no waiting, no storage.

    strong     the result includes every write that was acknowledged before the read began
    bounded    the result includes every write that was acknowledged at least `max_lag_ms` before it was read
    eventual   the result is some past state
    snapshot   the result is from a view of `shard.snapshots.views`; the live state never qualifies
    session    at any level: the result includes the version that the caller has seen

Another thread applies writes concurrently, so the order of the steps matters:

    1  `ReadStart`    capture version and freshness: the state that is read next is at least as new
    2  read storage
    3  `check_read`   if it still leads alone, no other leader can have acknowledged a write; and
                      take `version_ahead`, which covers writes that became visible during the read

A sole voter has applied only the acknowledged writes. A learner can serve a commit to a strong read while the leader
is still syncing, so a strong read that begins before the leader has applied it needs a barrier.

A write intent may belong to a transaction that has committed, so a read waits for the intents on its data that exist
once the replica is fresh. Later intents belong to concurrent transactions and are ignored.

Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4, for reads by ReadIndex.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from enum import Enum, IntEnum
from typing import Final, Literal, NamedTuple, Protocol

import msgspec

from themis_server.replication.membership import Members
from themis_server.replication.views import LeaderClaim
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.state.commit_vectors import CommitVectors
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.transactions.read_stamps import ReadStamp, live_stamp
from themis_server.storage.ownership import FIRST_EPOCH, UNASSIGNED, ShardOwnership
from themis_server.storage.placement import HASHED_IDS, entity_placement

Role = Literal["leader", "follower", "learner"]

ROLES: Final[tuple[Role, ...]] = ("leader", "follower", "learner")
"""In order of preference for reads."""

_MS_PER_S: Final = 1000
_ENTITY_KEY_BYTES: Final = 20
_HASHED_FIRST_BYTES: Final = HASHED_IDS >> 24
"""An entity key with a lower first byte is placed by uuid. All others are always checked for ownership."""


class Level(IntEnum):
    """How fresh a read must be. The numbers are sent to other nodes: never renumber."""

    STRONG = 0
    BOUNDED = 1
    EVENTUAL = 2
    SNAPSHOT = 3


class SnapshotRef(msgspec.Struct, frozen=True):
    """Where an open snapshot is: the node with the view of each group, and the token table that placed its keys."""

    id: bytes
    nodes: dict[int, str]
    table_epoch: int
    catalog_revision: int | None = None
    """For a transaction, which resolves names long after it began: the catalog revision at that time."""


class Consistency(NamedTuple):
    """The consistency that a caller requests for a read of any number of shards."""

    level: Level = Level.STRONG
    max_lag_ms: int = 0
    """With `Level.BOUNDED`: the maximum staleness."""
    session: Mapping[str, int] = {}
    """From shard id to the version that the caller has seen there."""
    snapshot: SnapshotRef | None = None
    """With `Level.SNAPSHOT`: the snapshot, once `gateway.snapshots` has opened it. No read is served without."""
    level_at_floor: Level | None = None
    """The requested level, if the read is strong only because of a session floor (see `gateway.request.session`)."""


STRONG: Final = Consistency()


class ReadRequirement(NamedTuple):
    """The consistency required of one shard; `version` is the session's version there, 0 for none."""

    level: Level = Level.STRONG
    max_lag_ms: int = 0
    version: int = 0
    collections: Collection[int] | None = None
    """The collections that are read; None for any."""
    entity_keys: bytes = b""
    """If not empty, only these entities are read: 4 bytes of collection and 16 of uuid each."""
    ranges_since: int = 0
    """`Shard.ranges_since` in the topology that routed the read; 0 if it may be served whatever the shard owns."""
    is_stamped: bool = False
    """Whether it is one of several reads that must show whole transactions, and so needs a `ReadStamp`."""
    large: Collection[int] | None = None
    """The collections in which it waits until large intents are applied, which takes long; None for all that it reads.

    In the other `collections` it only waits for their decision.
    """


_STRONG_READ: Final = ReadRequirement()


def is_strong(consistency: Consistency) -> bool:
    """Whether a read is strong; a bounded read with a lag of 0 is too."""
    level = consistency.level
    return level == Level.STRONG or (level == Level.BOUNDED and consistency.max_lag_ms == 0)


def requirement_for(shard_id: str, consistency: Consistency) -> ReadRequirement:
    """Return the consistency required of one shard."""
    if consistency is STRONG:
        return _STRONG_READ
    level = Level.STRONG if is_strong(consistency) else consistency.level
    return ReadRequirement(level, consistency.max_lag_ms, consistency.session.get(shard_id, 0))


class View(Protocol):
    """The part of `replication.views.GroupView` that the guard uses."""

    @property
    def members(self) -> Members:
        """The members of the group."""
        ...

    @property
    def leader(self) -> int:
        """The Raft id of the leader it follows, 0 if it knows none."""
        ...

    @property
    def term(self) -> int:
        """The current Raft term."""
        ...

    @property
    def term_ahead(self) -> int:
        """The greatest term in which it can have voted; 0 if it has no log."""
        ...

    @property
    def claim(self) -> LeaderClaim | None:
        """Set while it leads, and has applied all that it has committed."""
        ...

    @property
    def is_leader(self) -> bool:
        """Whether it believes that it leads."""
        ...

    @property
    def version(self) -> int:
        """The greatest version that a read of the state is sure to see."""
        ...

    @property
    def version_ahead(self) -> int:
        """The greatest version that a read of the state can have seen."""
        ...

    @property
    def index_dependencies(self) -> Mapping[int, VersionVector]:
        """The version vectors of claims and copies that a read of the state can have seen."""
        ...

    @property
    def commit_vectors(self) -> CommitVectors | None:
        """What the transactions that a read of the state can have seen require of other shards."""
        ...

    @property
    def intents(self) -> tuple[Intent, ...]:
        """The unresolved write intents."""
        ...

    @property
    def ownership(self) -> ShardOwnership:
        """The hash ranges that the shard owns."""
        ...

    @property
    def ownership_ahead(self) -> ShardOwnership:
        """The newest ownership that a read of the state can have seen."""
        ...

    @property
    def move_phase(self) -> Phase:
        """The phase of the shard's latest move."""
        ...

    @property
    def rules(self) -> int:
        """The active rules version of the state machine."""
        ...

    @property
    def leads_alone(self) -> bool:
        """Whether it is the only voter, so that no other leader can exist."""
        ...

    @property
    def has_unapplied_commits(self) -> bool:
        """Whether another replica may already serve an entry that is not visible here."""
        ...

    @property
    def fresh_at_s(self) -> float:
        """The state includes everything acknowledged before this reading of the monotonic clock; -inf: not known."""
        ...

    @property
    def awaited_ticket(self) -> int:
        """The ticket of the sorted run that the next entry waits for; 0 if none."""
        ...

    @property
    def installs(self) -> int:
        """Incremented when a snapshot installation starts and when it ends; odd means that the state is partial."""
        ...

    @property
    def removed(self) -> bool:
        """Whether this replica was removed from the group."""
        ...


class ReadStart(msgspec.Struct, frozen=True, gc=False):
    """The replica's state as captured before storage was read.

    `confirmed`: a read barrier that began after the request arrived has completed, and so has the wait for intents.
    """

    version: int
    fresh_at_s: float
    installs: int
    confirmed: bool = False
    ownership: ShardOwnership = UNASSIGNED
    intents: tuple[Intent, ...] = ()
    has_unapplied_commits: bool = False


class ReadGrant(msgspec.Struct, frozen=True, gc=False):
    """The read may be served: the replica's role, its maximum lag (None if unknown), and the version seen."""

    role: Role
    lag_ms: int | None
    version: int
    stamps: tuple[ReadStamp, ...] = ()


class Verdict(Enum):
    """Why the data just read may not be served."""

    NEEDS_BARRIER = "needs_barrier"
    """A read barrier must confirm the replica's freshness and wait for intents, and storage must be read again."""
    TOO_OLD = "too_old"
    """The replica cannot confirm that it is fresh enough."""
    UNSEEN = "unseen"
    """The replica has not applied the session's version."""
    MOVED = "moved"
    """The replica's hash ranges are not those that the read was routed by; either side may be the stale one."""
    NO_STATE = "no_state"
    """The replica has no state yet, is installing a snapshot, or was removed; or a past state is needed."""


def check_read(raft_id: int, view: View, need: ReadRequirement, before: ReadStart, now_s: float) -> ReadGrant | Verdict:
    """Decide whether the data just read from storage may be served.

    Args:
        raft_id: the Raft id of the replica's node.
        view: the replica's live view, read after storage was read.
        need: the required consistency.
        before: the state captured before storage was read.
        now_s: the monotonic clock, read after storage was read, in seconds.
    """
    # A replica that knows no voters is new, and waits for its first snapshot.
    if not is_state_intact(view, before.installs) or not view.members.voters:
        return Verdict.NO_STATE
    if view.ownership_ahead is not before.ownership or (need.ranges_since and _is_misrouted(before.ownership, need)):
        return Verdict.MOVED
    if before.intents and not before.confirmed and blocking_intents(before.intents, need):
        return Verdict.NEEDS_BARRIER
    is_alone = view.leads_alone
    if need.level == Level.STRONG:
        if not before.confirmed and (not is_alone or before.has_unapplied_commits):
            return Verdict.NEEDS_BARRIER
        # A leader deposed during its barrier has a follower's guarantee: current as of the start of the read.
        current = is_alone or view.is_leader
        return ReadGrant(
            role_of(raft_id, view), 0 if current else lag_between(before.fresh_at_s, now_s), view.version_ahead
        )
    if need.level == Level.SNAPSHOT:
        return Verdict.NO_STATE
    if before.version < need.version:
        return Verdict.UNSEEN if before.confirmed else Verdict.NEEDS_BARRIER
    lag_ms = 0 if is_alone else lag_between(before.fresh_at_s, now_s)
    if need.level == Level.BOUNDED and (lag_ms is None or lag_ms > need.max_lag_ms):
        return Verdict.TOO_OLD if before.confirmed else Verdict.NEEDS_BARRIER
    return ReadGrant(role_of(raft_id, view), lag_ms, view.version_ahead)


def _is_misrouted(ownership: ShardOwnership, need: ReadRequirement) -> bool:
    """Whether a shard does not own the entities of a read, or has other ranges than a read of all its rows assumes."""
    if not need.entity_keys or not ownership.is_assigned:
        return ownership.epoch != need.ranges_since
    size, keys = _ENTITY_KEY_BYTES, need.entity_keys
    if ownership.epoch == need.ranges_since == FIRST_EPOCH and max(keys[::size]) < _HASHED_FIRST_BYTES:
        return False
    return not all([entity_placement(keys[at : at + size]) in ownership.ranges for at in range(0, len(keys), size)])


def blocking_intents(intents: Sequence[Intent], need: ReadRequirement) -> list[Intent]:
    """Return the intents that must be resolved before a read. An eventual read waits only for those in its session."""
    found = [
        one
        for one in intents
        if (one.written or one.is_sealed) and (need.level != Level.EVENTUAL or one.version <= need.version)
    ]
    if found and need.entity_keys:
        size, keys = _ENTITY_KEY_BYTES, need.entity_keys
        wanted = {keys[at : at + size] for at in range(0, len(keys), size)}
        return [intent for intent in found if not intent.is_applying and intent.may_write(wanted)]
    large = need.large
    if need.collections is None:
        return [one for one in found if large is None or not (one.is_large and one.collections.isdisjoint(large))]
    if large is not None:
        found = [one for one in found if not (one.is_applying and one.collections.isdisjoint(large))]
    return [intent for intent in found if not intent.collections.isdisjoint(need.collections)]


def stamp_of(group: int, view: View, need: ReadRequirement, before: ReadStart) -> ReadStamp:
    """Return the stamp of a read that `check_read` has granted. It must name its collections or its entities."""
    floor, keys, collections = before.version + 1, need.entity_keys, need.collections
    if before.intents:
        floor = min(
            [floor, *[one.version for one in blocking_intents(before.intents, need._replace(level=Level.STRONG))]]
        )
    if collections is None:
        collections = list(map(int.from_bytes, {keys[at : at + 4] for at in range(0, len(keys), _ENTITY_KEY_BYTES)}))
    assert view.commit_vectors is not None
    return live_stamp(group, before.ownership.epoch, floor, view.commit_vectors, collections)


def dependencies_of(view: View, entity_keys: bytes) -> VersionVector:
    """Return what a read of claims depends on, once it is done; empty for other entities. Claims are read alone."""
    known = view.index_dependencies
    return known.get(int.from_bytes(entity_keys[:4]), ()) if known else ()


def is_state_intact(view: View, installs: int) -> bool:
    """Whether the replica's state is complete, maintained, and not replaced since `view.installs` was `installs`."""
    return view.installs == installs and not installs & 1 and not view.removed


def role_of(raft_id: int, view: View) -> Role:
    """Return a replica's role as the API reports it; candidates count as followers."""
    if view.is_leader:
        return "leader"
    return "learner" if raft_id in view.members.learners else "follower"


def lag_between(fresh_at_s: float, now_s: float) -> int | None:
    """Return how far behind a state is that was fresh at `fresh_at_s`, in ms, rounded up; None if that is not known."""
    if fresh_at_s == -math.inf:
        return None
    return max(math.ceil((now_s - fresh_at_s) * _MS_PER_S), 0)
