"""Documents are found by where they are on the earth."""

from __future__ import annotations

from typing import Final, Literal

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.functions.geo import ELLIPSOIDS
from themis_server.query.optimizer.index_selection import is_given, names_of
from themis_server.query.optimizer.key_lookup import conditions_behind, with_scans
from themis_server.query.planner.analysis import conditions
from themis_server.query.planner.steps import Compute, Filter, GeoRange, Scan, Sort, Step, Variable
from themis_server.query.tree import Array, Binary, Call, Node
from themis_server.query.tree import Literal as Constant

Steps = tuple[Step, ...]

_MEASURES: Final[dict[str, Literal["GEO_DISTANCE", "DISTANCE"]]] = {
    "GEO_DISTANCE": "GEO_DISTANCE",
    "DISTANCE": "DISTANCE",
}


def look_up_by_place(steps: Steps, is_nested: bool) -> Steps:
    """`FILTER GEO_DISTANCE(d.place, @here) < 1000` or `GEO_CONTAINS(@area, d.place)`: read what an index leads to."""

    def better(at: int, scan: Scan) -> Scan:
        if scan.key is not None or scan.index_range is not None or not _indexes(scan):
            return scan
        for condition in conditions_behind(steps, at):
            for part in conditions(condition):
                around = _asked(part, scan)
                if around is not None:
                    return msgspec.structs.replace(scan, index_range=around)
        return scan

    return with_scans(steps, better)


def nearest_places_first(steps: Steps, is_nested: bool) -> Steps:
    """`SORT GEO_DISTANCE(d.place, @here) LIMIT 10`, also with a LET between: read the nearest first."""
    first = steps[0]
    if is_nested or not isinstance(first, Scan) or first.key is not None or first.index_range is not None:
        return steps
    computed: dict[int, Node] = {}
    for step in steps[1:]:
        match step:
            case Compute(variable, value):
                computed[variable.id] = value
            case Filter():
                pass
            case Sort(keys=(key,), limit=limit) if limit is not None and not key.descending:
                distance = computed.get(getattr(key.value, "id", 0), key.value)
                if not isinstance(distance, Call) or distance.name not in _MEASURES or len(distance.arguments) == 3:
                    return steps
                around = _around(distance, first, takes_nulls=True)
                if around is None:
                    return steps
                around = msgspec.structs.replace(around, limit=limit, measure=_MEASURES[distance.name])
                return (msgspec.structs.replace(first, index_range=around), *steps[1:])
            case _:
                return steps
    return steps


def _indexes(scan: Scan) -> list[Index]:
    return [index for index in scan.collection.indexes if index.is_geo]


def _asked(condition: Node, scan: Scan) -> GeoRange | None:
    """Return where documents have to be to meet a condition; None if it does not say."""
    match condition:
        case Binary("<" | "<=", Call() as distance, radius) | Binary(">" | ">=", radius, Call() as distance):
            if _is_distance(distance) and is_given(radius, scan.variable):
                around = _around(distance, scan, takes_nulls=True)  # null is less than any number
                return None if around is None else msgspec.structs.replace(around, radius=radius)
        case Call("GEO_CONTAINS" | "GEO_INTERSECTS"):
            return _around(condition, scan, takes_nulls=False)
        case Call("GEO_IN_RANGE", (_, _, _, radius, *_)) if is_given(radius, scan.variable):
            around = _around(condition, scan, takes_nulls=False)
            return None if around is None else msgspec.structs.replace(around, radius=radius)
    return None


def _is_distance(call: Call) -> bool:
    """Whether a call measures a distance for sure: with an unknown ellipsoid it is null, wherever a document is."""
    match call:
        case Call("GEO_DISTANCE", (_, _, ellipsoid)):
            return isinstance(ellipsoid, Constant) and ellipsoid.value in ELLIPSOIDS
    return call.name in _MEASURES


def _around(call: Call, scan: Scan, *, takes_nulls: bool) -> GeoRange | None:
    """Return what an index is asked for, to compare the places of documents with a shape."""
    sides: tuple[Node, ...]
    if call.name == "DISTANCE":
        latitude, longitude, *other = call.arguments
        sides = (Array(items=(longitude, latitude)), Array(items=tuple(reversed(other))))
    else:
        sides = call.arguments[:2]
    for place, shape in (sides, sides[::-1]):
        fields = _fields(place, scan.variable)
        if fields is None or not is_given(shape, scan.variable):
            continue
        for index in _indexes(scan):
            # A sparse one lacks documents without a place.
            if tuple(map(parse_field, index.fields)) == fields and not (takes_nulls and index.sparse):
                return GeoRange(index=index, shape=shape)
    return None


def _fields(place: Node, document: Variable) -> tuple[Field, ...] | None:
    """Return the fields of a document that a place is made of: its shape, or its latitude and longitude."""
    match place:
        case Array(items=(longitude, latitude)) | Call("GEO_POINT", (longitude, latitude)):
            names = [names_of(latitude, document), names_of(longitude, document)]
        case _:
            names = [names_of(place, document)]
    return tuple([Field(one) for one in names if one]) if all(names) else None
