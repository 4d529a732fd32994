"""Answers a `Prepare` that needs no locks by a strong read, so that neither it nor a `Resolve` enters the log.

Its transaction has all its write intents in place. Of two that write into each other's ranges, the one that reads later
therefore finds the other's intent or document, whichever replica leads by then.

Source: Tu et al., "Speedy Transactions in Multicore In-Memory Databases", 2013, section 4.4.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from themis_server.indexes.secondary import layouts
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.shard.consistency.read_guard import View
from themis_server.statemachine.commands.command import Prepare
from themis_server.statemachine.transactions.read_validation import ReadValidator, StaleReadError
from themis_server.storage import keys
from themis_server.storage.engine import BatchReader, Overlay

_LAYOUTS_MAX: Final = 256


class ReadOnlyVoter:
    """Validates index ranges in the live state of one replica. Event loop only."""

    def __init__(self, group: int, storage: BatchReader, view: View) -> None:
        self._group = group
        self._storage = storage
        self._view = view
        # A dropped collection has no indexes, which fails the validation too.
        self._validator = ReadValidator(group, self._extractor, lambda: view.ownership, ())

    def digests(self, command: Prepare) -> tuple[int, ...] | None:
        """Return the digests of a command's ranges; None if they have changed, may be about to, or are slow to read."""
        reads, state = command.write_set.reads, Overlay(self._storage)
        assert reads is not None
        for collection, read in reads.ranges:
            for index, start, end in read.spans:
                prefix = keys.index_prefix(self._group, collection, index)
                if self._storage.has_tombstone_run(prefix + start, prefix + end):
                    return None
        # Intents come first: one that is resolved meanwhile is among the documents.
        if (intents := self._view.intents) and self._validator.writers_in(reads.range_locks(), intents, state):
            return None
        try:
            return self._validator.digests(reads, state)
        except StaleReadError:
            return None

    def _extractor(self, collection: int, index: int) -> EntryExtractor | None:
        return _extractors(self._storage.get(keys.indexes(self._group, collection))).get(index)


@lru_cache(_LAYOUTS_MAX)
def _extractors(stored: bytes | None) -> dict[int, EntryExtractor]:
    layout = layouts.decode(stored)
    return {
        built.index.number: EntryExtractor(built.index, layout.namespace, legacy_geo=layout.legacy_geo)
        for built in layout.built
        if built.is_complete
    }
