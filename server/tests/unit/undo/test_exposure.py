"""An undo shows a role nothing that it could not read when the document was replaced."""

import pytest

from server.tests.unit.undo.dropping import dropping
from server.tests.unit.undo.undoing import conflicts_in, undoing
from themis_server.admin.roles import Roles
from themis_server.admin.users import Users
from themis_server.security.restrictions import Policy
from themis_server.security.rights import SYSTEM
from themis_server.security.role_history import FormerPolicies
from themis_server.security.roles import CustomRole

pytestmark = pytest.mark.medium

OWN, OWN_OR_OPEN = "doc.team == @auth.team", "doc.team == @auth.team || doc.open"


def reads(where="", hide=""):
    return Policy(("read",), where, hide=tuple(hide.split()))


def role_with(policy):
    return CustomRole("1", (), {} if policy is None else {"users": policy})


async def set_role(db, policy):
    db.node.clock.advance(1)
    users = Users(db.node.gateway, None, db.node.clock, has_certificates=False)
    await Roles(db.node.gateway, users, db.node.clock).set(SYSTEM, "app", "staff", role_with(policy))
    db.node.clock.advance(1)


@pytest.mark.parametrize(
    ("then", "now", "before", "after", "remedy"),
    [
        (reads(hide="pay wage"), reads(hide="pay"), {"wage": 1}, {"pay": 1}, "hide wage"),
        (reads(hide="mail"), reads(), {"mail": {"home": "a"}}, {"mail": {"home": "masked"}}, "hide mail"),
        (reads(hide="mail"), reads(), {"mail": "a"}, None, "hide mail"),
        (None, reads(hide="pay"), {"wage": 1}, {"pay": 100}, "hide wage"),
        (reads("!doc.secret"), reads("!doc.private"), {"secret": True}, {"private": True}, "!doc.secret"),
        (reads("!doc.draft"), reads(), {"draft": True}, None, "!doc.draft"),
        (reads(OWN), reads(), {"team": 1, "note": "a"}, {"team": 1}, OWN),
        (reads(OWN), reads(OWN_OR_OPEN), {"team": 1, "open": True}, {"team": 1}, OWN),
        # It could read these then, or cannot now.
        (reads(hide="mail"), reads(), {"mail": "a", "n": 1}, {"mail": "a", "n": 2}, None),
        (reads(hide="pay"), reads(hide="mail pay"), {"wage": 1}, {"pay": 1}, None),
        (reads(hide="mail"), reads("doc.open"), {"mail": "a"}, None, None),
        (None, reads(hide="pay"), {"pay": 1, "n": 1}, {"pay": 2}, None),
        (reads("!doc.draft"), reads(), {"draft": False}, None, None),
        (reads(OWN), reads(OWN_OR_OPEN), {"team": 1, "n": 1}, {"team": 1, "n": 2}, None),
        (reads(hide="mail"), None, {"mail": "a"}, None, None),
    ],
)
async def test_what_a_role_would_get_to_see_is_a_conflict_with_a_remedy(then, now, before, after, remedy):
    async with undoing(is_related=False) as db:
        await db.commit({"users/a": before})
        await set_role(db, then)
        write_id = await db.commit({"users/a": after})
        await set_role(db, now)
        preview = await db.preview(await db.undo_of(write_id))
        assert conflicts_in(preview) == ([("a", "exposed")] if remedy else [])
        if remedy:
            assert preview.conflicts[0].detail.endswith(remedy)
            assert (await db.run(await db.undo_of(write_id)))[0].state == "failed"
            await db.undo(write_id, skips_conflicts=True)
            assert (await db.rows("users")).get("a") == after
            await set_role(db, then or reads(hide="pay wage"))
        await db.undo(write_id)
        assert await db.rows("users") == {"a": before}


async def test_only_the_policy_of_the_time_of_the_write_counts():
    async with undoing(is_related=False) as db:
        await db.commit({"users/early": {"mail": "a"}, "users/late": {"mail": "a"}})
        await set_role(db, reads(hide="mail"))
        target = await db.mark()
        await db.commit({"users/early": {}})
        await set_role(db, reads())
        await db.commit({"users/late": {}})
        await set_role(db, reads(hide="mail"))
        await set_role(db, reads())
        assert conflicts_in(await db.preview(await db.revert_to(target))) == [("early", "exposed")]


@pytest.mark.parametrize("then", [reads(hide="v"), reads(OWN)])
async def test_a_collection_does_not_come_back_under_a_wider_role(then):
    async with dropping() as db:
        await db.drop("orders")
        await set_role(db, then)
        write_id = await db.truncate("users")
        await set_role(db, reads(hide="w"))
        assert list(await db.stopped(write_id=write_id)) == [("users", "", "exposed")]
        await set_role(db, then)
        await db.undrop(write_id)
        assert list(await db.rows("users")) == ["u"]


def test_a_role_forgets_its_oldest_changes():
    history, policies = FormerPolicies(1), [reads(hide=f"{number:0>1000}") for number in range(100)]
    for number in range(1, 100):
        history = history.after_change(role_with(policies[number - 1]), role_with(policies[number]), 10 * number)
    found = [history.policies("users", time_ms, time_ms) for time_ms in (5, 985, 995)]
    assert found == [[None], [policies[98]], []]
