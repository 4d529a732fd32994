"""A node's peer port: authorizes peers and assigns the three kinds of connection to their event loops.

Raft loop    listener (accepts every connection), Raft streams
event loop   outgoing calls, and the service for incoming calls and bulk transfers
"""

from __future__ import annotations

import asyncio
import math
import socket
import time
from collections.abc import Callable, Iterable
from typing import Final

from themis_server import __version__
from themis_server.config import Config
from themis_server.config.addresses import format_host_port
from themis_server.errors import StartRefusedError
from themis_server.metadata.membership.join import METHOD as JOIN
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import CurrentTopology, Topology
from themis_server.node.membership.founding import INIT, SEED
from themis_server.observability.log import get_logger
from themis_server.peer import (
    KIND_BULK,
    KIND_CALLS,
    KIND_RAFT,
    Counters,
    Handler,
    Identity,
    PeerAddress,
    PeerCalls,
    Peering,
    PeerLimits,
    PeerListener,
    PeerService,
    RaftStreams,
    Rejection,
    Roster,
    Route,
)
from themis_server.replication.thread import DriverThread
from themis_server.security.tls import PeerTls, TlsFilesError, expiry_warning, peer_tls
from themis_server.storage.directory import Identity as DirectoryIdentity

_log = get_logger(__name__)
_hourly_log = _log.limited(burst=1, interval_s=3600.0)
_REDIAL_S: Final = 5.0
"""Members redial at least every two seconds."""
_DAY_MS: Final = 86_400_000


class PeerAuthorizer:
    """Provides this node's identity and authorizes peers against the newest known topology.

    Both loops read it, so the topology is a single attribute that is replaced atomically.
    """

    def __init__(self, config: Config, directory: DirectoryIdentity, seen: Topology | None) -> None:
        """Start with the last topology that this node has seen.

        Raises `StartRefusedError` if the cluster has already been upgraded past this release.
        """
        self._node = config.node
        self._instance = directory.instance
        self._raft_id = directory.raft_id
        self._claimed = 0
        self._dialed_s = -math.inf
        self.topology = seen
        reason = releases.downgrade_error(seen.release, __version__) if seen else ""
        if reason:
            raise StartRefusedError(f"node {config.node.id!r} cannot start with {config.node.data_dir}: {reason}")

    def identity(self) -> Identity:
        """Return the identity that this node presents in handshakes."""
        known = self.topology
        return Identity(
            self._node.cluster,
            self._node.id,
            self._raft_id,
            self._instance,
            known.epoch if known else 0,
            __version__,
            known.cluster if known else "",
        )

    @property
    def is_behind(self) -> bool:
        """Whether a rejected peer claims a newer topology."""
        return self.topology is not None and self._claimed > self.topology.epoch

    @property
    def is_dialed_by_members(self) -> bool:
        """Whether a cluster expects one of its nodes at the address of this one, which has not joined any."""
        return time.monotonic() - self._dialed_s < _REDIAL_S

    def is_outdated(self, topology: Topology) -> bool:
        """Return whether a topology is older than the one in use, which may have come from a peer."""
        known = self.topology
        return known is not None and known.cluster == topology.cluster and known.epoch > topology.epoch

    def admit(self, other: Identity) -> Rejection | None:
        """Return why `other` is rejected; None if it is accepted."""
        known = self.topology
        if known is None:
            if other.cluster_id:
                self._dialed_s = time.monotonic()
            return None  # this node is about to join and knows no members; the certificate proves the cluster
        if other.instance in known.removed:
            return Rejection("removed_node", f"node {other.node_id!r} was removed from the cluster")
        reached = known.release
        reason = releases.downgrade_error(reached, other.release) or releases.skew_error(
            reached, __version__, other.release
        )
        if reason:
            return Rejection("version_unsupported", f"node {other.node_id!r} is rejected: {reason}")
        entry = known.node(other.node_id)
        if entry is None:
            if other.epoch > known.epoch:
                # It may be in a newer topology, but only a known member may supply that (see
                # `metadata.membership.gossip`).
                self._claimed = max(self._claimed, other.epoch)
                return Rejection("stale_epoch", f"epoch {known.epoch} has no node {other.node_id!r}; a newer one may")
            return Rejection("unknown_node", f"epoch {known.epoch} has no node {other.node_id!r}; it must join first")
        if entry.instance and entry.instance != other.instance:
            return Rejection(
                "duplicate_node",
                f"node {other.node_id!r} has another data directory (instance {entry.instance[:8]}..., not "
                f"{other.instance[:8]}...): give the new node a name of its own, or, if that directory is lost, run "
                f"`themis-admin replace-node {other.node_id}`",
            )
        return None


class PeerPort:
    """The listener, Raft streams and calls of the peer port."""

    def __init__(self, config: Config, authorizer: PeerAuthorizer) -> None:
        """Load the certificates; raises `StartRefusedError`."""
        peer = config.peer
        self._peer = peer
        self._authorizer = authorizer
        self.counters = Counters()
        """The event loop's counters: outgoing and incoming calls."""
        self.stream_counters = Counters()
        """The Raft loop's counters: accepted connections and streams."""
        self.tls: PeerTls | None = None
        if not peer.allow_insecure or peer.tls_cert:
            try:
                self.tls = peer_tls(peer, config.node)
            except TlsFilesError as error:
                raise StartRefusedError(str(error)) from error
        self._next_check_ms = 0
        self._limits = PeerLimits.of(peer)
        self._peering = Peering(authorizer.identity, authorizer.admit, self.tls, self._limits, Roster())
        self.calls = PeerCalls(self._peering, self.counters)
        self.on_connected: Callable[[str], None] = lambda node_id: None
        """Called on the event loop when a stream to a node is established."""
        self.on_disconnected: Callable[[str], None] = lambda node_id: None
        """Called on the event loop when a stream breaks."""
        self._service: PeerService | None = None
        self._streams: RaftStreams | None = None
        self._listener: PeerListener | None = None
        self.has_all_handlers = False
        self.handlers: dict[str, Handler] = {}
        self.address = ""
        """HOST:PORT that the topology publishes."""
        self._moved: dict[int, tuple[PeerAddress, PeerAddress]] = {}
        """For nodes that announced a new address: the address in the topology, and the announced one."""

    def make_streams(self, thread: Callable[[], DriverThread]) -> RaftStreams:
        """Create the streams that the driver sends through; incoming messages go to `thread`."""
        loop = asyncio.get_running_loop()

        def connected(peer: int, version: int) -> None:
            thread().connected(peer, version)
            loop.call_soon_threadsafe(lambda: self._notify(self.on_connected, peer))

        def disconnected(peer: int) -> None:
            thread().disconnected(peer)
            loop.call_soon_threadsafe(lambda: self._notify(self.on_disconnected, peer))

        self._streams = RaftStreams(
            self._peering,
            self.stream_counters,
            on_envelope=lambda sender, payload: thread().envelope(sender, payload),
            on_connected=connected,
            on_disconnected=disconnected,
        )
        return self._streams

    def _notify(self, callback: Callable[[str], None], peer: int) -> None:
        topology = self._authorizer.topology
        node = topology.by_raft_id(peer) if topology else None
        if node is not None:
            callback(node.node_id)

    async def open(self, thread: DriverThread) -> None:
        """Listen; `thread` has a running loop. Raises `StartRefusedError`."""
        assert self._streams is not None
        streams = self._streams
        here = asyncio.get_running_loop()
        self._service = PeerService(
            self._peering,
            self.counters,
            self.handlers,
            open_methods=frozenset({JOIN, INIT, SEED}),
            is_starting=lambda: not self.has_all_handlers,
        )
        self._listener = PeerListener(
            self._peer.host,
            self._peer.port,
            routes={
                KIND_RAFT: Route(thread.loop, streams.accept),
                KIND_CALLS: Route(here, self._service.accept_calls),
                KIND_BULK: Route(here, self._service.accept_bulk),
            },
            limits=self._limits,
            counters=self.stream_counters,
            only_owner=self.tls is None,
        )
        listener = self._listener

        async def begin() -> None:
            streams.start()
            await listener.start()

        self._service.start()
        await asyncio.wrap_future(thread.run(begin()))
        self.address = self._peer.advertise or format_host_port(self._peer.host, listener.port)

    def apply_topology(self, topology: Topology, thread: DriverThread) -> None:
        """Apply a newer topology: dial its nodes and disconnect peers that are no longer allowed."""
        self._authorizer.topology = topology
        addresses = addresses_of(topology)
        addresses.pop(self._authorizer.identity().raft_id, None)
        self._moved = {node: (was, now) for node, (was, now) in self._moved.items() if addresses.get(node) == was}
        addresses |= {node: now for node, (_, now) in self._moved.items()}
        streams, service = self._streams, self._service
        assert streams is not None
        thread.loop.call_soon_threadsafe(streams.set_peers, addresses)
        if service is not None:
            service.review()

    def redial(self, node_id: str, peer: str, thread: DriverThread) -> None:
        """Dial a member at its announced address until its topology entry changes.

        Raises ValueError if the address is invalid.
        """
        topology = self._authorizer.topology
        member = topology.node(node_id) if topology is not None else None
        now = PeerAddress.of(node_id, peer, member.raft_id if member else 0)
        was = addresses_of(topology).get(now.raft_id) if topology is not None else None
        if topology is not None and was is not None and self._moved.get(now.raft_id, (was, was))[1] != now:
            _log.info("peer.moved", peer=node_id, address=now.where, before=was.where)
            self._moved[now.raft_id] = (was, now)
            self.apply_topology(topology, thread)

    def renew_tls(self, config: Config) -> bool:
        """Reload the TLS files for future connections; return False without TLS.

        Raises `StartRefusedError` if a node would not start with them.
        """
        renewed = PeerPort(config, self._authorizer).tls
        if self.tls is None or renewed is None:
            return False
        self.tls.server, self.tls.client, self.tls.own = renewed.server, renewed.client, renewed.own
        self._next_check_ms = 0
        return True

    async def close_calls(self, drain_s: float) -> None:
        """Finish the incoming calls and stop making new ones."""
        if self._service is not None:
            await self._service.stop(drain_s)
        self.calls.stop()

    async def close_streams(self) -> None:
        """Stop listening and sending; on the Raft loop, when the driver has handed its groups over."""
        if self._listener is not None:
            self._listener.stop()
        if self._streams is not None:
            self._streams.stop()

    def streams_to(self, peers: Iterable[int]) -> frozenset[int]:
        """Return those of the given nodes (raft ids) to which a stream is open; for metrics, callable from any loop."""
        streams = self._streams
        return frozenset() if streams is None else frozenset(filter(streams.connected, peers))

    @property
    def certificate_expires_ms(self) -> int | None:
        """The expiry of this node's certificate, in milliseconds since 1970; None without TLS."""
        return None if self.tls is None else self.tls.own.expires_ms

    def check_certificate(self, now_ms: int) -> None:
        """Log a daily warning during the last month before this node's certificate expires.

        Args:
            now_ms: The wall clock, in milliseconds since 1970.
        """
        if self.tls is None or now_ms < self._next_check_ms:
            return
        self._next_check_ms = now_ms + _DAY_MS
        own = self.tls.own
        reason = expiry_warning(own.name.name, own.expires_ms, now_ms)
        if reason:
            _log.warning("peer.certificate.expires", why=reason)


def addresses_of(topology: Topology) -> dict[int, PeerAddress]:
    """Return the peer addresses by raft id, omitting nodes whose address is missing or invalid.

    Earlier releases admitted such nodes; they must not prevent the others from connecting.
    """
    addresses = {}
    for node in topology.nodes:
        if node.peer:
            try:
                addresses[node.raft_id] = PeerAddress.of(node.node_id, node.peer, node.raft_id)
            except ValueError as error:
                _hourly_log.warning("peer.address_unusable", node=node.node_id, reason=str(error))
    return addresses


class AddressBook:
    """The peer addresses of the current topology, parsed once for each of its versions."""

    def __init__(self, view: CurrentTopology) -> None:
        self._view = view
        self._topology: Topology | None = None
        self._addresses: dict[int, PeerAddress] = {}

    def get(self, node: int) -> PeerAddress | None:
        """Return the address of a node by raft id."""
        if (topology := self._view.current) is not self._topology:
            self._addresses, self._topology = addresses_of(topology), topology
        return self._addresses.get(node)


def bind(host: str, port: int, flag: str = "--port ") -> socket.socket:
    """Return a socket bound for clients; raises `StartRefusedError`."""
    try:
        family = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)[0][0]
        listener = socket.socket(family, socket.SOCK_STREAM)
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind((host, port))
    except OSError as error:
        raise StartRefusedError(
            f"cannot listen on {host} port {port}: {error.strerror or error}; another port: {flag}N"
        ) from error
    listener.setblocking(False)
    return listener


def seeds(join: tuple[str, ...]) -> list[PeerAddress]:
    """Return the addresses of the seeds."""
    return [PeerAddress.of("", address) for address in join]


__all__ = ["AddressBook", "PeerAuthorizer", "PeerPort", "addresses_of", "bind", "seeds"]
