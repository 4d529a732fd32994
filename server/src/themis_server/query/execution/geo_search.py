"""Scans geospatial indexes: by shape, by radius, or nearest first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

import msgspec

from themis_server.indexes.geo.cells import bounding_box
from themis_server.indexes.geo.geojson import InvalidShape, Position, parse_shape
from themis_server.indexes.secondary.entries import Index, geo_spans, value_of
from themis_server.query.documents.scan import Read
from themis_server.query.execution.index_scan import SELECTIVITY_MAX, count_lookups, read_until
from themis_server.query.functions.geo import centroid_of
from themis_server.query.geometry.measures import boxes_around, distance_m
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.arrays import NUMBERS
from themis_server.storage import values
from themis_server.storage.pages import Pair

_FIRST_RADIUS_M: Final = 1000.0
_GROWTH: Final = 4
_FARTHEST_M: Final = 20_100_000.0
"""An upper bound on the distance between two points, on the sphere or the ellipsoid."""
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode


def geo_shape_scan(run: Run, collection: Collection, read: Read, index: Index, shape: Any) -> Iterator[Any] | None:
    """Return the documents that may intersect a shape; None if a full scan is needed."""
    try:
        box = bounding_box(parse_shape(shape))
    except InvalidShape:
        return None
    if box is None:
        return None
    pages = run.store.index_scan(collection, [(index.number, geo_spans([box]))], SELECTIVITY_MAX)
    return None if pages is None else chain.from_iterable(map(read, count_lookups(run, pages)))


def geo_radius_scan(
    run: Run, collection: Collection, read: Read, index: Index, center: Any, radius_m: Any
) -> Iterator[Any] | None:
    """Return the documents that may be within a radius or have no location; None if a full scan is needed."""
    point = _point(center)
    if point is None or not isinstance(radius_m, int | float) or radius_m.__class__ is bool:
        return None
    pages = run.store.index_scan(
        collection, [(index.number, geo_spans(boxes_around(point, radius_m)))], SELECTIVITY_MAX
    )
    return None if pages is None else chain.from_iterable(map(read, count_lookups(run, pages)))


def geo_nearest_scan(
    run: Run,
    collection: Collection,
    read: Read,
    index: Index,
    center: Any,
    rows: Sequence[Any],
    count: int,
    *,
    is_plain: bool,
) -> Iterator[Any] | None:
    """Return documents in expanding rings until `rows` has `count` entries; None if a full scan is needed.

    `is_plain`: distances follow DISTANCE, which accepts out-of-range coordinates.
    """
    point = _point(center)
    if point is None or not collection.id:
        return None
    rings = _rings(run, collection, index, point, is_plain=is_plain)
    return chain.from_iterable(map(read, read_until(run, collection, lambda: len(rows) >= count, rings)))


def _rings(
    run: Run, collection: Collection, index: Index, point: Position, *, is_plain: bool
) -> Iterator[Sequence[Pair] | None]:
    """Yield ring by ring, each in scan order. Documents without a location sort last, so a scan adds them."""
    seen: set[bytes] = set()
    radius_m = _FIRST_RADIUS_M
    while radius_m < _GROWTH * _FARTHEST_M:
        guesses = run.scatter and run.scatter.guesses
        pages = run.store.index_scan(
            collection, [(index.number, geo_spans(boxes_around(point, radius_m)))], SELECTIVITY_MAX
        )
        if pages is None:
            yield None
            return
        if run.scatter is not None and run.scatter.guesses != guesses:
            return  # this ring may suffice, once it is loaded
        ring = []
        for uuid, stored in chain.from_iterable(pages):
            if uuid not in seen:
                distance = _distance(stored, index, point, is_plain=is_plain)
                if distance is not None and distance <= radius_m:
                    ring.append((uuid, stored))
        seen.update([uuid for uuid, _ in ring])
        yield ring
        radius_m *= _GROWTH
    yield None


def _distance(stored: bytes, index: Index, point: Position, *, is_plain: bool) -> float | None:
    document = _document(values.document_of(stored))
    found = [value_of(document, field) for field in reversed(index.fields)]
    if is_plain:
        longitude, latitude = found
        return distance_m((longitude, latitude), point) if {type(longitude), type(latitude)} <= NUMBERS else None
    try:
        return distance_m(centroid_of(found if len(found) == 2 else found[0]), point)
    except InvalidShape:
        return None


def _point(center: Any) -> Position | None:
    """Return the position of a shape that is a single point; otherwise None."""
    try:
        return parse_shape(center).only_point
    except InvalidShape:
        return None
