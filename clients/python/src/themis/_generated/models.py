"""The bodies of requests and answers, as spec/openapi.yaml declares them. Generated: do not edit.

Unknown members of an answer are ignored, and its values are not checked: a newer server may say more.
"""

from __future__ import annotations

import datetime
from typing import Annotated, Any, Literal, TypeAlias

import msgspec

__all__ = [
    "AccessExplanation",
    "AccessMode",
    "AccessRefusal",
    "AccessRefusalList",
    "AccessRole",
    "AccessRule",
    "AccessSetting",
    "AccessState",
    "AccessToken",
    "AccessTokenCreate",
    "AccessTokenCreated",
    "AccessTokenList",
    "AccessTokenRevoked",
    "AdminHistory",
    "AdminMetrics",
    "AdminShard",
    "AdminTopology",
    "ArrayMatching",
    "ArrowBatch",
    "AuditChain",
    "AuditEvent",
    "AuditKind",
    "AuditLogName",
    "AuditPage",
    "AuditVerification",
    "BackupSchedule",
    "BatchDeleteRequest",
    "BatchGetRequest",
    "BatchItem",
    "BatchPutRequest",
    "BatchResponse",
    "Caller",
    "ChangeBatch",
    "ChangeRecord",
    "ChangeType",
    "ChangesRequest",
    "ClusterNode",
    "ClusterNodeDetail",
    "ClusterNodeList",
    "ClusterShard",
    "ClusterShardList",
    "ClusterStatus",
    "Collection",
    "CollectionAlter",
    "CollectionChange",
    "CollectionCount",
    "CollectionCreate",
    "CollectionExport",
    "CollectionExportRequest",
    "CollectionList",
    "CollectionOptions",
    "CollectionOptionsChange",
    "CollectionRename",
    "CollectionSchema",
    "CollectionSchemaChange",
    "CollectionSize",
    "ConstraintViolation",
    "CustomRole",
    "CustomRoleList",
    "DataKeyRotation",
    "DataKeyUsage",
    "DeleteEffect",
    "DeleteItem",
    "DeletePreview",
    "DeletePreviewRequest",
    "DetachedQuery",
    "DetachedQueryList",
    "DetachedQueryOptions",
    "DetachedQueryRequest",
    "DetachedQueryRows",
    "DiskStatus",
    "Document",
    "DocumentChanges",
    "DocumentRead",
    "DocumentReadOp",
    "DocumentWrite",
    "DocumentWriteOp",
    "DomainLoss",
    "DownsamplingRule",
    "DownsamplingRuleList",
    "DownsamplingRuleToCreate",
    "Dropped",
    "Duplicate",
    "EdgeDefinition",
    "EdgeDirection",
    "EncryptionCoverage",
    "EncryptionKeyKind",
    "EncryptionKeys",
    "EncryptionState",
    "EncryptionStatus",
    "EntityList",
    "EraseRequest",
    "Erasure",
    "ExportFormat",
    "ExportRequest",
    "ExportStatus",
    "FailureDomain",
    "FieldSample",
    "Figures",
    "FileExport",
    "FileImport",
    "ForeignKey",
    "ForeignKeyDefinition",
    "Grant",
    "GrantList",
    "Graph",
    "GraphCreate",
    "GraphEdges",
    "GraphList",
    "GraphNodes",
    "GraphPath",
    "GraphPathList",
    "GraphPathSearch",
    "GraphTraversal",
    "Health",
    "HealthCounts",
    "HealthFinding",
    "HealthReport",
    "HeldPrivilege",
    "HistoryCopy",
    "HistoryCopyRequest",
    "HistoryWrite",
    "ImportChoice",
    "ImportColumn",
    "ImportDuplicates",
    "ImportExample",
    "ImportFormat",
    "ImportPart",
    "ImportPreview",
    "ImportProgress",
    "ImportQuestion",
    "ImportSettings",
    "ImportState",
    "ImportToCreate",
    "ImportToPreview",
    "ImportToStart",
    "Index",
    "IndexClaims",
    "IndexCopies",
    "IndexCreate",
    "IndexList",
    "IndexOnNode",
    "IndexScope",
    "IndexSuggestion",
    "IndexType",
    "IndexVerified",
    "InfluxdbHealth",
    "InfluxdbResults",
    "InfluxdbVersion",
    "ItemError",
    "Job",
    "JobList",
    "JoinToken",
    "JoinTokenCreate",
    "JoinTokenCreated",
    "JoinTokenList",
    "JoinTokenRevoked",
    "KeyRotationOutcome",
    "KeyRotationRequest",
    "KeyRotationResult",
    "KeyedChanges",
    "LeaderTransfer",
    "LeaderTransferred",
    "ListedEntity",
    "LoadItem",
    "LoadRequest",
    "LoadResult",
    "Login",
    "LoginMethods",
    "MergePatch",
    "MetadataStatus",
    "Model",
    "MovedCollection",
    "MultiplexPart",
    "MultiplexRequest",
    "Namespace",
    "NamespaceAlter",
    "NamespaceCreate",
    "NamespaceList",
    "NamespaceMove",
    "NamespaceOptions",
    "NamespaceOptionsChange",
    "Node",
    "NodeChanged",
    "NodeDetails",
    "NodeEncryption",
    "NodeGroup",
    "NodeHistory",
    "NodeKeyRotation",
    "NodeRemoved",
    "OidcClient",
    "OidcLogin",
    "OidcToken",
    "OnDelete",
    "OpenapiDocument",
    "OperationFigures",
    "PackedTokenTable",
    "PasswordChange",
    "PendingDelete",
    "PlacedShard",
    "Placement",
    "PlacementSetting",
    "PlacementStatus",
    "Point",
    "PointsAppended",
    "PointsDownsampling",
    "PointsFound",
    "PointsQuery",
    "PointsToAppend",
    "Policies",
    "PrimarySet",
    "PrimaryTarget",
    "Problem",
    "PurgeRequest",
    "PutItem",
    "QueryCollection",
    "QueryExample",
    "QueryExtra",
    "QueryFunction",
    "QueryInfo",
    "QueryLanguage",
    "QueryList",
    "QueryNext",
    "QueryOperation",
    "QueryOptimizer",
    "QueryOptions",
    "QueryPlan",
    "QueryRequest",
    "QueryResult",
    "QueryRouting",
    "QueryRowShape",
    "QueryStats",
    "QueryStep",
    "QueryStopped",
    "QueryToSave",
    "QueryView",
    "QueryWarning",
    "Quota",
    "QuotaLimitName",
    "QuotaLimits",
    "QuotaList",
    "QuotaSetting",
    "QuotaUsage",
    "ReadLevel",
    "Rebalance",
    "RebalanceMeasure",
    "RebalanceMode",
    "RebalanceMove",
    "RebalanceOptions",
    "RebalancePace",
    "RebalanceRequest",
    "Referrer",
    "RejectList",
    "RejectedRow",
    "Replica",
    "ReplicaCounts",
    "ReplicaReplacement",
    "ReplicaStatus",
    "ReplicaVerification",
    "ReplicasSet",
    "ReplicasTarget",
    "RestoreStatus",
    "RevertRequest",
    "RoleDefinition",
    "RolePrivilege",
    "RoutingSuggestion",
    "RunningBackup",
    "SampledField",
    "SavedQuery",
    "SavedQueryLanguage",
    "SavedQueryList",
    "SavedQueryRows",
    "ScheduledBackup",
    "SchemaChange",
    "SchemaChangeList",
    "SchemaChangeRequest",
    "SearchMatch",
    "SearchOperator",
    "SearchRequest",
    "SearchResponse",
    "SequenceValue",
    "SeriesFound",
    "SeriesToAppend",
    "SettledQuery",
    "Shard",
    "ShardChanged",
    "ShardCount",
    "ShardMerge",
    "ShardPlacement",
    "ShardVerification",
    "ShardVerify",
    "ShardsAdd",
    "ShardsPlaced",
    "SlowStatement",
    "SqlColumn",
    "SqlFormat",
    "SqlOptions",
    "SqlRequest",
    "StagingCollection",
    "StandbySite",
    "TimeUnit",
    "TokenRange",
    "Topology",
    "TransactionBegin",
    "TransactionEffects",
    "TransactionHandle",
    "TransactionMode",
    "TransactionOp",
    "TransactionOperation",
    "TransactionQuery",
    "TransactionRenewal",
    "TransactionRequest",
    "TransactionResponse",
    "TransactionResult",
    "TransactionRetry",
    "TransactionRollback",
    "TransactionWrite",
    "Undo",
    "UndoConflict",
    "UndoCounts",
    "UndoRequest",
    "UndoSample",
    "UnencryptedFile",
    "UnreachableNode",
    "UnusedIndex",
    "UpgradeFinalized",
    "User",
    "UserAttributes",
    "UserAttributesChange",
    "UserCreate",
    "UserList",
    "UserRemoved",
    "VectorMatch",
    "VectorMatches",
    "VectorMetric",
    "VectorSearch",
    "VersionInfo",
    "ViolatingDocument",
    "Violation",
    "WriteCounts",
    "WritePage",
    "WriteResult",
    "WriterSchema",
]

Model: TypeAlias = Literal["relational", "document", "graph", "vector", "timeseries"]
"""The data model of a collection."""

Document: TypeAlias = dict[str, Any]
"""A JSON object. Its members are the user's, except `_key`, `_id` and `_rev` at the top, which are reserved.
Integers must fit 64 bits; nesting is limited to 64 levels. The bytes are kept as sent, white space aside.
"""

WriterSchema: TypeAlias = dict[str, Any]
"""What the writer's type declares: a JSON Schema of the stored form, up to 64 KiB. Only `properties`,
`required`, `default`, `items`, `additionalProperties`, `anyOf`, `$ref` (to `#` or `#/$defs/NAME`) and the
formats `double` and `float` count. It validates nothing. Atomically with the write: 1. A put keeps the stored
attributes that it neither sends nor declares, at any depth. An object with `properties` declares those; one
whose `additionalProperties` is true or a schema, or that has neither keyword, declares all. `anyOf` declares
what any branch does, and a branch `{}` nothing. Array elements are paired with the stored ones: equal ones
first, then the most similar. If that leaves open where an undeclared attribute belongs, the error is
schema_violation. The update operator `set` keeps the same within its value, and fails as an operator that
does not fit. 2. A `double` or `float` that is the stored number, rounded, keeps the stored digits. 3. An
attribute that is null or has its `default` is unset. If the collection generates it, it is generated, unless
that value is the stored one. If it is hidden from the caller, it counts as absent. 4. An update operator on a
missing attribute starts from its `default`. A document that an upsert creates starts from all defaults,
except hidden and generated ones; if it lacks a `required` attribute, the error is schema_violation.
"""

MergePatch: TypeAlias = dict[str, Any]
"""A JSON Merge Patch (RFC 7396). null removes a member."""

OpenapiDocument: TypeAlias = dict[str, Any]
"""An OpenAPI 3.1 document."""

Figures: TypeAlias = dict[str, Any]
"""Metrics by name, with the unit as the name's suffix. Names may be added at any time."""

ArrayMatching: TypeAlias = Literal["elements", "whole", "checked"]
"""How a filter matches arrays. With `elements`, as in MongoDB, a comparison also matches an element, and a path
continues into arrays. `whole` compares an array as one value. `checked` is a synonym of `elements`.
"""

SearchOperator: TypeAlias = Literal["or", "and"]
"""Whether a match needs any word of the query, or all."""

DocumentReadOp: TypeAlias = Literal["find", "find_one", "count", "translate"]
"""The kind of a read."""

DocumentWriteOp: TypeAlias = Literal["update", "update_where", "delete_where", "update_many"]
"""The kind of a write."""

TransactionMode: TypeAlias = Literal["simultaneous", "sequential", "collapsed", "preview", "auto"]
"""With `simultaneous` the order is irrelevant, and deletes cascade after all operations. With `sequential` each
operation takes effect in turn, with its defaults and cascades, and a URN may recur; `if_match` refers to the
version before the transaction, and the results to that after it. `collapsed` is `simultaneous` for the net
writes of steps that are too many to send, and fails with transaction_too_large where their order may matter.
`preview` writes nothing: its items are the entities that `sequential` would leave removed by a cascade, with
their current versions. `auto` is `sequential`, but cascades after all operations if a step would otherwise
fail or a moved child would lose data. It fails with foreign_key_violation if a parent that is deleted and put
again would lose children.
"""

TransactionOp: TypeAlias = Literal["check", "put", "patch", "delete"]
"""The kind of an operation. `check` writes nothing and needs `if_match`; `put` and `patch` need `doc`."""

Placement: TypeAlias = Literal["hashed", "colocated"]
"""`hashed` spreads a namespace's entities over all shards; `colocated` keeps them in one, where its queries and
transactions then run.
"""

IndexScope: TypeAlias = Literal["local", "global"]
"""`local`: each shard indexes its own documents, so a lookup reads every shard. `global`: a copy of each
document, or of its indexed and `stored` attributes, is also placed by the value of the first field. A lookup
by that value reads one shard, and writes cost more. Only for type `persistent`, without `[*]`, and not in
time series collections.
"""

IndexType: TypeAlias = Literal["persistent", "ttl", "geo", "vector", "fulltext"]
"""The index type. `persistent` serves equality and range lookups. `ttl` does too, and deletes expired documents.
`geo` is a geospatial index on one field with GeoJSON or [longitude, latitude], or on two fields, latitude and
longitude. `vector` serves nearest-neighbor searches on one field, by any metric. `fulltext` serves text
searches on its fields.
"""

OnDelete: TypeAlias = Literal["restrict", "cascade", "set_null"]
"""What the delete of a parent does. `restrict`: it fails while children exist. `cascade`: it deletes them.
`set_null`: it removes their referring attributes.
"""

ChangeType: TypeAlias = Literal["put", "delete", "leave"]
"""`put`: the document was created, replaced or patched. `delete`: it was deleted. `leave`: it was updated and
does not meet the filter.
"""

QueryView: TypeAlias = Literal["table", "json", "chart", "graph", "map"]
"""The preferred view of a query's rows."""

SavedQueryLanguage: TypeAlias = Literal["aql", "sql"]
"""The language of a saved or exported query."""

ExportFormat: TypeAlias = Literal["json", "ndjson", "csv"]
"""A JSON array, JSON Lines, or a table as `themis export` writes it."""

ImportFormat: TypeAlias = Literal["csv", "json"]
"""Whether a text file is delimited or JSON."""

ImportDuplicates: TypeAlias = Literal["fail", "skip", "replace", "merge"]
"""How to handle a row whose key exists: reject it, skip it, replace the document, or merge into it."""

ImportState: TypeAlias = Literal[
    "receiving", "received", "reading", "previewed", "unclear", "loading", "done", "failed", "cancelled"
]
"""The file is incomplete (`receiving`) or complete (`received`), or the node is previewing (`reading`) or
storing rows (`loading`). The other states are outcomes.
"""

EdgeDirection: TypeAlias = Literal["outbound", "inbound", "any"]
"""How edges are followed; outbound is from `_from` to `_to`."""

VectorMetric: TypeAlias = Literal["cosine", "dot", "l2"]
"""The similarity metric and its score: the `cosine`, the `dot` product, or for `l2` 1 / (1 + distance). A
greater score is always nearer.
"""

TimeUnit: TypeAlias = Literal["s", "ms", "us", "ns"]
"""The unit of a numeric Unix time."""

SqlFormat: TypeAlias = Literal["json", "arrow"]
"""Whether the rows of a SQL statement come in `results` or in `arrow`."""

ReadLevel: TypeAlias = Literal["strong", "bounded", "eventual", "snapshot"]
"""The read consistency level."""

RebalanceMode: TypeAlias = Literal["gradual", "fast"]
"""`gradual` yields to client requests and runs one move per node at a time; `fast` does neither."""

RebalanceMeasure: TypeAlias = Literal["size", "load"]
"""`size` is the bytes of entities; `load` is the keys requested in the last five minutes, or since the last
move.
"""

AccessRole: TypeAlias = Literal["reader", "writer", "admin", "operator"]
"""A reader reads and queries, a writer also writes, and an admin also manages collections and grants. An
operator manages nodes and reads no documents. An admin of all namespaces also manages users, namespaces and
backups, and is an operator.
"""

RolePrivilege: TypeAlias = Literal["save_queries", "use_sequences"]
"""What a custom role may allow in its whole namespace. `save_queries` saves queries, and replaces or drops the
caller's own. `use_sequences` takes numbers from sequences.
"""

Policies: TypeAlias = dict[str, Any]
"""The policy of each collection, by its name. A policy has `allow`, a list of `read`, `insert`, `update` and
`delete`, and optionally `where`, a condition on `doc` and `@auth` for reads and both sides of a write;
`check`, a further one for writes, on `OLD`, `NEW` and `@auth`; and `hide`, a list of top-level attributes.
"""

UserAttributes: TypeAlias = dict[str, Any]
"""JSON values by name, at most 4 KiB together. A name is an identifier other than `user`."""

AccessMode: TypeAlias = Literal["open", "observe", "enforced"]
"""`open` allows everything; `observe` too, but lists what `enforced` would refuse. A node on loopback applies
and reports `enforced` to all but its own user and root.
"""

QuotaLimitName: TypeAlias = Literal["stored_bytes", "collections", "requests_per_s", "concurrent_queries"]
"""The name of a limit of a quota."""

AuditKind: TypeAlias = Literal["administration", "login", "login_failed", "refused", "would_refuse", "data", "notice"]
"""What an audit event records. `would_refuse` is a refusal in the mode `observe`. `notice` is about the log
itself: events were dropped, old ones were deleted, or a line was torn.
"""

AuditLogName: TypeAlias = Literal["administration", "logins", "refusals", "data"]
"""One of the four hash chains of a node. Each has its own size limit."""

EncryptionState: TypeAlias = Literal["encrypted", "partial", "plaintext", "unsupported", "unreachable"]
"""`encrypted`: every file but the `readable_files` is. `partial`: the node has a key, and also plaintext files.
`plaintext`: it has no key. `unsupported`: its release cannot encrypt. `unreachable`: it did not report.
"""

EncryptionKeyKind: TypeAlias = Literal["master", "data"]
"""`master`: the key that wraps the keyring. `data`: the key that encrypts the files."""

KeyRotationOutcome: TypeAlias = Literal["rotated", "failed", "unknown"]
"""`rotated`: the node uses the new key. `failed`: see `detail`. `unknown`: the node received the request, and
did not respond.
"""


class WriteResult(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The outcome of a write."""

    urn: str
    """The URN, normalized."""

    version: int
    """The version that this write gave to the entity."""

    document: Document | None = None
    """With `return_document`, the stored document as the caller sees it; missing if it sees none. In a replay, and
    under a custom role, it is read after the write, and may be of a later version.
    """


class MultiplexPart(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A request for one entity."""

    method: str
    """GET, HEAD, PUT, PATCH or DELETE."""

    target: str
    """The path, which begins with `/entity/` or `/acting/entity/`, and the query; percent-encoded."""

    headers: dict[str, Any] | None = None
    """Any of `Content-Type`, `Idempotency-Key`, `If-Match`, `If-None-Match`, `Themis-Placement`, `Themis-Session`,
    `Themis-Writer-Schema` and `X-Request-Id`, in this spelling. All other headers are those of the HTTP request.
    If that has no `Themis-Act-As`, a part may.
    """

    body: str | None = None
    """The body, as text."""


class MultiplexRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """Requests that share one HTTP request."""

    requests: list[MultiplexPart]
    """The parts."""


class BatchGetRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """What to read."""

    urns: list[str]
    """The entities to read. A repeated URN is returned repeatedly."""


class PutItem(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """One entity to write."""

    urn: str
    """Its URN."""

    doc: Document
    """Its document."""

    name: str | None = None
    """The name that maps to the URN's uuid; it is stored with the entity."""

    if_match: int | None = None
    """The version that the entity must have; 0 if it must not exist."""


class BatchPutRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What to write."""

    items: list[PutItem]
    """The entities to write."""

    writer_schema: WriterSchema | None = None
    """That of all items."""


class LoadItem(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """One entity to load."""

    key: str
    """Its name or UUID."""

    doc: Document
    """Its document."""


class LoadRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What to load."""

    items: list[LoadItem]
    """The entities."""

    expected_bytes: int | None = None
    """In the first request of a load: about how large all of it is. The cluster may split its shards first."""


class LoadResult(msgspec.Struct, kw_only=True, frozen=True):
    """What a load has left out."""

    remaining: list[int]
    """The positions of the items that are still to be written, in ascending order."""


class DeleteItem(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """One entity to delete."""

    urn: str
    """Its URN."""

    if_match: int | None = None
    """The version that the entity must have. 0 ("must not exist") is accepted, but never deletes anything."""


class BatchDeleteRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What to delete. Exactly one of `urns` and `items`."""

    urns: list[str] | None = None
    """The entities to delete whatever version they have."""

    items: list[DeleteItem] | None = None
    """The entities to delete, with conditions."""


class Violation(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """One schema violation in a document."""

    column: str
    """The affected attribute; empty for the document as a whole."""

    pointer: str
    """Where in the document, as a JSON pointer (RFC 6901)."""

    rule: str
    """The violated rule: a JSON Schema keyword, the name of a check, a foreign key or a graph, `primary_key`, or
    `dimensions` for a vector index.
    """

    message: str
    """A human-readable message; do not parse it."""


class ItemError(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Why one item of a batch failed; the members have the meanings they have in a Problem."""

    code: str
    """The stable code."""

    status: int
    """The HTTP status this failure has on its own."""

    title: str
    """The short name of the code."""

    detail: str
    """The details of this occurrence."""

    retryable: bool
    """Whether the item may be retried unchanged."""

    version: int | None | msgspec.UnsetType = msgspec.UNSET
    """With precondition_failed, the current version; null if there is no entity."""

    pointer: str | None = None
    """Where in the document, as a JSON pointer (RFC 6901)."""

    position: int | None = None
    """Where in the URN or in the JSON text."""

    limit: int | None = None
    """The limit that was exceeded."""

    expected: str | None = None
    """What was expected."""

    owner: str | None = None
    """The endpoint of the owner of the key."""

    epoch: int | None = None
    """The epoch of the topology that names this owner."""

    retry_after_s: int | None = None
    """The number of seconds to wait before retrying."""

    lag_ms: int | None = None
    """The lowest lag that a replica could confirm, in milliseconds."""

    revision: int | None = None
    """The catalog revision of the active schema."""

    violations: list[Violation] | None = None
    """All schema violations of the document."""

    index: str | None = None
    """With unique_violation, the name of the index."""

    fields: list[str] | None = None
    """With unique_violation, the fields of the index."""

    values: list[Any] | None = None
    """With unique_violation, the duplicate value of each field."""

    existing_key: str | None = None
    """With unique_violation, the key of the document that has the value."""

    constraint: str | None = None
    """With foreign_key_violation, the name of the foreign key or of the graph."""

    child: str | None = None
    """With foreign_key_violation, the `_id` of the referring document."""

    parent: str | None = None
    """With foreign_key_violation, the `_id` that it refers to; missing if its value is no key."""

    key: str | None = None
    """With schema_violation, if only the key is wrong: the key that the document's primary key gives."""


class BatchItem(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The outcome of one item; it has either `version` (and `doc`, if it was read) or `error`."""

    urn: str
    """The URN, normalized; as it was sent if it is not a URN."""

    version: int | None = None
    """The version that was read or written."""

    doc: Document | None = None
    """The document that was read."""

    name: str | None = None
    """The name of the entity that was read, if it has one."""

    error: ItemError | None = None
    """Why this item failed."""


class BatchResponse(msgspec.Struct, kw_only=True, frozen=True):
    """The response to a batch, with one item per request item."""

    items: list[BatchItem]
    """The outcomes, in request order."""


class TransactionOperation(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What a transaction does with one entity. A member that the operation does not take is an error."""

    op: TransactionOp
    """What to do."""

    urn: str
    """The entity."""

    doc: Document | None = None
    """For a put, the document; for a patch, the merge patch (RFC 7396)."""

    name: str | None = None
    """For a put, the name that maps to the URN's uuid; it is stored with the entity."""

    if_match: int | None = None
    """The version that the entity must have; 0 if it must not exist."""

    is_update: bool | None = None
    """For a put, whether an AQL UPDATE derived it from the stored document, so that a cleared reference gets no
    default.
    """

    writer_schema: int | None = None
    """For a put, the position of its writer schema in this request's `writer_schemas`."""


class TransactionRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What to write, and what must not have changed."""

    operations: list[TransactionOperation]
    """One operation per entity, or the steps of a sequential transaction."""

    mode: TransactionMode | None = None
    """How the operations relate to each other; by default `simultaneous`."""

    reads: list[str] | None = None
    """The `reads` of the transaction's statements. If any of that data has changed, the error is
    transaction_conflict.
    """

    token: str | None = None
    """The token of its reservation, which the request releases."""

    writer_schemas: list[WriterSchema] | None = None
    """Those that the puts among `operations` refer to."""


class SearchRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A search by text, by a vector, or by both."""

    collection: str
    """The collection."""

    query: str
    """What the user typed: up to 1,024 words, `"quoted phrases"` that are required, and `-words` that are excluded.
    A blank query matches every document that passes the filter.
    """

    namespace: str | None = None
    """The namespace. Default: `default`."""

    fields: dict[str, Any] | None = None
    """The weight of each path to search, such as `{"title": 3, "reviews[*].text": 1}`; at most 16. Default: the
    attributes of the collection's full-text index, or else the string columns of its schema.
    """

    analyzer: str | None = None
    """The analyzer, such as `text_de`. Default: that of the collection's full-text index, or else `text_en`."""

    operator: SearchOperator | None = None
    """Whether a match needs any word or all. Default: or."""

    typos: bool | None = None
    """Whether a word of 4 letters may have one typo, and a word of 8 letters two. Default: true."""

    prefix: bool | None = None
    """Whether the last word may be incomplete, unless a space follows it. Default: true."""

    synonyms: list[list[str]] | None = None
    """Groups of equivalent words or phrases."""

    stop_words: list[str] | None = None
    """Words of the query to ignore."""

    filter: dict[str, Any] | None = None
    """The conditions, as for `find`. Default: all documents."""

    array_matching: ArrayMatching | None = None
    """How the filter matches arrays. Default: elements."""

    facets: list[str] | None = None
    """The paths whose values to count among all matches. A path continues into arrays, and a match counts once for
    each distinct value.
    """

    facet_limit: int | None = None
    """The number of most frequent values of each facet. Default: 10."""

    highlight: bool | None = None
    """Whether each hit has the fragments of its fields that match. Default: false."""

    vector: list[float] | None = None
    """A vector to rank by similarity as well. With a blank query, it alone ranks."""

    vector_field: str | None = None
    """The path that has the vectors. Default: `embedding`."""

    vector_weight: float | None = None
    """The weight of the similarity in the combined score, where the text's is 1. Default: 2."""

    metric: VectorMetric | None = None
    """The similarity metric. Default: cosine."""

    candidates: int | None = None
    """With `vector`, how many of the best documents are matches. All pages of a search need the same value. Default:
    50, or `limit` if that is more.
    """

    limit: int | None = None
    """The size of the page. Default: 10."""

    offset: int | None = None
    """The number of hits before the page. Default: 0."""

    consistency: ReadLevel | None = None
    """The read consistency level. Default: strong."""

    max_lag_ms: int | None = None
    """With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000."""

    min_similarity: float | None = None
    """With `vector`, the least similarity by which a document is found: the cosine, the dot product, or for `l2` 1 /
    (1 + distance). A match of the text needs none. Default: any.
    """

    group_by: str | None = None
    """A dotted path. Of the matches with one value there, only the first is a hit, and `total`, `candidates` and the
    facets count these groups. A match without a value is a group by itself.
    """

    sort: list[str] | None = None
    """The paths to sort the matches by; a leading `-` means descending. The score breaks ties. Default: by score."""

    projection: dict[str, Any] | None = None
    """The parts of each document to return, as for `find`: by path, 1 to include it or 0 to exclude it, such as
    `{"embedding": 0}`. Default: whole documents.
    """


class SearchMatch(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A document that a search found."""

    document: dict[str, Any]
    """The document, as `find` returns it."""

    score: float
    """Its relevance; higher is better. Scores of different searches are not comparable."""

    highlights: dict[str, Any] | None = None
    """If requested: for each field that was searched, an array of fragments, which is empty if nothing in it
    matches. They are HTML-escaped, with `<mark>` around the matches.
    """


class QueryWarning(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A warning about a value that could not be computed and is null in the rows, or about a weaker guarantee."""

    code: int
    """Its number, as in the public table of AQL."""

    message: str
    """A human-readable message."""


class QueryRouting(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """How a query reaches its data."""

    strategy: str
    """`single_shard`: a key leads to the shard; a unique value or a constraint may add others. `namespace_local`: it
    runs on the shard of a colocated namespace. `scatter_gather`: it accesses one collection in several shards.
    `cross_shard_join`: it combines several reads, or follows edges, across shards.
    """

    shards: int
    """The number of shards read or written."""

    nodes: int
    """The number of nodes that are asked for those shards."""

    rounds: int | None = None
    """The consecutive round trips to other nodes, without read barriers and replication; absent in a plan."""


class QueryStats(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A query's execution statistics."""

    writes_executed: int
    """How many documents it wrote."""

    writes_cascaded: int | None = None
    """How many other documents its foreign keys deleted or changed. Absent if none, in an open transaction, and if
    it wrote in batches.
    """

    write_id: str | None = None
    """Present if it wrote, except in an open transaction."""

    undoable: bool | None = None
    """Present and false if it has given up its history, because a disk is short."""

    writes_ignored: int
    """How many writes it skipped, as its options allow."""

    documents_scanned: int
    """How many documents it read in scans."""

    documents_looked_up: int
    """How many documents it read by their keys."""

    full_count: int | None = None
    """The number of rows without the last LIMIT, if requested and there is one."""

    execution_time_s: float
    """Its execution time in seconds."""

    memory_bytes_max: int
    """Its peak memory in bytes, beyond that of an idle worker."""

    from_cache: bool | None = None
    """Whether the rows came from the result cache."""

    writes_in_parts: bool | None = None
    """Present and true if the query wrote in batches, as `in_batches` allows, and not as one transaction."""

    spilled_bytes: int | None = None
    """The bytes that it wrote to temporary files, on all nodes; absent if it fitted in memory."""

    routing: QueryRouting | None = None
    """What it has contacted so far."""


class SearchResponse(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """One page of a search."""

    hits: list[SearchMatch]
    """The page, best first."""

    total: int
    """The number of matches on all pages."""

    facets: dict[str, Any] | None = None
    """If requested: for each path, an array of objects with `value` and `count`, the most frequent first."""

    aql: str
    """The statement that ran."""

    bind_vars: dict[str, Any]
    """Its bind parameters."""

    warnings: list[QueryWarning]
    """The warnings of the statement."""

    stats: QueryStats
    """Its execution statistics."""

    facets_omitted: dict[str, Any] | None = None
    """With `facets`: for each path, the number of its values beyond `facet_limit`."""


class DocumentRead(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A read by filter. `limit` and `after` are for `find` only, and `count` and `translate` take only the filter."""

    op: DocumentReadOp
    """What to do."""

    namespace: str | None = None
    """The namespace. Default: `default`."""

    collection: str
    """The collection."""

    filter: dict[str, Any] | None = None
    """The conditions, such as `{"age": {"$gte": 18}}`. Default: all documents."""

    sort: list[str] | None = None
    """The paths to sort by; a leading `-` means descending. `_key` breaks ties."""

    limit: int | None = None
    """The size of the page. Default: all matches."""

    fields: list[str] | None = None
    """The paths to return besides `_key`. Default: whole documents."""

    after: str | None = None
    """The `next` of the previous page, which had the same filter and sort."""

    consistency: ReadLevel | None = None
    """The read consistency level. Default: strong."""

    max_lag_ms: int | None = None
    """With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000."""

    array_matching: ArrayMatching | None = None
    """How the filter matches arrays. Default: elements."""

    skip: int | None = None
    """The number of matches to leave out first, counted from `after`. Default: 0."""

    projection: dict[str, Any] | None = None
    """Instead of `fields`: by path, 1 to include it, 0 to exclude it, or a `$slice` of a count or of `[start,
    count]`.
    """


class DocumentChanges(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Update operators, each by dotted path. No path may be changed twice, or lie within another."""

    set: dict[str, Any] | None = None
    """Values to store; null is stored as null."""

    unset: list[str] | None = None
    """Attributes to remove."""

    inc: dict[str, Any] | None = None
    """Numbers or decimal strings to add exactly. A missing or null attribute counts as 0."""

    min: dict[str, Any] | None = None
    """Values to store if they are less than the current ones."""

    max: dict[str, Any] | None = None
    """Values to store if they are greater than the current ones."""

    push: dict[str, Any] | None = None
    """An element to append to each array, or several as `{"$each": [...]}`, optionally with `$position`, `$sort` and
    `$slice`.
    """

    add_to_set: dict[str, Any] | None = None
    """Like `push`, for elements that the array lacks."""

    pull: dict[str, Any] | None = None
    """An element to remove wherever it occurs, several as `{"$each": [...]}`, or a condition on the elements."""

    set_on_insert: dict[str, Any] | None = None
    """Values to store only if `upsert` creates the document."""


class KeyedChanges(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """One update of `update_many`."""

    key: str
    """The name or uuid of the document."""

    changes: DocumentChanges
    """At least one change."""


class DocumentWrite(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A write by key or by filter. A member that the operation does not take is an error."""

    op: DocumentWriteOp
    """What to do."""

    namespace: str | None = None
    """The namespace. Default: `default`."""

    collection: str
    """The collection."""

    key: str | None = None
    """For `update`, the name or uuid of the document."""

    filter: dict[str, Any] | None = None
    """For `update_where` and `delete_where`, at least one condition."""

    changes: DocumentChanges | None = None
    """For `update` and `update_where`, at least one change."""

    items: list[KeyedChanges] | None = None
    """For `update_many`, up to 10,000 updates. A key may be repeated."""

    if_match: int | None = None
    """For `update`, the version that the document must have."""

    upsert: bool | None = None
    """For `update` and `update_many`, whether to create a missing document. Default: false."""

    model: Model | None = None
    """For `update` and `update_many`, the model of a collection that `upsert` creates. Default: document."""

    array_matching: ArrayMatching | None = None
    """How the filter and an object in `pull` match arrays. Default: elements."""

    in_batches: bool | None = None
    """For `update_where` and `delete_where`, as the option of a query. Default: false."""

    writer_schema: WriterSchema | None = None
    """For `update`, `update_where` and `update_many`."""


class SequenceValue(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A number of a sequence."""

    value: int
    """The number."""


class QueryOptimizer(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The optimizer settings. No rule ever changes a result."""

    rules: list[str] | None = None
    """`-name` disables a rule and `+name` enables it; `-all` and `+all` apply to all. They take effect in order."""


class QueryOptions(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Query execution options; omitted ones follow the server's configuration."""

    full_count: bool | None = None
    """Whether to report in `stats.full_count` the number of rows without the last LIMIT."""

    count: bool | None = None
    """Whether to report the total number of rows in `count`, which computes them all first."""

    profile: bool | None = None
    """Whether to measure each step."""

    stream: bool | None = None
    """Whether rows are computed as they are fetched. Default: true."""

    max_runtime_ms: int | None = None
    """The limit on execution time in milliseconds."""

    memory_limit: int | None = None
    """The memory limit in bytes."""

    fail_on_warning: bool | None = None
    """Whether a warning fails the query."""

    max_warning_count: int | None = None
    """The maximum number of warnings returned. Default: 10."""

    consistency: ReadLevel | None = None
    """The read consistency level, as for entities. With `snapshot` the query and its cursor read one state of all
    shards, and it must not write. Default: strong.
    """

    max_lag_ms: int | None = None
    """With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000."""

    cache: bool | None = None
    """Whether the result cache and the column cache may be used. A cached result is used only while its inputs are
    unchanged. Default: true.
    """

    idle_ttl_s: int | None = None
    """The cursor's idle timeout in seconds. Default: 60."""

    optimizer: QueryOptimizer | None = None
    """The optimizer settings."""

    atomic: bool | None = None
    """Whether the query is one strictly serializable transaction. Default: false."""

    in_batches: bool | None = None
    """Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size, if it has one
    operation whose writes are independent. A failure then leaves the earlier batches written. Default: false.
    """


class QueryRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query."""

    query: str
    """The AQL query."""

    params: dict[str, Any] | None = None
    """Its bind parameters: the value of `@name` under `name`, and the collection for `@@name` under `@name`."""

    namespace: str | None = None
    """The namespace of the collections. Default: `default`."""

    batch_size: int | None = None
    """The maximum number of rows per response. Default: 1000."""

    query_id: str | None = None
    """An id by which the query can be stopped before its first response. By default the server generates one."""

    options: QueryOptions | None = None
    """Its execution options."""


class TransactionQuery(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A statement of a transaction. It has exactly one of `statement`, `read` and `write`."""

    statement: QueryRequest | None = None
    """The query. Its `options.consistency` does not apply."""

    read: DocumentRead | None = None
    """A read by filter. Its `consistency` does not apply."""

    write: DocumentWrite | None = None
    """A write by key or by filter."""

    operations: list[TransactionOperation] | None = None
    """The transaction's writes so far, in order. Checks and `if_match` are left to the commit."""

    write_set: str | None = None
    """That of the last statement that succeeded. `operations` then has only the writes that follow those sent up to
    that statement. A node that lacks them answers write_set_unknown.
    """

    read_count: int | None = None
    """That of the previous statement."""

    token: str | None = None
    """The token of the transaction, if it has one."""

    writer_schemas: list[WriterSchema] | None = None
    """Those that the puts among `operations` refer to."""


class TransactionWrite(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A write of a statement, with the members of a TransactionOperation."""

    op: str
    """`put` or `delete`."""

    urn: str
    """The entity."""

    doc: Document | None = None
    """The document of a put."""

    name: str | None = None
    """The entity's name, if it has one."""

    is_update: bool | None = None
    """To be sent back with the put."""


class TransactionEffects(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """What a statement adds to its transaction."""

    reads: str | None = None
    """What it has read, in an opaque form; missing if nothing."""

    read_count: int
    """How many documents and index ranges the commit validates one by one so far."""

    write_set: str | None = None
    """Names the writes that were sent so far, if this node has cached them."""

    writes: list[TransactionWrite]
    """Puts and deletes to append to the transaction's operations."""


class TransactionRetry(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What the last attempt of a transaction used."""

    conflicts: int
    """How many attempts have conflicted. From 5 on, whole collections are reserved."""

    duration_ms: int
    """How long an attempt takes. That bounds the reservation."""

    renewal_gap_ms: int | None = None
    """The longest time for which the client did not renew an earlier reservation. The lease outlasts it."""

    read: list[str] | None = None
    """The entities that it read by key."""

    written: list[str] | None = None
    """The entities that it wrote."""

    reads: list[str] | None = None
    """The `reads` of its statements."""


class TransactionBegin(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """How a transaction begins."""

    read_only: bool | None = None
    """Whether to open a snapshot."""

    retry: TransactionRetry | None = None
    """The attempt that has just conflicted."""


class TransactionHandle(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """What a transaction holds in the cluster."""

    token: str | None = None
    """Names its snapshot or its reservation; missing if it has neither."""

    renew_every_ms: int | None = None
    """How often to renew the reservation; missing if its first lease is enough."""

    renew_for_ms: int | None = None
    """When to stop renewing it, because the attempt presumably hangs."""


class TransactionRenewal(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A transaction that is still running."""

    token: str
    """The token of its reservation."""


class TransactionRollback(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A transaction to end."""

    token: str
    """Its token."""


class TransactionResult(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The outcome of one operation."""

    urn: str
    """The URN, normalized."""

    version: int
    """The version that was written, also by a cascade, or else checked; 0 if there was no entity and none was
    written.
    """


class TransactionResponse(msgspec.Struct, kw_only=True, frozen=True):
    """The outcome of a committed transaction."""

    items: list[TransactionResult]
    """One item per operation, in request order."""


class NamespaceOptions(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The options of a namespace."""

    auto_create_collections: bool
    """Whether the first write into an unknown collection creates it."""

    managed: bool | None = None
    """Whether its collections must be declared, whatever `auto_create_collections` says: reading or writing an
    unknown one is `unknown_collection`. Absent until it is set.
    """


class Namespace(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A namespace."""

    name: str
    """Its name."""

    options: NamespaceOptions
    """Its options."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    placement: str | None = None
    """Its placement."""

    shard: str | None = None
    """The shard that has a colocated namespace now."""

    placement_key: str | None = None
    """For a colocated namespace, the UUID whose hash selects its shard."""


class NamespaceOptionsChange(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The options to set; omitted ones are unchanged, or have their defaults in a new namespace."""

    auto_create_collections: bool | None = None
    """Whether the first write into an unknown collection creates it. Initially the server's setting."""

    managed: bool | None = None
    """Whether its collections must be declared. `themis migrate` and `themis schema apply` turn it on, unless it has
    been turned off.
    """


class NamespaceCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A namespace to create."""

    name: str
    """Its name."""

    options: NamespaceOptionsChange | None = None
    """Its options."""

    placement: Placement | None = None
    """Its placement; by default, that of the setting `catalog.default_placement`."""


class NamespaceAlter(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """Changes to a namespace."""

    options: NamespaceOptionsChange
    """The options to change."""


class NamespaceList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of namespaces."""

    items: list[Namespace]
    """The namespaces, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class CollectionOptions(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The options of a collection."""

    description: str
    """What it is for."""

    cache_max_age_s: int
    """How many seconds a client may cache a document; 0 means always revalidate."""

    change_feed: bool
    """Whether its change feed can be read."""

    points_retention_days: int | None = None
    """The retention of time-series points in days. If missing, they never expire."""

    change_images: bool | None = None
    """Whether its change feed has every revision, with the document before and after. If missing, it does not."""

    history: bool | None = None
    """Whether its writes can be undone. If missing, they can."""


class Referrer(msgspec.Struct, kw_only=True, frozen=True):
    """A foreign key that refers to a collection."""

    collection: str
    """The referring collection."""

    constraint: str
    """The name of the foreign key or of the graph."""

    fields: list[str]
    """The referring attributes."""

    on_delete: str
    """What the delete of a parent does."""

    is_graph: bool
    """Whether it is an end of the edges of a graph with integrity."""


class PendingDelete(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """An unfinished delete whose cascades exceed one transaction. It is updated every 5 seconds."""

    id: str
    """The `_id` of the parent."""

    is_checking: bool
    """Whether it has written nothing yet and may still be refused."""

    delay: str | None = None
    """Why it makes no progress; missing if it does."""

    documents: int
    """How many documents it has checked; after that how many it has deleted or changed."""


class Collection(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A collection."""

    name: str
    """Its name."""

    namespace: str
    """The namespace it is in."""

    model: str
    """Its model, fixed when it was created."""

    id: int
    """A number that is unique in the cluster and never reused."""

    options: CollectionOptions
    """Its options."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    referenced_by: list[Referrer] | None = None
    """The foreign keys that refer to it; missing if there are none."""

    pending_deletes: list[PendingDelete] | None = None
    """Its documents that are being deleted in batches because of their cascades; missing if there are none."""

    write_id: str | None = None
    """Only after a truncate: its id in the history."""

    not_retained: str | None = None
    """Only after a truncate: why no undo can bring the entities back. Missing if one can."""


class CollectionOptionsChange(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The options to set; omitted ones are unchanged, or have their defaults in a new collection."""

    description: str | None = None
    """What it is for. Initially empty."""

    cache_max_age_s: int | None = None
    """How many seconds a client may cache a document. Initially 0."""

    change_feed: bool | None = None
    """Whether its change feed can be read. Initially true."""

    points_retention_days: int | None = None
    """The retention of time-series points in UTC days; 0 keeps them forever. Initially 0."""

    change_images: bool | None = None
    """Whether its change feed has every revision in commit order, with the document before and after. Initially
    false.
    """

    history: bool | None = None
    """Whether the history keeps what its writes replace, so that they can be undone. Initially true."""


class CollectionCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A collection to create."""

    name: str
    """Its name."""

    model: Model
    """Its model."""

    options: CollectionOptionsChange | None = None
    """Its options."""


class CollectionAlter(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """Changes to a collection."""

    options: CollectionOptionsChange
    """The options to change."""


class CollectionRename(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A new name for a collection."""

    name: str
    """The new name, in the same namespace."""


class IndexCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """An index to create."""

    fields: list[str]
    """The indexed attributes and expressions, in order."""

    name: str | None = None
    """Its name. By default it is derived from the fields."""

    type: IndexType | None = None
    """Its type. By default persistent."""

    sparse: bool | None = None
    """Whether to omit documents with a null or missing field. Default: false."""

    unique: bool | None = None
    """Whether no two documents may have the same values in the fields. Null and a missing field are one value,
    unless the index is sparse. Only for type `persistent`, and not in time series collections. Default: false.
    """

    expire_after_s: int | None = None
    """For type `ttl`: how many seconds after the timestamp in its single field a document is deleted. The timestamp
    is a Unix time in seconds or a finer unit, or an ISO 8601 string. Default: 0.
    """

    stored: list[str] | None = None
    """Additional attributes stored in the entries, so that queries which the index covers read no documents."""

    dimensions: int | None = None
    """For type `vector`, and required there: the number of elements of each vector."""

    analyzer: str | None = None
    """For type `fulltext`: the analyzer that searches use for the fields. Default: `text_en`."""

    scope: IndexScope | None = None
    """Where its entries are. By default local."""

    where: str | None = None
    """Makes the index partial: only documents that satisfy this AQL condition are indexed, such as `deleted !=
    true`. Only for the types `persistent` and `ttl`.
    """

    expressions: bool | None = None
    """Whether a field that is a function call or a calculation is an AQL expression, unless the collection has an
    attribute of that name. If false, every field is a path. Default: true.
    """


class Duplicate(msgspec.Struct, kw_only=True, frozen=True):
    """A value that several documents have."""

    values: list[Any]
    """The value of each field of the index."""

    keys: list[str]
    """The keys of up to 10 documents that have it."""


class Index(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An index."""

    name: str
    """Its name."""

    type: str
    """Its type."""

    fields: list[str]
    """The indexed attributes and expressions."""

    sparse: bool
    """Whether documents with a null or missing field are omitted."""

    expire_after_s: int | None = None
    """For type ttl, how many seconds after its timestamp a document is deleted."""

    stored: list[str] | None = None
    """Additional attributes stored in the entries; missing if there are none."""

    state: str
    """ready: queries use it, and a unique index holds. failed: a unique index could not be built, and has no effect;
    or a recovery from quorum loss left duplicates in it, and it rejects new ones; or a vector index cannot find
    some documents, and serves the others; or a node cannot build a vector or full-text index at present.
    """

    progress: float
    """The fraction of the collection that is indexed."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    unique: bool | None = None
    """Whether no two documents may have the same values."""

    error: ItemError | None = None
    """Why the build failed."""

    duplicates: list[Duplicate] | None = None
    """Up to 10 values that made the build fail."""

    dimensions: int | None = None
    """For type vector, the number of elements of each vector."""

    analyzer: str | None = None
    """For type fulltext, the analyzer of its fields."""

    scope: str | None = None
    """Where its entries are."""

    where: str | None = None
    """For a partial index, the condition that its documents satisfy."""

    expressions: bool | None = None
    """Whether some fields are AQL expressions. Missing if all are paths."""

    paused: bool | None = None
    """Whether the job that builds it is paused. Missing if not."""


class IndexList(msgspec.Struct, kw_only=True, frozen=True):
    """The indexes of a collection."""

    items: list[Index]
    """The indexes, in creation order."""


class DeletePreviewRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """Documents of one collection."""

    keys: list[str]
    """Their keys. One that no document has is ignored."""


class DeleteEffect(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The children in one collection that share a fate."""

    collection: str
    """Their collection."""

    on_delete: str
    """Whether they are deleted or changed or prevent the delete."""

    documents: int
    """How many there are; for `restrict` a lower bound."""


class DeletePreview(msgspec.Struct, kw_only=True, frozen=True):
    """The effects of a delete on other documents."""

    effects: list[DeleteEffect]
    """One for each collection and action."""

    is_complete: bool
    """False if it stopped at its limit, so that the counts are lower bounds."""


class SampledField(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A field that some documents have."""

    path: str
    """Its path."""

    documents: int
    """How many sampled documents have it."""

    types: dict[str, Any]
    """How many have it with each type: `null`, `boolean`, `number`, `string`, `array`, `object`."""

    times: int | None = None
    """How many have it as a string that is an ISO 8601 date or time; absent if none."""

    names: list[str] | None = None
    """The member names along its path; absent if the path enters an array. Names may contain dots, so two fields may
    have the same path.
    """


class FieldSample(msgspec.Struct, kw_only=True, frozen=True):
    """Which fields documents have."""

    sampled: int
    """How many documents were sampled."""

    fields: list[SampledField]
    """The fields, the most frequent first; 500 at most."""


class IndexOnNode(msgspec.Struct, kw_only=True, frozen=True):
    """How an index compares with the documents in the replicas of one node."""

    node_id: str
    """The node."""

    replicas: int
    """How many shard replicas it has."""

    documents: int
    """How many documents it has read."""

    entries: int
    """How many entries the index has."""

    lacking: int
    """How many entries are missing."""

    surplus: int
    """How many entries are surplus."""

    urns: list[str]
    """Some documents whose entries are wrong."""


class IndexClaims(msgspec.Struct, kw_only=True, frozen=True):
    """How the claims of a unique index, which record the holder of each value, compare with the documents."""

    values: int
    """How many values the documents have."""

    lacking: int
    """How many of them are not claimed by their document."""

    surplus: int
    """How many claims name a document that does not have the value."""

    urns: list[str]
    """Some documents that lack a claim."""


class IndexCopies(msgspec.Struct, kw_only=True, frozen=True):
    """How the copies in a global index compare with the documents."""

    documents: int
    """How many documents need a copy."""

    lacking: int
    """How many of them have none, or an outdated one."""

    surplus: int
    """How many copies match no document."""

    urns: list[str]
    """Some documents that lack their copy."""


class IndexVerified(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The result of verifying an index against the documents."""

    sound: bool
    """Whether the index is correct on all responding nodes."""

    nodes: list[IndexOnNode]
    """The result on each node."""

    missing: list[str]
    """Nodes that did not respond."""

    claims: IndexClaims | None = None
    """For a unique index that is built, its claims in all shards."""

    copies: IndexCopies | None = None
    """For a global index that is built, its copies in all shards."""


class ForeignKeyDefinition(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A foreign key: attributes that hold the key of a parent document, or the values of its primary key. If one of
    them is null or missing, the document refers to nothing. An index on them is created unless there is one.
    """

    fields: list[str]
    """The referring attributes: one, or one for each attribute of a compound primary key."""

    references: str
    """The parent collection; it may be the same one."""

    referenced_fields: list[str] | None = None
    """The parent's attribute for each of `fields`. They must make up its primary key, which is the default."""

    on_delete: OnDelete | None = None
    """What the delete of a parent does. By default restrict."""

    name: str | None = None
    """Its name. By default it is derived from the fields."""

    validated: bool | None = None
    """Ignored, so that a foreign key can be set as it was read."""


class CollectionSchemaChange(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A collection's schema and constraints."""

    schema: dict[str, Any]
    """A JSON Schema (2020-12). References resolve only within it, by pointer, `$id` or `$anchor`. A `default` fills
    a missing attribute at any depth. Patterns are ECMA-262; `format` is not enforced by default.
    """

    primary_key: list[str] | None = None
    """The attributes that form a document's key, and are therefore unique together."""

    checks: dict[str, Any] | None = None
    """Named AQL check constraints, in which NEW is the document: `{"positive": "NEW.price > 0"}`."""

    generated: dict[str, Any] | None = None
    """Generators for missing attributes: `now`, `now_without_zone`, `now_sql` or `today` for the time in UTC, `uuid`
    for a new uuid, or `sequence:NAME` for the next number of a sequence. An attribute of the primary key takes
    its value from the key, if that has one.
    """

    foreign_keys: list[ForeignKeyDefinition] | None = None
    """References to documents of the same namespace, which must exist."""

    primary_key_index: bool | None = None
    """Whether the primary key also serves ranges, order and prefixes. Unless another index begins with it, the
    collection then has the index `_primary_key`, which is not listed. The default is true, unless `primary_key`
    is omitted too.
    """


class ForeignKey(msgspec.Struct, kw_only=True, frozen=True):
    """A foreign key of a schema."""

    name: str
    """Its name."""

    fields: list[str]
    """The referring attributes."""

    references: str
    """The parent collection."""

    referenced_fields: list[str]
    """The parent's primary key; empty if the foreign key refers to plain keys."""

    on_delete: str
    """What the delete of a parent does."""

    validated: bool
    """Whether all existing documents are known to satisfy it."""


class ViolatingDocument(msgspec.Struct, kw_only=True, frozen=True):
    """A stored document that violates a schema or the integrity of a graph."""

    collection: str
    """Its collection."""

    key: str
    """Its key."""

    violations: list[Violation]
    """Up to ten of its violations."""


class CollectionSchema(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A collection's schema and constraints, and their validation state."""

    schema: dict[str, Any]
    """The JSON Schema."""

    primary_key: list[str]
    """The attributes that form the key."""

    checks: dict[str, Any]
    """Named AQL check constraints."""

    generated: dict[str, Any]
    """Generators for missing attributes."""

    state: str
    """`beginning`: some shards do not enforce it yet. `checking`: new writes conform, and existing documents are
    being validated. `valid`: all documents conform. `violated`: some existing ones do not. `withheld`: the
    caller's roles hide data on which the state depends, so no violations are shown.
    """

    violations: int
    """How many documents are known not to conform."""

    violating: list[str]
    """The first 100 of them."""

    created_at: datetime.datetime
    """When the schema was set (RFC 3339)."""

    foreign_keys: list[ForeignKey] | None = None
    """Its foreign keys; missing if there are none."""

    primary_key_index: bool | None = None
    """Whether the primary key is to be indexed; missing if the schema does not say."""

    violating_documents: list[ViolatingDocument] | None = None
    """What is wrong with those now; fewer if they are large or have been corrected. Missing if `violating` is empty."""


class CollectionList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of collections."""

    items: list[Collection]
    """The collections, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class CollectionSize(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """How much a collection stores."""

    stored_bytes: int
    """Its size in bytes."""

    complete: bool
    """False if a shard did not respond or is still being measured."""


class ShardCount(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """How many entities of a collection a shard has."""

    shard_id: str
    """The shard."""

    count: int
    """The replication factor."""


class CollectionCount(msgspec.Struct, kw_only=True, frozen=True):
    """How many entities a collection has."""

    count: int
    """The sum."""

    shards: list[ShardCount]
    """The count of each shard, in the order of shard ids."""


class Dropped(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """What was dropped."""

    dropped: str
    """The name."""

    write_id: str | None = None
    """For a namespace or a collection: the id of the drop in the history."""

    not_retained: str | None = None
    """For a namespace or a collection: why no undo can bring it back. Missing if one can."""


class ListedEntity(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An entity of a listing."""

    urn: str
    """Its URN."""

    version: int
    """Its version."""

    name: str | None = None
    """Its name, if it has one."""

    doc: Document | None = None
    """Its document, unless only versions were requested."""

    cut: dict[str, Any] | None = None
    """In a preview: the names of incomplete members, with their sizes in bytes. Strings are truncated, and other
    values omitted.
    """


class EntityList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of entities."""

    items: list[ListedEntity]
    """The entities, in the order of their uuids."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class ChangeRecord(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A change to one entity."""

    type: str
    """What happened."""

    key: str
    """The entity's name, or its uuid if it has none."""

    urn: str
    """Its URN."""

    version: int
    """The version of the write."""

    document: Document | None = None
    """For a put, the whole document as this write left it."""

    position: str
    """Where to resume after this change. It is opaque."""

    before: Document | None = None
    """The document before this write, if there was one. Without `change_images`, only while the history has it."""

    transaction: str | None = None
    """With `change_images`, the id of the commit. In a namespace, ids sort in commit order. The initial listing has
    none.
    """

    transaction_size: int | None = None
    """How many changes that commit made in all collections of the namespace that have `change_images`, whatever the
    filters.
    """

    ends_transaction: bool | None = None
    """With `change_images`, whether this feed has no further change of the same commit. True in the initial listing."""


class ChangesRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """Where to read a change feed."""

    since: str
    """`start`, `now`, a time (RFC 3339), or a position from this feed."""


class ChangeBatch(msgspec.Struct, kw_only=True, frozen=True):
    """The next changes to a collection."""

    changes: list[ChangeRecord]
    """The changes, in order for each entity."""

    position: str
    """Where to resume after all of them. It also advances when there are none."""

    caught_up: bool
    """Whether every write that was acknowledged before the request is behind `position`."""


class QueryToSave(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query to save."""

    query: str
    """Its text."""

    title: str | None = None
    """Its display title. Default: its name."""

    params: dict[str, Any] | None = None
    """The initial values of its bind parameters."""

    view: QueryView | None = None
    """Its preferred view. Default: a table."""

    language: SavedQueryLanguage | None = None
    """Its language. In SQL, `params` has the value of `$name` under `name`. Default: aql."""

    if_version: int | None = None
    """Fail with precondition_failed unless the saved query has this `version`; 0 requires that there is none."""


class SavedQuery(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A saved query."""

    name: str
    """Its name."""

    title: str
    """Its display title."""

    query: str
    """Its text."""

    params: dict[str, Any]
    """The initial values of its bind parameters."""

    view: str
    """Its preferred view."""

    language: str | None = None
    """Its language; absent for AQL."""

    changed_at: datetime.datetime
    """When it was saved last."""

    version: int | None = None
    """It grows with every save."""

    owner: str | None = None
    """The user who saved it under a custom role; absent if a writer saved it."""


class SavedQueryRows(msgspec.Struct, kw_only=True, frozen=True):
    """The result of a saved query."""

    results: list[Any]
    """All its rows."""

    warnings: list[QueryWarning]
    """Its warnings."""


class SavedQueryList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of saved queries."""

    items: list[SavedQuery]
    """The queries, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class ExportRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query to export."""

    query: str
    """The query."""

    params: dict[str, Any] | None = None
    """The values of its parameters."""

    namespace: str | None = None
    """The namespace of the collections. Default: `default`."""

    format: ExportFormat | None = None
    """The format of the file. Default: ndjson."""

    file_name: str | None = None
    """The download's file name. Default: `export`, with the format as extension."""

    separator: str | None = None
    """The CSV separator: a comma, semicolon, bar or tab. Default: a comma."""

    decimal: str | None = None
    """The decimal mark in CSV. Default: a point."""

    memory_limit: int | None = None
    """The query's memory limit in bytes."""

    language: SavedQueryLanguage | None = None
    """The language of the query. In SQL, `params` has the value of `$name` under `name`. Default: aql."""


class FileExport(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A single-use download of a query's rows."""

    path: str
    """The URL path on the responding node."""

    url: str
    """The full URL, with that node's endpoint."""

    file_name: str
    """The download's file name."""

    export_id: str | None = None
    """The id for `getExport` and `cancelExport`."""

    query_id: str
    """The id of the query, by which it is listed and stopped."""

    expires_at: datetime.datetime
    """The deadline for starting the download."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"FileExport(path=..., url=..., file_name={self.file_name!r}, export_id={self.export_id!r}, query_id={self.query_id!r}, expires_at={self.expires_at!r})"


class ExportStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The progress or the outcome of an export."""

    export_id: str
    """Its id."""

    state: str
    """`waiting`: its URL has not been fetched yet."""

    bytes_sent: int
    """How much of the file has been sent."""

    error: str | None = None
    """Why it failed."""

    warnings: list[QueryWarning] | None = None
    """Those of its query so far, if there are any."""


class CollectionExportRequest(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The format of an export of stored rows."""

    format: ExportFormat | None = None
    """The format of the file. Default: ndjson."""

    file_name: str | None = None
    """The download's file name. Default: the collection's name, with the format as extension."""

    separator: str | None = None
    """The CSV separator: a comma, semicolon, bar or tab. Default: a comma."""

    decimal: str | None = None
    """The decimal mark in CSV. Default: a point."""


class CollectionExport(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A single-use download of a collection."""

    path: str
    """The URL path on the responding node."""

    url: str
    """The full URL, with that node's endpoint."""

    file_name: str
    """The download's file name."""

    export_id: str | None = None
    """The id for `getExport` and `cancelExport`."""

    expires_at: datetime.datetime
    """The deadline for starting the download."""

    notes: list[str]
    """What an import of the file would not restore."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"CollectionExport(path=..., url=..., file_name={self.file_name!r}, export_id={self.export_id!r}, expires_at={self.expires_at!r}, notes={self.notes!r})"


class ImportToCreate(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A file to import."""

    file_name: str
    """The file's name."""

    size: int
    """Its size in bytes. An empty file is rejected unless that is allowed."""

    allow_empty: bool | None = None
    """Whether a file without rows, such as the export of an empty collection, is valid."""


class ImportPart(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A part of a file."""

    part: int
    """Which part it is, from 0."""

    data: str
    """Its bytes in base64: the import's part size, or the remainder for the last part."""


class ImportSettings(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The options of `themis import`. Omitted ones are detected from the file."""

    key: list[str] | None = None
    """The columns that form each document's key. Default: its `_key` or `_id`, or else a uuid derived from the row."""

    edge_from: str | None = None
    """To create edges, the source column; `airports/origin` means that it holds keys of airports."""

    edge_to: str | None = None
    """The target column of edges, in the same form. Both must be given."""

    on_duplicate: ImportDuplicates | None = None
    """How to handle an existing key. By default the row is rejected."""

    table: bool | None = None
    """Whether a new collection gets a schema with these columns and types."""

    model: Model | None = None
    """The model of a new collection. Default: graph for edges, timeseries for points, relational for a table, else
    document.
    """

    reject_faulty: bool | None = None
    """Whether to reject malformed rows without asking."""

    format: ImportFormat | None = None
    """The file format, if name and content are ambiguous."""

    encoding: str | None = None
    """The text encoding, such as cp1250 or shift_jis."""

    separator: str | None = None
    """The cell separator; the word tab for a tab."""

    header: int | None = None
    """The header row, from 1; 0 if there is none."""

    last_row: int | None = None
    """The last row to import."""

    decimal: str | None = None
    """The decimal mark, a point or a comma."""

    dates: str | None = None
    """The order in dates such as 1/2/2024: `day-first`, `month-first` or `year-first`."""

    types: dict[str, Any] | None = None
    """Column types by name: text, number, fraction, boolean, date or json."""

    nulls: list[str] | None = None
    """Null markers, besides empty cells."""

    sheet: str | None = None
    """The sheet of a workbook."""

    records: str | None = None
    """The member of a JSON object that has the records."""

    staged: bool | None = None
    """Whether to load a new collection as sorted files, without change events, and give it its name only when it is
    complete. It needs the role admin.
    """


class ImportToPreview(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The options of a preview."""

    options: ImportSettings | None = None
    """The parsing options."""


class ImportToStart(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The target and options of a load."""

    collection: str
    """The target collection; it is created if missing."""

    namespace: str | None = None
    """Its namespace. Default: `default`."""

    options: ImportSettings | None = None
    """The parsing and loading options. A preview's options are not reused."""


class ImportChoice(msgspec.Struct, kw_only=True, frozen=True):
    """One interpretation, and the option that selects it."""

    meaning: str
    """Its human-readable effect."""

    option: str
    """The member of the options to set, such as `dates` or `last_row`."""

    value: Any
    """What to set it to. For `types` an object and for `nulls` a list, to be added to what the option has."""


class ImportQuestion(msgspec.Struct, kw_only=True, frozen=True):
    """An ambiguity in a file."""

    text: str
    """A human-readable question."""

    choices: list[ImportChoice]
    """The possible interpretations."""


class ImportExample(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A value of a column, cut to 200 characters."""

    written: str
    """The value in the file."""

    stored: str
    """The stored value: a string as is, anything else as JSON."""


class ImportColumn(msgspec.Struct, kw_only=True, frozen=True):
    """The inferred mapping of a column."""

    name: str
    """The name of the member."""

    type: str
    """Its human-readable type, such as text, number or date."""

    examples: list[ImportExample]
    """Up to three of its values."""

    notes: list[str]
    """Notes on the column."""


class RejectedRow(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A rejected row."""

    row: int
    """Its row number, as in a spreadsheet."""

    reason: str
    """A human-readable reason."""

    record: str
    """What it holds, in JSON, cut to 1,000 characters."""


class ImportPreview(msgspec.Struct, kw_only=True, frozen=True):
    """The preview of an import."""

    about: str
    """A human-readable description of the file, such as its encoding and separator."""

    rows: int
    """How many rows it has, faulty ones included."""

    columns: list[ImportColumn]
    """The members of its documents, 2,000 at most; of JSON, those of the first 1,000 records."""

    notes: list[str]
    """What was skipped or assumed."""

    faulty: int
    """How many rows will be rejected, whatever the collection holds."""

    faulty_rows: list[RejectedRow]
    """The first 20 of them."""


class ImportProgress(msgspec.Struct, kw_only=True, frozen=True):
    """The progress of an import."""

    share: float
    """The fraction of the file that is processed."""

    written: int
    """How many rows were stored."""

    unchanged: int
    """How many were already stored."""

    skipped: int
    """How many were skipped because their keys exist."""

    rejected: int
    """How many were rejected."""

    rejected_rows: list[RejectedRow]
    """The first 20 of those."""

    notes: list[str]
    """What was skipped or assumed."""


class FileImport(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A file import."""

    import_id: str
    """Its id."""

    file_name: str
    """The file's name."""

    size: int
    """How many bytes it has."""

    part_bytes: int
    """How many bytes each part but the last has."""

    parts: int
    """How many parts there are."""

    parts_received: int
    """How many parts were received."""

    state: str
    """Its state."""

    questions: list[ImportQuestion]
    """The ambiguities to resolve if it is `unclear`. Answers may raise further questions."""

    preview: ImportPreview | None = None
    """The result of a successful preview."""

    progress: ImportProgress | None = None
    """Row counts, once loading has begun."""

    error: str | None = None
    """A human-readable reason if it has `failed`."""


class RejectList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of rejected rows."""

    items: list[RejectedRow]
    """The rows, in the order of the file."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class CollectionChange(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What a collection is to be. What is omitted stays as it is, also within `schema`. But with `model`, `options`
    and `indexes` it is a whole definition, and gets only the constraints that `schema` lists.
    """

    name: str
    """Its name."""

    model: Model | None = None
    """Its model. With it a missing collection is created."""

    options: CollectionOptionsChange | None = None
    """The options to set."""

    schema: CollectionSchemaChange | None = None
    """Its schema, which all documents must satisfy. Unless the change is lenient, those that do not get its
    defaults, and only then does it require them.
    """

    drop_schema: bool | None = None
    """Whether to drop its schema. Default: false."""

    indexes: list[IndexCreate] | None = None
    """All its indexes. Those that foreign keys and graphs need are kept or added."""

    drop: bool | None = None
    """Whether to drop it with its data, if it exists. Default: false."""

    load: bool | None = None
    """Whether it is new, with the documents that are written to a staging collection. Default: false."""

    replace: bool | None = None
    """With `load`: whether it may replace an existing collection. Default: false."""


class EdgeDefinition(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """An edge collection of a graph, with its source and target collections."""

    collection: str
    """Its name."""

    from_: list[str] = msgspec.field(name="from")
    """The collections of the entities at which its edges begin."""

    to: list[str]
    """The collections of the entities at which its edges end."""


class GraphCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A graph to create."""

    name: str
    """Its name."""

    edge_definitions: list[EdgeDefinition]
    """Its collections of edges."""

    orphan_collections: list[str] | None = None
    """Collections of entities that need not have edges."""

    integrity: bool | None = None
    """Whether both ends of each edge must exist in the collections of its definition. Deleting a vertex then deletes
    its edges. Indexes on `_from` and `_to` are created, and existing edges are validated in the background.
    Default: false.
    """


class SchemaChangeRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The wanted definitions. Other collections and graphs stay as they are."""

    collections: list[CollectionChange] | None = None
    """The collections to create, change, replace or drop."""

    graphs: list[GraphCreate] | None = None
    """The graphs to create or replace. Their missing collections are created."""

    drop_graphs: list[str] | None = None
    """The graphs to drop, if they exist."""

    label: str | None = None
    """What the change is for."""

    lenient: bool | None = None
    """Whether an index, a constraint or a graph that is refused or violated is left out, and listed in `violations`.
    A violated primary key fails the change all the same. Default: false.
    """


class StagingCollection(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Where the documents of a new collection are written."""

    collection: str
    """The name that it will get."""

    name: str
    """Its name until then."""


class ConstraintViolation(msgspec.Struct, kw_only=True, frozen=True):
    """A definition that is refused, or that documents violate."""

    collection: str
    """Its collection; empty for a refused graph."""

    kind: str
    """`schema`, `primary_key`, `check`, `foreign_key`, `index` or `graph`."""

    name: str
    """Its name; empty for a schema and a primary key."""

    detail: str
    """What is wrong."""

    count: int
    """How many documents violate it; 0 if it is refused. The build of a unique index stops at ten duplicate values."""

    keys: list[str]
    """The keys of up to ten of them."""


class SchemaChange(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A change of several collections and graphs."""

    change_id: str
    """Its id, and that of its job."""

    label: str
    """What it is for."""

    state: str
    """From `finishing` on it is published, and cannot be canceled. `discarding` leads to `failed` or `canceled`."""

    staging: list[StagingCollection]
    """While it is `loading`, the collections to write to."""

    violations: list[ConstraintViolation]
    """Why it has failed, or what a lenient change has left out."""

    error: str | None = None
    """Why it has ended early."""


class SchemaChangeList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of schema changes."""

    items: list[SchemaChange]
    """The changes."""

    cursor: str | None = None
    """The cursor of the next page; missing on the last."""


class GraphEdges(msgspec.Struct, kw_only=True, frozen=True):
    """A collection of edges in a graph."""

    collection: str
    """Its name."""

    from_: list[str] = msgspec.field(name="from")
    """The collections of the entities at which its edges begin."""

    to: list[str]
    """The collections of the entities at which its edges end."""


class Graph(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A graph."""

    name: str
    """Its name."""

    namespace: str
    """The namespace it is in."""

    edge_definitions: list[GraphEdges]
    """Its collections of edges."""

    orphan_collections: list[str]
    """Collections of entities that need not have edges."""

    created_at: datetime.datetime
    """When it was created."""

    integrity: bool | None = None
    """True if the ends of its edges must exist; otherwise missing."""

    state: str | None = None
    """From getGraph, with integrity. `checking`: the edges from before the graph are being validated. `valid`: all
    edges have their ends. `violated`: some do not. `withheld`: the caller's roles hide data of the graph.
    """

    violations: int | None = None
    """With `state`, how many edges are known to lack an end."""

    violating: list[str] | None = None
    """The first 100 of them."""

    violating_documents: list[ViolatingDocument] | None = None
    """What is wrong with those now; fewer if they are large or have been corrected. Missing if `violating` is empty."""


class GraphList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of graphs."""

    items: list[Graph]
    """The graphs, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class VectorSearch(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A nearest-neighbor search."""

    embedding: list[float]
    """The vector."""

    k: int | None = None
    """The maximum number of results. Default: 10."""

    filter: dict[str, Any] | None = None
    """A metadata filter: values by name or path (`address.city`), or comparisons such as `{"year": {"$gte": 2020}}`
    with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges match only values of the bound's
    type. `$and` and `$or` combine arrays of filters; `$not` negates a filter or comparisons. At most 256
    comparisons, nested 16 deep. The manual's page "Find and update" lists further operators for arrays and
    strings.
    """

    collection: str | None = None
    """The collection to search. Default: all collections of model vector."""

    attribute: str | None = None
    """The attribute that has the vectors. Default: `embedding`."""

    metric: VectorMetric | None = None
    """The similarity metric. Default: cosine."""

    recall: float | None = None
    """The target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of vectors, the search is
    always exact.
    """

    text: str | None = None
    """A full-text query for hybrid search. Vector and BM25 results are merged by reciprocal rank fusion: the score
    is the sum of 1 / (60 + rank) over both lists.
    """

    text_attribute: str | None = None
    """The attribute for the full-text search. Default: `text`."""

    analyzer: str | None = None
    """The full-text analyzer, such as `text_de`. Default: `text_en`."""

    namespace: str | None = None
    """The collection's namespace. Default: `default`."""

    text_attributes: list[str] | None = None
    """Several attributes for the full-text search, instead of `text_attribute`. Their BM25 scores are added."""

    array_matching: ArrayMatching | None = None
    """How the filter matches arrays. Default: elements."""


class VectorMatch(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A match of a vector search."""

    uuid: str
    """Its uuid."""

    score: float
    """Its similarity score."""

    urn: str
    """Its URN."""

    doc: dict[str, Any]
    """The document as AQL returns it, without the vector."""

    key: str | None = None
    """Its name, or its uuid if it has none."""

    def keys(self) -> tuple[str, ...]:
        """Return the names of its members."""
        return self.__struct_fields__

    def __getitem__(self, name: str) -> Any:
        """Return a member by its name, as a dict would."""
        return msgspec.structs.asdict(self)[name]


class VectorMatches(msgspec.Struct, kw_only=True, frozen=True):
    """The result of a vector search."""

    results: list[VectorMatch]
    """The nearest first."""


class InfluxdbHealth(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """InfluxDB's health check response."""

    name: str
    """Always `influxdb`."""

    status: str
    """Always `pass`."""

    version: str
    """The release of InfluxDB whose write API is served."""


class InfluxdbResults(msgspec.Struct, kw_only=True, frozen=True):
    """InfluxDB's response to a statement."""

    results: list[dict[str, Any]]
    """One result."""


class InfluxdbVersion(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """InfluxDB's response to a verbose ping."""

    version: str
    """The release of InfluxDB whose write API is served."""


class SeriesToAppend(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Points of one series, in columns."""

    tags: dict[str, Any] | None = None
    """The tags that identify the series. Default: the series without tags."""

    time: list[Any]
    """The time of each point."""

    time_fraction: list[float] | None = None
    """What to add to each time, as in a series that was read."""

    values: dict[str, Any]
    """For each field, an array with one value per time: numbers, strings or booleans, and null for none."""

    infinite_fields: list[str] | None = None
    """The fields in which the strings `Infinity` and `-Infinity` stand for those numbers."""


class PointsToAppend(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Points of some series of a collection."""

    collection: str
    """A collection of model timeseries."""

    series: list[SeriesToAppend]
    """The series with their points."""

    unit: TimeUnit | None = None
    """The unit of numeric times. Default: ms."""

    namespace: str | None = None
    """The collection's namespace. Default: `default`."""


class PointsAppended(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What was appended."""

    points: int
    """How many points."""


class PointsQuery(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The series, time range and aggregates."""

    collection: str
    """A collection of model timeseries."""

    tags: dict[str, Any] | None = None
    """The tags that series must have, each with a string or an array of allowed strings. Default: all series."""

    from_: Any | None = msgspec.field(name="from", default=None)
    """The inclusive start: a number, an ISO 8601 string, or a relative time such as `-1h`. Default: the first point."""

    to: Any | None = None
    """The exclusive end, in the same forms. By default all later points are included."""

    fields: list[str] | None = None
    """The fields to return. Default: all."""

    every: str | None = None
    """The window length: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Default: one window for the whole range."""

    aggregates: list[str] | None = None
    """The aggregates per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, `rate`,
    `increase`, `delta`, or a percentile like `p99`. `usage` becomes `usage_avg`. Default: raw points.
    """

    fill: Any | None = None
    """The value of empty windows: `null`, `previous`, `linear` or a number; `previous` and `linear` look beyond
    `from` and `to`. By default empty windows are omitted.
    """

    by: list[str] | None = None
    """The tags to group series by; an empty array merges all series. Default: no grouping."""

    zone: str | None = None
    """The time zone that windows align to, such as `Europe/Berlin`. Default: UTC."""

    unit: TimeUnit | None = None
    """The unit of numeric times in request and response. Default: ms."""

    namespace: str | None = None
    """The collection's namespace. Default: `default`."""


class DownsamplingRuleToCreate(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True
):
    """The source, the windows, the target and the schedule."""

    collection: str
    """A collection of model timeseries."""

    into: str
    """The target collection, a different one in the same namespace."""

    every: str
    """The window length: `5m`, `1h`, `1d`."""

    aggregates: list[str]
    """The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`,
    or a percentile like `p99`. `usage` becomes `usage_avg`.
    """

    by: list[str] | None = None
    """The tags to group series by. Default: no grouping."""

    zone: str | None = None
    """The time zone that windows align to. Default: UTC."""

    interval_s: int | None = None
    """The seconds between runs. Default: the window length, but at least a minute and at most an hour."""


class DownsamplingRule(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A downsampling rule and its state."""

    collection: str
    """Its source."""

    into: str
    """Its target, which identifies it."""

    every: str
    """The window length."""

    aggregates: list[str]
    """The aggregates that it stores."""

    by: list[str] | None = None
    """The tags that it groups series by; missing if it does not group them."""

    zone: str
    """The time zone that windows align to."""

    interval_s: int
    """The seconds between runs."""

    job_id: str
    """The id of its running or last job."""

    created_at: datetime.datetime
    """When it was created."""

    last_run_at: datetime.datetime | None = None
    """When its last run began; missing before the first."""

    lag_s: int | None = None
    """The target reflects all points that were written at least this many seconds ago. Missing until a run has
    finished.
    """

    last_error: str | None = None
    """What went wrong in its last run; missing once a run has succeeded."""


class DownsamplingRuleList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of downsampling rules."""

    items: list[DownsamplingRule]
    """The rules, in the order of their targets."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class PointsDownsampling(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The source, the windows and the target."""

    collection: str
    """A collection of model timeseries."""

    into: str
    """The target collection, a different one in the same namespace."""

    every: str
    """The window length: `5m`, `1h`, `1d`."""

    aggregates: list[str]
    """The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`,
    or a percentile like `p99`. `usage` becomes `usage_avg`.
    """

    from_: Any | None = msgspec.field(name="from", default=None)
    """A time in the first window: milliseconds, an ISO 8601 string, or a relative time such as `-1h`. Default: the
    first point.
    """

    to: Any | None = None
    """A time in the window after the last, in the same forms. By default all later points are included."""

    by: list[str] | None = None
    """The tags to group series by. Default: no grouping."""

    zone: str | None = None
    """The time zone that windows align to. Default: UTC."""

    namespace: str | None = None
    """The namespace of the collections. Default: `default`."""


class SeriesFound(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Points of one series, in columns."""

    tags: dict[str, Any]
    """The tags of the series."""

    time: list[int | float]
    """The time of each point, or the start of its window; ascending. The SDKs add `time_fraction` to it, and keep
    all digits.
    """

    values: dict[str, Any]
    """For each field, an array with one value per time, and null for none."""

    time_fraction: list[float] | None = None
    """What each time has beyond the whole number in `time`, if any has more."""

    time_ns: list[str] | None = None
    """With the unit `ns`, the exact times as strings, because they overflow many JSON parsers; `time` then has
    milliseconds. The Python SDK puts them into `time` as integers.
    """

    infinite_fields: list[str] | None = None
    """The numeric fields with infinite values, which `values` holds as the strings `Infinity` and `-Infinity`. The
    Python SDK converts them to floats.
    """


class PointsFound(msgspec.Struct, kw_only=True, frozen=True):
    """The verification result."""

    series: list[SeriesFound]
    """The series that have points, each once."""


class GraphTraversal(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The start, depth and edges to follow."""

    start: str
    """The entity to begin at: its URN, or its collection and key as in `airports/JFK`."""

    max_depth: int | None = None
    """The maximum depth in edges. Default: 3."""

    edge_type: str | None = None
    """The collection of the edges to follow. Default: all collections of model graph in the namespace."""

    min_depth: int | None = None
    """The minimum depth in edges. Default: 1."""

    direction: EdgeDirection | None = None
    """How edges are followed. Default: outbound."""

    limit: int | None = None
    """The maximum number of entities. Default: all; more than 100,000 is an error."""

    ids: bool | None = None
    """Whether to return ids such as `airports/JFK` instead of URNs. Default: false."""

    namespace: str | None = None
    """The namespace of the collections, unless `start` is a URN in another. Default: `default`."""


class GraphNodes(msgspec.Struct, kw_only=True, frozen=True):
    """The result of a traversal."""

    nodes: list[str]
    """The entities, the nearest first."""


class GraphPathSearch(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A path search between two entities."""

    start: str
    """Where the paths begin: a URN, or a collection and a key as in `airports/JFK`."""

    target: str
    """Where they end, likewise."""

    k: int | None = None
    """The maximum number of paths. Default: 1."""

    weight: str | None = None
    """The edge attribute whose sum is minimized; an edge without it weighs 1. By default the number of edges is
    minimized.
    """

    edge_type: str | None = None
    """The collection of the edges to follow. Default: all collections of model graph in the namespace."""

    direction: EdgeDirection | None = None
    """How edges are followed. Default: outbound."""

    namespace: str | None = None
    """The namespace of the collections, unless `start` is a URN in another. Default: `default`."""


class GraphPath(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A path from one entity to another."""

    nodes: list[str]
    """The URNs of the entities, from the start to the target."""

    edges: list[str]
    """The URNs of the edges between them."""

    weight: float
    """The total weight of its edges; without a `weight`, their number."""

    node_ids: list[str] | None = None
    """The entities by collection and key, as in `airports/JFK`."""

    edge_ids: list[str] | None = None
    """The edges by collection and key, likewise."""


class GraphPathList(msgspec.Struct, kw_only=True, frozen=True):
    """Paths."""

    paths: list[GraphPath]
    """The paths, the best first."""


class SqlOptions(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """The options of a SQL statement; omitted ones follow the server's configuration."""

    max_runtime_ms: int | None = None
    """The limit on execution time in milliseconds."""

    memory_limit: int | None = None
    """The memory limit in bytes."""

    consistency: ReadLevel | None = None
    """The read consistency level, as for entities. Default: strong."""

    max_lag_ms: int | None = None
    """With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000."""

    idle_ttl_s: int | None = None
    """The cursor's idle timeout in seconds. Default: 60."""


class SqlRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A SQL statement."""

    query: str
    """One SELECT."""

    params: Any | None = None
    """Its parameters: an array for `$1` or `?`, or an object for `$name`. A fraction of up to 15 digits is a
    DECIMAL, and a longer one a DOUBLE if that keeps its digits; an array is a list; an object is JSON text.
    """

    param_types: dict[str, Any] | None = None
    """The types of parameters, by name or by position from 1: double, decimal, date, time, timestamp, interval,
    uuid, blob or json. Times are in ISO 8601, a timestamp with an offset is a TIMESTAMPTZ, an interval is in
    seconds, and a blob is in base64. That of an array is the type of its items, except for json.
    """

    namespace: str | None = None
    """The namespace of the collections. Default: `default`."""

    batch_size: int | None = None
    """The maximum number of rows per response. Default: 1000."""

    query_id: str | None = None
    """An id by which the query can be stopped before its first response. By default the server generates one."""

    format: SqlFormat | None = None
    """The form of the rows. Default: json."""

    options: SqlOptions | None = None
    """Its execution options."""


class SqlColumn(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A column of the result of a SQL statement."""

    name: str
    """Its name. A repeated name gets a suffix: `id`, `id_1`."""

    type: str
    """Its type in DuckDB's spelling, such as `DECIMAL(12,2)`."""


class ArrowBatch(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Rows in the Arrow IPC streaming format."""

    rows: int
    """How many rows it has."""

    data: str
    """The next part of the stream, in base64. The parts of all responses together are one stream."""


class QueryNext(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """A request for the next rows of a query."""

    after: int | None = None
    """How many rows the caller has received. If the last response started there, it is repeated. By default the next
    rows are returned.
    """

    batch_size: int | None = None
    """The maximum number of rows per response. Default: unchanged."""


class UnusedIndex(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """An index that a step of a plan does not use."""

    index: str
    """Its name."""

    reason: str
    """Why not, as a phrase that follows its name."""


class QueryStep(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A step of a plan."""

    id: int
    """Its number, from 1."""

    depth: int
    """How deep it is nested."""

    operation: str
    """Its AQL operation."""

    text: str
    """Its arguments, as AQL."""

    note: str
    """Its execution strategy; may be empty."""

    rows_estimated: int | None = None
    """The estimated number of rows, if known."""

    rows: int | None = None
    """The actual number of rows, if profiled."""

    time_s: float | None = None
    """Its time in seconds, including the steps below it, if profiled."""

    full_scan: bool | None = None
    """True if the plan scans a whole collection, using no key or index; otherwise absent."""

    unused_indexes: list[UnusedIndex] | None = None
    """The indexes of its collection that it does not use; absent if there are none."""

    runtime_changes: list[str] | None = None
    """What ran instead of the planned strategy, on any node, if profiled; absent if it ran as planned."""


class QueryCollection(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A collection that a query uses."""

    name: str
    """Its name."""

    access: str
    """How the query accesses it."""


class IndexSuggestion(msgspec.Struct, kw_only=True, frozen=True):
    """A persistent index that would serve a query."""

    collection: str
    """The collection to index."""

    fields: list[str]
    """The fields of the index, in order."""


class RoutingSuggestion(msgspec.Struct, kw_only=True, frozen=True):
    """What would let a query contact fewer shards."""

    global_indexes: list[IndexSuggestion]
    """The indexes to create with the scope `global`. They route strong queries, and make writes cost more."""

    colocation: bool
    """Whether to convert the namespace to the placement `colocated`, since no index would route the query."""


class QueryRowShape(msgspec.Struct, kw_only=True, frozen=True):
    """The attributes of a query's rows, as far as its text tells them."""

    attributes: list[str]
    """Those that it names."""

    collections: list[str]
    """The rows also have the attributes of the documents of these collections."""

    omitted: list[str]
    """The attributes of those documents that it removes."""


class QueryPlan(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A query's execution plan."""

    text: str
    """The human-readable plan, one step per line."""

    steps: list[QueryStep]
    """The steps in pipeline order; a subquery's steps are nested deeper, before the step that uses them."""

    rules: list[str]
    """The rules that changed the plan."""

    collections: list[QueryCollection]
    """The collections read and written."""

    warnings: list[QueryWarning]
    """Warnings from planning."""

    routing: QueryRouting | None = None
    """The expected routing. Keys that depend on the data are assumed to be in different shards."""

    suggested_indexes: list[IndexSuggestion] | None = None
    """Indexes that the query would use instead of scanning; absent if there are none."""

    suggested_routing: RoutingSuggestion | None = None
    """Present if the query asks many shards for few documents, and that has a remedy."""

    row_shape: QueryRowShape | None = None
    """Present if the rows of a query are known to be objects."""


class QueryExtra(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A query's warnings, statistics and profile so far."""

    warnings: list[QueryWarning]
    """The warnings, in order of occurrence."""

    stats: QueryStats
    """Its execution statistics."""

    plan: QueryPlan | None = None
    """The plan with per-step measurements, if profiling was requested."""


class QueryResult(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Rows of a query."""

    query_id: str
    """The id of the query."""

    results: list[Any]
    """The rows, each any JSON value."""

    cursor: str | None = None
    """The cursor for the next rows; missing in the last response."""

    count: int | None = None
    """The total number of rows, if requested."""

    extra: QueryExtra
    """Warnings, statistics and the profile."""

    transaction: TransactionEffects | None = None
    """Only in the first response of a statement in a transaction that may write."""

    next: str | None = None
    """For a `find` with `limit`, the `after` of the next page; missing on the last page."""

    columns: list[SqlColumn] | None = None
    """For SQL, the columns in their order."""

    arrow: ArrowBatch | None = None
    """For SQL in the format `arrow`, the rows; `results` is then empty."""


class QueryInfo(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A running or finished query."""

    query_id: str
    """Its id."""

    node_id: str
    """The node that runs it."""

    namespace: str
    """Its namespace."""

    query: str
    """Its text, cut after 4,096 characters; empty for an operator. Values of parameters are never shown."""

    language: str | None = None
    """The language of its text; absent for AQL."""

    started_at: datetime.datetime
    """When it began (RFC 3339)."""

    running_s: float
    """How many seconds ago that was, or how long it took."""

    state: str
    """Its state; an idle query waits for its rows to be fetched."""

    rows: int
    """How many rows it has returned."""


class SlowStatement(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The slow executions of one normalized statement in one namespace."""

    namespace: str
    """Its namespace."""

    statement: str
    """Its text with `?` for each value, cut after 4,096 characters; empty for an operator."""

    calls: int
    """How many executions were slow."""

    total_s: float
    """How many seconds they took in all."""

    rows: int
    """How many rows they returned."""

    documents_read: int
    """How many documents they scanned or looked up, as of the last batch of each."""

    documents_per_row: float
    """Documents read per row returned; per call, if there were no rows."""

    last_started_at: datetime.datetime
    """When the latest began (RFC 3339)."""

    slowest: QueryInfo
    """The execution that took longest."""

    suggested_indexes: list[IndexSuggestion]
    """The missing indexes that would spare it a scan; empty for an operator."""

    suggested_routing: RoutingSuggestion | None = None
    """As in its plan; absent for an operator."""


class QueryList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Queries of several nodes."""

    items: list[QueryInfo]
    """The queries."""

    missing: list[str]
    """The nodes that did not respond."""

    statements: list[SlowStatement] | None = None
    """For slow queries, their totals by statement since the nodes started; the 200 with the most time, in that
    order.
    """


class DetachedQueryOptions(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The execution options of a detached query. It has the default consistency of its namespace."""

    max_runtime_ms: int | None = None
    """The limit on execution time in milliseconds. Default: a day."""

    memory_limit: int | None = None
    """The memory limit in bytes."""

    fail_on_warning: bool | None = None
    """Whether a warning fails the query."""

    atomic: bool | None = None
    """Whether the query is one strictly serializable transaction. Default: false."""

    in_batches: bool | None = None
    """Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size, if it has one
    operation whose writes are independent. A failure then leaves the earlier batches written. Default: false.
    """


class DetachedQueryRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query to run detached."""

    query: str
    """The AQL query."""

    params: dict[str, Any] | None = None
    """Its bind parameters."""

    namespace: str | None = None
    """The namespace of the collections. Default: `default`."""

    options: DetachedQueryOptions | None = None
    """Its execution options."""


class DetachedQuery(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The status of a detached query."""

    query_id: str
    """Its id."""

    node_id: str
    """The node that runs it."""

    namespace: str
    """Its namespace."""

    query: str
    """Its text, cut after 4,096 characters."""

    started_at: datetime.datetime
    """When it began (RFC 3339)."""

    running_s: float
    """For how many seconds it has run."""

    state: str
    """`unreachable`: its node does not respond, and may still run it. `lost`: its node restarted or was removed
    before it recorded an outcome. In both states the counts are lower bounds.
    """

    documents_read: int
    """How many documents it has read; an estimate until it has succeeded."""

    writes_executed: int
    """How many documents it has written."""

    writes_cascaded: int | None = None
    """As in `QueryStats`, once it has succeeded."""

    write_id: str | None = None
    """Likewise."""

    rows: int
    """How many rows it has produced."""

    warnings: list[QueryWarning]
    """Its warnings."""

    error: ItemError | None = None
    """Why it has not succeeded."""


class SettledQuery(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What became of a query with an idempotency key."""

    state: str
    """`unknown`: it writes in batches, has begun, and has recorded no end. It may still be running."""

    writes_executed: int
    """How many documents it wrote. Only a query with `in_batches` can abort after some."""

    writes_cascaded: int
    """How many other documents its foreign keys deleted or changed."""


class DetachedQueryList(msgspec.Struct, kw_only=True, frozen=True):
    """Detached queries of several nodes."""

    items: list[DetachedQuery]
    """The queries."""

    missing: list[str]
    """The nodes that did not respond."""


class DetachedQueryRows(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of the rows of a detached query."""

    items: list[Any]
    """The rows, each any JSON value."""

    cursor: str | None = None
    """Where the next page begins; missing on the last page."""


class QueryStopped(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The result of stopping a query."""

    query_id: str
    """Its id."""

    stopped: bool
    """Whether it was still running."""


class QueryExample(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """An expression and its value, or a query and its rows."""

    call: str
    """An expression or a query."""

    value: str
    """Its value, or an array of its rows."""


class QueryOperation(msgspec.Struct, kw_only=True, frozen=True):
    """An operation."""

    word: str
    """Its leading keyword."""

    syntax: list[str]
    """Its syntax, in one or more forms."""

    summary: str
    """What it does."""

    examples: list[QueryExample]
    """What queries with it give."""


class QueryFunction(msgspec.Struct, kw_only=True, frozen=True):
    """A function."""

    name: str
    """Its name."""

    aliases: list[str]
    """Its other names."""

    family: str
    """Its category."""

    parameters: list[str]
    """Its parameters; `name?` may be left out, `name...` stands for any number."""

    summary: str
    """What it does."""

    examples: list[QueryExample]
    """What it gives for what."""


class QueryLanguage(msgspec.Struct, kw_only=True, frozen=True):
    """The keywords, operations and functions of AQL."""

    keywords: list[str]
    """The reserved words, in upper case."""

    operations: list[QueryOperation]
    """The operations, in tutorial order."""

    functions: list[QueryFunction]
    """The functions, by name."""


class Job(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A piece of long-running work."""

    job_id: str
    """Its id. That of a detached query is the id of the query."""

    kind: str
    """`backup`, `cascade`, `conversion`, `copy`, `downsampling`, `import`, `index_build`, `key_rotation`, `query`,
    `rebalance`, `repair`, `restore`, `schema_change`, `undo` or `validation`. Later releases may add kinds.
    """

    description: str | None = None
    """What it works on."""

    namespace: str | None = None
    """Its tenant; missing for work on the cluster."""

    collection: str | None = None
    """Its collection, if it has one."""

    user: str | None = None
    """Who started an import, a query, a copy or an undo."""

    node_id: str | None = None
    """The node that runs it, or ran it last."""

    state: str
    """`canceling`: it is cleaning up, and will be `canceled` or `failed`."""

    phase: str | None = None
    """What it is doing or waiting for."""

    done: int
    """How much of its work it has done."""

    total: int | None = None
    """An estimate of all its work; missing if unknown."""

    unit: str | None = None
    """What `done` and `total` count."""

    eta_s: int | None = None
    """An estimate of the seconds until its phase ends."""

    error: str | None = None
    """Why it has ended early or, while it runs, why its last attempt failed."""

    notes: str | None = None
    """What to know of the result, one note on each line."""

    started_at: datetime.datetime
    """When it began (RFC 3339)."""

    advanced_at: datetime.datetime
    """When it last made progress or changed its state."""

    ended_at: datetime.datetime | None = None
    """When it ended."""

    actions: list[str]
    """What the caller may ask of it. A job that is about to end can still refuse."""


class WriteCounts(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The documents that a write has changed in one collection."""

    collection: str
    """The collection."""

    inserted: int
    """How many were new."""

    updated: int
    """How many it replaced or patched."""

    deleted: int
    """How many it removed."""


class HistoryWrite(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A statement, transaction or request that has changed documents."""

    write_id: str
    """Its id."""

    time: datetime.datetime
    """When it made its first change."""

    user: str | None = None
    """Who sent it. Missing without a login, and for expiry and other work of the cluster."""

    statement: str | None = None
    """The first 200 characters of its AQL, without comments, and with `?` for each value and each attribute name in
    quotes. Otherwise its kind, such as `transaction`, `import` or `expiry`. Missing for a write by key, and for a
    write from before an upgrade to 0.9 was finalized.
    """

    collections: list[WriteCounts]
    """What it has changed in this namespace."""

    complete: bool
    """Whether the history has all of it. If not, it cannot be undone, and the counts may be too low."""

    operation: str | None = None
    """Set if it has taken whole collections away or brought them back: `drop`, `truncate`, `drop_namespace`,
    `schema_change`, `restore` or `undo`. Their documents count as deleted or inserted. Later releases may add
    values.
    """


class WritePage(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of the writes in the history."""

    items: list[HistoryWrite]
    """The writes, newest first."""

    next_page: str | None = None
    """Where the next page begins; missing on the last."""

    complete_since: datetime.datetime | None = None
    """How far back the history reaches. Missing while it has lost nothing."""


class EraseRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A document to erase from the history."""

    collection: str
    """Its collection."""

    key: str
    """Its name or uuid."""


class PurgeRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A drop to remove from the history."""

    write_id: str
    """The id of the drop, the truncate or the replacement."""


class Erasure(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The outcome of erasing a document or a drop from the history."""

    found: bool
    """Whether the history had something of it."""


class UndoRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """A write to take back."""

    write_id: str
    """The id of the write."""

    dry_run: bool | None = None
    """Return what would be written and all conflicts, and start no job. Default: false."""

    skip_conflicts: bool | None = None
    """Go on despite conflicts, and report them. An attribute that has changed again keeps its value; any other
    conflict leaves its whole document as it is. Default: false.
    """

    in_batches: bool | None = None
    """Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in between, in
    which all constraints hold. Default: false.
    """

    new_name: str | None = None
    """Another name for the one dropped collection or namespace that comes back."""


class RevertRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A time to return to, given by either `to` or `before`."""

    to: datetime.datetime | None = None
    """A time (RFC 3339), with its offset."""

    before: str | None = None
    """The id of a write."""

    collections: list[str] | None = None
    """The collections to set back. Default: all that have a history since then."""

    where: str | None = None
    """An AQL condition on `doc`. Only the documents that satisfy it now, or did then, are set back."""

    dry_run: bool | None = None
    """Return what would be written and all conflicts, and start no job. Default: false."""

    skip_conflicts: bool | None = None
    """Go on despite conflicts, and report them. An attribute that has changed again keeps its value; any other
    conflict leaves its whole document as it is. Default: false.
    """

    in_batches: bool | None = None
    """Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in between, in
    which all constraints hold. Default: false.
    """

    new_name: str | None = None
    """Another name for the one dropped collection or namespace that comes back."""


class HistoryCopyRequest(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """An earlier state to copy, given by either `to` or `before`."""

    new_name: str
    """The name of the new namespace or, with `collection`, of the new collection."""

    to: datetime.datetime | None = None
    """A time (RFC 3339), with its offset."""

    before: str | None = None
    """The id of a write."""

    collection: str | None = None
    """The collection to copy within its namespace. Default: all that have a history since then."""

    where: str | None = None
    """An AQL condition on `doc`. Only the documents that satisfied it then are copied."""


class HistoryCopy(msgspec.Struct, kw_only=True, frozen=True):
    """A copy from the history that has begun."""

    job_id: str
    """The id of the job."""

    restore_point: datetime.datetime
    """The time whose state is copied."""

    notes: list[str]
    """What the copy leaves out. The notes of the finished job have these too."""


class UndoCounts(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The documents that an undo writes in one collection."""

    collection: str
    """Its name; `namespace/name` if it is in another namespace."""

    inserted: int
    """How many come back."""

    updated: int
    """How many change."""

    deleted: int
    """How many are removed."""


class UndoConflict(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Why a document cannot be set back, or not entirely."""

    collection: str
    """Its collection."""

    key: str
    """Its key; empty if the conflict is of the whole collection."""

    kind: str
    """`changed`, `deleted` or `recreated` by a later write; `child`, `parent`, `unique` or `schema` if it would
    violate a constraint; `expired` if a TTL index would delete it at once; `exposed` if a role would see what it
    could not read then; `erased` from the history. A dropped collection can have the kinds `name` and
    `placement`. Later releases may add kinds.
    """

    detail: str
    """The reason."""


class UndoSample(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A document that an undo would write."""

    collection: str
    """Its collection."""

    key: str
    """Its key."""

    before: Document | None = None
    """The document now; missing if there is none."""

    after: Document | None = None
    """The document after the undo; missing if it would be deleted."""


class MovedCollection(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A collection that an undo brings back or drops."""

    collection: str
    """Its name."""

    documents: int
    """How many documents it has, or series."""


class Undo(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An undo or a revert, or its preview."""

    state: str
    """`preview` for a dry run, and otherwise the state of the job."""

    job_id: str | None = None
    """The id of the job."""

    write_id: str | None = None
    """The id of its own writes, by which it can be undone; missing if it has written nothing."""

    restore_point: datetime.datetime | None = None
    """The time that a revert returns to."""

    collections: list[UndoCounts]
    """What it has written. A preview has what it would write if it skipped the conflicts."""

    conflict_count: int
    """How many conflicts it has found."""

    conflicts: list[UndoConflict]
    """The first 20 of them."""

    samples: list[UndoSample]
    """In a preview, up to five of the documents that it would write."""

    undone_by: list[str]
    """The ids of earlier undos of the same write, unless those have been undone."""

    notes: list[str]
    """What else to know, such as the collections that a revert leaves out."""

    error: str | None = None
    """Why it has failed or, while it runs, why its last attempt did."""

    restored_namespace: str | None = None
    """The dropped namespace that it brings back."""

    restored: list[MovedCollection] | None = None
    """The dropped collections that it brings back. `collections` has what it then writes in them."""

    dropped: list[MovedCollection] | None = None
    """The collections that make way, or go again. The history retains them in turn."""


class JobList(msgspec.Struct, kw_only=True, frozen=True):
    """Jobs."""

    items: list[Job]
    """The jobs."""


class Node(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A server process."""

    node_id: str
    """Its id."""

    endpoint: str
    """Where clients reach it: scheme, host and port."""

    datacenter: str
    """The datacenter it is in."""

    rack: str
    """The rack it is in."""

    state: str
    """Its lifecycle state. leaving: its replicas are moving to other nodes."""

    version: str
    """The version of its server."""

    health: str | None = None
    """healthy; degraded: serving, with a problem; down: silent for longer than its lease."""

    kind: str | None = None
    """data: it holds replicas that vote; read_replica: it holds copies for bounded and eventual reads, and never
    leads.
    """


class Replica(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A replica of a shard."""

    node_id: str
    """The node it is on."""

    role: str
    """Whether it votes."""


class Shard(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A Raft group."""

    shard_id: str
    """Its id."""

    leader: str | None
    """The node that leads it, null while there is none."""

    leader_term: int | None = None
    """The Raft term in which that node leads; missing while there is no leader."""

    replicas: list[Replica]
    """The nodes that have a replica."""


class PackedTokenTable(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The token table, as its differences from the ring."""

    id: str
    """A digest of the table; it changes when a range moves."""

    packed: str | None = None
    """The table in base64, as spec/vectors/ring.json defines it; missing if the request named this id."""


class Topology(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Nodes, shards and the token table."""

    epoch: int
    """Its epoch."""

    nodes: list[Node]
    """The nodes, in the order of their ids."""

    shards: list[Shard]
    """The shards, in the order of their ids."""

    cluster_id: str | None = None
    """The cluster's id."""

    tokens: list[tuple[str, str]]
    """The token table, sorted by token as unsigned numbers, which is also their string order. Tokens are unique."""

    token_table: PackedTokenTable | None = None
    """Replaces `tokens` if the request asks for it."""

    fully_replicated: bool | None = None
    """True while every data node has a replica of every shard and serves strong reads itself, so that clients should
    spread those like replica reads. Otherwise missing.
    """


class VersionInfo(msgspec.Struct, kw_only=True, frozen=True):
    """The server's version and features."""

    server: str
    """The version of the server."""

    api: str
    """The version of this API, major.minor."""

    features: list[str]
    """Its features, in no particular order."""


class Health(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A successful health check."""

    status: str
    """Always ok; anything else is a Problem."""

    cluster_id: str | None = None
    """The id of the node's cluster, once known."""


class TokenRange(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A range of hashes, both ends included. A range never wraps around."""

    start: str
    """The first hash."""

    end: str
    """The last hash."""


class AdminShard(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A shard as an operator sees it."""

    shard_id: str
    """Its id."""

    primary_endpoint: str | None
    """The endpoint of its leader, null while there is none."""

    replicas: list[str]
    """The endpoints of all its replicas, the leader's included."""

    health: str
    """healthy: all replicas are up; degraded: some are not; down: there is no leader."""

    datacenter: str
    """The datacenter of its leader."""

    token_ranges: list[TokenRange]
    """Which hashes it owns, as ranges that do not touch, sorted."""

    key_count: int
    """How many entities it has; 0 also where that is not known, see key_count_known."""

    key_count_known: bool | None = None
    """Whether key_count is known; missing means yes."""


class UnreachableNode(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A node that did not respond."""

    node_id: str
    """Its id."""

    since: datetime.datetime | None = None
    """Since when it has been unreachable from the responding node (RFC 3339); missing if unknown."""


class AdminTopology(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The shards as an operator sees them."""

    epoch: int
    """The epoch of the topology."""

    shards: list[AdminShard]
    """The shards, in the order of their ids."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that are down; missing if none is."""


class NodeHistory(msgspec.Struct, kw_only=True, frozen=True):
    """A node's metrics history."""

    node_id: str
    """The node."""

    timestamps: list[int]
    """The end of each row's interval, in Unix milliseconds."""

    figures: dict[str, Any]
    """For each metric, an array with one value per row, and null if unknown: `requests_per_s`, `errors_per_s`,
    `p50_ms`, `p95_ms`, `p99_ms`, `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`, `cpu_cores`,
    `rss_bytes`, `disk_free_bytes`, `event_loop_lag_p99_ms`, and `lag_entries`: the largest lag of a reachable
    follower of a shard that the node leads (null if there is no such follower).
    """


class AdminHistory(msgspec.Struct, kw_only=True, frozen=True):
    """The metrics history of all nodes."""

    step_ms: int
    """The interval of a row in milliseconds."""

    nodes: list[NodeHistory]
    """The nodes that responded."""

    missing: list[str]
    """Nodes that did not respond."""


class Point(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A point of a series."""

    timestamp: int
    """Milliseconds since 1970."""

    value: float
    """The value over the interval that ends there."""


class OperationFigures(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Metrics of one operation."""

    operation: str
    """The operationId."""

    requests: int
    """Requests served."""

    errors: int
    """Responses with a status of 500 or more."""

    p50_ms: float
    """The median latency in milliseconds."""

    p95_ms: float
    """The 95th percentile in milliseconds."""

    p99_ms: float
    """The 99th percentile in milliseconds."""


class AdminMetrics(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Metrics for a dashboard."""

    node_id: str | None = None
    """The node that they describe."""

    timestamp_ms: int
    """When they were taken, in milliseconds since 1970."""

    interval_ms: int
    """The interval between points in milliseconds."""

    query_latency_p95: list[Point]
    """The 95th percentile of request latency in milliseconds, the oldest point first."""

    throughput: list[Point]
    """Requests per second, the oldest point first."""

    operations: list[OperationFigures]
    """Totals since the start, by operation, in the order of their names."""

    storage: Figures
    """Storage engine metrics."""

    raft: Figures
    """Metrics of the Raft groups on this node."""

    process: Figures
    """Process metrics."""

    history: AdminHistory | None = None
    """The history requested by `span` or `nodes`."""


class HealthCounts(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Counts by health."""

    total: int
    """All of them."""

    healthy: int
    """The healthy ones."""

    degraded: int
    """Those that serve despite a problem."""

    down: int
    """Those that do not serve."""


class MetadataStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Where topology and catalog are stored, and whether they are writable."""

    store: str
    """embedded: in a Raft group of the cluster; etcd: in an etcd cluster."""

    available: bool
    """Whether it can be changed now."""

    why: str | None = None
    """Why it cannot be changed; missing while it can."""

    leader: str | None
    """Embedded: the node that leads its group, null while there is none. etcd: null."""

    members: list[Replica]
    """The desired members of its group; empty with etcd."""


class HealthFinding(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A problem, in words for an operator; do not parse them."""

    severity: str
    """`failing`: requests fail now. `at_risk`: data or availability is less protected. A `notice` does not affect
    the state.
    """

    problem: str
    """What is wrong."""

    remedy: str | None = None
    """What to do; missing if the problem says so or passes by itself."""

    since: datetime.datetime | None = None
    """When the responding node noticed it, if that is known."""


class DomainLoss(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What would follow from the loss of a rack or a datacenter."""

    survived: bool
    """Whether every group would keep its quorum."""

    description: str
    """The loss in words, with what it would stop."""


class HealthReport(msgspec.Struct, kw_only=True, frozen=True):
    """The health of the cluster, from the nodes that answer the responding one. It needs no quorum."""

    state: str
    """`degraded`: requests are served, but something is at risk. `failing`: some fail. `down`: no shard has a
    quorum.
    """

    summary: str
    """The state in a few sentences."""

    checked_at: datetime.datetime
    """When the nodes were asked."""

    findings: list[HealthFinding]
    """The problems, most severe first."""

    losses: list[DomainLoss]
    """Which losses of racks and datacenters the cluster would survive; empty for one node, and once a quorum is
    lost.
    """


class FailureDomain(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A rack or a whole datacenter. The cluster survives its loss if `groups_lost` is 0."""

    datacenter: str
    """The datacenter."""

    rack: str | None = None
    """The rack; missing for the whole datacenter."""

    groups_lost: int
    """How many groups would have no majority without it and the nodes that are down already."""

    groups: list[str]
    """The first 100 of those groups."""


class StandbySite(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A datacenter whose nodes hold non-voting copies of all shards, and can take over from the primary."""

    datacenter: str
    """The datacenter."""

    nodes: int
    """How many nodes it has."""

    complete: bool
    """Whether it could be promoted now: a majority of its nodes answers, and one of them has all data."""

    lag_s: float | None = None
    """Its most current node has every write that was acknowledged this many seconds ago; missing if none is known to
    have all data.
    """


class ClusterStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The state of the cluster."""

    cluster: str
    """Its name."""

    node_id: str
    """The responding node."""

    epoch: int
    """The epoch of the topology."""

    replicas: int
    """The desired number of voters per shard."""

    coordinator: str | None
    """The node that places replicas and balances leaders, null while there is none."""

    nodes: HealthCounts
    """The nodes."""

    shards: HealthCounts
    """The shards. degraded: a replica is missing or down; down: there is no leader."""

    metadata: MetadataStatus
    """The metadata."""

    unsettled: list[str]
    """The shards, including `metadata`, whose replicas do not yet match the desired placement."""

    health: HealthReport | None = None
    """What fails, what is at risk, and what to do."""

    findings: list[str]
    """Human-readable problems, most severe first; do not parse them."""

    notes: list[str] | None = None
    """Past events that deserve attention, such as a repair of damaged data; missing if there are none."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that the responding node cannot reach; missing if there are none."""

    shards_without_keys: list[str] | None = None
    """The shards that own no keys until a rebalance gives them some; missing if there are none."""

    checking_constraints: bool | None = None
    """True while constraints are rebuilt and checked after a recovery from quorum loss; otherwise missing."""

    recommendations: list[str] | None = None
    """What an operator should do although nothing is wrong, such as finalizing an upgrade; missing if nothing."""

    failure_domains: list[FailureDomain] | None = None
    """What the loss of each datacenter and each rack with data nodes would stop."""

    primary: str | None = None
    """The only datacenter that holds voters; missing if all may."""

    standby_sites: list[StandbySite] | None = None
    """The other datacenters with data nodes; missing if there is no primary, or none."""


class ReplicaCounts(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The replicas that a node holds."""

    voters: int
    """Those that vote."""

    learners: int
    """Those that only follow."""

    leaders: int
    """Those that lead."""

    lagging: int
    """Those that are far behind their leader."""


class DiskStatus(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The disk of a node's data directory."""

    free_bytes: int
    """How much of it is free."""


class ClusterNode(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A node as an operator sees it."""

    node_id: str
    """Its id."""

    endpoint: str
    """Where clients reach it: scheme, host and port."""

    peer: str
    """Where the other nodes reach it: host and port; empty if it has no peer port."""

    datacenter: str
    """The datacenter it is in."""

    rack: str
    """The rack it is in."""

    kind: str
    """What it is for."""

    state: str
    """Its lifecycle state."""

    health: str
    """As the cluster sees it, by its registration."""

    reasons: list[str]
    """Why it is not healthy."""

    version: str
    """The version of its server."""

    reachable: bool
    """Whether it responded to the node that served this request."""

    unreachable_since: datetime.datetime | None = None
    """Since when it has been unreachable (RFC 3339); missing if it is reachable or the time is unknown."""

    repaired_at: datetime.datetime | None = None
    """When it last repaired damaged data (RFC 3339); missing if it has not since it started."""

    replicas: ReplicaCounts
    """The replicas that it holds."""

    disk: DiskStatus | None = None
    """Its disk; missing if it has never reported."""


class ClusterNodeList(msgspec.Struct, kw_only=True, frozen=True):
    """The nodes of the cluster."""

    epoch: int
    """The epoch of the topology."""

    items: list[ClusterNode]
    """The nodes, in the order of their ids."""


class NodeGroup(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A replica as the node that holds it sees it."""

    shard_id: str
    """The shard; `metadata` for the group of the metadata."""

    role: str
    """Whether it votes."""

    state: str
    """Its state in Raft."""

    term: int
    """Its Raft term."""

    applied: int
    """The index of the last entry it has applied."""

    commit: int
    """The index of the last entry it knows to be committed."""

    log_bytes: int
    """The size of its log."""


class NodeDetails(msgspec.Struct, kw_only=True, frozen=True):
    """A node's own report."""

    uptime_s: float
    """How long it has been running."""

    groups: list[NodeGroup]
    """Its replicas, in the order of shard ids."""


class ClusterNodeDetail(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A node with its own report."""

    epoch: int
    """The epoch of the topology."""

    node: ClusterNode
    """The node."""

    details: NodeDetails | None = None
    """Its own report; missing if it did not respond."""


class NodeChanged(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A node whose state was changed."""

    node_id: str
    """Its id."""

    state: str
    """Its state now."""

    epoch: int
    """The epoch of the topology that names this owner."""


class NodeRemoved(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A node that was removed."""

    removed: str
    """Its id."""

    epoch: int
    """The epoch of the topology without it."""


class ReplicaStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A replica of a shard, as its leader and its own node see it."""

    node_id: str
    """The node it is on."""

    role: str
    """Its current role: voter, learner, or none if it is not a member of the Raft group. Taken from the topology if
    the leader did not respond.
    """

    wanted: str
    """Its desired role; none: it is being removed."""

    state: str
    """Its Raft state; absent: its node responded and has no such replica (yet); unreachable: its node did not
    respond.
    """

    match: int | None = None
    """The highest log index known to match the leader's."""

    lag_entries: int | None = None
    """How many entries of the leader's log it does not have yet."""

    applied: int | None = None
    """The index of the last entry it has applied; missing if its node did not respond."""


class ClusterShard(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A shard as an operator sees it."""

    shard_id: str
    """Its id."""

    health: str
    """healthy: all replicas exist and respond; degraded: some do not; down: there is no leader."""

    leader: str | None
    """The node that leads it, null while there is none."""

    leader_term: int | None = None
    """The Raft term in which it leads; missing while there is no leader."""

    commit: int | None = None
    """The index of the last committed entry; missing if the leader did not respond."""

    settled: bool | None = None
    """Whether its replicas match the desired placement; missing if the leader did not respond."""

    replicas: list[ReplicaStatus]
    """Its replicas, including those being added or removed, ordered by node id."""


class ClusterShardList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The shards of the cluster."""

    epoch: int
    """The epoch of the topology."""

    items: list[ClusterShard]
    """The shards, in the order of their ids."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that did not respond; missing if all did."""


class LeaderTransfer(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The target of a leadership transfer."""

    target: str | None = None
    """The new leader. Default: the most current voter."""


class LeaderTransferred(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The result of a leadership transfer."""

    shard_id: str
    """The shard."""

    leader: str
    """The node that leads it."""

    leader_term: int
    """The Raft term in which it leads."""


class ReplicaReplacement(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A replica move."""

    source: str
    """The node that holds the replica now."""

    target: str | None = None
    """The target node. By default the cluster chooses."""

    force: bool | None = None
    """Proceed even if the shard has no leader to copy the data; false by default. Only for a destroyed node: data
    that only it has is lost when it is removed.
    """


class ShardChanged(msgspec.Struct, kw_only=True, frozen=True):
    """A shard whose placement was changed."""

    shard_id: str
    """The shard."""

    epoch: int
    """The epoch of the topology that names this owner."""

    replicas: list[Replica]
    """The desired placement."""


class ShardsAdd(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """Shards to add."""

    count: int | None = None
    """How many; 1 by default."""

    node_id: str | None = None
    """The node to pin to. By default the cluster places the replicas."""

    datacenter: str | None = None
    """The datacenter that `node_id` must be in, or in which to choose a node."""


class ShardPlacement(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Where a shard belongs."""

    node_id: str | None = None
    """The node to pin to. By default the cluster places the replicas."""

    datacenter: str | None = None
    """The datacenter that `node_id` must be in, or in which to choose a node."""

    adopt: bool | None = None
    """Add and move nothing: the shard must already have a voter on the node. False by default."""


class PlacedShard(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A shard that was added or pinned."""

    shard_id: str
    """The shard."""

    node_id: str
    """The node that it is pinned to, or else that of its first replica."""

    pinned: bool
    """Whether it stays on that node."""

    created: bool
    """False if it existed before."""


class ShardsPlaced(msgspec.Struct, kw_only=True, frozen=True):
    """Shards that were added or pinned."""

    epoch: int
    """The epoch of the topology that has them."""

    items: list[PlacedShard]
    """The shards."""


class RebalancePace(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """How fast a rebalance moves data."""

    mode: RebalanceMode | None = None
    """The mode; `gradual` for a new rebalance by default."""

    max_bytes_per_s: int | None = None
    """The limit on the transfer rate of all moves together; 0 (the default) for none."""


class RebalanceOptions(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The pace of a new rebalance."""

    mode: RebalanceMode | None = None
    """The mode; `gradual` for a new rebalance by default."""

    max_bytes_per_s: int | None = None
    """The limit on the transfer rate of all moves together; 0 (the default) for none."""

    dry_run: bool | None = None
    """Return the plan and change nothing; false by default."""


class RebalanceRequest(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A rebalance to start."""

    by: RebalanceMeasure | None = None
    """What to even out; `size` by default."""

    mode: RebalanceMode | None = None
    """The mode; `gradual` for a new rebalance by default."""

    max_bytes_per_s: int | None = None
    """The limit on the transfer rate of all moves together; 0 (the default) for none."""

    dry_run: bool | None = None
    """Return the plan and change nothing; false by default."""


class ShardMerge(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """A merge of two shards."""

    target: str
    """The shard that remains."""

    mode: RebalanceMode | None = None
    """The mode; `gradual` for a new rebalance by default."""

    max_bytes_per_s: int | None = None
    """The limit on the transfer rate of all moves together; 0 (the default) for none."""

    dry_run: bool | None = None
    """Return the plan and change nothing; false by default."""


class NamespaceMove(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Where a colocated namespace goes. It needs `shard`, `dedicated` or both."""

    shard: str | None = None
    """The destination."""

    dedicated: bool | None = None
    """Reserve the destination, which must own no other keys; without `shard`, one is added. False by default."""

    mode: RebalanceMode | None = None
    """The mode; `gradual` for a new rebalance by default."""

    max_bytes_per_s: int | None = None
    """The limit on the transfer rate; 0 (the default) for none."""

    dry_run: bool | None = None
    """Return the plan and change nothing; false by default."""


class PlacementSetting(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """The placement to convert a namespace to."""

    placement: Placement
    """The new placement."""


class PlacementStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The placement of a namespace, and its current or last conversion."""

    namespace: str
    """Its name."""

    placement: str
    """The placement in force."""

    dedicated: bool
    """Whether its shard is reserved for it."""

    state: str
    """Writes are accepted in `idle`, `done`, `failed` and `canceled`."""

    copied_entities: int
    """How many of `total_entities` are copied."""

    total_entities: int
    """The documents, edges and series to copy; 0 until they are counted."""

    shard: str | None = None
    """The shard of a colocated namespace."""

    target: str | None = None
    """The placement that the conversion leads to."""

    error: str | None = None
    """Why the conversion failed, or what delays it."""

    started_at: datetime.datetime | None = None
    """When the conversion started."""

    ended_at: datetime.datetime | None = None
    """When it ended."""


class RebalanceMove(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A move of hash ranges from one shard to another."""

    source: str
    """The shard that gives."""

    target: str
    """The shard that receives."""

    state: str
    """How far it is."""

    phase: str | None = None
    """The step of a running move, for display."""

    waiting_for: str | None = None
    """Why a pending move cannot start yet."""

    error: str | None = None
    """Why it failed."""

    share: float
    """The fraction of all key hashes that it moves."""

    copied_bytes: int
    """What it has copied so far."""

    total_bytes: int
    """An estimate of what it copies in all; never less than `copied_bytes`."""

    eta_s: int | None = None
    """The estimated seconds until it has copied everything; absent while unknown."""

    namespaces: list[str] | None = None
    """The colocated namespaces that it moves; absent if there are none."""


class Rebalance(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A plan of moves and its progress. While `state` is `idle`, it has only the required members."""

    state: str
    """`planned` is the result of a dry run. `done`, `failed` and `canceled` have ended."""

    status: str
    """The state in words."""

    rebalance_id: int | None = None
    """Grows by one with each rebalance; absent if this one is not stored."""

    kind: str | None = None
    """What started it; `automatic` if the cluster did."""

    by: str | None = None
    """What it evens out."""

    mode: str | None = None
    """Whether it yields to client requests."""

    max_bytes_per_s: int | None = None
    """The limit on its transfer rate; 0 for none."""

    started_at: datetime.datetime | None = None
    """When it started."""

    ended_at: datetime.datetime | None = None
    """When it ended."""

    error: str | None = None
    """Why it failed."""

    copied_bytes: int
    """How much of `total_bytes` is copied."""

    total_bytes: int
    """The sum of the planned sizes of its moves."""

    eta_s: int | None = None
    """The estimated seconds until it is done; absent while unknown."""

    moves: list[RebalanceMove]
    """The plan."""

    reason: str | None = None
    """Why an automatic one started."""


class ShardVerify(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """A verification to start or continue."""

    checksums: bool | None = None
    """Compare all replicas; by default only the leader is scanned."""

    cursor: str | None = None
    """From the last response. It determines `checksums`."""


class ReplicaVerification(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The scan of one replica."""

    node_id: str
    """Its node."""

    entities: int
    """The entities scanned."""

    scanned_bytes: int
    """The bytes of all rows scanned."""

    checksum: str | None = None
    """Of all its rows, once the scan is complete."""


class ShardVerification(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The result of a verification; while it has a `cursor`, its progress."""

    shard_id: str
    """The shard."""

    cursor: str | None = None
    """Present until the scan is complete."""

    position: int
    """The log index at which the replicas are scanned."""

    moving: bool
    """Whether the shard is in a move; its ranges and statistics are then not compared."""

    replicas: list[ReplicaVerification]
    """The scanned replicas, the leader first."""

    problems: list[str]
    """What is wrong; empty for an intact shard."""


class ReplicasTarget(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """The desired replication factor."""

    replicas: int
    """The desired number of voters per shard."""


class ReplicasSet(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The new replication factor."""

    replicas: int
    """The desired number of voters per shard."""

    epoch: int
    """The epoch of the topology that names this owner."""


class PrimaryTarget(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """The desired primary datacenter."""

    datacenter: str
    """A value of `node.datacenter`; empty lets all datacenters hold voters again."""


class PrimarySet(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The new primary datacenter."""

    datacenter: str
    """The datacenter; empty if there is no primary."""

    epoch: int
    """The epoch of the topology."""


class UpgradeFinalized(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The release of a cluster."""

    release: str
    """The release whose features are enabled, as MAJOR.MINOR."""

    epoch: int
    """The epoch of the topology."""


class UserRemoved(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The user that was removed."""

    dropped: str
    """The name."""


class UserAttributesChange(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """The new attributes of a user."""

    attributes: UserAttributes
    """They replace all earlier ones."""


class RoleDefinition(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What a custom role allows."""

    allow: list[RolePrivilege] | None = None
    """Its privileges in the whole namespace."""

    collections: Policies | None = None
    """Its policies."""


class CustomRole(msgspec.Struct, kw_only=True, frozen=True):
    """A custom role."""

    name: str
    """Its name."""

    namespace: str
    """Its namespace."""

    allow: list[str]
    """Its privileges in the whole namespace."""

    collections: Policies
    """Its policies."""

    warnings: list[str]
    """What may not be meant, such as a missing collection, or a unique index that omits the attribute of a policy."""


class CustomRoleList(msgspec.Struct, kw_only=True, frozen=True):
    """Custom roles."""

    items: list[CustomRole]
    """The roles, by name."""


class HeldPrivilege(msgspec.Struct, kw_only=True, frozen=True):
    """A privilege in a whole namespace."""

    privilege: str
    """A `RolePrivilege`, `read_all`, `write_all` or `admin`."""

    roles: list[str]
    """The roles that give it."""


class AccessRule(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """What one role allows in one collection. The rules of a collection add up per row."""

    collection: str
    """The collection."""

    role: str
    """The role."""

    allow: list[str]
    """Some of `read`, `insert`, `update` and `delete`."""

    where: str | None = None
    """The condition for rows; absent for all rows."""

    check: str | None = None
    """The further condition for writes."""

    hide: list[str]
    """The hidden attributes."""

    problems: list[str]
    """Why it gives less than it says, such as an attribute that the user lacks."""


class Grant(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A role of a user."""

    user: str
    """The user."""

    role: str
    """The role."""

    namespace: str
    """Where it is held."""

    act_as: bool | None = None
    """True if the user may only act in the role for end users."""


class AccessExplanation(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """What a user may do in a namespace."""

    user: str
    """The user."""

    namespace: str
    """The namespace."""

    mode: str
    """The mode of the cluster. Only `enforced` restricts anybody."""

    grants: list[Grant]
    """The grants that cover the namespace."""

    privileges: list[HeldPrivilege]
    """Its privileges in the whole namespace."""

    predefined: str | None = None
    """Its highest predefined role there. With one it reads everything, whatever the rules hide."""

    attributes: UserAttributes
    """Those of its attributes that the rules mention."""

    rules: list[AccessRule]
    """By collection and role."""

    absent: list[str]
    """The collections that appear absent to it."""


class Login(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """The credentials of a user."""

    user: str
    """The name."""

    password: str
    """The password."""

    new_password: str | None = None
    """Replaces the password, which ends the earlier sessions. The request can be repeated."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"Login(user={self.user!r}, password=..., new_password=...)"


class OidcClient(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """What an authorization request to the OIDC provider needs."""

    issuer: str
    """The URL of the provider."""

    client_id: str
    """The parameter `client_id`."""

    scope: str
    """The parameter `scope`."""

    authorization_endpoint: str | None = None
    """Where to send the browser; absent if there is a `problem`."""

    problem: str | None = None
    """Why nobody can log in at the provider now."""


class LoginMethods(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """How one can log in."""

    mode: str
    """The mode of the cluster."""

    oidc: OidcClient | None = None
    """The provider, if there is one."""


class OidcLogin(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """The result of an authorization request."""

    code: str
    """The authorization code."""

    code_verifier: str
    """What the code challenge was the hash of."""

    redirect_uri: str
    """As in the request."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"OidcLogin(code=..., code_verifier=..., redirect_uri={self.redirect_uri!r})"


class OidcToken(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A token of the OIDC provider."""

    token: str
    """The bearer token."""

    user: str
    """Its user."""

    expires_at: datetime.datetime
    """When it expires (RFC 3339)."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"OidcToken(token=..., user={self.user!r}, expires_at={self.expires_at!r})"


class AccessToken(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A session or an API token, without its secret."""

    token_id: str
    """Its id."""

    user: str
    """Its user."""

    kind: str
    """Whether a login created it."""

    description: str
    """What it is for; may be empty."""

    namespaces: list[str] | None = None
    """The namespaces to which it is limited, if any."""

    read_only: bool
    """Whether it is limited to reading."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    expires_at: datetime.datetime
    """When it expires (RFC 3339)."""

    saved_query: str | None = None
    """The saved query to which it is limited, if any."""

    query_parameters: list[str] | None = None
    """The bind parameters of that query that its holder may set."""


class Caller(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Who made a request, and what it may do."""

    mode: str
    """The mode of the cluster."""

    user: str | None = None
    """The user; absent without valid credentials."""

    grants: list[Grant]
    """The grants of the user, narrowed to the scope of the token."""

    attributes: UserAttributes | None = None
    """What policies read as `@auth`; absent if it has none."""

    acting_for: str | None = None
    """The end user for whom the request acts. The grants are then that user's."""

    credential: AccessToken | None = None
    """The token of the request; absent for a client certificate and for OIDC."""

    expires_at: datetime.datetime | None = None
    """When the OIDC token of the request expires (RFC 3339)."""


class GrantList(msgspec.Struct, kw_only=True, frozen=True):
    """Grants."""

    items: list[Grant]
    """The grants, by user and namespace."""


class User(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A user."""

    name: str
    """Its name."""

    has_password: bool
    """Whether it can log in."""

    grants: list[Grant]
    """Its grants."""

    attributes: UserAttributes | None = None
    """What policies read as `@auth`; absent if it has none."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""


class UserList(msgspec.Struct, kw_only=True, frozen=True):
    """The users."""

    items: list[User]
    """The users, by name."""


class UserCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """A user to create."""

    name: str
    """Its name."""

    password: str | None = None
    """Its password, if it is to log in."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"UserCreate(name={self.name!r}, password=...)"


class PasswordChange(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A new password."""

    password: str
    """The new password."""

    current_password: str | None = None
    """The current one; an admin of all namespaces may leave it out."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"PasswordChange(password=..., current_password=...)"


class AccessTokenCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """An API token to create. It never has more rights than its user has at the time of a request."""

    user: str | None = None
    """Its user. Default: the caller."""

    ttl_s: int | None = None
    """Its lifetime in seconds. Default: 90 days."""

    namespaces: list[str] | None = None
    """Limits it to these namespaces, without any right to the cluster."""

    read_only: bool | None = None
    """Limits it to reading."""

    description: str | None = None
    """What it is for."""

    saved_query: str | None = None
    """Limits it to fetching the rows of this saved query, until the query changes. It needs exactly one namespace."""

    query_parameters: list[str] | None = None
    """The bind parameters of `saved_query` that its holder may set. Default: none."""


class AccessTokenCreated(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A new session or API token, with its secret."""

    token: str
    """The token itself. A secret; it is not shown again."""

    token_id: str
    """Its id."""

    user: str
    """Its user."""

    kind: str
    """Whether a login created it."""

    description: str
    """What it is for; may be empty."""

    namespaces: list[str] | None = None
    """The namespaces to which it is limited, if any."""

    read_only: bool
    """Whether it is limited to reading."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    expires_at: datetime.datetime
    """When it expires (RFC 3339)."""

    saved_query: str | None = None
    """The saved query to which it is limited, if any."""

    query_parameters: list[str] | None = None
    """The bind parameters of that query that its holder may set."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"AccessTokenCreated(token=..., token_id={self.token_id!r}, user={self.user!r}, kind={self.kind!r}, description={self.description!r}, namespaces={self.namespaces!r}, read_only={self.read_only!r}, created_at={self.created_at!r}, expires_at={self.expires_at!r}, saved_query={self.saved_query!r}, query_parameters={self.query_parameters!r})"


class AccessTokenList(msgspec.Struct, kw_only=True, frozen=True):
    """Valid sessions and API tokens."""

    items: list[AccessToken]
    """The tokens, in creation order."""


class AccessTokenRevoked(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A token that was revoked."""

    revoked: str
    """Its id."""


class AccessSetting(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """The access mode to set."""

    mode: AccessMode
    """The mode."""


class AccessState(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The access mode of the cluster."""

    mode: str
    """The mode."""


class AccessRefusal(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """Something that a caller lacked."""

    user: str | None = None
    """The user; absent without valid credentials."""

    role: str | None = None
    """The missing role, or `act as ROLE`; absent without valid credentials."""

    namespace: str | None = None
    """Where it was missing; absent if the user holds it nowhere."""

    operation: str | None = None
    """The operation; absent if the refusal came later, for a name in the request."""

    address: str | None = None
    """The address of the client; absent like the operation."""

    count: int
    """How many checks failed; a request may have several."""

    last_at: datetime.datetime
    """When the last one failed (RFC 3339)."""


class AccessRefusalList(msgspec.Struct, kw_only=True, frozen=True):
    """The refusals of the cluster."""

    items: list[AccessRefusal]
    """The refusals, the latest first."""

    missing: list[str]
    """The nodes that did not respond."""


class QuotaSetting(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The limits to set."""

    stored_bytes: int | None = None
    """Bytes of stored data and definitions, counted once however many replicas they have."""

    collections: int | None = None
    """The number of collections."""

    requests_per_s: int | None = None
    """Requests a second, on each node."""

    concurrent_queries: int | None = None
    """Queries that run or wait, on each node."""

    remove: list[QuotaLimitName] | None = None
    """The limits to remove."""


class QuotaLimits(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The limits of a namespace. What is absent is not limited."""

    stored_bytes: int | None = None
    """Bytes of stored data and definitions, counted once however many replicas they have."""

    collections: int | None = None
    """The number of collections."""

    requests_per_s: int | None = None
    """Requests a second, on each node."""

    concurrent_queries: int | None = None
    """Queries that run or wait, on each node."""


class QuotaUsage(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """What a namespace uses now."""

    stored_bytes: int
    """Bytes of stored data and definitions."""

    collections: int
    """The number of collections."""

    requests_per_s: int | None = None
    """Requests in the last second, on the busiest node; counted only with a quota."""

    concurrent_queries: int
    """Queries, on the busiest node."""


class Quota(msgspec.Struct, kw_only=True, frozen=True):
    """The quota of a namespace."""

    namespace: str
    """The namespace."""

    limits: QuotaLimits
    """Its limits."""

    usage: QuotaUsage
    """Its usage."""

    missing: list[str]
    """The nodes and shards that the usage leaves out, because they could not be measured."""


class QuotaList(msgspec.Struct, kw_only=True, frozen=True):
    """Quotas."""

    items: list[Quota]
    """The quotas, by namespace."""


class AuditEvent(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An event of the audit log. Members after `kind` are present where they apply."""

    time: datetime.datetime
    """When it happened, by the clock of its node (RFC 3339)."""

    node_id: str
    """The node that recorded it."""

    log: str
    """The chain that has it."""

    sequence: int
    """Its number in that chain, from 1."""

    kind: str
    """What it records."""

    user: str | None = None
    """The caller; absent if it was not identified."""

    token_id: str | None = None
    """The id of the caller's session or API token."""

    acting_for: str | None = None
    """The end user for whom the caller acted, or as whom an admin viewed data."""

    acting_roles: list[str] | None = None
    """The roles of that end user."""

    acting_attributes: str | None = None
    """Its attributes as JSON, shortened if they are long."""

    address: str | None = None
    """The address of the client."""

    request_id: str | None = None
    """The id of the request."""

    operation: str | None = None
    """The id of the operation."""

    namespace: str | None = None
    """The namespace, or `*` for all."""

    target: str | None = None
    """The path of the request."""

    status: int | None = None
    """The HTTP status of the response, or of a refusal within a batch or a query."""

    role: str | None = None
    """For a refusal, the missing role; absent if it was the credentials."""

    details: dict[str, Any] | None = None
    """The names and settings in the request, the collections that it has `read` or `written`, the `error` code, or
    the `message` of a notice. All values are strings.
    """

    urns: list[str] | None = None
    """For data access, the entities that the request named; a large batch has several events."""


class AuditPage(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of the audit log."""

    items: list[AuditEvent]
    """The events, the latest first."""

    next_page: str | None = None
    """Where the next page begins; absent on the last."""

    missing: list[str]
    """The nodes that did not respond. Their events are not in this page."""

    warnings: list[str]
    """Why other events are lacking, such as a full disk or unreadable lines."""


class AuditChain(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The result of verifying one hash chain."""

    node_id: str
    """Its node."""

    log: str
    """Its name."""

    events: int
    """How many events its files have."""

    head: str | None = None
    """Its last event, as `NODE:LOG:SEQUENCE:HASH`; absent if it is empty."""

    problems: list[str]
    """Lines that were edited, removed or reordered, and files that cannot be read or written; the first 20."""

    notes: list[str]
    """Losses that the chain itself records: dropped events, deleted old files and torn lines."""


class AuditVerification(msgspec.Struct, kw_only=True, frozen=True):
    """The result of verifying the audit log."""

    intact: bool
    """Whether every node responded, and no chain has a problem."""

    items: list[AuditChain]
    """The chains, by node."""

    missing: list[str]
    """The nodes that did not respond."""


class UnencryptedFile(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A file that is not encrypted."""

    path: str
    """Its path, relative to the data directory."""

    size_bytes: int
    """Its size."""

    reason: str
    """Why it stays readable, or counts as plaintext."""


class EncryptionCoverage(msgspec.Struct, kw_only=True, frozen=True):
    """The files in a node's data directory. Hard links count once."""

    percent: float
    """The encrypted share, rounded down to a tenth; 100 only without any plaintext file."""

    total_bytes: int
    """The size of all files but the `readable_files`."""

    encrypted_bytes: int
    """The size of the encrypted files."""

    plaintext_file_count: int
    """How many files count as plaintext."""

    plaintext_files: list[UnencryptedFile]
    """The 20 largest of them."""

    readable_files: list[UnencryptedFile]
    """The files that stay readable by design. They hold no data of users."""


class DataKeyUsage(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A data key, and the files that it encrypts."""

    number: int
    """Its number on this node, starting at 1."""

    created_at: datetime.datetime
    """When it was created."""

    files: int
    """How many files it encrypts."""

    size_bytes: int
    """Their size."""


class DataKeyRotation(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The progress of a data key rotation; present until the older keys have left the keyring."""

    percent: float
    """The share of the encrypted bytes under the newest key, rounded down to a tenth."""

    remaining_files: int
    """How many files still use an older key."""

    remaining_bytes: int
    """Their size."""

    activity: str
    """What the node is doing, or waiting for."""

    failure: str | None = None
    """Why the last attempt failed; the node keeps trying."""


class EncryptionKeys(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The keys of an encrypted node, without any key material."""

    master_key_since: datetime.datetime
    """When the master key was set."""

    has_recovery_key: bool
    """Whether a recovery key also unlocks the node."""

    is_recovering: bool
    """Whether the node was started with its recovery key, and needs a new master key."""

    data_keys: list[DataKeyUsage]
    """The data keys, oldest first. The last one encrypts new files."""

    rotation: DataKeyRotation | None = None
    """The progress of a data key rotation; present until the older keys have left the keyring."""


class NodeEncryption(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Encryption at rest on one node."""

    node_id: str
    """The id of a node. Case-sensitive."""

    state: str
    """`encrypted`: every file but the `readable_files` is. `partial`: the node has a key, and also plaintext files.
    `plaintext`: it has no key. `unsupported`: its release cannot encrypt. `unreachable`: it did not report.
    """

    problem: str | None = None
    """Why the node has no `coverage`."""

    coverage: EncryptionCoverage | None = None
    """The files in a node's data directory. Hard links count once."""

    keys: EncryptionKeys | None = None
    """The keys of an encrypted node, without any key material."""


class EncryptionStatus(msgspec.Struct, kw_only=True, frozen=True):
    """Encryption at rest in a cluster."""

    complete: bool
    """Whether the state of every node is `encrypted`."""

    warnings: list[str]
    """What needs attention, such as a cluster of encrypted and plaintext nodes."""

    items: list[NodeEncryption]
    """All nodes, by id."""


class KeyRotationRequest(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A key to rotate."""

    kind: EncryptionKeyKind
    """`master`: the key that wraps the keyring. `data`: the key that encrypts the files."""

    node_id: str | None = None
    """Only on this node. Default: on all."""


class NodeKeyRotation(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The result of a key rotation on one node."""

    node_id: str
    """The id of a node. Case-sensitive."""

    outcome: str
    """`rotated`: the node uses the new key. `failed`: see `detail`. `unknown`: the node received the request, and
    did not respond.
    """

    detail: str
    """What happened, and what to do next."""


class KeyRotationResult(msgspec.Struct, kw_only=True, frozen=True):
    """The result of a key rotation."""

    complete: bool
    """Whether the outcome on every node is `rotated`."""

    items: list[NodeKeyRotation]
    """The nodes that were asked, by id."""


class JoinTokenCreate(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A join token to create."""

    ttl_s: int | None = None
    """Its lifetime in seconds. Default: one day."""

    description: str | None = None
    """What it is for."""


class JoinToken(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A join token, without its secret."""

    token_id: str
    """Its id."""

    description: str
    """What it is for; may be empty."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    expires_at: datetime.datetime
    """When it expires (RFC 3339)."""


class JoinTokenCreated(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A new join token, with its secret."""

    token_id: str
    """Its id."""

    token: str
    """The token itself. A secret; it is not shown again."""

    description: str
    """What it is for; may be empty."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""

    expires_at: datetime.datetime
    """When it expires (RFC 3339)."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"JoinTokenCreated(token_id={self.token_id!r}, token=..., description={self.description!r}, created_at={self.created_at!r}, expires_at={self.expires_at!r})"


class JoinTokenList(msgspec.Struct, kw_only=True, frozen=True):
    """The valid join tokens."""

    items: list[JoinToken]
    """The tokens, in creation order."""


class ScheduledBackup(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A backup that the schedule has taken."""

    backup_id: str
    """Its id."""

    began_at: datetime.datetime
    """When it began."""

    full: bool
    """False if it is incremental."""

    size_bytes: int
    """The size of its files."""

    key_id: str | None = None
    """The id of the key that encrypts it."""

    restore_command: str | None = None
    """The shell command that restores it into this cluster; absent if its destination is not known."""


class RunningBackup(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """The progress of a scheduled or requested backup, updated every few seconds."""

    node_id: str
    """The node that takes it."""

    entities: int
    """The entities copied so far."""

    size_bytes: int
    """The size of its files so far."""

    entities_total: int | None = None
    """The entities to copy; known only for a full backup."""


class BackupSchedule(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The state of the scheduled backups."""

    interval_s: int | None = None
    """The time between backups; absent if this node has no schedule."""

    destination: str | None = None
    """Where this node writes them; absent if it has no schedule."""

    failure: str | None = None
    """The node and the reason, if the last attempt failed."""

    items: list[ScheduledBackup]
    """The last ten backups, newest first, and the last full one."""

    lineage: list[str] | None = None
    """The last backup of each chain that the cluster has begun, scheduled or not, oldest first; up to 500."""

    requested: bool | None = None
    """True while a requested backup waits to begin."""

    running: RunningBackup | None = None
    """The backup that is under way, if any."""


class RestoreStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """How far a restore is."""

    restore_id: str
    """The same for the same plan."""

    job_id: str | None = None
    """Its job."""

    state: str
    """What it waits for: chunks, index builds or nothing."""

    chunks: list[int]
    """How many chunks each collection of the plan has received."""

    indexed: float
    """The built fraction of the indexes."""

    notes: list[str]
    """What the operator should know of the result."""


class JoinTokenRevoked(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A join token that was revoked."""

    revoked: str
    """Its id."""


class Problem(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Why a request failed (RFC 9457). Members after `request_id` are present where they apply."""

    type: str
    """https://themisdb.dev/errors/ followed by the code."""

    title: str
    """The short name of the code."""

    status: int
    """The HTTP status."""

    detail: str
    """Human-readable details of this occurrence; do not parse them."""

    instance: str
    """The path of the request."""

    code: str
    """The stable code, listed in docs/reference/errors.md. New codes may be added."""

    retryable: bool
    """Whether the request may be retried unchanged."""

    request_id: str
    """The id under which the server logged the request."""

    parameter: str | None = None
    """The parameter or header that is wrong."""

    pointer: str | None = None
    """Where in the body, as a JSON pointer (RFC 6901)."""

    position: int | None = None
    """Where in the URN (characters) or in the body (bytes), from 0."""

    limit: int | None = None
    """The limit that was exceeded; `detail` names it."""

    version: int | None | msgspec.UnsetType = msgspec.UNSET
    """With precondition_failed, the current version; null if there is no entity."""

    owner: str | None | msgspec.UnsetType = msgspec.UNSET
    """With wrong_shard, the endpoint to use; null if unknown."""

    epoch: int | None = None
    """With wrong_shard and stale_epoch, the epoch of the newer topology."""

    retry_after_s: int | None = None
    """The number of seconds to wait before retrying, as in Retry-After."""

    allowed: list[str] | None = None
    """What would have been accepted instead."""

    expected: str | None = None
    """What was expected there."""

    lag_ms: int | None = None
    """With lag_exceeded, the lowest lag that a replica could confirm, in milliseconds; missing if none could."""

    revision: int | None = None
    """With schema_changed, the catalog revision of the active schema."""

    violations: list[Violation] | None = None
    """With schema_violation, all violations of the document."""

    key: str | None = None
    """With schema_violation, if only the key is wrong: the key that the document's primary key gives. With
    query_conflict and error_num 1210, the key that is taken.
    """

    urn: str | None = None
    """For a transaction, the entity whose operation failed."""

    constraint: str | None = None
    """With foreign_key_violation, the name of the foreign key or of the graph."""

    child: str | None = None
    """With foreign_key_violation, the `_id` of the referring document."""

    parent: str | None = None
    """With foreign_key_violation, the `_id` that it refers to; missing if its value is no key."""

    error_num: int | None = None
    """For a query, the AQL error number."""

    line: int | None = None
    """The line in the query, from 1."""

    column: int | None = None
    """The column in that line, in characters, from 1."""

    writes_executed: int | None = None
    """How many documents a query had written before it failed."""

    reserved: bool | None = None
    """Whether the lock is the reservation of a transaction that keeps conflicting."""

    reads: str | None = None
    """What a statement in a transaction had read before it failed. Send it with the commit."""

    index: str | None = None
    """With unique_violation, the name of the index."""

    fields: list[str] | None = None
    """With unique_violation, the fields of the index."""

    values: list[Any] | None = None
    """With unique_violation, the duplicate value of each field."""

    existing_key: str | None = None
    """With unique_violation, the key of the document that has the value."""

    quota: str | None = None
    """With quota_exceeded and rate_limited, the name of the limit, as in QuotaLimits, or `idempotency_keys`."""

    usage: int | None = None
    """With `quota`, how much of `limit` is used."""
