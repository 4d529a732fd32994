"""Exclusive locks of queries, between nodes that share nothing but a record."""

from __future__ import annotations

import asyncio

import pytest

from themis_server.coordinator.writes.locks import HeldLocks, LockManager
from themis_server.errors import ErrorCode, ThemisServerError, not_ready

LEASE_S = 0.1


class Node:
    """A node's way to the records, which can be cut."""

    def __init__(self, records: dict[str, bytes], lease_s: float = LEASE_S) -> None:
        self.records = records
        self.is_cut_off = False
        self.locks = LockManager(self._swap, lease_s)

    async def _swap(self, name: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        await asyncio.sleep(0)
        if self.is_cut_off:
            raise not_ready("cut off")
        if self.records.get(name, b"") == expected:
            self.records[name] = wanted
        return self.records.get(name, b"")

    async def hold(self, *collections: str) -> HeldLocks:
        held = HeldLocks(self.locks, "app", collections)
        try:
            await held.acquired()
        except BaseException:
            held.release()
            raise
        return held


async def test_one_query_at_a_time_holds_collections_in_whichever_order_it_names_them() -> None:
    records: dict[str, bytes] = {}
    nodes, inside = [Node(records, 60), Node(records, 60)], list[int]()

    async def query(number: int) -> None:
        held = await nodes[number % 2].hold(*("ab" if number % 3 else "ba"))
        inside.append(number)
        await asyncio.sleep(0)
        await held.confirm()
        assert inside == [number]
        inside.clear()
        held.release()

    await asyncio.wait_for(asyncio.gather(*map(query, range(8))), 30)
    await asyncio.wait([task for node in nodes for task in node.locks.holders])
    assert set(records.values()) == {b""}


async def test_the_lock_of_a_lost_node_is_taken_over_and_its_holder_fails() -> None:
    records: dict[str, bytes] = {}
    lost, other = Node(records), Node(records)
    first = await lost.hold("a")
    lost.is_cut_off = True

    second = None
    async with asyncio.timeout(30):
        while second is None:  # none of these queries waits as long as a lease
            try:
                second = await asyncio.wait_for(other.hold("a"), LEASE_S / 2)
            except TimeoutError:
                continue

    lost.is_cut_off = False
    with pytest.raises(ThemisServerError) as told:
        await first.confirm()
    assert told.value.code == ErrorCode.QUERY_CONFLICT
    first.release()
    await asyncio.wait(lost.locks.holders)
    await second.confirm()
    second.release()
    await asyncio.wait(other.locks.holders)


async def test_a_failure_to_acquire_a_lock_is_reported() -> None:
    node = Node({})
    node.is_cut_off = True
    with pytest.raises(ThemisServerError, match="cut off"):
        await node.hold("a")
