"""Every path that deletes has the effect that SQLite's deferred foreign keys have, on random graphs with cycles."""

import sqlite3
from contextlib import closing
from functools import partial
from random import Random

import orjson
import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, address, foreign_key
from server.tests.unit.gateway.test_sequential import DELETE, PATCH, PUT, commit, item
from server.tests.unit.inprocess import InProcess, refused
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions import transaction, write_set_cache
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.query.commit.reads import StatementReads
from themis_server.query.errors import RefusedWriteError
from themis_server.storage import values
from tools.matrices import seeds

pytestmark = pytest.mark.medium

KEYS = range(1, 11)
FIELDS = {"owner": (CASCADE, 0.7), "sponsor": (CASCADE, 0.2), "friend": (SET_NULL, 0.5), "guard": (RESTRICT, 0.15)}
"""Each with the share of the rows that have it."""
SQL = {CASCADE: "CASCADE", SET_NULL: "SET NULL", RESTRICT: "NO ACTION"}
SPELLINGS = {key: (key, str(key), address(f"t/{key}")[1]) for key in KEYS}
KEY_OF = {spelling: key for key in KEYS for spelling in SPELLINGS[key]}
ROUNDS = 6


class Model:
    """A table in an open transaction, and the same writes as steps."""

    def __init__(self, random):
        self.random, self.steps = random, []
        self.sql = sqlite3.connect(":memory:")
        self.close = self.sql.close
        self.sql.execute("PRAGMA foreign_keys = ON")
        columns = [
            f"{name} REFERENCES t ON DELETE {SQL[action]} DEFERRABLE INITIALLY DEFERRED"
            for name, (action, _) in FIELDS.items()
        ]
        self.sql.execute(f"CREATE TABLE t (id INTEGER PRIMARY KEY, {', '.join(columns)})")

    def write(self, op, key, parents=KEYS, fields=tuple(FIELDS)):
        random = self.random
        row = {name: random.choice(parents) for name in fields if random.random() < FIELDS[name][1]}
        self.steps.append((op, f"t/{key}", {name: random.choice(SPELLINGS[one]) for name, one in row.items()}))
        self.sql.execute("INSERT OR IGNORE INTO t (id) VALUES (?)", [key])
        for name in FIELDS if op == PUT else row:
            self.sql.execute(f"UPDATE t SET {name} = ? WHERE id = ?", [row.get(name), key])

    def delete(self, key):
        self.steps.append((DELETE, f"t/{key}"))
        self.sql.execute("DELETE FROM t WHERE id = ?", [key])

    def rows(self):
        return {key: tuple(row) for key, *row in self.sql.execute("SELECT * FROM t")}

    def commit(self):
        self.steps = []
        try:
            self.sql.commit()
        except sqlite3.IntegrityError:
            self.sql.rollback()
            return False
        return True


def as_row(document):
    return tuple([KEY_OF.get(document.get(name)) for name in FIELDS])


async def rows_of(db):
    return {int(key): as_row(document) for key, document in (await db.rows("t")).items()}


async def succeeds(call):
    try:
        await call
    except (ThemisServerError, RefusedWriteError) as error:
        if getattr(error, "refusal", error).code != ErrorCode.FOREIGN_KEY_VIOLATION:
            raise
        return False
    return True


@pytest.fixture
async def db():
    async with InProcess() as node:
        made = Database(node)
        await made.define("t", *[foreign_key(name, "t", action) for name, (action, _) in FIELDS.items()])
        yield made


@pytest.fixture(params=seeds(1))
def model(request):
    with closing(Model(Random(request.param))) as made:
        yield made


async def fill(db, model, fields=tuple(FIELDS)):
    for key in KEYS:
        model.write(PUT, key, fields=fields)
    await commit(db, *model.steps)
    assert model.commit()


async def by_key(db, step):
    await db.delete(step[1])


async def by_large_delete(db, step, writes_max=1000):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("themis_server.gateway.transactions.large.transaction.LARGE_WRITES_MAX", writes_max)
        patch.setattr(ForeignKeyConstraint, "enforce", only_in_parts)
        await db.delete(step[1])


async def only_in_parts(constraint, attempt, enforce=ForeignKeyConstraint.enforce):
    """Allow only the steps of a large delete to cascade."""
    with pytest.MonkeyPatch.context() as patch:
        if not attempt.is_cascade_step:
            patch.setattr(transaction, "WRITES_MAX", 1)
        await enforce(constraint, attempt)


async def by_query(db, *steps):
    await db.query("FOR k IN @keys REMOVE k IN t", {"keys": [entity[2:] for _, entity in steps]})


async def by_large_query(db, *steps):
    text = "LET a = (FOR i IN 1..31 INSERT {} INTO log) FOR k IN @keys REMOVE k IN t"
    params = {"keys": [entity[2:] for _, entity in steps]}
    output = await db.query(text, params, writes_max=30, in_batches=True, seed=len(await db.rows("log")))
    assert not output.execution.stats.writes_in_parts


PATHS = {
    "key": (by_key, 1),
    "large": (by_large_delete, 1),
    "job": (partial(by_large_delete, writes_max=0), 1),
    "simultaneous": (partial(commit, mode="simultaneous"), 2),
    "sequential": (commit, 2),
    "auto": (partial(commit, mode="auto"), 2),
    "query": (by_query, 2),
    "large query": (by_large_query, 3),
}


@pytest.mark.parametrize("path", PATHS)
async def test_deletes(db, model, path):
    delete, count = PATHS[path]
    for _ in range(ROUNDS):
        await fill(db, model)
        for key in model.random.sample(KEYS, count):
            model.delete(key)
        assert await succeeds(delete(db, *model.steps)) == model.commit()
        assert await rows_of(db) == model.rows()


async def statement(open_transaction):
    return open_transaction


async def test_statements_previews_and_the_commit_see_steps_in_order(db, model, monkeypatch):
    monkeypatch.setattr(write_set_cache, "OPERATIONS_MIN", 1)
    random = model.random
    fields = "owner", "sponsor", "friend"  # SQL has no restrict that outlasts a new put of the parent until the commit
    for _ in range(2 * ROUNDS):
        await fill(db, model, fields)
        committed, write_set, reads = model.rows(), "", []
        for _ in range(3):
            sent = len(model.steps)
            for op, key in zip(random.choices((PUT, PATCH, DELETE), k=3), random.choices(KEYS, k=3), strict=True):
                if op == DELETE:
                    model.delete(key)
                else:
                    parents = KEYS if random.random() < 0.2 else [key, *model.rows()]
                    model.write(op if key in model.rows() else PUT, key, parents, fields)
            steps = [item(*step) for step in model.steps]
            seen = await db.node.gateway.write_sets.run(BACKGROUND, write_set, steps[sent:], 0, statement)
            write_set, reads = seen.cache_key, [*reads, StatementReads(seen.cascade_reads)]
            written = {
                KEY_OF[uuid_from_bytes(uuid)]: stored and as_row(orjson.loads(values.document_of(stored)))
                for uuid, stored in seen.collections[0].images.items()
            }
            assert {key: row for key, row in (committed | written).items() if row} == model.rows()
        removed = {KEY_OF[one.urn[-36:]] for one in await commit(db, *model.steps, mode="preview")}
        gone, requested = committed.keys() - model.rows(), {int(one[1][2:]) for one in model.steps if one[0] == DELETE}
        assert gone - requested <= removed <= gone
        committing = db.node.gateway.transactions.execute(BACKGROUND, steps, None, "sequential", reads)
        assert await succeeds(committing) == model.commit()
        assert await rows_of(db) == model.rows()


@pytest.mark.parametrize("moved", ["t/2", "t/3", "t/4"], ids=["child", "patched", "unrelated"])
async def test_a_cascade_that_a_statement_has_seen_is_validated(db, moved, monkeypatch):
    monkeypatch.setattr(write_set_cache, "OPERATIONS_MIN", 1)
    await db.transact({"t/1": {}, "t/2": {"owner": 1}, "t/3": {"owner": 1}, "t/4": {}})
    steps, run = [item(PATCH, "t/3", {"n": 1}), item(DELETE, "t/1")], db.node.gateway.write_sets.run
    first = await run(BACKGROUND, "", steps[:1], 0, statement)
    if moved == "t/3":
        await db.put(moved, owner=4)
    reads = [StatementReads((await run(BACKGROUND, first.cache_key, steps[1:], 0, statement)).cascade_reads)]
    await db.put(moved, owner=4)
    committing = db.node.gateway.transactions.execute(BACKGROUND, steps, None, "sequential", reads)
    await (committing if moved == "t/4" else refused(committing, ErrorCode.TRANSACTION_CONFLICT))
