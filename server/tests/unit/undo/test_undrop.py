"""Undos and reverts of drops and truncates: what comes back, what conflicts, and who can reach it."""

import asyncio

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.gateway.ddl.test_collection_changes import rename
from server.tests.unit.gateway.feed.test_change_images import set_images
from server.tests.unit.gateway.references import CASCADE, foreign_key
from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.undo.dropping import FAMILY, dropping
from themis_server.errors import ErrorCode
from themis_server.gateway.ddl import collection_changes
from themis_server.metadata.catalog import access
from themis_server.metadata.catalog.catalog import NO_EXTRAS, stored_ids
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.records import CollectionOptions, Quota
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.stores.protocol import Put
from themis_server.security.rights import ALL, Grant, Principal
from themis_server.security.roles import CustomRole
from themis_server.undo.undrop import Undrop

pytestmark = pytest.mark.medium

UNAVAILABLE = ErrorCode.HISTORY_UNAVAILABLE


@pytest.fixture(autouse=True)
def without_index_jobs(monkeypatch):
    monkeypatch.setattr(collection_changes, "_READY_POLLS", 0)


@pytest.fixture(params=["hashed", "colocated"])
async def anywhere(request):
    async with dropping(is_colocated=request.param == "colocated") as db:
        yield db


@pytest.fixture
async def db():
    async with dropping() as db:
        yield db


async def store(db, records):
    puts = [Put(key, msgspec.json.encode(record)) for key, record in records.items()]
    await db.node.catalog.commit({}, puts, NO_EXTRAS)


async def set_quota(db, quota):
    await store(db, {namespace_key("app"): replace(db.node.catalog.namespace("app").record, quota=quota)})


async def add_user(db, name, *grants):
    await store(db, {access.USERS + name: access.UserRecord(name, 1, grants=grants), access.MODE: "enforced"})
    return Principal(name, user_id=name)


async def require_constraints(db):
    await refused(db.put("orders/x", user="u", n=99), ErrorCode.SCHEMA_VIOLATION)
    await refused(db.put("orders/x", user="nobody"), ErrorCode.FOREIGN_KEY_VIOLATION)
    await refused(db.put("users/x", v=1), ErrorCode.UNIQUE_VIOLATION)
    await db.delete("users/u")
    assert await db.rows("orders") == {}


async def test_collections_come_back_under_their_ids_with_their_constraints(anywhere):
    db, names = anywhere, anywhere.names()
    orders, users = await db.drop("orders"), await db.drop("users")
    await db.node.changes.finish_drops()
    assert list(db.names()) == ["teams"]
    assert "undo that drop first" in (await db.stopped(write_id=orders))["orders", "", "parent"]
    await db.undrop(users)
    result = await db.undrop(orders)
    assert (result["restored"], db.names(), await db.state()) == (
        [{"collection": "orders", "documents": 1}],
        names,
        FAMILY,
    )
    again = await db.undrop(orders)
    assert (again["undone_by"], "restored" in again) == ([result["write_id"]], False)
    await require_constraints(db)


async def test_no_document_is_read_unless_a_parent_was_deleted(db, monkeypatch):
    write_id = await db.drop("orders")
    await db.commit({"users/u": {"v": 2}, "users/w": {}})
    monkeypatch.setattr(db.node.scanner, "page", None)
    await db.undrop(write_id)


@pytest.mark.parametrize("is_recorded", [False, True])
async def test_a_child_whose_parent_was_deleted_meanwhile_is_a_conflict(db, is_recorded):
    write_id = await db.drop("orders")
    await (db.commit({"users/u": None}) if is_recorded else db.delete("users/u"))
    assert list(await db.stopped(write_id=write_id)) == [("orders", "o", "parent")]
    await db.undrop(write_id, skip_conflicts=True)
    await db.validate()
    assert (await db.status("orders")).violations == 1


async def test_a_foreign_key_follows_a_parent_that_was_renamed(db):
    write_id = await db.drop("orders")
    await rename(db, "users", "people")
    await db.put("users/other")
    await db.undrop(write_id)
    await db.delete("people/u")
    assert await db.rows("orders") == {}


async def test_a_name_in_use_is_a_conflict_whose_remedy_is_another_name(db):
    when, write_id = await db.moment(), await db.drop("orders")
    await db.put("orders/new")
    assert f"history undo app {write_id} --as NAME" in (await db.stopped(write_id=write_id))["orders", "", "name"]
    assert "--as NAME" in (await db.stopped("revertWrites", to=when))["orders", "", "name"]
    assert ("users", "", "name") in await db.stopped(write_id=write_id, new_name="users")
    await db.undrop(write_id, new_name="old")
    assert (await db.rows("orders"), await db.rows("old")) == ({"new": {}}, {"o": FAMILY["orders/o"]})


@pytest.mark.parametrize("is_revert", [False, True])
async def test_another_name_ends_with_the_undo_that_gave_it(db, is_revert):
    await db.commit({"orders/p": {"user": "u"}})
    when, write_id = await db.moment(), await db.drop("orders")
    await db.put("orders/new")
    await db.undrop((await db.undrop(write_id, new_name="old"))["write_id"])
    assert await db.api("eraseHistory", "app", collection="orders", key="o") == {"found": True}
    request = {"to": when, "collections": ["orders"]} if is_revert else {"write_id": write_id}
    operation = "revertWrites" if is_revert else "undoWrite"
    assert ("orders", "", "name") in await db.stopped(operation, **request)

    await db.drop("orders", "purge=true")
    await db.take_back(operation, skip_conflicts=True, **request)
    assert ("old" in db.names(), list(await db.rows("orders"))) == (False, ["p"])


async def test_a_truncate_and_its_undos_take_each_other_back(anywhere):
    db = anywhere
    truncate = write_id = await db.truncate("orders")
    for expected in (["o"], [], ["o"], []):
        write_id = (await db.undrop(write_id))["write_id"]
        assert list(await db.rows("orders")) == expected
    await db.undrop(truncate)
    await require_constraints(db)


async def test_an_undo_drops_nothing_that_was_written_or_declared_later(db):
    truncate = await db.truncate("orders")
    await db.commit({"orders/later": {}})
    assert (
        f"revert app --before {truncate} --collection orders"
        in (await db.stopped(write_id=truncate))["orders", "", "name"]
    )
    await db.undrop(truncate, skip_conflicts=True)
    assert await db.rows("orders") == {"later": {}}
    await db.commit({"orders/later": None})
    await db.define("orders", schema={"required": ["n"]})
    assert list(await db.stopped(write_id=truncate)) == [("orders", "", "name")]
    undo = (await db.undrop(truncate, new_name="old"))["write_id"]
    await db.commit({"old/later": {}})
    assert list(await db.stopped(write_id=undo)) == [("old", "", "changed")]


async def test_a_write_that_races_the_undo_of_a_truncate_is_never_hidden(db, monkeypatch):
    checks, changed = [], Undrop._changed

    async def write_after(undrop):
        found = await changed(undrop)
        checks.append(undrop)
        if len(checks) == turn:
            writes.append(asyncio.create_task(db.commit({f"orders/w{turn}": {}})))
            await asyncio.wait(writes, timeout=0.1)
        return found

    monkeypatch.setattr(Undrop, "_changed", write_after)
    for turn in (1, 2, 3):
        write_id, writes = await db.truncate("orders"), []
        checks.clear()
        begun = await db.api("undoWrite", "app", write_id=write_id)
        result = await db.api("getUndo", "app", begun["job_id"], query="max_wait_ms=20000")
        await asyncio.gather(*writes)
        assert (result["state"], f"w{turn}" in await db.rows("orders")) == ("done" if turn == 3 else "failed", True)


async def test_a_revert_takes_back_the_writes_before_and_after_truncates_and_can_be_undone(anywhere):
    db, when = anywhere, await anywhere.moment()
    await db.commit({"orders/o": {"user": "u", "n": 2}, "orders/p": {}})
    first = await db.truncate("orders")
    await db.truncate("orders")
    await db.commit({"users/w": {}, "orders/q": {"user": "w"}})
    later = await db.state()
    result = await db.revert(to=when)
    assert (await db.state(), result["dropped"]) == (FAMILY, [{"collection": "orders", "documents": 1}])
    assert [one["write_id"] for one in await db.listed()].count(result["write_id"]) == 1
    undo = await db.undrop(result["write_id"])
    assert await db.state() == later
    await db.undrop(undo["write_id"])
    assert await db.state() == FAMILY
    assert (await db.undrop(first))["undone_by"]


async def test_a_revert_to_before_a_truncate_keeps_its_last_writes(db):
    await db.moment()
    await db.commit({"orders/p": {}})
    write_id = await db.truncate("orders")
    await db.commit({"orders/later": {}})
    await db.revert(before=write_id, collections=["orders"])
    assert sorted(await db.rows("orders")) == ["o", "p"]


async def test_a_revert_with_a_conflict_in_a_dropped_collection_brings_nothing_back(db):
    when = await db.moment()
    await db.commit({"orders/o": {"n": 0}})
    await db.define("orders", schema={"properties": {"n": {"maximum": 0}}})
    await db.drop("orders")
    assert list(await db.stopped("revertWrites", to=when)) == [("orders", "o", "schema")]


async def test_what_needs_a_dropped_collection_names_the_undo_of_its_drop(db):
    when, written = await db.moment(), await db.commit({"orders/p": {}})
    hint = f"history undo app {await db.drop('orders')}"
    assert hint in (await refused(db.api("undoWrite", "app", write_id=written.hex()), UNAVAILABLE)).detail
    assert hint in (await refused(db.api("revertWrites", "app", to=when, where="doc.n == 1"), UNAVAILABLE)).detail


@pytest.mark.parametrize("is_revert", [False, True])
async def test_a_namespace_comes_back_with_all_but_revoked_access(anywhere, is_revert):
    db, catalog = anywhere, anywhere.node.catalog
    await db.graph(("users",), ("teams",))
    await set_quota(db, Quota(collections=9))
    query, role = QueryRecord("all", "RETURN 1", "{}", "", 1), CustomRole("1", (), {})
    await store(db, {catalog.queries.key("app", "all"): query, access.role_key("app", "staff"): role})
    for name in ("ann", "bob"):
        await add_user(db, name, Grant("app", "staff"), Grant("other", "reader"))
    before = catalog.namespace("app").record, db.names(), catalog.graphs.get("app", "social").record
    when = await db.moment()
    await db.commit({"teams/later": {}})
    write_id = await db.drop_namespace()
    await store(db, {access.USERS + "bob": catalog.access.users["bob"].with_grants(set(), 9)})
    assert [one["operation"] for one in await db.listed()] == ["drop_namespace"]
    result = await (db.revert(to=when) if is_revert else db.undrop(write_id))
    assert result["restored_namespace"] == "app"
    assert (catalog.namespace("app").record, db.names(), catalog.graphs.get("app", "social").record) == before
    assert await db.state() == FAMILY | ({} if is_revert else {"teams/later": {}})
    assert (catalog.queries.get("app", "all").record, catalog.access.roles["app"]) == (query, {"staff": role})
    assert [Grant("app", "staff") in catalog.access.users[name].grants for name in ("ann", "bob")] == [True, False]
    await refused(db.put("knows/e", _from="users/nobody", _to="teams/t"), ErrorCode.FOREIGN_KEY_VIOLATION)
    await require_constraints(db)


async def test_no_later_tenant_reaches_the_drops_of_an_earlier_one(db):
    when, dropped = await db.moment(), await db.drop("orders")
    whole, kept = await db.drop_namespace(), db.stored_ids()
    db.principal = await add_user(db, "eve", Grant("app", "admin"))
    for operation, body in (("listWrites", {}), ("undoWrite", {"write_id": whole}), ("revertWrites", {"to": when})):
        await refused(db.api(operation, "app", **body), ErrorCode.NAMESPACE_NOT_FOUND)
    db.node.clock.advance(1)
    await db.node.catalog.ensure(prefix("mine"), db.node.clock.unix_ms())
    assert await db.listed() == []
    for write_id in (dropped, whole):
        for operation in ("undoWrite", "purgeDrop"):
            await refused(db.api(operation, "app", write_id=write_id), UNAVAILABLE)
        await refused(db.api("revertWrites", "app", before=write_id), UNAVAILABLE)
    assert "users" not in (await refused(db.api("revertWrites", "app", to=when), UNAVAILABLE)).detail
    await refused(db.api("eraseHistory", "app", collection="users", key="u"), ErrorCode.COLLECTION_NOT_FOUND)
    await refused(db.drop("orders", "purge=true"), ErrorCode.COLLECTION_NOT_FOUND)
    assert db.stored_ids() == kept
    db.principal = await add_user(db, "root", Grant(ALL, "admin"))
    assert list(await db.stopped(write_id=whole)) == [("app", "", "name")]
    await db.undrop(whole, new_name="old")
    assert (sorted(db.names("old")), list(db.names())) == (["teams", "users"], ["mine"])
    assert db.node.catalog.access.users["eve"].grants == (Grant("app", "admin"),)


async def test_what_comes_back_must_fit_the_quota(db):
    write_id = await db.drop("orders")
    await set_quota(db, Quota(collections=3))
    await db.put("other/a")
    await refused(db.api("undoWrite", "app", write_id=write_id, dry_run=True), ErrorCode.QUOTA_EXCEEDED)


@pytest.mark.parametrize("how", ["at once", "again", "by id"])
async def test_a_purge_removes_the_data_with_its_claims_and_its_log(db, how):
    await db.drop("orders", "purge=true")
    await set_images(db, "users")
    await db.commit({"users/w": {"v": 2}})
    ids = set(stored_ids([await db.collection("users")]))
    write_id = await db.drop("users", "purge=true" * (how == "at once"))
    if how != "at once":
        assert len(ids & db.stored_ids()) == 3
        again = db.api("dropCollection", "app", "users", query="purge=true")
        by_id = db.api("purgeDrop", "app", write_id=write_id)
        (by_id if how == "again" else again).close()
        await (again if how == "again" else by_id)
    assert ids.isdisjoint(db.stored_ids())
    assert "purged" in (await refused(db.api("undoWrite", "app", write_id=write_id), UNAVAILABLE)).detail
    assert not (await db.listed())[0]["complete"]


async def test_the_purge_of_a_namespace_includes_its_earlier_drops(db):
    await db.truncate("orders")
    await db.api("purgeDrop", "app", write_id=await db.drop_namespace())
    assert db.stored_ids() == set()


async def test_a_drop_that_cannot_be_retained_says_so_or_is_refused(db):
    await db.node.catalog.alter_collection("app", "orders", CollectionOptions(history=False), 5)
    await refused(db.drop("orders", "undoable=true"), UNAVAILABLE)
    await refused(db.drop("orders", "undoable=true&purge=true"), ErrorCode.INVALID_PARAMETER)
    number = db.names()["orders"]
    assert "option history" in (await db.api("dropCollection", "app", "orders"))["not_retained"]
    assert number not in db.stored_ids()


async def test_an_erased_document_stays_away_and_frees_its_unique_value(db):
    await db.drop("orders")
    await db.commit({"users/w": {"v": 2}})
    when = await db.moment()
    await db.commit({"users/u": {"v": 1, "mail": "secret"}})
    await db.commit({"users/u": {"v": 1, "mail": "secret too"}})
    await db.truncate("users")
    await rename(db, "users", "people")
    assert await db.api("eraseHistory", "app", collection="people", key="u") == {"found": True}
    assert not any(b"secret" in value for _, value in db.node.state.scan(b"", b"\xff"))
    result = await db.revert(to=when, collections=["users"], skip_conflicts=True)
    assert ([one["kind"] for one in result["conflicts"]], await db.rows("users")) == (["erased"], {"w": {"v": 2}})
    await db.put("users/x", v=1)


async def test_drops_are_listed_among_the_writes_on_one_page_each(db):
    db.principal, expected = await add_user(db, "root", Grant(ALL, "admin")), []
    for number in range(3):
        db.node.clock.advance(1)
        expected.append((await db.commit({f"teams/{number}": {}})).hex())
        await db.node.shards.await_intents()
        expected += [await db.truncate("orders"), await db.truncate("orders")]
    for limit in (1, 2, 4):
        found, page = [], {"next_page": ""}
        while "next_page" in page:
            page = await db.api(
                "listWrites", "app", query=f"limit={limit}" + f"&page={page['next_page']}" * bool(found)
            )
            assert len(page["items"]) <= limit
            found += [one["write_id"] for one in page["items"]]
        assert found[:-1] == expected[::-1]
    write_id = await db.drop("orders")
    newest, *_, oldest = await db.listed("collection=orders")
    assert (newest["write_id"], newest["user"], newest["operation"]) == (write_id, "root", "drop")
    assert oldest["collections"] == [{"collection": "orders", "inserted": 0, "updated": 0, "deleted": 1}]


async def test_a_retried_drop_has_one_id_and_takes_nothing_again(db):
    first = await db.api("dropCollection", "app", "orders", once="k")
    await db.put("orders/new")
    assert (await db.api("dropCollection", "app", "orders", once="k"), await db.rows("orders")) == (first, {"new": {}})
    await db.undrop(first["write_id"], new_name="old")
    await refused(db.api("dropCollection", "app", "orders", once="k"), ErrorCode.WRITE_UNDONE)


async def test_an_undo_of_an_undrop_leaves_a_collection_that_has_got_children(db):
    undo = (await db.undrop(await db.drop("orders")))["write_id"]
    await db.define("items", foreign_key("order", "orders", CASCADE))
    assert list(await db.stopped(write_id=undo)) == [("orders", "", "child")]
