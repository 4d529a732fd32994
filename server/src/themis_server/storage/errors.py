"""The errors of the storage engine and of sorted runs."""

from __future__ import annotations


class EngineError(Exception):
    """An engine operation failed; assume that the store is damaged or its disk is failing."""

    holds_no_user_data = True
    """Messages name files and positions, never keys or values, so an encrypted node logs them too."""


class DiskFull(EngineError):
    """No space is left. Nothing of the write took effect; the same write may be tried again later."""


class CorruptionError(EngineError):
    """Stored bytes are not what was written. Nothing may be served from them."""


class CorruptRun(EngineError):
    """A sorted run is missing, damaged or not the expected one. The store itself is intact."""


class DirectoryLocked(EngineError):
    """Another process has the directory open."""


class ViewLost(EngineError):
    """The view was released, or its store was closed or reopened."""


class TooManyTombstones(EngineError):
    """A read for the event loop would cross a long run of deleted keys. A thread or a worker must do it."""
