"""Logical backups of a running cluster, and their restore. docs/reference/backup-format.md describes the files.

Invariants: a backup counts only once its manifest is written, after all its chunks; a restored collection gets its name
only once it has all its rows and indexes. No request names a path or a host: `themis-admin` reads and writes the files,
and a node does so only at the destination in its own configuration.

    chunks, definitions, manifest   the format
    definition_parts                the records of which a sparse increment stores only the changed ones
    encryption                      encrypts and authenticates the files, wherever they are written
    capture, increments             in a node: reads a backup from a snapshot
    description, outline            in a node: what has changed in the catalog since the last one
    stream                          carries it to `themis-admin`
    backup_job                      in a node: runs that as a job
    storage, folder, s3             where the files are
    repository, writer              the backups at one destination
    lineage_store, history          which backup descends from which
    verification, retention         which can be restored, and which may be deleted
    plan, staging, publication      in a node: loads a backup into staging collections, then renames them
    chunk_loader, chunk_source      in a node: loads chunks, those of large collections as sorted runs
    restore, restore_job            in a node: takes those steps for the command, and without it
    restore_state                   fences the two against each other, and against a pause or cancellation
    exposure, edge_ends             in a node: fits live roles to old rows, and edges to another name of their namespace
    selection                       the part of a backup that is to be restored
    relationships                   in a node: the foreign keys and graphs between restored and other collections
    namespaces, access, sequences   in a node: restores namespaces, users, grants and sequences
    drops, drop_retention           in a node: keeps dropped collections until a scheduled backup has them
    schedule, schedule_state        in a node: takes and expires backups
    chains, idleness                in a node: what the next one builds on, and whether there is anything new
    fallback                        in a node: names the backup for a time that the history cannot reach
"""
