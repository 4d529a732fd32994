"""Queries in transactions: predicate reads beside writes of every kind, and list-append by queries and by key."""

from __future__ import annotations

from collections import Counter
from typing import Any, Final

from robustness.checkers import Verdict, list_append, load, predicates, verdict
from robustness.cluster import Node
from robustness.history import ReadRange
from robustness.suites import Findings, RoundSetup
from robustness.suites.clients import SETTLE_TIMEOUT_S, ClientGroup
from robustness.workloads.callers import MODEL, sdk_client
from robustness.workloads.keys import KeyRing
from robustness.workloads.lists import ListWorkload, elements_of
from robustness.workloads.predicates import FORMS, READ_ONLY, PredicateWorkload
from themis.errors import ThemisError

_CLIENTS_PER_COLLECTION: Final = 4
_LISTS: Final = 8


class PredicateSuite:
    """The clients of one round, and their checkers."""

    def __init__(self, setup: RoundSetup) -> None:
        self._clients = ClientGroup(setup, sdk_client)
        self._db = self._clients.connect().with_options(timeout=SETTLE_TIMEOUT_S)
        hubs = setup.collection("hubs")
        self._workloads = [PredicateWorkload(setup.collection(f"rows{number}"), hubs, number) for number in range(2)]
        self._list_collection = setup.collection("lists")
        self._lists = ListWorkload(self._list_collection, KeyRing(_LISTS, setup.rng("lists"), setup.table))

    async def start(self) -> None:
        """Create the collections, and start the clients."""
        await self._db.create_collection(self._list_collection, MODEL)
        for workload in self._workloads:
            await workload.open(self._db)
        self._clients.start([workload.methods for workload in self._workloads] * _CLIENTS_PER_COLLECTION)
        self._clients.start([self._lists.queries] * 2)

    def probe(self, node: Node) -> None:
        """Start a transaction of each kind, pinned to one node."""
        self._clients.probe(node, self._workloads[0].methods)

    def has_enough(self) -> bool:
        """Whether every method and every form of read has succeeded often enough."""
        return self._clients.has_enough() and self._judge_load().passed

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        return await self._clients.finish()

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state and run the checkers."""
        history = self._clients.history
        reports = [each for each in history if each.method == READ_ONLY]
        conflicts = [each.describe(at) for at, each in enumerate(reports) if each.display_outcome == "conflict"]
        verdicts = [
            self._judge_load(),
            await self._clients.judge_locks(),
            verdict("read-only", conflicts, len(reports)),
        ]
        try:
            rows = {row["_key"]: row["value"] for one in self._workloads for row in await self._scan(one.collection)}
            lists = {row["_key"]: elements_of(row) for row in await self._scan(self._list_collection)}
            verdicts += [predicates.check(history, rows), list_append.check(history, lists)]
        except ThemisError as failure:
            verdicts.append(Verdict("survey", "fail", (str(failure),), 0))
        gap_s = load.longest_gap([each.completed for each in history if each.ok], begun, ended)
        counts = {**self._clients.successes, **{f"reads by {form}": count for form, count in self._reads().items()}}
        return Findings(history, verdicts, {"transactions": gap_s}, counts)

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        await self._clients.close()

    def _judge_load(self) -> Verdict:
        forms = load.check_kinds(self._reads(), FORMS, 1)
        return self._clients.judge_load() if forms.passed else forms

    def _reads(self) -> Counter[str]:
        steps = [step for each in self._clients.history if each.ok for step in each.steps]
        return Counter(step.form for step in steps if isinstance(step, ReadRange))

    async def _scan(self, collection: str) -> list[Any]:
        db = self._db.with_options(consistency="snapshot")
        return await db.query("FOR row IN @@rows RETURN row", {"@rows": collection})
