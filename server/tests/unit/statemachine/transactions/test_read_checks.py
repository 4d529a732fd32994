"""Range locks and reservations in one shard."""

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.statemachine.harness import SHARD, MachineHarness, delete, patch, put
from server.tests.unit.statemachine.transactions.test_transactions import apply, commit, finish, prepare, tx
from themis_server.indexes.secondary.entries import Index, equality_spans
from themis_server.indexes.secondary.range_reads import Measure, RangeRead
from themis_server.statemachine.commands.command import (
    DropCollection,
    Locked,
    Mutate,
    PreparePiece,
    SetIndexes,
    StepStatus,
)
from themis_server.statemachine.commands.read_checks import ReadChecks
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys

INDEX = Index(1, ("a",))
WRITES = [
    (put(3, b'{"a":1}'), True),
    (put(1, b'{"a":2}'), True),
    (patch(1, b'{"b":0}'), True),
    (patch(2, b'{"a":1}'), True),
    (delete(1), True),
    (put(3, b'{"a":2}'), False),
    (patch(2, b'{"a":0}'), False),
    (delete(2), False),
    (put(3, b'{"a":1}', collection=2), False),
]
"""Each with whether it touches the documents with a == 1."""


@pytest.fixture
def shard():
    made = MachineHarness()
    made.entry(SetIndexes(1, 1, "app", (INDEX,)))
    made.mutate(put(1, b'{"a":1}'), put(2, b'{"a":2}'))
    return made


def reading(command, value=1, digest=0, reservation=0):
    read = RangeRead(Measure.DOCUMENTS, digest, 1, tuple((1, *span) for span in equality_spans(INDEX, value)))
    reads, own = ReadChecks({}, [(1, read)]), tx(reservation) if reservation else b""
    return replace(command, write_set=replace(command.write_set, reads=reads, reservation=own))


@pytest.mark.parametrize(("write", "is_within"), WRITES)
@pytest.mark.parametrize(
    "writer", [lambda one: Mutate((one,), 100), lambda one: prepare(2, one), lambda one: commit(2, one)]
)
def test_a_range_lock_survives_a_restart_and_blocks_the_writes_within_it(shard, writer, write, is_within):
    apply(shard, reading(prepare(1)))
    shard.machine = DataMachine(SHARD, shard.engine)
    assert (apply(shard, writer(write)) == Locked(frozenset([tx(1)]))) == is_within


@pytest.mark.parametrize(("write", "is_within"), WRITES)
def test_a_range_check_waits_for_the_intents_within_it_and_then_fails(shard, write, is_within):
    finish(shard, 1, read := apply(shard, reading(prepare(1))))
    check, prepared = reading(commit(0), digest=read.digests[0]), apply(shard, prepare(2, write))
    assert isinstance(apply(shard, check), Locked) == is_within
    finish(shard, 2, prepared)
    assert apply(shard, check).status == (StepStatus.STALE_READ if is_within else StepStatus.COMMITTED)


def test_a_batch_cannot_enter_a_locked_range_in_two_steps(shard):
    apply(shard, reading(prepare(1)))
    assert isinstance(apply(shard, Mutate((put(3), patch(3, b'{"a":1}')), 100)), Locked)


@pytest.mark.parametrize("drop", [SetIndexes(1, 2, "app", ()), DropCollection(1)])
def test_a_dropped_index_is_not_an_empty_range(shard, drop):
    assert apply(shard, reading(commit(0), 7)).status == StepStatus.COMMITTED
    apply(shard, reading(prepare(1), 7))
    apply(shard, drop)
    assert apply(shard, reading(commit(0), 7)).status == StepStatus.STALE_READ
    assert isinstance(apply(shard, commit(0, put(3, b'{"a":7}'))), Locked)


def test_reservations_exclude_each_other_and_yield_to_older_ones(shard):
    apply(shard, reading(prepare(5), reservation=5))
    assert isinstance(apply(shard, reading(prepare(4), reservation=4)), Locked)
    assert apply(shard, reading(prepare(6), 2, reservation=6)).status == StepStatus.PREPARED
    writes = [reading(commit(0, put(3, b'{"a":1}')), 7, reservation=own) for own in (0, 6, 5, 4)]
    assert [isinstance(apply(shard, one), Locked) for one in writes] == [True, True, False, False]


@pytest.mark.parametrize(("age", "waits"), [(4, False), (6, True)])
def test_a_reservation_yields_to_an_older_large_transaction_which_blocks_its_holder(shard, age, waits):
    def stage(step, *writes, **options):
        return PreparePiece(*msgspec.structs.astuple(replace(prepare(age, *writes), step=step)), **options)

    assert apply(shard, stage(1, collections=(1,), locked=(1,))).status == StepStatus.PREPARED
    assert apply(shard, reading(prepare(5), reservation=5)).status == StepStatus.PREPARED
    assert isinstance(apply(shard, reading(commit(0, put(3, b'{"a":1}')), reservation=5)), Locked)
    assert isinstance(apply(shard, stage(2, put(4, b'{"a":1}'))), Locked) == waits


def test_an_intent_without_ranges_has_the_fields_of_release_0_4(shard):
    apply(shard, prepare(1, put(1)))
    ((_, stored),) = shard.engine.scan(*keys.intents_range(SHARD))
    assert len(msgspec.msgpack.decode(stored)) == 9
