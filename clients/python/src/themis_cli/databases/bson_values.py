"""Converts BSON documents to JSON, and their `_id` to a key. Values are spelled as in an imported mongoexport."""

from __future__ import annotations

import math
import re
from collections.abc import Callable
from typing import Any, Final

import msgspec

from themis._flows.primary_keys import row_key
from themis.names import normalized
from themis_cli.databases.json_numbers import storable_json
from themis_cli.files.dates import from_nanoseconds
from themis_cli.files.errors import import_optional
from themis_cli.files.extended_json import to_plain_json

__all__ = ["BsonConverter", "IdKeys"]

_PLAIN: Final[frozenset[type]] = frozenset((str, int, bool, type(None)))
_SHAPES: Final = re.compile(r"(?P<object_id>[0-9a-f]{24})|(?P<integer>-?[0-9]+)|(?P<uuid>[0-9a-fA-F-]{36})")


class BsonConverter:
    """Decodes and converts BSON. Raises FileError without the driver.

    Attributes:
        bson: The driver's module.
        json_util: Its module for Extended JSON.
    """

    def __init__(self) -> None:
        bson = self.bson = import_optional("bson", "mongodb", "Copying from MongoDB")
        self.json_util = import_optional("bson.json_util", "mongodb", "Copying from MongoDB")
        self._options = bson.CodecOptions(datetime_conversion=bson.DatetimeConversion.DATETIME_MS)
        self._converters: dict[type, Callable[[Any], Any]] = {
            dict: self.convert_document,
            list: lambda items: [self.convert(item) for item in items],
            float: lambda number: number if math.isfinite(number) else self._rare(number),
            bson.Int64: int,
            bson.ObjectId: str,
            bson.DatetimeMS: lambda moment: from_nanoseconds(int(moment) * 10**6).removesuffix("000000") + "Z",
            bson.Decimal128: _decimal,
            bson.DBRef: self._reference,
            bson.Code: self._code,
        }

    def decode(self, data: bytes) -> dict[str, Any]:
        """Decode a document to the driver's types. Raises the driver's InvalidBSON."""
        document: dict[str, Any] = self.bson.decode(data, self._options)
        return document

    def convert(self, value: object) -> Any:
        """Convert a decoded value."""
        return value if type(value) in _PLAIN else self._converters.get(type(value), self._rare)(value)

    def convert_document(self, document: dict[str, object]) -> dict[str, Any]:
        """Convert a decoded document."""
        return {name: value if type(value) in _PLAIN else self.convert(value) for name, value in document.items()}

    def _rare(self, value: Any) -> Any:
        return to_plain_json(self.json_util.default(value, self.json_util.CANONICAL_JSON_OPTIONS))

    def _reference(self, reference: Any) -> Any:
        members = self.convert_document(reference.as_doc())
        return to_plain_json(members) if len(members) == 2 else members

    def _code(self, code: Any) -> Any:
        return str(code) if code.scope is None else {"$code": str(code), "$scope": self.convert(code.scope)}


def _decimal(value: Any) -> str | msgspec.Raw:
    return storable_json(msgspec.Raw(str(value))) if value.to_decimal().is_finite() else str(value)


class IdKeys:
    """Gives distinct keys to the distinct `_id` values of one collection.

    Two types can have the same text, as 1 and "1" do. The first type that occurs with a shape of text gets that text as
    its key, and the others get a UUID.
    """

    def __init__(self, converter: BsonConverter) -> None:
        self._converter = converter
        self._owners: dict[str | None, str] = {}

    def key(self, original: Any, value: Any) -> str:
        """Return the key for a decoded `_id` and its converted value."""
        if isinstance(value, float) and value.is_integer():  # MongoDB compares numbers by value
            value = int(value)
        if type(value) in (str, int):
            text = str(value)
            if shape := _SHAPES.fullmatch(text):
                kind = (
                    "number" if type(value) is int else f"{type(original).__name__}{getattr(original, 'subtype', '')}"
                )
                if text != text.lower():  # keys ignore the case of a UUID
                    kind += " in upper case" if text.isupper() else text
                if self._owners.setdefault(shape.lastgroup, kind) == kind:
                    return row_key(text) if shape.lastgroup == "uuid" or type(original) in (str, float) else text
            elif type(original) is str and text == normalized(text):
                return row_key(text)
        return row_key(f"bson/{self._converter.bson.encode({'_id': original}).hex()}")
