"""A shard's part in a range move, as its source or its target (docs/internals/moves.md).

Must not know: why a range moves, or how its rows reach the target. `maintenance.moves` drives the protocol.

    participant    applies the commands of a move
    move_manifest  the source's list of the keys in the moving range
    move_rows      which rows travel with a hash range
    move_filter    lets scans seek past the rows that stay
"""
