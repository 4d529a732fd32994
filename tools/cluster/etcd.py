"""Runs the etcd members of a local cluster that stores its metadata in etcd, with mutual TLS.

Uses the etcd on the PATH; nothing is downloaded.
"""

from __future__ import annotations

import contextlib
import shutil
import ssl
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

from themis_server.security import certificates
from tools.cluster import process
from tools.cluster.state import ClusterError, EtcdState

CLIENT_OFFSET: Final = 2000
PEER_OFFSET: Final = 3000
"""The offset from the nodes' client ports."""

_AUTHORITY: Final = "etcd"
_CLIENT: Final = "themis"
"""The common name of the nodes' client certificate, which etcd uses as the user name."""
_ANSWER_TIMEOUT_S: Final = 2.0


def plan(directory: Path, count: int, hosts: Sequence[str], base_port: int) -> list[EtcdState]:
    """Describe the etcd members without creating them.

    Args:
        directory: The cluster's directory.
        count: How many members.
        hosts: The address of each.
        base_port: Client port of the first node of the cluster.
    """
    home = directory / "etcd"
    names = ["etcd"] if count == 1 else [f"etcd-{number}" for number in range(1, count + 1)]
    return [
        EtcdState(
            id=name,
            client=f"{host}:{base_port + CLIENT_OFFSET + offset}",
            peer=f"{host}:{base_port + PEER_OFFSET + offset}",
            data=str(home / name),
            log=str(directory / f"{name}.log"),
            certs=str(home / "certs"),
        )
        for offset, (name, host) in enumerate(zip(names, hosts, strict=True))
    ]


def issue(members: Sequence[EtcdState]) -> None:
    """Create a CA and the certificates for the etcd members and the nodes.

    etcd has a separate CA, because a certificate from the cluster's CA would authenticate a member as a node.
    """
    directory = Path(members[0].certs)
    directory.parent.mkdir(mode=0o700)
    now = datetime.now(UTC)
    authority = certificates.make_ca(directory, _AUTHORITY, now=now)
    for member in members:
        certificates.issue_node(authority, member.id, [_host(member.client)], directory, now=now)
    certificates.issue_client(authority, _CLIENT, directory, now=now)


def settings(members: Sequence[EtcdState]) -> dict[str, str]:
    """Return the settings of nodes that keep their metadata there."""
    if not members:
        return {}
    certs = Path(members[0].certs)
    return {
        "metadata.store": "etcd",
        "metadata.etcd_endpoints": ",".join(member.client for member in members),
        "metadata.etcd_ca": str(certs / "ca.pem"),
        "metadata.etcd_cert": str(certs / f"{_CLIENT}.pem"),
        "metadata.etcd_key": str(certs / f"{_CLIENT}-key.pem"),
    }


def require() -> str:
    """Return the program; raises `ClusterError` if this machine has none."""
    found = shutil.which("etcd")
    if found is None:
        raise ClusterError("etcd is not installed; on Debian: apt-get install -y etcd-server")
    return found


def spawn(member: EtcdState, members: Sequence[EtcdState]) -> None:
    """Start a member; `members` are all of its cluster. Does not wait until it answers."""
    certs = Path(member.certs)
    ca, cert, key = str(certs / "ca.pem"), str(certs / f"{member.id}.pem"), str(certs / f"{member.id}-key.pem")
    client, peer = f"https://{member.client}", f"https://{member.peer}"
    command = [require(), "--name", member.id, "--data-dir", member.data, "--logger", "zap", "--log-level", "warn"]
    command += ["--listen-client-urls", client, "--advertise-client-urls", client]
    command += ["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer]
    command += ["--initial-cluster", ",".join(f"{other.id}=https://{other.peer}" for other in members)]
    command += ["--cert-file", cert, "--key-file", key, "--client-cert-auth", "--trusted-ca-file", ca]
    command += ["--peer-cert-file", cert, "--peer-key-file", key]
    command += ["--peer-client-cert-auth", "--peer-trusted-ca-file", ca]
    process.launch(member, command)


def start(members: Sequence[EtcdState]) -> list[EtcdState]:
    """Start the stopped members, wait until all are ready, and return those that were started."""
    stopped = [member for member in members if not process.alive(member)]
    for member in stopped:
        spawn(member, members)
    for member in members:
        wait_ready(member)
    return stopped


def wait_ready(member: EtcdState) -> None:
    """Wait until a member serves, which takes a majority of them; raises `ClusterError`."""
    process.wait_started(member, lambda: healthy(member))


def healthy(member: EtcdState) -> bool:
    """Whether a member reports itself healthy."""
    certs = Path(member.certs)
    context = ssl.create_default_context(cafile=str(certs / "ca.pem"))
    context.load_cert_chain(certs / f"{_CLIENT}.pem", certs / f"{_CLIENT}-key.pem")
    with contextlib.suppress(ConnectionError):
        url = f"https://{member.client}/health"
        return b'"true"' in process.request("GET", url, timeout_s=_ANSWER_TIMEOUT_S, tls=context)[1]
    return False


def _host(address: str) -> str:
    return address.rpartition(":")[0]
