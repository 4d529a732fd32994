"""The handshake between nodes: each side states its identity, and either may reject the other. No I/O.

    dialer   -> Hello
    acceptor -> Hello, or Rejection and close

The first byte of a frame is `H` or `R`, followed by MessagePack. Each node supports a range of protocol versions; both
use the highest common one, and send nothing newer on that connection (see docs/internals/versions.md). A claimed
identity is trusted only as far as the connection's certificate confirms it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, Literal, NamedTuple, TypeAlias, get_args

import msgspec
from msgspec import Struct

from themis_server.peer.frames import MalformedFrame
from themis_server.peer.identity import Identity
from themis_server.security.names import CertificateName

__all__ = [
    "REJECTION_CODES",
    "SUPPORTED_VERSIONS",
    "VERSION_MAX",
    "VERSION_MIN",
    "Admit",
    "AdmittedPeer",
    "FailedHandshake",
    "HandshakeValidator",
    "Hello",
    "Rejection",
    "RejectionCode",
    "Versions",
    "connected_to_itself",
    "decode_handshake",
    "encode_hello",
    "encode_rejection",
]

VERSION_MIN: Final = 1
VERSION_MAX: Final = 1
"""The peer protocol versions that this release supports.

1: the first. Increment it, and add a line here, for anything that an older peer would misread or not respond to.
"""


class Versions(NamedTuple):
    """An inclusive range of protocol versions."""

    lowest: int
    highest: int

    def shared(self, other: Versions) -> int | None:
        """Return the highest version that both ranges have, None if there is none."""
        highest = min(self.highest, other.highest)
        return highest if highest >= max(self.lowest, other.lowest) else None


SUPPORTED_VERSIONS: Final = Versions(VERSION_MIN, VERSION_MAX)

RejectionCode: TypeAlias = Literal[
    "wrong_cluster",
    "wrong_cluster_id",
    "unknown_node",
    "duplicate_node",
    "stale_epoch",
    "removed_node",
    "version_unsupported",
    "certificate_mismatch",
]
REJECTION_CODES: Final[tuple[RejectionCode, ...]] = get_args(RejectionCode)

_HELLO: Final = b"H"
_REJECTION: Final = b"R"
_DETAIL_MAX: Final = 500


class Hello(Struct, frozen=True, array_like=True):
    """A node's identity and supported versions. Fields may be appended, with defaults."""

    version_min: int
    version_max: int
    identity: Identity


class Rejection(Struct, frozen=True, array_like=True):
    """Why a connection is rejected: a machine-readable code and a human-readable message."""

    code: RejectionCode
    detail: str


Admit: TypeAlias = Callable[[Identity], Rejection | None]
"""Checks a node against the topology: None, or why it is rejected. Called from several threads: must only read."""

_hello_decoder: Final = msgspec.msgpack.Decoder(Hello)
_rejection_decoder: Final = msgspec.msgpack.Decoder(Rejection)
_encoder: Final = msgspec.msgpack.Encoder()


def connected_to_itself(node_id: str) -> Rejection:
    """Return the rejection by which a node learns that an address is its own."""
    return Rejection("duplicate_node", f"{node_id} connected to itself")


def encode_hello(identity: Identity, versions: Versions = SUPPORTED_VERSIONS) -> bytes:
    """Encode a `Hello` frame."""
    return _HELLO + _encoder.encode(Hello(versions.lowest, versions.highest, identity))


def encode_rejection(rejection: Rejection) -> bytes:
    """Encode a `Rejection` frame."""
    return _REJECTION + _encoder.encode(rejection)


def decode_handshake(payload: bytes) -> Hello | Rejection:
    """Decode the first payload of a connection; raises MalformedFrame if it is neither kind."""
    kind = payload[:1]
    try:
        if kind == _HELLO:
            hello = _hello_decoder.decode(payload[1:])
            if not 0 < hello.version_min <= hello.version_max or not hello.identity.is_valid():
                raise MalformedFrame("handshake with invalid values")
            return hello
        if kind == _REJECTION:
            rejection = _rejection_decoder.decode(payload[1:])
            return Rejection(rejection.code, rejection.detail[:_DETAIL_MAX])
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise MalformedFrame("cannot decode the handshake") from error
    raise MalformedFrame("the first frame is not a handshake")


class AdmittedPeer(NamedTuple):
    """The peer is authenticated and admitted."""

    identity: Identity
    version: int
    """The highest protocol version that both sides support."""
    non_member: Rejection | None
    """Set (to `unknown_node`) if the peer is not a member and was admitted only so that it can join."""


class FailedHandshake(NamedTuple):
    """The handshake was rejected."""

    rejection: Rejection
    by_peer: bool
    """Whether the peer rejected it, rather than this node."""


class HandshakeValidator:
    """Validates the peer's handshake, once per connection."""

    __slots__ = ("_admit", "_allow_joining", "_certificate", "_expected", "_own", "_secured", "_versions")

    def __init__(
        self,
        own: Identity,
        *,
        certificate: CertificateName | None,
        secured: bool,
        expected: str | None,
        admit: Admit | None,
        allow_joining: bool = False,
        versions: Versions = SUPPORTED_VERSIONS,
    ) -> None:
        """Prepare to validate a handshake.

        Args:
            own: this node.
            certificate: the name in the peer's certificate; None if it has none, or without TLS.
            secured: whether the connection uses TLS, which makes a certificate mandatory.
            expected: the node id that was dialed; None for an incoming connection, or if any node will do.
            admit: checks the peer against the topology; None skips that (when a seed address was dialed).
            allow_joining: accept a node that is not a member yet.
            versions: the protocol versions that this node supports.
        """
        self._own = own
        self._certificate = certificate
        self._secured = secured
        self._expected = expected
        self._admit = admit
        self._allow_joining = allow_joining
        self._versions = versions

    def validate(self, payload: bytes) -> AdmittedPeer | FailedHandshake:
        """Validate the peer's first frame, and return its identity or the reason for rejection.

        Raises MalformedFrame if the frame is not a handshake.
        """
        hello = decode_handshake(payload)
        if isinstance(hello, Rejection):
            return self._check_rejection(hello)
        theirs = Versions(hello.version_min, hello.version_max)
        version = self._versions.shared(theirs)
        if version is None:
            return FailedHandshake(self._unsupported(hello.identity, theirs), by_peer=False)
        rejection = self._check_identity(hello.identity)
        non_member = None
        if rejection is None and self._admit is not None:
            rejection = self._admit(hello.identity)
            if rejection is not None and rejection.code == "unknown_node" and self._allow_joining:
                non_member, rejection = rejection, None
        if rejection is not None:
            return FailedHandshake(rejection, by_peer=False)
        return AdmittedPeer(hello.identity, version, non_member)

    def _check_rejection(self, rejection: Rejection) -> FailedHandshake:
        """Accept the peer's rejection, unless the peer lacks the authority for it.

        `removed_node` stops this node permanently, so it is accepted only from the node that was dialed. At a seed
        address that is any node of the cluster.
        """
        if rejection.code != "removed_node" or not self._secured:
            return FailedHandshake(rejection, by_peer=True)
        presented = self._certificate
        node_id = self._expected or (presented.name if presented else "")
        if presented is not None and presented.covers(self._own.cluster, node_id):
            return FailedHandshake(rejection, by_peer=True)
        issued_to = presented.uri if presented else "a certificate without a name"
        detail = (
            f"{issued_to} responded in place of {node_id or 'a seed'} and claims that {self._own.node_id} was removed"
        )
        return FailedHandshake(Rejection("certificate_mismatch", detail), by_peer=False)

    def _unsupported(self, other: Identity, theirs: Versions) -> Rejection:
        ours = self._versions
        return Rejection(
            "version_unsupported",
            f"{self._own.node_id} ({self._own.release}) supports peer protocol versions {ours.lowest} to "
            f"{ours.highest}, but {other.node_id} ({other.release}) supports {theirs.lowest} to {theirs.highest}",
        )

    def _check_identity(self, other: Identity) -> Rejection | None:
        own = self._own
        if other.cluster != own.cluster:
            return Rejection("wrong_cluster", f"{own.node_id} belongs to cluster {own.cluster}, not {other.cluster}")
        if self._secured:
            mismatch = self._mismatch(other)
            if mismatch:
                return Rejection("certificate_mismatch", mismatch)
        if other.cluster_id and own.cluster_id and other.cluster_id != own.cluster_id:
            return Rejection(
                "wrong_cluster_id", f"{own.node_id} belongs to a different cluster also named {own.cluster}"
            )
        if other.node_id == own.node_id:
            if other.instance == own.instance:
                return connected_to_itself(own.node_id)
            return Rejection("duplicate_node", f"two nodes are named {own.node_id}")
        if self._expected is not None and other.node_id != self._expected:
            return Rejection("unknown_node", f"dialed {self._expected}, but {other.node_id} responded")
        return None

    def _mismatch(self, other: Identity) -> str:
        presented = self._certificate
        if presented is None:
            return "the certificate does not name a node"
        if presented.kind != "node":
            return f"the certificate was issued to a {presented.kind}, {presented.name}, not to a node"
        if presented.cluster != other.cluster:
            return f"the certificate was issued for cluster {presented.cluster}"
        if not presented.covers(other.cluster, other.node_id):
            return f"the certificate was issued to {presented.name}, but {other.node_id} presented it"
        return ""
