"""The data-access layer: the only way from a request to stored data.

    RequestContext -> Resolver.resolve -> CollectionHandle -+-> reads   -> shard.read_guard
                                                            +-> WritePath -> Raft

Invariants: every requested item gets a result or an error of its own, and a write that may have been applied is sent
again only if it is idempotent. Must not know: HTTP, query plans.

    facade                              `Gateway`, which the layers above are given
    context, resolve, catalog_sync      the request; names to collections, in a catalog that may lag
    bindings                            keeps a statement or a batch on its collections when names change
    access                              whether a principal may act
    write, retry, validation, commands  the write path and its one retry loop
    former_keys                         idempotency keys from before a conversion or a change of the access mode
    entities, batch, scan, records      operations on single entities, batches, whole collections, CAS records
    read_session, local_state           the reads of one query; direct reads of this node's files
    scatter, probe_session              index reads of all shards, with one request to each node
    shards, shard_calls                 operations on any shard, local or remote
    coalescing, job_results             reads that share a request; the results of forwarded jobs
    session, provenance                 session tokens; which replicas served a request
    catalog, graphs, schemas            DDL that involves shards
    metadata_group, features            the metadata's Raft group; what the nodes' releases allow
    routing/                            key to shard, shard to node, and forwarding
    transactions/                       two-phase commit, unique indexes and foreign keys
    series/                             time series
    snapshots/                          one state of all shards, for snapshot reads and backups
    feed/                               the change feed
    quotas/                             limits on a namespace's requests and storage
"""
