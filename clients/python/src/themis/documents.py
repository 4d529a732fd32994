"""Handles the system attributes `_key`, `_id` and `_rev` in documents that are written.

The database generates these attributes and does not store them. So that a query result can be written back, the
document's key is used as its name and the attributes are stripped. Conflicting keys are always an error.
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

__all__ = ["check_same_key", "join_key", "primary_key_of", "split_address", "strip_system_attributes"]

_SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_raw_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def split_address(document: Document, keys: CollectionKeys, formats: ValueFormats) -> tuple[Address | None, Document]:
    """Return the address in a document's system attributes (None if absent), and the document without them.

    Raises ConfigurationError or InvalidUrn if the key is invalid or belongs to another collection.
    """
    members: Mapping[str, Any]
    rest: Document
    if isinstance(document, Mapping):
        members = rest = document
    else:
        # Only the JSON of a typed document gives its attribute names. Raw values keep their encoding.
        rest = msgspec.Raw(encode_document(document, formats=formats))
        members = _raw_members(rest)
    if "_key" not in members and "_id" not in members and "_rev" not in members:
        return None, rest
    rest = {name: value for name, value in members.items() if name not in _SYSTEM_ATTRIBUTES}
    key, its_id = members.get("_key"), members.get("_id")
    if members is not document:
        rest = msgspec.Raw(msgspec.json.encode(rest))
        key, its_id = (None if raw is None else msgspec.json.decode(raw) for raw in (key, its_id))
    if key is None:
        return (None if its_id is None else _address(its_id, keys, "_id")), rest
    where = _address(key, keys, "_key")
    # An _id of another collection only records where the document was copied from.
    if isinstance(its_id, str) and its_id.startswith(f"{keys.collection}/"):
        check_same_key(keys.address(its_id), where)
    return where, rest


def strip_system_attributes(
    document: Document, key: EntityKey, keys: CollectionKeys, formats: ValueFormats
) -> Document:
    """Strip the system attributes of a document to be written under `key`. Raises ConfigurationError on a conflict."""
    own, rest = split_address(document, keys, formats)
    if own is not None:
        check_same_key(own, keys.address(key))
    return rest


def check_same_key(own: Address, key: Address) -> None:
    """Raise ConfigurationError if a document's own key differs from the key it is written under."""
    if own.urn != key.urn:
        raise ConfigurationError(f"the document's own key is {own.key:.80}, but it is written as {key.key:.80}")


def primary_key_of(encoded: msgspec.Raw, schema: CollectionSchema) -> str | None:
    """Derive a document's key from the schema, as the server does. None if invalid, which the server reports."""
    document, properties = decode_document(bytes(encoded)), schema.schema.get("properties", {})
    parts: list[str] = []
    for column in schema.primary_key:
        described: Any = properties.get(column)
        value = document.get(column, None if isinstance(described, bool | None) else described.get("default"))
        if value.__class__ not in (str, int):
            return None
        parts.append(str(value))
    return join_key(parts)


def join_key(parts: list[str]) -> str:
    """The key of a row, from the values of its primary key."""
    if len(parts) > 1:
        parts = [part.replace("%", "%25").replace(",", "%2C") for part in parts]
    return ",".join(parts)


def _address(value: Any, keys: CollectionKeys, member: str) -> Address:
    if not isinstance(value, str | UUID):
        raise ConfigurationError(f"{member} must be a string or a UUID, not {value!r:.80}")
    text = str(value)
    if member == "_id" and "/" in text and not text.startswith(f"{keys.collection}/"):
        raise ConfigurationError(f"_id {text!r:.80} does not belong to the collection {keys.collection}")
    return keys.address(text)
