"""Snapshots see whole transactions, whichever step of two-phase commit they are at."""

from __future__ import annotations

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.transactions.test_transactions import (
    PUT,
    abandoned,
    execute,
    group_of,
    op,
    open_intents,
    recover,
    spread,
)
from server.tests.unit.inprocess import InProcess, prefix, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.snapshots.rounds import Round
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.indexes.secondary.entries import IndexCondition, spans
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.snapshots import intents as snapshot_intents
from themis_server.storage import values

ACCOUNTS = range(1, 9)


async def documents(node: InProcess, snapshot: Snapshot) -> list[bytes]:
    users = await node.collection(prefix().text)
    page = await node.scanner.page(node.handle(users, snapshot.consistency), None, 100)
    return [values.document_of(stored) for _, stored in page.entities]


@pytest.mark.parametrize("commit", [True, False])
async def test_an_open_intent_counts_on_every_read_path_exactly_if_it_is_committed(commit: bool):
    async with InProcess() as node:
        home, other = spread(node, 2)
        await put(node, 99)
        users, shard_id = await node.collection(prefix().text), node.router.shard_of(uuid(other))
        index = IndexRecord(number=0, name="tx", type="persistent", fields=("tx",), sparse=True, created_ms=0)
        await indexes.create(node.catalog, users, index, lambda _: NO_EXTRAS)
        builder = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
        while [step async for step in builder.steps()]:
            pass
        async with node.gateway.snapshots.open() as earlier:
            since = earlier.versions[shard_id]
        finish = await abandoned(node, home, other, commit=commit)
        async with node.gateway.snapshots.open() as snapshot:
            assert open_intents(node)
            if not commit:
                await finish()
            await recover(node, 5)
            stored = (await get(node, other)).stored

            assert (await get(node, other, snapshot.consistency)).stored == (stored if commit else None)
            assert await documents(node, snapshot) == [b'{"tx":1}'] * (2 if commit else 0) + [b"{}"]
            assert await snapshot.count(users.id) == (3 if commit else 1)
            (built,) = (await node.collection(prefix().text)).indexes
            reads, ones = node.gateway.read_session(snapshot.consistency), spans(built, IndexCondition([[1]]))
            found = await reads.index_lookup(users.id, [group_of(node, other)], built.number, ones, 10)
            assert found == (uuid_to_bytes(uuid(other)) if commit else b"")
            changed = [event.uuid async for page in snapshot.events(shard_id, since) for _, event in page]
            assert changed == ([uuid_to_bytes(uuid(other))] if commit else [])


async def totals_under_transfers() -> set[int]:
    """Return the totals of the snapshots that all nodes take while all nodes transfer and leaders move."""
    async with InProcessCluster() as cluster:
        nodes, chance = list(cluster.nodes.values()), random.Random(1)
        await execute(nodes[0], *[op(PUT, number, b'{"balance":100}') for number in ACCOUNTS])
        recovery = [asyncio.create_task(node.gateway.transaction_recovery.resolve_intents()) for node in nodes]
        totals: list[int] = []

        async def transfer(node: InProcess) -> None:
            while len(totals) < 90:
                operations, amount = [], chance.randrange(1, 50)
                for number, sign in zip(chance.sample(ACCOUNTS, 2), (-1, 1), strict=True):
                    found = await get(node, number)
                    balance = orjson.loads(document(found))["balance"] + sign * amount
                    operations.append(op(PUT, number, b'{"balance":%d}' % balance, values.version_of(found.stored)))
                try:
                    await execute(node, *operations, key=str(chance.random()))
                except ThemisServerError as error:
                    if error.code != ErrorCode.TRANSACTION_CONFLICT:
                        raise

        async def audit(node: InProcess) -> None:
            while len(totals) < 90:
                async with node.gateway.snapshots.open() as snapshot:
                    totals.append(sum(orjson.loads(account)["balance"] for account in await documents(node, snapshot)))

        async def snapshots_taken(count: int) -> None:
            """The timeout is for each snapshot, since all of them can take a minute on a starved host."""
            while (taken := len(totals)) < count:
                await cluster.until(lambda taken=taken: len(totals) > taken)

        async def move_leaders() -> None:
            for group in range(1, 5):
                await snapshots_taken(15 * group)
                await cluster.move(group, nodes[group % 3])
            await snapshots_taken(90)

        try:
            await asyncio.gather(move_leaders(), *map(transfer, nodes * 2), *map(audit, nodes))
        finally:
            for task in recovery:
                task.cancel()
        return set(totals)


@pytest.mark.slow
async def test_a_bank_has_its_total_in_every_snapshot():
    assert await totals_under_transfers() == {800}


@pytest.mark.slow
async def test_it_would_not_if_committed_intents_were_ignored(monkeypatch: pytest.MonkeyPatch):
    async def nothing(*_: object) -> None:
        pass

    monkeypatch.setattr(Round, "settle", nothing)
    assert await totals_under_transfers() != {800}


@pytest.mark.slow
async def test_nor_if_undecided_intents_counted(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(snapshot_intents, "committed", lambda _, intents: tuple(intents))
    assert await totals_under_transfers() != {800}
