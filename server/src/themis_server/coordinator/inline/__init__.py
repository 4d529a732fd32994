"""Runs short queries on the event loop, which is cheaper than a round trip to a worker.

An evaluation never waits and has no effect, so a worker can take over one that exceeds its budget.

    executor               the entry point
    attempt                one evaluation, in a `time_slice` that the `scheduler` gives it
    store                  its store, with `reader`, `points`, `scatter` and `vectors`
    commit                 commits what it has evaluated
    statements, prepared   the statement cache; plans with their resolved collections
    shared_setup           sends only one of the first executions to a worker, if they lack a collection or index files
"""
