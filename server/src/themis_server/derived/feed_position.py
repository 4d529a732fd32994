"""A position in a shard's change feed that stays valid across restarts, and the keys written after it.

A version alone is not enough: the state can be rolled back and then reach the same version by other writes. So a
position includes one event as a witness, which only the same history contains.
"""

from __future__ import annotations

import asyncio
from typing import Final

import msgspec

from themis_server.polling import poll, stop_at
from themis_server.statemachine.contents import collection_stats, events
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys
from themis_server.storage.engine import Reader

_PAGE_EVENTS: Final = 256
"""Decoding this many events blocks the event loop for half a millisecond."""
_EVENTS_MAX: Final = 2_000_000
"""Replaying more takes longer than rebuilding most files."""
_POLL_S: Final = 0.02


class StaleFileError(Exception):
    """A derived file cannot be brought up to date; the message says why."""


class FeedPosition(msgspec.Struct, array_like=True, frozen=True):
    """The state of a collection in one shard at one moment. Stored in manifests."""

    shard: int
    version: int
    """The shard's last version."""
    horizon: int
    """The oldest version for which the shard had events."""
    tally: bytes | None
    """The encoded statistics of the collection."""
    witness: tuple[int, bytes] | None
    """A recent event with its version; None if the events were trimmed."""


def current_position(state: Reader, shard: int, collection: int) -> FeedPosition | None:
    """Return the current position; None under rules version 1, where writes may leave no events."""
    machine = load_state(state, shard)
    if not machine.rules:
        return None
    tally = state.get(keys.count(shard, collection))
    written = collection_stats.decode(tally).version
    version = max(machine.last_version, written)  # writes continue between the two reads
    # Time series points consume versions but have no events.
    witnesses = [(at, event) for at in (version, written) if (event := events.get(state, shard, at)) is not None]
    return FeedPosition(shard, version, _horizon(state, shard), tally, witnesses[0] if witnesses else None)


async def keys_written_since(
    state: Reader, position: FeedPosition, collection: int, keys_max: int, until_s: float
) -> set[bytes]:
    """Return a superset of the keys of a collection that were written after a position.

    Args:
        state: the node's storage.
        position: the position.
        collection: the id of the collection.
        keys_max: the most keys worth returning.
        until_s: the event loop time until which to wait for log replay to restore writes lost in a power failure.

    Raises:
        StaleFileError: the keys cannot be determined.
    """
    shard = position.shard
    if state.get(keys.dropped(shard, collection)) is not None:
        raise StaleFileError("the collection was dropped")
    if _is_unchanged(state, position, collection):
        return set()
    stop = stop_at(until_s, asyncio.get_running_loop().time)
    if not await poll(lambda: load_state(state, shard).last_version >= position.version, _POLL_S, stop):
        raise StaleFileError("the shard's state was rolled back")
    written = collection_stats.decode(state.get(keys.count(shard, collection))).version
    if not load_state(state, shard).rules or _horizon(state, shard) < position.horizon:
        raise StaleFileError("the shard's state was rolled back")
    is_witnessed = position.witness is None or events.get(state, shard, position.witness[0]) == position.witness[1]
    if not is_witnessed or (written <= position.version and written != collection_stats.decode(position.tally).version):
        raise StaleFileError("the shard's history differs or was trimmed")
    found = await _keys_in_events(state, shard, collection, range(position.version + 1, written + 1), keys_max)
    if _horizon(state, shard) > position.version + 1:  # checked last: events may be trimmed during the read
        raise StaleFileError("the events since the checkpoint were trimmed")
    return found


def _is_unchanged(state: Reader, position: FeedPosition, collection: int) -> bool:
    """Whether the collection is unchanged. This needs no events, but a surviving witness must match."""
    tally = state.get(keys.count(position.shard, collection))
    if tally != position.tally or (tally is not None and not collection_stats.decode(tally).version):
        return False  # rules version 1 stored no version
    return position.witness is None or events.get(state, position.shard, position.witness[0]) in (
        None,
        position.witness[1],
    )


async def _keys_in_events(state: Reader, shard: int, collection: int, versions: range, keys_max: int) -> set[bytes]:
    """Return the collection's keys in a range of events, yielding to the event loop between pages."""
    prefix, found = keys.entity_prefix(shard, collection), set[bytes]()
    start = versions.start
    for _ in range(_EVENTS_MAX // _PAGE_EVENTS):
        page = events.scan(state, shard, start, versions.stop, _PAGE_EVENTS)
        for _, stored in page:
            event = events.decode(stored)
            if isinstance(event, events.MoveEvent):
                raise StaleFileError("the shard's hash ranges have changed")
            if event.collection == collection:
                if isinstance(event, events.DropEvent):
                    raise StaleFileError("the collection was dropped")
                if isinstance(event, events.IngestEvent):
                    raise StaleFileError("the collection was loaded in bulk")
                found.add(prefix + event.uuid)
        if len(found) > keys_max:
            break
        if len(page) < _PAGE_EVENTS:
            return found
        start = page[-1][0] + 1
        await asyncio.sleep(0)
    raise StaleFileError("too many writes since the checkpoint")


def _horizon(state: Reader, shard: int) -> int:
    return int.from_bytes(state.get(keys.horizon(shard)) or b"")
