"""Validation across settings: conflicting combinations and missing files."""

from __future__ import annotations

import re
from ipaddress import ip_network
from urllib.parse import urlsplit

from themis_server.config.backup_sections import check_backup
from themis_server.config.cluster_checks import check_cluster, check_metadata, check_peer, check_shards, is_wildcard
from themis_server.config.encryption_sections import check_encryption
from themis_server.config.files import check_key_permissions, check_readable
from themis_server.config.oidc_checks import check_oidc
from themis_server.config.processes import check_processes
from themis_server.config.sections import Config, Http, Limits, Query, Raft, is_loopback
from themis_server.config.settings import SETTINGS
from themis_server.portability import HAS_PROC
from themis_server.quotes import strip_quotes

__all__ = ["check", "warnings"]


def check(config: Config) -> list[str]:
    """Return one line for each problem that prevents a node from starting with `config`.

    Accesses the file system only to check the configured TLS and key files.
    """
    return [
        *_check_tls(config.http),
        *_check_urls(config.http),
        *_check_proxies(config.http.trusted_proxies),
        *_check_limits(config.limits),
        *_check_raft(config.raft),
        *_check_pinned(config.storage.pinned_collections),
        *_check_query(config.query),
        *check_peer(config, loopback=is_loopback(config.peer.host)),
        *check_cluster(config.cluster, config.peer),
        *check_processes(config),
        *check_metadata(config.metadata),
        *check_shards(config.shards),
        *check_backup(config.backup, config.encryption, config.node.data_path),
        *check_oidc(config.oidc),
        *check_encryption(config.encryption, config.node.data_path),
    ]


def warnings(config: Config) -> list[str]:
    """Return one line for each risky but allowed setting; the node logs them at startup."""
    found = []
    if config.http.allow_open and not config.http.tls_client_ca:
        found.append(
            f"http.allow_open: whoever reaches {config.http.host} can read and drop everything until access is enforced"
            + (
                ""
                if config.http.tls or config.http.loopback
                else "; data, passwords and tokens cross the network in clear"
            )
        )
    if not HAS_PROC:
        found.append("query.memory_bytes_max: this system has no /proc, so a query that exceeds it is not stopped")
    if not config.raft.fsync:
        found.append("raft.fsync: disabled, a power failure loses acknowledged writes")
    if config.storage.disk_reserve_bytes == 0:
        found.append("storage.disk_reserve_bytes: 0, a full disk stops the node instead of refusing writes")
    found += _verbatim_warnings(config)
    found += check_key_permissions("http.tls_key", config.http.tls_key)
    found += check_key_permissions("peer.tls_key", config.peer.tls_key)
    found += check_key_permissions("cluster.secret_file", config.cluster.secret_file)
    found += check_key_permissions("metadata.etcd_key", config.metadata.etcd_key)
    found += check_key_permissions("encryption.key_file", config.encryption.key_file)
    found += check_key_permissions("backup.key_file", config.backup.key_file)
    return found


def _check_proxies(networks: tuple[str, ...]) -> list[str]:
    problems = []
    for network in networks:
        try:
            ip_network(network)
        except ValueError:
            problems.append(f"http.trusted_proxies: {network!r} is not an IP address, or a network like 10.0.0.0/24")
    return problems


def _check_pinned(names: tuple[str, ...]) -> list[str]:
    return [
        f"storage.pinned_collections: {name!r} is not NAMESPACE/COLLECTION, such as shop/prices"
        for name in names
        if not re.fullmatch("[^/]+/[^/]+", name)
    ]


def _verbatim_warnings(config: Config) -> list[str]:
    """Warn about verbatim values that keep their surrounding whitespace or quotes."""
    found = []
    for setting in SETTINGS.values():
        value = getattr(getattr(config, setting.section), setting.key)
        if isinstance(value, str) and not setting.secret and (plain := strip_quotes(value)) != value:
            found.append(
                f"{setting.name}: {value!r} is used with its surrounding spaces and quotes; it differs from {plain!r}"
            )
    return found


def _check_tls(http: Http) -> list[str]:
    problems = []
    if http.tls_cert and not http.tls_key:
        problems.append("http.tls_key: is empty although http.tls_cert is set; TLS needs both")
    if http.tls_key and not http.tls_cert:
        problems.append("http.tls_cert: is empty although http.tls_key is set; TLS needs both")
    if http.tls_client_ca and not http.tls_cert:
        problems.append("http.tls_client_ca: needs http.tls_cert and http.tls_key; client certificates require TLS")
    named = {"tls_cert": http.tls_cert, "tls_key": http.tls_key, "tls_client_ca": http.tls_client_ca}
    return problems + check_readable("http", named)


def _check_urls(http: Http) -> list[str]:
    problems = []
    if http.advertise and not _is_origin(http.advertise.rstrip("/")):
        problems.append(f"http.advertise: {http.advertise!r} is not a URL like https://db1.example.org:8080 (in ASCII)")
    elif http.tls and not http.advertise and is_wildcard(http.host):
        problems.append(f"http.advertise: must be set, clients cannot connect to http.host = {http.host}")
    for origin in http.cors_origins:
        if origin == "*":
            problems.append(
                'http.cors_origins: "*" would let every page that is open in a browser of this machine read and write '
                "the data; list the origins"
            )
        elif not _is_origin(origin):
            problems.append(
                f"http.cors_origins: {origin!r} is not an origin like https://console.example.org (in ASCII)"
            )
    return problems


def _is_origin(text: str) -> bool:
    try:
        parts = urlsplit(text)
        port = parts.port
    except ValueError:
        return False
    if not text.isascii():  # a browser sends the name in its ASCII form (xn--...)
        return False
    if parts.scheme not in ("http", "https") or not parts.hostname or (port is not None and port == 0):
        return False
    # An origin is only scheme, host and port; reassembling it exposes any path or user info.
    host = f"[{parts.hostname}]" if ":" in parts.hostname else parts.hostname
    return text.lower() == f"{parts.scheme}://{host}" + ("" if port is None else f":{port}")


def _check_limits(limits: Limits) -> list[str]:
    must_hold = (
        ("body_bytes_max", "batch_bytes_max", "a batch of one entity must fit"),
        ("body_bytes_max", "batch_response_bytes_max", "a response of one entity must fit"),
        ("batch_bytes_max", "bodies_bytes_max", "otherwise the largest batch could never be received"),
        ("batch_bytes_max", "proposal_bytes_max", "otherwise the largest batch could never be accepted"),
    )
    return [
        f"limits.{larger}: {getattr(limits, larger)} is below limits.{smaller} = {getattr(limits, smaller)}; {reason}"
        for smaller, larger, reason in must_hold
        if getattr(limits, larger) < getattr(limits, smaller)
    ]


def _check_raft(raft: Raft) -> list[str]:
    if raft.heartbeat_ticks < raft.election_ticks:
        return []
    return [
        f"raft.election_ticks: {raft.election_ticks} is not above raft.heartbeat_ticks = {raft.heartbeat_ticks}; "
        "followers would start elections between heartbeats (ten times heartbeat_ticks is typical)"
    ]


def _check_query(query: Query) -> list[str]:
    if query.memory_total_bytes_max >= query.memory_bytes_max:
        return []
    return [
        f"query.memory_total_bytes_max: {query.memory_total_bytes_max} is less than the limit of one query "
        f"(query.memory_bytes_max = {query.memory_bytes_max})"
    ]
