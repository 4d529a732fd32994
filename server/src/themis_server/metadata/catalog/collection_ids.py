"""Allocates collection ids, which are never reused, and the slots of colocated namespaces.

    /catalog/next_id            the next id of a collection that is not colocated
    /catalog/slots/{slot}       how many ids the slot has given out; it outlives the slot's namespaces
    /catalog/skipped_serials    added to the count of every slot

A recovery may lose the latest allocations, also those in a slot that has no counter yet. So it raises both `NEXT_ID`
and `SKIPPED`.

A change advances its counter in its own transaction, so concurrent ones conflict. After a conflict, a node takes the
ids of that counter in blocks, and its changes do not compare the counter at all.
"""

from __future__ import annotations

import asyncio
import random
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import FREES_SPACE, MetadataStore, Put, Value
from themis_server.storage.placement import HASHED_IDS, SERIALS, colocated_id

NEXT_ID: Final = "/catalog/next_id"
SKIPPED: Final = "/catalog/skipped_serials"
_SLOTS: Final = "/catalog/slots/"
COUNTERS: Final = (NEXT_ID, SKIPPED, _SLOTS)
"""The prefixes of all these keys. Their values never decrease."""
IDS_SKIPPED: Final = 1000
"""By a recovery: a collection that was created just before the loss may be unknown to all nodes, yet have data."""
_SERIALS_LEFT_MIN: Final = 10_000
"""A slot with fewer gets no new namespace."""
_SPARE_IDS: Final = 32
"""How many more than it needs a node takes in a block. Those that are left at its stop are never used."""
_ZERO: Final = Value(b"0", 0)


class Allocation(NamedTuple):
    """Consecutive ids. They are taken once a transaction with these comparisons and puts commits."""

    first: int
    compares: dict[str, int]
    puts: tuple[Put, ...]


class IdAllocator:
    """The id counters, and the namespaces in each slot. The catalog keeps it current. Event loop only."""

    def __init__(self, store: MetadataStore) -> None:
        self._store = store
        self._counters: dict[int, Value] = {}
        self._skipped = _ZERO
        self.slots: dict[str, int] = {}
        """The slot of each colocated namespace; always the same object."""
        self._spare: dict[str, range] = {}
        """The rest of this node's block, for each counter that has had a conflict."""
        self._taking = defaultdict[str, asyncio.Lock](asyncio.Lock)

    def apply(self, key: str, data: bytes | None, revision: int) -> None:
        """Follow a change of one of the `COUNTERS`."""
        value = _ZERO if data is None else Value(data, revision)
        if key == SKIPPED:
            self._skipped = value
        elif key.startswith(_SLOTS):
            self._counters[int(key.removeprefix(_SLOTS))] = value

    def clear(self) -> None:
        """Forget everything, before the catalog is loaded."""
        self._counters, self._skipped = {}, _ZERO
        self.slots.clear()
        self._spare = dict.fromkeys(self._spare, range(0))

    def note_conflict(self, compared: Iterable[str]) -> None:
        """Take blocks from the counters among the keys that a failed transaction has compared."""
        for key in compared:
            if key.startswith((NEXT_ID, _SLOTS)):
                self._spare.setdefault(key, range(0))

    async def take(self, slot: int | None, count: int = 1) -> Allocation:
        """Return unused ids of a slot, or hashed ones; raises quota_exceeded if there are too few."""
        key = NEXT_ID if slot is None else f"{_SLOTS}{slot}"
        if key not in self._spare:
            return await self.at_counter(slot, count)
        async with self._taking[key]:
            while len(spare := self._spare[key]) < count:
                try:
                    block = await self.at_counter(slot, count + _SPARE_IDS)
                except ThemisServerError as error:
                    if error.code != ErrorCode.QUOTA_EXCEEDED:
                        raise
                    return await self.at_counter(slot, count)
                # A truncate needs ids on a full disk too.
                if await self._store.transaction(block.compares, [*block.puts, FREES_SPACE]) is not None:
                    self._spare[key] = range(block.first, block.first + count + _SPARE_IDS)
            self._spare[key] = spare[count:]
        return Allocation(spare.start, {}, ())

    async def at_counter(self, slot: int | None, count: int) -> Allocation:
        """Like `take`, but always the next ids of the counter."""
        if slot is not None:
            counter, skipped = await asyncio.gather(self._store.get(f"{_SLOTS}{slot}"), self._store.get(SKIPPED))
            return _in_slot(slot, count, counter or _ZERO, skipped or _ZERO)
        counter = await self._store.get(NEXT_ID) or Value(b"1", 0)
        first = int(counter.data)
        if first + count > HASHED_IDS:
            raise _exhausted("the cluster", HASHED_IDS, "restore a backup into a new cluster")
        return Allocation(first, {NEXT_ID: counter.revision}, (Put(NEXT_ID, b"%d" % (first + count)),))

    def reserve(self, slot: int) -> Allocation:
        """Like `at_counter`, for a slot that was just chosen: the transaction fails if another has chosen it too."""
        return _in_slot(slot, 1, self._counters.get(slot, _ZERO), self._skipped)

    def choose_slot(self, candidates: Iterable[Sequence[int]]) -> int:
        """Return a slot of the shard with the fewest namespaces, given each shard's slots; a shared one only at need.

        Ties are broken at random, so that concurrent creations rarely conflict.

        Raises:
            ThemisServerError: quota_exceeded, if every slot is nearly out of ids.
        """
        tenants, counters = Counter(self.slots.values()), self._counters
        used_max = SERIALS - _SERIALS_LEFT_MIN - int(self._skipped.data)
        shared: list[int] = []
        for slots in sorted(candidates, key=lambda slots: (_count_in(tenants, slots), random.random())):
            # A slot that has a counter but no namespace may be the target of a conversion, so it comes second.
            if used_max >= 0 and (unused := [slot for slot in slots if slot not in counters]):
                return random.choice(unused)
            usable = [slot for slot in slots if int(counters.get(slot, _ZERO).data) <= used_max]
            if vacant := [slot for slot in usable if slot not in tenants]:
                return random.choice(vacant)
            shared += usable
        if not shared:
            raise _exhausted("every slot", SERIALS, 'create the namespace with the placement "hashed"')
        return min(shared, key=tenants.__getitem__)


def skip_ids(stored: Callable[[str], bytes | None]) -> dict[str, bytes]:
    """Return the counters that a recovery writes, given the last known value of each."""
    return {key: b"%d" % (int(stored(key) or first) + IDS_SKIPPED) for key, first in ((NEXT_ID, 1), (SKIPPED, 0))}


def _count_in(tenants: Mapping[int, int], slots: Sequence[int]) -> int:
    return sum(filter(None, map(tenants.get, slots)))


def _in_slot(slot: int, count: int, counter: Value, skipped: Value) -> Allocation:
    key, used = f"{_SLOTS}{slot}", int(counter.data)
    serial = used + int(skipped.data)
    if count and serial + count > SERIALS:
        raise _exhausted("the slot of this colocated namespace", SERIALS, "convert the namespace to hashed and back")
    compares = {key: counter.revision, SKIPPED: skipped.revision}
    return Allocation(colocated_id(slot, serial), compares, (Put(key, b"%d" % (used + count)),))


def _exhausted(owner: str, limit: int, remedy: str) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.QUOTA_EXCEEDED,
        f"{owner} has used up its {limit:,} ids for collections and unique indexes, dropped ones included; {remedy}",
        quota="collections",
        usage=limit,
        limit=limit,
    )
