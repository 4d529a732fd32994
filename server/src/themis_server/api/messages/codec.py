"""Parses and validates JSON documents, request bodies, ETags and cursors, with precise error messages."""

from __future__ import annotations

import base64
import binascii
import contextlib
import json
import re
from collections.abc import Sequence, Sized
from dataclasses import dataclass
from typing import Any, Final, NoReturn, TypeVar

import msgspec
import orjson

from themis_server._generated.errors import ErrorCode
from themis_server.api.messages.null_members import decode_ignoring_nulls
from themis_server.api.messages.validation import explain_validation_error
from themis_server.errors import ThemisServerError
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage.attributes import is_ordinary_document

_T = TypeVar("_T")

RESERVED_ATTRIBUTES: Final = ("_key", "_id", "_rev")

_INT_MIN: Final = -(1 << 63)
_INT_MAX: Final = (1 << 64) - 1
# Detects possible integers beyond 64 bits, which orjson would turn into doubles; those rare bodies get a slow check.
# The digits after a decimal point, of which embeddings have as many, do not count. (Mapping every digit to 0 and
# searching is eight times as fast as a regular expression.)
_DIGITS_TO_ZERO: Final = bytes(ord("0") if byte in b"0123456789" else byte == ord(".") for byte in range(256))
_LONG_NUMBER: Final = b"\0" + b"0" * 19
_VERSION_TAG: Final = re.compile(r'"[1-9][0-9]{0,15}"')
# An entity tag and a list of them (RFC 9110, sections 8.8.3 and 5.6.1).
_TAG: Final = re.compile(r'(?:W/)?"[^"\x00-\x20\x7f]*"')
_TAGS: Final = re.compile(rf"(?:[ \t]*+(?:{_TAG.pattern}[ \t]*+)?,)*+[ \t]*+(?:{_TAG.pattern}[ \t]*+)?")


@dataclass(frozen=True)
class DocumentRules:
    """The validation settings for documents."""

    depth_max: int
    strict: bool
    """Reject objects with duplicate members. Costs a second, slower parse."""


def check_document(raw: bytes, rules: DocumentRules, *, patch: bool = False) -> None:
    """Check that `raw` is JSON of an object that may be stored (or, with `patch`, merged).

    Raises `ThemisServerError`.
    """
    if not rules.strict and is_ordinary_document(raw, rules.depth_max):
        return
    try:
        document = orjson.loads(raw)
    except orjson.JSONDecodeError as error:
        _raise_if_over_limit(raw, error.msg, rules)
        where = _position(raw, error.pos)
        raise ThemisServerError(ErrorCode.INVALID_JSON, f"not JSON: {error.msg}", position=where) from None
    if type(document) is not dict:
        what = "merge patch" if patch else "document"
        raise ThemisServerError(ErrorCode.DOCUMENT_NOT_OBJECT, f"a {what} must be a JSON object, not {_kind(document)}")
    for name in RESERVED_ATTRIBUTES:
        if name in document:
            raise ThemisServerError(
                ErrorCode.RESERVED_ATTRIBUTE,
                f"the attribute {name} is reserved: the key is in the URN and the version in the ETag",
                pointer=f"/{name}",
            )
    if raw.count(b"{") + raw.count(b"[") > rules.depth_max:
        _check_depth(document, rules.depth_max)
    if rules.strict or _has_long_number(raw):
        _check_slow_path(raw, strict=rules.strict)


def unusual_documents(documents: Sequence[bytes], rules: DocumentRules, bytes_max: int) -> list[int]:
    """Return the indexes of the documents that may fail `check_size` or `check_document`. All others pass both."""
    return [
        at
        for at, document in enumerate(documents)
        if rules.strict or len(document) > bytes_max or not is_ordinary_document(document, rules.depth_max)
    ]


def check_size(document: bytes, bytes_max: int) -> None:
    """Raise document_too_large for a document that is part of a larger body and exceeds its own limit."""
    if len(document) > bytes_max:
        detail = f"the document is too large: {len(document)} bytes (limit {bytes_max})"
        raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, detail, limit=bytes_max)


def check_integers(raw: bytes) -> None:
    """Check that no integer in a JSON text needs more than 64 bits; raises `ThemisServerError`."""
    if _has_long_number(raw):
        try:
            _check_slow_path(raw, strict=False)
        except RecursionError:
            raise ThemisServerError(ErrorCode.JSON_TOO_DEEP, "the body nests too deeply") from None


def _position(raw: bytes, characters: int) -> int:
    """Convert a character offset to a byte offset, or return that of the first invalid UTF-8 byte."""
    try:
        return len(raw.decode()[:characters].encode())
    except UnicodeDecodeError as error:
        return error.start


def _raise_if_over_limit(raw: bytes, message: str, rules: DocumentRules) -> None:
    """Raise a more precise error if the parser rejected valid JSON because it exceeds a limit."""
    if "depth limit" in message:
        raise _too_deep(rules.depth_max)
    if "infinity" in message and _has_long_number(raw):
        with contextlib.suppress(ValueError, RecursionError):
            _check_slow_path(raw, strict=False)


def _has_long_number(raw: bytes) -> bool:
    return _LONG_NUMBER in (b" " + raw).translate(_DIGITS_TO_ZERO)


def _kind(value: Any) -> str:
    names = {list: "an array", str: "a string", bool: "a boolean", type(None): "null"}
    return names.get(type(value), "a number")


def _check_depth(document: Any, depth_max: int) -> None:
    level = [document]
    depth = 0
    while level:
        depth += 1
        if depth > depth_max:
            raise _too_deep(depth_max)
        below: list[Any] = []
        for value in level:
            below.extend(value.values() if isinstance(value, dict) else value)
        level = [value for value in below if isinstance(value, dict | list)]


def _too_deep(depth_max: int) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.JSON_TOO_DEEP, f"the document nests deeper than {depth_max} levels", limit=depth_max
    )


def _check_slow_path(raw: bytes, *, strict: bool, integers: bool = True) -> None:
    def integer(text: str) -> int:
        # Python refuses to convert thousands of digits, and 20 are too many anyway.
        if not integers:
            return 0
        if len(text.lstrip("-")) > 20 or not _INT_MIN <= int(text) <= _INT_MAX:
            shown = text if len(text) <= 32 else f"{text[:32]}..."
            raise ThemisServerError(
                ErrorCode.INTEGER_OUT_OF_RANGE, f"the integer {shown} does not fit 64 bits; send it as a string"
            )
        return int(text)

    def members(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        found = dict(pairs)
        if strict and len(found) != len(pairs):
            seen: set[str] = set()
            twice = next(name for name, _ in pairs if name in seen or seen.add(name))  # type: ignore[func-returns-value]
            raise ThemisServerError(ErrorCode.DUPLICATE_KEY, f"an object has the member {twice[:64]!r} twice")
        return found

    json.loads(raw, parse_int=integer, object_pairs_hook=members)


def decode_body(decoder: msgspec.json.Decoder[_T], raw: bytes, *, strict: bool, by_item: bool = False) -> _T:
    """Decode a typed body; raise invalid_json or invalid_body with the location, and duplicate_key if `strict`.

    With `by_item`, the caller validates the raw members itself, so that it can reject single items.
    """
    try:
        if not by_item and not raw.isascii():
            raw.decode()  # msgspec does not validate the UTF-8 of raw members
        if strict:
            with contextlib.suppress(ValueError):  # invalid JSON is reported below, with its position
                _check_slow_path(raw, strict=True, integers=False)
        return decode_ignoring_nulls(decoder, raw)
    except msgspec.ValidationError as error:
        message, _, path = str(error).partition(" - at `$")
        path = path.rstrip("`")
        raise ThemisServerError(
            ErrorCode.INVALID_BODY, explain_validation_error(message, path), pointer=_pointer(path)
        ) from None
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise _invalid_json(raw, error) from None


def members_of(raw: msgspec.Raw, pointer: str) -> dict[str, msgspec.Raw]:
    """Return the members of a free object in a body; raise invalid_body if it is something else."""
    try:
        msgspec.json.decode(raw)  # a raw member may have numbers that no one could read later
        return msgspec.json.decode(raw, type=dict[str, msgspec.Raw])
    except (msgspec.DecodeError, RecursionError) as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"{pointer[1:]}: {error}", pointer=pointer) from None


def check_count(items: Sized, pointer: str, most: int) -> None:
    """Make sure that an array of a body has 1 to `most` members; raises invalid_body."""
    if not 1 <= len(items) <= most:
        detail = f"{pointer.removeprefix('/')} has {len(items):,} members; it must have 1 to {most:,}"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)


def check_at_most(items: Sized, pointer: str, most: int) -> None:
    """Like `check_count`, for an array that may be empty."""
    if items:
        check_count(items, pointer, most)


def _invalid_json(raw: bytes, error: Exception) -> ThemisServerError:
    if isinstance(error, RecursionError):
        return ThemisServerError(ErrorCode.JSON_TOO_DEEP, "the body nests too deeply")
    if isinstance(error, UnicodeDecodeError):
        return ThemisServerError(ErrorCode.INVALID_JSON, "not JSON: it is not UTF-8", position=_position(raw, 0))
    position = re.search(r"byte (\d+)", str(error))
    where = int(position[1]) if position else len(raw)
    return ThemisServerError(ErrorCode.INVALID_JSON, f"not JSON: {error}", position=where)


def _pointer(path: str) -> str:
    """Turn msgspec's `.items[3].if_match` into /items/3/if_match (RFC 6901)."""
    return re.sub(r"\[(\d+)\]", r"/\1", path.replace("[...]", "/-").replace(".", "/"))


def etag(version: int) -> str:
    """Return the ETag of a version."""
    return f'"{version}"'


def parse_if_none_match(text: str) -> tuple[int, ...] | None:
    """Return the versions of a conditional read's If-None-Match; None for `*`.

    Weak tags compare like strong ones (RFC 9110, section 13.1.2). One that is not of this database, such as the
    `"5-gzip"` that a proxy makes of `"5"`, is version 0, which no entity has.
    """
    tags = _tags("If-None-Match", text)
    return None if tags is None else tuple([_version(tag.removeprefix("W/")) for tag in tags])


def parse_if_match(text: str, *, of_write: bool = True) -> tuple[int, ...] | None:
    """Return the versions of an If-Match; None for `*`.

    A weak or foreign tag never matches (RFC 9110, section 13.1.1). On a write it is rejected: a client that got it from
    a proxy would otherwise reread and retry forever without learning why.
    """
    tags = _tags("If-Match", text)
    if tags is None:
        return None
    versions = tuple([_version(tag) for tag in tags])
    if of_write and 0 in versions:
        tag = tags[versions.index(0)]
        raise _invalid_condition("If-Match", tag, "not a strong ETag issued by this database")
    return versions


def matches_etag(condition: str, etag: str) -> bool:
    """Return whether an If-None-Match matches an ETag that is not an entity version."""
    return condition.strip(" \t") == "*" or etag in [tag.removeprefix("W/") for tag in _TAG.findall(condition)]


def _tags(header: str, text: str) -> list[str] | None:
    """Return all entity tags of a conditional header; None for `*`."""
    if text.strip(" \t") == "*":
        return None
    tags = _TAG.findall(text) if _TAGS.fullmatch(text) else []
    if not tags:
        raise _invalid_condition(header, text, "not a list of ETags in double quotes")
    return tags


def _version(tag: str) -> int:
    """Return the version that a strong tag is; 0, which no entity has, for any other."""
    version = int(tag[1:-1]) if _VERSION_TAG.fullmatch(tag) else 0
    return version if version <= VERSION_MAX else 0


def _invalid_condition(header: str, given: str, reason: str) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.INVALID_HEADER, f"{header} holds {given[:64]!r}, which is {reason}", parameter=header
    )


def encode_cursor(scope: str, position: str) -> str:
    """Return the cursor that continues a listing after `position`; `scope` ties it to that listing."""
    return base64.urlsafe_b64encode(orjson.dumps([scope, position])).rstrip(b"=").decode()


def decode_cursor(cursor: str, scope: str) -> str:
    """Return the position of a cursor, or raise invalid_cursor if it was not made for this listing."""
    try:
        raw = base64.b64decode(cursor + "=" * (-len(cursor) % 4), altchars=b"-_", validate=True)
        made_for, position = orjson.loads(raw)
    except (ValueError, TypeError, binascii.Error):
        _reject_cursor("it was not issued by this server")
    if made_for != scope or not isinstance(position, str):
        _reject_cursor("it belongs to another listing")
    return position


def _reject_cursor(reason: str) -> NoReturn:
    raise ThemisServerError(ErrorCode.INVALID_CURSOR, f"the cursor cannot be used: {reason}", parameter="cursor")
