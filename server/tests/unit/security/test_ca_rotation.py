"""The CA rotation procedure of docs/operate/tls.md: no handshake fails at any point."""

from __future__ import annotations

import ssl
from collections.abc import Callable
from datetime import UTC, datetime
from itertools import product
from pathlib import Path
from typing import NamedTuple

import pytest

from themis_server.config.sections import Http
from themis_server.node.wiring.services import client_tls
from themis_server.security.certificates import CertificateFiles, issue_client, issue_node, make_ca
from themis_server.security.tls import PeerTls

pytestmark = pytest.mark.medium

NOW = datetime.now(UTC)


class Credentials(NamedTuple):
    """The trusted CAs and the certificate of a node or client at one moment."""

    trusts: str
    shows: str


STEPS = {
    "1 both authorities for everybody": (Credentials("old", "old"), Credentials("both", "old")),
    "2 new certificates for everybody": (Credentials("both", "old"), Credentials("both", "new")),
    "3 the old authority goes": (Credentials("both", "new"), Credentials("new", "new")),
}
"""The credentials before and after each step; holders may take a step in any order."""


class Cluster:
    """The files of a cluster that has two authorities of one name."""

    def __init__(self, folder: Path) -> None:
        self.nodes: dict[str, CertificateFiles] = {}
        self.clients: dict[str, CertificateFiles] = {}
        self.trusted: dict[str, Path] = {"both": folder / "both.pem"}
        for name in ("old", "new"):
            authority = make_ca(folder / name, "shop", now=NOW)
            self.nodes[name] = issue_node(authority, "node-1", ["localhost"], folder / name, now=NOW)
            self.clients[name] = issue_client(authority, "app", folder / name, now=NOW)
            self.trusted[name] = authority.file
        self.trusted["both"].write_bytes(self.trusted["old"].read_bytes() + self.trusted["new"].read_bytes())

    def peers(self, caller: Credentials, called: Credentials) -> bool:
        """Whether one node takes the other at the peer port."""
        ends = [PeerTls(*self.nodes[node.shows][:2], self.trusted[node.trusts]) for node in (caller, called)]
        return shake_hands(ends[0].client, ends[1].server)

    def served(self, client: Credentials, node: Credentials) -> bool:
        """Whether a client and the client port of a node take each other."""
        certificate, key, _ = map(str, self.nodes[node.shows])
        port = client_tls(Http(tls_cert=certificate, tls_key=key, tls_client_ca=str(self.trusted[node.trusts])))
        context = ssl.create_default_context(cafile=self.trusted[client.trusts])
        context.load_cert_chain(*self.clients[client.shows][:2])
        assert port is not None
        return shake_hands(context, port)


def shake_hands(client: ssl.SSLContext, server: ssl.SSLContext) -> bool:
    """Whether both ends take each other's certificate."""
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    caller = client.wrap_bio(to_client, to_server, server_hostname="localhost")
    called = server.wrap_bio(to_server, to_client, server_side=True)
    done = set()
    for end in (caller, called) * 4:
        try:
            end.do_handshake()
            done.add(end)
        except ssl.SSLWantReadError:
            continue
        except ssl.SSLError:
            return False
    return len(done) == 2


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    return Cluster(tmp_path_factory.mktemp("certs"))


@pytest.mark.parametrize("meet", [Cluster.peers, Cluster.served])
@pytest.mark.parametrize("step", STEPS)
def test_no_handshake_fails_in_the_middle_of_a_rotation_step(
    cluster: Cluster, step: str, meet: Callable[[Cluster, Credentials, Credentials], bool]
) -> None:
    assert all(meet(cluster, one, other) for one, other in product(STEPS[step], repeat=2))


def test_a_client_that_is_left_out_of_a_step_is_locked_out_by_the_next(cluster: Cluster) -> None:
    assert not cluster.served(Credentials("old", "old"), Credentials("both", "new"))
    assert not cluster.served(Credentials("both", "old"), Credentials("new", "new"))
