"""Moves hash ranges between shards while they serve. The leader of a move's source shard does the work.

Invariant: at most one shard accepts writes for a hash, and a move commits only if both shards hold equal rows.
Must not know: why ranges are moved (the rebalance job decides that), HTTP.

    mover        the protocol, as a generator of `effects`: no clock, no I/O
    tasks        what workers do: write sorted runs of entities, and of their tombstones
    workers      runs those tasks, and has the runs ingested
    range_scan   finds the rows that travel in commands; `index_costs` sizes those
    salvage      writes the rows again if a recovery has taken them from the target
    service      runs and paces a mover for each move whose source this node leads
"""
