"""Parses the writer schemas of requests. Each text is parsed once, since a typed handle sends it with every write."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.api.messages.codec import DocumentRules, check_document
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.schema.subschemas import InvalidSchema
from themis_server.schema.writer_schema import Shape, compile_writer_schema
from themis_server.storage import exact_json

HEADER: Final = "Themis-Writer-Schema"
BYTES_MAX: Final = 64 << 10
_RULES: Final = DocumentRules(depth_max=64, strict=False)
_STEPS_MIN: Final = 1000
_CACHED_STEPS_MAX: Final = 1 << 20


class _Cache(dict[str | bytes, Shape]):
    """Shapes by their text. It starts over when it is full; their size is bounded by their steps."""

    _steps = 0

    def __missing__(self, text: str | bytes) -> Shape:
        if len(text) > BYTES_MAX:
            raise InvalidSchema(f"it has {len(text):,} bytes (limit {BYTES_MAX:,}); use $ref for what repeats")
        if isinstance(text, str) and not text.isascii():
            raise InvalidSchema("it must be ASCII; escape other characters")
        json, steps = text.encode() if isinstance(text, str) else text, _STEPS_MIN + len(text)
        try:
            check_document(json, _RULES)
        except ThemisServerError as error:
            raise InvalidSchema(error.detail) from None
        shape = compile_writer_schema(exact_json.decode_object(json), steps)
        if self._steps + steps > _CACHED_STEPS_MAX:
            self.clear()
            self._steps = 0
        self[text], self._steps = shape, self._steps + steps
        return shape


_shapes: Final = _Cache()


def writer_in_header(text: str) -> Shape:
    """Parse the header; raises invalid_header."""
    try:
        return _shapes[text]
    except InvalidSchema as error:
        raise ThemisServerError(ErrorCode.INVALID_HEADER, f"{HEADER} is invalid: {error}", parameter=HEADER) from None


def writer_in_body(json: msgspec.Raw | msgspec.UnsetType, pointer: str = "/writer_schema") -> Shape | None:
    """Parse a member of a body, if it is there; raises invalid_body."""
    try:
        return None if json is msgspec.UNSET or (text := bytes(json)) == b"null" else _shapes[text]
    except InvalidSchema as error:
        detail = f"the writer schema is invalid: {error}"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer) from None
