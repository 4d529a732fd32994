"""Converts MongoDB Extended JSON (canonical, relaxed and legacy) to plain JSON.

Wrapper objects such as `{"$date": ...}` encode types that JSON lacks. IDs, dates and UUIDs become strings.
"""

from __future__ import annotations

import base64
import binascii
import math
from collections.abc import Callable
from decimal import Decimal, InvalidOperation
from typing import Any, Final
from uuid import UUID

from themis_cli.exact_json import QuotedNumber
from themis_cli.files.dates import from_nanoseconds, to_iso
from themis_cli.files.reader import KEY, is_list, is_object

__all__ = ["applies_to", "to_plain_json"]

_UUIDS: Final = ("03", "04", "3", "4", 3, 4)


def applies_to(record: dict[str, Any]) -> bool:
    """Whether a record may come from MongoDB. One with a `_key` is from ThemisDB or ArangoDB and stays unchanged."""
    return KEY not in record or isinstance(record.get("_id"), dict)


def to_plain_json(value: Any) -> Any:
    """Replace the type wrappers in a value with plain JSON."""
    if is_list(value):
        return [to_plain_json(item) for item in value]
    if not is_object(value):
        return value
    if convert := _TYPES.get(frozenset(value)):
        try:
            return convert(value)
        except (TypeError, ValueError, KeyError, AttributeError, OverflowError, InvalidOperation, binascii.Error):
            return value  # not a valid wrapper after all
    return {name: to_plain_json(member) for name, member in value.items()}


def _date(members: dict[str, Any]) -> str:
    moment = to_plain_json(members["$date"])
    if isinstance(moment, bool):
        raise TypeError(moment)
    if isinstance(moment, str):
        return to_iso(moment, "ymd")
    text = from_nanoseconds(int(moment) * 10**6)[:-6]
    return f"{text.removesuffix('.000')}Z"


def _number(text: Any) -> int | float | str:
    """Parse a decimal; keep it as a string if it is beyond the range of a double."""
    number = Decimal(text)
    if not number.is_finite():
        return str(text)
    if number == number.to_integral_value() and abs(number) < 1 << 63:
        return int(number)
    rounded = float(number)
    if Decimal(repr(rounded)) == number:
        return rounded
    if math.isinf(rounded) or not rounded:
        return str(text)
    is_too_long = number.as_tuple().exponent == 0 and not -(2**63) <= number < 2**64
    return QuotedNumber(f"{number}e0" if is_too_long else str(number), str(text))


def _double(members: dict[str, Any]) -> float | str:
    number = float(members["$numberDouble"])
    return number if math.isfinite(number) else str(members["$numberDouble"])


def _text(value: Any) -> str:
    if not isinstance(value, str):
        raise TypeError(value)
    return value


def _integer(value: Any) -> int:
    return value if type(value) is int else int(_text(value))


def _binary(members: dict[str, Any]) -> str:
    data = members["$binary"]
    text, kind = (data["base64"], data["subType"]) if is_object(data) else (data, members.get("$type"))
    return str(UUID(bytes=base64.b64decode(text))) if kind in _UUIDS else _text(text)


def _reference(members: dict[str, Any]) -> str:
    collection, id_ = _text(members["$ref"]), to_plain_json(members["$id"])
    if "#" in collection or "/" in collection or type(id_) not in (str, int):  # such as JSON Schema's
        raise ValueError(collection)
    return f"{collection}/{id_}"


def _expression(members: dict[str, Any]) -> str:
    found = members.get("$regularExpression")
    if found is None:
        return f"/{_text(members['$regex'])}/{members.get('$options', '')}"
    return f"/{found['pattern']}/{found['options']}"


def _timestamp(members: dict[str, Any]) -> str:
    """The counter that orders the events of a second becomes its nanoseconds."""
    seconds, counter = members["$timestamp"]["t"], members["$timestamp"].get("i", 0)
    if not 0 <= counter < 10**9:
        raise ValueError(counter)
    return from_nanoseconds(_integer(seconds) * 10**9 + _integer(counter)).removesuffix(".000000000") + "Z"


_CONVERTERS: Final[dict[str, Callable[[dict[str, Any]], Any]]] = {
    "$oid": lambda members: _text(members["$oid"]),
    "$date": _date,
    "$numberInt": lambda members: _integer(members["$numberInt"]),
    "$numberLong": lambda members: _integer(members["$numberLong"]),
    "$numberDouble": _double,
    "$numberDecimal": lambda members: _number(members["$numberDecimal"]),
    "$binary": _binary,
    "$binary $type": _binary,
    "$uuid": lambda members: str(UUID(members["$uuid"])),
    "$ref $id": _reference,
    "$regularExpression": _expression,
    "$regex": _expression,
    "$regex $options": _expression,
    "$symbol": lambda members: _text(members["$symbol"]),
    "$code": lambda members: _text(members["$code"]),
    "$timestamp": _timestamp,
    "$undefined": lambda _: None,
}
_TYPES: Final = {frozenset(names.split()): convert for names, convert in _CONVERTERS.items()}
"""Keyed by the exact member set: an object with an extra member stays an object, so nothing is dropped."""
