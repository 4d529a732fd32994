"""The features of newer rules versions (names, checks, atomic commands), and their activation by an entry."""

from __future__ import annotations

import msgspec
import pytest

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, delete, patch, put
from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.command import (
    ActivateRules,
    CollectionDescriptor,
    DropCollection,
    Mutate,
    MutateResult,
    RegisterCollections,
    Status,
    UnreadableEntry,
    Write,
    WriteOp,
    encode_descriptor,
)
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.contents.collection_stats import CollectionStats
from themis_server.storage import keys, values

FIRST = rules.FIRST


def named(uuid: int, name: str, document: bytes = b"{}") -> Write:
    return msgspec.structs.replace(put(uuid, document), name=name)


def check(uuid: int, *expect: int) -> Write:
    return Write(WriteOp.CHECK, 1, uuid.to_bytes(16), b"", expect)


def together(fed: MachineHarness, *writes: Write, **idempotency: object) -> MutateResult:
    return fed.mutate(*writes, atomic=True, **idempotency)


def stored(fed: MachineHarness, uuid: int) -> bytes:
    found = fed.engine.get(keys.entity_prefix(SHARD, 1) + uuid.to_bytes(16))
    assert found is not None
    return found


def name(fed: MachineHarness, uuid: int) -> str:
    return values.name_of(stored(fed, uuid))


# Names


def test_a_name_stays_with_its_entity_through_writes_without_one() -> None:
    fed = MachineHarness()

    fed.mutate(named(1, "alice"), put(1, b'{"a":1}'), patch(1, b'{"b":2}'))

    assert name(fed, 1) == "alice"


def test_an_entity_that_had_no_name_gets_the_one_it_is_written_by() -> None:
    fed = MachineHarness()
    fed.one(put(1))
    assert name(fed, 1) == ""

    fed.one(msgspec.structs.replace(patch(1, b"{}"), name="bob"))

    assert name(fed, 1) == "bob"


def test_a_name_goes_with_its_entity() -> None:
    fed = MachineHarness()

    fed.mutate(named(1, "alice"), delete(1), put(1))

    assert name(fed, 1) == ""


# All or none


def test_writes_that_are_made_together_see_each_other() -> None:
    fed = MachineHarness()

    outcomes = together(fed, put(1), patch(1, b'{"a":1}'), put(2), delete(2)).outcomes

    assert [status for status, _ in outcomes] == [Status.CREATED, Status.REPLACED, Status.CREATED, Status.DELETED]


@pytest.mark.parametrize(
    ("failing", "status"),
    [
        (put(2, expect=(0,)), Status.PRECONDITION_FAILED),
        (check(2, 0), Status.PRECONDITION_FAILED),
        (delete(9), Status.NOT_FOUND),
        (patch(2, b'{"a":"%b"}' % (b"x" * DOCUMENT_BYTES_MAX)), Status.DOCUMENT_TOO_LARGE),
    ],
)
def test_one_failing_write_rolls_back_all_and_reports_its_outcome(failing: Write, status: Status) -> None:
    fed = MachineHarness()
    fed.mutate(put(1), put(2))
    before = fed.content()

    result = together(fed, put(1, b'{"a":1}'), delete(2, expect=(-1,)), put(2), put(3), failing, put(4))

    assert [outcome.status for outcome in result.outcomes] == [Status.ABORTED] * 4 + [status, Status.ABORTED]
    machine = keys.machine_state(SHARD)
    assert {**fed.content(), machine: b""} == {**before, machine: b""}


def test_what_failed_uses_up_no_version_and_names_none_that_was_never_given() -> None:
    fed = MachineHarness()
    first = fed.one(put(1))[1]

    failed = together(fed, put(1), put(1, expect=(0,)))

    assert (failed.outcomes[1], failed.version) == ((Status.PRECONDITION_FAILED, first), first)
    assert fed.one(put(2))[1] == first + 1


def test_a_retry_hears_how_an_atomic_command_ended() -> None:
    fed = MachineHarness()
    known = {"digest": b"k" * 16, "fingerprint": b"f", "expires_ms": fed.now_ms + 9}
    first = together(fed, put(1), delete(9), **known)
    fed.one(put(9))

    again = together(fed, put(1), delete(9), **known)

    assert (again.outcomes, again.replayed) == (first.outcomes, True)


def test_a_check_writes_nothing() -> None:
    fed = MachineHarness()
    version = fed.one(put(1))[1]

    outcomes = together(fed, check(1, version), check(7, 0), put(2)).outcomes

    assert outcomes[:2] == ((Status.CHECKED, version), (Status.CHECKED, 0))
    assert outcomes[2].version == version + 1


# What is kept of collections


def tally(fed: MachineHarness, collection: int = 1) -> CollectionStats:
    return collection_stats.decode(fed.engine.get(keys.count(SHARD, collection)))


def test_a_collection_from_before_the_rules_has_a_count_and_what_changed_since() -> None:
    fed = MachineHarness(by_rules=FIRST)
    fed.mutate(put(1), put(2))
    assert tally(fed) == CollectionStats(2, is_complete=False)
    fed.entry(ActivateRules(1))

    _, version = fed.one(put(2, b'{"a":1}'))

    assert tally(fed) == CollectionStats(2, version, len(b'{"a":1}') - len(b"{}"), is_complete=False)


def test_the_bytes_of_a_collection_are_known_once_it_was_empty() -> None:
    fed = MachineHarness(by_rules=FIRST)
    fed.mutate(put(1), put(2, collection=2), delete(2, collection=2))
    fed.entry(ActivateRules(1))

    fed.one(delete(1))
    fed.mutate(put(3), put(3, collection=2))

    assert [tally(fed, collection).is_complete for collection in (1, 2, 3)] == [True] * 3
    assert tally(fed).size_bytes == len(stored(fed, 3))


def test_statistics_reflect_the_last_write_and_exclude_rollbacks() -> None:
    fed = MachineHarness()
    _, version = fed.one(put(1))

    together(fed, put(1), put(2), delete(9))
    fed.one(put(1, collection=2))

    assert tally(fed).version == version
    assert tally(fed).entities == 1


def test_a_shard_stores_a_collection_descriptor_until_the_drop() -> None:
    fed = MachineHarness()
    users = CollectionDescriptor(1, "app", "users")

    fed.entry(RegisterCollections((users, CollectionDescriptor(2, "app", "orders"))))
    fed.entry(DropCollection(2))
    fed.entry(RegisterCollections((CollectionDescriptor(2, "app", "orders"),)))

    found = fed.engine.scan(*keys.collections_range(SHARD))
    assert list(found) == [(keys.collection(SHARD, 1), encode_descriptor(users))]


# How rules begin


@pytest.mark.parametrize("new", [Mutate((put(1),), 100, atomic=True), Mutate((put(2), named(1, "a")), 100)])
def test_before_the_rules_begin_nothing_is_written_that_needs_them(new: Mutate) -> None:
    fed = MachineHarness(by_rules=FIRST)

    refused, _, made = fed.entry(new, ActivateRules(1), new)

    assert isinstance(refused, MutateResult)
    assert isinstance(made, MutateResult)
    assert {outcome.status for outcome in refused.outcomes} == {Status.RULES_TOO_OLD}
    assert {outcome.status for outcome in made.outcomes} == {Status.CREATED}


def test_rules_hold_after_a_restart_and_never_go_back() -> None:
    fed = MachineHarness(by_rules=1)

    fed.entry(ActivateRules(0))

    assert MachineHarness(fed.engine, by_rules=FIRST).machine.state.rules == 1


def test_numbers_keep_their_digits_beside_a_patch_once_the_rules_have_begun() -> None:
    fed = MachineHarness(by_rules=FIRST)
    digits = b'{"n":0.12345678901234567890123}'
    fed.mutate(put(1, digits), put(2, digits))

    fed.entry(Mutate((patch(1, b"{}"),), 100), ActivateRules(1), Mutate((patch(2, b"{}"),), 100))

    assert [values.document_of(stored(fed, uuid)) for uuid in (1, 2)] == [b'{"n":0.12345678901234568}', digits]


def test_rules_that_are_not_known_stop_the_machine() -> None:
    with pytest.raises(UnreadableEntry, match=f"version {rules.NEWEST + 1}; .* supports up to {rules.NEWEST}"):
        MachineHarness().entry(ActivateRules(rules.NEWEST + 1))


# A clock that is far ahead

LATE_MS = version.to_unix_ms(version.VERSION_MAX) + 1


def events(fed: MachineHarness) -> list[int]:
    found = fed.engine.scan(keys.event(SHARD, 0), keys.event(SHARD, 2**64 - 1))
    return [int.from_bytes(key[-8:]) for key, _ in found]


def test_a_clock_past_2091_does_not_use_up_the_versions() -> None:
    fed = MachineHarness()
    (_, before), right_ms = fed.one(put(1)), fed.now_ms

    fed.now_ms = LATE_MS
    assert [fed.one(put(number)) for number in (1, 2)] == [(Status.REPLACED, before + 1), (Status.CREATED, before + 2)]

    fed.now_ms = right_ms + 1
    assert fed.one(put(3)) == (Status.CREATED, version.from_unix_ms(right_ms + 1))


def test_versions_that_a_clock_has_used_up_are_left_behind_by_the_newer_rules() -> None:
    fed = MachineHarness(by_rules=FIRST)
    right_ms, fed.now_ms = fed.now_ms, LATE_MS
    fed.mutate(put(1), put(2), put(3))
    assert fed.machine.state.last_version > version.VERSION_MAX
    fed.now_ms = right_ms

    fed.entry(ActivateRules(rules.NEWEST))
    first = version.from_unix_ms(right_ms)

    assert fed.one(put(1)) == (Status.REPLACED, first)
    assert fed.one(put(4)) == (Status.CREATED, first + 1)
    assert events(fed) == [first, first + 1]
    assert fed.engine.get(keys.horizon(SHARD)) == first.to_bytes(8)
    untouched = fed.engine.get(keys.entity_prefix(SHARD, 1) + (2).to_bytes(16))
    assert untouched is not None
    assert fed.one(put(2, expect=(values.version_of(untouched),))) == (Status.REPLACED, first + 2)


def test_they_stay_as_long_as_the_clock_cannot_be_believed() -> None:
    fed = MachineHarness(by_rules=FIRST)
    fed.now_ms = LATE_MS
    fed.one(put(1))
    fed.entry(ActivateRules(rules.NEWEST))
    last = fed.machine.state.last_version

    assert fed.one(put(1)) == (Status.REPLACED, last + 1)
    fed.now_ms = 0  # before the epoch of versions
    assert fed.one(put(1)) == (Status.REPLACED, last + 2)
