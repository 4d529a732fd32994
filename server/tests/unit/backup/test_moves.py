"""Snapshots, backups and restores while hash ranges move, against a model of what was written."""

from __future__ import annotations

import asyncio
import random
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from copy import deepcopy
from functools import partial
from pathlib import Path

import msgspec
import pytest

from server.tests.unit.backup.transfer import back_up, restore, why_full
from server.tests.unit.inprocess import prefix, urn, uuid
from server.tests.unit.moving import move_service
from server.tests.unit.series_node import SeriesNode
from themis_server._generated.urn import split_urn, uuid_from_bytes, uuid_to_bytes
from themis_server.backup.repository import Repository, open_repository
from themis_server.clock import ManualClock
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.reads.read_session import query_collection
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.series.executor import SeriesRequest
from themis_server.maintenance.moves.salvage import salvage
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Pace, Topology, shard_id
from themis_server.shard.consistency.read_guard import STRONG, Consistency
from themis_server.shard.protocol.snapshot_wire import Hold, SnapshotResult, SnapshotStep
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.storage.hash_ranges import HashRanges
from themis_server.timeseries.json_output import as_json

pytestmark = pytest.mark.medium

_MODELS = ("document", "relational", "graph", "vector")
_NUMBERS = range(24)
_HOSTS = "abcdefgh"
_HALF = HashRanges([(0, 1 << 63)])
_ALL = ~HashRanges()

Model = dict[str, dict]
"""By data model, the document of each uuid; for points, the value of each (host, time)."""


class Node(SeriesNode):
    """A node that moves ranges, with a model of its data."""

    def __init__(self, seed: int = 0) -> None:
        super().__init__()
        self.model: Model = {name: {} for name in (*_MODELS, "points")}
        self.chance = random.Random(seed)
        self.after_step: Callable[[], Awaitable[object]] = partial(asyncio.sleep, 0)

    async def _change(self, transition: Callable[[Topology], Topology]) -> Topology:
        self.topology.update(transition(self.topology.current))
        self.routing_changes.announce()
        return self.topology.current

    async def move(self, source: int, target: int, ranges: HashRanges = _ALL) -> None:
        """Move what a shard has of some ranges, calling `after_step` after each command."""
        if not (ranges := ranges & self.topology.shard_map.ranges(shard_id(source))):
            return
        begun = await self._change(lambda now: moves.begin(now, source, target, ranges, Pace(gradual=False)))
        send = type(self.shards).move

        async def step(*arguments):
            result = await send(self.shards, *arguments)
            await self.after_step()
            return result

        self.shards.move = step
        service = move_service(self, self._change)
        service.salvage = partial(salvage, self.gateway)
        await service._drive(begun.epoch)
        assert self.topology.current.move(begun.epoch).state == "done"

    async def change(self, count: int = 1) -> None:
        """Write at random. The clock stands still, so the versions of the shards drift apart."""
        for _ in range(count):
            name, number, value = self.chance.choice(_MODELS), self.chance.choice(_NUMBERS), self.chance.getrandbits(30)
            if value % 3 == 0:
                host, time = self.chance.choice(_HOSTS), self.clock.unix_ms() // 10**8 * 10**8 + number
                await self.write("cpu", {"host": host}, [time], v=[value])
                self.model["points"][host, time] = value
                continue
            document = b'{"_from":"a/b","_to":"a/c","n":%d}' % value
            op = WriteOp.DELETE if value % 4 == 0 and uuid(number) in self.model[name] else WriteOp.PUT
            item = WriteItem(urn(number, name, model=name), document if op == WriteOp.PUT else b"")
            (result,), _, _ = await self.batches.write(BACKGROUND, op, [item], None)
            assert result.error is None
            self.model[name][uuid(number)] = document
            if op == WriteOp.DELETE:
                del self.model[name][uuid(number)]

    async def check(self, expected: Model, consistency: Consistency = STRONG) -> None:
        """Compare every way to read with a model."""
        context, session = RequestContext(consistency), self.gateway.read_session(consistency)
        for name in _MODELS:
            collection, rows = await self.collection(prefix(name, model=name).text), sorted(expected[name].items())
            by_number = [expected[name].get(uuid(number)) for number in _NUMBERS]
            handle, urns = self.handle(collection, consistency), [urn(n, name, model=name) for n in _NUMBERS]
            assert _rows((await self.scanner.page(handle, None, 1000)).entities) == rows
            assert sum((await self.scanner.count(handle))[0].values()) == len(rows)
            assert [_document(found[1]) for found in (await self.batches.read(context, urns))[0]] == by_number
            singly = [await self.entities.read(context, *split_urn(one)) for one in urns[:6]]
            assert [_document(found.stored) for found in singly] == by_number[:6]
            scans = [await session.scan_page(collection.id, one.group, None, 99, 9999) for one in session.placements()]
            assert sorted(_rows([pair for pairs, _ in scans for pair in pairs])) == rows
            uuids = b"".join([uuid_to_bytes(uuid(number)) for number in _NUMBERS])
            assert list(map(_document, await session.fetch(query_collection(collection), uuids))) == by_number
        found, _ = await self.asking().run(context, SeriesRequest(namespace="app", collection="cpu", tags={}))
        points = [
            ((one["tags"]["host"], time), value)
            for one in msgspec.json.decode(as_json(found, "ms"))["series"]
            for time, value in zip(one["time"], one["values"]["v"], strict=True)
        ]
        assert sorted(points) == sorted(expected["points"].items())


def _document(stored: bytes | None) -> bytes | None:
    return stored and values.document_of(stored)


def _rows(pairs: list[tuple[bytes, bytes]]) -> list[tuple[str, bytes | None]]:
    return [(uuid_from_bytes(key), _document(stored)) for key, stored in pairs]


@asynccontextmanager
async def _started(seed: int = 0, writes: int = 120) -> AsyncIterator[Node]:
    async with Node(seed) as node:
        await node.change(writes)
        yield node


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return open_repository(str(tmp_path))


def _is_in_cutover(node: Node) -> bool:
    views = node.driver.views
    return any(
        views[shard.group].ownership.epoch != shard.ranges_since or views[shard.group].move_phase.name == "FROZEN"
        for shard in node.topology.current.shards
    )


async def _there_and_back(node: Node) -> None:
    await node.move(1, 2, _HALF)
    await node.move(2, 3)
    await node.pack()
    await node.move(3, 2, _HALF)
    await node.move(3, 1)


async def test_snapshots_from_every_step_of_moves_stay_readable_to_the_end() -> None:
    async with _started() as node, AsyncExitStack() as stack:
        opening = []

        async def take() -> None:
            if not _is_in_cutover(node):  # else a write would wait for the step that is waiting here
                await asyncio.gather(*[task for task, _ in opening])
                await node.change(3)
            if node.chance.random() < 0.7 or node.topology.current.moves[-1].state == "committed":
                task = asyncio.create_task(stack.enter_async_context(node.gateway.snapshots.open()))
                opening.append((task, deepcopy(node.model)))
                await asyncio.wait([task], timeout=0.005 if _is_in_cutover(node) else None)

        node.after_step = take
        await _there_and_back(node)
        assert len({(await task).shard_map.epoch for task, _ in opening}) == 5
        await node._change(_without_shard_3)
        for task, expected in opening:
            await node.check(expected, (await task).consistency)


def _without_shard_3(topology: Topology) -> Topology:
    shards = tuple([shard for shard in topology.shards if shard.group != 3])
    return msgspec.structs.replace(topology, epoch=topology.epoch + 1, shards=shards, deleted_shards=(3,))


async def test_a_round_that_a_cutover_overtakes_is_repeated() -> None:
    async with _started() as node:
        execute = node.views.execute

        async def move_first(snapshot: bytes, step: SnapshotStep) -> SnapshotResult:
            assert isinstance(step, Hold)
            node.views.execute = execute
            await node.move(1, 2)
            return await execute(snapshot, step)

        node.views.execute = move_first
        async with node.gateway.snapshots.open() as snapshot:
            await node.check(node.model, snapshot.consistency)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
async def test_increments_across_moves_restore_their_moments(seed: int, repository: Repository) -> None:
    async with _started(seed) as node:
        moments = [(await back_up(node, repository), deepcopy(node.model))]

        async def take(chance: float = 0.1) -> None:
            if not _is_in_cutover(node):
                await node.change(6)
                if node.chance.random() < chance:
                    moments.append((await back_up(node, repository, moments[-1][0]), deepcopy(node.model)))

        node.after_step = take
        await _there_and_back(node)
        await take(1)
        await node._change(_without_shard_3)
        assert "a shard was removed" in await why_full(node, moments[-1][0])
    assert all([manifest.parent for manifest, _ in moments[1:]])
    for manifest, expected in moments:
        async with Node() as target:
            await restore(target, repository, manifest)
            await target.check(expected)


async def test_an_increment_has_points_that_moved_to_a_shard_with_higher_versions(repository: Repository) -> None:
    async with _started() as node, Node() as target:
        ahead = next(number for number in range(99) if node.router.shard_of(uuid(number)) == shard_id(2))
        node.clock = ManualClock()  # backups advance this one, and the shards keep theirs
        for _ in range(50):
            await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(ahead), b"{}")] * 10, None)
        full = await back_up(node, repository)
        await node.change(60)
        for source in (1, 3, 4):
            await node.move(source, 2)
        increment = await back_up(node, repository, full)
        await restore(target, repository, increment)
        assert increment.parent == full.id
        await target.check(node.model)


@pytest.mark.slow
async def test_backups_and_restores_succeed_beside_writers_and_moves(repository: Repository) -> None:
    async def keep_moving(node: Node) -> None:
        while True:
            source = node.chance.choice(list(node.topology.shard_map.groups.values()))
            await node.move(source, source % 4 + 1, node.chance.choice((_HALF, ~_HALF)))
            await asyncio.sleep(0)

    async with _started() as node, _started(writes=0) as target, asyncio.TaskGroup() as tasks:
        movers = [tasks.create_task(keep_moving(one)) for one in (node, target)]
        manifest = None
        for _ in range(5):
            writer = tasks.create_task(node.change(40))
            manifest = await back_up(node, repository, manifest)
            await writer
        manifest, epoch = await back_up(node, repository, manifest), target.topology.table_epoch
        target.gateway = target.new_gateway(command_bytes_max=200)
        await restore(target, repository, manifest)
        assert target.topology.table_epoch > epoch
        await target.check(node.model)
        for mover in movers:
            mover.cancel()


async def test_a_chunk_that_a_move_interrupts_is_loaded_again_as_a_whole() -> None:
    async with _started() as node:
        handle = node.handle(await node.collection(prefix("document").text))
        owned = [
            key
            for key in map(uuid_to_bytes, map(uuid, range(100, 999)))
            if key in node.topology.shard_map.ranges(shard_id(1))
        ]
        stays = next(key for key in owned if key not in _HALF)
        leaves = next(key for key in owned if key in _HALF)
        gateway, big = node.new_gateway(command_bytes_max=200), b'{"a":"%b"}' % (b"x" * 100)
        propose, waves = gateway.writes.propose, []

        async def move_before_the_third(commands):
            waves.append(commands)
            if len(waves) == 3:
                await node.move(1, 2, _HALF)
            return await propose(commands)

        gateway.writes.propose = move_before_the_third
        await BulkLoader(gateway).load(handle, "k", [stays, leaves], [(stays, "", big), (leaves, "", big)], [])
        for key in (stays, leaves):
            found = await node.entities.read(BACKGROUND, handle.collection.prefix.text, uuid_from_bytes(key))
            assert _document(found.stored) == big
