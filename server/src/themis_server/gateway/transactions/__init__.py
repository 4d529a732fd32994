"""Strictly serializable transactions over any shards: optimistic validation and two-phase commit.

Invariants: a transaction is committed exactly if its home shard has a commit record; a failure is reported under an
idempotency key only after it is recorded there. The protocol: docs/internals/transactions.md.

    coordinator    two-phase commit and the recovery of intents, as a state machine without I/O
    driver         sends the coordinator's commands to the shards
    transaction    one attempt: its reads, the validation of its writes, and the interface of constraints
    items          the requested writes, their net effect, and the writes that constraints derive
    write_buffer   holds the writes of an attempt, and locks, prepares and commits them
    steps          an entity as the writes of a transaction change it
    replay         applies those writes in memory, with their cascades
    attempts       backoff, and what an attempt passes on to the next
    service        retries and idempotency; the entry point of the layers above
    report         what a transaction has done with each item
    operations     transactions that a client describes by URNs
    pending_writes  applies an open transaction's uncommitted writes, so that its queries see them
    write_set_cache  caches the result between its statements
    read_set       what its queries have read, and the shards that validate it
    reservations   the locks that a starving transaction takes before it runs again
    tokens         the opaque texts that clients keep between requests
    read_tokens    encrypts the read sets of a restricted caller
    redaction      takes hidden data out of the violations of constraints
    records        small replicated records with compare-and-swap
    recovery       the background jobs that resolve abandoned intents and delete old records
    large/         transactions that exceed one log entry
    unique/        unique indexes
    global_indexes/  global indexes
    dropped_indexes  makes writes wait until every shard knows that such an index is dropped
    change_images    appends each change to its change log
    transition_checks  the checks that compare a document with its old version
    staged_schemas   holds writers to the schemas of an unfinished schema change
    backfill_rules   ensures that no constraint will refuse the backfill of a schema change
    foreign_keys/  references between documents: checks, cascades, validation
    constraint_inspector  predicts what constraints require of the writes of a large query
"""
