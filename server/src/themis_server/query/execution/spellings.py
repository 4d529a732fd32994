"""Lists the values under which an index or a primary key may hold a reference."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from itertools import product
from typing import Any, Final

from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.execution.documents import DocumentReader
from themis_server.query.run import Run
from themis_server.query.values.arrays import distinct
from themis_server.query.values.canonical import (
    Conversion,
    canonical_id,
    canonical_key,
    canonical_part,
    key_as_text,
    key_in,
)
from themis_server.schema.keys import key_of_values, key_spellings

_VERSION_AT: Final = 14
_HASHED: Final = "5"
"""The version of the UUIDs that are derived from names and primary keys."""


def stored_spellings(run: Run, values: Sequence[Any], reference: Conversion) -> list[Any]:
    """Return the index values of all references that equal one of the given.

    A UUID does not reveal the name that it was derived from, so that is read from its document.
    """
    kind, collection = reference.kind, reference.collection
    if reference.is_address:
        values = [key_in(collection, value, run.store.namespace) for value in values]
    if kind == "id":
        return [one for value in values for one in _endpoint_entries(value, run.store.namespace)]
    found, hashes = [], []
    for value in values:
        if (text := key_as_text(value)) is None:
            found.append(value)
        elif kind == "part":
            part = canonical_part(text)
            found += [one for one in (*key_spellings(part), text) if canonical_part(one) == part]
        else:
            found += _of_key(text)
            if (uuid := canonical_key(text))[_VERSION_AT] == _HASHED and uuid == text.lower():
                hashes.append(uuid)
    if hashes and collection:
        found += [one for text in _hashed_texts(run, collection, hashes) for one in _of_key(text)]
    return distinct(found)


def _endpoint_entries(value: Any, namespace: str) -> list[Any]:
    """Endpoints are indexed in canonical form, except the decomposed names that early releases stored."""
    found = canonical_id(value, namespace)
    if value.__class__ is not str or value.isascii() or found == value:
        return [found]
    others = [value, unicodedata.normalize("NFD", value)]
    return distinct([found, *[one for one in others if not unicodedata.is_normalized("NFC", one)]])


def _of_key(text: str) -> list[Any]:
    uuid = canonical_key(text)
    names = [one for one in key_spellings(canonical_part(text)) if canonical_key(one) == uuid]
    return [*names, text, uuid, uuid.upper()]


def _hashed_texts(run: Run, name: str, uuids: Sequence[str]) -> Iterator[str]:
    if (collection := run.store.collection(name)) is None:
        return
    reader, keys = DocumentReader(collection), list(map(uuid_to_bytes, uuids))
    columns = [field.path[0] for field in collection.key_fields if not field.parent]
    run.stats.documents_looked_up += len(keys)
    for uuid, key, stored in zip(uuids, keys, run.store.fetch(collection, keys), strict=True):
        if stored is None:
            continue  # a foreign key admits no children without a parent
        text: str | None = reader.key(key, stored)
        if text == uuid and columns:
            text = key_of_values(list(map(reader.whole(key, stored).get, columns)))
        if text is not None and canonical_key(text) == uuid:
            yield text


def row_keys(columns: Iterable[Sequence[Any]]) -> list[Any]:
    """Return the keys of the rows that have one of the given values in each column of their primary key."""
    return distinct([canonical_key(key_of_values(values)) for values in product(*columns)])
