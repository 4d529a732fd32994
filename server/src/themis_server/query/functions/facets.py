"""Facets.

They count the values of attributes among the matches of a search.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import chain, repeat
from math import inf
from typing import Annotated, Any, NamedTuple

import msgspec

from themis_server.indexes.paths import AttributePath, parse_path, path_step
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import distinct, key_of
from themis_server.query.values.order import sort_key


class CountedDocuments(NamedTuple):
    """What generated code passes for a subquery: its rows as they come, each with how many it stands for."""

    rows: Iterable[tuple[Any, int]]


class _Options(msgspec.Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    top: Annotated[int, msgspec.Meta(ge=1)] = 10
    group_by: str | None = None
    among: Any = None
    count_max: Annotated[int, msgspec.Meta(ge=1)] | None = None


@function(
    "FACETS",
    examples={
        'FACETS(["a.b"], {top: 1}, [{a: [{b: 1}, {b: 2}]}, {a: {b: 2}}])': (
            '{"facets": {"a.b": [{"value": 2, "count": 2}]}, "facets_omitted": {"a.b": 1}}'
        ),
        'FACETS(["a"], {groupBy: "g"}, [{a: 1, g: 7}, {a: 1, g: 7}, {a: 1}]).facets.a[0].count': "2",
    },
)
def facets(run: Run, paths: Any, options: Any, documents: Any, *more: Any) -> Any:
    """Return the most frequent values at each of some paths in arrays of documents, and how many values it omits.

    A path continues into arrays, and a document counts once for each distinct value but null. The options are `top`
    (10); `groupBy`, a path whose equal values count as one document; `countMax`, which caps the counts; and `among`, an
    array of documents: only their values are listed, and those that more of them have come first among equal counts.
    A subquery that returns the documents of a SEARCH usually reads none.
    """
    try:
        names = msgspec.convert(paths, list[str])
        settings = msgspec.convert({} if options is None else options, _Options)
        parsed, group = (
            list(map(parse_path, names)),
            None if settings.group_by is None else parse_path(settings.group_by),
        )
    except (msgspec.ValidationError, ValueError) as error:
        return warn_invalid(run, "FACETS", f"expected an array of paths, and options: {str(error)[:200]}")
    sources = [documents, *more]
    if not all(isinstance(one, list | CountedDocuments) for one in sources) or not isinstance(
        settings.among, list | None
    ):
        return warn_invalid(run, "FACETS", "the documents must be arrays")
    counted = _count(parsed, group, chain.from_iterable(map(_weighted, sources)))
    listed = counted if settings.among is None else _count(parsed, group, _weighted(settings.among))
    return {
        "facets": {
            name: _most_frequent(every, own, settings) for name, every, own in zip(names, counted, listed, strict=True)
        },
        "facets_omitted": {name: max(len(one) - settings.top, 0) for name, one in zip(names, listed, strict=True)},
    }


_Counts = dict[Any, list[Any]]
"""By the key of a value: the value, and its count."""


def _weighted(documents: list[Any] | CountedDocuments) -> Iterable[tuple[Any, int]]:
    return documents.rows if isinstance(documents, CountedDocuments) else zip(documents, repeat(1))


def _count(
    paths: Sequence[AttributePath], group: AttributePath | None, rows: Iterable[tuple[Any, int]]
) -> list[_Counts]:
    facets: list[tuple[Any, AttributePath, _Counts]] = [(path[0], path[1:], {}) for path in paths]
    seen: set[tuple[int, Any, Any]] = set()
    for document, weight in rows:
        if document.__class__ is not dict:
            continue
        owner = document if group else None
        for step in group or ():
            owner = _member(owner, step)
        for attribute, steps, counts in facets:
            if (stored := document.get(attribute)) is None:
                continue
            for value in _values(stored, steps) if steps or stored.__class__ is list else (stored,):
                entry = counts.get(key := key_of(value)) or counts.setdefault(key, [value, 0])
                if owner is None:
                    entry[1] += weight
                elif (pair := (id(counts), key, key_of(owner))) not in seen:
                    seen.add(pair)
                    entry[1] += 1
    return [counts for _, _, counts in facets]


def _values(stored: Any, steps: AttributePath) -> list[Any]:
    """Return the distinct values that a filter on a path can find in its first attribute."""
    values = [stored]
    for step in steps:
        is_position = step is not None and (not isinstance(step, str) or isinstance(path_step(step), int))
        values = values if is_position else _flattened(values)
        values = values if step is None else [_member(value, step) for value in values]
    return distinct([value for value in _flattened(values) if value is not None])


def _flattened(values: list[Any]) -> list[Any]:
    return [element for value in values for element in (value if value.__class__ is list else (value,))]


def _member(value: Any, step: Any) -> Any:
    if value.__class__ is list and isinstance(position := path_step(step), int):
        return value[position] if 0 <= position < len(value) else None
    return value.get(str(step)) if value.__class__ is dict else None


def _most_frequent(counted: _Counts, listed: _Counts, options: _Options) -> list[dict[str, Any]]:
    most = options.count_max or inf
    rows = [(min(max(counted.get(key, own)[1], own[1]), most), own[1], own[0]) for key, own in listed.items()]
    least = sorted([row[0] for row in rows])[-options.top] if len(rows) > options.top else 0
    first = sorted([row for row in rows if row[0] >= least], key=lambda row: (-row[0], -row[1], sort_key(row[2])))
    return [{"value": value, "count": count} for count, _, value in first[: options.top]]
