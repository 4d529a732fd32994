"""Unique indexes and foreign keys with expressions and predicates, on a node with real shards."""

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.gateway.references import CASCADE, foreign_key
from server.tests.unit.gateway.transactions.test_global_indexes import build
from server.tests.unit.inprocess import InProcess
from server.tests.unit.query.indexing.test_expressions import defined
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes


async def create(db, field, where, **options):
    found = defined(field, where=where)
    record = IndexRecord(
        0, "i", "persistent", found.fields, False, 0, where=found.where, inputs=found.inputs, **options
    )
    await indexes.create(db.node.catalog, await db.collection("users"), record, lambda _: NO_EXTRAS)
    await build(db.node)


@pytest.mark.parametrize("writes_max", [100, 2])
async def test_a_query_skips_exactly_the_rows_that_enter_a_unique_index_with_a_taken_value(writes_max):
    async with InProcess() as node:
        db = Database(node)
        await create(db, "LOWER(mail)", "!gone", uniqueness=Uniqueness.RELEASING)
        await db.put("users/a", mail="x")
        for key in "bcd":
            await db.put(f"users/{key}", mail="X", gone=1)
        changes = [
            ("b", {"gone": 2}),
            ("b", {"gone": 0}),
            ("c", {"gone": 0, "mail": "Y"}),
            ("d", {"gone": 0, "mail": "y"}),
        ]

        text = "FOR r IN @rows UPDATE r[0] WITH r[1] IN users OPTIONS {ignoreErrors: true}"
        await db.query(text, {"rows": list(map(list, changes))}, writes_max=writes_max)

        assert (await db.query("FOR u IN users SORT u._key RETURN u.gone")).rows == [None, 2, 0, 1]


@pytest.mark.medium
async def test_a_query_in_parts_releases_a_value_before_it_is_taken():
    async with InProcess() as node:
        db = Database(node)
        await create(db, "ABS(n)", "!gone", uniqueness=Uniqueness.RELEASING)
        await db.query("FOR n IN -5..5 INSERT {n, gone: n <= 0} INTO users")

        await db.query("FOR u IN users SORT u.n UPDATE u WITH {gone: !u.gone} IN users", writes_max=2)

        assert (await db.query("FOR u IN users FILTER !u.gone SORT u.n RETURN u.n")).rows == list(range(-5, 1))


async def test_a_foreign_key_does_not_rely_on_a_partial_index():
    async with InProcess() as node:
        db = Database(node)
        await db.put("teams/t")
        await create(db, "team", "!gone")
        await db.define("users", foreign_key("team", "teams", CASCADE))
        await db.put("users/a", team="t", gone=True)

        await db.delete("teams/t")

        assert await db.rows("users") == {}
