"""Documents by where they are on the earth: what an index of places leads to."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

import msgspec

from themis_server.indexes.geo.cells import bounding_box
from themis_server.indexes.geo.geojson import InvalidShape, Position, parse_shape
from themis_server.indexes.secondary.entries import Index, geo_spans, value_of
from themis_server.query.execution.index_scan import PART_MAX, counted, until
from themis_server.query.execution.scan import Read
from themis_server.query.functions.geo import centroid_of
from themis_server.query.geometry.measures import boxes_around, distance_m
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage import values
from themis_server.storage.pages import Pair

_FIRST_M: Final = 1000.0
_WIDER: Final = 4
_FARTHEST_M: Final = 20_100_000.0
"""No two places are farther from each other, nor on the ellipsoid."""
_NUMBERS: Final = frozenset({int, float})
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode


def touching(run: Run, collection: Collection, read: Read, index: Index, shape: Any) -> Iterator[Any] | None:
    """Return the documents that may have a point in common with a shape. None: read all of them."""
    try:
        box = bounding_box(parse_shape(shape))
    except InvalidShape:
        return None
    if box is None:
        return None
    pages = run.store.index_scan(collection, index.number, geo_spans([box]), PART_MAX)
    return None if pages is None else chain.from_iterable(map(read, counted(run, pages)))


def around(run: Run, collection: Collection, read: Read, index: Index, place: Any, metres: Any) -> Iterator[Any] | None:
    """Return the documents that may be within a distance of a place, and those without one. None: read all of them."""
    point = _point(place)
    if point is None or not isinstance(metres, int | float) or metres.__class__ is bool:
        return None
    pages = run.store.index_scan(collection, index.number, geo_spans(boxes_around(point, metres)), PART_MAX)
    return None if pages is None else chain.from_iterable(map(read, counted(run, pages)))


def nearest_places(
    run: Run,
    collection: Collection,
    read: Read,
    index: Index,
    place: Any,
    rows: Sequence[Any],
    count: int,
    *,
    is_plain: bool,
) -> Iterator[Any] | None:
    """Return documents in rings around a place, until so many have become `rows`. None: read all of them.

    `is_plain`: distances are those of DISTANCE, which takes any numbers.
    """
    point = _point(place)
    if point is None or not collection.id:
        return None
    rings = _rings(run, collection, index, point, is_plain=is_plain)
    return chain.from_iterable(map(read, until(run, collection, rows, count, rings)))


def _rings(
    run: Run, collection: Collection, index: Index, point: Position, *, is_plain: bool
) -> Iterator[Sequence[Pair] | None]:
    """Yield documents in the order of a scan, ring by ring; first those that have no distance, for null comes first."""
    seen: set[bytes] = set()
    metres = _FIRST_M
    while metres < _WIDER * _FARTHEST_M:
        pages = run.store.index_scan(collection, index.number, geo_spans(boxes_around(point, metres)), PART_MAX)
        if pages is None:
            yield None
            return
        ring = []
        for uuid, stored in chain.from_iterable(pages):
            if uuid not in seen:
                distance = _distance(stored, index, point, is_plain=is_plain)
                if distance is None or distance <= metres:
                    ring.append((uuid, stored))
        seen.update([uuid for uuid, _ in ring])
        yield ring
        metres *= _WIDER


def _distance(stored: bytes, index: Index, point: Position, *, is_plain: bool) -> float | None:
    document = _document(values.document_of(stored))
    found = [value_of(document, field) for field in reversed(index.fields)]
    if is_plain:
        longitude, latitude = found
        return distance_m((longitude, latitude), point) if {type(longitude), type(latitude)} <= _NUMBERS else None
    try:
        return distance_m(centroid_of(found if len(found) == 2 else found[0]), point)
    except InvalidShape:
        return None


def _point(place: Any) -> Position | None:
    """Return the one position of a shape; None if it has others."""
    try:
        return parse_shape(place).only_point
    except InvalidShape:
        return None
