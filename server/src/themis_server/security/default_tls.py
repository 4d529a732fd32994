"""TLS for a client port that must have it, but has no `http.tls_cert`.

A node with a peer certificate serves that, so clients trust all nodes through the cluster's CA. Any other node creates
a CA and a certificate in `tls/` of its data directory. Clients fetch the CA from `/ca.pem` and check its fingerprint.
"""

from __future__ import annotations

import hashlib
import re
import shutil
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from msgspec.structs import replace

from themis_server.config import Config, is_loopback, machine
from themis_server.config.addresses import format_host_port, parse_host_port
from themis_server.config.cluster_checks import is_wildcard
from themis_server.security.data_keys import DataKeys
from themis_server.security.pem import TlsFilesError
from themis_server.security.private_files import read_private, rename_durably, write_private
from themis_server.security.text_files import read_normalized

__all__ = ["AUTHORITY_PATH", "authority_file", "ensure_certificate", "fingerprint", "read_authority", "with_defaults"]

AUTHORITY_PATH: Final = "/ca.pem"
_RENEW_BEFORE: Final = timedelta(days=90)
_CERTIFICATE: Final = re.compile(rb"^-----BEGIN CERTIFICATE-----\n[^-]+-----END CERTIFICATE-----\n", re.MULTILINE)


def with_defaults(config: Config, bound_host: str, bound_port: int) -> Config:
    """Fill in the certificate and the advertised URL of a client port that is bound to this address."""
    http, peer = config.http, config.peer
    if http.requires_login and not http.tls:
        generated = str(_generated_file(config))
        http = replace(http, tls_cert=peer.tls_cert or generated, tls_key=peer.tls_key or generated)
    if is_wildcard(bound_host) and not http.advertise:
        address = format_host_port(_reachable_host(config, has_ipv6=":" in bound_host), bound_port)
        http = replace(http, advertise=f"{'https' if http.tls else 'http'}://{address}")
    return replace(config, http=http)


def _reachable_host(config: Config, *, has_ipv6: bool) -> str:
    peer = config.peer
    if peer.enabled:
        host = parse_host_port(peer.advertise)[0] if peer.advertise else peer.host
        if not is_loopback(host):
            return host
    return next((address for address in machine.addresses() if has_ipv6 or ":" not in address), "localhost")


def _generated_file(config: Config) -> Path:
    """Return the file with the key and the certificate. They share one, so that they are replaced together."""
    return config.node.data_path / "tls" / "server.pem"


def authority_file(config: Config) -> Path | None:
    """Return the CA that clients may fetch, given the result of `with_defaults`; None if it is not ours."""
    if not config.http.requires_login:
        return None
    if config.http.tls_cert == config.peer.tls_cert:
        return Path(config.peer.tls_ca)
    generated = _generated_file(config)
    return generated.with_name("ca.pem") if config.http.tls_cert == str(generated) else None


def read_authority(file: Path) -> bytes:
    """Return the certificates of a PEM file, without any key that it may also hold; raises `OSError`."""
    return b"".join(_CERTIFICATE.findall(read_normalized(file)))


def fingerprint(authority: bytes) -> str:
    """Return the fingerprint of a CA file: its SHA-256, so that `sha256sum` can check it too."""
    return f"sha256:{hashlib.sha256(authority).hexdigest()}"


def ensure_certificate(config: Config, now: datetime, keys: DataKeys | None = None) -> bool:
    """Create the generated certificate if it is used and is missing, expires soon, or lacks the advertised host.

    `config` is the result of `with_defaults`, and the caller holds the data directory's lock. Returns whether there is
    a new certificate. With `keys`, only `ca.pem` is readable. Raises TlsFilesError.
    """
    file = _generated_file(config)
    if config.http.tls_cert != str(file):
        return False
    from themis_server.security import certificates  # other nodes are spared its memory

    directory, scratch = file.parent, file.parent.with_name("tls.partial")
    advertised = machine.normalize_host(urlsplit(config.http.endpoint()).hostname or "")
    try:
        if file.exists():
            certificates.check_signatures(directory / "ca.pem", file, keys)
    except certificates.CertificateError as error:
        raise TlsFilesError(
            f"{error}\nClients have a copy of ca.pem. Delete server.pem for a new certificate, or {directory} for a "
            "new CA, which clients must then trust. Name a certificate of your own in http.tls_cert."
        ) from error
    try:
        shutil.rmtree(scratch, ignore_errors=True)
        if not directory.exists():
            certificates.make_ca(scratch, config.node.cluster, now=now, data_keys=keys)
            rename_durably(scratch, directory)
        known = certificates.hosts_of(file, keys) if file.exists() else set()
        if known and not (directory / "ca-key.pem").exists():
            return False  # the operator has taken the CA's key away, and with it the renewals
        if advertised in known and certificates.expiry_of(file, keys) - now > _RENEW_BEFORE:
            return False
        hosts = list(dict.fromkeys([advertised, *filter(certificates.is_host, machine.hosts())]))
        authority = certificates.load_ca(directory, keys)
        issued = certificates.issue_node(authority, config.node.id, hosts, scratch, now=now)
        write_private(file, read_private(issued.certificate, keys) + read_private(issued.key, keys), keys)
        shutil.rmtree(scratch)
    except (certificates.CertificateError, OSError) as error:
        raise TlsFilesError(f"cannot create {file}: {error}; correct that, or set http.tls_cert") from error
    return True
