"""What a shard holds for its collections: entities and points, and what is derived from them in the same batch.

Must not know: transactions, moves or the history, which build on this.

    entities           evaluates and stores writes
    patch, text_patch  JSON merge patch
    changes            the interface through which the following observe writes
    indexes            the entries of secondary indexes
    collection_stats   the count, size and last version of each collection
    events             the log behind change feeds and derived indexes
    points             the points of time series
    legacy_rules       counts and events as rules version 0 wrote them
"""
