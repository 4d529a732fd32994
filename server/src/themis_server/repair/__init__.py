"""Finds damage in the state database, and rebuilds the affected replicas from their peers.

Invariant: nothing is deleted before its complete replacement is on this node's disk, and no replica forgets its term,
its vote or an entry that it acknowledged. The package does not interpret keys and values.

    scrub       reads everything slowly, so that damage is found early
    ranges      paced reading and copying of key ranges
    donor       the peer's side: offers an intact replica, and sends it in chunks
    download    the damaged node's side: finds donors, and receives a replica
    switchover  finds the moment to swap a database
    log_rewrite the simpler repair of the log database
    service     the procedure: survey, quarantine, copy, download, swap
    job         runs it as a job
"""
