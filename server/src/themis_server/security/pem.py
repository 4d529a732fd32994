"""Loads configured PEM files into a TLS context; errors name the setting, the file and the problem in one line."""

from __future__ import annotations

import re
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.portability import anonymous_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.text_files import read_normalized

__all__ = ["PemFile", "TlsFilesError", "load_authorities", "load_pair"]

_BEGIN: Final = re.compile(rb"^-----BEGIN ([A-Z0-9 ]+)-----", re.MULTILINE)
_BINARY: Final = b"\x30"
"""What DER and PKCS#12 files begin with."""


class TlsFilesError(Exception):
    """TLS files cannot be used; the message says which and why, in one line for an operator."""


class PemFile(NamedTuple):
    """A file, and the setting that names it."""

    setting: str
    path: str
    keys: DataKeys | None = None
    """Decrypt it, if this node generated it."""

    def __str__(self) -> str:
        return f"{self.setting}: {self.path}"


class _HasPassphrase(ValueError):
    pass


def load_authorities(context: ssl.SSLContext, authorities: PemFile) -> None:
    """Trust the certificates of a file. Raises TlsFilesError."""
    content = _read(authorities, "CERTIFICATE")
    try:
        with _as_file(content, authorities) as path:
            context.load_verify_locations(path)
    except (OSError, ValueError) as error:
        raise TlsFilesError(f"{authorities} has a certificate that cannot be read: {_reason(error)}") from error


def load_pair(context: ssl.SSLContext, certificate: PemFile, key: PemFile, *, prompt: bool = False) -> None:
    """Load a certificate chain and its private key.

    With `prompt`, a passphrase is read from the terminal; otherwise the key must have none. Raises TlsFilesError.
    """
    chain, secret = _read(certificate, "CERTIFICATE"), _read(key, "PRIVATE KEY")
    try:
        with _as_file(chain, certificate) as chain_path, _as_file(secret, key) as key_path:
            context.load_cert_chain(chain_path, key_path, password=None if prompt else _no_passphrase)
    except _HasPassphrase as error:
        raise TlsFilesError(
            f"{key} has a passphrase, which prevents unattended restarts; write the key without one "
            f"(openssl pkey -in {key.path} -out NEW)"
        ) from error
    except (OSError, ValueError) as error:
        if isinstance(error, ssl.SSLError) and error.reason in ("KEY_VALUES_MISMATCH", "KEY_TYPE_MISMATCH"):
            raise TlsFilesError(
                f"{key} is not the key of the first certificate in {certificate.path} ({certificate.setting})"
            ) from error
        raise TlsFilesError(f"{_damaged(certificate, key)} cannot be used: {_reason(error)}") from error


def _no_passphrase() -> str:
    raise _HasPassphrase


@contextmanager
def _as_file(content: bytes, original: PemFile) -> Iterator[str]:
    """Yield the path of a file with `content`, the original or a copy, since `ssl` loads keys only from files."""
    if content == Path(original.path).read_bytes():
        yield original.path
        return
    with anonymous_file("pem") as copy:
        copy.write(content)
        copy.seek(0)
        yield f"/dev/fd/{copy.fileno()}"


def _read(file: PemFile, label: str) -> bytes:
    """Read a PEM file, with specific errors where OpenSSL would only report `no start line`."""
    try:
        content = read_normalized(file.path, file.keys)
    except OSError as error:
        raise TlsFilesError(f"{file} cannot be read: {error.strerror}") from error
    found = {kind.decode() for kind in _BEGIN.findall(content)}
    if any(kind.endswith(label) and not kind.startswith("OPENSSH") for kind in found):
        return content
    description = label.lower()
    if found:
        raise TlsFilesError(f"{file} has no {description}, but: {', '.join(sorted(found)).lower()}")
    if content.startswith(_BINARY):
        raise TlsFilesError(f"{file} is not PEM but binary (DER or PKCS#12); openssl x509, pkey or pkcs12 convert it")
    raise TlsFilesError(f"{file} has no {description}: no line begins with -----BEGIN {label}-----")


def _damaged(certificate: PemFile, key: PemFile) -> PemFile:
    """Return which file of a pair cannot be read."""
    try:
        load_authorities(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), certificate)
    except TlsFilesError:
        return certificate
    return key


def _reason(error: Exception) -> str:
    reason = getattr(error, "reason", None) or getattr(error, "strerror", None) or str(error)
    return str(reason).replace("_", " ").lower()
