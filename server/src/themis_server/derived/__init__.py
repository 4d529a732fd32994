"""Lifecycle of derived files: column, vector and full-text files that workers build from stored documents.

Invariant: a file plus the keys written since it was built equals the collection. Any file can be deleted and rebuilt.
Must not know: HTTP, the file formats (see `indexes`).

    registry        which files exist, when to build one, and the keys written since
    recovery        checkpoints the files and reuses them after a restart
    manifest        the checkpoint stored beside each file
    feed_position   a durable position in a shard's change feed, and the keys written after it
"""
