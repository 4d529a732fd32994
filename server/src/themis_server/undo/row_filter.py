"""The `where` of a revert: a condition on `doc`, in the language of index expressions."""

from __future__ import annotations

from typing import Final

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.errors import QueryError, text_position
from themis_server.query.indexing.evaluation import compile_tree
from themis_server.query.indexing.expressions import InvalidExpression, in_subset, parse_syntax
from themis_server.query.planner.time_casts import with_all_time_casts
from themis_server.query.tree import Attribute, Index, Literal, Name, Node
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import nodes
from themis_server.storage import exact_json, values

_DOCUMENT: Final = "doc"
_UNUSABLE: Final = ("_id", "_rev", "_from", "_to")
"""A reference has several spellings, and a revision does not come back."""


class RowFilter:
    """Raises invalid_body for a condition that is invalid, or that fails on a document."""

    def __init__(self, text: str) -> None:
        try:
            tree = parse_syntax(text)
            _check_names(tree)
            self._evaluate = compile_tree(with_all_time_casts(in_subset(tree, text, "a filter"))[0])
        except InvalidExpression as error:
            line, column = text_position(text, error.at)
            raise _invalid(f"where, line {line}, column {column}: {error}") from None

    def matches(self, uuid: bytes, stored: bytes | None) -> bool:
        """Whether a document exists and satisfies it."""
        if stored is None:
            return False
        document = exact_json.decode_value(values.document_of(stored))
        document["_key"] = key = values.name_of(stored) or uuid_from_bytes(uuid)
        try:
            return to_bool(self._evaluate({_DOCUMENT: document}))
        except QueryError as error:
            raise _invalid(f"where fails on the document {key!r}: {error.detail}") from None


def _check_names(tree: Node) -> None:
    for node in nodes(tree):
        match node:
            case Name(name) if name != _DOCUMENT:
                raise InvalidExpression(f"a filter knows only {_DOCUMENT}; write {_DOCUMENT}.{name}", node.at)
            case Attribute(Name(), name) | Index(Name(), Literal(str() as name)) if name in _UNUSABLE:
                raise InvalidExpression(f"a filter cannot use {name}; use _key, or another attribute", node.at)
    if not any([isinstance(node, Name) for node in nodes(tree)]):
        raise InvalidExpression(f'it is constant; name an attribute, as in {_DOCUMENT}.tenant == "acme"')


def _invalid(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/where")
