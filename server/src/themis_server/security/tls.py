"""Mutual TLS between nodes: TLS 1.3 only, certificates from the cluster's CA, no host name verification.

The user of a connection compares the certificate's identity (`names.certificate_name`) with the one that the peer
claims.
"""

from __future__ import annotations

import ssl
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.config import Node, Peer
from themis_server.security.handshake import handshake_in_memory
from themis_server.security.names import CertificateName, InvalidName, certificate_name
from themis_server.security.pem import PemFile, TlsFilesError, load_authorities, load_pair

__all__ = ["OwnCertificate", "PeerTls", "TlsFilesError", "expires_ms", "expiry_warning", "peer_tls"]

_WARN_BEFORE_MS: Final = 30 * 86_400_000
_DAY_MS: Final = 86_400_000


class OwnCertificate(NamedTuple):
    """The identity and expiry of this node's certificate."""

    name: CertificateName
    expires_ms: int
    """Milliseconds since 1970."""


class PeerTls:
    """The TLS contexts for a node's outgoing (`client`) and incoming (`server`) peer connections.

    Shared by all event loops of the node. Reloading the files does not close open connections.
    """

    __slots__ = ("_ca", "_certificate", "_key", "client", "own", "server")

    def __init__(self, certificate: str | Path, key: str | Path, ca: str | Path) -> None:
        """Load the PEM files and verify that they work together.

        Args:
            certificate: This node's certificate, followed by any intermediates.
            key: Its private key, without a passphrase.
            ca: The cluster's CA; several in one file during a rotation.

        Raises TlsFilesError if they are unreadable or do not match, or the certificate is not a node certificate.
        """
        self._certificate = PemFile("peer.tls_cert", str(certificate))
        self._key = PemFile("peer.tls_key", str(key))
        self._ca = PemFile("peer.tls_ca", str(ca))
        self.server = self._context(ssl.PROTOCOL_TLS_SERVER)
        # Disable session resumption, so that every connection presents its certificate.
        self.server.num_tickets = 0
        self.client = self._context(ssl.PROTOCOL_TLS_CLIENT)
        self.own = _self_test(self.server, self.client, self._certificate)

    def _context(self, protocol: int) -> ssl.SSLContext:
        context = ssl.SSLContext(protocol)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False
        context.verify_mode = ssl.CERT_REQUIRED
        context.verify_flags |= ssl.VerifyFlags.VERIFY_X509_STRICT
        load_authorities(context, self._ca)
        load_pair(context, self._certificate, self._key)
        return context


def peer_tls(peer: Peer, node: Node) -> PeerTls:
    """Return the contexts of a node's peer port; raises TlsFilesError also if the certificate is another node's."""
    tls = PeerTls(peer.tls_cert, peer.tls_key, peer.tls_ca)
    name = tls.own.name
    if not name.covers(node.cluster, node.id):
        raise TlsFilesError(
            f"peer.tls_cert: {peer.tls_cert} is the certificate of node {name.name!r} of cluster {name.cluster!r}; "
            f"this is node {node.id!r} of cluster {node.cluster!r}"
        )
    return tls


def _self_test(server: ssl.SSLContext, client: ssl.SSLContext, file: PemFile) -> OwnCertificate:
    """Handshake with the node's own certificate, to detect at startup what peers would reject."""
    try:
        certificate = handshake_in_memory(client, server)
    except ssl.SSLCertVerificationError as error:
        raise TlsFilesError(f"{file} is refused by peer.tls_ca: {error.verify_message}") from error
    except ssl.SSLError as error:
        raise TlsFilesError(f"{file} cannot be used for TLS 1.3: {error.reason or error}") from error
    try:
        name = certificate_name(certificate)
    except InvalidName as error:
        raise TlsFilesError(f"{file}: {error}") from error
    if name.kind != "node":
        raise TlsFilesError(f"{file} is the certificate of a client, not of a node")
    return OwnCertificate(name, expires_ms(certificate))


def expires_ms(certificate: object) -> int:
    """Return the expiry of a `getpeercert()` certificate, in milliseconds since 1970."""
    assert isinstance(certificate, dict)
    return ssl.cert_time_to_seconds(certificate["notAfter"]) * 1000


def expiry_warning(holder: str, ends_ms: int, now_ms: int) -> str | None:
    """Return a log warning if a certificate has expired or expires within 30 days; otherwise None.

    Args:
        holder: Whose certificate it is.
        ends_ms: Its expiry, in milliseconds since 1970.
        now_ms: The wall clock, in milliseconds since 1970.
    """
    left_ms = ends_ms - now_ms
    if left_ms > _WARN_BEFORE_MS:
        return None
    if left_ms <= 0:
        return f"the certificate of {holder} has expired: its new connections are refused"
    return (
        f"the certificate of {holder} expires in {left_ms // _DAY_MS} days; issue a new one (`themis-admin certs node`)"
    )
