"""A search by a vector that the node answers without running a program: no vector becomes a list of Python's.

It gives the same rows as the query that `vectors` writes. Whatever is out of the ordinary is left to that query, which
also has the files made that are looked into here.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from math import isfinite
from operator import itemgetter
from typing import Any, Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.coordinator.inline_vectors import InlineVectorSearch
from themis_server.coordinator.vector_filters import Comparison, Condition
from themis_server.gateway.read_session import Reads, as_known
from themis_server.gateway.snapshot import LocalView
from themis_server.indexes.secondary.entries import value_at
from themis_server.indexes.vector.ranking import Measure
from themis_server.metadata.catalog import Collection
from themis_server.query.store import VectorQuery
from themis_server.storage import attributes
from themis_server.storage.pages import Pair
from themis_server.worker.neighbor_search import BudgetExceeded

_DOCUMENTS_MAX: Final = 128
_BYTES_MAX: Final = 512 << 10
"""Others wait while they are read. Ten documents with 1,536 numbers each are less."""
_CONDITIONS_MAX: Final = 8
_MEMBERS_MAX: Final = 256
"""Of an array that a value has to be in."""
_NULL: Final = b"null"

_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_value: Final = msgspec.json.Decoder().decode


class Nearby:
    """One such search in one collection."""

    def __init__(self, collection: Collection, near: VectorQuery, comparisons: Sequence[Comparison]) -> None:
        """Prepare; the comparisons are plain."""
        self._collection = collection
        self._tests = [(one.names, one.predicate()) for one in comparisons]
        self._near = near._replace(predicates=[(names[0], test) for names, test in self._tests if len(names) == 1])

    @classmethod
    def of(cls, collection: Collection, near: VectorQuery, conditions: Sequence[Condition]) -> Nearby | None:
        """Return the search, if it may be answered in this way."""
        plain = [one for one in conditions if isinstance(one, Comparison) and _is_plain(one)]
        is_small = near.limit <= _DOCUMENTS_MAX and len(conditions) <= _CONDITIONS_MAX
        if is_small and not near.attribute.startswith("_") and len(plain) == len(conditions):
            return cls(collection, near, plain)
        return None

    def rows(self, matrices: InlineVectorSearch, reads: Reads) -> list[Any] | None:
        """Return `urn`, `score` and `doc` of the nearest; None if the query has to be run. Raises `NotProven`."""

        def read(local: LocalView) -> list[tuple[float, bytes, Any]] | None:
            try:
                search = matrices.search(self._collection.id, self._near, local)
                return None if search is None else self._enough(search.pages(self._near, with_nulls=False))
            except (BudgetExceeded, OSError):
                return None

        found = reads.all_now(as_known(self._collection), read)
        if found is None:
            return None
        is_distance, prefix = self._near.metric == "distance", self._collection.prefix.text
        found.sort(key=itemgetter(0), reverse=not is_distance)
        return [
            {"urn": prefix + uuid_from_bytes(uuid), "score": 1 / (1 + near) if is_distance else near, "doc": document}
            for near, uuid, document in found[: self._near.limit]
        ]

    def _enough(self, pages: Iterator[Iterator[Pair]]) -> list[tuple[float, bytes, Any]] | None:
        """Measure entities until enough meet the conditions; None if that would take long."""
        near, write = self._near, attributes.writer(self._collection.name).one
        measure, found = Measure(near.metric, list(near.target)).of_json, []
        count = size = 0
        for page in pages:
            for uuid, stored in page:
                count, size = count + 1, size + len(stored)
                if count > _DOCUMENTS_MAX or size > _BYTES_MAX:
                    return None
                document = _members(write(uuid, stored))
                if all([test(_at(document, names)) for names, test in self._tests]):
                    nearness = measure(bytes(document.pop(near.attribute, _NULL)))
                    if nearness is not None and isfinite(nearness):
                        found.append((nearness, uuid, document))
            if len(found) >= near.limit:
                break
        return found


def _is_plain(comparison: Comparison) -> bool:
    """Whether it compares with a few simple values, and nothing that AQL treats in its own way, like `_from`."""
    values = comparison.value if comparison.operator.endswith("IN") else [comparison.value]
    return (
        len(values) <= _MEMBERS_MAX
        and not any([isinstance(value, list | dict) for value in values])
        and not any([name.startswith("_") for name in comparison.names])
    )


def _at(document: Mapping[str, msgspec.Raw], names: Sequence[str]) -> Any:
    return value_at(_value(document.get(names[0], _NULL)), names[1:])
