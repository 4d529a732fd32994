"""Encodings."""

from __future__ import annotations

import re
from base64 import b64encode
from typing import Any, Final
from urllib.parse import quote

import msgspec
import orjson

from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_json, to_string
from themis_server.storage import exact_json

_UNRESERVED: Final = "!~*'()"
"""Characters besides letters, digits and `-_.` that a URI component may contain unescaped."""
_OCTET: Final = r"(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)"
_IPV4: Final = re.compile(rf"{_OCTET}\.{_OCTET}\.{_OCTET}\.{_OCTET}", re.ASCII)
_IPV4_MAX: Final = (1 << 32) - 1
_DEPTH_MAX: Final = 200
"""The nesting limit for parsed JSON, because functions recurse into values."""


@function("JSON_STRINGIFY", examples={"JSON_STRINGIFY([1.0, null])": '"[1,null]"', 'JSON_STRINGIFY("a")': "'\"a\"'"})
def json_stringify(run: Run, value: Any) -> Any:
    """Serialize a value as compact JSON."""
    return to_json(value)


@function(
    "JSON_PARSE", examples={"JSON_PARSE('{\"a\": [1, true]}')": "{a: [1, true]}", 'JSON_PARSE("no JSON")': "null"}
)
def json_parse(run: Run, text: Any) -> Any:
    """Parse a JSON string; null if it is invalid."""
    if text.__class__ is not str:
        return warn_invalid(run, "JSON_PARSE", "expected a string")
    raw = text.encode()
    try:
        value = exact_json.decode_value(raw)
        if raw.count(b"[") + raw.count(b"{") > _DEPTH_MAX:
            _check_depth(value, _DEPTH_MAX)
    except (orjson.JSONDecodeError, msgspec.DecodeError) as problem:
        return warn_invalid(run, "JSON_PARSE", f"invalid JSON: {problem}")
    except RecursionError:
        return warn_invalid(run, "JSON_PARSE", f"the JSON is nested more than {_DEPTH_MAX} levels deep")
    return value


def _check_depth(value: Any, depth: int) -> None:
    """Raise RecursionError if a value is nested more deeply."""
    kind = value.__class__
    if kind is not list and kind is not dict:
        return
    if not depth:
        raise RecursionError
    for element in value if kind is list else value.values():
        _check_depth(element, depth - 1)


@function("TO_BASE64", examples={'TO_BASE64("ABC.")': '"QUJDLg=="'})
def to_base64(run: Run, value: Any) -> Any:
    """Encode a string's UTF-8 bytes as Base64."""
    return b64encode(to_string(value).encode()).decode()


@function("TO_HEX", examples={'TO_HEX("ü")': '"c3bc"'})
def to_hex(run: Run, value: Any) -> Any:
    """Encode a string's UTF-8 bytes as hexadecimal digits."""
    return to_string(value).encode().hex()


@function("ENCODE_URI_COMPONENT", examples={'ENCODE_URI_COMPONENT("fünf %")': '"f%C3%BCnf%20%25"'})
def encode_uri_component(run: Run, value: Any) -> Any:
    """Percent-encode a string for use in a URI component, such as a query parameter."""
    return quote(to_string(value), safe=_UNRESERVED)


@function("IS_IPV4", examples={'IS_IPV4("127.0.0.1")': "true", 'IS_IPV4("127.0.0.01")': "false"})
def is_ipv4(run: Run, value: Any) -> Any:
    """Return whether a value is an IPv4 address: four numbers up to 255 without leading zeros."""
    return value.__class__ is str and _IPV4.fullmatch(value) is not None


@function("IPV4_TO_NUMBER", examples={'IPV4_TO_NUMBER("127.0.0.1")': "2130706433"})
def ipv4_to_number(run: Run, address: Any) -> Any:
    """Convert an IPv4 address to a number, for sorting and comparing."""
    found = _IPV4.fullmatch(address) if address.__class__ is str else None
    if found is None:
        return warn_invalid(run, "IPV4_TO_NUMBER", "invalid IPv4 address")
    return int.from_bytes(map(int, found.groups()))


@function("IPV4_FROM_NUMBER", examples={"IPV4_FROM_NUMBER(2130706433)": '"127.0.0.1"'})
def ipv4_from_number(run: Run, number: Any) -> Any:
    """Convert a number to an IPv4 address."""
    if (number.__class__ is not int and number.__class__ is not float) or not 0 <= number <= _IPV4_MAX:
        return warn_invalid(run, "IPV4_FROM_NUMBER", f"expected a number from 0 to {_IPV4_MAX}")
    return ".".join(map(str, int(number).to_bytes(4)))
