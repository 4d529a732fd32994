"""A temporary cluster on an empty directory and free ports."""

from __future__ import annotations

import contextlib
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from tools import ports, tree
from tools.cluster import forming
from tools.cluster.running import Cluster

_NODES = 3


@contextlib.contextmanager
def running(purpose: str) -> Iterator[Path]:
    """Run three nodes, and delete their data afterwards.

    Yields:
        The cluster's directory, for `tools.cluster`.

    Raises:
        ClusterError: It does not form.
    """
    tree.CACHE.mkdir(exist_ok=True)
    folder = Path(tempfile.mkdtemp(prefix=f"{purpose}-cluster-", dir=tree.CACHE))
    directory = folder / "cluster"
    try:
        base = ports.block()
        settings = {"cluster.node_lease_s": "3"}
        with Cluster.running(forming.Plan(directory=directory, nodes=_NODES, base_port=base, settings=settings)):
            yield directory
    finally:
        shutil.rmtree(folder)
