"""The cluster topology and its changes.

Invariants: every change increments the epoch, and a node never acts on an older epoch than it has seen. Only `manager`
and `fencing` do I/O.

    model                  nodes, shards and the token table, with `shard_map` and `packed_tokens`
    transitions            changes of nodes and replicas, as functions from one topology to the next
    shard_changes, moves   those that add and remove shards, and move hash ranges
    sites                  those of the primary datacenter and its standby sites
    manager                loads, watches and changes the topology by compare-and-swap
    fencing                rejects a store whose topology is older than one already seen
    assignments            the replicas of one node
    failure_domains        which losses of racks and datacenters a placement survives
    releases               version compatibility
"""
