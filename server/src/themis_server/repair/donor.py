"""Sends this node's replicas to a node whose own are damaged.

Any replica can be a donor, because its state holds only committed entries. So a repair needs no leader and no quorum.

    repair.probe    group           -> the applied index of an intact replica
    repair.open     group           -> `Offer`: a view of it is pinned
    repair.read     name, number    -> `Piece`: that chunk, or the totals after the last one
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Final

import msgspec

from themis_server.errors import not_ready
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.replication.driver import Driver
from themis_server.replication.snapshot.adoption import StatePosition
from themis_server.replication.snapshot.manifest import Chunk, Manifest, Totals, format_of, kind_of
from themis_server.replication.snapshot.source import Source
from themis_server.replication.thread import DriverThread
from themis_server.storage.errors import EngineError
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.pinned_view import PinnedView

PROBE: Final = "repair.probe"
OPEN: Final = "repair.open"
READ: Final = "repair.read"
_IDLE_S: Final = 60.0


class Offer(msgspec.Struct, array_like=True, frozen=True):
    """A pinned state."""

    manifest: Manifest
    position: StatePosition


class Piece(msgspec.Struct, array_like=True, frozen=True):
    """A chunk, or None after the last, and the totals up to it."""

    chunk: Chunk | None
    totals: Totals


@dataclass
class _Upload:
    view: PinnedView
    source: Source
    expiry: asyncio.TimerHandle


class Donor:
    """Serves the repair methods, with one pinned view for each peer. Event loop only."""

    def __init__(
        self,
        pin_group: Callable[[int], PinnedView],
        thread: DriverThread,
        is_damaged: Callable[[int], bool],
        chunk_bytes: int,
    ) -> None:
        self._pin_group = pin_group
        self._thread = thread
        self._is_damaged = is_damaged
        self._chunk_bytes = chunk_bytes
        self._uploads: dict[str, _Upload] = {}
        self.handlers: Mapping[str, Handler] = {PROBE: self._probe, OPEN: self._open, READ: self._read}

    async def _probe(self, _: Identity, payload: bytes) -> bytes:
        return msgspec.msgpack.encode(self._applied(msgspec.msgpack.decode(payload, type=int)))

    def _applied(self, group: int) -> int:
        if self._is_damaged(group):
            raise not_ready("its replica is damaged too")
        view = self._thread.views.get(group)
        if view is None or view.removed or view.installs & 1 or not view.applied:
            raise not_ready("it has no complete replica")
        return view.applied

    async def _open(self, peer: Identity, payload: bytes) -> bytes:
        pin = partial(self._pin, msgspec.msgpack.decode(payload, type=int))
        # Shielded, so that the view expires even if the caller has gone.
        return await asyncio.shield(self._start(peer.node_id, pin))

    async def _start(self, node_id: str, pin: Callable[[Driver], tuple[PinnedView, Offer]]) -> bytes:
        view, offer = await asyncio.wrap_future(self._thread.call(pin))
        self._close(node_id)
        source = Source(view, offer.manifest, self._chunk_bytes)
        self._uploads[node_id] = _Upload(view, source, self._close_later(node_id))
        return msgspec.msgpack.encode(offer)

    def _pin(self, number: int, driver: Driver) -> tuple[PinnedView, Offer]:
        index, group = self._applied(number), driver.groups[number]
        state = group.machine.state
        name = secrets.token_hex(8)
        manifest = Manifest(format_of(state.rules), number, index, state.applied_term, kind_of(number), name)
        position = StatePosition(index, state.applied_term, state.membership or group.start.membership, group.raft.term)
        return self._pin_group(number), Offer(manifest, position)

    async def _read(self, peer: Identity, payload: bytes) -> bytes:
        name, number = msgspec.msgpack.decode(payload, type=tuple[str, int])
        upload = self._uploads.get(peer.node_id)
        if upload is None or upload.source.manifest.name != name:
            raise not_ready("the transfer has expired")
        upload.expiry.cancel()
        upload.expiry = self._close_later(peer.node_id)
        try:
            chunk = await finish_in_thread(partial(upload.source.chunk, number))
        except EngineError as error:
            self._close(peer.node_id)
            raise not_ready(f"its replica cannot be read: {error}") from None
        if chunk is None:
            self._close(peer.node_id)
        return msgspec.msgpack.encode(Piece(chunk, upload.source.totals))

    def _close_later(self, node_id: str) -> asyncio.TimerHandle:
        return asyncio.get_running_loop().call_later(_IDLE_S, self._close, node_id)

    def _close(self, node_id: str) -> None:
        if (upload := self._uploads.pop(node_id, None)) is not None:
            upload.expiry.cancel()
            upload.view.release()
