"""A gateway whose token table is old is told so by the shard itself, looks again, and its client notices nothing."""

from __future__ import annotations

import asyncio

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, refused, urn, uuid
from themis_server._generated.urn import split_urn
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.routing import router
from themis_server.metadata.topology.model import Topology
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import SetOwnership, WriteOp, encode_command
from themis_server.storage.ownership import Ownership

_FLIP = 9


async def moved_away(node: InProcess, number: int) -> tuple[Topology, Replica]:
    """Take an entity's key from its shard; return the topology that gives all keys to another one, and that."""
    owner = node.router.shard_of(uuid(number))
    await node.replicas.by_shard[owner].propose(encode_command(SetOwnership(Ownership(2, _FLIP, ()))))
    heir = next(replica for name, replica in node.replicas.by_shard.items() if name != owner)
    await heir.propose(encode_command(SetOwnership(Ownership(2, _FLIP, ((0, 2**64 - 1),)))))
    topology = node.topology.current
    tokens = tuple((token, heir.shard_id) for token, _ in topology.tokens)
    return msgspec.structs.replace(topology, epoch=_FLIP, tokens=tokens, tokens_since=_FLIP), heir


async def test_a_write_to_the_old_owner_goes_to_the_new_one_once_the_table_says_who_that_is() -> None:
    async with InProcess() as node:
        await node.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        old = node.replicas.by_shard[node.router.shard_of(uuid(1))]
        following, heir = await moved_away(node, 1)
        applied = node.driver.views[old.group].applied

        write = asyncio.create_task(
            node.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b'{"a":1}', None, "key")
        )
        while node.driver.views[old.group].applied == applied:
            await asyncio.sleep(0)
        node.topology.update(following)

        written = await write
        assert written.served.shard_id == heir.shard_id
        assert heir.stats(1).version == written.version


async def test_a_key_that_nobody_takes_for_long_is_an_error_that_may_be_retried(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(router, "_MOVES_S", 0.01)
    async with InProcess() as node:
        await node.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        await moved_away(node, 1)

        error = await refused(
            node.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None), ErrorCode.STALE_EPOCH
        )

        assert error.fields["epoch"] == _FLIP
        assert error.retryable(with_key=False)


async def test_items_of_a_batch_whose_keys_have_moved_say_so_one_by_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(router, "_MOVES_S", 0.01)
    async with InProcess() as node:
        items = [WriteItem(urn(number), b"{}") for number in range(1, 20)]
        owner = node.router.shard_of(uuid(1))
        await node.batches.write(BACKGROUND, WriteOp.PUT, items, None)
        await moved_away(node, 1)

        results, _, _ = await node.batches.write(BACKGROUND, WriteOp.PUT, items, None)

        gone = [node.router.shard_of(uuid(number)) == owner for number in range(1, 20)]
        assert [result.error is not None for result in results] == gone
        assert {result.error.code for result in results if result.error} == {ErrorCode.STALE_EPOCH}
