"""The limits of the peer port: the `[peer]` settings and fixed defaults."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from themis_server.config import Peer

__all__ = ["PeerLimits"]

_MIB: Final = 1 << 20


class PeerLimits(Struct, frozen=True, kw_only=True):
    """Bounds on the resources that peers, authenticated or not, can consume on this node."""

    frame_bytes_max: int = 64 * _MIB
    """Largest frame accepted."""
    queue_bytes_max: int = 64 * _MIB
    """Maximum bytes queued for sending on one connection."""
    connect_timeout_s: float = 2.0
    """Time limit for a connection's handshake, from its first packet."""
    call_timeout_s: float = 10.0
    """Default timeout of a call."""
    serve_s_max: float = 600.0
    """Maximum time spent on an incoming call, regardless of the caller's timeout."""
    handshake_bytes_max: int = 4096
    """Largest frame accepted before the handshake."""
    ping_s: float = 1.0
    """A connection that has sent nothing for this long sends a ping."""
    silence_s: float = 5.0
    """A connection that has received nothing for this long is closed."""
    calls_in_flight_max: int = 1024
    """Maximum calls in flight on one connection."""
    lane_idle_s: float = 300.0
    """An RPC connection is closed after this long without a call."""
    unauthenticated_max: int = 256
    """Maximum connections that have not completed the handshake."""
    unauthenticated_per_address_max: int = 64
    """Maximum such connections from one address."""
    connects_per_address_per_s: float = 50.0
    """Sustained rate of new connections from one address; a node needs only a handful."""
    connects_per_address_burst: int = 200
    """Burst size of that limit."""
    unknown_connects_per_s: float = 100.0
    """Sustained rate of new connections from all addresses from which no node has authenticated."""
    unknown_connects_burst: int = 400
    """Burst size of that limit."""

    @classmethod
    def of(cls, peer: Peer) -> PeerLimits:
        """Take the limits from the configuration."""
        return cls(
            frame_bytes_max=peer.frame_bytes_max,
            queue_bytes_max=peer.queue_bytes_max,
            connect_timeout_s=peer.connect_timeout_s,
            call_timeout_s=peer.call_timeout_s,
        )
