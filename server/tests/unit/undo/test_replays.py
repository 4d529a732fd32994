"""Which documents of a replayed write count as taken back, with the history and after it."""

import pytest

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.gateway.history.test_history_reader import close, maintain
from server.tests.unit.gateway.references import address
from server.tests.unit.undo.dropping import dropping
from server.tests.unit.undo.undoing import undoing
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.statemachine.commands.history import TrimHistory
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.storage import values
from themis_server.undo.replays import Replay, undone_documents
from themis_server.undo.report import task_of

pytestmark = pytest.mark.medium

KEY = IdempotencyKey("message-1", KeyOrigin.CALLER)


def urn_of(entity):
    return "".join(address(entity)[:2])


async def keyed(db, documents):
    """Put documents of one collection, and return the replay of that write."""
    write_id, name = await db.commit(documents), next(iter(documents)).partition("/")[0]
    page = await db.node.scanner.page(db.node.handle(await db.collection(name)), None, 100)
    stored = {f"{name}/{values.name_of(one)}": values.version_of(one) for _, one in page.entities}
    return Replay(KEY, write_id, ("app",), {urn_of(entity): stored[entity] for entity in documents})


async def undone(db, replay):
    return {urn async for urn, _ in undone_documents(db.node.gateway, replay)}


async def trim(db):
    await close(db.node)
    await maintain(db.node, TrimHistory)


async def test_only_the_documents_that_were_set_back_count():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/other": {}})
        target = await db.mark()
        replay = await keyed(db, {"teams/a": {"tenant": 1}, "teams/b": {"tenant": 2}})
        await db.undo(await db.commit({"teams/b": {"tenant": 3}}))
        await db.run(await db.revert_to(target, where="doc.tenant == 1"))
        assert await undone(db, replay) == {urn_of("teams/a")}
        assert await undone(db, replay._replace(key=IdempotencyKey("made", KeyOrigin.GENERATED))) == set()


async def test_undos_and_reverts_take_each_other_back():
    async with undoing(is_related=False) as db:
        replay = await keyed(db, {"teams/a": {}})
        written = await db.mark()
        await db.undo(replay.write_id)
        assert await undone(db, replay)
        job, _ = await db.run(await db.revert_to(written))
        assert not await undone(db, replay)
        await db.undo(task_of(job).write_id)
        assert await undone(db, replay)


async def test_the_jobs_decide_once_the_history_is_gone():
    async with undoing(is_related=False) as db:
        earlier, gone, back = [await keyed(db, {f"teams/{key}": {}}) for key in ("earlier", "gone", "back")]
        await db.undo(gone.write_id)
        await db.undo((await db.undo(back.write_id))[0])
        target = await db.mark()
        reverted, elsewhere = await keyed(db, {"teams/reverted": {}}), await keyed(db, {"users/u": {}})
        await db.run(await db.revert_to(target, ["teams"]))
        db.node.clock.advance(1)
        later = await keyed(db, {"teams/later": {}})
        await trim(db)
        found = [await undone(db, one) for one in (earlier, gone, back, reverted, elsewhere, later)]
        assert found == [set(), {urn_of("teams/gone")}, set(), {urn_of("teams/reverted")}, set(), set()]
        assert await undone(db, reverted._replace(versions={})) == {""}


async def test_a_statement_that_began_after_a_revert_stays_in_force_without_the_history():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/first": {}})
        target = await db.mark()
        statement = (await keyed(db, {"teams/a": {}}))._replace(versions={})
        job, _ = await db.run(await db.revert_to(target))
        await trim(db)
        assert await undone(db, statement._replace(began_ms=job.ended_ms)) == {""}
        assert not await undone(db, statement._replace(began_ms=job.ended_ms + 1))


async def test_a_statement_is_not_acknowledged_once_its_dropped_collection_is_restored(tmp_path):
    async with dropping() as db:
        saved = (await keyed(db, {"notes/saved": {}}))._replace(versions={})
        db.node.clock.advance(60)
        manifest = await back_up(db.node, repository := open_repository(str(tmp_path)))
        lost, emptied = [(await keyed(db, {one: {}}))._replace(versions={}) for one in ("notes/lost", "others/a")]
        await db.drop("notes")
        await db.truncate("others")
        assert not await undone(db, lost)
        await restore(db.node, repository, manifest, Selection("app/notes"))
        assert [await undone(db, one) for one in (saved, lost, emptied)] == [set(), {""}, set()]


async def test_without_the_history_a_statement_between_a_backup_and_its_restore_is_not_acknowledged(tmp_path):
    async def statement(key):
        db.node.clock.advance(60)
        replay = (await keyed(db, {f"notes/{key}": {}}))._replace(versions={}, began_ms=db.node.clock.unix_ms())
        db.node.clock.advance(60)
        return replay

    async with dropping() as db:
        saved = await statement("saved")
        manifest = await back_up(db.node, repository := open_repository(str(tmp_path)))
        lost = await statement("lost")
        await restore(db.node, repository, manifest, Selection("app/notes"), overwrite=True)
        await db.node.changes.finish_drops()
        later = await statement("later")
        await trim(db)
        assert await db.node.gateway.history.summary(lost.write_id) is None
        assert [await undone(db, one) for one in (saved, lost, later)] == [set(), {""}, set()]


async def test_a_statement_is_not_acknowledged_while_a_restore_has_replaced_its_collection(tmp_path):
    async with dropping() as db:
        await db.put("notes/a")
        manifest = await back_up(db.node, repository := open_repository(str(tmp_path)))
        lost, elsewhere = await keyed(db, {"notes/lost": {}}), await keyed(db, {"others/kept": {}})
        await restore(db.node, repository, manifest, Selection("app/notes"), overwrite=True)
        await db.node.changes.finish_drops()
        assert [await undone(db, one._replace(versions={})) for one in (lost, elsewhere)] == [{""}, set()]
        await db.undrop((await db.listed())[0]["write_id"])
        assert not await undone(db, lost._replace(versions={}))


async def test_a_statement_that_is_older_than_the_history_is_older_than_a_revert_within_it():
    async with undoing(is_related=False) as db:
        statement = (await keyed(db, {"teams/a": {}}))._replace(versions={})
        await trim(db)
        target = await db.mark()
        await db.commit({"teams/b": {}})
        assert (await db.run(await db.revert_to(target)))[1].documents == 1
        assert not await undone(db, statement)
