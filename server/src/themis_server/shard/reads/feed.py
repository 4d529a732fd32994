"""Reads one shard's part of a collection's change feed: its entities for the initial listing, then its change events.

An event holds no document, so the entity is read with it. If that has been written again, the history may have
the revision; otherwise the put is skipped, since the later event follows. Every document is thus delivered with the
write that stored it, and versions never go back.
Events stay here when their entities move to another shard; the gateway then reads those (see `gateway.feed.reader`).
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.shard.errors import Reason, Rejected
from themis_server.shard.protocol.wire import FeedCursor, FeedGap, FeedItem, FeedPart, WatchPart
from themis_server.shard.reads.history import StoredHistory
from themis_server.shard.replica import Replica
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.contents import events
from themis_server.storage import keys, values
from themis_server.storage.placement import placement_key

_EVENTS_MAX: Final = 1024
"""Events of all collections that one read examines; this many block the event loop for two milliseconds."""


class FeedPage(NamedTuple):
    """The items after a cursor, and the cursor after them."""

    items: list[FeedItem]
    end: FeedCursor
    more: bool = False
    gap: FeedGap = FeedGap.NONE
    fence: int = 0


def read(replica: Replica, part: FeedPart) -> FeedPage:
    """Read the next page; the replica must be current. Raises `Rejected` until the shard's deletes carry names."""
    if replica.view.rules < rules.NAMED_DELETES:
        raise Rejected(Reason.BUSY, f"{replica.shard_id} is still being upgraded; retry", retry_after_s=1)
    applied = replica.version  # before the statistics, which then cover every write up to it
    written = replica.stats(part.collection).version
    head = _cursor(replica.group, max(applied, written), written, replica.ownership.epoch)
    cursor = part.cursor
    if cursor is None:
        page = FeedPage([], head)
    elif _is_rolled_back(replica, cursor, head):
        page = FeedPage([], cursor, gap=FeedGap.ROLLED_BACK)
    elif part.probes:
        page = FeedPage(_probe(replica, part), cursor)
    elif part.after is not None:
        is_idle = written <= cursor.version and cursor.epoch == head.epoch
        page = _list_entities(replica, part, head if is_idle else cursor)  # so a long listing does not expire
    elif written <= cursor.version:
        page = FeedPage([], head)  # no events are needed, so the position of an idle collection never expires
    else:
        page = _read_events(replica, part, cursor, head)
    if fence := replica.engine.get(keys.write_fence(replica.group, part.collection)):
        page = page._replace(fence=int.from_bytes(fence))
    # Checked last: a drop during the read looks like an empty collection.
    return FeedPage([], head, gap=FeedGap.DROPPED) if replica.is_dropped(part.collection) else page


async def wait_for_write(watched: Sequence[tuple[Replica, WatchPart]]) -> None:
    """Return once any of the replicas has applied a write that its part asks for, or the parts' time has passed."""
    checked: dict[int, int] = {}

    def has_write() -> bool:
        # This runs after every apply on the node, so storage is read only for a shard that has advanced.
        for replica, part in watched:
            applied = replica.view.version
            if checked.get(part.group) != applied:
                checked[part.group] = applied
                if replica.stats(part.collection).version > part.version:
                    return True
        return False

    if watched:
        replica, part = watched[0]
        await replica.applied.watch(has_write, part.wait_ms / 1000)


def _list_entities(replica: Replica, part: FeedPart, cursor: FeedCursor) -> FeedPage:
    pairs, more = replica.page(part.collection, part.after or None, part.limit, part.bytes_max)
    items = [FeedItem(values.version_of(stored), uuid, values.name_of(stored), stored, True) for uuid, stored in pairs]
    return FeedPage(items, cursor, more)


def _probe(replica: Replica, part: FeedPart) -> list[FeedItem]:
    found = [events.get(replica.engine, replica.group, version) for version in part.probes]
    return [
        FeedItem(version, event.uuid, "", None, False)
        for version, encoded in zip(part.probes, found, strict=True)
        if encoded is not None
        and isinstance(event := events.decode(encoded), events.ChangeEvent)
        and event.collection == part.collection
    ]


def _read_events(replica: Replica, part: FeedPart, cursor: FeedCursor, head: FeedCursor) -> FeedPage:
    group = replica.group
    found = events.scan(replica.engine, group, cursor.version + 1, head.witness + 1, _EVENTS_MAX)
    if _horizon(replica) > cursor.version + 1:  # checked after the scan: events may be trimmed meanwhile
        return FeedPage([], cursor, gap=FeedGap.TRIMMED)
    history = _Revisions(replica, part.with_history)
    items: list[FeedItem] = []
    superseded: set[bytes] = set()
    version, witness, epoch, size = cursor.version, cursor.witness, cursor.epoch, 0
    for version, encoded in found:
        event = events.decode(encoded)
        if isinstance(event, events.MoveEvent):
            epoch = event.epoch
        if not isinstance(event, events.ChangeEvent) or event.collection != part.collection:
            continue
        witness = version
        item = _item(replica, version, event) or history.overwritten(version, event, epoch)
        if item is not None:
            superseded.discard(event.uuid)
            item = replace(item, epoch=epoch, before=history.before(version, event))
        else:
            superseded.add(event.uuid)
            item = FeedItem(version, event.uuid, "", None, False, epoch, is_superseded=True)
        if item.before is None and event.previous:
            item = history.with_remains(item, event.collection)
        if item.is_superseded and item.remains is None:
            continue
        items.append(item)
        size += len(item.stored or b"") + len(item.before or b"")
        if len(items) == part.limit or size >= part.bytes_max:
            break
    if found and version < head.witness:
        return FeedPage(items, _cursor(group, version, witness, epoch), more=True)
    return FeedPage(items, head, more=bool(superseded))


class _Revisions:
    """What the history adds to the events of one read."""

    def __init__(self, replica: Replica, is_wanted: bool) -> None:
        self._replica = replica
        self._loaded_at = replica.version
        self._history = StoredHistory(replica.engine, replica.group) if is_wanted else None

    def before(self, version: int, event: events.ChangeEvent) -> bytes | None:
        """Return the stored form before an event."""
        if self._history is None or not event.previous:
            return None
        return self._history.before(event.collection, event.uuid, version)

    def with_remains(self, item: FeedItem, collection: int) -> FeedItem:
        """Add what an erasure has left of the forms before and after an event."""
        if self._history is None or (remains := self._history.remains(collection, item.uuid, item.version)) is None:
            return item
        return replace(
            item, remains=remains, next_remains=self._history.next_remains(collection, item.uuid, item.version)
        )

    def overwritten(self, version: int, event: events.ChangeEvent, epoch: int) -> FeedItem | None:
        """Return what a put delivers whose document has been replaced; None if that is lost."""
        if self._history is None:
            return None
        if self._replica.view.version_ahead > self._loaded_at:  # the later write may have come during this read
            self._loaded_at = self._replica.version
            self._history = StoredHistory(self._replica.engine, self._replica.group)
        if (record := self._history.overwriter(event.collection, event.uuid, version)) is not None:
            return FeedItem(version, event.uuid, record.name, record.before, not event.previous)
        if epoch < self._replica.ownership.epoch:  # it may have been written elsewhere, and have come back
            return FeedItem(version, event.uuid, "", None, not event.previous, has_moved=True)
        return None


def _item(replica: Replica, version: int, event: events.ChangeEvent) -> FeedItem | None:
    """Return what an event delivers; None if a later write has replaced its document."""
    if event.op == WriteOp.DELETE:
        return FeedItem(version, event.uuid, event.name, None, False)
    stored = replica.get(event.collection, event.uuid)
    if stored is None and placement_key(event.collection, event.uuid) not in replica.ownership.ranges:
        return FeedItem(version, event.uuid, "", None, not event.previous, has_moved=True)
    if stored is None or values.version_of(stored) > version:
        return None
    return FeedItem(version, event.uuid, values.name_of(stored), stored, not event.previous)


def _is_rolled_back(replica: Replica, cursor: FeedCursor, head: FeedCursor) -> bool:
    """Whether the shard has lost writes that the consumer has seen. Versions alone cannot tell: they follow a clock."""
    if cursor.witness > head.witness or cursor.version > replica.view.version_ahead:
        return True
    if cursor.witness in (0, head.witness):
        return False
    return events.get(replica.engine, replica.group, cursor.witness) is None and _horizon(replica) <= cursor.witness


def _cursor(group: int, version: int, witness: int, epoch: int) -> FeedCursor:
    return FeedCursor(group, version, version - witness, epoch)


def _horizon(replica: Replica) -> int:
    return int.from_bytes(replica.engine.get(keys.horizon(replica.group)) or b"")
