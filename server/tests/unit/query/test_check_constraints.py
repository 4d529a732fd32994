"""CHECK constraints follow AQL semantics and cannot use expensive constructs."""

from __future__ import annotations

from typing import Any

import pytest

from themis_server.query.check_constraints import InvalidCheck, compile_check, referenced_attributes


@pytest.mark.parametrize(
    ("text", "document", "holds"),
    [
        ("NEW.price > 0", {"price": 1}, True),
        ("NEW.price > 0", {"price": 0}, False),
        ("NEW.price > 0", {}, False),
        ("NEW.sale == null || NEW.sale < NEW.price", {"price": 2}, True),
        ("LENGTH(NEW.tags) <= 2 && NEW.tags[0] != 'x'", {"tags": ["a", "b"]}, True),
        ("NEW.state IN ['open', 'done']", {"state": "lost"}, False),
        ("NEW.from.day < NEW.to.day", {"from": {"day": 1}, "to": {"day": 2}}, True),
        ("NEW.a / 0", {"a": 1}, False),
    ],
)
def test_a_check_is_a_condition_in_aql(text: str, document: dict[str, Any], holds: bool) -> None:
    check = compile_check(text)
    assert check(document) is holds
    assert check(document) is holds


@pytest.mark.parametrize(
    "text",
    [
        "",
        "NEW.",
        "OLD.a == 1",
        "1) RETURN (2",
        "LENGTH(users) > 1",
        "LENGTH(FOR u IN users RETURN u) > 1",
        "SLEEP(10)",
        "LENGTH(1..1000000000) > 0",
        "NEW.a =~ '(a+)+$'",
        "NEW.tags[* FILTER CURRENT > 1]",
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
