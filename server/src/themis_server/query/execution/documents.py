"""Stored entities as documents: whole, as text, or only the attributes that a query names.

A document has three attributes that are not in what was stored: `_key`, the name of the entity or else its uuid; `_id`,
the key behind its collection; `_rev`, the version.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Any, Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.store import Collection, Predicate
from themis_server.storage import attributes, values
from themis_server.storage.pages import Pair

SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode
"""Not orjson's, which ends the process where memory is refused to it."""


class DocumentReader:
    """Reads the stored entities of one collection."""

    __slots__ = ("_before_key", "_writer")

    def __init__(self, collection: Collection) -> None:
        self._before_key = f"{collection.name}/"
        self._writer = attributes.writer(collection.name)

    @staticmethod
    def key(uuid: bytes, stored: bytes) -> str:
        """Return the `_key` of an entity."""
        return values.name_of(stored) or uuid_from_bytes(uuid)

    def id(self, uuid: bytes, stored: bytes) -> str:
        """Return the `_id` of an entity."""
        return self._before_key + self.key(uuid, stored)

    @staticmethod
    def rev(uuid: bytes, stored: bytes) -> str:
        """Return the `_rev` of an entity."""
        return str(values.version_of(stored))

    def whole(self, uuid: bytes, stored: bytes) -> dict[str, Any]:
        """Return an entity as a document."""
        key = self.key(uuid, stored)
        return {
            "_key": key,
            "_id": self._before_key + key,
            "_rev": str(values.version_of(stored)),
            **_document(values.document_of(stored)),
        }

    def text(self, uuid: bytes, stored: bytes) -> msgspec.Raw:
        """Return an entity as the text of a document, for an answer: what was stored is never parsed."""
        return msgspec.Raw(self._writer.one(uuid, stored))


def decoder(names: Sequence[str]) -> Callable[[bytes], tuple[Any, ...]]:
    """Return what reads some attributes of a stored entity, in their order, None where there is none."""
    return attributes.reader(names).row


class FieldReader:
    """Reads such attributes of entities of which nothing else is needed."""

    __slots__ = ("_reader", "names")

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self._reader = attributes.reader(names)

    def __call__(self, pairs: Iterable[Pair]) -> Iterator[tuple[Any, ...]]:
        """Read them of entities."""
        return self.of([stored for _, stored in pairs])

    def of(self, stored: Iterable[bytes]) -> Iterator[tuple[Any, ...]]:
        """Read them of stored forms."""
        return zip(*self.scan()(stored), strict=True)

    def scan(
        self, tests: Sequence[tuple[int, Predicate]] = (), among: Sequence[tuple[int, Container[Any]]] = ()
    ) -> Callable[[Iterable[bytes]], Sequence[list[Any]]]:
        """Return what reads them of many stored forms, page by page: a column for each attribute.

        Args:
            tests: numbers of attributes, each with a function of its value: what fails one may be left out.
            among: numbers of attributes, each with what has to contain its value: what does not may be left out.
        """
        return self._reader.scan(tests, among).columns
