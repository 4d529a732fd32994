"""Runs a statement as part of a serializable transaction. This package does no I/O and knows no shards.

Invariant: every committed document that can affect a result enters the read set, through `writes.tracking_store`.

    read_set         what a statement has read; `read_log` and `ordered_reads` collect that for one collection
    reads            the same as a message
    pending          an open transaction as a statement gets it; `earlier_writes` shows its documents
    statement        evaluates a statement of an open transaction
    execution        starts a statement again in a worker, as often as that takes
"""
