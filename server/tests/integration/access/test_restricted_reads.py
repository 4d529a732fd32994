"""Reads under row policies and hidden fields."""

from __future__ import annotations

import json

import pytest

from server.tests import restricted_reads as reads
from server.tests.access_client import Caller, outcome, urn
from server.tests.cluster.harness import until
from server.tests.integration.access.tenants import Tenants
from server.tests.restricted_reads import MASKED, OWN, rows

INDEXES = {
    "plain": [],
    "by_tenant": [{"fields": ["tenant"]}, {"fields": ["email"]}, {"fields": ["place"], "type": "geo"}],
    "covered": [
        {"fields": ["tenant", "n"], "stored": ["email"]},
        {"fields": ["n"]},
        {"fields": ["code"], "unique": True},
    ],
}


@pytest.fixture(scope="module")
def root(tenants: Tenants) -> Caller:
    for collection, indexes in INDEXES.items():
        reads.fill(tenants.root, collection, *indexes)
    return tenants.root


@pytest.mark.medium
@pytest.mark.parametrize("collection", INDEXES)
def test_callers_that_take_turns_each_see_their_own_rows_and_fields(root: Caller, collection: str) -> None:
    for caller, visible in reads.callers_of(root, collection):
        reads.check_direct_reads(caller, collection, visible)
        reads.check_queries(caller, collection, visible)


def test_a_hidden_document_is_missing_before_any_precondition(root: Caller) -> None:
    ann = root.restricted({"plain": MASKED}, tenant="t1")
    by_key = f"/namespaces/shop/collections/plain/entities/{urn('shop', 2)[-36:]}"
    for path in (f"/entity/{urn('shop', 2, 'plain')}", by_key):
        for method in ("GET", "HEAD"):
            for headers in ({"If_None_Match": "*"}, {"If_Match": '"1"'}, {}):
                response = ann(method, path, **headers)
                assert outcome(response) == "entity_not_found"
                assert "ETag" not in response.headers
    head, got = [ann(method, f"/entity/{urn('shop', 1, 'plain')}") for method in ("HEAD", "GET")]
    assert int(head.headers["Content-Length"]) == len(got.content)
    assert got.headers["Cache-Control"] == "no-store"


def test_the_result_cache_tells_callers_apart(root: Caller) -> None:
    text = "FOR d IN plain FOR i IN 1..2000 FILTER MD5(i) != d.code COLLECT t = d.tenant RETURN t"
    role = root.new_role({"plain": OWN})
    for tenant in ("t1", "t2"):
        caller = root.new_user(f"{role} shop", attributes={"tenant": tenant})
        assert rows(caller, text) == [tenant]
        until(lambda caller=caller: caller.query(text).json()["extra"]["stats"].get("from_cache"), "a cached result")
        assert rows(caller, text) == [tenant]


def test_a_response_does_not_tell_how_much_was_read(root: Caller) -> None:
    ann = root.restricted({"plain": OWN}, tenant="t1")
    for _ in range(3):  # in a worker, and inline
        stats = ann.query("FOR d IN plain FILTER d.n > 200 RETURN d.n").json()["extra"]["stats"]
        assert (stats["documents_scanned"], stats["documents_looked_up"], stats["memory_bytes_max"]) == (0, 0, 0)
        assert "routing" not in stats
    started = ann.ok("POST", "/query/detached", {"namespace": "shop", "query": "FOR d IN plain RETURN d.n"})
    path = f"/query/detached/{started['query_id']}"
    until(lambda: ann.ok("GET", path)["state"] == "succeeded", "the query")
    assert ann.ok("GET", path)["documents_read"] == 0
    assert sorted(ann.ok("GET", f"{path}/rows")["items"]) == list(range(1, reads.COUNT, reads.TENANTS))


def test_plans_profiles_and_samples_are_refused(root: Caller) -> None:
    ann, statement = (
        root.restricted({"plain": MASKED}, tenant="t1"),
        {"namespace": "shop", "query": "RETURN LENGTH(plain)"},
    )
    for refused, what in [
        (ann("POST", "/query/explain", statement), "EXPLAIN"),
        (ann("POST", "/query/aql", statement | {"options": {"profile": True}}), "a profile"),
        (ann("GET", "/namespaces/shop/collections/plain/fields"), "sampleFields"),
    ]:
        assert outcome(refused) == "forbidden"
        assert f"{what} is not available on 'plain'" in refused.json()["detail"]
    reader = root.restricted({"plain": {"allow": ["read"]}, "covered": MASKED}, tenant="t1")
    assert reader.ok("POST", "/query/explain", statement)["steps"]
    reader = root.restricted({"plain": {"allow": ["read"]}})
    assert reader.ok("POST", "/query/explain", statement)["steps"]
    assert reader.query("FOR d IN plain RETURN d").json()["extra"]["stats"]["documents_scanned"] == reads.COUNT


def test_a_role_that_only_inserts_reads_nothing(root: Caller) -> None:
    ann = root.restricted({"plain": {"allow": ["insert"]}})
    for _ in range(2):
        assert outcome(ann.query("FOR d IN plain RETURN d")) == "forbidden"
        assert rows(ann, f"RETURN DOCUMENT('plain/{urn('shop', 1)[-36:]}')") == [None]


def test_a_policy_holds_in_a_query_of_another_namespace(root: Caller) -> None:
    ann = root.new_user(f"{root.new_role({'plain': MASKED})} shop", "admin rival", attributes={"tenant": "t1"})
    ids = json.dumps([urn("shop", n, "plain") for n in (1, 2)])
    text = f"FOR id IN {ids} RETURN DOCUMENT(id).code + DOCUMENT(id).email"
    for _ in range(3):
        assert rows(ann, text, namespace="rival") == ["c1", 0]


def test_exports_scripts_and_saved_queries_have_the_callers_rights(root: Caller) -> None:
    ann, text = (
        root.restricted({"plain": MASKED}, tenant="t1"),
        "FOR d IN plain FILTER d.n < 20 SORT d.n RETURN [d.n, d.email]",
    )
    expected = [[1, None], [13, None]]
    export = ann.ok("POST", "/query/exports", {"namespace": "shop", "query": text, "format": "json"})
    assert ann.ok("GET", export["path"]) == expected
    export = ann.ok("POST", "/namespaces/shop/collections/plain/exports", {"format": "json"})
    assert [(one["tenant"], one.get("email")) for one in ann.ok("GET", export["path"])] == [("t1", None)] * 20
    script = {"namespace": "shop", "query": f"LET found = ({text}); RETURN found"}
    assert ann.ok("POST", "/transactions/script", script)["results"] == [expected]
    root.ok("PUT", "/namespaces/shop/queries/first", {"query": text})
    holder = ann.new_token(ann.name, namespaces=["shop"], saved_query="first")
    for caller in (ann, holder):
        assert caller.ok("GET", "/namespaces/shop/queries/first/rows.json")["results"] == expected


def test_a_prepared_statement_follows_a_changed_role(root: Caller) -> None:
    role, text = root.new_role({"by_tenant": OWN}), "FOR d IN by_tenant FILTER d.email == 'e1' RETURN d.n"
    ann = root.new_user(f"{role} shop", attributes={"tenant": "t1"})
    for policy, expected in [(OWN, [1]), (MASKED, []), ({"allow": ["read"]}, [1]), (OWN | {"where": "false"}, [])]:
        root.ok("PUT", f"/namespaces/shop/roles/{role}", {"collections": {"by_tenant": policy}})
        assert [rows(ann, text) for _ in range(3)] == [expected] * 3


def test_a_statement_reads_its_own_writes_under_an_index_on_a_hidden_tenant(root: Caller) -> None:
    reads.fill(root, "drafts", {"fields": ["tenant"]})
    ann = root.restricted({"drafts": OWN | {"allow": ["read", "update"], "hide": ["tenant"]}}, tenant="t1")
    root.ok("PUT", f"/entity/{urn('shop', 999, 'drafts')}", {"n": 999})  # like a written one, it shows no tenant
    text = f"UPDATE '{urn('shop', 1)[-36:]}' WITH {{n: -1}} IN drafts; FOR d IN drafts SORT d.n LIMIT 2 RETURN d.n"
    for _ in range(2):
        assert ann.ok("POST", "/transactions/script", {"namespace": "shop", "query": text})["results"] == [-1, 13]


def test_an_admin_learns_that_a_policy_lacks_its_index(root: Caller) -> None:
    role = root.new_role({"plain": OWN, "by_tenant": OWN, "covered": OWN | {"where": "doc.n > @auth.level"}})
    assert root.ok("GET", f"/namespaces/shop/roles/{role}")["warnings"] == [
        "no index of covered serves its where, so pages and counts test every document; "
        "only an equality or IN on an attribute can use an index",
        "no index of plain serves its where, so pages and counts test every document; "
        "create an index that begins with tenant",
    ]
    ann = root.new_user(f"{role} shop", "reader rival", attributes={"tenant": "t1"})
    rows(ann, "FOR slow IN plain SORT slow.code LIMIT 3 RETURN SLEEP(0.01)")

    def advice(caller: Caller) -> list[object]:
        statements = caller.ok("GET", "/query/slow")["statements"]
        return [one["suggested_indexes"] for one in statements if "FOR slow" in one["statement"]]

    until(lambda: advice(root) == [[{"collection": "plain", "fields": ["tenant", "code"]}]], "the advice")
    assert advice(ann) == [[]]
