"""Points of time series, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.cases import Call, Case, Stage, call, name, reused

_SERIES: dict[str, object] = {
    "tags": {"host": "a"},
    "time": [1767225600000, "2026-01-01T00:01:00Z"],
    "values": {"usage": [1, 2.5]},
}
_APPEND: dict[str, object] = {"namespace": "spec", "collection": "cpu", "series": [_SERIES]}
_QUERY: dict[str, object] = {"namespace": "spec", "collection": "cpu"}
_NO_TIMES = [0] * 100_001


def _with(**more: object) -> dict[str, object]:
    """Return points of a series that is otherwise as it should be."""
    return _APPEND | {"series": [_SERIES, _SERIES | more]}


def _of_each(**more: object) -> dict[str, object]:
    """Return a point of each of two series, the second of which is otherwise."""
    one = {"tags": {"host": "a"}, "time": [1767225600000], "values": {"usage": [1.5]}}
    return _APPEND | {"series": [one, one | {"tags": {"host": "b"}} | more]}


def _brief(stage: Stage) -> str:
    """Return a new collection that keeps points for a day."""
    collection = {"name": name(), "model": "timeseries", "options": {"points_retention_days": 1}}
    stage.client.call("createCollection", collection, namespace="spec", expect=201)
    return str(collection["name"])


_APPENDS = [
    Case("appendPoints", "unreadable_points", lambda stage: call(_with(time=[0, 1]) | {"collection": _brief(stage)})),
    Case("appendPoints", 200, lambda _: call(_of_each())),
    Case("appendPoints", 200, lambda _: call(_of_each(tags={}))),
    Case("appendPoints", 200, lambda _: call(_of_each(tags=None))),
    *[
        Case("appendPoints", "invalid_body", lambda _, wrong=wrong: call(_of_each(tags=wrong)))  # type: ignore[misc]
        for wrong in ({"host": 1}, "a", False, {"_key": "a"})
    ],
    Case("appendPoints", 200, lambda _: call(_APPEND)),
    Case("appendPoints", 200, lambda _: call(_with(time_fraction=[0, 0.000001]))),
    Case("appendPoints", 200, lambda _: call(_with(tags={}, time=[], values={}))),
    Case("appendPoints", 200, lambda _: call(_APPEND | {"collection": name(), "unit": "us"})),
    *[
        Case("appendPoints", "invalid_body", lambda _, wrong=wrong: call(wrong))  # type: ignore[misc]
        for wrong in (
            _APPEND | {"series": []},
            _with(tags={"host": 1}),
            _with(tags={"host": ["a"]}),
            _with(tags={"_key": "a"}),
            _with(time=[1]),
            _with(time_fraction=[0.5]),
            _with(time_fraction=[0.5, 1]),
            _with(time=[1, None]),
            _with(time=[1, "yesterday"]),
            _with(time=[1, 1e300]),
            _with(values={"usage": 1}),
            _with(values={"usage": [1, "a"]}),
            _with(values={"usage": [1, [2]]}),
            _with(values={"": [1, 2]}),
        )
    ],
    Case("appendPoints", "integer_out_of_range", lambda _: call(_with(values={"usage": [1, 1 << 63]}))),
    Case(
        "appendPoints",
        "too_many_items",
        lambda _: call(_with(time=_NO_TIMES, values={})),
    ),
    Case("appendPoints", "collection_not_found", lambda _: call(_APPEND | {"namespace": "closed"})),
    Case("appendPoints", "collection_model_mismatch", lambda _: call(_APPEND | {"collection": "docs"})),
]

_WRONG: list[dict[str, object]] = [
    {"tags": {"host": 1}},
    {"from": "yesterday"},
    {"from": 2, "to": 1},
    {"every": "5m"},
    {"from": "-999999w"},
    {"aggregates": ["avg"], "every": "8200y"},
    {"aggregates": []},
    {"aggregates": ["best"]},
    {"aggregates": ["avg"], "every": "5 minutes"},
    {"aggregates": ["avg"], "fill": "zero"},
    {"aggregates": ["avg"], "every": "1d", "zone": "Mars"},
]


def _asked(stage: Stage, **more: object) -> Call:
    """Return a question, once there is something to be asked for."""
    stage.client.call("appendPoints", _APPEND, expect=200)
    return call(_QUERY | more)


_QUERIES = [
    Case("queryPoints", 200, _asked),
    Case("queryPoints", 200, lambda stage: _asked(stage, aggregates=["avg", "p99"], every="5m", by=[])),
    *[
        Case("queryPoints", "invalid_body", lambda stage, wrong=wrong: _asked(stage, **wrong))  # type: ignore[misc]
        for wrong in _WRONG
    ],
    Case("queryPoints", "namespace_not_found", lambda _: call(_QUERY | {"namespace": "nowhere"})),
    Case("queryPoints", "collection_not_found", lambda _: call(_QUERY | {"collection": "nothing"})),
    Case("queryPoints", "collection_model_mismatch", lambda _: call(_QUERY | {"collection": "docs"})),
]

_HOURS: dict[str, object] = {"into": "hours", "every": "1h", "aggregates": ["avg"]}
_NOT_KEPT: list[tuple[str, dict[str, object]]] = [
    ("invalid_body", {"into": "cpu"}),
    ("invalid_body", {"aggregates": ["rate"]}),
    ("invalid_body", {"every": "0s", "from": 1}),
    ("invalid_body", {"from": "-1h", "to": "-1d"}),
    ("namespace_not_found", {"namespace": "nowhere"}),
    ("collection_not_found", {"collection": "nothing"}),
    ("collection_model_mismatch", {"into": "docs"}),
]
_DOWNSAMPLINGS = [
    Case("downsamplePoints", 200, lambda stage: _asked(stage, **_HOURS)),
    Case("downsamplePoints", "unreadable_points", lambda stage: _asked(stage, **_HOURS | {"into": _brief(stage)})),
    *[
        Case("downsamplePoints", code, lambda stage, wrong=wrong: _asked(stage, **_HOURS | wrong))  # type: ignore[misc]
        for code, wrong in _NOT_KEPT
    ],
]


def _rule(stage: Stage, **more: object) -> Call:
    stage.client.call("appendPoints", _APPEND, expect=200)
    return call(_HOURS | {"collection": "cpu", "into": name()} | more, namespace="spec")


def new_rule(stage: Stage) -> str:
    """Return the target of a new rule in the namespace spec."""
    return str(
        stage.client.call("createDownsamplingRule", _rule(stage).body, namespace="spec", expect=200).json()["into"]
    )


_REFUSED_RULES: list[tuple[str, dict[str, object]]] = [
    ("invalid_body", {"into": "cpu"}),
    ("invalid_body", {"aggregates": ["rate"]}),
    ("invalid_body", {"aggregates": ["best"]}),
    ("invalid_body", {"aggregates": []}),
    ("invalid_body", {"every": "0d"}),
    ("invalid_body", {"zone": "Mars"}),
    ("invalid_body", {"interval_s": 0}),
    ("collection_not_found", {"collection": "nothing"}),
    ("collection_model_mismatch", {"collection": "docs"}),
    ("collection_model_mismatch", {"into": "docs"}),
]
_CREATE, _DROP = "createDownsamplingRule", "dropDownsamplingRule"
_RULES = [
    Case(_CREATE, 200, lambda stage: _rule(stage, by=["host"], zone="Asia/Kolkata")),
    Case(_CREATE, 200, lambda stage: _rule(stage, into=new_rule(stage), interval_s=86_400)),
    Case(_CREATE, "downsampling_rule_exists", lambda stage: _rule(stage, into=new_rule(stage), every="2h")),
    Case(_CREATE, "invalid_body", lambda stage: _rule(stage, collection=new_rule(stage), into="cpu")),
    Case(_CREATE, "invalid_body", lambda stage: _rule(stage, collection=_brief(stage), every="1w")),
    *[Case(_CREATE, code, lambda stage, wrong=wrong: _rule(stage, **wrong)) for code, wrong in _REFUSED_RULES],  # type: ignore[misc]
    Case(_CREATE, "namespace_not_found", lambda stage: call(_rule(stage).body, namespace="nowhere")),
    Case(
        _CREATE,
        "idempotency_key_reused",
        lambda stage: call(_rule(stage).body, namespace="spec", headers=reused(stage, _CREATE, _rule(stage))),
    ),
    Case("listDownsamplingRules", 200, lambda stage: call(namespace="spec", query=f"limit=1&{new_rule(stage)[:0]}")),
    Case("listDownsamplingRules", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("listDownsamplingRules", "invalid_cursor", lambda _: call(namespace="spec", query="cursor=abcd")),
    Case(_DROP, 200, lambda stage: call(namespace="spec", into=new_rule(stage))),
    Case(_DROP, "downsampling_rule_not_found", lambda _: call(namespace="spec", into="docs")),
    Case(_DROP, "namespace_not_found", lambda _: call(namespace="nowhere", into="hours")),
    Case(
        _DROP,
        "idempotency_key_reused",
        lambda stage: call(
            namespace="spec", into=name(), headers=reused(stage, _DROP, call(namespace="spec", into=new_rule(stage)))
        ),
    ),
]

SERIES_CASES = [*_APPENDS, *_QUERIES, *_DOWNSAMPLINGS, *_RULES]
