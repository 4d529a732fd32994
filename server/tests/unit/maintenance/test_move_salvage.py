"""A move purges its source only once the target has the rows."""

from msgspec.structs import replace

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.maintenance.test_constraint_recovery import lose
from themis_server.statemachine.move_commands import AdoptRanges, MoveRecord
from themis_server.storage import keys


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


async def wipe(node, group):
    """Delete the entities of a shard, and with them their points."""
    for number in node.catalog.by_id:
        if uuids := [key[-16:] for key, _ in node.state.scan(*keys.entity_range(group, number))]:
            await lose(node, number, uuids)
