"""The bodies of requests and answers, as spec/openapi.yaml declares them. Generated: do not edit.

Requests refuse unknown members and check their scalars. How many items a list may have is not checked here:
that limit has an error code of its own. Documents stay the bytes that came (`msgspec.Raw`); an absent one is
UNSET, never empty: empty bytes would be written as they are.
"""

from __future__ import annotations

import datetime
from typing import Annotated, Any, Literal, TypeAlias

import msgspec

__all__ = [
    "AdminHistory",
    "AdminMetrics",
    "AdminShard",
    "AdminTopology",
    "BatchDeleteRequest",
    "BatchGetRequest",
    "BatchItem",
    "BatchPutRequest",
    "BatchResponse",
    "ClusterNode",
    "ClusterNodeDetail",
    "ClusterNodeList",
    "ClusterShard",
    "ClusterShardList",
    "ClusterStatus",
    "Collection",
    "CollectionAlter",
    "CollectionCount",
    "CollectionCreate",
    "CollectionExport",
    "CollectionExportRequest",
    "CollectionList",
    "CollectionOptions",
    "CollectionOptionsChange",
    "CollectionSchema",
    "CollectionSchemaChange",
    "DeleteItem",
    "DiskStatus",
    "Document",
    "Dropped",
    "EdgeDefinition",
    "EdgeDirection",
    "EntityList",
    "ExportFormat",
    "ExportRequest",
    "FieldSample",
    "Figures",
    "FileExport",
    "FileImport",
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
    "IndexCreate",
    "IndexList",
    "IndexOnNode",
    "IndexType",
    "IndexVerified",
    "InfluxdbHealth",
    "InfluxdbResults",
    "InfluxdbVersion",
    "ItemError",
    "JoinToken",
    "JoinTokenCreate",
    "JoinTokenCreated",
    "JoinTokenList",
    "JoinTokenRevoked",
    "LeaderTransfer",
    "LeaderTransferred",
    "ListedEntity",
    "MergePatch",
    "MetadataStatus",
    "Model",
    "Namespace",
    "NamespaceAlter",
    "NamespaceCreate",
    "NamespaceList",
    "NamespaceOptions",
    "NamespaceOptionsChange",
    "Node",
    "NodeChanged",
    "NodeDetails",
    "NodeGroup",
    "NodeHistory",
    "NodeRemoved",
    "OpenapiDocument",
    "OperationFigures",
    "Point",
    "PointsAppended",
    "PointsDownsampling",
    "PointsFound",
    "PointsQuery",
    "PointsToAppend",
    "Problem",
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
    "QueryStats",
    "QueryStep",
    "QueryStopped",
    "QueryToSave",
    "QueryView",
    "QueryWarning",
    "ReadLevel",
    "RejectList",
    "RejectedRow",
    "Replica",
    "ReplicaCounts",
    "ReplicaReplacement",
    "ReplicaStatus",
    "ReplicasSet",
    "ReplicasTarget",
    "SampledField",
    "SavedQuery",
    "SavedQueryList",
    "SeriesFound",
    "SeriesToAppend",
    "Shard",
    "ShardChanged",
    "ShardCount",
    "TimeUnit",
    "TokenRange",
    "Topology",
    "UnreachableNode",
    "VectorMatch",
    "VectorMatches",
    "VectorMetric",
    "VectorSearch",
    "VersionInfo",
    "Violation",
    "WriteResult",
]

Model: TypeAlias = Literal["relational", "document", "graph", "vector", "timeseries"]
"""The data model of a collection."""

Document: TypeAlias = msgspec.Raw
"""A JSON object. Its members are the user's, except `_key`, `_id` and `_rev` at the top, which are reserved.
Integers must fit 64 bits; nesting is limited to 64 levels. The bytes are kept as sent, white space aside.
"""

MergePatch: TypeAlias = msgspec.Raw
"""A JSON Merge Patch (RFC 7396). null removes a member."""

OpenapiDocument: TypeAlias = msgspec.Raw
"""An OpenAPI 3.1 document."""

Figures: TypeAlias = msgspec.Raw
"""Figures by name, the unit last in the name. Names may be added at any time."""

IndexType: TypeAlias = Literal["persistent", "ttl", "geo"]
"""What an index is for. A `persistent` one finds values and ranges. By one of type `ttl` documents are deleted
when their time has come; it finds values and ranges, too. One of type `geo` finds places: its field has
GeoJSON or an array [longitude, latitude], or it has two fields, a latitude and a longitude.
"""

QueryView: TypeAlias = Literal["table", "json", "chart", "graph", "map"]
"""How the rows of a query are best shown."""

ExportFormat: TypeAlias = Literal["json", "ndjson", "csv"]
"""One JSON array, a JSON value a line, or a table as `themis export` writes it."""

ImportFormat: TypeAlias = Literal["csv", "json"]
"""Whether a text is a table with separators, or JSON."""

ImportDuplicates: TypeAlias = Literal["fail", "skip", "replace", "merge"]
"""What becomes of a row whose key another document has. It is rejected, left out, takes its place, or is added
to it.
"""

ImportState: TypeAlias = Literal[
    "receiving", "received", "reading", "previewed", "unclear", "loading", "done", "failed", "cancelled"
]
"""Parts are missing (`receiving`), or all are there (`received`). The node works on a preview (`reading`) or
stores rows (`loading`). The others say how that has ended.
"""

EdgeDirection: TypeAlias = Literal["outbound", "inbound", "any"]
"""How edges are followed; outbound is from `_from` to `_to`."""

VectorMetric: TypeAlias = Literal["cosine", "dot", "l2"]
"""How two vectors are compared, and the score: `cosine` is their cosine, `dot` the sum of their products, `l2` 1
/ (1 + distance). A greater score is nearer in each.
"""

TimeUnit: TypeAlias = Literal["s", "ms", "us", "ns"]
"""What a time that is a number counts, since 1970."""

ReadLevel: TypeAlias = Literal["strong", "bounded", "eventual"]
"""How fresh a read must be."""


class WriteResult(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The outcome of a write."""

    urn: str
    """The URN, normalised."""

    version: int
    """The version that this write gave to the entity."""


class BatchGetRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """What to read."""

    urns: list[str]
    """The entities to read. A URN may occur twice; it is then answered twice."""


class PutItem(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """One entity to write."""

    urn: str
    """Its URN."""

    doc: Document
    """Its document."""

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=254)] | msgspec.UnsetType = msgspec.UNSET
    """The name whose uuid the URN ends with; it stays with the entity."""

    if_match: Annotated[int, msgspec.Meta(ge=0, le=9007199254740991)] | msgspec.UnsetType = msgspec.UNSET
    """The version that the entity must have; 0 if it must not exist."""


class BatchPutRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """What to write."""

    items: list[PutItem]
    """The entities to write."""


class DeleteItem(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """One entity to delete."""

    urn: str
    """Its URN."""

    if_match: Annotated[int, msgspec.Meta(ge=0, le=9007199254740991)] | msgspec.UnsetType = msgspec.UNSET
    """The version that the entity must have. 0 ("must not exist") is accepted, but never deletes anything."""


class BatchDeleteRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What to delete. Exactly one of `urns` and `items`."""

    urns: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The entities to delete whatever version they have."""

    items: list[DeleteItem] | msgspec.UnsetType = msgspec.UNSET
    """The entities to delete, with conditions."""


class Violation(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """One thing in a document that the schema of its collection does not allow."""

    column: str
    """The attribute that is concerned; empty if it is the document as a whole."""

    pointer: str
    """Where in the document, as a JSON pointer (RFC 6901)."""

    rule: str
    """What is broken: a keyword of JSON Schema, the name of a check, or `primary_key`."""

    message: str
    """What is wrong. For people; do not parse it."""


class ItemError(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Why one item of a batch failed; the members have the meanings they have in a Problem."""

    code: str
    """The stable code."""

    status: int
    """The HTTP status this failure has on its own."""

    title: str
    """The short name of the code."""

    detail: str
    """What happened this time."""

    retryable: bool
    """Whether the item may be sent again as it is."""

    version: int | None | msgspec.UnsetType = msgspec.UNSET
    """With precondition_failed, the current version; null if there is no entity."""

    pointer: str | None = None
    """Where in the document, as a JSON pointer (RFC 6901)."""

    position: int | None = None
    """Where in the URN or in the JSON text."""

    limit: int | None = None
    """The limit that was passed."""

    expected: str | None = None
    """What was expected."""

    owner: str | None = None
    """The endpoint of the owner of the key."""

    epoch: int | None = None
    """The epoch of the topology that says so."""

    retry_after_s: int | None = None
    """After how many seconds to try again."""

    lag_ms: int | None = None
    """The least lag that a replica could prove in milliseconds."""

    revision: int | None = None
    """Which revision of the catalogue has the schema in force."""

    violations: list[Violation] | None = None
    """Everything that is wrong with the document."""


class BatchItem(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The outcome of one item; it has either `version` (and `doc`, if it was read) or `error`."""

    urn: str
    """The URN, normalised; as it was sent if it is not a URN."""

    version: int | None = None
    """The version that was read or written."""

    doc: Document | msgspec.UnsetType = msgspec.UNSET
    """The document that was read."""

    name: str | None = None
    """The name of the entity that was read, if it has one."""

    error: ItemError | None = None
    """Why this item failed."""


class BatchResponse(msgspec.Struct, kw_only=True, frozen=True):
    """The answer to a batch, one item for each of the request."""

    items: list[BatchItem]
    """The outcomes, in the order asked."""


class NamespaceOptions(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """The options of a namespace."""

    auto_create_collections: bool
    """Whether the first write into an unknown collection creates it."""


class Namespace(msgspec.Struct, kw_only=True, frozen=True):
    """A namespace."""

    name: str
    """Its name."""

    options: NamespaceOptions
    """Its options."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""


class NamespaceOptionsChange(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The options to set; those not named stay as they are, or as by default in a new namespace."""

    auto_create_collections: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether the first write into an unknown collection creates it. At first as the server is configured."""


class NamespaceCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A namespace to create."""

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    """Its name."""

    options: NamespaceOptionsChange | msgspec.UnsetType = msgspec.UNSET
    """Its options."""


class NamespaceAlter(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """What to change of a namespace."""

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
    """How many seconds a client may keep a document without asking; 0 means that it asks each time."""

    change_feed: bool
    """Whether changes are recorded for the change feed."""

    points_retention_days: int | None = None
    """After how many days the points of its time series go. Without it, they stay."""


class Collection(msgspec.Struct, kw_only=True, frozen=True):
    """A collection."""

    name: str
    """Its name."""

    namespace: str
    """The namespace it is in."""

    model: Model
    """Its model, fixed when it was created."""

    id: int
    """A number that no other collection of the cluster ever has, a dropped one included."""

    options: CollectionOptions
    """Its options."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""


class CollectionOptionsChange(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """The options to set; those not named stay as they are, or as by default in a new collection."""

    description: Annotated[str, msgspec.Meta(max_length=1000)] | msgspec.UnsetType = msgspec.UNSET
    """What it is for. At first empty."""

    cache_max_age_s: Annotated[int, msgspec.Meta(ge=0, le=86400)] | msgspec.UnsetType = msgspec.UNSET
    """How many seconds a client may keep a document without asking. At first 0."""

    change_feed: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether changes are recorded for the change feed. At first true."""

    points_retention_days: Annotated[int, msgspec.Meta(ge=0, le=100000)] | msgspec.UnsetType = msgspec.UNSET
    """After how many days the points of its time series go, in UTC; 0 keeps them. At first 0."""


class CollectionCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A collection to create."""

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    """Its name."""

    model: Model
    """Its model."""

    options: CollectionOptionsChange | msgspec.UnsetType = msgspec.UNSET
    """Its options."""


class CollectionAlter(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """What to change of a collection."""

    options: CollectionOptionsChange
    """The options to change."""


class IndexCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """An index to create."""

    fields: list[Annotated[str, msgspec.Meta(min_length=1, max_length=1024)]]
    """The attributes by which documents are to be found, the first one first."""

    name: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Its name. By default it is made of the fields."""

    type: IndexType | msgspec.UnsetType = msgspec.UNSET
    """Its type. By default persistent."""

    sparse: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether documents are left out in which a field is null or missing. By default they are not."""

    unique: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether no two documents may have the same values. Only false is accepted by now: such an index would need
    writes that are atomic over shards. Keys are unique; a value that must be, can be part of the key.
    """

    expire_after_s: Annotated[int, msgspec.Meta(ge=0, le=3153600000)] | msgspec.UnsetType = msgspec.UNSET
    """For type `ttl`: how many seconds after the moment in its one field a document is deleted. The moment is a
    number of seconds since 1970, or a date as text (ISO 8601). By default 0.
    """

    stored: list[Annotated[str, msgspec.Meta(min_length=1, max_length=1024)]] | msgspec.UnsetType = msgspec.UNSET
    """Further attributes that the entries carry, so that a query which needs no others reads no documents."""


class Index(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An index."""

    name: str
    """Its name."""

    type: IndexType
    """Its type."""

    fields: list[str]
    """The attributes by which it finds documents."""

    sparse: bool
    """Whether documents are left out in which a field is null or missing."""

    expire_after_s: int | None = None
    """How many seconds after the moment in its field a document is deleted, for type ttl."""

    stored: list[str] | None = None
    """Further attributes that its entries carry; missing if there are none."""

    state: Literal["building", "ready"]
    """ready: queries use it."""

    progress: float
    """Which part of the collection is in it."""

    created_at: datetime.datetime
    """When it was created (RFC 3339)."""


class IndexList(msgspec.Struct, kw_only=True, frozen=True):
    """The indexes of a collection."""

    items: list[Index]
    """The indexes, in the order of their making."""


class SampledField(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A field that some documents have."""

    path: str
    """Where it is in them."""

    documents: int
    """How many of those looked into have it."""

    types: msgspec.Raw
    """How many have it with each type: `null`, `boolean`, `number`, `string`, `array`, `object`."""

    names: list[str] | None = None
    """The names of the members that lead to it, from the top; absent where its path goes into an array. A name may
    have a dot in it, so two fields may have the same path.
    """


class FieldSample(msgspec.Struct, kw_only=True, frozen=True):
    """Which fields documents have."""

    sampled: int
    """How many documents were looked into."""

    fields: list[SampledField]
    """The fields, the most frequent first; 500 at most."""


class IndexOnNode(msgspec.Struct, kw_only=True, frozen=True):
    """How an index compares with the documents in the replicas of one node."""

    node_id: str
    """The node."""

    replicas: int
    """Of how many shards it has replicas."""

    documents: int
    """How many documents it has read."""

    entries: int
    """How many entries the index has."""

    lacking: int
    """How many entries should be there and are not."""

    surplus: int
    """How many entries are there and should not be."""

    urns: list[str]
    """Some documents whose entries are wrong."""


class IndexVerified(msgspec.Struct, kw_only=True, frozen=True):
    """Whether an index has what the documents say."""

    sound: bool
    """Whether the index is right on all nodes that answered."""

    nodes: list[IndexOnNode]
    """What each of them has found."""

    missing: list[str]
    """Nodes that did not answer."""


class CollectionSchemaChange(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What the documents of a collection have to be like."""

    schema: msgspec.Raw
    """A JSON Schema (2020-12). It refers only to its own parts, by pointer, `$id` or `$anchor`. A `default` of an
    attribute is written where that is missing, at any depth. Patterns are those of ECMA-262; `format` asserts
    nothing by default.
    """

    primary_key: list[Annotated[str, msgspec.Meta(min_length=1, max_length=254)]] | msgspec.UnsetType = msgspec.UNSET
    """The attributes that the key of a document is made of, so that none is there twice."""

    checks: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """Conditions in AQL by their names, in which NEW is the document: `{"positive": "NEW.price > 0"}`."""

    generated: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """What is made for attributes that are missing: `now`, the moment as text, or `uuid`, a new uuid."""


class CollectionSchema(msgspec.Struct, kw_only=True, frozen=True):
    """What the documents of a collection have to be like, and whether they are."""

    schema: msgspec.Raw
    """The JSON Schema."""

    primary_key: list[str]
    """The attributes that keys are made of."""

    checks: msgspec.Raw
    """Conditions in AQL by their names."""

    generated: msgspec.Raw
    """What is made for attributes that are missing."""

    state: Literal["beginning", "checking", "valid", "violated"]
    """`beginning`: some shards do not go by it yet. `checking`: new documents conform, and old ones are being looked
    at. `valid`: all documents conform. `violated`: some old ones do not.
    """

    violations: int
    """How many documents are known not to conform."""

    violating: list[str]
    """The first 100 of them."""

    created_at: datetime.datetime
    """When the schema was set (RFC 3339)."""


class CollectionList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of collections."""

    items: list[Collection]
    """The collections, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class ShardCount(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """How many entities of a collection a shard has."""

    shard_id: str
    """The shard."""

    count: int
    """How many."""


class CollectionCount(msgspec.Struct, kw_only=True, frozen=True):
    """How many entities a collection has."""

    count: int
    """The sum."""

    shards: list[ShardCount]
    """The count of each shard, in the order of shard ids."""


class Dropped(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What was dropped."""

    dropped: str
    """The name."""


class ListedEntity(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An entity of a listing."""

    urn: str
    """Its URN."""

    version: int
    """Its version."""

    name: str | None = None
    """Its name, if it has one."""

    doc: Document | msgspec.UnsetType = msgspec.UNSET
    """Its document, unless the listing was asked for versions only."""

    cut: msgspec.Raw | None = None
    """In a preview: the names of members that are not whole, with their sizes in bytes. Only texts are shortened,
    others are missing.
    """


class EntityList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of entities."""

    items: list[ListedEntity]
    """The entities, in the order of their uuids."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class QueryToSave(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query to save."""

    query: Annotated[str, msgspec.Meta(min_length=1, max_length=65536)]
    """Its text."""

    title: Annotated[str, msgspec.Meta(min_length=1, max_length=200)] | msgspec.UnsetType = msgspec.UNSET
    """What people call it. Without it, its name."""

    params: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """The values that its parameters begin with."""

    view: QueryView | msgspec.UnsetType = msgspec.UNSET
    """How its rows are shown. Without it, as a table."""


class SavedQuery(msgspec.Struct, kw_only=True, frozen=True):
    """A saved query."""

    name: str
    """Its name."""

    title: str
    """What people call it."""

    query: str
    """Its text."""

    params: msgspec.Raw
    """The values that its parameters begin with."""

    view: QueryView
    """How its rows are shown."""

    changed_at: datetime.datetime
    """When it was saved last."""


class SavedQueryList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of saved queries."""

    items: list[SavedQuery]
    """The queries, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class ExportRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query whose rows are wanted as a file."""

    query: Annotated[str, msgspec.Meta(min_length=1)]
    """The text in AQL."""

    params: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """The values of its parameters."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where collections are looked for. Without it, `default`."""

    format: ExportFormat | msgspec.UnsetType = msgspec.UNSET
    """The format of the file. Without it, ndjson."""

    file_name: Annotated[str, msgspec.Meta(min_length=1, max_length=255)] | msgspec.UnsetType = msgspec.UNSET
    """What a browser calls the file. Without it, `export` and the format."""

    separator: Annotated[str, msgspec.Meta(min_length=1, max_length=1, pattern=r"^[,;|\t]\Z")] | msgspec.UnsetType = (
        msgspec.UNSET
    )
    """What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a comma."""

    decimal: Annotated[str, msgspec.Meta(min_length=1, max_length=1, pattern=r"^[.,]\Z")] | msgspec.UnsetType = (
        msgspec.UNSET
    )
    """The decimal mark in CSV. Without it, a point."""

    memory_limit: Annotated[int, msgspec.Meta(ge=1048576, le=9007199254740991)] | msgspec.UnsetType = msgspec.UNSET
    """How many bytes of memory the query may take."""


class FileExport(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Where the rows of a query can be downloaded, once."""

    path: str
    """The address on the node that answered."""

    url: str
    """The same with the endpoint of that node before it."""

    file_name: str
    """What a browser calls the file."""

    query_id: str
    """The id of the query, by which it is listed and stopped."""

    expires_at: datetime.datetime
    """Until when the download has to begin."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"FileExport(path=..., url=..., file_name={self.file_name!r}, query_id={self.query_id!r}, expires_at={self.expires_at!r})"


class CollectionExportRequest(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """How a collection is wanted as a file."""

    format: ExportFormat | msgspec.UnsetType = msgspec.UNSET
    """The format of the file. Without it, ndjson."""

    file_name: Annotated[str, msgspec.Meta(min_length=1, max_length=255)] | msgspec.UnsetType = msgspec.UNSET
    """What a browser calls the file. Without it, the collection and the format."""

    separator: Annotated[str, msgspec.Meta(min_length=1, max_length=1, pattern=r"^[,;|\t]\Z")] | msgspec.UnsetType = (
        msgspec.UNSET
    )
    """What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a comma."""

    decimal: Annotated[str, msgspec.Meta(min_length=1, max_length=1, pattern=r"^[.,]\Z")] | msgspec.UnsetType = (
        msgspec.UNSET
    )
    """The decimal mark in CSV. Without it, a point."""


class CollectionExport(msgspec.Struct, kw_only=True, frozen=True):
    """Where a collection can be downloaded, once."""

    path: str
    """The address on the node that answered."""

    url: str
    """The same with the endpoint of that node before it."""

    file_name: str
    """What a browser calls the file."""

    expires_at: datetime.datetime
    """Until when the download has to begin."""

    notes: list[str]
    """What an import of the file does not bring back."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"CollectionExport(path=..., url=..., file_name={self.file_name!r}, expires_at={self.expires_at!r}, notes={self.notes!r})"


class ImportToCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A file that is to be imported."""

    file_name: Annotated[str, msgspec.Meta(min_length=1, max_length=255)]
    """What the file is called."""

    size: Annotated[int, msgspec.Meta(ge=0, le=9007199254740991)]
    """How many bytes it has. An empty file is refused."""


class ImportPart(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """A part of a file."""

    part: Annotated[int, msgspec.Meta(ge=0, le=2147483647)]
    """Which part it is, from 0."""

    data: Annotated[str, msgspec.Meta(min_length=1)]
    """Its bytes in base64: as many as the import says, in the last part the rest."""


class ImportSettings(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The options of `themis import`. How a file is written is found out where they do not say it."""

    key: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The columns that name each document. Without them its `_key` or `_id` does, else a uuid made from the row."""

    edge_from: Annotated[str, msgspec.Meta(min_length=1)] | msgspec.UnsetType = msgspec.UNSET
    """To make edges, the column with their beginnings; `airports/origin` says that it has keys of airports."""

    edge_to: Annotated[str, msgspec.Meta(min_length=1)] | msgspec.UnsetType = msgspec.UNSET
    """The column with the ends of edges, likewise. The two go together."""

    on_duplicate: ImportDuplicates | msgspec.UnsetType = msgspec.UNSET
    """What happens if another document has the key. Without it, the row is rejected."""

    table: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether a new collection takes only rows with these columns, and of their types."""

    model: Model | msgspec.UnsetType = msgspec.UNSET
    """The model of a new collection. Without it, graph for edges, timeseries for points, relational for a table,
    else document.
    """

    reject_faulty: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether rows that do not fit the table are rejected without a question."""

    format: ImportFormat | msgspec.UnsetType = msgspec.UNSET
    """What the file is, if neither name nor content tell."""

    encoding: Annotated[str, msgspec.Meta(min_length=1, max_length=64)] | msgspec.UnsetType = msgspec.UNSET
    """How its text is written, such as cp1250 or shift_jis."""

    separator: Annotated[str, msgspec.Meta(min_length=1, max_length=8)] | msgspec.UnsetType = msgspec.UNSET
    """What stands between cells; the word tab for a tab."""

    header: Annotated[int, msgspec.Meta(ge=0, le=2147483647)] | msgspec.UnsetType = msgspec.UNSET
    """The row with the names of the columns, from 1; 0 if there is none."""

    last_row: Annotated[int, msgspec.Meta(ge=1, le=2147483647)] | msgspec.UnsetType = msgspec.UNSET
    """The row below which all is left out."""

    decimal: Annotated[str, msgspec.Meta(min_length=1, max_length=1, pattern=r"^[.,]\Z")] | msgspec.UnsetType = (
        msgspec.UNSET
    )
    """The decimal mark, a point or a comma."""

    dates: Annotated[str, msgspec.Meta(pattern=r"^(day|month|year)-first\Z")] | msgspec.UnsetType = msgspec.UNSET
    """How 1/2/2024 is meant: `day-first`, `month-first` or `year-first`."""

    types: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """What columns are, by their names: text, number, fraction, boolean, date or json."""

    nulls: list[str] | msgspec.UnsetType = msgspec.UNSET
    """What stands for no value, beside empty cells."""

    sheet: Annotated[str, msgspec.Meta(min_length=1)] | msgspec.UnsetType = msgspec.UNSET
    """The sheet of a workbook."""

    records: Annotated[str, msgspec.Meta(min_length=1)] | msgspec.UnsetType = msgspec.UNSET
    """The member of a JSON object that has the records."""


class ImportToPreview(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """How a file is read for a preview."""

    options: ImportSettings | msgspec.UnsetType = msgspec.UNSET
    """How it is read."""


class ImportToStart(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Where the rows of a file go, and how it is read."""

    collection: Annotated[
        str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
    ]
    """Where to; it is made if there is none."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where that is. Without it, `default`."""

    options: ImportSettings | msgspec.UnsetType = msgspec.UNSET
    """How it is read and stored. Those of a preview are not remembered."""


class ImportChoice(msgspec.Struct, kw_only=True, frozen=True):
    """A way to read something, and the option that says so."""

    meaning: str
    """What comes of it. For people."""

    option: str
    """The member of the options to set, such as `dates` or `last_row`."""

    value: msgspec.Raw
    """What to set it to. For `types` an object and for `nulls` a list, to be added to what the option has."""


class ImportQuestion(msgspec.Struct, kw_only=True, frozen=True):
    """Something in a file that can be read in several ways."""

    text: str
    """What is unclear. For people."""

    choices: list[ImportChoice]
    """The ways to read it."""


class ImportExample(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A value of a column, cut to 200 characters."""

    written: str
    """As the file has it."""

    stored: str
    """As it is stored: a text as it is, anything else in JSON."""


class ImportColumn(msgspec.Struct, kw_only=True, frozen=True):
    """What a column becomes."""

    name: str
    """The name of the member."""

    type: str
    """What it is, such as text, number or date. For people."""

    examples: list[ImportExample]
    """Up to three of its values."""

    notes: list[str]
    """What is worth knowing of it."""


class RejectedRow(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A row that is not stored."""

    row: int
    """Its number, as spreadsheets count."""

    reason: str
    """Why. For people."""

    record: str
    """What it holds, in JSON, cut to 1,000 characters."""


class ImportPreview(msgspec.Struct, kw_only=True, frozen=True):
    """What a file becomes."""

    about: str
    """What the file is, such as its encoding and separator. For people."""

    rows: int
    """How many rows it has, faulty ones included."""

    columns: list[ImportColumn]
    """The members of its documents, 2,000 at most; of JSON, those of the first 1,000 records."""

    notes: list[str]
    """What is left out, and what was taken for granted."""

    faulty: int
    """How many rows will be rejected, whatever the collection holds."""

    faulty_rows: list[RejectedRow]
    """The first 20 of them."""


class ImportProgress(msgspec.Struct, kw_only=True, frozen=True):
    """What became of the rows of a file so far."""

    share: float
    """How much of the file is done."""

    written: int
    """How many rows were stored."""

    unchanged: int
    """How many were there already."""

    skipped: int
    """How many were left out, for their keys were taken."""

    rejected: int
    """How many were rejected."""

    rejected_rows: list[RejectedRow]
    """The first 20 of those."""

    notes: list[str]
    """What is left out, and what was taken for granted."""


class FileImport(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A file on its way into a collection."""

    import_id: str
    """Its id."""

    file_name: str
    """What the file is called."""

    size: int
    """How many bytes it has."""

    part_bytes: int
    """How many bytes each part but the last has."""

    parts: int
    """How many parts there are."""

    parts_received: int
    """How many of them are here."""

    state: ImportState
    """How far it is."""

    questions: list[ImportQuestion]
    """What has to be said if it is `unclear`. Answers may lead to further questions."""

    preview: ImportPreview | None = None
    """What the file becomes, when a preview has ended well."""

    progress: ImportProgress | None = None
    """What became of the rows, from the first that were stored on."""

    error: str | None = None
    """Why it has `failed`. For people."""


class RejectList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of rows that are not stored."""

    items: list[RejectedRow]
    """The rows, in the order of the file."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class GraphEdges(msgspec.Struct, kw_only=True, frozen=True):
    """A collection of edges in a graph."""

    collection: str
    """Its name."""

    from_: list[str] = msgspec.field(name="from")
    """The collections of the entities at which its edges begin."""

    to: list[str]
    """The collections of the entities at which its edges end."""


class Graph(msgspec.Struct, kw_only=True, frozen=True):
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


class GraphList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A page of graphs."""

    items: list[Graph]
    """The graphs, in the order of their names."""

    cursor: str | None = None
    """Where the next page begins; missing on the last."""


class EdgeDefinition(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True):
    """A collection of edges for a graph, and what they lead from and to."""

    collection: Annotated[
        str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
    ]
    """Its name."""

    from_: list[
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    ] = msgspec.field(name="from")
    """The collections of the entities at which its edges begin."""

    to: list[Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]]
    """The collections of the entities at which its edges end."""


class GraphCreate(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A graph to create."""

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    """Its name."""

    edge_definitions: list[EdgeDefinition]
    """Its collections of edges."""

    orphan_collections: (
        list[Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Collections of entities that need not have edges."""


class VectorSearch(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The vector to compare with, how many are wanted, and where to look."""

    embedding: list[float]
    """The vector."""

    k: Annotated[int, msgspec.Meta(ge=1, le=10000)] | msgspec.UnsetType = msgspec.UNSET
    """How many are answered at most. Without it, 10."""

    filter: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """What the documents must have: values by names or paths (`address.city`), or objects of comparisons: `{"year":
    {"$gte": 2020}}` with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges match only values
    of the bound's type. `$and` and `$or` join arrays of filters, `$not` negates a filter or comparisons. At most
    256 comparisons, nested 16 deep.
    """

    collection: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where to look. Without it, in all collections of model vector."""

    attribute: Annotated[str, msgspec.Meta(min_length=1, max_length=1024)] | msgspec.UnsetType = msgspec.UNSET
    """The attribute that has the vectors. Without it, `embedding`."""

    metric: VectorMetric | msgspec.UnsetType = msgspec.UNSET
    """How two vectors are compared. Without it, cosine."""

    recall: Annotated[float, msgspec.Meta(le=1, gt=0)] | msgspec.UnsetType = msgspec.UNSET
    """Which part of the nearest has to be found on average: with 1 all of them. Without it, 0.95. Up to some ten
    thousand vectors all are found in any case.
    """

    text: Annotated[str, msgspec.Meta(max_length=10000)] | msgspec.UnsetType = msgspec.UNSET
    """Words to look for as well. The nearest and the best by BM25 are then merged by their ranks: the score is the
    sum of 1 / (60 + rank) over both lists.
    """

    text_attribute: Annotated[str, msgspec.Meta(min_length=1, max_length=1024)] | msgspec.UnsetType = msgspec.UNSET
    """The attribute that has the texts. Without it, `text`."""

    analyzer: Annotated[str, msgspec.Meta(max_length=100)] | msgspec.UnsetType = msgspec.UNSET
    """What makes words of texts, such as `text_de`. Without it, `text_en`."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where the collection is. Without it, `default`."""


class VectorMatch(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """An entity that is near."""

    uuid: str
    """Its uuid."""

    score: float
    """How near it is."""

    urn: str
    """Its URN."""

    doc: msgspec.Raw
    """The document as AQL has it, without the vector."""

    key: str | None = None
    """Its name, or its uuid if it has none. Nodes before release 0.4 leave it out."""


class VectorMatches(msgspec.Struct, kw_only=True, frozen=True):
    """What a search has found."""

    results: list[VectorMatch]
    """The nearest first."""


class InfluxdbHealth(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What InfluxDB answers to a health check."""

    name: str
    """Always `influxdb`."""

    status: str
    """Always `pass`."""

    version: str
    """The release of InfluxDB whose write API is served."""


class InfluxdbResults(msgspec.Struct, kw_only=True, frozen=True):
    """What InfluxDB answers to a statement."""

    results: list[msgspec.Raw]
    """One result."""


class InfluxdbVersion(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What InfluxDB answers to a verbose ping."""

    version: str
    """The release of InfluxDB whose write API is served."""


class SeriesToAppend(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Points of one series, in columns."""

    tags: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """The texts by names that tell this series from others. Without them, the one that has none."""

    time: list[msgspec.Raw]
    """When each point is."""

    values: msgspec.Raw
    """For each field an array with its value at each of the times: numbers, texts or booleans, and null where there
    is none.
    """

    infinite_fields: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The fields in whose values the texts `Infinity` and `-Infinity` stand for those numbers."""


class PointsToAppend(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Points of some series of a collection."""

    collection: Annotated[
        str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
    ]
    """A collection of model timeseries."""

    series: list[SeriesToAppend]
    """The series with their points."""

    unit: TimeUnit | msgspec.UnsetType = msgspec.UNSET
    """What a number stands for that is a time. Without it, ms."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where the collection is. Without it, `default`."""


class PointsAppended(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """What was appended."""

    points: int
    """How many points."""


class PointsQuery(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Which series, which time, and what of it."""

    collection: Annotated[
        str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
    ]
    """A collection of model timeseries."""

    tags: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """What the series must have: by the name of each tag a text, or an array of texts of which it is one. Without
    it, all.
    """

    from_: msgspec.Raw | msgspec.UnsetType = msgspec.field(name="from", default=msgspec.UNSET)
    """The first time: a number, a text as ISO 8601 has it, or one like `-1h`, for an hour ago. Without it, from the
    first point on.
    """

    to: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """The time behind the last, likewise. Without it, up to the last point."""

    fields: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The fields that are wanted. Without it, all."""

    every: Annotated[str, msgspec.Meta(max_length=100)] | msgspec.UnsetType = msgspec.UNSET
    """How long windows are: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Without it, one window for the whole time."""

    aggregates: list[str] | msgspec.UnsetType = msgspec.UNSET
    """What is answered of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`,
    `rate`, `increase`, `delta`, or a percentile like `p99`. The answer has `usage_avg` of `usage`. Without it,
    the points as they are.
    """

    fill: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """What windows without points have: `null`, `previous`, `linear` or a number; `previous` and `linear` look
    beyond `from` and `to`. Without it, they are left out.
    """

    by: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The tags by which series are taken together; an empty one makes one series of all. Without it, each stays
    alone.
    """

    zone: Annotated[str, msgspec.Meta(max_length=100)] | msgspec.UnsetType = msgspec.UNSET
    """The time zone by whose clock windows begin, such as `Europe/Berlin`. Without it, UTC."""

    unit: TimeUnit | msgspec.UnsetType = msgspec.UNSET
    """What a number stands for that is a time, here and in the answer. Without it, ms."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where the collection is. Without it, `default`."""


class PointsDownsampling(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Which points, which windows, and where they go."""

    collection: Annotated[
        str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
    ]
    """A collection of model timeseries."""

    into: Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    """Another one, in the same namespace."""

    every: Annotated[str, msgspec.Meta(max_length=100)]
    """How long windows are: `5m`, `1h`, `1d`."""

    aggregates: list[str]
    """What is kept of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`, `stddev`, or
    a percentile like `p99`. `usage` becomes `usage_avg`.
    """

    from_: msgspec.Raw | msgspec.UnsetType = msgspec.field(name="from", default=msgspec.UNSET)
    """A time in the first window: milliseconds, a text as ISO 8601 has it, or one like `-1h`. Without it, from the
    first point on.
    """

    to: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """A time in the window behind the last, likewise. Without it, up to the last point."""

    by: list[str] | msgspec.UnsetType = msgspec.UNSET
    """The tags by which series are taken together. Without it, each stays alone."""

    zone: Annotated[str, msgspec.Meta(max_length=100)] | msgspec.UnsetType = msgspec.UNSET
    """The time zone by whose clock windows begin. Without it, UTC."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where the collections are. Without it, `default`."""


class SeriesFound(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Points of one series, in columns."""

    tags: msgspec.Raw
    """The tags of the series."""

    time: list[int]
    """When each point is, or its window begins; ascending."""

    values: msgspec.Raw
    """For each field an array with its value at each of the times, null where there is none."""

    time_ns: list[str] | None = None
    """With the unit `ns`, the exact times. They are too large for the numbers of many JSON parsers, so they are
    texts, and `time` has milliseconds. The SDK for Python puts them into `time`, as integers.
    """

    infinite_fields: list[str] | None = None
    """The numeric fields that have infinite values, which JSON has no numbers for: in `values` they are the texts
    `Infinity` and `-Infinity`. The SDK for Python turns them into floats.
    """


class PointsFound(msgspec.Struct, kw_only=True, frozen=True):
    """What was found."""

    series: list[SeriesFound]
    """The series that have points, each once."""


class GraphTraversal(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Where to begin, how far to go, and along which edges."""

    start: Annotated[str, msgspec.Meta(min_length=1)]
    """The entity to begin at: its URN, or its collection and key as in `airports/JFK`."""

    max_depth: Annotated[int, msgspec.Meta(ge=1, le=1000000)] | msgspec.UnsetType = msgspec.UNSET
    """How many edges away an entity may be. Without it, 3."""

    edge_type: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """The collection of the edges to follow. Without it, all collections of model graph in the namespace."""

    min_depth: Annotated[int, msgspec.Meta(ge=1, le=1000000)] | msgspec.UnsetType = msgspec.UNSET
    """How many edges away it must be. Without it, 1."""

    direction: EdgeDirection | msgspec.UnsetType = msgspec.UNSET
    """How edges are followed. Without it, outbound."""

    limit: Annotated[int, msgspec.Meta(ge=1, le=100000)] | msgspec.UnsetType = msgspec.UNSET
    """How many entities are answered at most. Without it, all; more than 100,000 are an error."""

    ids: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether entities are answered by collection and key, as in `airports/JFK`, instead of by URN. Without it,
    false.
    """

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where collections are looked for, unless `start` is a URN and names another. Without it, `default`."""


class GraphNodes(msgspec.Struct, kw_only=True, frozen=True):
    """What a traversal has met."""

    nodes: list[str]
    """The entities, the nearest first."""


class GraphPathSearch(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Two entities, and which paths between them are wanted."""

    start: Annotated[str, msgspec.Meta(min_length=1)]
    """Where the paths begin: a URN, or a collection and a key as in `airports/JFK`."""

    target: Annotated[str, msgspec.Meta(min_length=1)]
    """Where they end, likewise."""

    k: Annotated[int, msgspec.Meta(ge=1, le=1000)] | msgspec.UnsetType = msgspec.UNSET
    """How many paths are answered at most. Without it, 1."""

    weight: Annotated[str, msgspec.Meta(min_length=1)] | msgspec.UnsetType = msgspec.UNSET
    """The attribute of edges whose sum is to be least; an edge without it weighs 1. Without it, the fewest edges are
    best.
    """

    edge_type: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """The collection of the edges to follow. Without it, all collections of model graph in the namespace."""

    direction: EdgeDirection | msgspec.UnsetType = msgspec.UNSET
    """How edges are followed. Without it, outbound."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where collections are looked for, unless `start` is a URN and names another. Without it, `default`."""


class GraphPath(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A path from one entity to another."""

    nodes: list[str]
    """The URNs of the entities, from the start to the target."""

    edges: list[str]
    """The URNs of the edges between them."""

    weight: float
    """What its edges weigh together; without a `weight`, how many there are."""

    node_ids: list[str] | None = None
    """The entities by collection and key, as in `airports/JFK`. Nodes before release 0.4 leave it out."""

    edge_ids: list[str] | None = None
    """The edges by collection and key, likewise."""


class GraphPathList(msgspec.Struct, kw_only=True, frozen=True):
    """Paths."""

    paths: list[GraphPath]
    """The paths, the best first."""


class QueryOptimizer(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """Which rules the optimiser follows. No rule ever changes a result."""

    rules: list[str] | msgspec.UnsetType = msgspec.UNSET
    """`-name` switches a rule off and `+name` on; `-all` and `+all` all of them. In the order given."""


class QueryOptions(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """How to carry out a query; what is not named is as the server is configured."""

    full_count: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether to say in `stats.full_count` how many rows there would be without the last LIMIT."""

    count: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether to say in `count` how many rows there are in all, which computes them all first."""

    profile: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether to measure each step."""

    stream: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether rows are computed as they are fetched. Without it, they are."""

    max_runtime_ms: Annotated[int, msgspec.Meta(ge=1, le=86400000)] | msgspec.UnsetType = msgspec.UNSET
    """After how many milliseconds of work the query is ended."""

    memory_limit: Annotated[int, msgspec.Meta(ge=1048576, le=9007199254740991)] | msgspec.UnsetType = msgspec.UNSET
    """How many bytes of memory it may take."""

    fail_on_warning: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether a warning ends the query as an error."""

    max_warning_count: Annotated[int, msgspec.Meta(ge=0, le=1000)] | msgspec.UnsetType = msgspec.UNSET
    """How many warnings are answered at most. Without it, 10."""

    consistency: ReadLevel | msgspec.UnsetType = msgspec.UNSET
    """How fresh what it reads must be, as for entities. Without it, strong."""

    max_lag_ms: Annotated[int, msgspec.Meta(ge=0, le=3600000)] | msgspec.UnsetType = msgspec.UNSET
    """With bounded consistency, how far behind a replica may be, in milliseconds. Without it, 5000."""

    cache: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether what is in memory of earlier questions may be used: whole answers while nothing that they read has
    changed, and columns. Without it, it may.
    """

    idle_ttl_s: Annotated[int, msgspec.Meta(ge=1, le=3600)] | msgspec.UnsetType = msgspec.UNSET
    """After how many seconds a cursor that nobody asks ends. Without it, 60."""

    optimizer: QueryOptimizer | msgspec.UnsetType = msgspec.UNSET
    """Which rules the optimiser follows."""


class QueryRequest(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A query."""

    query: Annotated[str, msgspec.Meta(min_length=1)]
    """The text in AQL."""

    params: msgspec.Raw | msgspec.UnsetType = msgspec.UNSET
    """The values of its parameters, `@name` under `name`; the name of a collection, `@@name`, under `@name`."""

    namespace: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """Where collections are looked for. Without it, `default`."""

    batch_size: Annotated[int, msgspec.Meta(ge=1, le=100000)] | msgspec.UnsetType = msgspec.UNSET
    """How many rows an answer has at most. Without it, 1000."""

    query_id: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=128, pattern=r"^[A-Za-z0-9._-]+\Z")] | msgspec.UnsetType
    ) = msgspec.UNSET
    """An id for the query, so that it can be stopped before it answers. Without it, the server makes one."""

    options: QueryOptions | msgspec.UnsetType = msgspec.UNSET
    """How to carry it out."""


class QueryNext(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False):
    """Which rows of a query are wanted next."""

    after: Annotated[int, msgspec.Meta(ge=0, le=9007199254740991)] | msgspec.UnsetType = msgspec.UNSET
    """How many rows the caller has. The last answer is repeated if that is where it began. Without it, the next
    rows.
    """

    batch_size: Annotated[int, msgspec.Meta(ge=1, le=100000)] | msgspec.UnsetType = msgspec.UNSET
    """How many rows an answer has at most. Without it, as before."""


class QueryWarning(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A value that could not be had; it is null in the rows."""

    code: int
    """Its number, as in the public table of AQL."""

    message: str
    """What happened. For people."""


class QueryStats(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """What a query took."""

    writes_executed: int
    """How many documents it wrote."""

    writes_ignored: int
    """How many it could not write and was told to ignore."""

    documents_scanned: int
    """How many documents it read by going through collections."""

    documents_looked_up: int
    """How many documents it read by their keys."""

    full_count: int | None = None
    """How many rows there would be without the last LIMIT, if that was asked and there is one."""

    execution_time_s: float
    """How many seconds it has worked."""

    memory_bytes_max: int
    """How many bytes of memory it has taken at most beyond those of an idle worker."""

    from_cache: bool | None = None
    """Whether the rows were in memory."""


class QueryStep(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A step of a plan."""

    id: int
    """Its number, from 1."""

    depth: int
    """How deep it is nested."""

    operation: str
    """What it does, in the words of AQL."""

    text: str
    """What it works with, as AQL."""

    note: str
    """How it is done; may be empty."""

    rows_estimated: int | None = None
    """How many rows it is expected to give, if that can be told."""

    rows: int | None = None
    """How many rows it gave, if it was measured."""

    time_s: float | None = None
    """How many seconds it took, those of the steps below it included, if it was measured."""

    full_scan: bool | None = None
    """True where it is planned to read a whole collection, by no key and no index; else absent."""


class QueryCollection(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A collection that a query uses."""

    name: str
    """Its name."""

    access: Literal["read", "write"]
    """What it does with it."""


class QueryPlan(msgspec.Struct, kw_only=True, frozen=True):
    """How a query is carried out."""

    text: str
    """The plan for people, a step a line."""

    steps: list[QueryStep]
    """The steps in the order in which rows pass them; those of subqueries stand deeper, before the step that uses
    them.
    """

    rules: list[str]
    """The rules that changed the plan."""

    collections: list[QueryCollection]
    """What is read and written."""

    warnings: list[QueryWarning]
    """Warnings that came while it was planned."""


class QueryExtra(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """What is said of a query so far."""

    warnings: list[QueryWarning]
    """The warnings, in the order in which they came."""

    stats: QueryStats
    """What it took."""

    plan: QueryPlan | None = None
    """The plan, with what each step did, if that was asked."""


class QueryResult(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Rows of a query."""

    query_id: str
    """The id of the query."""

    results: list[msgspec.Raw]
    """The rows, each any JSON value."""

    cursor: str | None = None
    """Where the next rows are fetched; missing with the last ones."""

    count: int | None = None
    """How many rows there are in all, if that was asked."""

    extra: QueryExtra
    """What is to be said beside the rows."""


class QueryInfo(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A query that runs, or ran."""

    query_id: str
    """Its id."""

    node_id: str
    """The node that runs it."""

    namespace: str
    """Its namespace."""

    query: str
    """Its text, cut after 4,096 characters. Values of parameters are never shown."""

    started_at: datetime.datetime
    """When it began (RFC 3339)."""

    running_s: float
    """How many seconds ago that was, or how long it took."""

    state: Literal["waiting", "running", "idle", "ended", "failed", "stopped"]
    """What it does: an idle one waits for somebody to fetch rows."""

    rows: int
    """How many rows it has answered."""


class QueryList(msgspec.Struct, kw_only=True, frozen=True):
    """Queries of several nodes."""

    items: list[QueryInfo]
    """The queries."""

    missing: list[str]
    """The nodes that did not answer."""


class QueryStopped(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A query that does not run any more."""

    query_id: str
    """Its id."""

    stopped: bool
    """Whether it ran until now."""


class QueryExample(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """An expression and its value, or a query and its rows."""

    call: str
    """An expression or a query."""

    value: str
    """Its value, or an array of its rows."""


class QueryOperation(msgspec.Struct, kw_only=True, frozen=True):
    """An operation."""

    word: str
    """What it begins with."""

    syntax: list[str]
    """How it is written; there may be several ways."""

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
    """What it is listed under."""

    parameters: list[str]
    """Its parameters; `name?` may be left out, `name...` stands for any number."""

    summary: str
    """What it does."""

    examples: list[QueryExample]
    """What it gives for what."""


class QueryLanguage(msgspec.Struct, kw_only=True, frozen=True):
    """The words of AQL."""

    keywords: list[str]
    """The reserved words, in upper case."""

    operations: list[QueryOperation]
    """The operations, in the order in which one learns them."""

    functions: list[QueryFunction]
    """The functions, by name."""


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

    state: Literal["joining", "up", "leaving", "down"]
    """What it is doing. leaving: its replicas move to other nodes."""

    version: str
    """The version of its server."""

    health: Literal["healthy", "degraded", "down"] | None = None
    """healthy; degraded: it serves, but something is wrong with it; down: nothing has been heard of it for longer
    than its lease.
    """

    kind: Literal["data", "read_replica"] | None = None
    """data: it holds replicas that vote; read_replica: it holds copies for bounded and eventual reads, and never
    leads.
    """


class Replica(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A replica of a shard."""

    node_id: str
    """The node it is on."""

    role: Literal["voter", "learner"]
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


class Topology(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Nodes, shards and the token table."""

    epoch: int
    """Its epoch."""

    nodes: list[Node]
    """The nodes, in the order of their ids."""

    shards: list[Shard]
    """The shards, in the order of their ids."""

    cluster_id: str | None = None
    """Which database this is; nodes before 0.2 do not say."""

    tokens: list[tuple[str, str]]
    """The token table, sorted by token as unsigned numbers (which is the order of the texts). No token occurs twice."""


class VersionInfo(msgspec.Struct, kw_only=True, frozen=True):
    """What the server is and can do."""

    server: str
    """The version of the server."""

    api: str
    """The version of this API, major.minor."""

    features: list[str]
    """The features it has, in no order that matters."""


class Health(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """That all is well."""

    status: Literal["ok"]
    """Always ok; anything else is a Problem."""

    cluster_id: str | None = None
    """Which database the node belongs to, once it knows; nodes before 0.2 do not say."""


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

    health: Literal["healthy", "degraded", "down"]
    """healthy: all replicas are up; degraded: some are not; down: there is no leader."""

    datacenter: str
    """The datacenter of its leader."""

    token_ranges: list[TokenRange]
    """Which hashes it owns, as ranges that do not touch, sorted."""

    key_count: int
    """How many entities it has; 0 also where that is not known, see key_count_known."""

    key_count_known: bool | None = None
    """Whether key_count was learned; missing means yes."""


class UnreachableNode(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True, gc=False):
    """A node that was asked and did not answer."""

    node_id: str
    """Its id."""

    since: datetime.datetime | None = None
    """Since when the answering node has not reached it (RFC 3339); missing if that is not known."""


class AdminTopology(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The shards as an operator sees them."""

    epoch: int
    """The epoch of the topology."""

    shards: list[AdminShard]
    """The shards, in the order of their ids."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that are down; missing if none is."""


class NodeHistory(msgspec.Struct, kw_only=True, frozen=True):
    """What a node has done."""

    node_id: str
    """The node."""

    timestamps: list[int]
    """When the time of each row ended, in milliseconds since 1970."""

    figures: msgspec.Raw
    """For each figure an array with its value in each row, null where it is not known: `requests_per_s`,
    `errors_per_s`, `p50_ms`, `p95_ms`, `p99_ms`, `fsync_p99_ms`, `writes_waiting`, `queries`, `connections`,
    `cpu_cores`, `rss_bytes`, `disk_free_bytes`, `event_loop_lag_p99_ms`, and `lag_entries`: the most entries by
    which a reachable follower of a shard that the node leads is behind (null if there is no such follower).
    """


class AdminHistory(msgspec.Struct, kw_only=True, frozen=True):
    """What all nodes have done in a span of time."""

    step_ms: int
    """For how long a row stands, in milliseconds."""

    nodes: list[NodeHistory]
    """The nodes that answered."""

    missing: list[str]
    """Nodes that did not answer."""


class Point(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A point of a series."""

    timestamp: int
    """Milliseconds since 1970."""

    value: float
    """The value over the interval that ends there."""


class OperationFigures(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Figures of one operation."""

    operation: str
    """The operationId."""

    requests: int
    """Requests answered."""

    errors: int
    """Answers with a status of 500 or more."""

    p50_ms: float
    """The median latency in milliseconds."""

    p95_ms: float
    """The 95th percentile in milliseconds."""

    p99_ms: float
    """The 99th percentile in milliseconds."""


class AdminMetrics(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Figures for a dashboard."""

    node_id: str | None = None
    """The node whose figures they are."""

    timestamp_ms: int
    """When they were taken, in milliseconds since 1970."""

    interval_ms: int
    """The distance of the points of a series in milliseconds."""

    query_latency_p95: list[Point]
    """The 95th percentile of request latency in milliseconds, the oldest point first."""

    throughput: list[Point]
    """Requests per second, the oldest point first."""

    operations: list[OperationFigures]
    """Totals since the start, by operation, in the order of their names."""

    storage: Figures
    """Of the storage engine."""

    raft: Figures
    """Of the Raft groups on this node."""

    process: Figures
    """Of the process."""

    history: AdminHistory | None = None
    """What `span` or `nodes` have asked for."""


class HealthCounts(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """How many there are, by their health."""

    total: int
    """All of them."""

    healthy: int
    """Those with which all is well."""

    degraded: int
    """Those that serve although something is wrong."""

    down: int
    """Those that do not serve."""


class MetadataStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Where topology and catalogue are kept, and whether they can be changed."""

    store: Literal["embedded", "etcd"]
    """embedded: in a Raft group of the cluster; etcd: in an etcd cluster."""

    available: bool
    """Whether it can be changed now."""

    why: str | None = None
    """Why it cannot be changed; missing while it can."""

    leader: str | None
    """Embedded: the node that leads its group, null while there is none. etcd: null."""

    members: list[Replica]
    """The members of its group as the topology wants them; empty with etcd."""


class ClusterStatus(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The state of the cluster."""

    cluster: str
    """Its name."""

    node_id: str
    """The node that answered."""

    epoch: int
    """The epoch of the topology."""

    replicas: int
    """How many voting replicas each shard shall have."""

    coordinator: str | None
    """The node that places replicas and balances leaders, null while there is none."""

    nodes: HealthCounts
    """The nodes."""

    shards: HealthCounts
    """The shards. degraded: a replica is missing or down; down: there is no leader."""

    metadata: MetadataStatus
    """The metadata."""

    unsettled: list[str]
    """The shards whose replicas are not yet where the topology wants them, and `metadata` if that is so of its
    group.
    """

    findings: list[str]
    """What an operator should look at, the gravest first. For people; do not parse it."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that the answering node does not reach; missing if it reaches all."""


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

    kind: Literal["data", "read_replica"]
    """What it is for."""

    state: Literal["joining", "up", "leaving", "down"]
    """What it is doing."""

    health: Literal["healthy", "degraded", "down"]
    """As the cluster sees it, by its registration."""

    reasons: list[str]
    """Why it is not healthy."""

    version: str
    """The version of its server."""

    reachable: bool
    """Whether it answered the node that was asked."""

    unreachable_since: datetime.datetime | None = None
    """Since when it has not been reached (RFC 3339); missing if it is, or if that is not known."""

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

    role: Literal["voter", "learner"]
    """Whether it votes."""

    state: Literal["leader", "follower", "candidate", "learner"]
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
    """What a node says of itself."""

    uptime_s: float
    """How long it has been running."""

    groups: list[NodeGroup]
    """Its replicas, in the order of shard ids."""


class ClusterNodeDetail(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A node, and what it says of itself."""

    epoch: int
    """The epoch of the topology."""

    node: ClusterNode
    """The node."""

    details: NodeDetails | None = None
    """What it says of itself; missing if it did not answer."""


class NodeChanged(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A node whose state was changed."""

    node_id: str
    """Its id."""

    state: Literal["joining", "up", "leaving", "down"]
    """Its state now."""

    epoch: int
    """The epoch of the topology that says so."""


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

    role: Literal["voter", "learner", "none"]
    """What it is now: voter, learner, or none if it is not a member of the Raft group (any more). As the topology
    has it where the leader did not answer.
    """

    wanted: Literal["voter", "learner", "none"]
    """What the topology wants it to be; none: it is to go."""

    state: Literal["leader", "follower", "candidate", "learner", "absent", "unreachable"]
    """Its state in Raft; absent: its node answered and has no such replica (yet); unreachable: its node did not
    answer.
    """

    match: int | None = None
    """The index up to which the leader knows its log to be the same."""

    lag_entries: int | None = None
    """How many entries of the leader's log it does not have yet."""

    applied: int | None = None
    """The index of the last entry it has applied; missing if its node did not answer."""


class ClusterShard(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """A shard as an operator sees it."""

    shard_id: str
    """Its id."""

    health: Literal["healthy", "degraded", "down"]
    """healthy: all replicas are there and answer; degraded: some do not; down: there is no leader."""

    leader: str | None
    """The node that leads it, null while there is none."""

    leader_term: int | None = None
    """The Raft term in which it leads; missing while there is no leader."""

    commit: int | None = None
    """The index of the last committed entry; missing if the leader did not answer."""

    settled: bool | None = None
    """Whether its replicas are where the topology wants them; missing if the leader did not answer."""

    replicas: list[ReplicaStatus]
    """Its replicas, those to come and those to go included, in the order of node ids."""


class ClusterShardList(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """The shards of the cluster."""

    epoch: int
    """The epoch of the topology."""

    items: list[ClusterShard]
    """The shards, in the order of their ids."""

    unreachable: list[UnreachableNode] | None = None
    """The nodes that did not answer; missing if all did."""


class LeaderTransfer(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Where a leader is to go."""

    target: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """The node that is to lead. Without it, the voter that is furthest."""


class LeaderTransferred(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """Who leads now."""

    shard_id: str
    """The shard."""

    leader: str
    """The node that leads it."""

    leader_term: int
    """The Raft term in which it leads."""


class ReplicaReplacement(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """Which replica is to go where."""

    source: Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
    """The node that holds the replica now."""

    target: (
        Annotated[str, msgspec.Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
        | msgspec.UnsetType
    ) = msgspec.UNSET
    """The node that is to hold it. Without it the cluster chooses."""

    force: bool | msgspec.UnsetType = msgspec.UNSET
    """Also where the shard has no leader, which could copy what `source` has; false without it. For a node that is
    destroyed: what only it has is lost when it is removed.
    """


class ShardChanged(msgspec.Struct, kw_only=True, frozen=True):
    """A shard whose places were changed."""

    shard_id: str
    """The shard."""

    epoch: int
    """The epoch of the topology that says so."""

    replicas: list[Replica]
    """The places that the topology wants."""


class ReplicasTarget(msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, gc=False):
    """How many replicas are wanted."""

    replicas: Annotated[int, msgspec.Meta(ge=1, le=9)]
    """How many voting replicas each shard shall have."""


class ReplicasSet(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """How many replicas are wanted now."""

    replicas: int
    """How many voting replicas each shard shall have."""

    epoch: int
    """The epoch of the topology that says so."""


class JoinTokenCreate(
    msgspec.Struct, kw_only=True, frozen=True, forbid_unknown_fields=True, omit_defaults=True, gc=False
):
    """A join token to make."""

    ttl_s: Annotated[int, msgspec.Meta(ge=60, le=2592000)] | msgspec.UnsetType = msgspec.UNSET
    """For how many seconds it is good. Without it, a day."""

    description: Annotated[str, msgspec.Meta(max_length=200)] | msgspec.UnsetType = msgspec.UNSET
    """What it is for."""


class JoinToken(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A join token, without its secret."""

    token_id: str
    """Its id."""

    description: str
    """What it is for; may be empty."""

    created_at: datetime.datetime
    """When it was made (RFC 3339)."""

    expires_at: datetime.datetime
    """When it ceases to be good (RFC 3339)."""


class JoinTokenCreated(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A new join token, with its secret."""

    token_id: str
    """Its id."""

    token: str
    """The token itself. A secret; it is not shown again."""

    description: str
    """What it is for; may be empty."""

    created_at: datetime.datetime
    """When it was made (RFC 3339)."""

    expires_at: datetime.datetime
    """When it ceases to be good (RFC 3339)."""

    def __repr__(self) -> str:
        """Describe it without its secret."""
        return f"JoinTokenCreated(token_id={self.token_id!r}, token=..., description={self.description!r}, created_at={self.created_at!r}, expires_at={self.expires_at!r})"


class JoinTokenList(msgspec.Struct, kw_only=True, frozen=True):
    """The join tokens that are good."""

    items: list[JoinToken]
    """The tokens, in the order in which they were made."""


class JoinTokenRevoked(msgspec.Struct, kw_only=True, frozen=True, gc=False):
    """A join token that was revoked."""

    revoked: str
    """Its id."""


class Problem(msgspec.Struct, kw_only=True, frozen=True, omit_defaults=True):
    """Why a request failed (RFC 9457). Members beyond `request_id` are there where they apply."""

    type: str
    """https://themisdb.dev/errors/ followed by the code."""

    title: str
    """The short name of the code."""

    status: int
    """The HTTP status."""

    detail: str
    """What happened this time. For people; do not parse it."""

    instance: str
    """The path of the request."""

    code: str
    """The stable code, one of docs/reference/errors.md. New ones may come."""

    retryable: bool
    """Whether the same request may be sent again as it is."""

    request_id: str
    """The id under which the server logged the request."""

    parameter: str | None = None
    """The parameter or header that is wrong."""

    pointer: str | None = None
    """Where in the body, as a JSON pointer (RFC 6901)."""

    position: int | None = None
    """Where in the URN (characters) or in the body (bytes), from 0."""

    limit: int | None = None
    """The limit that was passed; `detail` says of what."""

    version: int | None | msgspec.UnsetType = msgspec.UNSET
    """With precondition_failed, the current version; null if there is no entity."""

    owner: str | None | msgspec.UnsetType = msgspec.UNSET
    """With wrong_shard, the endpoint to ask; null while it is not known."""

    epoch: int | None = None
    """With wrong_shard and stale_epoch, the epoch of the topology that says so."""

    retry_after_s: int | None = None
    """After how many seconds to try again, as in Retry-After."""

    allowed: list[str] | None = None
    """What would have been accepted instead."""

    expected: str | None = None
    """What was expected there."""

    lag_ms: int | None = None
    """With lag_exceeded, the least lag that a replica could prove, in milliseconds; missing if none could."""

    revision: int | None = None
    """With schema_changed, which revision of the catalogue has the schema in force."""

    violations: list[Violation] | None = None
    """With schema_violation, everything that is wrong with the document."""

    key: str | None = None
    """With schema_violation, if nothing is wrong but the key: the one that the document has by its primary key."""

    error_num: int | None = None
    """Of a query, the number of the error in the public table of AQL."""

    line: int | None = None
    """Where in the text of a query, from 1."""

    column: int | None = None
    """Where in that line, in characters, from 1."""

    writes_executed: int | None = None
    """How many documents a query had written before it broke off."""
