"""Custom roles: privileges by collection, and what becomes of them when roles and collections change."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from typing import Any

import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import DOCS, MARKER, Tenants
from server.tests.integration.agent_cases import TEXT
from server.tests.rawhttp import RawConnection, request
from tools.waiting import wait_for

READ = {"allow": ["read"]}
ALL = {"allow": ["read", "insert", "update", "delete"]}
OWN = {"where": "doc.tenant == @auth.tenant"}
SHOP = "/namespaces/shop/collections"
ROLES = "/namespaces/shop/roles"
QUERIES = "/namespaces/shop/queries"
_numbers = itertools.count()


def _collection(root: Caller, model: str = "document", **documents: Any) -> str:
    name = f"c{next(_numbers)}"
    root.ok("POST", SHOP, {"name": name, "model": model})
    for key, document in documents.items():
        root.ok("PUT", f"{SHOP}/{name}/entities/{key}", document)
    return name


def _role_of(caller: Caller) -> str:
    return str(caller.ok("GET", "/access/caller")["grants"][0]["role"])


def _names(caller: Caller, path: str) -> list[str]:
    return [one["name"] for one in caller.ok("GET", path)["items"]]


def test_a_role_reads_and_writes_only_what_it_names(tenants: Tenants) -> None:
    tenants.root.ok("PUT", f"/entity/{urn('shop', 1, 'notes')}", {"n": 1})
    ann = tenants.root.restricted({"docs": READ, "notes": ALL, "future": ALL})
    assert outcome(ann("GET", f"{DOCS}/entities/named")) == 200
    assert outcome(ann("PUT", f"{DOCS}/entities/named", {})) == "forbidden"
    assert outcome(ann("PUT", f"/entity/{urn('shop', 2, 'notes')}", {"n": 2})) == 201
    assert ann.query("FOR n IN notes SORT n.n RETURN n.n").json()["results"] == [1, 2]
    assert outcome(ann.query("INSERT {n: 3} INTO notes")) == 200
    assert outcome(ann.query("INSERT {n: 3} INTO docs")) == "forbidden"
    for name in ("links", "misspelled", "future"):
        assert outcome(ann("GET", f"/entity/{urn('shop', 1, name)}")) == "collection_not_found"
        assert outcome(ann("PUT", f"/entity/{urn('shop', 1, name)}", {})) == "collection_not_found"
        assert not ann.query(f"INSERT {{}} INTO {name}").is_success
    assert outcome(tenants.root("GET", f"{SHOP}/misspelled")) == "collection_not_found"


def test_a_path_that_cannot_enforce_a_restriction_refuses_it(tenants: Tenants) -> None:
    ann = tenants.root.restricted({"docs": READ | {"where": "doc.of == @auth.of"}}, of="x")
    refused = ann("GET", f"{DOCS}/size")
    assert outcome(refused) == "forbidden"
    assert "getCollectionSize is not available on 'docs'" in refused.json()["detail"]


def test_roles_add_up_and_a_token_narrows_them(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root, a={})
    role = root.new_role({name: ALL}, allow=["save_queries"])
    ann = root.new_user("reader shop", f"{role} shop", "reader rival")
    assert outcome(ann("PUT", f"{SHOP}/{name}/entities/b", {})) == 201
    assert outcome(ann("GET", f"{DOCS}/entities/named")) == 200
    assert outcome(ann("PUT", f"{DOCS}/entities/named", {})) == "forbidden"

    bob = root.new_user(f"{role} shop", "reader rival")
    read_only = root.new_token(bob.name, read_only=True, namespaces=["shop"])
    assert outcome(read_only("GET", f"{SHOP}/{name}/entities/a")) == 200
    assert outcome(read_only("GET", f"{DOCS}/entities/named")) == "collection_not_found"
    assert outcome(read_only("PUT", f"{SHOP}/{name}/entities/a", {})) == "forbidden"
    assert outcome(read_only("PUT", f"{QUERIES}/q", {"query": "RETURN 1"})) == "forbidden"
    elsewhere = root.new_token(bob.name, namespaces=["rival"])
    assert outcome(elsewhere("GET", f"{SHOP}/{name}/entities/a")) == "namespace_not_found"


@pytest.mark.parametrize(
    ("policy", "message"),
    [
        (READ | {"where": "doc.a ==\n  = 1"}, "docs: where, line 2, column 3"),
        (READ | {"where": "doc.a == " + "1 + " * 2000 + "1"}, "the limit is"),
        (READ | {"where": " "}, "where is empty"),
        (READ | {"where": None}, "where and check are texts"),
        (READ | {"were": "false"}, "unknown key 'were'"),
        (READ | {"check": "NEW.a == 1"}, "the policy allows none"),
        (READ | {"hide": ["_from"]}, "cannot be hidden"),
        (READ | {"hide": ["address.street"]}, "not a top-level attribute"),
        ({"allow": ["write"]}, "must list some of read, insert, update, delete"),
        ([], "a policy is an object"),
    ],
)
def test_an_invalid_policy_is_refused_when_set(tenants: Tenants, policy: object, message: str) -> None:
    refused = tenants.root("PUT", f"{ROLES}/invalid", {"collections": {"docs": policy}}).json()
    assert (refused["code"], refused["pointer"]) == ("invalid_body", "/collections/docs")
    assert message in refused["detail"]


def test_a_unique_index_without_the_attribute_of_a_policy_is_warned_of(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root)
    for index, fields in {"loose": ["email"], "tight": ["tenant", "email"]}.items():
        root.ok("POST", f"{SHOP}/{name}/indexes", {"name": index, "fields": fields, "unique": True})
    warnings = root.ok("PUT", f"{ROLES}/warned", {"collections": {name: ALL | OWN, "typo": READ}})["warnings"]
    assert f"unique index loose of {name} omits tenant" in str(warnings)
    assert "unique index tight" not in str(warnings)
    assert "typo does not exist" in str(warnings)


def test_a_near_miss_is_refused_and_other_unknown_attributes_are_warned_of(tenants: Tenants) -> None:
    root = tenants.root
    filled, empty = _collection(root, one={"email": "a", "tenant": "a", "author": "a"}), _collection(root)
    policy = ALL | {"where": "doc.tennant == doc._key", "check": "NEW.zzz == OLD.author", "hide": ["emial", "email"]}
    role = {"collections": {filled: policy, empty: policy}}
    expected = [
        f"hide names 'emial', which no sampled document of {filled} has; did you mean 'email'?",
        f"where names 'tennant', which no sampled document of {filled} has; did you mean 'tenant'?",
        f"check names 'zzz', which no sampled document of {filled} has; check its spelling",
    ]
    assert root.ok("POST", f"{ROLES}/spelled/check", role)["warnings"] == expected
    assert "did you mean 'email'?" in root("PUT", f"{ROLES}/spelled", role).json()["detail"]
    policy |= {"where": "doc.tenant == doc._key", "hide": ["email"]}
    for shown in (root.ok("PUT", f"{ROLES}/spelled", role), root.ok("GET", f"{ROLES}/spelled")):
        assert [one for one in shown["warnings"] if not one.startswith("no index")] == expected[2:]
    for caller in (root.restricted({filled: READ | {"hide": ["email"]}}), root.restricted({empty: READ})):
        assert "did you mean" not in caller("POST", f"{ROLES}/spelled/check", role).text


def test_to_hide_what_the_schema_rules_out_is_refused(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root)

    def hiding(role: str, attribute: str) -> Any:
        return root("PUT", f"{ROLES}/{role}", {"collections": {name: READ | {"hide": [attribute]}}}).json()

    schema = {"properties": {"email": {}}}
    assert hiding("earlier", "emial")["warnings"] == []
    root.ok("PUT", f"{SHOP}/{name}/schema", {"schema": schema})
    assert "does not declare; did you mean 'email'?" in hiding("earlier", "emial")["warnings"][0]
    root.ok("PUT", f"{SHOP}/{name}/schema", {"schema": schema | {"additionalProperties": False}})
    assert "has no attribute 'emial'; did you mean 'email'?" in hiding("closed", "emial")["detail"]
    assert outcome(root("GET", f"{ROLES}/closed")) == "role_not_found"
    assert "does not allow" in hiding("earlier", "emial")["warnings"][0]
    assert hiding("closed", "email")["warnings"] == []


def test_a_policy_or_an_index_with_a_misspelled_value_or_element_is_refused(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root)
    dose = {"properties": {"grams": {}}, "additionalProperties": False}
    schema = {"properties": {"status": {"enum": ["open", "sealed"]}, "doses": {"items": dose}}}
    root.ok("PUT", f"{SHOP}/{name}/schema", {"schema": schema})
    for where, typo, word in (("status != '{}'", "seald", "sealed"), ("doses[0].{} < 5", "gramms", "grams")):
        for spelling in (typo, word):
            role = {"collections": {name: READ | {"where": "doc." + where.format(spelling)}}}
            index = {"name": word, "fields": ["status"], "where": where.format(spelling)}
            for reply in (root("PUT", f"{ROLES}/spelling", role), root("POST", f"{SHOP}/{name}/indexes", index)):
                assert f"did you mean {word!r}?" in reply.text if spelling == typo else reply.is_success, reply.text


def test_a_refused_write_tells_why_unless_a_hidden_field_decides(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root, one={"tenant": "a", "n": 1, "most": 5})

    def why(caller: Caller, **changes: Any) -> str:
        return str(caller("PATCH", f"{SHOP}/{name}/entities/one", changes).json()["detail"]).partition(": ")[2]

    ann = root.restricted({name: ALL | OWN | {"check": "NEW.n < @auth.level"}}, tenant="a", level=3)
    assert why(ann, tenant="b") == "`where` does not admit the document as it would be written"
    assert why(ann, n=4) == "`check` does not hold"
    lacking = root.restricted({name: ALL | OWN | {"check": "NEW.n < @auth.level"}}, tenant="a")
    assert why(lacking, n=2) == "the policy reads @auth.level, which the caller lacks"
    probing = root.restricted({name: ALL | {"where": "doc.n < doc.most", "check": "NEW.n == 1", "hide": ["most"]}})
    assert why(probing, n=4) == why(probing, n=6) != ""


def test_a_policy_that_its_collection_cannot_carry_is_refused_when_set_and_when_used(tenants: Tenants) -> None:
    root, policies = tenants.root, {"later_series": READ | OWN, "later_table": READ | {"hide": ["id"]}}
    ann = root.restricted(policies, tenant="a")
    root.ok("POST", "/write?db=shop", b"later_series v=1 1", **TEXT)
    root.ok("POST", SHOP, {"name": "later_table", "model": "relational"})
    root.ok("PUT", f"{SHOP}/later_table/schema", {"schema": {}, "primary_key": ["id"]})
    for name, policy in policies.items():
        assert outcome(root("PUT", f"{ROLES}/unfit", {"collections": {name: policy}})) == "invalid_body"
        assert "cannot be enforced" in ann("GET", f"{SHOP}/{name}/entities").json()["detail"]
    points = ann("POST", "/timeseries/query", {"namespace": "shop", "collection": "later_series"})
    assert outcome(points) == "forbidden"


def test_time_series_follow_privileges(tenants: Tenants) -> None:
    sensor, cleaner = (tenants.root.restricted({"cpu": {"allow": [one]}}) for one in ("insert", "delete"))
    assert outcome(sensor("POST", "/write?db=shop", b"cpu v=2 2", **TEXT)) == 204
    assert outcome(cleaner("POST", "/write?db=shop", b"cpu v=3 2", **TEXT)) == "forbidden"
    assert outcome(sensor("POST", "/timeseries/query", {"namespace": "shop", "collection": "cpu"})) == "forbidden"
    assert sensor.ok("GET", f"{SHOP}/cpu")["model"] == "timeseries"


def test_to_change_a_point_needs_the_privilege_update(tenants: Tenants) -> None:
    sensor, editor = (tenants.root.restricted({"meter": {"allow": ["insert", *more]}}) for more in ([], ["update"]))
    stored = b'meter,at=a v=1.5,n=1i,s="x" 10\nmeter,at=a v=2 30\nmeter,at=b v=3 10'
    tenants.root.ok("POST", "/namespaces/shop/collections", {"name": "meter", "model": "timeseries"})
    for lines in (stored, stored, b"meter,at=a v=4 20\nmeter,at=a n=5i 30\nmeter,at=c v=6 10"):
        assert outcome(sensor("POST", "/write?db=shop", lines, **TEXT)) == 204
    query = {"namespace": "shop", "collection": "meter"}
    before = tenants.root.ok("POST", "/timeseries/query", query)["series"]
    for line in (b"at=a v=9 10", b"at=a n=9i 30", b'at=a s="y" 10', b"at=b v=3 10\nmeter,at=b v=9 10", b"at=c v=t 10"):
        assert outcome(sensor("POST", "/write?db=shop", b"meter,at=d v=0 99\nmeter," + line, **TEXT)) == "forbidden"
    assert tenants.root.ok("POST", "/timeseries/query", query)["series"] == before
    assert outcome(editor("POST", "/write?db=shop", b"meter,at=a v=9 10", **TEXT)) == 204


def test_sequences_need_their_privilege_and_defaults_do_not(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root)
    root.ok("PUT", f"{SHOP}/{name}/schema", {"schema": {}, "generated": {"n": "sequence:numbered"}})
    ann = root.restricted({name: ALL})
    ann.ok("PUT", f"{SHOP}/{name}/entities/a", {})
    assert outcome(ann("POST", "/namespaces/shop/sequences/numbered/next")) == "forbidden"
    bob = root.new_user(f"{root.new_role({}, allow=['use_sequences'])} shop")
    assert bob.ok("POST", "/namespaces/shop/sequences/numbered/next") == {"value": 2}
    assert outcome(bob("GET", f"{SHOP}/_sequences/entities")) == "collection_not_found"


def test_definitions_reveal_neither_absent_collections_nor_hidden_documents(tenants: Tenants) -> None:
    root = tenants.root
    parent, child = _collection(root), _collection(root)
    name = _collection(root, **{f"{MARKER}{n}": {"tenant": "b", "email": MARKER} for n in (1, 2)})
    for one, other in ((name, parent), (child, name)):
        keys = [{"fields": ["parent"], "references": other}]
        root.ok("PUT", f"{SHOP}/{one}/schema", {"schema": {"required": ["missing"]}, "foreign_keys": keys})
    root.ok("POST", f"{SHOP}/{name}/indexes", {"name": "email", "fields": ["email"], "unique": True})
    for part in ("schema", "indexes"):
        wait_for(lambda part=part: MARKER in root("GET", f"{SHOP}/{name}/{part}").text, "the violations")
    root.ok(
        "POST",
        "/namespaces/shop/graphs",
        {
            "name": "sound",
            "integrity": True,
            "edge_definitions": [{"collection": "sound_edges", "from": [name], "to": [name]}],
        },
    )
    ann = root.restricted({name: READ | OWN, "sound_edges": READ}, tenant="a")

    assert _names(ann, SHOP) == [name, "sound_edges"]
    assert _names(ann, "/namespaces/shop/graphs") == ["sound"]
    assert ann.ok("GET", "/namespaces/shop/graphs/sound")["state"] == "withheld"
    assert ann.ok("GET", f"{SHOP}/{name}/schema")["state"] == "withheld"
    for part in ("", "/schema", "/indexes", "/indexes/email"):
        text = ann("GET", f"{SHOP}/{name}{part}").raise_for_status().text
        assert not [secret for secret in (MARKER, f'"{parent}"', f'"{child}"') if secret in text], part
    assert "referenced_by" not in root.restricted({name: READ}).ok("GET", f"{SHOP}/{name}")
    assert "graph net not found" in ann.query("FOR v IN OUTBOUND 'docs/a' GRAPH 'net' RETURN v").text
    assert "did you mean" not in ann.query("FOR d IN vector RETURN d").text


def test_a_detached_query_does_not_count_hidden_documents(tenants: Tenants) -> None:
    ann = tenants.root.restricted({"docs": READ | {"where": "doc._key == 'named'"}})
    job = ann.ok("POST", "/query/detached", {"namespace": "shop", "query": "FOR d IN docs RETURN d"})["query_id"]
    wait_for(lambda: "ended_at" in ann.ok("GET", f"/jobs/{job}"), "its end")
    assert ann.ok("GET", f"/query/detached/{job}")["documents_read"] == 0
    assert [one["job_id"] for one in ann.ok("GET", "/jobs")["items"]] == [job]


def test_a_query_saved_under_a_custom_role_belongs_to_its_owner(tenants: Tenants) -> None:
    root, writer, name = (
        tenants.root,
        tenants["writer"],
        _collection(tenants.root, a={"tenant": "a"}, b={"tenant": "b"}),
    )
    role = root.new_role({name: READ | OWN}, allow=["save_queries"])
    ann, bob = (root.new_user(f"{role} shop", attributes={"tenant": tenant}) for tenant in "ab")
    scan = {"query": f"FOR d IN {name} SORT d._key RETURN d._key"}
    writer.ok("PUT", f"{QUERIES}/shared", scan)
    assert ann.ok("PUT", f"{QUERIES}/anns", scan)["owner"] == ann.name

    assert (_names(ann, QUERIES), _names(bob, QUERIES)) == (["anns", "shared"], ["shared"])
    assert ann.ok("GET", f"{QUERIES}/anns/rows.json")["results"] == ["a"]
    assert bob.ok("GET", f"{QUERIES}/shared/rows.json")["results"] == ["b"]
    assert outcome(bob("GET", f"{QUERIES}/anns/rows.json")) == "saved_query_not_found"
    assert outcome(bob("DELETE", f"{QUERIES}/anns")) == "saved_query_not_found"
    token = {"namespaces": ["shop"], "saved_query": "anns"}
    assert outcome(bob("POST", "/access/tokens", token)) == "saved_query_not_found"
    for other in ("anns", "shared"):
        assert outcome(bob("PUT", f"{QUERIES}/{other}", scan)) == "forbidden"
    assert outcome(bob("DELETE", f"{QUERIES}/shared")) == "forbidden"

    # What its owner can rewrite runs with wider rights only by a token that pins its text.
    assert outcome(writer("GET", f"{QUERIES}/anns/rows.json")) == "forbidden"
    pinned = writer.new_token(writer.name, **token)
    assert pinned.ok("GET", f"{QUERIES}/anns/rows.json")["results"] == ["a", "b"]
    ann.ok("PUT", f"{QUERIES}/anns", {"query": "FOR d IN docs RETURN d"})
    assert outcome(pinned("GET", f"{QUERIES}/anns/rows.json")) == "forbidden"
    assert "owner" not in writer.ok("PUT", f"{QUERIES}/anns", scan)
    assert outcome(ann("PUT", f"{QUERIES}/anns", scan)) == "forbidden"


def test_a_policy_stays_with_its_name(tenants: Tenants) -> None:
    root, name = tenants.root, _collection(tenants.root, a={"old": True})
    ann = root.restricted({name: READ | {"hide": ["email"]}})
    root.ok("POST", f"{SHOP}/{name}/rename", {"name": f"{name}_old"})
    assert outcome(ann("GET", f"{SHOP}/{name}_old/entities/a")) == "collection_not_found"
    root.ok("POST", f"{SHOP}/{_collection(root, a={'email': MARKER, 'n': 1})}/rename", {"name": name})
    assert ann.ok("GET", f"{SHOP}/{name}/entities/a") == {"n": 1}


def test_a_later_role_of_the_same_name_has_no_grants(tenants: Tenants) -> None:
    root, role, definition = tenants.root, "/namespaces/brief/roles/member", {"collections": {"docs": READ}}
    for removal in (role, "/namespaces/brief?force=true"):
        root.ok("PUT", f"/entity/{urn('brief')}", {})
        root.ok("PUT", role, definition)
        ann, service = root.new_user("member brief"), root.new_user()
        root.ok("PUT", f"/access/users/{service.name}/grants/member?namespace=brief&act_as=true")
        root.ok("PUT", role, definition)
        ann.ok("GET", f"/entity/{urn('brief')}")
        root.ok("DELETE", removal)
        root.ok("PUT", f"/entity/{urn('brief')}", {})
        assert outcome(root("GET", role)) == "role_not_found"
        root.ok("PUT", role, definition)
        assert outcome(ann("GET", f"/entity/{urn('brief')}")) == "forbidden"
        assert "brief" not in root("GET", "/access/grants").text


_CHANGES: dict[str, Callable[[Caller, Caller], object]] = {
    "role": lambda root, ann: root.ok("PUT", f"{ROLES}/{_role_of(ann)}", {"collections": {"docs": READ | OWN}}),
    "attributes": lambda root, ann: root.ok("PUT", f"/access/users/{ann.name}/attributes", {"attributes": {"a": 2}}),
}


@pytest.mark.parametrize("change", _CHANGES)
def test_a_change_ends_what_began_before_it(tenants: Tenants, change: str) -> None:
    root, scan = tenants.root, {"namespace": "shop", "query": "FOR d IN docs RETURN d"}
    ann, bystander = (root.restricted({"docs": READ}, a=1) for _ in range(2))
    cursor, kept = (one.query(scan["query"], batch_size=1).json()["cursor"] for one in (ann, bystander))
    downloads = [ann.ok("POST", "/query/exports", scan)["path"], ann.ok("POST", f"{DOCS}/exports", {})["path"]]
    detached = "/query/detached/" + ann.ok("POST", "/query/detached", scan)["query_id"]
    wait_for(lambda: ann.ok("GET", detached)["state"] == "succeeded", "its end")
    assert ann.ok("GET", f"{detached}/rows")
    with RawConnection(tenants.port) as stream:
        stream.send(request("GET", f"{DOCS}/changes/stream?since=now&heartbeat_ms=20000", None, ann.headers))
        assert stream.reply(head=True).status == 200
        _CHANGES[change](root, ann)
        received = b""
        while not received.endswith(b"repeat the request"):
            received += stream.take(1)
            assert received.count(b"event: heartbeat") < 2, "the stream goes on"
    assert outcome(ann("POST", f"/query/cursor/{cursor}", {})) in ("forbidden", "cursor_not_found")
    assert [outcome(ann("GET", path)) for path in downloads] == ["export_not_found"] * 2
    assert outcome(ann("GET", f"{detached}/rows")) == "forbidden"
    bystander.ok("POST", f"/query/cursor/{kept}", {})
    bystander.ok("DELETE", f"/query/cursor/{kept}")


def test_changes_of_roles_and_attributes_are_audited(tenants: Tenants) -> None:
    tenants.root.restricted({"docs": READ | OWN}, tenant="acme")
    role, attributes = (
        tenants.root.ok("GET", f"/access/audit?operation={one}&limit=1")["items"][0]
        for one in ("setRole", "setUserAttributes")
    )
    assert (role["namespace"], attributes["details"]) == ("shop", {"attributes": '{"tenant":"acme"}'})
    assert OWN["where"] in role["details"]["collections.docs"]
