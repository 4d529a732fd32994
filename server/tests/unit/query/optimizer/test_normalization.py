"""Normalization keeps warnings, errors and effects, and its plans are cached by the outcomes of their guards."""

from random import Random

import pytest

from server.tests.unit.query.helpers import people, run_query
from themis_server.query.errors import QueryError
from themis_server.query.planning import Statement, plan_query
from themis_server.query.run import Run


def _plan(text, **params):
    return plan_query(Statement(text, params), Run(people(has_indexes=True), now_ms=0, random=Random(0)))


def test_a_cached_plan_serves_only_parameters_with_the_same_outcomes():
    text = "FOR p IN people FILTER @all || LENGTH(@in) == 0 || p[@field] IN @in RETURN p._key"
    store, random = people(has_indexes=True), Random(1)
    choices = {"all": [True, False], "in": [[], ["Bonn"], ["Bob"]], "field": ["city", "name", "0"]}
    for _ in range(60):
        params = {name: random.choice(values) for name, values in choices.items()}
        assert run_query(text, store, params).rows == run_query(text, store, params, rules=["-all"]).rows


def test_values_with_the_same_outcome_share_a_plan():
    text = "FOR p IN people FILTER @city == '' || p.city == @city RETURN p"
    bonn, everywhere, ulm = [_plan(text, city=city) for city in ("Bonn", "", "Ulm")]
    assert bonn is ulm is not everywhere


def test_the_result_of_a_query_with_the_time_is_not_cached():
    assert _plan("FOR c IN cities FILTER c.rank < DATE_NOW() RETURN c").depends_on is None


@pytest.mark.parametrize(
    "body",
    [
        "FILTER 1 / 0 == null || p.city == 'Bonn'",
        "FILTER true || 1 / 0",
        "FILTER p.age / 0 || true",
        "FILTER WARN(false, 'w') || true",
        "FILTER FAIL('f') || true",
        "FILTER false && FAIL('f')",
        "LET a = ASSERT(p.age, 'a') FILTER a",
        "LET r = RAND() FILTER r == r",
        "LET o = {city: p.city, z: 1 / 0} FILTER o.city == 'Bonn'",
        "FILTER p.city =~ '^Z('",
        "FILTER STARTS_WITH(p.city, 1)",
        "FILTER p.city NOT IN [1, '2'] || p.city LIKE '1%'",
        "FOR q IN people FILTER p.likes != null && q.city IN (FOR l IN p.likes RETURN 'Bonn')",
        "FOR q IN people FILTER p.likes == null || q.city IN (FOR l IN p.likes RETURN 'Bonn')",
        "FOR q IN people FILTER p.likes == null || q._key IN (FOR l IN p.likes RETURN 'bob')",
        "FOR q IN people FILTER p.likes == null ? q._key == 'cem' : q._key IN (FOR l IN p.likes RETURN 'bob')",
        "FOR c IN cities FILTER p.age == null ? c.rank == 1 : c.rank == 48 / p.age",
        "FOR c IN cities FILTER p.age > 30 || c.rank == 1",
        "FOR c IN (FOR x IN cities SORT x.rank LIMIT 1 RETURN x) FILTER c.rank == 2",
        "FOR c IN (FOR x IN people RETURN DISTINCT x.city) FILTER c == p.city",
    ],
)
def test_rows_warnings_and_errors_are_those_of_the_unoptimized_plan(body):
    def outcome(*rules):
        try:
            found = run_query(f"FOR p IN people {body} RETURN p._key", people(has_indexes=True), rules=rules)
        except QueryError as error:
            return str(error)
        return found.rows, set(found.warnings)

    assert outcome() == outcome("-all")


@pytest.mark.parametrize(("key", "rows"), [("bob", ["alice", "bob", "cem"]), ("cem", ["alice", "cem"])])
def test_a_disjunction_of_a_key_and_an_indexed_field_scans_nothing(key, rows):
    text = "FOR p IN people FILTER p._key == @key || p.city == 'Bonn' RETURN p._key"
    found = run_query(text, people(3, has_indexes=True), {"key": key})
    assert (sorted(found.rows), found.execution.stats.documents_scanned) == (rows, 0)


@pytest.mark.parametrize(
    "body",
    [
        "LET v0 = p.age > 1 " + " ".join(f"LET v{n + 1} = v{n} && v{n}" for n in range(40)) + " FILTER v40",
        "FILTER " + " && ".join(f"(p.city > 'A{n}' || p.age == {n})" for n in range(40)),
        "FILTER " + "(" * 25 + "p.city == 'Bonn'" + " ? p.age > 1 : p.age < 1)" * 25,
        "FILTER " + "!(p.age == " * 25 + "p.city" + ")" * 25,
        "FILTER " + "!IS_BOOL(" * 30 + "p.city" + ") || p.age" * 30,
    ],
    ids=["aliases", "disjunctions", "cases", "negations", "calls"],
)
def test_planning_is_not_exponential(body):
    text, store = f"FOR p IN people {body} RETURN p._key", people(has_indexes=True)
    assert run_query(text, store).rows == run_query(text, store, rules=["-all"]).rows != []
