"""The writes and locks of a large transaction in one shard: a row for each entity, so that they take no memory.

    's'                                     a shared lock
    'x'                                     an exclusive lock
    'w'  flags:1  replaced:4  stored...     a write with its exclusive lock; nothing is stored for a delete

`flags` holds the operation and whether it emits an event, and `replaced` the size of the committed entity.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from themis_server.statemachine.commands.command import Write
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.state.intents import Intent, Locks
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

PIECE_ROWS: Final = 1000
PIECE_BYTES: Final = 2 << 20
"""What one `Resolve` applies; other writes wait meanwhile. Both belong to the rules version."""
_SHARED: Final = b"s"
_EXCLUSIVE: Final = b"x"
_WRITE: Final = b"w"
_HEADER: Final = struct.Struct(">cBI")
_EMITS_EVENT: Final = 0x80
_ENTITY_KEY_BYTES: Final = 20

Piece = list[tuple[Write, bytes | None]]
"""As `StoredIntent.changes`."""


def as_staged(rows: Iterable[bytes | None], committed: Iterable[bytes | None]) -> Iterator[bytes | None]:
    """Yield entities as their transaction sees them, given the row and the committed form of each."""
    for row, stored in zip(rows, committed, strict=True):
        yield row[_HEADER.size :] or None if row is not None and row.startswith(_WRITE) else stored


class IntentRows:
    """The rows of one intent."""

    def __init__(self, shard: int, version: int, overlay: Overlay) -> None:
        self._prefix, self._end = keys.intent_rows_range(shard, version)
        self._overlay = overlay

    def get_each(self, entity_keys: Iterable[bytes]) -> Iterator[bytes | None]:
        """Return the rows of entities."""
        return self._overlay.get_each([self._prefix + key for key in entity_keys])

    def lock(self, entity_key: bytes, *, exclusive: bool) -> None:
        """Lock an entity, unless it has a lock that is as strong."""
        if self._overlay.get(key := self._prefix + entity_key) in (None, _SHARED):
            self._overlay.put(key, _EXCLUSIVE if exclusive else _SHARED)

    def write(self, changes: Sequence[EntityChange]) -> None:
        """Store changes in place of any earlier rows of their entities."""
        pending, prefix = self._overlay.pending, self._prefix
        for change in changes:
            write = change.write
            header = _HEADER.pack(_WRITE, write.op | write.emit_event * _EMITS_EVENT, len(change.before or b""))
            pending[prefix + change.key[-_ENTITY_KEY_BYTES:]] = header + (change.after or b"")

    def blocks(self, intent: Intent, locks: Locks) -> bool:
        """Whether the rows of `intent` conflict with locks that another transaction needs."""
        locked = {number.to_bytes(4) for number in intent.collections | intent.checked}
        exclusive, shared = [[key for key in some if key[:4] in locked] for some in locks]
        return any(self.get_each(exclusive)) or any(row not in (None, _SHARED) for row in self.get_each(shared))

    def piece(self, after: bytes) -> tuple[Piece, bytes | None]:
        """Return the next writes after an entity key, and the last key that was seen; None after all rows."""
        piece: Piece = []
        room, start = PIECE_BYTES, self._prefix + after + b"\0"
        for count, (key, row) in enumerate(self._overlay.scan(start, self._end, PIECE_ROWS), 1):
            if row.startswith(_WRITE):
                _, flags, replaced = _HEADER.unpack_from(row)
                number, uuid = int.from_bytes(key[-_ENTITY_KEY_BYTES:-16]), key[-16:]
                write = Write(flags & ~_EMITS_EVENT, number, uuid, b"", None, flags >= _EMITS_EVENT)
                piece.append((write, row[_HEADER.size :] or None))
                room -= len(row) + replaced
            if room <= 0 or count == PIECE_ROWS:
                return piece, key[-_ENTITY_KEY_BYTES:]
        return piece, None

    def delete(self) -> None:
        """Delete all rows."""
        self._overlay.delete_range(self._prefix, self._end)
