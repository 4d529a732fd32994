"""Row policies hold on nodes that lack shards, and for queries that are forwarded."""

from __future__ import annotations

from pathlib import Path

import pytest

from server.tests import restricted_reads as reads
from server.tests.access_client import enforce
from server.tests.cluster.harness import Cluster, client
from server.tests.confinement import why_unconfined
from tools.waiting import wait_for

_INDEXES = [
    {"fields": ["tenant"], "scope": "global"},
    {"fields": ["n"], "stored": ["email"]},
    {"fields": ["email"], "scope": "global"},
    {"fields": ["code"], "unique": True},
]


@pytest.mark.full
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_callers_see_their_own_rows_and_fields_on_other_nodes(tmp_path: Path, placement: str) -> None:
    with Cluster.formed(tmp_path, nodes=5, replicas=1) as cluster, client(cluster.nodes[0]) as here:
        here.post("/namespaces", json={"name": "shop", "placement": placement}).raise_for_status()
        root = enforce(here)
        reads.fill(root, "articles", *_INDEXES)
        for at, (caller, visible) in enumerate(reads.callers_of(root, "articles")):
            with client(cluster.nodes[at % 5]) as there:
                wait_for(lambda: there.get("/version").status_code == 401, "the mode to arrive")
                reads.check_direct_reads(caller.at(there), "articles", visible)
                reads.check_queries(caller.at(there), "articles", visible)
                if not why_unconfined():
                    reads.check_tables(caller.at(there), "articles", visible)


@pytest.mark.slow
def test_the_session_token_does_not_tell_that_a_hidden_document_has_a_unique_value(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, replicas=1) as cluster, client(cluster.nodes[0]) as here:
        root = enforce(here)
        reads.fill(root, "articles", {"fields": ["code"], "unique": True})
        ann = root.restricted({"articles": reads.OWN}, tenant="t1")
        text = "FOR d IN articles FILTER d.code == @code RETURN d"
        codes = [f"{prefix}{n}" for prefix in "cx" for n in range(2, 10)]
        assert len({ann.query(text, params={"code": code}).headers["Themis-Session"] for code in codes}) == 1
