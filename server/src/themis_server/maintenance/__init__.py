"""Background work on whole shards. No client's read or write goes through this package.

Must not know: HTTP, query plans.

    moves/                  moves hash ranges between shards
    verify/                 checks the rows of a shard, and compares its replicas
    routed_indexes/         builds the claims and copies of unique and global indexes
    index_builds            the job that builds an index
    vector_check            finds the existing vectors that do not fit a new index
    validations             the job that validates existing documents
    shard_usage             the size and load of shards
    shard_reaper            deletes removed shards
    min_version             the version below which no replica serves reads
    expiry                  the deletes of TTL indexes
    drop_retention          purges what drops retain
    constraint_recovery     rebuilds constraints after the loss of a shard
    partial_transactions    finds the transactions that a promoted standby has only some parts of
"""
