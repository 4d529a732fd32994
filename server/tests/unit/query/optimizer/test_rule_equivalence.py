"""No optimizer rule changes a result: random queries agree with all rules, with none, and without each."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.helpers import people, run_query
from themis_server.query.errors import QueryError
from themis_server.query.optimizer import RULES

pytestmark = pytest.mark.medium

_VALUES = st.sampled_from(["null", "1", "2", "'Bonn'", "'Köln'", "30", "true", "'alice'", "[1]", "['Bonn', 'Ulm']"])
_FIELDS = st.sampled_from(["_key", "age", "city", "rank", "name", "likes", "nothing", "_id"])
_COMPARISONS = st.sampled_from(["==", "!=", "<", ">=", "IN", "NOT IN", "LIKE"])


class _Writer:
    """Writes a random query, and knows which variables there are."""

    def __init__(self, draw: st.DrawFn) -> None:
        self._draw = draw
        self._count = 0

    def name(self) -> str:
        self._count += 1
        return f"v{self._count}"

    def operand(self, names: list[str]) -> str:
        kind = self._draw(st.integers(0, 5 if names else 0))
        if kind == 0:
            return self._draw(_VALUES)
        variable = self._draw(st.sampled_from(names))
        if kind == 1:
            return variable
        return f"{variable}.{self._draw(_FIELDS)}"

    def condition(self, names: list[str]) -> str:
        one = f"{self.operand(names)} {self._draw(_COMPARISONS)} {self.operand(names)}"
        joint = self._draw(st.sampled_from(["", "", " && ", " || "]))
        return f"({one}{joint}{self.condition(names)})" if joint else one

    def block(self, outer: list[str], depth: int) -> str:
        names, own = list(outer), list[str]()
        text = []
        for _ in range(self._draw(st.integers(1, 5))):
            kind = self._draw(
                st.sampled_from(["for", "for", "filter", "filter", "let", "sort", "limit", "collect", "sub"])
            )
            if kind == "for":
                name, source = (
                    self.name(),
                    self._draw(st.sampled_from(["people", "cities", "1..3", "['Bonn', 2, null]"])),
                )
                text.append(f"FOR {name} IN {source}")
                names.append(name)
                own.append(name)
            elif kind == "filter":
                text.append(f"FILTER {self.condition(names)}")
            elif kind == "let" or (kind == "sub" and depth):
                name = self.name()
                text.append(f"LET {name} = {self.operand(names)}")
                names.append(name)
                own.append(name)
            elif kind == "sub":
                name = self.name()
                text.append(f"LET {name} = ({self.block(names, depth + 1)})")
                names.append(name)
                own.append(name)
            elif kind == "sort":
                # Every variable is a key, so that the order of equal rows is not left to chance before a LIMIT.
                keys = [self.operand(names), *own]
                text.append(f"SORT {', '.join(keys)}{self._draw(st.sampled_from(['', ' DESC']))}")
                if self._draw(st.booleans()):
                    text.append(f"LIMIT {self._draw(st.integers(0, 2))}, {self._draw(st.integers(0, 4))}")
            elif kind == "collect" and own and text[0].startswith("FOR"):
                name, count = self.name(), self.name()
                text.append(f"COLLECT {name} = {self.operand(names)} WITH COUNT INTO {count}")
                names, own = [*outer, name, count], [name, count]
        rows = f"[{', '.join([self.operand(names), *own])}]"
        return f"{' '.join(text)} RETURN {rows}"


@st.composite
def queries(draw: st.DrawFn) -> str:
    return _Writer(draw).block([], 0)


def outcome(text: str, *rules: str, places: int = 1, has_columns: bool = False, has_indexes: bool = False) -> Any:
    """The rows in an order of their own, or the number of the error."""
    try:
        store = people(places, has_columns=has_columns, has_indexes=has_indexes)
        return sorted(msgspec.json.encode(row) for row in run_query(text, store, rules=rules).rows)
    except QueryError as error:
        return error.number


@settings(max_examples=400, deadline=None)
@given(queries())
def test_rules_change_no_result(text: str) -> None:
    plain = outcome(text, "-all")
    assert outcome(text) == plain
    assert outcome(text, places=3) == plain
    assert outcome(text, has_columns=True) == plain
    assert outcome(text, places=3, has_indexes=True) == plain


@pytest.mark.slow
@pytest.mark.parametrize("rule", [rule.name for rule in RULES])
@settings(max_examples=60, deadline=None)
@given(text=queries())
def test_each_rule_alone_changes_no_result(rule: str, text: str) -> None:
    assert outcome(text, "-all", f"+{rule}", has_indexes=True) == outcome(text, "-all")
