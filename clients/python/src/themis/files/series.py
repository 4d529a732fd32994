"""Time series as rows, and back.

A point is the row `{"_time": ISO 8601, "tags.NAME": ..., "fields.NAME": ...}`; the prefixes keep tags and fields apart
in every format. The document of a series is a row of its own, with `_key`, only if its points do not imply it.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from hashlib import sha256
from itertools import chain, combinations, islice
from typing import Any, Final, NamedTuple

import msgspec

from themis import ErrorCode, QueryError, ThemisClient
from themis._generated.models import SeriesFound
from themis.files.dates import from_nanoseconds
from themis.files.piece import FIELD, KEY, TAG, TIME, is_object
from themis.names import uuid_of_name

__all__ = ["is_point", "series_of", "series_rows"]

_POINTS_PER_READ: Final = 200_000
_ALL_TIME: Final = (-(1 << 63), (1 << 63) - 1)
_WINDOWS: Final = {"1d": 86_400 * 10**9, "1h": 3600 * 10**9, "1m": 60 * 10**9, "1s": 10**9}
_CANDIDATES_MAX: Final = 4096
_PAGE: Final = 1000
_SPECIAL: Final = re.compile(r"[,=\\]")
_ESCAPED: Final = re.compile(r"\\(.)")
_TAG_IN_KEY: Final = re.compile(r"((?:\\.|[^,=\\])+)=((?:\\.|[^,=\\])*)")
_INFINITIES: Final = {math.inf: {"float": "Infinity"}, -math.inf: {"float": "-Infinity"}}
"""JSON has no numbers for them, and no field holds objects."""
_canonical: Final = msgspec.json.Encoder(order="sorted").encode


class _Series(NamedTuple):
    key: str
    uuid: str
    document: dict[str, Any]

    def row(self) -> dict[str, Any]:
        return {KEY: self.key, **self.document}


def is_point(row: dict[str, Any]) -> bool:
    """Whether a row is a point."""
    return TIME in row and all(name == TIME or name.startswith((TAG, FIELD)) for name in row)


def series_of(points: Sequence[dict[str, Any]]) -> list[SeriesFound]:
    """Rows that are points as columns: a series for each set of tags and of field types."""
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
    """All points and series of a collection; what they do not keep is added to `losses`."""
    # Points are answered with the document of their series, not with its key.
    unseen: dict[bytes, list[_Series]] = {}
    for entity in client.iterate(collection, page_size=_PAGE):
        series = _Series(entity.name or entity.urn.uuid, entity.urn.uuid, entity.doc or {})
        unseen.setdefault(_canonical(series.document), []).append(series)
    tags_of: dict[bytes, dict[str, str]] = {}
    unsure: list[str] = []
    for start, end in _ranges(client, collection, *_ALL_TIME, list(_WINDOWS)):
        for found in client.query_points(collection, start=start, end=end, unit="ns"):
            document = _canonical(found.tags)
            if document not in tags_of:
                owners = unseen.pop(document, [])
                tags = _identity(owners[0]) if len(owners) == 1 else None
                if tags != found.tags:
                    yield from (owner.row() for owner in owners)
                if tags is None:
                    tags = {name: value for name, value in found.tags.items() if isinstance(value, str)}
                    unsure += [owner.key for owner in owners]
                tags_of[document] = tags
            yield from _points(tags_of[document], found)
    yield from (series.row() for series in chain.from_iterable(unseen.values()))
    if unsure:
        losses.append(
            f"the documents of {len(unsure):,} series, {unsure[0]} first, do not tell their original tags: their "
            "points are written with the tags that the documents have now, and series with equal tags become one"
        )


def _points(tags: dict[str, str], found: SeriesFound) -> Iterator[dict[str, Any]]:
    tag_columns = {TAG + name: value for name, value in tags.items()}
    fields = [(FIELD + name, values) for name, values in found.values.items()]
    for at, time in enumerate(found.time):
        present = {name: _INFINITIES.get(values[at], values[at]) for name, values in fields if values[at] is not None}
        yield {TIME: f"{from_nanoseconds(time)}Z", **tag_columns, **present}


def _ranges(
    client: ThemisClient, collection: str, start: int, end: int, windows: list[str]
) -> Iterator[tuple[int, int]]:
    """Successive ranges that cover a time, each with few enough points for one answer."""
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
            behind = min(begin + _WINDOWS[every], end)
            yield from _ranges(client, collection, start, behind, finer)
            start, points = behind, 0
    if start < end:
        yield start, end


def _counts(client: ThemisClient, collection: str, start: int, end: int, every: str) -> list[tuple[int, int]]:
    """The windows that have points, each with about how many."""
    counts: dict[int, int] = {}
    # The days at both ends of time are no whole windows; they are read without being counted.
    spans = [(max(start, _ALL_TIME[0] + _WINDOWS["1d"]), min(end, _ALL_TIME[1] - _WINDOWS["1d"]))]
    while spans:
        first, behind = spans.pop()
        if first >= behind:
            continue
        try:
            found = client.query_points(
                collection, start=first, end=behind, every=every, aggregates=["count"], unit="ns"
            )
        except QueryError as error:
            if error.code != ErrorCode.QUERY_LIMIT or behind - first <= _WINDOWS["1d"]:
                raise
            spans += [(first, (first + behind) // 2), ((first + behind) // 2, behind)]
            continue
        for series in found:
            for time, *of_fields in zip(series.time, *series.values.values(), strict=True):
                counts[time] = counts.get(time, 0) + max(count or 0 for count in of_fields)
    return sorted(counts.items())


def _identity(series: _Series) -> dict[str, str] | None:
    """The tags that the key of a series was made of; its document may have been changed since."""
    named = {_unescaped(name): _unescaped(value) for name, value in _TAG_IN_KEY.findall(series.key)}
    if _key_of(named) == series.key:
        return named
    # A key that could be no name is a hash: of the texts in the document, or of some of them.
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
