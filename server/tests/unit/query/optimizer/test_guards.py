"""The optimizer introduces no error, skips no assertion and merges no decimals."""

from __future__ import annotations

from itertools import product
from random import Random

import pytest

from server.tests.unit.query import guarded_queries as generator
from server.tests.unit.query.functions.helpers import new_run
from server.tests.unit.query.helpers import people, rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer import RULE_NAMES
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import Variable
from themis_server.query.tree import Call
from themis_server.query.values.order import sort_key

pytestmark = pytest.mark.medium

KINDS = (generator.guarded, generator.unguarded, generator.asserting, generator.exact, generator.correlated_by_current)


def _outcome(text, store, **options):
    try:
        found = run_query(text, store, **options)
    except QueryError as error:
        return error.number
    return sorted(found.rows, key=sort_key), Number.WARNING_RAISED in found.warnings


def differences(generate, seed):
    """Describe the queries whose outcome is not that of the unoptimized plan."""
    random = Random(seed)
    store = generator.ledger(random)
    for _ in range(6):
        text, is_strict = generate(random), random.random() < 0.4
        expected = _outcome(text, store, rules=["-all"], fail_on_warning=is_strict)
        assert isinstance(expected, tuple) or generate in (generator.unguarded, generator.asserting), text
        options = {
            "rules": random.choice([[], [], [f"-{one}" for one in random.sample(sorted(RULE_NAMES), 3)]]),
            "scatters": isinstance(store, ShardedStore) and random.random() < 0.5,
            "profile": random.random() < 0.15,
            "full_count": random.random() < 0.15 and generate is generator.asserting,
        }
        if (found := _outcome(text, store, fail_on_warning=is_strict, **options)) != expected:
            yield f"seed {seed}: {text} {options} {is_strict=}: {found!r:.80} instead of {expected!r:.80}"


@pytest.mark.parametrize("seeds", [range(5), pytest.param(range(5, 80), marks=pytest.mark.slow)])
@pytest.mark.parametrize("generate", KINDS)
def test_rows_errors_and_assertions_are_those_of_the_unoptimized_plan(generate, seeds):
    assert [one for seed in seeds for one in differences(generate, seed)] == []


def test_every_function_that_raises_for_an_invalid_argument_is_known_to():
    raising = set()
    for function in [one for name, one in FUNCTIONS.items() if one.is_pure and name == one.name]:
        for count in {function.arguments_min, 3 if function.arguments_max is None else function.arguments_max}:
            for first, other in product([None, 10**12, "x", [1], {}], repeat=2):
                try:
                    function.call(new_run(), *[first, *[other] * count][:count])
                except QueryError:
                    raising.add(Call(function.name, (Variable(1, "x"),) * count))

    assert raising
    assert [call.name for call in raising if not may_fail(call)] == []


def _places():
    store = MemoryStore()
    store.create(
        "places", [{"_key": f"k{n}", "n": n, "at": [n / 9, 1], "text": f"w{n}", "near": [3]} for n in range(300)]
    )
    store.index("places", "n")
    return store


@pytest.mark.parametrize(
    "body",
    [
        "FOR p IN places FOR q IN places FILTER q.n == p.n + 1 && p.n == TO_DECIMAL('3')",
        "FOR p IN places FOR i IN 1..1 FILTER p.n IN (FOR q IN places FILTER q.n == 1 FOR m IN q.near RETURN m)",
        "FOR q IN places FILTER q.n == 1 FOR p IN places FILTER p._key IN (FOR m IN q.near RETURN CONCAT('k', m))",
        "LET ok = ASSERT(true, 'no') FOR p IN places FILTER p.n > 2 SORT p.n LIMIT 1",
        "FOR p IN places FILTER p.n == 3 && ASSERT(p.n == 3, 'no')",
    ],
)
def test_what_may_fail_still_uses_indexes(body):
    found = run_query(f"{body} RETURN p.n", _places())

    assert found.rows == [3]
    assert found.execution.stats.documents_read < 50


@pytest.mark.parametrize(
    "rest", ["SORT L2_DISTANCE(p.at, [0, 1]) LIMIT 1", "FILTER 'w1' IN WORDS(p.text, 'text_en')", "SORT p.n LIMIT 1"]
)
def test_a_search_skips_no_assertion(rest):
    text = f"FOR p IN places LET ok = ASSERT(p.n < 299, 'no') {rest} RETURN 1"

    assert _outcome(text, _places()) == Number.ASSERTION_FAILED


def test_a_subquery_sees_the_current_element():
    residents = "LENGTH(FOR p IN people FILTER p.city == CURRENT RETURN 1)"
    older = "(FOR p IN people FILTER p.age - CURRENT == age RETURN p.name)"

    assert rows(f"RETURN ['Bonn', 'Ulm', 'Köln'][? 2 FILTER {residents}]") == [True]
    assert rows(f"FOR age IN [24] RETURN [7, 23][* RETURN {older}]", people()) == [[["Alice"], ["Cem"]]]
