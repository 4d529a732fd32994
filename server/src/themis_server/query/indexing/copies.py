"""The copies of a global index: one hidden entity for each document, placed by the value of the first field.

    uuid        4 bytes of that value's digest, which select the shard, and 12 of a digest of the document's uuid
    name        that of the document
    document    {"_id":"<the document's uuid and version in hex>", ...}

No index can have the field `_id`, so a copy has the same entry in a local index as its document. A partial copy has
only the indexed and `stored` attributes, and version 0. A document whose first field is null has no copy: all of those
would be in one shard. This format is stored.
"""

from __future__ import annotations

from binascii import hexlify, unhexlify
from hashlib import blake2b
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage import exact_json, values
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.placement import PREFIX_BYTES

WHOLE_BYTES_MAX: Final = 64 << 10
"""A larger document gets a partial copy."""

_UUID_AT: Final = len(b'{"_id":"')
_VERSION_AT: Final = _UUID_AT + 2 * UUID_BYTES
_VERSION_END: Final = _VERSION_AT + 16
_MEMBERS_AT: Final = _VERSION_END + len(b'",')
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class Copy(NamedTuple):
    """A copy, apart from its document's name and version."""

    uuid: bytes
    source: bytes
    """The document's uuid."""
    attributes: bytes
    is_whole: bool

    def encode(self, version: int) -> bytes:
        """Return its JSON, given the document's version."""
        members = self.attributes[self.attributes.index(b"{") + 1 :]
        comma = b" " if members.lstrip().startswith(b"}") else b","  # an expression has a value without attributes
        return b'{"_id":"%b%016x"%b%b' % (hexlify(self.source), version if self.is_whole else 0, comma, members)


class CopyExtractor:
    """Derives the copies of one global index from documents."""

    def __init__(self, index: Index, namespace: str) -> None:
        self._entries = EntryExtractor(index, namespace)
        self._attributes = index.attributes
        self._is_legacy = index.is_legacy
        self._is_partial = bool(index.stored)

    def copy_of(self, uuid: bytes, document: bytes | None) -> Copy | None:
        """Return the copy of a document; None if it has none."""
        if document is None:
            return None
        found = self._entries.field_values(exact_json.decode_value(document))
        if not found or found[0][0] is None:
            return None
        place = digest_of(found[0][:1], self._is_legacy)[:PREFIX_BYTES]
        own = place + blake2b(uuid, digest_size=UUID_BYTES - PREFIX_BYTES).digest()
        if len(document) <= WHOLE_BYTES_MAX and not self._is_partial:
            return Copy(own, uuid, document, True)
        members = _members(document)
        kept = {name: members[name] for name in self._attributes if name in members}
        return Copy(own, uuid, msgspec.json.encode(kept), False)


def source_of(stored: bytes) -> bytes:
    """Return the uuid of a document, given the stored form of its copy."""
    _, _, at = values.parse_header(stored)
    return unhexlify(stored[at + _UUID_AT : at + _VERSION_AT])


def original_of(stored: bytes) -> tuple[bytes, bytes, int]:
    """Return the uuid, stored form and version of a document, given the stored form of its copy."""
    _, name, at = values.parse_header(stored)
    version = int(stored[at + _VERSION_AT : at + _VERSION_END], 16)
    uuid = unhexlify(stored[at + _UUID_AT : at + _VERSION_AT])
    return uuid, values.pack(version, b"{" + stored[at + _MEMBERS_AT :], name), version
