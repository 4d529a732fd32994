"""Scenarios for the contract of jobs: an undo as one transaction, and a revert in batches."""

from typing import ClassVar

from server.tests.unit.gateway.references import foreign_key
from server.tests.unit.jobs.scenarios import Scenario
from server.tests.unit.undo.dropping import Dropping
from server.tests.unit.undo.test_copies import documents_in
from server.tests.unit.undo.undoing import Undoing, conflicts_in
from themis_server.security.rights import SYSTEM
from themis_server.undo.copies import Copies, CopyRequest
from themis_server.undo.report import report_of, task_of

GOOD = {
    "teams/t": {},
    **{f"users/u{n}": {"team": "t", "v": n, "n": 1} for n in range(5)},
    **{f"orders/o{n}": {"user": f"u{n}"} for n in range(2)},
}
BAD = {
    "users/u0": None,
    "users/new": {"v": 0},
    "users/u1": {"team": "t", "v": 2, "n": 1},
    "users/u2": {"team": "t", "v": 1, "n": 1},
    "users/u3": {"team": "t", "v": 7, "n": 0},
    "users/u4": {"team": "t", "v": 4, "n": 0},
}
LATER = {"users/u3": {"team": "t", "v": 7, "n": 9}, "users/u4": {"team": "t", "v": 4, "n": 0, "note": "x"}}
REPAIRED = GOOD | {"users/u3": GOOD["users/u3"] | {"n": 9}, "users/u4": GOOD["users/u4"] | {"note": "x"}}


class Undo(Scenario):
    """It has a cascade, a swap, a value that must be released first, a later edit and a conflict."""

    kind, after_drop, in_batches = "undo", "failed", False
    writes_while_paused = True  # recovery discards the transaction that a kill has left open
    thresholds: ClassVar = {
        "undo.steps._FIRST_PAGE_DOCUMENTS": 2,
        "undo.steps.PAGE_DOCUMENTS": 2,
        "undo.attempt.TOGETHER_MAX": 0,
    }

    def wire(self, world):
        self.db = Dropping(world)
        return []

    async def draft(self):
        await self.db.commit(GOOD)
        write_id = await self.db.commit(BAD)
        await self.db.commit(LATER)
        return await self.db.undo_of(write_id, skips_conflicts=True)

    async def begin(self, world):
        await self.db.relate()
        draft = await self.draft()
        self.damaged = await self.db.state()
        await self.db.start(draft)

    async def check(self, world, *, is_done):
        state, report = await self.db.state(), report_of(world.job)
        changed = [one for one in state | self.damaged if state.get(one) != self.damaged.get(one)]
        assert report.documents == len(changed)
        if is_done:
            assert (state, conflicts_in(report)) == (REPAIRED, [("u3", "changed")])
        else:
            assert all(state.get(one) == REPAIRED.get(one) for one in changed)
            assert "unfinished" in world.job.notes if changed else world.job.notes == "nothing was written"
            assert self.in_batches or not changed


class RevertInBatches(Undo):
    in_batches = True

    async def draft(self):
        await self.db.commit(GOOD)
        target = await self.db.mark()
        await self.db.commit(BAD)
        draft = await self.db.revert_to(target, skips_conflicts=True, in_batches=True)
        await self.db.commit(LATER)
        return draft


class RevertOfATruncate(Undo):
    """The old `orders` comes back in place of the new one, and its documents are then set back."""

    async def begin(self, world):
        await self.db.relate()
        await self.db.commit(GOOD)
        target = await self.db.mark()
        await self.db.commit({"orders/o0": None, "users/new": {}})
        await self.db.truncate("orders")
        await self.db.commit({"orders/later": {"user": "new"}})
        self.damaged = await self.db.state()
        await self.db.start(await self.db.revert_to(target))

    async def check(self, world, *, is_done):
        state, is_back = await self.db.state(), task_of(world.job).outcome.is_committed
        if is_done:
            assert (state, is_back) == (GOOD, True)
        elif is_back:
            assert ("orders/o1" in state, "users/new" in state, "no documents" in world.job.notes) == (True,) * 3
        else:
            assert (state, world.job.notes) == (self.damaged, "nothing was written")


class Copy(Scenario):
    """Of a whole namespace, whose collections are published in several transactions."""

    kind, after_drop = "copy", "failed"
    thresholds: ClassVar = {"undo.copy_job._PAGE_DOCUMENTS": 2, "backup.publication.OPERATIONS_MAX": 3}

    def wire(self, world):
        self.db, self.copies = Undoing(world), Copies(world.gateway, world.changes, world.store, world.clock)
        return []

    async def begin(self, world):
        await self.db.define("users", foreign_key("team", "teams"))
        await self.db.commit(GOOD)
        target = await self.db.mark()
        await self.db.commit({"users/u0": None, "users/new": {}, "users/u1": {}})
        await self.copies.start(SYSTEM, CopyRequest("app", target, "earlier"))

    async def check(self, world, *, is_done):
        assert ("earlier" in world.catalog.namespaces) == is_done
        if is_done:
            found = await documents_in(world, "earlier")
            assert {name.replace("people/", "users/"): one for name, one in found.items()} == GOOD
        self.check_storage(world)


UNDO_SCENARIOS = [Undo, RevertInBatches, RevertOfATruncate, Copy]
