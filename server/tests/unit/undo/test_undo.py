"""Undos and reverts through the gateway: each kind of conflict, repeats, concurrent writers, limits and costs."""

import asyncio

import pytest

from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.undo.undoing import conflicts_in, undoing
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.history.points import Target
from themis_server.gateway.history.reader import HistoryReader
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.large import transaction as large
from themis_server.jobs.table import JobTable
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.security.rights import SYSTEM
from themis_server.storage import values
from themis_server.undo import attempt, resumer, steps
from themis_server.undo.report import report_of
from themis_server.undo.review import Review
from themis_server.undo.steps import Planner

pytestmark = pytest.mark.medium

FAMILY = {"teams/t": {}, "users/u": {"team": "t", "v": 1}, "orders/o": {"user": "u", "n": 99}}


async def stopped(db, draft):
    """Return the conflicts of a job that must fail without writing, and that its preview must have as well."""
    before, preview = await db.state(), await db.preview(draft)
    job, report = await db.run(draft)
    assert (job.state, job.notes, await db.state()) == ("failed", "nothing was written", before)
    assert "--skip-conflicts" in job.error
    assert report.conflicts == preview.conflicts
    return {one.key: (one.kind, one.detail) for one in report.conflicts}


def after_first(monkeypatch, owner, name, action):
    """Call `action` once after the first call of an async method."""
    original, actions = getattr(owner, name), [action]

    async def method(*arguments):
        result = await original(*arguments)
        if actions:
            await actions.pop()()
        return result

    monkeypatch.setattr(owner, name, method)


async def test_a_delete_comes_back_with_its_cascades_and_exact_text():
    async with undoing() as db:
        await db.commit(FAMILY | {"users/u": b'{"team":"t","v":1,"price":1.10}', "users/w": {"team": "t"}})
        before = await db.state()
        _, report = await db.undo(await db.commit({"users/u": None, "teams/t": None}))
        assert (await db.state(), report.documents) == (before, 4)
        users = await db.collection("users")
        page = await db.node.scanner.page(db.node.handle(users), None, 10)
        assert b'{"team":"t","v":1,"price":1.10}' in [values.document_of(one) for _, one in page.entities]


async def test_a_later_child_is_a_conflict_and_no_cascade():
    async with undoing() as db:
        inserted = await db.commit(FAMILY)
        await db.commit({"orders/late": {"user": "u"}})
        assert await stopped(db, await db.undo_of(inserted)) == {
            "u": ("child", "it cannot be deleted, because orders/late refers to it by user"),
            "t": ("child", "it cannot be deleted, because users/u refers to it by team"),
        }
        await db.undo(inserted, skips_conflicts=True)
        assert (await db.state()).keys() == {"teams/t", "users/u", "orders/late"}
        await db.commit({"orders/late": None})
        await db.undo(inserted)
        assert await db.state() == {}


async def test_a_taken_value_keeps_a_document_and_its_children_away():
    async with undoing() as db:
        await db.commit(FAMILY)
        deleted = await db.commit({"users/u": None})
        await db.commit({"users/late": {"v": 1}})
        assert await stopped(db, await db.undo_of(deleted)) == {
            "u": ("unique", "users/late has its value of the unique index u"),
            "o": ("parent", "its parent by user would be missing: users/u"),
        }


async def test_the_schema_of_today_applies():
    async with undoing() as db:
        await db.commit(FAMILY)
        lowered = await db.commit({"orders/o": {"user": "u", "n": 1}})
        await db.limit_orders()
        ((kind, detail),) = (await stopped(db, await db.undo_of(lowered))).values()
        assert (kind, "/n" in detail) == ("schema", True)


async def test_a_merge_that_outgrows_a_document_is_a_conflict():
    async with undoing() as db:
        await db.commit({"teams/t": {"a": "x" * 600}})
        emptied = await db.commit({"teams/t": {}})
        await db.commit({"teams/t": {"b": "x" * 600}})
        assert (await stopped(db, await db.undo_of(emptied)))["t"][0] == "schema"


async def test_an_erased_document_is_reported_and_never_comes_back():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/a": {}, "teams/b": {}})
        target, deleted = await db.mark(), await db.commit({"teams/a": None, "teams/b": None})
        assert await db.node.gateway.erase_history((await db.collection("teams")).id, uuid_to_bytes(key_of("a").uuid))
        for draft in (await db.undo_of(deleted), await db.revert_to(target, where="doc.n == null")):
            ((kind, detail),) = (await stopped(db, draft)).values()
            assert (kind, "this is its UUID" in detail) == ("erased", True)
        await db.undo(deleted, skips_conflicts=True)
        assert await db.state() == {"teams/b": {}}


async def test_a_second_undo_leaves_what_was_written_on_purpose_since():
    async with undoing() as db:
        await db.commit({"teams/a": {"n": 1}, "teams/b": {}})
        changes = {"teams/a": {"n": 2}, "teams/b": None}
        undo_id, _ = await db.undo(write_id := await db.commit(changes))
        await db.commit(changes)
        _, report = await db.undo(write_id)
        assert (report.documents, report.conflict_count, report.undone_by) == (0, 0, [undo_id])
        assert await db.state() == {"teams/a": {"n": 2}}


async def test_a_second_undo_sets_back_what_the_first_has_skipped():
    async with undoing(is_related=False) as db:
        await db.commit(right := {"teams/a": {"dims": {"w": 1, "h": 1}}})
        bad = await db.commit({"teams/a": {"dims": {"w": 0, "h": 0}}})
        edit = await db.commit({"teams/a": {"dims": {"w": 5, "h": 0}}})
        await db.undo(bad, skips_conflicts=True)
        assert await stopped(db, await db.undo_of(bad)) == {"a": ("changed", "a later write has changed dims.w")}
        await db.undo(edit)
        await db.undo(bad)
        assert await db.state() == right


async def test_a_write_whose_undo_was_reverted_is_undone_again():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/a": {"n": 1}})
        bad, target = await db.commit({"teams/a": {"n": 0}, "teams/b": {}}), await db.mark()
        await db.undo(bad)
        await db.run(await db.revert_to(target))
        await db.undo(bad)
        assert await db.state() == {"teams/a": {"n": 1}}


@pytest.mark.parametrize("in_batches", [False, True])
async def test_a_document_that_would_expire_at_once_is_a_conflict_until_the_index_is_dropped(in_batches):
    async with undoing() as db:
        later = db.node.clock.unix_ms() // 1000 + 3600
        then = {"users/due": {"at": 5}, "orders/o": {"user": "due"}, "users/renewed": {"at": 5}}
        await db.commit(then := then | {"users/young": {"at": later}, "users/lingering": {"at": 5}})
        changes = {"users/renewed": {"at": later}, "users/lingering": {"at": 5, "n": 1}}
        bad = await db.commit(changes | {"users/due": None, "users/young": None})
        index = IndexRecord(0, "by_at", "ttl", ("at",), True, 0)
        await indexes.create(db.node.catalog, await db.collection("users"), index, lambda _: NO_EXTRAS)
        conflicts = await stopped(db, await db.undo_of(bad, in_batches=in_batches))
        assert {key: kind for key, (kind, _) in conflicts.items()} == {
            "due": "expired",
            "renewed": "expired",
            "o": "parent",
        }
        assert "`themis-admin index drop app users by_at`" in conflicts["due"][1]
        await db.undo(bad, skips_conflicts=True, in_batches=in_batches)
        assert await db.rows("users") == {"renewed": {"at": later}, "young": {"at": later}, "lingering": {"at": 5}}
        await indexes.drop(db.node.catalog, await db.collection("users"), "by_at", NO_EXTRAS)
        await db.undo(bad, in_batches=in_batches)
        assert await db.state() == then


async def test_writes_are_undone_and_redone_like_a_stack():
    async with undoing() as db:
        first, second, third = [await db.commit({"teams/a": {"n": n}}) for n in (1, 2, 3)]
        await db.undo(third)
        undo_id, _ = await db.undo(second)
        assert await db.state() == {"teams/a": {"n": 1}}
        await db.undo(undo_id)
        assert await db.state() == {"teams/a": {"n": 2}}
        await db.undo(second)
        await db.undo(first)
        assert await db.state() == {}


async def test_later_edits_that_end_on_the_bad_value_are_a_conflict_until_they_are_undone():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/a": {"p": 10, "q": 10}, "teams/b": {"p": 10}})
        bad = await db.commit({"teams/a": {"p": 0, "q": 0}, "teams/b": {"p": 0}})
        five, zero = [await db.commit({"teams/a": {"p": p, "q": 0}}) for p in (5, 0)]
        conflict = {"a": ("changed", "a later write has changed p")}
        assert await stopped(db, await db.undo_of(bad)) == conflict
        await db.undo((await db.undo(zero))[0])
        assert await stopped(db, await db.undo_of(bad)) == conflict
        await db.undo(zero)
        await db.undo(five)
        await db.undo(bad)
        assert await db.state() == {"teams/a": {"p": 10, "q": 10}, "teams/b": {"p": 10}}


@pytest.mark.parametrize(
    ("before", "after", "between", "kind"),
    [
        ({"p": 1}, {"p": 0}, {"p": 5}, "changed"),
        ({"p": 1}, {}, None, "changed"),
        ({"p": 1}, None, {"p": 5}, "deleted"),
        (None, {"p": 0}, {"p": 0, "q": 1}, "changed"),
        (None, {}, None, "recreated"),
    ],
)
async def test_later_writes_that_cancel_out_are_kept_unless_they_are_reverted(before, after, between, kind):
    async with undoing(is_related=False) as db:
        await db.commit({"teams/a": before, "teams/b": {}})
        bad, target = await db.commit({"teams/a": after}), await db.mark()
        await db.commit({"teams/a": between})
        await db.run(await db.revert_to(target))
        assert conflicts_in(await db.preview(await db.undo_of(bad))) == []
        for document in (between, after):
            await db.commit({"teams/a": document})
        _, report = await db.undo(bad, skips_conflicts=True)
        assert (conflicts_in(report), (await db.state()).get("teams/a")) == ([("a", kind)], after)


@pytest.mark.parametrize("in_batches", [False, True])
@pytest.mark.parametrize(("where", "unmatched"), [("doc.tennant == 1", 2), ("doc.tenant == 1", 0)])
async def test_a_filter_that_matches_nothing_counts_the_changed_documents(where, unmatched, in_batches):
    async with undoing(is_related=False) as db:
        await db.commit({"teams/same": {}})
        target = await db.mark()
        await db.commit({"teams/a": {"tenant": 1}, "teams/b": {"tenant": 2}})
        draft = await db.revert_to(target, where=where, in_batches=in_batches)
        assert [(await db.preview(draft)).unmatched, (await db.run(draft))[1].unmatched] == [unmatched] * 2


@pytest.mark.parametrize("is_new", [False, True])
async def test_a_refusal_names_the_collection_that_is_gone(is_new):
    async with undoing(is_related=False) as db:
        await db.commit({"users/u": {}} if is_new else {"teams/t": {}, "users/u": {}})
        await db.mark()
        draft = await db.undo_of(write_id := await db.commit({"teams/t": {"n": 1}, "users/u": None}))
        if is_new:
            await db.mark()
        await db.node.changes.drop_collection("app", "teams", NO_EXTRAS)
        error, (job, _) = await refused(db.undo_of(write_id), ErrorCode.HISTORY_UNAVAILABLE), await db.run(draft)
        assert all(text.startswith("the collection teams has been dropped") for text in (error.detail, job.error))


async def test_a_write_that_changes_a_document_twice_is_undone_around_an_edit_between():
    async with undoing() as db:
        await db.commit({"teams/a": {"x": 0, "y": 0, "z": 0}, "teams/b": {"x": 0}})
        write_id = await db.commit({"teams/a": {"x": 1, "y": 0, "z": 0}, "teams/b": None})
        await db.commit({"teams/a": {"x": 1, "y": 1, "z": 0}})
        await db.commit({"teams/a": {"x": 2, "y": 1, "z": 1}, "teams/b": {"x": 1}}, write_id)
        await db.commit({"teams/b": None}, write_id)
        await db.undo(write_id)
        assert await db.state() == {"teams/a": {"x": 0, "y": 1, "z": 0}, "teams/b": {"x": 0}}


@pytest.mark.parametrize("in_batches", [False, True])
@pytest.mark.parametrize("is_revert", [False, True])
async def test_a_write_between_the_read_and_the_commit_is_kept(monkeypatch, is_revert, in_batches):
    async with undoing() as db:
        await db.commit({"teams/a": {"n": 1}})
        target, write_id = await db.mark(), await db.commit({"teams/a": {"n": 2}})
        draft = await (db.revert_to(target, in_batches=in_batches) if is_revert else db.undo_of(write_id))
        after_first(monkeypatch, Planner, "steps", lambda: db.commit({"teams/a": {"n": 2, "late": 1}, "teams/b": {}}))
        job, _ = await db.run(draft)
        assert (job.state, await db.state()) == ("done", {"teams/a": {"n": 1, "late": 1}, "teams/b": {}})


@pytest.mark.parametrize("in_batches", [False, True])
async def test_a_child_that_arrives_after_the_review_survives(monkeypatch, in_batches):
    async with undoing() as db:
        inserted = await db.commit({"users/u": {}, "users/w": {}, "teams/t": {}})
        await db.commit({"orders/early": {"user": "w"}})
        after_first(monkeypatch, Review, "run", lambda: db.commit({"orders/late": {"user": "u"}}))
        _, report = await db.undo(inserted, skips_conflicts=True, in_batches=in_batches)
        assert conflicts_in(report) == [("u", "child"), ("w", "child")]
        assert (await db.state()).keys() == {"users/u", "users/w", "orders/early", "orders/late"}


async def test_counters_that_are_raised_throughout_lose_nothing():
    async def count(key):
        while execution.job.is_active:
            await db.patch(key, hits=hits[key] + 1)
            hits[key] += 1

    async with undoing() as db:
        hits = dict.fromkeys([f"teams/t{n}" for n in range(4)], 0)
        await db.commit({key: {"price": 5, "hits": 0} for key in hits})
        execution = await db.start(await db.undo_of(await db.commit({key: {"price": 0, "hits": 0} for key in hits})))
        await asyncio.wait_for(asyncio.gather(*map(count, hits)), 60)
        assert (execution.job.state, report_of(execution.job).documents) == ("done", 4)
        assert await db.state() == {key: {"price": 5, "hits": count} for key, count in hits.items()}


async def test_a_filter_covers_the_rows_that_have_entered_or_left_it():
    async with undoing() as db:
        then = {"teams/stays": {"t": "a"}, "teams/leaves": {"t": "a"}, "teams/enters": {"t": "b"}}
        await db.commit(then | {"teams/visits": {"t": "b"}})
        target = await db.mark()
        await db.commit({"teams/visits": {"t": "a"}})
        others = {"teams/visits": {"t": "b", "n": 1}, "teams/other": {"t": "b"}}
        await db.commit({"teams/stays": None, "teams/leaves": {"t": "b"}, "teams/enters": {"t": "a"}} | others)
        await db.commit({"teams/new": {"t": "a"}})
        await db.run(await db.revert_to(target, where='doc.t == "a"'))
        assert await db.state() == then | others


@pytest.mark.parametrize(
    ("where", "problem"),
    [
        ("tenant == 1", "column 1: a filter knows only doc; write doc.tenant"),
        ("doc.a ==", "is not an AQL expression"),
        ("doc._id == 'a'", "cannot use _id"),
        ("true", "it is constant"),
        ("doc.a == @a", "bind parameter"),
        ("doc.a < RAND()", "RAND"),
        ("doc.a REMOVE doc IN teams", "doc.a REMOVE"),
    ],
)
async def test_an_invalid_filter_is_refused(where, problem):
    async with undoing(is_related=False) as db:
        error = await refused(db.revert_to(Target(time_ms=0), where=where), ErrorCode.INVALID_BODY)
        assert problem in error.detail


async def test_more_than_a_transaction_holds_needs_batches(monkeypatch):
    async with undoing() as db:
        write_id = await db.commit({f"teams/t{n}": {} for n in range(9)})
        for module in (large, attempt, resumer):
            monkeypatch.setattr(module, "LARGE_WRITES_MAX", 4)
        monkeypatch.setattr(steps, "_FIRST_PAGE_DOCUMENTS", 3)
        monkeypatch.setattr(steps, "PAGE_DOCUMENTS", 3)
        error = await refused(db.preview(await db.undo_of(write_id)), ErrorCode.TRANSACTION_TOO_LARGE)
        job, _ = await db.run(await db.undo_of(write_id))
        assert (job.state, job.error, len(await db.state())) == ("failed", error.detail, 9)
        assert "--in-batches" in job.error
        await db.undo(write_id, in_batches=True)
        assert await db.state() == {}


async def test_what_the_history_cannot_reach_is_refused_with_the_backup():
    async def name_backup(_):
        return "restore the backup B"

    async with undoing(is_related=False) as db:
        db.node.gateway.restore_points.name_backup = name_backup
        write_id = await db.commit({"teams/t": {}, "users/u": {}})
        draft = await db.undo_of(write_id)
        await db.node.catalog.ensure(prefix(namespace="b"), 5)
        errors = [
            await refused(db.undo_of(bytes(8)), ErrorCode.HISTORY_UNAVAILABLE),
            await refused(db.undos.undo(SYSTEM, "b", write_id), ErrorCode.HISTORY_UNAVAILABLE),
        ]
        await db.node.changes.drop_collection("app", "teams", NO_EXTRAS)
        errors.append(await refused(db.undo_of(write_id), ErrorCode.HISTORY_UNAVAILABLE))
        job, _ = await db.run(draft)
        assert [text.count("the backup B") for text in (job.error, *[one.detail for one in errors])] == [1] * 4
        assert (job.state, await db.rows("users")) == ("failed", {"u": {}})


async def test_a_drop_during_the_job_is_refused_with_the_backup(monkeypatch):
    async with undoing(is_related=False) as db:
        draft = await db.undo_of(await db.commit({"teams/t": {}, "users/u": {}}))
        after_first(monkeypatch, Planner, "steps", lambda: db.node.changes.drop_collection("app", "teams", NO_EXTRAS))
        job, _ = await db.run(draft)
        assert (job.state, "backup" in job.error, await db.rows("users")) == ("failed", True, {"u": {}}), job.error


@pytest.mark.parametrize("others", [0, 1500])
async def test_an_undo_reads_only_the_documents_and_records_of_its_write(monkeypatch, others):
    async def read_many(self, places, *arguments, **options):
        counts["documents"] += sum(map(len, places.values())) // 20
        return await read_documents(self, places, *arguments, **options)

    async def ask(self, query):
        results = await read_records(self, query)
        counts["records"] += sum(len(result.records) for _, result in results.values())
        return results

    counts, read_documents, read_records = {"documents": 0, "records": 0}, Shards.read_many, HistoryReader._ask
    async with undoing(is_related=False) as db:
        await db.commit({f"teams/t{n}": {"n": 0} for n in range(100 + others)})
        write_id = await db.commit({f"teams/t{n}": {"n": 1} for n in range(100)})
        await db.commit({f"teams/t{n}": {"n": 1, "late": 1} for n in range(94, 100 + others)})
        monkeypatch.setattr(Shards, "read_many", read_many)
        monkeypatch.setattr(HistoryReader, "_ask", ask)
        await db.undo(write_id)
        assert counts == {"documents": 100, "records": 100 + 6}


async def test_a_job_whose_record_cannot_be_stored_is_refused_and_never_runs(monkeypatch):
    async def full(*_):
        raise ThemisServerError(ErrorCode.DISK_FULL, "the disk is full")

    async with undoing(is_related=False) as db:
        draft = await db.undo_of(await db.commit({"teams/t": {}}))
        with monkeypatch.context() as patched:
            patched.setattr(JobTable, "swap", full)
            await refused(db.undos.start(SYSTEM, draft, "once", b""), ErrorCode.DISK_FULL)
        assert db.node.gateway.jobs.all_cached() == []
        assert await db.undos.started("app", "once", b"") is None
