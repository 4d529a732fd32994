"""Quotas on every path of one node. `cluster/test_quotas.py` has three nodes."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import msgspec
import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.cluster.harness import until
from server.tests.conformance import operations
from server.tests.integration.access.requests import Stage
from server.tests.integration.access.tenants import DOCS, Request, Tenants, running_query, send
from server.tests.integration.access.walk import error_of
from server.tests.integration.backup_cases import BYTES, CHUNK, plan
from server.tests.process import Node
from server.tests.uploads import ended, sent
from themis import DiskFull, ThemisClient
from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.plan import Plan
from themis_server.cli.admin import main

SHOP = "/access/quotas/shop"
LAB_DOCS = "/namespaces/lab/collections/docs"
HEADER_BYTES = 12
NOT_RATE_LIMITED = {
    *("deleteEntity", "deleteByKey", "batchDelete", "dropCollection", "dropIndex", "dropSchema", "dropGraph"),
    *("dropSavedQuery", "queryNext", "queryClose", "queryRunning", "queryStop", "querySlow", "createImport"),
    *("listDetachedQueries", "getDetachedQuery", "listDetachedQueryRows", "exportDetachedQuery"),
    *("getExport", "cancelExport"),
    *("listJobs", "getJob", "pauseJob", "resumeJob", "cancelJob"),
    "dropDownsamplingRule",
    "renewTransaction",
    "rollbackTransaction",
    *("getImport", "deleteImport", "sendImportPart", "previewImport", "cancelImport", "listImportRejects"),
    *("listGrants", "grantRole", "revokeRole", "removeRole", "listAuditEvents", "getQuota", "dropNamespace"),
}
"""Deletes, what continues a query or an import, and the management of access."""


def _declaring(code: str) -> list[str]:
    return [name for name, operation in operations().items() if code in operation.codes]


@pytest.fixture
def root(tenants: Tenants) -> Iterator[Caller]:
    yield tenants.root
    tenants.root.ok("DELETE", SHOP)


@pytest.fixture
def lab(root: Caller) -> Iterator[Callable[..., Any]]:
    """Create the namespace lab; the function sets its quota if given limits, and returns its usage."""
    root.ok("POST", "/namespaces", {"name": "lab"})
    yield lambda **limits: root.ok("PUT" if limits else "GET", "/access/quotas/lab", limits or None)["usage"]
    root.ok("DELETE", "/namespaces/lab?force=true")


def _one_request_left(root: Caller) -> None:
    root.ok(
        "PUT", SHOP, {"collections": 1000, "remove": ["requests_per_s"]}
    )  # without a rate, what was spent is forgotten
    root.ok("PUT", SHOP, {"requests_per_s": 1})


def _refusal(attempt: Callable[[], Any]) -> Any:
    """Return the first 429. Each attempt that passes uses up the rate again, however slow the machine is."""
    return next(reply for reply in (attempt() for _ in range(20)) if _status(reply) == 429)


def _status(reply: Any) -> int:
    return int(getattr(reply, "status", 0) or reply.status_code)


# Requests per second


def test_every_operation_on_a_namespace_is_rate_limited_or_exempt() -> None:
    served = json.loads((Path(__file__).parents[3] / "src/themis_server/_generated/openapi.json").read_text())
    scoped = {
        operation["operationId"]
        for item in served["paths"].values()
        for operation in item.values()
        if isinstance(operation, dict) and operation["x-themis-access"].get("scope") == "namespace"
    }
    assert scoped - NOT_RATE_LIMITED == set(_declaring("rate_limited"))


@pytest.mark.parametrize("operation_id", _declaring("rate_limited"))
def test_a_request_counts_once(tenants: Tenants, root: Caller, operation_id: str) -> None:
    with ExitStack() as cleanup:
        request = Stage(tenants, root, cleanup).request(operation_id)
        cleanup.callback(root.ok, "DELETE", SHOP)
        _one_request_left(root)
        assert error_of(send(tenants.port, root, operation_id, request)) == request.error
        refusal = _refusal(lambda: send(tenants.port, root, operation_id, request))
        assert (error_of(refusal), refusal.header("retry-after")) == ("rate_limited", "1")


@pytest.mark.parametrize("operation_id", sorted(NOT_RATE_LIMITED))
def test_the_exempt_pass_when_the_rate_is_used_up(tenants: Tenants, root: Caller, operation_id: str) -> None:
    with ExitStack() as cleanup:
        request = Stage(tenants, root, cleanup).request(operation_id)
        cleanup.callback(root.ok, "DELETE", SHOP)
        _one_request_left(root)
        _refusal(lambda: root("GET", DOCS))
        assert error_of(send(tenants.port, root, operation_id, request)) == request.error


def test_strangers_do_not_use_up_the_rate(tenants: Tenants, root: Caller) -> None:
    _one_request_left(root)
    for stranger in (tenants["nobody"], tenants["foreigner"], tenants["operator"]):
        for reply in (
            stranger("GET", f"/entity/{urn('shop')}"),
            stranger("GET", DOCS),
            stranger("POST", "/batch/get", {"urns": [urn("shop")]}),
            stranger("POST", "/write?db=shop", b"cpu v=1"),
            stranger.query("RETURN 1"),
        ) * 2:
            assert reply.status_code != 429
    assert outcome(tenants["reader"]("GET", f"/entity/{urn('shop')}")) == 200


def test_no_spelling_and_no_cache_escapes_the_rate(tenants: Tenants, root: Caller) -> None:
    reader, entity = tenants["reader"], urn("shop")
    lookup = f"RETURN DOCUMENT('{entity}').of"
    attempts: list[Callable[[], Any]] = [
        lambda: reader("GET", "/entity/" + entity.replace(":", "%3a").replace("shop", "%73hop")),
        lambda: reader("GET", "/entity/" + entity.replace("urn:themis", "URN:THEMIS")[:-1] + "%30"),
        lambda: reader("GET", "/namespaces/%73hop"),
        lambda: reader.query(lookup),
        lambda: reader.query(lookup, "elsewhere"),
        lambda: reader("POST", "/graph/traverse", {"start": entity, "namespace": "elsewhere"}),
    ]
    for attempt in attempts:
        root.ok("DELETE", SHOP)
        assert [outcome(attempt()) for _ in range(3)] == [200] * 3
        _one_request_left(root)
        problem = _refusal(attempt).json()
        assert (problem["quota"], problem["usage"], problem["limit"]) == ("requests_per_s", 1, 1)
    assert 'themis_quota_refusals_total{quota="requests_per_s"}' in root("GET", "/metrics").text


# Stored bytes and collections

WRITES = sorted(
    {*_declaring("quota_exceeded"), "batchPut"}
    - {"createCollection", "adminRestore", "adminRestoreChunk"}
    - {"copyFromHistory"}  # it needs a restore point: see below
    - {"undoWrite", "revertWrites"}  # they need a drop: see undo_cases.py
    - {"createIndex", "createNamespace", "truncateCollection"}  # their limit is the ids of a colocated namespace
    - {"deleteEntity", "deleteByKey", "startQuery", "settleQuery"}  # theirs is in test_idempotency_limits.py
)


@pytest.mark.parametrize("operation_id", WRITES)
def test_a_full_namespace_takes_no_write(tenants: Tenants, root: Caller, operation_id: str) -> None:
    larger = {"text": "x" * 200}
    with ExitStack() as cleanup:
        request = Stage(tenants, root, cleanup).request(operation_id)
        if operation_id in ("queryAql", "runScript"):
            request = Request({"namespace": "shop", "query": "FOR i IN 1..50 INSERT {} INTO docs"})
        elif operation_id in ("putEntity", "putByKey"):  # they replace a document
            request = replace(request, body=larger)
        elif operation_id in ("batchPut", "commitTransaction"):
            next(iter(request.body.values()))[0]["doc"] = larger
        elif operation_id == "nextValue":
            request = replace(request, at={**request.at, "sequence": "unused"})
        before = root.ok("PUT", SHOP, {"stored_bytes": 1})["usage"]["stored_bytes"]
        reply = send(tenants.port, root, operation_id, request)
        assert error_of(reply) == "quota_exceeded"
        assert reply.header("retry-after") is None
        assert f"'shop' has used {before:,} of its quota of 1 stored_bytes".encode() in reply.body
        assert root.ok("GET", SHOP)["usage"]["stored_bytes"] == before


def test_deletes_pass_and_free_the_quota(root: Caller, lab: Callable[..., Any]) -> None:
    document = b'{"text":"%b"}' % (b"x" * 77)
    size = len(document) + HEADER_BYTES
    lab(stored_bytes=5 * size)

    def put(number: int) -> int | str:
        return outcome(root("PUT", f"/entity/{urn('lab', number)}", document, Content_Type="application/json"))

    assert [put(number) for number in range(1, 7)] == [201] * 5 + ["quota_exceeded"]
    deletes = [
        lambda gone: root.ok("DELETE", f"/entity/{gone}"),
        lambda gone: root.ok("POST", "/batch/delete", {"urns": [gone]}),
        lambda gone: root.ok("POST", "/transactions", {"operations": [{"op": "delete", "urn": gone}]}),
        lambda gone: root.query(f"REMOVE '{gone[-36:]}' IN docs", "lab").raise_for_status(),
    ]
    for number, delete in enumerate(deletes, 1):
        delete(urn("lab", number))
        assert [put(10 + number), put(20)] == [201, "quota_exceeded"]
    root.ok("DELETE", "/namespaces/lab/collections/docs")
    assert put(20) == 201
    assert lab()["stored_bytes"] == size


@pytest.mark.parametrize("options", [{}, {"atomic": True}])
def test_writes_with_constraints_are_limited(root: Caller, lab: Callable[..., Any], options: dict[str, bool]) -> None:
    root.ok("PUT", f"/entity/{urn('lab')}", {"n": 0})
    root.ok("POST", "/namespaces/lab/collections/docs/indexes", {"fields": ["n"], "unique": True})
    lab(stored_bytes=1)
    assert outcome(root("PUT", f"/entity/{urn('lab', 2)}", {"n": 2})) == "quota_exceeded"
    assert (
        outcome(root.query("FOR d IN docs UPDATE d WITH {n: 30} IN docs", "lab", options=options)) == "quota_exceeded"
    )
    assert outcome(root.query("FOR d IN docs REMOVE d IN docs", "lab", options=options)) == 200


def test_a_copy_from_the_history_must_fit(root: Caller, lab: Callable[..., Any]) -> None:
    def copy() -> Any:
        body = {"new_name": "earlier", "collection": "docs", "to": datetime.now(UTC).isoformat()}
        return root("POST", "/namespaces/lab/history/copy", body)

    root.ok("PUT", f"/entity/{urn('lab')}", {"text": "x" * 200})
    lab(collections=1)
    until(lambda: outcome(copy()) == "quota_exceeded", "a restore point")
    lab(collections=9, stored_bytes=300)

    def has_failed() -> bool:  # the first point may lack the document
        path = f"/jobs/{copy().json()['job_id']}"
        until(lambda: "ended_at" in root.ok("GET", path), "the end of the job")
        root("DELETE", "/namespaces/lab/collections/earlier")
        return "quota" in root.ok("GET", path).get("error", "")

    until(has_failed, "a copy that exceeds the quota")


def test_a_schema_change_must_fit_with_its_collections_and_claims(root: Caller, lab: Callable[..., Any]) -> None:
    path, unique = "/namespaces/lab/schema-changes", [{"fields": ["n"], "unique": True}]
    docs = {"name": "docs", "model": "document", "load": True, "replace": True, "indexes": unique}
    root.ok("PUT", f"/entity/{urn('lab')}", {})
    lab(collections=1)
    assert outcome(root("POST", path, {"collections": [docs, {"name": "more", "model": "graph"}]})) == "quota_exceeded"
    begun = root.ok("POST", path, body := {"collections": [docs]})
    fill, commit = f"FOR n IN 1..100 INSERT {{n}} INTO `{begun['staging'][0]['name']}`", f"{path}/{begun['change_id']}"
    root.query(fill, "lab").raise_for_status()
    loaded = lab()["stored_bytes"]
    assert lab(stored_bytes=loaded + 100)["collections"] == 1
    assert outcome(root.query(fill, "lab")) == outcome(root("POST", f"{commit}/commit", body)) == "quota_exceeded"
    lab(stored_bytes=3 * loaded)
    root.ok("POST", f"{commit}/commit", body)
    until(lambda: root.ok("GET", commit)["state"] == "done", "the change")


def _index(root: Caller, **options: Any) -> None:
    root.ok("POST", f"{LAB_DOCS}/indexes", {"name": "by_n", "fields": ["n"], **options})
    until(lambda: root.ok("GET", f"{LAB_DOCS}/indexes")["items"][0]["state"] == "ready", "the index is built")


@pytest.mark.parametrize("feature", ["plain", "local", "global", "images"])
def test_over_its_quota_a_namespace_can_shrink_on_every_path(
    root: Caller, lab: Callable[..., Any], feature: str
) -> None:
    entity = urn("lab")
    root.ok("PUT", f"/entity/{entity}", {"n": 1, "t": "x" * 100})
    if feature == "global":
        _index(root, scope="global", unique=True)
    elif feature == "local":
        _index(root, stored=["t"])
    elif feature == "images":
        root.ok("PATCH", LAB_DOCS, {"options": {"change_images": True}})
    lab(stored_bytes=1)
    scan = "FOR d IN docs UPDATE d WITH @doc IN docs"
    writes: list[Callable[[Any], Any]] = [
        lambda doc: root("PUT", f"/entity/{entity}", doc),
        lambda doc: root("PATCH", f"/entity/{entity}", doc, Content_Type="application/merge-patch+json"),
        lambda doc: root("POST", "/batch/put", {"items": [{"urn": entity, "doc": doc}]}),
        lambda doc: root("POST", "/transactions", {"operations": [{"op": "put", "urn": entity, "doc": doc}]}),
        lambda doc: root.query(scan, "lab", params={"doc": doc}),
        lambda doc: root.query(scan, "lab", params={"doc": doc}, options={"atomic": True}),
        *[lambda doc: root.query(f"UPDATE '{entity[-36:]}' WITH @doc IN docs", "lab", params={"doc": doc})] * 3,
    ]
    for step, write in enumerate(writes):
        assert "quota_exceeded" in write({"n": 1, "t": "x" * (101 - step)}).text, step
        reply = write(smaller := {"n": step + 1, "t": "x" * (99 - step)})
        assert root.ok("GET", f"/entity/{entity}") == smaller, reply.text


def test_a_delete_makes_room_in_its_own_transaction(root: Caller, lab: Callable[..., Any]) -> None:
    root.ok("PUT", f"/entity/{urn('lab', 1)}", {"n": 1})
    lab(stored_bytes=lab()["stored_bytes"])
    for gone, expected in ((3, "quota_exceeded"), (1, 200)):
        move = [{"op": "delete", "urn": urn("lab", gone)}, {"op": "put", "urn": urn("lab", 2), "doc": {"n": 2}}]
        assert outcome(root("POST", "/transactions", {"operations": move})) == expected


@pytest.mark.parametrize("options", [{}, {"stored": ["m"]}, {"scope": "global"}, {"unique": True}])
def test_entries_copies_and_claims_count_exactly(
    root: Caller, lab: Callable[..., Any], options: dict[str, Any]
) -> None:
    def put(number: int) -> int | str:
        return outcome(root("PUT", f"/entity/{urn('lab', number)}", {"n": number}))

    put(1)
    document = lab()["stored_bytes"]
    _index(root, **options)
    before = lab()["stored_bytes"]
    put(2)
    each = lab()["stored_bytes"] - before
    assert each > document
    for spare, expected in ((-1, "quota_exceeded"), (0, 201)):
        lab(stored_bytes=before + 2 * each + spare)
        assert put(3) == expected
    assert outcome(root("POST", f"{LAB_DOCS}/indexes", {"fields": ["k"], **options})) == "quota_exceeded"
    root.ok("POST", f"{LAB_DOCS}/truncate")
    assert put(4) == 201


@pytest.mark.parametrize("options", [{"fields": ["tags[*]"]}, {"scope": "global", "unique": True}])
def test_an_index_must_fit_before_it_is_built(root: Caller, lab: Callable[..., Any], options: dict[str, Any]) -> None:
    root.query("FOR n IN 1..100 INSERT {n, tags: 1..n} INTO docs", "lab").raise_for_status()
    documents, body = lab()["stored_bytes"], {"name": "by_n", "fields": ["n"], **options}
    _index(root, **options)
    built = lab()["stored_bytes"]
    root.ok("DELETE", f"{LAB_DOCS}/indexes/by_n")
    assert lab(stored_bytes=built * 99 // 100)["stored_bytes"] == documents
    assert outcome(root("POST", f"{LAB_DOCS}/indexes", body)) == "quota_exceeded"
    lab(stored_bytes=built)
    root.ok("POST", f"{LAB_DOCS}/indexes", body)
    assert lab()["stored_bytes"] == pytest.approx(built, rel=0.01)  # also while it is being built


@pytest.mark.parametrize(
    ("options", "row_bytes"),
    [
        ({"type": "vector", "dimensions": 1000, "fields": ["embedding"]}, 3056),
        ({"type": "fulltext", "analyzer": "text_en"}, 1058),
    ],
)
def test_a_search_index_counts(root: Caller, lab: Callable[..., Any], options: dict[str, Any], row_bytes: int) -> None:
    document = {"n": "word " * 200}
    root.query(f"FOR n IN 1..20 INSERT {json.dumps(document)} INTO docs", "lab").raise_for_status()
    documents = lab()["stored_bytes"]
    total = documents + 20 * row_bytes
    lab(stored_bytes=total - 1)
    assert outcome(root("POST", f"{LAB_DOCS}/indexes", {"fields": ["n"], **options})) == "quota_exceeded"
    lab(stored_bytes=total)
    _index(root, **options)
    assert lab()["stored_bytes"] == total
    for spare, expected in ((-20, "quota_exceeded"), (20, 201)):
        lab(stored_bytes=total + total // 20 + spare)
        assert outcome(root("PUT", f"/entity/{urn('lab')}", document)) == expected
    root.ok("DELETE", f"{LAB_DOCS}/indexes/by_n")
    assert lab()["stored_bytes"] == pytest.approx(documents * 21 / 20, abs=20)


def test_concurrent_requests_create_an_index_once(root: Caller, lab: Callable[..., Any]) -> None:
    root.ok("PUT", f"/entity/{urn('lab')}", {"n": 1})
    lab(stored_bytes=1_000_000)
    with ThreadPoolExecutor(6) as pool:
        list(pool.map(lambda _: root.ok("POST", f"{LAB_DOCS}/indexes", {"fields": ["n"]}), range(6)))
    assert len(root.ok("GET", f"{LAB_DOCS}/indexes")["items"]) == 1


def test_the_indexes_of_constraints_must_fit(root: Caller, lab: Callable[..., Any]) -> None:
    root.ok("POST", "/namespaces/lab/collections", {"name": "links", "model": "graph"})
    root.query("FOR n IN 1..100 INSERT {_key: TO_STRING(n), parent: '1'} INTO docs", "lab").raise_for_status()
    root.query("FOR n IN 1..100 INSERT {_from: 'docs/1', _to: 'docs/2'} INTO links", "lab").raise_for_status()
    schema = {"schema": {}, "foreign_keys": [{"fields": ["parent"], "references": "docs"}]}
    edges = [{"collection": "links", "from": ["docs"], "to": ["docs"]}]
    graph = {"name": "net", "edge_definitions": edges, "integrity": True}
    for room, expected in ((2000, ["quota_exceeded"] * 2), (50_000, [200, 201])):
        lab(stored_bytes=lab()["stored_bytes"] + room)
        replies = root("PUT", f"{LAB_DOCS}/schema", schema), root("POST", "/namespaces/lab/graphs", graph)
        assert list(map(outcome, replies)) == expected


def test_a_small_document_with_many_entries_must_fit(root: Caller, lab: Callable[..., Any]) -> None:
    root.ok("PUT", f"/entity/{urn('lab')}", {})
    _index(root, fields=["text", "tags[*]"])
    lab(stored_bytes=200_000)
    for count, expected in ((500, "quota_exceeded"), (300, 200)):
        assert outcome(root("PUT", f"/entity/{urn('lab')}", {"text": "x" * 500, "tags": [*range(count)]})) == expected


@pytest.mark.parametrize("path", ["/namespaces/lab/queries/q", f"{LAB_DOCS}/schema"])
def test_definitions_count_and_can_shrink(root: Caller, lab: Callable[..., Any], path: str) -> None:
    def save(size: int) -> int | str:
        body = {"query": "x" * size} if "queries" in path else {"schema": {"description": "x" * size}}
        return outcome(root("PUT", path, body))

    root.ok("POST", "/namespaces/lab/collections", {"name": "docs", "model": "document"})
    lab(stored_bytes=5000)
    assert [save(5000), save(3000), save(4000)] == ["quota_exceeded", 200, 200]
    assert 4000 < lab(stored_bytes=1)["stored_bytes"] < 4300
    assert [save(4001), save(3999)] == ["quota_exceeded", 200]
    root.ok("DELETE", path)
    assert lab()["stored_bytes"] == 0


def test_concurrent_writers_do_not_overshoot_on_one_node(root: Caller, lab: Callable[..., Any]) -> None:
    lab(stored_bytes=20_000)
    with ThreadPoolExecutor(8) as pool:
        puts = pool.map(lambda n: outcome(root("PUT", f"/entity/{urn('lab', n)}", {"t": "x" * 480})), range(1, 81))
        assert set(puts) == {201, "quota_exceeded"}
    assert 15_000 < lab()["stored_bytes"] <= 20_000


def test_points_count_until_their_series_is_deleted(root: Caller, lab: Callable[..., Any]) -> None:
    def write(start: int) -> int | str:
        lines = "\n".join([f"cpu,host={host} v={n} {n}" for host in "ab" for n in range(start, start + 500)])
        return outcome(root("POST", "/write?db=lab", lines.encode()))

    assert write(0) == 204
    once = lab(stored_bytes=45_000)["stored_bytes"]
    assert 16_000 < once < 17_000  # a time and a value of 8 bytes each
    assert [write(500), write(1000)] == [204, "quota_exceeded"]
    assert 32_000 < lab()["stored_bytes"] < 34_000
    root.query("FOR s IN cpu FILTER s.host == 'a' REMOVE s IN cpu", "lab").raise_for_status()
    assert 16_000 < lab()["stored_bytes"] < 17_000
    assert write(1000) == 204


def test_collections_are_limited_however_they_are_created(root: Caller, lab: Callable[..., Any]) -> None:
    lab(collections=3)
    with ThreadPoolExecutor(6) as pool:
        puts = pool.map(lambda name: outcome(root("PUT", f"/entity/{urn('lab', 1, name)}", {})), "abcdef")
        assert sorted(map(str, puts)) == ["201"] * 3 + ["quota_exceeded"] * 3
    edges = [{"collection": "new", "from": ["new2"], "to": ["new2"]}]
    for reply in (
        root("POST", "/namespaces/lab/collections", {"name": "new", "model": "document"}),
        root("POST", "/namespaces/lab/graphs", {"name": "net", "edge_definitions": edges, "integrity": True}),
        root("POST", "/write?db=lab", b"new v=1"),
        root.query("INSERT {} INTO new", "lab"),
    ):
        assert outcome(reply) == "quota_exceeded", reply.text
        assert "3 of its quota of 3 collections; drop a collection" in reply.json()["detail"]
    first = root.ok("GET", "/namespaces/lab/collections")["items"][0]["name"]
    root.ok("DELETE", f"/namespaces/lab/collections/{first}")
    assert outcome(root("POST", "/write?db=lab", b"new v=1")) == 204


def test_an_import_counts_once_and_stops_when_the_namespace_is_full(
    node: Node, root: Caller, lab: Callable[..., Any]
) -> None:
    with ThemisClient(node.endpoint, "lab", token=root.token) as db:
        for limits, state in (
            ({"stored_bytes": 10}, "failed"),
            ({"requests_per_s": 1, "remove": ["stored_bytes"]}, "done"),
        ):
            lab(**limits)
            status = ended(db, db.start_import(sent(db, b"a,b\n1,2\n3,4\n"), "rows", namespace="lab"))
            assert status.state == state
            assert state == "done" or "quota of 10 stored_bytes" in str(status.error)


def test_a_restore_may_exceed_the_quota_and_keeps_it(root: Caller) -> None:
    def restore() -> Any:
        whole = encode_json(msgspec.structs.replace(decode_json(plan("restored"), Plan), is_partial=False))
        return root("POST", "/api/admin/restores?overwrite=true", whole, **BYTES)

    root.ok("POST", "/namespaces", {"name": "spec", "options": {"auto_create_collections": False}})
    limits = root.ok("PUT", "/access/quotas/spec", {"collections": 0, "stored_bytes": 1})["limits"]
    root.ok("POST", f"/api/admin/restores/{restore().json()['restore_id']}/chunks", CHUNK, **BYTES)
    collections, stored_bytes = restore().json()["notes"]
    assert "uses 1 of its quota of 0 collections" in collections
    assert "of its quota of 1 stored_bytes" in stored_bytes
    assert root.ok("GET", "/namespaces/spec")["options"] == {"auto_create_collections": True}
    assert root.ok("GET", "/access/quotas/spec")["limits"] == limits
    root.ok("DELETE", "/namespaces/spec?force=true")
    root.ok("POST", "/namespaces", {"name": "spec"})
    assert root.ok("GET", "/access/quotas/spec")["limits"] == {}


# Concurrent queries, clients and modes


@pytest.mark.parametrize(
    "operation_id", ["queryAql", "startQuery", "createExport", "graphPaths", "queryPoints", "prometheusRead"]
)
def test_a_running_query_counts_and_an_idle_cursor_does_not(tenants: Tenants, root: Caller, operation_id: str) -> None:
    root.ok("PUT", SHOP, {"concurrent_queries": 1})
    cursor = root.query("FOR d IN docs RETURN d", batch_size=1).json()["cursor"]
    with ExitStack() as cleanup, ExitStack() as running:
        cleanup.callback(root.ok, "DELETE", f"/query/cursor/{cursor}")
        request = Stage(tenants, root, cleanup).request(operation_id)
        running.enter_context(running_query(root))
        if operation_id == "queryAql":
            body = {"namespace": "shop", "query": "RETURN SLEEP(0)", "options": {"consistency": "snapshot"}}
            request = replace(request, body=body)
        elif operation_id == "graphPaths":  # a text that has run before runs inline, and takes no place
            request = replace(request, body={"start": urn("shop"), "target": urn("shop", 2), "direction": "inbound"})
        problem = send(tenants.port, root, operation_id, request).json()
        assert (problem["code"], problem["quota"], problem["usage"]) == ("rate_limited", "concurrent_queries", 1)
        assert outcome(tenants["foreigner"].query("RETURN SLEEP(0)")) == 200
        running.close()
        reply = send(tenants.port, root, operation_id, request)
        assert error_of(reply) == ""
        if operation_id == "createExport":
            root("GET", reply.json()["path"])
        until(lambda: not root.ok("GET", SHOP)["usage"]["concurrent_queries"], "a detached query has ended")


@pytest.mark.parametrize("kind", ["import", "export"])
def test_a_tenant_leaves_imports_and_exports_for_others(tenants: Tenants, kind: str) -> None:
    def begin(caller: Caller, namespace: str) -> int | str:
        if kind == "import":
            reply = caller("POST", "/imports", {"file_name": "rows.json", "size": 7})
        else:
            reply = caller("POST", "/query/exports", {"query": "RETURN 1", "namespace": namespace})
        if reply.is_success:
            made = reply.json()
            cleanup.callback(
                caller, *(("GET", made["path"]) if kind == "export" else ("DELETE", f"/imports/{made['import_id']}"))
            )
        return outcome(reply)

    with ExitStack() as cleanup:
        outcomes = {begin(tenants["writer"], f"invented{number}") for number in range(50)}
        assert outcomes == {201, "import_limit" if kind == "import" else "too_many_requests"}
        assert begin(tenants["foreigner"], "shop") == 201


def test_the_sdk_retries_a_rate_refusal_but_not_a_full_namespace(
    node: Node, root: Caller, lab: Callable[..., Any]
) -> None:
    with ThemisClient(node.endpoint, "lab", token=root.token) as db:
        lab(requests_per_s=1)
        for key in ("a", "b"):
            db.put("document", "docs", key, {})
        lab(stored_bytes=1, remove=["requests_per_s"])
        with pytest.raises(DiskFull) as raised:
            db.put("document", "docs", "c", {})
        assert (raised.value.code, raised.value.attempts, raised.value.outcome_unknown) == ("quota_exceeded", 1, False)


@pytest.mark.parametrize("mode", ["open", "observe"])
def test_quotas_hold_without_enforcement(tenants: Tenants, root: Caller, mode: str) -> None:
    root.ok("PUT", SHOP, {"stored_bytes": 1, "requests_per_s": 1})
    root.ok("PUT", "/access/mode", {"mode": mode})
    try:
        _refusal(lambda: tenants["nobody"]("GET", DOCS))
        root.ok("PUT", SHOP, {"remove": ["requests_per_s"]})
        assert outcome(tenants["nobody"]("PUT", f"/entity/{urn('shop', 999_999)}", {})) == "quota_exceeded"
    finally:
        root.ok("PUT", "/access/mode", {"mode": "enforced"})


@pytest.mark.usefixtures("lab")
def test_the_command_line(
    node: Node, root: Caller, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def quota(*arguments: str) -> str:
        assert main(["quota", *arguments, "--endpoint", node.endpoint]) == 0
        return capsys.readouterr().out

    monkeypatch.setenv("THEMIS_TOKEN", root.token)
    assert "0 B of 1.5 GiB  0 of 7" in quota("set", "lab", "--stored-bytes", "1.5GiB", "--collections", "7")
    quota("set", "lab", "--collections", "none", "--requests-per-s", "9")
    assert json.loads(quota("show", "lab", "-o", "json"))["limits"] == {"stored_bytes": 3 << 29, "requests_per_s": 9}
    quota("set", "lab", "--stored-bytes", "500 mb")
    assert "0 B of 500 MB" in quota("list")
    quota("clear", "lab")
    assert quota("list") == "no namespace has a quota\n"
    for size in ("1.5", "-1", "10G", "1e3"):
        with pytest.raises(SystemExit):
            main(["quota", "set", "lab", "--stored-bytes", size])
