"""What `AsyncThemisClient` does that is one operation each.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._generated.models import (
    AdminHistory,
    AdminMetrics,
    AdminTopology,
    ClusterNodeDetail,
    ClusterNodeList,
    ClusterShard,
    ClusterShardList,
    ClusterStatus,
    Collection,
    CollectionAlter,
    CollectionCount,
    CollectionCreate,
    CollectionList,
    CollectionOptionsChange,
    CollectionSchema,
    CollectionSchemaChange,
    Dropped,
    EdgeDefinition,
    EdgeDirection,
    ExportFormat,
    ExportRequest,
    FieldSample,
    FileExport,
    FileImport,
    Graph,
    GraphCreate,
    GraphList,
    GraphNodes,
    GraphPath,
    GraphPathList,
    GraphPathSearch,
    GraphTraversal,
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
    IndexType,
    IndexVerified,
    JoinToken,
    JoinTokenCreate,
    JoinTokenCreated,
    JoinTokenList,
    JoinTokenRevoked,
    LeaderTransfer,
    LeaderTransferred,
    Model,
    Namespace,
    NamespaceAlter,
    NamespaceCreate,
    NamespaceList,
    NamespaceOptionsChange,
    NodeChanged,
    NodeRemoved,
    PointsAppended,
    PointsDownsampling,
    PointsFound,
    PointsQuery,
    QueryLanguage,
    QueryList,
    QueryStopped,
    QueryToSave,
    QueryView,
    RejectList,
    RejectedRow,
    ReplicaReplacement,
    ReplicasSet,
    ReplicasTarget,
    SavedQuery,
    SavedQueryList,
    SeriesFound,
    ShardChanged,
    TimeUnit,
    VectorMatch,
    VectorMatches,
    VectorMetric,
    VectorSearch,
    VersionInfo,
)
from typing import Any
from themis.arrays import Array, as_builtin
from themis.calls import call_operation, fetch_all_pages
from themis.methods import AsyncMethods
from themis.options import Consistency, IdempotencyKey, check_choice, check_name, check_text
from themis.points import resolve_collection_arguments, decode_series
from themis.provisioning import or_existing, until_ready
from themis.schemas import Shape, to_json_schema
from themis.arguments import encode_values, namespace_of, read_options

__all__ = ["AsyncOperationMethods"]


class AsyncOperationMethods(AsyncMethods):
    """What takes one operation."""

    async def list_namespaces(self, *, timeout: float | None = None) -> list[Namespace]:
        """List the namespaces.

        In the order of their names, page by page.
        """
        return await self._run(fetch_all_pages(self._core, "listNamespaces", NamespaceList, timeout))

    async def create_namespace(
        self,
        name: str,
        *,
        auto_create_collections: bool | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Namespace:
        """Create a namespace.

        A name that is taken is 409 namespace_exists.

        Args:
            name: Its name.
            auto_create_collections: Whether the first write into an unknown collection creates it. At first as the
                server is configured.

        Raises:
            AlreadyExists: A namespace of this name exists already.
        """
        return await self._run(
            call_operation(
                self._core,
                "createNamespace",
                Namespace,
                timeout,
                body=NamespaceCreate(
                    name=check_name(name, "name"),
                    options=NamespaceOptionsChange(auto_create_collections=auto_create_collections),
                ),
                key=idempotency_key,
            )
        )

    async def get_namespace(self, name: str, *, timeout: float | None = None) -> Namespace:
        """Describe a namespace.

        Answers its options and when it was created.

        Args:
            name: The name of the namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return await self._run(
            call_operation(self._core, "getNamespace", Namespace, timeout, path={"namespace": check_name(name, "name")})
        )

    async def alter_namespace(
        self,
        name: str,
        *,
        auto_create_collections: bool | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Namespace:
        """Change the options of a namespace.

        Options that the body does not name stay as they are.

        Args:
            name: The name of the namespace.
            auto_create_collections: Whether the first write into an unknown collection creates it. At first as the
                server is configured.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return await self._run(
            call_operation(
                self._core,
                "alterNamespace",
                Namespace,
                timeout,
                path={"namespace": check_name(name, "name")},
                body=NamespaceAlter(options=NamespaceOptionsChange(auto_create_collections=auto_create_collections)),
                key=idempotency_key,
            )
        )

    async def drop_namespace(
        self, name: str, *, force: bool = False, idempotency_key: IdempotencyKey = None, timeout: float | None = None
    ) -> str:
        """Drop a namespace.

        Without `force=true` only an empty namespace is dropped; with it, all its collections and their data go too.

        Args:
            name: The name of the namespace.
            force: Whether to drop the collections of the namespace, and their data, with it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NamespaceNotEmpty: The namespace still has collections, and the request did not say force=true.
        """
        answer = await self._run(
            call_operation(
                self._core,
                "dropNamespace",
                Dropped,
                timeout,
                path={"namespace": check_name(name, "name")},
                query={"force": force or None},
                key=idempotency_key,
            )
        )
        return answer.dropped

    async def list_collections(self, *, namespace: str | None = None, timeout: float | None = None) -> list[Collection]:
        """List the collections of a namespace.

        In the order of their names, page by page.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return await self._run(
            fetch_all_pages(
                self._core,
                "listCollections",
                CollectionList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    async def create_collection(
        self,
        name: str,
        model: Model,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        exist_ok: bool = False,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Create a collection.

        The model is fixed for the life of the collection, and its name is unique in the namespace across models: a
        taken name is 409 collection_exists, or collection_model_mismatch if the one there has another model.

        Args:
            name: Its name.
            model: Its model.
            description: What it is for. At first empty.
            cache_max_age_s: How many seconds a client may keep a document without asking. At first 0.
            change_feed: Whether changes are recorded for the change feed. At first true.
            points_retention_days: After how many days the points of its time series go, in UTC; 0 keeps them. At first
                0.
            exist_ok: Whether creating a collection that exists with this model returns it as it is, instead of failing.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            ModelMismatch: The collection exists with another model than the one in the URN or the request; `expected`
                is the model it has.
        """
        return await self._run(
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

    async def get_collection(
        self, name: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> Collection:
        """Describe a collection.

        Answers its model, its options and when it was created.

        Args:
            name: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._run(
            call_operation(
                self._core,
                "getCollection",
                Collection,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
            )
        )

    async def alter_collection(
        self,
        name: str,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Change the options of a collection.

        Options that the body does not name stay as they are. The model cannot be changed.

        Args:
            name: The name of the collection.
            description: What it is for. At first empty.
            cache_max_age_s: How many seconds a client may keep a document without asking. At first 0.
            change_feed: Whether changes are recorded for the change feed. At first true.
            points_retention_days: After how many days the points of its time series go, in UTC; 0 keeps them. At first
                0.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._run(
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
                    )
                ),
                key=idempotency_key,
            )
        )

    async def drop_collection(
        self,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop a collection with its data.

        When it is answered, no read finds an entity of the collection any more; the space is given back in the
        background.

        Args:
            name: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        answer = await self._run(
            call_operation(
                self._core,
                "dropCollection",
                Dropped,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
                key=idempotency_key,
            )
        )
        return answer.dropped

    async def list_indexes(
        self, collection: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> list[Index]:
        """List the indexes of a collection.

        In the order in which they were made, each with how far it is built.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        answer = await self._run(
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

    async def create_index(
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
        wait: bool = False,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Index:
        """Create an index, by which queries find documents without reading all of them.

        It is built in the background while reads and writes go on, and queries use it as soon as it is complete. If the
        same index is there already, that one is answered.

        The fields are names of attributes. A dot leads into an object, and `[*]` to each member of an array: by an
        index over `tags[*]` documents are found with `FILTER "new" IN doc.tags`. Of several fields the first have to be
        asked for values, and the one behind them may be asked for a range.

        Args:
            collection: The name of the collection.
            fields: The attributes by which documents are to be found, the first one first.
            name: Its name. By default it is made of the fields.
            type: Its type. By default persistent.
            sparse: Whether documents are left out in which a field is null or missing. By default they are not.
            unique: Whether no two documents may have the same values. Only false is accepted by now: such an index
                would need writes that are atomic over shards. Keys are unique; a value that must be, can be part of the
                key.
            expire_after_s: For type `ttl`: how many seconds after the moment in its one field a document is deleted.
                The moment is a number of seconds since 1970, or a date as text (ISO 8601). By default 0.
            stored: Further attributes that the entries carry, so that a query which needs no others reads no documents.
            wait: Whether to return only when the index is ready. If the call's timeout passes first, the build goes on.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The collection has an index of this name, and it is another one than the request describes. The
                collection has as many indexes as a collection may have; `limit` is that number.
        """
        return await self._run(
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
                        type=None if type is None else check_choice(type, "type", ("persistent", "ttl", "geo")),
                        sparse=sparse,
                        unique=unique,
                        expire_after_s=expire_after_s,
                        stored=None if stored is None else as_builtin(stored),
                    ),
                    key=idempotency_key,
                ),
                collection,
                wait,
                namespace,
                timeout,
            )
        )

    async def get_index(
        self, collection: str, name: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> Index:
        """Describe an index.

        Answers its fields, and how far it is built.

        Args:
            collection: The name of the collection.
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return await self._run(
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

    async def drop_index(
        self,
        collection: str,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop an index.

        Queries go on without it. Its space is given back in the background.

        Args:
            collection: The name of the collection.
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        answer = await self._run(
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

    async def verify_index(
        self, collection: str, index: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> IndexVerified:
        """Compare an index with the documents.

        Every node reads the collection and the index from its own disks, and says what the index lacks or has too much.
        Reads and writes go on. It takes some seconds for a million documents: give the call enough time. An index that
        is not sound is dropped and made anew.

        Args:
            collection: The name of the collection.
            index: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return await self._run(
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

    async def sample_fields(
        self, collection: str, *, sample: int = 1000, namespace: str | None = None, timeout: float | None = None
    ) -> FieldSample:
        """Look into some documents for the fields that they have.

        Documents of a collection need not be alike. This takes some from all over the collection, and answers which
        fields they have and of which types, the most frequent first. Members of objects have paths (`address.city`),
        and those of arrays a star (`tags[*]`).

        Args:
            collection: The name of the collection.
            sample: How many documents to look into, at most.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._run(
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

    async def get_schema(
        self, collection: str, *, namespace: str | None = None, timeout: float | None = None
    ) -> CollectionSchema:
        """Describe the schema of a collection.

        Answers what documents have to be like, and whether those that were there before are so.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        return await self._run(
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

    async def set_schema(
        self,
        collection: str,
        schema: Shape,
        *,
        primary_key: list[str] | Array | None = None,
        checks: dict[str, Any] | None = None,
        generated: dict[str, Any] | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> CollectionSchema:
        """Say what the documents of a collection have to be like.

        When this is answered, every write is checked, whichever node takes it and whichever way it comes. What was
        there before stays, and is looked at in the background. A schema replaces the one before.

        Args:
            collection: The name of the collection.
            schema: A JSON Schema (2020-12). It refers only to its own parts, by pointer, `$id` or `$anchor`. A
                `default` of an attribute is written where that is missing, at any depth. Patterns are those of
                ECMA-262; `format` asserts nothing by default.
            primary_key: The attributes that the key of a document is made of, so that none is there twice.
            checks: Conditions in AQL by their names, in which NEW is the document: `{"positive": "NEW.price > 0"}`.
            generated: What is made for attributes that are missing: `now`, the moment as text, or `uuid`, a new uuid.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            ModelMismatch: The collection exists with another model than the one in the URN or the request; `expected`
                is the model it has.
        """
        return await self._run(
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
                ),
                key=idempotency_key,
            )
        )

    async def drop_schema(
        self,
        collection: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Let the documents of a collection be as they like.

        Documents stay as they are.

        Args:
            collection: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        answer = await self._run(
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

    async def count_collection(
        self,
        name: str,
        *,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> CollectionCount:
        """Count the entities of a collection.

        Answers the sum and the count of each shard. The shards are asked at slightly different moments.

        Args:
            name: The name of the collection.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._run(
            call_operation(
                self._core,
                "countCollection",
                CollectionCount,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "collection": check_name(name, "name")},
                read=read_options(self._core, consistency, max_lag_ms),
            )
        )

    async def list_graphs(self, *, namespace: str | None = None, timeout: float | None = None) -> list[Graph]:
        """List the graphs of a namespace.

        In the order of their names, page by page.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return await self._run(
            fetch_all_pages(
                self._core, "listGraphs", GraphList, timeout, path={"namespace": namespace_of(self._core, namespace)}
            )
        )

    async def create_graph(
        self,
        name: str,
        edge_definitions: list[EdgeDefinition],
        *,
        orphan_collections: list[str] | Array | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Graph:
        """Create a graph.

        Says which collections belong together, so that a query can name them as one: `GRAPH "network"`. Those that are
        missing are created, of edges with model graph, others with model document.

        Args:
            name: Its name.
            edge_definitions: Its collections of edges.
            orphan_collections: Collections of entities that need not have edges.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            AlreadyExists: A graph of this name exists already in the namespace.
            ModelMismatch: The collection exists with another model than the one in the URN or the request; `expected`
                is the model it has.
        """
        return await self._run(
            call_operation(
                self._core,
                "createGraph",
                Graph,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
                body=GraphCreate(
                    name=check_name(name, "name"),
                    edge_definitions=edge_definitions,
                    orphan_collections=None if orphan_collections is None else as_builtin(orphan_collections),
                ),
                key=idempotency_key,
            )
        )

    async def list_saved_queries(
        self, *, namespace: str | None = None, timeout: float | None = None
    ) -> list[SavedQuery]:
        """List the saved queries of a namespace.

        In the order of their names.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
        """
        return await self._run(
            fetch_all_pages(
                self._core,
                "listSavedQueries",
                SavedQueryList,
                timeout,
                path={"namespace": namespace_of(self._core, namespace)},
            )
        )

    async def save_query(
        self,
        name: str,
        query: str,
        *,
        title: str | None = None,
        params: dict[str, Any] | None = None,
        view: QueryView | None = None,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> SavedQuery:
        """Save a query for later, or change one.

        It is there for everybody who may read the namespace. Nothing checks or runs the text.

        Args:
            name: The name of the saved query.
            query: Its text.
            title: What people call it. Without it, its name.
            params: The values that its parameters begin with.
            view: How its rows are shown. Without it, as a table.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            Conflict: The namespace has as many saved queries as it may have.
        """
        return await self._run(
            call_operation(
                self._core,
                "saveQuery",
                SavedQuery,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "name": check_name(name, "name")},
                body=QueryToSave(
                    query=query,
                    title=title,
                    params=None if params is None else encode_values(self._core, params, "params"),
                    view=None
                    if view is None
                    else check_choice(view, "view", ("table", "json", "chart", "graph", "map")),
                ),
                key=idempotency_key,
            )
        )

    async def drop_saved_query(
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
        """
        answer = await self._run(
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

    async def get_graph(self, name: str, *, namespace: str | None = None, timeout: float | None = None) -> Graph:
        """Describe a graph.

        Answers which collections it consists of.

        Args:
            name: The name of the graph.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no graph of this name in the namespace.
        """
        return await self._run(
            call_operation(
                self._core,
                "getGraph",
                Graph,
                timeout,
                path={"namespace": namespace_of(self._core, namespace), "graph": check_name(name, "name")},
            )
        )

    async def drop_graph(
        self,
        name: str,
        *,
        namespace: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> str:
        """Drop a graph.

        Its collections stay, with all that is in them.

        Args:
            name: The name of the graph.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: There is no graph of this name in the namespace.
        """
        answer = await self._run(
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

    async def graph_traverse(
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
        """Find what can be reached from an entity.

        Follows edges from `start` and answers the entities that it meets, the nearest first, each once and without the
        start. Edges may lead to entities that do not exist; those are left out, and what lies behind them is found.

        Args:
            start_node: The entity to begin at: its URN, or its collection and key as in `airports/JFK`.
            max_depth: How many edges away an entity may be. Without it, 3.
            edge_type: The collection of the edges to follow. Without it, all collections of model graph in the
                namespace.
            min_depth: How many edges away it must be. Without it, 1.
            direction: How edges are followed. Without it, outbound.
            limit: How many entities are answered at most. Without it, all; more than 100,000 are an error.
            ids: Whether entities are answered by collection and key, as in `airports/JFK`, instead of by URN. Without
                it, false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: Somebody has stopped the query.
        """
        answer = await self._run(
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

    async def graph_paths(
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

        Answers the shortest path from `start` to `target`, or the `k` shortest, the best first; no path meets an entity
        twice. With `weight` the best is the one whose edges have the least sum of that attribute. Paths through
        entities that do not exist are left out.

        Args:
            start: Where the paths begin: a URN, or a collection and a key as in `airports/JFK`.
            target: Where they end, likewise.
            k: How many paths are answered at most. Without it, 1.
            weight: The attribute of edges whose sum is to be least; an edge without it weighs 1. Without it, the fewest
                edges are best.
            edge_type: The collection of the edges to follow. Without it, all collections of model graph in the
                namespace.
            direction: How edges are followed. Without it, outbound.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: Somebody has stopped the query.
        """
        answer = await self._run(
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

    async def vector_search(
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
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> list[VectorMatch]:
        """Find the entities whose vectors are nearest to one.

        Compares the vector in an attribute of each document with `embedding`, and answers the nearest that meet
        `filter`, as many as there are up to `k`. What was written before is found; entities without a vector of this
        length are not. Among very many vectors a few of the nearest may be missed: see `recall`. If there are
        documents, but none has a vector of this length in `attribute`, the answer is `invalid_body`.

        Args:
            embedding: The vector.
            top_k: How many are answered at most. Without it, 10.
            metadata_filter: What the documents must have: values by names or paths (`address.city`), or objects of
                comparisons: `{"year": {"$gte": 2020}}` with `$eq`, `$ne`, `$gt`, `$gte`, `$lt`, `$lte`, `$in` and
                `$nin`. Ranges match only values of the bound's type. `$and` and `$or` join arrays of filters, `$not`
                negates a filter or comparisons. At most 256 comparisons, nested 16 deep.
            collection: Where to look. Without it, in all collections of model vector.
            attribute: The attribute that has the vectors. Without it, `embedding`.
            metric: How two vectors are compared. Without it, cosine.
            recall: Which part of the nearest has to be found on average: with 1 all of them. Without it, 0.95. Up to
                some ten thousand vectors all are found in any case.
            text: Words to look for as well. The nearest and the best by BM25 are then merged by their ranks: the score
                is the sum of 1 / (60 + rank) over both lists.
            text_attribute: The attribute that has the texts. Without it, `text`.
            analyzer: What makes words of texts, such as `text_de`. Without it, `text_en`.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: Somebody has stopped the query.
        """
        answer = await self._run(
            call_operation(
                self._core,
                "vectorSearch",
                VectorMatches,
                timeout,
                body=VectorSearch(
                    embedding=as_builtin(embedding),
                    k=top_k,
                    filter=None
                    if metadata_filter is None
                    else encode_values(self._core, metadata_filter, "metadata_filter"),
                    collection=None if collection is None else check_name(collection, "collection"),
                    attribute=attribute,
                    metric=None if metric is None else check_choice(metric, "metric", ("cosine", "dot", "l2")),
                    recall=recall,
                    text=text,
                    text_attribute=text_attribute,
                    analyzer=analyzer,
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )
        return answer.results

    async def downsample_points(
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
        """Keep what points come to by windows of time, in another collection.

        Appends one point for each series and window to `into`, which is made where it may be. Only whole windows are
        taken, so repeating it changes nothing but the windows that have got more points since. If it fails, some of the
        points may be written. A window that begins before the retention of `collection` does not replace what `into`
        has of it.

        Args:
            collection: A collection of model timeseries.
            into: Another one, in the same namespace.
            every: How long windows are: `5m`, `1h`, `1d`.
            aggregates: What is kept of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`, `last`,
                `stddev`, or a percentile like `p99`. `usage` becomes `usage_avg`.
            start: A time in the first window: milliseconds, a text as ISO 8601 has it, or one like `-1h`. Without it,
                from the first point on.
            end: A time in the window behind the last, likewise. Without it, up to the last point.
            by: The tags by which series are taken together. Without it, each stays alone.
            zone: The time zone by whose clock windows begin. Without it, UTC.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            ModelMismatch: The collection exists with another model than the one in the URN or the request; `expected`
                is the model it has.
        """
        answer = await self._run(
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

    async def query_points(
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
        """Read points of time series, or what they come to by windows of time.

        Answers the points of all series that have `tags`, as they are, or with `aggregates` one point for each window
        of `every`. What was written before is found.

        Args:
            *names: The collection, or its namespace and the collection.
            collection: A collection of model timeseries.
            tags: What the series must have: by the name of each tag a text, or an array of texts of which it is one.
                Without it, all.
            start: The first time: a number, a text as ISO 8601 has it, or one like `-1h`, for an hour ago. Without it,
                from the first point on.
            end: The time behind the last, likewise. Without it, up to the last point.
            fields: The fields that are wanted. Without it, all.
            every: How long windows are: `30s`, `5m`, `1h`, `1d`, `1w`, `1mo`, `1y`. Without it, one window for the
                whole time.
            aggregates: What is answered of each field in each window: `avg`, `min`, `max`, `sum`, `count`, `first`,
                `last`, `stddev`, `rate`, `increase`, `delta`, or a percentile like `p99`. The answer has `usage_avg` of
                `usage`. Without it, the points as they are.
            fill: What windows without points have: `null`, `previous`, `linear` or a number; `previous` and `linear`
                look beyond `from` and `to`. Without it, they are left out.
            by: The tags by which series are taken together; an empty one makes one series of all. Without it, each
                stays alone.
            zone: The time zone by whose clock windows begin, such as `Europe/Berlin`. Without it, UTC.
            unit: What a number stands for that is a time, here and in the answer. Without it, ms.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            ModelMismatch: The collection exists with another model than the one in the URN or the request; `expected`
                is the model it has.
        """
        namespace, collection = resolve_collection_arguments(names, namespace, collection)
        answer = await self._run(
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

    async def running_queries(self, *, timeout: float | None = None) -> QueryList:
        """List the queries that run now.

        Those of all nodes that answer; `missing` names the others.
        """
        return await self._run(call_operation(self._core, "queryRunning", QueryList, timeout))

    async def stop_query(self, query_id: str, *, timeout: float | None = None) -> QueryStopped:
        """Stop a query.

        Whoever waits for it is answered query_stopped. `stopped` is false if there was no such query any more. A caller
        that gave its query an id of its own can stop it before it has answered.

        Args:
            query_id: The id of the query.
        """
        return await self._run(
            call_operation(
                self._core,
                "queryStop",
                QueryStopped,
                timeout,
                path={"query_id": check_text(query_id, "query_id", r"^[A-Za-z0-9._-]+\Z")},
            )
        )

    async def slow_queries(self, *, timeout: float | None = None) -> QueryList:
        """List the slowest queries of late.

        Of each node that answers those that took longer than `query.slow_s`, the latest first; `missing` names the
        nodes that did not answer. Each is in the log of its node, too.
        """
        return await self._run(call_operation(self._core, "querySlow", QueryList, timeout))

    async def query_language(self, *, timeout: float | None = None) -> QueryLanguage:
        """Ask for the words of the language.

        What an editor needs to highlight, complete and explain, as this server understands it.
        """
        return await self._run(call_operation(self._core, "queryLanguage", QueryLanguage, timeout))

    async def create_export(
        self,
        query: str,
        *,
        params: dict[str, Any] | None = None,
        format: ExportFormat | None = None,
        file_name: str | None = None,
        separator: str | None = None,
        decimal: str | None = None,
        memory_limit: int | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> FileExport:
        """Get an address at which the rows of a query are a file.

        The query begins at once, and what is wrong with it up to its first rows is answered here. One that writes is
        refused. The address is good for one download from the node that answered, which has to begin within a minute.

        Args:
            query: The text in AQL.
            params: The values of its parameters.
            format: The format of the file. Without it, ndjson.
            file_name: What a browser calls the file. Without it, `export` and the format.
            separator: What stands between the cells of CSV: a comma, a semicolon, a bar or a tab. Without it, a comma.
            decimal: The decimal mark in CSV. Without it, a point.
            memory_limit: How many bytes of memory the query may take.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: Somebody has stopped the query.
        """
        return await self._run(
            call_operation(
                self._core,
                "createExport",
                FileExport,
                timeout,
                body=ExportRequest(
                    query=query,
                    params=None if params is None else encode_values(self._core, params, "params"),
                    format=None if format is None else check_choice(format, "format", ("json", "ndjson", "csv")),
                    file_name=file_name,
                    separator=None if separator is None else check_text(separator, "separator", r"^[,;|\t]\Z"),
                    decimal=None if decimal is None else check_text(decimal, "decimal", r"^[.,]\Z"),
                    memory_limit=memory_limit,
                    namespace=namespace_of(self._core, namespace),
                ),
            )
        )

    async def create_import(self, file_name: str, size: int, *, timeout: float | None = None) -> FileImport:
        """Announce a file that is to be imported.

        The answer says in which parts to send it.

        Args:
            file_name: What the file is called.
            size: How many bytes it has. An empty file is refused.

        Raises:
            Conflict: The node does not take this file.
        """
        return await self._run(
            call_operation(
                self._core, "createImport", FileImport, timeout, body=ImportToCreate(file_name=file_name, size=size)
            )
        )

    async def get_import(self, import_id: str, *, max_wait_ms: int = 0, timeout: float | None = None) -> FileImport:
        """Tell how far an import is.

        With its preview, its questions or what became of its rows, as its state has them.

        Args:
            import_id: The id of the import, as received.
            max_wait_ms: While it is `reading` or `loading`, how many milliseconds to wait for the end of that before
                answering.

        Raises:
            NotFound: There is no import of this id (any more).
        """
        return await self._run(
            call_operation(
                self._core,
                "getImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                query={"max_wait_ms": max_wait_ms},
            )
        )

    async def delete_import(self, import_id: str, *, timeout: float | None = None) -> FileImport:
        """Delete an import and its file.

        What it does is cancelled. Rows that are stored stay.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: There is no import of this id (any more).
        """
        return await self._run(
            call_operation(
                self._core,
                "deleteImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    async def send_import_part(
        self, import_id: str, part: int, data: str, *, timeout: float | None = None
    ) -> FileImport:
        """Send a part of the file of an import.

        Parts may be sent in any order, at the same time, and again. Once all are there, the file does not change any
        more.

        Args:
            import_id: The id of the import, as received.
            part: Which part it is, from 0.
            data: Its bytes in base64: as many as the import says, in the last part the rest.

        Raises:
            NotFound: There is no import of this id (any more).
            Conflict: The import is not in a state in which this can be done. The node does not take this file.
        """
        return await self._run(
            call_operation(
                self._core,
                "sendImportPart",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
                body=ImportPart(part=part, data=data),
            )
        )

    async def preview_import(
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
        timeout: float | None = None,
    ) -> FileImport:
        """Begin to find out what the file of an import becomes.

        All of the file is read, and nothing is written. The import is `reading`, and then `previewed`, `unclear` or
        `failed`. A preview with other options takes the place of one that is under way.

        Args:
            import_id: The id of the import, as received.
            key: The columns that name each document. Without them its `_key` or `_id` does, else a uuid made from the
                row.
            edge_from: To make edges, the column with their beginnings; `airports/origin` says that it has keys of
                airports.
            edge_to: The column with the ends of edges, likewise. The two go together.
            on_duplicate: What happens if another document has the key. Without it, the row is rejected.
            table: Whether a new collection takes only rows with these columns, and of their types.
            model: The model of a new collection. Without it, graph for edges, timeseries for points, relational for a
                table, else document.
            reject_faulty: Whether rows that do not fit the table are rejected without a question.
            format: What the file is, if neither name nor content tell.
            encoding: How its text is written, such as cp1250 or shift_jis.
            separator: What stands between cells; the word tab for a tab.
            header: The row with the names of the columns, from 1; 0 if there is none.
            last_row: The row below which all is left out.
            decimal: The decimal mark, a point or a comma.
            dates: How 1/2/2024 is meant: `day-first`, `month-first` or `year-first`.
            types: What columns are, by their names: text, number, fraction, boolean, date or json.
            nulls: What stands for no value, beside empty cells.
            sheet: The sheet of a workbook.
            records: The member of a JSON object that has the records.

        Raises:
            NotFound: There is no import of this id (any more).
            Conflict: The import is not in a state in which this can be done.
        """
        return await self._run(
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
                    )
                ),
            )
        )

    async def start_import(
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
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> FileImport:
        """Begin to store the rows of the file of an import.

        The import is `loading`, and then `done`, `unclear` (nothing was written) or `failed`. It is no transaction. The
        same request again changes nothing while it is `loading` or `done`; after a failure it stores what is missing.

        Args:
            import_id: The id of the import, as received.
            collection: Where to; it is made if there is none.
            key: The columns that name each document. Without them its `_key` or `_id` does, else a uuid made from the
                row.
            edge_from: To make edges, the column with their beginnings; `airports/origin` says that it has keys of
                airports.
            edge_to: The column with the ends of edges, likewise. The two go together.
            on_duplicate: What happens if another document has the key. Without it, the row is rejected.
            table: Whether a new collection takes only rows with these columns, and of their types.
            model: The model of a new collection. Without it, graph for edges, timeseries for points, relational for a
                table, else document.
            reject_faulty: Whether rows that do not fit the table are rejected without a question.
            format: What the file is, if neither name nor content tell.
            encoding: How its text is written, such as cp1250 or shift_jis.
            separator: What stands between cells; the word tab for a tab.
            header: The row with the names of the columns, from 1; 0 if there is none.
            last_row: The row below which all is left out.
            decimal: The decimal mark, a point or a comma.
            dates: How 1/2/2024 is meant: `day-first`, `month-first` or `year-first`.
            types: What columns are, by their names: text, number, fraction, boolean, date or json.
            nulls: What stands for no value, beside empty cells.
            sheet: The sheet of a workbook.
            records: The member of a JSON object that has the records.

        Raises:
            NotFound: There is no import of this id (any more).
            Conflict: The import is not in a state in which this can be done.
        """
        return await self._run(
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
                    ),
                ),
            )
        )

    async def cancel_import(self, import_id: str, *, timeout: float | None = None) -> FileImport:
        """Stop what an import does.

        Rows that are stored stay, which may be a few thousand more than are counted. The file stays, too.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: There is no import of this id (any more).
        """
        return await self._run(
            call_operation(
                self._core,
                "cancelImport",
                FileImport,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    async def list_import_rejects(self, import_id: str, *, timeout: float | None = None) -> list[RejectedRow]:
        """List the rows that an import has not stored.

        Those of its latest start or, after a preview, the faulty ones; the first 100,000, or 32 MiB of them.

        Args:
            import_id: The id of the import, as received.

        Raises:
            NotFound: There is no import of this id (any more).
        """
        return await self._run(
            fetch_all_pages(
                self._core,
                "listImportRejects",
                RejectList,
                timeout,
                path={"import_id": check_text(import_id, "import_id", r"^[A-Za-z0-9_][A-Za-z0-9._-]*\Z")},
            )
        )

    async def version(self, *, timeout: float | None = None) -> VersionInfo:
        """Ask what the server is and can do.

        The version of the server, of this API, and the features it has. An SDK asks for a feature, never for a version.
        `consistency`: reads other than strong ones are answered by followers too; `sessions`: Themis-Session is
        answered and kept; `cluster`: the operations on nodes, shards and join tokens are there; `query`: so is AQL;
        `names`: entities may be called by names, which waits until all nodes of a cluster have been upgraded.
        """
        return await self._run(call_operation(self._core, "getVersion", VersionInfo, timeout))

    async def admin_topology(self, *, timeout: float | None = None) -> AdminTopology:
        """Read the shards as an operator sees them.

        For each shard its primary, its replicas, its health, its share of the ring and how many keys it has. The answer
        is an object with the list in it, so that members can be added. Nodes that are down are named in `unreachable`;
        where nobody could count the keys of a shard, `key_count_known` is false.
        """
        return await self._run(call_operation(self._core, "adminTopology", AdminTopology, timeout))

    async def admin_metrics(
        self,
        *,
        node_id: str | None = None,
        span: str | None = None,
        nodes: str | None = None,
        timeout: float | None = None,
    ) -> AdminMetrics:
        """Read the figures of this node for a dashboard.

        The last minutes as short series, and totals since the start, of one node: the one that answers, or the one that
        `node_id` names, which is then asked. For monitoring use /metrics.

        Args:
            node_id: The node whose figures are wanted. Without it, the one that answers.
            span: Adds `history`, of so many minutes, hours or days (`15m`, `6h`, `7d`). No more than seven days are
                kept.
            nodes: With `all`, `history` is that of all nodes; of 15 minutes, unless `span` says otherwise.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return await self._run(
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

    async def admin_history(self, *, minutes: int = 15, timeout: float | None = None) -> AdminHistory:
        """Read what all nodes have done in the last minutes, hours or days.

        For charts without Prometheus. Each node keeps its own figures, every 5 seconds for 15 minutes, every minute for
        6 hours and every 10 minutes for 7 days, also over a restart. The node that answers collects those of the
        others; who does not answer soon is in `missing`.

        Args:
            minutes: How far to look back. The rows are the finest that reach so far.
        """
        return await self._run(
            call_operation(self._core, "adminHistory", AdminHistory, timeout, query={"minutes": minutes})
        )

    async def admin_status(self, *, timeout: float | None = None) -> ClusterStatus:
        """Read how the cluster is.

        One look at everything: how many nodes and shards there are and are well, whether the metadata can be changed,
        and in `findings` what an operator should look at, the gravest first. An empty list means that all is well.
        """
        return await self._run(call_operation(self._core, "adminStatus", ClusterStatus, timeout))

    async def admin_nodes(self, *, timeout: float | None = None) -> ClusterNodeList:
        """List the nodes.

        Each node with its place, its health as the cluster sees it, how many replicas it holds and leads, and its disk.
        All nodes are asked at once; one that does not answer has `reachable: false` and keeps what it last reported.
        """
        return await self._run(call_operation(self._core, "adminNodes", ClusterNodeList, timeout))

    async def admin_node(self, node_id: str, *, timeout: float | None = None) -> ClusterNodeDetail:
        """Describe a node.

        What `admin_nodes` says of the node, and what the node says of itself: its uptime, its connections to the others
        and each of its replicas. Of a node that does not answer, only the former.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return await self._run(
            call_operation(
                self._core, "adminNode", ClusterNodeDetail, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    async def admin_remove_node(
        self, node_id: str, *, force: bool = False, timeout: float | None = None
    ) -> NodeRemoved:
        """Remove a node from the cluster.

        The node is taken out of the topology and refused by all others from then on, for good: to come back, it must
        join anew with an empty data directory. Without `force=true` only a drained node is removed. With it, its
        replicas are given up and made anew elsewhere. Use it for a node that will never come back. A node that has the
        only voter of a shard is not removed even so. Repeating it answers node_not_found.

        Args:
            node_id: The id of the node.
            force: Whether to remove the node although it still holds replicas.

        Raises:
            NotFound: The cluster has no node of this id.
            Conflict: The node cannot be drained or removed, for it holds what no other node would have; `detail` says
                what. Nothing was changed.
        """
        return await self._run(
            call_operation(
                self._core,
                "adminRemoveNode",
                NodeRemoved,
                timeout,
                path={"node_id": check_name(node_id, "node_id")},
                query={"force": force or None},
            )
        )

    async def admin_drain_node(self, node_id: str, *, timeout: float | None = None) -> NodeChanged:
        """Move everything off a node.

        The node becomes `leaving`: it gives up its leaders, its replicas are made anew on other nodes, one at a time
        for each shard, and then taken from it. It serves meanwhile. The answer comes at once; the node is drained when
        `replicas` of `admin_node` are all 0. Repeating it does nothing more.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
            Conflict: The node cannot be drained or removed, for it holds what no other node would have; `detail` says
                what. Nothing was changed.
        """
        return await self._run(
            call_operation(
                self._core, "adminDrainNode", NodeChanged, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    async def admin_undrain_node(self, node_id: str, *, timeout: float | None = None) -> NodeChanged:
        """Let a node that is leaving stay.

        The node is `up` again and keeps what it still has; what has moved away comes back as balance asks for it.
        Repeating it does nothing more.

        Args:
            node_id: The id of the node.

        Raises:
            NotFound: The cluster has no node of this id.
        """
        return await self._run(
            call_operation(
                self._core, "adminUndrainNode", NodeChanged, timeout, path={"node_id": check_name(node_id, "node_id")}
            )
        )

    async def admin_shards(self, *, timeout: float | None = None) -> ClusterShardList:
        """List the shards with their replicas.

        Each shard with its leader, and each of its replicas with how far it is. Only a leader knows how far the others
        are: where none answered, `match` and `lag_entries` are missing, and the nodes that did not answer are named.
        """
        return await self._run(call_operation(self._core, "adminShards", ClusterShardList, timeout))

    async def admin_shard(self, shard_id: str, *, timeout: float | None = None) -> ClusterShard:
        """Describe a shard.

        What `admin_shards` says of it; only the nodes that hold a replica are asked. After a change of replicas it is
        complete when `settled` is true.

        Args:
            shard_id: The id of the shard. `metadata` stands for the Raft group that keeps the metadata, where it is
                embedded.

        Raises:
            NotFound: The topology has no shard of this id.
        """
        return await self._run(
            call_operation(
                self._core, "adminShard", ClusterShard, timeout, path={"shard_id": check_name(shard_id, "shard_id")}
            )
        )

    async def admin_transfer_leader(
        self, shard_id: str, target: str | None = None, *, timeout: float | None = None
    ) -> LeaderTransferred:
        """Move the leader of a shard.

        To the node that `target` names, or to the voter that is furthest if it is left out. The leader brings it up to
        date, then lets it be elected; writes wait for a moment, none fails. Answered when the new leader leads. If it
        leads already, nothing is done. The cluster balances leaders by itself and may move this one again.

        Args:
            shard_id: The id of the shard. `metadata` stands for the Raft group that keeps the metadata, where it is
                embedded.
            target: The node that is to lead. Without it, the voter that is furthest.

        Raises:
            NotFound: The cluster has no node of this id. The topology has no shard of this id.
            Conflict: The leader cannot be moved to this node, or did not move in time; `detail` says why. It is where
                it was, or where the shard has since put it.
        """
        return await self._run(
            call_operation(
                self._core,
                "adminTransferLeader",
                LeaderTransferred,
                timeout,
                path={"shard_id": check_name(shard_id, "shard_id")},
                body=LeaderTransfer(target=None if target is None else check_name(target, "target")),
            )
        )

    async def admin_replace_replica(
        self,
        shard_id: str,
        source: str,
        target: str | None = None,
        *,
        force: bool = False,
        timeout: float | None = None,
    ) -> ShardChanged:
        """Move a replica of a shard to another node.

        The topology names the new place at once; then the shard makes it real: a learner catches up on `target`, both
        change places in one step (joint consensus), and the replica on `source` is removed. Without `target` the
        cluster chooses the place. Complete when `settled` of `admin_shard` is true. Where `target` has the replica
        already in place of `source`, nothing is done. Refused while the shard has no leader, unless `force` is true.

        Args:
            shard_id: The id of the shard. `metadata` stands for the Raft group that keeps the metadata, where it is
                embedded.
            source: The node that holds the replica now.
            target: The node that is to hold it. Without it the cluster chooses.
            force: Also where the shard has no leader, which could copy what `source` has; false without it. For a node
                that is destroyed: what only it has is lost when it is removed.

        Raises:
            NotFound: The cluster has no node of this id. The topology has no shard of this id.
            Conflict: A replica cannot be placed as the request wants; `detail` says why. Nothing was changed.
        """
        return await self._run(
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

    async def admin_set_replicas(self, replicas: int, *, timeout: float | None = None) -> ReplicasSet:
        """Set how many replicas each shard shall have.

        The cluster adds or removes replicas until each shard has so many that vote, as far as there are nodes. An odd
        number is best: four replicas survive no more losses than three. Answered at once; `unsettled` of `admin_status`
        names the shards still on their way.

        Args:
            replicas: How many voting replicas each shard shall have.
        """
        return await self._run(
            call_operation(self._core, "adminSetReplicas", ReplicasSet, timeout, body=ReplicasTarget(replicas=replicas))
        )

    async def admin_join_tokens(self, *, timeout: float | None = None) -> list[JoinToken]:
        """List the join tokens.

        Those that have neither expired nor been revoked, by the time they were made. The tokens themselves are not
        kept.
        """
        answer = await self._run(call_operation(self._core, "adminJoinTokens", JoinTokenList, timeout))
        return answer.items

    async def admin_create_join_token(
        self, *, ttl_s: int | None = None, description: str | None = None, timeout: float | None = None
    ) -> JoinTokenCreated:
        """Make a join token.

        A node that shows it may join the cluster, until it expires or is revoked. The answer is the only time that the
        token is seen: the cluster keeps a hash of it. Hand it to `themis-server start --join`, by a file. Repeating it
        makes another one.

        Args:
            ttl_s: For how many seconds it is good. Without it, a day.
            description: What it is for.
        """
        return await self._run(
            call_operation(
                self._core,
                "adminCreateJoinToken",
                JoinTokenCreated,
                timeout,
                body=JoinTokenCreate(ttl_s=ttl_s, description=description),
            )
        )

    async def admin_revoke_join_token(self, token_id: str, *, timeout: float | None = None) -> str:
        """Revoke a join token.

        No node joins with it any more. Nodes that joined with it stay. Repeating it answers join_token_not_found.

        Args:
            token_id: The id of the join token, as listed; not the token itself, which is a secret.

        Raises:
            NotFound: There is no join token of this id, or none any more.
        """
        answer = await self._run(
            call_operation(
                self._core,
                "adminRevokeJoinToken",
                JoinTokenRevoked,
                timeout,
                path={"token_id": check_name(token_id, "token_id")},
            )
        )
        return answer.revoked
