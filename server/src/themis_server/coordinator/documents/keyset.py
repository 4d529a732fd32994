"""Keyset pagination: a total order of documents, and cursors that hold the sort values of a page's last document."""

from __future__ import annotations

import base64
from collections.abc import Sequence
from hashlib import blake2b
from itertools import groupby
from typing import Any, Final, NamedTuple
from uuid import UUID

import msgspec

from themis_server._generated.names import key_of
from themis_server.coordinator.document_filters import parse_path
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.filters.aql import BindParameters
from themis_server.query.filters.conditions import member_at
from themis_server.storage import exact_json

_DIGEST_BYTES: Final = 12
_encode_scope: Final = exact_json.canonical_encoder("sorted")
_decode_position: Final = exact_json.decoder(list[Any])


class SortField(NamedTuple):
    """An attribute path and its direction. The empty path stands for the uuid."""

    names: Sequence[str]
    descending: bool

    def expression(self, params: BindParameters) -> str:
        """Return the AQL for its value in the document `d`."""
        return f"d.{params.bind(self.names)}" if self.names else "RIGHT(REFERENCE(d._id), 36)"

    def sort_key(self, params: BindParameters) -> str:
        """Return it as a key of a SORT."""
        return self.expression(params) + (" DESC" if self.descending else "")

    def value(self, document: dict[str, Any]) -> Any:
        """Return its value in a document."""
        return member_at(document, self.names) if self.names else key_of(document["_key"]).uuid


def parse_sort(sort: Sequence[str]) -> list[SortField]:
    """Parse paths, of which those with a leading `-` descend; raises invalid_body."""
    return [SortField(parse_path(text.removeprefix("-"), "/sort"), text.startswith("-")) for text in sort]


class KeysetOrder:
    """The order of one `find`. `_key` breaks ties, in the direction of the last field; with `by_uuid` the uuid does."""

    def __init__(self, sort: Sequence[str], scope: object, *, by_uuid: bool = False) -> None:
        """A cursor is valid only for the same `sort` and `scope`. Raises invalid_body."""
        fields = parse_sort(sort)
        if by_uuid:
            fields.append(SortField([], descending=False))
        elif all([field.names != ["_key"] for field in fields]):
            fields.append(SortField(["_key"], bool(fields) and fields[-1].descending))
        self.fields = fields
        self._scope = scope

    def sort_clause(self, params: BindParameters) -> str:
        """Return the SORT of the documents `d`."""
        return f"\n  SORT {', '.join([field.sort_key(params) for field in self.fields])}"

    def filter_after(self, cursor: str, params: BindParameters) -> str:
        """Return the FILTER for the documents after a cursor; raises invalid_cursor.

        Arrays compare exactly as SORT does, across types too, so each run of one direction is compared as an array.
        """
        alternatives, ties = list[str](), list[str]()
        position = zip(self.fields, self._decode(cursor), strict=True)
        for descending, run in groupby(position, lambda pair: pair[0].descending):
            pairs = [(field.expression(params), params.bind(value)) for field, value in run]
            row, bound = [f"[{', '.join(side)}]" for side in zip(*pairs, strict=True)]
            alternatives.append(" && ".join([*ties, f"{row} {'<' if descending else '>'} {bound}"]))
            ties.append(f"{row} == {bound}")
        return f"\n  FILTER {' || '.join(alternatives)}"

    def cursor_after(self, document: dict[str, Any]) -> str:
        """Return the cursor that continues after a document."""
        position = exact_json.encode([field.value(document) for field in self.fields])
        return base64.urlsafe_b64encode(self._digest(position) + position).rstrip(b"=").decode()

    def uuid_after(self, cursor: str) -> bytes:
        """Return the position of a cursor that was made `by_uuid`; raises invalid_cursor."""
        try:
            return UUID(str(self._decode(cursor)[-1])).bytes
        except ValueError:
            raise _invalid_cursor("it was altered") from None

    def _digest(self, position: bytes) -> bytes:
        scope = _encode_scope([self._scope, self.fields])
        return blake2b(scope + position, digest_size=_DIGEST_BYTES).digest()

    def _decode(self, cursor: str) -> list[Any]:
        try:
            raw = base64.b64decode(cursor + "=" * (-len(cursor) % 4), altchars=b"-_", validate=True)
            values = _decode_position(raw[_DIGEST_BYTES:])
        except (ValueError, msgspec.DecodeError, RecursionError):
            raise _invalid_cursor("it is not the cursor of a page") from None
        if raw[:_DIGEST_BYTES] != self._digest(raw[_DIGEST_BYTES:]) or len(values) != len(self.fields):
            raise _invalid_cursor("it was altered, or belongs to another collection, filter or sort")
        return values


def _invalid_cursor(reason: str) -> ThemisServerError:
    detail = f"the cursor cannot be used: {reason}; start again without it"
    return ThemisServerError(ErrorCode.INVALID_CURSOR, detail, pointer="/after")
