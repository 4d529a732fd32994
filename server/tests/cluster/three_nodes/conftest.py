"""The shared cluster. A test may kill its nodes, but must leave its members, shards and access control as they are."""

import pytest

from server.tests.cluster.harness import Cluster


@pytest.fixture(scope="package")
def shared_cluster(tmp_path_factory):
    with Cluster.formed(tmp_path_factory.mktemp("three")) as formed:
        yield formed


@pytest.fixture(scope="module")
def cluster(shared_cluster):
    """Three running nodes, without data when a file begins. After a kill, leaders may move for another 10 s."""
    with shared_cluster.borrowed():
        yield shared_cluster
