"""Counters of the peer port, for metrics and tests."""

from __future__ import annotations

from collections import Counter

from msgspec import Struct, field

__all__ = ["Counters"]


class Counters(Struct):
    """Counters that one event loop writes and any thread may read.

    All are monotonic except `connections`.
    """

    connections: int = 0
    """Open connections that have completed the handshake."""
    connected: int = 0
    """Connections that ever completed the handshake."""
    connect_failed: int = 0
    """Outgoing connections that failed: no response, a TLS failure or a handshake timeout."""
    tls_failed: int = 0
    """Connections whose TLS handshake failed: no certificate, one from another CA, or no TLS at all."""
    refused: dict[str, int] = field(default_factory=dict)
    """Handshakes that this node rejected, by code."""
    refused_by_peers: dict[str, int] = field(default_factory=dict)
    """Handshakes of this node that peers rejected, by code."""
    crowded_out: int = 0
    """Connections closed immediately because too many were unauthenticated."""
    too_fast: int = 0
    """Connections closed immediately by the per-address rate limit, or the one for all unknown addresses."""
    greeting_late: int = 0
    """Connections closed because the preamble, TLS or the handshake timed out."""
    bad_preambles: int = 0
    """Connections that did not start with a valid preamble."""
    bad_frames: int = 0
    """Connections closed because a frame violated the protocol."""
    silent: int = 0
    """Connections closed because the peer was silent for too long."""
    frames_in: int = 0
    frames_out: int = 0
    bytes_in: int = 0
    """Bytes received, excluding TLS overhead."""
    bytes_out: int = 0
    envelopes_dropped: int = 0
    """Raft envelopes not sent: no stream, or its queue is full."""
    envelope_bytes_dropped: int = 0
    calls: int = 0
    """Calls made to other nodes."""
    calls_busy: int = 0
    """Calls that were not sent because too many calls or bytes were in flight."""
    calls_unreachable: int = 0
    calls_lost: int = 0
    """Calls whose outcome is unknown."""
    calls_served: Counter[str] = field(default_factory=Counter)
    """Incoming calls that got a response, errors included, by method."""
    handlers_crashed: int = 0
    """Incoming calls whose handler raised an unexpected exception."""

    def count_rejection(self, code: str) -> None:
        """Count a handshake that this node rejected."""
        self.refused[code] = self.refused.get(code, 0) + 1

    def count_rejection_by_peer(self, code: str) -> None:
        """Count a handshake of this node that a peer rejected."""
        self.refused_by_peers[code] = self.refused_by_peers.get(code, 0) + 1
