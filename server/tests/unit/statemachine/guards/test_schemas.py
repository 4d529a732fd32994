"""A shard rejects documents that were validated against an outdated schema revision."""

from __future__ import annotations

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, delete, patch, put
from themis_server.statemachine.commands.command import (
    VIOLATED,
    DropCollection,
    Mutate,
    MutateResult,
    SetSchema,
    StaleSchema,
    Status,
)
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys


def test_what_an_older_schema_let_pass_is_not_written() -> None:
    fed = MachineHarness()
    fed.mutate(put(1))
    fed.entry(SetSchema(1, 7))

    assert fed.entry(Mutate((put(2),), DOCUMENT_BYTES_MAX)) == [StaleSchema(7)]
    assert fed.entry(Mutate((put(2),), DOCUMENT_BYTES_MAX, schema=6)) == [StaleSchema(7)]
    assert fed.entry(Mutate((delete(1), put(2)), DOCUMENT_BYTES_MAX, schema=6)) == [StaleSchema(7)]

    assert fed.engine.get(keys.entity_prefix(SHARD, 1) + (2).to_bytes(16)) is None
    assert fed.mutate(put(2), schema=7).outcomes[0].status == Status.CREATED
    assert fed.mutate(put(2, collection=3)).outcomes[0].status == Status.CREATED, "it has no schema"
    assert fed.mutate(delete(1)).outcomes[0].status == Status.DELETED, "what goes need not conform"


def test_a_patch_is_made_only_of_the_version_that_it_was_checked_with() -> None:
    fed = MachineHarness()
    fed.entry(SetSchema(1, 7))
    version = fed.mutate(put(1, b'{"a":1}'), schema=7).outcomes[0].version

    newer = fed.mutate(patch(1, b'{"b":1}'), schema=7, merged_with=version).outcomes[0].version

    assert fed.entry(Mutate((patch(1, b'{"c":1}'),), DOCUMENT_BYTES_MAX, schema=7, merged_with=version)) == [
        StaleSchema(7)
    ]
    assert fed.mutate(patch(1, b'{"c":1}'), schema=7, merged_with=newer).outcomes[0].status == Status.REPLACED
    assert fed.mutate(patch(9, b"{}"), schema=7, merged_with=0).outcomes[0].status == Status.NOT_FOUND


def test_a_write_that_was_made_is_answered_again_though_it_would_not_conform_any_more() -> None:
    fed = MachineHarness()
    key = {"digest": b"d" * 16, "fingerprint": b"f" * 16, "expires_ms": fed.now_ms + 1000}
    made = fed.mutate(put(1), **key)
    fed.entry(SetSchema(1, 7))

    (again,) = fed.entry(Mutate((put(1),), DOCUMENT_BYTES_MAX, schema=VIOLATED, **key))  # type: ignore[arg-type]

    assert isinstance(again, MutateResult)
    assert again.replayed
    assert again.outcomes == made.outcomes
    other = {**key, "digest": b"e" * 16}
    assert fed.entry(Mutate((put(1),), DOCUMENT_BYTES_MAX, schema=VIOLATED, **other)) == [StaleSchema(7)]  # type: ignore[arg-type]


def test_a_schema_is_known_after_a_start_and_goes_with_its_collection() -> None:
    fed = MachineHarness()
    fed.entry(SetSchema(1, 7), SetSchema(1, 5), SetSchema(2, 3))

    again = MachineHarness(fed.engine, DataMachine(SHARD, fed.engine))

    assert again.entry(Mutate((put(1),), DOCUMENT_BYTES_MAX)) == [StaleSchema(7)]
    again.entry(DropCollection(1))
    assert again.mutate(put(1)).outcomes[0].status == Status.COLLECTION_DROPPED
    assert [key[-1] for key, _ in fed.engine.scan(*keys.schemas_range(SHARD))] == [2]
