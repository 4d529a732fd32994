"""The `filter` of a find, a vector search or a change feed. Every function raises invalid_body for malformed input."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeVar

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.errors import QueryError
from themis_server.query.filters import parser
from themis_server.query.filters.aql import BindParameters, filter_clauses
from themis_server.query.filters.conditions import Condition, leaves
from themis_server.query.filters.elements import ArrayMatching, by_elements
from themis_server.query.filters.matcher import Matcher
from themis_server.query.filters.parser import COMPARISONS_MAX, DEPTH_MAX
from themis_server.query.filters.system_attributes import normalize_system_attributes
from themis_server.query.store import Collection

__all__ = [
    "COMPARISONS_MAX",
    "DEPTH_MAX",
    "as_aql",
    "as_predicate",
    "parse",
    "parse_path",
    "parse_restrictive",
    "with_matching",
]

_InputT = TypeVar("_InputT")
_ParsedT = TypeVar("_ParsedT")


def parse(where: Mapping[str, Any]) -> list[Condition]:
    """Return the conditions that must all hold."""
    return _parsed(normalize_system_attributes, _parsed(parser.parse, where, "/filter"), "/filter")


def parse_restrictive(where: Mapping[str, Any]) -> list[Condition]:
    """Like `parse`, for a write: also refuse a filter whose conditions seem to have been lost on the way."""
    return _parsed(normalize_system_attributes, _parsed(parser.parse_restrictive, where, "/filter"), "/filter")


def parse_path(text: str, pointer: str) -> list[str]:
    """Split a dotted path of a sort or a projection."""
    names = _parsed(parser.parse_path, text, pointer)
    if text == "$natural" or "$" in names[1:]:
        detail = f"{text[:100]!r} is not supported: name an attribute, without $natural or the positional operator"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
    return names


def _parsed(read: Callable[[_InputT], _ParsedT], given: _InputT, pointer: str) -> _ParsedT:
    try:
        return read(given)
    except parser.FilterError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(error), pointer=pointer) from None


def with_matching(conditions: Sequence[Condition], matching: ArrayMatching) -> Sequence[Condition]:
    """Return the conditions that select the documents under a choice of `array_matching`."""
    return by_elements(conditions) if matching == "elements" else conditions


def as_aql(conditions: Sequence[Condition]) -> tuple[str, dict[str, Any]]:
    """Return conditions on the document `d` as FILTER operations, and their bind parameters."""
    params = BindParameters({})
    return filter_clauses(conditions, params), params.values


def as_predicate(conditions: Sequence[Condition], collection: Collection | None = None) -> Callable[[Any], bool]:
    """Return a test that agrees with `as_aql` on a document with its `_key`. It cannot compare `_id` and `_rev`."""
    for leaf in leaves(conditions):
        if leaf.names and leaf.names[0] in ("_id", "_rev"):
            detail = f"{leaf.names[0]} cannot be compared here: use _key, or an attribute of the document"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/filter")
    matcher = Matcher(conditions, collection)

    def matches(document: Any) -> bool:
        try:
            return matcher.matches(document)
        except QueryError as error:
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, str(error), parameter="filter") from None

    return matches
