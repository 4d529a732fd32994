"""An undo, a revert and a copy miss only those erased revisions that they need."""

import pytest

from server.tests.unit.undo.test_copies import copies_of, documents_in, finished
from server.tests.unit.undo.undoing import conflicts_in, undoing
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.security.rights import SYSTEM
from themis_server.statemachine.history import erasure
from themis_server.undo.copies import CopyRequest

pytestmark = pytest.mark.medium


async def erase(db, *keys):
    for key in keys:
        assert await db.node.gateway.erase_history((await db.collection("users")).id, uuid_to_bytes(key_of(key).uuid))


async def test_a_revert_and_a_copy_report_only_the_document_whose_state_is_lost():
    async with undoing(is_related=False) as db:
        for n in range(2):
            await db.commit({"users/same": {"n": n}, "users/lost": {"n": n}, "users/later": {"n": n}})
        target = await db.mark()
        await db.commit({"users/lost": {"n": 2}, "users/new": {}, "users/passing": {}})
        await db.commit({"users/new": {"n": 1}, "users/passing": None})
        await erase(db, "same", "lost", "later", "new", "passing")
        await db.commit({"users/later": {"n": 2}, "users/new": {"n": 2}})
        earlier = {"users/same": {"n": 1}, "users/later": {"n": 1}}

        copy = await finished(db.node, copies_of(db.node).start(SYSTEM, CopyRequest("app", target, "past")))
        assert await documents_in(db.node, "past") == earlier
        assert "users lacks 1 document " in copy.notes
        _, report = await db.run(await db.revert_to(target, skips_conflicts=True))
        assert conflicts_in(report) == [("lost", "erased")]
        assert await db.state() == earlier | {"users/lost": {"n": 2}}


async def test_an_insert_can_be_undone_unless_an_erased_edit_has_followed():
    async with undoing(is_related=False) as db:
        inserted = await db.commit({"users/same": {}, "users/gone": {}, "users/edited": {}})
        await db.commit({"users/gone": None, "users/edited": {"n": 1}})
        await erase(db, "same", "gone", "edited")
        _, report = await db.undo(inserted, skips_conflicts=True)
        assert conflicts_in(report) == [("edited", "erased")]
        assert await db.state() == {"users/edited": {"n": 1}}


async def test_many_revisions_are_erased_in_steps(monkeypatch):
    monkeypatch.setattr(erasure, "_STEP_ROWS", 3)
    async with undoing(is_related=False) as db:
        for n in range(10):
            await db.commit({"users/a": {"secret": n}})
        await db.commit({"users/a": None})
        await erase(db, "a")
        assert not [row for _, row in db.node.state.scan(b"", b"\xff") if b"secret" in row]
