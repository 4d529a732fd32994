"""Asking a store in memory, as tests do it."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping, Sequence
from random import Random
from typing import Any, NamedTuple

import msgspec

from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import QueryExecution, Statement, execute_query
from themis_server.query.store import FragmentRows, StepProfile

sys.setrecursionlimit(10_000)  # as in the processes that run queries

NOW_MS = 1_767_225_600_000
"""New Year 2026."""

PEOPLE = (
    {"_key": "alice", "name": "Alice", "age": 31, "city": "Bonn", "likes": ["tea", "chess"]},
    {"_key": "bob", "name": "Bob", "age": 24, "city": "Köln", "likes": ["go"]},
    {"_key": "cem", "name": "Cem", "age": 47, "city": "Bonn", "likes": []},
    {"_key": "dana", "name": "Dana", "age": None, "city": "Aachen"},
)
CITIES = ({"_key": "Bonn", "rank": 2}, {"_key": "Köln", "rank": 1}, {"_key": "Ulm", "rank": 3})


class Told(NamedTuple):
    """What a query came to: its rows as JSON has them, and the numbers of its warnings."""

    rows: list[Any]
    warnings: list[int]
    answer: QueryExecution


class SpreadStore(MemoryStore):
    """A store whose documents lie in several places, each of which can run its part of a question."""

    def __init__(self, places: int) -> None:
        super().__init__()
        self.fragment_count = places
        self.question = Statement("")

    def gather(self) -> Iterator[FragmentRows]:
        """Ask each place in turn; rows go as JSON, as they would over a network."""
        question = msgspec.structs.replace(self.question, is_fragment=True)
        for place in range(self.fragment_count):
            store = MemoryStore(self.namespace)
            store.models, store.indexes, store.graphs = self.models, self.indexes, self.graphs
            for name, stored in self.stored.items():
                store.stored[name] = {
                    uuid: one for uuid, one in stored.items() if uuid[0] % self.fragment_count == place
                }
            answered = execute_query(question, store, now_ms=NOW_MS, random=Random(7))
            rows = msgspec.json.encode(list(answered.rows))
            warnings = tuple([(int(number), detail) for number, detail in answered.run.warnings])
            steps = [] if answered.explain is None else answered.explain().steps
            done = tuple([StepProfile(step.rows, step.time_s) for step in steps])
            yield FragmentRows(rows, warnings, answered.stats.documents_scanned, str(place), done)


def people(places: int = 1, *, has_columns: bool = False, has_indexes: bool = False) -> MemoryStore:
    """Return a store with people and cities."""
    store = MemoryStore() if places == 1 else SpreadStore(places)
    store.has_columns = has_columns
    store.create("people", PEOPLE)
    store.create("cities", CITIES)
    if has_indexes:
        store.index("people", "city", "age")
        store.index("people", "likes[*]")
        store.index("people", "name", sparse=True)
        store.index("cities", "rank")
    return store


def ask(
    text: str,
    store: MemoryStore | None = None,
    params: Mapping[str, Any] | None = None,
    *,
    rules: Sequence[str] = (),
    seed: int = 7,
    **options: Any,
) -> Told:
    """Ask, and take all rows."""
    question = Statement(text, params or {}, rules=tuple(rules), **options)
    store = store or people()
    if isinstance(store, SpreadStore):
        store.question = question
    answered = execute_query(question, store, now_ms=NOW_MS, random=Random(seed))
    rows = [msgspec.json.decode(msgspec.json.encode(row)) for row in answered.rows]
    return Told(rows, [int(number) for number, _ in answered.run.warnings], answered)


def rows(text: str, store: MemoryStore | None = None, **params: Any) -> list[Any]:
    """Ask with parameters, and return the rows."""
    return ask(text, store, params).rows
