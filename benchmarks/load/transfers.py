"""Bank transfers through the Python SDK: read two accounts, change both, and run again after a conflict."""

from __future__ import annotations

import asyncio
import random
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from benchmarks import process
from benchmarks.figures import Series
from benchmarks.servers import ServerError
from themis import AsyncDatabaseTransaction, AsyncThemisClient, ThemisError

BALANCE: Final = 1000
_NAMESPACE: Final = "bench"

Action = Callable[[AsyncThemisClient, random.Random], Awaitable[int]]
"""Does one unit of work, and returns how many attempts it took."""


class Tally(NamedTuple):
    """One round of a closed-loop load."""

    commits: int
    retries: int
    duration_s: float
    latency_ms: float
    """The mean, including retries."""
    cpu_s: float
    """Of the servers."""


def series_of(name: str, unit: str, tallies: Sequence[Tally]) -> list[Series]:
    """Return the rate per CPU-second and per second, the latency and the retries; `unit` names what was committed."""
    return [
        Series(name, f"{unit}s/CPU-s", tuple(tally.commits / tally.cpu_s for tally in tallies)),
        Series(name, f"{unit}s/s", tuple(tally.commits / tally.duration_s for tally in tallies)),
        Series(f"{name}, mean", "ms", tuple(tally.latency_ms for tally in tallies)),
        Series(name, f"retries/{unit}", tuple(tally.retries / tally.commits for tally in tallies)),
    ]


@dataclass(frozen=True, slots=True)
class Bank:
    """A collection of accounts, and the pairs of them that money moves between."""

    endpoints: Sequence[str]
    collection: str
    keys: Sequence[str]
    draw_pair: Callable[[random.Random], Sequence[str]]

    def open(self) -> None:
        """Create the accounts."""

        async def store() -> None:
            async with self._client() as db:
                await db.collection(self.collection).put_many({key: {"balance": BALANCE} for key in self.keys})

        asyncio.run(store())

    def check_total(self) -> None:
        """Raise `ServerError` if money was made or lost: a wrong result is not a fast one."""

        async def total() -> int:
            async with self._client() as db:
                rows = await db.query(
                    "FOR account IN @@accounts RETURN account.balance", {"@accounts": self.collection}
                )
                return sum(map(int, rows))

        if (found := asyncio.run(total())) != BALANCE * len(self.keys):
            raise ServerError(f"the accounts of {self.collection} hold {found}, not {BALANCE * len(self.keys)}")

    async def transfer(self, db: AsyncThemisClient, chance: random.Random) -> int:
        """An `Action`: one transaction with its reads."""
        pair, amount, attempts = self.draw_pair(chance), chance.randint(1, 100), 0

        async def move(tx: AsyncDatabaseTransaction) -> None:
            nonlocal attempts
            attempts += 1
            accounts = tx.collection(self.collection)
            for key, account, change in zip(pair, await accounts.get_many(pair), (-amount, amount), strict=True):
                if account is None:
                    raise ServerError(f"the account {key} is missing")
                await accounts.put(key, {"balance": account["balance"] + change})

        await db.run_transaction(move)
        return attempts

    def contender(self, action: Action, clients: int, pids: Sequence[int]) -> Callable[[float, int], Tally]:
        """Return what repeats an action in so many tasks for one round, and counts the CPU time of `pids`."""

        def measure(duration_s: float, number: int) -> Tally:
            before_s = process.cpu_s_of(pids)
            try:
                attempts, busy_s, took_s = asyncio.run(self._repeat(action, clients, duration_s, number))
            except ThemisError as error:
                raise ServerError(f"a request failed: {error}") from error
            process.wait_until_quiet(*pids)
            commits, cpu_s = len(attempts), process.cpu_s_of(pids) - before_s
            return Tally(commits, sum(attempts) - commits, took_s, busy_s / commits * 1000, cpu_s)

        return measure

    async def _repeat(
        self, action: Action, clients: int, duration_s: float, seed: int
    ) -> tuple[list[int], float, float]:
        """Return the attempts of each action, the seconds that all tasks together were busy, and those that passed."""
        attempts: list[int] = []
        chance = random.Random(seed)
        async with self._client() as db:
            await db.topology()
            begun_s = time.monotonic()

            async def work() -> float:
                while (busy_s := time.monotonic() - begun_s) < duration_s:
                    attempts.append(await action(db, chance))
                return busy_s

            busy = await asyncio.gather(*[work() for _ in range(clients)])
        return attempts, sum(busy), max(busy)

    def _client(self) -> AsyncThemisClient:
        return AsyncThemisClient(self.endpoints, _NAMESPACE, model="document")
