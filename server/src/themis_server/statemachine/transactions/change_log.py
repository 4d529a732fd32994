"""The stored format of a change log: the hidden collection with the change images of one collection.

    uuid       prefix:4  sequence:8  ordinal:4
    document   a `LogEntry` as a JSON array

The prefix puts all logs of a namespace into one shard, which gives each transaction a sequence number. Sequence and
ordinal are an entry's offset, and order the entries of all these logs. See docs/internals/change-images.md.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterable, Sequence
from typing import Final

import msgspec

from themis_server.statemachine.commands.command import APPEND, Write
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.state.intents import Intent
from themis_server.storage.placement import HASHED_IDS, PREFIX_BYTES

SEQUENCE_BYTES: Final = 8
ORDINAL_BYTES: Final = 4
OFFSET_BYTES: Final = SEQUENCE_BYTES + ORDINAL_BYTES
ORIGIN: Final = bytes(OFFSET_BYTES)
"""The offset before all entries. Its row holds the offset of the last trimmed entry, as a JSON string in hex."""
_NULL: Final = b"null"
_UNVERSIONED: Final = b"[0,"


class LogEntry(msgspec.Struct, array_like=True, frozen=True):
    """One revision of an entity. Fields are only ever appended."""

    version: int
    previous: int
    """The version before this write; 0 if there was no such entity."""
    uuid: bytes
    name: str
    transaction_size: int
    """How many entries the transaction has in the logs of the namespace."""
    before: msgspec.Raw
    after: msgspec.Raw


decode: Final = msgspec.json.Decoder(LogEntry).decode
_encode: Final = msgspec.json.Encoder().encode


def to_image(document: bytes | None) -> msgspec.Raw:
    """Return a document, or its absence, as an entry holds it."""
    return msgspec.Raw(document or _NULL)


def from_image(image: msgspec.Raw) -> bytes | None:
    """The inverse of `to_image`."""
    document = bytes(image)
    return None if document == _NULL else document


def prefix_of(namespace: str) -> bytes:
    """Return how the uuids in a namespace's logs begin. The first bit is clear, so it is never the key of a slot."""
    return (zlib.crc32(namespace.encode()) >> 1).to_bytes(PREFIX_BYTES)


def sequence_of(offset: bytes) -> int:
    """Return the sequence number of an entry's transaction."""
    return int.from_bytes(offset[:SEQUENCE_BYTES])


def append(log: int, namespace: str, transaction: bytes, ordinal: int, entry: LogEntry, entity_key: bytes) -> Write:
    """Return the write of an entry. Its version may be 0 if it follows the write of its entity in one write set.

    The random half of the transaction's id stands in for the sequence, so that appends never wait for each other.
    """
    uuid = prefix_of(namespace) + transaction[-SEQUENCE_BYTES:] + ordinal.to_bytes(ORDINAL_BYTES)
    return Write(APPEND, log, uuid, _encode(entry), None, False, "" if entry.version else entity_key.hex())


def is_valid_append(write: Write) -> bool:
    """Whether `Sequencer` keeps a write's placement, and its document valid JSON."""
    return write.collection >= HASHED_IDS and (not write.name or write.document.startswith(_UNVERSIONED))


class Sequencer:
    """Completes the appends of one write set."""

    def __init__(
        self, transaction: bytes, version: int, intents: Iterable[Intent], changes: Sequence[EntityChange]
    ) -> None:
        """`version` is the first that the command takes, and `changes` are those that precede the appends."""
        # A large transaction appends in several steps, which all get the number of the first.
        earlier = [one.sequence for one in intents if one.appends and one.transaction == transaction]
        self._sequence = min(earlier, default=version).to_bytes(SEQUENCE_BYTES)
        self._versions = {change.write.entity_key.hex(): change.version for change in changes}

    def complete(self, write: Write) -> Write:
        """Return an append with its sequence number, and the version of its entity."""
        uuid, document = write.uuid[:PREFIX_BYTES] + self._sequence + write.uuid[-ORDINAL_BYTES:], write.document
        if version := self._versions.get(write.name):
            document = b"[%d,%b" % (version, document.removeprefix(_UNVERSIONED))
        return msgspec.structs.replace(write, uuid=uuid, document=document, name="")
