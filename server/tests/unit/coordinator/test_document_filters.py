"""Filters of documents: their AQL against a model in plain Python."""

from __future__ import annotations

import operator
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.document_filters import (
    COMPARISONS_MAX,
    DEPTH_MAX,
    as_aql,
    as_predicate,
    parse,
    parse_restrictive,
)
from themis_server.errors import ErrorCode, ThemisServerError

SCALARS: list[Any] = [False, True, 0, 1, 1.0, 2.5, 2**53 + 1, "", "1", "é"]
VALUES: list[Any] = [*SCALARS, None, [], [1], {"a": 1}]
DOCUMENTS = [{"_key": f"k{at}", "x": x, "y": {"z": VALUES[at * 5 % len(VALUES)]}} for at, x in enumerate(VALUES)]
DOCUMENTS.append({"_key": "bare"})
RANGES = {"$gt": operator.gt, "$gte": operator.ge, "$lt": operator.lt, "$lte": operator.le}

_scalars, _values = st.sampled_from(SCALARS), st.sampled_from(VALUES)
_comparisons = st.dictionaries(st.sampled_from(["$eq", "$ne"]), _values, min_size=1) | st.one_of(
    st.dictionaries(st.sampled_from(list(RANGES)), _scalars, min_size=1, max_size=2),
    st.dictionaries(st.sampled_from(["$in", "$nin"]), _scalars | st.lists(_values, max_size=3), min_size=1),
)
_operands = _values | _comparisons | st.fixed_dictionaries({"$not": _comparisons})
_filters = st.recursive(
    st.dictionaries(st.sampled_from(["x", "y.z"]), _operands, min_size=1),
    lambda inner: (
        st.fixed_dictionaries({"$not": inner})
        | st.dictionaries(st.sampled_from(["$and", "$or"]), st.lists(inner, min_size=1, max_size=3), min_size=1)
    ),
    max_leaves=5,
)


def same_type(one: Any, other: Any) -> bool:
    return type(one) is type(other) or {type(one), type(other)} == {int, float}


def holds(value: Any, name: str, operand: Any) -> bool:
    if name == "$not":
        return not all(holds(value, *one) for one in operand.items())
    if name in RANGES:
        return same_type(value, operand) and RANGES[name](value, operand)
    members = operand if name in ("$in", "$nin") and isinstance(operand, list) else [operand]
    return any(same_type(value, one) and value == one for one in members) is (name in ("$eq", "$in"))


def attribute(document: dict[str, Any], path: str) -> Any:
    return document.get("x") if path == "x" else document.get("y", {}).get("z")


def matches(document: dict[str, Any], where: dict[str, Any]) -> bool:
    def member(name: str, operand: Any) -> bool:
        if name == "$not":
            return not matches(document, operand)
        if name in ("$and", "$or"):
            return (all if name == "$and" else any)(matches(document, one) for one in operand)
        operators = operand if isinstance(operand, dict) and "a" not in operand else {"$eq": operand}
        return all(holds(attribute(document, name), *one) for one in operators.items())

    return all(member(*one) for one in where.items())


def found_by_aql(where: dict[str, Any]) -> set[str]:
    store = MemoryStore()
    store.create("things", DOCUMENTS)
    text, params = as_aql(parse(where))
    return set(run_query(f"FOR d IN things {text} RETURN d._key", store, params).rows)


@pytest.mark.medium
@settings(max_examples=200, deadline=None)
@given(_filters)
def test_the_query_and_the_predicate_find_what_the_model_finds(where: dict[str, Any]) -> None:
    wanted = {one["_key"] for one in DOCUMENTS if matches(one, where)}
    assert found_by_aql(where) == wanted
    assert {one["_key"] for one in filter(as_predicate(parse(where)), DOCUMENTS)} == wanted


def nested(depth: int) -> dict[str, Any]:
    return {"x": "é"} if depth == 0 else {"$or": [nested(depth - 1), {"x": {"$gt": "z"}}], "y": {"$ne": 1}}


@pytest.mark.medium
def test_filters_at_the_limits_run() -> None:
    ranges = [{"x": {"$gt": "z" * (at + 1)}} for at in range(COMPARISONS_MAX)]
    for where in (nested(DEPTH_MAX), {"$or": ranges}, {"$and": ranges}):
        assert found_by_aql(where) == {"k9"}


@pytest.mark.parametrize(
    ("where", "said"),
    [
        ({"$expr": {"$eq": ["$x", 1]}}, "cannot join filters"),
        ({"$eq": 1}, "cannot join filters"),
        ({"$or": []}, "at least one filter"),
        ({"$and": {"x": 1}}, "needs an array"),
        ({"$or": [{}]}, "a filter must be an object"),
        ({"$not": [{"x": 1}]}, "a filter must be an object"),
        ({"x": {"$not": 1}}, "needs comparisons"),
        ({"x": {"$type": "array"}}, "unknown comparison operator"),
        ({"x": {"$regex": "("}}, "is invalid"),
        ({"x": {"$regex": None}}, "needs a string"),
        ({"x": {"$regex": "a", "$options": "g"}}, "string of the flags"),
        ({"x": {"$options": "i"}}, "beside it"),
        ({"x": {"$regex": "a" * 4000}, "y": {"$regex": "a" * 97}}, "limit 4096"),
        ({"x": {"$ne": {"$regex": "a"}}}, "inside a value"),
        ({"x": {"$or": [1, 2]}}, "unknown comparison operator"),
        ({"x": {"$gt": 1, "lt": 5}}, "unknown comparison operator"),
        ({"x": {"gte": 1}}, "unknown comparison operator"),
        ({"x": {"$nin": None}}, "cannot compare"),
        ({"x": {"$gt": {"$date": "2020"}}}, "cannot compare"),
        ({"y": {"z": {"$gt": 1}}}, "inside a value"),
        ({"x": {"$in": [{"$gt": 1}]}}, "inside a value"),
        ({"x": {"$exists": 1}}, "needs true or false"),
        ({"x": {"$all": []}}, "at least one element"),
        ({"x": {"$size": True}}, "non-negative integer"),
        ({"x": {"$contains": None}}, "needs a string"),
        ({"x": {"$elemMatch": {}}}, "a filter must be an object"),
        ({"y": {"z": {"$exists": True}}}, "inside a value"),
        ({"x.$gt": 1}, "operator in its path"),
        (nested(DEPTH_MAX + 1), "more than 16 deep"),
        ({"$or": [{"x": at} for at in range(COMPARISONS_MAX + 1)]}, "more than 256 comparisons"),
    ],
)
def test_what_is_malformed_is_an_error(where: dict[str, Any], said: str) -> None:
    with pytest.raises(ThemisServerError, match=said) as raised:
        parse(where)
    assert raised.value.code is ErrorCode.INVALID_BODY


SHAPES = {
    "null": None,
    "text": "Red%",
    "number": 12,
    "tags": ["Red", 1, None],
    "lines": [{"a": 1, "b": [2]}, {"a": 3}],
    "object": {"size": 3},
}


@pytest.mark.parametrize(
    ("condition", "wanted"),
    [
        (None, "missing null"),
        ({"size": 3}, "object"),
        ({"$lt": 18}, "number"),
        ({"$gt": None}, ""),
        ({"$gte": None}, "missing null"),
        ({"$regex": "red|2", "$options": "i"}, "text"),
        ({"$exists": False}, "missing"),
        ({"$exists": True, "$eq": None}, "null"),
        ({"$has": None}, "tags"),
        ({"$has": True}, ""),
        ({"$has": 12}, ""),
        ({"$not": {"$has": "Red"}}, "missing null text number lines object"),
        ({"$all": [1.0, "Red"]}, "tags"),
        ({"$all": [1, 2]}, ""),
        ({"$size": 2}, "lines"),
        ({"$contains": "Red"}, "text tags"),
        ({"$contains": "2"}, ""),
        ({"$icontains": "rED%"}, "text"),
        ({"$startsWith": "Re"}, "text"),
        ({"$startsWith": "1"}, ""),
        ({"$elemMatch": {"$gt": 0, "$lt": 20}}, "tags"),
        ({"$elemMatch": {"a": 1, "b": {"$elemMatch": {"$in": [2]}}}}, "lines"),
        ({"$elemMatch": {"a": 3, "b": {"$exists": True}}}, ""),
    ],
)
def test_an_operator_matches_only_its_own_types(condition: Any, wanted: str) -> None:
    documents = [{"_key": "missing"}, *[{"_key": key, "x": x} for key, x in SHAPES.items()]]
    store, conditions = MemoryStore(), parse({"x": condition})
    store.create("things", documents)
    text, params = as_aql(conditions)
    result = run_query(f"FOR d IN things {text} RETURN d._key", store, params)
    assert (set(result.rows), result.warnings) == (set(wanted.split()), [])
    assert [one["_key"] for one in filter(as_predicate(conditions), documents)] == wanted.split()


@pytest.mark.parametrize(
    "where",
    [
        {},
        {"$and": []},
        {"a": {}},
        {"a": {"$nin": []}},
        {"$not": {"a": {"$in": []}}},
        {"$or": [{"a": 1}, {"b": {"$gte": None}}]},
        {"a": {"$startsWith": ""}},
        {"a": {"$regex": "", "$options": "i"}},
        {"a": {"$regex": "(?:)"}},
        {"a": {"$gt": None}},
        {"$nor": [{"a": {"$lt": None}}]},
    ],
)
def test_a_write_refuses_a_vacuous_filter(where: dict[str, Any]) -> None:
    with pytest.raises(ThemisServerError, match=r"always true|no condition|at least one"):
        parse_restrictive(where)


@pytest.mark.parametrize("where", [{"a": {"$in": []}}, {"a": {"$nin": []}, "b": 1}, {"a": {"$eq": {}}}, {"a": None}])
def test_a_write_accepts_a_filter_that_restricts(where: dict[str, Any]) -> None:
    assert parse_restrictive(where) == parse(where)
