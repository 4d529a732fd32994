"""Client-side TLS options."""

from __future__ import annotations

import codecs
import os
import ssl
from dataclasses import dataclass, field
from pathlib import Path

from themis.errors import ConfigurationError

__all__ = ["TlsOptions"]


@dataclass(frozen=True, slots=True)
class TlsOptions:
    """Server verification and the client's certificate.

    Args:
        ca_file: PEM file of the CAs to trust instead of the system's. Defaults to THEMIS_CA.
        cert_file: PEM file of the client's certificate chain, for mutual TLS.
        key_file: PEM file of its private key, if that is not in `cert_file`.
        key_password: The password of the private key.
        verify: False disables verification, which lets anyone impersonate the server. For experiments only.
    """

    ca_file: str | Path | None = None
    cert_file: str | Path | None = None
    key_file: str | Path | None = None
    key_password: str | None = field(default=None, repr=False)
    verify: bool = True

    def context(self) -> ssl.SSLContext:
        """The ssl.SSLContext of these options; raises ConfigurationError when a file is missing or wrong."""
        ca_file = self.ca_file or os.environ.get("THEMIS_CA")
        try:
            return self._context(ca_file)
        except (OSError, ValueError) as error:
            # Python's own error does not name the missing file.
            paths = [str(path) for path in (ca_file, self.cert_file, self.key_file) if path]
            why = next((f"{path} is UTF-16; save it as UTF-8" for path in paths if _is_utf_16(path)), error)
            raise ConfigurationError(
                f"the TLS files cannot be used ({', '.join(paths) or 'the system'}): {why}"
            ) from error

    def _context(self, ca_file: str | Path | None) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=str(ca_file) if ca_file else None)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        context.set_alpn_protocols(["http/1.1"])
        if not self.verify:
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
        if self.cert_file:
            context.load_cert_chain(
                str(self.cert_file), str(self.key_file) if self.key_file else None, self.key_password
            )
        return context


def _is_utf_16(path: str) -> bool:
    """Whether a file is UTF-16, as Windows PowerShell writes it. OpenSSL treats such a file as empty."""
    try:
        with open(path, "rb") as file:
            return file.read(2) in (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
    except OSError:  # the caller reports that
        return False
