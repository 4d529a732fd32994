"""Peer authorization by release and by topology epoch."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server import __version__
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Topology
from themis_server.node.membership.peer_port import PeerAuthorizer
from themis_server.peer import Identity
from themis_server.storage.directory import FORMAT
from themis_server.storage.directory import Identity as DirectoryIdentity

MAJOR, MINOR = map(int, __version__.split(".")[:2])
OTHER = node(1)


def seen(release: str) -> Topology:
    return replace(topologies.initial(OTHER, 2, 1), release=release)


def make_authorizer(release: str, data_dir: Path) -> PeerAuthorizer:
    config = replace(Config(), node=replace(Config().node, data_dir=str(data_dir)))
    directory = DirectoryIdentity(FORMAT, config.node.id, config.node.cluster, 2, 1, "1" * 32)
    return PeerAuthorizer(config, directory, seen(release))


@pytest.mark.parametrize(
    ("release", "taken"),
    [
        (f"{MAJOR}.{MINOR}.9", True),
        (f"{MAJOR}.{MINOR + 1}.0", True),
        (f"{MAJOR}.{MINOR + 2}.0", False),
        (f"{MAJOR + 1}.{MINOR}.0", False),
    ],
)
def test_a_peer_with_too_distant_a_release_is_rejected(release: str, taken: bool, tmp_path: Path) -> None:
    greeting = Identity("themis", OTHER.node_id, OTHER.raft_id, OTHER.instance, 1, release)

    refusal = make_authorizer(f"{MAJOR}.{MINOR}", tmp_path).admit(greeting)

    if taken:
        assert refusal is None
    else:
        assert refusal is not None
        assert refusal.code == "version_unsupported"
        assert release in refusal.detail


def test_a_peer_older_than_the_cluster_release_is_rejected(tmp_path: Path) -> None:
    known = make_authorizer("", tmp_path)
    known.topology = seen(f"{MAJOR}.{MINOR + 1}")

    refusal = known.admit(Identity("themis", OTHER.node_id, OTHER.raft_id, OTHER.instance, 1, __version__))

    assert refusal is not None
    assert refusal.code == "version_unsupported"
    assert __version__ in refusal.detail
    assert f"{MAJOR}.{MINOR + 1}" in refusal.detail


def test_a_node_older_than_the_cluster_release_does_not_start(tmp_path: Path) -> None:
    with pytest.raises(StartRefusedError) as refused:
        make_authorizer(f"{MAJOR}.{MINOR + 1}", tmp_path)

    assert __version__ in str(refused.value)
    assert f"{MAJOR}.{MINOR + 1}" in str(refused.value)
    assert str(tmp_path) in str(refused.value)


def test_an_unknown_peer_that_claims_a_newer_epoch_is_rejected(tmp_path: Path) -> None:
    """Otherwise any certificate holder could become a member without a join token, by claiming a high epoch."""
    known = make_authorizer(f"{MAJOR}.{MINOR}", tmp_path)
    stranger = node(2)

    def refused(epoch: int) -> str | None:
        greeting = Identity("themis", stranger.node_id, stranger.raft_id, stranger.instance, epoch, __version__)
        refusal = known.admit(greeting)
        return None if refusal is None else refusal.code

    assert (refused(0), refused(1), refused(1 << 62)) == ("unknown_node", "unknown_node", "stale_epoch")

    known.topology = replace(seen(""), epoch=2, nodes=(OTHER, stranger))
    assert refused(2) is None


def test_a_claim_of_a_newer_epoch_marks_the_node_as_behind(tmp_path: Path) -> None:
    known = make_authorizer(f"{MAJOR}.{MINOR}", tmp_path)
    stranger = node(2)
    behind = [known.is_behind]

    known.admit(Identity("themis", stranger.node_id, stranger.raft_id, stranger.instance, 2, __version__))

    behind.append(known.is_behind)
    known.topology = replace(seen(""), epoch=2, nodes=(OTHER, stranger))
    behind.append(known.is_behind)

    assert behind == [False, True, False]


def test_a_gossiped_topology_is_not_replaced_by_an_older_active_one(tmp_path: Path) -> None:
    known = make_authorizer(f"{MAJOR}.{MINOR}", tmp_path)
    told, in_force = replace(seen(""), epoch=5), replace(seen(""), epoch=4)
    assert not known.is_outdated(told)

    known.topology = told

    assert known.is_outdated(in_force)
    assert not known.is_outdated(told)
    assert not known.is_outdated(replace(in_force, cluster="another"))
