"""The receiving side of the snapshot protocol: admits transfers and stages their content. Does no network I/O.

At most one transfer per group is admitted, and a bounded number in total; a later state supersedes an earlier one.
Abandoned transfers are removed after a timeout, and all of them at startup (`recover`).
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from themis_server.clock import Clock
from themis_server.observability.log import get_logger
from themis_server.replication.ports import DONATED
from themis_server.replication.snapshot.announcement import announces
from themis_server.replication.snapshot.builder import CorruptSnapshot
from themis_server.replication.snapshot.manifest import (
    FORMAT_MAX,
    Begin,
    Chunk,
    End,
    MalformedMessage,
    Manifest,
    RejectReason,
    Response,
    decode_manifest,
    decode_request,
    encode,
    kind_of,
)
from themis_server.replication.snapshot.staging import PendingSnapshot, Staging
from themis_server.storage.engine import Engine
from themis_server.storage.errors import DiskFull, EngineError
from themis_server.worker.bulk.tasks import BulkTasks, WorkerLost

_log = get_logger(__name__).limited()

Deliver = Callable[[int, int, bytes, PendingSnapshot], None]
"""Takes group, sender's Raft id, Raft message and content."""


@dataclass(slots=True)
class _Incoming:
    sender: int
    staging: Staging
    heard_s: float


class Receiver:
    """The incoming snapshots of this node. Not thread-safe."""

    def __init__(
        self,
        engine: Engine,
        clock: Clock,
        deliver: Deliver,
        *,
        incoming_max: int,
        idle_s: float = 60.0,
        wanted: Callable[[int], bool] = lambda group: True,
        room: Callable[[], bool] = lambda: True,
        bulk: BulkTasks | None = None,
    ) -> None:
        """Create the receiver.

        Args:
            engine: the state engine, beside which content is staged.
            clock: measures how long a sender has been silent.
            deliver: receives each complete snapshot, which must then be installed or discarded.
            incoming_max: how many snapshots can be received at once.
            idle_s: a transfer that is idle for this long is removed.
            wanted: whether this node has a replica of a group.
            room: whether the disk has space for more.
            bulk: builds the files of large snapshots.
        """
        self._engine = engine
        self._clock = clock
        self._deliver = deliver
        self._incoming_max = incoming_max
        self._idle_s = idle_s
        self._wanted = wanted
        self._room = room
        self._bulk = bulk
        self._incoming: dict[int, _Incoming] = {}
        self._attempts = 0
        self.mismatched = 0
        """How many snapshots were dropped because their Raft message described other content."""
        self._delivered: dict[int, End] = {}
        """The last accepted `End` of each group, so that a retry after a lost response succeeds too."""

    def handle(self, verb: str, sender: int, payload: bytes) -> bytes:
        """Handle `begin`, `chunk` or `end` from the node with Raft id `sender`; raises `MalformedMessage`."""
        request = decode_request(verb, payload)
        if isinstance(request, Begin):
            return encode(self._begin(sender, decode_manifest(request.manifest)))
        for incoming in self._incoming.values():
            if incoming.staging.manifest.name == request.name and incoming.sender == sender:
                incoming.heard_s = self._clock.monotonic_s()
                return encode(self._continue(incoming, request))
        if isinstance(request, End) and request in self._delivered.values():
            return encode(Response(request.totals.chunks))
        return encode(_rejected("unknown"))

    def _begin(self, sender: int, manifest: Manifest) -> Response:
        if not 1 <= manifest.format <= FORMAT_MAX or manifest.kind != kind_of(manifest.group):
            return _rejected("format")
        if not self._wanted(manifest.group):
            return _rejected("unwanted")
        now_s = self._clock.monotonic_s()
        existing = self._incoming.get(manifest.group)
        if existing is not None:
            known = existing.staging.manifest
            if known == manifest and existing.sender == sender:
                existing.heard_s = now_s
                return Response(existing.staging.totals.chunks)
            if (manifest.term, manifest.index) < (known.term, known.index):
                return _rejected("superseded")
            self._drop(manifest.group)
        elif len(self._incoming) >= self._incoming_max:
            return _rejected("busy")
        if not self._room():
            return _rejected("no_space")
        try:
            self._attempts += 1
            staging = Staging(self._engine, manifest, self._attempts, self._bulk)
        except DiskFull:
            return _rejected("no_space")
        self._incoming[manifest.group] = _Incoming(sender, staging, now_s)
        return Response(0)

    def _continue(self, incoming: _Incoming, request: Chunk | End) -> Response:
        staging = incoming.staging
        group = staging.manifest.group
        if not self._room():
            self._drop(group)
            return _rejected("no_space")
        try:
            if isinstance(request, Chunk):
                staging.add(request)
                return Response(staging.totals.chunks)
            if request.message != DONATED and not announces(request.message, staging.manifest):
                return self._reject_mismatch(incoming)
            staged = staging.end(request.totals)
        except CorruptSnapshot:
            if isinstance(request, Chunk):
                return _rejected("damaged", staging.totals.chunks)
            self._drop(group)
            return _rejected("damaged")
        except DiskFull:
            self._drop(group)
            return _rejected("no_space")
        except WorkerLost as error:
            _log.warning("snapshot.failed", group=group, index=staging.manifest.index, why=str(error))
            self._drop(group)
            return _rejected("unknown")  # the sender starts over
        except EngineError:
            self._drop(group)
            raise
        del self._incoming[group]
        self._delivered[group] = request
        self._deliver(group, incoming.sender, request.message, staged)
        return Response(staging.totals.chunks)

    def _reject_mismatch(self, incoming: _Incoming) -> Response:
        manifest = incoming.staging.manifest
        self.mismatched += 1
        _log.warning("snapshot.mismatched", group=manifest.group, index=manifest.index, sender=incoming.sender)
        self._drop(manifest.group)
        return _rejected("mismatch")

    def _drop(self, group: int) -> None:
        self._incoming.pop(group).staging.discard()

    def expire(self) -> None:
        """Remove the transfers that have been idle for too long."""
        due_s = self._clock.monotonic_s() - self._idle_s
        for group in [group for group, incoming in self._incoming.items() if incoming.heard_s <= due_s]:
            self._drop(group)

    def forget(self, group: int) -> None:
        """Remove the transfer of a group that is leaving this node."""
        if group in self._incoming:
            self._drop(group)
        self._delivered.pop(group, None)

    def abandon(self) -> None:
        """Remove all incomplete transfers, at shutdown."""
        for group in list(self._incoming):
            self._drop(group)

    @property
    def in_progress(self) -> int:
        """How many snapshots are being received."""
        return len(self._incoming)


def _rejected(reason: RejectReason, received: int = 0) -> Response:
    return Response(received, reason)


__all__ = ["Deliver", "MalformedMessage", "Receiver"]
