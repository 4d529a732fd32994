"""Transactions, snapshots and the change feed at once: a bank over shards, list-append, and copies built from feeds."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
from collections.abc import Callable, Mapping
from typing import Final

from robustness.checkers import Verdict, feed, list_append, load, transfers
from robustness.checkers.feed import Revision
from robustness.cluster import Node
from robustness.suites import Findings, RoundSetup, compare_replicas, drain
from robustness.suites.clients import SETTLE_TIMEOUT_S, ClientGroup
from robustness.survey import SurveyFailed
from robustness.workloads.callers import MODEL, sdk_client
from robustness.workloads.followers import CartWorkload, Follower
from robustness.workloads.keys import KeyRing
from robustness.workloads.lists import ListWorkload, elements_of
from robustness.workloads.transfers import BankWorkload
from themis import AsyncThemisClient
from themis.errors import ThemisError

_ACCOUNTS: Final = 8
_LISTS: Final = 12
_JOIN_EVERY_S: Final = 1.0
_JOINERS_PER_PACE: Final = 10
"""After this many, new followers start less often, because each reads the whole feed at the end of a round."""
_JOINER_CHANGES_MAX: Final = 20
_RECOVERED: Final = "themis_write_intents_recovered_total"


class TransactionSuite:
    """The clients of one round, and their checkers."""

    def __init__(self, setup: RoundSetup, connect: Callable[..., AsyncThemisClient] = sdk_client) -> None:
        self._setup = setup
        self._clients = ClientGroup(setup, connect)
        self._names = names = {kind: setup.collection(kind) for kind in ("accounts", "receipts", "lists", "carts")}
        accounts = KeyRing(_ACCOUNTS, setup.rng("accounts"), setup.table).keys
        self._bank = bank = BankWorkload(names["accounts"], names["receipts"], accounts)
        self._lists = lists = ListWorkload(names["lists"], KeyRing(_LISTS, setup.rng("lists"), setup.table))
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
        self._following: list[asyncio.Task[None]] = []
        self._followers: list[Follower] = []
        self._recovered_before: Mapping[str, int | None] = {}
        self._db = self._clients.connect()

    async def start(self) -> None:
        """Create the collections and accounts, and start the clients and followers."""
        self._recovered_before = await self._clients.metric(_RECOVERED)
        db = self._db.with_options(timeout=SETTLE_TIMEOUT_S)
        await self._bank.open(db)
        for kind in ("receipts", "lists", "carts"):
            await db.create_collection(self._names[kind], MODEL)
        self._clients.start(self._roles)
        for collection in self._names.values():
            self._following.append(asyncio.create_task(self._follower(self._clients.connect(), collection).follow()))
        self._following.append(asyncio.create_task(self._join_repeatedly(self._clients.connect())))

    def probe(self, node: Node) -> None:
        """Start an audit and list reads, pinned to one node."""
        self._clients.probe(node, {**self._bank.audits, **self._lists.reads})

    def has_enough(self) -> bool:
        """Whether every method has succeeded often enough, and all together as often as the round asks for."""
        return self._clients.has_enough()

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        problems = await self._clients.finish()
        for task in self._following:
            task.cancel()
        return problems + await drain(self._following)

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state and run the checkers."""
        history, opening = self._clients.history, self._bank.opening
        verdicts = [
            self._clients.judge_load(),
            await self._clients.judge_locks(),
            transfers.check_audits(history, opening),
        ]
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
            **self._clients.successes,
            "feed followers": len(self._followers),
            "feed changes": sum(len(follower.delivery.changes) for follower in self._followers),
            "intents resolved by recovery, at least": await self._recovered(),
        }
        return Findings(history, verdicts, {"transfers": load.longest_gap(commits, begun, ended)}, counts)

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        for task in self._following:
            task.cancel()
        await asyncio.gather(*self._following, return_exceptions=True)  # `finish` reports their failures
        await self._clients.close()

    def _follower(self, db: AsyncThemisClient, collection: str) -> Follower:
        self._followers.append(Follower(str(len(self._followers)), db, collection))
        return self._followers[-1]

    async def _join_repeatedly(self, db: AsyncThemisClient) -> None:
        """Start followers of collections that are being written. They pause early, and resume after the round."""
        rng = self._setup.rng("joiners")
        for number in itertools.count():
            await asyncio.sleep(_JOIN_EVERY_S * (1 + number // _JOINERS_PER_PACE) ** 2)
            follower = self._follower(db, rng.choice(list(self._names.values())))
            await follower.catch_up(rng.randint(1, _JOINER_CHANGES_MAX))

    async def _recovered(self) -> int:
        """Return a lower bound: the counter of a node that was restarted began at zero again."""
        before, after = self._recovered_before, await self._clients.metric(_RECOVERED)
        return sum(max(0, (count or 0) - (before[node_id] or 0)) for node_id, count in after.items())

    async def _final_state(self) -> dict[str, dict[str, Revision]]:
        """Let the followers catch up with a state that stays the same meanwhile: an unknown write may yet commit."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(SETTLE_TIMEOUT_S):
                while True:
                    state = await self._state()
                    for follower in self._followers:
                        await follower.catch_up()
                    if await self._state() == state:
                        return state
        raise SurveyFailed(f"the collections and their feeds did not settle within {SETTLE_TIMEOUT_S:g} s")

    async def _state(self) -> dict[str, dict[str, Revision]]:
        return {
            name: {one.key: Revision(one.key, one.version, one.doc) async for one in self._db.iterate(name)}
            for name in self._names.values()
        }
