"""Large transactions through the real gateway. A small transaction of the same query is the model."""

import asyncio
from contextlib import asynccontextmanager
from functools import partial
from itertools import count

import pytest

from server.tests.unit.coordinator.writes.test_query_parts import ALL, IGNORE, JOBS, MOVES, database
from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, address, foreign_key
from server.tests.unit.inprocess import refused
from server.tests.unit.query.helpers import tight_space
from themis_server.errors import ErrorCode
from themis_server.gateway.transactions import recovery, transaction
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.foreign_keys import committed_children
from themis_server.gateway.transactions.large import key_list
from themis_server.gateway.transactions.large import transaction as large
from themis_server.gateway.transactions.large.transaction import LargeTransaction
from themis_server.query.buffers import compact, records
from themis_server.query.commit.message import LargeStep
from themis_server.query.errors import QueryError, RefusedWriteError
from themis_server.statemachine.commands.command import Resolve, WriteOp
from themis_server.statemachine.transactions import intent_rows
from themis_server.storage import keys
from themis_server.worker.protocol.channel import RequestError
from themis_server.worker.protocol.write_messages import CommitRequest
from tools.matrices import sample

pytestmark = pytest.mark.medium

LARGE = {"writes_max": 3, "in_batches": False}
BUMP = "FOR j IN jobs UPDATE j WITH {hits: j.hits + 1} IN jobs"
STATEMENTS = [
    *MOVES,
    "FOR j IN jobs FILTER j.n != 5 REMOVE j IN jobs RETURN OLD.n",
    "FOR j IN jobs FILTER j.n IN [2, 6, 13, 14] REMOVE j IN jobs",
    "FOR j IN jobs UPDATE j WITH {n: j.n % 14 + 1} IN jobs RETURN NEW.n",
    "FOR j IN jobs UPDATE j WITH {n: 15 - j.n} IN jobs",
    "FOR j IN jobs UPDATE j WITH {n: MIN([j.n + 1, 14])} IN jobs",
    "FOR j IN jobs UPDATE j WITH {up: CONCAT('j', j.n % 14 + 1)} IN jobs",
    "FOR n IN 20..40 INSERT {_key: CONCAT('j', n), n, up: CONCAT('j', n % 40 + 1)} INTO jobs",
    "FOR n IN 20..40 INSERT {_key: CONCAT('j', n), up: CONCAT('j', n + 1)} INTO jobs",
    "FOR n IN 20..30 INSERT {_key: CONCAT('j', n), n: n % 10 + 20} INTO jobs",
    "FOR n IN 20..14 INSERT {_key: CONCAT('j', n)} INTO jobs",
    "LET a = (FOR n IN 20..25 INSERT {_key: CONCAT('j', n), up: 'j14'} INTO jobs) REMOVE 'j14' IN jobs",
    "LET a = (REMOVE 'j2' IN jobs) FOR j IN jobs FILTER j.n > 3 UPDATE j WITH {up: j.n == 4 ? 'j3' : j.up} IN jobs",
    "LET a = (FOR n IN 20..25 INSERT {_key: CONCAT('j', n), n: n - 12} INTO jobs) "
    "FOR k IN ['j2', 'j3'] REMOVE k IN jobs",
    "LET a = (FOR j IN jobs REMOVE j IN jobs RETURN OLD) INSERT {_key: 'a', ns: a[*].n} INTO done",
    "FOR j IN jobs REMOVE j IN jobs FOR t IN totals UPDATE t WITH {n: t.n + 1} IN totals RETURN NEW.n",
    "FOR j IN jobs REMOVE j IN jobs INSERT OLD INTO done RETURN j.n == 5 ? FAIL() : 1",
    "LET a = (FOR n IN 1..9 INSERT {_key: TO_STRING(n)} INTO done) FOR n IN 2..8 REMOVE TO_STRING(n) IN done",
    "FOR n IN 1..20 UPSERT {n} INSERT {_key: CONCAT('j', n), n} UPDATE {seen: true} IN jobs RETURN OLD.n",
    f"FOR j IN jobs INSERT {{_key: j._key, n: j.n % 9}} INTO done {IGNORE} UPDATE j WITH {{a: 1}} IN jobs",
    f"FOR j IN jobs FILTER j.n < 14 UPDATE j WITH {{n: j.n + 1}} IN jobs {IGNORE}",
    f"FOR j IN jobs FILTER j.n < 14 REMOVE j IN jobs {IGNORE}",
]


@pytest.fixture(autouse=True)
def small_pieces(monkeypatch):
    monkeypatch.setattr(intent_rows, "PIECE_ROWS", 2)
    monkeypatch.setattr(key_list, "BATCH_KEYS", 3)
    monkeypatch.setattr(records, "_BLOCK_BYTES", 200)
    monkeypatch.setattr(records, "_MEMORY_SHARE", 4000)
    monkeypatch.setattr(compact, "_MEMORY_SHARE", 1 << 15)


def step_of(request):
    return request.commit.step if isinstance(request, CommitRequest) else None


async def settled(node):
    """Wait until no shard has an intent, and return the staged rows that are left."""
    async with asyncio.timeout(10):
        while any(one.view.intents for one in node.replicas.by_shard.values()):
            await asyncio.sleep(0.005)
    ranges = [
        (keys.intent_rows_range(one.group, 0)[0], keys.transaction_record(one.group, b"")) for one in shards(node)
    ]
    return [row for start, end in ranges for row in node.state.scan(start, end)]


def shards(node):
    return list(node.replicas.by_shard.values())


async def taken_values(db):
    """Return the values of `n` that the unique index of jobs refuses."""
    refusals = await db.batch({f"jobs/probe{n}": {"n": n} for n in range(45)})
    return sorted(int(one.removeprefix("jobs/probe")) for one in refusals)


@pytest.mark.parametrize(
    ("text", "on_delete", "is_serializable"),
    sample([(text, one, at % 3 == 0) for at, text in enumerate(STATEMENTS) for one in (CASCADE, SET_NULL, RESTRICT)]),
)
async def test_a_large_transaction_has_the_result_of_a_small_one(text, on_delete, is_serializable, tmp_path):
    results = []
    for options in ({"writes_max": ALL}, LARGE):
        async with database(on_delete) as db:
            try:
                output = await db.query(text, spill=tight_space(tmp_path), validates_reads=is_serializable, **options)
                stats = output.execution.stats
                outcome = (
                    output.rows,
                    output.warnings,
                    stats.writes_executed,
                    stats.writes_ignored,
                    stats.writes_in_parts,
                )
            except QueryError as error:
                outcome = error.refusal.code if isinstance(error, RefusedWriteError) else error.detail
            assert await settled(db.node) == []
            contents = await db.contents()
            contents["runs"] = len(contents.get("runs", ()))
            results.append((outcome, contents, await taken_values(db)))
    assert results[1] == results[0]


@pytest.mark.parametrize(
    ("last", "conflicts"),
    [("INSERT {n: 3} INTO jobs", 0), ("REMOVE 'j1' IN jobs", 0), ("UPDATE 'j4' WITH {n: 3} IN jobs", 1)],
)
async def test_a_refused_statement_leaves_no_new_collection(last, conflicts):
    async with database(RESTRICT) as db:
        changes = iter(range(1, conflicts + 1))

        async def interfere(request):
            if step_of(request) is LargeStep.OPEN and (mark := next(changes, None)):
                await db.patch("jobs/j4", mark=mark)

        with pytest.raises(RefusedWriteError):
            await db.query(f"LET a = (FOR n IN 1..9 INSERT {{n}} INTO fresh) {last}", on_request=interfere, **LARGE)
        assert "fresh" not in {one.name for one in db.node.catalog.by_id.values()}
        assert await settled(db.node) == []


async def test_a_statement_keeps_what_another_writer_puts_into_its_new_collection():
    async with database() as db:

        async def interfere(request):
            if step_of(request) is LargeStep.COMMIT and request.commit.is_dry_run:
                await db.put("fresh/other", n=0)

        text = "FOR j IN jobs INSERT {n: j.n} INTO fresh UPDATE j WITH {copy: NEW._rev} IN jobs"
        await db.query(text, on_request=interfere, **LARGE)
        assert sorted(one["n"] for one in (await db.rows("fresh")).values()) == list(range(JOBS + 1))
        pairs = await db.query("FOR j IN jobs FOR f IN fresh FILTER f.n == j.n RETURN j.copy == f._rev")
        assert pairs.rows == [True] * JOBS


async def test_nothing_is_visible_or_locked_elsewhere_before_the_commit():
    async with database(CASCADE) as db:
        before, steps = await db.contents(), []

        async def look(request):
            if step_of(request) in (LargeStep.PIECE, LargeStep.COMMIT):
                steps.append(step_of(request))
                assert await db.contents() == before
                await db.put("jobs/other", n=99)
                await db.delete("jobs/other")

        await db.query(MOVES[0], on_request=look, **LARGE)
        assert (len(steps), await db.rows("done")) == (11, before["jobs"])


async def test_a_read_that_meets_a_half_applied_transaction_waits_for_all_of_it():
    async with database() as db:
        sums, query = set(), asyncio.create_task(db.query(BUMP, **LARGE))
        while not query.done():
            await asyncio.sleep(0)
            handle = db.node.handle(await db.collection("jobs"))
            if any(one.is_sealed for shard in shards(db.node) for one in shard.view.intents):
                page = await db.node.scanner.page(handle, None, 100)
                sums.add(sum(b"hits" in stored for _, stored in page.entities))
        assert sums == {JOBS}


@pytest.mark.parametrize("text", [BUMP, "FOR n IN 1..14 LET j = DOCUMENT(jobs, CONCAT('j', n)) " + BUMP[14:]])
async def test_a_large_transaction_outlasts_busy_writers_and_loses_none_of_their_writes(text):
    async with database() as db:
        is_locked, added = False, count()

        async def interfere(request):
            nonlocal is_locked
            if step_of(request) is LargeStep.OPEN:
                is_locked = bool(request.commit.locked)
                if not is_locked:
                    await db.patch("jobs/j3", money=next(added) + 1)

        await db.query(text, on_request=interfere, **LARGE)
        jobs = await db.rows("jobs")
        assert {job["hits"] for job in jobs.values()} == {1}
        assert (is_locked, jobs["j3"]["money"]) == (True, 1)


async def test_a_document_that_was_only_read_by_key_is_validated():
    async with database() as db:
        changes = iter([5])

        async def interfere(request):
            if step_of(request) is LargeStep.OPEN and (n := next(changes, None)):
                await db.patch("totals/all", n=n)

        text = "FOR j IN jobs UPDATE j WITH {total: DOCUMENT('totals/all').n} IN jobs"
        await db.query(text, on_request=interfere, **LARGE)
        assert {job["total"] for job in (await db.rows("jobs")).values()} == {5}


async def test_a_writer_waits_for_a_staged_document_and_for_a_checked_parent():
    async with database(RESTRICT) as db:
        waiting = []

        async def interfere(request):
            if step_of(request) is LargeStep.COMMIT:
                waiting.extend(map(asyncio.create_task, [db.put("jobs/j20", late=True), db.delete("jobs/j14")]))
                assert not (await asyncio.wait(waiting, timeout=0.1))[0]

        await db.query(
            "FOR n IN 20..25 INSERT {_key: CONCAT('j', n), up: 'j14'} INTO jobs", on_request=interfere, **LARGE
        )
        await waiting[0]
        await refused(waiting[1], ErrorCode.FOREIGN_KEY_VIOLATION)
        assert (await db.rows("jobs"))["j20"] == {"late": True}


@pytest.mark.parametrize(
    "text", [BUMP, "FOR n IN 1..14 UPSERT {m: n} INSERT {m: n, hits: 1} UPDATE {hits: OLD.hits + 1} IN c"]
)
async def test_rival_large_transactions_all_commit(text):
    async with database() as db:
        await db.define("c", foreign_key("m", "seats"))  # for its index
        await db.query("FOR n IN 1..14 INSERT {_key: TO_STRING(n)} INTO seats")
        await asyncio.gather(*[db.query(text, seed=seed, **LARGE) for seed in range(3)])
        assert [row["hits"] for row in (await db.rows(text.split()[-1])).values()] == [3] * JOBS


async def test_stored_and_returned_revisions_are_those_of_the_commit_also_in_a_replay():
    text = "FOR j IN jobs UPDATE j WITH {} IN jobs INSERT {of: NEW} INTO done INSERT {of: NEW} INTO log RETURN NEW"
    async with database() as db:
        first, second = [await db.query(text, idempotency_key="k", seed=seed, **LARGE) for seed in (1, 2)]
        check = "FOR l IN log FILTER l.of == DOCUMENT(l.of._id) && l.of.of == DOCUMENT(l.of.of._id) RETURN l"
        stored = (await db.query(check)).rows
        assert (len(stored), sorted(stored, key=str), second.rows) == (JOBS, sorted(first.rows, key=str), first.rows)


async def test_a_constraint_that_is_added_while_it_stages_applies_to_all_its_writes():
    async with database() as db:
        await db.put("notes/first")
        added = []

        async def constrain(request):
            if step_of(request) is LargeStep.COMMIT and not added:
                added.append(await db.define("notes", foreign_key("job", "jobs")))

        with pytest.raises(RefusedWriteError, match="jobs/none"):
            await db.query("FOR n IN 1..9 INSERT {job: 'none'} INTO notes", on_request=constrain, **LARGE)
        assert list(await db.rows("notes")) == ["first"]


async def test_a_unique_reference_is_taken_once_in_all_its_spellings(monkeypatch):
    monkeypatch.setattr("themis_server.gateway.transactions.unique.aliases._UNFILTERED_MAX", 1)
    async with database() as db:
        await db.define("done", foreign_key("n", "seats"))
        await db.query("FOR n IN 1..9 INSERT {_key: TO_STRING(n)} INTO seats")
        with pytest.raises(RefusedWriteError, match="already has"):
            await db.query("FOR n IN [1, 2, 3, 4, 5, 6, '1'] INSERT {n} INTO done", **LARGE)


@pytest.mark.parametrize("limit", ["LARGE_WRITES_MAX", "LARGE_BYTES_MAX"])
async def test_cascades_count_towards_the_limit_of_a_query_and_of_a_plain_delete(limit, monkeypatch):
    async with database(CASCADE if "WRITES" in limit else SET_NULL) as db:
        before = await db.contents()
        for module in (transaction, committed_children):
            monkeypatch.setattr(module, "WRITES_MAX", 1)
        monkeypatch.setattr(large, limit, JOBS - 1)
        with pytest.raises(RequestError, match="transaction_too_large"):
            await db.query("REMOVE 'j1' IN jobs", writes_max=1, in_batches=False)
        delete = partial(db.node.entities.write, db.node.gateway.context(), WriteOp.DELETE, *address("jobs/j1")[:2])
        assert "set in_batches" in (await refused(delete(b"", None, None), ErrorCode.TRANSACTION_TOO_LARGE)).detail
        assert (await settled(db.node), await db.contents()) == ([], before)
        monkeypatch.setattr(large, limit, JOBS + ("BYTES" in limit) * 100)
        await delete(b"", None, None)
        assert len(await db.rows("jobs")) == (0 if "WRITES" in limit else JOBS - 1)


@pytest.mark.parametrize("dies_before", ["finish", "commit", "apply"])
async def test_recovery_discards_or_applies_all_that_a_dead_coordinator_has_staged(dies_before, monkeypatch):
    monkeypatch.setattr(recovery, "_LARGE_QUIET_S", 0)
    monkeypatch.setattr(large, "_LEASE_MS", 0)
    async with database() as db:

        async def forget(self):
            self._coordinator.release()
            self._renewals.cancel()

        async def die(*_):
            raise asyncio.CancelledError

        monkeypatch.setattr(LargeTransaction, "_end", forget)
        if dies_before != "apply":
            owner = transaction.Transaction if dies_before == "commit" else large.DeferredClaims
            monkeypatch.setattr(owner, dies_before, die)
        await asyncio.gather(db.query(BUMP, **LARGE), return_exceptions=True)
        assert all(one.view.intents for one in shards(db.node))
        for _ in range(2):
            await db.node.gateway.transaction_recovery.resolve_once()
        assert await settled(db.node) == []
        assert {job.get("hits") for job in (await db.rows("jobs")).values()} == {1 if dies_before == "apply" else None}


@asynccontextmanager
async def half_applied(db, monkeypatch):
    """Hold a transaction that bumps all jobs, once every shard has applied one piece."""
    is_held, may_finish, send = asyncio.Event(), asyncio.Event(), Driver.send

    async def send_late(self, commands, *arguments):
        is_resolve = any(isinstance(one, Resolve) for one in commands.values())
        if is_resolve and all(one.is_applying for shard in shards(db.node) for one in shard.view.intents):
            is_held.set()
            await may_finish.wait()
        return await send(self, commands, *arguments)

    monkeypatch.setattr(Driver, "send", send_late)
    query = asyncio.create_task(db.query(BUMP, **LARGE))
    await is_held.wait()
    try:
        yield
    finally:
        may_finish.set()
        await query


async def test_reads_by_key_and_other_collections_do_not_wait_while_it_is_applied(monkeypatch):
    async with database() as db, half_applied(db, monkeypatch):
        jobs, totals = await db.collection("jobs"), await db.collection("totals")
        assert any(one.view.intents for one in shards(db.node))
        assert (await db.query(f"FOR n IN 1..{JOBS} RETURN DOCUMENT(jobs, CONCAT('j', n)).hits")).rows == [1] * JOBS
        await db.patch("totals/all", n=1)
        async with db.node.gateway.snapshots.open([totals.id]) as snapshot:
            assert (snapshot.unsettled, await snapshot.count(totals.id)) == ({jobs.id}, 1)


async def test_a_snapshot_outwaits_its_timeout_for_a_transaction_that_is_being_applied(monkeypatch):
    async with database() as db:
        may_apply, end, snapshots = asyncio.Event(), LargeTransaction._end, db.node.gateway.snapshots

        async def end_late(self):
            await may_apply.wait()
            await end(self)

        monkeypatch.setattr(LargeTransaction, "_end", end_late)
        monkeypatch.setattr(snapshots, "_timeout_s", 0.3)
        query = asyncio.create_task(db.query("FOR n IN 1..20 INSERT {n} INTO done", **LARGE))
        while not any(one.is_sealed for shard in shards(db.node) for one in shard.view.intents):
            await asyncio.sleep(0.01)
        asyncio.get_running_loop().call_later(0.7, may_apply.set)
        async with snapshots.open() as snapshot:
            assert await snapshot.count((await db.collection("done")).id) == 20
        await query


async def test_the_horizon_waits_for_a_large_transaction():
    async with database() as db:
        expire = db.node.gateway.transaction_recovery.expire_once

        async def age(request):
            if step_of(request) is LargeStep.PIECE:
                await db.transact({f"totals/t{n}": {} for n in range(20)})
                await expire()

        opened = []
        await db.query(BUMP, on_request=lambda one: opened.append(step_of(one)) or age(one), **LARGE)
        assert opened.count(LargeStep.OPEN) == 1
