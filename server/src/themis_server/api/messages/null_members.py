"""An optional member of a request body that is null counts as absent. Nulls in the user's own data are untouched."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from typing import Any, Final, TypeVar

import msgspec
from msgspec import Raw, Struct, inspect

from themis_server._generated import models

T = TypeVar("T")

_NULL: Final = Raw(b"null")
_ITEMS_MAX: Final = 10_000
"""Bounds the time on the event loop; no batch is longer."""
_SETTINGS: Final = (
    models.NamespaceOptions,
    models.NamespaceOptionsChange,
    models.CollectionOptionsChange,
    models.ReplicaReplacement,
)
"""Here null could be meant to reset or remove something, so it is rejected rather than ignored."""
_decode_items: Final = msgspec.json.Decoder(list[Raw]).decode
_decode_members: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_type_info: Final[Callable[[Any], inspect.Type]] = cache(inspect.type_info)


def decode_ignoring_nulls(decoder: msgspec.json.Decoder[T], raw: bytes) -> T:
    """Decode a body; raises as the decoder does."""
    try:
        body = decoder.decode(raw)
        if not (b"null" in raw and isinstance(body, Struct) and _has_raw_null(body)):
            return body
    except msgspec.ValidationError as error:
        if "got `null`" not in str(error):
            raise
    return decoder.decode(msgspec.json.encode(_without_nulls(Raw(raw.strip()), _type_info(decoder.type))))


def _has_raw_null(body: Struct) -> bool:
    """A member that is kept as JSON accepts null, so decoding does not notice it."""
    members = msgspec.structs.astuple(body)
    return _NULL in members or any(_has_raw_null(one) for one in members if isinstance(one, Struct))


def _without_nulls(raw: Raw, kind: inspect.Type) -> Any:
    match kind, bytes(memoryview(raw)[:1]):
        case inspect.ListType(item_type=inspect.StructType() as item_type), b"[":
            items = _decode_items(raw)
            return raw if len(items) > _ITEMS_MAX else [_without_nulls(item, item_type) for item in items]
        case inspect.StructType(cls=cls, fields=fields), b"{" if cls not in _SETTINGS:
            members = _decode_members(raw)
            for field in fields:
                if (member := members.get(field.encode_name)) == _NULL and not field.required:
                    del members[field.encode_name]
                elif member is not None:
                    members[field.encode_name] = _without_nulls(member, field.type)
            return members
    return raw
