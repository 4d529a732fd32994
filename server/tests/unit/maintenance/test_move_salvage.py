"""A move purges its source only once the target has the rows."""

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.maintenance.test_constraint_recovery import lose
from themis_server.maintenance.moves.effects import Interrupted
from themis_server.statemachine.commands.moves import (
    AdoptRanges,
    ConfirmCopy,
    ImportRows,
    MoveRecord,
    PurgeRows,
    ReleaseRanges,
    ReportMove,
)
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys

pytestmark = pytest.mark.medium


async def test_a_target_that_a_recovery_has_emptied_gets_the_rows_again(monkeypatch):
    async with Node() as node:
        await node.change(150)
        await node.move(2, 3)
        send = type(node.shards).move

        async def emptied_at_adoption(shards, group, command, *arguments):
            result = await send(shards, group, command, *arguments)
            if not isinstance(command, AdoptRanges):
                return result
            await wipe(node, group)
            return replace(result, record=MoveRecord())

        monkeypatch.setattr(type(node.shards), "move", emptied_at_adoption)
        await node.move(1, 2)

        await node.check(node.model)


@pytest.mark.parametrize(("stops_at", "purged"), [(ReleaseRanges, 0), (AdoptRanges, 0), (AdoptRanges, 1)])
async def test_a_target_that_has_lost_its_last_imports_gets_them_again(monkeypatch, stops_at, purged):
    async with Node() as node:
        await node.change(150)
        send, ranges, undo = type(node.shards).move, node.topology.shard_map.ranges("shard_001"), {}

        async def rewound_after_commit(shards, group, command, *arguments):
            if isinstance(command, ConfirmCopy):
                await node.change(150)
            elif isinstance(command, ImportRows) and command.logged:
                for key in [key for key, _ in command.rows if key.startswith(move_rows.DATA)]:
                    undo.setdefault(key, move_rows.part_in(ranges, key, node.state.get(keys.with_shard(key, 2))))
            elif isinstance(command, stops_at) and undo:
                if purged:
                    cursor = (await send(shards, 1, PurgeRows(command.move, purged), *arguments)).record.cursor
                rows = tuple([row for row in undo.items() if not purged or row[0] >= cursor])
                step = (await send(shards, 2, ReportMove(command.move), *arguments)).record.step
                assert (await send(shards, 2, ImportRows(command.move, step, rows, None, 0, 0, 0), 5)).is_applied
                undo.clear()
                raise Interrupted("every node has restarted")
            return await send(shards, group, command, *arguments)

        monkeypatch.setattr(type(node.shards), "move", rewound_after_commit)
        await node.move(1, 2)

        await node.check(node.model)


async def wipe(node, group):
    """Delete the entities of a shard, and with them their points."""
    for number in node.catalog.by_id:
        if uuids := [key[-16:] for key, _ in node.state.scan(*keys.entity_range(group, number))]:
            await lose(node, number, uuids)
