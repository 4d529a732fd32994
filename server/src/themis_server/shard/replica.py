"""One replica of a shard on this node: proposals go to its Raft group, reads come from its committed state."""

from __future__ import annotations

import asyncio
import copy
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Sequence
from functools import partial
from typing import Final, NamedTuple, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, key_reused, lock_timeout, outcome_unknown, oversized
from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.layouts import IndexLayout
from themis_server.shard.block_versions import BlockVersions
from themis_server.shard.consistency.barriers import Failures, wait_for_barriers
from themis_server.shard.consistency.leadership import is_confirmed, leader_claim
from themis_server.shard.consistency.read_guard import (
    Level,
    ReadGrant,
    ReadRequirement,
    ReadStart,
    Verdict,
    View,
    blocking_intents,
    check_read,
    lag_between,
    role_of,
    stamp_of,
)
from themis_server.shard.errors import Reason, Rejected, damaged, still_applying
from themis_server.shard.proposals.bulk_turns import BULK_BYTES, WRITE_BYTES
from themis_server.shard.proposals.lock_queue import LockQueue
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.shard.proposals.read_only_vote import ReadOnlyVoter
from themis_server.shard.protocol.wire import ENTITY_KEY_BYTES, ReferenceReport, SchemaReport
from themis_server.statemachine.commands.command import (
    DropCollection,
    KeyReused,
    Locked,
    Mutate,
    MutateResult,
    Oversized,
    Postponed,
    Prepare,
    PreparePiece,
    Resolve,
    Result,
    StaleSchema,
    Status,
    StepResult,
    StepStatus,
    TransactionCommand,
    TransactionResult,
    WrongShard,
    encode_command,
)
from themis_server.statemachine.commands.moves import Fenced, Phase
from themis_server.statemachine.commands.pools import PoolFull
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.contents.collection_stats import CollectionStats
from themis_server.statemachine.history.unrecorded import WriteCommand
from themis_server.statemachine.moves.move_rows import points_within
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.state.machine import load_state
from themis_server.statemachine.transactions.intent_rows import as_staged
from themis_server.storage import keys, ownership
from themis_server.storage.engine import BatchReader, require_short_scan
from themis_server.storage.errors import CorruptionError
from themis_server.storage.ownership import OwnedRows, RowFilter, ShardOwnership
from themis_server.storage.writes import REPLACED_BYTES_MAX

T = TypeVar("T")
_Propose = Callable[[], Awaitable[Result | None]]

_COLLECTION_BYTES: Final = 4

BARRIER_WAIT_S: Final = 0.25
"""How long a read that another replica could also serve waits for a read barrier here."""
INTENT_WAIT_S: Final = 5.0
"""How long a read waits for write intents: enough for an election in a transaction's home shard, and its recovery."""
_LARGE_INTENT_WAIT_S: Final = 0.5
"""The same for a large one. It is below the dispatcher's first timeout, which asks again while the request has time."""
_CUTOVER_WAIT_S: Final = 0.4
"""Together with a wait for locks it is below the dispatcher's first timeout, so a caller gets a definite answer."""


def barrier_timeout_s(level: Level, timeout_s: float | None) -> float | None:
    """Return how long a read waits for its barrier, in seconds; None uses the node's time limit."""
    return timeout_s if level == Level.STRONG else min(timeout_s or BARRIER_WAIT_S, BARRIER_WAIT_S)


class ValidationReports(NamedTuple):
    """The violations in the ranges that a shard has owned since an epoch."""

    epoch: int
    schemas: dict[int, SchemaReport]
    """By collection (see `shard.background.schema_validation`)."""
    references: dict[tuple[int, int], ReferenceReport]
    """By collection and revision (see `gateway.transactions.foreign_keys.validation`)."""
    scanned: dict[int, dict[int, int]]
    """How many documents the unreported scans have passed: by collection, and that revision or 0 for the schema."""


def owned_rows(storage: BatchReader, shards: Iterable[tuple[int, ShardOwnership]]) -> BatchReader:
    """Return a reader that hides the rows which some shards store but do not own."""
    rows = RowFilter(shards)
    return OwnedRows(storage, rows, points_within) if rows else storage


class Replica:
    """The local replica of one shard (or of the metadata). Event loop only.

    A replica that is its group's only voter serves strong reads at once: it has applied every acknowledged write.
    """

    def __init__(
        self,
        shard_id: str,
        group: int,
        engine: BatchReader,
        pending: PendingRequests,
        view: View,
        clock: Clock,
        raft_id: int,
    ) -> None:
        self.shard_id = shard_id
        self.group = group
        self.storage = engine
        """All stored rows, including those of a range that the shard is importing or has given away."""
        self.view = view
        self.applied = pending.applied
        self.barrier = pending.barrier
        self.appended_bytes = Counter[int]()
        """By collection: the bytes of the points that were appended through this replica (see `point_sizes`)."""
        self.rewrites = Counter[int]()
        """By collection: how often this replica has compacted or expired points."""
        self.block_versions = BlockVersions()
        self.on_lag: Callable[[float], None] = lambda _: None
        """Called with the lag, in seconds, of each bounded or eventual read that it serves while not the leader."""
        self._pending = pending
        self.now_s = clock.monotonic_s
        self.raft_id = raft_id
        self._pinned: ShardOwnership | None = None
        self.unsettled: Sequence[Intent] = ()
        """In a view: the large intents that are committed in it."""
        self._lock_queue = LockQueue(shard_id, view, pending.applied, clock)
        self._voter = ReadOnlyVoter(group, engine, view)
        self._prefixes: dict[int, bytes] = {}
        self._reports = ValidationReports(0, {}, {}, {})
        self._before_collection = keys.entity_prefix(group, 0)[:-_COLLECTION_BYTES]

    # Writing

    async def mutate(self, command: Mutate, encoded: bytes = b"") -> MutateResult | KeyReused:
        """Propose writes and return their outcomes, in order. `encoded` is the command, if it is at hand.

        Raises:
            ThemisServerError: stale_epoch, if a key belongs to another shard; schema_changed, if the documents must be
                validated again; lock_timeout; quota_exceeded; disk_full; `oversized`. Nothing was written then.
        """
        encoded = encoded or encode_command(command)
        if not command.is_single and (cost_bytes := len(encoded) + WRITE_BYTES * len(command.writes)) >= BULK_BYTES:
            await self._pending.bulk_turns.admit(cost_bytes)
        result = await self._propose_write(command, encoded)
        if not isinstance(result, MutateResult):
            result = await self._settle(command, partial(self._propose_write, command, encoded), result)
        if command.points and isinstance(result, MutateResult) and result.outcomes[-1].status == Status.APPENDED:
            for row in () if result.replayed else command.points:
                self.appended_bytes[row.collection] += len(row.row)
        if isinstance(result, MutateResult | KeyReused):
            return result
        raise self._write_error(result)

    async def transact(self, command: TransactionCommand, encoded: bytes = b"") -> StepResult:
        """Propose a transaction command; raises as `mutate` does, and idempotency_key_reused."""
        if isinstance(command, Prepare) and not command.needs_locks and (vote := await self._vote_read_only(command)):
            return vote
        encoded = encoded or encode_command(command)
        result: Result | None
        if isinstance(command, WriteCommand):
            must_queue = isinstance(command, Prepare) and self._lock_queue.must_queue(command)
            result = Locked() if must_queue else await self._propose_write(command, encoded)
            if not isinstance(result, StepResult):
                result = await self._settle(command, partial(self._propose_write, command, encoded), result)
        else:
            result = await self.propose(encoded)
        if isinstance(result, StepResult):
            if isinstance(command, PreparePiece) and (room := self._pending.room) is not None:
                room.note_staged(self.group, self.view, command.transaction, len(encoded))
            return result
        raise key_reused() if isinstance(result, KeyReused) else self._write_error(result)

    def _propose_write(self, command: WriteCommand, encoded: bytes) -> Awaitable[Result | None]:
        pending = self._pending
        if pending.room is None or not pending.room.is_tight or not self.view.is_leader:
            return pending.propose(self.group, encoded)
        return pending.room.propose(
            self.group,
            self.view,
            command,
            lambda write: self._read_intact(partial(self.storage.get, self.key_prefix(write.collection) + write.uuid)),
            lambda admitted: pending.propose(self.group, encoded if admitted is command else encode_command(admitted)),
        )

    async def _settle(self, command: WriteCommand, propose: _Propose, result: Result | None) -> Result | None:
        """Propose a command again for as long as a full entry, a cutover or a lock holds it back."""

        async def past_delays(result: Result | None) -> Result | None:
            while isinstance(result, Postponed | Fenced):
                result = await (self._after_cutover(propose, result) if isinstance(result, Fenced) else propose())
            return result

        async def again() -> Result | None:
            return await past_delays(await propose())

        if isinstance(result := await past_delays(result), Locked):
            assert not isinstance(command, Resolve)
            return await self._lock_queue.propose_when_free(command, again, result.holders)
        return result

    async def _vote_read_only(self, command: Prepare) -> StepResult | None:
        """Validate ranges by a read; None leaves any conflict, move or failover to the proposal of the command."""
        assert command.write_set.reads is not None
        need = ReadRequirement(collections=(), ranges_since=command.write_set.reads.ranges_since)
        try:
            digests, served = await self.read(partial(self._voter.digests, command), need)
        except Rejected:
            return None
        return None if digests is None else StepResult(StepStatus.PREPARED, served.version, digests=digests)

    def _write_error(self, result: Result | None) -> ThemisServerError:
        if isinstance(result, WrongShard):
            return ThemisServerError(
                ErrorCode.STALE_EPOCH,
                f"a key has not belonged to {self.shard_id} since epoch {result.epoch}; nothing was written",
                epoch=result.epoch,
                retry_after_s=1,
            )
        if isinstance(result, PoolFull):
            return ThemisServerError(
                ErrorCode.QUOTA_EXCEEDED,
                f"the namespace has {result.records:,} idempotency keys in {self.shard_id}, and the limit is "
                f"{result.records_max:,}; nothing was written. Retry when the next one expires in "
                f"{result.wait_ms // 1000 + 1:,} s, or ask an operator to raise idempotency.records_max",
                quota="idempotency_keys",
                usage=result.records,
                limit=result.records_max,
            )
        if isinstance(result, Oversized):
            return oversized(self.shard_id, REPLACED_BYTES_MAX)
        assert isinstance(result, StaleSchema)
        return ThemisServerError(
            ErrorCode.SCHEMA_CHANGED,
            f"the schema in {self.shard_id} or the document changed after validation; nothing was written",
            revision=result.revision,
            retry_after_s=0,
        )

    async def drop_collection(self, collection: int) -> None:
        """Permanently remove a collection's entities from this shard."""
        await self.propose(encode_command(DropCollection(collection)))

    async def propose(self, command: bytes) -> Result:
        """Propose an encoded command, which must be one for a group of this kind; return its result."""
        result = await self._pending.propose(self.group, command)
        if isinstance(result, Fenced):
            return await self._after_cutover(partial(self._pending.propose, self.group, command), result)
        assert result is not None
        return result

    async def _after_cutover(self, propose: _Propose, fenced: Fenced) -> Result:
        """Propose a command again once the move that held it back has gone on; raises `Rejected` if that takes long."""
        until_s = self.now_s() + _CUTOVER_WAIT_S
        while (left_s := until_s - self.now_s()) > 0:
            if not await self.await_phase_change(fenced.phase, left_s):
                break
            result = await propose()
            assert result is not None
            if not isinstance(result, Fenced):
                return result
            fenced = result
        detail = f"keys of {self.shard_id} are being handed over between shards; nothing was written, so retry"
        raise Rejected(Reason.BUSY, detail, self.view.leader, retry_after_s=1)

    async def await_phase_change(self, phase: Phase, timeout_s: float) -> bool:
        """Wait until the shard's move has left a phase; False after a timeout."""
        return await self.applied.watch(lambda: self.view.move_phase != phase, timeout_s)

    async def change(self, command: bytes) -> TransactionResult:
        """Propose an encoded command of the metadata."""
        result = await self._pending.propose(self.group, command)
        assert isinstance(result, TransactionResult)
        return result

    # Reads with a consistency guarantee

    async def read(
        self, read_storage: Callable[[], T], need: ReadRequirement, timeout_s: float | None = None
    ) -> tuple[T, ReadGrant]:
        """Call `read_storage` so that its result satisfies `need`.

        Args:
            read_storage: reads storage; called again after a read barrier, which discards its first result.
            need: the required consistency.
            timeout_s: how long a strong read may wait for its barrier; None uses the node's time limit.

        Raises:
            ThemisServerError: `Rejected` if another replica, or this one later, may serve the read.
        """
        done = self.read_now(read_storage, need)
        if done is not None:
            return done
        barrier = self.begin_barrier(need)
        if need.level == Level.STRONG and timeout_s is None:
            await barrier
        else:
            await wait_for_barriers([barrier], barrier_timeout_s(need.level, timeout_s))
        return self.read_after(barrier, read_storage, need)

    async def read_following(self, read_storage: Callable[[], T], need: ReadRequirement) -> tuple[T, ReadGrant]:
        """Like `read`, for a strong read on a replica that does not lead; `Rejected` if it lags or is cut off."""
        barrier = self.begin_barrier(need, must_lead=False, timeout_s=BARRIER_WAIT_S)
        await barrier
        return self.read_after(barrier, read_storage, need)

    def read_now(self, read_storage: Callable[[], T], need: ReadRequirement) -> tuple[T, ReadGrant] | None:
        """Like `read`, without waiting; None if the read needs a barrier."""
        before = self.begin_read(need)
        if before is None:
            return None
        value = self._read_intact(read_storage)
        served = self.end_read(need, before)
        return None if served is None else (value, served)

    def read_for_voter(
        self, read_storage: Callable[[], T], need: ReadRequirement, voter: int, term: int
    ) -> tuple[T, ReadGrant] | None:
        """Like `read_now`, for a node whose replica was in `term` after the read began: the two may be a quorum."""
        claim, group = leader_claim(self.view), self.group
        if claim is not None and is_confirmed(group, claim, {voter: {group: term}, self.raft_id: {group: claim.term}}):
            return self._read_current(read_storage, need)
        return self.read_now(read_storage, need)

    def _read_current(self, read_storage: Callable[[], T], need: ReadRequirement) -> tuple[T, ReadGrant] | None:
        before = self.capture_start(confirmed=True)
        if before.intents and blocking_intents(before.intents, need):
            return None
        value = self._read_intact(read_storage)
        served = self.end_read(need, before)
        return None if served is None else (value, served)

    def _read_intact(self, read_storage: Callable[[], T]) -> T:
        try:
            return read_storage()
        except CorruptionError as error:
            error.__traceback__ = error.__cause__ = error.__context__ = None  # their frames hold iterators open
            raise damaged(self.shard_id) from None

    def begin_read(self, need: ReadRequirement) -> ReadStart | None:
        """Capture the state that `end_read` needs after storage is read; None if a barrier is needed first."""
        if need.level == Level.STRONG and not self.view.leads_alone:
            return None  # a barrier is certain, so read only after it
        return self.capture_start()

    def end_read(self, need: ReadRequirement, before: ReadStart) -> ReadGrant | None:
        """Validate a read after storage was read; None if it needs a barrier. Raises `Rejected`."""
        verdict = self.check_read(need, before)
        if need.level != Level.STRONG:
            self.keep_fresh()
        if isinstance(verdict, ReadGrant):
            return verdict
        if verdict is Verdict.NEEDS_BARRIER:
            return None
        raise self._rejection(verdict, need, before)

    def keep_fresh(self) -> None:
        """Have periodic barriers run for a while, because a read relied on the replica's freshness."""
        if not self.is_current:
            self._pending.refresher.on_read()

    def begin_barrier(
        self, need: ReadRequirement, *, must_lead: bool = True, timeout_s: float | None = None
    ) -> asyncio.Future[None]:
        """Start the barrier for a read for which `read_now` returned None; continue with `read_after`.

        Args:
            need: the required consistency.
            must_lead: whether only the leader serves strong reads. A follower can too, but must ask the leader.
            timeout_s: for the barrier, but not for write intents, which any other replica would await as well.

        Raises:
            Rejected: the read is strong and another replica leads.
        """
        if must_lead and need.level == Level.STRONG and not self.view.is_leader:
            raise Rejected(
                Reason.NOT_LEADER,
                f"this replica of {self.shard_id} is not the leader",
                self.view.leader,
                retry_after_s=1,
            )
        # A session can be ahead of the view: another read may have seen an entry that is still being applied.
        if not self.view.intents or not self.is_current or self.view.version < need.version:
            if need.level != Level.STRONG:
                self.barrier.require_round()
            return self.barrier.join_then((self.group,), partial(self._await_intents, need), timeout_s)
        barrier: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._await_intents(need, barrier, {})  # the replica is fresh
        return barrier

    def _await_intents(self, need: ReadRequirement, barrier: asyncio.Future[None], failures: Failures) -> None:
        """Complete a barrier once the intents that block the read right now are resolved."""
        if failures:
            _fail(barrier, failures[self.group])
            return
        view = self.view
        blocking = {intent.version for intent in blocking_intents(view.intents, need)} if view.intents else None
        if not blocking:
            barrier.set_result(None)
            return

        def finish(resolved: asyncio.Future[bool]) -> None:
            if barrier.done():
                return
            if resolved.result():
                barrier.set_result(None)
            else:
                _fail(barrier, still_applying() if is_large else lock_timeout(self.shard_id))

        def is_free() -> bool:
            left = [one for one in view.intents if one.version in blocking]
            return not (left and blocking_intents(left, need) if is_large else left)

        is_large = any([one.is_large and one.version in blocking for one in view.intents])
        resolved = self.applied.watch(is_free, _LARGE_INTENT_WAIT_S if is_large else INTENT_WAIT_S)
        resolved.add_done_callback(finish)
        barrier.add_done_callback(lambda _: resolved.cancel())

    def read_after(
        self, barrier: asyncio.Future[None], read_storage: Callable[[], T], need: ReadRequirement
    ) -> tuple[T, ReadGrant]:
        """Read after a barrier has completed or was cancelled by a timeout; raises as `read` does."""
        if barrier.cancelled():
            if need.level == Level.STRONG:
                raise outcome_unknown(f"the leader of {self.shard_id} could not confirm its leadership in time")
            raise self._barrier_failure(need)
        error = barrier.exception()
        if error is not None:
            raise self._barrier_failure(need) if isinstance(error, Rejected) and need.level != Level.STRONG else error
        before = self.capture_start(confirmed=True)
        value = self._read_intact(read_storage)
        verdict = self.check_read(need, before)
        if isinstance(verdict, ReadGrant):
            return value, verdict
        raise self._rejection(verdict, need, before)

    async def read_barrier(self, timeout_s: float | None = None) -> None:
        """Wait until the state includes every write that was acknowledged before this call.

        Raises:
            ThemisServerError: the read barrier failed.
            TimeoutError: it did not complete within `timeout_s`.
        """
        if not self.is_current:
            async with asyncio.timeout(timeout_s):
                if failures := await self.barrier.join((self.group,)):
                    raise failures[self.group]

    def capture_start(self, *, confirmed: bool = False) -> ReadStart:
        """Capture the replica's state before storage is read."""
        view = self.view
        has_unapplied_commits = view.has_unapplied_commits  # first: if there are none, what follows covers all commits
        return ReadStart(
            view.version,
            view.fresh_at_s,
            view.installs,
            confirmed,
            view.ownership,
            view.intents,  # last: it then covers the version and the freshness above
            has_unapplied_commits,
        )

    def check_read(self, need: ReadRequirement, before: ReadStart) -> ReadGrant | Verdict:
        """Decide, after storage was read, whether the result may be served."""
        verdict = check_read(self.raft_id, self.view, need, before, self.now_s())
        is_replica_read = need.level != Level.STRONG and not self.view.is_leader
        if is_replica_read and isinstance(verdict, ReadGrant) and verdict.lag_ms is not None:
            self.on_lag(verdict.lag_ms / 1000)
        if need.is_stamped and isinstance(verdict, ReadGrant):
            stamp = stamp_of(self.group, self.view, need, before)
            return ReadGrant(verdict.role, verdict.lag_ms, verdict.version, (stamp,))
        return verdict

    def _barrier_failure(self, need: ReadRequirement) -> ThemisServerError:
        before = self.capture_start()
        return self._rejection(Verdict.UNSEEN if before.version < need.version else Verdict.TOO_OLD, need, before)

    def _rejection(self, verdict: Verdict, need: ReadRequirement, before: ReadStart) -> ThemisServerError:
        leader = self.view.leader
        if verdict is Verdict.UNSEEN and self.view.is_leader and before.confirmed:
            # Any version that a client has seen was committed, and the barrier shows that this leader has them all.
            return ThemisServerError(
                ErrorCode.SESSION_NOT_REACHED,
                f"{self.shard_id} has never had version {need.version} of the session token; start a new session",
            )
        if verdict is Verdict.UNSEEN:
            return Rejected(
                Reason.UNSEEN,
                f"no reachable replica of {self.shard_id} has reached version {need.version} of the session",
                leader,
                retry_after_s=1,
            )
        if verdict is Verdict.MOVED:
            epoch = self.view.ownership.epoch
            detail = f"keys are moving to or from {self.shard_id}, whose ranges are those of epoch {epoch}; retry"
            return Rejected(Reason.STALE_EPOCH, detail, leader, epoch=epoch, retry_after_s=1)
        if verdict is Verdict.TOO_OLD:
            lag_ms = lag_between(before.fresh_at_s, self.now_s())
            known: dict[str, object] = {} if lag_ms is None else {"lag_ms": lag_ms}
            return Rejected(
                Reason.TOO_OLD,
                f"no reachable replica of {self.shard_id} can confirm a lag of at most {need.max_lag_ms} ms",
                leader,
                retry_after_s=1,
                **known,
            )
        return Rejected(Reason.NOT_HOSTED, f"this replica of {self.shard_id} currently has no state", leader)

    @property
    def is_current(self) -> bool:
        """Whether it can serve strong reads without a barrier right now."""
        return self.view.leads_alone and not self.view.has_unapplied_commits

    @property
    def role(self) -> str:
        """The role of the replica: leader, follower or learner."""
        return role_of(self.raft_id, self.view)

    # Raw reads, without a consistency guarantee

    @property
    def ownership(self) -> ShardOwnership:
        """The hash ranges that the shard owns in the state that is read."""
        return self._pinned or self.view.ownership

    @property
    def version(self) -> int:
        """A version up to which the state that is read has every write."""
        return load_state(self.storage, self.group).last_version if self._pinned else self.view.version

    @property
    def engine(self) -> BatchReader:
        """The state, without the rows that the shard does not own."""
        owned = self._pinned or self.view.ownership
        return owned_rows(self.storage, [(self.group, owned)]) if owned.has_foreign_rows else self.storage

    @property
    def reports(self) -> ValidationReports:
        """The results of this node's validation scans. Those of a collection start over when rows of it move."""
        old, owned = self._reports, self.ownership
        if old.epoch != owned.epoch:
            self._reports = ValidationReports(
                owned.epoch,
                {number: one for number, one in old.schemas.items() if owned.is_unmoved(number, old.epoch)},
                {key: one for key, one in old.references.items() if owned.is_unmoved(one.collection, old.epoch)},
                {},
            )
        return self._reports

    def reading_from(self, engine: BatchReader) -> Replica:
        """Return this replica with its raw reads directed to a view of its state."""
        other = copy.copy(self)
        other.storage, other._pinned = engine, ownership.load(engine, self.group)
        return other

    def get(self, collection: int, uuid: bytes) -> bytes | None:
        """Return the stored form of an entity (see storage.values), or None."""
        if (self.view.intents or self.unsettled) and self._staging(b""):
            return self.multi_get(collection.to_bytes(_COLLECTION_BYTES) + uuid)[0]
        return self.engine.get((self._prefixes.get(collection) or self.key_prefix(collection)) + uuid)

    def multi_get(self, entity_keys: bytes, staged_by: bytes = b"") -> list[bytes | None]:
        """Return the stored forms of many entities, each given by 4 bytes of collection and 16 of uuid.

        They include the staged writes of the large transaction `staged_by`, and of those that are committed.
        """
        before, starts = self._before_collection, range(0, len(entity_keys), ENTITY_KEY_BYTES)
        staged = []
        for intent in self._staging(staged_by) if self.view.intents or self.unsettled else ():
            # First, because the rows are deleted once they are all in place.
            if written := {number.to_bytes(4) for number in intent.collections if not self.is_dropped(number)}:
                prefix, _ = keys.intent_rows_range(self.group, intent.version)
                wanted = [at for at in starts if entity_keys[at : at + _COLLECTION_BYTES] in written]
                rows = self.engine.multi_get([prefix + entity_keys[at : at + ENTITY_KEY_BYTES] for at in wanted])
                staged.append(dict(zip(wanted, rows, strict=True)))
        found = self.engine.multi_get([before + entity_keys[at : at + ENTITY_KEY_BYTES] for at in starts])
        for by_start in staged:
            found = list(as_staged(map(by_start.get, starts), found))
        return found

    def _staging(self, staged_by: bytes) -> Sequence[Intent]:
        """Return the intents whose rows a read by key shows. No two write the same entity."""
        if self._pinned is not None:
            return self.unsettled
        return [one for one in self.view.intents if one.is_applying or (one.is_large and one.transaction == staged_by)]

    def key_prefix(self, collection: int) -> bytes:
        """Return the key prefix of a collection's entities in this shard.

        Collection ids are never reused, so it never changes.
        """
        prefix = self._prefixes.get(collection)
        if prefix is None:
            prefix = self._prefixes[collection] = keys.entity_prefix(self.group, collection)
        return prefix

    def is_dropped(self, collection: int) -> bool:
        """Whether the collection was dropped from this shard."""
        return self.engine.get(keys.dropped(self.group, collection)) is not None

    def stats(self, collection: int) -> CollectionStats:
        """Return a collection's statistics in this shard: entity count, size, and version of the last write."""
        return collection_stats.decode(self.engine.get(keys.count(self.group, collection)))

    def indexes(self, collection: int) -> IndexLayout:
        """Return which indexes a collection has in this shard, and how far they are built."""
        return layouts.decode(self.engine.get(keys.indexes(self.group, collection)))

    def schema(self, collection: int) -> int:
        """Return the schema revision that a collection's documents must be validated against; 0 if it has none."""
        return int.from_bytes(self.engine.get(keys.schema(self.group, collection)) or b"")

    def is_registered(self, collection: int) -> bool:
        """Whether the shard has the catalog name of a collection."""
        return self.engine.get(keys.collection(self.group, collection)) is not None

    def page(
        self, collection: int, after: bytes | None, limit: int, bytes_max: int
    ) -> tuple[list[tuple[bytes, bytes]], bool]:
        """Return pairs of (uuid, stored form) in uuid order, beginning after `after`, and whether there may be more.

        At most `limit` pairs, and no further one once they have `bytes_max` bytes. Raises `TooManyTombstones`.
        """
        start, end = keys.entity_range(self.group, collection)
        prefix = len(start)
        if after is not None:
            start = start + after + b"\x00"
        require_short_scan(self.storage, start, end)
        pairs = []
        size = 0
        for key, stored in self.engine.scan(start, end, limit):
            pairs.append((key[prefix:], stored))
            size += len(stored)
            if size >= bytes_max:
                return pairs, True
        return pairs, len(pairs) == limit


def _fail(barrier: asyncio.Future[None], error: ThemisServerError) -> None:
    barrier.set_exception(error)
    barrier.exception()  # its request may have ended, and asyncio logs an exception that was never retrieved
