"""The placement rules, which are a stored format, and what a shard does with writes that ignore them."""

import pytest

from server.tests.unit.statemachine.harness import MachineHarness, put
from themis_server._generated.urn import uuid_to_bytes
from themis_server.statemachine.commands.command import (
    Commit,
    Mutate,
    PointRow,
    SetOwnership,
    SetWriteFence,
    StaleSchema,
    Status,
    StepStatus,
    WriteSet,
    WrongShard,
)
from themis_server.storage.ownership import Ownership
from themis_server.storage.placement import colocated_id, placement_hash, placement_key, placement_text, prefix_placed
from themis_server.timeseries.json_input import parse_points
from themis_server.timeseries.rows import RowBuilder

UUID = "550e8400-e29b-41d4-a716-446655440000"
every_new_rule = pytest.mark.parametrize("collection", [prefix_placed(1), colocated_id(3, 1)])


@pytest.mark.parametrize(
    ("collection", "key"),
    [
        (0x3FFF_FFFF, UUID),
        (0x4000_0000, "550e8400-0000-0000-0000-000000000000"),
        (0x7FFF_FFFF, "550e8400-0000-0000-0000-000000000000"),
        (0x8000_0000, "c010ca7e-0000-0000-0000-000000000000"),
        (0x8001_FFFF, "c010ca7e-0000-0000-0000-000000000000"),
        (0x8002_0000, "c010ca7e-0000-0000-0000-000000000001"),
        (0xFFFF_FFFF, "c010ca7e-0000-0000-0000-000000003fff"),
    ],
)
def test_the_collection_id_selects_the_rule(collection, key):
    assert placement_text(collection, UUID) == key
    assert placement_key(collection, uuid_to_bytes(UUID)) == uuid_to_bytes(key)


def commands(collection):
    """Return a write, a transaction and an append of entity 1, all routed by the current table."""
    writes, builder = (put(1, collection=collection),), RowBuilder()
    builder.add(writes[0].uuid, parse_points([1], "ms", {"n": [1]}))
    points = tuple(PointRow(collection, *row) for row in builder.rows())
    commit = Commit(b"", b"", WriteSet(writes, 100, 100, 1, 0))
    return Mutate(writes, 100, table_epoch=1), commit, Mutate((), 100, table_epoch=1, points=points)


@every_new_rule
def test_the_owner_of_the_uuid_refuses_a_write_that_is_placed_elsewhere(collection):
    shard, at = MachineHarness(), placement_hash(put(1).uuid)
    shard.entry(SetOwnership(Ownership(1, 1, ((at, at),))))

    assert shard.entry(*commands(collection)) == [WrongShard(1)] * 3


@every_new_rule
def test_the_new_ids_need_rules_4(collection):
    write, commit, append = MachineHarness(by_rules=3).entry(*commands(collection))

    assert write.outcomes[0].status == append.outcomes[0].status == Status.RULES_TOO_OLD
    assert commit.status == StepStatus.RULES_TOO_OLD


@pytest.mark.parametrize("rules", [3, 4])
def test_a_fence_stops_points_from_rules_4_on(rules):
    write, _, append = commands(1)

    *_, result = MachineHarness(by_rules=rules).entry(write, SetWriteFence(1, 9), append)

    assert result == StaleSchema(9) if rules == 4 else result.outcomes[0].status == Status.APPENDED
