"""Translates LlamaIndex metadata filters to AQL conditions. Names and values are always bind parameters."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from llama_index.core.vector_stores.types import FilterCondition, FilterOperator, MetadataFilter, MetadataFilters
from llama_index.vector_stores.themisdb.arguments import as_list

__all__ = ["FilterBuilder", "operand_of"]

_HAS: Final = "(IS_STRING({found}) ? IS_STRING({part}) && CONTAINS({found}, {part}) : {part} IN {found})"
"""Python's `in`, as LlamaIndex defines it: list membership or substring."""
_HAS_CURRENT: Final = _HAS.replace("{part}", "CURRENT")
_RANGES: Final = {FilterOperator.GT: ">", FilterOperator.GTE: ">=", FilterOperator.LT: "<", FilterOperator.LTE: "<="}
_TESTS: Final = {
    FilterOperator.EQ: "{found} == {value}",
    FilterOperator.NE: "{found} != {value}",
    # AQL also orders values across types: a missing value would be less than any number, and any string greater.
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
_LIST_OPERATORS: Final = (FilterOperator.IN, FilterOperator.NIN, FilterOperator.ANY, FilterOperator.ALL)
_STRING_OPERATORS: Final = (FilterOperator.TEXT_MATCH, FilterOperator.TEXT_MATCH_INSENSITIVE)


class FilterBuilder:
    """Builds a conjunction of AQL conditions on the entity `d`.

    Args:
        within: The entity attribute that filters apply to.

    Attributes:
        params: The bind parameters of the conditions.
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

    def require_in(self, expression: str, values: Iterable[str] | None) -> None:
        """Require an expression to be one of the values; None adds no condition."""
        if values is not None:
            self._tests.append(f"({expression}) IN {self._param(as_list(values))}")

    def require_present(self, attribute: str) -> None:
        """Require an attribute to be present."""
        self._tests.append(f"d.{attribute} != null")

    def require_filters(self, filters: MetadataFilters | None) -> None:
        """Require the metadata to match LlamaIndex filters."""
        if filters is not None and (test := self._translate_group(filters)):
            self._tests.append(test)

    def require_any(self, wanted: dict[str, Any]) -> None:
        """Require at least one of the attributes to have its given value."""
        tests = [f"d.{self._within}[{self._param(name)}] == {self._param(value)}" for name, value in wanted.items()]
        if tests:
            self._tests.append(f"({' || '.join(tests)})")

    def _translate_group(self, filters: MetadataFilters) -> str:
        """Translate a group of filters; an empty group gives an empty string."""
        parts = [
            self._translate_group(item) if isinstance(item, MetadataFilters) else self._translate_filter(item)
            for item in filters.filters
        ]
        tests = [part for part in parts if part]
        if not tests:
            return ""
        condition = FilterCondition(filters.condition or FilterCondition.AND)
        if condition is FilterCondition.NOT:
            return f"!({' || '.join(tests)})"
        return f"({(' || ' if condition is FilterCondition.OR else ' && ').join(tests)})"

    def _translate_filter(self, item: MetadataFilter) -> str:
        test = _TESTS.get(item.operator)
        if test is None:
            raise ValueError(f"ThemisDB has no filter {item.operator.value!r}")
        value = "" if "{value}" not in test else self._param(operand_of(item))
        return test.format(found=f"d.{self._within}[{self._param(item.key)}]", value=value)

    def _param(self, value: Any) -> str:
        name = f"p{len(self.params)}"
        self.params[name] = value
        return f"@{name}"


def operand_of(item: MetadataFilter) -> Any:
    """Return the value of a filter in the form that its operator takes. Raises ValueError."""
    operator, value = FilterOperator(item.operator), item.value
    if operator in _STRING_OPERATORS and not isinstance(value, str):
        raise ValueError(f"the filter {operator.value!r} on {item.key!r} needs a string, not {value!r}")
    if value is None and operator not in (FilterOperator.EQ, FilterOperator.NE):
        raise ValueError(f"the filter {operator.value!r} on {item.key!r} needs a value")
    return [value] if operator in _LIST_OPERATORS and not isinstance(value, list) else value
