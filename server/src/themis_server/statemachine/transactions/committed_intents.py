"""Completes the transactions that are half resolved in a point-in-time view of a node's storage.

Each step of two-phase commit is applied before the next is proposed. So if all shards of a transaction are led by this
node, or it has only one, a view with its commit record has all of its writes, some perhaps still as intents. A view
without the record has none of them. Showing the committed intents thus gives whole transactions, without any waiting.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import chain, islice

from themis_server.statemachine import rules
from themis_server.statemachine.contents.collection_stats import StatsMaintainer
from themis_server.statemachine.contents.entities import EntityWriter
from themis_server.statemachine.contents.indexes import IndexMaintainer
from themis_server.statemachine.state.intents import StoredIntent, is_committed, load_intents
from themis_server.statemachine.state.machine import MachineState, load_state
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.overlaid_pages import OverlaidPages
from themis_server.storage.pages import PagedReader, Pair


class RowReader:
    """A `Reader` over pages."""

    def __init__(self, pages: PagedReader) -> None:
        self._pages = pages

    def get(self, key: bytes) -> bytes | None:
        """Return the value at a key."""
        return self._pages.multi_get([key])[0]

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[Pair]:
        """Yield the pairs of a range."""
        return islice(chain.from_iterable(self._pages.scan(start, end)), limit)


def with_committed(view: PagedReader, floors: Mapping[int, int]) -> PagedReader:
    """Return a view with the entities, index entries and counts of its committed intents; itself if it has none.

    `floors` has a version for each shard, below which the view has no intent that writes. It saves stepping over the
    tombstones of all recent intents.
    """
    reader = RowReader(view)
    overlay = Overlay(reader)
    for shard, floor in floors.items():
        state = load_state(reader, shard)
        for version, intent in list(load_intents(reader, shard, floor)) if state.last_version >= floor else ():
            if intent.changes and is_committed(reader, intent.home, intent.transaction, shard, version):
                _resolve(reader, shard, state, intent, overlay)
    return OverlaidPages(view, overlay.pending) if overlay else view


def unsettled_collections(view: PagedReader, floors: Mapping[int, int]) -> frozenset[int]:
    """Return the collections that a large transaction may have changed in part. Its readers need a later view."""
    reader = RowReader(view)
    found = [intent.large for shard, floor in floors.items() for _, intent in load_intents(reader, shard, floor)]
    return frozenset[int]().union(*[large.collections for large in found if large is not None and large.is_sealed])


def _resolve(reader: Reader, shard: int, state: MachineState, intent: StoredIntent, overlay: Overlay) -> None:
    """Unlike a whole state machine, this loads nothing of other collections: a shard may have thousands."""
    written = {write.collection for write, _ in intent.changes}
    dropped = {collection for collection in written if reader.get(keys.dropped(shard, collection)) is not None}
    indexes = IndexMaintainer(shard, reader, legacy_geo=state.rules < rules.GEO_SHAPES, collections=written)
    entities = EntityWriter(shard, state, dropped)
    entities.listeners = StatsMaintainer(shard), indexes
    entities.store_prepared(intent.changes, 0, overlay)
    entities.flush(overlay)
