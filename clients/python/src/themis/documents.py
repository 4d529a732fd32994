"""Documents that say what they are called: `_key`, `_id` and `_rev`, as queries and iterations give them.

The database makes these members itself and stores none of them. So what was read can be written again: the key that a
document says is its name, and the rest is stored. A key that contradicts another one is an error, never a choice.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final
from uuid import UUID

import msgspec

from themis._generated.models import CollectionSchema
from themis.errors import ConfigurationError
from themis.formats import ValueFormats
from themis.json_codec import Document, decode_document, encode_document
from themis.keys import Address, CollectionKeys, EntityKey

__all__ = ["check_same", "joined_key", "named", "primary_key_of", "without_names"]

_NAMES: Final = ("_key", "_id", "_rev")
_raw_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def named(document: Document, keys: CollectionKeys, formats: ValueFormats) -> tuple[Address | None, Document]:
    """What a document says it is called, None if it says nothing, and the document without that.

    Raises ConfigurationError or InvalidUrn when that can be no key, or none of this collection.
    """
    members: Mapping[str, Any]
    rest: Document
    if isinstance(document, Mapping):
        members = rest = document
    else:
        # Of a typed one, only its JSON tells what its members are called. Their values stay as they were written.
        rest = msgspec.Raw(encode_document(document, formats=formats))
        members = _raw_members(rest)
    if "_key" not in members and "_id" not in members and "_rev" not in members:
        return None, rest
    rest = {name: value for name, value in members.items() if name not in _NAMES}
    key, its_id = members.get("_key"), members.get("_id")
    if members is not document:
        rest = msgspec.Raw(msgspec.json.encode(rest))
        key, its_id = (None if raw is None else msgspec.json.decode(raw) for raw in (key, its_id))
    if key is None:
        return (None if its_id is None else _address(its_id, keys, "_id")), rest
    where = _address(key, keys, "_key")
    # An _id of another collection tells where it was copied from.
    if isinstance(its_id, str) and its_id.startswith(f"{keys.collection}/"):
        check_same(keys.address(its_id), where)
    return where, rest


def without_names(document: Document, key: EntityKey, keys: CollectionKeys, formats: ValueFormats) -> Document:
    """A document that is to be written under a key, without what it says of that; raises ConfigurationError."""
    own, rest = named(document, keys, formats)
    if own is not None:
        check_same(own, keys.address(key))
    return rest


def check_same(own: Address, key: Address) -> None:
    """Refuse a document that says it is another one than that as which it is to be written."""
    if own.urn != key.urn:
        raise ConfigurationError(f"the document says that it is {own.key:.80}, and is to be written as {key.key:.80}")


def primary_key_of(encoded: msgspec.Raw, schema: CollectionSchema) -> str | None:
    """The key that a schema makes of a document, as the server does; None where the server has to say what is wrong."""
    document, properties = decode_document(bytes(encoded)), schema.schema.get("properties", {})
    parts: list[str] = []
    for column in schema.primary_key:
        described: Any = properties.get(column)
        value = document.get(column, None if isinstance(described, bool | None) else described.get("default"))
        if value.__class__ not in (str, int):
            return None
        parts.append(str(value))
    return joined_key(parts)


def joined_key(parts: list[str]) -> str:
    """The key of a row, from the values of its primary key."""
    if len(parts) > 1:
        parts = [part.replace("%", "%25").replace(",", "%2C") for part in parts]
    return ",".join(parts)


def _address(value: Any, keys: CollectionKeys, member: str) -> Address:
    if not isinstance(value, str | UUID):
        raise ConfigurationError(f"its {member} is {value!r:.80}: a key is a text or a uuid")
    text = str(value)
    if member == "_id" and "/" in text and not text.startswith(f"{keys.collection}/"):
        raise ConfigurationError(f"its _id is {text!r:.80}: that is of another collection than {keys.collection}")
    return keys.address(text)
