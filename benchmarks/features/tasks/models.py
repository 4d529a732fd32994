"""Search, vectors, locations, graphs and time series. `benchmarks.models` compares them with specialists."""

from __future__ import annotations

import statistics
from collections import Counter, defaultdict
from functools import cache, partial
from typing import Any, Final

from benchmarks.features import data
from benchmarks.features.calls import DB, Call, Handle, by_key
from benchmarks.features.data import BEGIN_MS, LINKS, PAGES, PRODUCTS, Document
from benchmarks.features.trial import Task, Trial

_HITS: Final = 10
_DEPTH: Final = 3
_HOUR: Final = 60
_SERIES: Final = Handle("readings")


def _search(trial: Trial) -> None:
    products = trial.stored(PRODUCTS)

    def search(word: str) -> Call:
        matches = {one["_key"]: one["brand"] for one in data.products(trial.size) if word in one["title"]}

        def read(found: Document) -> list[Any]:
            counts = {one["value"]: one["count"] for one in found["facets"]["brand"]}
            return [found["total"], [hit["document"]["_key"] in matches for hit in found["hits"]], counts]

        expected = [len(matches), [True] * min(_HITS, len(matches)), dict(Counter(matches.values()))]
        return products.search(word, fields=["title"], facets=["brand"], limit=_HITS).returns(expected, read)

    trial.time([search(word) for word in trial.pick(data.words())])


def _vector_search(trial: Trial) -> None:
    products = trial.stored(PRODUCTS)
    trial.time(
        [
            products.vector_search(one["embedding"], top_k=_HITS).returns(
                [_HITS, one], lambda found: [len(found), found[0]["doc"]]
            )
            for one in trial.pick(data.products(trial.size))
        ]
    )


def _nearest(trial: Trial) -> None:
    products = trial.stored(PRODUCTS)
    text = f"FOR p IN products SORT GEO_DISTANCE(p.place, @here) LIMIT {_HITS} RETURN KEEP(p, '_key', 'title')"
    trial.time(
        [
            DB.query(text, {"here": one["place"]})
            .beside(products.find({"place": {"$near": {"$geometry": one["place"]}}}, limit=_HITS, fields=["title"]))
            .returns([_HITS, one["_key"]], lambda found: [len(found), found[0]["_key"]])
            for one in trial.pick(data.products(trial.size))
        ]
    )


@cache
def _successors(size: int) -> dict[str, list[str]]:
    found = defaultdict(list)
    for link in data.links(size):
        found[link["_from"]].append(link["_to"])
    return found


def _distances(size: int, start: str) -> dict[str, int]:
    distances, queue = {start: 0}, [start]
    for vertex in queue:
        for successor in _successors(size)[vertex]:
            if successor not in distances:
                distances[successor] = distances[vertex] + 1
                queue.append(successor)
    return distances


def _stored_graph(trial: Trial) -> Handle:
    trial.stored(PAGES)
    return trial.stored(LINKS)


def _traverse(trial: Trial) -> None:
    links = _stored_graph(trial)
    trial.time(
        [
            links.graph_traverse(start, max_depth=_DEPTH).returns(
                {vertex for vertex, distance in _distances(trial.size, start).items() if distance <= _DEPTH},
                partial(set.union, {start}),
            )
            for start in trial.pick(list(_successors(trial.size)))
        ]
    )


def _paths(trial: Trial) -> None:
    links, vertices = _stored_graph(trial), list(_successors(trial.size))
    distances = _distances(trial.size, vertices[0])
    trial.time(
        [
            links.graph_paths(vertices[0], target).returns([{"weight": distances[target]}])
            for target in trial.pick(vertices[1:])
        ]
    )


def _appends(trial: Trial, series: Handle) -> list[Call]:
    trial.do(DB.create_collection(series.name, "timeseries"))
    return [
        series.append_points(points, tags={"host": host}).returns(len(points))
        for host, points in data.points(trial.size).items()
    ]


def _stored_series(trial: Trial) -> Handle:
    if _SERIES.name not in trial.fixtures:
        for call in _appends(trial, _SERIES):
            trial.do(call)
        trial.fixtures.add(str(_SERIES.name))
    return _SERIES


def _last_hour(trial: Trial, series: Handle, host: str) -> Call:
    points = data.points(trial.size)[host][-_HOUR:]
    return series.query_points(tags={"host": host}, start=points[0]["time"]).returns(
        [{"values": {"usage": [point["usage"] for point in points]}}]
    )


def _append_points(trial: Trial) -> None:
    trial.time(_appends(trial, trial.scratch))
    trial.do(_last_hour(trial, trial.scratch, "host0"))


def _read_points(trial: Trial) -> None:
    series = _stored_series(trial)
    trial.time([_last_hour(trial, series, host) for host in data.points(trial.size)])


def _average_points(trial: Trial) -> None:
    series = _stored_series(trial)
    expected = [
        {
            "_key": host,
            "averages": [
                statistics.fmean(point["usage"] for point in points[at : at + _HOUR])
                for at in range(0, len(points), _HOUR)
            ],
        }
        for host, points in data.points(trial.size).items()
    ]
    hour = {"$dateTrunc": {"date": "$time", "unit": "hour"}}
    pipeline = [
        {"$group": {"_id": {"host": "$tags.host", "hour": hour}, "usage": {"$avg": "$usage"}}},
        {"$sort": {"_id.hour": 1}},
        {"$group": {"_id": "$_id.host", "averages": {"$push": "$usage"}}},
    ]
    call = series.query_points(start=BEGIN_MS, every="1h", aggregates=["avg"]).returns(
        expected,
        lambda found: by_key({"_key": one["tags"]["host"], "averages": one["values"]["usage_avg"]} for one in found),
    )
    trial.time([call.beside(series.aggregate(pipeline).returns(expected, by_key))] * 5)


TASKS: Final = (
    Task("search with a facet", "short", _search),
    Task("vector_search", "short", _vector_search, has_peer=False),
    Task("query the nearest places", "short", _nearest),
    Task("graph_traverse, three steps", "short", _traverse),
    Task("graph_paths", "short", _paths, has_peer=False),
    Task("query_points, an hour of one series", "short", _read_points),
    Task("query_points, hourly averages", "bulk", _average_points),
    Task("append_points, a tenth of all", "bulk", _append_points),
)
