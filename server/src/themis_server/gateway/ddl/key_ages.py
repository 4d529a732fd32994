"""Measures by elapsed time which revisions of the metadata are older than the retention of idempotency keys.

The keys of catalog changes, and the places where a conversion has left keys, expire only once they are that old and
their Unix time has passed. So no jump of a clock ends them early. Time in which no controller runs does not count.

    /key-ages    a `_Ledger`, which the controller advances
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.clock import Clock
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.stores.protocol import FREES_SPACE, MetadataStore, Put

_KEY: Final = "/key-ages"
_MARKS_MAX: Final = 24


class _Ledger(msgspec.Struct, frozen=True):
    aged: int
    """The revisions up to this one are older than the retention."""
    marks: tuple[tuple[int, int], ...] = ()
    """Later revisions, each with a lower bound of its age in milliseconds; oldest first."""


_decode: Final = msgspec.json.Decoder(_Ledger).decode


class KeyAges:
    """Keeps `Catalog.aged_revision` current. Its methods raise the errors of the metadata store."""

    def __init__(self, catalog: Catalog, store: MetadataStore, clock: Clock, retention_ms: int) -> None:
        self._catalog = catalog
        self._store = store
        self._now_s = clock.monotonic_s
        self._retention_ms = retention_ms
        self._seen = 0, 0.0
        """The revision of the ledger, and since when this node knows that it exists."""

    async def follow(self) -> None:
        """Learn of the ledger's progress."""
        if (stored := await self._store.get(_KEY, stale=True)) is not None:
            self._catalog.aged_revision = _decode(stored.data).aged

    async def advance(self) -> None:
        """Add the time since this node saw the ledger change. Two nodes never count the same time."""
        stored, changed_at = await self._store.get(_KEY), self._catalog.changed_at
        revision = 0 if stored is None else stored.revision
        if revision != self._seen[0]:
            self._seen = revision, self._now_s()
        old = _Ledger(0) if stored is None else _decode(stored.data)
        new = self._after(old, int((self._now_s() - self._seen[1]) * 1000), changed_at)
        if new != old:
            put = Put(_KEY, msgspec.json.encode(new))
            written = await self._store.transaction({_KEY: revision}, [put, FREES_SPACE])
            if written is None:
                return
            self._seen = written, self._now_s()
        self._catalog.aged_revision = new.aged

    def _after(self, ledger: _Ledger, elapsed_ms: int, changed_at: int) -> _Ledger:
        marks = [(revision, age_ms + elapsed_ms) for revision, age_ms in ledger.marks]
        aged = max([ledger.aged, *[revision for revision, age_ms in marks if age_ms >= self._retention_ms]])
        marks = [mark for mark in marks if mark[0] > aged]
        newest, age_ms = marks[-1] if marks else (aged, self._retention_ms)
        if changed_at > newest and age_ms * _MARKS_MAX >= self._retention_ms:
            marks.append((changed_at, 0))
        return _Ledger(aged, tuple(marks))
