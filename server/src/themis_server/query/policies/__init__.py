"""Row policies and hidden fields.

Invariant: only `CompiledRestriction` decides what a caller sees of a document, and whether it may write one.
Must not know: roles, users or requests. It gets a `Restriction`, which is a plain value.

    conditions     parses and validates `where` and `check`
    three_valued   evaluates one, so that mismatched types admit nothing
    compiled       evaluates a restriction on stored documents
    index_ranges   the index ranges that hold all visible rows, and advice if there are none
    store          applies that to every read of a query
"""
