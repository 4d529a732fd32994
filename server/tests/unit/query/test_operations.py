"""What operations do to rows."""

from __future__ import annotations

from calendar import monthrange
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from server.tests.unit.query.helpers import people, rows, run_query
from themis_server._generated.names import uuid_of_name
from themis_server.query.errors import Number, QueryError

RESULTS: dict[str, list[Any]] = {
    # FOR, FILTER, LET
    "RETURN 1 + 1": [2],
    "FOR i IN 1..3 RETURN i * i": [1, 4, 9],
    "FOR i IN 3..1 RETURN i": [3, 2, 1],
    "FOR i IN [1, 2] FOR j IN [10, 20] RETURN i + j": [11, 21, 12, 22],
    "FOR p IN people FILTER p.age > 30 SORT p.age RETURN p.name": ["Alice", "Cem"],
    "FOR p IN people FILTER p.age < 30 SORT p.name RETURN p.name": ["Bob", "Dana"],  # null is less than any number
    "FOR p IN people FILTER p.likes SORT p.name RETURN p.name": ["Alice", "Bob", "Cem"],  # an empty array is true
    "LET x = 2 FILTER x == 3 RETURN x": [],
    "FOR i IN 1..3 LET twice = i * 2 FILTER twice != 4 RETURN twice": [2, 6],
    "LET [a, , {b}] = [1, 2, {b: 3}] RETURN {a, b}": [{"a": 1, "b": 3}],
    # SORT, LIMIT
    "FOR v IN ['b', 1, null, [0], true, {}, 'a'] SORT v RETURN v": [None, True, 1, "a", "b", [0], {}],
    "FOR v IN [1, null, 2] SORT v DESC RETURN v": [2, 1, None],
    "FOR p IN people SORT p.city, p.age DESC RETURN p.name": ["Dana", "Cem", "Alice", "Bob"],
    "FOR i IN 1..9 LIMIT 2 RETURN i": [1, 2],
    "FOR i IN 1..9 LIMIT 7, 5 RETURN i": [8, 9],
    "FOR i IN 1..9 LIMIT 0 RETURN i": [],
    "FOR i IN 1..9 SORT -i LIMIT 1, 2 RETURN i": [8, 7],
    "FOR i IN 1..3 LIMIT 2 FOR j IN 1..3 LIMIT 4 RETURN [i, j]": [[1, 1], [1, 2], [1, 3], [2, 1]],
    "FOR i IN 1..4 LIMIT 3 FILTER i != 2 RETURN i": [1, 3],
    # RETURN DISTINCT
    "FOR v IN [1, 1.0, '1', true, 1, true] RETURN DISTINCT v": [1, "1", True],
    # COLLECT
    "FOR p IN people COLLECT city = p.city RETURN city": ["Aachen", "Bonn", "Köln"],
    "FOR p IN people COLLECT city = p.city WITH COUNT INTO n SORT n DESC, city RETURN [city, n]": [
        ["Bonn", 2],
        ["Aachen", 1],
        ["Köln", 1],
    ],
    "FOR p IN people COLLECT WITH COUNT INTO n RETURN n": [4],
    "FOR p IN [] COLLECT WITH COUNT INTO n RETURN n": [0],
    "FOR p IN [] COLLECT x = p RETURN x": [],
    "FOR p IN people COLLECT AGGREGATE old = MAX(p.age), n = COUNT(), total = SUM(p.age) RETURN {old, n, total}": [
        {"old": 47, "n": 4, "total": 102}
    ],
    "FOR p IN people FILTER p.city == 'Bonn' SORT p.name COLLECT c = p.city INTO g = p.name RETURN {c, g}": [
        {"c": "Bonn", "g": ["Alice", "Cem"]}
    ],
    "LET k = 1 FOR i IN 1..2 LET j = i * 10 COLLECT even = i % 2 == 0 INTO g RETURN g": [
        [{"i": 1, "j": 10}],
        [{"i": 2, "j": 20}],
    ],
    "FOR i IN 1..2 LET j = i * 10 COLLECT even = i % 2 == 0 INTO g KEEP j RETURN g": [[{"j": 10}], [{"j": 20}]],
    "FOR i IN [1, 1.0, true, null] COLLECT v = i WITH COUNT INTO n RETURN [v, n]": [[None, 1], [True, 1], [1, 2]],
    "FOR i IN 1..4 COLLECT a = i % 2, b = i > 2 RETURN [a, b]": [[0, False], [0, True], [1, False], [1, True]],
    # subqueries
    "FOR c IN cities SORT c._key RETURN [c._key, (FOR p IN people FILTER p.city == c._key SORT p.age RETURN p.name)]": [
        ["Bonn", ["Alice", "Cem"]],
        ["Köln", ["Bob"]],
        ["Ulm", []],
    ],
    "RETURN LENGTH(FOR p IN people RETURN 1)": [4],
    "RETURN LENGTH(people)": [4],
    "FOR x IN (FOR i IN 1..3 RETURN i * 2) RETURN x": [2, 4, 6],
    "LET a = (FOR i IN 1..2 RETURN (FOR j IN 1..i RETURN [i, j])) RETURN a": [[[[1, 1]], [[2, 1], [2, 2]]]],
    # expansions and matches
    "RETURN [{a: 1}, {a: 2}][*].a": [[1, 2]],
    "RETURN [1, 2, 3, 4][* FILTER CURRENT % 2 == 0 RETURN CURRENT * 10]": [[20, 40]],
    "RETURN [1, 2, 3, 4][* LIMIT 1, 2]": [[2, 3]],
    "RETURN [[1, [2]], [3]][**]": [[1, [2], 3]],
    "RETURN [{a: [{b: 1}, {b: 2}]}, {a: [{b: 3}]}][*].a[*].b": [[[1, 2], [3]]],
    "LET five = 5 RETURN five[*]": [[]],
    "RETURN [1, 2, 3][? 2 FILTER CURRENT > 1]": [True],
    "RETURN [1, 2, 3][? ALL FILTER CURRENT > 1]": [False],
    "RETURN [[][?], [0][?]]": [[False, True]],
    # quantifiers
    "RETURN [[1, 2] ALL > 0, [1, 2] ANY == 2, [1, 2] NONE == 2, [] ALL == 1, [1, 2, 3] AT LEAST (2) > 1]": [
        [True, True, False, True, True]
    ],
}


@pytest.mark.parametrize("text", RESULTS)
@pytest.mark.parametrize("rules", [(), ("-all",)], ids=["optimised", "plain"])
def test_rows(text: str, rules: tuple[str, ...]) -> None:
    assert run_query(text, rules=rules).rows == RESULTS[text]


@pytest.mark.parametrize("text", RESULTS)
def test_rows_on_several_nodes(text: str) -> None:
    assert run_query(text, people(3)).rows == RESULTS[text]


def test_a_document_has_its_key_its_id_and_its_version() -> None:
    (alice,) = rows("FOR p IN people FILTER p._key == 'alice' RETURN p")
    assert list(alice)[:3] == ["_key", "_id", "_rev"]
    assert (alice["_key"], alice["_id"], alice["name"]) == ("alice", "people/alice", "Alice")


def test_parameters_are_values_and_names_of_collections() -> None:
    text = "FOR p IN @@where FILTER p.city == @city && p.age IN @ages RETURN p.@what"
    found = run_query(text, params={"@where": "people", "city": "Bonn", "ages": [31, 32], "what": "name"})
    assert found.rows == ["Alice"]


def test_the_full_count_is_that_of_the_last_limit() -> None:
    told = run_query("FOR i IN 1..100 FILTER i > 10 LIMIT 3, 2 RETURN i", full_count=True)
    assert told.rows == [14, 15]
    assert told.execution.stats.full_count == 90


@pytest.mark.parametrize("text", ["FOR i IN [] LIMIT 2 RETURN i", "FOR i IN 1..9 FILTER i > 9 SORT i LIMIT 2 RETURN i"])
def test_the_full_count_of_no_rows_is_zero(text: str) -> None:
    told = run_query(text, full_count=True)
    assert (told.rows, told.execution.stats.full_count) == ([], 0)


@pytest.mark.parametrize("number", [1_700_000_000_000_000_001, 2**63 + 1, 2**64 - 2, -(2**63) + 1])
def test_every_integer_that_a_document_can_hold_is_exact(number: int) -> None:
    assert rows(f'RETURN [{number}, {number} + 1, SUM([{number}, -1]), TO_NUMBER("{number}")]') == [
        [number, number + 1, number - 1, number]
    ]


def test_rows_come_before_all_documents_are_read() -> None:
    store = people()
    store.create("many", [{"_key": str(number)} for number in range(1000)])
    told = run_query("FOR m IN many LIMIT 3 RETURN 1", store)
    assert told.rows == [1, 1, 1]
    assert told.execution.stats.documents_scanned == 100


@pytest.mark.medium
def test_many_loops_and_many_levels_of_subqueries() -> None:
    loops = " ".join([f"FOR v{number} IN [{number}]" for number in range(40)])
    assert rows(f"{loops} RETURN v0 + v39") == [39]
    nested = "RETURN 1"
    for _ in range(20):
        nested = f"FOR x IN ({nested}) RETURN x + 1".replace("x", f"x{len(nested)}")
    assert rows(nested) == [21]


def test_a_join_by_several_values_looks_for_all_of_them_at_once() -> None:
    store = people()
    store.create(
        "stays",
        [
            {"_key": "1", "city": "Bonn", "age": 31},
            {"_key": "2", "city": "Bonn", "age": 47.0},
            {"_key": "3", "city": "Aachen"},
        ],
    )
    joined = "FOR s IN stays FOR p IN people FILTER p.city == s.city && s.age == p.age SORT p.name RETURN p.name"
    assert rows(joined, store) == ["Alice", "Cem", "Dana"]
    assert run_query(joined, store, rules=["-all"]).rows == ["Alice", "Cem", "Dana"]
    plan = run_query(joined, store, profile=True).execution.explain
    assert plan is not None
    assert "hash join on p.city and p.age" in str(plan())


@pytest.mark.medium
def test_signs_nest_as_deep_as_programs_may_and_are_rejected_beyond() -> None:
    assert rows("RETURN " + "!" * 150 + "1") == [True]
    with pytest.raises(QueryError) as refused:
        rows("RETURN " + "!" * 490 + "1")
    assert refused.value.number == Number.TOO_MUCH_NESTING


@pytest.mark.medium
def test_a_long_chain_of_operators() -> None:
    assert rows("RETURN " + " + ".join(["1"] * 400)) == [400]
    assert rows("FOR i IN 1..3 FILTER " + " || ".join([f"i == {n}" for n in range(3, 400)]) + " RETURN i") == [3]


WINDOWS = {
    "FOR i IN [1, 2, 3, 4] WINDOW {preceding: 1, following: 0} AGGREGATE s = SUM(i), n = COUNT() RETURN [i, s, n]": [
        [1, 1, 1],
        [2, 3, 2],
        [3, 5, 2],
        [4, 7, 2],
    ],
    "FOR i IN [3, 1, 2] WINDOW {preceding: 'unbounded', following: 'unbounded'} AGGREGATE m = MIN(i) RETURN m": [
        1,
        1,
        1,
    ],
    "FOR i IN [8, 1, 2, 4] WINDOW i WITH {preceding: 2, following: 1} AGGREGATE s = SUM(i) RETURN [i, s]": [
        [1, 3],
        [2, 3],
        [4, 6],
        [8, 8],
    ],
    "FOR d IN ['2026-01-01T10:00Z', '2026-01-01T10:20Z', '2026-01-01T11:00Z'] "
    "WINDOW d WITH {preceding: 'PT30M'} AGGREGATE n = COUNT() RETURN n": [1, 2, 1],
}


@pytest.mark.parametrize("text", WINDOWS)
def test_windows(text: str) -> None:
    assert rows(text) == WINDOWS[text]


@pytest.mark.parametrize(("before", "after"), [(1, 0), (0, 1), (1, 1), (None, 1), (1, None)])
def test_a_frame_in_months_has_the_rows_between_its_bounds(before: int | None, after: int | None) -> None:
    times = [datetime(2026, 1, 27, tzinfo=UTC) + timedelta(hours=7 * n, microseconds=n % 5) for n in range(230)]
    times += [one + timedelta(microseconds=300) for one in times[::3]]

    def moved(time: datetime, months: int) -> datetime:
        year, month = divmod(12 * time.year + time.month - 1 + months, 12)
        return time.replace(year, month + 1, min(time.day, monthrange(year, month + 1)[1]))

    def count(time: datetime) -> int:
        low, high = moved(time, -(99 if before is None else before)), moved(time, 99 if after is None else after)
        return sum([low <= one <= high for one in times])

    bounds = ["unbounded" if months is None else f"P{months}M" for months in (before, after)]
    text = "FOR t IN @times WINDOW t WITH {preceding: @b, following: @a} AGGREGATE n = COUNT() RETURN n"
    found = rows(text, times=[one.isoformat() for one in times], b=bounds[0], a=bounds[1])
    assert found == list(map(count, sorted(times)))


def test_a_row_without_a_window_key_has_an_empty_frame() -> None:
    told = run_query("FOR i IN [1, 'x'] WINDOW i WITH {preceding: 1} AGGREGATE n = COUNT() RETURN [i, n]")
    assert (told.rows, told.warnings) == ([["x", None], [1, 1]], [1561])


def test_edge_endpoints_compare_equal_in_any_spelling() -> None:
    store = people()
    ends = [
        "people/alice",
        f"people/{uuid_of_name('alice')}",
        f"urn:themis:document:default:people:{uuid_of_name('alice')}",
    ]
    store.create(
        "knows", [{"_key": str(at), "_from": end, "_to": "people/bob"} for at, end in enumerate(ends)], "graph"
    )
    assert rows("FOR k IN knows FILTER k._from == 'people/alice' COLLECT WITH COUNT INTO n RETURN n", store) == [3]
    joined = "FOR k IN knows FOR p IN people FILTER p._id == k._from COLLECT n = p.name WITH COUNT INTO c RETURN [n, c]"
    assert rows(joined, store) == [["Alice", 3]]
    assert rows("FOR k IN knows FILTER k._from == null RETURN 1", store) == []
    assert rows("FOR k IN knows FILTER k._key == '2' RETURN DOCUMENT(k._from).name", store) == ["Alice"]


def test_a_compiled_concatenation_casts_its_arguments_like_the_function() -> None:
    values = [None, True, -7, 1 << 63, 2.0, 0.5, 1e21, "%s", [1, "a"], {"a": None}]
    parts = "'100%', v, '%s', FIRST([CONCAT('', v)][* RETURN CONCAT(CURRENT, '')]), 1"
    compiled = rows(f"FOR v IN @values RETURN CONCAT({parts})", values=values)
    assert compiled == rows(f"FOR v IN @values RETURN CONCAT([{parts}])", values=values)
    assert compiled[:3] == ["100%%s1", "100%true%strue1", "100%-7%s-71"]
