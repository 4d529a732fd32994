"""Access to shard replicas, local or remote: propose a write, read committed data.

This package connects asynchronous request handling to replication. Invariants: every request completes exactly once,
with a result, a rejection or "outcome unknown"; a replica serves a read only if `read_guard` allows it; a node serves
or rejects a peer's request itself and never forwards it. Reads and writes here know nothing about URNs or HTTP.

    read_guard             the rule for whether a replica may serve a read; pure
    replica, replicas      one local replica, and all of them
    barriers, freshness    shared read barriers; periodic barriers that keep the reported lag low
    confirmation           passes the barriers of stable leaders between event loops, by the rule of `leadership`
    pending                in-flight proposals and their limits
    snapshot_views         this node's part of a snapshot; with `write_hold`, `snapshot_intents`, `snapshot_wire`
    lock_queue             where commands wait for the locks of transactions
    read_only_vote         validates the ranges of a transaction without a log entry
    apply_notifier         wakes requests when a replica has applied entries
    command_checks         validates the commands that peers send
    wire, host, errors     the shard RPC messages, interface and errors
    local, remote          that interface for this node, and for another over the peer port
    service, points        the RPC handlers; reads of time-series points
    scatter                serves the index probes of queries; with `probe_reader`, `scatter_wire`
    ingestion/             brings sorted runs to the replicas of a shard
    feed_reads             reads of the change feed
    log_reads              reads of change logs, up to their watermark
    index_sizes            measures indexes for quotas, as `point_sizes` does points
    log_retention          deletes expired change images

Background jobs, run by each shard's leader:

    index_build, step_sizes   builds indexes in steps of a few milliseconds
    schema_validation         activates schemas and validates existing documents
    ttl, changefeed           deletes expired documents and old change events
    point_compaction          compacts and expires time-series points
    catalog_sync              registers new collections in the shards
    rules, size_backfill      activates rules versions; measures collections that predate size tracking
"""
