"""Undo and revert: one job that takes back recorded changes by writing their opposites.

Invariants: every write is conditional on the version that was merged, nothing cascades, and a document that the job has
written is recognized by its history, so any attempt can be repeated on any node. Must not know: HTTP. The reasons are
in docs/internals/history.md.

    service       starts jobs and previews, and reports on them
    resumer       the job
    attempt       one attempt, which skips what the history shows as already written
    writer        the transactions
    review        finds every conflict, without writing
    dependencies  which steps need which others, under unique indexes and foreign keys
    steps         the write that each document needs
    selections    the records of one write, or of the time since a restore point
    row_filter    the `where` of a revert
    later_edits   which paths others have changed since, and not taken back
    obstacles     TTL indexes and changed roles, which no commit checks
    exposure      whether restored documents would reveal data to a role
    merge         the three-way merge
    write_ids     the ids of undos and reverts
    replays       refuses the replay of a write that was taken back
    report        what a job stores: its task and its result

`erased_reports` removes an erased document from those reports, and from others.

Dropped collections come back in a catalog transaction of the same job:

    undrop_attempt  orders it with the writes of documents
    undrop          reviews, commits and enforces it
    undrop_task     which collections a write or a revert concerns

A copy leaves the live data alone, and restores an earlier state beside it:

    copies        starts its job
    copy_job      loads, corrects and publishes the collections
    copy_task     what it is to create
"""
