"""A temporary node on an empty directory and a free port."""

from __future__ import annotations

import contextlib
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from tools import ports, tree
from tools.cluster import process


@contextlib.contextmanager
def running(purpose: str, program: Path | None = None) -> Iterator[str]:
    """Run a node; its log is .cache/log/PURPOSE-node.log, and its data is deleted afterwards.

    Args:
        purpose: What it is for.
        program: The `themis-server` that runs it (default: this tree's).

    Yields:
        Its URL.

    Raises:
        ClusterError: It does not start.
    """
    tree.CACHE.mkdir(exist_ok=True)
    folder = Path(tempfile.mkdtemp(prefix=f"{purpose}-", dir=tree.CACHE))
    try:
        port = ports.single()
        with process.running_node(folder / "data", port, tree.LOGS / f"{purpose}-node.log", program):
            yield f"http://{process.HOST}:{port}"
    finally:
        shutil.rmtree(folder)
