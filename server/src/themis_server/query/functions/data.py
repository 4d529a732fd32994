"""Documents and collections."""

from __future__ import annotations

from functools import partial
from typing import Any

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.errors import Number
from themis_server.query.execution.documents import DocumentReader
from themis_server.query.execution.references import resolve_reference
from themis_server.query.execution.scan import Keyed, as_stored, uuid_of
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.schema.keys import key_of_values
from themis_server.storage.references import canonical_reference

_Place = tuple[Collection, bytes]


@function("DOCUMENT", pure=False, collections=(0,), examples={'DOCUMENT("users/nobody")': "null"})
def document(run: Run, id_or_collection: Any, key: Any = None) -> Any:
    """Returns the document with an `_id` or URN, or with a key of a collection; null if there is none.

    Given an array, it returns an array of the documents that there are. Given a collection, it finds none of another.
    """
    wanted = id_or_collection if key is None else key
    many = wanted if wanted.__class__ is list else [wanted]
    places = [resolve_reference(run, one) if key is None else _place_in(run, id_or_collection, one) for one in many]
    found = _found(run, places)
    if wanted.__class__ is list:
        return found
    return found[0] if found else None


def _place_in(run: Run, name: Any, key: Any) -> _Place | None:
    """Return where a key, an `_id`, a URN or a document leads to within one collection."""
    if name.__class__ is not str:
        return None
    place = resolve_reference(run, key)
    if place is not None and (place[0].namespace, place[0].name) == (run.store.namespace, name):
        return place
    # The URN of another collection may be a name in this one; an `_id` cannot, as names have no slash.
    uuid = uuid_of(key)
    collection = None if uuid is None else run.store.collection(name)
    return None if collection is None or uuid is None else (collection, uuid)


def _found(run: Run, places: list[_Place | None]) -> list[Any]:
    """Read documents, those of a collection together; leave out what is not there."""
    by_collection: dict[Collection, list[bytes]] = {}
    for place in places:
        if place is not None:
            by_collection.setdefault(place[0], []).append(place[1])
    documents: dict[tuple[Collection, bytes], Any] = {}
    for collection, uuids in by_collection.items():
        reader, stored_of = (
            DocumentReader(collection),
            run.shared(("documents", collection), partial(_keyed, run, collection)),
        )
        for uuid, stored in stored_of.pairs(uuids):
            documents[collection, uuid] = reader.whole(uuid, stored)
    return [documents[place] for place in places if place is not None and place in documents]


def _keyed(run: Run, collection: Collection) -> Keyed:
    return Keyed(run, collection, as_stored)


@function("COLLECTION_COUNT", pure=False, collections=(0,))
def collection_count(run: Run, collection: Any) -> Any:
    """Returns how many documents a collection has."""
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        return run.warn(Number.COLLECTION_NOT_FOUND, f"COLLECTION_COUNT: there is no collection {collection}")
    return run.store.count(found)


@function("COLLECTIONS", pure=False)
def collections(run: Run) -> list[dict[str, Any]]:
    """Returns the collections of the namespace, by name: the name, the id and the model of each."""
    return [{"_id": str(found.id), "name": found.name, "model": found.model} for found in run.store.collections()]


@function("CURRENT_DATABASE", pure=False)
def current_database(run: Run) -> str:
    """Returns the name of the namespace that the query runs in."""
    return run.store.namespace


@function("URN", pure=False)
def urn(run: Run, document: Any) -> Any:
    """Returns the URN of a document, of an `_id` or of a URN; null if it names no collection."""
    place = resolve_reference(run, document)
    if place is None:
        return run.warn(Number.DOCUMENT_ID_BAD, "URN needs a document, its _id or a URN")
    collection, uuid = place
    return f"urn:themis:{collection.model}:{collection.namespace}:{collection.name}:{uuid_from_bytes(uuid)}"


@function("ROW_KEY", examples={'ROW_KEY("TEA-1")': '"TEA-1"', "ROW_KEY(2024, 7)": '"2024,7"'})
def row_key(run: Run, *values: Any) -> Any:
    """Returns the `_key` of the row whose primary key has these values; for one array, those of its members."""
    if len(values) == 1 and values[0].__class__ is list:
        return [key for value in values[0] if (key := key_of_values([value])) is not None]
    return key_of_values(values)


@function("REFERENCE", examples={'REFERENCE("airports/JFK")': '"airports/5198d141-e581-5341-b238-60bd1b009fb1"'})
def reference(run: Run, id: Any) -> Any:
    """Returns the same text for an `_id` and a URN of the same document, whether its key is a name or a uuid.

    Comparisons with `_from` and `_to` apply it by themselves: an edge may spell its ends in any of these ways.
    """
    if id.__class__ is str:
        return canonical_reference(id, run.store.namespace) or id
    return [reference(run, one) for one in id] if id.__class__ is list else id
