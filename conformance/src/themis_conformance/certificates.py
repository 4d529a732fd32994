"""A per-run certificate authority for scripted TLS clusters and their clients."""

from __future__ import annotations

import ssl
import tempfile
from pathlib import Path

import trustme

__all__ = ["Authority"]


class Authority:
    """Issues certificates into a temporary directory, which `close` removes.

    `files` holds the values of ${tls.*}: the CA certificate, and a client certificate with its key.
    """

    def __init__(self) -> None:
        self._directory = tempfile.TemporaryDirectory(prefix="themis-conformance-")
        self._ca = trustme.CA()
        self._server = self._ca.issue_cert("localhost", "127.0.0.1")
        self._other_host = self._ca.issue_cert("other.example")
        # trustme writes an EC key as SEC 1, which Java does not read.
        client = self._ca.issue_cert("localhost", common_name="client", key_type=trustme.KeyType.RSA)
        pems = {
            "ca_file": self._ca.cert_pem,
            "cert_file": client.cert_chain_pems[0],
            "key_file": client.private_key_pem,
        }
        self.files = {name: str(Path(self._directory.name, f"{name}.pem")) for name in pems}
        for name, pem in pems.items():
            pem.write_to_path(self.files[name])

    def close(self) -> None:
        """Remove the files."""
        self._directory.cleanup()

    def server_context(self, *, client_certificates: bool, other_host: bool = False) -> ssl.SSLContext:
        """Return the TLS context for a scripted node."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        (self._other_host if other_host else self._server).configure_cert(context)
        context.set_alpn_protocols(["http/1.1"])
        if client_certificates:
            context.verify_mode = ssl.CERT_REQUIRED
            self._ca.configure_trust(context)
        return context
