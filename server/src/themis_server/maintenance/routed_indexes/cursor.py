"""The cursor of a build. It is stored among the entries, so it is committed and removed with them."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.maintenance.routed_indexes.changes import Baseline
from themis_server.maintenance.routed_indexes.load_tasks import Gap
from themis_server.metadata.catalog.records import Duplicate

_LOAD_SHARE: Final = 0.8
_PROGRESS_MAX: Final = 0.9999


class Pass(msgspec.Struct):
    """How far a scan in uuid order is."""

    after: bytes | None = None
    documents: int = 0
    is_finished: bool = False


class Load(msgspec.Struct):
    """The state of a bulk load, and of the purge that follows it."""

    baseline: Baseline
    spellings: list[int]
    """For each field, the `load_tasks.spellings_of` its loaded values."""
    scan: Pass = msgspec.field(default_factory=Pass)
    purge: Pass = msgspec.field(default_factory=Pass)
    entries: int = 0
    gaps: list[Gap] = []
    """The documents that may lack entries although they have not changed."""


class Cursor(Pass):
    """The pass of the backfill, and what it has found."""

    duplicates: list[Duplicate] = msgspec.field(default_factory=list)
    oversized_key: str = ""
    """A document that has too many values."""
    positions: dict[str, int] = msgspec.field(default_factory=dict)
    """Where each claim is in `duplicates`. Equal values may be spelled differently, and different ones shown alike."""
    load: Load | None = None

    def progress(self, documents: int) -> float:
        """Return the finished fraction of the build, below 1, given the size of the collection."""
        done = _fraction(self, documents)
        if (load := self.load) is not None:
            catch_up = (_fraction(load.purge, load.entries) + done) / 2
            done = _LOAD_SHARE * _fraction(load.scan, documents) + (1 - _LOAD_SHARE) * catch_up
        return min(done, _PROGRESS_MAX)


def _fraction(scan: Pass, total: int) -> float:
    return 1.0 if scan.is_finished else min(scan.documents / max(total, 1), 1.0)
