"""Converts command members to themis-python client options and method arguments."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import msgspec

from themis import CollectionChange, EdgeDefinition, ForeignKeyDefinition, Hooks, RetryBudget, RetryPolicy, TlsOptions

JSON = dict[str, Any]
_READ = {"namespace", "consistency", "max_lag_ms", "timeout"}
_WRITE = {"namespace", "idempotency_key", "timeout"}
_ASK = {"namespace", "timeout"}
_CHANGE = {"options", "idempotency_key", "timeout"}
# Per op: the positional arguments that follow the entity's identifier, and the keyword arguments.
_ENTITY_OPS: dict[str, tuple[tuple[str, ...], set[str]]] = {
    "get": ((), _READ),
    "get_entity": ((), _READ | {"if_none_match"}),
    "exists": ((), _READ),
    "put": (("data",), _WRITE | {"if_match", "if_none_match"}),
    "patch": (("changes",), _WRITE | {"if_match"}),
    "delete": ((), _WRITE | {"if_match"}),
}
_BATCH_OPS: dict[str, set[str]] = {"batch_get": _READ, "batch_put": _WRITE, "batch_delete": _WRITE}
_OTHER_OPS: dict[str, tuple[tuple[str, ...], set[str]]] = {
    "create_namespace": (("name",), _CHANGE | {"placement"}),
    "set_placement": (("name", "placement"), {"wait", "timeout"}),
    "get_placement": (("name",), {"timeout"}),
    "cancel_conversion": (("name",), {"timeout"}),
    "alter_namespace": (("name",), _CHANGE),
    "get_namespace": (("name",), {"timeout"}),
    "list_namespaces": ((), {"timeout"}),
    "drop_namespace": (("name",), {"force", "idempotency_key", "timeout"}),
    "create_collection": (("name", "model"), _CHANGE | _ASK | {"exist_ok"}),
    "get_collection": (("name",), _ASK),
    "alter_collection": (("name",), _CHANGE | _ASK),
    "list_collections": ((), _ASK),
    "drop_collection": (("name",), _WRITE),
    "next_value": (("name",), _WRITE),
    "truncate_collection": (("name",), _WRITE),
    "rename_collection": (("name", "new_name"), _WRITE),
    "count_collection": (("name",), _READ),
    "create_index": (
        ("collection", "fields"),
        _WRITE
        | {"name", "type", "sparse", "unique", "expire_after_s", "dimensions", "analyzer", "scope", "wait"}
        | {"where", "expressions"},
    ),
    "vector_search": (
        ("embedding",),
        _ASK
        | {"top_k", "metadata_filter", "collection", "metric", "text", "text_attribute", "text_attributes", "analyzer"},
    ),
    "search": (
        ("collection", "query"),
        _ASK
        | {"fields", "analyzer", "operator", "typos", "prefix", "synonyms", "stop_words", "filter", "array_matching"}
        | {"facets", "facet_limit", "highlight", "group_by", "sort", "projection", "limit", "offset"}
        | {"vector", "vector_field", "vector_weight", "metric", "min_similarity", "candidates"},
    ),
    "get_index": (("collection", "index"), _ASK),
    "list_indexes": (("collection",), _ASK),
    "drop_index": (("collection", "index"), _WRITE),
    "verify_index": (("collection", "index"), _ASK),
    "sample_fields": (("collection",), _ASK | {"sample"}),
    "save_query": (("name", "query"), _WRITE | {"title", "params", "view"}),
    "list_saved_queries": ((), _ASK),
    "drop_saved_query": (("name",), _WRITE),
    "admin_history": ((), {"minutes", "timeout"}),
    "create_export": (("query",), _ASK | {"format"}),
    "create_import": (("file_name", "size"), {"timeout"}),
    "send_import_part": (("import_id", "part", "data"), {"timeout"}),
    "start_import": (("import_id", "collection"), _ASK | {"key", "dates"}),
    "get_import": (("import_id",), {"max_wait_ms", "timeout"}),
    "preview_import": (("import_id",), {"timeout"}),
    "cancel_import": (("import_id",), {"timeout"}),
    "delete_import": (("import_id",), {"timeout"}),
    "list_import_rejects": (("import_id",), {"timeout"}),
    "append_points": (("collection", "points"), _ASK | {"tags"}),
    "query_points": (
        ("collection",),
        _ASK | {"tags", "start", "end", "fields", "every", "aggregates", "fill", "by", "zone"},
    ),
    "set_schema": (("collection", "schema"), _WRITE | {"primary_key", "checks", "generated", "foreign_keys"}),
    "create_graph": (("name", "edge_definitions"), _WRITE | {"integrity"}),
    "get_schema": (("collection",), _ASK),
    "drop_schema": (("collection",), _WRITE),
    "topology": ((), {"timeout"}),
    "health": ((), {"endpoint", "timeout"}),
    "version": ((), {"timeout"}),
    "metrics": ((), {"timeout"}),
    "admin_topology": ((), {"timeout"}),
    "admin_metrics": ((), {"node_id", "timeout"}),
    "admin_status": ((), {"timeout"}),
    "admin_nodes": ((), {"timeout"}),
    "admin_node": (("node_id",), {"timeout"}),
    "admin_remove_node": (("node_id",), {"force", "timeout"}),
    "admin_drain_node": (("node_id",), {"timeout"}),
    "admin_undrain_node": (("node_id",), {"timeout"}),
    "admin_shards": ((), {"timeout"}),
    "admin_shard": (("shard_id",), {"timeout"}),
    "admin_transfer_leader": (("shard_id",), {"target", "timeout"}),
    "admin_replace_replica": (("shard_id", "source"), {"target", "force", "timeout"}),
    "admin_set_replicas": (("replicas",), {"timeout"}),
    "admin_join_tokens": ((), {"timeout"}),
    "admin_create_join_token": ((), {"ttl_s", "description", "timeout"}),
    "who_am_i": ((), {"timeout"}),
    "create_user": (("name",), {"password", "timeout"}),
    "set_password": (("user", "password"), {"timeout"}),
    "grant_role": (("user", "role"), {"namespace", "act_as", "timeout"}),
    "revoke_role": (("user", "role"), {"namespace", "act_as", "timeout"}),
    "set_role": (("role",), {"collections", "timeout"}),
    "create_token": ((), {"user", "timeout"}),
    "list_tokens": ((), {"user", "timeout"}),
    "revoke_token": (("token_id",), {"timeout"}),
    "admin_revoke_join_token": (("token_id",), {"timeout"}),
    "insert": (("model", "collection", "data"), _WRITE),
    "running_queries": ((), {"timeout"}),
    "slow_queries": ((), {"timeout"}),
    "query_language": ((), {"timeout"}),
    "stop_query": (("query_id",), {"timeout"}),
    "start_query": (("query",), _WRITE | {"params", "max_runtime_ms", "fail_on_warning"}),
    "query_status": (("query_id",), {"timeout"}),
    "query_rows": (("query_id",), {"timeout"}),
    "detached_queries": ((), {"timeout"}),
    "start_schema_change": ((), _WRITE | {"collections"}),
    "commit_schema_change": (("change_id",), _WRITE | {"collections"}),
    "get_schema_change": (("change_id",), _ASK | {"max_wait_ms"}),
    "list_schema_changes": ((), _ASK),
    "list_writes": ((), _ASK | {"collection", "min_documents", "limit"}),
    "erase_history": (("collection", "key"), _ASK),
    "undo_write": (("write_id",), _WRITE | {"dry_run", "skip_conflicts"}),
    "revert_writes": ((), _WRITE | {"before", "collections", "where", "dry_run"}),
    "copy_from_history": (("new_name",), _WRITE | {"before", "collection", "where"}),
    "get_undo": (("job_id",), _ASK | {"max_wait_ms"}),
    "list_jobs": ((), {"timeout"}),
    "get_job": (("job_id",), {"timeout"}),
    "pause_job": (("job_id",), {"timeout"}),
    "resume_job": (("job_id",), {"timeout"}),
    "cancel_job": (("job_id",), {"timeout"}),
    "merge_session": (("token",), set()),
    "forget_session": ((), set()),
}
_RENAMED = {
    "query_points": {"from": "start", "to": "end"},  # `from` is a Python keyword
    "vector_search": {"k": "top_k", "filter": "metadata_filter"},
}
_RECORDS: dict[str, Any] = {"foreign_keys": list[ForeignKeyDefinition], "edge_definitions": list[EdgeDefinition]}
_ITERATE = {"page_size", "include_docs", "cursor"} | _READ
_PASSED_THROUGH = {
    *("endpoints", "namespace", "user_agent", "max_retries", "idempotency_keys", "parallel", "pool_size"),
    *("consistency", "max_lag_ms", "datacenter", "rack", "sessions", "user", "password"),
}
_OPTIONS = {
    "auto_create_collections",
    "description",
    "cache_max_age_s",
    "change_feed",
    "change_images",
}


class Unsupported(Exception):
    """The adapter does not understand a command or one of its members."""


def _token_callback(tokens: list[str], mode: str) -> Callable[[], Any]:
    left = list(tokens)

    def sync_token() -> str:
        return left.pop(0) if len(left) > 1 else left[0]

    async def async_token() -> str:
        return sync_token()

    return sync_token if mode == "sync" else async_token


def client_options(options: JSON, mode: str, hooks: list[Hooks]) -> JSON:
    """Convert the options of `createClient` to keyword arguments for either client."""
    found: JSON = {"hooks": hooks}
    for name, value in options.items():
        if name in _PASSED_THROUGH:
            found[name] = value
        elif name == "token":
            found["token"] = value
        elif name == "token_sequence":
            found["token"] = _token_callback(value, mode)
        elif name in ("timeout_ms", "connect_timeout_ms", "refresh_interval_ms"):
            found[name.removesuffix("_ms")] = value / 1000
        elif name == "retry":
            members: JSON = dict(_in_seconds(*member) for member in value.items())
            found["retry"] = RetryPolicy(**members)
        elif name == "retry_budget":
            found["retry_budget"] = RetryBudget(**value)
        elif name == "tls":
            found["tls"] = TlsOptions(**value)
        elif name not in ("record_hooks", "failing_hooks"):
            raise Unsupported(f"unknown option: {name}")
    return found


def _in_seconds(name: str, value: float) -> tuple[str, float]:
    """Convert a `_ms` argument to its `_s` equivalent; return others unchanged."""
    return (name.removesuffix("_ms") + "_s", value / 1000) if name.endswith("_ms") else (name, value)


def bind(op: str, args: JSON) -> tuple[str, list[Any], JSON]:
    """Return the client method for an op, with its positional and keyword arguments."""
    given = _with_timeout(args)
    given = {_RENAMED.get(op, {}).get(name, name): value for name, value in given.items()}
    for name in _RECORDS.keys() & given.keys():
        given[name] = msgspec.convert(given[name], _RECORDS[name])
    if "collections" in given and op.endswith("_schema_change"):
        given["collections"] = msgspec.json.decode(
            msgspec.json.encode(given["collections"]), type=list[CollectionChange]
        )
    if op in _ENTITY_OPS:
        names, allowed = _ENTITY_OPS[op]
        by_urn = "urn" in given
        place = ("urn",) if by_urn else ("model", "collection", "uuid")
        method = f"{op}_by_urn" if by_urn else op
        names = (*place, *names)
    elif op in _BATCH_OPS:
        allowed = _BATCH_OPS[op]
        method = op if "model" in given else f"{op}_by_urn"
        what = "items" if op != "batch_get" else "uuids" if "model" in given else "urns"
        if op == "batch_delete":
            given["items"] = [item[0] if len(item) == 1 else tuple(item) for item in given["items"]]
        elif op == "batch_put":
            given["items"] = [tuple(item) for item in given["items"]]
        names = ("model", "collection", what) if "model" in given else (what,)
    elif op in _OTHER_OPS:
        names, allowed = _OTHER_OPS[op]
        method = op
    else:
        raise Unsupported(f"unknown op: {op}")
    missing = [name for name in names if name not in given]
    unexpected = [name for name in given if name not in names and name not in allowed]
    if missing or unexpected:
        raise Unsupported(f"missing or unknown arguments for {op}: got {sorted(args)}")
    positional = [given.pop(name) for name in names]
    if "options" in allowed:
        options = given.pop("options", None) or {}
        if unknown := set(options) - _OPTIONS:
            raise Unsupported(f"unknown options: {sorted(unknown)}")
        given.update(options)
    return method, positional, given


def bind_query(args: JSON) -> tuple[JSON, str, JSON]:
    """Return a query's client options, text and bind parameters."""
    given = _with_timeout(args)
    options = given.pop("options", {}) | ({"timeout": given.pop("timeout")} if "timeout" in given else {})
    if "optimizer" in options:
        options["optimizer_rules"] = options.pop("optimizer")["rules"]
    text, params = given.pop("query"), given.pop("params", {})
    if given:
        raise Unsupported(f"unknown arguments for query: {sorted(given)}")
    return options, text, params


def bind_iterate(args: JSON) -> tuple[str, JSON]:
    """Return the collection and the keyword arguments for `iterate`."""
    given = _with_timeout(args)
    collection: str = given.pop("collection")
    if unexpected := set(given) - _ITERATE - {"timeout"}:
        raise Unsupported(f"unknown arguments for iterate: {sorted(unexpected)}")
    if "include_docs" in given:
        given["include"] = "doc" if given.pop("include_docs") else "version"
    return collection, given


def _with_timeout(args: JSON) -> JSON:
    given = dict(args)
    if "timeout_ms" in given:
        given["timeout"] = given.pop("timeout_ms") / 1000
    return given
