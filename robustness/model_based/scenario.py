"""The steps of a run on the related collections: constraints come and go, and every kind of write meets them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from random import Random
from typing import Final

from robustness.model_based import queries
from robustness.model_based.builder import AQL, Builder, Query
from robustness.model_based.catalog import Catalog
from robustness.model_based.client import Request
from robustness.model_based.coverage import LARGE_OUTCOMES, WRITE_OUTCOMES
from robustness.model_based.data import Collection
from robustness.model_based.model.constraints import UniqueIndex
from robustness.model_based.model.draft import Draft
from robustness.model_based.model.values import Document, merged
from robustness.model_based.oracle import Rows
from robustness.model_based.parts import OversizedWrite
from robustness.model_based.related import FOREIGN_KEYS, KNOWS, ORDERS, RELATED, UNIQUE_INDEXES, USERS, fresh
from robustness.model_based.scripts import Scripts
from robustness.model_based.session import Session
from robustness.model_based.statements import Statements
from robustness.model_based.transactions import TRANSACTIONS
from robustness.model_based.writes import Write, put_many

Step = Callable[[Random], None]

_ACTIONS: Final = ("restrict", "cascade", "set_null")
_QUERIES: Final = (queries.by_key, queries.by_keys, queries.batch_get, queries.count, queries.scan, queries.grouping)
_SNAPSHOT_REPEATS: Final = 100
"""Rows for each document, so that there are more than a node computes ahead of its client."""


class Scenario:
    """Builds and takes those steps."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._database = session.database
        self._catalog = Catalog(session)

    def beginning(self) -> list[Step]:
        """Return the steps that give the filled collections their first constraints."""
        steps: list[Step] = [partial(self.build_unique, index) for index in UNIQUE_INDEXES[::2]]
        return [*steps, partial(self._set_keys, USERS), partial(self._set_keys, ORDERS), self._toggle_graph]

    def round(self) -> list[Step]:
        """Return the steps of a round, in any order."""
        changes = (
            [self._toggle_unique] * 3
            + [self._change_keys] * 2
            + [self._toggle_graph, self._recreate, self._remove_orphans]
        )
        reads = [self._query_around_write] * 6 + [self._snapshot_around_writes]
        writes: list[Step] = [*[self.write] * 50, *[self._write_in_order] * 5]
        if self._database.writes_max < USERS.size:
            writes += [partial(self._aim_large, *aim) for aim in LARGE_OUTCOMES]
        return [*changes, *reads, *writes, *[self._refill] * 6, *[self._session.replay] * 8]

    def script_round(self) -> list[Step]:
        """Return scripts under new constraints, in order."""
        changes = [self._change_keys, self._toggle_unique, self._refill]
        return [*changes, *[self._run_script] * 15, *[self._session.replay] * 3]

    def verify(self) -> None:
        """Verify all unique indexes."""
        for index in self._database.unique_indexes:
            self._catalog.verify(index)

    def reach(self, outcomes: Sequence[str]) -> list[Step]:
        """Return steps that make some outcomes likely."""
        aims = [(kind, outcome) for kind, outcome in WRITE_OUTCOMES if f"{kind}: {outcome}" in outcomes]
        absent = [index for index in UNIQUE_INDEXES if index not in self._database.unique_indexes]
        steps: list[Step] = [*[partial(self.build_unique, index) for index in absent[:2]], self._change_keys]
        steps += [*[self._toggle_graph] * (not self._catalog.has_graph), self._refill]
        if len(aims) < len(outcomes):
            steps += [self._toggle_unique, self._recreate, self._remove_orphans]
            steps += [*[self.write] * 10, *[self._session.replay] * 10]
        return [*steps, *[partial(self._aim, *aim) for aim in dict.fromkeys(aims)]]

    def reach_large(self, aims: Sequence[tuple[str, str]]) -> list[Step]:
        """Return steps that make some outcomes of large statements likely."""
        steps = self.reach([])
        if any(outcome == "cascade in one collection" for _, outcome in aims):
            steps += [self._cascade_to_own_rows, self._refill, self._assign_bosses]
        return [*steps, *[partial(self._aim_large, *aim) for aim in aims]]

    def _cascade_to_own_rows(self, random: Random) -> None:
        for collection in (USERS, ORDERS):
            keys = [key for key in FOREIGN_KEYS if key.collection == collection.name]
            own = [key for key in keys if key.parents == (collection.name,) or random.random() < 0.5]
            self._catalog.set_foreign_keys(collection, [replace(key, on_delete="cascade") for key in own])

    def _assign_bosses(self, random: Random) -> None:
        """Refills bring back few users that refer to others."""
        keys = sorted(self._database.documents(USERS.name))
        random.shuffle(keys)
        for key, boss in zip(keys[::2], keys[1::2], strict=False):
            operations = [{"op": "patch", "urn": USERS.urn(key), "doc": {"boss": boss}}]
            changes = [(key, (self._database.stored(USERS.name, key) or {}) | {"boss": boss})]
            self._session.write(Write(USERS, Request("POST", TRANSACTIONS, {"operations": operations}), changes))

    # Writes

    def write(self, random: Random) -> None:
        """Make a write, and check that its changes equal those in the model."""
        self._write_and_compare(self.any_write(random))

    def any_write(self, random: Random) -> Write:
        """Return a write that is aimed at some outcome, or at success: most random ones would violate something."""
        if random.random() < 0.4:
            return self._aimed(*random.choice(WRITE_OUTCOMES), random)
        kind = random.choice(list(self._writes(USERS, random).kinds()))
        return self._aimed(kind, "done", random, drafts=random.choice((1, 5)))

    def _aim(self, kind: str, outcome: str, random: Random) -> None:
        write = self._aimed(kind, outcome, random, drafts=100)
        if outcome in write.predict(self._database).outcomes:
            self._write_and_compare(write)

    def _aim_large(self, kind: str, outcome: str, random: Random) -> None:
        for _ in range(30):
            write = self._aimed(kind, outcome, random, drafts=1)
            prediction = write.predict(self._database)
            if outcome in prediction.outcomes and OversizedWrite(self._database, write, prediction).applies:
                self._write_and_compare(write)
                if None in prediction.edits.values():
                    self._refill(random)
                return

    def _write_in_order(self, random: Random) -> None:
        write = self._writes(USERS, random).sequential_transaction()
        if write.steps and self._session.release >= (0, 5):
            self._write_and_compare(write)

    def any_script(self, random: Random) -> Write:
        """Return a script."""
        self._session.counts["scripts"] += 1
        return Scripts(self._builder(USERS, random), self._session.etag, RELATED).script()

    def _run_script(self, random: Random) -> None:
        self._write_and_compare(self.any_script(random))

    def _aimed(self, kind: str, outcome: str, random: Random, drafts: int = 20) -> Write:
        for _ in range(drafts):
            write = self._writes(random.choice((USERS, *RELATED)), random).build(kind)
            if outcome in write.predict(self._database).outcomes:
                break
        return write

    def _write_and_compare(self, write: Write) -> None:
        self._session.write(write)
        self._session.check_documents([f"{one.name}/{one.key(at)}" for one in RELATED for at in range(2 * one.size)])

    def _refill(self, random: Random) -> None:
        """Bring back documents, or cascades would soon leave none."""
        for collection in RELATED:
            present = self._database.documents(collection.name)
            keys = [key for key in map(collection.key, range(collection.size)) if key not in present]
            if len(keys) > 2:
                writes = self._writes(collection, random)
                self._session.write(writes.with_key(writes.batch_put(keys * 3)))

    def _writes(self, collection: Collection, random: Random) -> Statements:
        return Statements(self._builder(collection, random), self._session.etag, RELATED)

    def _builder(self, collection: Collection, random: Random) -> Builder:
        return Builder(self._database, collection, Random(random.random()), Random(random.random()))

    # Reads

    def _query_around_write(self, random: Random) -> None:
        """Cache the results of queries, which a cascade in another collection may then invalidate."""
        asked = [random.choice(_QUERIES)(self._builder(collection, random)) for collection in RELATED]
        for query in asked:
            self._session.check(query, [{}, {}])
        self._session.write(self._aimed("transaction", random.choice(("cascade", "set_null", "edge removal")), random))
        for query in asked:
            self._session.check(query, [{}])

    def _snapshot_around_writes(self, random: Random) -> None:
        """Write while a cursor is open; its later pages must show the state in which it began."""
        ids = [f"{one.name}/{one.key(at)}" for one in RELATED for at in range(one.size)]
        values = [(self._database.by_id(identifier) or {}).get("n") for identifier in ids]
        text = f"FOR id IN @ids FOR i IN 1..{_SNAPSHOT_REPEATS} RETURN DOCUMENT(i == 1 ? id : 'users/none').n"
        expected = Rows([[row] for value in values for row in [value, *[None] * (_SNAPSHOT_REPEATS - 1)]])
        body = {"query": text, "params": {"ids": ids}, "options": {"consistency": "snapshot"}}

        def write() -> None:
            self._session.write(self._aimed("transaction", "done", random))

        self._session.check(Query(AQL, body, lambda: expected), [{}], between_pages=write)
        self._session.note("snapshot: cursor")

    # Constraints

    def build_unique(self, index: UniqueIndex, random: Random, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Build an index. If it fails, mostly remove the duplicates and build it again."""
        keys = self._catalog.create_unique(index, meanwhile)
        if keys and random.random() < 0.8:
            self._session.write(self._repair(index, keys, random))
            self._catalog.create_unique(index)

    def _repair(self, index: UniqueIndex, keys: Sequence[str], random: Random) -> Write:
        (collection,) = [one for one in RELATED if one.name == index.collection]
        name, _, inner = index.fields[0].removesuffix("[*]").partition(".")
        operations, changes = [], []
        for key in keys:
            value = None if index.sparse else fresh(random)
            patch: Document = {name: {inner: value} if inner else value}
            operations.append({"op": "patch", "urn": collection.urn(key), "doc": patch})
            changes.append((key, merged(self._database.stored(collection.name, key) or {}, patch, keep_null=False)))
        return Write(collection, Request("POST", TRANSACTIONS, {"operations": operations}), changes)

    def _toggle_unique(self, random: Random) -> None:
        index = random.choice(UNIQUE_INDEXES)
        if index in self._database.unique_indexes:
            self._catalog.verify(index)
            self._catalog.drop_unique(index)
        else:
            self.build_unique(index, random)

    def _change_keys(self, random: Random) -> None:
        self._set_keys(random.choice((USERS, ORDERS)), random)

    def _set_keys(self, collection: Collection, random: Random) -> None:
        keys = [key for key in FOREIGN_KEYS if key.collection == collection.name and random.random() < 0.8]
        self._catalog.set_foreign_keys(collection, [replace(key, on_delete=random.choice(_ACTIONS)) for key in keys])

    def _toggle_graph(self, random: Random) -> None:
        if self._catalog.has_graph:
            self._catalog.drop_graph()
            self.write(random)
        if random.random() < 0.8:
            self._catalog.create_graph()

    def _remove_orphans(self, random: Random) -> None:
        """Delete the documents that were there before their foreign key and lack a parent, and validate again."""
        for collection in (USERS, ORDERS, KNOWS):
            keys = [key for key in self._database.foreign_keys if key.collection == collection.name]
            orphans = list(dict.fromkeys(one for key in keys for one in Draft(self._database).orphans(key)))
            if orphans:
                operations = [{"op": "delete", "urn": collection.urn(one.partition("/")[2])} for one in orphans]
                request = Request("POST", TRANSACTIONS, {"operations": operations})
                self._session.write(Write(collection, request, [], further=dict.fromkeys(orphans)))
            if keys and collection is KNOWS:
                self._catalog.drop_graph()
                self._catalog.create_graph()
            elif keys:
                self._catalog.set_foreign_keys(collection, keys)

    def _recreate(self, random: Random) -> None:
        """Drop a collection: at once if that is possible, or else after the constraints that need it."""
        collection = random.choice(RELATED)
        had_graph, keys = self._catalog.has_graph, list(self._database.foreign_keys)
        if not self._catalog.drop(collection):
            if had_graph:
                self._catalog.drop_graph()
            for child in (USERS, ORDERS):
                if child is not collection:
                    self._catalog.set_foreign_keys(child, [])
            self._catalog.drop(collection)
        self._session.create(collection)
        self._session.write(put_many(collection, list(collection.filling(random).items())))
        for child in (USERS, ORDERS):
            wanted = [key for key in keys if key.collection == child.name]
            if any(key not in self._database.foreign_keys for key in wanted):
                self._catalog.set_foreign_keys(child, wanted)
        if had_graph and not self._catalog.has_graph:
            self._catalog.create_graph()
