"""A restored document has its old bytes, whatever today's schema would do to a new one."""

import pytest

from server.tests.unit.undo.test_copies import copies_of, finished
from server.tests.unit.undo.undoing import conflicts_in, undoing
from themis_server.security.rights import SYSTEM
from themis_server.storage import values
from themis_server.undo.copies import CopyRequest

pytestmark = pytest.mark.medium

OLD = b'{ "price": 1.50, "dims": {} }'
COMPLETING = {
    "schema": {"properties": {"rate": {"default": 20}, "dims": {"properties": {"unit": {"default": "cm"}}}}},
    "generated": {"at": "now", "token": "uuid", "number": "sequence:numbers"},
}


async def texts_of(db, name):
    page = await db.node.scanner.page(db.node.handle(await db.collection(name)), None, 100)
    return {key: text for _, key, text in values.unpack_all(page.entities)}


@pytest.mark.parametrize("in_batches", [False, True])
@pytest.mark.parametrize("is_revert", [False, True])
async def test_nothing_is_filled_in_and_no_number_is_drawn(is_revert, in_batches):
    async def take_numbers(_namespace, _sequence, count):
        drawn.append(count)
        return 1

    async with undoing(is_related=False) as db:
        drawn, db.node.gateway.writes.commands.take_numbers = [], take_numbers
        await db.commit({"teams/put": OLD, "teams/deleted": OLD})
        target = await db.mark()
        await db.define("teams", **COMPLETING)
        write_id = await db.commit({"teams/put": {}, "teams/deleted": None})
        assert (await db.rows("teams"))["put"].keys() == {"rate", "at", "token", "number"}
        options = {"in_batches": in_batches}
        await db.run(await (db.revert_to(target, **options) if is_revert else db.undo_of(write_id, **options)))
        assert (await texts_of(db, "teams"), drawn) == ({"put": OLD, "deleted": OLD}, [1])


@pytest.mark.parametrize(
    "schema",
    [
        {"required": ["rate"], "properties": {"rate": {"default": 20}}},
        {"properties": {"price": {"x-themis-type": "numeric(5,0)"}}},
    ],
)
async def test_a_document_that_conforms_only_once_it_is_completed_is_a_conflict(schema):
    async with undoing(is_related=False) as db:
        await db.commit({"teams/a": OLD})
        deleted = await db.commit({"teams/a": None})
        await db.define("teams", schema=schema)
        draft = await db.undo_of(deleted)
        preview, (job, report) = await db.preview(draft), await db.run(draft)
        assert conflicts_in(preview) == conflicts_in(report) == [("a", "schema")]
        assert (job.state, await db.rows("teams")) == ("failed", {})


async def test_a_copy_has_the_old_bytes():
    async with undoing(is_related=False) as db:
        await db.commit({"teams/kept": OLD, "teams/deleted": OLD})
        target = await db.mark()
        await db.define("teams", **COMPLETING)
        await db.commit({"teams/deleted": None})
        await finished(db.node, copies_of(db.node).start(SYSTEM, CopyRequest("app", target, "earlier", "teams")))
        assert await texts_of(db, "earlier") == {"kept": OLD, "deleted": OLD}


@pytest.mark.parametrize("in_batches", [False, True])
async def test_a_check_with_old_does_not_hold_up_an_undo(in_batches):
    async with undoing(is_related=False) as db:
        await db.define("teams", schema={}, checks={"grows": "OLD == null || NEW.n > OLD.n"})
        await db.commit({"teams/a": {"n": 1}})
        await db.run(await db.undo_of(await db.commit({"teams/a": {"n": 2}}), in_batches=in_batches))
        assert await db.rows("teams") == {"a": {"n": 1}}
