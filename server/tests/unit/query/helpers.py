"""Helpers that run queries against an in-memory store."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from itertools import count
from pathlib import Path
from random import Random
from typing import Any, NamedTuple
from unittest.mock import patch

import msgspec
import pytest

from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import QueryExecution, Statement, execute_query
from themis_server.query.errors import MisorderedError
from themis_server.query.executors.writes import WriteExecutor
from themis_server.query.planning import Plan
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import FragmentRows, StepProfile
from themis_server.storage import exact_json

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


class QueryOutput(NamedTuple):
    """A query's rows after a JSON round trip, and its warning numbers."""

    rows: list[Any]
    warnings: list[int]
    execution: QueryExecution
    json: bytes


class ClusterStore(MemoryStore):
    """Simulates a cluster: documents are partitioned over several nodes, each of which runs a fragment."""

    def __init__(self, places: int) -> None:
        super().__init__()
        self.fragment_count = places
        self.statement = Statement("")
        self.spill: SpillSpace | None = None

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Run the fragment on each node in turn. Rows are encoded as JSON, as over a network."""
        statement = msgspec.structs.replace(self.statement, is_fragment=True)
        for node in range(self.fragment_count) if source is None else [source]:
            store = MemoryStore(self.namespace)
            store.models, store.indexes, store.graphs = self.models, self.indexes, self.graphs
            for name, stored in self.stored.items():
                store.stored[name] = {
                    uuid: value for uuid, value in stored.items() if uuid[0] % self.fragment_count == node
                }
            execution = execute_query(statement, store, now_ms=NOW_MS, random=Random(7), spill=self.spill)
            rows = exact_json.encode(list(execution.rows))
            warnings = tuple([(int(number), detail) for number, detail in execution.run.warnings])
            steps = [] if execution.explain is None else execution.explain().steps
            done = tuple([StepProfile(step.rows, step.time_s) for step in steps])
            yield FragmentRows(rows, warnings, execution.stats.documents_scanned, str(node), done)


def people(places: int = 1, *, has_columns: bool = False, has_indexes: bool = False) -> MemoryStore:
    """Return a store with people and cities."""
    store = MemoryStore() if places == 1 else ClusterStore(places)
    store.has_columns = has_columns
    store.create("people", PEOPLE)
    store.create("cities", CITIES)
    if has_indexes:
        store.index("people", "city", "age")
        store.index("people", "likes[*]")
        store.index("people", "name", sparse=True)
        store.index("cities", "rank")
    return store


def commit_policy_of(store: object) -> AbstractContextManager[object]:
    """Return a context in which `MemoryStore.streams` has its effect."""
    streams = isinstance(store, MemoryStore) and store.streams
    return patch.object(WriteExecutor, "_execute", WriteExecutor._stream) if streams else nullcontext()


def run_query(
    text: str,
    store: MemoryStore | None = None,
    params: Mapping[str, Any] | None = None,
    *,
    rules: Sequence[str] = (),
    seed: int = 7,
    spill: SpillSpace | None = None,
    **options: Any,
) -> QueryOutput:
    """Run a query and consume all its rows."""
    statement = Statement(text, params or {}, rules=tuple(rules), **options)
    store = store or people()
    if isinstance(store, ClusterStore):
        store.statement, store.spill = statement, spill
    with commit_policy_of(store):
        execution = execute_query(statement, store, now_ms=NOW_MS, random=Random(seed), spill=spill)
        json = b"[%b]" % b",".join(map(exact_json.encode, execution.rows))
    return QueryOutput(
        msgspec.json.decode(json), [int(number) for number, _ in execution.run.warnings], execution, json
    )


def run_by_type(text: str, store: MemoryStore | None = None, params: Any = None, **options: Any) -> QueryOutput:
    """Like `run_query`, but numeric strings are ordered by their type, as in a write, in `find` and in an index."""
    configure = Plan.configure
    with patch.object(Plan, "configure", lambda plan, run: configure(plan._replace(rejects_mismatch=False), run)):
        return run_query(text, store, params, **options)


def run_for_comparison(text: str, store: MemoryStore, params: Any = None, **options: Any) -> QueryOutput:
    """Run a query. If it fails at a numeric string, so must its unoptimized plan; it is then run by type."""
    try:
        return run_query(text, store, params, **options)
    except MisorderedError:
        with pytest.raises(MisorderedError):
            run_query(text, store, params, rules=["-all"])
    return run_by_type(text, store, params, **options)


def tight_space(directory: Path, checks: int = 1) -> SpillSpace:
    """Return a space whose memory seems to fill up within that many checks, every time."""
    used = count(1 << 20, (1 << 16) // checks + 1)
    return SpillSpace(directory, 1 << 20, lambda: next(used), lambda held, written: None)


def ample_space(directory: Path, memory_bytes_max: int = 256 << 20) -> SpillSpace:
    """Return a space whose memory seems to stay empty."""
    return SpillSpace(directory, memory_bytes_max, lambda: 0, lambda held, written: None)


def rows(text: str, store: MemoryStore | None = None, **params: Any) -> list[Any]:
    """Run a query with bind parameters and return its rows."""
    return run_query(text, store, params).rows
