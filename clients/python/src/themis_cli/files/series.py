"""Converts between time series and flat rows, for export and import.

A point is the row `{"_time": ISO 8601, "tags.NAME": ..., "fields.NAME": ...}`; the prefixes keep tags and fields apart
in every format. A series' document gets its own row, with `_key`, only if its points do not imply it.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from hashlib import sha256
from itertools import chain, combinations, islice
from typing import Any, Final, NamedTuple

from themis import ErrorCode, QueryError, ThemisClient
from themis._generated.models import SeriesFound
from themis.names import uuid_of_name
from themis_cli import exact_json
from themis_cli.files.dates import from_nanoseconds
from themis_cli.files.reader import FIELD, KEY, TAG, TIME, is_object

__all__ = ["is_point", "points_to_series", "series_rows"]

_POINTS_PER_READ: Final = 200_000
_ALL_TIME: Final = (-(1 << 63), (1 << 63) - 1)
_WINDOWS: Final = {"1d": 86_400 * 10**9, "1h": 3600 * 10**9, "1m": 60 * 10**9, "1s": 10**9}
_CANDIDATES_MAX: Final = 4096
_PAGE: Final = 1000
_SPECIAL: Final = re.compile(r"[,=\\]")
_ESCAPED: Final = re.compile(r"\\(.)")
_TAG_IN_KEY: Final = re.compile(r"((?:\\.|[^,=\\])+)=((?:\\.|[^,=\\])*)")
_INFINITIES: Final = {math.inf: {"float": "Infinity"}, -math.inf: {"float": "-Infinity"}}
"""JSON has no infinity. An object is an unambiguous stand-in because fields never hold objects."""
_canonical: Final = exact_json.encode_canonically


class _Series(NamedTuple):
    key: str
    uuid: str
    document: dict[str, Any]

    def row(self) -> dict[str, Any]:
        return {KEY: self.key, **self.document}


def is_point(row: dict[str, Any]) -> bool:
    """Whether a row is a point."""
    return TIME in row and all(name == TIME or name.startswith((TAG, FIELD)) for name in row)


def points_to_series(points: Sequence[dict[str, Any]]) -> list[SeriesFound]:
    """Group point rows into columnar series, one for each combination of tags and field types."""
    groups: dict[bytes, SeriesFound] = {}
    for point in points:
        tags = {name.removeprefix(TAG): _tag(value) for name, value in _prefixed(point, TAG)}
        fields = {name.removeprefix(FIELD): _field(value) for name, value in _prefixed(point, FIELD)}
        group = _canonical([tags, {name: type(value).__name__ for name, value in fields.items()}])
        if group not in groups:
            groups[group] = SeriesFound(tags=tags, time=[], values={name: [] for name in fields})
        series = groups[group]
        series.time.append(point[TIME])
        for name, value in fields.items():
            series.values[name].append(value)
    return list(groups.values())


def _prefixed(point: dict[str, Any], prefix: str) -> Iterator[tuple[str, Any]]:
    return ((name, value) for name, value in point.items() if name.startswith(prefix) and value is not None)


def _tag(value: Any) -> str:
    return value if isinstance(value, str) else _canonical(value).decode()


def _field(value: Any) -> Any:
    if is_object(value):
        return next((number for number, written in _INFINITIES.items() if written == value), value)
    return value


def series_rows(client: ThemisClient, collection: str, losses: list[str]) -> Iterator[dict[str, Any]]:
    """Yield all points and series of a collection. Appends to `losses` whatever the rows cannot preserve."""
    # A points query returns each series' document, not its key.
    unseen: dict[bytes, list[_Series]] = {}
    for entity in client.iterate(collection, page_size=_PAGE):
        series = _Series(entity.name or entity.urn.uuid, entity.urn.uuid, entity.doc or {})
        unseen.setdefault(_canonical(series.document), []).append(series)
    tags_of: dict[bytes, dict[str, str]] = {}
    unrecovered: list[str] = []
    for start, end in _ranges(client, collection, *_ALL_TIME, list(_WINDOWS)):
        for found in client.query_points(collection, start=start, end=end, unit="ns"):
            document = _canonical(found.tags)
            if document not in tags_of:
                owners = unseen.pop(document, [])
                tags = _recover_tags(owners[0]) if len(owners) == 1 else None
                if tags != found.tags:
                    yield from (owner.row() for owner in owners)
                if tags is None:
                    tags = {name: value for name, value in found.tags.items() if isinstance(value, str)}
                    unrecovered += [owner.key for owner in owners]
                tags_of[document] = tags
            yield from _points(tags_of[document], found)
    yield from (series.row() for series in chain.from_iterable(unseen.values()))
    if unrecovered:
        losses.append(
            f"the original tags of {len(unrecovered):,} series (first: {unrecovered[0]}) cannot be recovered from "
            "their documents: points are written with the documents' current tags, and series with equal tags merge"
        )


def _points(tags: dict[str, str], found: SeriesFound) -> Iterator[dict[str, Any]]:
    tag_columns = {TAG + name: value for name, value in tags.items()}
    fields = [(FIELD + name, values) for name, values in found.values.items()]
    for at, time in enumerate(found.time):
        present = {name: _INFINITIES.get(values[at], values[at]) for name, values in fields if values[at] is not None}
        yield {TIME: f"{from_nanoseconds(int(time))}Z", **tag_columns, **present}


def _ranges(
    client: ThemisClient, collection: str, start: int, end: int, windows: list[str]
) -> Iterator[tuple[int, int]]:
    """Split a time range into consecutive ranges with few enough points for one response each."""
    if not windows:
        yield start, end
        return
    every, *finer = windows
    points = 0
    for begin, count in _counts(client, collection, start, end, every):
        if points and points + count > _POINTS_PER_READ:
            yield start, begin
            start, points = begin, 0
        points += count
        if count > _POINTS_PER_READ:
            stop = min(begin + _WINDOWS[every], end)
            yield from _ranges(client, collection, start, stop, finer)
            start, points = stop, 0
    if start < end:
        yield start, end


def _counts(client: ThemisClient, collection: str, start: int, end: int, every: str) -> list[tuple[int, int]]:
    """Return the non-empty windows, each with its approximate point count."""
    counts: dict[int, int] = {}
    # The first and last day of the timestamp range are partial windows; they are read without being counted.
    spans = [(max(start, _ALL_TIME[0] + _WINDOWS["1d"]), min(end, _ALL_TIME[1] - _WINDOWS["1d"]))]
    while spans:
        first, stop = spans.pop()
        if first >= stop:
            continue
        try:
            found = client.query_points(collection, start=first, end=stop, every=every, aggregates=["count"], unit="ns")
        except QueryError as error:
            if error.code != ErrorCode.QUERY_LIMIT or stop - first <= _WINDOWS["1d"]:
                raise
            spans += [(first, (first + stop) // 2), ((first + stop) // 2, stop)]
            continue
        for series in found:
            for time, *of_fields in zip(series.time, *series.values.values(), strict=True):
                counts[time] = counts.get(time, 0) + max(count or 0 for count in of_fields)
    return sorted(counts.items())


def _recover_tags(series: _Series) -> dict[str, str] | None:
    """Recover the tags from which a series' key was derived; its document may have changed since."""
    named = {_unescaped(name): _unescaped(value) for name, value in _TAG_IN_KEY.findall(series.key)}
    if _key_of(named) == series.key:
        return named
    # A key that is not a valid name was hashed. Try the document's string attributes, and subsets of them.
    texts = [(name, value) for name, value in series.document.items() if isinstance(value, str)]
    prefixes = (texts[:count] for count in range(len(texts), -1, -1))
    subsets = chain.from_iterable(combinations(texts, count) for count in range(len(texts), 0, -1))
    for tags in map(dict, islice(chain(prefixes, subsets), _CANDIDATES_MAX)):
        if uuid_of_name(sha256(_key_of(tags).encode()).hexdigest()) == series.uuid:
            return tags
    return None


def _key_of(tags: dict[str, str]) -> str:
    return ",".join("=".join(_SPECIAL.sub(r"\\\g<0>", text) for text in tag) for tag in sorted(tags.items()))


def _unescaped(text: str) -> str:
    return _ESCAPED.sub(r"\1", text)
