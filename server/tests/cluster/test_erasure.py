"""An erasure reaches every node, also one that was down."""

from __future__ import annotations

from pathlib import Path

import pytest

import themis
from server.tests.cluster.harness import Cluster, until

pytestmark = pytest.mark.slow


def search_files(node):
    return {one for one in Path(node.data, "words").glob("*") if one.suffix not in (".note", ".partial")}


def test_other_nodes_end_their_cursors_and_replace_their_files(own_cluster: Cluster) -> None:
    erasing, reading, down = nodes = own_cluster.nodes
    with themis.connect(erasing.endpoint, timeout=60) as db:
        people = db.collection("people")
        people.put_many({f"p{n}": {"note": f"text {n}"} for n in range(50)})
        people.create_index("note", type="fulltext")
        until(lambda: all(map(search_files, nodes)), "the indexes")
        own_cluster.stop(down)
        earlier = [search_files(node) for node in nodes]
        query = {"query": "FOR p IN people RETURN p", "namespace": db.namespace, "batch_size": 1}
        cursor = own_cluster.ask(reading, "POST", "/query/aql", json=query).json()["cursor"]

        people.delete("p7")
        db.admin.erase_history("people", "p7")

    assert "erased" in own_cluster.ask(reading, "POST", f"/query/cursor/{cursor}", json={}).json()["detail"]
    own_cluster.start(down)
    for node, files in zip(nodes, earlier, strict=True):
        until(lambda node=node, files=files: (now := search_files(node)) and now.isdisjoint(files), "new files")
