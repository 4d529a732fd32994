"""The history under faults: restore points of the bank, and a shop whose writes are undone and reverted.

    wallets    every transfer adds one attribute to two of them, and all attributes add up to zero
    owners     `email` is unique
    cards      `owner` is a foreign key, which cascades

Every node takes restore points, as a server does. At the end each point that was stored counts as a read of all the
bank's accounts, which `ledger.py` must be able to place in a serial order. The shop's rules must hold in every point,
in a snapshot after every job, and after a last revert, which must lead exactly to the state of its point.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from functools import partial
from random import Random
from typing import TYPE_CHECKING, Any, Final, TypeAlias

import msgspec
import orjson

from robustness.simulation.dropping import Attic, Services
from robustness.simulation.invariants import Violation, require
from robustness.simulation.ledger import AccountState, BankOperation
from robustness.simulation.serving import ACCOUNTS
from themis_server._generated.names import key_of
from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.point_recorder import PointRecorder
from themis_server.gateway.history.points import Target
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.shards import versions as shard_versions
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.maintenance.routed_indexes.builder import RoutedIndexBuild
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.collection_ids import NEXT_ID
from themis_server.metadata.catalog.records import CollectionOptions, IndexRecord, Uniqueness
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord
from themis_server.metadata.ddl import indexes
from themis_server.metadata.ddl.foreign_key_changes import plan_schema
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.schema.cascades import OnDelete
from themis_server.security.rights import SYSTEM
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.consistency.read_guard import STRONG, Consistency
from themis_server.statemachine.commands.command import StorePoint, WriteOp, decode_entry
from themis_server.statemachine.history.restore_points import RestorePoint, decode_point
from themis_server.storage import values
from themis_server.undo.service import Draft, Undos

if TYPE_CHECKING:
    from robustness.simulation.gateway import SimulatedGateway
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

_Shop: TypeAlias = dict[str, dict[str, dict[str, Any]]]
"""Documents by collection and key."""

_SHOP: Final = "shop"
_WALLETS, _OWNERS, _CARDS = _COLLECTIONS = "wallets", "owners", "cards"
_KEYS: Final = [f"k{number}" for number in range(5)]
_EMAILS: Final = 4
_POINT_EVERY_S: Final = 0.1
"""Shorter than a server's, for more points among the faults."""
_RETENTION_MS: Final = 1 << 40
_WRITE_EVERY_US: Final = 90_000
_JOB_EVERY_US: Final = 400_000
_PAUSE_S: Final = 0.1
_RECENT: Final = 8
_ROWS_MAX: Final = 100


class RecoveryWorkload:
    """The shop's clients and its operator."""

    def __init__(self, world: World, random: Random) -> None:
        self._world = world
        self._random = random
        self._undos: dict[Gateway, Undos] = {}
        self._stores: dict[Gateway, MetadataStore] = {}
        self._writes: list[tuple[bytes, bool]] = []
        """The id of each write, and whether it may have changed wallets."""
        self._times_ms: list[int] = []
        self.is_ready = self.is_checked = False
        self.counts = Counter[str]()
        self._attic = Attic(random, self.counts, self._run)
        self._services: dict[Gateway, Services] = {}

    # -- a node -------------------------------------------------------------------------------------------------
    def equip(self, process: Process, gateway: SimulatedGateway) -> None:
        """Start what a server runs for the catalog, the jobs and the points. On its loop."""
        server, catalog = gateway.server, gateway.server.catalog_sync.catalog
        server.restore_points.retention_ms = _RETENTION_MS
        self._undos[server], self._stores[server] = Undos(server), process.agent.store
        hide, store = server.pending_fences.hide, process.agent.store
        changes = CatalogChanges(
            server.catalog_sync, store, gateway.shards, process.node.clock, hide=hide, retention_ms=_RETENTION_MS
        )
        self._services[server] = Services(server, changes, self._undos[server])
        server.pending_fences.notify_nodes = _notify_nobody
        recorder = PointRecorder(gateway.shards, catalog, server.restore_points, process.node.clock, _POINT_EVERY_S)
        builder = IndexBuilder(process.hosted, catalog, StepSizes(lambda: 0.0))

        async def build_indexes() -> None:
            while True:
                async for _ in builder.steps():
                    pass
                await asyncio.sleep(_PAUSE_S)

        async def follow() -> None:
            await _until_done(catalog.load)
            for work in (recorder.run(), server.jobs.run(), build_indexes()):
                process.loop.create_task(work)
            await catalog.follow()

        process.loop.create_task(follow())

    def _gateways(self) -> list[SimulatedGateway]:
        running = [node.process.gateway for node in self._world.nodes.values() if node.process and not node.paused]
        return [one for one in running if one is not None and (one.has_catalog or not self.is_ready)]

    def _serve(self, work: Callable[[Gateway], Awaitable[object]]) -> None:
        if gateways := self._gateways():
            self._random.choice(gateways).serve(lambda gateway: work(gateway.server), lambda _: None)

    # -- before the faults --------------------------------------------------------------------------------------
    def set_up(self) -> None:
        """Create the collections."""
        self._in_background(self._create)

    def _in_background(self, work: Callable[[Gateway], Awaitable[None]]) -> None:
        """Run something that no fault of a coordinator ends."""
        process = next(
            node.process
            for node in self._world.nodes.values()
            if node.process and node.process.gateway in self._gateways()
        )

        async def run() -> None:
            assert process.gateway is not None
            await work(process.gateway.server)

        process.loop.inside(lambda: process.loop.create_task(run()))

    async def _create(self, server: Gateway) -> None:
        catalog = server.catalog_sync.catalog
        await _until_done(lambda: shard_versions.advance(server.transaction_service.shards))  # it needs the new rules
        await _until_done(lambda: self._stores[server].put(NEXT_ID, b"%d" % ACCOUNTS))
        bank = await catalog.create_collection(
            UrnPrefix("document", "bank", f"accounts{ACCOUNTS}"), CollectionOptions(), 0
        )
        assert bank.id == ACCOUNTS
        for name in _COLLECTIONS:
            await catalog.create_collection(UrnPrefix("document", _SHOP, name), CollectionOptions(), 0)
        key = ForeignKeyRecord("owner", ("owner",), _OWNERS, (), OnDelete.CASCADE)
        planned, extras = plan_schema(
            catalog, cards := catalog.collection(_SHOP, _CARDS), SchemaRecord({}, foreign_keys=(key,))
        )
        await catalog.set_schema(cards, planned, extras)
        cards = catalog.collection(_SHOP, _CARDS)
        assert cards.schema is not None
        await server.references.activate([cards], cards.schema.revision)
        wanted = IndexRecord(0, "email", "persistent", ("email",), False, 0, uniqueness=Uniqueness.RELEASING)
        await indexes.create(catalog, catalog.collection(_SHOP, _OWNERS), wanted, lambda _: NO_EXTRAS)
        owners = catalog.collection(_SHOP, _OWNERS)
        build = RoutedIndexBuild(server, owners.id, owners.unique[0].claims, asyncio.Lock(), lambda: asyncio.sleep(0))
        while catalog.collection(_SHOP, _OWNERS).unique[0].uniqueness != Uniqueness.HOLDS:
            await _until_done(build.step)
        await _until_done(lambda: self._commit(server, {(_WALLETS, key): {} for key in _KEYS}, WriteOp.PUT))
        self._writes.clear()
        if self._world.plan.drops:
            await self._attic.create(server)
        await asyncio.sleep(5 * _POINT_EVERY_S)
        self.is_ready = True

    # -- during the faults --------------------------------------------------------------------------------------
    def write(self) -> None:
        """Start a write of a client."""
        if not self._world.faults.over:
            self._times_ms.append(self._world.unix_ms())
            self._serve(self._write)
            self._world.after(self._random.randrange(2 * _WRITE_EVERY_US), self.write)

    async def _write(self, server: Gateway) -> None:
        random, kind = self._random, self._random.choice(("transfer", "owners", "owners", "card", "card", "delete"))
        one, other = random.sample(_KEYS, 2)
        if kind == "transfer":
            posting, amount = f"p{len(self._times_ms)}-{random.randrange(1000)}", random.randint(1, 9)
            await self._commit(
                server, {(_WALLETS, one): {posting: amount}, (_WALLETS, other): {posting: -amount}}, WriteOp.PATCH
            )
        elif kind == "owners":
            chosen = (one, other)[: random.randint(1, 2)]
            await self._commit(
                server, {(_OWNERS, key): {"email": random.randrange(_EMAILS)} for key in chosen}, WriteOp.PUT
            )
        elif kind == "card":
            await self._commit(server, {(_CARDS, one): {"owner": other}}, WriteOp.PUT)
        else:
            await self._commit(server, {(random.choice((_OWNERS, _CARDS)), one): {}}, WriteOp.DELETE)

    async def _commit(self, server: Gateway, documents: Mapping[tuple[str, str], dict[str, Any]], op: WriteOp) -> None:
        tag, items = WriteTag.new("client"), []
        for (name, key), document in documents.items():
            urn, text = UrnPrefix("document", _SHOP, name).text + key_of(key).uuid, orjson.dumps(document)
            items.append(
                TransactionItem(op, urn, b"" if op == WriteOp.DELETE else text, None, key if op == WriteOp.PUT else "")
            )
        await server.transactions.execute(server.context(principal=SYSTEM, write=tag), items, None)
        self._writes.append((tag.id, any([name == _WALLETS for name, _ in documents])))

    def visit_attic(self) -> None:
        """Start a write, a drop or an undo in the attic."""
        if not self._world.faults.over:
            self._serve(lambda server: self._attic.act(self._services[server]))
            self._world.after(self._random.randrange(2 * _WRITE_EVERY_US), self.visit_attic)

    def take_back(self) -> None:
        """Start an undo or a revert."""
        if not self._world.faults.over:
            self._serve(self._take_back)
            self._world.after(self._random.randrange(2 * _JOB_EVERY_US), self.take_back)

    async def _take_back(self, server: Gateway) -> None:
        random, undos = self._random, self._undos[server]
        if not self._writes:
            return
        write_id, has_wallets = random.choice(self._writes[-_RECENT:])
        if random.random() < 0.5:
            draft = await undos.undo(SYSTEM, _SHOP, write_id)
        else:
            target = random.choice((Target(before=write_id), Target(random.choice(self._times_ms[-2 * _RECENT :]))))
            names = random.choice((None, [_OWNERS, _CARDS], [_OWNERS], [_CARDS]))
            draft, has_wallets = await undos.revert(_SHOP, target, names, ""), names is None
        # Between two batches the wallets need not add up.
        in_batches = not has_wallets and random.random() < 0.5
        task = msgspec.structs.replace(draft.task, skips_conflicts=random.random() < 0.7, in_batches=in_batches)
        if await self._run(server, Draft(task, draft.job)):
            self._writes.append((task.write_id, has_wallets))
        async with server.snapshots.open() as snapshot:
            shop = await _shop(server, lambda number: _rows(server, number, snapshot.consistency))
        self._world.after(0, _check_shop, shop, "after a job")

    async def _run(self, server: Gateway, draft: Draft) -> bool:
        """Return whether a job is done, rather than failed."""
        job = await self._undos[server].start(SYSTEM, draft, None, b"")
        while (job := server.jobs.cached(job.id) or job).is_active:
            require("internal error" not in job.error, "no step fails", job.error)
            await asyncio.sleep(_PAUSE_S / 4)
        self._world.note(0, "job", job.description, job.state, job.error)
        self.counts[f"{job.description.split()[0]}s {job.state}"] += 1
        return job.state == "done"

    # -- the end ------------------------------------------------------------------------------------------------
    def begin_check(self) -> None:
        """Read the state of every stored point, and revert the shop to one of them."""
        self._in_background(self._check)

    async def _check(self, server: Gateway) -> None:
        while any([job.is_active for job in await _until_done(server.jobs.all)]):
            await asyncio.sleep(_PAUSE_S)
        await asyncio.sleep(10 * _PAUSE_S)  # for the commands that arrive late
        for point in self._stored_points():
            await _until_done(partial(self._check_point, server, point))
        if self._writes:
            with suppress(_NoPointError):
                await _until_done(lambda: self._revert_last(server))
        if self._world.plan.drops:
            lost = await _until_done(partial(self._attic.lost_boxes, self._services[server]))
            self._world.after(0, require, not lost, "a retained drop loses nothing", f"{sorted(lost)} are gone")
        self.is_checked = True

    def _stored_points(self) -> list[RestorePoint]:
        return [
            decode_point(command.point)
            for history in self._world.checks.chronicles.values()
            for _, payload, _ in history.entries
            if payload
            for command in decode_entry(payload).commands
            if isinstance(command, StorePoint)
        ]

    async def _check_point(self, server: Gateway, point: RestorePoint) -> None:
        bank, rows = self._world.bank, await _rows_at(server, ACCOUNTS, point)
        shop = await _shop(server, lambda number: _rows_at(server, number, point))
        reads = {at: AccountState.of(rows.get(account.uuid)) for at, account in enumerate(bank.accounts)}
        self.counts["points"] += 1
        bank.ledger.points.append(BankOperation(str(point), 0, reads))
        self._world.after(0, _check_shop, shop, f"in {point}", "a restore point is a serial state")

    async def _revert_last(self, server: Gateway) -> None:
        try:
            draft = await self._undos[server].revert(
                _SHOP, Target(before=self._random.choice(self._writes)[0]), None, ""
            )
        except ThemisServerError as error:
            raise (_NoPointError() if error.code == ErrorCode.HISTORY_UNAVAILABLE else error) from None
        assert draft.task.period is not None
        point = draft.task.period.point
        expected = await _shop(server, lambda number: _rows_at(server, number, point))
        await self._run(server, draft)
        found = await _until_done(lambda: _shop(server, lambda number: _rows(server, number, STRONG)))
        self.counts["last reverts"] += 1
        self._world.after(0, require, found == expected, "a revert leads to its point", f"{found}, not {expected}")
        self._world.after(0, _check_shop, found, "after the last revert")


async def _notify_nobody() -> bool:
    """Claim that all nodes know of a change, so that only the fences stop stale writers."""
    return True


class _NoPointError(Exception):
    """The clocks have jumped so that a node finds no point."""


async def _until_done(work: Callable[[], Awaitable[Any]]) -> Any:
    while True:
        try:
            return await work()
        except ThemisServerError as error:
            if error.code == ErrorCode.HISTORY_UNAVAILABLE:
                raise Violation("the history reaches every point", error.detail) from None
        await asyncio.sleep(_PAUSE_S)


async def _rows(server: Gateway, collection: int, consistency: Consistency) -> dict[bytes, bytes]:
    shards = server.transaction_service.shards
    places = shards.routing.placements(shards.routing.shard_map_for(consistency), [collection])
    pages = await shards.pages(
        [PageRequest(place, collection, None, _ROWS_MAX, 1 << 20) for place in places], consistency
    )
    return dict([pair for page, _ in pages for pair in page.pairs])


async def _rows_at(server: Gateway, collection: int, point: RestorePoint) -> dict[bytes, bytes]:
    earlier: dict[bytes, bytes | None] = {}
    present = await _rows(server, collection, STRONG)
    async for page in server.history.of_collection(collection, point.since):
        for record in page:
            if not point.contains(record):
                earlier.setdefault(record.uuid, record.before)
    return {uuid: stored for uuid, stored in (present | earlier).items() if stored is not None}


async def _shop(server: Gateway, rows_of: Callable[[int], Awaitable[dict[bytes, bytes]]]) -> _Shop:
    shop: _Shop = {}
    for name in _COLLECTIONS:
        rows = await rows_of(server.catalog_sync.catalog.collection(_SHOP, name).id)
        shop[name] = {key: orjson.loads(text) for _, key, text in values.unpack_all(list(rows.items()))}
    return shop


def _check_shop(shop: _Shop, where: str, invariant: str = "") -> None:
    emails = [owner["email"] for owner in shop[_OWNERS].values()]
    rules = {
        "the wallets keep their total": not sum([sum(wallet.values()) for wallet in shop[_WALLETS].values()]),
        "unique values are unique": len(set(emails)) == len(emails),
        "every child has its parent": all([card["owner"] in shop[_OWNERS] for card in shop[_CARDS].values()]),
    }
    for rule, holds in rules.items():
        require(holds, invariant or rule, f"not so that {rule} {where}: {shop}")
