"""Cluster administration: inspects and changes nodes, shards, leaders, replicas, join tokens and users.

Knows nothing about HTTP or queries.

    cluster      status reports and operations across all nodes
    health       what fails, what is at risk, and what to do
    node_status  the peer methods that each node serves for them
    shard_state  merges the nodes' responses into the state of one shard
    join_tokens  creates, lists, revokes and checks join tokens
    job_access   who may see and control a job
    rebalance    adds, removes and rebalances shards
    users        users, their grants, and the access mode
    credentials  logins, sessions and API tokens
    passwords    password hashing off the event loop, with limits on guessing
    oidc_*       the OpenID Connect provider, its tokens, and the console's login at it
    refusals     the tally and the log of what access control refuses
"""
