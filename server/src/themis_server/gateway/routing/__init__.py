"""Finds the shard that owns a key and the node that serves a shard, and forwards requests there.

Must not know: collection names, transactions.

    router, rerouting           key to shard; routing again after a range has moved
    replica_selection, changes  shard to node; waiting for that to change
    covers                      few nodes that together have many shards
    dispatcher, hedge           forwarding with retries; hedged reads
    leader_watch                notices a new leader while a request is in flight
    node_calls, cluster_health  requests to nodes instead of shards; the state of all nodes
"""
