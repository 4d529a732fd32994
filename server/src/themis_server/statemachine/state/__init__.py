"""The interface of a state machine, and the stored state that it shows to the replica around it.

Must not know: how commands are applied.

    machine             the `Machine` interface and the applied state
    intents             write intents with their locks, and transaction records
    commit_vectors      what a reader must see in other shards to see whole transactions
    index_dependencies  the version vectors of unique and global indexes
"""
