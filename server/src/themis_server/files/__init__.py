"""File import and export over HTTP.

Tracks running imports and exports and enforces their limits. File contents are parsed only in a child process, by the
code of `themis import` and `themis export`, and nothing outlives the node. Knows nothing about HTTP itself.

    exports          exports awaiting download, and streaming their rows
    imports          this node's imports, and forwarding to the node that owns one
    import_job       the state machine of one import
    staging          the kind of job, and the steps of an import that goes by sorted runs
    piece_ingestion  loads a piece of rows as such runs, also for loadEntities
    piece_runs       the worker task that writes them
    upload           a file that arrives in parts
    rejects          the log of rows that an import rejected
    spool            the directory for temporary files
    children         starts and stops child processes
    messages         the protocol between the node and a child
    child/           the code of the child process: the only user of themis-python
"""
