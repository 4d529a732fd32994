"""JSON encoding and decoding of documents.

msgspec does the work, with these exceptions: NaN and infinities are rejected rather than written as null; a `Urn` is
written as a string rather than an object; a pydantic model is written as its dump and a numpy array as a list;
times, durations and decimals have the forms of `spec/values`, which sort by value.
"""

from __future__ import annotations

import dataclasses
import json
import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import time, timedelta
from decimal import Decimal
from functools import cache
from itertools import chain
from math import isfinite
from typing import Any, ClassVar, Final, Protocol, TypeAlias, TypeVar

import msgspec

from themis._codec.arrays import as_builtin
from themis._codec.exact_float import ExactFloat
from themis._codec.precise_times import encode_time
from themis._codec.pydantic_models import dump_model, is_model, pydantic_value
from themis._codec.standard_types import RealDateTypes, to_base_type
from themis._codec.typed_decoding import decoder_of
from themis.errors import EncodingError
from themis.urn import Urn

__all__ = [
    "Document",
    "FloatHook",
    "ascii_json",
    "decode_document",
    "encode_document",
    "encode_documents",
    "encode_json",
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

Values may be whatever msgspec encodes, `Urn`, and arrays and scalars of numpy. A datetime is written in UTC, a duration
as its seconds, a `Decimal` as a number with all its digits, a `UUID` as its text, bytes in base64.
"""


FloatHook: TypeAlias = Callable[[str], Any] | None
"""Parses the fractions of untyped values; None makes floats of them."""


def _encode_other(value: Any) -> Any:
    if isinstance(value, _TIMES):
        return encode_time(value)
    if isinstance(value, ExactFloat):
        return msgspec.Raw(repr(value))
    if hasattr(value, "model_dump"):
        return dump_model(value) if is_model(value) else value.model_dump(by_alias=True)
    if (builtin := as_builtin(value)) is not value:
        return builtin
    if (builtin := pydantic_value(value)) is not value:
        return builtin
    return to_base_type(value)


encode_json: Final = msgspec.json.Encoder(enc_hook=_encode_other, decimal_format="number").encode
"""Encodes values as they were read. Unlike `encode_document`, it leaves plain datetimes and NaN to msgspec."""

_ENCODING_ERRORS: Final = (NotImplementedError, TypeError, ValueError, OverflowError, RecursionError)
_VERBATIM: Final[frozenset[type]] = frozenset({str, int, bool, type(None), msgspec.Raw})
_FLOATS: Final[frozenset[type]] = frozenset({float})
_SCALARS: Final = _VERBATIM | _FLOATS | {ExactFloat}
_LONG_LIST_ITEMS: Final = 16
_TIMES: Final = (RealDateTypes.DATETIME, time, timedelta)
# A regular expression that begins with a character class is several times slower than a translation and a search.
_DIGITS: Final = bytes.maketrans(b"123456789", b"000000000")
_NUMBER_SHAPE: Final = bytes.maketrans(b",[-", b":::")
_LONG_DIGITS: Final = b"0" * 19
_STRING_OR_LONG_INTEGER: Final = re.compile(rb'"(?:[^"\\]++|\\.)*+"|[:,\[](-?\d{19,}+)(?![.eE])')
_DURATION: Final = re.compile(rb'P(?<=["-]P)[T0]')
_NOT_PRINTABLE: Final = re.compile(r"[^ -~]+")
_STRINGS: Final[frozenset[type]] = frozenset({str})
_PARTS_OF_URN: Final = b'{"model":"'
"""The start of a Urn as msgspec encodes it; a cheap pre-check that most documents fail."""


class _Normalizer(msgspec.Struct, gc=False):
    """One pass over a document, which converts times and decimals, and notes what its JSON would not show."""

    has_objects: bool = False
    has_non_finite: bool = False

    def normalize(self, value: Any) -> Any:
        """Return what to encode for a value. A container is copied only if one of its members changes."""
        container: object = type(value)  # pyright: ignore[reportUnknownVariableType]
        if container is dict:
            if not _STRINGS.issuperset(map(type, value)):
                value = _with_decimal_names_as_text(value)
            members = value.items()
        elif container is list or container is tuple:
            if len(value) >= _LONG_LIST_ITEMS and _is_verbatim_list(value):
                return value
            members = enumerate(value)
        else:
            return self._convert(value)
        result = value
        for at, member in members:
            kind: object = type(member)  # pyright: ignore[reportUnknownVariableType]
            if kind in _VERBATIM or (kind is float and isfinite(member)):
                continue
            normal = self.normalize(member)
            if normal is not member:
                if result is value:
                    result = value.copy() if container is dict else list(value)
                result[at] = normal
        return result

    def _convert(self, value: Any) -> Any:
        kind: object = type(value)  # pyright: ignore[reportUnknownVariableType]
        if kind in _TIMES:
            return encode_time(value)
        if kind is Decimal:
            return self._as_number(value)
        if kind is float:
            self.has_non_finite |= not isfinite(value)
        elif kind not in _VERBATIM:
            self.has_objects = True
            return self.normalize(_builtins(value))
        return value

    def _as_number(self, value: Decimal) -> Decimal | msgspec.Raw:
        if not value.is_finite():
            self.has_non_finite = True
        elif not -(2**63) <= value < 2**64 and value.as_tuple().exponent == 0:
            # The server rejects integer literals beyond 64 bits.
            return msgspec.Raw(f"{value}e0")
        return value


def _with_decimal_names_as_text(members: Any) -> Any:
    return {str(name) if isinstance(name, Decimal) else name: member for name, member in members.items()}


def _is_verbatim_list(members: Sequence[Any]) -> bool:
    """Check a list of scalars, such as a vector, without a loop in Python. A sum is finite only if all terms are."""
    return _VERBATIM.issuperset(map(type, members)) or (
        _FLOATS.issuperset(map(type, members)) and isfinite(sum(members))
    )


def _may_have_times(shape: bytes) -> bool:
    """Search JSON whose digits are all 0. This also finds a Decimal that names a member, which msgspec leaves bare."""
    return shape.find(b"0:") >= 0 or _DURATION.search(shape) is not None


def _may_have_long_integer(shape: bytes) -> bool:
    return shape.find(_LONG_DIGITS) >= 0 and b":" + _LONG_DIGITS in shape.translate(_NUMBER_SHAPE)


def _may_need_normalizing(shape: bytes) -> bool:
    """Search the JSON, which is cheaper than a pass. msgspec writes a float's NaN as null, and a Decimal's by name."""
    # For short bytes, `find` is several times faster than `in`.
    return (
        shape.find(b"null") >= 0
        or _may_have_times(shape)
        or shape.find(_PARTS_OF_URN) >= 0
        or shape.find(b"NaN") >= 0
        or shape.find(b"Infinity") >= 0
        or _may_have_long_integer(shape)
    )


def encode_document(document: Document, what: str = "the document") -> bytes:
    """The JSON of a document; raises EncodingError, which says `what` it is about."""
    if isinstance(document, msgspec.Raw):
        return _require_object(bytes(document).strip(), document, what)
    try:
        encoded = encode_json(document)
        if _may_need_normalizing(encoded.translate(_DIGITS)):
            encoded = _normalized(document, encoded)
    except _ENCODING_ERRORS as error:
        raise EncodingError(f"{what} cannot be encoded: {error}") from error
    return _require_object(encoded, document, what)


def encode_documents(documents: Sequence[dict[str, Any]]) -> list[bytes]:
    """`encode_document` of each. If all are flat, only their numbers need a check, which is made for all at once."""
    if _SCALARS.issuperset(map(type, chain.from_iterable(map(dict[str, Any].values, documents)))):
        with suppress(*_ENCODING_ERRORS):  # it is raised again below, as an EncodingError
            encoded = list(map(encode_json, documents))
            shape = b"".join(encoded).translate(_DIGITS)
            if b":null" not in shape and not _may_have_long_integer(shape):
                return encoded
    return list(map(encode_document, documents))


def _normalized(document: Document, encoded: bytes) -> bytes:
    normalizer = _Normalizer()
    if (value := normalizer.normalize(document)) is not document:
        encoded = encode_json(value)
    if _may_have_long_integer(encoded.translate(_DIGITS)):
        _check_integers(encoded)
    if normalizer.has_objects and _PARTS_OF_URN in encoded:
        encoded = encode_json(normalizer.normalize(_with_urns_as_strings(document)))
    if normalizer.has_non_finite:
        raise ValueError("it holds NaN or an infinity, which JSON cannot express")
    return encoded


def _check_integers(encoded: bytes) -> None:
    for digits in _STRING_OR_LONG_INTEGER.findall(encoded):
        if digits and not -(2**63) <= int(digits) < 2**64:
            raise ValueError(f"the integer {digits.decode():.80} needs more than 64 bits: use a Decimal or a string")


def encode_request(body: msgspec.Struct | msgspec.Raw) -> bytes:
    """The JSON of a request of the API, whose values have the forms that documents have; raises EncodingError."""
    if isinstance(body, msgspec.Raw):
        return bytes(body)
    try:
        encoded = encode_json(body)
        return encode_json(_Normalizer().normalize(body)) if _may_have_times(encoded.translate(_DIGITS)) else encoded
    except _ENCODING_ERRORS as error:
        raise EncodingError(f"an argument cannot be encoded: {error}") from error


def ascii_json(encoded: bytes) -> str:
    """Return compact JSON in printable ASCII, as a header needs it."""
    return _NOT_PRINTABLE.sub(lambda found: json.dumps(found[0])[1:-1], encoded.decode())


@cache
def json_decoder(kind: Any, float_hook: FloatHook) -> msgspec.json.Decoder[Any]:
    """Return the shared decoder of one of the SDK's own types."""
    return msgspec.json.Decoder(kind, float_hook=float_hook)


def decode_document(body: bytes, float_hook: FloatHook = None) -> dict[str, Any]:
    """A document from its JSON; raises msgspec.DecodeError."""
    document: dict[str, Any] = json_decoder(dict, float_hook).decode(body)
    return document


def read_as(value: Any, type: type[_T]) -> _T:
    """Convert a query row or an iterated document to your own type, including dates, times, decimals and UUIDs.

    The type is a dataclass, `msgspec.Struct`, TypedDict or pydantic model; attributes that it lacks are ignored. Raises
    EncodingError if the value does not match.
    """
    decoder = decoder_of(type)
    typed: _T = decoder.decode(encode_json(decoder.accepted(value)), "the value")
    return typed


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


def _builtins(value: Any) -> Any:
    """A value as dicts, lists, tuples and scalars, with its times and decimals as they are."""
    return msgspec.to_builtins(value, builtin_types=(*_TIMES, Decimal, msgspec.Raw), enc_hook=_encode_other)
