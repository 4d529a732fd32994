"""Lifecycle of derived files: column files and search indexes, which workers build from stored documents.

Invariant: the files plus the keys written since they were built equal the collection. Any can be deleted and rebuilt.
Must not know: HTTP, the file formats (see `indexes`). See docs/internals/derived-files.md.

    registry        which column files exist, when to build one, and the keys written since
    recovery        checkpoints the column files and reuses them after a restart
    search_indexes  which vector and full-text indexes exist, and which one serves a search
    search_index    one of them: its segments, their flushes and merges, its checkpoints and recovery
    segment_jobs    has workers write the segments
    manifest        the checkpoint stored beside each column file and index
    feed_position   a durable position in a shard's change feed, and the keys written after it
"""
