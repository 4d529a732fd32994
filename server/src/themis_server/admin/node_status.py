"""The admin methods that each node serves for its peers: status, leadership transfer and metrics.

The payloads are MessagePack; fields may be added, with defaults.

    node.status     the state of its replicas, its free disk space and its uptime
    node.transfer   transfer the leadership of a group; responds once the new leader is elected
    node.metrics    its dashboard metrics, as JSON
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Sequence
from typing import Final, Literal, Protocol, TypeVar

import msgspec

from themis_server.admin.health.finding import Finding
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.maintenance.constraint_recovery import ConstraintReport
from themis_server.metadata.stores.high_water_mark import HighWaterMark
from themis_server.peer.identity import Identity
from themis_server.polling import poll, stop_at
from themis_server.replication.outcome import NotLeader
from themis_server.replication.views import GroupStatus

STATUS: Final = "node.status"
TRANSFER: Final = "node.transfer"
METRICS: Final = "node.metrics"

TRANSFER_WAIT_S: Final = 5.0
"""How long to wait for the new leader; Raft itself aborts the transfer after an election timeout."""
STANDBY_LAG_MAX_S: Final = 10.0
"""A standby that lags more needs an operator's attention."""
_POLL_S: Final = 0.01

T = TypeVar("T")
Handler = Callable[[Identity, bytes], Awaitable[bytes]]


class StatusRequest(msgspec.Struct, frozen=True):
    """A status request for the given `groups`, or for all if None."""

    groups: tuple[int, ...] | None = None


class MetadataSeen(msgspec.Struct, frozen=True):
    """The high-water mark of an external metadata store, as seen by a node; the defaults with the embedded store.

    Args:
        revision: The highest store revision seen.
        last_change: The revision of the last change made by a node of this cluster.
        catalog: A digest of the cached catalog (`local_cache.fingerprint`).
        marker: The revision of the node's marker.
        catalog_revision: That of the last change in the cached catalog.
    """

    revision: int = 0
    last_change: int = 0
    catalog: str = ""
    marker: int = 0
    catalog_revision: int = 0

    @property
    def mark(self) -> HighWaterMark:
        """The revisions that the store must have reached."""
        return HighWaterMark(self.revision, self.last_change, self.marker)


class StandbyLag(msgspec.Struct, frozen=True):
    """How far a standby node is behind the primary site."""

    seconds: float | None
    """It has every write that was acknowledged this long ago; None if it lacks some data, or cannot tell."""
    current: tuple[int, ...] = ()
    """Unused, but release 0.8 requires the member."""


class NodeStatus(msgspec.Struct, frozen=True):
    """The status that a node reports about itself.

    Args:
        node_id: The node.
        epoch: The epoch of its topology.
        uptime_s: Its uptime in seconds.
        disk_free_bytes: Free bytes on its data disk.
        groups: Its replicas of the requested groups.
        metadata_seen: Its high-water mark of an external metadata store.
        constraints: The state of the constraints, if it has survived a recovery from quorum loss.
        standby: Its lag, if it is a standby node.
        refusal: Why it serves no requests, if it waits for the standby's confirmation.
        findings: What it has found about itself.
        backup_failure: That of the last scheduled backup, as far as this node knows.
    """

    node_id: str
    epoch: int
    uptime_s: float
    disk_free_bytes: int
    groups: tuple[GroupStatus, ...] = ()
    metadata_seen: MetadataSeen = MetadataSeen()
    constraints: ConstraintReport = ConstraintReport()
    standby: StandbyLag | None = None
    refusal: str = ""
    findings: tuple[Finding, ...] = ()
    backup_failure: Finding | None = None

    def by_group(self) -> dict[int, GroupStatus]:
        """Return the replicas by their groups."""
        return {status.group: status for status in self.groups}


class TransferRequest(msgspec.Struct, frozen=True):
    """A request to transfer a group's leadership to the most up-to-date voter among `candidates` (Raft ids)."""

    group: int
    candidates: tuple[int, ...]


class TransferReply(msgspec.Struct, frozen=True):
    """The outcome of a leadership transfer.

    moved: `leader` now leads, in `term`. not_leader: the called node is not the leader; `leader` is its hint (0 if
    unknown). refused: nothing changed; `detail` gives the reason.
    """

    outcome: Literal["moved", "not_leader", "refused"]
    leader: int = 0
    term: int = 0
    detail: str = ""


class View(Protocol):
    """The locally cached state of a group (see `replication.views.GroupView`)."""

    leader: int
    term: int
    is_leader: bool


_encode = msgspec.msgpack.Encoder().encode
_status_request = msgspec.msgpack.Decoder(StatusRequest)
_status = msgspec.msgpack.Decoder(NodeStatus)
_transfer_request = msgspec.msgpack.Decoder(TransferRequest)
_transfer_reply = msgspec.msgpack.Decoder(TransferReply)


def encode_status_request(groups: Sequence[int] | None) -> bytes:
    """Encode a status request for some groups, or for all."""
    return _encode(StatusRequest(None if groups is None else tuple(groups)))


def decode_status(payload: bytes) -> NodeStatus:
    """Decode a status response; raises `msgspec.MsgspecError`."""
    return _status.decode(payload)


def encode_transfer_request(request: TransferRequest) -> bytes:
    """Encode a transfer request."""
    return _encode(request)


def decode_transfer_reply(payload: bytes) -> TransferReply:
    """Decode a transfer response; raises `msgspec.MsgspecError`."""
    return _transfer_reply.decode(payload)


class StatusService:
    """Serves this node's admin methods. Main loop only."""

    def __init__(
        self,
        node_id: str,
        raft_id: int,
        *,
        epoch: Callable[[], int],
        groups: Callable[[], Awaitable[Sequence[GroupStatus]]],
        view: Callable[[int], View | None],
        transfer: Callable[[int, int], Awaitable[None]],
        disk_free_bytes: Callable[[], int],
        clock: Clock,
        metadata_seen: Callable[[], MetadataSeen] = MetadataSeen,
    ) -> None:
        """Initialize the service.

        Args:
            node_id: This node.
            raft_id: Its Raft id.
            epoch: Returns the epoch of its topology.
            groups: Fetches the status of all groups from the Raft driver.
            view: Returns the cached state of a group; None if it has no replica here.
            transfer: Starts a leadership transfer (group, target Raft id). Any exception means that none has started.
            disk_free_bytes: Returns the free bytes on the data disk.
            clock: Measures the uptime, from now.
            metadata_seen: Returns the high-water mark of an external metadata store.
        """
        self._node_id = node_id
        self._raft_id = raft_id
        self._epoch = epoch
        self._groups = groups
        self._view = view
        self._transfer = transfer
        self._disk_free_bytes = disk_free_bytes
        self._clock = clock
        self._metadata_seen = metadata_seen
        self._started_s = clock.monotonic_s()
        self.constraints: Callable[[], ConstraintReport] = ConstraintReport
        """Set once the gateway exists."""
        self.standby: Callable[[], StandbyLag | None] = lambda: None
        self.refusal: Callable[[], ThemisServerError | None] = lambda: None
        self.findings: Callable[[], Iterable[Finding]] = tuple
        self.backup_failure: Callable[[], Finding | None] = lambda: None

    def handlers(self, metrics: Callable[[], Awaitable[bytes]]) -> dict[str, Handler]:
        """Return the peer methods; `metrics` returns the dashboard metrics as JSON."""

        async def status(_: Identity, payload: bytes) -> bytes:
            return _encode(await self.status(_decoded(_status_request, payload).groups))

        async def transfer(_: Identity, payload: bytes) -> bytes:
            return _encode(await self.transfer(_decoded(_transfer_request, payload)))

        async def dashboard_metrics(_: Identity, __: bytes) -> bytes:
            return await metrics()

        return {STATUS: status, TRANSFER: transfer, METRICS: dashboard_metrics}

    async def status(self, groups: Sequence[int] | None = None) -> NodeStatus:
        """Return the status of this node and of `groups` (None for all of its replicas)."""
        replicas: Sequence[GroupStatus] = () if groups is not None and not groups else await self._groups()
        return NodeStatus(
            node_id=self._node_id,
            epoch=self._epoch(),
            uptime_s=round(self._clock.monotonic_s() - self._started_s, 3),
            disk_free_bytes=self._disk_free_bytes(),
            groups=tuple(replica for replica in replicas if groups is None or replica.group in groups),
            metadata_seen=self._metadata_seen(),
            constraints=self.constraints(),
            standby=self.standby(),
            refusal="" if (refusal := self.refusal()) is None else refusal.detail,
            findings=tuple(self.findings()),
            backup_failure=self.backup_failure(),
        )

    async def transfer(self, request: TransferRequest) -> TransferReply:
        """Transfer the leadership of a group that this node leads, and wait for the new leader."""
        view = self._view(request.group)
        if view is None or not view.is_leader:
            return TransferReply("not_leader", leader=0 if view is None else view.leader)
        if request.candidates == (self._raft_id,):
            return TransferReply("moved", leader=self._raft_id, term=view.term)
        to = await self._most_up_to_date(request)
        if to is None:
            return TransferReply("refused", detail="none of the candidate replicas is a voter")
        deadline_s = self._clock.monotonic_s() + TRANSFER_WAIT_S
        try:
            await self._transfer(request.group, to)
        except NotLeader as error:
            return TransferReply("not_leader", leader=error.leader)
        except Exception as error:  # no transfer has started; report the reason instead of failing the call
            return TransferReply("refused", detail=f"the transfer could not be started: {error}")
        return await self._wait_for_leader(view, to, deadline_s)

    async def _most_up_to_date(self, request: TransferRequest) -> int | None:
        status = next((group for group in await self._groups() if group.group == request.group), None)
        if status is None:
            return None
        eligible = [raft_id for raft_id in request.candidates if raft_id in status.voters and raft_id != self._raft_id]
        return max(eligible, key=lambda raft_id: (status.match.get(raft_id, 0), raft_id), default=None)

    async def _wait_for_leader(self, view: View, to: int, deadline_s: float) -> TransferReply:
        # The group is briefly leaderless during a transfer, so only a timeout can detect a failure.
        if not await poll(lambda: view.leader == to, _POLL_S, stop_at(deadline_s, self._clock.monotonic_s)):
            return TransferReply("refused", detail=f"the other replica did not take over within {TRANSFER_WAIT_S:g} s")
        return TransferReply("moved", leader=to, term=view.term)


def _decoded(decoder: msgspec.msgpack.Decoder[T], payload: bytes) -> T:
    try:
        return decoder.decode(payload)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"cannot decode the request: {error}") from None
