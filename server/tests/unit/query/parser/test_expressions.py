from __future__ import annotations

import pytest

from server.tests.unit.query.parser.helpers import parse_error, value
from themis_server.query.errors import Number
from themis_server.query.parser import parse
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Bind,
    BindCollection,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Name,
    Object,
    Quantified,
    Spread,
    Subquery,
    Ternary,
    Unary,
)

A, B, C = (Name(name=name) for name in "abc")
ONE, TWO = Literal(value=1), Literal(value=2)
MEMBER = Element()


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ("a || b && c", "a || (b && c)"),
        ("a && b == c", "a && (b == c)"),
        ("a == b IN c", "a == (b IN c)"),
        ("a LIKE b NOT IN c", "a LIKE (b NOT IN c)"),
        ("a IN b < c", "a IN (b < c)"),
        ("a < b..c", "a < (b..c)"),
        ("a..b + c", "a..(b + c)"),
        ("a + b * c", "a + (b * c)"),
        ("a * -b", "a * (-b)"),
        ("a - b - c", "(a - b) - c"),
        ("a / b * c", "(a / b) * c"),
        ("1..2..3", "(1..2)..3"),
        ("a == b != c", "(a == b) != c"),
        ("a * b + c == d || e", "(((a * b) + c) == d) || e"),
        ("NOT a IN b", "(NOT a) IN b"),
        ("NOT a LIKE b", "(NOT a) LIKE b"),
        ("-a.b[c]", "-(a.b[c])"),
        ("a || b ? c : d", "(a || b) ? c : d"),
        ("a ? b : c ? d : e", "a ? b : (c ? d : e)"),
        ("a ? b ? c : d : e", "a ? (b ? c : d) : e"),
        ("a ?: b ?: c", "a ?: (b ?: c)"),
        ("a ? : b", "a ?: b"),
        ("a AND b OR c", "(a && b) || c"),
        ("not a and b", "(!a) && b"),
        ("a && b ALL == c", "a && (b ALL == c)"),
        ("a == b ANY == c", "(a == b) ANY == c"),
        ("a + b ALL IN c + d && e", "((a + b) ALL IN (c + d)) && e"),
        ("a ALL == b == c", "(a ALL == b) == c"),
    ],
)
def test_operators_bind_as_the_manual_says(text: str, meant: str) -> None:
    assert value(text) == value(meant)


@pytest.mark.parametrize("operator", ["IN", "NOT IN", "LIKE", "NOT LIKE", "=~", "!~", "==", "!=", "<", "<=", ">", ">="])
def test_every_comparison_has_its_quantified_forms(operator: str) -> None:
    assert value(f"a {operator} b") == Binary(operator=operator, left=A, right=B)  # type: ignore[arg-type]
    for quantifier in ("ALL", "ANY", "NONE"):
        wanted = Quantified(quantifier=quantifier, count=None, operator=operator, left=A, right=B)  # type: ignore[arg-type]
        assert value(f"a {quantifier.lower()} {operator} b") == wanted
    wanted = Quantified(quantifier="AT LEAST", count=TWO, operator=operator, left=A, right=B)  # type: ignore[arg-type]
    assert value(f"a AT LEAST (2) {operator} b") == wanted


def test_like_is_a_function_too() -> None:
    assert value("NOT LIKE(a, b)") == Unary(operator="!", operand=Call(name="LIKE", arguments=(A, B)))
    assert value("a LIKE (b)") == Binary(operator="LIKE", left=A, right=B)


def test_the_short_choice_has_no_value_of_its_own() -> None:
    assert value("a ?: b") == Ternary(condition=A, then=None, otherwise=B)


def test_arrays_and_objects_may_end_in_one_comma_and_spread_others() -> None:
    assert value("[1, ...a, 2,]") == Array(items=(ONE, Spread(value=A), TWO))
    assert value("{...a, b,}") == Object(members=(Spread(value=A), Member(key=Literal(value="b"), value=B)))
    for text in ("[,]", "[1,,2]", "{,}", "{a,,b}", "[1 2]", "{a b}", "F(1,)", "F(...a)", "{a(1)}", '{"a"}', "{@a}"):
        assert parse_error(f"RETURN {text}").number == Number.PARSE


def test_keys_are_names_texts_parameters_or_computed() -> None:
    keys = [
        Literal(value="a"),
        Literal(value="a b"),
        Literal(value="x y"),
        Bind(name="k"),
        Binary(operator="+", left=A, right=B),
    ]

    found = value("{a: 1, `a b`: 1, 'x y': 1, @k: 1, [a + b]: 1}")

    assert found == Object(members=tuple(Member(key=key, value=ONE) for key in keys))


def test_attributes_are_reached_by_name_by_key_and_by_parameter() -> None:
    assert value("a.b") == Attribute(of=A, name="b")
    assert value("a['b'][1]") == Index(of=Index(of=A, key=Literal(value="b")), key=ONE)
    assert value("@a.@b.c") == Attribute(of=Index(of=Bind(name="a"), key=Bind(name="b"), is_path=True), name="c")
    assert value("@@a") == BindCollection(name="a")


def test_functions_are_called_in_any_case_and_may_have_a_namespace() -> None:
    assert value("length(a)") == Call(name="LENGTH", arguments=(A,))
    assert value("my::Own::fn()") == Call(name="MY::OWN::FN", arguments=())


def test_a_subquery_as_an_argument_needs_no_parentheses_of_its_own() -> None:
    subquery = value("(FOR x IN a RETURN x)")

    assert isinstance(subquery, Subquery)
    assert value("FIRST(FOR x IN a RETURN x)") == Call(name="FIRST", arguments=(subquery,))
    assert value("UNION(FOR x IN a RETURN x, (FOR x IN a RETURN x))") == Call(
        name="UNION", arguments=(subquery, subquery)
    )


def test_what_follows_an_expansion_is_about_its_elements() -> None:
    inner = Expansion(of=Attribute(of=MEMBER, name="b"), each=Attribute(of=MEMBER, name="c"))

    assert value("a[*]") == Expansion(of=A)
    assert value("a[*].b.c") == Expansion(of=A, each=Attribute(of=Attribute(of=MEMBER, name="b"), name="c"))
    assert value("a[*].b[*].c") == Expansion(of=A, each=inner)
    assert value("a[*][0]") == Expansion(of=A, each=Index(of=MEMBER, key=Literal(value=0)))
    assert value("(a[*])[0]") == Index(of=Expansion(of=A), key=Literal(value=0))


def test_several_stars_after_an_expansion_apply_to_the_whole_value() -> None:
    names = Expansion(of=A, each=Attribute(of=MEMBER, name="b"))

    assert value("a[*].b[**].c") == Expansion(of=names, levels=2, each=Attribute(of=MEMBER, name="c"))
    assert value("a[***]") == Expansion(of=A, levels=3)


def test_an_expansion_filters_limits_and_returns_in_this_order() -> None:
    where = Binary(operator=">", left=Current(), right=ONE)

    assert value("a[* FILTER CURRENT > 1 LIMIT 1, 2 RETURN CURRENT.b].c") == Expansion(
        of=A,
        where=where,
        offset=ONE,
        count=TWO,
        returns=Attribute(of=Current(), name="b"),
        each=Attribute(of=MEMBER, name="c"),
    )
    assert value("a[** LIMIT 2]") == Expansion(of=A, levels=2, count=TWO)
    for text in ("a[* LIMIT 1 FILTER b]", "a[* RETURN 1 LIMIT 1]", "a[* FILTER b FILTER c]", "a[* SORT b]"):
        assert parse_error(f"RETURN {text}").number == Number.PARSE


@pytest.mark.parametrize(
    ("text", "match"),
    [
        ("a[?]", Match(of=A)),
        ("a[? FILTER CURRENT]", Match(of=A, where=Current())),
        ("a[? ANY FILTER b]", Match(of=A, where=B)),
        ("a[? ALL FILTER b]", Match(of=A, quantifier="ALL", where=B)),
        ("a[? none FILTER b]", Match(of=A, quantifier="NONE", where=B)),
        ("a[? 2 FILTER b]", Match(of=A, quantifier="RANGE", low=TWO, high=TWO, where=B)),
        ("a[? 1..2 FILTER b]", Match(of=A, quantifier="RANGE", low=ONE, high=TWO, where=B)),
        ("a[? AT LEAST (2) FILTER b]", Match(of=A, quantifier="AT LEAST", low=TWO, where=B)),
        ("a[*].b[?].c", Attribute(of=Match(of=Expansion(of=A, each=Attribute(of=MEMBER, name="b"))), name="c")),
    ],
)
def test_a_question_mark_counts_elements_that_meet_a_condition(text: str, match: object) -> None:
    assert value(text) == match


def test_current_is_a_name_like_others_where_there_is_no_element() -> None:
    assert value("CURRENT") == Name(name="CURRENT")
    assert value("a[* RETURN [CURRENT, current, `CURRENT`]]") == Expansion(
        of=A, returns=Array(items=(Current(), Name(name="current"), Name(name="CURRENT")))
    )


def test_a_node_knows_where_it_begins() -> None:
    (returned,) = parse("RETURN  a.b + F(c)").operations

    assert (returned.at, returned.value.at, returned.value.right.at) == (0, 8, 14)  # type: ignore[union-attr]
