"""Validation across the `[peer]`, `[cluster]`, `[metadata]` and `[shards]` settings; called by `checks`."""

from __future__ import annotations

import ipaddress
from typing import TYPE_CHECKING, Final

from themis_server.config.addresses import format_host_port, parse_host_port
from themis_server.config.cluster_sections import Cluster, Metadata, Peer
from themis_server.config.files import check_readable

if TYPE_CHECKING:
    from themis_server.config.sections import Config, Shards

__all__ = ["check_cluster", "check_metadata", "check_peer", "check_shards"]

_FRAME_MARGIN_BYTES: Final = 1 << 20
"""Allowance for framing overhead around the largest command or response."""
_TOKENS_MAX: Final = 160_000
"""Per cluster. Each node indexes the table again when a range moves, which delays the cutover."""


def check_peer(config: Config, *, loopback: bool) -> list[str]:
    """Validate `[peer]`; `loopback` is whether `peer.host` is a loopback address."""
    peer = config.peer
    problems = _check_tls(peer)
    if peer.allow_insecure and peer.tls_cert:
        problems.append("peer.allow_insecure: conflicts with peer.tls_cert; remove it when using certificates")
    elif peer.allow_insecure and not loopback:
        problems.append(
            f"peer.allow_insecure: is accepted on a loopback address only, and peer.host is {peer.host}; use "
            "certificates instead (`themis-admin certs`)"
        )
    if peer.advertise:
        problems += _check_addresses("peer.advertise", (peer.advertise,))
    elif peer.enabled and is_wildcard(peer.host):
        problems.append(f"peer.advertise: must be set, other nodes cannot connect to peer.host = {peer.host}")
    elif peer.enabled:
        # Port 0 is resolved when the node listens; validate with a placeholder.
        problems += _check_addresses("peer.host", (format_host_port(peer.host, peer.port or 9080),))
    if peer.enabled:
        problems += _check_frames(config)
    return problems


def _check_tls(peer: Peer) -> list[str]:
    paths = {"tls_cert": peer.tls_cert, "tls_key": peer.tls_key, "tls_ca": peer.tls_ca}
    given = [key for key, path in paths.items() if path]
    problems = [
        f"peer.{key}: is empty although peer.{given[0]} is set; the peer port needs all three files"
        for key in paths
        if given and key not in given
    ]
    return problems + check_readable("peer", paths)


def _check_frames(config: Config) -> list[str]:
    limits, raft = config.limits, config.raft
    payload_limits = {
        "limits.batch_bytes_max": limits.batch_bytes_max,
        "limits.batch_response_bytes_max": limits.batch_response_bytes_max,
        "raft.entry_bytes_max": raft.entry_bytes_max,
        "raft.snapshot_chunk_bytes": raft.snapshot_chunk_bytes,
    }
    frame = config.peer.frame_bytes_max
    return [
        (
            f"peer.frame_bytes_max: {frame} is too small for {name} = {size}; nodes could not exchange such messages "
            f"(set at least {size + _FRAME_MARGIN_BYTES})"
        )
        for name, size in payload_limits.items()
        if frame < size + _FRAME_MARGIN_BYTES
    ]


def check_cluster(cluster: Cluster, peer: Peer) -> list[str]:
    """Validate `[cluster]`."""
    setting = "cluster.seeds" if cluster.seeds else "cluster.join"
    problems = _check_addresses(setting, cluster.contacts)
    problems += check_readable("cluster", {"secret_file": cluster.secret_file})
    if cluster.contacts and not peer.enabled:
        problems.append(f"{setting}: needs a peer port: peer.tls_cert, peer.tls_key and peer.tls_ca")
    if cluster.seeds and not cluster.secret_file:
        problems.append(
            "cluster.secret_file: is empty although cluster.seeds is set; create it with `themis-server keys new FILE`"
        )
    if cluster.seeds and cluster.join:
        problems.append("cluster.join: conflicts with cluster.seeds, through which the node joins; remove one of them")
    elif cluster.join and not cluster.join_token_file:
        problems.append("cluster.join_token_file: is empty although cluster.join is set; joining needs a token")
    return problems


def check_metadata(metadata: Metadata) -> list[str]:
    """Validate `[metadata]`."""
    paths = {"etcd_ca": metadata.etcd_ca, "etcd_cert": metadata.etcd_cert, "etcd_key": metadata.etcd_key}
    problems = _check_addresses("metadata.etcd_endpoints", metadata.etcd_endpoints)
    if metadata.store == "etcd" and not metadata.etcd_endpoints:
        problems.append("metadata.etcd_endpoints: is empty although metadata.store is etcd")
    if bool(metadata.etcd_cert) != bool(metadata.etcd_key):
        problems.append("metadata.etcd_cert, metadata.etcd_key: one is set and one is not; a certificate needs its key")
    if metadata.etcd_cert and not metadata.etcd_ca:
        problems.append("metadata.etcd_ca: is empty although metadata.etcd_cert is set; without it there is no TLS")
    return problems + check_readable("metadata", paths)


def check_shards(shards: Shards) -> list[str]:
    """Validate `[shards]`."""
    tokens = shards.count * shards.virtual_nodes
    if tokens <= _TOKENS_MAX:
        return []
    return [
        f"shards.virtual_nodes: {shards.virtual_nodes} for each of {shards.count} shards (shards.count) are "
        f"{tokens:,} tokens, and a cluster may have {_TOKENS_MAX:,}; set it to {_TOKENS_MAX // shards.count} or less"
    ]


def _check_addresses(setting: str, texts: tuple[str, ...]) -> list[str]:
    problems = []
    for text in texts:
        try:
            parse_host_port(text)
        except ValueError as error:
            problems.append(f"{setting}: {error}")
    return problems


def is_wildcard(host: str) -> bool:
    """Return whether a host is a wildcard address (0.0.0.0, ::), which cannot be connected to."""
    try:
        return ipaddress.ip_address(host).is_unspecified
    except ValueError:
        return False
