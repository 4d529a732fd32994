"""Vector search over quantized vectors returns the rows of a full scan, for any documents."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import ClusterStore, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import Statement
from themis_server.query.errors import Number, QueryError

_NUMBERS = st.sampled_from([0, 1, -1, 0.5, 0.1, 3, 1e-9, 1 + 1e-9, 1e-77, 1e-300, -1e30, 1e300]) | st.floats(-5, 5)
_VECTORS = st.lists(_NUMBERS, min_size=2, max_size=2)
_ODD = st.sampled_from([None, [], [1], [1, "2"], [1, True], "12", [0, 0], {"a": 1}, [[1, 0]]])
_DOCUMENTS = st.lists(st.fixed_dictionaries({"n": st.integers(0, 3)}, optional={"v": _VECTORS | _ODD}), max_size=25)


def store_of(documents: list[dict[str, Any]]) -> MemoryStore:
    store = MemoryStore()
    store.create("things", [{"_key": f"k{at}", **document} for at, document in enumerate(documents)])
    return store


@pytest.mark.slow
@settings(max_examples=500, deadline=None)
@given(
    _DOCUMENTS,
    _VECTORS,
    st.integers(0, 6),
    st.sampled_from(["COSINE_SIMILARITY|DESC", "L2_DISTANCE|ASC", "APPROX_NEAR_INNER_PRODUCT|DESC"]),
    st.sampled_from(["", "FILTER d.n != 2"]),
)
def test_the_nearest_are_those_that_a_scan_finds(
    documents: list[dict[str, Any]], to: list[float], count: int, measure: str, where: str
) -> None:
    function, way = measure.split("|")
    store = store_of([*documents, {"n": 2, "v": [1, 2]}] if function.startswith("APPROX") else documents)
    for text in (
        f"FOR d IN things {where} SORT {function}(d.v, @to) {way} LIMIT {count} RETURN d",
        f"FOR d IN things {where} LET s = {function}(@to, d.v) SORT s {way} LIMIT {count} RETURN [d._key, s]",
    ):
        assert run_query(text, store, {"to": to}).rows == run_query(text, store, {"to": to}, rules=["-all"]).rows


@pytest.mark.parametrize(
    ("sort", "is_near"),
    [
        ("APPROX_NEAR_COSINE(d.v, [1, 0]) DESC", True),
        ("APPROX_NEAR_L2(d.v, [1, 0])", True),
        ("COSINE_SIMILARITY(d.v, [1, 0])", False),
        ("L2_DISTANCE(d.v, [1, 0]) DESC", False),
        ("L2_DISTANCE(d.v, d.w)", False),
        ("L1_DISTANCE(d.v, [1, 0])", False),
    ],
)
def test_only_the_nearest_come_in_that_order(sort: str, is_near: bool) -> None:
    store = store_of([{"v": [1, 0], "w": [1, 1]}, {"v": [0, 1], "w": [1, 1]}])

    run_query(f"FOR d IN things SORT {sort} LIMIT 1 RETURN d", store)

    assert store.asked == (["nearest of things"] if is_near else ["scan things"])


_SONGS: list[dict[str, Any]] = [{}, {"v": [9, 1]}, {"v": None}, {"v": [10, 10]}, {"v": [1]}, {"v": [1, "1"]}]
_NEAR, _FAR = "k3", "k1"


@pytest.mark.parametrize("rules", [[], ["-all"]])
@pytest.mark.parametrize(
    "order",
    [
        "SORT APPROX_NEAR_L2(d.v, @to)",
        "SORT l2_distance(@to, d.v) ASC, d._key",
        "SORT L1_DISTANCE(d.v, @to)",
        "LET a = L2_DISTANCE(d.v, @to) SORT a",
        "LET a = L2_DISTANCE(d.v, @to) LET b = a SORT b",
        "LET a = L2_DISTANCE(d.v, @to) LET score = 1 / (1 + a) SORT score DESC",
        "SORT -L2_DISTANCE(d.v, FIRST(FOR one IN [@to] RETURN one)) DESC",
        "SORT APPROX_NEAR_COSINE(d.v, @to) DESC",
        "SORT APPROX_NEAR_INNER_PRODUCT(d.v, @to) DESC",
        "LET a = COSINE_SIMILARITY(d.v, @to) - 2 SORT a DESC",
        "SORT APPROX_NEAR_INNER_PRODUCT(d.v, @to) * -1 + 1000 DESC LIMIT 2 SORT d._key DESC",
        "SORT COSINE_SIMILARITY(d.v, @to) LIMIT 2 SORT d._key DESC",
    ],
)
def test_documents_without_a_vector_come_last(order: str, rules: list[str]) -> None:
    def rows(text: str) -> list[Any]:
        return run_query(text, store_of(_SONGS), {"to": [11, 11]}, rules=rules).rows

    assert rows(f"FOR d IN things {order} LIMIT 2 RETURN d._key") == [_NEAR, _FAR]
    (nested,) = rows(f"RETURN (FOR d IN things {order} RETURN d._key)")
    assert nested[:2] == [_NEAR, _FAR]
    assert len(nested) == (2 if "LIMIT" in order else len(_SONGS))


@pytest.mark.parametrize(
    "condition",
    [
        "FILTER L2_DISTANCE(d.v, @to) < 2",
        "LET a = L2_DISTANCE(d.v, @to) FILTER d._key != 1 && 2 >= a",
        "FILTER 1 / (1 + APPROX_NEAR_L2(d.v, @to)) > 0.3",
    ],
)
def test_documents_without_a_vector_are_within_no_radius(condition: str) -> None:
    assert run_query(f"FOR d IN things {condition} RETURN d._key", store_of(_SONGS), {"to": [11, 11]}).rows == [_NEAR]


def test_documents_without_a_vector_come_last_of_all_nodes() -> None:
    text = "FOR d IN things SORT APPROX_NEAR_L2(d.v, [11, 11]) LIMIT 2 RETURN d._key"
    spread = ClusterStore(3)
    spread.create("things", [{"_key": f"k{at}", **song} for at, song in enumerate([*_SONGS, *[{}] * 20])])
    spread.statement = Statement(text)
    assert run_query(text, spread).rows == [_NEAR, _FAR]


@pytest.mark.parametrize("places", [1, 3])
@pytest.mark.parametrize(
    ("steps", "problem"),
    [
        ("SORT APPROX_NEAR_L2(d.v, [1, 2, -3]) LIMIT 2", "has 3 dimensions, those in 'v' have"),
        ("SORT APPROX_NEAR_COSINE([1, 2], d.w) DESC LIMIT 2", "no document of 'things' has a vector in 'w'"),
        ("LET to = [1, 2, 3] FILTER APPROX_NEAR_L2(d.v, to) < 5", "has 3 dimensions"),
        ("FILTER d.v.x != null SORT APPROX_NEAR_L2(d.v.x, [1, 2]) LIMIT 2", "has a vector in 'v.x'"),
        ("SORT APPROX_NEAR_INNER_PRODUCT(d.v, null) DESC", "is not an array of numbers"),
        ("SORT APPROX_NEAR_L2(d.w, [1, 2]) LIMIT 1 REMOVE d IN things", "has a vector in 'w'"),
    ],
)
def test_a_search_that_no_document_fits_is_an_error(steps: str, problem: str, places: int) -> None:
    store = ClusterStore(places)
    store.create("things", [{"_key": f"k{at}", **song} for at, song in enumerate(_SONGS)])
    store.statement = Statement(f"FOR d IN things {steps} RETURN 1")

    with pytest.raises(QueryError, match=problem) as raised:
        run_query(store.statement.text, store)

    assert raised.value.number == Number.VECTOR_SEARCH_NOT_APPLIED


@pytest.mark.parametrize("documents", [[], _SONGS])
def test_a_search_that_merely_finds_nothing_is_no_error(documents: list[dict[str, Any]]) -> None:
    text = "FOR d IN things FILTER d.n == 7 SORT APPROX_NEAR_L2(d.v, @to) LIMIT 2 RETURN d"
    assert run_query(text, store_of(documents), {"to": [1, 2]}).rows == []


@pytest.mark.parametrize("condition", ["@all", "true && @all", "@all == true || 1 > 2"])
@pytest.mark.parametrize(("is_met", "asked", "rows"), [(True, ["nearest of things"], [_NEAR]), (False, [], [])])
def test_a_constant_condition_is_decided_first_and_leaves_the_plan_alone(
    condition: str, is_met: bool, asked: list[str], rows: list[str]
) -> None:
    store = store_of(_SONGS)
    text = f"FOR d IN things FILTER {condition} SORT L2_DISTANCE(d.v, [11, 11]) LIMIT 1 RETURN d._key"

    assert (run_query(text, store, {"all": is_met}).rows, store.asked) == (rows, asked)
