"""Random histories over related collections, undone and reverted beside a model that shares no code with the job."""

import random
from collections import Counter

import msgspec
import pytest

from server.tests.unit.undo.undoing import COLLECTIONS, N_MAX, undoing
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.undo import attempt, steps
from themis_server.undo.report import task_of
from tools.matrices import seeds

pytestmark = pytest.mark.medium

PARENTS = {"users": ("team", "teams"), "orders": ("user", "users")}
KEYS = {"teams": "ab", "users": "abcde", "orders": "abcdef"}
UNDONE, EDITED = "undone", "edited"


def parent_of(entity, document):
    field, parents = PARENTS.get(entity.partition("/")[0], ("", ""))
    return f"{parents}/{document[field]}" if document and document.get(field) else None


def with_changes(state, changes):
    return {entity: one for entity, one in (state | changes).items() if one is not None}


def values_of(value, path=()):
    """Return the value at each path, with {} for an object. The path () is for the document's existence."""
    if not isinstance(value, dict):
        return {} if value is None else {path: value}
    return {path: {}} | {at: one for name in value for at, one in values_of(value[name], (*path, name)).items()}


def within(flat, path):
    return {at: one for at, one in flat.items() if at[: len(path)] == path}


def nested(flat):
    objects = {at: {} for at, one in flat.items() if one == {}}
    for at in filter(None, sorted(flat)):
        objects[at[:-1]][at[-1]] = objects.get(at, flat[at])
    return objects.get(())


def merge(before, after, current, edited):
    """Return the document without a change, and whether a later edit is in the way."""
    old, new, now = map(values_of, (before, after, current))
    differing = {path for path in old | new if old.get(path) != new.get(path)}
    due = [path for path in differing if not (path and path[:-1] in differing) and edited.get(path) != UNDONE]
    if due and None not in (before, after) and current is None:
        return None, True
    result, has_conflict = dict(now), False
    for path in due:
        if any(at == path[: len(at)] or at[: len(path)] == path for at in edited):
            has_conflict |= within(now, path) != within(old, path)
        else:
            result = {at: one for at, one in result.items() if at not in within(now, path)} | within(old, path)
    return nested(result), has_conflict


def edit_object(chance, value, depth=0):
    """Return an object with one change, at some depth."""
    value, name = dict(value), chance.choice("hw")
    if isinstance(value.get(name), dict) and depth < 2 and chance.random() < 0.75:
        value[name] = edit_object(chance, value[name], depth + 1)
    else:
        value[name] = chance.choice([None, 0, 1, [0], [1], {}, {"h": 0, "w": 0}, {"h": {"w": 1}, "w": 0}])
    return {name: one for name, one in sorted(value.items()) if one is not None}


def offenders(state, wanted, is_limited):
    """Return the changes that violate a constraint, and whether it is a matter of choice which of them do."""
    after, found, is_ambiguous = with_changes(state, wanted), set(), False
    for entity, document in after.items():
        old = state.get(entity) or {}
        if (parent := parent_of(entity, document)) and parent not in after:
            is_new = parent != parent_of(entity, old)
            found.add(entity if is_new else parent)
            is_ambiguous |= is_new and parent in state
        if entity in wanted and is_limited and entity.startswith("orders/") and document.get("n", 0) > N_MAX:
            found.add(entity)
        if entity in wanted and entity.startswith("users/") and document.get("v") not in (None, old.get("v")):
            rivals = [one for one in after if one != entity and after[one].get("v") == document["v"]]
            found |= {entity} if rivals else set()
            is_ambiguous |= any((state.get(one) or {}).get("v") != document["v"] for one in rivals)
    return found, is_ambiguous


class Trial:
    def __init__(self, db, seed):
        self.db, self.chance = db, random.Random(seed)
        self.state, self.is_limited, self.outcomes = {}, False, Counter()
        self.writes, self.undos, self.reverts, self.points = {}, {}, set(), []

    def document(self, entity):
        chance, collection = self.chance, entity.partition("/")[0]
        document = dict(self.state.get(entity, {}))
        for name in chance.sample(["n", "x", "tenant"], chance.choice([1, 1, 2])):
            document[name] = chance.choice("pq") if name == "tenant" else chance.choice([0, 1, N_MAX + 1])
        if chance.random() < 0.5:
            document = edit_object(chance, document)
        if collection == "users" and chance.random() < 0.6:
            document["v"] = chance.randrange(7)
        if collection in PARENTS and chance.random() < (0.3 if entity in self.state else 0.9):
            field, parents = PARENTS[collection]
            document[field] = chance.choice(KEYS[parents])
        return dict(sorted(document.items()))

    async def write(self):
        chance, users = self.chance, [one for one in self.state if "v" in self.state[one]]
        if len(users) > 1 and chance.random() < 0.15:
            ring = chance.sample(users, min(len(users), 3))
            changes = {one: self.state[one] | {"v": self.state[ring[at - 1]]["v"]} for at, one in enumerate(ring)}
        else:
            entities = [f"{name}/{key}" for name in COLLECTIONS for key in KEYS[name]]
            chosen = chance.sample(entities, chance.choice([1, 1, 2, 5]))
            changes = {one: None if chance.random() < 0.2 else self.document(one) for one in chosen}
        try:
            await self.observe(await self.db.commit(changes))
        except ThemisServerError as error:
            if error.code not in (
                ErrorCode.UNIQUE_VIOLATION,
                ErrorCode.FOREIGN_KEY_VIOLATION,
                ErrorCode.SCHEMA_VIOLATION,
            ):
                raise

    async def observe(self, write_id):
        old, self.state = self.state, await self.db.state()
        pairs = {entity: (old.get(entity), self.state.get(entity)) for entity in old | self.state}
        if changed := {entity: pair for entity, pair in pairs.items() if pair[0] != pair[1]}:
            self.writes[write_id] = changed

    def edited(self, target, entity):
        """Return the paths that writes after the target have changed, other than those taken back, and how first."""
        later = list(self.writes)[list(self.writes).index(target) + 1 :] if target else []
        undone = {one: write_id for write_id, undos in self.undos.items() for one in undos}
        edited, earlier = {}, {}
        for write_id in [one for one in later if entity in self.writes[one]]:
            old, new = map(values_of, self.writes[write_id][entity])
            for name in [one for one in old | new if old.get(one) != new.get(one)]:
                states = earlier.setdefault(name, [])
                if write_id in self.reverts:
                    restored = [was for _, value, was in states if value == new.get(name)]
                else:
                    restored = [was for by, _, was in states if by == undone.get(write_id)]
                states.append((write_id, old.get(name), edited.get(name)))
                how = edited.get(name) or (UNDONE if undone.get(write_id) == target else EDITED)
                edited[name] = restored[-1] if restored else how
        return {name: how for name, how in edited.items() if how}

    def options(self):
        return {"skips_conflicts": self.chance.random() < 0.5, "in_batches": self.chance.random() < 0.4}

    async def undo(self):
        target = self.chance.choice(list(self.writes)[-self.chance.choice([2, 8]) :])
        if write_id := await self.check(await self.db.undo_of(target, **self.options()), self.writes[target]):
            self.undos.setdefault(target, []).append(write_id)

    async def revert(self):
        target, then = self.chance.choice(self.points)
        names = self.chance.choice([None, None, self.chance.sample(COLLECTIONS, 2)])
        tenant = self.chance.choice([None, "p"])
        pairs = {entity: (then.get(entity), self.state.get(entity)) for entity in then | self.state}
        changes = {
            entity: pair
            for entity, pair in pairs.items()
            if entity.partition("/")[0] in (names or COLLECTIONS)
            if tenant is None or tenant in [one.get("tenant") for one in pair if one]
        }
        where = f'doc.tenant == "{tenant}"' if tenant else ""
        self.reverts.add(await self.check(await self.db.revert_to(target, names, where, **self.options()), changes))

    async def check(self, draft, changes):
        """Run a job, compare it with its preview and the model, and return its write id if it has written."""
        state = self.state
        merged = {
            entity: merge(*pair, state.get(entity), self.edited(draft.task.target, entity))
            for entity, pair in changes.items()
        }
        wanted = {entity: one for entity, (one, _) in merged.items() if one != state.get(entity)}
        conflicts, possible, is_ambiguous = sum(has for _, has in merged.values()), dict(wanted), False
        while (found := offenders(state, possible, self.is_limited))[0]:
            conflicts, is_ambiguous = conflicts + len(found[0]), is_ambiguous or found[1]
            possible = {entity: one for entity, one in possible.items() if entity not in found[0]}

        preview = await self.db.preview(draft)
        assert await self.db.state() == state
        job, report = await self.db.run(draft)
        await self.observe(write_id := task_of(job).write_id)

        is_stopped = bool(conflicts) and not draft.task.skips_conflicts
        assert job.state == ("failed" if is_stopped else "done"), (job.error, report)
        assert report.conflict_count == preview.conflict_count
        assert report.counts == ({} if is_stopped else preview.counts)
        assert report.documents == len(self.writes.get(write_id, ()))
        if is_stopped or not is_ambiguous:
            assert self.state == (state if is_stopped else with_changes(state, possible))
        assert is_ambiguous or report.conflict_count == conflicts
        assert all(new == wanted[entity] for entity, (_, new) in self.writes.get(write_id, {}).items())
        assert not offenders({}, self.state, is_limited=False)[0]
        self.outcomes.update([job.state, *[one.kind for one in report.conflicts]])
        return write_id if report.documents else None


@pytest.mark.parametrize("is_colocated", [False, True])
@pytest.mark.parametrize("seed", seeds(2))
async def test_undos_and_reverts_agree_with_a_model(seed, is_colocated, monkeypatch):
    monkeypatch.setattr(steps, "_FIRST_PAGE_DOCUMENTS", 1)
    monkeypatch.setattr(steps, "PAGE_DOCUMENTS", 2)
    monkeypatch.setattr(attempt, "TOGETHER_MAX", 0)
    # A revert also restores the order of attributes, which the model cannot see. So there is only one order.
    monkeypatch.setattr("themis_server.undo.merge._encode", msgspec.json.Encoder(order="sorted").encode)
    async with undoing(is_colocated=is_colocated) as db:
        trial = Trial(db, f"{seed} {is_colocated}")
        await trial.observe(await db.commit({f"{name}/{key}": {} for name in COLLECTIONS for key in KEYS[name][:-1]}))
        for step in range(90):
            if step % 15 == 0:
                trial.points.append((await db.mark(), trial.state))
            if step == 60:
                await db.limit_orders()
                trial.is_limited = True
            await trial.chance.choices([trial.write, trial.undo, trial.revert], [7, 2.5, 0.8])[0]()
        assert trial.outcomes["done"]


@pytest.mark.parametrize("seed", seeds(3))
async def test_undos_of_nested_edits_agree_with_a_model(seed, monkeypatch):
    monkeypatch.setattr("themis_server.undo.merge._encode", msgspec.json.Encoder(order="sorted").encode)
    async with undoing(is_related=False) as db:
        trial = Trial(db, seed)

        async def edit():
            document = trial.state.get("teams/a", {"h": {"h": 0, "w": {"h": 0}}, "w": {"h": 0, "w": 0}})
            for _ in range(trial.chance.randint(1, 3)):
                document = edit_object(trial.chance, document)
            await trial.observe(await db.commit({"teams/a": None if trial.chance.random() < 0.05 else document}))

        await trial.observe(await db.commit({f"{name}/other": {} for name in COLLECTIONS}))
        for step in range(120):
            if step % 10 == 0:
                trial.points = [(await db.mark(), trial.state)]
            await trial.chance.choices([edit, trial.undo, trial.revert], [4, 5, 0.5])[0]()
        assert trial.outcomes.keys() >= {"done", "changed"}
