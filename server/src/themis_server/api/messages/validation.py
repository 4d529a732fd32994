"""Rewrites msgspec's validation errors in API terms: the member and the rule it violates."""

from __future__ import annotations

import ast
import re
from typing import Final

from themis_server._generated.patterns import rule_of

_TYPES: Final = {
    "str": "a string",
    "int": "an integer",
    "float": "a number",
    "bool": "true or false",
    "array": "an array",
    "object": "an object",
    "datetime": "a date and time",
}
_BOUNDS: Final = {">=": "at least", "<=": "at most", ">": "greater than", "<": "less than"}
_WRONG_TYPE: Final = re.compile(r"Expected `([^`]+)`, got `([^`]+)`")
_PATTERN: Final = re.compile(r"Expected `str` matching regex (.+)")
_BOUND: Final = re.compile(r"Expected `(\w+)` (of length )?([<>]=?) (\S+)")
_MEMBER: Final = re.compile(r"Object (missing required|contains unknown) field `(.*)`", re.DOTALL)
_CHOICE: Final = re.compile(r"Invalid enum value (.+)", re.DOTALL)
_SHOWN_CHARS: Final = 80


def explain_validation_error(message: str, path: str) -> str:
    """Return a validation message of msgspec as a sentence; `path` leads to the member, as `.items[3].if_match`."""
    member = path.removeprefix(".") or "the body"
    if found := _WRONG_TYPE.fullmatch(message):
        wanted = " or ".join([_TYPES.get(kind, kind) for kind in found[1].split(" | ")])
        return f"{member} must be {wanted}, not {_TYPES.get(found[2], found[2])}"
    if found := _PATTERN.fullmatch(message):
        return f"{member} must be {rule_of(ast.literal_eval(found[1]))}"
    if found := _BOUND.fullmatch(message):
        kind, of_length, operator, limit = found.groups()
        if not of_length:
            return f"{member} must be {_BOUNDS[operator]} {limit}"
        unit = "character" if kind == "str" else "member"
        return f"{member} must have {_BOUNDS[operator]} {limit} {unit}{'' if limit == '1' else 's'}"
    if found := _MEMBER.fullmatch(message):
        problem = "lacks the required member" if found[1] == "missing required" else "has the unknown member"
        return f"{member} {problem} {found[2][:_SHOWN_CHARS]!r}"
    if found := _CHOICE.fullmatch(message):
        return f"{member} cannot be {found[1][:_SHOWN_CHARS]}: it is not one of the allowed values"
    return f"{member}: {message}"
