"""The attributes that the operand of the update operator `pull` names."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from themis_server.query.filters.conditions import named_paths
from themis_server.query.filters.parser import FilterError, compares_element, parse


def pulled_paths(array: Sequence[str], operand: Any) -> list[tuple[str | None, ...]]:
    """Return the paths within the elements of an array that a condition on them, or a list of them, names."""
    elements = operand.get("$each") if isinstance(operand, dict) else operand
    if isinstance(elements, list):
        return [(*array, None, name) for one in elements if isinstance(one, dict) for name in one]
    if not isinstance(operand, dict) or compares_element(operand):
        return []
    try:
        return [(*array, None, *path) for path in named_paths(parse(operand))]
    except FilterError:  # the update itself reports it
        return []
