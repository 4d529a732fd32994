"""Decodes stored entities as documents: entirely, as raw JSON, or only the projected attributes.

Three system attributes are not part of the stored JSON: `_key`, the entity's name or else its uuid; `_id`, which is
`collection/key`; and `_rev`, the version.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Any, Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.store import Collection, Predicate
from themis_server.storage import attributes, exact_json, values
from themis_server.storage.pages import Pair

SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_document: Final = exact_json.decode_object
"""Not orjson, which aborts the process when an allocation fails."""


class DocumentReader:
    """Reads the stored entities of one collection."""

    __slots__ = ("_writer", "id_prefix")

    def __init__(self, collection: Collection) -> None:
        self.id_prefix = f"{collection.name}/"
        self._writer = attributes.writer(collection.name)

    @staticmethod
    def key(uuid: bytes, stored: bytes) -> str:
        """Return the `_key` of an entity."""
        return values.name_of(stored) or uuid_from_bytes(uuid)

    def id(self, uuid: bytes, stored: bytes) -> str:
        """Return the `_id` of an entity."""
        return self.id_prefix + self.key(uuid, stored)

    @staticmethod
    def rev(uuid: bytes, stored: bytes) -> str:
        """Return the `_rev` of an entity."""
        return str(values.version_of(stored))

    def whole(self, uuid: bytes, stored: bytes) -> dict[str, Any]:
        """Return an entity as a document."""
        return _document(self._writer.one(uuid, stored))

    def text(self, uuid: bytes, stored: bytes) -> msgspec.Raw:
        """Return an entity as raw JSON for the query result, without parsing it."""
        return msgspec.Raw(self._writer.one(uuid, stored))


def decoder(names: Sequence[str], vectors: Container[str] = ()) -> Callable[[bytes], tuple[Any, ...]]:
    """Return a function that decodes the given attributes of a stored value, in order; None for missing ones."""
    return attributes.reader(names, vectors).row


class FieldReader:
    """Decodes the projected attributes of entities, when nothing else of them is needed."""

    __slots__ = ("_reader", "names")

    def __init__(self, names: Sequence[str], vectors: Container[str] = ()) -> None:
        self.names = names
        self._reader = attributes.reader(names, vectors)

    def __call__(self, pairs: Iterable[Pair]) -> Iterator[tuple[Any, ...]]:
        """Decode the attributes of (uuid, stored value) pairs."""
        return self.of([stored for _, stored in pairs])

    def of(self, stored: Iterable[bytes]) -> Iterator[tuple[Any, ...]]:
        """Decode the attributes of stored values."""
        return zip(*self.scan()(stored), strict=True)

    def scan(
        self, tests: Sequence[tuple[int, Predicate]] = (), among: Sequence[tuple[int, Container[Any]]] = ()
    ) -> Callable[[Iterable[bytes]], Sequence[list[Any]]]:
        """Return a function that decodes a page of stored values into one column per attribute.

        Args:
            tests: (attribute position, predicate) pairs; rows that fail one may be omitted.
            among: (attribute position, allowed values) pairs; rows with another value may be omitted.
        """
        return self._reader.scan(tests, among).columns
