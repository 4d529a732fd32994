"""A shard's history: what its writes have replaced (docs/internals/history.md).

Must not know: how long it is kept, or how it is read. Commands trim it, and `shard.reads` reads it.

    writer          records each change, and applies the commands that maintain the history
    erasure         erases a document's past
    extents         lets one collection be trimmed without the others
    history_format  the stored format
    restore_points  consistent cuts of all shards
    unrecorded      rewrites commands so that they leave no records, for a full disk
"""
