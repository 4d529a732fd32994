"""Raft message streams: one outgoing and one incoming connection per peer.

Everything here runs on the Raft loop. Sending never blocks: an envelope is dropped and counted if there is no stream or
its queue is full, and Raft retransmits. The envelopes of one stream arrive in order.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Callable, Mapping
from typing import Final

from themis_server.observability import log
from themis_server.peer.backoff import Backoff
from themis_server.peer.counters import Counters
from themis_server.peer.frames import HEADER_BYTES
from themis_server.peer.hello import AdmittedPeer, Rejection
from themis_server.peer.identity import PeerAddress
from themis_server.peer.keepalive import KeepaliveTimer
from themis_server.peer.link import CloseReason, Link, Peering
from themis_server.peer.listener import AcceptedSocket
from themis_server.peer.sockets import KIND_RAFT, connect

__all__ = ["RaftStreams"]

_log = log.get_logger(__name__).limited()

_RETRY_FIRST_S: Final = 0.05
_RETRY_MAX_S: Final = 1.0
_STABLE_S: Final = 1.0
"""A stream that lasted less than this counts as a failed attempt, which prevents a tight reconnect loop."""


class RaftStreams:
    """Sends and receives opaque envelopes.

    Args:
        peering: the settings shared by this node's connections.
        counters: the counters of the Raft loop.
        on_envelope: receives the sender's Raft id and an envelope. If it raises MalformedFrame (or a subclass), the
            stream is closed and the event counted.
        on_connected: receives the peer's Raft id and the negotiated protocol version, which holds until the next call.
            Envelopes sent from now on can arrive; earlier ones may be lost.
        on_disconnected: a stream to or from this peer broke. Both usually break together, so it may be called twice,
            and it is not paired with `on_connected`.
        jitter: returns numbers in [0, 1) that spread retries.
    """

    def __init__(
        self,
        peering: Peering,
        counters: Counters,
        *,
        on_envelope: Callable[[int, bytes], None],
        on_connected: Callable[[int, int], None],
        on_disconnected: Callable[[int], None],
        jitter: Callable[[], float] = random.random,
    ) -> None:
        self.counters = counters
        self._peering = peering
        self._on_envelope = on_envelope
        self._on_connected = on_connected
        self._on_disconnected = on_disconnected
        self._jitter = jitter
        self._loop: asyncio.AbstractEventLoop | None = None
        self._keepalive = KeepaliveTimer(peering.limits)
        self._outgoing: dict[int, _Outgoing] = {}
        self._incoming: dict[int, Link] = {}
        self._accepting: set[Link] = set()
        self._running = False

    def start(self) -> None:
        """Start the streams. Call on the Raft loop before any other method."""
        self._loop = asyncio.get_running_loop()
        self._running = True
        self._keepalive.start(self._loop)

    def stop(self) -> None:
        """Close all streams, without calling `on_disconnected`."""
        self._running = False
        self._keepalive.stop()
        for outgoing in self._outgoing.values():
            outgoing.stop()
        self._outgoing.clear()
        for link in [*self._accepting, *self._incoming.values()]:
            link.close("this node is stopping")

    def set_peers(self, peers: Mapping[int, PeerAddress]) -> None:
        """Keep streams to these peers (by raft id) and to no others; streams of nodes no longer admitted are closed."""
        assert self._loop is not None, "started"
        for raft_id, outgoing in list(self._outgoing.items()):
            if peers.get(raft_id) != outgoing.address:
                del self._outgoing[raft_id]
                outgoing.stop()
        for raft_id, address in peers.items():
            if raft_id not in self._outgoing:
                outgoing = self._outgoing[raft_id] = _Outgoing(self, self._loop, address)
                outgoing.dial()
        for link in list(self._incoming.values()):
            if link.identity is not None:
                rejection = self._peering.admit(link.identity)
                if rejection is not None:
                    link.close(rejection.detail, rejection)

    def send(self, to: int, envelope: bytes) -> None:
        """Send a non-empty envelope to a peer, or drop it.

        Whatever the socket accepts is sent before this returns, even if the caller then blocks the loop.
        """
        outgoing = self._outgoing.get(to)
        link = None if outgoing is None else outgoing.link
        limits = self._peering.limits
        size = len(envelope)
        if (
            link is None
            or not link.open
            or not 0 < size <= limits.frame_bytes_max
            or (link.outbox.queued_bytes and link.outbox.queued_bytes + size + HEADER_BYTES > limits.queue_bytes_max)
        ):
            self.counters.envelopes_dropped += 1
            self.counters.envelope_bytes_dropped += size
            return
        link.send(envelope)

    def connected(self, to: int) -> bool:
        """Tell whether there is a stream to a peer."""
        outgoing = self._outgoing.get(to)
        return outgoing is not None and outgoing.link is not None and outgoing.link.open

    def accept(self, accepted: AcceptedSocket) -> None:
        """Take a connection of kind R from the listener."""
        if not self._running or self._loop is None:
            accepted.close()
            return
        link = Link(
            self._loop,
            accepted.sock,
            _Incoming(self),
            self._peering,
            self.counters,
            where=accepted.where,
            permit=accepted.permit,
        )
        self._accepting.add(link)
        link.start()

    # --- callbacks of links

    def incoming_opened(self, link: Link, raft_id: int) -> None:
        """Register an authenticated stream, and close an older one of the same node."""
        self._accepting.discard(link)
        old = self._incoming.get(raft_id)
        self._incoming[raft_id] = link
        self._keepalive.links.add(link)
        if old is not None:
            old.close("replaced by a newer connection of the same node")

    def incoming_closed(self, link: Link, reason: CloseReason) -> None:
        """Unregister an incoming stream, and report the disconnect unless a newer stream replaced it."""
        self._accepting.discard(link)
        self._keepalive.links.discard(link)
        if link.identity is None:
            return
        raft_id = link.identity.raft_id
        if self._incoming.get(raft_id) is link:
            del self._incoming[raft_id]
            self._report_disconnected(raft_id, link.identity.node_id, reason)

    def deliver(self, raft_id: int, payload: bytes) -> None:
        """Pass a received envelope to `on_envelope`."""
        self._on_envelope(raft_id, payload)

    def outgoing_opened(self, outgoing: _Outgoing, link: Link) -> None:
        """Report that the stream to a peer is open."""
        self._keepalive.links.add(link)
        release = link.identity.release if link.identity else ""
        _log.info(
            "peer.connected",
            peer=outgoing.address.node_id,
            address=outgoing.address.where,
            version=link.version,
            release=release,
        )
        self._on_connected(outgoing.address.raft_id, link.version)

    def outgoing_closed(self, outgoing: _Outgoing, link: Link, reason: CloseReason, *, was_open: bool) -> None:
        """Report that the stream to a peer is closed."""
        self._keepalive.links.discard(link)
        if was_open:
            self._report_disconnected(outgoing.address.raft_id, outgoing.address.node_id, reason)

    def new_backoff(self) -> Backoff:
        """Create the reconnect backoff for one peer."""
        return Backoff(_RETRY_FIRST_S, _RETRY_MAX_S, self._jitter)

    @property
    def peering(self) -> Peering:
        """The settings shared by this node's connections."""
        return self._peering

    def _report_disconnected(self, raft_id: int, node_id: str, reason: CloseReason) -> None:
        if self._running:
            _log.info("peer.disconnected", peer=node_id, reason=reason.detail)
            self._on_disconnected(raft_id)


class _Incoming:
    """Owns one accepted link."""

    __slots__ = ("_raft_id", "_streams")

    def __init__(self, streams: RaftStreams) -> None:
        self._streams = streams
        self._raft_id = 0

    def authenticated(self, link: Link, peer: AdmittedPeer) -> Rejection | None:
        self._raft_id = peer.identity.raft_id
        return None

    def opened(self, link: Link) -> None:
        self._streams.incoming_opened(link, self._raft_id)

    def received(self, link: Link, payload: bytes) -> None:
        self._streams.deliver(self._raft_id, payload)

    def closed(self, link: Link, reason: CloseReason) -> None:
        self._streams.incoming_closed(link, reason)


class _Outgoing:
    """Maintains the outgoing stream to one peer, reconnecting as needed."""

    def __init__(self, streams: RaftStreams, loop: asyncio.AbstractEventLoop, address: PeerAddress) -> None:
        self.address = address
        self.link: Link | None = None
        self._streams = streams
        self._loop = loop
        self._backoff = streams.new_backoff()
        self._dialing: asyncio.Task[None] | None = None
        self._retry: asyncio.TimerHandle | None = None
        self._opened_s: float | None = None
        self._stopped = False

    def dial(self) -> None:
        self._retry = None
        self._dialing = self._loop.create_task(self._dial())

    def stop(self) -> None:
        self._stopped = True
        if self._retry is not None:
            self._retry.cancel()
        if self._dialing is not None:
            self._dialing.cancel()
        if self.link is not None:
            self.link.close("the node is no longer a peer")

    async def _dial(self) -> None:
        peering = self._streams.peering
        try:
            async with asyncio.timeout(peering.limits.connect_timeout_s):
                sock = await connect(self._loop, self.address, KIND_RAFT)
        except OSError as error:  # includes TimeoutError
            self._failed(str(error) or "connection timed out")
            return
        finally:
            self._dialing = None
        self.link = Link(
            self._loop,
            sock,
            self,
            peering,
            self._streams.counters,
            where=self.address.where,
            dialed=self.address.node_id,
        )
        self.link.start()

    def _failed(self, reason: str) -> None:
        self._streams.counters.connect_failed += 1
        _log.info("peer.unreachable", peer=self.address.node_id, address=self.address.where, reason=reason)
        self._dial_later(self._backoff.failed)

    def _dial_later(self, wait_s: Callable[[], float]) -> None:
        if not self._stopped:
            self._retry = self._loop.call_later(wait_s(), self.dial)

    def authenticated(self, link: Link, peer: AdmittedPeer) -> Rejection | None:
        return None

    def opened(self, link: Link) -> None:
        self._opened_s = self._loop.time()
        self._streams.outgoing_opened(self, link)

    def received(self, link: Link, payload: bytes) -> None:
        """Ignore frames from the acceptor: this release sends none, but a newer one may."""

    def closed(self, link: Link, reason: CloseReason) -> None:
        opened_s, self._opened_s = self._opened_s, None
        self.link = None
        if opened_s is None:
            if not self._stopped:
                self._failed(reason.detail)
        else:
            if self._loop.time() - opened_s >= _STABLE_S:
                self._backoff.succeeded()
            self._dial_later(self._backoff.broke)
        self._streams.outgoing_closed(self, link, reason, was_open=opened_s is not None)
