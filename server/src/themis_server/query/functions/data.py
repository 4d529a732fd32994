"""Documents and collections."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from itertools import islice, product, starmap
from typing import Any, Final

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.documents.references import resolve_reference
from themis_server.query.documents.scan import KeyLookup, as_stored
from themis_server.query.errors import Number
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.canonical import canonical_key
from themis_server.query.values.times import usual_spellings
from themis_server.schema.keys import key_of_text, key_of_values

_Location = tuple[Collection, bytes]
_SPELLINGS_MAX: Final = 256
"""Of one row. Its first attributes vary last."""


@function("DOCUMENT", pure=False, collections=(0,), examples={'DOCUMENT("users/nobody")': "null"})
def document(run: Run, id_or_collection: Any, key: Any = None) -> Any:
    """Return the document with an `_id` or URN, or with a key in a collection; null if there is none.

    Given an array, returns the documents that exist. Given a collection, ignores references to other collections.
    """
    wanted = id_or_collection if key is None else key
    items = wanted if wanted.__class__ is list else [wanted]
    if key is None:
        found = _load(run, [resolve_reference(run, item) for item in items])
    else:
        found = _load_in(run, id_or_collection, items) if id_or_collection.__class__ is str else []
    if wanted.__class__ is list:
        return found
    return found[0] if found else None


def _load_in(run: Run, name: str, keys: list[Any]) -> list[Any]:
    """Read documents of one collection; missing ones are omitted."""
    uuids = [uuid for key in keys if (uuid := _uuid_in(run, name, key)) is not None]
    if not uuids or (collection := run.store.collection(name)) is None:
        return []
    return list(starmap(DocumentReader(collection).whole, shared_lookup(run, collection).pairs(uuids)))


def _uuid_in(run: Run, name: str, key: Any) -> bytes | None:
    """Resolve a key, `_id`, URN or document within one collection."""
    if key.__class__ is not str or "/" in key or ":" in key:
        location = resolve_reference(run, key)
        if location is not None and (location[0].namespace, location[0].name) == (run.store.namespace, name):
            return location[1]
    # The URN or `_id` of another collection may be a name or a primary key in this one.
    uuid = canonical_key(key)
    return uuid_to_bytes(uuid) if uuid.__class__ is str else None


def _load(run: Run, locations: list[_Location | None]) -> list[Any]:
    """Read documents, batched by collection; missing ones are omitted."""
    by_collection: dict[Collection, list[bytes]] = {}
    for location in locations:
        if location is not None:
            by_collection.setdefault(location[0], []).append(location[1])
    documents: dict[tuple[Collection, bytes], Any] = {}
    for collection, uuids in by_collection.items():
        reader = DocumentReader(collection)
        for uuid, stored in shared_lookup(run, collection).pairs(uuids):
            documents[collection, uuid] = reader.whole(uuid, stored)
    return [documents[location] for location in locations if location is not None and location in documents]


def shared_lookup(run: Run, collection: Collection) -> KeyLookup:
    """Return the lookup through which all calls of `DOCUMENT` read a collection."""
    return run.shared(("documents", collection), partial(KeyLookup, run, collection, as_stored))


@function("COLLECTION_COUNT", pure=False, collections=(0,))
def collection_count(run: Run, collection: Any) -> Any:
    """Return how many documents a collection has."""
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        return run.warn(Number.COLLECTION_NOT_FOUND, f"COLLECTION_COUNT: collection {collection} not found")
    return run.store.count(found)


@function("COLLECTIONS", pure=False)
def collections(run: Run) -> list[dict[str, Any]]:
    """Return the name, id and model of each collection in the namespace, sorted by name."""
    return [{"_id": str(found.id), "name": found.name, "model": found.model} for found in run.store.collections()]


@function("CURRENT_DATABASE", pure=False)
def current_database(run: Run) -> str:
    """Return the name of the namespace that the query runs in."""
    return run.store.namespace


@function("URN", pure=False)
def urn(run: Run, document: Any) -> Any:
    """Return the URN of a document, of an `_id` or of a URN; null if it names no collection."""
    location = resolve_reference(run, document)
    if location is None:
        return run.warn(Number.DOCUMENT_ID_BAD, "URN requires a document, an _id or a URN")
    collection, uuid = location
    return f"urn:themis:{collection.model}:{collection.namespace}:{collection.name}:{uuid_from_bytes(uuid)}"


@function("ROW_KEY", examples={'ROW_KEY("TEA-1")': '"TEA-1"', "ROW_KEY(2024, 7)": '"2024,7"'})
def row_key(run: Run, *values: Any) -> Any:
    """Return the `_key` of the row with these primary key values; for a single array, one key per element."""
    if len(values) == 1 and values[0].__class__ is list:
        return [key for value in values[0] if (key := _row_key([value])) is not None]
    return _row_key(values)


@function("ROW_KEYS", examples={'ROW_KEYS("TEA-1")': '"TEA-1"', 'LENGTH(ROW_KEYS("2026-03-01"))': "5"})
def row_keys(run: Run, *values: Any) -> Any:
    """Like ROW_KEY, but for times an array with the keys of their usual spellings. Filters find the others too."""
    rows = zip(values[0]) if len(values) == 1 and values[0].__class__ is list else [values]
    spelled = [one for row in rows for one in islice(product(*map(usual_spellings, row)), _SPELLINGS_MAX)]
    keys = [key for row in spelled if (key := _row_key(row)) is not None]
    return keys[0] if len(keys) == 1 else keys


def _row_key(values: Sequence[Any]) -> str | None:
    if (text := key_of_values(values)) is None:
        return None
    key = key_of_text(text)
    return key.name or key.uuid
