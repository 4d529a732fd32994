"""Reads the operands for `_key`, `_id` and `_rev` as a write reads them.

A value that no document can have would match nothing, and its negation would select every document.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from themis_server.query.filters.conditions import RANGES, Comparison, Condition, Junction
from themis_server.query.filters.parser import FilterError
from themis_server.query.values.canonical import key_as_text


def normalize_system_attributes(conditions: Sequence[Condition]) -> list[Condition]:
    """Return conditions on a document, with a bare `_id` as its key. Raises `FilterError`."""
    return list(map(_normalize, conditions))


def _normalize(condition: Condition) -> Condition:
    match condition:
        case Junction(sign, operands):
            return Junction(sign, normalize_system_attributes(operands))
        case Comparison(["_key" | "_id" | "_rev" as name, member, *_]):
            raise FilterError(f"{name} is a string, so it has no member {member[:100]!r}: compare {name} itself")
        case Comparison(["_key" | "_id" | "_rev" as name], sign) if not sign.startswith("$"):
            return _comparison(name, condition)
    return condition


def _comparison(name: str, comparison: Comparison) -> Comparison:
    sign, values = comparison.operator, comparison.values
    for value in values:
        if value is not None and key_as_text(value) is None:
            raise FilterError(f"no {name} can be {repr(value)[:100]}: give a string or an integer, or several in $in")
    if name == "_rev":
        texts = list(map(key_as_text, values))
        return comparison._replace(value=texts if sign.endswith("IN") else texts[0])
    if comparison.required_type == "number":
        raise FilterError(
            f"keys are ordered as strings, so the number {comparison.value} cannot bound {name}: "
            "use $in, a string, or a numeric attribute"
        )
    # An equality on `_key` accepts IDs and URNs too.
    return comparison if sign in RANGES and _is_id(comparison.value) else comparison._replace(names=["_key"])


def _is_id(value: Any) -> bool:
    return isinstance(value, str) and "/" in value
