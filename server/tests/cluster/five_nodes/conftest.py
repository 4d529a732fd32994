"""The shared cluster. A test may kill its nodes, but must leave its members, shards and access control as they are."""

import pytest

from server.tests.cluster.harness import Cluster
from themis import ThemisClient
from tools.cluster import forming


@pytest.fixture(scope="package")
def shared_cluster(tmp_path_factory):
    with Cluster.formed(tmp_path_factory.mktemp("five"), nodes=5) as formed:
        yield formed


@pytest.fixture
def cluster(shared_cluster):
    """Five running nodes without data."""
    forming.start_again(shared_cluster.state, lambda line: None)
    with ThemisClient([node.endpoint for node in shared_cluster.nodes], timeout=120) as db:
        for namespace in db.list_namespaces():
            db.drop_namespace(namespace.name, force=True)
    shared_cluster.balanced()
    yield shared_cluster
    shared_cluster.check_logs()
