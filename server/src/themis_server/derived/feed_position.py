"""How far a collection has come in a shard, said so that it holds in a later run; and what was written since.

Versions alone do not say it: a state may go back in time, and then pass the same version by other writes. So a position
has an event as its witness, which only the same history has.
"""

from __future__ import annotations

import asyncio
from typing import Final

import msgspec

from themis_server.statemachine import collection_stats, events
from themis_server.statemachine.machine import load_state
from themis_server.storage import keys
from themis_server.storage.engine import Reader

_PAGE_EVENTS: Final = 256
"""So many events take the event loop for half a millisecond."""
_EVENTS_MAX: Final = 2_000_000
"""To go through more would take longer than most files take to be made."""
_POLL_S: Final = 0.02


class StaleFileError(Exception):
    """What was kept cannot be brought up to date; the message says why."""


class FeedPosition(msgspec.Struct, array_like=True, frozen=True):
    """A collection in a shard, at one moment."""

    shard: int
    version: int
    """The last one of the shard."""
    horizon: int
    """From which version on it had events."""
    tally: bytes | None
    """What it had of the collection, as it is stored."""
    witness: tuple[int, bytes] | None
    """A late event, with its version; None if they were trimmed."""


def current_position(state: Reader, shard: int, collection: int) -> FeedPosition | None:
    """Return where a collection is now; None if later writes may leave no events, as by the first rules."""
    machine = load_state(state, shard)
    if not machine.rules:
        return None
    tally = state.get(keys.count(shard, collection))
    written = collection_stats.decode(tally).version
    version = max(machine.last_version, written)  # writes go on between the two reads
    # Points of series take versions, and have no events.
    witnesses = [(at, event) for at in (version, written) if (event := state.get(keys.event(shard, at))) is not None]
    return FeedPosition(shard, version, _horizon(state, shard), tally, witnesses[0] if witnesses else None)


async def keys_written_since(
    state: Reader, then: FeedPosition, collection: int, keys_max: int, until_s: float
) -> set[bytes]:
    """Return the keys of a collection that were written between a position and now, and perhaps later ones.

    Args:
        state: the state of the node.
        then: the position.
        collection: its number.
        keys_max: more keys than these are of no use.
        until_s: up to this time of the event loop the log may bring back what a power failure took from the state.

    Raises:
        Outdated: they cannot be told.
    """
    shard = then.shard
    if state.get(keys.dropped(shard, collection)) is not None:
        raise StaleFileError("the collection was dropped")
    if _is_unchanged(state, then, collection):
        return set()
    while load_state(state, shard).last_version < then.version:
        if asyncio.get_running_loop().time() >= until_s:
            raise StaleFileError("the state has gone back in time")
        await asyncio.sleep(_POLL_S)
    written = collection_stats.decode(state.get(keys.count(shard, collection))).version
    if not load_state(state, shard).rules or _horizon(state, shard) < then.horizon:
        raise StaleFileError("the state has gone back in time")
    is_witnessed = then.witness is None or state.get(keys.event(shard, then.witness[0])) == then.witness[1]
    if not is_witnessed or (written <= then.version and written != collection_stats.decode(then.tally).version):
        raise StaleFileError("the state has another history, or has forgotten it")
    found = await _keys_in_events(state, shard, collection, range(then.version + 1, written + 1), keys_max)
    if _horizon(state, shard) > then.version + 1:  # asked last: they may be trimmed while they are read
        raise StaleFileError("the events since were trimmed")
    return found


def _is_unchanged(state: Reader, then: FeedPosition, collection: int) -> bool:
    """Whether a collection is as it was; that takes no events, but one that is still there must not contradict."""
    tally = state.get(keys.count(then.shard, collection))
    if tally != then.tally or (tally is not None and not collection_stats.decode(tally).version):
        return False  # the first rules left no version
    return then.witness is None or state.get(keys.event(then.shard, then.witness[0])) in (None, then.witness[1])


async def _keys_in_events(state: Reader, shard: int, collection: int, versions: range, keys_max: int) -> set[bytes]:
    """Return the keys of a collection in some events; others get their turn in between."""
    prefix, found = keys.entity_prefix(shard, collection), set[bytes]()
    start, end = keys.event(shard, versions.start), keys.event(shard, versions.stop)
    for _ in range(_EVENTS_MAX // _PAGE_EVENTS):
        page = list(state.scan(start, end, _PAGE_EVENTS)) if start < end else []
        for _, stored in page:
            event = events.decode(stored)
            if event.collection == collection:
                if isinstance(event, events.DropEvent):
                    raise StaleFileError("the collection was dropped")
                found.add(prefix + event.uuid)
        if len(found) > keys_max:
            break
        if len(page) < _PAGE_EVENTS:
            return found
        start = page[-1][0] + b"\0"
        await asyncio.sleep(0)
    raise StaleFileError("too much was written since")


def _horizon(state: Reader, shard: int) -> int:
    return int.from_bytes(state.get(keys.horizon(shard)) or b"")
