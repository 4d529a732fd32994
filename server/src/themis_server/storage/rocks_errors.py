"""Translates the errors of the RocksDB bindings."""

from __future__ import annotations

from themis_server.storage.engine import CorruptionError, DirectoryLocked, DiskFull, EngineError


def translate_error(error: Exception, what: str) -> EngineError:
    """Classify a rocksdict error by its message; rocksdict raises only one class."""
    text = str(error)
    lowered = text.lower()
    if "no space left" in lowered or "space limit reached" in lowered:
        return DiskFull(f"{what}: {text}")
    if "lock" in lowered and (
        "resource temporarily unavailable" in lowered or "no locks available" in lowered or "lock hold" in lowered
    ):
        return DirectoryLocked(f"{what}: {text}")
    if "corruption" in lowered:
        return CorruptionError(f"{what}: {text}")
    return EngineError(f"{what}: {text}")
