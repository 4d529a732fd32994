"""Data model of parsed and validated cases, with variables not yet substituted."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Final, Literal

__all__ = [
    "CALL_FEATURES",
    "CLUSTER_ACTIONS",
    "LAYERS",
    "Case",
    "Exchange",
    "LiveCase",
    "Preparation",
    "ProtocolCase",
    "Requirements",
    "ScenarioCase",
    "Step",
    "StepCase",
    "VectorCase",
    "WireCheck",
]

CLUSTER_ACTIONS: Final = ("kill", "stop", "start", "pause", "resume")
"""The actions that can be applied to a node of a real cluster."""

LAYERS: Final = ("vectors", "scenarios", "live", "protocol")
"""The kinds of case, in report order."""

Place = Literal["scripted", "any", "live", "cluster"]


@dataclass(frozen=True)
class Requirements:
    """The features and modes that a case requires. Empty `modes` allows any mode."""

    features: frozenset[str] = frozenset()
    modes: tuple[str, ...] = ()


@dataclass(frozen=True)
class Case:
    """Base class of all cases. `case_id` is unique and has the form layer/suite/name."""

    case_id: str
    layer: str
    suite: str
    about: str
    requires: Requirements
    limit_s: float


@dataclass(frozen=True)
class VectorCase(Case):
    """An input of a pure function and its expected result."""

    rule: str
    op: str
    given: Any
    expect: Any
    refused: Any


@dataclass(frozen=True)
class WireCheck:
    """Assertions on the wire log. Unset fields are not checked."""

    path: str
    requests: Any = None
    last: Any = None
    count: Any = None
    nodes: Any = None
    topology_fetches: Any = None
    tables_held: Any = None
    connections: Any = None
    same_header: tuple[str, ...] = ()
    distinct_header: tuple[str, ...] = ()
    committed: dict[str, Any] | None = None


@dataclass(frozen=True)
class Step:
    """One step of a scenario.

    Attributes:
        path: Its location in the case.
        kind: Its verb: call, start, wait, cancel, iterate, next, drain, close_iterator, create_client, close_client,
            events, server, cluster, until, wire.
        subject: The verb's operand: an operation, a name, a list of events.
        client: The client to use; None for the unnamed client.
        args: The operation's arguments.
        outcome: `value`, `error` or `any`; "" if there is no expectation.
        expected: The expectation.
        took_ms: The expected duration, or None.
        save: Variable -> path into the value or the error.
        ref: The name of a started call.
        repeat: The number of calls.
        parallel: Whether repeated calls run concurrently.
        may_fail: An error kind that started calls may end with instead.
        acknowledged: Repeat the call only for the copies of this started call that have succeeded.
        wire: The assertions of `wire` and `until`.
        within_ms: The timeout of `until`.
        call: The call that `until` polls.
    """

    path: str
    kind: str
    subject: Any
    client: str | None = None
    args: Any = None
    outcome: str = ""
    expected: Any = None
    took_ms: Any = None
    save: dict[str, str] = field(default_factory=dict)
    ref: str = ""
    repeat: int | str = 1
    parallel: bool = False
    may_fail: str | None = None
    acknowledged: str | None = None
    wire: WireCheck | None = None
    within_ms: int = 2000
    call: Step | None = None


@dataclass(frozen=True)
class StepCase(Case):
    """A case with steps. Variables in `clients` are resolved at run time."""

    clients: dict[str, Any]
    steps: tuple[Step, ...]
    wire: WireCheck | None
    secrets: tuple[str, ...]


@dataclass(frozen=True)
class ScenarioCase(StepCase):
    """Steps on a scripted or real cluster. Variables in `server` are resolved at run time."""

    on: Place
    server: dict[str, Any]


@dataclass(frozen=True)
class LiveCase(StepCase):
    """Steps on a real server, through an SDK and a proxy or over plain HTTP.

    Attributes:
        side: Which side the case tests.
        collections: Name -> model of the collections to create. May contain variables, like the fields below.
        documents: Collection -> key -> document.
        faults: The proxy's fault rules.
    """

    side: Literal["both", "client", "server"]
    collections: dict[str, str]
    documents: dict[str, Any]
    faults: list[Any]


@dataclass(frozen=True)
class Exchange:
    """A request and its response, as templates with expectations in them."""

    method: str
    path: Any
    headers: dict[str, Any]
    body_kind: Literal["", "json", "text", "bytes", "whole"]
    body: Any
    status: int
    response_headers: dict[str, Any]
    answer_kind: Literal["", "json", "problem", "text"]
    answer: Any


@dataclass(frozen=True)
class Preparation:
    """A setup request sent before the request under test. Without `status`, any status below 400 passes."""

    method: str
    path: str
    headers: dict[str, str]
    has_body: bool
    body: Any
    status: int | None
    save: dict[str, str]
    wait_ms: int


@dataclass(frozen=True)
class ProtocolCase(Case):
    """One exchange that tests SDKs and servers. Without `exchange`, the SDK must reject the call locally."""

    operation: str
    given: dict[str, Any]
    op: str
    args: Any
    client: dict[str, Any]
    exchange: Exchange | None
    outcome: str
    expected: Any
    count: Any
    side: Literal["both", "client", "server"]
    before: tuple[Preparation, ...] = ()


CALL_FEATURES = {
    "get": "entities",
    "get_entity": "entities",
    "exists": "entities",
    "put": "entities",
    "patch": "entities",
    "delete": "entities",
    "batch_get": "batches",
    "batch_put": "batches",
    "batch_delete": "batches",
    "create_namespace": "catalogue",
    "alter_namespace": "catalogue",
    "get_namespace": "catalogue",
    "list_namespaces": "catalogue",
    "drop_namespace": "catalogue",
    "create_collection": "catalogue",
    "get_collection": "catalogue",
    "alter_collection": "catalogue",
    "list_collections": "catalogue",
    "drop_collection": "catalogue",
    "truncate_collection": "catalogue",
    "rename_collection": "catalogue",
    "count_collection": "catalogue",
    "set_placement": "placement",
    "get_placement": "placement",
    "cancel_conversion": "placement",
    "create_index": "indexes",
    "get_index": "indexes",
    "list_indexes": "indexes",
    "drop_index": "indexes",
    "vector_search": "search",
    "search": "text_search",
    "verify_index": "console",
    "sample_fields": "console",
    "save_query": "console",
    "list_saved_queries": "console",
    "drop_saved_query": "console",
    "admin_history": "console",
    "create_export": "files",
    "create_import": "files",
    "send_import_part": "files",
    "preview_import": "files",
    "start_import": "files",
    "get_import": "files",
    "cancel_import": "files",
    "delete_import": "files",
    "list_import_rejects": "files",
    "append_points": "points",
    "query_points": "points",
    "set_schema": "schemas",
    "get_schema": "schemas",
    "drop_schema": "schemas",
    "create_graph": "graphs",
    "topology": "cluster",
    "version": "cluster",
    "health": "cluster",
    "metrics": "cluster",
    "admin_topology": "cluster",
    "admin_metrics": "cluster",
    "admin_status": "administration",
    "admin_nodes": "administration",
    "admin_node": "administration",
    "admin_remove_node": "administration",
    "admin_drain_node": "administration",
    "admin_undrain_node": "administration",
    "admin_shards": "administration",
    "admin_shard": "administration",
    "admin_transfer_leader": "administration",
    "admin_replace_replica": "administration",
    "admin_set_replicas": "administration",
    "admin_join_tokens": "administration",
    "admin_create_join_token": "administration",
    "admin_revoke_join_token": "administration",
    "who_am_i": "logins",
    "create_user": "logins",
    "set_password": "logins",
    "grant_role": "logins",
    "revoke_role": "logins",
    "create_token": "logins",
    "list_tokens": "logins",
    "revoke_token": "logins",
    "set_role": "acting",
    "session_token": "sessions",
    "merge_session": "sessions",
    "forget_session": "sessions",
    "insert": "names",
    "transaction": "transactions",
    "db": "typed",
    "find": "documents",
    "find_one": "documents",
    "count": "documents",
    "update": "documents",
    "update_where": "documents",
    "delete_where": "documents",
    "next_value": "documents",
    "query": "queries",
    "explain": "queries",
    "running_queries": "queries",
    "stop_query": "queries",
    "slow_queries": "queries",
    "query_language": "queries",
    "run_script": "scripts",
    "sql": "sql",
    "start_query": "detached_queries",
    "query_status": "detached_queries",
    "query_rows": "detached_queries",
    "detached_queries": "detached_queries",
    "start_schema_change": "schema_changes",
    "commit_schema_change": "schema_changes",
    "get_schema_change": "schema_changes",
    "list_schema_changes": "schema_changes",
    "list_writes": "undo",
    "erase_history": "undo",
    "undo_write": "undo",
    "revert_writes": "undo",
    "get_undo": "undo",
    "copy_from_history": "undo",
    "list_jobs": "jobs",
    "get_job": "jobs",
    "pause_job": "jobs",
    "resume_job": "jobs",
    "cancel_job": "jobs",
}
"""Maps each op of `call` to the adapter feature that it requires."""
