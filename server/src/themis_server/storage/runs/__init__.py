"""Sorted runs: how bulk data moves without passing through the node row by row (docs/internals/sorted-runs.md).

Invariant: a run is read as it was finished, or the read fails. Must not know: what keys and values mean.

    pages       rows as pages, and the digest over them
    files       where runs are kept: in a directory, or in memory
    store       the format of a run, its writer and its readers
    sorting     the k-way merge, and the external sort
    export      reads key ranges of the state as pages
    workspace   what a bulk task works with, in a worker or in this process
"""
