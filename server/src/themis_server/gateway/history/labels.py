"""Labels the commands of a write, so that the shards record them."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from themis_server.clock import Clock
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.collection import SEQUENCES, Collection
from themis_server.statemachine.history_commands import WriteLabel
from themis_server.timeseries.rows import SERIES_MODEL


def is_recorded(collection: Collection) -> bool:
    """Whether a collection has a history. A sequence has none, because it must never go back."""
    record = collection.record
    return record.options.history and record.model != SERIES_MODEL and collection.name != SEQUENCES


class Labeler:
    """Makes the labels of one node."""

    def __init__(self, catalog: Catalog, clock: Clock, is_enabled: Callable[[], bool]) -> None:
        self._catalog = catalog
        self._now_ms = clock.unix_ms
        self._is_enabled = is_enabled

    def label(self, tag: WriteTag, collections: Iterable[int]) -> WriteLabel | None:
        """Return the label of a command that writes some collections; None if the history has no use for it."""
        if not self._is_enabled():
            return None
        recorded: tuple[int, ...] = ()
        unrecorded: tuple[int, ...] = ()
        for number in collections:
            if (collection := self._catalog.by_id.get(number)) is None or collection.name == SEQUENCES:
                continue
            if is_recorded(collection):
                recorded += (number,)
            else:
                unrecorded += (number,)
        if not (recorded or unrecorded):
            return None
        tag.began_ms = tag.began_ms or self._now_ms()
        return WriteLabel(tag.id, tag.began_ms, tag.user, tag.documents, recorded, unrecorded)
