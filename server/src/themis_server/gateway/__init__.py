"""The data-access layer: the only way from a request to stored data.

    RequestContext -> Resolver.resolve -> CollectionHandle -+-> reads   -> shard.read_guard
                                                            +-> WritePath -> Raft

Invariants: every requested item gets a result or an error of its own, and a write that may have been applied is sent
again only if it is idempotent. Must not know: HTTP, query plans.

    facade                              `Gateway`, which the layers above are given
    context, resolve, catalog_sync      the request; names to collections, in a catalog that may lag
    access                              whether a principal may act
    write, validation, commands         the write path and its one retry loop
    entities, batch, scan, records      operations on single entities, batches, whole collections, CAS records
    expiry                              the deletes of TTL indexes
    read_session, local_state              the reads of one query; direct reads of this node's files
    transactions/                       two-phase commit, and the enforcement of constraints
    foreign_keys/                       references between documents: checks, cascades, validation
    unique/                             unique indexes
    constraint_inspector                predicts what constraints require of the writes of a large query
    series/                             time series
    snapshots/                          one state of all shards, for snapshot reads and backups
    feed/                               the change feed
    verify/                             checks the rows of a shard, and compares its replicas
    shard_usage, shard_reaper           the size and load of shards; deletes removed ones
    router, routing, shards             uuid to shard, shard to node, operations on any shard
    dispatcher, hedge, leader_watch     forwarding to other nodes, with retries
    coalescing, job_results             reads that share a request; the results of forwarded jobs
    session, provenance                 session tokens; which replicas served a request
    catalog, graphs, schemas            DDL that involves shards
    metadata_group, node_calls, cluster_health, features
"""
