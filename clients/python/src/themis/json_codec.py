"""JSON encoding and decoding of documents.

msgspec does the work, with these exceptions: NaN and infinities are rejected rather than written as null; a `Urn` is
written as a string rather than an object; a pydantic model is written as its dump and a numpy array as a list;
datetimes and decimals follow the client's `ValueFormats`.
"""

from __future__ import annotations

import dataclasses
import math
import re
from collections.abc import Callable, Mapping
from datetime import datetime
from decimal import Decimal
from functools import cache, partial
from typing import Any, ClassVar, Final, Protocol, TypeAlias, TypeVar

import msgspec

from themis.arrays import as_builtin
from themis.errors import EncodingError
from themis.exact_float import ExactFloat
from themis.formats import ValueFormats, sortable_text, sorts_wrongly, warn_of_order
from themis.pydantic_models import dump_model, is_model, pydantic_value
from themis.standard_types import RealDateTypes, to_base_type
from themis.typed_decoding import decoder_of
from themis.urn import Urn

__all__ = [
    "Document",
    "FloatHook",
    "decode_as",
    "decode_document",
    "encode_document",
    "encode_request",
    "json_decoder",
    "read_as",
]

_T = TypeVar("_T")


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]


class _Model(Protocol):
    """A model of pydantic."""

    def model_dump(self) -> dict[str, Any]: ...


Document: TypeAlias = Mapping[str, Any] | _Dataclass | _Model | msgspec.Struct | msgspec.Raw
"""A JSON object: a mapping, a dataclass, a `msgspec.Struct`, a model of pydantic, or `msgspec.Raw` for JSON as it is.

Values may be whatever msgspec encodes, `Urn`, and arrays and scalars of numpy. Dates and times are written as RFC 3339
has them, a `Decimal` with all its digits, a `UUID` as its text, bytes in base64.
"""


FloatHook: TypeAlias = Callable[[str], Any] | None
"""Parses the fractions of untyped values; None makes floats of them."""


def _encode_other(formats: ValueFormats, value: Any) -> Any:
    if isinstance(value, RealDateTypes.DATETIME):
        return _of_subclass(value, formats)
    if isinstance(value, ExactFloat):
        return msgspec.Raw(repr(value))
    if hasattr(value, "model_dump"):
        return dump_model(value) if is_model(value) else value.model_dump(by_alias=True)
    if (builtin := as_builtin(value, keep_nanoseconds=formats.datetimes != "milliseconds")) is not value:
        return builtin
    if (builtin := pydantic_value(value)) is not value:
        return builtin
    return to_base_type(value)


def _of_subclass(value: datetime, formats: ValueFormats) -> datetime | str | None:
    """Convert a datetime subclass such as a pandas Timestamp, which may have nanoseconds or be NaT."""
    if value != value:
        return None
    moment = RealDateTypes.DATETIME.combine(value.date(), value.timetz())
    nanosecond: int = getattr(value, "nanosecond", 0)
    if not nanosecond:
        return moment
    digits = formats.fraction_digits
    return sortable_text(moment, digits, nanosecond) if digits else value.isoformat()


@cache
def _encoder_of(formats: ValueFormats) -> msgspec.json.Encoder:
    decimal_format: Any = "number" if formats.decimals != "text" else "string"
    return msgspec.json.Encoder(enc_hook=partial(_encode_other, formats), decimal_format=decimal_format)


_ORIGINAL: Final = ValueFormats("original")
# Cheap pre-checks on the encoded JSON; most documents match neither and skip the slow path.
_ANY_TIME: Final = re.compile(rb"T\d\d:\d\d:\d\d")
_UNSORTABLE_TIME: Final = re.compile(rb"T\d\d:\d\d:\d\d(?:Z|[.\d]*[+-])")
_LONG_INTEGER: Final = re.compile(rb"[:,\[]-?\d{19}")
_PARTS_OF_URN: Final = b'{"model":"'
"""The start of a Urn as msgspec encodes it; a cheap pre-check that most documents fail."""


def encode_document(document: Document, what: str = "the document", *, formats: ValueFormats = _ORIGINAL) -> bytes:
    """The JSON of a document; raises EncodingError, which says `what` it is about."""
    if isinstance(document, msgspec.Raw):
        return _require_object(bytes(document).strip(), document, what)
    encode, value = _encoder_of(formats).encode, document
    try:
        encoded = encode(value)
        if _PARTS_OF_URN in encoded:
            value = _with_urns_as_strings(value)
            encoded = encode(value)
        if (formats.fraction_digits and _ANY_TIME.search(encoded)) or (
            formats.decimals != "text" and _LONG_INTEGER.search(encoded)
        ):
            encoded = encode(_formatted(_builtins(value, formats), formats))
    except (NotImplementedError, TypeError, ValueError, OverflowError, RecursionError) as error:
        raise EncodingError(f"{what} cannot be encoded: {error}") from error
    _require_object(encoded, document, what)
    # msgspec writes a float that is NaN as null, and such a Decimal by its name.
    by_name = formats.decimals != "text" and (b"NaN" in encoded or b"Infinity" in encoded)
    if by_name or b"null" in encoded:
        kinds = (float, Decimal) if by_name else (float,)
        if _contains(_builtins(value, formats), kinds, _is_not_finite):
            raise EncodingError(f"{what} cannot be encoded: it holds NaN or an infinity, which JSON cannot express")
    may_sort_wrongly = formats.datetimes is None and _UNSORTABLE_TIME.search(encoded)
    if may_sort_wrongly and _contains(_builtins(value, formats), (RealDateTypes.DATETIME,), sorts_wrongly):
        warn_of_order()
    return encoded


def encode_request(body: msgspec.Struct) -> bytes:
    """The JSON of a request of the API; raises EncodingError."""
    try:
        return _encoder_of(_ORIGINAL).encode(body)
    except (NotImplementedError, TypeError, ValueError, OverflowError, RecursionError) as error:
        raise EncodingError(f"an argument cannot be encoded: {error}") from error


@cache
def json_decoder(kind: Any, float_hook: FloatHook) -> msgspec.json.Decoder[Any]:
    """Return the shared decoder of one of the SDK's own types."""
    return msgspec.json.Decoder(kind, float_hook=float_hook)


def decode_document(body: bytes, float_hook: FloatHook = None) -> dict[str, Any]:
    """A document from its JSON; raises msgspec.DecodeError."""
    document: dict[str, Any] = json_decoder(dict, float_hook).decode(body)
    return document


def decode_as(body: bytes, kind: type[_T], what: str) -> _T:
    """Decode JSON as a type. Raises EncodingError, naming `what`, on a mismatch."""
    value: _T = decoder_of(kind).decode(body, what)
    return value


def read_as(value: Any, type: type[_T]) -> _T:
    """Convert a query row or an iterated document to your own type, including dates, times, decimals and UUIDs.

    The type is a dataclass, `msgspec.Struct`, TypedDict or pydantic model; attributes that it lacks are ignored. Raises
    EncodingError if the value does not match.
    """
    return decode_as(_encoder_of(_ORIGINAL).encode(decoder_of(type).accepted(value)), type, "the value")


def _require_object(encoded: bytes, document: Document, what: str) -> bytes:
    if not encoded.startswith(b"{"):
        raise EncodingError(f"{what} must be a JSON object, not a {type(document).__name__}")
    return encoded


def _with_urns_as_strings(value: Any) -> Any:
    if isinstance(value, Urn):
        return str(value)
    container: Any = value
    if isinstance(value, Mapping):
        return {name: _with_urns_as_strings(member) for name, member in container.items()}
    if isinstance(value, list | tuple):
        return [_with_urns_as_strings(member) for member in container]
    if dataclasses.is_dataclass(value):
        return {field.name: _with_urns_as_strings(getattr(value, field.name)) for field in dataclasses.fields(value)}
    if isinstance(value, msgspec.Struct):
        names = zip(value.__struct_encode_fields__, value.__struct_fields__, strict=True)
        return {name: _with_urns_as_strings(getattr(value, field)) for name, field in names}
    return value


def _builtins(value: Any, formats: ValueFormats) -> Any:
    """A value as dicts, lists, tuples and scalars, with its datetimes and decimals as they are."""
    return msgspec.to_builtins(
        value, builtin_types=(RealDateTypes.DATETIME, Decimal, msgspec.Raw), enc_hook=partial(_encode_other, formats)
    )


def _formatted(value: Any, formats: ValueFormats) -> Any:
    """Give the datetimes in builtins their fixed width, and long whole decimals an exponent."""
    kind = value.__class__
    if kind is dict:
        return {name: _formatted(member, formats) for name, member in value.items()}
    if kind is list or kind is tuple:
        return [_formatted(member, formats) for member in value]
    if kind is RealDateTypes.DATETIME and (digits := formats.fraction_digits):
        return sortable_text(value, digits)
    # The server rejects integer literals beyond 64 bits.
    is_integer_literal = kind is Decimal and formats.decimals != "text" and value.as_tuple().exponent == 0
    return msgspec.Raw(f"{value}e0") if is_integer_literal and not -(2**63) <= value < 2**64 else value


def _contains(value: Any, kinds: tuple[type, ...], test: Callable[[Any], bool]) -> bool:
    """Whether builtins have, at any depth, a value of one of these types that passes a test."""
    stack = [value]
    while stack:
        member = stack.pop()
        kind = member.__class__
        if kind is dict:
            stack += member.values()
        elif kind is list or kind is tuple:
            stack += member
        elif kind in kinds and test(member):
            return True
    return False


def _is_not_finite(number: float | Decimal) -> bool:
    return not (number.is_finite() if isinstance(number, Decimal) else math.isfinite(number))
