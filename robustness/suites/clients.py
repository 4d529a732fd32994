"""The clients of a round that run transactions: their connections, their tasks and their history."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Final

from robustness.checkers import Verdict, load, locks
from robustness.cluster import Node
from robustness.faults import blocking
from robustness.history import Transaction
from robustness.probe import metric
from robustness.suites import RoundSetup, drain
from robustness.workloads.callers import MODEL, NAMESPACE
from robustness.workloads.loads import WorkloadContext
from robustness.workloads.transactions import Method, TransactionClient
from themis import AsyncThemisClient
from themis_server.polling import poll, stop_after

SETTLE_TIMEOUT_S: Final = 60.0
_SUCCESSES_MIN: Final = 5
"""The minimum successes of each method in a round; with fewer the round is void."""
_PROBE_TIMEOUT_S: Final = 20.0
_POLL_S: Final = 0.2


class ClientGroup:
    """Starts and stops clients, and records what they do.

    Attributes:
        successes: By method.
    """

    def __init__(self, setup: RoundSetup, connect: Callable[..., AsyncThemisClient]) -> None:
        self.history: list[Transaction] = []
        self.successes = Counter[str]()
        self._setup = setup
        self._new_client = connect
        self._shared = WorkloadContext(asyncio.Event(), setup.pause_s)
        self._methods: list[str] = []
        self._connections: list[AsyncThemisClient] = []
        self._tasks: list[asyncio.Task[None]] = []

    def connect(self, *, has_keys: bool = True) -> AsyncThemisClient:
        """Return a new connection. They begin at different nodes, so that each node coordinates."""
        endpoints = self._setup.cluster.endpoints
        first = len(self._connections) % len(endpoints)
        self._connections.append(self._new_client(endpoints[first:] + endpoints[:first], has_keys=has_keys))
        return self._connections[-1].with_options(model=MODEL)

    def start(self, roles: Sequence[Mapping[str, Method]]) -> None:
        """Start one client for each set of methods."""
        for methods in roles:
            self._methods += methods
            client = self._client(self.connect(), self.connect(has_keys=False))
            self._tasks.append(asyncio.create_task(client.repeat(methods, self._shared)))

    def probe(self, node: Node, methods: Mapping[str, Method]) -> None:
        """Start each method once, pinned to one node."""
        db = AsyncThemisClient(node.endpoint, NAMESPACE, _PROBE_TIMEOUT_S, 0, model=MODEL, discover=False)
        self._connections.append(db)
        for name, method in methods.items():
            self._tasks.append(asyncio.create_task(self._client(db, db).run(name, method)))

    def has_enough(self) -> bool:
        """Whether every method has succeeded often enough, and all together as often as the round asks for."""
        return self.judge_load().passed and self.successes.total() >= self._setup.operations

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        self._shared.stop.set()
        return await drain(self._tasks)

    def judge_load(self) -> Verdict:
        """Check whether every method has succeeded often enough."""
        return load.check_kinds(self.successes, self._methods, _SUCCESSES_MIN)

    async def judge_locks(self) -> Verdict:
        """Wait for recovery to resolve all write intents, up to a timeout, and check that none is left."""
        intents = await poll(
            lambda: self.metric(locks.GAUGE),
            _POLL_S,
            stop_after(SETTLE_TIMEOUT_S),
            until=lambda intents: set(intents.values()) == {0},
        )
        return locks.check(intents)

    async def metric(self, name: str) -> dict[str, int | None]:
        """Read a metric of each node."""
        nodes = self._setup.cluster.nodes.values()
        return {node.id: await blocking(metric, node.endpoint, name, _PROBE_TIMEOUT_S) for node in nodes}

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)  # `finish` reports their failures
        for db in self._connections:
            await db.aclose()

    def _client(self, db: AsyncThemisClient, keyless: AsyncThemisClient) -> TransactionClient:
        number = len(self._tasks)
        return TransactionClient(number, db, keyless, self._setup.rng(number), self._record)

    def _record(self, transaction: Transaction) -> None:
        self._setup.recorder.add(transaction)
        self.history.append(transaction)
        self.successes[transaction.method] += transaction.ok
