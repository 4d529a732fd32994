"""The history: what each write has replaced, for a bounded time (docs/internals/history.md).

Invariant: a read returns every record that it was asked for, or raises. Must not know: who may read it.

    labels     which writes get records, under which id
    statements what a label says of a statement
    reader     the records of a write, of documents or of a collection, from all shards
    listing    the writes, newest first
    erasure    removes a document's records

    cuts             what a restore point consists of, with `catalog_names`
    point_recorder   stores one each second
    point_times      when they were taken, although clocks may have been wrong
    point_search     finds the last before a time or a write
    points           checks that it can serve a target, or names the backup to use

    drops            decides whether a drop is retained, hides it from stale nodes, and purges it
"""
