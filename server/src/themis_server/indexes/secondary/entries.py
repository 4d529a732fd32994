"""Indexes of a collection: what a document has in them, and between which keys values are found.

    a field     `origin`, `address.city`, `tags[*]`, `parts[*].number`; a star: for each member of the array
    an entry    for each field its value as sortable bytes; the uuid of the document stands behind
    its value   empty, or with `stored` an excerpt of the document, in the form of a stored entity of version 0
    a place     one field with a shape, or two with a latitude and a longitude: its entries are cells
    (`indexes.geo.cells`)

Entries may say less than the document (see `indexes.secondary.key_encoding`), so what is found by them is looked at
again.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from itertools import product
from math import prod
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.indexes.geo import cells
from themis_server.indexes.secondary.key_encoding import ordering_prefix, sortable
from themis_server.storage.keys import after_prefix
from themis_server.storage.references import ENDS, reference_of
from themis_server.storage.values import document_of, pack

ENTRIES_MAX: Final = 1000
"""A document that would have more entries in an index has only `MANY`: it is looked at whatever is asked for."""
MANY: Final = b"\x00"
_AFTER_MANY: Final = b"\x01"
FIELDS_MAX: Final = 16
FIELD_BYTES_MAX: Final = 1024

_EXCERPT_BYTES_MAX: Final = 1024
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_SPANS_MAX: Final = 1000
_STAR: Final = "[*]"
_SYSTEM: Final = ("_key", "_id", "_rev")


class InvalidField(ValueError):
    """The text names no field that can be indexed; it says why."""


class Field(NamedTuple):
    """Where in a document a value is: the names that lead to it, or to an array and on inside each of its members."""

    names: tuple[str, ...]
    each: bool = False
    inside: tuple[str, ...] = ()


class Index(msgspec.Struct, array_like=True, frozen=True):
    """An index as shards and queries know it. Its number is never used again in its collection."""

    number: int
    fields: tuple[str, ...]
    sparse: bool = False
    """Whether documents are left out in which a field is null or missing."""
    name: str = ""
    is_geo: bool = False
    """Whether it says where on the earth documents are, instead of what they have."""
    stored: tuple[str, ...] = ()
    """Attributes that its entries carry, so that a query which needs no others reads no documents."""

    @property
    def attributes(self) -> tuple[str, ...]:
        """What its entries and their values are made of."""
        return tuple(dict.fromkeys([*[field_of(field).names[0] for field in self.fields], *self.stored]))

    @property
    def is_plain(self) -> bool:
        """Whether its entries are made of attributes as they are, and carry nothing."""
        are_names = all([field_of(field) == Field((field,)) and field not in ENDS for field in self.fields])
        return are_names and not (self.is_geo or self.stored)

    def covers(self, attributes: Iterable[str]) -> bool:
        """Whether its entries carry all of these attributes."""
        return bool(self.stored) and set(attributes) <= set(self.attributes)


def field_of(text: str) -> Field:
    """Read a field as it is written; raises `InvalidField`."""
    if len(text.encode("utf-8", "replace")) > FIELD_BYTES_MAX:
        raise InvalidField(f"a field has at most {FIELD_BYTES_MAX} bytes")
    before, star, behind = text.partition(_STAR)
    names = tuple(before.split("."))
    inside = tuple(behind.removeprefix(".").split(".")) if behind else ()
    if not all(names) or not all(inside) or _STAR in behind or (behind and not behind.startswith(".")):
        raise InvalidField(f"{text!r} is no field: write a name, a.path or an.array[*].name")
    if names[0] in _SYSTEM:
        raise InvalidField(f"{names[0]} needs no index: documents are found by their keys without one")
    return Field(names, bool(star), inside)


class Reader:
    """Says which entries documents have in one index; with `legacy_geo`, in a shard that goes by older rules."""

    def __init__(self, index: Index, namespace: str, *, legacy_geo: bool = False) -> None:
        self._fields = [field_of(field) for field in index.fields]
        self._sparse = index.sparse
        self._is_geo = index.is_geo
        self._legacy_geo = legacy_geo
        self._namespace = namespace
        (name, *deeper), each, _ = self._fields[0]
        is_plain = len(self._fields) == 1 and not (deeper or each or index.is_geo or name in ENDS)
        self._attribute = name if is_plain else None
        """Most indexes are over one attribute as it is."""
        self._carried = index.attributes if index.stored else ()

    def excerpt(self, stored: bytes) -> bytes:
        """Return the value of a stored entity's entries. Empty if it would be long: then the document is read."""
        if not self._carried:
            return b""
        texts = _texts(document_of(stored))
        excerpt = msgspec.json.encode({name: texts[name] for name in self._carried if name in texts})
        return pack(0, excerpt) if len(excerpt) <= _EXCERPT_BYTES_MAX else b""

    def entries(self, document: dict[str, Any]) -> Collection[bytes]:
        """Return the entries of a document, each once and without its uuid."""
        if self._attribute is not None:
            value = document.get(self._attribute)
            return () if value is None and self._sparse else (sortable(value),)
        if self._is_geo:
            return self._places(document)
        found = [self._values(field, document) for field in self._fields]
        if self._sparse:
            found = [[value for value in values if value is not None] for values in found]
        if prod(map(len, found)) > ENTRIES_MAX:
            return {MANY}
        if len(found) == 1:
            return set(map(sortable, found[0]))
        return set(map(b"".join, product(*[[sortable(value) for value in values] for values in found])))

    def _places(self, document: dict[str, Any]) -> set[bytes]:
        found = [value_at(document, field.names) for field in self._fields]
        if self._sparse and any(value is None for value in found):
            return set()
        return cells.entries_of(found[0] if len(found) == 1 else found[::-1], legacy=self._legacy_geo)

    def _values(self, field: Field, document: dict[str, Any]) -> list[Any]:
        value = value_at(document, field.names)
        if field.each:
            return [value_at(member, field.inside) for member in value] if value.__class__ is list else []
        if value.__class__ is str and len(field.names) == 1 and field.names[0] in ENDS:
            return [reference_of(value, self._namespace) or value]
        return [value]


def value_of(document: dict[str, Any], field: str) -> Any:
    """Return what a document has in a field without a star."""
    return value_at(document, field_of(field).names)


def value_at(value: Any, names: Sequence[str]) -> Any:
    """Return what some names lead to in a value; None if there is nothing."""
    for name in names:
        if value.__class__ is not dict:
            return None
        value = value.get(name)
    return value


class Span(NamedTuple):
    """Entries from `start` on and before `end`, within their index."""

    start: bytes
    end: bytes


class Asked(NamedTuple):
    """What is asked of an index: values of its first fields, and the bounds of the next one, both included."""

    equal: Sequence[Sequence[Any]]
    """For each field the values that it may have."""
    low: Any = None
    high: Any = None
    has_low: bool = False
    has_high: bool = False


def spans(index: Index, asked: Asked) -> list[Span] | None:
    """Return where the documents are that are asked for, and perhaps others; None if they may be anywhere."""
    if prod(map(len, asked.equal)) > _SPANS_MAX or (index.sparse and _takes_nulls(index, asked)):
        return None
    found = [Span(MANY, _AFTER_MANY)] if any(_STAR in field for field in index.fields) else []
    for prefix in set(map(b"".join, product(*[[sortable(value) for value in values] for values in asked.equal]))):
        start = prefix + ordering_prefix(sortable(asked.low)) if asked.has_low else prefix
        last = prefix + ordering_prefix(sortable(asked.high)) if asked.has_high else prefix
        found.append(Span(start, after_prefix(last) if last else b"\xff"))
    return found


def entry_of(index: Index, value: str | int) -> bytes | None:
    """Return the entry of all documents with a value in the first field; None if they may have different ones."""
    return None if len(index.fields) > 1 or _STAR in index.fields[0] else sortable(value)


def spans_of(index: Index, value: str | int) -> list[Span] | None:
    """Return what `spans` does for one value of the first field."""
    entry = entry_of(index, value)
    return spans(index, Asked([[value]])) if entry is None else [Span(entry, after_prefix(entry))]


def spans_over(boxes: Iterable[cells.Box]) -> list[Span]:
    """Return where the documents are in an index of places that may touch some boxes, and perhaps others."""
    return [Span(*bounds) for bounds in cells.ranges_over(boxes)]


def _takes_nulls(index: Index, asked: Asked) -> bool:
    """Whether documents are asked for of which the index, a sparse one, may have no entry."""
    has_range = asked.has_low or asked.has_high
    if len(asked.equal) + has_range < len(index.fields) or (has_range and asked.low is None):
        return True
    return any(value is None for values in asked.equal for value in values)
