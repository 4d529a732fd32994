"""Ways to a tenant's data that one request for each operation does not cover."""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import AsyncIterator
from contextlib import ExitStack, asynccontextmanager
from typing import Any

import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import DOCS, MARKER, Tenants, running_query
from themis import AsyncThemisClient, ThemisError
from themis_cli.assistants.backend import ToolBackend
from tools.waiting import wait_for

_VARYING = re.compile(r'shop|void|"(request_id|query_id|write_id|execution_time_s|memory_bytes_max|_rev)":[^,}]*')
_HEAVY = "LET n = SUM(FOR i IN 1..100000 RETURN i * i) "
"""Makes a query slow enough for the result cache."""


def _seen(caller: Caller, method: str, path: str, body: object = None) -> str:
    text = caller(method, path, body).text
    assert MARKER not in text
    return _VARYING.sub("", text)


def _query(text: str, namespace: str = "rival", **params: object) -> dict[str, Any]:
    return {"query": text, "namespace": namespace, "params": params}


@pytest.fixture(scope="module")
def bridges(tenants: Tenants) -> None:
    """Edges of rival that lead to shop, and to a namespace that does not exist."""
    for namespace in ("shop", "void"):
        edge = {"_from": urn("rival"), "_to": urn(namespace)}
        tenants["foreigner"].ok("PUT", f"/entity/{urn('rival', 1, f'to_{namespace}', 'graph')}", edge)


@pytest.mark.usefixtures("bridges")
@pytest.mark.parametrize(
    "text",
    [
        "RETURN DOCUMENT('{urn}')",
        "RETURN DOCUMENT(['{urn}'])",
        "FOR d IN docs LIMIT 1 RETURN DOCUMENT(CONCAT('urn:themis:document:', '{namespace}', ':docs:{uuid}')).of",
        "RETURN CALL('DOCUMENT', '{urn}')",
        "FOR e IN to_{namespace} RETURN DOCUMENT(e._to)",
        "FOR v IN OUTBOUND '{start}' to_{namespace} RETURN v",
        "FOR v, e, p IN 1..2 ANY '{start}' to_{namespace} RETURN p.vertices",
        "FOR v IN 0..1 INBOUND '{urn}' to_{namespace} RETURN v",
        "FOR v IN OUTBOUND SHORTEST_PATH '{start}' TO '{urn}' to_{namespace} RETURN v",
        "FOR p IN OUTBOUND K_SHORTEST_PATHS '{start}' TO '{urn}' to_{namespace} RETURN p.vertices",
        "FOR v, score IN PAGERANK(to_{namespace}) RETURN [v, score]",
        _HEAVY + "FOR v IN OUTBOUND '{start}' to_{namespace} RETURN [n, v]",
    ],
)
def test_a_query_finds_nothing_behind_a_foreign_urn(tenants: Tenants, text: str) -> None:
    foreign, absent = [
        _query(text.format(namespace=name, urn=urn(name), uuid=urn(name)[-36:], start=urn("rival")))
        for name in ("shop", "void")
    ]
    for _ in range(3):
        assert MARKER in tenants["neighbor"]("POST", "/query/aql", foreign).text
    for caller in (tenants["foreigner"], tenants["elsewhere"]):
        seen = [json.loads(caller("POST", "/query/aql", body).text) for body in (foreign, absent, foreign)]
        assert MARKER not in str(seen)
        assert seen[0]["results"] == seen[1]["results"] == seen[2]["results"]


@pytest.mark.usefixtures("bridges")
def test_traversals_paths_and_exports_end_at_a_foreign_urn(tenants: Tenants) -> None:
    def answers(caller: Caller, name: str) -> list[str]:
        start = {"start": urn("rival"), "edge_type": f"to_{name}"}
        download = caller.ok("POST", "/query/exports", _query(f"RETURN DOCUMENT('{urn(name)}')"))["path"]
        return [
            _VARYING.sub("", response.text)
            for response in (
                caller("POST", "/graph/traverse", start),
                caller("POST", "/graph/paths", start | {"target": urn(name)}),
                tenants["nobody"]("GET", download),
            )
        ]

    absent = answers(tenants["foreigner"], "void")
    assert all(map(str.__ne__, answers(tenants["neighbor"], "shop"), absent))
    assert answers(tenants["foreigner"], "shop") == absent


@pytest.mark.parametrize(
    "text",
    [
        f"FOR d IN docs FILTER d._key == '{urn('shop')[-36:]}' RETURN d.of",
        "RETURN DOCUMENT('docs/named').of",
        "FOR d IN vectors SORT APPROX_NEAR_COSINE(d.embedding, [1, 2]) DESC LIMIT 1 RETURN d.of",
        "FOR d IN docs COLLECT of = d.of RETURN of",
        f"FOR v IN OUTBOUND '{urn('shop')}' GRAPH 'net' RETURN v.of",
        "RETURN COLLECTIONS()",
        "RETURN LENGTH(docs)",
        "FOR p IN POINTS(cpu) RETURN p",
    ],
)
def test_a_repeated_query_is_not_answered_in_a_foreign_namespace(tenants: Tenants, text: str) -> None:
    for _ in range(4):
        own = tenants["reader"].ok("POST", "/query/aql", _query(text, "shop"))
    for path in ("/query/aql", "/query/explain"):
        foreign, absent = [_seen(tenants["foreigner"], "POST", path, _query(text, name)) for name in ("shop", "void")]
        assert foreign == absent
    assert tenants["foreigner"].query(text).json().get("results") != own["results"]


def test_naming_a_foreign_graph_is_audited_as_a_refusal(tenants: Tenants) -> None:
    text = f"FOR v IN OUTBOUND '{urn('shop')}' GRAPH 'net' RETURN v"
    request_id = tenants["foreigner"]("POST", "/query/aql", _query(text, "shop")).headers["x-request-id"]

    def refused_in() -> set[str]:
        events = tenants.root.ok("GET", f"/access/audit?user={tenants['foreigner'].name}&kind=refused")["items"]
        return {one["namespace"] for one in events if one["request_id"] == request_id}

    assert wait_for(refused_in, "the event", 10) == {"shop"}


@pytest.mark.parametrize("members", [{"op": "find"}, {"op": "find", "filter": {"of": "x"}}, {"op": "count"}])
def test_a_foreign_namespace_does_not_pass_for_an_empty_one(tenants: Tenants, members: dict[str, Any]) -> None:
    response = tenants["foreigner"]("POST", "/documents/read", {"namespace": "shop", "collection": "docs", **members})
    assert response.json().get("code") == "namespace_not_found"


def test_a_cached_result_is_not_served_to_a_foreigner(tenants: Tenants) -> None:
    text = _HEAVY + "FOR d IN docs RETURN [n, d.of]"
    wait_for(lambda: tenants["reader"].query(text).json()["extra"]["stats"].get("from_cache"), "a cached result")
    foreign, absent = [_seen(tenants["foreigner"], "POST", "/query/aql", _query(text, one)) for one in ("shop", "void")]
    assert foreign == absent


@pytest.mark.parametrize(
    "text",
    [
        "INSERT {} INTO docs",
        "INSERT {} INTO fresh",
        "INSERT {_key: 'named'} INTO docs OPTIONS {overwriteMode: 'update'} RETURN OLD",
        "UPDATE 'named' WITH {} IN docs RETURN OLD",
        "REPLACE 'named' WITH {} IN docs RETURN OLD",
        "REMOVE 'named' IN docs OPTIONS {ignoreErrors: true} RETURN OLD",
        "UPSERT {_key: 'named'} INSERT {} UPDATE {} IN docs RETURN OLD",
        "LET gone = (FOR d IN docs REMOVE d IN docs RETURN OLD) RETURN gone",
        "FOR d IN docs FILTER d.never REMOVE d IN docs OPTIONS {exclusive: true}",
    ],
)
def test_only_a_writer_writes_or_locks_by_query(tenants: Tenants, text: str) -> None:
    before = tenants.state()
    for name in ("reader", "read_only", "neighbor"):
        for key in ({}, {"Idempotency_Key": f"{name}-{zlib.crc32(text.encode())}"}):
            assert outcome(tenants[name]("POST", "/query/aql", _query(text, "shop"), **key)) == "forbidden", name
    foreign, absent = [_seen(tenants["foreigner"], "POST", "/query/aql", _query(text, one)) for one in ("shop", "void")]
    assert foreign == absent
    assert tenants.state() == before


def test_a_write_in_one_namespace_does_not_reach_another_by_urn(tenants: Tenants) -> None:
    before = tenants.state()
    for name in ("foreigner", "neighbor"):
        for text in ("REMOVE @urn IN docs OPTIONS {ignoreErrors: true}", "UPDATE {_id: @urn} WITH {} IN docs"):
            _seen(tenants[name], "POST", "/query/aql", _query(f"{text} RETURN OLD", urn=urn("shop", 20)))
    assert tenants.state() == before


@pytest.mark.parametrize(
    "operation",
    [
        {"op": "check", "if_match": 0},
        {"op": "check", "if_match": 1},
        {"op": "put", "doc": {}, "if_match": 0},
        {"op": "patch", "doc": {}},
        {"op": "delete"},
    ],
)
def test_a_transaction_is_refused_whole_for_one_foreign_operation(tenants: Tenants, operation: dict[str, Any]) -> None:
    def commit(namespace: str) -> dict[str, Any]:
        own = {"op": "put", "urn": urn("rival", 99), "doc": {}}
        return {"operations": [own, operation | {"urn": urn(namespace)}]}

    before = tenants.state()
    foreign, absent = [_seen(tenants["foreigner"], "POST", "/transactions", commit(one)) for one in ("shop", "void")]
    assert foreign == absent
    if operation["op"] != "check":
        assert outcome(tenants["neighbor"]("POST", "/transactions", commit("shop"))) == "forbidden"
    assert outcome(tenants["foreigner"]("GET", f"/entity/{urn('rival', 99)}")) == "entity_not_found"
    assert tenants.state() == before


def test_conditions_tell_a_foreigner_no_version(tenants: Tenants) -> None:
    etag = tenants["reader"]("GET", f"/entity/{urn('shop')}").headers["ETag"]
    for method, header in (
        ("GET", {"If_None_Match": etag}),
        ("PUT", {"If_None_Match": "*"}),
        ("PUT", {"If_Match": etag}),
    ):
        response = tenants["foreigner"](method, f"/entity/{urn('shop')}", {} if method == "PUT" else None, **header)
        assert (outcome(response), response.headers.get("ETag")) == ("namespace_not_found", None)


def test_constraints_tell_a_foreigner_nothing(tenants: Tenants) -> None:
    for name, namespace in (("admin", "shop"), ("foreigner", "rival")):
        caller, path = tenants[name], f"/namespaces/{namespace}/collections/accounts"
        caller.ok("PUT", f"{path}/entities/{name}", {"mail": "ann", "of": name})
        caller.ok("POST", f"{path}/indexes", {"name": "mail", "fields": ["mail"], "unique": True})
        wait_for(lambda c=caller, p=path: c.ok("GET", f"{p}/indexes/mail")["state"] == "ready", "the index")
    foreigner = tenants["foreigner"]
    duplicate = foreigner("PUT", "/namespaces/rival/collections/accounts/entities/again", {"mail": "ann"})
    assert (duplicate.status_code, "shop" in duplicate.text) == (409, False)
    definition = {"collection": "checked", "from": ["docs"], "to": ["docs"]}
    foreigner.ok(
        "POST",
        "/namespaces/rival/graphs",
        {"name": "strict", "edge_definitions": [definition], "integrity": True},
    )
    for path, body in (
        ("/namespaces/{}/collections/accounts/entities/again", '{"mail": "ann"}'),
        (f"/entity/{urn('rival', 1, 'checked', 'graph')}", json.dumps({"_from": urn("rival"), "_to": urn("{}")})),
    ):
        foreign, absent = [
            _seen(foreigner, "PUT", path.replace("{}", one), json.loads(body.replace("{}", one)))
            for one in ("shop", "void")
        ]
        assert foreign == absent


def test_the_cursors_and_positions_of_listings_grant_nothing(tenants: Tenants) -> None:
    cursor = tenants["reader"].ok("GET", f"{DOCS}/entities?limit=1")["cursor"]
    position = tenants["reader"].ok("GET", f"{DOCS}/changes?since=start")["position"]
    for part in (f"entities?cursor={cursor}", f"changes?since={position}"):
        assert MARKER in tenants["reader"]("GET", f"{DOCS}/{part}").text
        assert outcome(tenants["foreigner"]("GET", f"{DOCS}/{part}")) == "namespace_not_found"
        assert tenants["foreigner"]("GET", f"/namespaces/rival/collections/docs/{part}").status_code in (400, 410)


def test_an_idempotency_key_replays_only_for_its_user_while_it_may_write(tenants: Tenants) -> None:
    ann, body = tenants.root.new_user("writer shop"), _query("UPDATE 'named' WITH {} IN docs RETURN OLD", "shop")
    for _ in range(2):
        assert MARKER in ann("POST", "/query/aql", body, Idempotency_Key="once").text
    assert "Idempotency-Replayed" not in tenants["writer"]("POST", "/query/aql", body, Idempotency_Key="once").headers
    read_only = tenants.root.new_token(ann.name, read_only=True)
    assert outcome(read_only("POST", "/query/aql", body, Idempotency_Key="once")) == "forbidden"
    tenants.root.ok("PUT", f"/access/users/{ann.name}/grants/writer?namespace=rival")
    narrowed = tenants.root.new_token(ann.name, namespaces=["rival"])
    assert MARKER not in narrowed("POST", "/query/aql", body, Idempotency_Key="once").text


def test_a_saved_query_runs_with_the_rights_of_its_caller(tenants: Tenants) -> None:
    tenants.root.ok("PUT", "/namespaces/rival/queries/spy", {"query": f"RETURN DOCUMENT('{urn('shop')}')"})
    saved = {one["name"]: one for one in tenants["foreigner"].ok("GET", "/namespaces/rival/queries")["items"]}
    assert tenants["foreigner"].query(saved["spy"]["query"], "rival").json()["results"] == [None]


def test_metrics_name_no_tenant_collection_or_user(tenants: Tenants) -> None:
    tenants["foreigner"]("GET", DOCS)
    for path in ("/metrics", "/api/admin/metrics", "/api/admin/history"):
        assert not re.search(r"\b(shop|rival|links|user\d+)\b", tenants["scraper"]("GET", path).text), path


def test_a_namespace_is_created_only_by_an_admin_of_all(tenants: Tenants) -> None:
    early = tenants.root.new_user("admin later")
    for method, path, body in (
        ("PUT", f"/entity/{urn('later')}", {}),
        ("POST", "/namespaces/later/collections", {"name": "docs", "model": "document"}),
        ("POST", "/namespaces/later/schema-changes", {"collections": [{"name": "docs", "model": "document"}]}),
        (
            "POST",
            "/namespaces/later/graphs",
            {"name": "net", "edge_definitions": [{"collection": "links", "from": ["docs"], "to": ["docs"]}]},
        ),
    ):
        assert outcome(early(method, path, body)) == "namespace_not_found", path
    assert outcome(tenants.root("GET", "/namespaces/later")) == "namespace_not_found"


@pytest.mark.parametrize(("grant", "code"), [("reader shop", "forbidden"), ("admin later", "namespace_not_found")])
def test_a_transaction_is_evaluated_only_if_its_caller_may_create_its_collections(tenants, grant, code):
    check = {"op": "check", "urn": urn(grant.split()[1], 1, "uncreated"), "if_match": 0}
    conflicting = {"op": "put", "urn": urn("rival", 99), "doc": {}, "if_match": 7}
    caller = tenants.root.new_user("writer rival", grant)
    assert outcome(caller("POST", "/transactions", {"operations": [check, conflicting]})) == code


def test_a_writer_creates_only_the_collection_that_its_first_write_would(tenants: Tenants) -> None:
    tenants.root.ok("POST", "/namespaces", {"name": "closed", "options": {"auto_create_collections": False}})
    writer, plain = tenants.root.new_user("writer shop", "writer closed"), {"name": "made", "model": "document"}
    assert outcome(writer("POST", "/namespaces/closed/collections", plain)) == "forbidden"
    assert outcome(tenants["neighbor"]("POST", "/namespaces/shop/collections", plain)) == "forbidden"
    assert outcome(writer("POST", "/namespaces/shop/collections", plain)) == 201


def test_a_new_tenant_does_not_inherit_the_grants_of_a_dropped_namespace(tenants: Tenants) -> None:
    root = tenants.root
    root.ok("PUT", f"/entity/{urn('reused')}", {})
    former = root.new_user("admin reused", "reader shop")
    assert outcome(root("DELETE", "/namespaces/reused")) == "namespace_not_empty"
    former.ok("GET", f"/entity/{urn('reused')}")
    root.ok("DELETE", "/namespaces/reused?force=true")
    root.ok("PUT", f"/entity/{urn('reused')}", {})
    assert outcome(former("GET", f"/entity/{urn('reused')}")) == "namespace_not_found"
    assert [one["namespace"] for one in former.ok("GET", "/access/caller")["grants"]] == ["shop"]


def test_an_empty_foreign_namespace_looks_absent(tenants: Tenants) -> None:
    tenants.root.ok("POST", "/namespaces", {"name": "empty"})
    assert outcome(tenants["foreigner"]("POST", "/graph/traverse", {"start": urn("empty")})) == "namespace_not_found"


def test_a_read_only_token_cannot_use_up_the_idempotency_key_of_its_user(tenants: Tenants) -> None:
    # One writes nothing, and one needs a large transaction.
    texts = ("FOR d IN docs FILTER d.never REMOVE d IN docs", "FOR i IN 1..30000 INSERT {} INTO docs")
    other = _query("UPDATE 'named' WITH {} IN docs", "shop")
    for key, text in zip(("idle", "large"), texts, strict=True):
        tenants["read_only"]("POST", "/query/aql", _query(text, "shop"), Idempotency_Key=key)
        assert outcome(tenants["cluster"]("POST", "/query/aql", other, Idempotency_Key=key)) == 200


def test_an_import_is_hidden_from_other_writers_of_its_namespace(tenants: Tenants) -> None:
    path = "/imports/" + tenants["writer"].ok("POST", "/imports", {"file_name": "a.json", "size": 7})["import_id"]
    assert [outcome(tenants[name]("GET", path)) for name in ("writer", "admin")] == [200, "import_not_found"]
    tenants["writer"].ok("DELETE", path)


def test_a_foreigner_neither_sees_nor_spends_a_quota(tenants: Tenants) -> None:
    tenants.root.ok("PUT", "/access/quotas/shop", {"requests_per_s": 1, "concurrent_queries": 1})
    with ExitStack() as cleanup:
        cleanup.callback(tenants.root.ok, "DELETE", "/access/quotas/shop")
        cleanup.enter_context(running_query(tenants["reader"]))
        for _ in range(5):
            foreign, absent = [
                _seen(tenants["foreigner"], "POST", "/query/aql", _query("FOR d IN docs RETURN d", one))
                for one in ("shop", "void")
            ]
            assert foreign == absent
            assert outcome(tenants["foreigner"]("GET", f"/entity/{urn('shop')}")) == "namespace_not_found"
            assert outcome(tenants["foreigner"]("POST", "/batch/get", {"urns": [urn("shop")]})) == 200


def test_the_audit_log_shows_an_admin_only_its_namespaces(tenants: Tenants) -> None:
    tenants["admin"].ok("PATCH", "/namespaces/shop", {"options": {}})
    wait_for(lambda: "shop" in tenants["admin"]("GET", "/access/audit?operation=alterNamespace").text, "the event")
    assert "shop" not in tenants["foreigner"]("GET", "/access/audit?operation=alterNamespace").text


async def test_an_assistant_has_the_rights_of_its_token_even_if_it_may_write(tenants: Tenants) -> None:
    @asynccontextmanager
    async def tools(name: str) -> AsyncIterator[ToolBackend]:
        url = f"http://127.0.0.1:{tenants.port}"
        async with AsyncThemisClient(url, namespace="shop", token=tenants[name].token) as client:
            yield ToolBackend(client, may_write=True)

    async with tools("read_only") as reading:
        assert MARKER in str(await reading.collections(None))
        with pytest.raises(ThemisError, match="needs the role writer"):
            await reading.query("INSERT {} INTO docs", None, None)
    async with tools("foreigner") as foreign:
        listed = await foreign.collections(None)
        assert listed == {"namespace": "shop", "collections": [], "other_namespaces": ["rival"]}
        assert MARKER not in str(await foreign.query(f"RETURN DOCUMENT('{urn('shop')}')", None, "rival"))


def test_a_graph_without_collections_is_not_found_inline_by_a_foreigner(tenants: Tenants) -> None:
    tenants["admin"].ok("POST", "/namespaces/shop/graphs", {"name": "bare", "edge_definitions": []})
    text = f"FOR v IN OUTBOUND '{urn('rival')}' GRAPH 'bare' RETURN v"
    for _ in range(4):
        tenants["neighbor"].ok("POST", "/query/aql", _query(text, "shop"))
    foreign, absent = [_seen(tenants["foreigner"], "POST", "/query/aql", _query(text, one)) for one in ("shop", "void")]
    assert foreign == absent


@pytest.mark.parametrize(
    "text",
    [
        "INSERT {} INTO docs",
        "UPDATE 'named' WITH {n: 1} IN docs RETURN OLD",
        "UPSERT {_key: 'named'} INSERT {} UPDATE {} IN docs RETURN OLD",
    ],
)
def test_a_write_that_runs_inline_needs_a_writer_too(tenants: Tenants, text: str) -> None:
    for name in ("neighbor", "read_only", "foreigner"):
        for _ in range(20):  # a refusal may send the next ones to a worker
            tenants["writer"].ok("POST", "/query/aql", _query(text, "shop"))
        before = tenants.state()
        response = tenants[name].query(text)
        assert (response.is_error, MARKER in response.text) == (True, False), name
        assert tenants.state() == before
