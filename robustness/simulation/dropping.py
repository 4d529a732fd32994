"""Retained drops under faults: clients add boxes to an attic, whose collection is dropped, truncated and brought back.

At the end everything that is retained comes back, and every acknowledged box must be in one of the collections.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Awaitable, Callable
from random import Random
from typing import Final, NamedTuple

from robustness.simulation.invariants import require
from themis_server._generated.names import key_of
from themis_server._generated.urn import UrnPrefix
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import CollectionOptions, IndexRecord
from themis_server.metadata.ddl import collection_changes, indexes
from themis_server.security.rights import SYSTEM
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.undo.service import Draft, Undos

_ATTIC, _BOXES = "attic", "boxes"
_PREFIX: Final = UrnPrefix("document", _ATTIC, _BOXES)
_ROWS_MAX: Final = 10_000
_PAUSE_S: Final = 0.1


class Services(NamedTuple):
    """What one node serves."""

    gateway: Gateway
    changes: CatalogChanges
    undos: Undos


class Attic:
    """Its methods raise `ThemisServerError`. `run_job` returns whether a job is done."""

    def __init__(
        self, random: Random, counts: Counter[str], run_job: Callable[[Gateway, Draft], Awaitable[bool]]
    ) -> None:
        self._random = random
        self._counts = counts
        self._run_job = run_job
        self._sent = 0
        self._acknowledged: set[str] = set()

    async def create(self, gateway: Gateway) -> None:
        """Create the collection, with an index that a move's target has to maintain."""
        catalog = gateway.catalog_sync.catalog
        boxes = await catalog.create_collection(_PREFIX, CollectionOptions(), 0)
        await indexes.create(catalog, boxes, IndexRecord(0, "n", "persistent", ("n",), False, 0), lambda _: NO_EXTRAS)

    async def act(self, services: Services) -> None:
        """Add a box, take the collection away, or undo that."""
        gateway, choice = services.gateway, self._random.random()
        catalog = gateway.catalog_sync.catalog
        if choice < 0.6:
            await self._add(gateway)
            return
        await gateway.catalog_sync.confirm_all()
        drops = catalog.drops.named(_ATTIC)
        if drops and (choice < 0.8 or _BOXES not in catalog.collections.get(_ATTIC, {})):
            await self._undo(services, drops[-1].record.write_id)
        else:
            await self._take_away(services, is_truncate=choice > 0.9)

    async def _add(self, gateway: Gateway) -> None:
        self._sent += 1
        key, document = key_of(f"b{self._sent}"), b'{"n":%d}' % self._sent
        item = TransactionItem(WriteOp.PUT, _PREFIX.text + key.uuid, document, None, key.name)
        await gateway.transactions.execute(gateway.context(principal=SYSTEM, write=WriteTag.new()), [item], None)
        self._acknowledged.add(key.name)

    async def _take_away(self, services: Services, *, is_truncate: bool) -> None:
        gateway, tag = services.gateway, WriteTag.new()
        catalog, tenant = gateway.catalog_sync.catalog, gateway.access.namespace_id(_ATTIC)
        boxes = catalog.collection(_ATTIC, _BOXES)
        retention = await gateway.drops.prepare(tag, "truncate" if is_truncate else "drop", tenant, [boxes])
        require(retention.retains, "a drop is retained", retention.refusal)
        if is_truncate:
            await collection_changes.truncate(
                catalog,
                boxes,
                lambda record: retention.extras(catalog, [boxes], [boxes._replace(id=record.id)]),
                is_retained=True,
            )
        else:
            await services.changes.drop_collection(_ATTIC, _BOXES, NO_EXTRAS, retention)
        self._counts["drops"] += 1
        await gateway.drops.finish(_ATTIC, tag.id)
        await services.changes.finish_drops()

    async def _undo(self, services: Services, write_id: bytes, new_name: str = "") -> None:
        draft = await services.undos.undo(SYSTEM, _ATTIC, write_id, new_name)
        self._counts["undrops"] += await self._run_job(services.gateway, draft)

    async def lost_boxes(self, services: Services) -> set[str]:
        """Bring back all that is retained, and return the acknowledged boxes that no collection has."""
        gateway, found = services.gateway, set[str]()
        catalog = gateway.catalog_sync.catalog
        await gateway.catalog_sync.confirm_all()
        for number, retained in list(catalog.drops.retained.items()):
            await self._undo(services, retained.drop.record.write_id, f"{_BOXES}{number}")
        for name in list(catalog.collections.get(_ATTIC, {})):
            handle = await gateway.resolve(QualifiedName(_ATTIC, name), Action.READ, principal=SYSTEM)
            found |= {values.name_of(one) for _, one in (await gateway.scanner.page(handle, None, _ROWS_MAX)).entities}
        return self._acknowledged - found
