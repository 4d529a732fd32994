"""A write never changes or drops what its caller cannot see, and no answer reveals that."""

from __future__ import annotations

import base64
import json
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest

from server.tests.integration.access.help_desk import (
    ALL,
    DELETES,
    MEMBER,
    NOTE,
    OWN,
    PATCHES,
    PUTS,
    SECRET,
    HelpDesk,
    Writer,
    code,
)
from server.tests.integration.access.tenants import Tenants
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes

pytestmark = pytest.mark.medium

NEW = {"tenant": "a", "title": "new"}
COLLECTIONS = pytest.mark.parametrize("name", ["plain", "tickets"])


@pytest.fixture(scope="module", params=["hashed", pytest.param("colocated", marks=pytest.mark.full)])
def shared_desk(tenants: Tenants, request: pytest.FixtureRequest) -> HelpDesk:
    return HelpDesk(tenants.root, request.param)


@pytest.fixture
def desk(shared_desk: HelpDesk) -> HelpDesk:
    shared_desk.reset()
    return shared_desk


@pytest.fixture
def unchanged(desk: HelpDesk) -> Iterator[None]:
    before = desk.state()
    yield
    assert desk.state() == before


def answer(response: httpx.Response, desk: HelpDesk, entity: str) -> tuple[int, list[str], str]:
    """Return an answer without the key of its document, and without what differs between any two requests."""
    text = response.text.replace(desk.urn(entity)[-36:], "").replace(entity.split("/")[1], "")
    text = re.sub(r'"(request_id|query_id|reads|write_id|execution_time_s)":("[^"]*"|[0-9.e-]+)', "", text)
    return response.status_code, sorted(response.headers), text


# Rows and fields


@COLLECTIONS
def test_every_write_keeps_hidden_fields_byte_for_byte(desk: HelpDesk, name: str) -> None:
    for way, write in [*PUTS.items(), *PATCHES.items()]:
        desk.store(f"{name}/mine", b'{"tenant":"a","note":%b,"title":"old"}' % NOTE)
        assert code(done := write(desk.member, f"{name}/mine", NEW)) == "ok", (way, done.text)
        assert NOTE in desk.stored(f"{name}/mine"), way
        assert desk.document(f"{name}/mine")["title"] == "new", way


@COLLECTIONS
def test_every_way_creates_and_deletes_a_document_of_the_policy(desk: HelpDesk, name: str) -> None:
    for way, put in PUTS.items():
        assert code(done := put(desk.member, f"{name}/new", NEW)) == "ok", (way, done.text)
        desk.root.ok("DELETE", desk.at(f"{name}/new"))
    for way, delete in DELETES.items():
        desk.store(f"{name}/new", NEW)
        assert code(done := delete(desk.member, f"{name}/new", {})) == "ok", (way, done.text)
        assert desk.stored(f"{name}/new") is None, way


@COLLECTIONS
@pytest.mark.usefixtures("unchanged")
def test_no_write_leaves_the_policy_or_supplies_a_hidden_field(desk: HelpDesk, name: str) -> None:
    for document in (NEW | {"tenant": "b"}, NEW | {"note": "x"}, NEW | {"note": None}):
        for way, write in [*PUTS.items(), *PATCHES.items()]:
            assert code(write(desk.member, f"{name}/mine", document)) == "forbidden", (way, document)
        for way, write in PUTS.items():
            assert code(write(desk.member, f"{name}/new", document)) == "forbidden", (way, document)


def test_to_remove_a_hidden_field_is_refused_whether_or_not_it_is_there(desk: HelpDesk) -> None:
    desk.store_all({"plain/bare": NEW, "plain/shown": NEW | {"is_public": True}})
    both = desk.user({"plain": MEMBER}, {"plain": {"allow": ALL, "where": "doc.is_public"}})
    before = desk.stored("plain/mine")
    for by, key, expected in ((desk.member, "mine", "forbidden"), (both, "bare", "forbidden"), (both, "shown", "ok")):
        texts = [f"UPDATE '{key}' WITH {{note: null}} IN plain OPTIONS {{keepNull: false}}"]
        for changes in ({"unset": ["note"]}, {"unset": ["note.z"]}, {"pull": {"note": 1}}):
            assert code(by.documents("plain/", op="update", key=key, changes=changes)) == expected, (key, changes)
            texts.append(f"UPDATE '{key}' WITH {json.dumps(changes)} IN plain OPTIONS {{operators: true}}")
        for text in texts:
            assert code(by.query(text)) == code(by.interactive(text)) == expected, text
    assert desk.stored("plain/mine") == before


@COLLECTIONS
@pytest.mark.usefixtures("unchanged")
def test_a_hidden_document_is_missing_for_updates_and_deletes(desk: HelpDesk, name: str) -> None:
    for ways, document in ((PATCHES, NEW), (DELETES, {})):
        for way, write in ways.items():
            hidden, missing = [
                answer(write(desk.member, one, document), desk, one) for one in (f"{name}/theirs", f"{name}/absent")
            ]
            assert hidden == missing, way
            assert hidden[0] in (200, 404), way


@pytest.mark.usefixtures("unchanged")
def test_a_hidden_document_is_missing_for_preconditions(desk: HelpDesk) -> None:
    ann, etag = desk.member, desk.root("GET", desk.at("plain/theirs")).headers["ETag"]
    version = int(etag.strip('"'))
    requests = [
        lambda one: ann("PUT", desk.at(one), NEW, If_Match=etag),
        lambda one: ann("PUT", desk.at(one), NEW, If_Match="*"),
        lambda one: ann("DELETE", desk.at(one), If_Match=etag),
        lambda one: ann.commit(ann.step("check", one, if_match=version)),
        lambda one: ann.commit(ann.step("check", one, if_match=0)),
        lambda one: ann.commit(ann.step("check", one, if_match=0), ann.step("patch", "plain/none", NEW)),
        lambda one: ann.commit(*[ann.step("delete", one, if_match=version)] * 2, mode="sequential"),
    ]
    for at, send in enumerate(requests):
        hidden, missing = [answer(send(one), desk, one) for one in ("plain/theirs", "plain/absent")]
        assert hidden == missing, at


@COLLECTIONS
@pytest.mark.usefixtures("unchanged")
def test_a_put_over_a_hidden_document_fails_without_its_version(desk: HelpDesk, name: str) -> None:
    for way, put in PUTS.items():
        refused = put(desk.member, f"{name}/theirs", NEW)
        assert code(refused) in ("precondition_failed", "query_conflict"), (way, refused.text)
        assert "already exists" in refused.text, way
        assert not re.search(r'"version":[1-9]', refused.text), way
    skipped = desk.member.query(f"INSERT {{_key: 'theirs', tenant: 'a'}} INTO {name} OPTIONS {{ignoreErrors: true}}")
    assert skipped.json()["extra"]["stats"]["writes_ignored"] == 1


def test_a_query_that_has_read_a_hidden_key_commits(desk: HelpDesk) -> None:
    text = "LET other = DOCUMENT('plain/theirs') UPDATE 'mine' WITH {other} IN plain RETURN NEW.other"
    assert desk.member.query(text).json()["results"] == [None]


def test_an_upsert_matches_no_hidden_document(desk: HelpDesk) -> None:
    desk.store("plain/theirs", {"tenant": "b", "title": "same", "text": SECRET})
    text = "UPSERT {title: 'same'} INSERT {tenant: 'a', title: 'same'} UPDATE {n: 1} IN plain RETURN OLD.tenant"
    assert [desk.member.query(text).json()["results"] for _ in range(2)] == [[None], ["a"]]
    assert "n" not in desk.document("plain/theirs")


def test_a_transaction_reads_its_writes_although_the_policy_tests_a_hidden_field(desk: HelpDesk) -> None:
    ann = desk.user({"plain": {"allow": ALL, "where": OWN, "hide": ["tenant", "note"]}})
    read = "FOR d IN plain RETURN UNSET(d, '_id', '_rev', 'slug')"
    script = ann.query(f"UPDATE 'mine' WITH {{title: 'new'}} IN plain; {read}", "/transactions/script")
    pending = ann.statement(read, ann.step("patch", "plain/mine", {"title": "new"}))
    assert script.json()["results"] == pending.json()["results"] == [{"_key": "mine", "title": "new"}]
    assert desk.document("plain/mine")["tenant"] == "a"


# Privileges and roles


def test_a_write_needs_the_privilege_for_what_it_turns_out_to_do(desk: HelpDesk) -> None:
    needs = [
        ("insert", PUTS, "new"),
        ("update", PUTS, "mine"),
        ("update", PATCHES, "mine"),
        ("delete", DELETES, "mine"),
    ]
    desk.store_all({"plain/mine": NEW, "plain/theirs": {}})
    for privilege, ways, key in needs:
        ann = desk.user({"plain": {"allow": [one for one in ALL if one != privilege]}})
        before = desk.state()
        for way, write in ways.items():
            assert code(write(ann, f"plain/{key}", {} if ways is DELETES else NEW)) == "forbidden", (privilege, way)
        assert desk.state() == before


@pytest.mark.usefixtures("unchanged")
def test_a_visible_document_is_written_only_under_a_policy_that_admits_it(desk: HelpDesk) -> None:
    ann = desk.user(
        {"plain": MEMBER}, {"plain": {"allow": ["read"], "where": "doc.slug == 'm'", "hide": ["note"]}}, tenant="c"
    )
    for ways, document in ((PUTS, {"tenant": "c"}), (PATCHES, {"tenant": "c"}), (DELETES, {})):
        for way, write in ways.items():
            assert code(write(ann, "plain/mine", document)) == "forbidden", way


def test_a_caller_that_only_inserts_learns_and_changes_nothing(desk: HelpDesk) -> None:
    ann, before = desk.user({"tickets": {"allow": ["insert"]}}), desk.stored("tickets/theirs")
    for at, (way, put) in enumerate(PUTS.items()):
        if way not in ("steps", "pending", "query after a scan"):  # these would update or read
            assert code(done := put(ann, f"tickets/new{at}", NEW)) == "ok", (way, done.text)
        assert code(put(ann, "tickets/theirs", NEW)) != "ok", way
    for write in [*PATCHES.values(), *DELETES.values()]:
        write(ann, "tickets/theirs", NEW)
    assert desk.stored("tickets/theirs") == before


def test_a_check_sees_the_old_and_the_new_document(desk: HelpDesk) -> None:
    ann = desk.user({"plain": MEMBER | {"check": "OLD.title == 'old' AND NEW.title != 'bad'"}})
    assert code(ann("PATCH", desk.at("plain/mine"), {"title": "bad"})) == "forbidden"
    assert code(ann("PATCH", desk.at("plain/mine"), {"title": "good"})) == "ok"
    assert code(ann("PATCH", desk.at("plain/mine"), {"title": "old"})) == "forbidden"


def test_a_field_is_written_only_through_a_role_that_shows_it(desk: HelpDesk) -> None:
    desk.store("plain/mine", NEW | {"note": {"a": 1, "b": 2}})
    ann, at = desk.user({"plain": MEMBER}, {"plain": {"allow": ["read"], "where": OWN}}), desk.at("plain/mine")
    assert code(ann("PUT", at, NEW | {"note": {"b": 2, "a": 1}, "n": 1})) == "ok"
    for document in (NEW | {"note": "other"}, NEW):
        assert code(ann("PUT", at, document)) == "forbidden"
    assert code(ann("PUT", desk.at("plain/new"), NEW | {"note": "x"})) == "forbidden"


@pytest.mark.usefixtures("unchanged")
def test_no_update_uncovers_a_hidden_field(desk: HelpDesk) -> None:
    ann = desk.user({"plain": MEMBER}, {"plain": {"allow": ["read"], "where": "doc.is_public"}})
    assert "visible" in ann("PATCH", desk.at("plain/mine"), {"is_public": True}).json()["detail"]


def test_to_make_a_document_expire_sooner_needs_the_privilege_delete(desk: HelpDesk) -> None:
    ends, at = int(time.time()) + 10_000, desk.at("sessions/one")
    desk.store("sessions/one", {"ends": ends})
    ann, bob = (
        desk.user({"sessions": {"allow": ["read", "update"]}}),
        desk.user({"sessions": {"allow": ALL, "hide": ["x"]}}),
    )
    assert [code(ann("PATCH", at, {"ends": one})) for one in (ends - 1, ends + 1, None, ends)] == [
        "forbidden",
        "ok",
        "ok",
        "forbidden",
    ]
    assert code(bob("PATCH", at, {"ends": ends})) == "ok"


def test_a_result_is_not_replayed_under_other_roles(desk: HelpDesk) -> None:
    role = desk.root.new_role({"plain": {"allow": ALL}}, desk.name)
    ann = desk.root.new_user(f"{role} {desk.name}")
    here = {"namespace": desk.name}
    requests = {
        "/query/aql": here | {"query": "UPDATE 'mine' WITH {n: 1} IN plain RETURN NEW"},
        "/documents/write": here | {"collection": "plain", "op": "update", "key": "mine", "changes": {"inc": {"n": 1}}},
    }
    for path, body in requests.items():
        assert SECRET in ann("POST", path, body, Idempotency_Key=path).text
        assert "Idempotency-Replayed" in ann("POST", path, body, Idempotency_Key=path).headers
    assert ann.ok("POST", "/query/settle", requests["/query/aql"], Idempotency_Key="/query/aql")["state"] == "committed"
    narrowed = {"collections": {"plain": {"allow": ALL, "hide": ["note"]}}}
    desk.root.ok("PUT", f"/namespaces/{desk.name}/roles/{role}", narrowed)
    for path, body in requests.items():
        assert code(Writer(desk, ann)("POST", path, body, Idempotency_Key=path)) == "idempotency_key_reused"


# Schemas and constraints


def test_hidden_fields_get_their_defaults_once_and_stay_hidden(desk: HelpDesk) -> None:
    ann = desk.user({"priced": {"allow": ALL, "hide": ["note", "cost", "number"]}})
    for at, (way, put) in enumerate(PUTS.items()):
        assert code(done := put(ann, f"priced/p{at}", {"price": 9})) == "ok", (way, done.text)
        assert desk.document(f"priced/p{at}")["note"] == f"{SECRET} default"
    desk.root.ok("PATCH", desk.at("priced/p0"), {"note": None, "cost": 3})
    before = desk.document("priced/p0")
    assert "note" not in before
    for way, write in [*PUTS.items(), *PATCHES.items()]:
        assert code(done := write(ann, "priced/p0", {"price": 5})) == "ok", (way, done.text)
        assert desk.document("priced/p0") == before | {"price": 5}, way
    for members in ({}, {"in_batches": True}):
        rows = ann.query("UPDATE 'p0' WITH {price: 6} IN priced RETURN ATTRIBUTES(NEW, true)", **members)
        assert rows.json()["results"] == [["price"]]


def test_a_schema_violation_quotes_no_hidden_value(desk: HelpDesk) -> None:
    desk.store("sessions/one", {"note": SECRET})
    schema = {"schema": {"properties": {"note": {"type": "integer"}, "n": {"type": "integer"}}}}
    desk.root.ok("PUT", f"{desk.path}/sessions/schema", schema)
    ann = desk.user({"sessions": {"allow": ALL, "hide": ["note"]}})
    try:
        for way, write in [*PUTS.items(), *PATCHES.items()]:
            refused = write(ann, "sessions/one", {"n": "text"})
            assert code(refused) == "schema_violation", (way, refused.text)
            assert "/n" in refused.text
    finally:
        desk.root.ok("DELETE", f"{desk.path}/sessions/schema")


def test_a_unique_violation_names_only_a_visible_holder(desk: HelpDesk) -> None:
    for way, put in PUTS.items():
        hidden, visible = [put(desk.member, "tickets/new", NEW | {"slug": slug}) for slug in "tm"]
        assert code(hidden) == code(visible) == "unique_violation", way
        assert "theirs" not in hidden.text, way
        assert "mine" in visible.text, way


def test_a_new_reference_needs_a_visible_parent(desk: HelpDesk) -> None:
    for way, put in PUTS.items():
        hidden, missing = [
            answer(put(desk.member, "replies/r", NEW | {"ticket": key}), desk, f"tickets/{key}")
            for key in ("theirs", "absent")
        ]
        assert hidden == missing, way
        assert "foreign_key_violation" in hidden[2], way
    assert code(desk.member("PUT", desk.at("replies/r"), NEW | {"ticket": "mine"})) == "ok"
    desk.store("replies/r", NEW | {"ticket": "theirs"})
    assert code(desk.member("PATCH", desk.at("replies/r"), {"n": 1})) == "ok"
    refused = desk.user({"replies": MEMBER})("PUT", desk.at("replies/new"), NEW | {"ticket": "mine"})
    assert code(refused) == "foreign_key_violation"
    assert "tickets" not in refused.text


@pytest.mark.parametrize(
    ("child", "document"),
    [(f"replies/{SECRET}", {"tenant": "b", "quotes": "mine"}), ("s3cret_files/f", {"pins": "mine"})],
)
def test_a_hidden_child_restricts_a_delete_without_being_named(desk: HelpDesk, child: str, document: dict) -> None:
    desk.store(child, document)
    for way, delete in DELETES.items():
        assert code(refused := delete(desk.member, "tickets/mine", {})) == "foreign_key_violation", (way, refused.text)
    desk.root.ok("DELETE", desk.at(child))
    desk.store("replies/own", NEW | {"quotes": "mine"})
    assert desk.member("DELETE", desk.at("tickets/mine")).json()["child"] == "replies/own"


def with_children(desk: HelpDesk, parent: str = "mine") -> None:
    desk.store_all(
        {
            "tickets/mine": NEW,
            "replies/own": NEW | {"ticket": parent},
            "replies/other": {"tenant": "b", "ticket": parent, "text": SECRET},
            "s3cret_files/f": {"of": parent},
        }
    )


def test_cascades_reach_what_the_caller_may_not_delete_and_count_what_it_sees(desk: HelpDesk) -> None:
    ann = desk.user({"tickets": MEMBER, "replies": {"allow": ["read"], "where": OWN}})
    for way, delete in DELETES.items():
        with_children(desk)
        assert code(done := delete(ann, "tickets/mine", {})) == "ok", (way, done.text)
        assert [desk.stored(one) for one in ("replies/own", "replies/other", "s3cret_files/f")] == [None] * 3, way
        if way in ("query", "query with a key", "atomic query", "script"):
            assert done.json()["extra"]["stats"]["writes_cascaded"] == 1, way


def test_set_null_keeps_hidden_fields_and_reaches_hidden_documents(desk: HelpDesk) -> None:
    children = {"replies/own": NEW | {"note": SECRET}, "replies/other": {"tenant": "b", "text": SECRET}}
    for way, delete in DELETES.items():
        desk.store("tickets/mine", NEW)
        desk.store_all({name: child | {"follows": "mine"} for name, child in children.items()})
        assert code(done := delete(desk.member, "tickets/mine", {})) == "ok", (way, done.text)
        assert {name: desk.document(name) for name in children} == children, way


def test_an_edge_of_a_graph_with_integrity_needs_visible_ends(desk: HelpDesk) -> None:
    graphs, definition = f"/namespaces/{desk.name}/graphs", {"collection": "links", "from": ["plain"], "to": ["plain"]}
    desk.root.ok("POST", graphs, {"name": "net", "edge_definitions": [definition], "integrity": True})
    ann = desk.user({"plain": MEMBER, "links": {"allow": ALL}})
    try:
        hidden, missing, own = [
            answer(ann.query(f"INSERT {{_key: 'e', _from: 'plain/mine', _to: '{to}'}} INTO links"), desk, to)
            for to in ("plain/theirs", "plain/absent", "plain/mine")
        ]
        assert hidden == missing
        assert (hidden[0], own[0]) == (409, 200)
    finally:
        desk.root.ok("DELETE", f"{graphs}/net")


def test_previews_have_only_visible_children_of_visible_parents(desk: HelpDesk) -> None:
    ann = desk.member
    for parent, count in (("mine", 1), ("theirs", 0)):
        with_children(desk, parent)
        effects = ann("POST", f"{desk.path}/tickets/delete-preview", {"keys": [parent]}).json()["effects"]
        assert effects == [{"collection": "replies", "on_delete": "cascade", "documents": 1}] * count
        removed = ann.commit(step := ann.step("delete", f"tickets/{parent}"), mode="preview").json()["items"]
        assert [one["urn"] for one in removed] == [desk.urn("replies/own")] * count
        assert ann.statement("FOR r IN replies RETURN r._key", step).json()["results"] == ["own"] * (1 - count)
    before = desk.state()
    for delete in DELETES.values():
        delete(ann, "tickets/theirs", {})
    assert desk.state() == before


@pytest.mark.full
def test_a_large_transaction_obeys_the_same_rules(desk: HelpDesk) -> None:
    fill = "FOR n IN 1..10500 INSERT {tenant: n <= 10400 ? 'a' : 'b', ticket: 'mine', note: 's3cret', n} INTO replies"
    assert desk.root.query(fill, desk.name).is_success
    ann, loop = desk.member, "FOR r IN replies"
    assert code(ann.query(f"{loop} UPDATE r WITH {{tenant: r.n == 9000 ? 'b' : 'a'}} IN replies")) == "forbidden"
    replaced = ann.query(f"{loop} REPLACE r WITH {{tenant: 'a', ticket: 'mine'}} IN replies")
    assert replaced.json()["extra"]["stats"]["writes_executed"] == 10_400
    counts = desk.root.query(
        f"{loop} COLLECT note = r.note, is_old = r.n > 0 WITH COUNT INTO n RETURN [note, n]", desk.name
    )
    assert counts.json()["results"] == [[SECRET, 10_400], [SECRET, 100]]
    desk.store(f"replies/{SECRET}", {"tenant": "b", "quotes": "mine"})
    for way in ("delete", "query", "query in batches"):
        assert code(DELETES[way](ann, "tickets/mine", {})) == "foreign_key_violation", way
    desk.root.ok("DELETE", desk.at(f"replies/{SECRET}"))
    assert ann.query("REMOVE 'mine' IN tickets").json()["extra"]["stats"]["writes_cascaded"] == 10_400
    assert desk.root.query("RETURN LENGTH(replies)", desk.name).json()["results"] == [0]


# What a client keeps


def test_reads_are_sealed_for_their_user_and_roles(desk: HelpDesk) -> None:
    ann, bob, text = desk.user({"plain": MEMBER}), desk.member, "RETURN DOCUMENT('plain/theirs')"
    plain = Writer(desk, desk.root).statement("RETURN DOCUMENT('plain/theirs')._rev").json()["transaction"]["reads"]
    effects, uuid = ann.statement(text).json()["transaction"], uuid_to_bytes(key_of("theirs").uuid)
    sealed, failed = effects["reads"], ann.statement(f"{text} || FAIL('no')").json()["reads"]
    assert uuid in base64.urlsafe_b64decode(plain)
    assert not any(uuid in base64.urlsafe_b64decode(one[1:]) for one in (sealed, failed))
    assert effects["read_count"] == 0

    assert code(ann.commit(reads=[sealed, failed])) == "ok"
    assert code(ann.commit(reads=[plain])) == "transaction_conflict"
    assert code(bob.commit(reads=[sealed])) == code(ann.commit(reads=[sealed[:-8]])) == "invalid_body"
    assert code(bob("POST", "/transactions/begin", {"retry": _retry(reads=[sealed])})) == "invalid_body"
    desk.root.ok("PUT", f"/access/users/{ann.caller.name}/attributes", {"attributes": {"tenant": "b"}})
    assert code(ann.commit(reads=[sealed])) == "transaction_conflict"


def test_sealed_reads_are_validated(desk: HelpDesk) -> None:
    reads = desk.member.statement("FOR d IN plain RETURN d").json()["transaction"]["reads"]
    desk.store("plain/new", NEW)
    assert (
        code(desk.member.commit(desk.member.step("put", "tickets/new", NEW), reads=[reads])) == "transaction_conflict"
    )


def test_cached_writes_are_not_read_under_other_roles(desk: HelpDesk) -> None:
    ann = Writer(
        desk, desk.root.new_user(f"{(role := desk.root.new_role({'plain': {'allow': ALL}}, desk.name))} {desk.name}")
    )
    name = ann.statement("RETURN 1", *[ann.step("patch", "plain/mine", NEW)] * 8).json()["transaction"]["write_set"]
    desk.root.ok(
        "PUT", f"/namespaces/{desk.name}/roles/{role}", {"collections": {"plain": {"allow": ALL, "hide": ["note"]}}}
    )
    statement = {"query": "FOR d IN plain FILTER d.tenant == 'a' RETURN d", "namespace": desk.name}
    assert code(ann("POST", "/transactions/query", {"statement": statement, "write_set": name})) == "write_set_unknown"


def _retry(**members: object) -> dict[str, object]:
    return {"conflicts": 9, "duration_ms": 0, **members}


def test_a_reservation_holds_only_documents_that_its_caller_may_change(desk: HelpDesk) -> None:
    desk.store("plain/public", {"tenant": "b", "is_public": True})
    ann = desk.user({"plain": MEMBER}, {"plain": {"allow": ["read"], "where": "doc.is_public"}})
    reads = [ann.statement("FOR d IN plain RETURN 1").json()["transaction"]["reads"]]
    others = [desk.urn(f"plain/{key}") for key in ("theirs", "public", "absent")]
    assert ann("POST", "/transactions/begin", {"retry": _retry(reads=reads, read=others, written=others)}).json() == {}
    token = ann("POST", "/transactions/begin", {"retry": _retry(written=[desk.urn("plain/mine")])}).json()["token"]
    assert code(ann.commit(ann.step("patch", "plain/mine", NEW), token=token)) == "ok"


def test_an_exclusive_query_locks_only_what_its_caller_may_write(desk: HelpDesk) -> None:
    ann = desk.user({"plain": MEMBER, "tickets": {"allow": ["read"]}})
    texts = [f"FOR n IN [] INSERT {{}} INTO {name} OPTIONS {{exclusive: true}}" for name in ("plain", "tickets")]
    assert [code(ann.query(text)) for text in texts] == ["ok", "forbidden"]


# Concurrent writers


def test_a_document_that_keeps_changing_its_tenant_is_written_only_while_it_is_visible(desk: HelpDesk) -> None:
    def as_admin() -> list[dict]:
        """Hand the document to tenant b and back, and return what became of it in between."""
        found = []
        for turn in range(15):
            desk.store("plain/mine", {"tenant": "b", "turn": turn, "text": SECRET})
            found += [desk.document("plain/mine") for _ in range(2)]
            desk.store("plain/mine", {"tenant": "a"})
        return found

    ways = [PUTS["put"], PATCHES["patch"], PATCHES["operators"], PATCHES["query with rows"], DELETES["delete"]]
    with ThreadPoolExecutor(1) as pool:
        moving = pool.submit(as_admin)
        while not moving.done():
            for write in ways:
                assert write(desk.member, "plain/mine", NEW).status_code < 500
    assert moving.result() == [{"tenant": "b", "turn": turn // 2, "text": SECRET} for turn in range(30)]


def test_workers_of_two_tenants_claim_each_of_their_own_jobs_once(desk: HelpDesk) -> None:
    desk.store_all(
        {f"plain/{one}{n}": {"tenant": one, "title": "todo", "note": SECRET} for one in "ab" for n in range(8)}
    )
    claim = "FOR d IN plain FILTER d.title == 'todo' LIMIT 1 UPDATE d WITH {title: 'done'} IN plain RETURN NEW._key"

    def work(worker: Writer) -> list[str]:
        return [key for (key,) in iter(lambda: worker.query(claim).json()["results"], [])]

    with ThreadPoolExecutor(4) as pool:
        claimed = list(pool.map(work, [desk.member] * 2 + [desk.user({"plain": MEMBER}, tenant="b")] * 2))
    assert sorted(claimed[0] + claimed[1]) == [f"a{n}" for n in range(8)]
    assert sorted(claimed[2] + claimed[3]) == [f"b{n}" for n in range(8)]
    assert desk.document("plain/b7") == {"tenant": "b", "title": "done", "note": SECRET}
