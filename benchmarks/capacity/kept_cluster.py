"""Keeps the files of a loaded cluster for later runs. SST files never change, so they are hard links."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from benchmarks import clusters
from tools.cluster import forming, state


def save(cluster: clusters.Cluster, kept: Path) -> None:
    """Stop a cluster, copy it to a new directory on the same file system, and start it again."""
    forming.stop_all(cluster.state)
    partial = kept.with_suffix(".partial")
    shutil.rmtree(partial, ignore_errors=True)
    shutil.copytree(cluster.state.dir, partial, copy_function=_link_or_copy)
    for node in cluster.nodes:
        (partial / Path(node.log).name).unlink()
    partial.rename(kept)
    forming.start_again(cluster.state, lambda _: None)
    clusters.wait_balanced(cluster)


@contextmanager
def running(kept: Path, folder: Path) -> Iterator[clusters.Cluster]:
    """Run a copy of a kept cluster in a new directory, on its old ports, and kill it on exit."""
    shutil.copytree(kept, folder, copy_function=_link_or_copy)
    text = (folder / state.FILE).read_text(encoding="utf-8")
    (folder / state.FILE).write_text(text.replace(json.loads(text)["dir"], str(folder)), encoding="utf-8")
    cluster = clusters.Cluster(state.load(folder))
    try:
        forming.start_again(cluster.state, lambda _: None)
        clusters.wait_balanced(cluster)
        yield cluster
    finally:
        forming.end_all(cluster.state)


def _link_or_copy(source: str, target: str) -> None:
    if source.endswith(".sst"):
        os.link(source, target)
    else:
        shutil.copy2(source, target)
