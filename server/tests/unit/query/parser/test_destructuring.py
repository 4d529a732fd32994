from __future__ import annotations

import pytest

from server.tests.unit.query.parser.helpers import operations, parse_error
from themis_server.query.errors import Number
from themis_server.query.tree import Attribute, Expression, For, Index, Let, Literal, Name

X = Name(name="x")


def member(of: str, position: int) -> Expression:
    return Index(of=Name(name=of), key=Literal(value=position))


def attribute(of: str, name: str) -> Expression:
    return Attribute(of=Name(name=of), name=name)


def test_a_pattern_of_an_array_names_elements_by_their_position() -> None:
    assert operations("LET [a, , b,] = x RETURN 1")[:-1] == (
        Let(variable="#1", value=X),
        Let(variable="a", value=member("#1", 0)),
        Let(variable="b", value=member("#1", 2)),
    )


def test_a_pattern_of_an_object_names_attributes_and_may_rename_them() -> None:
    assert operations("LET {a, b: c, 'd e': f} = x RETURN 1")[:-1] == (
        Let(variable="#1", value=X),
        Let(variable="a", value=attribute("#1", "a")),
        Let(variable="c", value=attribute("#1", "b")),
        Let(variable="f", value=attribute("#1", "d e")),
    )


def test_patterns_nest_and_stand_in_loops() -> None:
    assert operations("FOR {a: [b, {c}], d} IN x RETURN 1")[:-1] == (
        For(variable="#1", source=X),
        Let(variable="#2", value=attribute("#1", "a")),
        Let(variable="b", value=member("#2", 0)),
        Let(variable="#3", value=member("#2", 1)),
        Let(variable="c", value=attribute("#3", "c")),
        Let(variable="d", value=attribute("#1", "d")),
    )


def test_every_pattern_of_a_query_has_a_hidden_variable_of_its_own() -> None:
    names = [
        one.variable for one in operations("LET [a] = x, [b] = x FOR [c] IN x RETURN 1") if isinstance(one, Let | For)
    ]

    assert names == ["#1", "a", "#2", "b", "#3", "c"]


@pytest.mark.parametrize(
    "text", ["LET `#1` = 1 RETURN 1", "LET a = 1 RETURN `#1`", "RETURN {`#1`}", "LET `` = 1 RETURN 1"]
)
def test_a_query_cannot_name_a_hidden_variable(text: str) -> None:
    assert parse_error(text).number == Number.VARIABLE_NAME_INVALID


@pytest.mark.parametrize("pattern", ["[a b]", "{a b}", "{a: 1}", "{'a'}", "[1]", "{...a}", "[a", "{a"])
def test_a_pattern_holds_nothing_but_names(pattern: str) -> None:
    assert parse_error(f"LET {pattern} = x RETURN 1").number == Number.PARSE
