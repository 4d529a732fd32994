"""Data lineage: where the parts of a value come from, and so which of them are compared as references."""

from __future__ import annotations

from collections.abc import Iterable
from enum import IntEnum
from functools import reduce
from typing import Final, NamedTuple

from themis_server.query.store import Collection
from themis_server.query.values.canonical import EACH, Conversion, Form, Kind, Path, Selector
from themis_server.schema.sql_types import compared_as, path_of
from themis_server.storage.references import EDGE_ENDPOINTS

_ORIGINS_MAX: Final = 2048
"""Each LET can double their number. Beyond this many, ordinary values and the most deeply nested are not tracked."""


class Source(IntEnum):
    """What a value is. The first three also apply to everything within it."""

    GIVEN = 0
    """From the query's text or its bind parameters."""
    STORED = 1
    """An ordinary attribute, or computed from stored data."""
    UNKNOWN = 2
    """From a document whose collection is known only at run time."""
    KEY = 3
    ID = 4
    ENDPOINT = 5
    PRIMARY_KEY = 6
    PRIMARY_PART = 7
    FOREIGN_KEY = 8
    FOREIGN_PART = 9


class Origin(NamedTuple):
    """One possible source of the part of a value at a path."""

    path: Path
    source: Source
    collection: str = ""
    """For a key or ID, that of the document which it names."""
    is_integer: bool = False
    child: str = ""
    """For a foreign key, the collection that declares it."""
    sql_type: str = ""
    owner: str = ""
    """For a stored value, its collection if that declares SQL types, or else `*`. Empty for a computed one."""
    time: str = ""
    """If it is known to be a time: `text`, or the unit of its number (see `time_casts`)."""
    is_nested: bool = False
    """Whether its SQL type is declared below the top level, so that all nodes have release 0.9."""


Lineage = frozenset[Origin]

NO_REFERENCE: Final[Lineage] = frozenset()
"""Of null and of booleans."""
GIVEN: Final = frozenset({Origin((), Source.GIVEN)})
GIVEN_INTEGER: Final = frozenset({Origin((), Source.GIVEN, is_integer=True)})
STORED: Final = frozenset({Origin((), Source.STORED)})
_ENDPOINT: Final = frozenset({Origin((), Source.ENDPOINT)})
_ANY_SPELLING: Final = frozenset({Source.GIVEN, Source.UNKNOWN})
_FOREIGN: Final = frozenset({Source.FOREIGN_KEY, Source.FOREIGN_PART})
_PARTS: Final = frozenset({Source.PRIMARY_PART, Source.FOREIGN_PART})
_KEYS: Final = _FOREIGN | _PARTS | {Source.KEY, Source.PRIMARY_KEY}


def of_document(collection: Collection | None) -> Lineage:
    """Return the lineage of a stored document."""
    found = [Origin((end,), Source.ENDPOINT) for end in EDGE_ENDPOINTS]
    name = "" if collection is None else collection.name
    found += [Origin(("_id",), Source.ID, name), Origin(("_key",), Source.KEY, name)]
    if collection is None:
        return frozenset([*found, Origin((), Source.UNKNOWN)])
    types = {path_of(at): one for at, declared in collection.sql_types if (one := compared_as(declared))}
    for field in collection.key_fields:
        if field.parent:
            source = Source.FOREIGN_PART if field.is_part else Source.FOREIGN_KEY
        else:
            source = Source.PRIMARY_PART if field.is_part else Source.PRIMARY_KEY
        named = "" if field.is_part else field.parent or name
        origin = Origin(field.path, source, named, field.is_integer, name if field.parent else "")
        found.append(origin._replace(sql_type=types[field.path], owner=name) if field.path in types else origin)
    keys = {one.path for one in found}
    found += [
        Origin(path, Source.STORED, sql_type=one, owner=name, is_nested=len(path) > 1)
        for path, one in types.items()
        if path not in keys
    ]
    return frozenset([*found, Origin((), Source.STORED, owner=name if types else "*")])


def of_vertex(collections: Iterable[Collection]) -> Lineage:
    """Return the lineage of a document that may be in some collections, or in another."""
    origins = [one for collection in collections for one in of_document(collection)]
    declared = [one._replace(is_integer=False) for one in origins if one.source in _FOREIGN or one.sql_type]
    return of_document(None).union(declared)


def union(lineages: Iterable[Lineage]) -> Lineage:
    """Return the lineage of a value that is one of several."""
    found = NO_REFERENCE.union(*lineages)
    if len(found) <= _ORIGINS_MAX:
        return found
    ranked = sorted(found, key=lambda one: (one.source <= Source.UNKNOWN, len(one.path), repr(one)))
    return frozenset(ranked[:_ORIGINS_MAX])


def nested(lineage: Lineage, selector: Selector = EACH) -> Lineage:
    """Return the lineage of an array or object that holds a value."""
    return frozenset([Origin((selector, *one.path), *one[1:]) for one in lineage])


def select(lineage: Lineage, selector: Selector = EACH) -> Lineage:
    """Return the lineage of an attribute or element."""
    if selector in EDGE_ENDPOINTS:
        return _ENDPOINT
    found = [Origin(one.path[1:], *one[1:]) for one in lineage if one.path and _overlap(one.path[0], selector)]
    inherited = Source.GIVEN if any([not one.path for one in found]) else Source.UNKNOWN
    if typed := {one.owner for one in found if one.sql_type and not one.path}:  # other collections may lack the type
        found += [one for one in lineage if not one.path and one.source <= Source.UNKNOWN and one.owner not in typed]
    known = {one.owner for one in found if one.time and one.owner and not one.path}  # the time of a point is only that
    return frozenset(
        found + [one for one in lineage if not one.path and one.source <= inherited and one.owner not in known]
    )


def select_path(lineage: Lineage, path: Iterable[Selector]) -> Lineage:
    """Return the lineage of a nested part."""
    return reduce(select, path, lineage)


def _overlap(one: Selector, other: Selector) -> bool:
    return one == other or (EACH in (one, other) and not isinstance(one, str) and not isinstance(other, str))


def computed(operands: Iterable[Lineage]) -> Lineage:
    """Return the lineage of a new value that is computed from others."""
    return GIVEN if all([one.source in _ANY_SPELLING for operand in operands for one in operand]) else STORED


def is_foreign_key(lineage: Lineage) -> bool:
    """Whether a value is a key, which may come from a foreign key with one attribute."""
    return Source.FOREIGN_KEY in _sources(lineage) and all([not one.path and one.source in _KEYS for one in lineage])


def comparison_form(own: Lineage, other: Lineage) -> Form:
    """Return the references to convert in a value before it is tested for equality with another."""
    found = []
    for path in sorted({one.path for one in own | other if one.source > Source.UNKNOWN}, key=repr):
        if any(_are_documents(path[:length], own, other) for length in range(len(path))):
            continue
        ours, theirs = [[one for one in select_path(side, path) if not one.path] for side in (own, other)]
        if path and not (select_path(own, path[:-1]) and select_path(other, path[:-1])):
            continue
        if all([one.is_integer for one in ours + theirs]) or not (kind := _kind(_sources(ours), _sources(theirs))):
            continue
        found.append(_conversion(path, kind, ours, theirs))
    return tuple(found)


def _conversion(path: Path, kind: Kind, ours: list[Origin], theirs: list[Origin]) -> Conversion:
    match list({(one.source, one.collection) for one in ours + theirs if one.source > Source.UNKNOWN}):
        case [(Source.KEY | Source.ID, collection)] if collection:
            return Conversion(path, kind, collection, is_address=True)
    named = [one for one in ours if one.collection and kind == "key"]
    if (origin := min(named, key=lambda one: (not one.child, one.collection, one.child), default=None)) is None:
        return Conversion(path, kind)
    return Conversion(path, kind, origin.collection, child=origin.child)


def _are_documents(path: Path, *sides: Lineage) -> bool:
    """Whether both values are stored documents, which their `_id` tells apart."""
    return all(_sources(select_path(side, (*path, "_id"))) == {Source.ID} for side in sides)


def _sources(origins: Iterable[Origin]) -> set[Source]:
    return {one.source for one in origins if not one.path}


def _kind(left: set[Source], right: set[Source]) -> Kind | None:
    """Return how values from two sources are compared; None: as they are."""
    pairs = (left, right), (right, left)
    if any(Source.ENDPOINT in one or (Source.ID in one and other & _ANY_SPELLING) for one, other in pairs):
        return "id"
    for one, other in pairs:
        if (one & _FOREIGN and other & (_KEYS | _ANY_SPELLING)) or (
            Source.KEY in one and other & (_KEYS - {Source.KEY} | _ANY_SPELLING)
        ):
            return "part" if left <= _PARTS or right <= _PARTS else "key"
    return None
