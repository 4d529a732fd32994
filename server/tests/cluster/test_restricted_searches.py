"""Searches and traversals of restricted callers equal those of their twins, where each node has only some shards."""

from __future__ import annotations

import pytest

from server.tests.cluster.harness import Cluster, client
from server.tests.twins import SEARCHES, TRAVERSALS, Twins, change, check

pytestmark = pytest.mark.slow


def test_all_nodes_match_and_count_only_what_is_visible(tmp_path):
    with Cluster.formed(tmp_path, replicas=1) as cluster, client(cluster.nodes[0], 60) as http:
        cluster.balanced()
        twins = Twins(http, articles=300)
        for name in (*SEARCHES, *TRAVERSALS):
            check(twins, name)
        change(twins, 1)
        for name in ("typo", "prefix", "nearest"):
            check(twins, name)
