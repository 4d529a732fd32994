"""RocksDB options for a node's two databases: the Raft log and the state. See docs/internals/rocksdb.md."""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable
from enum import Enum
from pathlib import Path

from themis_server.portability import cpu_limit, lower_priority, threads_named
from themis_server.storage.binding import Binding, Options
from themis_server.storage.keys import ENTITY_PREFIX_BYTES

OPEN_FILES = 512
"""Enough for the Raft log, and for a database that serves no clients."""
_COMPACTION_READAHEAD_BYTES = 2 << 20
_LOG_CACHE_BYTES = 1 << 20
"""Log entries are seldom read twice. RocksDB's default would add 32 MiB outside the memory budget."""
_FILE_BYTES_MIN = 4 << 20
_FILE_BYTES_MAX = 64 << 20
"""RocksDB's default."""
_FILES_PER_DISK = 128
_FILES_IN_LEVEL_1 = 4
"""Or write buffers. Every compaction of level 0 rewrites all of level 1."""
_LEVEL_0_FILES_COMPACTED = 8
"""RocksDB also compacts level 0 once it is as large as level 1 may be, so only small files reach this number."""
_FILES_PER_COMPACTION = 12
"""Levels 0 and 1, or a file and those that it overlaps in the next level."""
_ZSTD_LEVEL = 1
"""On blocks of 8 KiB, the default of 3 costs 30% more CPU and saves at most 2% of the bytes."""
_MANIFEST_BYTES = 64 << 10
"""A worker that opens the database copies the list of files for each edit in the manifest, so those must be few."""
_JOBS_MIN = 2
"""A flush and a compaction."""
_JOBS_MAX = 6
"""A node applies its writes on one thread, which cannot keep more compactions busy."""
_LEVEL_0_FILES = (10, 18)
"""Where the pressure is 0 and 1."""
LEVEL_0_FILES_STALL = 64
"""Far above those, because ingestions that were admitted together must not wait for room."""
_PENDING_BYTES = (48 << 30, 96 << 30)
_PENDING_BYTES_STALL = 128 << 30
_BUFFER_SHARE = (0.5, 0.9)
"""Of the active write buffer. RocksDB stalls writes if that fills up before the previous one is flushed."""


class Role(Enum):
    """Which of a node's two databases is opened: they fail, and are tuned, in different ways."""

    LOG = "raft"
    """Synced before every acknowledgment. A torn tail is truncated; earlier corruption prevents opening."""
    STATE = "data"
    """Its write-ahead log is not synced. After a crash it is a prefix of the applied log, which replays the rest."""


def lower_compaction_priority() -> None:
    """Make the compactions of all open databases yield to requests. Flushes do not, since writes may wait for them."""
    for thread in threads_named("rocksdb:low"):
        lower_priority(thread)


def compaction_bytes(path: Path) -> int:
    """Return about how much one compaction of the database at `path` writes before it frees anything."""
    return _FILES_PER_COMPACTION * _file_bytes(path)


def small_file_bytes(path: Path) -> int:
    """Return the size below which an SST file is much smaller than those that compactions write."""
    return _file_bytes(path) // 4


def buffer_bytes(path: Path, write_buffer_bytes: int) -> int:
    """Return the size of a write buffer, which is less than the configured one on a small file system."""
    file_bytes = _file_bytes(path)
    return write_buffer_bytes if file_bytes == _FILE_BYTES_MAX else min(write_buffer_bytes, file_bytes)


def write_pressure(read_property: Callable[[str], int | None], write_buffer_bytes: int) -> float:
    """Return how close a database is to a write stall, from 0 to 1."""
    level_0_files, pending_bytes, flushing, active_bytes = [
        read_property(f"rocksdb.{name}") or 0
        for name in (
            "num-files-at-level0",
            "estimate-pending-compaction-bytes",
            "num-immutable-mem-table",
            "cur-size-active-mem-table",
        )
    ]
    return max(
        _position(level_0_files, *_LEVEL_0_FILES),
        _position(pending_bytes, *_PENDING_BYTES),
        _position(active_bytes / write_buffer_bytes if flushing else 0, *_BUFFER_SHARE),
    )


def _position(value: float, low: float, high: float) -> float:
    return min(max((value - low) / (high - low), 0.0), 1.0)


def fit_to_machine(options: Options, path: Path) -> None:
    """Let compactions use the machine's cores, unless its file system is so small that even one must be scaled down."""
    if (file_bytes := _file_bytes(path)) == _FILE_BYTES_MAX:
        cores = int(min(os.cpu_count() or 1, cpu_limit()))
        options.set_max_background_jobs(min(max(cores, _JOBS_MIN), _JOBS_MAX))
    else:
        options.set_target_file_size_base(file_bytes)
        options.set_max_bytes_for_level_base(_FILES_IN_LEVEL_1 * file_bytes)
        options.set_max_compaction_bytes(_FILES_PER_COMPACTION * file_bytes)


def _file_bytes(path: Path) -> int:
    return min(max(shutil.disk_usage(path).total // _FILES_PER_DISK, _FILE_BYTES_MIN), _FILE_BYTES_MAX)


def load_options(binding: Binding) -> Options:
    """Return the options for the SST files of a bulk load, which use no cache or memtable."""
    return options_for(binding, Role.STATE, _FILE_BYTES_MIN, _FILE_BYTES_MIN, -1)


def options_for(
    binding: Binding, role: Role, block_cache_bytes: int, write_buffer_bytes: int, max_open_files: int
) -> Options:
    """Return the options for a database; `RocksEngine` documents the arguments."""
    api, options = binding.api, binding.options()
    options.create_if_missing(True)
    options.set_max_open_files(max_open_files)
    options.set_keep_log_file_num(3)
    options.set_max_log_file_size(4 << 20)
    options.set_stats_dump_period_sec(0)
    options.set_write_buffer_size(write_buffer_bytes)
    options.set_max_background_jobs(_JOBS_MIN)
    options.set_soft_pending_compaction_bytes_limit(_PENDING_BYTES_STALL)
    table = api.BlockBasedOptions()
    if role is Role.LOG:
        # Entries live for seconds: most are deleted again before a flush, so nothing is spent on filters or
        # compression.
        options.set_wal_recovery_mode(api.DBRecoveryMode.tolerate_corrupted_tail_records())
        options.set_compression_type(api.DBCompressionType.none())
        options.set_max_total_wal_size(4 * write_buffer_bytes)
        table.set_block_cache(api.Cache(_LOG_CACHE_BYTES))
        options.set_block_based_table_factory(table)
        return options

    options.set_wal_recovery_mode(api.DBRecoveryMode.point_in_time())
    options.set_max_manifest_file_size(_MANIFEST_BYTES)
    options.set_compression_per_level(
        [api.DBCompressionType.none()] * 2 + [api.DBCompressionType.lz4()] + [api.DBCompressionType.zstd()] * 4
    )
    options.set_compression_options(w_bits=-14, level=_ZSTD_LEVEL, strategy=0, max_dict_bytes=0)
    options.set_level_compaction_dynamic_level_bytes(False)  # it would leave no empty level for ingested files
    options.set_max_bytes_for_level_base(max(_FILES_IN_LEVEL_1 * write_buffer_bytes, _FILE_BYTES_MAX))
    options.set_level_zero_file_num_compaction_trigger(_LEVEL_0_FILES_COMPACTED)
    options.set_level_zero_slowdown_writes_trigger(LEVEL_0_FILES_STALL)
    options.set_level_zero_stop_writes_trigger(2 * LEVEL_0_FILES_STALL)
    options.set_compaction_readahead_size(_COMPACTION_READAHEAD_BYTES)
    options.set_prefix_extractor(api.SliceTransform.create_fixed_prefix(ENTITY_PREFIX_BYTES))
    options.set_memtable_prefix_bloom_ratio(0.05)
    options.set_memtable_whole_key_filtering(True)
    table.set_block_cache(api.Cache(block_cache_bytes))
    table.set_block_size(8 << 10)
    table.set_bloom_filter(10, False)
    table.set_index_type(api.BlockBasedIndexType.two_level_index_search())
    table.set_partition_filters(True)
    table.set_cache_index_and_filter_blocks(True)
    table.set_pin_top_level_index_and_filter(False)  # those of a thousand files would fill a worker's cache
    table.set_pin_l0_filter_and_index_blocks_in_cache(True)
    table.set_format_version(5)
    options.set_block_based_table_factory(table)
    return options
