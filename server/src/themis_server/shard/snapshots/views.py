"""This node's part of the snapshots of all shards: it holds writes, captures storage views, and serves their reads.

`gateway.snapshots.rounds` drives the steps, and explains why the views of all nodes form one consistent state.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Final, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, data_damaged, snapshot_lost
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.read_guard import ROLES, ReadGrant, ReadRequirement
from themis_server.shard.errors import Reason, Rejected, still_applying
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.shard.protocol.snapshot_wire import (
    ApplyIntents,
    Capture,
    CapturedShard,
    DiscardPoints,
    EndRound,
    FindCommitted,
    Hold,
    OpenIntent,
    Pin,
    ReadCatalogNames,
    ReadEvents,
    ReadPoints,
    Release,
    Renew,
    SnapshotResult,
    SnapshotStep,
)
from themis_server.shard.reads.long_scans import ViewReader
from themis_server.shard.reads.scatter import owned_pages
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.shard.snapshots import intents as snapshot_intents
from themis_server.shard.snapshots.restore_points import Moment, PointRounds
from themis_server.statemachine.contents import events
from themis_server.statemachine.state.machine import load_state
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage import keys, ownership
from themis_server.storage.engine import Reader, ReadView
from themis_server.storage.errors import CorruptionError, ViewLost
from themis_server.storage.overlaid_pages import OverlaidPages
from themis_server.storage.pages import PagedReader
from themis_server.storage.view_pages import ViewPages

T = TypeVar("T")

VIEWS_MAX: Final = 64
"""Open snapshots per node. Each pins the memtables and files of its moment."""
PINS_MAX: Final = 256
"""Read-only transactions. Beyond this the user with the most loses the idlest, so abandoned ones block nobody."""
VIEW_IDLE_S: Final = 60.0
"""A view that is neither read nor renewed for this long is discarded: the node that opened it is gone."""
_ORIGIN_S: Final = 5.0
"""How long after its last hold a node still counts as taking snapshots."""
_EVENTS_MAX: Final = 2000
_STRONG: Final = ReadRequirement(collections=())
"""It must not wait for write intents: the hold keeps them from being resolved."""


@dataclass
class _OpenView:
    storage: ReadView
    replicas: dict[int, Replica]
    """By group; they read from the view."""
    versions: Mapping[int, int]
    captured: Moment
    expiry: asyncio.TimerHandle
    ids: set[bytes]
    """Of all the snapshots that share the storage."""
    resolved: dict[int, OverlaidPages] = field(default_factory=dict)
    """The groups that have committed intents."""


class SnapshotViews:
    """The storage views that this node keeps for snapshots, by snapshot id. Event loop only."""

    def __init__(
        self,
        replicas: Replicas,
        take_view: Callable[[Sequence[tuple[bytes, bytes]]], ReadView],
        hold: WriteHold,
        clock: Clock,
    ) -> None:
        self._replicas = replicas
        self.take_view = take_view
        self.hold = hold
        self.point_rounds = PointRounds(hold, clock)
        self.idle_s = VIEW_IDLE_S
        self._terms: dict[bytes, dict[int, int]] = {}
        """For each holder, the term in which this node led each group when the hold began."""
        self._unheld = b""
        """The latest snapshot that holds nothing."""
        self._origins: dict[str, float] = {}
        self._views: dict[bytes, _OpenView] = {}
        self._pins: dict[bytes, str] = {}
        """The user of each."""

    @property
    def count(self) -> int:
        """How many views are open."""
        return len(self._views)

    async def execute(self, snapshot: bytes, step: SnapshotStep) -> SnapshotResult:
        """Run a step of a snapshot.

        Raises:
            ThemisServerError: `Rejected` if the round must be repeated; too_many_requests; snapshot_lost.
        """
        match step:
            case Hold():
                return self._hold(snapshot, step)
            case Capture():
                return await self._capture(snapshot)
            case FindCommitted():
                with _reading():
                    return SnapshotResult(intents=snapshot_intents.committed(self._use(snapshot).storage, step.intents))
            case ApplyIntents():
                return self._apply_intents(self._use(snapshot), step.intents)
            case ReadEvents():
                return self._events(snapshot, step)
            case Renew():
                self._use(snapshot)
            case Pin():
                self._pin(self._use(snapshot), step.id, step.user)
            case Release():
                self._release(snapshot)
            case EndRound():
                view = self._views.get(snapshot)
                self._release(snapshot)
                versions, captured = ({}, None) if view is None else (view.versions, view.captured)
                return self.point_rounds.end(step, versions, captured)
            case ReadPoints() | ReadCatalogNames() | DiscardPoints():
                return await self.point_rounds.serve(self._leader(step.group), step)
        return SnapshotResult()

    # Capturing

    def _hold(self, snapshot: bytes, step: Hold) -> SnapshotResult:
        if not step.is_for_worker and len(self._views) - len(self._pins) + len(self.hold.holders) >= VIEWS_MAX:
            raise ThemisServerError(
                ErrorCode.TOO_MANY_REQUESTS,
                f"a node already has {VIEWS_MAX} open snapshots, which is the limit; finish or close their cursors",
                limit=VIEWS_MAX,
                retry_after_s=1,
            )
        self._terms = {holder: terms for holder, terms in self._terms.items() if self._is_holding(holder)}
        self._terms[snapshot] = {group: self._leader(group).view.term for group in step.groups}
        if step.limit_ms == 0:
            self._unheld = snapshot
            return SnapshotResult()
        if step.limit_ms is not None:
            self.point_rounds.limit(snapshot, step.limit_ms / 1000)
            self.hold.acquire(snapshot)
            return SnapshotResult()
        self.hold.acquire(snapshot)
        now_s = asyncio.get_running_loop().time()
        self._origins = {origin: at_s for origin, at_s in self._origins.items() if now_s - at_s < _ORIGIN_S}
        self._origins[step.origin] = now_s
        return SnapshotResult(origins=len(self._origins))

    async def _capture(self, snapshot: bytes) -> SnapshotResult:
        try:
            terms = self._held_terms(snapshot)
            replicas = [self._leader(group) for group in terms]
            await self._apply_committed(replicas)
            self._held_terms(snapshot)
            before = [replica.capture_start(confirmed=True) for replica in replicas]
            floors = snapshot_intents.intent_floors(replicas)
            storage = self.take_view(())
        finally:
            self._terms.pop(snapshot, None)
            self.point_rounds.release(snapshot)
        try:
            with _reading():
                shards = tuple([_describe(storage, replica, terms[replica.group]) for replica in replicas])
                intents = snapshot_intents.find_open(
                    storage, {one.group: floors[one.group] for one in shards if floors[one.group] <= one.version}
                )
            for replica, start in zip(replicas, before, strict=True):
                if not isinstance(replica.check_read(_STRONG, start), ReadGrant):
                    raise Rejected(Reason.BUSY, f"the state or the key ranges of {replica.shard_id} are being replaced")
        except BaseException:
            storage.release()
            raise
        reader, now = ViewReader(storage, storage), self.point_rounds.now()
        self._views[snapshot] = _OpenView(
            storage,
            {replica.group: replica.reading_from(reader) for replica in replicas},
            {shard.group: shard.version for shard in shards},
            now,
            self._expire_later(snapshot),
            {snapshot},
        )
        return SnapshotResult(shards=shards, intents=intents, clock=self.point_rounds.reading(now))

    def _apply_intents(self, view: _OpenView, intents: Sequence[OpenIntent]) -> SnapshotResult:
        with _reading():
            large = snapshot_intents.large(view.storage, intents)
            small = [one for one in intents if one not in large]
            for group, state in snapshot_intents.resolved(view.storage, small).items():
                view.replicas[group] = view.replicas[group].reading_from(ViewReader(state, view.storage))
                view.resolved[group] = OverlaidPages(ViewPages(view.storage), state.pending)
        sealed = {place: intent for place, intent in large.items() if intent.is_sealed}
        for place, intent in sealed.items():
            replica = view.replicas[place.group]
            replica.unsettled = (*replica.unsettled, intent)
        return SnapshotResult(unsettled=tuple({number for one in sealed.values() for number in one.collections}))

    def _pin(self, view: _OpenView, pin: bytes, user: str) -> None:
        view.ids.add(pin)
        self._pins[pin] = user
        self._views[pin] = replace(view, expiry=self._expire_later(pin))
        if len(self._pins) > PINS_MAX:
            held = Counter(self._pins.values())
            self._release(min(self._pins, key=lambda one: (-held[self._pins[one]], self._views[one].expiry.when())))

    def _is_holding(self, snapshot: bytes) -> bool:
        return snapshot in self.hold.holders or (snapshot == self._unheld and snapshot in self._terms)

    def _held_terms(self, snapshot: bytes) -> dict[int, int]:
        if not self._is_holding(snapshot):
            raise Rejected(Reason.BUSY, f"the nodes did not all respond within {self.hold.max_s:g} s")
        return self._terms[snapshot]

    def _leader(self, group: int) -> Replica:
        replica = self._replicas.by_group.get(group)
        if replica is None or not replica.view.is_leader:
            raise _leader_changed()
        return replica

    async def _apply_committed(self, replicas: Sequence[Replica]) -> None:
        """Wait until the state has every write that a client can have seen so far.

        A follower or a learner may apply and serve a write before its leader does.
        """
        barriers = [
            replica.begin_barrier(_STRONG)
            for replica in replicas
            if not replica.view.leads_alone or replica.view.members.learners
        ]
        await wait_for_barriers(barriers, self.hold.max_s)
        if any(barrier.cancelled() or barrier.exception() for barrier in barriers):
            raise Rejected(Reason.NOT_LEADER, "a leader could not confirm its leadership in time")

    # Reading

    def read(
        self, snapshot: bytes, group: int, read: Callable[[Replica], T], scanned: Collection[int] = ()
    ) -> tuple[T, ReadGrant]:
        """Read a shard as it is in a snapshot, the `scanned` collections not only by key; raises snapshot_lost."""
        view = self._use(snapshot)
        if group not in view.replicas:
            raise snapshot_lost(f"it does not have group {group} on this node")
        for intent in (replica := view.replicas[group]).unsettled:
            if not intent.collections.isdisjoint(scanned):
                if any([one.version == intent.version for one in replica.view.intents]):
                    raise still_applying()  # another snapshot would fare no better yet
                raise snapshot_lost("it was taken while a large transaction was applied to the collection")
        with _reading():
            return read(replica), ReadGrant(ROLES[0], 0, view.versions[group])

    def pages(self, snapshot: bytes, group: int) -> PagedReader:
        """Return the rows that a shard owns in a snapshot, within a `read` of it."""
        view = self._views[snapshot]
        pages = view.resolved.get(group) or ViewPages(view.storage)
        return owned_pages(pages, [(group, view.replicas[group].ownership)])

    def _events(self, snapshot: bytes, step: ReadEvents) -> SnapshotResult:
        def read(replica: Replica) -> list[tuple[int, bytes]]:
            return events.scan(replica.engine, step.group, step.after + 1, VERSION_MAX + 1, _EVENTS_MAX)

        return SnapshotResult(events=tuple(self.read(snapshot, step.group, read)[0]))

    def _use(self, snapshot: bytes) -> _OpenView:
        view = self._views.get(snapshot)
        if view is None:
            raise snapshot_lost(f"a node that kept part of it restarted, or heard nothing of it for {self.idle_s:g} s")
        view.expiry.cancel()
        view.expiry = self._expire_later(snapshot)
        return view

    def _expire_later(self, snapshot: bytes) -> asyncio.TimerHandle:
        return asyncio.get_running_loop().call_later(self.idle_s, self._release, snapshot)

    def _release(self, snapshot: bytes) -> None:
        self.point_rounds.release(snapshot)
        if (view := self._views.pop(snapshot, None)) is not None:
            view.expiry.cancel()
            self._pins.pop(snapshot, None)
            view.ids.discard(snapshot)
            if not view.ids:
                view.storage.release()


def _describe(storage: Reader, replica: Replica, term: int) -> CapturedShard:
    """Describe a shard in a view, provided that it has no entry of a later leader, which may not have held."""
    state = load_state(storage, replica.group)
    if state.applied_term > term:
        raise _leader_changed()
    horizon = int.from_bytes(storage.get(keys.horizon(replica.group)) or b"")
    return CapturedShard(replica.group, state.last_version, horizon, ownership.load(storage, replica.group).epoch)


def _leader_changed() -> Rejected:
    return Rejected(Reason.NOT_LEADER, "the leader of a shard changed")


@contextmanager
def _reading() -> Iterator[None]:
    try:
        yield
    except ViewLost as error:
        raise snapshot_lost("a node that kept part of it closed or reopened its storage") from error
    except CorruptionError:
        raise data_damaged() from None
