"""Every operation of the specification against a real process: each success, and each error it declares."""

from __future__ import annotations

import itertools
import json
import re
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from server.tests.conformance import SpecClient, SpecOperation, check_problem, check_reply, operations
from server.tests.integration import cases
from server.tests.integration.access_cases import ACCESS_CASES, ACCESS_ELSEWHERE, access_writes
from server.tests.integration.agent_cases import AGENT_CASES, LINE, MESSAGE, SAMPLE, TEXT
from server.tests.integration.backup_cases import BACKUP_CASES, BYTES, CHUNK, begun, plan
from server.tests.integration.cases import BODIES, DOCUMENTS, Case, Stage, name, urn
from server.tests.integration.change_cases import CHANGE_CASES
from server.tests.integration.document_cases import DOCUMENT_CASES, upsert
from server.tests.integration.file_cases import FILE_CASES
from server.tests.integration.graph_cases import GRAPH_CASES
from server.tests.integration.index_cases import INDEX_CASES
from server.tests.integration.job_cases import JOB_CASES, JOB_CONTROLS, running_job
from server.tests.integration.key_cases import KEY_CASES
from server.tests.integration.query_cases import QUERY_CASES
from server.tests.integration.rebalance_cases import OF_A_REBALANCE, REBALANCE_CASES, RESHARDING_WRITES
from server.tests.integration.saved_cases import SAVED_CASES
from server.tests.integration.schema_cases import SCHEMA_CASES
from server.tests.integration.schema_change_cases import LOAD, SCHEMA_CHANGE_CASES, load_entities, loading
from server.tests.integration.series_cases import SERIES_CASES, new_rule
from server.tests.integration.transaction_cases import TRANSACTION_CASES
from server.tests.integration.undo_cases import UNDO_CASES
from server.tests.process import Fleet, Node
from server.tests.rawhttp import RawConnection, Reply, exchange, request
from tools.waiting import wait_for

CASES = [
    *cases.CASES,
    *KEY_CASES,
    *TRANSACTION_CASES,
    *DOCUMENT_CASES,
    *QUERY_CASES,
    *GRAPH_CASES,
    *SAVED_CASES,
    *CHANGE_CASES,
    *FILE_CASES,
    *INDEX_CASES,
    *SCHEMA_CASES,
    *SCHEMA_CHANGE_CASES,
    *UNDO_CASES,
    *SERIES_CASES,
    *AGENT_CASES,
    *BACKUP_CASES,
    *JOB_CASES,
    *REBALANCE_CASES,
    *ACCESS_CASES,
]

CONNECTIONS = len(operations()) + 10
"""So many an address may have: one for each operation at the same time, and a few."""

DROPPED_INDEX = {"fields": ["dropped"], "name": "dropped"}

# What every operation answers to a request that is wrong in a way that has nothing to do with the operation.
GENERIC = {
    "bad_request", "invalid_parameter", "invalid_header", "route_not_found", "method_not_allowed", "request_timeout",
    "uri_too_long", "headers_too_large", "too_many_connections",
}  # fmt: skip

# What no request can provoke here, and why.
NOT_PROVOKED = {
    "internal": "there is no request that is known to make the server fail, and there is to be none",
    "unauthenticated": "needs the mode enforced; see test_access.py",
    "forbidden": "needs the mode enforced; see test_access.py",
    "rate_limited": "needs a quota; test_quotas.py provokes it for every operation that declares it",
    "quota_exceeded": "needs a quota; test_quotas.py provokes it for every operation that declares it",
    "not_ready": "a node listens only when it is ready; the code is for a node that lags behind after a start",
    "shutting_down": "connections are closed when a node begins to stop; test_life.py shows what is answered then",
    "no_leader": "a node that is alone leads all its shards",
    "wrong_shard": "a node that is alone owns all shards",
    "node_unreachable": "a node that is alone needs no other",
    "stale_epoch": "only other nodes can know of a newer topology",
    "lag_exceeded": "a leader is never behind",
    "session_not_reached": "needs a session of another history of the data; see the tests of sessions",
    "metadata_unavailable": "the metadata of a node that is alone is in it",
    "metadata_outdated": "needs a metadata store that was restored from a backup",
    "topology_conflict": "needs more changes at once than the server is willing to repeat",
    "outcome_unknown": "needs a disk that stands still; crash/test_faults.py has a full one",
    "schema_changed": "a node that is alone knows every schema; cluster/three_nodes/test_schemas.py has one that lags",
    "metadata_conflict": "needs conflicts that last; see unit/gateway/ddl/test_catalog.py",
    "lock_timeout": "needs a transaction that stalls; unit/gateway/transactions/test_transactions.py has one",
    "data_damaged": "needs a damaged file; cluster/test_repair.py has one",
    "namespace_converting": "needs a conversion that stands still; see unit/conversion",
    "conversion_conflict": "needs a conversion that stands still; see unit/conversion",
    "schema_change_conflict": "any change of a collection that one holds gets it; see test_schema_changes.py",
    "snapshot_lost": "needs a snapshot that expires or loses its replica during the read",
}

USE_THE_RESERVE = {
    "startQuery", "settleQuery", *JOB_CONTROLS,
    "deleteEntity", "deleteByKey", "batchDelete", "dropNamespace", "dropCollection", "truncateCollection",
    "renameCollection", "dropIndex", "dropGraph", "dropSavedQuery", "revokeToken", "logOut", "removeUser",
    "dropDownsamplingRule", "removeRole",
}  # fmt: skip
NEEDS_THE_HISTORY = {"undoWrite", "revertWrites", "copyFromHistory"}
"""A full disk takes the history within a second. `unit/undo/test_undo.py` has their refusal before that."""
NEEDS_OTHER_NODES = {
    "adminRemoveNode", "adminDrainNode", "adminUndrainNode", "adminReplaceReplica", "adminRevokeJoinToken",
    "adminFinalizeUpgrade", "adminSetPrimary",
}  # fmt: skip
"""Changes of a cluster that a node which is alone refuses, or has nothing to do for (a token can be revoked once)."""

# Batches answer these by item, with status 200; the specification keeps them for batches refused as a whole.
BY_ITEM = {"disk_full", "too_many_requests", "json_too_deep"}
DUPLICATES = "duplicate_key"
UNKNOWN = "unknown_collection"
"""The cases for collection_not_found provoke it in a managed namespace."""
UNDONE = "write_undone"
"""See test_undone_replays.py."""
OF_FOREIGN_KEYS = {"foreign_key_violation", "required_by_constraint", "transaction_too_large"}
"""See test_foreign_keys.py, here and in unit/gateway."""
QUERY_ENDS = {
    "query_syntax", "query_invalid", "query_unsupported", "query_stopped",
    "namespace_not_found", "collection_not_found",
}  # fmt: skip
ELSEWHERE = {
    "putEntity": {"invalid_body", "document_too_large", "namespace_not_found"},
    "patchEntity": {"invalid_body", "document_too_large"},
    "putByKey": {"invalid_body", "document_too_large", "namespace_not_found"},
    "patchByKey": {"invalid_body", "document_too_large"},
    "insertEntity": {"invalid_body", "document_too_large", "namespace_not_found", "precondition_failed"},
    "queryAql": QUERY_ENDS | {"json_too_deep", "reserved_attribute", "idempotency_key_reused"},
    "runScript": QUERY_ENDS | {"json_too_deep", "reserved_attribute", "idempotency_key_reused"},
    "queryInTransaction": QUERY_ENDS | {"transaction_conflict"},  # it needs a write during the statement
    "readDocuments": {"namespace_not_found", "query_limit", "query_stopped"},
    "writeDocuments": {"namespace_not_found", "query_limit", "query_stopped", "query_conflict", "unique_violation"},
    "nextValue": {"namespace_not_found"},
    "queryNext": QUERY_ENDS,
    "querySql": QUERY_ENDS,
    "settleQuery": {"namespace_not_found", "idempotency_key_reused"},
    "startQuery": {"namespace_not_found", "idempotency_key_reused"},
    "queryExplain": QUERY_ENDS,
    "createExport": QUERY_ENDS,
    "getSavedQueryJson": QUERY_ENDS,
    "getSavedQueryCsv": QUERY_ENDS,
    **ACCESS_ELSEWHERE,
    "sendImportPart": {"import_limit"},
    "adminBackUp": {"backup_key_required"},  # test_encrypted_backups.py
    "createCollection": {"namespace_not_found"},
    "createGraph": {"collection_not_found", "index_limit"},  # the first needs a concurrent drop
    "setSchema": {"index_limit"},
    "startSchemaChange": {"namespace_not_found"},
    **{one: {"query_limit"} for one in ("countCollection", "listEntities")},  # test_visible_rows.py
    "search": {"query_limit", "query_stopped"},
    "vectorSearch": {"query_limit", "query_stopped"},
    "downsamplePoints": {"query_limit"},
    "queryPoints": {"query_limit"},
    "appendPoints": {"namespace_not_found"},
    "writeLines": {"namespace_not_found"},
    "writeLinesV1": {"namespace_not_found"},
    "prometheusWrite": {"namespace_not_found"},
    "prometheusRead": {"query_limit"},
    "graphTraverse": {"query_limit", "query_stopped"},
    "graphPaths": {"query_failed", "query_limit", "query_stopped"},
    **{operation: {"rebalance_conflict", "placement_refused"} for operation in OF_A_REBALANCE},
}
"""See the tests of their own (those of queries are in queries/). No document is an invalid body, and what a put may not
have, no body may; an entity with a new uuid is never there already, and queries have no idempotency keys."""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("operations")) as fleet:
        yield fleet.start(settings={"limits.header_timeout_s": 1, "limits.connections_per_address_max": CONNECTIONS})
        fleet.check_logs()


@pytest.fixture(scope="module")
def stage(node: Node) -> Stage:
    return Stage(SpecClient(node.port))


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.id)
def test_cases(stage: Stage, case: Case) -> None:
    made = case.make(stage)
    stage.client.call(
        case.operation_id,
        made.body,
        query=made.query,
        headers=made.headers,
        expect=case.expect,
        at=made.parameters,
    )


def test_in_a_managed_namespace_the_data_of_a_missing_collection_has_its_own_error(stage: Stage) -> None:
    def manage(is_managed: bool) -> None:
        for namespace in ("spec", "closed"):
            stage.client.call("alterNamespace", {"options": {"managed": is_managed}}, namespace=namespace, expect=200)

    calls = [(case.operation_id, case.make(stage)) for case in CASES if case.expect == "collection_not_found"]
    manage(True)
    try:
        for operation, made in calls:
            expect = UNKNOWN if UNKNOWN in operations()[operation].codes else "collection_not_found"
            stage.client.call(
                operation, made.body, query=made.query, headers=made.headers, expect=expect, at=made.parameters
            )
    finally:
        manage(False)


def _parameters(operation: SpecOperation) -> dict[str, str]:
    values = {"urn": urn(), "namespace": "spec", "collection": "docs", "graph": "nothing", "index": "nothing"}
    values |= {"node_id": "nobody", "shard_id": "shard_999", "token_id": "0" * 16, "user": "nobody", "role": "reader"}
    return {key: value for key, value in values.items() if "{" + key + "}" in operation.path}


def _send(node: Node, operation: SpecOperation, target: str, code: str, **options: Any) -> None:
    method = options.pop("method", operation.method)
    reply = exchange(node.port, request(method, target, **options), head=method == "HEAD")
    if method == "HEAD":
        assert reply.status == operation.codes[code]
        return
    check_problem(reply, code)
    assert operation.codes[code] == reply.status
    if operation.method != "HEAD":
        check_reply(operation, reply)


ALL = pytest.mark.parametrize("operation", operations().values(), ids=lambda operation: operation.operation_id)


@ALL
def test_wrong_targets_parameters_and_headers(node: Node, stage: Stage, operation: SpecOperation) -> None:
    target = operation.target(_parameters(operation))
    _send(node, operation, f"{target}?%zz", "bad_request")
    _send(node, operation, f"{target}?nonsense=1", "invalid_parameter")
    _send(node, operation, target, "invalid_header", headers={"Host": "evil.example"})
    _send(node, operation, target, "method_not_allowed", method="OPTIONS")
    _send(node, operation, f"{target}?{'x' * 9000}", "uri_too_long")
    _send(node, operation, target, "headers_too_large", headers={"X-Big": "x" * 9000})
    if "route_not_found" in operation.codes:
        _send(node, operation, f"{target}/x/y/z", "route_not_found")


def test_heads_that_do_not_end(node: Node) -> None:
    with ExitStack() as stack:
        waiting = []
        for operation in operations().values():
            connection = stack.enter_context(RawConnection(node.port))
            target = operation.target(_parameters(operation))
            connection.send(f"{operation.method} {target} HTTP/1.1\r\nHost: localhost\r\nX: ".encode())
            waiting.append((operation, connection))
        for operation, connection in waiting:
            reply = connection.reply()
            check_problem(reply, "request_timeout")
            assert operation.codes["request_timeout"] == reply.status


def test_too_many_connections(node: Node) -> None:
    with ExitStack() as stack:
        for _ in range(CONNECTIONS):
            connection = stack.enter_context(RawConnection(node.port))
            connection.send(request("GET", "/health/live"))
            assert connection.reply().status == 200
        for operation in operations().values():
            with RawConnection(node.port) as one_more:
                reply = one_more.reply()
            check_problem(reply, "too_many_connections")
            assert operation.codes["too_many_connections"] == reply.status
    wait_for(lambda: _live(node), "connections to be taken again")


def _live(node: Node) -> bool:
    try:
        return exchange(node.port, request("GET", "/health/live")).status == 200
    except Exception:
        return False


def _writes(stage: Stage) -> dict[str, Callable[[SpecClient], Reply]]:
    """Return a valid write for each operation that changes something."""
    stage.client.call("createNamespace", {"name": "dropped"}, expect=201)
    stage.client.call("createCollection", {"name": "dropped", "model": "graph"}, namespace="spec", expect=201)
    graph = {"name": "dropped", "edge_definitions": []}
    stage.client.call("createGraph", graph, namespace="spec", expect=201)
    saved = {"query": "RETURN 1"}
    stage.client.call("saveQuery", saved, at={"namespace": "spec", "name": "dropped"}, expect=200)
    docs = {"namespace": "spec", "collection": "docs"}
    stage.client.call("createIndex", DROPPED_INDEX, at=docs, expect=202)
    stage.client.call("createCollection", {"name": "shaped", "model": "document"}, namespace="spec", expect=201)
    shaped = {**docs, "collection": "shaped"}
    stage.client.call("setSchema", {"schema": {}}, at=shaped, expect=200)
    namespace = collection = "dropped"
    deleted, spares = stage.new_entity(), [stage.new_collection() for _ in range(60)]
    there = {**docs, "key": "there"}
    stage.client.call("putByKey", {}, at=there, expect=201)
    stage.client.call("appendPoints", BODIES["appendPoints"][0], expect=200)
    rule, target = BODIES["createDownsamplingRule"][0], new_rule(stage)
    restore_id, loads = begun(stage), [loading(stage) for _ in range(6)]
    each_load = itertools.cycle(loads)
    numbers = itertools.cycle((5, 7))  # the number that is set already would change nothing
    return {
        "putEntity": lambda client: client.call("putEntity", {}, urn=stage.entity),
        "patchEntity": lambda client: client.call("patchEntity", {}, urn=stage.entity),
        "deleteEntity": lambda client: client.call("deleteEntity", urn=stage.entity),
        "putByKey": lambda client: client.call("putByKey", {}, at=there),
        "patchByKey": lambda client: client.call("patchByKey", {}, at=there),
        "deleteByKey": lambda client: client.call("deleteByKey", at=there),
        "insertEntity": lambda client: client.call("insertEntity", {}, namespace="spec", collection="docs"),
        "queryAql": lambda client: client.call("queryAql", {"namespace": "spec", "query": "INSERT {} INTO docs"}),
        "runScript": lambda client: client.call("runScript", {"namespace": "spec", "query": "INSERT {} INTO docs"}),
        "writeDocuments": lambda client: client.call("writeDocuments", upsert()),
        "nextValue": lambda client: client.call("nextValue", namespace="spec", sequence=name()),
        "appendPoints": lambda client: client.call("appendPoints", BODIES["appendPoints"][0]),
        "downsamplePoints": lambda client: client.call("downsamplePoints", BODIES["downsamplePoints"][0]),
        "createDownsamplingRule": lambda client: client.call("createDownsamplingRule", rule, namespace="spec"),
        "dropDownsamplingRule": lambda client: client.call("dropDownsamplingRule", namespace="spec", into=target),
        "writeLines": lambda client: client.call("writeLines", LINE, headers=TEXT),
        "writeLinesV1": lambda client: client.call("writeLinesV1", LINE, headers=TEXT),
        "prometheusWrite": lambda client: client.call("prometheusWrite", SAMPLE, headers=MESSAGE),
        "runInfluxdbStatement": lambda client: client.call(
            "runInfluxdbStatement", f"q=CREATE+DATABASE+%22{name()}%22".encode(), headers=TEXT
        ),
        "createNamespace": lambda client: client.call("createNamespace", {"name": name()}),
        "alterNamespace": lambda client: client.call("alterNamespace", {"options": {}}, namespace="spec"),
        "dropNamespace": lambda client: client.call("dropNamespace", namespace=namespace),
        "createCollection": lambda client: client.call(
            "createCollection", {"name": name(), "model": "graph"}, namespace="spec"
        ),
        "alterCollection": lambda client: client.call(
            "alterCollection", {"options": {}}, namespace="spec", collection=collection
        ),
        "dropCollection": lambda client: client.call("dropCollection", namespace="spec", collection=collection),
        "truncateCollection": lambda client: client.call("truncateCollection", at=docs | {"collection": spares.pop()}),
        "renameCollection": lambda client: client.call(
            "renameCollection", {"name": name()}, at=docs | {"collection": spares.pop()}
        ),
        "createIndex": lambda client: client.call("createIndex", {"fields": [name()]}, at=docs),
        "dropIndex": lambda client: client.call("dropIndex", at={**docs, "index": "dropped"}),
        "setSchema": lambda client: client.call("setSchema", {"schema": {}}, at=shaped),
        "dropSchema": lambda client: client.call("dropSchema", at=shaped),
        "startSchemaChange": lambda client: client.call("startSchemaChange", {}, namespace="spec"),
        "commitSchemaChange": lambda client: client.call("commitSchemaChange", LOAD, at=next(each_load)),
        "createGraph": lambda client: client.call("createGraph", graph | {"name": name()}, namespace="spec"),
        "saveQuery": lambda client: client.call("saveQuery", saved, at={"namespace": "spec", "name": name()}),
        "dropSavedQuery": lambda client: client.call("dropSavedQuery", at={"namespace": "spec", "name": "dropped"}),
        "dropGraph": lambda client: client.call("dropGraph", namespace="spec", graph="dropped"),
        "batchPut": lambda client: client.call("batchPut", {"items": [{"urn": stage.entity, "doc": {}}]}),
        "batchDelete": lambda client: client.call("batchDelete", {"urns": [deleted]}),
        "commitTransaction": lambda client: client.call(
            "commitTransaction", {"operations": [{"op": "put", "urn": stage.entity, "doc": {}}]}
        ),
        "adminRestore": lambda client: client.call("adminRestore", plan(name()), headers=BYTES),
        "adminRestoreChunk": lambda client: client.call(
            "adminRestoreChunk", CHUNK, headers=BYTES, restore_id=restore_id
        ),
        "adminSetReplicas": lambda client: client.call("adminSetReplicas", {"replicas": next(numbers)}),
        "adminCreateJoinToken": lambda client: client.call("adminCreateJoinToken", {"ttl_s": 60}),
    }


def _code(reply: Reply) -> str:
    """Return the code of a failed write, also where it is that of its only item."""
    if reply.status == 200 and "items" in reply.json():
        (item,) = reply.json()["items"]
        return str(item.get("error", {}).get("code", ""))
    return reply.code


def test_a_full_disk_refuses_every_write_that_adds_data(fleet: Fleet) -> None:
    node = fleet.start()
    stage = Stage(SpecClient(node.port))
    writes, kept = _writes(stage) | access_writes(stage), stage.new_entity()
    writes["settleQuery"] = lambda client: client.call(
        "settleQuery", {"query": "RETURN 1"}, headers={"Idempotency-Key": name()}
    )
    writes["startQuery"] = lambda client: client.call("startQuery", {"query": "RETURN 1"})
    load = load_entities(stage)
    writes["loadEntities"] = lambda client: client.call("loadEntities", load.body, at=load.parameters)
    job = running_job(stage).parameters
    writes |= {one: lambda client, one=one: client.call(one, at=job) for one in JOB_CONTROLS}
    assert node.stop() == 0
    node.settings["storage.disk_reserve_bytes"] = 1 << 40
    node.start()
    codes = {operation: _code(write(SpecClient(node.port))) for operation, write in writes.items()}
    assert codes == dict.fromkeys(codes, "disk_full") | dict.fromkeys(USE_THE_RESERVE, "")
    declared = {operation for operation, spec in operations().items() if "disk_full" in spec.codes}
    assert declared - NEEDS_THE_HISTORY - NEEDS_OTHER_NODES - RESHARDING_WRITES == set(codes)
    stage.client.port = node.port
    stage.client.call("createImport", {"file_name": "a.csv", "size": 1 << 30}, expect="import_limit")
    stage.client.call("getEntity", urn=kept, expect=200)


def test_every_write_is_refused_when_the_queue_is_full(fleet: Fleet) -> None:
    node = fleet.start()
    stage = Stage(SpecClient(node.port))
    writes, rule = _writes(stage), BODIES["createDownsamplingRule"][0]
    targets = [one["into"] for one in stage.client.call("listDownsamplingRules", namespace="spec").json()["items"]]
    assert node.stop() == 0
    node.settings["limits.proposals_max"] = 1  # what the node itself has to write may take that place at any time
    node.start()
    client = stage.client
    client.port = node.port
    undo = {
        "dropNamespace": lambda: client.call("createNamespace", {"name": "dropped"}).status == 201,
        "dropCollection": lambda: (
            client.call("createCollection", {"name": "dropped", "model": "graph"}, namespace="spec").status == 201
        ),
        "dropIndex": lambda: (
            client.call("createIndex", DROPPED_INDEX, namespace="spec", collection="docs").status == 202
        ),
        "dropGraph": lambda: (
            client.call("createGraph", {"name": "dropped", "edge_definitions": []}, namespace="spec").status == 201
        ),
        "dropDownsamplingRule": lambda: all(
            client.call("createDownsamplingRule", rule | {"into": into}, namespace="spec").status == 200
            for into in targets
        ),
        "deleteEntity": lambda: client.call("putEntity", {}, urn=stage.entity).status == 201,
        "deleteByKey": lambda: (
            client.call("putByKey", {}, namespace="spec", collection="docs", key="there").status == 201
        ),
    }
    for operation, write in writes.items():
        for _ in range(5):  # on a machine that is slow, the threads may have sent too little
            replies = _at_once(node, write)
            done = any(reply.status in (200, 201, 202) and not _code(reply) for reply in replies)
            if operation in undo and done:
                wait_for(undo[operation], "what was removed to be there again")
            if any(_code(reply) == "too_many_requests" for reply in replies):
                break
        else:
            pytest.fail(f"{operation}: nothing was refused: {[(reply.status, _code(reply)) for reply in replies]}")
        # "Nothing was written" must be true: what was to be dropped is there, unless one of them was done, and undone.
        client.call("getNamespace", namespace="dropped", expect=200)
        client.call("getCollection", namespace="spec", collection="dropped", expect=200)


def _at_once(node: Node, write: Callable[[SpecClient], Reply], count: int = 6) -> list[Reply]:
    """Make a node find a write several times in one turn of its loop: it stands still while they are sent to it."""
    replies: list[Reply] = []
    threads = [threading.Thread(target=lambda: replies.append(write(SpecClient(node.port)))) for _ in range(count)]
    node.pause()
    try:
        for thread in threads:
            thread.start()
        time.sleep(0.2)  # seconds in which all of them are sent, most of the time
    finally:
        node.signal(signal.SIGCONT)
    for thread in threads:
        thread.join(30)
    assert len(replies) == count
    return replies


def test_duplicate_members_in_strict_mode(fleet: Fleet) -> None:
    node = fleet.start(settings={"limits.strict_json": True})
    stage = Stage(SpecClient(node.port))
    declared = {operation for operation, spec in operations().items() if DUPLICATES in spec.codes}
    assert declared == set(BODIES)
    for operation, (body, at) in BODIES.items():
        raw = json.dumps(body).encode()
        twice = b'{"a":1,"a":2}' if operation in DOCUMENTS else raw[:-1] + b"," + raw[1:]
        reply = stage.client.call(operation, twice, at=at)
        assert reply.code == "duplicate_key", (operation, reply)


def test_namespaces_do_not_come_into_being_where_that_is_switched_off(fleet: Fleet) -> None:
    node = fleet.start(settings={"catalog.auto_create_namespaces": False})
    client = SpecClient(node.port)
    client.call("putEntity", {}, urn=urn(), expect="namespace_not_found")
    client.call("createCollection", {"name": "x", "model": "graph"}, namespace="spec", expect="namespace_not_found")
    client.call("startSchemaChange", LOAD, namespace="spec", expect="namespace_not_found")
    client.call("createNamespace", {"name": "spec"}, expect=201)
    client.call("putEntity", {}, urn=urn(), expect=201)


def test_bodies_that_nest_too_deeply(stage: Stage) -> None:
    declared = {operation for operation, spec in operations().items() if "json_too_deep" in spec.codes}
    assert declared == set(BODIES)
    for operation, (_, at) in BODIES.items():
        reply = stage.client.call(operation, b'{"a":' * 5000 + b"1" + b"}" * 5000, at=at)
        assert reply.code in ("json_too_deep", "invalid_body"), (operation, reply)  # or what is wrong further out


def test_a_node_says_that_it_answers_queries_and_knows_names(node: Node) -> None:
    features = exchange(node.port, request("GET", "/version")).json()["features"]
    assert {"query", "names"} <= set(features)


def test_changes_of_the_catalogue_at_once(stage: Stage, node: Node) -> None:
    """Those that contradict each other are decided by the first; the others all happen, though they share a counter."""
    namespace = stage.new_namespace()
    contested: set[str] = set()
    peaceful: set[str] = set()
    barrier = threading.Barrier(4)

    def change(number: int) -> None:
        client = SpecClient(node.port)
        for round_number in range(25):
            barrier.wait(20)
            collection = {"name": f"c{round_number}_{number}", "model": "graph"}
            contested.add(client.call("createNamespace", {"name": f"r{round_number}"}).code)
            peaceful.add(client.call("createCollection", collection, namespace=namespace).code)
            contested.add(client.call("dropNamespace", namespace=f"r{round_number}").code)

    threads = [threading.Thread(target=change, args=(number,)) for number in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(60)
    assert contested == {"", "namespace_exists", "namespace_not_found"}
    assert peaceful == {""}


NEEDS_A_CLUSTER: dict[str, set[int]] = {
    operation: {200} for operation in ("adminDrainNode", "adminRemoveNode", "adminReplaceReplica", *OF_A_REBALANCE)
} | {"adminRequestBackup": {202}}  # it needs a destination; see test_backups.py
"""What a node that is alone cannot succeed in, or only by changing its shards; see cluster/ and test_resharding.py."""
SUCCEED_ELSEWHERE = {"streamChanges", "logInWithOidc"}
"""The success of one does not end (test_changes.py), and the other needs a provider (test_oidc.py)."""


def test_the_table_is_complete() -> None:
    """Every operation, every success and every error code that it declares is in the table, or in the lists above."""
    provoked: dict[str, set[str]] = {operation: set() for operation in operations()}
    succeeded: dict[str, set[int]] = {operation: set() for operation in operations()}
    for case in CASES:
        if isinstance(case.expect, int):
            succeeded[case.operation_id].add(case.expect)
        else:
            provoked[case.operation_id].add(case.expect)
    for operation, spec in operations().items():
        wanted = set() if operation in SUCCEED_ELSEWHERE else spec.successes - NEEDS_A_CLUSTER.get(operation, set())
        assert succeeded[operation] >= wanted, f"{operation}: {spec.successes - succeeded[operation]}"
        elsewhere = GENERIC | set(NOT_PROVOKED) | BY_ITEM | {DUPLICATES} | OF_FOREIGN_KEYS | {UNDONE, UNKNOWN}
        missing = set(spec.codes) - provoked[operation] - elsewhere
        missing -= ELSEWHERE.get(operation, set())
        if "{collection}" in spec.path:  # it is found by its name, and has the model that it has
            missing -= {"collection_model_mismatch"}
        assert not missing, f"{operation} declares what no case provokes: {missing}"


def _without_room_for_an_index(stage: Stage) -> str:
    made = name()
    stage.client.call("createCollection", {"name": made, "model": "graph"}, namespace="spec", expect=201)
    for number in range(64):
        stage.client.call("createIndex", {"fields": [f"f{number}"]}, namespace="spec", collection=made, expect=202)
    return made


def test_foreign_keys_need_room_for_their_indexes(stage: Stage) -> None:
    full = _without_room_for_an_index(stage)
    schema = {"schema": {}, "foreign_keys": [{"fields": ["doc"], "references": "docs"}]}
    stage.client.call("setSchema", schema, namespace="spec", collection=full, expect="index_limit")
    edges = [{"collection": full, "from": ["docs"], "to": ["docs"]}]
    graph = {"name": name(), "edge_definitions": edges, "integrity": True}
    stage.client.call("createGraph", graph, namespace="spec", expect="index_limit")


def test_the_openapi_document_is_the_bundled_one(stage: Stage) -> None:
    served = stage.client.call("getOpenapi", expect=200).json()
    assert set(served["paths"]) == {operation.path for operation in operations().values()}


def _texts_of(sent: bytes) -> Iterator[bytes]:
    """Yield JSON once for each of its first texts, with a byte in that which is no UTF-8."""
    for found in itertools.islice(re.finditer(rb'"(?:[^"\\]|\\.)*"', sent), 30):
        yield sent[: found.start() + 1] + b"\xff" + sent[found.start() + 1 :]


@pytest.mark.parametrize("operation_id", BODIES)
def test_a_byte_that_is_no_utf_8_is_the_callers_fault_wherever_it_stands(stage: Stage, operation_id: str) -> None:
    """Parts of a body that are kept as they came are read later, and elsewhere."""
    made = [case.make(stage) for case in CASES if case.operation_id == operation_id and case.expect in (200, 201, 202)]
    body, at = BODIES[operation_id]
    for call in [cases.Call(body, parameters=at), *[call for call in made if isinstance(call.body, dict)]]:
        for damaged in _texts_of(json.dumps(call.body).encode()):
            reply = stage.client.call(operation_id, damaged, query=call.query, headers=call.headers, at=call.parameters)
            assert reply.status < 500, damaged
            assert reply.status >= 400 or operation_id == "batchPut", damaged
