"""The TLS context of the client port, with diagnostics for rejected clients.

A client rejected during the handshake is sent the TLS alert, which its library turns into an error message. By default
asyncio and uvloop would close the connection first, and the client would see only a reset.
"""

from __future__ import annotations

import ssl
import time
from collections.abc import Callable
from typing import Final
from urllib.parse import urlsplit

from themis_server.config import Http
from themis_server.security.data_keys import DataKeys
from themis_server.security.handshake import handshake_in_memory
from themis_server.security.pem import PemFile, load_authorities, load_pair
from themis_server.security.tls import expires_ms, expiry_warning

__all__ = ["client_port", "client_port_warnings"]

_REASONS: Final = {
    "PEER_DID_NOT_RETURN_A_CERTIFICATE": "the client presented no certificate, but http.tls_client_ca requires one",
    "HTTP_REQUEST": "the client sent plain HTTP to an HTTPS port",
    "TLSV1_ALERT_UNKNOWN_CA": "the client does not trust the authority of http.tls_cert",
    "SSLV3_ALERT_BAD_CERTIFICATE": "the client rejects the certificate in http.tls_cert",
    "SSLV3_ALERT_CERTIFICATE_EXPIRED": "the client reports that http.tls_cert has expired",
}


class _AlertingConnection(ssl.SSLObject):
    """One TLS connection; a handshake failure is sent to the client before the event loop sees it."""

    received: ssl.MemoryBIO
    to_send: ssl.MemoryBIO
    on_rejected: Callable[[str], None]
    handshake_error: ssl.SSLError | None = None

    def do_handshake(self) -> None:
        """Continue the handshake; raises the exceptions that an event loop expects."""
        if self.handshake_error is None:
            try:
                return super().do_handshake()
            except (ssl.SSLWantReadError, ssl.SSLWantWriteError, ssl.SSLSyscallError):
                raise
            except ssl.SSLError as error:
                self.handshake_error = error
                self.on_rejected(_describe_error(error))
                if not self.to_send.pending:
                    raise
        self.received.read()
        # The loop now sends the pending alert and waits until the client closes or times out.
        raise ssl.SSLWantReadError


class _Context(ssl.SSLContext):
    on_rejected: Callable[[str], None]

    def wrap_bio(
        self,
        incoming: ssl.MemoryBIO,
        outgoing: ssl.MemoryBIO,
        server_side: bool = False,
        server_hostname: str | bytes | None = None,
        session: ssl.SSLSession | None = None,
    ) -> ssl.SSLObject:
        """Begin a connection."""
        connection = super().wrap_bio(incoming, outgoing, server_side, server_hostname, session)
        assert isinstance(connection, _AlertingConnection)
        connection.received, connection.to_send, connection.on_rejected = incoming, outgoing, self.on_rejected
        return connection


def client_port(http: Http, on_rejected: Callable[[str], None], keys: DataKeys | None = None) -> ssl.SSLContext:
    """Return the TLS context of the client port.

    Args:
        http: The `http` settings, with the certificate and key.
        on_rejected: Called with the reason when a handshake fails.
        keys: Decrypt a generated certificate.

    Raises TlsFilesError.
    """
    context = _Context(ssl.PROTOCOL_TLS_SERVER)
    context.verify_flags = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH).verify_flags
    context.sslobject_class = _AlertingConnection
    context.on_rejected = on_rejected
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    _load_pair(context, http, keys)
    if http.tls_client_ca:
        load_authorities(context, PemFile("http.tls_client_ca", http.tls_client_ca))
        context.verify_mode = ssl.CERT_REQUIRED
    return context


def client_port_warnings(http: Http, keys: DataKeys | None = None) -> list[str]:
    """Return one warning for each problem that lets the node start but will make client handshakes fail."""
    warnings = []
    client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Clients are expected to trust the issuer, so check only the certificate itself.
    client.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    load_authorities(client, PemFile("http.tls_cert", http.tls_cert, keys))
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    _load_pair(server, http, keys)
    now_ms = int(time.time() * 1000)
    try:
        certificate = handshake_in_memory(client, server, urlsplit(http.endpoint()).hostname)
    except ssl.SSLCertVerificationError as error:
        warnings.append(f"http.tls_cert: clients refuse {http.tls_cert}: {error.verify_message.rstrip('.')}")
    else:
        warning = expiry_warning(http.tls_cert, expires_ms(certificate), now_ms)
        warnings += [f"http.tls_cert: {warning}"] if warning else []
    if http.tls_client_ca:
        trusted = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        load_authorities(trusted, PemFile("http.tls_client_ca", http.tls_client_ca))
        expiries = [expires_ms(authority) for authority in trusted.get_ca_certs()]
        if expiries and max(expiries) <= now_ms:
            warnings.append(f"http.tls_client_ca: {http.tls_client_ca} has expired: every client is refused")
    return warnings


def _load_pair(context: ssl.SSLContext, http: Http, keys: DataKeys | None) -> None:
    load_pair(context, PemFile("http.tls_cert", http.tls_cert, keys), PemFile("http.tls_key", http.tls_key, keys))


def _describe_error(error: ssl.SSLError) -> str:
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"the client's certificate is refused: {error.verify_message}"
    reason = error.reason or "the handshake failed"
    return _REASONS.get(reason, reason.replace("_", " ").lower())
