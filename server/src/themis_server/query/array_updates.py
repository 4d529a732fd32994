"""`pull` by a condition and `push` with modifiers. The functions and their results raise `FilterError`."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from msgspec import Raw

from themis_server.query.filters.conditions import Comparison, member_at, position_of
from themis_server.query.filters.elements import by_elements
from themis_server.query.filters.matcher import Matcher
from themis_server.query.filters.parser import FilterError, compares_element, parse, parse_path
from themis_server.query.values.order import sort_key
from themis_server.schema.sql_types import TypedPath, Types
from themis_server.storage import exact_json

ArrayEdit = Callable[[list[Raw]], list[Raw]]
"""Returns the new elements of an array, given the stored ones."""


def conditional_pull(where: dict[str, Any], types: Mapping[TypedPath, str]) -> ArrayEdit:
    """Remove the elements that meet a condition, which has MongoDB's meaning. `types` are those within an element."""
    if is_comparison := compares_element(where):
        wrapped: Types = {("element", *path): one for path, one in types.items()}
        matcher = Matcher(by_elements(parse({"element": where})), types=wrapped)
    else:
        matcher = Matcher([Comparison([], "$type", "object"), *by_elements(parse(where))], types=dict(types.items()))

    def edit(elements: list[Raw]) -> list[Raw]:
        values = map(exact_json.decode, elements)
        matched = matcher.match_each({"element": value} if is_comparison else value for value in values)
        return [element for element, is_match in zip(elements, matched, strict=True) if not is_match]

    return edit


def modified_push(added: list[Raw], modifiers: Mapping[str, Any]) -> ArrayEdit:
    """Insert elements at `$position`, then apply `$sort`, and then `$slice`."""
    for name, value in modifiers.items():
        if name not in ("$position", "$sort", "$slice"):
            raise FilterError(f"unknown modifier {name[:100]!r}: use $each with $position, $sort or $slice")
        if name != "$sort" and type(value) is not int:
            raise FilterError(f"{name} needs an integer, not {value!r:.100}")
    order = _sort_order(modifiers["$sort"]) if "$sort" in modifiers else []

    def edit(elements: list[Raw]) -> list[Raw]:
        position = modifiers.get("$position", len(elements))
        result = [*elements[:position], *added, *elements[position:]]
        for names, direction in reversed(order):
            result.sort(key=partial(_sort_key_at, names), reverse=direction < 0)
        count = modifiers.get("$slice", len(result))
        return result[count:] if count < 0 else result[:count]

    return edit


def _sort_order(sort: Any) -> list[tuple[list[str], int]]:
    order = [(parse_path(path), value) for path, value in sort.items()] if isinstance(sort, dict) else [([], sort)]
    if not order or any([type(direction) is not int or abs(direction) != 1 for _, direction in order]):
        raise FilterError(f'$sort needs 1, -1 or an object such as {{"score": -1}}, not {sort!r:.100}')
    if any([position_of(name) is not None for names, _ in order for name in names]):
        raise FilterError(f"$sort cannot order by an array position, as in {sort!r:.100}: name an attribute")
    return order


def _sort_key_at(names: Sequence[str], element: Raw) -> Any:
    return sort_key(member_at(exact_json.decode(element), names))
