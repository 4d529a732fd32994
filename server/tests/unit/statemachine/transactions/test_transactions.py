"""The transaction commands of one shard, as a participant and as the home shard."""

import msgspec
import pytest

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, delete, patch, put
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    Commit,
    DropCollection,
    ExpireTransactions,
    KeyReused,
    Locked,
    Mutate,
    Outcome,
    Prepare,
    Push,
    Receipt,
    Resolve,
    SetOwnership,
    SetSchema,
    SetWriteFence,
    StaleSchema,
    Status,
    StepStatus,
    Write,
    WriteOp,
    WriteSet,
    WrongShard,
)
from themis_server.statemachine.contents import collection_stats, events
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys, values
from themis_server.storage.ownership import Ownership


def tx(started_us):
    return started_us.to_bytes(8) + b"\xff" * 8


def check(uuid, expect=None):
    return Write(WriteOp.CHECK, 1, uuid.to_bytes(16), b"", expect)


def write_set(*writes, patched_bytes_max=1000, catalog_revision=0):
    return WriteSet(writes, DOCUMENT_BYTES_MAX, patched_bytes_max, 0, catalog_revision)


def prepare(number, *writes, step=1, exclusive=False, **limits):
    return Prepare(tx(number), step, 2, tx(number), 1000, write_set(*writes, **limits), exclusive)


def commit(number, *writes, intents=(), receipt=None):
    return Commit(tx(number) if number else b"", tx(number), write_set(*writes), intents, receipt)


def receipt(*outcomes, fingerprint=b"request"):
    return Receipt(b"d" * 16, fingerprint, bytes(16), 1000, 10, outcomes, b"value")


def apply(shard, command):
    (result,) = shard.entry(command)
    return result


def finish(shard, number, prepared):
    return apply(shard, Resolve(tx(number), tuple(version for _, version in prepared.intents)))


def stored(shard, uuid, collection=1):
    found = shard.engine.get(keys.entity_prefix(SHARD, collection) + uuid.to_bytes(16))
    return found and (values.version_of(found), values.document_of(found))


def feed(shard):
    found = events.scan(shard.engine, SHARD, 0, 1 << 62, 10_000)
    return [(version, int.from_bytes(events.decode(event).uuid)) for version, event in found]


def records(shard):
    return [int.from_bytes(key[-16:-8]) for key, _ in shard.engine.scan(*keys.transaction_records_range(SHARD))]


def test_an_intent_has_no_effect_until_it_is_resolved_and_its_events_follow_later_writes():
    shard = MachineHarness()
    shard.mutate(put(2, b'{"a":1}'), put(3))
    prepared = apply(shard, prepare(1, put(1), patch(2, b'{"b":2}'), delete(3), delete(4)))
    assert [outcome.status for outcome in prepared.outcomes] == [
        Status.CREATED,
        Status.REPLACED,
        Status.DELETED,
        Status.NOT_FOUND,
    ]
    shard.one(put(5))
    assert (stored(shard, 1), stored(shard, 2)[1], stored(shard, 3)[1]) == (None, b'{"a":1}', b"{}")

    resolved = finish(shard, 1, prepared)

    assert stored(shard, 1) == (prepared.outcomes[0].version, b"{}")
    assert stored(shard, 2) == (prepared.outcomes[1].version, b'{"a":1,"b":2}')
    assert stored(shard, 3) is None
    assert [uuid for _, uuid in feed(shard)] == [2, 3, 5, 1, 2, 3]
    statistics = collection_stats.decode(shard.engine.get(keys.count(SHARD, 1)))
    assert (statistics.entities, statistics.version) == (3, resolved.version)


HOLDERS = {"write": prepare(1, put(1)), "check": prepare(1, check(1)), "lock": prepare(1, check(1), exclusive=True)}
CONTENDERS = {
    "prepare": lambda write: prepare(2, write),
    "commit": lambda write: commit(2, write),
    "plain": lambda write: Mutate((write,), DOCUMENT_BYTES_MAX),
}


@pytest.mark.parametrize("contender", CONTENDERS)
@pytest.mark.parametrize("write", [put(1), delete(1), check(1)], ids=["put", "delete", "check"])
@pytest.mark.parametrize("holder", HOLDERS)
def test_only_checks_share_a_lock_also_after_a_restart(holder, write, contender):
    shard = MachineHarness()
    apply(shard, HOLDERS[holder])
    shard.machine = DataMachine(SHARD, shard.engine)
    command = CONTENDERS[contender](write)

    assert isinstance(apply(shard, command), Locked) != (holder == "check" and write.op == WriteOp.CHECK)
    assert not isinstance(apply(shard, CONTENDERS[contender](put(1, collection=2))), Locked)


def test_a_blocked_commit_stays_undecided_and_succeeds_once_the_lock_is_released():
    shard = MachineHarness()
    apply(shard, prepare(1, put(1)))
    assert isinstance(apply(shard, commit(2, put(1))), Locked)
    assert apply(shard, Push(tx(2), abort=False)).status == StepStatus.PENDING
    apply(shard, Resolve(tx(1)))
    assert apply(shard, commit(2, put(1, expect=(0,)))).status == StepStatus.COMMITTED


def test_a_transaction_passes_its_own_locks_and_a_repeated_step_adds_no_intent():
    shard = MachineHarness()
    apply(shard, prepare(1, check(1), check(2), exclusive=True))
    second = apply(shard, prepare(1, put(1), step=2))
    assert apply(shard, prepare(1, put(1), step=2)) == second
    assert [intent.step for intent in shard.machine.intents] == [1, 2]
    assert apply(shard, commit(1, put(2))).status == StepStatus.COMMITTED
    finish(shard, 1, second)
    assert not shard.machine.intents
    assert stored(shard, 1)[0] == second.outcomes[0].version


@pytest.mark.parametrize(
    ("command", "status"),
    [
        (prepare(1, put(2), put(1, expect=(0,)), patch(3, b"{}")), StepStatus.FAILED),
        (prepare(1, put(2), patch(1, b'{"b":2}'), patched_bytes_max=12), StepStatus.TOO_LARGE),
        (commit(0, put(2), put(1, expect=(0,)), receipt=receipt(0)), StepStatus.FAILED),
    ],
)
def test_a_failed_step_leaves_the_same_state_as_an_empty_entry(command, status):
    shard, idle = MachineHarness(), MachineHarness()
    for one in (shard, idle):
        one.one(put(1, b'{"a":1}'))
    assert apply(shard, command).status == status
    idle.entry()
    assert shard.content() == idle.content()
    assert not shard.machine.intents


def test_every_failing_write_is_reported():
    shard = MachineHarness()
    _, version = shard.one(put(1))
    failed = apply(shard, prepare(1, put(2), put(1, expect=(0,)), patch(3, b"{}")))
    assert failed.outcomes == ((Status.ABORTED, 0), (Status.PRECONDITION_FAILED, version), (Status.NOT_FOUND, 0))


def test_locks_are_stored_in_sorted_order_so_that_replicas_have_equal_bytes():
    shard = MachineHarness()
    apply(shard, prepare(1, *map(put, range(40, 0, -1)), *map(check, range(80, 40, -1))))
    ((_, intent),) = shard.engine.scan(*keys.intents_range(SHARD))
    exclusive, shared = msgspec.msgpack.decode(intent)[5:7]
    assert exclusive + shared == [put(uuid).entity_key for uuid in range(1, 81)]


def test_an_intent_in_a_collection_that_was_dropped_is_discarded():
    shard = MachineHarness()
    prepared = apply(shard, prepare(1, put(1), put(1, collection=2)))
    apply(shard, DropCollection(1))
    finish(shard, 1, prepared)
    assert stored(shard, 1) is None
    assert stored(shard, 1, collection=2)


def test_the_first_decision_is_final():
    shard = MachineHarness()
    committed = apply(shard, commit(1, put(1), intents=((2, 7),)))
    assert apply(shard, Push(tx(1), abort=True)) == apply(shard, commit(1, put(1), intents=((2, 7),))) == committed
    assert committed.intents == ((2, 7),)

    assert apply(shard, commit(2, patch(2, b"{}"))).status == StepStatus.FAILED
    shard.one(put(2))
    assert apply(shard, commit(2, patch(2, b"{}"))).status == StepStatus.ABORTED


def test_a_receipt_replays_its_outcomes_and_aborts_the_repeated_attempt():
    shard, elsewhere = MachineHarness(), Outcome(Status.DELETED, 9)
    committed = apply(shard, commit(1, put(1), receipt=receipt(elsewhere, 0)))
    replayed = apply(shard, commit(2, put(1), intents=((2, 7),), receipt=receipt(0)))
    assert (replayed.status, replayed.value) == (StepStatus.REPLAYED, b"value")
    assert replayed.outcomes == (elsewhere, committed.outcomes[0])
    assert apply(shard, Push(tx(2), abort=False)).status == StepStatus.ABORTED
    assert isinstance(apply(shard, commit(3, put(1), receipt=receipt(0, fingerprint=b"other"))), KeyReused)
    assert stored(shard, 1)[0] == committed.outcomes[0].version


def test_records_are_deleted_only_behind_the_horizon_and_up_to_the_given_time():
    shard, everything = MachineHarness(), ExpireTransactions(2**63)
    for started_us in (10, 20):
        apply(shard, commit(started_us))
    apply(shard, everything)
    apply(shard, commit(30))
    assert apply(shard, Push(tx(15), abort=False)).status == StepStatus.PENDING
    apply(shard, everything)
    assert records(shard) == [10, 20, 30]

    shard.machine = DataMachine(SHARD, shard.engine)
    expired = apply(shard, commit(15, put(1)))
    assert (expired.status, expired.newest_us, stored(shard, 1)) == (StepStatus.EXPIRED, 30, None)
    assert apply(shard, Push(tx(20), abort=True)).status == StepStatus.COMMITTED
    apply(shard, ExpireTransactions(10))
    assert records(shard) == [20, 30]
    apply(shard, everything)
    assert records(shard) == []
    assert apply(shard, commit(30)).status == StepStatus.EXPIRED
    assert apply(shard, commit(31)).status == StepStatus.COMMITTED


def test_a_schema_stops_stale_documents_and_a_write_fence_stops_deletes_too():
    shard = MachineHarness()
    apply(shard, SetSchema(1, 5))
    assert apply(shard, prepare(1, put(1), catalog_revision=4)) == StaleSchema(5)
    assert apply(shard, prepare(1, delete(1))).status == StepStatus.PREPARED
    shard.entry(SetWriteFence(1, 8), SetWriteFence(1, 6))
    assert apply(shard, prepare(2, delete(2), catalog_revision=7)) == StaleSchema(8)
    assert apply(shard, prepare(2, check(2))).status == StepStatus.PREPARED
    assert apply(shard, prepare(3, put(3), catalog_revision=8)).status == StepStatus.PREPARED


@pytest.mark.parametrize("command", [prepare(1, check(1)), commit(1, put(1)), commit(0, receipt=receipt())])
def test_a_key_or_a_receipt_of_another_shard_is_refused(command):
    shard = MachineHarness()
    apply(shard, SetOwnership(Ownership(1, 3, ())))
    assert isinstance(apply(shard, command), WrongShard)


@pytest.mark.parametrize(
    "command", [prepare(1, put(1)), commit(1, put(1)), Push(tx(1), True), ExpireTransactions(0), SetWriteFence(1, 1)]
)
def test_under_older_rules_a_command_has_no_effect(command):
    shard, idle = (MachineHarness(by_rules=rules.TRANSACTIONS - 1) for _ in range(2))
    assert apply(shard, command).status == StepStatus.RULES_TOO_OLD
    idle.entry()
    assert shard.content() == idle.content()
