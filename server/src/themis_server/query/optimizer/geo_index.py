"""Selects geospatial indexes for distance and shape predicates, and for sorts by distance."""

from __future__ import annotations

from itertools import takewhile
from typing import Final, Literal

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.functions.geo import ELLIPSOIDS
from themis_server.query.optimizer.constraints import is_independent
from themis_server.query.optimizer.index_fields import attribute_path
from themis_server.query.optimizer.index_ranges import is_unselective
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.scans import (
    Steps,
    following_conditions,
    is_known_before,
    rewrite_scans,
    rewrite_single_scan,
)
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.null_distances import unguarded
from themis_server.query.planner.steps import Compute, Filter, GeoRange, Scan, Sort, Variable
from themis_server.query.tree import Array, Binary, Call, Node
from themis_server.query.tree import Literal as Constant

_DISTANCE_FUNCTIONS: Final[dict[str, Literal["GEO_DISTANCE", "DISTANCE"]]] = {
    "GEO_DISTANCE": "GEO_DISTANCE",
    "DISTANCE": "DISTANCE",
}


def select_geo_index(steps: Steps, is_nested: bool) -> Steps:
    """Geo index selection: scan the index cells that cover a radius or shape. The filter remains.

    Matches an upper bound on GEO_DISTANCE or DISTANCE, and GEO_CONTAINS, GEO_INTERSECTS and GEO_IN_RANGE.

    >>> explain("FOR s IN shops FILTER GEO_DISTANCE(s.at, [7, 50]) < 900 RETURN s")
    FOR s IN shops                                            about 2 rows; geo index scan using at (at)
      FILTER NOT_NULL(GEO_DISTANCE(s.at, [7, 50]), "") < 900  about 2 rows
      RETURN s                                                about 2 rows

    Does not apply if the scan uses a key or another index.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if scan.key is not None or not is_unselective(scan.index_range) or not _geo_indexes(scan):
            return scan
        for condition in following_conditions(steps, at):
            for part in conjuncts(without_speculation(condition)):
                geo_range = _match_predicate(part, scan)
                if geo_range is not None:
                    return msgspec.structs.replace(scan, index_range=geo_range)
        return scan

    return rewrite_scans(steps, rewrite)


def select_geo_nearest(steps: Steps, is_nested: bool) -> Steps:
    """Geospatial nearest-neighbor search: for a top-k sort by distance, scan the index in expanding rings.

    The distance may also be assigned by a LET.

    >>> explain("FOR s IN shops SORT GEO_DISTANCE(s.at, [7, 50]) LIMIT 3 RETURN s")
    FOR s IN shops                                    about 3 rows; geo index scan using at (at), nearest first
      SORT NOT_NULL(GEO_DISTANCE(s.at, [7, 50]), "")  about 3 rows; top-k sort, k = 3
      LIMIT 3                                         about 3 rows
      RETURN s                                        about 3 rows

    Does not apply inside a loop, if the scan already uses a key or index, to descending or multi-key sorts, or with
    an ellipsoid argument.
    """
    return steps if is_nested else rewrite_single_scan(steps, _with_search)


def _with_search(scan: Scan, following: Steps) -> Scan:
    if scan.key is not None or not is_unselective(scan.index_range):
        return scan
    computed: dict[int, Node] = {}
    for step in takewhile(lambda step: not has_effect(step), following):
        match step:
            case Compute(variable, value):
                computed[variable.id] = value
            case Filter():
                pass
            case Sort(keys=(key,), limit=limit) if limit is not None and not key.descending:
                sorted_by = unguarded(key.value)  # the search returns documents without a location last
                distance = computed.get(getattr(sorted_by, "id", 0), sorted_by)
                if (
                    not isinstance(distance, Call)
                    or distance.name not in _DISTANCE_FUNCTIONS
                    or len(distance.arguments) == 3
                ):
                    return scan
                geo_range = _geo_range(distance, scan, needs_nulls=False)
                if geo_range is None or not is_known_before(following, geo_range.shape):
                    return scan
                geo_range = msgspec.structs.replace(geo_range, limit=limit, measure=_DISTANCE_FUNCTIONS[distance.name])
                return msgspec.structs.replace(scan, index_range=geo_range)
            case _:
                return scan
    return scan


def _geo_indexes(scan: Scan) -> list[Index]:
    return [index for index in scan.collection.indexes if index.is_geo]


def _match_predicate(condition: Node, scan: Scan) -> GeoRange | None:
    """Return the region in which documents must lie to satisfy a predicate; None if there is none."""
    match condition:
        case Binary("<" | "<=", Call() as bounded, radius) | Binary(">" | ">=", radius, Call() as bounded):
            distance = unguarded(bounded) or bounded
            if isinstance(distance, Call) and _is_distance(distance) and is_independent(radius, scan.variable):
                geo_range = _geo_range(distance, scan, needs_nulls=distance is bounded)  # a bare null is below a bound
                return None if geo_range is None else msgspec.structs.replace(geo_range, radius=radius)
        case Call("GEO_CONTAINS" | "GEO_INTERSECTS"):
            return _geo_range(condition, scan, needs_nulls=False)
        case Call("GEO_IN_RANGE", (_, _, _, radius, *_)) if is_independent(radius, scan.variable):
            geo_range = _geo_range(condition, scan, needs_nulls=False)
            return None if geo_range is None else msgspec.structs.replace(geo_range, radius=radius)
    return None


def _is_distance(call: Call) -> bool:
    """Whether a call is certain to return a distance. With an unknown ellipsoid it always returns null."""
    match call:
        case Call("GEO_DISTANCE", (_, _, ellipsoid)):
            return isinstance(ellipsoid, Constant) and ellipsoid.value in ELLIPSOIDS
    return call.name in _DISTANCE_FUNCTIONS


def _geo_range(call: Call, scan: Scan, *, needs_nulls: bool) -> GeoRange | None:
    """Return the index range for a call that compares a document's location with a shape."""
    sides: tuple[Node, ...]
    if call.name == "DISTANCE":
        latitude, longitude, *other = call.arguments
        sides = (Array(items=(longitude, latitude)), Array(items=tuple(reversed(other))))
    else:
        sides = call.arguments[:2]
    for location, shape in (sides, sides[::-1]):
        fields = _fields(location, scan.variable)
        if fields is None or not is_independent(shape, scan.variable):
            continue
        for index in _geo_indexes(scan):
            # A sparse index omits documents without a location.
            if tuple(map(parse_field, index.fields)) == fields and not (needs_nulls and index.sparse):
                return GeoRange(index=index, shape=shape)
    return None


def _fields(location: Node, document: Variable) -> tuple[Field, ...] | None:
    """Return the fields that hold a location: one shape, or latitude and longitude."""
    match location:
        case Array(items=(longitude, latitude)) | Call("GEO_POINT", (longitude, latitude)):
            names = [attribute_path(latitude, document), attribute_path(longitude, document)]
        case _:
            names = [attribute_path(location, document)]
    return tuple([Field(path) for path in names if path]) if all(names) else None
