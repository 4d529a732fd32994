"""Creates the cluster's certificate authority and issues node and client certificates.

Certificates are X.509 with ECDSA on P-256, which every TLS library supports. The authority is a directory with `ca.pem`
and `ca-key.pem`. Its key can admit any node, so it must not be stored on a node with a peer port. Private keys are
written with mode 0600 and never overwrite a file.

A node imports this module only to generate its certificate: `cryptography` costs it 16 MiB of memory.
"""

from __future__ import annotations

import ipaddress
import os
import re
import stat
from collections.abc import Sequence
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final, NamedTuple

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import pkcs12
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from themis_server.portability import sync_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.names import CertificateName
from themis_server.security.private_files import create_encrypted
from themis_server.security.text_files import read_normalized

__all__ = [
    "Authority",
    "CertificateError",
    "CertificateFiles",
    "check_signatures",
    "expiry_of",
    "hosts_of",
    "is_host",
    "issue_client",
    "issue_node",
    "load_ca",
    "make_ca",
    "write_pkcs12",
]

CA_DAYS: Final = 3650
NODE_DAYS: Final = 825
"""The longest validity, including the last second, that Apple systems accept for a server under a user-added CA."""

_BACKDATED: Final = timedelta(days=1)
"""Certificates are valid from one day ago, to tolerate clock skew."""

_HOST_NAME: Final = re.compile(r"(\*\.)?[A-Za-z0-9_.-]+", re.ASCII)
_CA_FILE: Final = "ca.pem"
_CA_KEY_FILE: Final = "ca-key.pem"


class CertificateError(Exception):
    """A certificate cannot be created or read; the message gives the file and the reason."""


class Authority(NamedTuple):
    """A cluster's certificate authority with its key."""

    cluster: str
    certificate: x509.Certificate
    key: ec.EllipticCurvePrivateKey
    file: Path
    data_keys: DataKeys | None = None
    """Those of an encrypted node. They encrypt the CA's key, and the keys and certificates that it issues."""
    also_trusted: tuple[x509.Certificate, ...] = ()
    """The other CAs in `file`, during a rotation. Each copy of the CA includes them."""


class CertificateFiles(NamedTuple):
    """The files that a node or a client is configured with."""

    certificate: Path
    key: Path
    ca: Path


def make_ca(
    directory: Path, cluster: str, *, now: datetime, valid_days: int = CA_DAYS, data_keys: DataKeys | None = None
) -> Authority:
    """Create a certificate authority in `directory`, which is created if missing.

    Args:
        directory: Receives `ca.pem` and `ca-key.pem`.
        cluster: `node.cluster` of the nodes that will get certificates.
        now: The current time, with a time zone.
        valid_days: The validity period.
        data_keys: See `Authority`.

    Raises CertificateError if one exists already, since a new one would lock out every node with a certificate from it.
    Raises InvalidName if `cluster` is not a valid cluster name.
    """
    CertificateName(cluster, "node", "any").checked()
    if (directory / _CA_FILE).exists() or (directory / _CA_KEY_FILE).exists():
        raise CertificateError(f"{directory} has a certificate authority already; it is not overwritten")
    directory.mkdir(parents=True, exist_ok=True)
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, cluster),
            x509.NameAttribute(NameOID.COMMON_NAME, f"ThemisDB cluster {cluster}"[:64]),
        ]
    )
    certificate = (
        _builder(name, name, key, now, valid_days)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_key_usage(authority=True), critical=True)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(key.public_key()), critical=False)
        .sign(key, hashes.SHA256())
    )
    # Write the key first: a certificate without its key is useless and would block the next attempt.
    _write(directory / _CA_KEY_FILE, _key_pem(key), data_keys, private=True)
    _write(directory / _CA_FILE, _certificate_pem(certificate))
    return Authority(cluster, certificate, key, directory / _CA_FILE, data_keys)


def load_ca(directory: Path, data_keys: DataKeys | None = None) -> Authority:
    """Read the certificate authority that `make_ca` wrote into `directory`.

    Raises CertificateError if it is missing, its key is readable by other users, or the key does not match.
    """
    file, key_file = directory / _CA_FILE, directory / _CA_KEY_FILE
    try:
        if key_file.stat().st_mode & (stat.S_IRWXG | stat.S_IRWXO):
            raise CertificateError(f"{key_file} can be read by other users; make it `chmod 600` (or a new authority)")
        trusted = x509.load_pem_x509_certificates(read_normalized(file))
        key = serialization.load_pem_private_key(read_normalized(key_file, data_keys), password=None)
    except OSError as error:
        raise CertificateError(
            f"no certificate authority in {directory}: {error.strerror}: {error.filename}"
        ) from error
    except (ValueError, TypeError) as error:
        raise CertificateError(f"{directory} has a certificate authority that cannot be read") from error
    certificate = next((one for one in trusted if one.public_key() == key.public_key()), None)
    if not isinstance(key, ec.EllipticCurvePrivateKey) or certificate is None:
        raise CertificateError(f"{key_file} is not the key of {file}")
    organizations = certificate.subject.get_attributes_for_oid(NameOID.ORGANIZATION_NAME)
    if len(organizations) != 1:
        raise CertificateError(f"{file} does not name a cluster")
    others = tuple([one for one in trusted if one != certificate])
    return Authority(str(organizations[0].value), certificate, key, file, data_keys, others)


def issue_node(
    authority: Authority,
    node_id: str,
    hosts: Sequence[str],
    directory: Path,
    *,
    now: datetime,
    valid_days: int = NODE_DAYS,
) -> CertificateFiles:
    """Issue a node's key and certificate, and write them with a copy of the CA to `directory`.

    Args:
        authority: The CA of the node's cluster.
        node_id: `node.id`.
        hosts: The node's host names and addresses. Only HTTPS clients check them; nodes check the URI.
        directory: Receives `NODE_ID.pem`, `NODE_ID-key.pem` and `ca.pem`; created if missing.
        now: The current time, with a time zone.
        valid_days: The validity period; capped at that of the authority.

    Raises CertificateError if one of the node's files exists already, or a host is invalid.
    """
    return _issue(authority, CertificateName(authority.cluster, "node", node_id), hosts, directory, now, valid_days)


def issue_client(
    authority: Authority, name: str, directory: Path, *, now: datetime, valid_days: int = NODE_DAYS
) -> CertificateFiles:
    """Make a client's key and certificate (`http.tls_client_ca`); the peer port does not accept it.

    Arguments and errors are those of `issue_node`.
    """
    return _issue(authority, CertificateName(authority.cluster, "client", name), (), directory, now, valid_days)


def write_pkcs12(issued: CertificateFiles, file: Path, passphrase: str) -> None:
    """Write a PKCS#12 bundle of a certificate, its key and its CA, for import into a browser.

    Raises CertificateError if the file exists.
    """
    # Apple's keychain supports no newer encryption, and reports it as a wrong passphrase.
    encryption = (
        serialization.PrivateFormat.PKCS12.encryption_builder()
        .kdf_rounds(50_000)
        .key_cert_algorithm(pkcs12.PBES.PBESv1SHA1And3KeyTripleDESCBC)
        .hmac_hash(hashes.SHA1())
        .build(passphrase.encode())
    )
    key = serialization.load_pem_private_key(read_normalized(issued.key), password=None)
    assert isinstance(key, ec.EllipticCurvePrivateKey)
    certificate, authority = (
        x509.load_pem_x509_certificate(read_normalized(pem)) for pem in (issued.certificate, issued.ca)
    )
    name = f"ThemisDB {issued.certificate.stem}".encode()
    _write(file, pkcs12.serialize_key_and_certificates(name, key, certificate, [authority], encryption), private=True)


def hosts_of(certificate: Path, data_keys: DataKeys | None = None) -> set[str]:
    """Return the names and addresses that a certificate is for. Raises CertificateError if it cannot be read."""
    try:
        loaded = x509.load_pem_x509_certificate(read_normalized(certificate, data_keys))
        names = loaded.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except (OSError, ValueError, x509.ExtensionNotFound) as error:
        raise CertificateError(f"{certificate} cannot be read: {error}") from error
    return {*names.get_values_for_type(x509.DNSName), *map(str, names.get_values_for_type(x509.IPAddress))}


def expiry_of(certificate: Path, data_keys: DataKeys | None = None) -> datetime:
    """Return when a certificate expires. Raises CertificateError if it cannot be read."""
    try:
        return x509.load_pem_x509_certificate(read_normalized(certificate, data_keys)).not_valid_after_utc
    except (OSError, ValueError) as error:
        raise CertificateError(f"{certificate} cannot be read: {error}") from error


def check_signatures(authority: Path, certificate: Path, data_keys: DataKeys | None = None) -> None:
    """Raise CertificateError unless a self-signed CA, and a certificate that it has issued, are intact."""
    for file in (authority, certificate):
        try:
            issuer = x509.load_pem_x509_certificate(read_normalized(authority))
            x509.load_pem_x509_certificate(read_normalized(file, data_keys)).verify_directly_issued_by(issuer)
        except (OSError, ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm, x509.InvalidVersion) as error:
            raise CertificateError(f"{file} cannot be read: {str(error) or 'its signature is wrong'}") from error


def is_host(host: str) -> bool:
    """Whether a certificate can name this host."""
    try:
        _host(host)
    except CertificateError:
        return False
    return True


def _issue(
    authority: Authority, holder: CertificateName, hosts: Sequence[str], directory: Path, now: datetime, valid_days: int
) -> CertificateFiles:
    holder.checked()
    issued = CertificateFiles(
        directory / f"{holder.name}.pem", directory / f"{holder.name}-key.pem", directory / _CA_FILE
    )
    for file in issued[:2]:
        if file.exists() or file.name in (_CA_FILE, _CA_KEY_FILE):
            raise CertificateError(f"{file} already exists; it is not overwritten")
    ca_pems = [_certificate_pem(one) for one in (authority.certificate, *authority.also_trusted)]
    if issued.ca.exists() and not all(pem in read_normalized(issued.ca) for pem in ca_pems):
        raise CertificateError(f"{issued.ca} is another certificate authority; it is not overwritten")
    key = ec.generate_private_key(ec.SECP256R1())
    names: list[x509.GeneralName] = [x509.UniformResourceIdentifier(holder.uri), *map(_host, hosts)]
    purposes = [ExtendedKeyUsageOID.CLIENT_AUTH]
    if holder.kind == "node":
        purposes.append(ExtendedKeyUsageOID.SERVER_AUTH)
    subject = x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, holder.cluster),
            x509.NameAttribute(NameOID.ORGANIZATIONAL_UNIT_NAME, holder.kind),
            x509.NameAttribute(NameOID.COMMON_NAME, holder.name[:64]),
        ]
    )
    days_left = (authority.certificate.not_valid_after_utc - now) / timedelta(days=1)
    if days_left <= 0:
        raise CertificateError(f"the certificate authority {authority.file} has expired")
    validity_days = min(valid_days, days_left)
    if valid_days <= NODE_DAYS:
        validity_days = min(validity_days, (timedelta(days=NODE_DAYS, seconds=-1) - _BACKDATED) / timedelta(days=1))
    certificate = (
        _builder(subject, authority.certificate.subject, key, now, validity_days)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_key_usage(authority=False), critical=True)
        .add_extension(x509.ExtendedKeyUsage(purposes), critical=False)
        .add_extension(x509.SubjectAlternativeName(names), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(authority.key.public_key()), critical=False)
        .sign(authority.key, hashes.SHA256())
    )
    directory.mkdir(parents=True, exist_ok=True)
    _write(issued.key, _key_pem(key), authority.data_keys, private=True)
    _write(issued.certificate, _certificate_pem(certificate), authority.data_keys)
    if not issued.ca.exists():
        _write(issued.ca, b"".join(ca_pems))
    return issued


def _builder(
    subject: x509.Name, issuer: x509.Name, key: ec.EllipticCurvePrivateKey, now: datetime, valid_days: float
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - _BACKDATED)
        .not_valid_after(now + timedelta(days=valid_days))
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def _key_usage(*, authority: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=True,
        key_cert_sign=authority,
        crl_sign=authority,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )


def _host(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(host))
    except ValueError:
        pass
    try:
        name = host.encode("idna").decode()
        if not _HOST_NAME.fullmatch(name):
            raise ValueError(name)
        return x509.DNSName(name)
    except ValueError as error:
        raise CertificateError(f"{host!r} is neither an address nor a host name") from error


def _key_pem(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )


def _certificate_pem(certificate: x509.Certificate) -> bytes:
    return certificate.public_bytes(serialization.Encoding.PEM)


def _write(file: Path, content: bytes, data_keys: DataKeys | None = None, *, private: bool = False) -> None:
    """Write a new file; a private one is never open to others, not even for a moment."""
    try:
        if data_keys is not None:
            create_encrypted(file, content, data_keys)
            return
        descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600 if private else 0o644)
    except FileExistsError as error:
        raise CertificateError(f"{file} already exists; it is not overwritten") from error
    with open(descriptor, "wb") as stream:
        stream.write(content)
        stream.flush()
        sync_file(stream.fileno())
