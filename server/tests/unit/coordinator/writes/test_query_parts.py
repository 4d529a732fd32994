"""Queries that write in batches, through the real gateway: their result must not depend on their size."""

import asyncio
from collections import Counter
from contextlib import asynccontextmanager
from functools import partial
from itertools import count
from random import Random

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, foreign_key
from server.tests.unit.inprocess import InProcess
from server.tests.unit.query.helpers import tight_space
from themis_server.gateway.transactions import transaction
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.large import transaction as large_transaction
from themis_server.query.buffers import compact, records
from themis_server.query.errors import QueryError, RefusedWriteError, UnsupportedError
from themis_server.worker.protocol.channel import RequestError
from themis_server.worker.protocol.write_messages import DocumentLock
from tools.matrices import sample

pytestmark = pytest.mark.medium

FEW, ALL = 6, 10_000
SIZES = pytest.mark.parametrize("writes_max", [FEW, ALL])
IGNORE = "OPTIONS {ignoreErrors: true}"
JOBS = 14


@asynccontextmanager
async def database(on_delete=None):
    """Jobs j1, j2, ... with a unique `n`; with `on_delete`, they form a binary tree by `up`."""
    async with InProcess() as node:
        db = Database(node)
        await db.unique("jobs", "n")
        await db.unique("done", "n")
        if on_delete is not None:
            await db.define("jobs", foreign_key("up", "jobs", on_delete))
        jobs = {f"jobs/j{n}": {"n": n, "up": f"j{n // 2}" if n > 1 else None} for n in range(1, JOBS + 1)}
        await db.transact(jobs | {"totals/all": {"n": 0}})
        yield db


MOVES = [
    "FOR j IN jobs REMOVE j IN jobs INSERT OLD INTO done RETURN NEW.n",
    "FOR j IN jobs SORT j.n INSERT j INTO done REMOVE j IN jobs RETURN OLD.n",
    "FOR j IN jobs LET old = (REMOVE j IN jobs RETURN OLD) RETURN (INSERT old[0] INTO done RETURN NEW.n)[0]",
    "FOR j IN (FOR x IN jobs REMOVE x IN jobs RETURN UNSET(OLD, '_id')) INSERT j INTO done RETURN j.n",
    "LET gone = (FOR j IN jobs REMOVE j IN jobs RETURN [OLD]) FOR g IN gone INSERT g[0] INTO done RETURN NEW.n",
    "LET s = (FOR j IN jobs RETURN j) LET a = (FOR j IN s REMOVE j IN jobs) FOR j IN s INSERT j INTO done RETURN j.n",
    "LET a = (FOR j IN jobs INSERT j INTO done) FOR j IN jobs REMOVE j IN jobs RETURN j.n",
    "FOR k IN (FOR j IN jobs RETURN j._key) REMOVE k IN jobs SORT OLD.n DESC INSERT OLD INTO done RETURN NEW.n",
    "FOR r IN [0, 1] FOR j IN jobs FILTER j.n % 2 == r REMOVE j IN jobs INSERT OLD INTO done RETURN j.n",
    "FOR j IN jobs SORT j.n LIMIT 99 REMOVE j IN jobs INSERT MD5(OLD) && OLD INTO done RETURN j.n",
    "FOR j IN jobs COLLECT k = FLOOR(j.n / 2) INTO g FOR x IN g REMOVE x.j IN jobs INSERT OLD INTO done RETURN NEW.n",
    "FOR j IN jobs REMOVE j IN jobs COLLECT k = FLOOR(j.n / 2) INTO g = j FOR x IN g INSERT x INTO done RETURN x.n",
    "INSERT {} INTO runs LET run = NEW._key FOR j IN jobs REMOVE j IN jobs INSERT j INTO done RETURN run && j.n",
]


@pytest.mark.parametrize(
    ("text", "on_delete"), sample([(t, one) for one in (CASCADE, SET_NULL, RESTRICT) for t in MOVES])
)
async def test_a_move_is_one_transaction(text, on_delete):
    async with database(on_delete) as db:
        jobs = await db.rows("jobs")
        output = await db.query(text, writes_max=FEW)
        assert not output.execution.stats.writes_in_parts
        assert sorted(output.rows) == list(range(1, JOBS + 1))
        assert (await db.rows("jobs"), await db.rows("done")) == ({}, jobs)


@pytest.mark.parametrize(
    ("text", "in_parts"),
    [
        ("FOR j IN jobs UPDATE j WITH {a: 1} IN jobs", True),
        ("FOR j IN jobs REPLACE j WITH {n: j.n + 100, up: j.up} IN jobs", True),
        ("FOR j IN jobs FILTER j.n > 7 REMOVE j IN jobs", True),
        ("FOR n IN 20..30 INSERT {n, up: 'j1'} INTO jobs", True),
        (f"FOR j IN jobs FILTER j.n > 7 REMOVE j IN jobs {IGNORE}", False),
        ("FOR j IN jobs UPDATE j WITH {n: j.n + 1} IN jobs", False),
        ("FOR j IN jobs FILTER j.n > 6 REMOVE j IN jobs", False),
        ("FOR n IN 15..30 INSERT {_key: CONCAT('j', n), up: CONCAT('j', n - 1)} INTO jobs", False),
        ("FOR a IN 1..2 FOR b IN 1..9 INSERT {} INTO fresh", False),
    ],
)
async def test_only_independent_writes_commit_in_batches(text, in_parts):
    async with database(SET_NULL) as db:
        assert (await db.query(text, writes_max=FEW)).execution.stats.writes_in_parts == in_parts


async def test_dependent_writes_beyond_a_large_transaction_are_refused_until_they_have_a_limit(monkeypatch):
    async with database() as db:
        monkeypatch.setattr(large_transaction, "LARGE_WRITES_MAX", 16)
        jobs = await db.rows("jobs")
        with pytest.raises(RequestError) as raised:
            await db.query(MOVES[0], writes_max=FEW)
        assert ("with a LIMIT" in raised.value.detail, await db.rows("jobs")) == (True, jobs)
        while (await db.query(MOVES[0].replace("REMOVE", "LIMIT 8 REMOVE"), writes_max=FEW)).rows:
            pass
        assert (await db.rows("jobs"), await db.rows("done")) == ({}, jobs)


async def test_a_removal_in_batches_may_cascade_beyond_a_large_transaction(monkeypatch):
    async with database(CASCADE) as db:
        monkeypatch.setattr(transaction, "WRITES_MAX", 3)
        monkeypatch.setattr(large_transaction, "LARGE_WRITES_MAX", 4)
        output = await db.query("FOR k IN ['j2', 'j3'] REMOVE k IN jobs", writes_max=3)
        assert (output.execution.stats.writes_executed, list(await db.rows("jobs"))) == (2, ["j1"])


@pytest.mark.parametrize("text", sample(MOVES))
async def test_a_move_with_one_violation_writes_nothing(text):
    async with database() as db:
        await db.put("done/earlier", n=9)
        before = await db.contents()
        with pytest.raises(RefusedWriteError, match="done/earlier already has n = 9"):
            await db.query(text, writes_max=FEW)
        assert await db.contents() == before


@pytest.mark.parametrize(
    "text",
    sample(
        [
            "FOR j IN jobs REMOVE j IN jobs RETURN OLD.n",
            "FOR j IN jobs UPDATE j WITH {n: j.n + 1} IN jobs RETURN NEW.n",
            "FOR j IN jobs UPDATE j WITH {n: 15 - j.n} IN jobs",
            "FOR n IN 20..40 INSERT {_key: CONCAT('j', n), up: CONCAT('j', n % 40 + 1)} INTO jobs",
            "FOR n IN 20..40 INSERT {_key: CONCAT('j', n), up: CONCAT('j', n + 1)} INTO jobs",
            "FOR j IN jobs UPDATE j WITH {n: MIN([j.n + 1, 14])} IN jobs",
            "FOR j IN jobs REMOVE j IN jobs UPSERT {_key: 'all'} INSERT {} UPDATE {n: OLD.n + j.n} IN totals",
            "FOR j IN jobs REMOVE j IN jobs FOR t IN totals UPDATE t WITH {n: t.n + 1} IN totals RETURN NEW.n",
            "FOR j IN jobs REMOVE j IN jobs COLLECT WITH COUNT INTO n INSERT {_key: 'a', n} INTO report RETURN n",
            "LET a = (FOR j IN jobs REMOVE j IN jobs RETURN OLD) INSERT {_key: 'a', n: LENGTH(a)} INTO report",
            "FOR j IN jobs UPDATE j WITH {a: 1} IN jobs LIMIT 3, 4 INSERT NEW INTO done RETURN j.n",
            "FOR j IN jobs REMOVE j IN jobs INSERT OLD INTO done RETURN j.n == 5 ? FAIL() : 1",
            "FOR j IN jobs REMOVE j IN jobs INSERT {_key: TO_STRING(j.n % 13)} INTO fresh",
            "FOR a IN ['a', 'b'] INSERT {_key: a} INTO done FOR n IN 1..9 INSERT {_key: CONCAT(a, n)} INTO fresh",
            "FOR a IN ['a', 'b'] FOR n IN 1..9 INSERT {_key: CONCAT(a, n)} INTO fresh",
            "UPDATE 'all' WITH {n: 9} IN totals LET n = OLD.n FOR i IN 1..9 INSERT {_key: TO_STRING(n + i)} INTO done",
            f"FOR j IN jobs INSERT {{_key: j._key, n: j.n % 9}} INTO done {IGNORE} UPDATE j WITH {{a: 1}} IN jobs",
            "FOR j IN jobs LET n = LENGTH(done) LET a = (INSERT {_key: j._key, n} INTO done) UPDATE j WITH {} IN jobs",
        ]
    ),
)
async def test_parts_give_the_result_of_one_transaction(text, tmp_path, monkeypatch):
    monkeypatch.setattr(records, "_BLOCK_BYTES", 200)
    monkeypatch.setattr(records, "_MEMORY_SHARE", 4000)
    monkeypatch.setattr(compact, "_MEMORY_SHARE", 1 << 15)
    results = []
    for writes_max in (ALL, FEW):
        async with database(None if "totals" in text else CASCADE) as db:
            try:
                output = await db.query(
                    text, writes_max=writes_max, spill=tight_space(tmp_path), profile="a: 1" in text
                )
                outcome = output.rows, output.execution.stats.writes_executed, output.execution.stats.writes_ignored
            except QueryError as error:
                outcome = error.number, error.detail
            results.append((outcome, await db.contents()))
    assert results[1] == results[0]


@pytest.mark.parametrize(
    ("text", "transaction_writes"),
    [
        ("FOR j IN jobs FILTER j.n != 3 REMOVE j IN jobs", 1),
        ("FOR n IN 20..30 INSERT {_key: CONCAT('j', n), n: n % 29, up: CONCAT('j', n > 20 ? n - 1 : 1)} INTO jobs", 2),
        ("FOR j IN jobs UPDATE j WITH {n: j.n + 1, up: j.n == 1 ? 'none' : j.up} IN jobs", 1),
    ],
)
async def test_a_violation_too_large_for_a_dry_run_has_the_members_of_any_other(text, transaction_writes, monkeypatch):
    async with database(RESTRICT) as db:
        with pytest.raises(RefusedWriteError) as whole:
            await db.query(text)
        monkeypatch.setattr(transaction, "WRITES_MAX", transaction_writes)
        with pytest.raises(RefusedWriteError) as checked:
            await db.query(text, writes_max=2)
        assert checked.value.refusal.fields == whole.value.refusal.fields


@pytest.mark.parametrize("limit", [(violations, "CASCADE_DEPTH_MAX", 2), (transaction, "WRITES_MAX", FEW)])
async def test_a_removal_whose_cascade_exceeds_a_transaction_commits_with_that_of_its_descendant(limit, monkeypatch):
    async with database(CASCADE) as db:
        monkeypatch.setattr(*limit)
        text = "FOR k IN ['j1', 'j14'] REMOVE k IN jobs RETURN OLD.n"
        output = await db.query(text, writes_max=transaction.WRITES_MAX, in_batches=True)
        assert (output.rows, output.execution.stats.writes_executed, await db.rows("jobs")) == ([1, 14], 2, {})


async def test_a_ring_of_references_that_are_set_to_null_is_moved_as_it_was():
    async with database(SET_NULL) as db:
        await db.query("FOR j IN jobs UPDATE j WITH {up: CONCAT('j', j.n % 14 + 1)} IN jobs")
        jobs = await db.rows("jobs")
        await db.query(MOVES[0], writes_max=FEW)
        assert (await db.rows("jobs"), await db.rows("done")) == ({}, jobs)


async def test_concurrent_upserts_in_parts_all_count():
    async with database() as db:
        text = "FOR n IN 1..12 UPSERT {n} INSERT {n, hits: 1} REPLACE {n, hits: OLD.hits + 1} IN done"
        await asyncio.gather(*[db.query(text, writes_max=FEW, seed=seed) for seed in range(3)])
        assert Counter(row["hits"] for row in (await db.rows("done")).values()) == {3: 12}


async def test_a_query_in_parts_writes_once_under_its_key():
    async with database() as db:
        text = "FOR j IN jobs INSERT {} INTO done RETURN NEW"
        first, second = [await db.query(text, writes_max=FEW, idempotency_key="k", seed=seed) for seed in (1, 2)]
        assert (second.rows, len(await db.rows("done"))) == (first.rows, JOBS)


@SIZES
async def test_a_query_that_computes_with_new_revisions_is_checked_first_and_moves_nothing(writes_max):
    async with database() as db:
        before, audit = (
            await db.contents(),
            "FOR j IN jobs UPDATE j WITH {a: 1} IN jobs INSERT {n: @, of: MD5(NEW) && NEW} INTO done",
        )
        query = partial(db.query, writes_max=writes_max, in_batches=True)
        with pytest.raises(UnsupportedError, match="set in_batches"):
            await query(audit.replace("@", "j.n"), in_batches=False)
        with pytest.raises(RefusedWriteError):
            await query(audit.replace("@", "j.n % 13"))
        with pytest.raises(UnsupportedError, match="moves data"):
            await query(MOVES[0].replace("RETURN NEW.n", "INSERT {of: MD5(NEW)} INTO log"))
        assert await db.contents() == before
        output = await query(audit.replace("@", "j.n"))
        assert (output.warnings, output.execution.stats.writes_in_parts) == ([], True)
        assert (await db.query("FOR d IN done RETURN d.of == DOCUMENT(d.of._id)")).rows == [True] * JOBS


@SIZES
async def test_a_move_commits_together_with_the_new_revisions_that_it_stores(writes_max):
    text = (
        "INSERT {} INTO runs LET run = NEW FOR j IN jobs REMOVE j IN jobs INSERT MERGE(OLD, {run}) INTO done "
        "INSERT {of: NEW, text: CONCAT(8, NEW._rev, 8)} INTO log RETURN NEW"
    )
    async with database(CASCADE) as db:
        output = await db.query(text, writes_max=writes_max, idempotency_key="k")
        assert not output.execution.stats.writes_in_parts
        assert (await db.query(text, idempotency_key="k", seed=1)).rows == output.rows
        check = "FOR l IN log LET d = DOCUMENT(l.of._id) FILTER [l.of, d.run] == [d, DOCUMENT(d.run._id)] "
        stored = (await db.query(check + "FILTER l.text == CONCAT(8, d._rev, 8) RETURN l")).rows
        assert (len(stored), sorted(stored, key=str)) == (JOBS, sorted(output.rows, key=str))


@SIZES
async def test_a_unique_index_claims_the_committed_revision(writes_max):
    async with database() as db:
        log = "INSERT {n: CONCAT(NEW._key, NEW._rev)} INTO done"
        await db.query(f"FOR j IN jobs UPDATE j WITH {{}} IN jobs {log}", writes_max=writes_max, in_batches=True)
        with pytest.raises(RefusedWriteError, match="already has n"):
            await db.query("INSERT {n: CONCAT('j1', DOCUMENT('jobs/j1')._rev)} INTO done", seed=1)


@pytest.mark.parametrize("target", ["done", "jobs", "fresh"])
async def test_more_reads_by_key_than_a_transaction_checks_outlast_a_busy_writer(target):
    async with database() as db:
        is_locked, added = False, count(1)

        async def interfere(request):
            nonlocal is_locked
            is_locked = bool(request.reads) if isinstance(request, DocumentLock) else is_locked
            if is_commit(request) and not is_locked:
                await db.patch("jobs/j9", money=next(added))

        total = "SUM(FOR n IN 1..14 RETURN DOCUMENT(jobs, CONCAT('j', n)).money)"
        text = f"INSERT {{total: {total}}} INTO {target} RETURN NEW.total"
        output = await db.query(text, writes_max=FEW, on_request=interfere)
        assert (output.rows, output.warnings) == ([(await db.rows("jobs"))["j9"]["money"]], [])


# ignoreErrors


@SIZES
@pytest.mark.parametrize("seed", sample(range(3)))
@pytest.mark.parametrize(
    "write",
    [
        "UPDATE e IN jobs OPTIONS {",
        "UPSERT {_key: e._key} INSERT e UPDATE e IN jobs OPTIONS {",
        "INSERT e INTO jobs OPTIONS {overwriteMode: 'update', ",
    ],
)
async def test_ignore_errors_applies_the_valid_rows_of_a_document(write, seed, writes_max):
    random, edits, valid = Random(seed), [], []
    async with database(RESTRICT) as db:
        expected = await db.rows("jobs")
        for at in range(60):
            key = f"j{random.randint(4, 14 if write[:16] == 'UPDATE e IN jobs' else 18)}"
            flaw = random.choice([{}, {}, {"n": random.randint(1, 3)}, {"up": f"none{at}"}, {"text": "x" * 1000}])
            edits.append({"_key": key, f"e{at}": 1, **flaw})
            if not flaw:
                expected.setdefault(key, {})[f"e{at}"] = 1
                valid.append(edits[-1])
        output = await db.query(
            f"FOR e IN @edits {write}ignoreErrors: true}} RETURN e", {"edits": edits}, writes_max=writes_max
        )
        assert (await db.rows("jobs"), output.rows) == (expected, valid)
        assert output.execution.stats.writes_ignored == len(edits) - len(valid)


@pytest.mark.parametrize("writes_max", [2, ALL])
@pytest.mark.parametrize(
    ("rows", "stored"),
    [
        ("a,20,b b,21,j1 c,1,j1", "ab"),  # a child before its parent is no error
        ("a,20,none b,20,j1 c,20,j1", "b"),  # a skipped row takes no value
        ("a,1,j1 b,20,a c,20,j1", "c"),
        ("a,1,j1 a,20,j1 b,21,a c,22,b", "abc"),  # nor a key
        ("a,20,d b,20,j1 c,21,j1 d,21,j1", "bc"),
    ],
)
async def test_ignore_errors_skips_no_row_because_of_a_skipped_one(rows, stored, writes_max):
    async with database(RESTRICT) as db:
        text = f"FOR r IN @rows INSERT {{_key: r[0], n: TO_NUMBER(r[1]), up: r[2]}} INTO jobs {IGNORE} RETURN r[0]"
        output = await db.query(text, {"rows": [row.split(",") for row in rows.split()]}, writes_max=writes_max)
        assert output.rows == sorted(key for key in await db.rows("jobs") if len(key) == 1) == list(stored)


@SIZES
@pytest.mark.parametrize(
    ("text", "ignored"),
    [
        ("FOR n IN 20..99 INSERT {_key: CONCAT('j', n), up: CONCAT('j', n - 1)} INTO jobs", 80),
        ("FOR n IN 20..99 UPDATE 'j2' WITH {up: CONCAT('j', n)} IN jobs", 80),
        ("FOR j IN jobs FILTER j.n < 14 UPDATE j WITH {n: j.n + 1} IN jobs", 13),
        ("FOR j IN jobs FILTER j.n < 14 REMOVE j IN jobs", 3),
        ("FOR i IN 1..30 UPSERT {tag: 1} INSERT {tag: 1, n: 1} UPDATE {} IN jobs", 30),
        (
            "FOR i IN 40..99 LET _key = CONCAT('j', FLOOR(i / 2)) "
            "UPSERT {_key} INSERT {up: CONCAT('j', FLOOR(i / 2) - 1)} UPDATE {} IN jobs",
            60,
        ),
    ],
)
async def test_ignore_errors_settles_a_chain_of_violations_in_few_evaluations(text, ignored, writes_max):
    async with database(RESTRICT) as db:
        requests = Counter()

        async def tally(request):
            requests[type(request).__name__] += 1

        output = await db.query(f"{text} {IGNORE}", writes_max=writes_max, on_request=tally)
        assert output.execution.stats.writes_ignored == ignored
        assert requests["RefreshRequest"] <= 4


async def test_a_unique_reference_is_released_before_it_is_taken_in_another_spelling():
    async with database() as db:
        await db.define("jobs", foreign_key("n", "seats"))
        await db.query("FOR n IN 1..15 INSERT {_key: TO_STRING(n)} INTO seats")
        await db.query("FOR j IN jobs UPDATE j WITH {n: TO_STRING(j.n + 1)} IN jobs", writes_max=2)
        assert {job["n"] for job in (await db.rows("jobs")).values()} == set(map(str, range(2, 16)))


# Defaults and new collections


@SIZES
@pytest.mark.parametrize(
    ("write", "expected"),
    [
        ("UPDATE n WITH {a: 1} IN notes", {}),
        ("UPDATE n WITH {a: 1} IN notes INSERT NEW INTO done", {}),
        ("UPSERT {_key: n._key} INSERT {} UPDATE {a: 1} IN notes", {}),
        ("INSERT {_key: n._key, a: 1} INTO notes OPTIONS {overwriteMode: 'update'}", {}),
        ("REPLACE n WITH {of: {}, a: 1} IN notes", {"job": "j1"}),
    ],
)
async def test_only_a_new_document_gets_the_default_of_a_cleared_reference(write, expected, writes_max):
    async with database() as db:
        schema = {"properties": {"of": {"properties": {"job": {"type": "string", "default": "j1"}}}}}
        await db.define("notes", foreign_key("of.job", "jobs", SET_NULL), schema=schema)
        await db.query("FOR n IN 1..9 INSERT {of: {job: 'j2'}} INTO notes")
        await db.delete("jobs/j2")
        await db.query(f"FOR n IN notes {write}", writes_max=writes_max)
        assert list((await db.rows("notes")).values()) == [{"of": expected, "a": 1}] * 9


@pytest.mark.parametrize("document", ["{n: 1}", "{_key: 'j1'}", "{up: 'none'}", "{text: REPEAT('x', 1000)}"])
async def test_a_failed_query_creates_no_collection(document):
    async with database(RESTRICT) as db:
        with pytest.raises((QueryError, RequestError)):
            await db.query(f"INSERT {{}} INTO fresh INSERT {document} INTO jobs")
        assert "fresh" not in await db.contents()


async def test_a_batch_that_is_too_large_for_a_shard_is_written_all_the_same():
    async with database() as db:
        await db.query("FOR n IN 1..900 INSERT {text: REPEAT('x', 900)} INTO fresh")
        assert (await db.query("RETURN LENGTH(fresh)")).rows == [900]
