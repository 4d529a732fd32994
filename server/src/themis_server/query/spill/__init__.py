"""Temporary disk space for operators whose rows do not fit in memory.

    space   a query's memory and disk budget, and the signal to spill
    file    anonymous files of blocks; the only module that does I/O
    rows    rows as blocks, in one sequence or in partitions

Nothing here outlives its query, or knows AQL's values.
"""
