"""The source's list of the entities and rows of points in a moving range, so that only the copy has to search for them.

    pages    the keys that the copy has found, stored under the last one
    deltas   for each key that has changed since the move began: its tally now, less its tally then

Together they name every row of the range. And in any view, the tally of some rows less their deltas is their tally at
the beginning of the move, so the copy can add that up without holding one view.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import msgspec

from themis_server.statemachine.commands.moves import Tally
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

_DELTA, _PAGE = b"D", b"P"
_PAGE_KEYS: Final = 256
_AFTER_DATA: Final = keys.after_prefix(move_rows.POINTS)

_decode_page: Final = msgspec.msgpack.Decoder(list[bytes]).decode
_decode_tally: Final = msgspec.msgpack.Decoder(Tally).decode


def create(overlay: Overlay, shard: int) -> None:
    """Begin an empty manifest."""
    overlay.put(keys.move_manifest(shard), b"")


def exists(reader: Reader, shard: int) -> bool:
    """Whether a shard has a manifest: not as a target, nor in a move that began under rules version 3."""
    return reader.get(keys.move_manifest(shard)) is not None


def delete(overlay: Overlay, shard: int) -> None:
    """Remove the manifest."""
    overlay.delete_range(keys.move_manifest(shard), keys.after_prefix(keys.move_manifest(shard)))


def add_keys(overlay: Overlay, shard: int, found: Sequence[bytes]) -> None:
    """Append keys; they ascend across all calls."""
    for start in range(0, len(found), _PAGE_KEYS):
        page = found[start : start + _PAGE_KEYS]
        overlay.put(keys.move_manifest(shard) + _PAGE + page[-1], msgspec.msgpack.encode(page))


def add_delta(overlay: Overlay, shard: int, key: bytes, delta: Tally) -> None:
    """Record the change of a row."""
    move_rows.add_to_stored(overlay, keys.move_manifest(shard) + _DELTA + key, delta)


def next_keys(reader: Reader, shard: int, start: bytes, limit: int) -> list[bytes]:
    """Return the keys from `start` on, ascending; fewer than `limit` only at the end. Their rows may be deleted."""
    pages, found = keys.move_manifest(shard) + _PAGE, list[bytes]()
    while len(found) < limit:
        seek = found[-1] + b"\0" if found else start
        stored = list(reader.scan(pages + seek, pages + _AFTER_DATA, limit // _PAGE_KEYS + 2))
        if not stored:
            break
        found += [key for _, page in stored for key in _decode_page(page) if key >= start]
    end = found[limit - 1] if len(found) >= limit else _AFTER_DATA
    changed = {key for key, _ in deltas(reader, shard, start, end, limit)}.difference(found)
    return sorted([*found, *changed])[:limit]


def deltas(reader: Reader, shard: int, start: bytes, end: bytes, limit: int) -> list[tuple[bytes, Tally]]:
    """Return the first deltas with start <= key < end."""
    prefix = keys.move_manifest(shard) + _DELTA
    return [(key[len(prefix) :], _decode_tally(raw)) for key, raw in reader.scan(prefix + start, prefix + end, limit)]


def key_at(cursor: bytes | None) -> bytes:
    """Return where a cursor of the copy is among the keys of a manifest."""
    if cursor is None or cursor.startswith(move_rows.RECORD):
        return _AFTER_DATA
    return cursor if cursor.startswith(move_rows.DATA) else b""
