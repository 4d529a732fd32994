"""`themis-server encrypt` on a cluster that keeps serving, and on the data of earlier releases."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from server.tests.cluster import stored_models
from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_stored_before import can_be_indexed, fill, is_whole
from server.tests.cluster.test_upgrade import Told, clients, nothing_lost
from server.tests.encryption import contents, files_with, need_extension
from tools import previous
from tools.cluster.state import NodeState

pytestmark = pytest.mark.usefixtures("plaintext_nodes")


def _more_writes(told: Told) -> None:
    count = len(told.acknowledged)
    until(lambda: len(told.acknowledged) > count + 30, "more writes")


def test_a_cluster_is_converted_node_by_node_under_load_and_fails_no_call(tmp_path: Path) -> None:
    need_extension()
    with Cluster.formed(tmp_path / "cluster", shards=4) as cluster:
        with clients(cluster) as told:
            for node, end in zip(cluster.nodes, (cluster.stop, cluster.kill, cluster.stop), strict=True):
                _more_writes(told)
                end(node)
                assert files_with(b'{"by":', Path(node.data))
                cluster.encrypt(node)
                cluster.start(node)
                cluster.whole()
            _more_writes(told)
        nothing_lost(cluster, told)
    assert files_with(b'{"by":', *(Path(node.data) for node in cluster.nodes)) == []


@pytest.mark.parametrize("is_upgraded_first", [False, True])
@pytest.mark.parametrize("release", previous.TESTED)
def test_the_data_of_an_earlier_release_is_converted_whole_and_then_refused_by_it(
    tmp_path: Path, release: str, is_upgraded_first: bool
) -> None:
    need_extension()
    program = str(previous.prepare(release).program)
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=4, program=program) as cluster:
        (node,) = cluster.nodes
        stored = fill(cluster, node)
        if release != previous.FIRST:
            stored_models.fill(node)
        cluster.kill(node)
        node.program = ""
        if is_upgraded_first:
            cluster.start(node)
            cluster.stop(node)
        assert files_with(b"patched", Path(node.data))

        cluster.encrypt(node)

        assert files_with(b"patched", Path(node.data)) == []
        _refuses_unchanged(program, node, "has format 3" if release in ("0.1", "0.3") else "is encrypted")
        cluster.start(node)
        is_whole(cluster, node, stored)
        can_be_indexed(cluster, node)
        if release != previous.FIRST:
            stored_models.is_whole(node)


def _refuses_unchanged(program: str, node: NodeState, reason: str) -> None:
    before = contents(Path(node.data))
    command = [program, "start", "--data", node.data, "--port", str(node.client_port)]
    refused = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (refused.returncode, reason in refused.stderr) == (1, True), refused.stderr
    assert contents(Path(node.data)) == before
