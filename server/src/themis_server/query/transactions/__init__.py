"""What a statement sees and reads in a serializable transaction. This package does no I/O and knows no shards.

Invariant: every committed document that can affect a result enters the read set, through `writes.tracking_store`.

    read_set         what a statement has read; `read_log` and `ordered_reads` collect that for one collection
    earlier_writes   shows a statement the documents that its open transaction has written
    overlay          uncommitted versions of documents, with their index entries
"""
