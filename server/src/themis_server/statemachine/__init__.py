"""The replicated state machines: apply committed Raft log entries to the ordered key-value store.

Invariant: the same entries produce the same state on every replica, byte for byte. Nothing here reads a clock, a random
source, a file, a socket or the node's configuration; anything that varies is carried in the entry. The package knows
nothing about clients, the transport or other replicas.

Each part imports only those below it.

    data, meta      the state machine of a data shard, and that of the cluster metadata
    ingestion       the decision to ingest a sorted run
    moves/          a shard's part in a range move
    transactions/   a shard's part in two-phase commit, and reads that see whole transactions
    history/        what writes have replaced, for undo and for reads of the past
    idempotency/    the recorded results of writes
    contents/       entities and points, and their indexes, statistics and events
    guards/         the key ranges and catalog revisions that a write must agree with
    state/          what every machine keeps: the applied position, intents and version vectors
    commands/       the log entries and their results
    rules, version  which behavior applies to an entry; the clock of entity versions
"""
