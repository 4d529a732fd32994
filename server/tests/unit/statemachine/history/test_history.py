"""The history is part of the replicated state, and knows what it lacks."""

from random import Random

import pytest
from msgspec.structs import replace

from server.tests.unit.replication.snapshot.states import content, pinned, staged
from server.tests.unit.statemachine.harness import NOW_MS, SHARD, MachineHarness, delete, put
from themis_server.shard.protocol.history_wire import HistoryGap, HistoryPart, HistoryResult, OfCollection, OfWrite
from themis_server.shard.reads.history import StoredHistory
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    ActivateRules,
    DropCollection,
    Mutate,
    Prepare,
    PreparePiece,
    Resolve,
    WriteSet,
)
from themis_server.statemachine.commands.history import (
    CloseExtents,
    CloseSegment,
    EraseHistory,
    TrimExtents,
    TrimHistory,
    WriteLabel,
)
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.history import history_format
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay

LABEL = WriteLabel(b"12345678", NOW_MS, "ann", 1, (1, 2), (), "UPDATE ? IN users")


def read(harness, query):
    return StoredHistory(harness.engine, SHARD).read(HistoryPart(SHARD, 0, query, 1 << 20), HistoryResult("", 0, 0))


def random_command(chance, harness):
    label = chance.choice(
        [replace(LABEL, id=chance.randbytes(8)), replace(LABEL, recorded=(1,), unrecorded=(2,)), None]
    )
    uuids = chance.sample(range(30), chance.choice([1, 12]))
    writes = tuple([chance.choice([put, put, delete])(one, collection=chance.randint(1, 2)) for one in uuids])
    segment, transaction = history_format.load_open_segment(harness.engine, SHARD).number, chance.randbytes(16)
    head = transaction, 1, SHARD, transaction, 1000, WriteSet(writes, 100, 10_000, 0, 0, label=label)
    extents = history_format.load_extents(harness.engine, SHARD, segment)
    if harness.machine.intents:
        return Resolve(harness.machine.intents[0].transaction, (harness.machine.intents[0].version,))
    return chance.choice(
        [
            *[Mutate(writes, 100, atomic=atomic, label=label) for atomic in (False, False, True)],
            Prepare(*head),
            PreparePiece(*head, seals=True),
            CloseSegment(segment, NOW_MS),
            TrimHistory(max(segment - 3, 0)),
            EraseHistory(1, writes[0].uuid),
            *[Mutate(writes[:1], 100, label=label, is_single=True)] * 3,
            CloseExtents(tuple([one.id for one in extents])),
            TrimExtents(tuple([one.id for one in extents[:1]])),
        ]
    )


@pytest.mark.parametrize("seed", range(3))
def test_the_history_has_the_same_bytes_however_entries_are_batched_and_restarted(seed):
    chance, first, second, commands = Random(seed), MachineHarness(), MachineHarness(), []
    for step in range(120):
        commands.append(DropCollection(2) if step == 100 else random_command(chance, first))
        first.entry(commands[-1])
    overlay = Overlay(second.engine)
    for command in commands:
        second.apply_into(overlay, command)
        if chance.random() < 0.2:
            second.engine.write(overlay)
            overlay, second.machine = Overlay(second.engine), DataMachine(SHARD, second.engine)
    second.engine.write(overlay)
    assert first.content() == second.content()
    history = list(first.engine.scan(*keys.history_range(SHARD)))
    assert len(history) > 20
    for segment in history_format.load_segments(first.engine, SHARD):
        extents = history_format.load_extents(first.engine, SHARD, segment.number)
        assert segment.extent_bytes == sum([one.size_bytes for one in extents])
    assert keys.history_range(SHARD) in keys.group_ranges(SHARD)


def test_a_replica_has_the_history_of_its_snapshot_and_goes_on_with_it():
    chance, leader, lagging = Random(1), MachineHarness(), MachineHarness()
    lagging.mutate(put(99), label=LABEL)
    leader.mutate(put(1), label=LABEL)
    leader.entry(CloseSegment(1, NOW_MS), TrimHistory(1))
    since = leader.machine.state.last_version
    for number in range(3):
        leader.mutate(put(1, b'{"n":%d}' % number), put(2 + number), label=LABEL)
        leader.entry(CloseSegment(2, NOW_MS))
    load = staged(lagging.engine, pinned(leader.engine, SHARD)).load
    list(lagging.engine.replace(keys.group_ranges(SHARD), load, verify=True))
    lagging.machine = DataMachine(SHARD, lagging.engine)

    records = read(lagging, OfCollection(1, since, b"")).records
    assert [values.document_of(one.before) for one in records if one.before] == [b"{}", b'{"n":0}', b'{"n":1}']
    assert (len(records), read(lagging, OfCollection(1, since - 1, b"")).gap) == (6, HistoryGap.TRIMMED)
    for _ in range(20):
        command = random_command(chance, leader)
        assert leader.entry(command) == lagging.entry(command)
    assert content(lagging.engine, SHARD) == content(leader.engine, SHARD)


def test_what_was_written_before_the_upgrade_is_refused():
    harness = MachineHarness(by_rules=rules.HISTORY - 1)
    harness.mutate(put(1), label=LABEL)
    assert not list(harness.engine.scan(*keys.history_range(SHARD)))
    assert read(harness, OfCollection(1, 0, b"")).gap == HistoryGap.UNRECORDED
    harness.entry(ActivateRules(rules.HISTORY))
    since = harness.machine.state.last_version
    harness.mutate(put(1, b'{"n":1}'), label=LABEL)
    assert read(harness, OfCollection(1, since - 1, b"")).gap == HistoryGap.TRIMMED
    assert read(harness, OfWrite(LABEL.id, LABEL.began_ms, 0)).gap == HistoryGap.TRIMMED
    (record,) = read(harness, OfCollection(1, since, b"")).records
    assert record.before.endswith(b"{}")


def test_a_change_without_a_label_leaves_a_gap_in_its_collection_only():
    harness = MachineHarness()
    harness.mutate(put(1), put(1, collection=2), label=LABEL)
    since = harness.mutate(put(1)).version
    assert read(harness, OfCollection(1, since - 1, b"")).gap == HistoryGap.UNRECORDED
    assert read(harness, OfCollection(1, since, b"")).gap == HistoryGap.NONE
    assert len(read(harness, OfCollection(2, 0, b"")).records) == 1


def test_a_gateway_whose_clock_was_far_ahead_does_not_make_later_writes_look_trimmed():
    harness = MachineHarness()
    harness.mutate(put(1), label=replace(LABEL, began_ms=NOW_MS + 10**10))
    harness.entry(CloseSegment(1, NOW_MS), TrimHistory(1))
    assert read(harness, OfWrite(LABEL.id, NOW_MS + 61_000, 0)).gap == HistoryGap.NONE
