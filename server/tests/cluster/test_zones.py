"""A cluster that grows from two zones to three says what it survives, and then does survive the loss of a zone."""

from __future__ import annotations

from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, join_token, load, newcomer, until, urn


@pytest.mark.full
@pytest.mark.timeout(600)
def test_a_zone_that_joins_last_makes_the_loss_of_the_largest_survivable(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=3, racks=2, shards=3) as cluster:
        survivor = cluster.nodes[1]

        def status(*expected: str) -> str:
            def is_shown() -> bool:
                done = cluster.admin("status", node=survivor)
                shown.append(done.stdout)
                return all(text in done.stdout for text in expected)

            shown: list[str] = []
            until(is_shown, " and ".join(expected), 180)
            return shown[-1]

        # Two zones allow nothing better, so the status is clean.
        shown = status("No problems found.")
        assert "survives  the loss of rack rack2\n" in shown
        assert "at risk   the loss of rack rack1 stops metadata, shard_001, shard_002, shard_003\n" in shown

        with load(cluster, [survivor], writers=1) as written:
            for name, rack in (("node-4", "rack1"), ("node-5", "rack3")):
                cluster.nodes.append(newcomer(cluster, name, join_token(cluster), **{"node.rack": rack}))
                cluster.start(cluster.nodes[-1])
            status("survives  the loss of any one rack of 3", "No problems found.")

        for name in ("node-1", "node-3", "node-4"):
            cluster.kill(cluster.node(name))

        # A new collection needs the metadata, and the reads need every shard.
        until(lambda: cluster.put(survivor, urn(collection="later"), {}).is_success, "a write without the zone", 60)
        until(lambda: all(cluster.get(survivor, name).is_success for name in list(written.acknowledged)[::10]), "reads")
        status("survives  the loss of rack rack1\n", "at risk   the loss of rack rack3 stops metadata, shard_001")
