"""A real cluster for the tests of a module: three nodes, one process each, TLS between them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster
from tools.matrices import sample


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Take a sample of the kinds of loss that a cluster is recovered from, where that is asked for."""
    kinds = [item for item in items if item.path == Path(__file__).with_name("test_recovery.py")]
    left_out = [item for item in kinds if item not in sample(kinds)]
    items[:] = [item for item in items if item not in left_out]
    config.hook.pytest_deselected(items=left_out)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Three nodes that are whole; tests of a module share them and leave them running."""
    with Cluster.formed(tmp_path_factory.mktemp("cluster")) as formed:
        yield formed


@pytest.fixture
def own_cluster(tmp_path: Path) -> Iterator[Cluster]:
    """Three nodes for one test alone."""
    with Cluster.formed(tmp_path / "cluster") as formed:
        yield formed
