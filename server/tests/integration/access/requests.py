"""A valid request for each operation of the access table. One that needs no body and no preparation has no line."""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, replace
from typing import Any

from server.tests.access_client import Caller, urn
from server.tests.conformance import operations
from server.tests.integration.access.tenants import DOCS, MARKER, PASSWORD, Request, Tenants
from server.tests.integration.agent_cases import MESSAGE, QUESTION, SAMPLE, TEXT
from server.tests.integration.backup_cases import BYTES, CHUNK, plan
from server.tests.integration.cases import EXPIRED_TOKEN, OIDC_LOGIN
from server.tests.schema_changes import ENDS
from tools.waiting import wait_for

_numbers = itertools.count(100)
_SPARE = "/namespaces/shop/collections/spare"
_SCHEMA_CHANGES = "/namespaces/shop/schema-changes"
_LOAD = {"collections": [{"name": "spare", "model": "document", "load": True, "schema": {"schema": {}}}]}
_PART = {"part": 0, "data": "eyJhIjoxfQ=="}  # {"a":1}
_DRY = {"dry_run": True}
_SCAN = "FOR d IN docs RETURN d"


@dataclass(frozen=True)
class Stage:
    """Prepares what a request refers to. Unless `exists`, it names things that do not exist."""

    tenants: Tenants
    owner: Caller
    """Creates cursors and imports."""
    cleanup: ExitStack
    exists: bool = True
    elsewhere: str = "void"
    """The namespace that it names unless `exists`."""

    @property
    def namespace(self) -> str:
        return "shop" if self.exists else self.elsewhere

    def request(self, operation_id: str) -> Request:
        """Return a valid request of an operation."""
        made = REQUESTS.get(operation_id, lambda _: Request())(self)
        usual = {"namespace": self.namespace, "collection": "docs", "urn": self.urn(), "key": "named"}
        usual |= {"index": "by_text", "graph": "net", "node_id": self.tenants.node_id, "shard_id": "shard_001"}
        names = re.findall(r"\{(\w+)\}", operations()[operation_id].path)
        return replace(made, at={name: (usual | made.at)[name] for name in names})

    def urn(self, number: int = 1) -> str:
        return urn(self.namespace, number)

    def body(self, **members: object) -> Request:
        return Request({"namespace": self.namespace, **members})

    def removed(self, path: str) -> str:
        """Delete what a path names at the end, and return its last part."""
        self.cleanup.callback(self.tenants.root, "DELETE", path)
        return path.partition("?")[0].rpartition("/")[2]

    def made(self, method: str, path: str, body: object = None) -> Any:
        """Send a request as the cluster's admin, unless nothing is to exist."""
        return self.tenants.root.ok(method, path, body) if self.exists else None

    def new_urn(self) -> str:
        number = next(_numbers)
        self.made("PUT", f"/entity/{urn('shop', number)}", {"of": MARKER})
        self.removed(f"/entity/{urn('shop', number)}")
        return self.urn(number)

    def new_role(self) -> dict[str, str]:
        self.made(
            "PUT", "/namespaces/shop/roles/spare", {"collections": {"docs": {"allow": ["read"], "hide": [MARKER]}}}
        )
        return {"role": self.removed("/namespaces/shop/roles/spare")}

    def new_key(self) -> dict[str, str]:
        self.made("PUT", f"{DOCS}/entities/spare", {"of": MARKER})
        return {"key": self.removed(f"{DOCS}/entities/spare")}

    def spare(self, method: str = "", part: str = "", body: object = None) -> dict[str, str]:
        """Create a collection, and a part of it."""
        self.made("POST", "/namespaces/shop/collections", {"name": "spare", "model": "document"})
        if method:
            self.made(method, f"{_SPARE}/{part}", body)
        return {"collection": self.removed(_SPARE)}

    def new_user(self, *grants: str) -> Caller:
        user = self.tenants.root.new_user(*grants)
        self.removed(f"/access/users/{user.name}")
        return user

    def _owned(self, path: str) -> str:
        if self.exists:
            self.cleanup.callback(self.owner, "DELETE", path)
        else:
            self.owner.ok("DELETE", path)
        return path.rpartition("/")[2]

    def cursor(self) -> dict[str, str]:
        """Start a query whose text has the marker."""
        query_id = "open" if self.exists else "shut"
        rows = self.owner.query(f"{_SCAN} // {MARKER}", batch_size=1, query_id=query_id).json()
        return {"cursor": self._owned(f"/query/cursor/{rows['cursor']}"), "query_id": query_id}

    def detached(self) -> dict[str, str]:
        """Run a detached query whose text has the marker."""
        if not self.exists:
            return {"query_id": f"detached-{'0' * 32}"}
        body = {"namespace": self.namespace, "query": f"{_SCAN} // {MARKER}"}
        query_id = self.owner.ok("POST", "/query/detached", body)["query_id"]
        wait_for(lambda: self.owner.ok("GET", f"/query/detached/{query_id}")["state"] == "succeeded", "its end")
        return {"query_id": query_id}

    def job(self) -> dict[str, str]:
        """Run a job to its end. test_jobs.py has the rules for the other kinds."""
        job_id = self.detached()["query_id"]
        wait_for(lambda: not self.exists or "ended_at" in self.owner.ok("GET", f"/jobs/{job_id}"), "its end")
        return {"job_id": job_id}

    def export(self) -> dict[str, str]:
        if not self.exists:
            return {"export_id": f"export-{'0' * 16}"}
        made = self.owner.ok("POST", "/query/exports", {"namespace": self.namespace, "query": _SCAN})
        return {"export_id": self._owned(f"/exports/{made['export_id']}")}

    def upload(self) -> dict[str, str]:
        path = "/imports/" + self.owner.ok("POST", "/imports", {"file_name": f"{MARKER}.json", "size": 7})["import_id"]
        self.owner.ok("POST", f"{path}/parts", _PART)
        return {"import_id": self._owned(path)}


def _start_query(stage: Stage) -> Request:
    def have_ended() -> bool:
        listed = stage.tenants.root.ok("GET", "/query/detached")["items"]
        return not any(one["state"] in ("waiting", "running") for one in listed)

    stage.cleanup.callback(wait_for, have_ended, "the end of the detached queries")
    return stage.body(query=_SCAN)


def _line(stage: Stage, parameter: str) -> Request:
    return Request(b"cpu v=1 %d" % next(_numbers), f"{parameter}={stage.namespace}", TEXT)


def _sample(stage: Stage) -> Request:
    if stage.owner is stage.tenants["member"]:  # a custom role creates no collection
        stage.made("POST", "/namespaces/shop/collections", {"name": "spare", "model": "timeseries"})
    stage.removed("/namespaces/shop/collections/spare")
    return Request(SAMPLE, f"namespace={stage.namespace}&collection=spare", MESSAGE)


def _graph(stage: Stage) -> dict[str, object]:
    return {"name": stage.removed("/namespaces/shop/graphs/spare"), "edge_definitions": []}


def _drop_graph(stage: Stage) -> Request:
    stage.made("POST", "/namespaces/shop/graphs", _graph(stage))
    return Request(at={"graph": "spare"})


def _rule(stage: Stage) -> dict[str, object]:
    stage.made("POST", "/namespaces/shop/collections", {"name": "spare", "model": "timeseries"})  # no run writes
    into = stage.removed("/namespaces/shop/collections/hours")
    return {"collection": stage.removed(_SPARE), "into": into, "every": "1h", "aggregates": ["avg"]}


def _drop_rule(stage: Stage) -> Request:
    stage.made("POST", "/namespaces/shop/downsampling", _rule(stage))
    return Request(at={"into": "hours"})


def _schema_change(stage: Stage) -> dict[str, str]:
    """Begin a change that waits for its documents, and has left nothing at the end."""
    stage.removed(_SPARE)
    stage.cleanup.callback(wait_for, lambda: _cancel_schema_changes(stage), "the end of the schema changes")
    begun = stage.made("POST", _SCHEMA_CHANGES, _LOAD | {"label": MARKER})
    return {"change_id": begun["change_id"] if begun else "schema_change-" + "0" * 12}


def _insert(stage: Stage) -> str:
    """Return the id of a write into a collection that is gone at the end."""
    stage.spare()
    done = stage.made("POST", "/query/aql", {"namespace": "shop", "query": f"INSERT {{of: '{MARKER}'}} INTO spare"})
    return done["extra"]["stats"]["write_id"] if done else "0" * 16


def _undo(stage: Stage) -> Request:
    begun = stage.made("POST", "/namespaces/shop/history/undo", {"write_id": _insert(stage)})
    job_id = begun["job_id"] if begun else "undo-" + "0" * 12
    stage.made("GET", f"/namespaces/shop/history/undos/{job_id}?max_wait_ms=20000")
    return Request(at={"job_id": job_id})


def _load_entities(stage: Stage) -> Request:
    begun = stage.made("GET", f"{_SCHEMA_CHANGES}/{_schema_change(stage)['change_id']}")
    name = begun["staging"][0]["name"] if begun else "_staged"
    return Request({"items": [{"key": "a", "doc": {}}]}, at={"collection": name})


def _start_schema_change(stage: Stage) -> Request:
    name = stage.removed(_SPARE)
    stage.cleanup.callback(wait_for, lambda: _cancel_schema_changes(stage), "the end of the schema changes")
    return Request({"collections": [{"name": name, "model": "document", "schema": {"schema": {}}}]})


def _cancel_schema_changes(stage: Stage) -> bool:
    listed = stage.tenants.root.ok("GET", _SCHEMA_CHANGES)["items"]
    unfinished = [one["change_id"] for one in listed if one["state"] not in ENDS]
    for change_id in unfinished:
        stage.tenants.root("POST", f"/jobs/{change_id}/cancel")
    return not unfinished


def _drop_query(stage: Stage) -> Request:
    stage.made("PUT", "/namespaces/shop/queries/spare", {"query": "RETURN 1"})
    return Request(at={"name": stage.removed("/namespaces/shop/queries/spare")})


def _drop_namespace(stage: Stage) -> Request:
    stage.made("POST", "/namespaces", {"name": "spare"})
    return Request(at={"namespace": stage.removed("/namespaces/spare")})


def _alter_namespace(stage: Stage) -> Request:
    stage.cleanup.callback(stage.made, "PATCH", "/namespaces/shop", {"options": {"auto_create_collections": True}})
    return Request({"options": {"auto_create_collections": False}})


def _grant(stage: Stage, *grants: str) -> Request:
    return Request(query=f"namespace={stage.namespace}", at={"user": stage.new_user(*grants).name, "role": "reader"})


def _ticket(stage: Stage) -> Request:
    return Request(at={"ticket": stage.made("POST", "/query/exports", {"query": "RETURN 1"})["path"].split("/")[-1]})


def _plan(stage: Stage) -> bytes:
    stage.removed("/namespaces/spec?force=true")
    return plan("restored")


def _chunk(stage: Stage) -> Request:
    begun = stage.tenants.root.ok("POST", "/api/admin/restores", _plan(stage), **BYTES)
    return Request(CHUNK, headers=BYTES, at={"restore_id": begun["restore_id"]})


def _join_token(stage: Stage) -> Request:
    return Request(at={"token_id": stage.made("POST", "/api/admin/join-tokens", {})["token_id"]})


def _slow(stage: Stage) -> Request:
    stage.owner.query(f"RETURN SLEEP(0.01) // {MARKER}").raise_for_status()
    return Request()


def _quota(stage: Stage, body: object = None) -> Request:
    stage.made("PUT", "/access/quotas/shop", {"collections": 1000})
    stage.removed("/access/quotas/shop")
    return Request(body)


def _fixed(body: object = None, error: str = "") -> Callable[[Stage], Request]:
    return lambda _: Request(body, error=error)


REQUESTS: dict[str, Callable[[Stage], Request]] = {
    "putEntity": lambda s: Request({"a": 1}, at={"urn": s.new_urn()}),
    "patchEntity": lambda s: Request({"a": 1}, at={"urn": s.new_urn()}),
    "deleteEntity": lambda s: Request(at={"urn": s.new_urn()}),
    "multiplex": lambda s: Request({"requests": [{"method": "HEAD", "target": f"/entity/{s.urn()}"}]}),
    "batchGet": lambda s: Request({"urns": [s.urn()]}),
    "batchPut": lambda s: Request({"items": [{"urn": s.new_urn(), "doc": {}}]}),
    "batchDelete": lambda s: Request({"urns": [s.new_urn()]}),
    "commitTransaction": lambda s: Request({"operations": [{"op": "put", "urn": s.new_urn(), "doc": {}}]}),
    "createNamespace": lambda s: Request({"name": s.removed("/namespaces/spare")}),
    "alterNamespace": _alter_namespace,
    "dropNamespace": _drop_namespace,
    "createCollection": lambda s: Request(
        {"name": s.removed(_SPARE), "model": "document", "options": {"change_feed": False}}
    ),
    "alterCollection": lambda s: Request({"options": {"change_feed": False}}, at=s.spare()),
    "truncateCollection": lambda s: Request(at=s.spare()),
    "renameCollection": lambda s: Request({"name": s.removed(f"{_SPARE}2")}, at=s.spare()),
    "dropCollection": lambda s: Request(at=s.spare()),
    "createIndex": lambda s: Request({"fields": ["a"]}, at=s.spare()),
    "dropIndex": lambda s: Request(at=s.spare("POST", "indexes", {"name": "by_text", "fields": ["a"]})),
    "setSchema": lambda s: Request({"schema": {}}, at=s.spare()),
    "dropSchema": lambda s: Request(at=s.spare("PUT", "schema", {"schema": {}})),
    "checkSchema": _fixed({"schema": {}}),
    "checkIndex": _fixed({"fields": ["LOWER(a)"]}),
    "insertEntity": _fixed({}),
    "putByKey": lambda s: Request({"a": 1}, at=s.new_key()),
    "patchByKey": lambda s: Request({"a": 1}, at=s.new_key()),
    "deleteByKey": lambda s: Request(at=s.new_key()),
    "readChanges": lambda _: Request(query="since=start"),
    "pollChanges": _fixed({"since": "start"}),
    "createGraph": lambda s: Request(_graph(s)),
    "dropGraph": _drop_graph,
    "saveQuery": lambda s: Request({"query": "RETURN 1"}, at={"name": s.removed("/namespaces/shop/queries/spare")}),
    "dropSavedQuery": _drop_query,
    "getSavedQueryJson": lambda _: Request(at={"name": "saved"}),
    "getSavedQueryCsv": lambda _: Request(at={"name": "saved"}),
    "graphTraverse": lambda s: Request({"start": s.urn()}),
    "graphPaths": lambda s: Request({"start": s.urn(), "target": s.urn(2)}),
    "vectorSearch": lambda s: s.body(embedding=[1, 2], collection="vectors"),
    "appendPoints": lambda s: s.body(collection="cpu", series=[{"time": [next(_numbers)], "values": {"v": [1]}}]),
    "downsamplePoints": lambda s: s.body(
        collection="cpu", into=s.removed("/namespaces/shop/collections/hours"), every="1h", aggregates=["avg"]
    ),
    "loadEntities": _load_entities,
    "eraseHistory": lambda _: Request({"collection": "docs", "key": "nobody"}),
    "purgeDrop": lambda _: Request({"write_id": "0" * 16}, error="history_unavailable"),
    "undoWrite": lambda s: Request({"write_id": _insert(s), **_DRY}),
    "revertWrites": lambda _: Request({"to": "2001-01-01T00:00:00Z"}, error="history_unavailable"),
    "copyFromHistory": lambda _: Request(
        {"new_name": "copy", "collection": "spare", "to": "2001-01-01T00:00:00Z"}, error="history_unavailable"
    ),
    "getUndo": _undo,
    "startSchemaChange": _start_schema_change,
    "getSchemaChange": lambda s: Request(at=_schema_change(s)),
    "commitSchemaChange": lambda s: Request(_LOAD, at=_schema_change(s)),
    "createDownsamplingRule": lambda s: Request(_rule(s)),
    "dropDownsamplingRule": _drop_rule,
    "queryPoints": lambda s: s.body(collection="cpu"),
    "writeLines": lambda s: _line(s, "bucket"),
    "writeLinesV1": lambda s: _line(s, "db"),
    "showInfluxdbDatabases": lambda _: Request(query="q=SHOW+DATABASES"),
    "runInfluxdbStatement": lambda s: Request(b"", f"q=CREATE+DATABASE+{s.removed('/namespaces/spare')}", TEXT),
    "prometheusWrite": _sample,
    "prometheusRead": lambda s: Request(QUESTION, f"namespace={s.namespace}", MESSAGE),
    "queryInTransaction": lambda s: Request({"statement": s.body(query=_SCAN).body}),
    "search": lambda s: s.body(collection="vectors", query="", limit=1),
    "readDocuments": lambda s: s.body(op="find", collection="vectors", limit=1),
    "writeDocuments": lambda s: s.body(
        op="update", collection="vectors", key=f"n{next(_numbers)}", changes={"inc": {"n": 1}}, upsert=True
    ),
    "nextValue": lambda _: Request(at={"sequence": "invoice"}),
    "beginTransaction": lambda s: Request({"retry": {"conflicts": 2, "duration_ms": 0, "written": [s.new_urn()]}}),
    "renewTransaction": lambda _: Request({"token": EXPIRED_TOKEN}),
    "rollbackTransaction": lambda _: Request({"token": EXPIRED_TOKEN}),
    "runScript": lambda s: s.body(query=f"LET rows = ({_SCAN}); RETURN rows"),
    "queryAql": lambda s: s.body(query=_SCAN),
    "querySql": lambda s: s.body(query="SELECT * FROM docs"),
    "queryExplain": lambda s: s.body(query=_SCAN),
    "queryNext": lambda s: Request({}, at=s.cursor()),
    "queryClose": lambda s: Request(at=s.cursor()),
    "queryRunning": lambda s: Request(at=s.cursor()),
    "queryStop": lambda s: Request(at=s.cursor()),
    "querySlow": _slow,
    "startQuery": _start_query,
    **dict.fromkeys(("listJobs", "getJob"), lambda s: Request(at=s.job())),
    **dict.fromkeys(("pauseJob", "resumeJob", "cancelJob"), lambda s: Request(at=s.job(), error="job_conflict")),
    "listDetachedQueries": lambda s: Request(at=s.detached()),
    "getDetachedQuery": lambda s: Request(at=s.detached()),
    "listDetachedQueryRows": lambda s: Request(at=s.detached()),
    "createExport": lambda s: s.body(query=_SCAN),
    "exportCollection": _fixed({}),
    "exportDetachedQuery": lambda s: Request({}, at=s.detached()),
    "downloadExport": _ticket,
    **dict.fromkeys(("getExport", "cancelExport"), lambda s: Request(at=s.export())),
    "previewDelete": _fixed({"keys": ["named"]}),
    "settleQuery": lambda s: Request(s.body(query=_SCAN).body, headers={"Idempotency-Key": f"k{next(_numbers)}"}),
    "createImport": _fixed({"file_name": "a.json", "size": 7}),
    "getImport": lambda s: Request(at=s.upload()),
    "deleteImport": lambda s: Request(at=s.upload()),
    "sendImportPart": lambda s: Request(_PART, at=s.upload()),
    "previewImport": lambda s: Request({}, at=s.upload()),
    # With a key that the file lacks, so that nothing is written in the background.
    "startImport": lambda s: replace(s.body(collection="docs", options={"key": ["b"]}), at=s.upload()),
    "cancelImport": lambda s: Request(at=s.upload()),
    "listImportRejects": lambda s: Request(at=s.upload()),
    "adminRemoveNode": _fixed(error="node_in_use"),
    "adminDrainNode": _fixed(error="node_in_use"),
    "adminAddShards": _fixed({"datacenter": "nowhere"}, "placement_refused"),
    "adminPlaceShard": _fixed({"adopt": True}),
    "adminTransferLeader": lambda s: Request({"target": s.tenants.node_id}),
    "adminReplaceReplica": _fixed({"source": "nobody"}, "placement_refused"),
    "adminSplitShard": _fixed(_DRY),
    "adminMergeShard": _fixed(_DRY | {"target": "shard_002"}),
    "adminRemoveShard": _fixed(_DRY),
    "adminMoveNamespace": _fixed(_DRY | {"dedicated": True}, "placement_refused"),
    "setPlacement": _fixed({"placement": "hashed"}),
    "adminVerifyShard": _fixed({"checksums": True}),
    "adminRebalance": _fixed(_DRY),
    "adminSetRebalancePace": _fixed({"mode": "fast"}, "rebalance_conflict"),
    "adminPauseRebalance": _fixed(error="rebalance_conflict"),
    "adminResumeRebalance": _fixed(error="rebalance_conflict"),
    "adminCancelRebalance": _fixed(error="rebalance_conflict"),
    "adminRollBackRebalance": _fixed({}, "rebalance_conflict"),
    "adminSetPrimary": _fixed({"datacenter": ""}),
    "adminSetReplicas": _fixed({"replicas": 3}),
    "adminRotateKey": _fixed({"kind": "master"}),
    "adminRequestBackup": _fixed(error="backup_not_configured"),
    "adminBackUp": lambda _: Request(b"", query="encrypted=true", headers=BYTES),
    "adminRestore": lambda s: Request(_plan(s), headers=BYTES),
    "adminRestoreChunk": _chunk,
    "adminCreateJoinToken": _fixed({}),
    "adminRevokeJoinToken": _join_token,
    "logIn": lambda s: Request({"user": s.tenants.bystander.name, "password": PASSWORD}),
    "logInWithOidc": _fixed(OIDC_LOGIN, error="login_failed"),  # the node has no provider
    "logOut": _fixed(error="token_not_found"),  # the callers have API tokens
    "createUser": lambda s: Request({"name": s.removed("/access/users/spare")}),
    "removeUser": lambda s: Request(at={"user": s.new_user().name}),
    "setPassword": lambda s: Request({"password": PASSWORD}, at={"user": s.new_user().name}),
    "setUserAttributes": lambda s: Request({"attributes": {"tenant": "acme"}}, at={"user": s.new_user().name}),
    "getRole": lambda s: Request(at=s.new_role()),
    "setRole": lambda s: Request({"allow": ["save_queries"]}, at=s.new_role()),
    "checkRole": lambda _: Request({}, at={"role": "spare"}),
    "removeRole": lambda s: Request(at=s.new_role()),
    "explainAccess": lambda s: Request(at={"user": s.tenants.bystander.name}),
    "grantRole": _grant,
    "revokeRole": lambda s: _grant(s, "reader shop"),
    "createToken": lambda s: Request({"user": s.new_user().name}),
    "revokeToken": lambda s: Request(at={"token_id": s.new_user().token_id if s.exists else "0" * 16}),
    "setAccessMode": _fixed({"mode": "enforced"}),
    "listQuotas": _quota,
    "setQuota": lambda s: _quota(s, {"collections": 2000}),
    "clearQuota": _quota,
    "listAuditEvents": lambda s: Request(query=f"namespace={s.namespace}"),
}
