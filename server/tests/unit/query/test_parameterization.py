"""A parameterized statement behaves exactly like its original text."""

from __future__ import annotations

from itertools import product
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import people, run_query
from server.tests.unit.query.optimizer.test_computed_indexes import checked, indexed
from themis_server.query import parameterization, planning
from themis_server.query.errors import QueryError
from themis_server.query.parameterization import parameterize
from themis_server.query.parser.shapes import split_literals
from tools.matrices import sample

LITERALS = [
    *["0", "1", "31", "1.0", "1e2", "1e999", "18446744073709551615", "18446744073709551616", "007", "0x1F", ".5", "-3"],
    *['"Bonn"', "'alice'", '""', '"B%"', r'"a\"\n\u00e9"', r'"\q"', '"open', r'"open\"', "'/* 1 */'", '"asc"', '"%s"'],
    *["[24, 31]", "['Bonn', -0, -1.5, -18446744073709551615]", "[1e999]", "[1,]", "`p`", "/* 1 */", "// '\n", "null"],
]


@pytest.fixture(autouse=True)
def _forget_shapes() -> None:
    parameterization._patterns.clear()


def _outcome(text: str, params: Any = None, **options: Any) -> Any:
    try:
        output = run_query(text, people(has_indexes=True), params, **options)
    except QueryError as error:
        return error.number, error.detail, error.at if options else None
    return repr(output.rows), output.execution.run.warnings


def _rewritten(template: str, *examples: tuple[Any, ...]) -> str:
    return " ".join([parameterize(template.format(*values), {})[0] for values in examples][-1].split())


@pytest.mark.parametrize(
    "template",
    [
        "RETURN {1} % {0}",
        "RETURN [{0}, {1}[0]]",
        "RETURN {{{0}: {1}}}",
        "FOR p IN people FILTER p.city IN {0} OR p.age > {1} RETURN p.name",
        "FOR p IN people FILTER p._key == {0} LIMIT {1} RETURN p.name",
        "FOR p IN people SORT {0} {1} RETURN p.name",
        "LET x = {0} FOR y IN {1} RETURN [x, y]",
    ],
)
def test_rows_warnings_and_errors_are_those_of_the_original(template: str) -> None:
    chance = Random(template)
    warm_up = [("'a'", "[1]"), ("'b'", "[2]"), ("/**/", "'x'"), ("/* */", "'y'"), ("'a'", "1"), ("'b'", "2")]
    pairs = [*product(LITERALS, ["2"]), *[(chance.choice(["'k'", "`p`"]), one) for one in LITERALS]]
    for pair in [*warm_up, *sample(pairs)]:
        text = template.format(*pair)
        assert _outcome(*parameterize(text, {})) == _outcome(text), text
        assert _outcome(text, parameterizes=True) == _outcome(text, parameterizes=False), text


def test_only_literals_that_vary_become_parameters_and_equal_ones_share_one() -> None:
    template = "FOR d IN c FILTER d.s == 'open' AND (d.a > {} OR d.a == {} AND d.b > {} ) RETURN 1"
    assert _rewritten(template, (1, 1, 1), (1, 1, 1)) == template.format(1, 1, 1)
    assert _rewritten(template, (2, 2, 3), (4, 4, 4)) == template.format("@__1", "@__1", "@__3")
    assert _rewritten(template, (5, 6, 6)) == template.format("@__1", "@__2", "@__3")


@pytest.mark.parametrize(
    "rest",
    [
        "LIMIT {0}",
        "FILTER d['{0}']",
        "FILTER PHRASE(d.a, 'x', 'text_{0}')",
        "FOR v IN 1..{0} OUTBOUND d GRAPH 'g{0}' OPTIONS {{order: '{0}'}}",
    ],
)
def test_what_the_planner_inspects_stays_literal(rest: str) -> None:
    template = f"FOR d IN c {rest} RETURN {{1}}"
    assert _rewritten(template, (1, 5), (2, 6), (3, 7)).startswith(template.format(3, "@__"))


@pytest.mark.parametrize(
    ("field", "where", "condition", "values"),
    [
        ("LEFT(a, 1)", None, "LEFT(d.a, {}) == 'A'", (3, 2, 1)),
        ("(n * -2)", None, "d.n * -{} > -5", (4, 3, 2)),
        ("n", "a == 'a'", "d.a == '{}' AND d.n == 104", "xya"),
        ("n", "a IN [1, 7]", "d.a IN {} AND d.n == 80", ([2], [7, 3], [7])),
        ("a", None, "d.a LIKE '{}'", ("%a", "%b", "A%")),
        ("a", None, "LEFT(d.a, {}) == 'A'", (3, 2, 1)),
        ("a", None, "FIND_FIRST(d.a, 'A') == {}", (2, 1, 0)),
        ("n", None, "{0} == 0 OR d.n == {0}", (1, 0, 5)),
        ("n", None, "d.n == 1 AND LENGTH(FOR e IN c FILTER e.n > 160 RETURN e) > {}", (7, 5, 0)),
    ],
)
def test_a_shared_plan_reads_no_more_than_one_for_the_literal(field, where, condition, values) -> None:
    store = indexed(field, **({"where": where} if where else {}))
    for value in values:
        text = f"FOR d IN c FILTER {condition.format(value)} RETURN d.n"
        generic, params = parameterize(text, {})
        own, shared = checked(store, text), checked(store, generic, **params)
        assert shared.documents_read <= own.documents_read
    assert (bool(params), shared.documents_scanned) == (True, 0)


@pytest.mark.parametrize(("text", "params"), [("RETURN [{}, @__0]", {}), ("RETURN {}", {"__0": 1})])
def test_the_parameters_of_a_client_are_never_supplied_or_replaced(text: str, params: dict[str, Any]) -> None:
    for number in range(3):
        assert parameterize(text.format(number), params) == (text.format(number), params)


def test_any_number_of_values_takes_two_plans(monkeypatch: pytest.MonkeyPatch) -> None:
    parse, texts = planning.parse, []
    monkeypatch.setattr(planning, "parse", lambda text: texts.append(text) or parse(text))
    for count in range(1, 20):
        text = f"FOR one IN people FILTER one._key IN {['bob'] * count} RETURN one.age + {count}"
        assert run_query(text, parameterizes=True).rows == [24 + count]
    assert len(texts) == 2


@pytest.mark.parametrize("opening", ['"', "'", "`", "/*"])
def test_what_is_not_closed_takes_the_rest_of_the_text(opening: str) -> None:
    assert "1" not in split_literals(f"RETURN {opening} 1 ")[1]
