"""An erasure reaches every node, also one that was down."""

from __future__ import annotations

from pathlib import Path

import pytest

import themis
from server.tests.cluster.harness import Cluster, until

pytestmark = pytest.mark.slow


def search_files(node):
    return {one for one in Path(node.data, "words").glob("*") if one.suffix not in (".note", ".partial")}


def test_other_nodes_discard_their_rows_and_replace_their_files(own_cluster: Cluster) -> None:
    erasing, reading, down = nodes = own_cluster.nodes
    with themis.connect(erasing.endpoint, timeout=60) as db:
        people = db.collection("people")
        people.put_many({f"p{n}": {"note": f"text {n}"} for n in range(50)})
        people.create_index("note", type="fulltext")
        until(lambda: all(map(search_files, nodes)), "the indexes")
        own_cluster.stop(down)
        earlier = [search_files(node) for node in nodes]
        with themis.connect(reading.endpoint, timeout=60) as other:
            stored = other.admin.start_query("FOR p IN people RETURN p").query_id
        until(lambda: db.admin.query_status(stored).state == "succeeded", "the query")

        people.delete("p7")
        db.admin.erase_history("people", "p7")
        with pytest.raises(themis.ThemisError, match="erased"):
            db.admin.query_rows(stored)

    own_cluster.start(down)
    for node, files in zip(nodes, earlier, strict=True):
        until(lambda node=node, files=files: (now := search_files(node)) and now.isdisjoint(files), "new files")
