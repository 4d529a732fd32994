"""Respells the numbers in JSON text that a document cannot hold as they are written."""

from __future__ import annotations

import math
import re
from decimal import Decimal
from typing import Final

import msgspec

__all__ = ["storable_json"]

_SUSPECT: Final = re.compile(rb"[0-9]{19}|[0-9][eE][+-]?[0-9]{3}|-0(?![.0-9])")
_STRING_OR_NUMBER: Final = re.compile(rb'"(?:[^"\\]++|\\.)*+"|(-?[0-9][0-9.eE+-]*)')


def storable_json(value: msgspec.Raw) -> msgspec.Raw:
    """Keep every digit: an integer beyond 64 bits gets an exponent, and a number beyond a double becomes a string."""
    text = bytes(value)
    return msgspec.Raw(_STRING_OR_NUMBER.sub(_respell, text)) if _SUSPECT.search(text) else value


def _respell(found: re.Match[bytes]) -> bytes:
    text = found[0]
    if found[1] is None:
        return text
    if text == b"-0":  # as an integer, it would lose its sign
        return b"-0.0"
    rounded = float(text)
    if math.isinf(rounded) or (not rounded and Decimal(text.lower().partition(b"e")[0].decode())):
        return b'"%b"' % text
    return text + b"e0" if text.lstrip(b"-").isdigit() and not -(2**63) <= int(text) < 2**64 else text
