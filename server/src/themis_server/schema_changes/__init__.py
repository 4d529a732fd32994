"""Changes many collections and graphs of a namespace as one job, all or nothing.

    loading -> building -> validating -> finishing -> done
       '----------'-----------'--> discarding -> canceled, or failed

Invariant: one catalog transaction publishes everything, and until then the old definitions and documents are in force.
Every step can be repeated, on any node. Must not know: HTTP. The reasons are in docs/internals/schema-changes.md.

    request      what a change is to achieve
    planner      compares that with the catalog
    index_plan   the same for the indexes of one collection
    records      the transactions that begin, cancel and end a change
    builds       builds the staged indexes
    validation   finds the documents that violate staged constraints
    screening    accepts most valid documents by a fast test
    publication  the transaction that publishes a change
    backfill     then gives documents the defaults that they need
    interim      the schema without the requirements that only the backfill meets
    steps        takes a change to its next state
    resumer      the job that takes the steps
    concurrency  works on many collections at once
"""
