"""A shard's part in two-phase commit, and reads that see whole transactions (docs/internals/transactions.md).

Must not know: the coordinator, which is in `gateway.transactions`.

    read_stamps        what a read of one shard has certainly seen
    committed_intents  completes half resolved transactions in a view of the storage
    participant        applies the commands of a transaction
    read_validation    validates a transaction's reads, and finds conflicts with range locks
    intent_rows        the writes and locks of a large transaction
    change_log         the stored format of the change images that transactions write
"""
