"""themis-native: the server's compiled parts: a Raft replica, JSON readers, a row sorter and vector kernels.

The consensus core is the crate ``raft`` 0.7 (tikv/raft-rs). This binding owns no thread, no clock, no
socket and no file: messages and ticks go in, a `Ready` comes out, and the caller persists, sends and applies.
The log since the last compaction lives in Rust memory; what `Ready` hands out is what must be on disk.

One iteration of a driver::

    group.propose(batch) / group.step(messages) / group.tick()
    if group.has_ready():
        ready = group.ready()
        send(ready.messages)                  # may leave before the disk has anything
        persist(ready.snapshot, ready.entries, ready.hard_state)   # fsync iff ready.must_sync
        apply(ready.committed)                # already durable here and on a quorum
        advanced = group.advance()            # "everything of that Ready is on disk"
        send(ready.persisted_messages); send(advanced.messages)
        apply(advanced.committed)
        group.applied_to(last_index_applied)

Between `Group.ready` and `Group.advance` the fsync may run elsewhere: `tick`, `step`, `propose`, `read_index`
and all the rest stay allowed; only `ready` itself has to wait (`has_ready` is False until `advance`).

All integers are unsigned 64 bit; node ids are >= 1, and 0 means "none". A group is deterministic once its election
timeout is given (`election_timeout_ticks`, `Group.set_election_timeout`). A group belongs to one thread at a time:
calls that overlap raise `RuntimeError`.

Errors::

    RaftError
      +-- StepError         bytes that are no valid message, entry or configuration
      +-- ProposalDropped   not accepted, nothing was appended (`reason`, `accepted`)
      +-- StorageError      an index outside the log, or a persisted state that contradicts itself
      +-- Poisoned          the core panicked; the group is dead, the node must stop
"""

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Any, Final, Literal, final

import numpy as np
import numpy.typing as npt

__all__ = [
    "CONF_CHANGE",
    "CONF_CHANGE_V2",
    "NORMAL",
    "Advanced",
    "AttributeReader",
    "AttributeScan",
    "ConfState",
    "DecimalOperator",
    "Decimals",
    "DocumentWriter",
    "EntryWriter",
    "Group",
    "KeySet",
    "Matrix",
    "Measure",
    "Merge",
    "Poisoned",
    "PreFilter",
    "Progress",
    "ProposalDropped",
    "RaftError",
    "Ranking",
    "Ready",
    "RunBuilder",
    "Snapshot",
    "Status",
    "StepError",
    "StorageError",
    "__version__",
    "describe_entry",
    "describe_message",
    "entry_index_term",
    "is_time",
    "may_have_long_decimal",
    "message_snapshot",
    "read_samples",
    "time_key",
    "time_text",
]

__version__: Final[str]

NORMAL: Final = 0
"""Entry kind: data of a proposal, or empty (the entry with which a new leader opens its term; skip it)."""
CONF_CHANGE: Final = 1
"""Entry kind: membership change of the old one-at-a-time form (never produced here, but understood)."""
CONF_CHANGE_V2: Final = 2
"""Entry kind: membership change; hand it to `Group.apply_conf_change`. Its data may be empty (leave joint)."""

_Role = Literal["follower", "pre_candidate", "candidate", "leader"]
_DropReason = Literal[
    "no_leader",
    "not_leader",
    "not_member",
    "transferring",
    "too_much_in_flight",
    "conf_change_pending",
    "conf_change_invalid",
    "not_ready",
]

class RaftError(Exception):
    """Base of everything this module raises on purpose."""

class StepError(RaftError):
    """Bytes that do not decode, or decode into an invalid value (the message says which)."""

class ProposalDropped(RaftError):
    """The proposal was rejected. Nothing was appended, so it is safe to retry elsewhere or later."""

    accepted: int
    """How many items of the batch were appended. Always 0: a batch is taken whole or not at all."""
    reason: _DropReason
    """Why. `too_much_in_flight` and `transferring` pass with time; after `not_leader`, `no_leader` look at `leader`."""

class StorageError(RaftError):
    """An index outside the log that is held, or persisted state that contradicts itself."""

class Poisoned(RaftError):
    """The core panicked (the message says where). Every later call raises this too: stop the node."""

@final
class ConfState:
    """The membership of a group (frozen). Joint while `voters_outgoing` is not empty."""

    @property
    def voters(self) -> list[int]: ...
    @property
    def learners(self) -> list[int]: ...
    @property
    def voters_outgoing(self) -> list[int]: ...
    @property
    def learners_next(self) -> list[int]:
        """Voters of the outgoing half that become learners when the joint phase ends."""
    @property
    def auto_leave(self) -> bool:
        """The leader ends the joint phase by itself as soon as entering it was applied."""
    def __new__(
        cls,
        *,
        voters: Sequence[int],
        learners: Sequence[int] = (),
        voters_outgoing: Sequence[int] = (),
        learners_next: Sequence[int] = (),
        auto_leave: bool = False,
    ) -> ConfState:
        """Build a membership. Raises `StepError` when it contradicts itself (a node twice, a voting learner)."""
    @staticmethod
    def decode(data: bytes) -> ConfState:
        """Decode what `encode`, `Group.apply_conf_change` or a `Snapshot` gave. Raises `StepError`."""
    def encode(self) -> bytes:
        """The form to persist (eraftpb.ConfState)."""
    def __eq__(self, other: object, /) -> bool: ...
    def __hash__(self) -> int: ...

@final
class Snapshot:
    """A state at an index, in place of the log up to it (frozen)."""

    @property
    def index(self) -> int: ...
    @property
    def term(self) -> int: ...
    @property
    def conf_state(self) -> bytes:
        """Encoded `ConfState` at `index`."""
    @property
    def data(self) -> bytes:
        """What the sender gave to `Group.provide_snapshot`."""

@final
class Ready:
    """The work that the caller must persist, send and apply (frozen).

    Persist `snapshot`, then `entries`, then `hard_state`, atomically in that order; then call `Group.advance`.
    """

    @property
    def hard_state(self) -> tuple[int, int, int] | None:
        """(term, vote, commit) if it changed."""
    @property
    def entries(self) -> list[tuple[int, bytes]]:
        """(index, encoded entry) in ascending order.

        They replace whatever the log on disk holds from the first index on.
        """
    @property
    def messages(self) -> list[tuple[int, bytes]]:
        """(to, encoded message) that may be sent at once.

        Drop messages to unknown nodes: they are responses to a forged sender.
        """
    @property
    def persisted_messages(self) -> list[tuple[int, bytes]]:
        """(to, encoded message) that may go out only when this Ready is durable."""
    @property
    def committed(self) -> list[tuple[int, int, int, bytes]]:
        """(index, term, kind, data), durable on a quorum and here, to be applied.

        Kinds: `NORMAL`, `CONF_CHANGE`, `CONF_CHANGE_V2`.
        """
    @property
    def read_states(self) -> list[tuple[int, bytes]]:
        """(index, context) of `Group.read_index`: a read may be served once the state is applied up to index."""
    @property
    def snapshot(self) -> Snapshot | None:
        """State to install in place of everything before it. `Group.advance` then counts it as applied."""
    @property
    def must_sync(self) -> bool:
        """False: nothing here needs an fsync (at most the commit index moved)."""
    @property
    def leader(self) -> int:
        """The node that leads, as far as known; 0: none."""
    @property
    def term(self) -> int: ...
    @property
    def role(self) -> _Role: ...

@final
class Advanced:
    """What became possible because a Ready is durable (frozen)."""

    @property
    def commit(self) -> int | None:
        """The commit index if it moved. It need not be persisted by itself; a restart learns it again."""
    @property
    def committed(self) -> list[tuple[int, int, int, bytes]]:
        """As `Ready.committed`."""
    @property
    def messages(self) -> list[tuple[int, bytes]]:
        """(to, encoded message) that may go out at once."""

@final
class Progress:
    """What the leader knows about one replica (frozen)."""

    @property
    def match(self) -> int:
        """The last index known to be durable there."""
    @property
    def next(self) -> int:
        """The index of the next entry to send."""
    @property
    def state(self) -> Literal["probe", "replicate", "snapshot"]: ...
    @property
    def recent_active(self) -> bool:
        """Heard of since the last check-quorum round."""
    @property
    def paused(self) -> bool:
        """Nothing is sent for now: a probe or a snapshot is on its way, or the window is full."""
    @property
    def pending_snapshot(self) -> int:
        """The index of the snapshot on its way; 0: none."""
    @property
    def inflight(self) -> int:
        """Append messages sent and not acknowledged."""
    @property
    def commit(self) -> int:
        """The commit index last reported by it."""
    @property
    def learner(self) -> bool: ...

@final
class Status:
    """The status of a group, for metrics and debugging (frozen)."""

    @property
    def node_id(self) -> int: ...
    @property
    def term(self) -> int: ...
    @property
    def vote(self) -> int: ...
    @property
    def role(self) -> _Role: ...
    @property
    def leader(self) -> int: ...
    @property
    def transferee(self) -> int:
        """Where leadership is being moved to; 0: nowhere."""
    @property
    def commit(self) -> int: ...
    @property
    def applied(self) -> int: ...
    @property
    def persisted(self) -> int: ...
    @property
    def first_index(self) -> int: ...
    @property
    def last_index(self) -> int: ...
    @property
    def pending_conf_change(self) -> bool:
        """A membership change may be in the log and not applied yet."""
    @property
    def uncommitted_bytes(self) -> int: ...
    @property
    def pending_reads(self) -> int: ...
    @property
    def election_timeout_ticks(self) -> int: ...
    @property
    def election_elapsed_ticks(self) -> int: ...
    @property
    def conf_state(self) -> ConfState: ...
    @property
    def progress(self) -> dict[int, Progress]:
        """Per node, itself included; empty unless this replica leads."""

@final
class Group:
    """One replica of one Raft group. Never blocks, never calls back, never panics into Python."""

    def __new__(
        cls,
        *,
        node_id: int,
        election_ticks: int,
        heartbeat_ticks: int,
        voters: Sequence[int] | None = None,
        learners: Sequence[int] = (),
        conf_state: bytes | None = None,
        hard_state: tuple[int, int, int] = (0, 0, 0),
        snapshot_index: int = 0,
        snapshot_term: int = 0,
        applied: int = 0,
        entries: Sequence[bytes] = (),
        max_size_per_message: int = 1 << 20,
        max_inflight: int = 256,
        max_uncommitted_bytes: int = 64 << 20,
        max_committed_bytes_per_ready: int = 8 << 20,
        max_message_bytes: int = 64 << 20,
        pre_vote: bool = True,
        check_quorum: bool = True,
        eager_commit: bool = True,
        election_timeout_ticks: int | None = None,
    ) -> Group:
        """Start a replica, new or from what was persisted.

        Membership comes as `voters` and `learners` (a new group: give every replica the same), or as `conf_state`
        (encoded; a restart: the one active at `applied`). Without any, the replica waits to be added, and starts
        from a snapshot: the membership a group began with is not in its log, so it takes no entries before.

        So that there always is a snapshot to ask for, begin a new group after an index, on all its replicas alike:
        `snapshot_index=1, snapshot_term=1, applied=1, hard_state=(1, 0, 1)`. A log that begins at 0 and was never
        compacted cannot take in new replicas (they refuse its entries).

        Args:
            node_id: This replica, >= 1.
            election_ticks: Ticks without a leader after which an election may start; > heartbeat_ticks. Each wait is
                drawn from [election_ticks, 2 * election_ticks), unless `election_timeout_ticks` fixes it.
            heartbeat_ticks: Ticks between heartbeats of a leader.
            voters: Node ids of the voters.
            learners: Node ids of the replicas without a vote.
            conf_state: Encoded `ConfState`; excludes `voters` and `learners`.
            hard_state: (term, vote, commit) as last handed out by `Ready`. A commit behind `applied` is lifted to it:
                commit need not be synced.
            snapshot_index: The index before the first entry held (last compaction or installed snapshot).
            snapshot_term: Its term.
            applied: The index up to which the state machine's durable state goes; >= snapshot_index.
            entries: The log after `snapshot_index`, without gap, encoded as `Ready.entries` gave them.
            max_size_per_message: Bytes of entries in one append message (at least one entry is always sent).
            max_inflight: Append messages to a replica without an answer.
            max_uncommitted_bytes: Bytes of proposals not committed yet, above which `propose` refuses. A batch that
                finds nothing in flight is always taken. >= max_size_per_message.
            max_committed_bytes_per_ready: Bytes of committed entries in one Ready or Advanced; the rest follows.
            max_message_bytes: Larger messages are refused by `step`.
            pre_vote: Ask before raising the term, so that a replica that was cut off does not disturb.
            check_quorum: A leader that does not hear a quorum for an election timeout steps down.
            eager_commit: A leader sends every follower a message as soon as the log is committed further. Without it
                they learn it from the next message that is sent anyway; call `tell_commit` if that would take too long.
            election_timeout_ticks: See `set_election_timeout`.

        Raises:
            StorageError: The persisted parts contradict each other.
            StepError: `conf_state` or an entry does not decode.
            ValueError: A setting is out of range.
        """

    # -- time and elections -------------------------------------------------------------------------------------
    def tick(self) -> bool:
        """Advance the logical clock by one tick. True: `has_ready` has probably become true."""
    def hear_leader(self) -> bool:
        """Reset the election timer as a leader heartbeat would; False if this replica has no leader.

        The replica then takes part in no election for `election_ticks`, except for a leadership transfer.
        """
    def campaign(self) -> None:
        """Start an election now. A sole voter wins it at once, whatever `pre_vote` says.

        Raises `ProposalDropped` (`not_ready`) while a snapshot is being installed, or a sole voter's log is not
        persisted yet; (`not_member`) when this replica has no vote.
        """
    def set_election_timeout(self, ticks: int | None) -> None:
        """Fix the election timeout, in [election_ticks, 2 * election_ticks); None restores randomized timeouts."""
    def transfer_leader(self, to: int) -> None:
        """Begin to hand leadership to voter `to`.

        Proposals are dropped until it is over, or an election timeout passed.
        Raises `ProposalDropped`: `not_leader`; `not_member` when `to` is no voter.
        """

    # -- work in ------------------------------------------------------------------------------------------------
    def propose(self, batch: Sequence[bytes]) -> int:
        """Append a batch to the leader's log and return the index of its first entry; the others follow without gap.

        They are in `term`. When the entry committed at such an index carries another term, the proposal was lost.
        An empty batch appends nothing. Raises `ProposalDropped`; then nothing was appended.
        """
    def step(self, messages: Sequence[bytes]) -> list[str | None]:
        """Process messages from peers, in order. For each: None, or the reason why it was rejected.

        No input raises or harms the group. A message is rejected if it does not decode, is not addressed to this
        replica, is not one that a peer may send, or violates Raft's rules in the current state.
        """
    def tell_commit(self, index: int) -> bool:
        """On the leader: make the next `ready` inform every follower that the log is committed up to `index`.

        Returns False, and does nothing, if earlier messages already informed all of them or this replica does not lead.
        A follower that is sent a read index is informed automatically.
        """
    def read_index(self, context: bytes) -> None:
        """Ask for a linearizable read; the answer comes as a `Ready.read_states` item with the same context.

        Part of a general binding of Raft; the server batches its own ReadIndex across all groups (ADR 0029).

        The context must be unique among the pending reads (at most 1 KiB). A request may get lost with a message
        or a leader: ask again after a while. Works on a follower too (one message to the leader).
        Raises `ProposalDropped`: `no_leader`; `not_ready` (the leader has not committed in its term yet);
        `too_much_in_flight`.
        """

    # -- work out -----------------------------------------------------------------------------------------------
    def has_ready(self) -> bool:
        """True when `ready` has work to return. False while a Ready is outstanding (until `advance`)."""
    def ready(self) -> Ready:
        """Take the outstanding work. Raises `RaftError` while the last Ready is not advanced."""
    def advance(self) -> Advanced:
        """Report that the last Ready is durable and its snapshot, if any, installed. Raises `RaftError` without one."""
    def applied_to(self, index: int) -> None:
        """Report that entries up to index are applied. Raises `StorageError` if they were never handed out."""

    # -- membership ---------------------------------------------------------------------------------------------
    def propose_conf_change(
        self,
        changes: Sequence[tuple[Literal["add_voter", "add_learner", "remove"], int]],
        *,
        transition: Literal["auto", "implicit", "explicit"] = "auto",
        context: bytes = b"",
    ) -> int:
        """Append a membership change to the leader's log and return its index.

        `auto`: one change is made directly, several through joint consensus, left automatically. `implicit`: joint,
        left automatically. `explicit`: joint, left by another call with no changes. "add_voter" of a learner promotes,
        "add_learner" of a voter demotes.

        Raises `ProposalDropped`: as `propose`; `conf_change_pending` while another one may not be applied;
        `conf_change_invalid` when the group could not make it (no voter left, already joint, not joint).
        """
    def apply_conf_change(self, kind: int, data: bytes) -> bytes:
        """Apply a committed membership change.

        Returns the encoded `ConfState`, to be persisted with the applied index.
        A leader that is no voter any more becomes a follower. Raises `StepError` when the data does not decode or the
        group cannot make the change; then nothing changed (every replica decides alike: skip the entry).
        """
    def conf_state(self) -> ConfState:
        """The active membership."""

    # -- snapshots and compaction -------------------------------------------------------------------------------
    def snapshot_requests(self) -> list[tuple[int, int]]:
        """(node, lowest useful index) of the replicas that wait for a snapshot; the call empties the list.

        A node asks again with its next heartbeat answer until `provide_snapshot`: remember what is being made.
        """
    def provide_snapshot(self, index: int, term: int, conf_state: bytes, data: bytes) -> None:
        """Give the snapshot to send: `index` applied here and not below the log's start, with the membership at it.

        `data` travels in the message (put a manifest in it, and stream the bulk beside Raft). It serves every node
        that asks, until the log is compacted past it or `discard_snapshot`. Raises `StorageError`, `StepError`.
        """
    def discard_snapshot(self) -> None:
        """Forget the snapshot that was provided (its files are about to go away)."""
    def report_snapshot(self, to: int, ok: bool) -> None:
        """Report the outcome of sending a snapshot; until then nothing else is sent to that node."""
    def report_unreachable(self, to: int) -> None:
        """Report that the last message was not delivered: the node goes back to the probe state."""
    def compact(self, index: int) -> tuple[int, int]:
        """Forget the entries up to index (applied, and no more needed on disk). Returns the log's start: (index, term).

        Persist the pair as `snapshot_index`, `snapshot_term`. An index before the start changes nothing.
        Raises `StorageError` when the index is not applied.
        """
    def term_at(self, index: int) -> int:
        """The term of an entry. Raises `StorageError` outside [first_index - 1, last_index]."""

    # -- status -------------------------------------------------------------------------------------------------
    def status(self) -> Status:
        """The full status; costs a few microseconds."""
    @property
    def node_id(self) -> int: ...
    @property
    def term(self) -> int: ...
    @property
    def role(self) -> _Role: ...
    @property
    def leader(self) -> int:
        """The node that leads, as far as known; 0: none."""
    @property
    def commit(self) -> int: ...
    @property
    def applied(self) -> int: ...
    @property
    def first_index(self) -> int:
        """The index of the first entry held (that of the last compaction, plus one)."""
    @property
    def last_index(self) -> int: ...
    @property
    def ready_pending(self) -> bool:
        """A Ready is out and not advanced."""
    @property
    def uncommitted_bytes(self) -> int:
        """Bytes of proposals of this leader that are not handed out as committed (counted while > 0 proposals fly)."""
    @property
    def entries_in_memory(self) -> int: ...
    @property
    def bytes_in_memory(self) -> int:
        """Roughly what the log costs in memory, for back-pressure and compaction."""

@final
class AttributeReader:
    """Reads selected attributes of stored entities (in the format of `themis_server.storage.values`).

    A value is the result of `decode` on its JSON; of duplicate names the last counts. Only the top level of a document
    is examined, and other attributes are not validated: the document must be valid.
    """

    def __new__(
        cls,
        names: Sequence[str],
        decode: Callable[[bytes], Any] | None,
        otherwise: Callable[[bytes], Sequence[Any]],
        overrides: Sequence[tuple[int, Callable[[bytes], Any]]] = ...,
    ) -> AttributeReader:
        """Create a reader.

        Args:
            names: The attributes, each once.
            decode: Decodes JSON. Called only for nested, escaped, unusual or invalid values. With None, values are
                returned as raw JSON, and as `null` if absent.
            otherwise: The fallback: returns the values, in the order of `names`, of a stored entity that has an unknown
                format or escaped names, or is damaged. Its exceptions propagate to the caller.
            overrides: (attribute position, function) pairs that replace `decode`.
        """
    def row(self, stored: bytes) -> tuple[Any, ...]:
        """Read one entity: a value for each name, None where there is none."""
    def scan(
        self, tests: Sequence[tuple[int, Callable[[Any], Any]]] = (), among: Sequence[tuple[int, Container[Any]]] = ()
    ) -> AttributeScan:
        """Start a scan over many entities.

        Args:
            tests: (attribute number, predicate). Entities that fail a predicate may be dropped, and most are if the
                attribute has few distinct values.
            among: (attribute number, container). Almost all entities whose value is not in the container are dropped.
        """

@final
class AttributeScan:
    """Reads attributes of many entities, caching recurring values. One thread at a time."""

    def columns(self, stored: Iterable[bytes]) -> tuple[list[Any], ...]:
        """Read a batch of entities: one list of values per name, in the order of the entities."""

@final
class DocumentWriter:
    """Writes stored entities as the JSON of documents, with `_key`, `_id` and `_rev` before what was stored.

    A key is the uuid of an entity, or anything that ends with it. Raises `ValueError` for a non-object document.
    """

    def __new__(cls, collection: str, opened: Callable[[bytes], tuple[int, str, int]]) -> DocumentWriter:
        """Create a writer.

        Args:
            collection: The collection name, the prefix of `_id`.
            opened: The fallback for an unknown stored format: returns the entity's version, its name and the offset of
                its JSON. Its exceptions propagate to the caller.
        """
    def one(self, key: bytes, stored: bytes) -> bytes:
        """Write one entity."""
    def joined(self, keys: Sequence[bytes], stored: Sequence[bytes]) -> bytes:
        """Write some entities, with commas between them."""

@final
class EntryWriter:
    """Computes the index entries that a write changes, for values that are not nested, escaped or very large."""

    def __new__(
        cls, reader: AttributeReader, indexes: Sequence[tuple[bytes, Sequence[int], bool, bool]]
    ) -> EntryWriter:
        """Create a writer; each index is (key prefix, attribute numbers, whether it is sparse, and legacy)."""
    def write(self, uuid: bytes, before: bytes | None, after: bytes | None, pending: dict[bytes, bytes | None]) -> bool:
        """Add the deleted (None) and inserted (empty) index keys to `pending`, given an entity's stored forms.

        Returns False, having added nothing, if a stored form or a value is not supported.
        """

@final
class Measure:
    """Compares vectors with a query vector in full precision: by `cosine`, `product` or `distance`."""

    def __new__(cls, metric: str, to: list[float]) -> Measure:
        """Prepare; raises `ValueError` if `to` has anything but ints and floats."""
    def of(self, vector: list[Any]) -> float | None:
        """Score a vector; None if it is not a vector of that dimension. The cosine of a zero vector is NaN."""
    def of_json(self, text: bytes) -> float | None:
        """Like `of`, for valid JSON."""

@final
class Ranking:
    """Incremental top-k over approximate scores: returns vector numbers page by page, the greatest scores first.

    Scores that may be in the wrong order share a page, and a page is unordered. A page is an array of 32-bit unsigned
    integers in native byte order.
    """

    def __new__(cls, first: int) -> Ranking:
        """Create an empty ranking; the first page has about `first` items, and each further one twice as many."""
    def add(self, scores: npt.NDArray[np.float64], doubt: float) -> None:
        """Add scores, numbered from 0. `doubt` is the error bound: closer scores may be in the wrong order."""
    def page(self) -> bytes:
        """Remove the next page; empty at the end. An infinite error bound returns everything, even NaN scores."""
    def nulls(self) -> bytes:
        """Remove the vectors whose scores are NaN, unless the error bound is infinite."""

@final
class PreFilter:
    """The pre-filter of a vector search: excludes vectors by the attribute values of their entities."""

    def __new__(
        cls,
        count: int,
        tests: Sequence[tuple[npt.NDArray[np.uint16], bytes]],
        untested: Iterable[int],
        live: npt.NDArray[np.uint8] | None,
    ) -> PreFilter:
        """Create a pre-filter.

        Args:
            count: The number of vectors.
            tests: For each predicate, the dictionary code of each vector's value, and one byte per code, 0 if it fails.
                A code beyond those bytes passes.
            untested: Positions of vectors that pass regardless of the predicates.
            live: 0 for each vector that never passes; None if there is none.
        """
    def part(self, tried: int) -> float:
        """Estimate the selectivity from a sample of about `tried` vectors."""

@final
class Matrix:
    """Quantized vectors of one dimension: a number is scale * (high + low / 65536). The arrays are not copied.

    A search reads the high parts of all candidates, and the low parts only of those that may be the nearest.
    """

    def __new__(
        cls,
        lengths: npt.NDArray[np.float32],
        scales: npt.NDArray[np.float32],
        lows: npt.NDArray[np.int16],
        highs: npt.NDArray[np.int8],
    ) -> Matrix:
        """Wrap the fields of records from `encode`."""
    @staticmethod
    def encode(texts: Sequence[bytes], dimension: int) -> bytes:
        """Quantize valid JSON; return for each text a packed record of its norm, scale, low parts and high parts.

        The norm is NaN where there is no vector of that dimension, and infinite for an array of arrays or a vector that
        is too long or short to be quantized.
        """
    def rank(
        self,
        ranking: Ranking,
        measure: Measure,
        spans: Sequence[tuple[int, int]] | None = None,
        prefilter: PreFilter | None = None,
        *,
        first: int = 0,
        count_max: int = ...,
    ) -> int | None:
        """Score vectors and add them to a ranking, the nearest with the greatest score; return how many.

        Args:
            ranking: Receives the scores.
            measure: The query vector and the metric.
            spans: The position ranges to score; None for all.
            prefilter: The pre-filter.
            first: The offset added to a position to give the vector's number.
            count_max: If more vectors qualify, none is added and None is returned.
        """

@final
class KeySet:
    """A set of AQL values under AQL's equality. It holds their normalized keys, not the values."""

    def __len__(self) -> int: ...
    def add(self, value: Any, /) -> bool:
        """Add a value unless the set is frozen. Return whether it was absent."""

    def freeze(self) -> None:
        """Stop growing."""

    def clear(self) -> None:
        """Become a new set, and free the memory."""

@final
class RunBuilder:
    """Packs rows, which are lists or tuples, and sorts them stably in AQL's order.

    A run is a list of segments. A segment has packed rows, and the objects that its last row refers to: those that are
    large, shared with others, or of another type than JSON's, bytes and tuples.
    """

    def __new__(cls, descending: Sequence[bool]) -> RunBuilder:
        """Rows begin with one sort column for each direction."""

    def fill(self, rows: Iterator[Any], run_bytes: int) -> bool:
        """Take rows until they end, or the run has this size. Return whether it has."""

    def finish(self, segment_bytes: int, limit: int) -> list[tuple[bytes, tuple[Any, ...]]]:
        """Return the first `limit` rows of the run, and begin the next."""

@final
class Merge:
    """Merges runs stably, holding one segment of each. The `next_` methods return None at the end."""

    def __new__(cls, runs: list[Iterable[tuple[bytes, tuple[Any, ...]]]]) -> Merge: ...
    def next_row(self) -> Any:
        """Return the next row."""

    def next_group(
        self, key_columns: int, piece_bytes: int, combine: Callable[[list[Any], list[Any]], None] | None
    ) -> list[Any] | None:
        """Return the next row, a list, with the following rows of the same key added to it.

        After the keys, integers are summed, lists concatenated and None is skipped. A new piece begins after
        `piece_bytes`, and at a row that refers to objects. `combine` adds it to the first; without that, it is
        returned by the next call.
        """

    def next_segment(self, segment_bytes: int) -> tuple[bytes, tuple[Any, ...]] | None:
        """Return the next rows without unpacking them."""

    def count_keys(self) -> int:
        """Skip all rows, and return the number of their distinct keys."""

@final
class Decimals:
    """Makes the numbers of `themis_server.storage.exact_json`, and adds them exactly."""

    def __new__(cls, exact: type[float], long: type[float], otherwise: Callable[[str], float]) -> Decimals:
        """Instances of the classes get the attribute `text`: `long` if their double rounds it, otherwise `exact`."""
    def parse(self, text: str, /) -> float:
        """Return a float if it is printed as this fraction, else an instance; `otherwise` parses unusual texts."""
    def sum(self, numbers: Iterable[Any], /) -> int | float | None:
        """Return the exact sum; None if a value is no number, or if it or the sum is unusually large, small or long."""

class DecimalOperator:
    """An exact `+`, `-` or `*`."""

    def __new__(cls, decimals: Decimals, symbol: str, otherwise: Callable[[Any, Any, Any], Any]) -> DecimalOperator: ...
    def apply(self, run: Any, left: Any, right: Any, /) -> Any:
        """Return the result; where `Decimals.sum` would give up, that of `otherwise` for the same arguments."""

def may_have_long_decimal(json: bytes, /) -> bool:
    """Return False only if JSON has no fraction that its double rounds."""

class LevenshteinAutomaton:
    """Accepts the terms within some edits of a word. Swapping two adjacent characters is one edit."""

    def __new__(cls, word: str, edits: int, is_prefix: bool) -> LevenshteinAutomaton:
        """With `is_prefix`, any characters may follow. Raises `ValueError` for more than two edits."""
    def count(self, terms: list[str], /) -> int:
        """Return how many of some terms it accepts."""

class TermDictionary:
    """A finite state transducer that maps terms to their ordinals in sorted order."""

    def __new__(cls, stored: bytes | memoryview) -> TermDictionary:
        """Use a result of `build` or `merge` without copying it. Raises `ValueError` if it is none."""
    def __len__(self) -> int: ...
    @staticmethod
    def build(terms: list[str]) -> tuple[bytes, bytes]:
        """Return the dictionary of distinct terms, and the ordinal of each in four bytes."""
    @staticmethod
    def merge(parts: list[tuple[TermDictionary, bytes]]) -> tuple[bytes, list[bytes]]:
        """Return the dictionary of the terms whose byte is not 0 in some part, and the new ordinals of each part.

        A term that is left out gets the ordinal of the next one.
        """
    def find(self, term: str, /) -> int | None:
        """Return the ordinal of a term."""
    def prefix_range(self, prefix: str, /) -> tuple[int, int]:
        """Return the first ordinal of the terms with a prefix, and their end."""
    def accepted(self, automaton: LevenshteinAutomaton, /) -> bytes:
        """Return the ascending ordinals of the terms that an automaton accepts, in four bytes each."""

def is_ordinary_document(text: bytes, depth_max: int) -> bool:
    """Whether a text is certainly a JSON object without reserved attributes, huge numbers or deeper nesting.

    False also for some unusual valid documents, such as those with escaped surrogate pairs.
    """

def read_samples(text: bytes, count_max: int) -> tuple[list[bytes], list[int], list[tuple[str, list[Any]]]] | None:
    """Parse valid JSON of time series with one point each: their tags as JSON, their times, and each field's values.

    None if there are no series or more than `count_max`, their fields differ, or a value is not simple.
    """

def time_key(value: Any, /) -> Any:
    """Return the string by which a time compares (see `themis_server.storage.time_keys`); any other value itself."""

def is_time(value: object, /) -> bool:
    """Whether a value is a string that compares as a time."""

def time_text(milliseconds: int, /) -> str | None:
    """Format milliseconds since 1970 as `2014-05-07T14:19:09.522Z`; None outside the years 0 to 9999."""

def describe_message(data: bytes) -> str:
    """One readable line for a message. Raises `StepError` when it does not decode."""

def describe_entry(data: bytes) -> str:
    """One readable line for an encoded entry. Raises `StepError` when it does not decode."""

def entry_index_term(data: bytes) -> tuple[int, int]:
    """(index, term) of an encoded entry. Raises `StepError` when it does not decode."""

def message_snapshot(data: bytes) -> Snapshot | None:
    """The snapshot that a message brings; None if it brings none. Raises `StepError` when it does not decode."""
