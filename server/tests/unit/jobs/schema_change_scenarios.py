"""Schema changes of `app/users` and `app/teams`, and what must hold when they are done or given up."""

from server.tests.unit.gateway.references import foreign_key
from server.tests.unit.gateway.transactions import test_unique
from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.scenarios import USERS, Scenario
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, NamespaceOptions, Uniqueness
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.ddl import indexes
from themis_server.schema_changes.records import ChangeRecords
from themis_server.schema_changes.request import Request, WantedCollection
from themis_server.schema_changes.resumer import SchemaChangeResumer
from themis_server.schema_changes.steps import ChangeSteps

TEAMS = {str(n): {} for n in range(len(USERS) + 2)}


def index(name, *fields, unique=False, **more):
    uniqueness = Uniqueness.RELEASING if unique else None
    return IndexRecord(0, name, "persistent", fields, True, 5, uniqueness=uniqueness, **more)


def wanted(name, *declared, **more):
    return WantedCollection(name, model="document", indexes={one.name: one for one in declared}, **more)


async def _no_search_indexes(*_):
    return {}


class SchemaChanging(Scenario):
    """A world with schema changes, none of which has begun."""

    kind, after_rename = "schema_change", ErrorCode.SCHEMA_CHANGE_CONFLICT

    def wire(self, world):
        self.records = ChangeRecords(world.gateway, world.clock, NamespaceOptions())
        steps = ChangeSteps(world.gateway, world.changes, self.records, _no_search_indexes, world.clock)
        world.jobs.register(SchemaChangeResumer(world.catalog, steps, self.records))
        return []

    def change(self, world):
        """Return the latest change."""
        return max(world.catalog.schema_changes.records.in_namespace("app").values(), key=lambda one: one.revision)

    async def start(self, *collections, **more):
        await self.records.start("app", Request(collections, **more), lambda _: NO_EXTRAS)

    async def load(self, world, rows, *collections):
        """Begin a change, write its documents by collection, and end its loading."""
        await self.start(*collections)
        for one in self.change(world).record.collections:
            assert not await world.db.batch({f"{one.staging_name}/{key}": row for key, row in rows[one.name].items()})
        await self.records.end_loading(self.change(world), Request(collections), lambda _: NO_EXTRAS)


class Redefinition(SchemaChanging):
    """`users` gets a schema, a foreign key and other indexes, `notes` is created, and `legacy` dropped."""

    schema = SchemaRecord(
        {"required": ["v"]}, checks={"small": "NEW.v < 100"}, foreign_keys=(foreign_key("v", "teams"),)
    )
    is_valid = True

    async def begin(self, world):
        await self.prepare(world)
        declared = index("u", "v", unique=True, stored=("w",)), index("w", "w", unique=True, is_global=True)
        users = wanted("users", *declared, schema=self.schema)
        await self.start(users, wanted("notes"), WantedCollection("legacy", is_dropped=True))

    async def prepare(self, world):
        await super().begin(world)
        assert not await world.db.batch({"legacy/a": {}} | {f"teams/{key}": {} for key in TEAMS})
        await test_unique.unique(world, "v", sparse=True)

    async def check(self, world, *, is_done):
        await self.check_definitions(world, is_published=is_done and self.is_valid)
        await super().check(world, is_done=is_done)

    async def check_definitions(self, world, *, is_published):
        assert not world.catalog.schema_changes.active
        assert world.catalog.collections["app"].keys() == {"users", "teams", "notes" if is_published else "legacy"}
        users = await world.db.collection("users")
        found = [(one.name, one.stored, one.is_built) for one in indexes.record_of(world.catalog, users.id).indexes]
        new = [("u", ("w",), True), ("w", (), True), ("v", (), True)]
        assert (found, users.schema is not None) == (new if is_published else [("u", (), True)], is_published)
        assert await world.scanner.index_progress(world.handle(users)) == {one.number: 1 for one in users.indexes}
        await refused(world.db.put("users/twin", v=3), ErrorCode.UNIQUE_VIOLATION)
        if is_published:
            await refused(world.db.put("users/empty"), ErrorCode.SCHEMA_VIOLATION)
            await refused(world.db.delete("teams/3"), ErrorCode.FOREIGN_KEY_VIOLATION)
            status = await world.gateway.schemas.status(users)
            assert (status.is_checked, status.has_parents, status.violations) == (True, True, 0)
        else:
            assert await world.db.rows("legacy") == {"a": {}}
            await world.db.put("users/free", v=1000)
            await world.db.delete("users/free")


class ViolatedRedefinition(Redefinition):
    outcome, is_valid = "failed", False
    schema = SchemaRecord({}, checks={"small": "NEW.v < 15"})


class Replacement(SchemaChanging):
    """`users` and the `teams` that they refer to are replaced by loaded collections."""

    @staticmethod
    def rows(age):
        return {"teams": {age: {}}, "users": {f"{age}{n}": {"v": n, "team": age} for n in range(8)}}

    async def begin(self, world):
        for name, rows in self.rows("old").items():
            assert not await world.db.batch({f"{name}/{key}": row for key, row in rows.items()})
        await world.db.define("users", key := foreign_key("team", "teams"))
        flags = {"is_loaded": True, "may_replace": True}
        users = wanted("users", index("u", "v", unique=True), schema=SchemaRecord({}, foreign_keys=(key,)), **flags)
        await self.load(world, self.rows("new"), users, wanted("teams", **flags))

    async def check(self, world, *, is_done):
        age = "new" if is_done else "old"
        assert {name: await world.db.rows(name) for name in list(world.catalog.collections["app"])} == self.rows(age)
        await refused(world.db.delete(f"teams/{age}"), ErrorCode.FOREIGN_KEY_VIOLATION)
        if is_done:
            await refused(world.db.put("users/twin", v=3), ErrorCode.UNIQUE_VIOLATION)
        self.check_storage(world)


SCHEMA_CHANGE_SCENARIOS = [Redefinition, ViolatedRedefinition, Replacement]
