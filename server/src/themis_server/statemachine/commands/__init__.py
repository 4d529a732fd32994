"""The formats of Raft log entries: the commands and their results.

Invariant: logs are stored and sent between releases, so fields are only ever appended. Must not know: what a command
does to a shard.

    command      the entry, its encoding, and the commands of writes, transactions and metadata
    history      the label of a write, and the commands that maintain the history
    ingestion    the commands that ingest a sorted run
    moves        the commands of a range move
    read_checks  the reads that a transaction validates and locks
    pools        the pool in which a command stores its idempotency record
"""
