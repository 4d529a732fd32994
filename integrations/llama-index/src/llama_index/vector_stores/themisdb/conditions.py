"""Metadata filters as conditions in AQL. Names and values are parameters of the query, never parts of its text."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from llama_index.core.vector_stores.types import FilterCondition, FilterOperator, MetadataFilter, MetadataFilters
from llama_index.vector_stores.themisdb.arguments import listed

__all__ = ["Conditions"]

_HAS: Final = "(IS_STRING({found}) ? IS_STRING({part}) && CONTAINS({found}, {part}) : {part} IN {found})"
"""Python's `in`, which LlamaIndex goes by: a member of a list, or a part of a text."""
_HAS_CURRENT: Final = _HAS.replace("{part}", "CURRENT")
_RANGES: Final = {FilterOperator.GT: ">", FilterOperator.GTE: ">=", FilterOperator.LT: "<", FilterOperator.LTE: "<="}
_TESTS: Final = {
    FilterOperator.EQ: "{found} == {value}",
    FilterOperator.NE: "{found} != {value}",
    # AQL orders values of different types, too: what is missing would be less than any number, and any text greater.
    **{
        operator: f"(TYPENAME({{found}}) == TYPENAME({{value}}) && {{found}} {sign} {{value}})"
        for operator, sign in _RANGES.items()
    },
    FilterOperator.IN: "{found} IN {value}",
    FilterOperator.NIN: "{found} NOT IN {value}",
    FilterOperator.ANY: f"{{value}}[? ANY FILTER {_HAS_CURRENT}]",
    FilterOperator.ALL: f"({{found}} != null && {{value}}[? ALL FILTER {_HAS_CURRENT}])",
    FilterOperator.CONTAINS: _HAS.replace("{part}", "{value}"),
    FilterOperator.TEXT_MATCH: "(IS_STRING({found}) && CONTAINS({found}, {value}))",
    FilterOperator.TEXT_MATCH_INSENSITIVE: "(IS_STRING({found}) && CONTAINS(LOWER({found}), LOWER({value})))",
    FilterOperator.IS_EMPTY: '{found} IN [null, "", []]',
}
_OF_LISTS: Final = (FilterOperator.IN, FilterOperator.NIN, FilterOperator.ANY, FilterOperator.ALL)
_OF_TEXTS: Final = (FilterOperator.TEXT_MATCH, FilterOperator.TEXT_MATCH_INSENSITIVE)


class Conditions:
    """What nodes must meet, one condition after the other.

    Args:
        within: The attribute of the entity that filters are about.

    Attributes:
        params: The parameters that the conditions have.
    """

    def __init__(self, within: str = "metadata") -> None:
        self.params: dict[str, Any] = {}
        self._within = within
        self._tests: list[str] = []

    def __str__(self) -> str:
        """The conditions as a `FILTER`; empty if there are none."""
        return f"FILTER {' && '.join(self._tests)}" if self._tests else ""

    def __bool__(self) -> bool:
        """Whether there is a condition."""
        return bool(self._tests)

    def among(self, expression: str, values: Iterable[str] | None) -> None:
        """An expression about the entity `d` is one of these; None sets no condition."""
        if values is not None:
            self._tests.append(f"({expression}) IN {self._param(listed(values))}")

    def have(self, attribute: str) -> None:
        """The entity has an attribute."""
        self._tests.append(f"d.{attribute} != null")

    def meet(self, filters: MetadataFilters | None) -> None:
        """The metadata is as filters of LlamaIndex say."""
        if filters is not None and (test := self._all(filters)):
            self._tests.append(test)

    def have_any(self, wanted: dict[str, Any]) -> None:
        """One of these names at least has its value."""
        tests = [f"d.{self._within}[{self._param(name)}] == {self._param(value)}" for name, value in wanted.items()]
        if tests:
            self._tests.append(f"({' || '.join(tests)})")

    def _all(self, filters: MetadataFilters) -> str:
        """The condition of a group of filters; a group without any sets none, and gives the empty text."""
        parts = [self._all(one) if isinstance(one, MetadataFilters) else self._one(one) for one in filters.filters]
        tests = [part for part in parts if part]
        if not tests:
            return ""
        condition = FilterCondition(filters.condition or FilterCondition.AND)
        if condition is FilterCondition.NOT:
            return f"!({' || '.join(tests)})"
        return f"({(' || ' if condition is FilterCondition.OR else ' && ').join(tests)})"

    def _one(self, one: MetadataFilter) -> str:
        test = _TESTS.get(one.operator)
        if test is None:
            raise ValueError(f"ThemisDB has no filter {one.operator.value!r}")
        value = "" if "{value}" not in test else self._param(_operand(one))
        return test.format(found=f"d.{self._within}[{self._param(one.key)}]", value=value)

    def _param(self, value: Any) -> str:
        name = f"p{len(self.params)}"
        self.params[name] = value
        return f"@{name}"


def _operand(one: MetadataFilter) -> Any:
    operator, value = FilterOperator(one.operator), one.value
    if operator in _OF_TEXTS and not isinstance(value, str):
        raise ValueError(f"the filter {operator.value!r} on {one.key!r} needs a text, not {value!r}")
    if value is None and operator not in (FilterOperator.EQ, FilterOperator.NE):
        raise ValueError(f"the filter {operator.value!r} on {one.key!r} needs a value")
    return [value] if operator in _OF_LISTS and not isinstance(value, list) else value
