"""Three real nodes survive the loss of a leader. The part `failover` checks how long that takes."""

from server.tests.cluster.harness import Cluster
from themis import RetryBudget, RetryPolicy, ThemisClient
from tools.waiting import wait_for


def test_no_write_is_lost_when_two_nodes_die_in_turn(tmp_path):
    retries = {"timeout": 120, "retry": RetryPolicy(retries_max=100), "retry_budget": RetryBudget(reserve=999)}
    with (
        Cluster.formed(tmp_path, shards=1) as cluster,
        ThemisClient([node.endpoint for node in cluster.nodes], **retries) as db,
    ):
        things = db.collection("things")
        things.put("before", {"n": 1})
        leader = cluster.node(wait_for(lambda: cluster.leaders()["shard_001"], "a leader"))
        cluster.kill(leader)
        things.put("during", {"n": 2})

        cluster.start(leader)
        cluster.whole()
        # Now a majority needs the node that has missed a write.
        cluster.kill(next(node for node in cluster.nodes if node is not leader))
        things.put("after", {"n": 3})

        assert [things.get(key)["n"] for key in ("before", "during", "after")] == [1, 2, 3]
