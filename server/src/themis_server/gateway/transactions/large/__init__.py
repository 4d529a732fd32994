"""Transactions that exceed one log entry, up to a million documents. See docs/internals/large-transactions.md.

Invariants: the gateway holds the documents of one piece at a time, and of the other pieces only keys. A piece reads
the rows that earlier pieces have staged. Any check that a later piece could affect runs after the last piece, so the
result does not depend on how the writes are divided.

    transaction   stages pieces, commits, and has the shards apply them
    key_list      entity keys that wait for the end, each with its origin
    references    the referential actions of all deletes, and the references that are checked last
    claims        the unique values that are claimed last
    images        the entries of change logs
"""
