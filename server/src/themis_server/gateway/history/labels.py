"""Labels the commands of a write, so that the shards record them."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import lru_cache
from typing import Final

from themis_server.clock import Clock
from themis_server.gateway.history.statements import describe
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.collection import MIGRATIONS, SEQUENCES, Collection
from themis_server.statemachine.commands.history import WriteLabel
from themis_server.timeseries.rows import SERIES_MODEL

_INTERNAL: Final = re.compile(rf"{SEQUENCES}|_staged\..+|importing_[0-9a-f]{{12}}|restoring_[0-9a-f]{{8}}_\d+_.+")


def is_recorded(collection: Collection) -> bool:
    """Whether a collection has a history. A sequence must never go back, and bulk loads bypass the records."""
    record = collection.record
    return record.options.history and record.model != SERIES_MODEL and not _INTERNAL.fullmatch(collection.name)


def is_bookkeeping(collection: Collection) -> bool:
    """Whether only the server and its commands write to a collection."""
    return collection.name == MIGRATIONS or _INTERNAL.fullmatch(collection.name) is not None


class Labeler:
    """Makes the labels of one node."""

    def __init__(
        self, catalog: Catalog, clock: Clock, is_enabled: Callable[[], bool], allows_statements: Callable[[], bool]
    ) -> None:
        self._catalog = catalog
        self._now_ms = clock.unix_ms
        self._is_enabled = is_enabled
        self._allows_statements = allows_statements
        self._has_statements = False
        self._divided = lru_cache(maxsize=4096)(self._divide)

    def label(self, tag: WriteTag, collections: Iterable[int]) -> WriteLabel | None:
        """Return the label of a command that writes some collections; None if the history has no use for it."""
        if not self._is_enabled():
            return None
        recorded, unrecorded = self._divided(tuple(collections), self._catalog.generation)
        if not (recorded or unrecorded):
            return None
        tag.began_ms = tag.began_ms or self._now_ms()
        if tag.query and not tag.statement:
            tag.statement = describe(tag.query)
        self._has_statements = self._has_statements or self._allows_statements()  # an upgrade is final
        statement = tag.statement if self._has_statements else ""
        return WriteLabel(tag.id, tag.began_ms, tag.user, tag.documents, recorded, unrecorded, statement)

    def _divide(self, numbers: tuple[int, ...], _generation: int) -> tuple[tuple[int, ...], tuple[int, ...]]:
        """Return the collections with a history and those without, in a generation of the catalog."""
        found = map(self._catalog.live_or_retained, numbers)
        named = [one for one in found if one is not None and one.name != SEQUENCES]
        recorded = tuple([one.id for one in named if is_recorded(one)])
        return recorded, tuple([one.id for one in named if one.id not in recorded])
