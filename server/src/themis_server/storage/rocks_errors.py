"""Translates the errors of the RocksDB bindings."""

from __future__ import annotations

import shutil
from pathlib import Path

from themis_server.storage.errors import CorruptionError, DirectoryLocked, DiskFull, EngineError, TooManyTombstones
from themis_server.storage.tuning import compaction_bytes


def translate_error(error: Exception, what: str) -> EngineError:
    """Classify a rocksdict error by its message; rocksdict raises only one class."""
    text = str(error)
    lowered = text.lower()
    if "too many internal keys skipped" in lowered:
        return TooManyTombstones(f"{what}: {text}")
    if "no space left" in lowered or "space limit reached" in lowered or "compaction too large" in lowered:
        return DiskFull(f"{what}: {text}")
    if "lock" in lowered and (
        "resource temporarily unavailable" in lowered or "no locks available" in lowered or "lock hold" in lowered
    ):
        return DirectoryLocked(f"{what}: {text}")
    is_bad_sector = "pread" in lowered and "input/output error" in lowered
    is_lost_table = "for random read" in lowered and "no such file" in lowered
    if "corruption" in lowered or is_bad_sector or is_lost_table:
        return CorruptionError(f"{what}: {text}")
    return EngineError(f"{what}: {text}")


def compaction_error(path: Path, input_bytes: int) -> EngineError:
    """Return the error for a compaction whose cause of failure the binding does not report."""
    # RocksDB adds the files that overlap the inputs, and the error may be that of an automatic compaction.
    needed_bytes = input_bytes + compaction_bytes(path)
    if (free_bytes := shutil.disk_usage(path).free) < needed_bytes:
        return DiskFull(
            f"a compaction in {path} needs up to {needed_bytes} bytes, and {free_bytes} are free; make room"
        )
    return EngineError(f"a compaction in {path} failed; RocksDB's LOG file there has the cause")
