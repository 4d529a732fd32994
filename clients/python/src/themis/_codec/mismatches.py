"""Describes why a type has refused a document, without the values that pydantic, msgspec and validators quote."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, Final

import msgspec

__all__ = ["describe_item", "describe_mismatch"]

_SHOWN_ITEMS: Final = 5
_TELLING_LENGTH: Final = 4
"""A shorter value is masked only where it is quoted, since it may as well be a word of the message."""
_MASK: Final = "..."
_NAMES_NO_VALUE: Final = re.compile(r"Expected `|Object (missing required|contains unknown) field `")
_INVALID_VALUE: Final = re.compile(r"\A(Invalid (?:enum )?value) .*", re.DOTALL)
_decode_numbers_as_text: Final = msgspec.json.Decoder(float_hook=str).decode


def describe_mismatch(error: Any, body: bytes) -> str:
    """Describe an error that decoding `body` has raised."""
    if hasattr(error, "errors"):
        items = error.errors()
        more = [f"and {len(items) - _SHOWN_ITEMS:,} more"] if len(items) > _SHOWN_ITEMS else []
        return "; ".join([describe_item(one, body) for one in items[:_SHOWN_ITEMS]] + more)
    if _NAMES_NO_VALUE.match(text := str(error)):
        return text
    message, at, path = text.rpartition(" - at `") if " - at `" in text else (text, "", "")
    return _masked(_INVALID_VALUE.sub(r"\1", message), body) + at + path


def describe_item(item: Mapping[str, Any], body: bytes) -> str:
    """Describe one item of an error of pydantic. Only its own errors have a URL."""
    may_quote = "url" not in item or item.get("ctx", {}).keys() & {"error", "tag"}
    message = _masked(item["msg"], body) if may_quote else str(item["msg"])
    return f"{message} at {'.'.join(map(str, item['loc']))}" if item["loc"] else message


def _masked(message: str, body: bytes) -> str:
    try:
        values = set(_scalars(_decode_numbers_as_text(body)))
    except msgspec.DecodeError:
        return "it is not valid JSON"
    for value in sorted(values, key=len, reverse=True):
        message = message.replace(repr(value), _MASK)
        if len(value) >= _TELLING_LENGTH:
            message = message.replace(value, _MASK)
    return message


def _scalars(value: Any) -> Iterator[str]:
    if value.__class__ in (dict, list):
        for member in value.values() if value.__class__ is dict else value:
            yield from _scalars(member)
    elif value.__class__ in (str, int):
        yield str(value)
