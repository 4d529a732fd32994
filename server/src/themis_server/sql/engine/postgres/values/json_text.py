"""Reads and writes JSON as PostgreSQL does. DuckDB's own functions read fractions as doubles."""

from __future__ import annotations

import json
import re
from decimal import Decimal, InvalidOperation
from typing import Any, Final, NoReturn

from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.runtime import helper

_EXPONENT_MAX: Final = 1000
_KINDS: Final = {"{": "object", "[": "array", '"': "string", "t": "boolean", "f": "boolean", "n": "null"}
_SEPARATORS: Final = re.compile(r"[\s,:]*")
_SUSPECT: Final = re.compile(r"\\u(0000|[dD][89a-fA-F])")
_UNSTORABLE: Final = re.compile("[\0\ud800-\udfff]")


def _reject(word: str) -> NoReturn:
    raise ValueError(word)


_DECODER: Final = json.JSONDecoder(parse_float=Decimal, parse_int=Decimal, parse_constant=_reject)
_ENCODER: Final = json.JSONEncoder(ensure_ascii=False)


def load(text: str) -> Any:
    """Return the value of a text, with each number as a `Decimal`."""
    try:
        return _DECODER.decode(text)
    except (ValueError, InvalidOperation):
        raise Refused(f"invalid input syntax for type json: {excerpt(text)}", "22P02") from None
    except RecursionError:
        raise Refused("a JSON value is nested too deeply", "54001") from None


def dump(value: Any) -> str:
    """Return a value as jsonb prints it."""
    if isinstance(value, str):
        return _ENCODER.encode(storable(value))
    if isinstance(value, Decimal):
        require(abs(value.adjusted()) < _EXPONENT_MAX, f"a JSON number with over {_EXPONENT_MAX} digits", "quote it")
        return f"{value if value else value.copy_abs():f}"
    if isinstance(value, dict):
        keys = sorted(value, key=lambda key: (len(storable(key).encode()), key))
        return "{" + ", ".join([f"{dump(key)}: {dump(value[key])}" for key in keys]) + "}"
    if isinstance(value, list):
        return "[" + ", ".join([dump(one) for one in value]) + "]"
    return "null" if value is None else "true" if value else "false"


def storable(text: str) -> str:
    """Return a string of JSON, unless its escapes mean what a text cannot hold."""
    if found := _UNSTORABLE.search(text):
        raise Refused(f"\\u{ord(found[0]):04x} cannot be converted to text", "22P05" if found[0] == "\0" else "22P02")
    return text


def kind_of(text: str) -> str:
    """Return what json_typeof does."""
    return _KINDS.get(text.lstrip()[0], "number")


def parts(text: str) -> list[str]:
    """Return the texts of an array's elements, or of an object's keys and values in turn."""
    if _SUSPECT.search(text):  # PostgreSQL decodes each string on its way
        dump(load(text))
    found, text, end = [], text.strip(), 1
    while (start := _skip(text, end)) < len(text) - 1:
        end = _DECODER.raw_decode(text, start)[1]
        found.append(text[start:end])
    return found


def _skip(text: str, at: int) -> int:
    found = _SEPARATORS.match(text, at)
    return found.end() if found else at


@helper("VARCHAR", "VARCHAR")
def json_in(text: str) -> str:
    """Return a text that is valid JSON."""
    load(text)
    return text


@helper("VARCHAR", "VARCHAR")
def jsonb_in(text: str) -> str:
    """Return JSON as jsonb prints it."""
    try:
        return dump(load(text))
    except RecursionError:
        raise Refused("a JSON value is nested too deeply", "54001") from None
