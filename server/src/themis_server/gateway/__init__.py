"""The data-access layer: the only way from a request to stored data.

    RequestContext -> Resolver.resolve -> CollectionHandle -+-> reads   -> shard.read_guard
                                                            +-> WritePath -> Raft

Invariants: every requested item gets a result or an error of its own, and a write that may have been applied is sent
again only if it is idempotent. Must not know: HTTP, query plans.

Each part imports only those below it.

    loading/            bulk loads that bypass validation and constraints
    ddl/                catalog changes that involve shards
    series/             time series
    facade              `Gateway`, which the layers above are given
    entities/           operations on single entities and batches
    feed/               the change feed
    lookups/            index lookups that go only to the shards of their values
    transactions/       two-phase commit, unique indexes and foreign keys
    reads/              the reads of one query, scans and statistics
    history/            what writes have replaced
    writes/             the write path and its one retry loop
    quotas/             limits on a namespace's requests and storage
    snapshots/          one state of all shards, for snapshot reads and backups
    resolution/         names to collections, in a catalog that may lag
    shards/             operations on any shard, local or remote
    metadata_group      the metadata's Raft group
    documents/          validates documents, and makes commands of writes
    routing/            key to shard, shard to node, and forwarding
    request/            what a request carries: principal, session, idempotency key
    catalog_sync        brings this node's catalog up to date
    coalescing, pacer   reads that share a request; loops that let other requests run
    features            what the nodes' releases allow
"""
