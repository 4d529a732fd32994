"""Builds unique and global indexes while writes go on; see docs/internals/index-builds.md.

An entry is a claim or a copy. Invariant: once writers create entries, every entry agrees with its document.

    builder      the phases of a build
    targets      what differs between claims and copies
    cursor       how far a build is
    loader       loads the entries of a large collection as sorted runs
    load_tasks   its tasks for bulk workers
    changes      finds the documents that have changed since a load began
    range_scan   reads a collection without handling each row
"""
