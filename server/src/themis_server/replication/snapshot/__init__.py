"""Raft snapshots: copies a group's state from the leader to a replica that the log can no longer catch up.

Invariant: a replica installs exactly the pinned state or nothing. After a crash at any point, the next start either
completes the installation or finds it not begun. The package does not interpret keys and values (except for the applied
index) and does not implement Raft's rules.

    the leader's node                                  the receiving node
    pins      a storage snapshot at a log entry
    source    reads it as checksummed chunks
    sender    begin, chunk, chunk ... end      ->      receiver   admission and concurrency limits
                                                       staging    verifies chunks
                                                       builder    writes their rows beside the store, in a worker
                                                       install    atomically replaces the group's state
                                                       destroy    deletes a replica's state and log
                                                       recover    completes interrupted work at startup
    adoption  fits the log to a state that a repair has copied
    manifest  the wire format
    transfer  runs all this over peer RPC: tasks, pacing, `throttle`, deadlines (the only part that uses asyncio)

The Raft message is sent last, and `announcement` checks that it describes the received content. Everything except
`transfer` takes and returns bytes and is given its clock, so the simulator runs it unchanged.
"""
