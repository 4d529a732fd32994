"""The shared cluster. A test may kill its nodes, but must leave its members, shards and access control as they are."""

import pytest

from server.tests.cluster.harness import Cluster
from tools import ports


@pytest.fixture(scope="package")
def shared_cluster(tmp_path_factory):
    with Cluster.formed(tmp_path_factory.mktemp("five"), nodes=5, postgres_port=ports.single()) as formed:
        yield formed


@pytest.fixture
def cluster(shared_cluster):
    """Five running nodes without data."""
    with shared_cluster.borrowed():
        shared_cluster.balanced()
        yield shared_cluster
