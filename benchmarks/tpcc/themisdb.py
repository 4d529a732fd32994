"""The workload on ThemisDB: one namespace, and clients of the Python SDK."""

from __future__ import annotations

import asyncio
import itertools
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from random import Random
from typing import Final, Literal, TypeAlias

from benchmarks import process
from benchmarks.load.transfers import Tally
from benchmarks.tpcc import conditions, one_request
from benchmarks.tpcc.data import DISTRICTS, PRIMARY_KEYS, SECONDARY_INDEXES, Row, Scale, Tables, key
from benchmarks.tpcc.inputs import Terminal
from benchmarks.tpcc.interactive import UnknownItemError
from benchmarks.tpcc.transactions import MIX, NEW_ORDER, PAYMENT, Form, Profile
from themis import AsyncDatabaseTransaction, AsyncThemisClient, QueryError, ThemisClient

# Document keys have no order, so a range of a primary key needs an index.
_INDEXES: Final = {**SECONDARY_INDEXES, "new_order": ("w", "d", "o"), "order_line": ("w", "d", "o")}
_TIMEOUT_S: Final = 120.0

Placement: TypeAlias = Literal["hashed", "colocated"]


class ThemisSystem:
    """A namespace under the workload, named after its placement. Methods raise `ThemisError`.

    Attributes:
        attempts: Of all rounds, by form and profile. The server's own retries of a script are not among them.
        completions: The transactions that committed, or rolled back as intended.
    """

    def __init__(self, endpoint: str, pids: Sequence[int], placement: Placement, scale: Scale, clients: int) -> None:
        self.name = placement
        self.attempts = Counter[tuple[Form, Profile]]()
        self.completions = Counter[tuple[Form, Profile]]()
        self._rollbacks = 0
        self._endpoint = endpoint
        self._pids = pids
        self._scale = scale
        self._clients = clients
        # A deck (clause 5.2.4.2) keeps the mix of a short round close to the intended one.
        self._deck = itertools.cycle(Random(1).sample(MIX, 100, counts=[profile.percent for profile in MIX]))

    def load(self, tables: Tables) -> None:
        """Create the namespace with its documents and indexes."""
        with ThemisClient(self._endpoint, self.name, _TIMEOUT_S) as db:
            db.create_namespace(self.name, placement=self.name)
            for name, rows in tables.items():
                db.create_collection(name, "document")
                if name in _INDEXES:
                    db.create_index(name, list(_INDEXES[name]), wait=True)
                keys = [key(*[row[column] for column in PRIMARY_KEYS[name]] or [at]) for at, row in enumerate(rows)]
                db.collection(name).put_many(dict(zip(keys, rows, strict=True)))

    def measure(self, form: Form, duration_s: float, seed: int) -> Tally:
        """Run the mix for one round."""
        attempts, completions = self.attempts.total(), self.completions.total()
        clock = process.CpuClock(self._pids)
        end_s = time.monotonic() + duration_s
        profiles = iter(lambda: next(self._deck) if time.monotonic() < end_s else None, None)
        busy_s = asyncio.run(self._run_clients(form, profiles, seed))
        process.wait_until_quiet(*self._pids)
        count = self.completions.total() - completions
        retries = self.attempts.total() - attempts - count
        return Tally(count, retries, max(busy_s), sum(busy_s) / count * 1000, clock.elapsed_s())

    def run(self, form: Form, count: int, seed: int) -> None:
        """Run a number of transactions."""
        asyncio.run(self._run_clients(form, itertools.islice(self._deck, count), seed))

    def violations(self) -> list[str]:
        """Return the consistency conditions that do not hold, and any difference from the acknowledged commits."""
        with ThemisClient(self._endpoint, self.name, _TIMEOUT_S) as db:
            tables = {name: list(db.query("FOR row IN @@table RETURN row", {"@table": name})) for name in PRIMARY_KEYS}
        initial = self._scale.warehouses * DISTRICTS * self._scale.customers
        orders, payments = (sum(self.completions[form, profile] for form in Form) for profile in (NEW_ORDER, PAYMENT))
        added = {"orders": orders - self._rollbacks, "history": payments}
        return conditions.violations(tables, self._scale) + [
            f"{name} has {len(tables[name]) - initial} new rows after {count} commits"
            for name, count in added.items()
            if len(tables[name]) != initial + count
        ]

    async def _run_clients(self, form: Form, profiles: Iterator[Profile], seed: int) -> list[float]:
        """Return for how long each client was busy."""
        chance = Random(f"{form} {seed}")
        async with AsyncThemisClient(self._endpoint, self.name, _TIMEOUT_S) as db:
            began_s = time.monotonic()

            async def client(w: int) -> float:
                for profile in profiles:
                    entered = profile.draw(Terminal(self._scale, w, chance.getrandbits(64)))
                    await self.run_transaction(db, form, profile, entered)
                return time.monotonic() - began_s

            return await asyncio.gather(*[client(at % self._scale.warehouses + 1) for at in range(self._clients)])

    async def run_transaction(self, db: AsyncThemisClient, form: Form, profile: Profile, entered: Row) -> None:
        """Run one transaction until it commits, or rolls back as intended."""

        async def attempt(tx: AsyncDatabaseTransaction) -> None:
            self.attempts[form, profile] += 1
            await profile.interactive(tx, **entered)

        try:
            if form is Form.INTERACTIVE:
                await db.run_transaction(attempt, read_only=profile.read_only)
            else:
                self.attempts[form, profile] += 1
                await db.run_script(profile.script(entered), entered)
        except UnknownItemError:
            self._rollbacks += 1
        except QueryError as error:
            if one_request.UNKNOWN_ITEM not in error.detail:
                raise
            self._rollbacks += 1
        self.completions[form, profile] += 1
