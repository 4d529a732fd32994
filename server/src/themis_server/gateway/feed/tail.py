"""Reads the latest writes to a collection for the server's own use, whatever its options. Only each key is in order."""

from __future__ import annotations

from functools import partial
from typing import Final

import msgspec

from themis_server.gateway.routing import rerouting
from themis_server.gateway.shards.operations import Shards
from themis_server.query.commit.writing_store import Changes
from themis_server.shard.protocol.wire import PAGE_MAX, FeedCursor, FeedPart, FeedResult

_PAGE_BYTES: Final = 2 << 20

_decode: Final = msgspec.msgpack.Decoder(list[FeedCursor]).decode


async def read_changes(shards: Shards, collection: int, position: bytes) -> Changes:
    """Return a page of the writes after a position; only a new position if it is empty or a range has moved."""
    cursors = {cursor.group: cursor for cursor in _decode(position)} if position else {}
    results = await rerouting.repeat_after_moves(partial(_read, shards, collection, cursors))
    epochs = {result.end.group: result.end.epoch for result in results if not result.gap}
    if not cursors or epochs != {group: cursor.epoch for group, cursor in cursors.items()}:
        heads = await rerouting.repeat_after_moves(partial(_read, shards, collection, {}))
        return Changes(msgspec.msgpack.encode([head.end for head in heads]), None)
    documents: list[tuple[bytes, bytes | None]] = []
    size = 0
    for result in results:
        if size >= _PAGE_BYTES:  # each shard returns at least one document, however large
            break
        documents += [(item.uuid, item.stored) for item in result.items]
        size += sum([len(item.stored or b"") for item in result.items])
        cursors[result.end.group] = result.end
    has_more = size >= _PAGE_BYTES or any([result.more for result in results])
    return Changes(msgspec.msgpack.encode(list(cursors.values())), documents, has_more)


async def _read(shards: Shards, collection: int, cursors: dict[int, FeedCursor]) -> list[FeedResult]:
    places = shards.routing.placements(collections=[collection])
    share = _PAGE_BYTES // len(places)
    parts = [(one, FeedPart(one.group, 0, collection, cursors.get(one.group), PAGE_MAX, share)) for one in places]
    return [result for result, _ in await shards.feed(parts)]
