"""CHECK constraints follow AQL semantics and cannot use expensive constructs."""

from __future__ import annotations

from typing import Any

import pytest

from themis_server.query.check_constraints import (
    InvalidCheck,
    check_cost,
    compile_check,
    is_transition,
    referenced_attributes,
)
from themis_server.schema.cost import SchemaCost


@pytest.mark.parametrize(
    ("text", "document", "holds"),
    [
        ("NEW.price > 0", {"price": 1}, True),
        ("NEW.price > 0", {"price": 0}, False),
        ("NEW.price > 0", {}, False),
        ("NEW.fee >= 0", {"fee": "-5"}, False),
        ("NOT (0 > NEW.fee)", {"fee": "free"}, False),
        ("NEW.low < NEW.high", {"low": 9, "high": "1"}, False),
        ("NEW.fees ALL >= 0", {"fees": [1, "-5"]}, False),
        ("NEW.fee == 'free' || NEW.fee >= 0", {"fee": "free"}, True),
        ("NEW.at < DATE_TIMESTAMP('2030-01-01')", {"at": "2024-01-01"}, True),
        ("NEW.sale == null || NEW.sale < NEW.price", {"price": 2}, True),
        ("LENGTH(NEW.tags) <= 2 && NEW.tags[0] != 'x'", {"tags": ["a", "b"]}, True),
        ("NEW.state IN ['open', 'done']", {"state": "lost"}, False),
        ("NEW.from.day < NEW.to.day", {"from": {"day": 1}, "to": {"day": 2}}, True),
        ("NEW.a / 0", {"a": 1}, False),
        (
            "NEW.t == SUM(NEW.a[* RETURN CURRENT.p * CURRENT.n])",
            {"t": 0.5, "a": [{"p": 0.1, "n": 3}, {"p": 0.2, "n": 1}]},
            True,
        ),
        ("LENGTH(NEW.a[* FILTER CURRENT > NEW.b]) == 1", {"a": [1, 2, 3], "b": 1}, False),
        ("NEW.a[*].n ALL > 0", {"a": [{"n": 1}, {"n": 0}]}, False),
        ("NEW.a[? AT LEAST (2) FILTER CURRENT.n > 0]", {"a": [{"n": 1}, {"n": 0}, {"n": 2}]}, True),
    ],
)
def test_a_check_is_a_condition_in_aql(text: str, document: dict[str, Any], holds: bool) -> None:
    check = compile_check(text)
    assert check(document, None) is holds
    assert check(document, None) is holds


@pytest.mark.parametrize(
    ("old", "holds"), [(None, True), ({}, False), ({"n": 1}, True), ({"n": 3}, False), ({"n": 2}, True)]
)
def test_old_is_null_only_in_an_insert(old: dict[str, Any] | None, holds: bool) -> None:
    assert compile_check("OLD == null || (HAS(OLD, 'n') && OLD.n <= NEW.n)")({"n": 2}, old) is holds


def test_an_attribute_or_a_string_called_old_makes_no_transition() -> None:
    assert not is_transition("NEW.OLD != 'OLD'")
    assert is_transition("NEW.lines[? ALL FILTER CURRENT IN OLD.lines]")


def test_a_check_leaves_nothing_behind_that_makes_a_later_one_fail() -> None:
    check, document = compile_check("LENGTH(NEW.a[* RETURN [CURRENT, NEW.b]]) > 0"), {"a": [1] * 2000, "b": "x" * 500}
    assert all(check(document, None) for _ in range(300))


@pytest.mark.parametrize(
    ("text", "elements"),
    [
        ("SUM(NEW.a[* RETURN CURRENT * 2]) > 0", 100_000),
        ("NEW.a ALL IN OLD.a", 1000),
        ("NEW.a[? ALL FILTER CURRENT IN NEW.a]", 1000),
        ("NEW.a[* RETURN NEW.a[* RETURN NEW.a]]", 0),
        ("[1, 2][* RETURN [1, 2][* RETURN [1, 2]]]", 0),
        ("TO_STRING(NEW.a" + "[* RETURN [CURRENT, CURRENT]]" * 25 + ")", 0),
    ],
)
def test_a_loop_that_may_take_long_is_kept_off_the_event_loop(text: str, elements: int) -> None:
    cost = SchemaCost(0, check_cost(text))
    assert cost.of_document(b'{"a":[%b]}' % (b"1," * elements)) > 100_000
    assert not elements or cost.of_document(b'{"a":[%b]}' % (b"1," * 40)) < 100_000


@pytest.mark.parametrize(
    "text",
    [
        "",
        "NEW.",
        "CURRENT == 1",
        "1) RETURN (2",
        "LENGTH(users) > 1",
        "LENGTH(FOR u IN users RETURN u) > 1",
        "SLEEP(10)",
        "LENGTH(1..1000000000) > 0",
        "NEW.a =~ '(a+)+$'",
        "NEW.tags[* FILTER CURRENT =~ 'a']",
        "NEW.tags ANY LIKE 'a%'",
        "@a == 1",
        "NOTHING(1)",
        "NEW.a == '" + "x" * 1000 + "'",
    ],
)
def test_what_is_more_than_a_condition_on_one_document_is_rejected(text: str) -> None:
    with pytest.raises(InvalidCheck):
        compile_check(text)


def test_referenced_attributes_are_in_order_of_appearance() -> None:
    assert referenced_attributes("1 < NEW.b && NEW.a.c") == ["b", "a"]
