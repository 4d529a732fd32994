"""The index advisor: proposes the indexes that would spare a statement its scans.

Candidates follow the usual rule: equalities, then sort keys, then one range. The statement is planned again as if they
existed, and only those that the new plan uses are proposed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any, cast

import msgspec
from msgspec.structs import replace

from themis_server.indexes.secondary.entries import FIELDS_MAX, Field, Index, InvalidField, parse_field
from themis_server.query.optimizer import RUN_AT_THE_DATA
from themis_server.query.optimizer.index_fields import array_field_of, field_of
from themis_server.query.optimizer.index_selection import select_index
from themis_server.query.planner.analysis import conjuncts, used_variables
from themis_server.query.planner.steps import Block, Filter, GraphSearch, IndexRange, Scan, Sort, Step
from themis_server.query.planner.used_indexes import is_full_scan, used_indexes
from themis_server.query.planning import Statement, build_plan
from themis_server.query.run import Run
from themis_server.query.store import Collection, Store
from themis_server.query.tree import Node
from themis_server.query.walk import nodes
from themis_server.storage.references import EDGE_ENDPOINTS


class IndexSuggestion(msgspec.Struct, frozen=True):
    """The definition of a persistent index."""

    collection: str
    fields: tuple[str, ...]


def suggest_indexes(statement: Statement, run: Run) -> list[IndexSuggestion]:
    """Return the indexes that a statement would use instead of scanning; raises `QueryError` if it is invalid."""
    statement = replace(statement, rules=(*statement.rules, f"-{RUN_AT_THE_DATA}"), is_fragment=False)
    candidates = dict.fromkeys(_candidates(_plan_with(statement, run, {})))
    if not candidates:
        return []
    indexes = {one: Index(-number, one.fields) for number, one in enumerate(candidates, 1)}
    used = {index for step in nodes(_plan_with(statement, run, indexes)) for index in used_indexes(step)}
    return [suggestion for suggestion, index in indexes.items() if index in used]


class _HypotheticalStore:
    """A store whose catalog has more indexes."""

    def __init__(self, store: Store, indexes: Mapping[IndexSuggestion, Index]) -> None:
        self._store = store
        self._indexes = indexes

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        found = self._store.collection(name, namespace)
        added = [index for suggestion, index in self._indexes.items() if suggestion.collection == name]
        return found and replace(found, indexes=(*found.indexes, *added))

    def count(self, collection: Collection) -> int:
        """Exact sizes would take a read of every shard, and decide only among hash joins."""
        return 0

    def __getattr__(self, name: str) -> Any:
        return getattr(self._store, name)


def _plan_with(statement: Statement, run: Run, indexes: Mapping[IndexSuggestion, Index]) -> Block:
    store = cast(Store, _HypotheticalStore(run.store, indexes))
    return build_plan(statement, Run(store, now_ms=run.now_ms, random=run.random)).block


def _candidates(plan: Block) -> Iterator[IndexSuggestion]:
    for steps in [block.steps for block in nodes(plan) if isinstance(block, Block)]:
        for step in filter(is_full_scan, steps):
            if isinstance(step, Scan):
                yield from [IndexSuggestion(step.collection.name, fields) for fields in _definitions(step, steps)]
            elif isinstance(step, GraphSearch):
                for source in step.edge_sources:
                    yield from [IndexSuggestion(source.collection.name, (end,)) for end in EDGE_ENDPOINTS]


def _definitions(scan: Scan, steps: Sequence[Step]) -> list[tuple[str, ...]]:
    conditions = [part for step in steps if isinstance(step, Filter) for part in conjuncts(step.condition)]
    conditions = [one for one in conditions if scan.variable.id in used_variables(one)]
    ranges = {field: _range_on(field, scan, conditions) for field in _mentioned_fields(scan, conditions)}
    equal = [field for field, within in ranges.items() if within and within.equal]
    bounded = [field for field, within in ranges.items() if within and not within.equal]
    keys = next((step.keys for step in steps if isinstance(step, Sort)), ())
    order = takewhile(bool, [_spelling(field_of(key.value, scan.variable)) for key in keys])
    fields = tuple(dict.fromkeys([*equal, *order, *bounded[:1]]))[:FIELDS_MAX]
    return [fields] if fields else [(field,) for field in ranges]


def _mentioned_fields(scan: Scan, conditions: Sequence[Node]) -> list[str]:
    parts = [part for condition in conditions for part in nodes(condition)]
    found = [_spelling(read(part, scan.variable)) for part in parts for read in (field_of, array_field_of)]
    return list(dict.fromkeys(filter(None, found)))


def _range_on(field: str, scan: Scan, conditions: Sequence[Node]) -> IndexRange | None:
    """Return the range that conditions would read in an index on one field."""
    alone = Scan(variable=scan.variable, collection=replace(scan.collection, indexes=(Index(-1, (field,)),), routes=()))
    match select_index((alone, *[Filter(condition=one) for one in conditions]), False):
        case (Scan(index_range=IndexRange() as within), *_):
            return within
    return None


def _spelling(field: Field | None) -> str:
    """Return a field as in an index definition; empty if none can name it."""
    if field is None:
        return ""
    text = ".".join([".".join(field.names) + "[*]" * field.each, *field.inside])
    try:
        return text if parse_field(text) == field else ""
    except InvalidField:
        return ""
