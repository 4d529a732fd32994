"""The node-to-node transport: authenticated connections that carry Raft streams and RPC calls.

Payloads are opaque. Invariants: nothing arrives twice, out of order within a stream, or from anyone but a node with a
certificate from the cluster's CA; a misbehaving or slow peer costs this node a bounded amount of memory and at most
that connection. The package knows nothing about Raft, shards or the topology (it is given a function that admits a
node).

    frames, hello, messages      the wire formats: framing, handshake, RPC messages; no I/O
    outbox                       the send buffer; no I/O
    identity, roster             node identity, and detection of duplicate node names
    link                         one connection: TLS, handshake, frames, keepalive
    listener, admission, sockets the peer port, limits on unauthenticated connections, socket options
    streams                      Raft envelopes, on the Raft loop
    calls, service               the RPC client and server, on the main loop
    keepalive, backoff           pings and idle timeouts; reconnect delays
    errors, counters, limits
"""

from themis_server.peer.calls import Lane, PeerCalls
from themis_server.peer.counters import Counters
from themis_server.peer.errors import PeerBusy, PeerFailed, PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.frames import MalformedFrame
from themis_server.peer.hello import SUPPORTED_VERSIONS, Admit, Rejection, RejectionCode, Versions
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.peer.limits import PeerLimits
from themis_server.peer.link import Peering
from themis_server.peer.listener import PeerListener, Route
from themis_server.peer.roster import Roster
from themis_server.peer.service import Handler, PeerService
from themis_server.peer.sockets import KIND_BULK, KIND_CALLS, KIND_RAFT
from themis_server.peer.streams import RaftStreams

__all__ = [
    "KIND_BULK",
    "KIND_CALLS",
    "KIND_RAFT",
    "SUPPORTED_VERSIONS",
    "Admit",
    "Counters",
    "Handler",
    "Identity",
    "Lane",
    "MalformedFrame",
    "PeerAddress",
    "PeerBusy",
    "PeerCalls",
    "PeerFailed",
    "PeerLimits",
    "PeerListener",
    "PeerLost",
    "PeerRefused",
    "PeerService",
    "PeerUnreachable",
    "Peering",
    "RaftStreams",
    "Rejection",
    "RejectionCode",
    "Roster",
    "Route",
    "Versions",
]
