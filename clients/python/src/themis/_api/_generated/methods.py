"""What `ThemisClient` does that is one operation each.

Generated from spec/ by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._generated.models import (
    AccessExplanation,
    AccessMode,
    AccessRefusalList,
    AccessSetting,
    AccessState,
    AccessToken,
    AccessTokenCreate,
    AccessTokenCreated,
    AccessTokenList,
    AccessTokenRevoked,
    AdminHistory,
    AdminMetrics,
    AdminTopology,
    AuditEvent,
    AuditPage,
    AuditVerification,
    Caller,
    ClusterNodeDetail,
    ClusterNodeList,
    ClusterShard,
    ClusterShardList,
    ClusterStatus,
    Collection,
    CollectionAlter,
    CollectionChange,
    CollectionCount,
    CollectionCreate,
    CollectionList,
    CollectionOptionsChange,
    CollectionRename,
    CollectionSchema,
    CollectionSchemaChange,
    CustomRole,
    CustomRoleList,
    DetachedQuery,
    DetachedQueryList,
    DetachedQueryOptions,
    DetachedQueryRequest,
    DetachedQueryRows,
    DownsamplingRule,
    DownsamplingRuleList,
    DownsamplingRuleToCreate,
    Dropped,
    EdgeDefinition,
    EdgeDirection,
    EraseRequest,
    Erasure,
    ExportFormat,
    ExportRequest,
    FieldSample,
    FileExport,
    FileImport,
    ForeignKey,
    ForeignKeyDefinition,
    Grant,
    GrantList,
    Graph,
    GraphCreate,
    GraphEdges,
    GraphList,
    GraphNodes,
    GraphPath,
    GraphPathList,
    GraphPathSearch,
    GraphTraversal,
    HistoryCopy,
    HistoryCopyRequest,
    HistoryWrite,
    ImportDuplicates,
    ImportFormat,
    ImportPart,
    ImportSettings,
    ImportToCreate,
    ImportToPreview,
    ImportToStart,
    Index,
    IndexCreate,
    IndexList,
    IndexScope,
    IndexType,
    IndexVerified,
    Job,
    JobList,
    JoinToken,
    JoinTokenCreate,
    JoinTokenCreated,
    JoinTokenList,
    JoinTokenRevoked,
    LeaderTransfer,
    LeaderTransferred,
    Login,
    LoginMethods,
    Model,
    Namespace,
    NamespaceAlter,
    NamespaceCreate,
    NamespaceList,
    NamespaceOptionsChange,
    NodeChanged,
    NodeRemoved,
    OidcLogin,
    OidcToken,
    PasswordChange,
    Placement,
    PlacementSetting,
    PlacementStatus,
    PointsAppended,
    PointsDownsampling,
    PointsFound,
    PointsQuery,
    Policies,
    PurgeRequest,
    QueryLanguage,
    QueryList,
    QueryStopped,
    QueryToSave,
    QueryView,
    Quota,
    QuotaLimitName,
    QuotaList,
    QuotaSetting,
    ReadLevel,
    RejectList,
    RejectedRow,
    ReplicaReplacement,
    ReplicasSet,
    ReplicasTarget,
    RevertRequest,
    RoleDefinition,
    RolePrivilege,
    SavedQuery,
    SavedQueryLanguage,
    SavedQueryList,
    SchemaChange,
    SchemaChangeList,
    SchemaChangeRequest,
    SearchOperator,
    SearchRequest,
    SearchResponse,
    SequenceValue,
    SeriesFound,
    ShardChanged,
    TimeUnit,
    Undo,
    UndoRequest,
    User,
    UserAttributes,
    UserAttributesChange,
    UserCreate,
    UserList,
    UserRemoved,
    VectorMatch,
    VectorMatches,
    VectorMetric,
    VectorSearch,
    VersionInfo,
    WritePage,
)
import datetime
from collections.abc import Iterator, Sequence
from typing import Any, Literal, cast
from themis._base.write_info import OnWrite
from themis._flows.listing import iterate_pages
from themis._codec.arrays import Array, as_builtin
from themis._flows.calls import call_operation, fetch_all_pages
from themis._api.methods import Methods
from themis._core.options import Consistency, IdempotencyKey, check_choice, check_name, check_text
from themis._flows.points import resolve_collection_arguments, decode_series
from themis._flows.provisioning import or_existing, until_converted, until_ready
from themis._codec.schemas import Shape, to_json_schema
from themis._flows.arguments import encode_filter, encode_values, namespace_of, read_options, resolve_alias

__all__ = ["AdminMethods", "OperationMethods"]


class AdminMethods(Methods):
    """The operations that `db.admin` has under the same names."""

    def list_namespaces(self, *, timeout: float | None = None) -> list[Namespace]:
        """List the namespaces.

        Paginated, ordered by name.
        """
        return self._run(fetch_all_pages(self._core, "listNamespaces", NamespaceList, timeout))

    def iterate_namespaces(self, *, timeout: float | None = None) -> Iterator[Namespace]:
        """Iterate over the items of `list_namespaces`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core, "listNamespaces", NamespaceList, timeout, query={"limit": 1000, "cursor": at}
            ),
            "cursor",
        )

    def create_namespace(
        self,
        name: str,
        *,
        auto_create_collections: bool | None = None,
        managed: bool | None = None,
        placement: Placement | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Namespace:
        """Create a namespace.

        A name that is taken is 409 namespace_exists.

        Args:
            name: Its name.
            auto_create_collections: Whether the first write into an unknown collection creates it. Initially the
                server's setting.
            managed: Whether its collections must be declared. `themis migrate` and `themis schema apply` turn it on,
                unless it has been turned off.
            placement: Its placement; by default, that of the setting `catalog.default_placement`.

        Raises:
            AlreadyExists: A namespace of this name exists already.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "createNamespace",
                Namespace,
                timeout,
                body=NamespaceCreate(
                    name=check_name(name, "name"),
                    placement=None
                    if placement is None
                    else check_choice(placement, "placement", ("hashed", "colocated")),
                    options=NamespaceOptionsChange(auto_create_collections=auto_create_collections, managed=managed),
                ),
                key=idempotency_key,
            )
        )

    def get_namespace(self, name: str, *, timeout: float | None = None) -> Namespace:
        """Describe a namespace.

        Returns its options and creation time.

        Args:
            name: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            call_operation(self._core, "getNamespace", Namespace, timeout, path={"namespace": check_name(name, "name")})
        )

    def alter_namespace(
        self,
        name: str,
        *,
        auto_create_collections: bool | None = None,
        managed: bool | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Namespace:
        """Change the options of a namespace.

        Options omitted from the body are unchanged.

        Args:
            name: The name of the namespace.
            auto_create_collections: Whether the first write into an unknown collection creates it. Initially the
                server's setting.
            managed: Whether its collections must be declared. `themis migrate` and `themis schema apply` turn it on,
                unless it has been turned off.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "alterNamespace",
                Namespace,
                timeout,
                path={"namespace": check_name(name, "name")},
                body=NamespaceAlter(
                    options=NamespaceOptionsChange(auto_create_collections=auto_create_collections, managed=managed)
                ),
                key=idempotency_key,
            )
        )

    def drop_namespace(
        self,
        name: str,
        *,
        force: bool = False,
        purge: bool = False,
        undoable: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> str:
        """Drop a namespace.

        Without `force=true` only an empty namespace is dropped; with it, all its collections and their data are dropped
        too. While the history retains it, `undo_write` brings it back, without its API tokens.

        Args:
            name: The name of the namespace.
            force: Whether to drop the collections of the namespace, and their data, with it.
            purge: Whether to free the space now, so that no undo brings it back. A drop also does that for what is
                dropped already.
            undoable: Whether to change nothing, and fail with `history_unavailable`, if the history cannot retain it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key, or
                `oidc.grants` on the namespace; `detail` names it. Nothing was changed. The request does not fit an
                unfinished schema change, or other work on its collections. Nothing was changed. The write with this
                Idempotency-Key was applied, but an undo or a revert has taken back all or some of it. It was not
                applied again.
            NamespaceNotEmpty: The namespace still has collections, and force=true was not given.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropNamespace",
                Dropped,
                timeout,
                path={"namespace": check_name(name, "name")},
                query={"force": force or None, "purge": purge or None, "undoable": undoable or None},
                key=idempotency_key,
                on_write=on_write,
            )
        )
        return answer.dropped

    def get_placement(self, namespace: str, *, timeout: float | None = None) -> PlacementStatus:
        """Show the placement of a namespace, and the progress of its conversion.

        `state` is that of the current or last conversion, and `idle` if there has been none.

        Args:
            namespace: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "getPlacement",
                PlacementStatus,
                timeout,
                path={"namespace": check_name(namespace, "namespace")},
            )
        )

    def set_placement(
        self, namespace: str, placement: Placement | str, *, wait: bool = False, timeout: float | None = None
    ) -> PlacementStatus:
        """Convert a namespace to another placement.

        Starts to copy the namespace, unless it has that placement or is being converted to it. The conversion survives
        restarts. Reads go on; writes and definition changes fail with `namespace_converting` until it ends. Entities
        get new versions, and change feed positions expire.

        Args:
            namespace: The name of the namespace.
            placement: The new placement.
            wait: Whether to return only when the conversion is done, and fail with conversion_conflict if it fails or
                is canceled. If the call's timeout passes first, the conversion goes on.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The request does not fit the state of the namespace. Nothing was changed.
        """
        return self._run(
            until_converted(
                self._core,
                call_operation(
                    self._core,
                    "setPlacement",
                    PlacementStatus,
                    timeout,
                    path={"namespace": check_name(namespace, "namespace")},
                    body=PlacementSetting(
                        placement=cast("Any", check_choice(placement, "placement", ("hashed", "colocated")))
                    ),
                ),
                wait,
                timeout,
            )
        )

    def cancel_conversion(self, namespace: str, *, timeout: float | None = None) -> PlacementStatus:
        """Cancel the conversion of a namespace.

        Discards the copy, and lets writes go on. It is refused once the conversion is `publishing`, and does nothing if
        none is running.

        Args:
            namespace: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The request does not fit the state of the namespace. Nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "cancelConversion",
                PlacementStatus,
                timeout,
                path={"namespace": check_name(namespace, "namespace")},
            )
        )

    def list_collections(self, *, namespace: str | None = None, timeout: float | None = None) -> list[Collection]:
        """List the collections of a namespace.

        Paginated, ordered by name.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listCollections",
                CollectionList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    def iterate_collections(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> Iterator[Collection]:
        """Iterate over the items of `list_collections`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listCollections",
                CollectionList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def create_collection(
        self,
        name: str,
        model: Model,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        change_images: bool | None = None,
        history: bool | None = None,
        exist_ok: bool = False,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Create a collection.

        The model is fixed for the life of the collection. Its name is unique in the namespace across models: an
        existing name is 409 collection_exists, or collection_model_mismatch if that collection has another model. A
        `writer` may create a collection that its first write would create: one with default options.

        Args:
            name: Its name.
            model: Its model.
            description: What it is for. Initially empty.
            cache_max_age_s: How many seconds a client may cache a document. Initially 0.
            change_feed: Whether its change feed can be read. Initially true.
            points_retention_days: The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
            change_images: Whether its change feed has every revision in commit order, with the document before and
                after. Initially false.
            history: Whether the history keeps what its writes replace, so that they can be undone. Initially true.
            exist_ok: Whether creating a collection that exists with this model returns it as it is, instead of failing.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return self._run(
            or_existing(
                self._core,
                call_operation(
                    self._core,
                    "createCollection",
                    Collection,
                    timeout,
                    path={"namespace": namespace_of(self._core, namespace)},
                    body=CollectionCreate(
                        name=check_name(name, "name"),
                        model=check_choice(model, "model", ("relational", "document", "graph", "vector", "timeseries")),
                        options=CollectionOptionsChange(
                            description=description,
                            cache_max_age_s=cache_max_age_s,
                            change_feed=change_feed,
                            points_retention_days=points_retention_days,
                            change_images=change_images,
                            history=history,
                        ),
                    ),
                    key=idempotency_key,
                ),
                name,
                exist_ok,
                namespace,
                timeout,
            )
        )

    def get_collection(self, name: str, *, namespace: str | None = None, timeout: float | None = None) -> Collection:
        """Describe a collection.

        Returns its model, options and creation time.

        Args:
            name: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._run(
            call_operation(
                self._core,
                "getCollection",
                Collection,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
            )
        )

    def alter_collection(
        self,
        name: str,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        change_images: bool | None = None,
        history: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Change the options of a collection.

        Options omitted from the body are unchanged. The model cannot be changed.

        Args:
            name: The name of the collection.
            description: What it is for. Initially empty.
            cache_max_age_s: How many seconds a client may cache a document. Initially 0.
            change_feed: Whether its change feed can be read. Initially true.
            points_retention_days: The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
            change_images: Whether its change feed has every revision in commit order, with the document before and
                after. Initially false.
            history: Whether the history keeps what its writes replace, so that they can be undone. Initially true.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "alterCollection",
                Collection,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
                body=CollectionAlter(
                    options=CollectionOptionsChange(
                        description=description,
                        cache_max_age_s=cache_max_age_s,
                        change_feed=change_feed,
                        points_retention_days=points_retention_days,
                        change_images=change_images,
                        history=history,
                    )
                ),
                key=idempotency_key,
            )
        )

    def drop_collection(
        self,
        name: str,
        *,
        purge: bool = False,
        undoable: bool = False,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> str:
        """Drop a collection with its data.

        After the response no read finds the collection's entities. While the history retains it, `undo_write` brings it
        back. A collection that another one refers to, or that is part of a graph with integrity, cannot be dropped.

        Args:
            name: The name of the collection.
            purge: Whether to free the space now, so that no undo brings it back. A drop also does that for what is
                dropped already.
            undoable: Whether to change nothing, and fail with `history_unavailable`, if the history cannot retain it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key, or
                `oidc.grants` on the namespace; `detail` names it. Nothing was changed. The request does not fit an
                unfinished schema change, or other work on its collections. Nothing was changed. The write with this
                Idempotency-Key was applied, but an undo or a revert has taken back all or some of it. It was not
                applied again.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropCollection",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
                query={"purge": purge or None, "undoable": undoable or None},
                key=idempotency_key,
                on_write=on_write,
            )
        )
        return answer.dropped

    def truncate_collection(
        self,
        collection: str,
        *,
        purge: bool = False,
        undoable: bool = False,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> Collection:
        """Remove all entities of a collection.

        Atomic, and its duration does not depend on the collection's size. Options, indexes and schema stay; the
        collection gets a new id, and positions in its change feed expire. It is refused while another collection refers
        to its documents by a foreign key or a graph with integrity. While the history retains them, `undo_write` brings
        them back.

        Args:
            collection: The name of the collection.
            purge: Whether to free the space now, so that no undo brings it back. A drop also does that for what is
                dropped already.
            undoable: Whether to change nothing, and fail with `history_unavailable`, if the history cannot retain it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: A restore cannot go on with the cluster as it is. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it.
                Nothing was changed. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed. The write with this Idempotency-Key was applied, but an undo or a
                revert has taken back all or some of it. It was not applied again.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "truncateCollection",
                Collection,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
                query={"purge": purge or None, "undoable": undoable or None},
                key=idempotency_key,
                on_write=on_write,
            )
        )

    def rename_collection(
        self,
        collection: str,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Rename a collection.

        No data is copied. Keys, versions, options, indexes and schema stay, and foreign keys and graph definitions
        follow. Ids and URNs contain the name, so it is refused while edges refer to the collection's documents.
        Existing handles keep the old name, which is free for a new collection.

        Args:
            collection: The name of the collection.
            name: The new name, in the same namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            Conflict: A restore cannot go on with the cluster as it is. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it.
                Nothing was changed. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "renameCollection",
                Collection,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
                body=CollectionRename(name=check_name(name, "name")),
                key=idempotency_key,
            )
        )

    def list_indexes(
        self, collection: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> list[Index]:
        """List the indexes of a collection.

        In creation order, with their build progress.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        answer = self._run(
            call_operation(
                self._core,
                "listIndexes",
                IndexList,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
            )
        )
        return answer.items

    def create_index(
        self,
        collection: str,
        fields: list[str] | Array,
        *,
        name: str | None = None,
        type: IndexType | None = None,
        sparse: bool | None = None,
        unique: bool | None = None,
        expire_after_s: int | None = None,
        stored: list[str] | Array | None = None,
        dimensions: int | None = None,
        analyzer: str | None = None,
        scope: IndexScope | None = None,
        where: str | None = None,
        expressions: bool | None = None,
        wait: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Index:
        """Create an index.

        The index is built online, and queries use it once it is complete. If an identical index exists, it is returned.
        A unique index guarantees uniqueness once it is `ready`. Over duplicates it becomes `failed`; create it again
        after removing them.

        The fields are attribute paths. A dot descends into an object and `[*]` expands an array: an index on `tags[*]`
        serves `FILTER "new" IN doc.tags`. A compound index serves equality predicates on its leading fields, and a
        range on the next.

        A field may also be a deterministic AQL expression in which names are attributes: `LOWER(email)` serves `FILTER
        LOWER(doc.email) == @x`. With `where`, the index serves the queries whose filters imply that condition.

        An index of type `vector` or `fulltext` is on top-level attributes. Every node builds it for its replicas, and a
        search waits for that. Without such an index, the first search builds one. With a `vector` index, writes refuse
        any value but null and an array of its `dimensions`. If existing documents have one, the index becomes `failed`,
        and its `error` names them.

        Args:
            collection: The name of the collection.
            fields: The indexed attributes and expressions, in order.
            name: Its name. By default it is derived from the fields.
            type: Its type. By default persistent.
            sparse: Whether to omit documents with a null or missing field. Default: false.
            unique: Whether no two documents may have the same values in the fields. Null and a missing field are one
                value, unless the index is sparse. Only for type `persistent`, and not in time series collections.
                Default: false.
            expire_after_s: For type `ttl`: how many seconds after the timestamp in its single field a document is
                deleted. The timestamp is a Unix time in seconds or a finer unit, or an ISO 8601 string. Default: 0.
            stored: Additional attributes stored in the entries, so that queries which the index covers read no
                documents.
            dimensions: For type `vector`, and required there: the number of elements of each vector.
            analyzer: For type `fulltext`: the analyzer that searches use for the fields. Default: `text_en`.
            scope: Where its entries are. By default local.
            where: Makes the index partial: only documents that satisfy this AQL condition are indexed, such as `deleted
                != true`. Only for the types `persistent` and `ttl`.
            expressions: Whether a field that is a function call or a calculation is an AQL expression, unless the
                collection has an attribute of that name. If false, every field is a path. Default: true.
            wait: Whether to return only when the index is ready, and fail if its build fails; by default only for a
                unique index. If the call's timeout passes first, the build goes on.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            Conflict: The collection has an index with this name and a different definition. The collection has reached
                its limit of `limit` indexes. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
        """
        return self._run(
            until_ready(
                self._core,
                call_operation(
                    self._core,
                    "createIndex",
                    Index,
                    timeout,
                    path={
                        "namespace": namespace_of(self._core, namespace),
                        "collection": check_name(collection, "collection"),
                    },
                    body=IndexCreate(
                        fields=as_builtin(fields),
                        name=None if name is None else check_name(name, "name"),
                        type=None
                        if type is None
                        else check_choice(type, "type", ("persistent", "ttl", "geo", "vector", "fulltext")),
                        sparse=sparse,
                        unique=unique,
                        expire_after_s=expire_after_s,
                        stored=None if stored is None else as_builtin(stored),
                        dimensions=dimensions,
                        analyzer=analyzer,
                        scope=None if scope is None else check_choice(scope, "scope", ("local", "global")),
                        where=where,
                        expressions=expressions,
                    ),
                    key=idempotency_key,
                ),
                collection,
                wait,
                namespace,
                timeout,
            )
        )

    def get_index(
        self, collection: str, name: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> Index:
        """Describe an index.

        Returns its fields and build progress.

        Args:
            collection: The name of the collection.
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "getIndex",
                Index,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                    "index": check_name(name, "name"),
                },
            )
        )

    def drop_index(
        self,
        collection: str,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop an index.

        Queries continue without it. Its disk space is reclaimed in the background.

        Args:
            collection: The name of the collection.
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key, or
                `oidc.grants` on the namespace; `detail` names it. Nothing was changed. The request does not fit an
                unfinished schema change, or other work on its collections. Nothing was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropIndex",
                Dropped,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                    "index": check_name(name, "name"),
                },
                key=idempotency_key,
            )
        )
        return answer.dropped

    def verify_index(
        self, collection: str, index: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> IndexVerified:
        """Verify an index against the documents.

        Every node compares its local collection and index, and reports missing and surplus entries. Reads and writes
        continue. It takes some seconds per million documents, so allow enough time. Drop and recreate an index that is
        not sound. Not for the types `vector` and `fulltext`.

        Args:
            collection: The name of the collection.
            index: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "verifyIndex",
                IndexVerified,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                    "index": check_name(index, "index"),
                },
            )
        )

    def sample_fields(
        self, collection: str, *, sample: int = 1000, namespace: str | None = None, timeout: float | None = None
    ) -> FieldSample:
        """Sample documents to discover their fields.

        Samples documents from across the collection and returns their fields and types, most frequent first. Object
        members have paths (`address.city`), and array elements a star (`tags[*]`).

        Args:
            collection: The name of the collection.
            sample: The maximum number of documents to sample.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
        """
        return self._run(
            call_operation(
                self._core,
                "sampleFields",
                FieldSample,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
                query={"sample": sample},
            )
        )

    def get_schema(
        self, collection: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> CollectionSchema:
        """Describe the schema of a collection.

        Returns the schema, and whether existing documents conform to it.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        return self._run(
            call_operation(
                self._core,
                "getSchema",
                CollectionSchema,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
            )
        )

    def set_schema(
        self,
        collection: str,
        schema: Shape,
        *,
        primary_key: list[str] | Array | None = None,
        checks: dict[str, Any] | None = None,
        generated: dict[str, Any] | None = None,
        foreign_keys: Sequence[ForeignKeyDefinition | ForeignKey] | None = None,
        primary_key_index: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> CollectionSchema:
        """Set the schema of a collection.

        After the response, every write is validated, on every node and route. Existing documents are kept and validated
        in the background. The JSON Schema is replaced. Of `primary_key`, `checks`, `generated` and `foreign_keys`,
        those that are omitted stay as they are, the others are replaced, and an empty value removes them.

        Args:
            collection: The name of the collection.
            schema: A JSON Schema (2020-12). References resolve only within it, by pointer, `$id` or `$anchor`. A
                `default` fills a missing attribute at any depth. Patterns are ECMA-262; `format` is not enforced by
                default.
            primary_key: The attributes that form a document's key, and are therefore unique together.
            checks: Named AQL check constraints, in which NEW is the document: `{"positive": "NEW.price > 0"}`.
            generated: Generators for missing attributes: `now`, `now_without_zone`, `now_sql` or `today` for the time
                in UTC, `uuid` for a new uuid, or `sequence:NAME` for the next number of a sequence. An attribute of the
                primary key takes its value from the key, if that has one.
            foreign_keys: References to documents of the same namespace, which must exist.
            primary_key_index: Whether the primary key also serves ranges, order and prefixes. Unless another index
                begins with it, the collection then has the index `_primary_key`, which is not listed. The default is
                true, unless `primary_key` is omitted too.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The collection has reached its limit of `limit` indexes. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it.
                Nothing was changed. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return self._run(
            call_operation(
                self._core,
                "setSchema",
                CollectionSchema,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
                body=CollectionSchemaChange(
                    schema=to_json_schema(schema),
                    primary_key=None if primary_key is None else as_builtin(primary_key),
                    checks=checks,
                    generated=generated,
                    foreign_keys=cast("Any", foreign_keys),
                    primary_key_index=primary_key_index,
                ),
                key=idempotency_key,
            )
        )

    def drop_schema(
        self,
        collection: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop the schema of a collection.

        Documents stay as they are.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key, or
                `oidc.grants` on the namespace; `detail` names it. Nothing was changed. The request does not fit an
                unfinished schema change, or other work on its collections. Nothing was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropSchema",
                Dropped,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "collection": check_name(collection, "collection"),
                },
                key=idempotency_key,
            )
        )
        return answer.dropped

    def list_schema_changes(self, *, namespace: str | None = None, timeout: float | None = None) -> list[SchemaChange]:
        """List the schema changes of a namespace.

        The unfinished ones and the last few that have ended, in the order of their ids.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listSchemaChanges",
                SchemaChangeList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    def iterate_schema_changes(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> Iterator[SchemaChange]:
        """Iterate over the items of `list_schema_changes`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listSchemaChanges",
                SchemaChangeList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def start_schema_change(
        self,
        *,
        collections: list[CollectionChange] | None = None,
        graphs: list[GraphCreate] | None = None,
        drop_graphs: list[str] | Array | None = None,
        label: str | None = None,
        lenient: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> SchemaChange:
        """Change many collections and graphs, all or nothing.

        A job builds the new indexes and validates the documents beside the live definitions, and then publishes
        everything at once. Meanwhile writes must satisfy both definitions, and other changes of these collections are
        refused. If the job fails or is canceled, nothing has changed.

        With a collection to `load`, the change waits in the state `loading` for `commit_schema_change`. It fails after
        an hour without writes. A change has room for about 500 collections, and is `transaction_too_large` beyond that.

        Args:
            collections: The collections to create, change, replace or drop.
            graphs: The graphs to create or replace. Their missing collections are created.
            drop_graphs: The graphs to drop, if they exist.
            label: What the change is for.
            lenient: Whether an index, a constraint or a graph that is refused or violated is left out, and listed in
                `violations`. A violated primary key fails the change all the same. Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            Conflict: The collection has reached its limit of `limit` indexes. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it.
                Nothing was changed. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return self._run(
            call_operation(
                self._core,
                "startSchemaChange",
                SchemaChange,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=SchemaChangeRequest(
                    collections=collections,
                    graphs=graphs,
                    drop_graphs=None if drop_graphs is None else as_builtin(drop_graphs),
                    label=label,
                    lenient=lenient,
                ),
                key=idempotency_key,
            )
        )

    def get_schema_change(
        self, change_id: str, *, max_wait_ms: int = 0, namespace: str | None = None, timeout: float | None = None
    ) -> SchemaChange:
        """Get the state or the outcome of a schema change.

        Its id is also that of its job, by which it can be watched and canceled.

        Args:
            change_id: The id of the schema change.
            max_wait_ms: How many milliseconds to wait for its end.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no job with this id.
        """
        return self._run(
            call_operation(
                self._core,
                "getSchemaChange",
                SchemaChange,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "change_id": check_name(change_id, "change_id"),
                },
                query={"max_wait_ms": max_wait_ms},
            )
        )

    def commit_schema_change(
        self,
        change_id: str,
        *,
        collections: list[CollectionChange] | None = None,
        graphs: list[GraphCreate] | None = None,
        drop_graphs: list[str] | Array | None = None,
        label: str | None = None,
        lenient: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> SchemaChange:
        """End the loading of a schema change.

        The staging collections become read-only, and the job goes on. The request replaces that of
        `start_schema_change`, and must `load` the same collections.

        Args:
            change_id: The id of the schema change.
            collections: The collections to create, change, replace or drop.
            graphs: The graphs to create or replace. Their missing collections are created.
            drop_graphs: The graphs to drop, if they exist.
            label: What the change is for.
            lenient: Whether an index, a constraint or a graph that is refused or violated is left out, and listed in
                `violations`. A violated primary key fails the change all the same. Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            Conflict: The collection has reached its limit of `limit` indexes. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it.
                Nothing was changed. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
            NotFound: There is no job with this id.
        """
        return self._run(
            call_operation(
                self._core,
                "commitSchemaChange",
                SchemaChange,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "change_id": check_name(change_id, "change_id"),
                },
                body=SchemaChangeRequest(
                    collections=collections,
                    graphs=graphs,
                    drop_graphs=None if drop_graphs is None else as_builtin(drop_graphs),
                    label=label,
                    lenient=lenient,
                ),
                key=idempotency_key,
            )
        )

    def list_writes(
        self,
        *,
        collection: str | None = None,
        min_documents: int = 1,
        since: str | None = None,
        until: str | None = None,
        limit: int = 100,
        page: str | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> WritePage:
        """List the recent writes of a namespace.

        Each statement, transaction or request is one write, with its cascades. The newest comes first. The records of
        migrations are left out, unless `collection` is `_migrations`.

        Args:
            collection: Only the writes to this collection.
            min_documents: Only the writes that have changed at least so many documents in the namespace, or in that
                collection.
            since: Only writes at or after this time (RFC 3339).
            until: Only writes before this time (RFC 3339).
            limit: The maximum number of writes in the page.
            page: The previous page's `next_page`, as received. Repeat the filters with it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._run(
            call_operation(
                self._core,
                "listWrites",
                WritePage,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={
                    "collection": None if collection is None else check_name(collection, "collection"),
                    "min_documents": min_documents,
                    "since": since,
                    "until": until,
                    "limit": limit,
                    "page": None if page is None else check_text(page, "page", r"^[A-Za-z0-9_=-]+\Z"),
                },
            )
        )

    def iterate_writes(
        self,
        *,
        collection: str | None = None,
        min_documents: int = 1,
        since: str | None = None,
        until: str | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> Iterator[HistoryWrite]:
        """Iterate over the items of `list_writes`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listWrites",
                WritePage,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={
                    "collection": None if collection is None else check_name(collection, "collection"),
                    "min_documents": min_documents,
                    "since": since,
                    "until": until,
                    "limit": 1000,
                    "page": at,
                },
            ),
            "next_page",
        )

    def erase_history(
        self, collection: str, key: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> Erasure:
        """Erase the earlier revisions of a document from the history.

        No undo, revert, copy or feed brings them back. The document itself stays, so delete it first. In a dropped
        collection that the history retains, it is deleted.

        Args:
            collection: Its collection.
            key: Its name or uuid.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._run(
            call_operation(
                self._core,
                "eraseHistory",
                Erasure,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=EraseRequest(collection=check_name(collection, "collection"), key=key),
            )
        )

    def purge_drop(self, write_id: str, *, namespace: str | None = None, timeout: float | None = None) -> Erasure:
        """Free the space of what a drop or a truncate has left in the history.

        No undo or revert brings it back. Under a backup schedule, its data stays until a backup has it.

        Args:
            write_id: The id of the drop, the truncate or the replacement.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "purgeDrop",
                Erasure,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=PurgeRequest(write_id=check_text(write_id, "write_id", r"^[0-9a-f]{16}\Z")),
            )
        )

    def undo_write(
        self,
        write_id: str,
        *,
        dry_run: bool | None = None,
        skip_conflicts: bool | None = None,
        in_batches: bool | None = None,
        new_name: str | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Undo:
        """Take back one statement or transaction, and keep later edits.

        Starts a job, which `get_undo` waits for. It sets back each attribute, at any depth, that the write and its
        cascades have changed, in one transaction, and never cascades itself. If there are conflicts, it fails and
        writes nothing. What an earlier undo of the same write has set back is left alone. The undo of a drop or a
        truncate brings its collections back, with their definitions.

        Args:
            write_id: The id of the write.
            dry_run: Return what would be written and all conflicts, and start no job. Default: false.
            skip_conflicts: Go on despite conflicts, and report them. An attribute that has changed again keeps its
                value; any other conflict leaves its whole document as it is. Default: false.
            in_batches: Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in
                between, in which all constraints hold. Default: false.
            new_name: Another name for the one dropped collection or namespace that comes back.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "undoWrite",
                Undo,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=UndoRequest(
                    write_id=check_text(write_id, "write_id", r"^[0-9a-f]{16}\Z"),
                    dry_run=dry_run,
                    skip_conflicts=skip_conflicts,
                    in_batches=in_batches,
                    new_name=None if new_name is None else check_name(new_name, "new_name"),
                ),
                key=idempotency_key,
            )
        )

    def revert_writes(
        self,
        *,
        to: datetime.datetime | None = None,
        before: str | None = None,
        collections: list[str] | Array | None = None,
        where: str | None = None,
        dry_run: bool | None = None,
        skip_conflicts: bool | None = None,
        in_batches: bool | None = None,
        new_name: str | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Undo:
        """Set a namespace, some collections or some rows back to an earlier time.

        Starts a job like that of `undo_write`, for all writes between the last restore point before the target and this
        request. Writes after the request are kept. Definitions stay as they are, but dropped and truncated collections
        come back.

        Args:
            to: A time (RFC 3339), with its offset.
            before: The id of a write.
            collections: The collections to set back. Default: all that have a history since then.
            where: An AQL condition on `doc`. Only the documents that satisfy it now, or did then, are set back.
            dry_run: Return what would be written and all conflicts, and start no job. Default: false.
            skip_conflicts: Go on despite conflicts, and report them. An attribute that has changed again keeps its
                value; any other conflict leaves its whole document as it is. Default: false.
            in_batches: Commit batch by batch, as it must beyond the limits of a statement. Readers see the states in
                between, in which all constraints hold. Default: false.
            new_name: Another name for the one dropped collection or namespace that comes back.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "revertWrites",
                Undo,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=RevertRequest(
                    to=to,
                    before=None if before is None else check_text(before, "before", r"^[0-9a-f]{16}\Z"),
                    collections=None if collections is None else as_builtin(collections),
                    where=where,
                    dry_run=dry_run,
                    skip_conflicts=skip_conflicts,
                    in_batches=in_batches,
                    new_name=None if new_name is None else check_name(new_name, "new_name"),
                ),
                key=idempotency_key,
            )
        )

    def copy_from_history(
        self,
        new_name: str,
        *,
        to: datetime.datetime | None = None,
        before: str | None = None,
        collection: str | None = None,
        where: str | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> HistoryCopy:
        """Copy a collection or a namespace as it was at an earlier time, beside the live data.

        Starts a job, which `get_job` follows. The copy has the documents of the last restore point before the target,
        under today's definitions, and gets its name only when it is complete. A new namespace needs an admin of all
        namespaces.

        Args:
            new_name: The name of the new namespace or, with `collection`, of the new collection.
            to: A time (RFC 3339), with its offset.
            before: The id of a write.
            collection: The collection to copy within its namespace. Default: all that have a history since then.
            where: An AQL condition on `doc`. Only the documents that satisfied it then are copied.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            AlreadyExists: A namespace of this name exists already. A collection of this name and this model exists
                already in the namespace.
            BadRequest: The history lacks some of the changes that the request needs, so nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "copyFromHistory",
                HistoryCopy,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=HistoryCopyRequest(
                    new_name=check_name(new_name, "new_name"),
                    to=to,
                    before=None if before is None else check_text(before, "before", r"^[0-9a-f]{16}\Z"),
                    collection=None if collection is None else check_name(collection, "collection"),
                    where=where,
                ),
                key=idempotency_key,
            )
        )

    def get_undo(
        self, job_id: str, *, max_wait_ms: int = 0, namespace: str | None = None, timeout: float | None = None
    ) -> Undo:
        """Get the state or the outcome of an undo or a revert.

        `get_job` has its progress, and `cancel_job` stops it.

        Args:
            job_id: The id of the job.
            max_wait_ms: How many milliseconds to wait for its end.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no job with this id.
        """
        return self._run(
            call_operation(
                self._core,
                "getUndo",
                Undo,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "job_id": check_name(job_id, "job_id")},
                query={"max_wait_ms": max_wait_ms},
            )
        )

    def list_graphs(self, *, namespace: str | None = None, timeout: float | None = None) -> list[Graph]:
        """List the graphs of a namespace.

        Paginated, ordered by name.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            fetch_all_pages(
                self._core, "listGraphs", GraphList, timeout, path={"namespace": namespace_of(self._core, namespace)}
            )
        )

    def iterate_graphs(self, *, namespace: str | None = None, timeout: float | None = None) -> Iterator[Graph]:
        """Iterate over the items of `list_graphs`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listGraphs",
                GraphList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def create_graph(
        self,
        name: str,
        edge_definitions: Sequence[EdgeDefinition | GraphEdges],
        *,
        orphan_collections: list[str] | Array | None = None,
        integrity: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Graph:
        """Create a graph.

        Groups collections under one name for queries: `GRAPH "network"`. Missing edge collections are created with
        model graph, and others with model document.

        Args:
            name: Its name.
            edge_definitions: Its collections of edges.
            orphan_collections: Collections of entities that need not have edges.
            integrity: Whether both ends of each edge must exist in the collections of its definition. Deleting a vertex
                then deletes its edges. Indexes on `_from` and `_to` are created, and existing edges are validated in
                the background. Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The collection has reached its limit of `limit` indexes. The request does not fit an unfinished
                schema change, or other work on its collections. Nothing was changed.
            AlreadyExists: A graph of this name exists already in the namespace.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return self._run(
            call_operation(
                self._core,
                "createGraph",
                Graph,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=GraphCreate(
                    name=check_name(name, "name"),
                    edge_definitions=cast("Any", edge_definitions),
                    orphan_collections=None if orphan_collections is None else as_builtin(orphan_collections),
                    integrity=integrity,
                ),
                key=idempotency_key,
            )
        )

    def list_saved_queries(self, *, namespace: str | None = None, timeout: float | None = None) -> list[SavedQuery]:
        """List the saved queries of a namespace.

        In the order of their names.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listSavedQueries",
                SavedQueryList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    def iterate_saved_queries(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> Iterator[SavedQuery]:
        """Iterate over the items of `list_saved_queries`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listSavedQueries",
                SavedQueryList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def save_query(
        self,
        name: str,
        query: str,
        *,
        title: str | None = None,
        params: dict[str, Any] | None = None,
        view: QueryView | None = None,
        language: SavedQueryLanguage | None = None,
        if_version: int | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> SavedQuery:
        """Create or replace a saved query.

        It is visible to all readers of the namespace. A custom role with `save_queries` saves queries that only their
        owner runs. The query is neither validated nor run.

        Args:
            name: The name of the saved query.
            query: Its text.
            title: Its display title. Default: its name.
            params: The initial values of its bind parameters.
            view: Its preferred view. Default: a table.
            language: Its language. In SQL, `params` has the value of `$name` under `name`. Default: aql.
            if_version: Fail with precondition_failed unless the saved query has this `version`; 0 requires that there
                is none.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The namespace has reached its limit of saved queries. The request does not fit an unfinished
                schema change, or other work on its collections. Nothing was changed.
            PreconditionFailed: If-Match or If-None-Match failed when the write was applied, or If-Match failed on a
                read. `version` is the current version, or null if there is no entity.
        """
        return self._run(
            call_operation(
                self._core,
                "saveQuery",
                SavedQuery,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "name": check_name(name, "name")},
                body=QueryToSave(
                    query=query,
                    title=title,
                    params=None if params is None else encode_values(params, "params"),
                    view=None
                    if view is None
                    else check_choice(view, "view", ("table", "json", "chart", "graph", "map")),
                    language=None if language is None else check_choice(language, "language", ("aql", "sql")),
                    if_version=if_version,
                ),
                key=idempotency_key,
            )
        )

    def drop_saved_query(
        self,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop a saved query.

        Nothing else changes.

        Args:
            name: The name of the saved query.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no saved query of this name in the namespace.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropSavedQuery",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "name": check_name(name, "name")},
                key=idempotency_key,
            )
        )
        return answer.dropped

    def get_graph(self, name: str, *, namespace: str | None = None, timeout: float | None = None) -> Graph:
        """Describe a graph.

        Returns its collections and, if it has integrity, whether its existing edges are valid.

        Args:
            name: The name of the graph.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no graph of this name in the namespace.
        """
        return self._run(
            call_operation(
                self._core,
                "getGraph",
                Graph,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "graph": check_name(name, "name")},
            )
        )

    def drop_graph(
        self,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop a graph.

        Its collections and their data are kept.

        Args:
            name: The name of the graph.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no graph of this name in the namespace.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropGraph",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "graph": check_name(name, "name")},
                key=idempotency_key,
            )
        )
        return answer.dropped

    def downsample_points(
        self,
        collection: str,
        into: str,
        every: str,
        aggregates: list[str] | Array,
        *,
        start: Any | None = None,
        end: Any | None = None,
        by: list[str] | Array | None = None,
        zone: str | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> int:
        """Downsample points into another collection.

        Appends one point per series and window to `into`, which is created if automatic creation is enabled. Only whole
        windows are computed, so repeating the request changes only windows that have gained points. After a failure,
        some points may have been written. A window that starts before the retention of `collection` does not overwrite
        a value in `into`.

        Args:
            collection: A collection of model timeseries.
            into: The target collection, a different one in the same namespace.
            every: The window length: `5m`, `1h`, `1d`.
            aggregates: The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`,
                `last`, `stddev`, or a percentile like `p99`. `usage` becomes `usage_avg`.
            start: A time in the first window: milliseconds, an ISO 8601 string, or a relative time such as `-1h`.
                Default: the first point.
            end: A time in the window after the last, in the same forms. By default all later points are included.
            by: The tags to group series by. Default: no grouping.
            zone: The time zone that windows align to. Default: UTC.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "downsamplePoints",
                PointsAppended,
                timeout,
                body=PointsDownsampling(
                    collection=check_name(collection, "collection"),
                    into=check_name(into, "into"),
                    every=every,
                    aggregates=as_builtin(aggregates),
                    from_=start,
                    to=end,
                    by=None if by is None else as_builtin(by),
                    zone=zone,
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return answer.points

    def list_downsampling_rules(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> list[DownsamplingRule]:
        """List the downsampling rules of a namespace.

        In the order of their targets, each with its last run, its lag and its last error.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listDownsamplingRules",
                DownsamplingRuleList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    def iterate_downsampling_rules(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> Iterator[DownsamplingRule]:
        """Iterate over the items of `list_downsampling_rules`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listDownsamplingRules",
                DownsamplingRuleList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def create_downsampling_rule(
        self,
        collection: str,
        into: str,
        every: str,
        aggregates: list[str] | Array,
        *,
        by: list[str] | Array | None = None,
        zone: str | None = None,
        interval_s: int | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> DownsamplingRule:
        """Keep a collection up to date with aggregates of another.

        A job downsamples the existing points at once. Every `interval_s` it then recomputes the windows that have
        gained points, however late. A window that starts before the retention of `collection` does not overwrite a
        value in `into`.

        `into` is created if it is missing, and can have one rule. Repeating the request changes only `interval_s`.

        Args:
            collection: A collection of model timeseries.
            into: The target collection, a different one in the same namespace.
            every: The window length: `5m`, `1h`, `1d`.
            aggregates: The aggregates to store per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`,
                `last`, `stddev`, or a percentile like `p99`. `usage` becomes `usage_avg`.
            by: The tags to group series by. Default: no grouping.
            zone: The time zone that windows align to. Default: UTC.
            interval_s: The seconds between runs. Default: the window length, but at least a minute and at most an hour.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: A different downsampling rule already writes to this collection. The request does not fit an
                unfinished schema change, or other work on its collections. Nothing was changed.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return self._run(
            call_operation(
                self._core,
                "createDownsamplingRule",
                DownsamplingRule,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=DownsamplingRuleToCreate(
                    collection=check_name(collection, "collection"),
                    into=check_name(into, "into"),
                    every=every,
                    aggregates=as_builtin(aggregates),
                    by=None if by is None else as_builtin(by),
                    zone=zone,
                    interval_s=interval_s,
                ),
                key=idempotency_key,
            )
        )

    def drop_downsampling_rule(
        self,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop a downsampling rule.

        Both collections keep their points.

        Args:
            name: The collection that the rule writes to.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: No downsampling rule writes to this collection.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "dropDownsamplingRule",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "into": check_name(name, "name")},
                key=idempotency_key,
            )
        )
        return answer.dropped

    def running_queries(self, *, timeout: float | None = None) -> QueryList:
        """List the running queries.

        Covers all responding nodes; `missing` lists the others.
        """
        return self._run(call_operation(self._core, "queryRunning", QueryList, timeout))

    def stop_query(self, query_id: str, *, timeout: float | None = None) -> QueryStopped:
        """Stop a query.

        The query's caller gets query_stopped. `stopped` is false if the query was not running. A caller that supplied
        its own query id can stop the query before its first response.

        Args:
            query_id: The id of the query.
        """
        return self._run(
            call_operation(
                self._core,
                "queryStop",
                QueryStopped,
                timeout,
                path={"query_id": check_text(query_id, "query_id", r"^[A-Za-z0-9._-]+\Z")},
            )
        )

    def detached_queries(self, *, timeout: float | None = None) -> DetachedQueryList:
        """List the running and recently finished detached queries.

        A query stays listed for an hour after its end, also if its node restarts. `missing` lists the nodes that did
        not respond.
        """
        return self._run(call_operation(self._core, "listDetachedQueries", DetachedQueryList, timeout))

    def start_query(
        self,
        query: str,
        *,
        params: dict[str, Any] | None = None,
        max_runtime_ms: int | None = None,
        memory_limit: int | None = None,
        fail_on_warning: bool | None = None,
        atomic: bool | None = None,
        in_batches: bool | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> DetachedQuery:
        """Start a query that runs detached from its connection.

        Any node reports its status, returns its rows and stops it, by its id. Errors of the query itself appear in its
        status.

        Args:
            query: The AQL query.
            params: Its bind parameters.
            max_runtime_ms: The limit on execution time in milliseconds. Default: a day.
            memory_limit: The memory limit in bytes.
            fail_on_warning: Whether a warning fails the query.
            atomic: Whether the query is one strictly serializable transaction. Default: false.
            in_batches: Whether a statement of more than 10,000 documents or 8 MiB commits batch by batch, at any size,
                if it has one operation whose writes are independent. A failure then leaves the earlier batches written.
                Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed. The write with this Idempotency-Key was applied, but an undo or a revert has taken back all
                or some of it. It was not applied again.
        """
        return self._run(
            call_operation(
                self._core,
                "startQuery",
                DetachedQuery,
                timeout,
                body=DetachedQueryRequest(
                    query=query,
                    params=None if params is None else encode_values(params, "params"),
                    namespace=namespace_of(self._core, namespace),
                    options=DetachedQueryOptions(
                        max_runtime_ms=max_runtime_ms,
                        memory_limit=memory_limit,
                        fail_on_warning=fail_on_warning,
                        atomic=atomic,
                        in_batches=in_batches,
                    ),
                ),
                key=idempotency_key,
            )
        )

    def query_status(self, query_id: str, *, timeout: float | None = None) -> DetachedQuery:
        """Get the progress or the outcome of a detached query.

        The outcome is replicated, so it outlasts the node that ran the query.

        Args:
            query_id: The id of the query.

        Raises:
            NotFound: There is no detached query with this id.
        """
        return self._run(
            call_operation(
                self._core,
                "getDetachedQuery",
                DetachedQuery,
                timeout,
                path={"query_id": check_text(query_id, "query_id", r"^[A-Za-z0-9._-]+\Z")},
            )
        )

    def query_rows(self, query_id: str, *, timeout: float | None = None) -> list[Any]:
        """Get the rows of a detached query that has succeeded.

        Only for the user who started it. Its node keeps them for up to an hour.

        Args:
            query_id: The id of the query.

        Raises:
            NotFound: There is no detached query with this id.
            Conflict: The detached query has no rows to return.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listDetachedQueryRows",
                DetachedQueryRows,
                timeout,
                path={"query_id": check_text(query_id, "query_id", r"^[A-Za-z0-9._-]+\Z")},
            )
        )

    def iterate_query_rows(self, query_id: str, *, timeout: float | None = None) -> Iterator[Any]:
        """Iterate over the items of `query_rows`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listDetachedQueryRows",
                DetachedQueryRows,
                timeout,
                path={"query_id": check_text(query_id, "query_id", r"^[A-Za-z0-9._-]+\Z")},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def slow_queries(self, *, timeout: float | None = None) -> QueryList:
        """List recent slow queries.

        Queries that took longer than `query.slow_s`, latest first, from all responding nodes; `missing` lists the
        others. Each is also in its node's log. `statements` groups them by normalized statement, and suggests indexes.
        """
        return self._run(call_operation(self._core, "querySlow", QueryList, timeout))

    def create_export(
        self,
        query: str,
        *,
        params: dict[str, Any] | None = None,
        format: ExportFormat | None = None,
        file_name: str | None = None,
        separator: str | None = None,
        decimal: str | None = None,
        memory_limit: int | None = None,
        language: SavedQueryLanguage | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> FileExport:
        """Create a download URL for a query's rows.

        The query starts at once, and errors before its first rows are returned here. Queries that write are rejected.
        The URL is valid for one download from the responding node, which must start within a minute.

        Args:
            query: The query.
            params: The values of its parameters.
            format: The format of the file. Default: ndjson.
            file_name: The download's file name. Default: `export`, with the format as extension.
            separator: The CSV separator: a comma, semicolon, bar or tab. Default: a comma.
            decimal: The decimal mark in CSV. Default: a point.
            memory_limit: The query's memory limit in bytes.
            language: The language of the query. In SQL, `params` has the value of `$name` under `name`. Default: aql.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            QueryError: The query was cancelled.
        """
        return self._run(
            call_operation(
                self._core,
                "createExport",
                FileExport,
                timeout,
                body=ExportRequest(
                    query=query,
                    params=None if params is None else encode_values(params, "params"),
                    format=None if format is None else check_choice(format, "format", ("json", "ndjson", "csv")),
                    file_name=file_name,
                    separator=None if separator is None else check_text(separator, "separator", r"^[,;|\t]\Z"),
                    decimal=None if decimal is None else check_text(decimal, "decimal", r"^[.,]\Z"),
                    memory_limit=memory_limit,
                    language=None if language is None else check_choice(language, "language", ("aql", "sql")),
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )

    def create_import(
        self, file_name: str, size: int, *, allow_empty: bool | None = None, timeout: float | None = None
    ) -> FileImport:
        """Create a file import.

        The response gives the size and number of the parts to upload.

        Args:
            file_name: The file's name.
            size: Its size in bytes. An empty file is rejected unless that is allowed.
            allow_empty: Whether a file without rows, such as the export of an empty collection, is valid.

        Raises:
            Conflict: The node cannot accept this file.
        """
        return self._run(
            call_operation(
                self._core,
                "createImport",
                FileImport,
                timeout,
                body=ImportToCreate(file_name=file_name, size=size, allow_empty=allow_empty),
            )
        )

    def get_import(self, import_id: str, *, max_wait_ms: int = 0, timeout: float | None = None) -> FileImport:
        """Get the status of an import.

        Includes its preview, questions or progress, depending on its state.

        Args:
            import_id: The id of the import, as received.
            max_wait_ms: How many milliseconds to wait for a `reading` or `loading` import to finish.

        Raises:
            NotFound: The import does not exist or has expired.
        """
        return self._run(
            call_operation(
                self._core,
                "getImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                query={"max_wait_ms": max_wait_ms},
            )
        )

    def delete_import(self, import_id: str, *, timeout: float | None = None) -> FileImport:
        """Delete an import and its file.

        Cancels any work in progress. Stored rows are kept.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: The import does not exist or has expired.
        """
        return self._run(
            call_operation(
                self._core,
                "deleteImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    def send_import_part(self, import_id: str, part: int, data: str, *, timeout: float | None = None) -> FileImport:
        """Upload a part of an import's file.

        Parts may be sent in any order, concurrently and repeatedly. Once complete, the file is immutable.

        Args:
            import_id: The id of the import, as received.
            part: Which part it is, from 0.
            data: Its bytes in base64: the import's part size, or the remainder for the last part.

        Raises:
            NotFound: The import does not exist or has expired.
            Conflict: The import's state does not allow this operation. The node cannot accept this file.
        """
        return self._run(
            call_operation(
                self._core,
                "sendImportPart",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                body=ImportPart(part=part, data=data),
            )
        )

    def preview_import(
        self,
        import_id: str,
        *,
        key: list[str] | Array | None = None,
        edge_from: str | None = None,
        edge_to: str | None = None,
        on_duplicate: ImportDuplicates | None = None,
        table: bool | None = None,
        model: Model | None = None,
        reject_faulty: bool | None = None,
        format: ImportFormat | None = None,
        encoding: str | None = None,
        separator: str | None = None,
        header: int | None = None,
        last_row: int | None = None,
        decimal: str | None = None,
        dates: str | None = None,
        types: dict[str, Any] | None = None,
        nulls: list[str] | Array | None = None,
        sheet: str | None = None,
        records: str | None = None,
        staged: bool | None = None,
        timeout: float | None = None,
    ) -> FileImport:
        """Start previewing an import.

        Reads the whole file and writes nothing. The import is `reading`, then `previewed`, `unclear` or `failed`. A
        preview with different options replaces one in progress.

        Args:
            import_id: The id of the import, as received.
            key: The columns that form each document's key. Default: its `_key` or `_id`, or else a uuid derived from
                the row.
            edge_from: To create edges, the source column; `airports/origin` means that it holds keys of airports.
            edge_to: The target column of edges, in the same form. Both must be given.
            on_duplicate: How to handle an existing key. By default the row is rejected.
            table: Whether a new collection gets a schema with these columns and types.
            model: The model of a new collection. Default: graph for edges, timeseries for points, relational for a
                table, else document.
            reject_faulty: Whether to reject malformed rows without asking.
            format: The file format, if name and content are ambiguous.
            encoding: The text encoding, such as cp1250 or shift_jis.
            separator: The cell separator; the word tab for a tab.
            header: The header row, from 1; 0 if there is none.
            last_row: The last row to import.
            decimal: The decimal mark, a point or a comma.
            dates: The order in dates such as 1/2/2024: `day-first`, `month-first` or `year-first`.
            types: Column types by name: text, number, fraction, boolean, date or json.
            nulls: Null markers, besides empty cells.
            sheet: The sheet of a workbook.
            records: The member of a JSON object that has the records.
            staged: Whether to load a new collection as sorted files, without change events, and give it its name only
                when it is complete. It needs the role admin.

        Raises:
            NotFound: The import does not exist or has expired.
            Conflict: The import's state does not allow this operation.
        """
        return self._run(
            call_operation(
                self._core,
                "previewImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                body=ImportToPreview(
                    options=ImportSettings(
                        key=None if key is None else as_builtin(key),
                        edge_from=edge_from,
                        edge_to=edge_to,
                        on_duplicate=None
                        if on_duplicate is None
                        else check_choice(on_duplicate, "on_duplicate", ("fail", "skip", "replace", "merge")),
                        table=table,
                        model=None
                        if model is None
                        else check_choice(model, "model", ("relational", "document", "graph", "vector", "timeseries")),
                        reject_faulty=reject_faulty,
                        format=None if format is None else check_choice(format, "format", ("csv", "json")),
                        encoding=encoding,
                        separator=separator,
                        header=header,
                        last_row=last_row,
                        decimal=None if decimal is None else check_text(decimal, "decimal", r"^[.,]\Z"),
                        dates=None if dates is None else check_text(dates, "dates", r"^(day|month|year)-first\Z"),
                        types=types,
                        nulls=None if nulls is None else as_builtin(nulls),
                        sheet=sheet,
                        records=records,
                        staged=staged,
                    )
                ),
            )
        )

    def start_import(
        self,
        import_id: str,
        collection: str,
        *,
        key: list[str] | Array | None = None,
        edge_from: str | None = None,
        edge_to: str | None = None,
        on_duplicate: ImportDuplicates | None = None,
        table: bool | None = None,
        model: Model | None = None,
        reject_faulty: bool | None = None,
        format: ImportFormat | None = None,
        encoding: str | None = None,
        separator: str | None = None,
        header: int | None = None,
        last_row: int | None = None,
        decimal: str | None = None,
        dates: str | None = None,
        types: dict[str, Any] | None = None,
        nulls: list[str] | Array | None = None,
        sheet: str | None = None,
        records: str | None = None,
        staged: bool | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> FileImport:
        """Start loading the rows of an import.

        The import is `loading`, then `done`, `unclear` (nothing was written) or `failed`. It is not a transaction.
        Repeating the request has no effect while it is `loading` or `done`; after a failure it stores the missing rows.

        Args:
            import_id: The id of the import, as received.
            collection: The target collection; it is created if missing.
            key: The columns that form each document's key. Default: its `_key` or `_id`, or else a uuid derived from
                the row.
            edge_from: To create edges, the source column; `airports/origin` means that it holds keys of airports.
            edge_to: The target column of edges, in the same form. Both must be given.
            on_duplicate: How to handle an existing key. By default the row is rejected.
            table: Whether a new collection gets a schema with these columns and types.
            model: The model of a new collection. Default: graph for edges, timeseries for points, relational for a
                table, else document.
            reject_faulty: Whether to reject malformed rows without asking.
            format: The file format, if name and content are ambiguous.
            encoding: The text encoding, such as cp1250 or shift_jis.
            separator: The cell separator; the word tab for a tab.
            header: The header row, from 1; 0 if there is none.
            last_row: The last row to import.
            decimal: The decimal mark, a point or a comma.
            dates: The order in dates such as 1/2/2024: `day-first`, `month-first` or `year-first`.
            types: Column types by name: text, number, fraction, boolean, date or json.
            nulls: Null markers, besides empty cells.
            sheet: The sheet of a workbook.
            records: The member of a JSON object that has the records.
            staged: Whether to load a new collection as sorted files, without change events, and give it its name only
                when it is complete. It needs the role admin.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: The import does not exist or has expired.
            Conflict: The import's state does not allow this operation.
        """
        return self._run(
            call_operation(
                self._core,
                "startImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                body=ImportToStart(
                    collection=check_name(collection, "collection"),
                    namespace=namespace_of(self._core, namespace),
                    options=ImportSettings(
                        key=None if key is None else as_builtin(key),
                        edge_from=edge_from,
                        edge_to=edge_to,
                        on_duplicate=None
                        if on_duplicate is None
                        else check_choice(on_duplicate, "on_duplicate", ("fail", "skip", "replace", "merge")),
                        table=table,
                        model=None
                        if model is None
                        else check_choice(model, "model", ("relational", "document", "graph", "vector", "timeseries")),
                        reject_faulty=reject_faulty,
                        format=None if format is None else check_choice(format, "format", ("csv", "json")),
                        encoding=encoding,
                        separator=separator,
                        header=header,
                        last_row=last_row,
                        decimal=None if decimal is None else check_text(decimal, "decimal", r"^[.,]\Z"),
                        dates=None if dates is None else check_text(dates, "dates", r"^(day|month|year)-first\Z"),
                        types=types,
                        nulls=None if nulls is None else as_builtin(nulls),
                        sheet=sheet,
                        records=records,
                        staged=staged,
                    ),
                ),
            )
        )

    def cancel_import(self, import_id: str, *, timeout: float | None = None) -> FileImport:
        """Cancel an import's work in progress.

        The file and the stored rows are kept; there may be a few thousand more rows than were counted.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: The import does not exist or has expired.
        """
        return self._run(
            call_operation(
                self._core,
                "cancelImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    def list_import_rejects(self, import_id: str, *, timeout: float | None = None) -> list[RejectedRow]:
        """List the rejected rows of an import.

        The rows rejected by the latest load, or found invalid by a preview; at most 100,000 rows or 32 MiB.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: The import does not exist or has expired.
        """
        return self._run(
            fetch_all_pages(
                self._core,
                "listImportRejects",
                RejectList,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    def iterate_import_rejects(self, import_id: str, *, timeout: float | None = None) -> Iterator[RejectedRow]:
        """Iterate over the items of `list_import_rejects`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listImportRejects",
                RejectList,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                query={"limit": 1000, "cursor": at},
            ),
            "cursor",
        )

    def list_jobs(self, *, timeout: float | None = None) -> list[Job]:
        """List the unfinished and the recently finished jobs.

        Only those that the caller may see. An operator sees all, without what may quote data.
        """
        answer = self._run(call_operation(self._core, "listJobs", JobList, timeout))
        return answer.items

    def get_job(self, job_id: str, *, timeout: float | None = None) -> Job:
        """Get the progress or the outcome of a job.

        The progress of a job on another node is about two seconds old.

        Args:
            job_id: The id of the job.

        Raises:
            NotFound: There is no job with this id.
        """
        return self._run(
            call_operation(self._core, "getJob", Job, timeout, path={"job_id": check_name(job_id, "job_id")})
        )

    def pause_job(self, job_id: str, *, timeout: float | None = None) -> Job:
        """Pause a job.

        It stops after its current step. It may need more than the role reader; see `actions`.

        Args:
            job_id: The id of the job.

        Raises:
            NotFound: There is no job with this id.
            Conflict: The request does not fit the state of the job. Nothing was changed.
        """
        return self._run(
            call_operation(self._core, "pauseJob", Job, timeout, path={"job_id": check_name(job_id, "job_id")})
        )

    def resume_job(self, job_id: str, *, timeout: float | None = None) -> Job:
        """Resume a paused job.

        A running job is left as it is. It may need more than the role reader; see `actions`.

        Args:
            job_id: The id of the job.

        Raises:
            NotFound: There is no job with this id.
            Conflict: The request does not fit the state of the job. Nothing was changed.
        """
        return self._run(
            call_operation(self._core, "resumeJob", Job, timeout, path={"job_id": check_name(job_id, "job_id")})
        )

    def cancel_job(self, job_id: str, *, timeout: float | None = None) -> Job:
        """Cancel a job.

        It is `canceling` until it has cleaned up. Canceling the first build of an index drops the index. It may need
        more than the role reader; see `actions`.

        Args:
            job_id: The id of the job.

        Raises:
            NotFound: There is no job with this id.
            Conflict: The request does not fit the state of the job. Nothing was changed.
        """
        return self._run(
            call_operation(self._core, "cancelJob", Job, timeout, path={"job_id": check_name(job_id, "job_id")})
        )

    def version(self, *, timeout: float | None = None) -> VersionInfo:
        """Get the server's version and features.

        Returns the server version, API version and features. SDKs should test for features, never for versions.
        `consistency`: followers serve bounded and eventual reads; `sessions`: Themis-Session is supported; `cluster`:
        node, shard and join token operations; `query`: AQL; `names`: named keys, enabled once all nodes of a cluster
        are upgraded.
        """
        return self._run(call_operation(self._core, "getVersion", VersionInfo, timeout))

    def get_login_methods(self, *, timeout: float | None = None) -> LoginMethods:
        """Describe how one can log in.

        For a login page. Passwords always work; `oidc` is present if the node has an `oidc.client_id`.
        """
        return self._run(call_operation(self._core, "getLoginMethods", LoginMethods, timeout))

    def who_am_i(self, *, timeout: float | None = None) -> Caller:
        """Describe the caller and its rights.

        Unless the mode is `enforced`, it also answers without credentials, and every request is allowed whatever the
        grants.
        """
        return self._run(call_operation(self._core, "whoAmI", Caller, timeout))

    def list_users(self, *, timeout: float | None = None) -> list[User]:
        """List the users.

        Lists all users by name, with their grants.
        """
        answer = self._run(call_operation(self._core, "listUsers", UserList, timeout))
        return answer.items

    def create_user(self, name: str, *, password: str | None = None, timeout: float | None = None) -> User:
        """Create a user.

        A new user has no grants. One without a password uses API tokens or a client certificate.

        Args:
            name: Its name.
            password: Its password, if it is to log in.

        Raises:
            Conflict: A user of this name exists already. The cluster has `limit` users, or the user has `limit` grants
                or API tokens.
        """
        return self._run(
            call_operation(
                self._core,
                "createUser",
                User,
                timeout,
                body=UserCreate(
                    name=check_text(
                        name,
                        "name",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                    password=password,
                ),
            )
        )

    def remove_user(self, user: str | None = None, *, name: str | None = None, timeout: float | None = None) -> str:
        """Remove a user.

        Its sessions, tokens and running queries end. Repeating the request returns user_not_found.

        Args:
            user: The name of the user.
            name: An alias of `user`.

        Raises:
            NotFound: There is no user of this name.
            Conflict: The change would leave an enforcing cluster without an admin of all namespaces who can get in.
        """
        user = resolve_alias(user=user, name=name)
        answer = self._run(
            call_operation(
                self._core,
                "removeUser",
                UserRemoved,
                timeout,
                path={
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    )
                },
            )
        )
        return answer.dropped

    def set_password(
        self, user: str, password: str, *, current_password: str | None = None, timeout: float | None = None
    ) -> User:
        """Set the password of a user.

        An admin of all namespaces sets any password; other users set their own, and give the current one. All sessions
        of the user end. API tokens stay valid.

        Args:
            user: The name of the user.
            password: The new password.
            current_password: The current one; an admin of all namespaces may leave it out.

        Raises:
            NotFound: There is no user of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "setPassword",
                User,
                timeout,
                path={
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    )
                },
                body=PasswordChange(password=password, current_password=current_password),
            )
        )

    def set_user_attributes(self, user: str, attributes: UserAttributes, *, timeout: float | None = None) -> User:
        """Replace the attributes of a user.

        The policies of custom roles read them as `@auth.NAME`. A change takes effect as a revocation does.

        Args:
            user: The name of the user.
            attributes: They replace all earlier ones.

        Raises:
            NotFound: There is no user of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "setUserAttributes",
                User,
                timeout,
                path={
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    )
                },
                body=UserAttributesChange(attributes=attributes),
            )
        )

    def list_roles(self, *, namespace: str | None = None, timeout: float | None = None) -> list[CustomRole]:
        """List the custom roles of a namespace.

        In the order of their names.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        answer = self._run(
            call_operation(
                self._core,
                "listRoles",
                CustomRoleList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )
        return answer.items

    def get_role(self, name: str, *, namespace: str | None = None, timeout: float | None = None) -> CustomRole:
        """Show a custom role.

        Its warnings describe the collections as they are now.

        Args:
            name: The name of the custom role.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: The namespace has no role of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "getRole",
                CustomRole,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "role": check_name(name, "name")},
            )
        )

    def set_role(
        self,
        name: str,
        *,
        allow: list[RolePrivilege] | None = None,
        collections: Policies | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> CustomRole:
        """Create or replace a custom role.

        Its holders find only the collections that it names, which need not exist yet. A change keeps the role's grants,
        and ends the queries, cursors, downloads and feeds of its holders. An invalid or too costly condition is
        refused, with its position.

        Args:
            name: The name of the custom role.
            allow: Its privileges in the whole namespace.
            collections: Its policies.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The cluster has `limit` users, or the user has `limit` grants or API tokens.
        """
        return self._run(
            call_operation(
                self._core,
                "setRole",
                CustomRole,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "role": check_name(name, "name")},
                body=RoleDefinition(allow=allow, collections=collections),
            )
        )

    def remove_role(self, name: str, *, namespace: str | None = None, timeout: float | None = None) -> str:
        """Remove a custom role.

        Its grants are revoked, so a later role of this name has none. Repeating the request returns role_not_found.

        Args:
            name: The name of the custom role.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: The namespace has no role of this name.
        """
        answer = self._run(
            call_operation(
                self._core,
                "removeRole",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "role": check_name(name, "name")},
            )
        )
        return answer.dropped

    def explain_access(
        self, user: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> AccessExplanation:
        """Tell what a user may do in a namespace, and why.

        It describes the user's grants, whatever the access mode. The scope of a token can narrow them.

        Args:
            user: The name of the user.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no user of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "explainAccess",
                AccessExplanation,
                timeout,
                path={
                    "namespace": namespace_of(self._core, namespace),
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                },
            )
        )

    def list_grants(self, *, timeout: float | None = None) -> list[Grant]:
        """List the grants.

        Lists the grants in the namespaces of which the caller is an admin, by user.
        """
        answer = self._run(call_operation(self._core, "listGrants", GrantList, timeout))
        return answer.items

    def grant_role(
        self,
        user: str,
        role: str,
        *,
        namespace: str | None = None,
        act_as: bool | None = None,
        timeout: float | None = None,
    ) -> list[Grant]:
        """Give a user a role.

        The caller must be an admin of the namespace; for `*` and for the role operator, of all. Grants add up. They
        name a namespace that need not exist, and end with its drop. A custom role must exist, and is held only in its
        own namespace.

        Args:
            user: The name of the user.
            role: An `AccessRole`, or a custom role of the namespace.
            namespace: The namespace, or `*` for all. Required, except for the role operator.
            act_as: Whether the grant only lets the user act in the role, a custom one, for end users, and gives it no
                rights of its own.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no user of this name. The namespace has no role of this name.
            Conflict: The cluster has `limit` users, or the user has `limit` grants or API tokens.
        """
        answer = self._run(
            call_operation(
                self._core,
                "grantRole",
                GrantList,
                timeout,
                path={
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                    "role": role,
                },
                query={
                    "namespace": None
                    if namespace is None
                    else check_text(namespace, "namespace", r"^(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})\Z"),
                    "act_as": act_as,
                },
            )
        )
        return answer.items

    def revoke_role(
        self,
        user: str,
        role: str,
        *,
        namespace: str | None = None,
        act_as: bool | None = None,
        timeout: float | None = None,
    ) -> list[Grant]:
        """Take a role from a user.

        Removes exactly this grant; the user's others stay. Repeating the request returns grant_not_found.

        Args:
            user: The name of the user.
            role: An `AccessRole`, or a custom role of the namespace.
            namespace: The namespace, or `*` for all. Required, except for the role operator.
            act_as: Whether the grant only lets the user act in the role, a custom one, for end users, and gives it no
                rights of its own.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no user of this name. The user has no grant of exactly this role in this namespace.
            Conflict: The change would leave an enforcing cluster without an admin of all namespaces who can get in.
        """
        answer = self._run(
            call_operation(
                self._core,
                "revokeRole",
                GrantList,
                timeout,
                path={
                    "user": check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                    "role": role,
                },
                query={
                    "namespace": None
                    if namespace is None
                    else check_text(namespace, "namespace", r"^(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})\Z"),
                    "act_as": act_as,
                },
            )
        )
        return answer.items

    def list_tokens(self, *, user: str | None = None, timeout: float | None = None) -> list[AccessToken]:
        """List sessions and API tokens.

        An admin of all namespaces sees everybody's; other users see their own.

        Args:
            user: Only the tokens of this user.

        Raises:
            NotFound: There is no user of this name.
        """
        answer = self._run(
            call_operation(
                self._core,
                "listTokens",
                AccessTokenList,
                timeout,
                query={
                    "user": None
                    if user is None
                    else check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    )
                },
            )
        )
        return answer.items

    def create_token(
        self,
        *,
        user: str | None = None,
        ttl_s: int | None = None,
        namespaces: list[str] | Array | None = None,
        read_only: bool | None = None,
        description: str | None = None,
        saved_query: str | None = None,
        query_parameters: list[str] | Array | None = None,
        timeout: float | None = None,
    ) -> AccessTokenCreated:
        """Create an API token.

        An admin of all namespaces creates tokens for anybody. Other users create their own, but not with a token that
        has a scope or expires sooner. The secret is returned only once. Repeating the request creates another token.

        Args:
            user: Its user. Default: the caller.
            ttl_s: Its lifetime in seconds. Default: 90 days.
            namespaces: Limits it to these namespaces, without any right to the cluster.
            read_only: Limits it to reading.
            description: What it is for.
            saved_query: Limits it to fetching the rows of this saved query, until the query changes. It needs exactly
                one namespace.
            query_parameters: The bind parameters of `saved_query` that its holder may set. Default: none.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no user of this name. There is no saved query of this name in the namespace.
            Conflict: The cluster has `limit` users, or the user has `limit` grants or API tokens.
        """
        return self._run(
            call_operation(
                self._core,
                "createToken",
                AccessTokenCreated,
                timeout,
                body=AccessTokenCreate(
                    user=None
                    if user is None
                    else check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                    ttl_s=ttl_s,
                    namespaces=None if namespaces is None else as_builtin(namespaces),
                    read_only=read_only,
                    description=description,
                    saved_query=None if saved_query is None else check_name(saved_query, "saved_query"),
                    query_parameters=None if query_parameters is None else as_builtin(query_parameters),
                ),
            )
        )

    def revoke_token(self, token_id: str, *, timeout: float | None = None) -> str:
        """Revoke a session or an API token.

        An admin of all namespaces revokes any; other users revoke their own. Repeating the request returns
        token_not_found.

        Args:
            token_id: The id of the token, as listed; not the token itself, which is a secret.

        Raises:
            NotFound: The caller manages no valid session or API token with this id.
            Conflict: The change would leave an enforcing cluster without an admin of all namespaces who can get in.
        """
        answer = self._run(
            call_operation(
                self._core,
                "revokeToken",
                AccessTokenRevoked,
                timeout,
                path={"token_id": check_text(token_id, "token_id", r"^[0-9a-f]{16}\Z")},
            )
        )
        return answer.revoked

    def set_access_mode(self, mode: AccessMode, *, timeout: float | None = None) -> str:
        """Set the access mode of the cluster.

        `enforced` is refused unless an admin of all namespaces has a password, a token or a client certificate.

        Args:
            mode: The mode.

        Raises:
            Conflict: The change would leave an enforcing cluster without an admin of all namespaces who can get in.
        """
        answer = self._run(
            call_operation(
                self._core,
                "setAccessMode",
                AccessState,
                timeout,
                body=AccessSetting(mode=check_choice(mode, "mode", ("open", "observe", "enforced"))),
            )
        )
        return answer.mode

    def list_refusals(self, *, timeout: float | None = None) -> AccessRefusalList:
        """List what was refused, or would have been.

        In the mode `observe` this shows whom `enforced` would lock out. Each node counts in memory, since its start.
        """
        return self._run(call_operation(self._core, "listRefusals", AccessRefusalList, timeout))

    def list_quotas(self, *, timeout: float | None = None) -> list[Quota]:
        """List the quotas, with their usage.

        Lists the namespaces that have a quota, by name: all for an operator, otherwise those that the caller may read.
        """
        answer = self._run(call_operation(self._core, "listQuotas", QuotaList, timeout))
        return answer.items

    def get_quota(self, name: str, *, timeout: float | None = None) -> Quota:
        """Show the quota and the usage of a namespace.

        For operators, and for users who may read the whole namespace. Without a quota, `limits` is empty.

        Args:
            name: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            call_operation(self._core, "getQuota", Quota, timeout, path={"namespace": check_name(name, "name")})
        )

    def set_quota(
        self,
        name: str,
        *,
        stored_bytes: int | None = None,
        collections: int | None = None,
        requests_per_s: int | None = None,
        concurrent_queries: int | None = None,
        remove: list[QuotaLimitName] | None = None,
        timeout: float | None = None,
    ) -> Quota:
        """Set the quota of a namespace.

        A limit that is left out stays as it is. A limit below the usage deletes nothing.

        Args:
            name: The name of the namespace.
            stored_bytes: Bytes of stored data and definitions, counted once however many replicas they have.
            collections: The number of collections.
            requests_per_s: Requests a second, on each node.
            concurrent_queries: Queries that run or wait, on each node.
            remove: The limits to remove.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "setQuota",
                Quota,
                timeout,
                path={"namespace": check_name(name, "name")},
                body=QuotaSetting(
                    stored_bytes=stored_bytes,
                    collections=collections,
                    requests_per_s=requests_per_s,
                    concurrent_queries=concurrent_queries,
                    remove=remove,
                ),
            )
        )

    def clear_quota(self, name: str, *, timeout: float | None = None) -> str:
        """Remove the quota of a namespace.

        It also succeeds if the namespace has none.

        Args:
            name: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        answer = self._run(
            call_operation(self._core, "clearQuota", Dropped, timeout, path={"namespace": check_name(name, "name")})
        )
        return answer.dropped

    def list_audit_events(
        self,
        *,
        namespace: str | None = None,
        user: str | None = None,
        kind: str | None = None,
        operation: str | None = None,
        since: str | None = None,
        until: str | None = None,
        collection: str | None = None,
        limit: int = 100,
        page: str | None = None,
        timeout: float | None = None,
    ) -> AuditPage:
        """Read the audit log.

        Merges the logs of all nodes, the latest event first. An admin of a namespace gets only the events of that
        namespace.

        Args:
            namespace: Only the events of this namespace.
            user: Only the events of this user.
            kind: Only events of this AuditKind.
            operation: Only the events of the operation with this id, or else of those whose ids contain all these
                words, in any case.
            since: Only events at or after this time (RFC 3339).
            until: Only events before this time (RFC 3339).
            collection: Only the events that name a collection of this name.
            limit: The maximum number of items per page. A page may have fewer; only a missing cursor marks the last
                page.
            page: The previous page's `next_page`, as received. Repeat the filters with it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return self._run(
            call_operation(
                self._core,
                "listAuditEvents",
                AuditPage,
                timeout,
                query={
                    "namespace": None if namespace is None else check_name(namespace, "namespace"),
                    "user": user,
                    "kind": kind,
                    "operation": operation,
                    "since": since,
                    "until": until,
                    "collection": None if collection is None else check_name(collection, "collection"),
                    "limit": limit,
                    "page": None if page is None else check_text(page, "page", r"^[A-Za-z0-9_=-]+\Z"),
                },
            )
        )

    def iterate_audit_events(
        self,
        *,
        namespace: str | None = None,
        user: str | None = None,
        kind: str | None = None,
        operation: str | None = None,
        since: str | None = None,
        until: str | None = None,
        collection: str | None = None,
        timeout: float | None = None,
    ) -> Iterator[AuditEvent]:
        """Iterate over the items of `list_audit_events`, which are fetched as they are taken.

        `timeout` applies to each page.
        """
        return iterate_pages(
            self._run,
            lambda at: call_operation(
                self._core,
                "listAuditEvents",
                AuditPage,
                timeout,
                query={
                    "namespace": None if namespace is None else check_name(namespace, "namespace"),
                    "user": user,
                    "kind": kind,
                    "operation": operation,
                    "since": since,
                    "until": until,
                    "collection": None if collection is None else check_name(collection, "collection"),
                    "limit": 1000,
                    "page": at,
                },
            ),
            "next_page",
        )

    def verify_audit_log(self, *, heads: str | None = None, timeout: float | None = None) -> AuditVerification:
        """Verify the hash chains of the audit log.

        Each node reads all its audit files. Whoever can write them can also compute a new chain, so keep the heads
        elsewhere, and pass them in later.

        Args:
            heads: Heads of an earlier verification that the chains must still contain, separated by commas.
        """
        return self._run(
            call_operation(self._core, "verifyAuditLog", AuditVerification, timeout, query={"heads": heads})
        )


class OperationMethods(AdminMethods):
    """All operations."""

    def search(
        self,
        collection: str,
        query: str,
        *,
        fields: dict[str, Any] | None = None,
        analyzer: str | None = None,
        operator: SearchOperator | None = None,
        typos: bool | None = None,
        prefix: bool | None = None,
        synonyms: list[list[str]] | None = None,
        stop_words: list[str] | Array | None = None,
        filter: dict[str, Any] | None = None,
        array_matching: Literal["elements", "whole"] | None = None,
        facets: list[str] | Array | None = None,
        facet_limit: int | None = None,
        highlight: bool | None = None,
        vector: list[float] | Array | None = None,
        vector_field: str | None = None,
        vector_weight: float | None = None,
        metric: VectorMetric | None = None,
        candidates: int | None = None,
        limit: int | None = None,
        offset: int | None = None,
        consistency: ReadLevel | None = None,
        max_lag_ms: int | None = None,
        min_similarity: float | None = None,
        group_by: str | None = None,
        sort: list[str] | Array | None = None,
        projection: dict[str, Any] | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> SearchResponse:
        """Search a collection for what a user typed.

        Returns one page of the best matches, their total, and optionally facets and highlights. It tolerates typos, and
        completes the last word. With `vector`, the ranking by text and the ranking by similarity are fused. The search
        runs as one AQL statement, which the response includes.

        Args:
            collection: The collection.
            query: What the user typed: up to 1,024 words, `"quoted phrases"` that are required, and `-words` that are
                excluded. A blank query matches every document that passes the filter.
            fields: The weight of each path to search, such as `{"title": 3, "reviews[*].text": 1}`; at most 16.
                Default: the attributes of the collection's full-text index, or else the string columns of its schema.
            analyzer: The analyzer, such as `text_de`. Default: that of the collection's full-text index, or else
                `text_en`.
            operator: Whether a match needs any word or all. Default: or.
            typos: Whether a word of 4 letters may have one typo, and a word of 8 letters two. Default: true.
            prefix: Whether the last word may be incomplete, unless a space follows it. Default: true.
            synonyms: Groups of equivalent words or phrases.
            stop_words: Words of the query to ignore.
            filter: The conditions, as for `find`. Default: all documents.
            array_matching: How the filter matches arrays. Default: elements.
            facets: The paths whose values to count among all matches. A path continues into arrays, and a match counts
                once for each distinct value.
            facet_limit: The number of most frequent values of each facet. Default: 10.
            highlight: Whether each hit has the fragments of its fields that match. Default: false.
            vector: A vector to rank by similarity as well. With a blank query, it alone ranks.
            vector_field: The path that has the vectors. Default: `embedding`.
            vector_weight: The weight of the similarity in the combined score, where the text's is 1. Default: 2.
            metric: The similarity metric. Default: cosine.
            candidates: With `vector`, how many of the best documents are matches. All pages of a search need the same
                value. Default: 50, or `limit` if that is more.
            limit: The size of the page. Default: 10.
            offset: The number of hits before the page. Default: 0.
            consistency: The read consistency level. Default: strong.
            max_lag_ms: With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.
            min_similarity: With `vector`, the least similarity by which a document is found: the cosine, the dot
                product, or for `l2` 1 / (1 + distance). A match of the text needs none. Default: any.
            group_by: A dotted path. Of the matches with one value there, only the first is a hit, and `total`,
                `candidates` and the facets count these groups. A match without a value is a group by itself.
            sort: The paths to sort the matches by; a leading `-` means descending. The score breaks ties. Default: by
                score.
            projection: The parts of each document to return, as for `find`: by path, 1 to include it or 0 to exclude
                it, such as `{"embedding": 0}`. Default: whole documents.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            QueryError: The query was cancelled.
        """
        return self._run(
            call_operation(
                self._core,
                "search",
                SearchResponse,
                timeout,
                body=SearchRequest(
                    collection=check_name(collection, "collection"),
                    query=query,
                    fields=fields,
                    analyzer=analyzer,
                    operator=None if operator is None else check_choice(operator, "operator", ("or", "and")),
                    typos=typos,
                    prefix=prefix,
                    synonyms=synonyms,
                    stop_words=None if stop_words is None else as_builtin(stop_words),
                    filter=None if filter is None else encode_filter(filter, "filter"),
                    array_matching=None
                    if array_matching is None
                    else check_choice(array_matching, "array_matching", ("elements", "whole")),
                    facets=None if facets is None else as_builtin(facets),
                    facet_limit=facet_limit,
                    highlight=highlight,
                    vector=None if vector is None else as_builtin(vector),
                    vector_field=vector_field,
                    vector_weight=vector_weight,
                    metric=None if metric is None else check_choice(metric, "metric", ("cosine", "dot", "l2")),
                    candidates=candidates,
                    limit=limit,
                    offset=offset,
                    consistency=None
                    if consistency is None
                    else check_choice(consistency, "consistency", ("strong", "bounded", "eventual", "snapshot")),
                    max_lag_ms=max_lag_ms,
                    min_similarity=min_similarity,
                    group_by=group_by,
                    sort=None if sort is None else as_builtin(sort),
                    projection=projection,
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )

    def next_value(
        self,
        sequence: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> int:
        """Return the next number of a sequence.

        A sequence starts at 1 on first use. Each number is returned once, and is greater than all that were returned
        before the call. A transaction that aborts does not give its numbers back.

        Args:
            sequence: The name of the sequence.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        answer = self._run(
            call_operation(
                self._core,
                "nextValue",
                SequenceValue,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "sequence": check_name(sequence, "sequence")},
                key=idempotency_key,
            )
        )
        return answer.value

    def count_collection(
        self,
        name: str,
        *,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> CollectionCount:
        """Count the entities of a collection.

        Returns the total and the count per shard. Shards are read at slightly different moments.

        Args:
            name: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
        """
        return self._run(
            call_operation(
                self._core,
                "countCollection",
                CollectionCount,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
                read=read_options(self._core, consistency, max_lag_ms),
            )
        )

    def graph_traverse(
        self,
        start_node: str,
        max_depth: int | None = None,
        edge_type: str | None = None,
        *,
        min_depth: int | None = None,
        direction: EdgeDirection | None = None,
        limit: int | None = None,
        ids: bool | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> list[str]:
        """Find the entities reachable from an entity.

        Follows edges from `start` and returns each entity reached once, nearest first, excluding the start. Missing
        entities are omitted, but the traversal continues through them.

        Args:
            start_node: The entity to begin at: its URN, or its collection and key as in `airports/JFK`.
            max_depth: The maximum depth in edges. Default: 3.
            edge_type: The collection of the edges to follow. Default: all collections of model graph in the namespace.
            min_depth: The minimum depth in edges. Default: 1.
            direction: How edges are followed. Default: outbound.
            limit: The maximum number of entities. Default: all; more than 100,000 is an error.
            ids: Whether to return ids such as `airports/JFK` instead of URNs. Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            QueryError: The query was cancelled.
        """
        answer = self._run(
            call_operation(
                self._core,
                "graphTraverse",
                GraphNodes,
                timeout,
                body=GraphTraversal(
                    start=start_node,
                    max_depth=max_depth,
                    edge_type=None if edge_type is None else check_name(edge_type, "edge_type"),
                    min_depth=min_depth,
                    direction=None
                    if direction is None
                    else check_choice(direction, "direction", ("outbound", "inbound", "any")),
                    limit=limit,
                    ids=ids,
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return answer.nodes

    def graph_paths(
        self,
        start: str,
        target: str,
        *,
        k: int | None = None,
        weight: str | None = None,
        edge_type: str | None = None,
        direction: EdgeDirection | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> list[GraphPath]:
        """Find paths between two entities.

        Returns the shortest path from `start` to `target`, or the `k` shortest, best first; no path visits an entity
        twice. With `weight`, paths are ranked by the sum of that edge attribute. Paths through missing entities are
        omitted.

        Args:
            start: Where the paths begin: a URN, or a collection and a key as in `airports/JFK`.
            target: Where they end, likewise.
            k: The maximum number of paths. Default: 1.
            weight: The edge attribute whose sum is minimized; an edge without it weighs 1. By default the number of
                edges is minimized.
            edge_type: The collection of the edges to follow. Default: all collections of model graph in the namespace.
            direction: How edges are followed. Default: outbound.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            QueryError: The query was cancelled.
        """
        answer = self._run(
            call_operation(
                self._core,
                "graphPaths",
                GraphPathList,
                timeout,
                body=GraphPathSearch(
                    start=start,
                    target=target,
                    k=k,
                    weight=weight,
                    edge_type=None if edge_type is None else check_name(edge_type, "edge_type"),
                    direction=None
                    if direction is None
                    else check_choice(direction, "direction", ("outbound", "inbound", "any")),
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return answer.paths

    def vector_search(
        self,
        embedding: list[float] | Array,
        top_k: int | None = None,
        metadata_filter: dict[str, Any] | None = None,
        *,
        collection: str | None = None,
        attribute: str | None = None,
        metric: VectorMetric | None = None,
        recall: float | None = None,
        text: str | None = None,
        text_attribute: str | None = None,
        analyzer: str | None = None,
        text_attributes: list[str] | Array | None = None,
        array_matching: Literal["elements", "whole"] | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> list[VectorMatch]:
        """Find the nearest neighbors of a vector.

        Returns up to `k` documents that match `filter` and whose vectors are nearest to `embedding`. The search sees
        every earlier write, and skips entities without a vector of this dimension. In large collections it is
        approximate: see `recall`. If documents exist but none has a vector of this dimension in `attribute`, it fails
        with `invalid_body`.

        Args:
            embedding: The vector.
            top_k: The maximum number of results. Default: 10.
            metadata_filter: A metadata filter: values by name or path (`address.city`), or comparisons such as
                `{"year": {"$gte": 2020}}` with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and `$nin`. Ranges
                match only values of the bound's type. `$and` and `$or` combine arrays of filters; `$not` negates a
                filter or comparisons. At most 256 comparisons, nested 16 deep. The manual's page "Find and update"
                lists further operators for arrays and strings.
            collection: The collection to search. Default: all collections of model vector.
            attribute: The attribute that has the vectors. Default: `embedding`.
            metric: The similarity metric. Default: cosine.
            recall: The target mean recall; 1 is exact. Default: 0.95. Up to some tens of thousands of vectors, the
                search is always exact.
            text: A full-text query for hybrid search. Vector and BM25 results are merged by reciprocal rank fusion: the
                score is the sum of 1 / (60 + rank) over both lists.
            text_attribute: The attribute for the full-text search. Default: `text`.
            analyzer: The full-text analyzer, such as `text_de`. Default: `text_en`.
            text_attributes: Several attributes for the full-text search, instead of `text_attribute`. Their BM25 scores
                are added.
            array_matching: How the filter matches arrays. Default: elements.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            QueryError: The query was cancelled.
        """
        answer = self._run(
            call_operation(
                self._core,
                "vectorSearch",
                VectorMatches,
                timeout,
                body=VectorSearch(
                    embedding=as_builtin(embedding),
                    k=top_k,
                    filter=None if metadata_filter is None else encode_filter(metadata_filter, "metadata_filter"),
                    collection=None if collection is None else check_name(collection, "collection"),
                    attribute=attribute,
                    metric=None if metric is None else check_choice(metric, "metric", ("cosine", "dot", "l2")),
                    recall=recall,
                    text=text,
                    text_attribute=text_attribute,
                    analyzer=analyzer,
                    text_attributes=None if text_attributes is None else as_builtin(text_attributes),
                    array_matching=None
                    if array_matching is None
                    else check_choice(array_matching, "array_matching", ("elements", "whole")),
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return answer.results

    def query_points(
        self,
        *names: str,
        collection: str | None = None,
        tags: dict[str, Any] | None = None,
        start: Any | None = None,
        end: Any | None = None,
        fields: list[str] | Array | None = None,
        every: str | None = None,
        aggregates: list[str] | Array | None = None,
        fill: Any | None = None,
        by: list[str] | Array | None = None,
        zone: str | None = None,
        unit: TimeUnit | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> list[SeriesFound]:
        """Read raw or aggregated time-series points.

        Returns the points of all series that match `tags`, raw or with `aggregates` per window of `every`. The query
        sees every earlier write.

        Args:
            *names: The collection, or its namespace and the collection.
            collection: A collection of model timeseries.
            tags: The tags that series must have, each with a string or an array of allowed strings. Default: all
                series.
            start: The inclusive start: a number, an ISO 8601 string, or a relative time such as `-1h`. Default: the
                first point.
            end: The exclusive end, in the same forms. By default all later points are included.
            fields: The fields to return. Default: all.
            every: The window length: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Default: one window for the whole
                range.
            aggregates: The aggregates per field and window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`,
                `stddev`, `rate`, `increase`, `delta`, or a percentile like `p99`. `usage` becomes `usage_avg`. Default:
                raw points.
            fill: The value of empty windows: `null`, `previous`, `linear` or a number; `previous` and `linear` look
                beyond `from` and `to`. By default empty windows are omitted.
            by: The tags to group series by; an empty array merges all series. Default: no grouping.
            zone: The time zone that windows align to, such as `Europe/Berlin`. Default: UTC.
            unit: The unit of numeric times in request and response. Default: ms.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands
                for an empty collection.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        namespace, collection = resolve_collection_arguments(names, namespace, collection)
        answer = self._run(
            call_operation(
                self._core,
                "queryPoints",
                PointsFound,
                timeout,
                body=PointsQuery(
                    collection=check_name(collection, "collection"),
                    tags=tags,
                    from_=start,
                    to=end,
                    fields=None if fields is None else as_builtin(fields),
                    every=every,
                    aggregates=None if aggregates is None else as_builtin(aggregates),
                    fill=fill,
                    by=None if by is None else as_builtin(by),
                    zone=zone,
                    unit=None if unit is None else check_choice(unit, "unit", ("s", "ms", "us", "ns")),
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return decode_series(answer.series)

    def query_language(self, *, timeout: float | None = None) -> QueryLanguage:
        """Describe the query language.

        The data that an editor needs for highlighting, completion and help, for this server's version of AQL.
        """
        return self._run(call_operation(self._core, "queryLanguage", QueryLanguage, timeout))

    def admin_topology(self, *, timeout: float | None = None) -> AdminTopology:
        """List the shards for administration.

        Returns each shard's primary, replicas, health, token ranges and key count. The list is wrapped in an object so
        that members can be added. `unreachable` lists the nodes that are down; `key_count_known` is false if a shard's
        keys could not be counted.
        """
        return self._run(call_operation(self._core, "adminTopology", AdminTopology, timeout))

    def admin_metrics(
        self,
        *,
        node_id: str | None = None,
        span: str | None = None,
        nodes: str | None = None,
        timeout: float | None = None,
    ) -> AdminMetrics:
        """Get a node's metrics for a dashboard.

        Returns short series for the last minutes and totals since startup, for the responding node or the one in
        `node_id`. For monitoring use /metrics.

        Args:
            node_id: The node to report on. Default: the responding node.
            span: Adds `history` for this many minutes, hours or days (`15m`, `6h`, `7d`). At most seven days are
                retained.
            nodes: With `all`, `history` covers all nodes, for `span` or else 15 minutes.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return self._run(
            call_operation(
                self._core,
                "adminMetrics",
                AdminMetrics,
                timeout,
                query={
                    "node_id": None if node_id is None else check_name(node_id, "node_id"),
                    "span": None if span is None else check_text(span, "span", r"^[1-9][0-9]{0,4}[mhd]\Z"),
                    "nodes": None if nodes is None else check_text(nodes, "nodes", r"^all\Z"),
                },
            )
        )

    def admin_history(self, *, minutes: int = 15, timeout: float | None = None) -> AdminHistory:
        """Get the metrics history of all nodes.

        For charts without Prometheus. Each node retains its own metrics across restarts: every 5 seconds for 15
        minutes, every minute for 6 hours and every 10 minutes for 7 days. The responding node collects the others';
        `missing` lists those that do not respond in time.

        Args:
            minutes: How far to look back. The finest resolution that covers the span is used.
        """
        return self._run(call_operation(self._core, "adminHistory", AdminHistory, timeout, query={"minutes": minutes}))

    def admin_status(self, *, timeout: float | None = None) -> ClusterStatus:
        """Get the cluster status.

        A summary of node and shard health and metadata availability. `findings` lists problems, most severe first, and
        is empty if there are none.
        """
        return self._run(call_operation(self._core, "adminStatus", ClusterStatus, timeout))

    def admin_nodes(self, *, timeout: float | None = None) -> ClusterNodeList:
        """List the nodes.

        Returns each node's location, health, replica and leader counts, and disk. All nodes are queried concurrently;
        one that does not respond has `reachable: false` and its last reported values.
        """
        return self._run(call_operation(self._core, "adminNodes", ClusterNodeList, timeout))

    def admin_node(self, node_id: str, *, timeout: float | None = None) -> ClusterNodeDetail:
        """Describe a node.

        Returns the node's `admin_nodes` entry and, if it responds, its own report: uptime, peer connections and
        replicas.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return self._run(
            call_operation(
                self._core, "adminNode", ClusterNodeDetail, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    def admin_remove_node(self, node_id: str, *, force: bool = False, timeout: float | None = None) -> NodeRemoved:
        """Remove a node from the cluster.

        Removes the node from the topology permanently: the others reject it, and it can rejoin only with an empty data
        directory. Without `force=true` the node must be drained. With it, its replicas are abandoned and rebuilt
        elsewhere; use that for a permanently lost node. A node with a shard's only voter is never removed. Repeating
        the request returns node_not_found.

        Args:
            node_id: The id of the node.
            force: Whether to remove the node although it still holds replicas.

        Raises:
            NotFound: The cluster has no node of this id.
            Conflict: The node cannot be drained or removed because it holds data that no other node would have;
                `detail` says which. Nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "adminRemoveNode",
                NodeRemoved,
                timeout,
                path={"node_id": check_name(node_id, "node_id")},
                query={"force": force or None},
            )
        )

    def admin_drain_node(self, node_id: str, *, timeout: float | None = None) -> NodeChanged:
        """Drain a node.

        The node becomes `leaving`: it transfers its leaderships, and its replicas are rebuilt on other nodes, one at a
        time per shard, and then removed. It keeps serving meanwhile. The request is idempotent and returns at once; the
        node is drained when all `replicas` counts of `admin_node` are 0.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
            Conflict: The node cannot be drained or removed because it holds data that no other node would have;
                `detail` says which. Nothing was changed.
        """
        return self._run(
            call_operation(
                self._core, "adminDrainNode", NodeChanged, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    def admin_undrain_node(self, node_id: str, *, timeout: float | None = None) -> NodeChanged:
        """Cancel the draining of a node.

        The node is `up` again and keeps its remaining replicas; rebalancing may move others back. The request is
        idempotent.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return self._run(
            call_operation(
                self._core, "adminUndrainNode", NodeChanged, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    def admin_shards(self, *, timeout: float | None = None) -> ClusterShardList:
        """List the shards with their replicas.

        Returns each shard's leader and the progress of its replicas. Only the leader knows that progress: if it does
        not respond, `match` and `lag_entries` are missing. Unresponsive nodes are listed.
        """
        return self._run(call_operation(self._core, "adminShards", ClusterShardList, timeout))

    def admin_shard(self, shard_id: str, *, timeout: float | None = None) -> ClusterShard:
        """Describe a shard.

        Returns the shard's `admin_shards` entry, querying only the nodes with a replica. A replica change is complete
        when `settled` is true.

        Args:
            shard_id: The id of the shard. `metadata` is the Raft group of embedded metadata.

        Raises:
            NotFound: The topology has no shard of this id.
        """
        return self._run(
            call_operation(
                self._core, "adminShard", ClusterShard, timeout, path={"shard_id": check_name(shard_id, "shard_id")}
            )
        )

    def admin_transfer_leader(
        self, shard_id: str, target: str | None = None, *, timeout: float | None = None
    ) -> LeaderTransferred:
        """Transfer the leadership of a shard.

        Transfers it to `target`, or by default to the most current voter. The leader brings that node up to date and
        triggers its election; writes pause briefly and none fails. Returns once the target leads, at once if it already
        does. Automatic balancing may move the leader again.

        Args:
            shard_id: The id of the shard. `metadata` is the Raft group of embedded metadata.
            target: The new leader. Default: the most current voter.

        Raises:
            NotFound: The cluster has no node of this id. The topology has no shard of this id.
            Conflict: Leadership cannot be transferred to this node, or the transfer timed out; `detail` says why. The
                leader is unchanged unless the shard has since elected another.
        """
        return self._run(
            call_operation(
                self._core,
                "adminTransferLeader",
                LeaderTransferred,
                timeout,
                path={"shard_id": check_name(shard_id, "shard_id")},
                body=LeaderTransfer(target=None if target is None else check_name(target, "target")),
            )
        )

    def admin_replace_replica(
        self,
        shard_id: str,
        source: str,
        target: str | None = None,
        *,
        force: bool = False,
        timeout: float | None = None,
    ) -> ShardChanged:
        """Move a replica of a shard to another node.

        The topology records the new placement at once, and the shard then applies it: a learner catches up on `target`,
        the two swap roles in one step (joint consensus), and the replica on `source` is removed. Without `target` the
        cluster chooses a node. The move is complete when `settled` of `admin_shard` is true. It has no effect if
        `target` has already replaced `source`, and is rejected for a leaderless shard unless `force` is true.

        Args:
            shard_id: The id of the shard. `metadata` is the Raft group of embedded metadata.
            source: The node that holds the replica now.
            target: The target node. By default the cluster chooses.
            force: Proceed even if the shard has no leader to copy the data; false by default. Only for a destroyed
                node: data that only it has is lost when it is removed.

        Raises:
            NotFound: The cluster has no node of this id. The topology has no shard of this id.
            Conflict: The requested replica placement is not possible; `detail` says why. Nothing was changed.
        """
        return self._run(
            call_operation(
                self._core,
                "adminReplaceReplica",
                ShardChanged,
                timeout,
                path={"shard_id": check_name(shard_id, "shard_id")},
                body=ReplicaReplacement(
                    source=check_name(source, "source"),
                    target=None if target is None else check_name(target, "target"),
                    force=force or None,
                ),
            )
        )

    def admin_set_replicas(self, replicas: int, *, timeout: float | None = None) -> ReplicasSet:
        """Set the replication factor.

        The cluster adds or removes replicas until each shard has this many voters, limited by the number of nodes.
        Prefer odd numbers: four replicas tolerate no more failures than three. Returns at once; `unsettled` of
        `admin_status` lists the shards still changing.

        Args:
            replicas: The desired number of voters per shard.
        """
        return self._run(
            call_operation(self._core, "adminSetReplicas", ReplicasSet, timeout, body=ReplicasTarget(replicas=replicas))
        )

    def log_in(
        self, user: str, password: str, *, new_password: str | None = None, timeout: float | None = None
    ) -> AccessTokenCreated:
        """Log in with a password.

        Returns a session: a token that lasts 12 hours, and ends earlier with a logout or a new password. Wrong
        passwords are limited per client address. A one-time password, such as that of a new cluster's `admin`, needs
        `new_password`. An SDK client does not adopt the session: to use one, create the client with a user and a
        password.

        Args:
            user: The name.
            password: The password.
            new_password: Replaces the password, which ends the earlier sessions. The request can be repeated.
        """
        return self._run(
            call_operation(
                self._core,
                "logIn",
                AccessTokenCreated,
                timeout,
                body=Login(
                    user=check_text(
                        user,
                        "user",
                        r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?\Z",
                    ),
                    password=password,
                    new_password=new_password,
                ),
            )
        )

    def log_in_with_oidc(
        self, code: str, code_verifier: str, redirect_uri: str, *, timeout: float | None = None
    ) -> OidcToken:
        """Complete a login at the OIDC provider.

        Exchanges an authorization code (PKCE with S256) for the provider's ID token, which then serves as a bearer
        token until it expires. A code works once. The caller must have checked the `state` that came with it.

        Args:
            code: The authorization code.
            code_verifier: What the code challenge was the hash of.
            redirect_uri: As in the request.
        """
        return self._run(
            call_operation(
                self._core,
                "logInWithOidc",
                OidcToken,
                timeout,
                body=OidcLogin(code=code, code_verifier=code_verifier, redirect_uri=redirect_uri),
            )
        )

    def log_out(self, *, timeout: float | None = None) -> str:
        """End the session of this request.

        Without a session, also with an API token, it returns token_not_found.

        Raises:
            NotFound: The caller manages no valid session or API token with this id.
        """
        answer = self._run(call_operation(self._core, "logOut", AccessTokenRevoked, timeout))
        return answer.revoked

    def admin_join_tokens(self, *, timeout: float | None = None) -> list[JoinToken]:
        """List the join tokens.

        Lists the valid tokens by creation time. Their secrets are not stored.
        """
        answer = self._run(call_operation(self._core, "adminJoinTokens", JoinTokenList, timeout))
        return answer.items

    def admin_create_join_token(
        self, *, ttl_s: int | None = None, description: str | None = None, timeout: float | None = None
    ) -> JoinTokenCreated:
        """Create a join token.

        Nodes can join with the token until it expires or is revoked. It is returned only once: the cluster stores its
        hash. Pass it to `themis-server start --join` in a file. Repeating the request creates another token.

        Args:
            ttl_s: Its lifetime in seconds. Default: one day.
            description: What it is for.
        """
        return self._run(
            call_operation(
                self._core,
                "adminCreateJoinToken",
                JoinTokenCreated,
                timeout,
                body=JoinTokenCreate(ttl_s=ttl_s, description=description),
            )
        )

    def admin_revoke_join_token(self, token_id: str, *, timeout: float | None = None) -> str:
        """Revoke a join token.

        No further node can join with it; existing members are unaffected. Repeating the request returns
        join_token_not_found.

        Args:
            token_id: The id of the join token, as listed; not the token itself, which is a secret.

        Raises:
            NotFound: No join token has this id.
        """
        answer = self._run(
            call_operation(
                self._core,
                "adminRevokeJoinToken",
                JoinTokenRevoked,
                timeout,
                path={"token_id": check_name(token_id, "token_id")},
            )
        )
        return answer.revoked
