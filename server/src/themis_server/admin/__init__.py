"""Cluster administration: inspects and changes nodes, shards, leaders, replicas and join tokens for operators.

Knows nothing about HTTP or queries.

    cluster      status reports and operations across all nodes
    node_status  the peer methods that each node serves for them
    shard_state  merges the nodes' responses into the state of one shard
    join_tokens  creates, lists, revokes and checks join tokens
    rebalance    adds, removes and rebalances shards
"""
