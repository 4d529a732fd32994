"""rocksdict's option classes. They build an option string, which RocksDB parses and validates when it opens."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TypeVar

_T = TypeVar("_T")


class _OptionString:
    def __init__(self) -> None:
        self._values: dict[str, object] = {}

    def __str__(self) -> str:
        return ";".join(
            f"{name}={int(value) if type(value) is bool else value}" for name, value in self._values.items()
        )


def _setter(name: str) -> Callable[[_OptionString, object], None]:
    def set_option(self: _OptionString, value: object) -> None:
        self._values[name] = value

    return set_option


def _constant(value: _T) -> staticmethod[[], _T]:
    return staticmethod(lambda: value)


class DBCompressionType:
    """Compression algorithms."""

    none = _constant("kNoCompression")
    lz4 = _constant("kLZ4Compression")
    zstd = _constant("kZSTD")


class DBRecoveryMode:
    """How a damaged write-ahead log is replayed."""

    tolerate_corrupted_tail_records = _constant("kTolerateCorruptedTailRecords")
    point_in_time = _constant("kPointInTimeRecovery")


class BlockBasedIndexType:
    """Index formats of SST files."""

    two_level_index_search = _constant("kTwoLevelIndexSearch")


class BottommostLevelCompaction:
    """Whether a manual compaction rewrites the last level; the values of RocksDB's enum."""

    if_have_compaction_filter = _constant(1)
    force_optimized = _constant(3)


class SliceTransform:
    """Prefix extractors."""

    @staticmethod
    def create_fixed_prefix(length: int) -> str:
        """Return the extractor of a key's first `length` bytes."""
        return f"rocksdb.FixedPrefix.{length}"


class AccessType:
    """How a database is opened, if not for writing."""

    @staticmethod
    def secondary(info_log_directory: str) -> str:
        """Open it as a secondary instance."""
        return info_log_directory


class Cache(int):
    """The capacity of an LRU block cache in bytes. Each database creates its own."""


class BlockBasedOptions(_OptionString):
    """The options of SST files."""

    set_block_cache = _setter("block_cache")
    set_block_size = _setter("block_size")
    set_cache_index_and_filter_blocks = _setter("cache_index_and_filter_blocks")
    set_format_version = _setter("format_version")
    set_index_type = _setter("index_type")
    set_partition_filters = _setter("partition_filters")
    set_pin_l0_filter_and_index_blocks_in_cache = _setter("pin_l0_filter_and_index_blocks_in_cache")
    set_pin_top_level_index_and_filter = _setter("pin_top_level_index_and_filter")

    def set_bloom_filter(self, bits_per_key: int, block_based: bool) -> None:
        """Give each file a Bloom filter."""
        self._values["filter_policy"] = f"bloomfilter:{bits_per_key}:{str(block_based).lower()}"


class Options(_OptionString):
    """The options of a database."""

    create_if_missing = _setter("create_if_missing")
    set_avoid_unnecessary_blocking_io = _setter("avoid_unnecessary_blocking_io")
    set_compaction_readahead_size = _setter("compaction_readahead_size")
    set_compression_type = _setter("compression")
    set_disable_auto_compactions = _setter("disable_auto_compactions")
    set_keep_log_file_num = _setter("keep_log_file_num")
    set_level_compaction_dynamic_level_bytes = _setter("level_compaction_dynamic_level_bytes")
    set_level_zero_file_num_compaction_trigger = _setter("level0_file_num_compaction_trigger")
    set_level_zero_slowdown_writes_trigger = _setter("level0_slowdown_writes_trigger")
    set_level_zero_stop_writes_trigger = _setter("level0_stop_writes_trigger")
    set_max_background_jobs = _setter("max_background_jobs")
    set_max_bytes_for_level_base = _setter("max_bytes_for_level_base")
    set_max_compaction_bytes = _setter("max_compaction_bytes")
    set_max_file_opening_threads = _setter("max_file_opening_threads")
    set_max_log_file_size = _setter("max_log_file_size")
    set_max_manifest_file_size = _setter("max_manifest_file_size")
    set_max_open_files = _setter("max_open_files")
    set_max_total_wal_size = _setter("max_total_wal_size")
    set_memtable_prefix_bloom_ratio = _setter("memtable_prefix_bloom_size_ratio")
    set_memtable_whole_key_filtering = _setter("memtable_whole_key_filtering")
    set_prefix_extractor = _setter("prefix_extractor")
    set_soft_pending_compaction_bytes_limit = _setter("soft_pending_compaction_bytes_limit")
    set_stats_dump_period_sec = _setter("stats_dump_period_sec")
    set_target_file_size_base = _setter("target_file_size_base")
    set_wal_recovery_mode = _setter("wal_recovery_mode")
    set_write_buffer_size = _setter("write_buffer_size")

    def __init__(self, *, raw_mode: bool) -> None:
        if not raw_mode:
            raise ValueError("only raw mode is supported")
        super().__init__()
        self._env: object = None

    def set_env(self, env: object) -> None:
        """Set the `EncryptedEnv`. Nothing can be opened without one."""
        self._env = env

    def set_compression_per_level(self, levels: Sequence[str]) -> None:
        """Set the compression of each level."""
        self._values["compression_per_level"] = ":".join(levels)

    def set_compression_options(self, w_bits: int, level: int, strategy: int, max_dict_bytes: int) -> None:
        """Set the parameters of the compression algorithms."""
        self._values["compression_opts"] = f"{w_bits}:{level}:{strategy}:{max_dict_bytes}"

    def set_block_based_table_factory(self, table: BlockBasedOptions) -> None:
        """Set the options of SST files."""
        self._values["block_based_table_factory"] = f"{{{table}}}"

    def export(self) -> tuple[str, object]:
        """Return the option string and the environment, for the native module."""
        return str(self), self._env


class CompactOptions:
    """The options of a manual compaction."""

    exclusive = False
    bottommost = BottommostLevelCompaction.if_have_compaction_filter()

    def set_exclusive_manual_compaction(self, exclusive: bool) -> None:
        """Set whether automatic compactions pause meanwhile."""
        self.exclusive = exclusive

    def set_bottommost_level_compaction(self, bottommost: int) -> None:
        """Set a `BottommostLevelCompaction`."""
        self.bottommost = bottommost


class IngestExternalFileOptions:
    """The options of an ingestion."""

    move_files = False
    allow_blocking_flush = True

    def set_allow_blocking_flush(self, allow_blocking_flush: bool) -> None:
        """Set whether a memtable that overlaps the files is flushed; otherwise the ingestion fails."""
        self.allow_blocking_flush = allow_blocking_flush

    def set_move_files(self, move_files: bool) -> None:
        """Set whether files are moved instead of copied."""
        self.move_files = move_files
