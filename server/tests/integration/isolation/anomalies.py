"""Interleavings that try to provoke each anomaly of Hermitage (github.com/ept/hermitage); each returns whether it did.

Rows 1 and 2 begin as 10 and 20; rows 3 and 4 do not exist. All four are in different shards, and the shard of row 1 is
the home shard of a transaction that writes it.
"""

from __future__ import annotations

from server.tests.integration.isolation.schedule import Schedule
from server.tests.integration.isolation.scripts import Fail, Get, Increment, Pause, Put, Select
from themis_server.statemachine.commands.command import Commit, Resolve

_MIXED = ([11, 22], [12, 21])


async def writes_interleave(schedule: Schedule) -> bool:
    first = await schedule.writer(Put(1, 11), Pause(), Put(2, 21))
    await schedule.write(Put(1, 12), Put(2, 22))
    await first.finish()
    return await schedule.values() in _MIXED


async def writes_overtake_a_prepared_transaction(schedule: Schedule) -> bool:
    return await _overwrite_while_held(schedule, Commit)


async def writes_overtake_a_committed_intent(schedule: Schedule) -> bool:
    return await _overwrite_while_held(schedule, Resolve)


async def _overwrite_while_held(schedule: Schedule, command: type) -> bool:
    first = await schedule.held_before(command, Put(1, 11), Put(2, 21))
    second = await schedule.writer(Put(1, 12), Put(2, 22))
    assert await first.finish() is not None
    assert await second.finish() is not None
    return await schedule.values() in _MIXED


async def read_of_a_writer_that_fails(schedule: Schedule) -> bool:
    writer = await schedule.writer(Put(1, 101), Put(2, 201), Pause(), Fail())
    during = await schedule.read(Select(100))
    assert await writer.finish() is None
    return [during, await schedule.read(Select(100, by_key=True))] != [[[]], [[]]]


async def read_of_an_intent_that_is_aborted(schedule: Schedule) -> bool:
    writer = await schedule.held_before(Commit, Get(1), Put(1, 101), Put(2, 201))
    await schedule.write(Put(1, 11))
    reader = await schedule.reader(Get(2), Select(100))
    assert await writer.finish() is None
    return await reader.finish() != [20, []]


async def read_between_two_writes_of_a_row(schedule: Schedule) -> bool:
    writer = await schedule.writer(Put(1, 101), Pause(), Put(1, 11))
    reads = await schedule.read(Get(1), Select(100))
    await writer.finish()
    return reads != [10, []]


async def writers_read_each_other(schedule: Schedule) -> bool:
    first = await schedule.writer(Put(1, 11), Pause(), Get(2))
    second = await schedule.writer(Put(2, 22), Pause(), Get(1))
    return [await first.finish(), await second.finish()] == [[22], [11]]


async def lookups_between_the_writes(schedule: Schedule) -> bool:
    writer = await schedule.writer(Put(1, 11), Pause(), Put(2, 21))
    reads = await schedule.read(Get(1), Get(2))
    await writer.finish()
    return reads == [11, 20]


async def lookups_before_an_intent_is_resolved(schedule: Schedule) -> bool:
    writer = await schedule.held_before(Resolve, Put(1, 11), Put(2, 21))
    reader = await schedule.reader(Get(1), Get(2))
    await writer.finish()
    return await reader.finish() == [11, 20]


async def scan_older_than_a_lookup(schedule: Schedule) -> bool:
    reader = await schedule.reader(Select(), Pause(), Get(1), Select(15))
    await schedule.write(Put(1, 11), Put(2, 21))
    return await reader.finish() == [[10, 20], 11, [20]]


async def insert_between_two_selections(schedule: Schedule) -> bool:
    reader = await schedule.reader(Select(30), Pause(), Select(25), Select(30, by_key=True))
    await schedule.write(Put(3, 30))
    reads = await reader.finish()
    return reads is not None and reads[0] == [] and [30] in reads


async def two_increments(schedule: Schedule) -> bool:
    parties = [await schedule.writer(Get(1), Pause(), Increment(1)) for _ in range(2)]
    commits = [await party.finish() is not None for party in parties]
    assert any(commits)
    return await schedule.values() != [10 + sum(commits), 20]


async def transfer_between_two_lookups(schedule: Schedule) -> bool:
    reader = await schedule.reader(Get(1), Pause(), Get(2))
    await schedule.write(Put(1, 12), Put(2, 18))
    await schedule.values()  # a strong read waits for the intent, which an eventual one would miss
    return await reader.finish() == [10, 18]


async def transfer_between_a_scan_and_a_lookup(schedule: Schedule) -> bool:
    reader = await schedule.reader(Select(), Pause(), Get(1))
    await schedule.write(Put(1, 12), Put(2, 18))
    return await reader.finish() == [[10, 20], 12]


async def each_writes_what_the_other_scanned(schedule: Schedule) -> bool:
    parties = [await schedule.writer(Select(), Pause(), Put(row, 0)) for row in (1, 2)]
    return [await party.finish() for party in parties] == [[[10, 20]], [[10, 20]]]


async def each_inserts_what_the_other_found_absent(schedule: Schedule) -> bool:
    parties = [await schedule.writer(Select(30, by_key=True), Pause(), Put(row, 30)) for row in (3, 4)]
    return [await party.finish() for party in parties] == [[[]], [[]]]


async def each_writes_what_the_other_read(schedule: Schedule) -> bool:
    parties = [await schedule.writer(Get(1), Get(2), Pause(), Put(row, 0)) for row in (1, 2)]
    return [await party.finish() for party in parties] == [[10, 20], [10, 20]]


async def each_inserts_what_the_other_selected(schedule: Schedule) -> bool:
    parties = [await schedule.writer(Select(30), Pause(), Put(row, 30)) for row in (3, 4)]
    return [await party.finish() for party in parties] == [[[]], [[]]]


SCENARIOS = {
    "G0": [writes_interleave, writes_overtake_a_prepared_transaction, writes_overtake_a_committed_intent],
    "G1a": [read_of_a_writer_that_fails, read_of_an_intent_that_is_aborted],
    "G1b": [read_between_two_writes_of_a_row],
    "G1c": [writers_read_each_other],
    "OTV": [lookups_between_the_writes, lookups_before_an_intent_is_resolved, scan_older_than_a_lookup],
    "PMP": [insert_between_two_selections],
    "P4": [two_increments],
    "G-single": [transfer_between_two_lookups, transfer_between_a_scan_and_a_lookup],
    "G2-item": [each_writes_what_the_other_read, each_writes_what_the_other_scanned],
    "G2": [each_inserts_what_the_other_found_absent, each_inserts_what_the_other_selected],
}
AMONG_WRITERS = frozenset({"G0", "G1c", "P4", "G2-item", "G2"})
"""Anomalies in which every party writes, so that they do not apply to a query that only reads."""
