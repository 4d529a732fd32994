from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given, settings

from server.tests.unit.query.parser.helpers import operations, value, without_offsets
from server.tests.unit.query.trees import operators, queries
from themis_server.query.parser import parse
from themis_server.query.parser.depth import DEPTH_MAX
from themis_server.query.printer import to_aql
from themis_server.query.tree import Name, Node, Query, Update


@pytest.mark.slow
@settings(max_examples=150)
@given(queries)
def test_what_is_printed_reads_as_the_same_tree(query: Query) -> None:
    assert without_offsets(parse(to_aql(query))) == query


@pytest.mark.medium
@given(operators)
def test_operators_get_the_parentheses_that_they_need(expression: Node) -> None:
    assert value(to_aql(expression)) == expression


@pytest.mark.medium
@given(operators, operators)
def test_in_within_a_change_is_not_taken_for_the_one_before_its_collection(key: Any, document: Any) -> None:
    change = Update(key=key, document=document, collection=Name(name="users"))

    assert operations(to_aql(change)) == (change,)


@pytest.mark.parametrize(
    "text",
    [
        "a + b * -c",
        "(a + b) * c",
        "a - (b - c)",
        "a && (b || c) && !d",
        "a ALL IN b || c AT LEAST (2) == d",
        "a ? b : c ?: d",
        "(a ? b : c) ? d : e",
        "a[*].b[*].c[**].d",
        "(a[*]).b",
        "a[* FILTER CURRENT > 1 LIMIT 1, 2 RETURN CURRENT.x]",
        "a[? 2..3 FILTER CURRENT == 1]",
        "a[? AT LEAST (2)]",
        '{a, b: 1, "c d": 2, @e: 3, [f + g]: 4, ...h}',
        "a.`filter`.`x y`.@b[0]",
        "FIRST(FOR x IN a RETURN x)",
        "UNION((RETURN 1), (RETURN 2))",
        "1..n + 1",
        '"\\"\\n"',
        "1e999",
    ],
)
def test_there_are_no_more_parentheses_than_needed(text: str) -> None:
    assert to_aql(value(text)) == text


@pytest.mark.parametrize(
    "text",
    [
        "LET {a, b: [c, , {d}], `e f`: g} = x RETURN a",
        "FOR [a, b] IN x FILTER a RETURN b",
        "LET {} = x RETURN 1",
        'FOR v, e IN 1..3 ANY a GRAPH "g" PRUNE far = e.x OPTIONS {order: "bfs"} RETURN v',
        "FOR v IN 2 OUTBOUND a b, INBOUND @@c RETURN v",
        "FOR p IN 1..2 ANY K_PATHS a TO b c LIMIT 1 RETURN p",
        "FOR x IN a COLLECT b = x.b AGGREGATE n = COUNT() INTO g = x.c SORT n DESC, b RETURN {b, n, g}",
        "WITH a, @@b UPDATE (x IN y) WITH {c: x IN y} IN a RETURN NEW",
        "UPSERT FILTER CURRENT.a == 1 INSERT {a: 1} REPLACE {a: 2} IN b OPTIONS {exclusive: true}",
    ],
)
def test_a_query_is_printed_as_people_write_it(text: str) -> None:
    assert to_aql(parse(text)) == text


def test_a_hidden_variable_is_shown_as_it_is_called() -> None:
    assert to_aql(Name(name="#1")) == "#1"


@pytest.mark.parametrize("link", [" + a", ".a", "[*]", " ? a : a"])
def test_the_deepest_tree_can_be_printed(link: str) -> None:
    text = "RETURN a" + link * (DEPTH_MAX - 10)

    assert to_aql(parse(text)) == text
