"""Handles the system attributes `_key`, `_id` and `_rev` in documents that are written.

The database generates these attributes and does not store them. So that a query result can be written back, the
document's key is used as its name and the attributes are stripped. A mapping whose key differs from the target key
is an error. For a typed object the target key wins: `get` fills its `_key`, and it can still be stored as a copy.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, Final
from uuid import UUID

import msgspec

from themis._codec.json_codec import Document, encode_document
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES
from themis._flows.keys import Address, CollectionKeys, keys_in
from themis.errors import ConfigurationError
from themis.names import Key

__all__ = ["encode_for", "has_only_revision", "split_address", "split_key", "stored_fields"]

_SYSTEM_NAME: Final = re.compile(rb'"_(?:key|id|rev)"')
# Concrete types come first: the check of an abstract class is ten times slower.
_MAPPING: Final = (dict, Mapping)
_UNTYPED: Final = (dict, msgspec.Raw, Mapping)
_KEY_TYPES: Final = (str, UUID)
_raw_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def split_address(document: Document, keys: CollectionKeys) -> tuple[Address | None, Document]:
    """Like `split_key`, with the key's address."""
    key, rest = split_key(document, keys)
    return None if key is None else keys.locate(key), rest


def split_key(document: Document, keys: CollectionKeys) -> tuple[Key | None, Document]:
    """Return the key in a document's system attributes (None if absent), and the document without them.

    Raises ConfigurationError or InvalidUrn if the key is invalid or belongs to another collection.
    """
    members: Mapping[str, Any]
    rest: Document
    if isinstance(document, _MAPPING):
        members = rest = document
    else:
        # Only the JSON of a typed document gives its attribute names. Raw values keep their encoding.
        rest = msgspec.Raw(encode_document(document))
        members = _raw_members(rest)
    if "_key" not in members and "_id" not in members and "_rev" not in members:
        return None, rest
    # A subclass of dict may override `items`, which a plain copy would bypass.
    rest = fields = dict(members if members.__class__ is dict else members.items())
    key, its_id = fields.pop("_key", None), fields.pop("_id", None)
    fields.pop("_rev", None)
    if members is not document:
        rest = msgspec.Raw(msgspec.json.encode(rest))
        key, its_id = (None if raw is None else msgspec.json.decode(raw) for raw in (key, its_id))
        if key == "":  # the default of a field that `get` fills
            key = None
    if key is None:
        return (None if its_id is None else _parse_attribute(its_id, keys, "_id")), rest
    own = _parse_attribute(key, keys, "_key")
    # An _id of another collection only records where the document was copied from.
    if isinstance(its_id, str) and its_id.startswith(f"{keys.collection}/"):
        _check_same_key(keys.parse(its_id), own)
    return own, rest


def encode_for(document: Document, where: Address) -> bytes:
    """Encode a document that may have been read from `where`, without the system attributes that it got there.

    A mapping with any other `_key` is sent as it is, and rejected by the server.
    """
    encoded = encode_document(document)
    if isinstance(document, msgspec.Raw) or not isinstance(document, _MAPPING):
        if not _SYSTEM_NAME.search(encoded):
            return encoded
    elif document.get("_key") != where.key and not has_only_revision(document):
        return encoded
    if not isinstance(document, _UNTYPED):
        return stored_fields(encoded)
    keys = keys_in(where.urn.model, where.urn.namespace, where.urn.collection)
    own, rest = split_key(msgspec.Raw(encoded), keys)
    if own is not None:
        _check_same_key(own, keys.parse(where))
    return encode_document(rest)


def stored_fields(encoded: bytes) -> bytes:
    """Return a JSON object without its system attributes."""
    if not _SYSTEM_NAME.search(encoded):
        return encoded
    members = _raw_members(encoded)
    return msgspec.json.encode({name: value for name, value in members.items() if name not in SYSTEM_ATTRIBUTES})


def has_only_revision(document: Mapping[str, Any]) -> bool:
    """Whether a mapping looks like a TypedDict without a key, whose `_rev` a read has filled."""
    rev = document.get("_rev")
    return isinstance(rev, str) and rev.isdigit() and document.keys().isdisjoint(("_key", "_id"))


def _check_same_key(own: Key, key: Key) -> None:
    """Raise ConfigurationError if a document's own key differs from the key it is written under."""
    if own.uuid != key.uuid:
        raise ConfigurationError(
            f"the document's own key is {own.name or own.uuid:.80}, but it is written as {key.name or key.uuid:.80}"
        )


def _parse_attribute(value: Any, keys: CollectionKeys, member: str) -> Key:
    if not isinstance(value, _KEY_TYPES):
        raise ConfigurationError(f"{member} must be a string or a UUID, not {value!r:.80}")
    text = str(value)
    if member == "_id" and "/" in text and not text.startswith(f"{keys.collection}/"):
        raise ConfigurationError(f"_id {text!r:.80} does not belong to the collection {keys.collection}")
    return keys.parse(text)
