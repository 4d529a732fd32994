"""Completes the document of a typed put with what its type cannot hold: undeclared attributes, and exact digits.

Only the objects and arrays that differ from the stored ones are parsed. Everything else keeps its bytes.
"""

from __future__ import annotations

import re
from array import array
from collections.abc import Hashable, Iterator
from typing import Any, Final

import msgspec
from msgspec import Raw

from themis_server.schema.pairing import AmbiguousError, Element, Leaf, pair
from themis_server.schema.strict_decoder import compile_decoder
from themis_server.schema.writer_schema import ANY, Shape, identity
from themis_server.storage import exact_json

_OBJECT, _ARRAY = b"{["
_NUMBER: Final = frozenset(b"-0123456789")
_SCANNED_BYTES_MAX: Final = 8 << 10
"""Larger documents tend to have vectors, which are compared faster as arrays."""
_number_texts: Final = re.compile(rb"[:,\[]\s*+(-?[0-9]++(?:\.[0-9]++)?+(?:[eE][-+]?[0-9]++)?+)").findall
_members: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_elements: Final = msgspec.json.Decoder(list[Raw]).decode
_doubles: Final = msgspec.json.Decoder(list[float]).decode
_encode: Final = msgspec.json.Encoder().encode


def merge(shape: Shape, sent: bytes, stored: bytes) -> bytes:
    """Return the document to store: `sent` itself, unless something is kept. Raises `AmbiguousError`."""
    if shape.decoder is None:
        shape.decoder = compile_decoder(shape)
    decode, roundings = shape.decoder
    try:
        decode(stored)
    except msgspec.ValidationError:
        return _merge_object(shape, sent, stored)
    if roundings and (len(sent) + len(stored) > _SCANNED_BYTES_MAX or _may_round(roundings, sent + stored)):
        return _merge_object(shape, sent, stored)
    return sent


def merge_value(shape: Shape, sent: bytes, stored: bytes) -> bytes:
    """Like `merge`, for the value of an attribute."""
    return bytes(_merged(shape, Raw(sent), Raw(stored)) or sent)


def _may_round(codes: str, json: bytes) -> bool:
    """Whether two different texts of numbers are rounded to the same."""
    numbers = list(map(float, set(_number_texts(json))))
    return len(set(array("f", numbers) if "f" in codes else numbers)) < len(numbers)


def _merge_object(shape: Shape, sent: bytes, stored: bytes) -> bytes:
    old = _members(stored)
    nested = shape.nested
    has_undeclared = shape.keeps and not old.keys() <= shape.properties.keys()
    if (rest := shape.rest) is not None and not rest.is_opaque:
        nested = dict.fromkeys(old.keys() - shape.properties.keys(), rest) | nested
    if not (nested or has_undeclared):
        return sent
    new, kept = _members(sent), dict[str, Raw]()
    for name, inner in nested.items():
        if name in new and name in old and new[name] != old[name]:
            try:
                if merged := _merged(inner, new[name], old[name]):
                    kept[name] = merged
            except AmbiguousError as error:
                error.path.insert(0, name)
                raise
    if has_undeclared:
        kept |= {name: value for name, value in old.items() if name not in new and name not in shape.properties}
    return _encode(new | kept) if kept else sent


def _merged(shape: Shape, sent: Raw, stored: Raw) -> Raw | None:
    """Return the value to store; None if that is the sent one."""
    new, old = bytes(sent), bytes(stored)
    if (kind := new[0]) in _NUMBER:
        code = shape.rounding
        is_rounded = code and old[0] in _NUMBER and _rounded(code, float(new)) == _rounded(code, float(old))
        return stored if is_rounded else None
    if kind != old[0]:
        return None
    if kind == _OBJECT:
        merged = _merge_object(shape, new, old)
    elif kind == _ARRAY and shape.items is not None and not shape.items.is_opaque:
        merged = _merge_array(shape.items, new, old)
    else:
        return None
    return None if merged is new else Raw(merged)


def _rounded(code: str, number: float) -> bytes:
    return array(code, (number,)).tobytes()


def _merge_array(shape: Shape, sent: bytes, stored: bytes) -> bytes:
    if _has_nothing_to_keep(shape, sent, stored):
        return sent
    now, before = [[_split(shape, one) for one in exact_json.decode(side)] for side in (sent, stored)]
    pairs = pair(now, before, _leaves)
    new, old, is_changed = _elements(sent), _elements(stored), False
    for at, was in pairs.items():
        try:
            if new[at] != old[was] and (merged := _merged(shape, new[at], old[was])):
                new[at], is_changed = merged, True
        except AmbiguousError as error:
            error.path.insert(0, str(was))
            raise
    return _encode(new) if is_changed else sent


def _has_nothing_to_keep(shape: Shape, sent: bytes, stored: bytes) -> bool:
    """Recognize two common cases without pairing: a new vector, and flat objects that the type holds whole."""
    try:
        if shape.rounding:
            return set(array(shape.rounding, _doubles(sent))).isdisjoint(array(shape.rounding, _doubles(stored)))
        is_flat = shape.keeps and not shape.nested and shape.items is None
        return is_flat and all([_members(one).keys() <= shape.properties.keys() for one in _elements(stored)])
    except msgspec.ValidationError:  # elements of other types
        return False


class _Members(frozenset[tuple[str, Hashable]]):
    """The declared part of an object."""


class _Elements(tuple[Hashable, ...]):
    """The declared part of an array."""


def _split(shape: Shape, value: Any) -> Element:
    """Divide a value. An unset attribute counts as missing, since the type writes one for the other."""
    if isinstance(value, dict):
        declared, undeclared = [], []
        for name, member in value.items():
            if shape.keeps and name not in shape.properties:
                undeclared.append((name, identity(member)))
                continue
            known, unknown = _split(inner := shape.member(name), member)
            if not inner.is_unset(member):
                declared.append((name, known))
            if unknown is not None:
                undeclared.append((name, unknown))
        return Element(_Members(declared), frozenset(undeclared) or None)
    if isinstance(value, list):
        parts = [_split(shape.items or ANY, element) for element in value]
        rest = tuple([part.undeclared for part in parts])
        return Element(_Elements([part.declared for part in parts]), rest if any(rest) else None)
    if shape.rounding and isinstance(value, int | float) and not isinstance(value, bool):
        return Element(_rounded(shape.rounding, value), None)
    return Element(identity(value), None)


def _leaves(declared: Hashable) -> frozenset[Leaf]:
    return frozenset(_leaves_at((), declared))


def _leaves_at(path: tuple[str, ...], declared: Hashable) -> Iterator[Leaf]:
    if isinstance(declared, _Members):
        for name, member in declared:
            yield from _leaves_at((*path, name), member)
    elif isinstance(declared, _Elements):
        for element in declared:
            yield from _leaves_at(path, element)
    else:
        yield path, declared
