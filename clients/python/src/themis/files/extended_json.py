"""MongoDB's extended JSON (both forms, and that of old releases) as plain JSON.

Objects such as `{"$date": ...}` stand for what JSON has no type for. Ids, dates and uuids become texts.
"""

from __future__ import annotations

import base64
import binascii
import math
from collections.abc import Callable
from decimal import Decimal, InvalidOperation
from typing import Any, Final
from uuid import UUID

from themis.files.dates import from_nanoseconds, iso
from themis.files.piece import KEY, is_list, is_object

__all__ = ["applies_to", "plain"]

_UUIDS: Final = ("03", "04", "3", "4", 3, 4)


def applies_to(record: dict[str, Any]) -> bool:
    """Whether a record may be MongoDB's. One with a `_key` comes from ThemisDB or ArangoDB, and is taken as it is."""
    return KEY not in record or isinstance(record.get("_id"), dict)


def plain(value: Any) -> Any:
    """A value without the objects that stand for types."""
    if is_list(value):
        return [plain(item) for item in value]
    if not is_object(value):
        return value
    if convert := _TYPES.get(frozenset(value)):
        try:
            return convert(value)
        except (TypeError, ValueError, KeyError, AttributeError, OverflowError, InvalidOperation, binascii.Error):
            return value  # it only looks like one
    return {name: plain(member) for name, member in value.items()}


def _date(members: dict[str, Any]) -> str:
    moment = plain(members["$date"])
    if isinstance(moment, bool):
        raise TypeError(moment)
    if isinstance(moment, str):
        return iso(moment, "ymd")
    text = from_nanoseconds(int(moment) * 10**6)[:-6]
    return f"{text.removesuffix('.000')}Z"


def _number(text: Any) -> int | float | str:
    """A number; as a text if JSON has none for it."""
    number = Decimal(text)
    if not number.is_finite():
        return str(text)
    if number == number.to_integral_value() and abs(number) < 1 << 63:
        return int(number)
    rounded = float(number)
    return rounded if Decimal(repr(rounded)) == number else str(text)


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
    collection, id_ = _text(members["$ref"]), plain(members["$id"])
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
"""By exactly the members that an object has: with one more it stays an object, so that nothing is dropped."""
