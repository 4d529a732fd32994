"""Lists the values under which an index or a primary key may hold a reference."""

from __future__ import annotations

import unicodedata
from collections.abc import Callable, Iterable, Sequence
from itertools import product
from typing import Any, Final

from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.errors import Number, QueryError
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.arrays import distinct
from themis_server.query.values.canonical import (
    Conversion,
    canonical_id,
    canonical_key,
    canonical_part,
    key_as_text,
    key_in,
)
from themis_server.query.values.times import usual_spellings
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.schema.keys import KeyField, key_of_values, key_spellings

_VERSION_AT: Final = 14
_HASHED: Final = "5"
"""The version of the UUIDs that are derived from names and primary keys."""

_Fetch = Callable[[Collection, Sequence[bytes]], Sequence[bytes | None]]


class UnknownSpellingsError(QueryError):
    """Only a scan can find all references to a document. It fails an access path, but never a query."""

    def __init__(self, id: str) -> None:
        super().__init__(Number.DOCUMENT_NOT_FOUND, f"the name of {id} is unknown")


def stored_spellings(run: Run, values: Sequence[Any], reference: Conversion) -> list[Any]:
    """Return the index values of all references that equal one of the given.

    A UUID does not reveal the name that it was derived from, so that is read from its document.

    Raises:
        UnknownSpellingsError: children may have a name that no parent reveals.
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
        found += [one for text in _hashed_texts(run, reference, hashes) for one in _of_key(text)]
    if (fields := _declared(run, reference)) and all([one.is_integer for one in fields]):
        found = [one for one in found if one.__class__ is not str] or found[:1]
    return distinct(found)


def _declared(run: Run, reference: Conversion) -> list[KeyField]:
    """Return the foreign keys that a reference may come from."""
    child = run.store.collection(reference.child) if reference.child and reference.collection else None
    return [] if child is None else [one for one in child.key_fields if one.parent == reference.collection]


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


def _hashed_texts(run: Run, reference: Conversion, uuids: Sequence[str]) -> list[str]:
    """Return the names and primary keys from which some UUIDs were derived."""
    if (parent := run.store.collection(reference.collection)) is None:
        return []
    run.stats.documents_looked_up += len(uuids)
    guesses = run.scatter.guesses if run.scatter else 0
    texts: dict[str, str] = {}
    if run.recorder is not None and parent.id > 0:  # a name always has the same UUID, so no write conflicts with that
        texts = _key_texts(run.recorder.store.fetch, parent, uuids)
    if unnamed := [uuid for uuid in uuids if texts.get(uuid, uuid) == uuid]:
        # Also of hidden parents: the spellings only find the children that a scan would.
        texts |= _key_texts(run.unrestricted.fetch, parent, unnamed)
    if reference.child and not (run.scatter and run.scatter.guesses > guesses):
        may_dangle = any([one.may_dangle for one in _declared(run, reference)])
        # Only commits are checked.
        may_see_writes = run.recorder is not None or isinstance(run.unrestricted, TrackingStore)
        for uuid in unnamed:
            if (may_dangle and texts.get(uuid, uuid) == uuid) or (may_see_writes and uuid not in texts):
                raise UnknownSpellingsError(f"{parent.name}/{uuid}")
    return list(texts.values())


def _key_texts(fetch: _Fetch, collection: Collection, uuids: Sequence[str]) -> dict[str, str]:
    """Return the name or primary key of each document that exists; its UUID if it has neither."""
    reader, keys = DocumentReader(collection), list(map(uuid_to_bytes, uuids))
    columns = [field.path[0] for field in collection.key_fields if not field.parent]
    found = {}
    for uuid, key, stored in zip(uuids, keys, fetch(collection, keys), strict=True):
        if stored is not None:
            text: str | None = reader.key(key, stored)
            if text == uuid and columns:
                text = key_of_values(list(map(reader.whole(key, stored).get, columns)))
            found[uuid] = text if text is not None and canonical_key(text) == uuid else uuid
    return found


def row_keys(columns: Iterable[Sequence[Any]]) -> list[Any]:
    """Return the keys of the rows that have one of the given values in each column of their primary key."""
    spelled = [[one for value in column for one in usual_spellings(value)] for column in columns]
    return distinct([canonical_key(key_of_values(values)) for values in product(*spelled)])
