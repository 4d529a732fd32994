"""Compiles a shape into a decoder that accepts only documents without undeclared attributes, at the speed of C.

It also refuses what lies beyond its limits, such as the inner levels of a recursive type.
"""

from __future__ import annotations

from collections.abc import Callable
from types import GenericAlias
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.schema.writer_schema import Shape

_CONTAINERS_MAX: Final = 48
_SCALAR: Final = str | float | bool | None


class StrictDecoder(NamedTuple):
    """`decode` raises `msgspec.ValidationError`."""

    decode: Callable[[bytes], object]
    roundings: str
    """Each `Shape.rounding` that an accepted document can have."""


def compile_decoder(root: Shape) -> StrictDecoder:
    """Return the decoder for the shape of a document."""
    roundings, left = set[str](), _CONTAINERS_MAX
    fields_left = _CONTAINERS_MAX * 16 + len(root.properties)

    def type_of(shape: Shape, around: tuple[Shape, ...]) -> Any:
        nonlocal left, fields_left
        if shape.is_opaque:
            return msgspec.Raw
        roundings.add(shape.rounding)
        kind: Any = _SCALAR
        left -= shape.keeps or shape.items is not None or shape.rest is not None
        if left < 0 or shape in around or fields_left < len(shape.properties):
            return kind
        fields_left -= len(shape.properties)
        around = (*around, shape)
        if shape.items is not None:
            kind |= GenericAlias(list, type_of(shape.items, around))
        if shape.rest is not None and not shape.properties:
            kind |= GenericAlias(dict, (str, type_of(shape.rest, around)))
        elif shape.keeps:
            # msgspec takes no field name that JSON escapes.
            names = [name for name in shape.properties if name.isprintable() and not set(name) & set('"\\')]
            rename = {f"f{at}": name for at, name in enumerate(names)}
            fields = [(field, type_of(shape.properties[name], around), None) for field, name in rename.items()]
            kind |= msgspec.defstruct("Declared", fields, rename=rename, forbid_unknown_fields=True, gc=False)
        return kind

    return StrictDecoder(msgspec.json.Decoder(type_of(root, ())).decode, "".join(roundings))
