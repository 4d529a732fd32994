"""What runs while the standby lags: every scenario of the jobs' contract test, and changes that are no jobs."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from itertools import count, islice
from typing import Any, Final

from robustness.simulation.promotion.site import Site
from server.tests.unit.jobs import local_scenarios, scenarios, schema_change_scenarios
from server.tests.unit.undo.dropping import Dropping
from themis_server._generated.names import key_of
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import collection_changes
from themis_server.metadata.topology.model import shard_id
from themis_server.statemachine.moves import move_rows

LEDGER: Final = "ledger"
"""The collection of the clients. Each transaction adds documents."""
_TRANSACTIONS: Final = 16
_LAST_CHANGES: Final = 8
"""One for each proposal from the end of the copy to the freeze."""
_SOURCE: Final = 1
"""Of the move of `scenarios.Rebalance`."""


class Clients:
    """Runs transactions one after another, and notes when each was acknowledged."""

    def __init__(self) -> None:
        self.acknowledged_s: dict[str, float] = {}

    async def run(self, site: Site) -> None:
        """Write until all are done."""
        for number in range(_TRANSACTIONS):
            await self.write(site, f"a{number}", f"b{number}")

    async def write(self, site: Site, *names: str) -> None:
        """Add documents in one transaction."""
        with suppress(ThemisServerError):  # it is not acknowledged then
            await site.db.transact({f"{LEDGER}/{name}": {} for name in names})
            self.acknowledged_s |= dict.fromkeys(names, site.clock.monotonic_s())


class Transactions(scenarios.Scenario):
    """No job: the clients write, and their transaction records expire."""

    async def write(self, site: Site, clients: Clients) -> None:
        """Run the transactions."""
        await clients.run(site)


class BusyMove(scenarios.Rebalance):
    """A merge of two shards, to which the clients write."""

    async def write(self, site: Site, clients: Clients) -> None:
        """Run the transactions, and also write to the source between the end of the copy and the freeze."""
        await asyncio.gather(clients.run(site), self._write_last_changes(site, clients))

    async def _write_last_changes(self, site: Site, clients: Clients) -> None:
        """Some follow the barrier before the freeze, so a standby may have them in the source but not in the target."""
        table = site.topology.table
        names = (name for n in count() if table.shard_for_uuid(key_of(name := f"c{n}")[0]) == shard_id(_SOURCE))
        await site.until(lambda: move_rows.load_record(site.state, _SOURCE).cursor is None)
        for name in islice(names, _LAST_CHANGES):
            await clients.write(site, name)


class CanceledMove(scenarios.Rebalance):
    """An operator cancels it during the copy."""

    async def act(self, site: Site) -> None:
        """Cancel it once its target has rows."""
        await site.until(lambda: site.job and site.replicas.by_group[2].ownership.has_foreign_rows)
        await asyncio.sleep(0.2)
        await site.jobs.steer(site.job.id, "cancel")


class Replacement(schema_change_scenarios.Replacement):
    """The standby may lag from before the load."""

    async def load(self, world: Site, *arguments: Any) -> None:
        """Load the new collections."""
        await world.arm()
        await super().load(world, *arguments)


class Redefine(scenarios.Scenario):
    """`users` gets a schema and an index, of which the shards learn."""

    async def act(self, site: Site) -> None:
        """Define them."""
        await site.db.define("users", schema={"required": ["v"]})
        await scenarios.LocalIndex().declare(site)


class Truncate(scenarios.Scenario):
    """`users` gets a new, empty collection."""

    async def act(self, site: Site) -> None:
        """Truncate it."""
        await collection_changes.truncate(site.catalog, await site.db.collection("users"), lambda _: NO_EXTRAS)
        await site.gateway.pending_fences.complete(await site.db.collection("users"))


class Swap(scenarios.Scenario):
    """`users` is dropped, and a copy that a client has filled gets the name."""

    async def begin(self, world: Site) -> None:
        """Fill both."""
        await super().begin(world)
        assert not await world.db.batch({f"next/{key}": {"v": -1} for key in scenarios.USERS})

    async def act(self, site: Site) -> None:
        """Drop one, and rename the other."""
        await site.changes.drop_collection("app", "users", NO_EXTRAS)
        await collection_changes.rename(site.catalog, await site.db.collection("next"), "users", NO_EXTRAS)
        await site.gateway.pending_fences.complete(await site.db.collection("users"))


class Undrop(scenarios.Scenario):
    """`users` is dropped, and an undo brings it back under another name."""

    def wire(self, world: Site) -> list[Any]:
        """Register the job of an undo."""
        self._db = Dropping(world)
        return []

    async def act(self, _: Site) -> None:
        """Drop it, and take that back."""
        await self._db.undrop(await self._db.drop("users"), new_name="people")


_REPLACED: Final = (scenarios.Rebalance, schema_change_scenarios.Replacement)
WORKLOADS: Final[dict[str, Any]] = {
    kind.__name__: kind
    for kind in (
        *(BusyMove, Replacement, CanceledMove, Transactions, Redefine, Truncate, Swap, Undrop),
        *scenarios.SCENARIOS,
        *local_scenarios.LOCAL_SCENARIOS,
        *schema_change_scenarios.SCHEMA_CHANGE_SCENARIOS,
    )
    if kind not in _REPLACED
}
