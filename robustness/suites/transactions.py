"""Transactions, snapshots and the change feed at once: a bank over shards, list-append, and copies built from feeds."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Final

from robustness.checkers import Verdict, feed, list_append, load, locks, transfers
from robustness.checkers.feed import Revision
from robustness.cluster import Node
from robustness.faults import blocking
from robustness.history import Transaction
from robustness.probe import metric
from robustness.suites import Findings, RoundSetup, compare_replicas, drain
from robustness.survey import SurveyFailed
from robustness.workloads.callers import MODEL, NAMESPACE, sdk_client
from robustness.workloads.followers import CartWorkload, Follower
from robustness.workloads.keys import KeyRing
from robustness.workloads.lists import ListWorkload, elements_of
from robustness.workloads.loads import WorkloadContext
from robustness.workloads.transactions import TransactionClient
from robustness.workloads.transfers import BankWorkload
from themis import AsyncThemisClient
from themis.errors import ThemisError

_ACCOUNTS: Final = 8
_LISTS: Final = 12
_SUCCESSES_MIN: Final = 5
"""Of each method in a round; with fewer the round is void."""
_JOIN_EVERY_S: Final = 1.0
_JOINERS_PER_PACE: Final = 10
"""After so many they join more rarely: each reads the whole feed at the end of a round."""
_JOINER_CHANGES_MAX: Final = 20
_PROBE_TIMEOUT_S: Final = 20.0
_SETTLE_TIMEOUT_S: Final = 60.0
_POLL_S: Final = 0.2
_RECOVERED: Final = "themis_write_intents_recovered_total"


class TransactionSuite:
    """The clients of one round, and their checkers."""

    def __init__(self, setup: RoundSetup, connect: Callable[[Sequence[str]], AsyncThemisClient] = sdk_client) -> None:
        self._setup = setup
        self._new_client = connect
        self._shared = WorkloadContext(asyncio.Event(), setup.pause_s)
        self._names = names = {kind: setup.collection(kind) for kind in ("accounts", "receipts", "lists", "carts")}
        accounts = KeyRing(_ACCOUNTS, setup.chance("accounts"), setup.table).keys
        self._bank = bank = BankWorkload(names["accounts"], names["receipts"], accounts)
        self._lists = lists = ListWorkload(names["lists"], KeyRing(_LISTS, setup.chance("lists"), setup.table))
        carts = CartWorkload(names["carts"])
        self._roles = [
            *[bank.transfers] * 2,
            *[bank.audits] * 2,
            *[lists.transactions] * 3,
            lists.statements,
            lists.reads,
            carts.transactions,
        ]
        """The methods of each client."""
        self._history: list[Transaction] = []
        self._successes = Counter[str]()
        self._connections: list[AsyncThemisClient] = []
        self._clients: list[asyncio.Task[None]] = []
        self._following: list[asyncio.Task[None]] = []
        self._followers: list[Follower] = []
        self._recovered_before: Mapping[str, int | None] = {}
        self._db = self._connect()

    async def start(self) -> None:
        """Create the collections and accounts, and let the clients and followers go."""
        self._recovered_before = await blocking(self._metric, _RECOVERED)
        db = self._db.with_options(timeout=_SETTLE_TIMEOUT_S)
        await self._bank.open(db)
        for kind in ("receipts", "lists", "carts"):
            await db.create_collection(self._names[kind], MODEL)
        for methods in self._roles:
            self._clients.append(asyncio.create_task(self._client(self._connect()).repeat(methods, self._shared)))
        for collection in self._names.values():
            self._following.append(asyncio.create_task(self._follower(self._connect(), collection).follow()))
        self._following.append(asyncio.create_task(self._join_repeatedly(self._connect())))

    def probe(self, node: Node) -> None:
        """Begin an audit and reads of lists at one node, and at no other."""
        db = AsyncThemisClient(node.endpoint, NAMESPACE, _PROBE_TIMEOUT_S, 0, model=MODEL, discover=False)
        self._connections.append(db)
        for name, method in {**self._bank.audits, **self._lists.reads}.items():
            self._clients.append(asyncio.create_task(self._client(db).run(name, method)))

    def has_enough(self) -> bool:
        """Whether every method has succeeded often enough, and all together as often as the round asks for."""
        return self._load().passed and self._successes.total() >= self._setup.operations

    async def finish(self) -> list[str]:
        """Tell the clients to stop and wait for them; returns what went wrong with a client itself."""
        self._shared.stop.set()
        problems = await drain(self._clients)
        for task in self._following:
            task.cancel()
        return problems + await drain(self._following)

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state and run the checkers."""
        history, opening = self._history, self._bank.opening
        verdicts = [self._load(), locks.check(await self._intents_left()), transfers.check_audits(history, opening)]
        try:
            final = await self._final_state()
            accounts, receipts, lists = (final[self._names[kind]] for kind in ("accounts", "receipts", "lists"))
            balances = {key: one.document["balance"] for key, one in accounts.items() if one.document is not None}
            verdicts += [
                transfers.check_transfers(history, opening, balances, receipts),
                list_append.check(history, {key: elements_of(one.document) for key, one in lists.items()}),
                feed.check([follower.delivery for follower in self._followers], final),
                await compare_replicas(self._setup.cluster, list(self._names.values())),
            ]
        except (SurveyFailed, ThemisError) as failure:
            verdicts.append(Verdict("survey", "fail", (str(failure),), 0))
        commits = [each.completed for each in history if each.ok and each.method in self._bank.transfers]
        counts = {
            **self._successes,
            "feed followers": len(self._followers),
            "feed changes": sum(len(follower.delivery.changes) for follower in self._followers),
            "intents resolved by recovery, at least": await self._recovered(),
        }
        return Findings(history, verdicts, {"transfers": load.longest_gap(commits, begun, ended)}, counts)

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        tasks = [*self._clients, *self._following]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)  # `finish` reports their failures
        for db in self._connections:
            await db.aclose()

    def _connect(self) -> AsyncThemisClient:
        """Return a new client. They begin at different nodes, so that each node coordinates."""
        endpoints = self._setup.cluster.endpoints
        first = len(self._connections) % len(endpoints)
        self._connections.append(self._new_client(endpoints[first:] + endpoints[:first]))
        return self._connections[-1].with_options(model=MODEL)

    def _client(self, db: AsyncThemisClient) -> TransactionClient:
        number = len(self._clients)
        return TransactionClient(number, db, self._setup.chance(number), self._record)

    def _record(self, transaction: Transaction) -> None:
        self._setup.recorder.add(transaction)
        self._history.append(transaction)
        self._successes[transaction.method] += transaction.ok

    def _follower(self, db: AsyncThemisClient, collection: str) -> Follower:
        self._followers.append(Follower(str(len(self._followers)), db, collection))
        return self._followers[-1]

    async def _join_repeatedly(self, db: AsyncThemisClient) -> None:
        """Start followers of collections that are being written. They pause early, and resume after the round."""
        chance = self._setup.chance("joiners")
        for number in itertools.count():
            await asyncio.sleep(_JOIN_EVERY_S * (1 + number // _JOINERS_PER_PACE) ** 2)
            follower = self._follower(db, chance.choice(list(self._names.values())))
            await follower.catch_up(chance.randint(1, _JOINER_CHANGES_MAX))

    def _load(self) -> Verdict:
        return load.check_kinds(self._successes, [name for role in self._roles for name in role], _SUCCESSES_MIN)

    def _metric(self, name: str) -> dict[str, int | None]:
        return {node.id: metric(node.endpoint, name, _PROBE_TIMEOUT_S) for node in self._setup.cluster.nodes.values()}

    async def _recovered(self) -> int:
        """Return a lower bound: the counter of a node that was restarted began at zero again."""
        before, after = self._recovered_before, await blocking(self._metric, _RECOVERED)
        return sum(max(0, (count or 0) - (before[node_id] or 0)) for node_id, count in after.items())

    async def _intents_left(self) -> Mapping[str, int | None]:
        """Return the write intents of each node as soon as there are none, or when recovery has had its time."""
        deadline_s = time.monotonic() + _SETTLE_TIMEOUT_S
        while True:
            intents = await blocking(self._metric, locks.GAUGE)
            if set(intents.values()) == {0} or time.monotonic() > deadline_s:
                return intents
            await asyncio.sleep(_POLL_S)

    async def _final_state(self) -> dict[str, dict[str, Revision]]:
        """Let the followers catch up with a state that stays the same meanwhile: an unknown write may yet commit."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(_SETTLE_TIMEOUT_S):
                while True:
                    state = await self._state()
                    for follower in self._followers:
                        await follower.catch_up()
                    if await self._state() == state:
                        return state
        raise SurveyFailed(f"the collections and their feeds did not come to rest within {_SETTLE_TIMEOUT_S:g} s")

    async def _state(self) -> dict[str, dict[str, Revision]]:
        return {
            name: {one.key: Revision(one.key, one.version, one.doc) async for one in self._db.iterate(name)}
            for name in self._names.values()
        }
