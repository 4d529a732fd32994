"""Strictly serializable transactions over any shards: optimistic validation and two-phase commit.

Invariants: a transaction is committed exactly if its home shard has a commit record; a failure is reported under an
idempotency key only after it is recorded there. The protocol: docs/internals/transactions.md.

    coordinator    two-phase commit and the recovery of intents, as a state machine without I/O
    driver         sends the coordinator's commands to the shards
    transaction    one attempt: its reads, its buffered writes, and the interface of constraints
    steps          an entity as the writes of a transaction change it
    replay         applies those writes in memory, with their cascades
    attempts       backoff, and what an attempt passes on to the next
    service        retries and idempotency; the entry point of the layers above
    report         what a transaction has done with each item
    operations     transactions that a client describes by URNs
    pending_writes  what the writes of an open transaction leave for its queries to read
    write_set_cache  keeps that between its statements
    read_set       what its queries have read, and the shards that validate it
    reservations   the locks that a starving transaction takes before it runs again
    tokens         the opaque texts that clients keep between requests
    read_tokens    seals the reads among them, for a restricted caller
    redaction      takes hidden data out of the violations of constraints
    records        small replicated records with compare-and-swap
    recovery       the background jobs that resolve abandoned intents and delete old records
    large/         transactions that exceed one log entry
    unique/        unique indexes
    global_indexes/  global indexes
    dropped_indexes  orders writes after the drop of either
    change_images    appends each change to its change log
    transition_checks  the checks that compare a document with its old version
    staged_schemas   holds writers to the schemas of an unfinished schema change
    backfill_rules   what keeps the backfill of one from being refused
    foreign_keys/  references between documents: checks, cascades, validation
    constraint_inspector  predicts what constraints require of the writes of a large query
"""
