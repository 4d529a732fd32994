"""Access to shard replicas, local or remote: propose a write, read committed data.

This package connects asynchronous request handling to replication. Invariants: every request completes exactly once,
with a result, a rejection or "outcome unknown"; a replica serves a read only if `read_guard` allows it; a node serves
or rejects a peer's request itself and never forwards it. Reads and writes here know nothing about URNs or HTTP.

Each part imports only those below it.

    local                  executes shard requests on this node's replicas
    command_checks         validates the commands that peers send
    background/            the jobs that each shard's leader runs
    snapshots/             this node's part of a snapshot of all shards
    ingestion/             brings sorted runs to the replicas of a shard
    reads/                 probes, feeds, points and sizes
    replicas, node_guard   all local replicas, and one read guard for several
    service, remote        the two sides of shard RPC
    replica                one local replica
    proposals/             a write until it is applied
    protocol/              the interface and messages of shard RPC
    consistency/           whether a replica may serve a read
    block_versions         the days of points that a leader has compacted
    errors                 the ways in which a request can fail
"""
