"""RocksDB with every file encrypted, behind the part of rocksdict's interface that ThemisDB's server uses.

One addition is `EncryptedEnv`, which every `Options` needs: `add_key(number, key)` gives it a data key of 32 bytes,
also while databases are open, and the key with the highest number encrypts new files. Two more serve key rotation:

    Rdict.compact_file(name)    rewrites an SST file unless it is obsolete or being compacted; returns the bytes written
    Rdict.reopen_if_unused()    starts new logs and a new manifest; returns False during an iteration or another call
"""

from themis_rocks._native import DbClosedError, EncryptedEnv, Rdict, RdictIter, ReadOptions, SstFileWriter, WriteBatch
from themis_rocks.options import (
    AccessType,
    BlockBasedIndexType,
    BlockBasedOptions,
    BottommostLevelCompaction,
    Cache,
    CompactOptions,
    DBCompressionType,
    DBRecoveryMode,
    IngestExternalFileOptions,
    Options,
    SliceTransform,
)

__all__ = [
    "AccessType",
    "BlockBasedIndexType",
    "BlockBasedOptions",
    "BottommostLevelCompaction",
    "Cache",
    "Checkpoint",
    "CompactOptions",
    "DBCompressionType",
    "DBRecoveryMode",
    "DbClosedError",
    "EncryptedEnv",
    "IngestExternalFileOptions",
    "Options",
    "Rdict",
    "RdictIter",
    "ReadOptions",
    "SliceTransform",
    "SstFileWriter",
    "WriteBatch",
]


class Checkpoint:
    """Creates checkpoints of a database."""

    def __init__(self, database: Rdict) -> None:
        self.create_checkpoint = database.create_checkpoint
