"""A write on the leader until it is applied.

Invariant: it completes exactly once, with a result, a rejection or "outcome unknown".

    pending          in-flight proposals and their limits
    disk_reserve     which commands may use the disk reserve
    disk_room        what a write will store, and whether that fits
    lock_queue       where commands wait for the locks of transactions
    write_hold       holds proposals back while a snapshot is captured
    read_only_vote   validates the ranges of a transaction without a log entry
"""
