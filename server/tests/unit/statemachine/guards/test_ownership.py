"""A shard rejects keys that it does not own, and applies range changes once, in order."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, put
from themis_server._generated.placement import HASH_MAX, TokenTable, build_token_table, key_hash
from themis_server._generated.urn import uuid_from_bytes
from themis_server.statemachine.commands.command import (
    Mutate,
    MutateResult,
    Result,
    SetOwnership,
    TransactionResult,
    WrongShard,
)
from themis_server.storage import keys
from themis_server.storage.ownership import Ownership

ALL = ((0, HASH_MAX),)


def hash_of(uuid: int) -> int:
    return key_hash(uuid_from_bytes(uuid.to_bytes(16)))


def without(uuid: int) -> tuple[tuple[int, int], ...]:
    return (0, hash_of(uuid) - 1), (hash_of(uuid) + 1, HASH_MAX)


def write(fed: MachineHarness, *uuids: int, table_epoch: int = 0, **of: Any) -> Result:
    writes = tuple([put(uuid) for uuid in uuids])
    (result,) = fed.entry(Mutate(writes, DOCUMENT_BYTES_MAX, table_epoch=table_epoch, **of))
    return result


@pytest.mark.medium
@given(st.lists(st.sampled_from(["a", "b", "c"]), min_size=1, max_size=3, unique=True), st.integers(0, 2**128 - 1))
def test_exactly_the_owner_by_the_token_table_takes_a_key(shards: list[str], uuid: int) -> None:
    table = TokenTable(build_token_table(shards, 5))
    takes = []
    for shard in shards:
        fed = MachineHarness()
        fed.entry(SetOwnership(Ownership(1, 1, tuple(table.ranges(shard)))))
        takes.append(isinstance(write(fed, uuid), MutateResult))

    assert takes == [shard == table.shard_for_hash(hash_of(uuid)) for shard in shards]


def test_a_command_with_a_moved_key_is_rejected_entirely_and_not_recorded() -> None:
    fed = MachineHarness()
    fed.entry(SetOwnership(Ownership(1, 5, without(2))))
    before = fed.machine.state.last_version
    known: dict[str, Any] = {"digest": b"k" * 16, "fingerprint": b"f", "expires_ms": fed.now_ms + 9000}

    assert write(fed, 1, 2, 3, **known) == WrongShard(5)

    assert (fed.machine.state.last_version, fed.machine.state.records) == (before, 0)
    again = write(fed, 1, 3, **known)
    assert isinstance(again, MutateResult)
    assert not again.replayed


def test_a_retry_hears_what_was_written_before_the_key_moved() -> None:
    fed = MachineHarness()
    known: dict[str, Any] = {"digest": b"k" * 16, "fingerprint": b"f", "expires_ms": fed.now_ms + 9000}
    write(fed, 2, **known)

    fed.entry(SetOwnership(Ownership(1, 5, without(2))))

    again = write(fed, 2, **known)
    assert isinstance(again, MutateResult)
    assert again.replayed


def test_a_current_table_epoch_skips_the_ownership_check() -> None:
    fed = MachineHarness()
    fed.entry(SetOwnership(Ownership(1, 5, without(2))))

    assert isinstance(write(fed, 2, table_epoch=4), WrongShard)
    assert isinstance(write(fed, 1, table_epoch=4), MutateResult)
    assert isinstance(write(fed, 2, table_epoch=5), MutateResult)


@pytest.mark.parametrize("revision", [0, 1, 3])
def test_a_change_that_comes_late_twice_or_too_early_changes_nothing(revision: int) -> None:
    fed = MachineHarness()
    fed.entry(SetOwnership(Ownership(1, 5, without(2))))
    before = fed.content()

    (result,) = fed.entry(SetOwnership(Ownership(revision, 6, ALL)))

    assert result == TransactionResult(False, 0)
    applied = keys.machine_state(SHARD)
    assert {**fed.content(), applied: b""} == {**before, applied: b""}
    assert isinstance(write(fed, 2), WrongShard)


def test_ranges_hold_after_a_restart() -> None:
    fed = MachineHarness()
    fed.entry(SetOwnership(Ownership(1, 5, without(2))), SetOwnership(Ownership(2, 6, without(3))))

    again = MachineHarness(fed.engine)

    assert isinstance(write(again, 2), MutateResult)
    assert write(again, 3) == WrongShard(6)


def test_a_shard_without_ranges_accepts_every_key() -> None:
    assert isinstance(write(MachineHarness(), 1, 2, 3), MutateResult)
