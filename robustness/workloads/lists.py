"""Lists that transactions append unique elements to, and that are read through every strictly serializable path."""

from __future__ import annotations

import itertools
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Any, Final

from robustness.history import Append, ReadList, Step
from robustness.workloads.keys import KeyRing
from robustness.workloads.transactions import Method, TransactionClient

_STEPS_MAX: Final = 5
_APPEND: Final = """
    LET other = DOCUMENT(@other)
    FOR step IN @steps
        UPSERT {_key: step.key}
        INSERT {elements: [step.element]}
        UPDATE {elements: PUSH(OLD.elements, step.element)} IN @@lists
        RETURN [NEW._key, NEW.elements, other]
"""
_READ: Final = "FOR list IN @@lists FILTER list._key IN @keys RETURN list"


class ListWorkload:
    """The methods of the clients of the lists, by their names in the history."""

    def __init__(self, collection: str, ring: KeyRing) -> None:
        self._collection = collection
        self._ring = ring
        self._elements = itertools.count(1)
        self.transactions: Mapping[str, Method] = {"lists by transaction": self._mix}
        self.queries: Mapping[str, Method] = {"lists by transaction with queries": partial(self._mix, query_share=0.5)}
        self.statements: Mapping[str, Method] = {"lists by AQL": self._statement}
        self.reads: Mapping[str, Method] = {
            "lists by snapshot query": self._read_snapshot,
            "lists by strong get": self._read_one,
        }

    async def _mix(self, client: TransactionClient, steps: list[Step], query_share: float = 0) -> None:
        async with client.db.transaction() as tx:
            lists = tx.collection(self._collection)
            for _ in range(client.rng.randint(2, _STEPS_MAX)):
                if client.rng.random() < query_share:
                    await self._append_by_query(tx.query, steps)
                    continue
                key = self._ring.draw()
                elements = elements_of(await lists.get(key))
                if client.rng.random() < 0.5:
                    steps.append(ReadList(key, elements))
                else:
                    steps.append(append := Append(key, next(self._elements)))
                    await lists.put(key, {"elements": [*elements, append.element]})

    async def _statement(self, client: TransactionClient, steps: list[Step]) -> None:
        await self._append_by_query(client.write_by_query, steps)

    async def _append_by_query(
        self, query: Callable[[str, Mapping[str, Any]], Awaitable[list[Any]]], steps: list[Step]
    ) -> None:
        appends = [Append(key, next(self._elements)) for key in dict.fromkeys(self._ring.draw() for _ in range(2))]
        steps += appends
        other = self._ring.draw()
        wanted = [{"key": append.key, "element": append.element} for append in appends]
        params = {"@lists": self._collection, "steps": wanted, "other": f"{self._collection}/{other}"}
        rows = await query(_APPEND, params)
        steps.insert(-len(appends), ReadList(other, elements_of(rows[0][2])))
        steps += [ReadList(key, tuple(elements)) for key, elements, _ in rows]

    async def _read_snapshot(self, client: TransactionClient, steps: list[Step]) -> None:
        keys = self._ring.keys
        rows = await client.db.with_options(consistency="snapshot").query(
            _READ, {"@lists": self._collection}, keys=keys
        )
        found = {row["_key"]: row for row in rows}
        steps += [ReadList(key, elements_of(found.get(key))) for key in keys]

    async def _read_one(self, client: TransactionClient, steps: list[Step]) -> None:
        key = self._ring.draw()
        steps.append(ReadList(key, elements_of(await client.db.collection(self._collection).get(key))))


def elements_of(document: Mapping[str, Any] | None) -> tuple[int, ...]:
    """Return the list that a document holds."""
    return () if document is None else tuple(document["elements"])
