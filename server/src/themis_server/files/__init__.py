"""Files into collections and out of queries, for those who have nothing but HTTP.

Its one job: keep exports and imports while they are under way, within limits. Invariants: what a file holds is looked
at in a child process only, by the code of `themis import` and `themis export`; nothing outlives the node. Must not
know: requests, headers, status codes.

    exports       queries that wait for their download, and their rows as bytes
    imports       the imports of this node, and the way to those of others
    one_import    an import's states; upload: its file, in parts; rejects: the rows that it has not stored
    spool         the folder where all that waits
    children      starts and ends child processes; messages: what they are told, and tell
    child/        what runs in them: the only place that knows themis-python
"""
