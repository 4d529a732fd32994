"""Rows that are inserted, moved and deleted, and read by predicates through every access path.

A row is an edge with a unique value, from which its group and both of its vertices follow. So every kind of read, also
a join or a traversal, returns the rows of one range of values. No two transactions write the same row at once, which
leaves range validation as their only protection.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from random import Random
from typing import Any, Final, NamedTuple
from uuid import UUID

from robustness.history import ReadRange, Step, WriteRow
from robustness.workloads.callers import result_of, urn_of
from robustness.workloads.transactions import Method, TransactionClient
from themis import AsyncDatabaseTransaction, AsyncThemisClient, ThemisError

_WEIGHTS: Final = (1, 10, 2, 1)
"""The weights of the groups. One is hot, because a cycle needs transactions that write where others read."""
_GROUPS: Final = len(_WEIGHTS)
_WIDTH: Final = 10**10
"""The values of one group."""
_SERIALS: Final = 10**7
_ROWS: Final = 12
"""The approximate number of rows at any time."""
_TOP: Final = 2
_IN_RANGE: Final = "FOR r IN `{rows}` FILTER r.value >= @low && r.value < @high"
_READS: Final = {
    "scan": "FOR r IN `{rows}` FILTER r.unindexed >= @low && r.unindexed < @high RETURN r.value",
    "index range": f"{_IN_RANGE} RETURN r.unindexed",
    "first k": f"{_IN_RANGE} SORT r.value LIMIT {_TOP} RETURN r.value",
    "last k": f"{_IN_RANGE} SORT r.value DESC LIMIT {_TOP} RETURN r.value",
    "minimum": f"{_IN_RANGE} COLLECT AGGREGATE least = MIN(r.value) FILTER least != null RETURN least",
    "value lookup": "FOR r IN `{rows}` FILTER r.value == @low RETURN r.value",
    "group lookup": "FOR r IN `{rows}` FILTER r.group == @group RETURN r.value",
    "join": "FOR h IN `{hubs}` FILTER h.group == @group FOR r IN `{rows}` FILTER r.group == h.group RETURN r.value",
    "traversal": "FOR h, r IN 1..2 OUTBOUND @hub `{rows}` RETURN DISTINCT r.value",
}
FORMS: Final = tuple(_READS)
READ_ONLY: Final = "rows by read-only transaction"


class _Read(NamedTuple):
    """A query for the values from `low` up to but excluding `high`."""

    form: str
    text: str
    params: Mapping[str, Any]
    low: int
    high: int

    def step(self, values: list[int]) -> ReadRange:
        """Return the range of which the result must hold every row."""
        low, high = self.low, self.high
        if (self.form, len(values)) in (("first k", _TOP), ("minimum", 1)):
            high = min(high, values[-1] + 1)
        elif (self.form, len(values)) == ("last k", _TOP):
            low = max(low, values[-1])
        elif self.form == "traversal" and any(value < high for value in values):
            high += _WIDTH  # an edge of the group leads to the edges of the next
        return ReadRange(self.form, low, high, tuple(values))


class _Change(NamedTuple):
    key: str
    operation: str


class PredicateWorkload:
    """The methods of the clients of one collection. Workloads with different numbers share no key and no value.

    The second has a unique and a global index. The first has neither, as they make every write a transaction.
    """

    def __init__(self, rows: str, hubs: str, number: int) -> None:
        self.collection = rows
        self._hubs = hubs
        self._is_constrained = number > 0
        first = number * (_GROUPS + 1)
        self._groups = range(first, first + _GROUPS)
        self._serials = itertools.count(1)
        self._latest = first * _WIDTH
        self._idle: list[str] = []
        """The rows that exist and that nobody is writing."""
        self.methods: Mapping[str, Method] = {
            "rows by transaction": self._transaction,
            "rows by atomic statement": self._statement,
            "rows by script": self._script,
            READ_ONLY: self._report,
            "rows by plain write": self._plain_write,
        }

    async def open(self, db: AsyncThemisClient) -> None:
        """Create the collection, its indexes and its vertices."""
        await db.collection(self._hubs).put_many(
            {_hub_key(at): {"group": at} for at in (*self._groups, self._groups.stop)}
        )
        await db.create_collection(self.collection, "graph")
        await db.create_index(self.collection, ["value"], unique=self._is_constrained, wait=True)
        await db.create_index(self.collection, ["group"], scope="global" if self._is_constrained else None, wait=True)
        if self._is_constrained:
            await db.create_index(self.collection, ["_from"], scope="global", wait=True)

    async def _transaction(self, client: TransactionClient, steps: list[Step]) -> None:
        rng = client.rng
        with self._changes(rng, rng.choice((0, 1, 1, 1, 2))) as changes:
            program: list[_Change | _Read] = [*changes, *[self._draw_read(rng) for _ in range(rng.randint(1, 2))]]
            rng.shuffle(program)
            program.insert(0, self._draw_read(rng))  # an early read has the most time to become stale

            async def attempt(tx: AsyncDatabaseTransaction) -> None:
                steps.clear()
                for action in program:
                    if isinstance(action, _Read):
                        steps.append(action.step(await tx.query(action.text, action.params)))
                        continue
                    document = self._write(action, rng, steps)
                    if rng.random() < 0.5:
                        await tx.query(f"{action.operation} @row IN `{self.collection}`", {"row": document})
                    elif action.operation == "REMOVE":
                        await tx.collection(self.collection).delete(action.key)
                    else:
                        await tx.collection(self.collection).put(action.key, document)

            await client.db.run_transaction(attempt, max_attempts=rng.choice((1, None)))

    async def _statement(self, client: TransactionClient, steps: list[Step]) -> None:
        read = self._draw_read(client.rng)
        with self._changes(client.rng, 1) as (change,):
            text = f"LET found = ({read.text}) {change.operation} @row IN `{self.collection}` RETURN found"
            document = self._write(change, client.rng, steps)
            (values,) = await client.draw_connection().with_options(atomic=True).query(text, read.params, row=document)
            steps.insert(0, read.step(values))

    async def _script(self, client: TransactionClient, steps: list[Step]) -> None:
        read = self._draw_read(client.rng)
        with self._changes(client.rng, 1) as (change,):
            write = f"{change.operation} @row IN `{self.collection}`"
            text = f"LET before = ({read.text}); {write}; RETURN [before, ({read.text})]"
            document = self._write(change, client.rng, steps)
            ((before, after),) = await client.db.run_script(text, read.params, row=document)
            steps[:] = [read.step(before), *steps, read.step(after)]

    async def _report(self, client: TransactionClient, steps: list[Step]) -> None:
        async def attempt(tx: AsyncDatabaseTransaction) -> None:
            for _ in range(3):
                read = self._draw_read(client.rng)
                steps.append(read.step(await tx.query(read.text, read.params)))

        await client.db.run_transaction(attempt, read_only=True, max_attempts=1)

    async def _plain_write(self, client: TransactionClient, steps: list[Step]) -> None:
        with self._changes(client.rng, 1) as (change,):
            document = self._write(change, client.rng, steps)
            if change.operation == "REMOVE":
                await client.db.delete("graph", self.collection, change.key)
            else:
                await client.db.put("graph", self.collection, document.pop("_key"), document)

    @contextmanager
    def _changes(self, rng: Random, count: int) -> Iterator[list[_Change]]:
        """Reserve rows for one transaction. After an unknown outcome they are never written again."""
        changes = []
        for _ in range(count):
            if (at := rng.randrange(_ROWS * 3 // 2)) < len(self._idle):
                changes.append(_Change(self._idle.pop(at), rng.choice(("UPDATE", "REMOVE"))))
            else:
                changes.append(_Change(f"row{self._groups.start}-{next(self._serials)}", "INSERT"))
        try:
            yield changes
        except ThemisError as error:
            if result_of(error).outcome == "refused":
                self._idle += [key for key, operation in changes if operation != "INSERT"]
            raise
        self._idle += [key for key, operation in changes if operation != "REMOVE"]

    def _write(self, change: _Change, rng: Random, steps: list[Step]) -> dict[str, Any]:
        """List a write with a new value, and return its document."""
        if change.operation == "REMOVE":
            steps.append(WriteRow(change.key, None))
            return {"_key": change.key}
        group = self._draw_group(rng)
        value = self._latest = group * _WIDTH + rng.randrange(0, _WIDTH, _SERIALS) + next(self._serials)
        steps.append(WriteRow(change.key, value))
        ends = {"_from": urn_of(self._hubs, _hub_key(group)), "_to": urn_of(self._hubs, _hub_key(group + 1))}
        return {"_key": change.key, "value": value, "unindexed": value, "group": group, **ends}

    def _draw_group(self, rng: Random) -> int:
        return rng.choices(self._groups, _WEIGHTS)[0]

    def _draw_read(self, rng: Random) -> _Read:
        form, group = rng.choice(FORMS), self._draw_group(rng)
        low, high = group * _WIDTH, (group + 1) * _WIDTH
        if form == "value lookup":
            low, high = self._latest, self._latest + 1
        elif "@high" in _READS[form]:
            low, high = low + rng.randrange(_WIDTH // 2), high + rng.randrange(_WIDTH)
        given = {"low": low, "high": high, "group": group, "hub": urn_of(self._hubs, _hub_key(group))}
        params = {name: value for name, value in given.items() if f"@{name}" in _READS[form]}
        return _Read(form, _READS[form].format(rows=self.collection, hubs=self._hubs), params, low, high)


def _hub_key(group: int) -> str:
    return str(UUID(int=group, version=4))
