"""Checks the configured TLS files before startup by loading them as the node will."""

from __future__ import annotations

import ssl

from themis_server.config import Config, ConfigError, Metadata
from themis_server.security.client_port import client_port, client_port_warnings
from themis_server.security.pem import PemFile, TlsFilesError, load_authorities, load_pair
from themis_server.security.tls import peer_tls

__all__ = ["check_tls_files"]


def check_tls_files(config: Config) -> list[str]:
    """Return one warning for each problem that lets the node start but will lock clients out.

    Raises ConfigError listing all files that prevent startup.
    """
    warnings, problems = [], []
    if config.http.tls:
        try:
            client_port(config.http, lambda _: None)
            warnings += client_port_warnings(config.http)
        except TlsFilesError as error:
            problems.append(str(error))
    if config.peer.tls_cert:
        try:
            peer_tls(config.peer, config.node)
        except TlsFilesError as error:
            problems.append(str(error))
    if config.metadata.store == "etcd":
        try:
            _check_etcd(config.metadata)
        except TlsFilesError as error:
            problems.append(str(error))
    if problems:
        raise ConfigError(problems)
    return warnings


def _check_etcd(metadata: Metadata) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_ciphers("DEFAULT:@SECLEVEL=0")  # gRPC has its own TLS library, which accepts older keys
    if metadata.etcd_ca:
        load_authorities(context, PemFile("metadata.etcd_ca", metadata.etcd_ca))
    if metadata.etcd_cert:
        load_pair(
            context,
            PemFile("metadata.etcd_cert", metadata.etcd_cert),
            PemFile("metadata.etcd_key", metadata.etcd_key),
        )
