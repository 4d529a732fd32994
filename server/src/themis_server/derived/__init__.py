"""Lifecycle of derived files: column, vector and full-text files that workers build from stored documents.

Invariant: a file plus the keys written since it was built equals the collection. Any file can be deleted and rebuilt.
Must not know: HTTP, the file formats (see `indexes`).
"""
