"""Renders the limits reference page. Each value is read from the code that enforces it, so it cannot drift."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from importlib import resources
from operator import attrgetter
from pkgutil import resolve_name
from typing import Any, Final, NamedTuple

from themis_server.config import Config

_OPENING: Final = """\
# Limits

<!-- Rendered by tools/limits.py; change it there. -->

A request that exceeds a limit is refused with an [error](errors.md) that names it. A limit with a setting can be
[configured](configuration.md); the others are fixed. What bounds the size of a cluster is in
[Scaling limits](../internals/limits.md).
"""
_BYTE_UNITS: Final = (("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10))


class Limit(NamedTuple):
    """A row of the page.

    `source` is a setting (`section.key`), a constant of the server (`module:NAME`), or a keyword in the schemas of
    the API (`Schema/property/keyword`).
    """

    subject: str
    source: str
    unit: str = ""


_SECTIONS: Final[Mapping[str, Sequence[Limit]]] = {
    "Documents and names": (
        Limit("document", "limits.body_bytes_max", "bytes"),
        Limit("nesting of arrays and objects", "limits.json_depth_max", "levels"),
        Limit("integer in a document", "api.messages.codec:_INT_MAX"),
        Limit("key", "EntityNameText/maxLength", "bytes"),
        Limit("name of a namespace or collection", "Name/maxLength", "characters"),
    ),
    "Requests": (
        Limit("items of a batch", "limits.batch_items_max"),
        Limit("body of a batch or of points", "limits.batch_bytes_max", "bytes"),
        Limit("response to a batch", "limits.batch_response_bytes_max", "bytes"),
        Limit("body of a catalog or administration request", "api.calls.call:SMALL_BODY_BYTES_MAX", "bytes"),
        Limit("URL", "limits.uri_bytes_max", "bytes"),
        Limit("headers", "limits.headers_max"),
        Limit("one header", "limits.header_bytes_max", "bytes"),
        Limit("the writer schema of a typed handle", "api.parsers.writer_schemas:BYTES_MAX", "bytes"),
        Limit("time to send the headers", "limits.header_timeout_s", "s"),
        Limit("time to send the body", "limits.body_timeout_s", "s"),
        Limit("time of a request other than a query", "limits.request_timeout_s", "s"),
        Limit("idle connection", "limits.idle_timeout_s", "s"),
        Limit("connections from one address", "limits.connections_per_address_max"),
        Limit("request bodies that a node holds at once", "limits.bodies_bytes_max", "bytes"),
        Limit("writes that wait for their commit", "limits.proposals_max"),
        Limit("size of those writes", "limits.proposal_bytes_max", "bytes"),
        Limit("retention of an idempotency key", "idempotency.retention_s", "s"),
        Limit("callers' idempotency keys, per namespace and shard; more are refused", "idempotency.records_max"),
        Limit("generated keys, per namespace and shard; the oldest go first", "idempotency.generated_records_max"),
    ),
    "Transactions": (
        Limit("writes, cascades included; and checks", "gateway.transactions.transaction:WRITES_MAX"),
        Limit("documents written", "limits.batch_bytes_max", "bytes"),
        Limit("request body beyond the documents", "api.calls.call:_TRANSACTION_OVERHEAD_BYTES", "bytes"),
        Limit("documents and ranges that queries validate one by one", "query.commit.reads:READS_MAX"),
        Limit("statements of a script", "query.parser.scripts:STATEMENTS_MAX"),
        Limit("open read-only transactions", "shard.snapshots.views:PINS_MAX"),
        Limit("time that a read waits for an unfinished transaction", "shard.replica:INTENT_WAIT_S", "s"),
    ),
    "Queries": (
        Limit("body of a query, with its bind parameters", "limits.query_bytes_max", "bytes"),
        Limit("query text", "query.text_bytes_max", "bytes"),
        Limit("run time, unless `max_runtime_ms` is given", "query.runtime_max_s", "s"),
        Limit("memory, unless `memory_limit` is given", "query.memory_bytes_max", "bytes"),
        Limit(
            "memory of all queries of a node, with a memory budget of 2 GiB", "query.memory_total_bytes_max", "bytes"
        ),
        Limit("temporary files of all queries of a node", "query.spill_bytes_max", "bytes"),
        Limit("time slice of a query in the node itself", "query.inline_max_s", "s"),
        Limit("running queries of a node; others wait", "query.running_max"),
        Limit("waiting queries of a node", "query.waiting_max"),
        Limit("open cursors of a node", "query.cursors_max"),
        Limit("open snapshots of snapshot reads and backups", "shard.snapshots.views:VIEWS_MAX"),
        Limit("rows of one response; a cursor has the rest", "QueryRequest/batch_size/maximum"),
        Limit("idle time of a cursor (`idle_ttl_s`)", "QueryOptions/idle_ttl_s/maximum", "s"),
        Limit("nested brackets; a subquery counts twice", "query.parser.token_stream:NESTING_MAX", "levels"),
        Limit("operators in one chain", "query.parser.depth:DEPTH_MAX"),
        Limit("array that a range or a function builds", "query.values.arrays:MEMBERS_MAX", "elements"),
        Limit("string that a function builds", "query.values.strings:CHARACTERS_MAX", "characters"),
        Limit("regular expression", "query.values.icu:SIZE_MAX", "characters"),
        Limit(
            "writes of a statement without `in_batches`, cascades included", "query.store:LARGE_WRITES_MAX", "documents"
        ),
        Limit("size of those writes", "query.store:LARGE_BYTES_MAX", "bytes"),
        Limit(
            "writes in batches before a whole query is evaluated again",
            "query.writes.write_log:LOG_BYTES_MAX",
            "bytes",
        ),
        Limit("rows kept under an idempotency key", "query.writes.journal:RECORD_BYTES_MAX", "bytes"),
        Limit("saved queries of a namespace", "api.handlers.saved_queries:_QUERIES_MAX"),
        Limit("rows of a saved query by GET", "coordinator.endpoints.saved_queries:ROWS_MAX"),
        Limit("result of a saved query by GET", "coordinator.endpoints.saved_queries:BYTES_MAX", "bytes"),
    ),
    "SQL, besides the limits of queries": (
        Limit("attributes that are columns; the others are in `_rest`", "worker.tables.table_file:COLUMNS_MAX"),
        Limit("nesting of a column's lists and structs; the rest is JSON", "schema.table_types:NESTING_MAX"),
        Limit("subschemas of such a column; with more it is JSON", "schema.table_types:SUBSCHEMAS_MAX"),
        Limit("levels of exact quotients within other expressions", "sql.engine.exact.rewriter:ROUNDS_MAX"),
        Limit("attempts to type the columns that have no values", "sql.engine.exact.nulls:GUESSES_MAX"),
        Limit("row of a result", "sql.messages:FRAME_BYTES_MAX", "bytes"),
        Limit("message of the PostgreSQL protocol", "api.postgres.connection:_MESSAGE_BYTES_MAX", "bytes"),
        Limit("columns of a result over that protocol", "sql.engine.postgres.compiler.selects:COLUMNS_MAX"),
        Limit("nesting of expressions, joins and queries there", "sql.engine.postgres.compiler.context:NESTING_MAX"),
        Limit("chain of operators or set operations there", "sql.engine.postgres.compiler.syntax:CHAIN_MAX"),
        Limit(
            "operators of an expression there, with those in AND and OR",
            "sql.engine.postgres.compiler.syntax:OPERATORS_MAX",
        ),
        Limit("characters of a regular expression there", "sql.engine.postgres.values.regexes:LENGTH_MAX"),
        Limit("savepoints of a transaction", "api.postgres.transaction:_SAVEPOINTS_MAX"),
    ),
    "Indexes and schemas": (
        Limit("colocated namespaces that move independently", "storage.placement:SLOTS"),
        Limit("collections and unique indexes ever created in a colocated slot", "storage.placement:SERIALS"),
        Limit("indexes of a collection", "metadata.ddl.indexes:INDEXES_MAX"),
        Limit("global indexes of a collection", "indexes.secondary.routes:GLOBAL_INDEXES_MAX"),
        Limit("unfinished schema changes of a namespace", "schema_changes.records:_UNFINISHED_MAX"),
        Limit("definitions that a lenient schema change leaves out", "schema_changes.request:OMISSIONS_MAX"),
        Limit("fields of an index", "IndexCreate/fields/maxItems"),
        Limit("array elements of a document in a unique index", "gateway.transactions.unique.claims:VALUES_MAX"),
        Limit("unique values that a transaction adds or removes", "gateway.transactions.unique.constraint:CLAIMS_MAX"),
        Limit("duplicates that a failed build lists", "maintenance.routed_indexes.targets:DUPLICATES_MAX"),
        Limit("stored fields of an index", "IndexCreate/stored/maxItems"),
        Limit("columns of a primary key", "CollectionSchemaChange/primary_key/maxItems"),
        Limit("foreign keys of a schema", "api.parsers.foreign_keys:FOREIGN_KEYS_MAX"),
        Limit("fields of a foreign key", "api.parsers.foreign_keys:FOREIGN_KEY_FIELDS_MAX"),
        Limit("concurrent large cascades from a collection", "gateway.transactions.cascades.manager:CASCADES_MAX"),
        Limit("cascade levels in a transaction", "gateway.transactions.foreign_keys.violations:CASCADE_DEPTH_MAX"),
        Limit("operations of an index expression", "query.indexing.expressions:OPERATIONS_MAX"),
        Limit("checks of a schema", "metadata.catalog.schemas:CHECKS_MAX"),
        Limit("one check", "query.check_constraints:TEXT_MAX", "characters"),
        Limit(
            "patterns with lookarounds or backreferences, on one document",
            "schema.patterns:SECONDS_MAX",
            "s",
        ),
        Limit("CPU time to compile a schema, or to validate one document", "worker.processes.offload:CPU_S_MAX", "s"),
        Limit("an attribute name, if `patternProperties` has such", "schema.validator:NAME_MAX", "characters"),
    ),
    "Graphs and vectors": (
        Limit("vertices that `graph_traverse` returns", "GraphTraversal/limit/maximum"),
        Limit("paths that `graph_paths` returns", "GraphPathSearch/k/maximum"),
        Limit("dimensions of a vector search", "VectorSearch/embedding/maxItems"),
        Limit(
            "undeclared vector indexes of a node, and full-text ones; one more evicts another",
            "derived.search_indexes:IMPLICIT_MAX",
        ),
        Limit("the same in colocated namespaces, counted separately", "derived.search_indexes:IMPLICIT_COLOCATED_MAX"),
        Limit(
            "writes that a vector or full-text index may lag before it is rebuilt", "derived.search_index:LOG_KEYS_MAX"
        ),
        Limit("results of a vector search", "VectorSearch/k/maximum"),
        Limit("comparisons in its filter", "query.filters.parser:COMPARISONS_MAX"),
        Limit("nesting of its filter", "query.filters.parser:DEPTH_MAX", "levels"),
        Limit("patterns in its filter, together", "query.filters.parser:PATTERN_LENGTH_MAX", "characters"),
        Limit("text of a hybrid search", "VectorSearch/text/maxLength", "characters"),
        Limit("text attributes of a hybrid search", "VectorSearch/text_attributes/maxItems"),
        Limit("text of `MATCH_TEXT`", "query.fulltext.search_box:WORDS_MAX", "words"),
        Limit(
            "those that are split, joined and ranked by neighbors",
            "query.fulltext.typed_words:RELATED_WORDS_MAX",
            "words",
        ),
        Limit("its synonyms, and its stop words", "query.fulltext.search_options:LISTED_MAX"),
    ),
    "Access control": (
        Limit("users", "admin.users:USERS_MAX"),
        Limit("grants of a user", "admin.users:GRANTS_MAX"),
        Limit("attributes of a user", "admin.role_definitions:ATTRIBUTES_BYTES_MAX", "bytes"),
        Limit("custom roles of a namespace", "admin.roles:ROLES_MAX"),
        Limit("collections of a custom role", "admin.role_definitions:COLLECTIONS_MAX"),
        Limit("hidden attributes of a policy", "admin.role_definitions:HIDDEN_MAX"),
        Limit("saved queries of one owner", "api.handlers.saved_queries:OWNED_MAX"),
        Limit("API tokens of a user", "admin.credentials:TOKENS_MAX"),
        Limit("sessions of a user; one more ends the oldest", "admin.credentials:SESSIONS_MAX"),
        Limit("header that names an end user", "api.calls.acting_header:HEADER_BYTES_MAX", "bytes"),
        Limit("name of an end user", "api.calls.acting_header:USER_CHARS_MAX", "characters"),
        Limit("roles of an end user", "api.calls.acting_header:ROLES_MAX"),
        Limit("password", "UserCreate/password/maxLength", "characters"),
        Limit("wrong passwords a minute, for one user from one address", "admin.passwords:USER_FAILURES_MAX"),
        Limit("wrong passwords a minute, from one address", "admin.passwords:ADDRESS_FAILURES_MAX"),
        Limit("failed OIDC logins a minute, from one address", "admin.oidc_logins:FAILURES_MAX"),
        Limit("OIDC logins waiting on a node", "admin.oidc_logins:WAITING_MAX"),
        Limit("name of an OIDC user", "admin.oidc_tokens:NAME_CHARS_MAX", "characters"),
        Limit("logins waiting on a node", "admin.passwords:WAITING_MAX"),
        Limit("distinct refusals that a node remembers", "admin.refusals:REFUSALS_MAX"),
    ),
    "Audit log": (
        Limit("size of each of a node's four logs", "audit.log_bytes_max", "bytes"),
        Limit("events that wait for the disk, for each log", "admin.audit.recorder:QUEUED_MAX"),
        Limit("refusals that a node records a second", "admin.audit.recorder:REFUSALS_PER_S_MAX"),
        Limit("of these, from one address", "admin.audit.recorder:ADDRESS_REFUSALS_PER_S_MAX"),
    ),
    "Change feed": (
        Limit("age of a position", "storage.change_feed_retention_s", "s"),
        Limit("size at which a batch of changes ends", "gateway.feed.batch:BATCH_BYTES_MAX", "bytes"),
        Limit("collections of one feed", "gateway.feed.reader:COLLECTIONS_MAX"),
        Limit("collections followed through a node", "gateway.feed.watcher:COLLECTIONS_MAX"),
        Limit("server-sent event streams of a node", "api.handlers.changes:STREAMS_MAX"),
    ),
    "Time series": (
        Limit("points of one request; the SDKs split larger calls", "SeriesToAppend/time/maxItems"),
        Limit("tags of a series", "timeseries.tags:TAGS_MAX"),
        Limit("size of those tags", "timeseries.tags:TAG_BYTES_MAX", "bytes"),
        Limit(
            "fields of a point in line protocol; in JSON only the body is limited", "timeseries.line_values:FIELDS_MAX"
        ),
        Limit("lines times fields of the sparse series in a request", "timeseries.line_values:SPARSE_CELLS_MAX"),
        Limit("series that one query reads", "gateway.series.selection:SERIES_MAX"),
        Limit("memory of one query", "query.memory_bytes_max", "bytes"),
        Limit("cached tag postings of a node", "gateway.series.selection:POSTINGS_BYTES_MAX", "bytes"),
        Limit("fields that aggregated series lack of each other's", "gateway.series.executor:MISSING_FIELDS_MAX"),
        Limit("windows that a fill makes", "timeseries.grids:WINDOWS_MAX"),
        Limit("aggregates of one query or downsampling rule", "gateway.series.executor:AGGREGATES_MAX"),
        Limit("earlier tags of edited series that a downsampling target keeps", "gateway.series.retagging:MOVES_MAX"),
        Limit("fields that a query names", "gateway.series.executor:FIELDS_MAX"),
        Limit("queries of one Prometheus remote read", "api.handlers.agents:READ_QUERIES_MAX"),
    ),
    "Resharding": (
        Limit("shards, including removed ones that are not deleted yet", "metadata.topology.shard_changes:SHARDS_MAX"),
        Limit("hash ranges of one rebalance", "metadata.rebalance.job:RANGES_MAX"),
        Limit("moves at once", "metadata.rebalance.scheduler:PARALLEL_MAX"),
        Limit("running verifications of a node", "maintenance.verify.replicas:SCANS_MAX"),
    ),
    "Imports and exports over HTTP": (
        Limit("file of an import, as it is sent", "files.import_bytes_max", "bytes"),
        Limit("imports that a node keeps", "files.imports_max"),
        Limit("running imports of a node; others wait", "files.imports_running_max"),
        Limit("idle time of an import before it is deleted", "files.import_idle_s", "s"),
        Limit("exports of a node", "files.exports_max"),
        Limit("time to begin a download", "files.export_wait_s", "s"),
        Limit("memory to read a file or write CSV", "files.memory_bytes_max", "bytes"),
        Limit("run time of a preview, an import or an export", "files.runtime_max_s", "s"),
    ),
}


def render() -> str:
    """Return the page as Markdown."""
    return "\n".join([_OPENING, *_lines()])


def _lines() -> Iterator[str]:
    for title, limits in _SECTIONS.items():
        yield from (f"## {title}", "", "| what | at most | setting |", "|---|---|---|")
        for subject, source, unit in limits:
            value, setting = _read(source)
            yield f"| {subject} | {_amount(value, unit)} | {setting} |"
        yield ""


def _read(source: str) -> tuple[float, str]:
    """Return the value of a limit and, if it has one, its setting."""
    if ":" in source:
        return resolve_name(f"themis_server.{source}"), ""
    if "/" not in source:
        return attrgetter(source)(Config()), f"`{source}`"
    name, *properties, keyword = source.split("/")
    schema = _schemas()[name]
    for member in properties:
        schema = schema["properties"][member]
    return schema[keyword], ""


@cache
def _schemas() -> Any:
    specification = resources.files("themis_server._generated") / "openapi.json"
    return json.loads(specification.read_bytes())["components"]["schemas"]


def _amount(value: float, unit: str) -> str:
    if unit == "bytes":
        for name, size in _BYTE_UNITS:
            if value % size == 0:
                return f"{int(value // size):,} {name}"
    number = int(value) if value == int(value) else value
    return f"{number:,} {unit}".rstrip()
