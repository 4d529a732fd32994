"""Transactions that exceed one log entry, up to a million documents. See docs/internals/large-transactions.md.

Invariants: the gateway holds one piece at a time, and only keys besides; a piece reads what earlier ones have staged;
whatever a later piece could change is decided after the last, so the result does not depend on the division.

    transaction   stages pieces, commits, and has the shards apply them
    key_list      entity keys that wait for the end, each with its origin
    references    the referential actions of all deletes, and the references that are checked last
    claims        the unique values that are claimed last
    images        the entries of change logs
"""
