"""What a handle of `AsyncThemisClient` does that is one operation each.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._generated.models import (
    ArrayMatching,
    Collection,
    CollectionSchema,
    DownsamplingRule,
    EdgeDirection,
    FieldSample,
    FileImport,
    ForeignKey,
    ForeignKeyDefinition,
    GraphPath,
    ImportDuplicates,
    ImportFormat,
    Index,
    IndexScope,
    IndexType,
    IndexVerified,
    Model,
    ReadLevel,
    SearchOperator,
    SearchResponse,
    SeriesFound,
    TimeUnit,
    VectorMatch,
    VectorMetric,
)
from collections.abc import Sequence
from typing import Any
from themis.arrays import Array
from themis.methods import AsyncHandleMethods
from themis.options import IdempotencyKey
from themis.schemas import Shape

__all__ = ["AsyncHandleOperations"]


class AsyncHandleOperations(AsyncHandleMethods):
    """What takes one operation."""

    async def search(
        self,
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
        array_matching: ArrayMatching | None = None,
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
        timeout: float | None = None,
    ) -> SearchResponse:
        """Search a collection for what a user typed.

        Returns one page of the best matches, their total, and optionally facets and highlights. It tolerates typos, and
        completes the last word. With `vector`, the ranking by text and the ranking by similarity are fused. The search
        runs as one AQL statement, which the response includes. It needs release 0.7.

        Args:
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
            facets: The paths whose values to count among all matches. An array counts once for each distinct element.
            facet_limit: The number of most frequent values of each facet. Default: 10.
            highlight: Whether each hit has the fragments of its fields that match. Default: false.
            vector: A vector to rank by similarity as well. With a blank query, it alone ranks.
            vector_field: The path that has the vectors. Default: `embedding`.
            vector_weight: The weight of the ranking by similarity in rank fusion, where the text's is 1. Default: 1.
            metric: The similarity metric. Default: cosine.
            candidates: With `vector`, how many of the best documents of each ranking are matches. All pages of a search
                need the same value. Default: 50, or `limit` if that is more.
            limit: The size of the page. Default: 10.
            offset: The number of hits before the page. Default: 0.
            consistency: The read consistency level. Default: the `query_consistency` of the namespace.
            max_lag_ms: With bounded consistency, how far behind a replica may be, in milliseconds. Default: 5000.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: The query was cancelled.
        """
        return await self._client.search(
            query=query,
            fields=fields,
            analyzer=analyzer,
            operator=operator,
            typos=typos,
            prefix=prefix,
            synonyms=synonyms,
            stop_words=stop_words,
            filter=filter,
            array_matching=array_matching,
            facets=facets,
            facet_limit=facet_limit,
            highlight=highlight,
            vector=vector,
            vector_field=vector_field,
            vector_weight=vector_weight,
            metric=metric,
            candidates=candidates,
            limit=limit,
            offset=offset,
            consistency=consistency,
            max_lag_ms=max_lag_ms,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def create(
        self,
        model: Model,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        change_images: bool | None = None,
        exist_ok: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Create a collection.

        The model is fixed for the life of the collection. Its name is unique in the namespace across models: an
        existing name is 409 collection_exists, or collection_model_mismatch if that collection has another model. A
        `writer` may create a collection that its first write would create: one with default options.

        Args:
            model: Its model.
            description: What it is for. Initially empty.
            cache_max_age_s: How many seconds a client may cache a document. Initially 0.
            change_feed: Whether its change feed can be read. Initially true.
            points_retention_days: The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
            change_images: Whether its change feed has every revision in commit order, with the document before and
                after. Initially false.
            exist_ok: Whether creating a collection that exists with this model returns it as it is, instead of failing.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return await self._client.create_collection(
            model=model,
            description=description,
            cache_max_age_s=cache_max_age_s,
            change_feed=change_feed,
            points_retention_days=points_retention_days,
            change_images=change_images,
            exist_ok=exist_ok,
            name=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    async def describe(self, *, timeout: float | None = None) -> Collection:
        """Describe a collection.

        Returns its model, options and creation time.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._client.get_collection(name=self.name, namespace=self.namespace, timeout=timeout)

    async def alter(
        self,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        change_images: bool | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Change the options of a collection.

        Options omitted from the body are unchanged. The model cannot be changed.

        Args:
            description: What it is for. Initially empty.
            cache_max_age_s: How many seconds a client may cache a document. Initially 0.
            change_feed: Whether its change feed can be read. Initially true.
            points_retention_days: The retention of time-series points in UTC days; 0 keeps them forever. Initially 0.
            change_images: Whether its change feed has every revision in commit order, with the document before and
                after. Initially false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return await self._client.alter_collection(
            description=description,
            cache_max_age_s=cache_max_age_s,
            change_feed=change_feed,
            points_retention_days=points_retention_days,
            change_images=change_images,
            name=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    async def drop(self, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Drop a collection with its data.

        After the response no read finds the collection's entities; disk space is reclaimed in the background. A
        collection that another one refers to, or that is part of a graph with integrity, cannot be dropped.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key;
                `detail` names it. Nothing was changed. The request does not fit an unfinished schema change, or other
                work on its collections. Nothing was changed.
        """
        return await self._client.drop_collection(
            name=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    async def truncate(self, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> Collection:
        """Remove all entities of a collection.

        Atomic, and its duration does not depend on the collection's size. Options, indexes and schema stay; the
        collection gets a new id, and positions in its change feed expire. It is refused while another collection refers
        to its documents by a foreign key or a graph with integrity.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: A restore cannot go on with the cluster as it is. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key; `detail` names it. Nothing was changed. The request
                does not fit an unfinished schema change, or other work on its collections. Nothing was changed.
        """
        return await self._client.truncate_collection(
            collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    async def rename(
        self, name: str, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None
    ) -> Collection:
        """Rename a collection.

        No data is copied. Keys, versions, options, indexes and schema stay, and foreign keys and graph definitions
        follow. Ids and URNs contain the name, so it is refused while edges refer to the collection's documents.
        Existing handles keep the old name, which is free for a new collection.

        Args:
            name: The new name, in the same namespace.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            AlreadyExists: A collection of this name and this model exists already in the namespace.
            Conflict: A restore cannot go on with the cluster as it is. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key; `detail` names it. Nothing was changed. The request
                does not fit an unfinished schema change, or other work on its collections. Nothing was changed.
        """
        return await self._client.rename_collection(
            name=name, collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    async def list_indexes(self, *, timeout: float | None = None) -> list[Index]:
        """List the indexes of a collection.

        In creation order, with their build progress.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._client.list_indexes(collection=self.name, namespace=self.namespace, timeout=timeout)

    async def create_index(
        self,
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
        search waits for that. Without such an index, the first search builds one.

        Args:
            fields: The indexed attributes and expressions, in order.
            name: Its name. By default it is derived from the fields.
            type: Its type. By default persistent.
            sparse: Whether to omit documents with a null or missing field. Default: false.
            unique: Whether no two documents may have the same values in the fields. Null and a missing field are one
                value, unless the index is sparse. Only for type `persistent`, and not in time series collections.
                Default: false.
            expire_after_s: For type `ttl`: how many seconds after the timestamp in its single field a document is
                deleted. The timestamp is Unix seconds or an ISO 8601 string. Default: 0.
            stored: Additional attributes stored in the entries, so that queries which the index covers read no
                documents.
            dimensions: For type `vector`, and required there: the number of elements of each vector.
            analyzer: For type `fulltext`: the analyzer that searches use for the fields. Default: `text_en`.
            scope: Where its entries are. By default local.
            where: Makes the index partial: only documents that satisfy this AQL condition are indexed, such as `deleted
                != true`. Only for the types `persistent` and `ttl`.
            expressions: Whether a field that is a function call or a calculation is an AQL expression, unless the
                collection has an attribute of that name. If false, every field is a path. Default: true. SDKs send it
                with such fields, so that a server before release 0.5 rejects them.
            wait: Whether to return only when the index is ready, and fail if its build fails; by default only for a
                unique index. If the call's timeout passes first, the build goes on.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The collection has an index with this name and a different definition. The collection has reached
                its limit of `limit` indexes. The request does not fit an unfinished schema change, or other work on its
                collections. Nothing was changed.
        """
        return await self._client.create_index(
            fields=fields,
            name=name,
            type=type,
            sparse=sparse,
            unique=unique,
            expire_after_s=expire_after_s,
            stored=stored,
            dimensions=dimensions,
            analyzer=analyzer,
            scope=scope,
            where=where,
            expressions=expressions,
            wait=wait,
            collection=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    async def get_index(self, name: str, *, timeout: float | None = None) -> Index:
        """Describe an index.

        Returns its fields and build progress.

        Args:
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return await self._client.get_index(name=name, collection=self.name, namespace=self.namespace, timeout=timeout)

    async def drop_index(
        self, name: str, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None
    ) -> str:
        """Drop an index.

        Queries continue without it. Its disk space is reclaimed in the background.

        Args:
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key;
                `detail` names it. Nothing was changed. The request does not fit an unfinished schema change, or other
                work on its collections. Nothing was changed.
        """
        return await self._client.drop_index(
            name=name, collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    async def verify_index(self, index: str, *, timeout: float | None = None) -> IndexVerified:
        """Verify an index against the documents.

        Every node compares its local collection and index, and reports missing and surplus entries. Reads and writes
        continue. It takes some seconds per million documents, so allow enough time. Drop and recreate an index that is
        not sound. Not for the types `vector` and `fulltext`.

        Args:
            index: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return await self._client.verify_index(
            index=index, collection=self.name, namespace=self.namespace, timeout=timeout
        )

    async def sample_fields(self, *, sample: int = 1000, timeout: float | None = None) -> FieldSample:
        """Sample documents to discover their fields.

        Samples documents from across the collection and returns their fields and types, most frequent first. Object
        members have paths (`address.city`), and array elements a star (`tags[*]`).

        Args:
            sample: The maximum number of documents to sample.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return await self._client.sample_fields(
            sample=sample, collection=self.name, namespace=self.namespace, timeout=timeout
        )

    async def get_schema(self, *, timeout: float | None = None) -> CollectionSchema:
        """Describe the schema of a collection.

        Returns the schema, and whether existing documents conform to it.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        return await self._client.get_schema(collection=self.name, namespace=self.namespace, timeout=timeout)

    async def set_schema(
        self,
        schema: Shape,
        *,
        primary_key: list[str] | Array | None = None,
        checks: dict[str, Any] | None = None,
        generated: dict[str, Any] | None = None,
        foreign_keys: Sequence[ForeignKeyDefinition | ForeignKey] | None = None,
        primary_key_index: bool | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> CollectionSchema:
        """Set the schema of a collection.

        After the response, every write is validated, on every node and route. Existing documents are kept and validated
        in the background. The schema replaces any previous one.

        Args:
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
                true.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            Conflict: The collection has reached its limit of `limit` indexes. A foreign key, or a graph with integrity,
                depends on the collection, index or primary key; `detail` names it. Nothing was changed. The request
                does not fit an unfinished schema change, or other work on its collections. Nothing was changed.
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return await self._client.set_schema(
            schema=schema,
            primary_key=primary_key,
            checks=checks,
            generated=generated,
            foreign_keys=foreign_keys,
            primary_key_index=primary_key_index,
            collection=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    async def drop_schema(self, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Drop the schema of a collection.

        Documents stay as they are.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
            Conflict: A foreign key, or a graph with integrity, depends on the collection, index or primary key;
                `detail` names it. Nothing was changed. The request does not fit an unfinished schema change, or other
                work on its collections. Nothing was changed.
        """
        return await self._client.drop_schema(
            collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    async def graph_traverse(
        self,
        start_node: str,
        max_depth: int | None = None,
        *,
        min_depth: int | None = None,
        direction: EdgeDirection | None = None,
        limit: int | None = None,
        ids: bool | None = None,
        timeout: float | None = None,
    ) -> list[str]:
        """Find the entities reachable from an entity.

        Follows edges from `start` and returns each entity reached once, nearest first, excluding the start. Missing
        entities are omitted, but the traversal continues through them.

        Args:
            start_node: The entity to begin at: its URN, or its collection and key as in `airports/JFK`.
            max_depth: The maximum depth in edges. Default: 3.
            min_depth: The minimum depth in edges. Default: 1.
            direction: How edges are followed. Default: outbound.
            limit: The maximum number of entities. Default: all; more than 100,000 is an error.
            ids: Whether to return ids such as `airports/JFK` instead of URNs. Default: false.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: The query was cancelled.
        """
        return await self._client.graph_traverse(
            start_node=start_node,
            max_depth=max_depth,
            min_depth=min_depth,
            direction=direction,
            limit=limit,
            ids=ids,
            edge_type=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def graph_paths(
        self,
        start: str,
        target: str,
        *,
        k: int | None = None,
        weight: str | None = None,
        direction: EdgeDirection | None = None,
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
            direction: How edges are followed. Default: outbound.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: The query was cancelled.
        """
        return await self._client.graph_paths(
            start=start,
            target=target,
            k=k,
            weight=weight,
            direction=direction,
            edge_type=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def vector_search(
        self,
        embedding: list[float] | Array,
        top_k: int | None = None,
        metadata_filter: dict[str, Any] | None = None,
        *,
        attribute: str | None = None,
        metric: VectorMetric | None = None,
        recall: float | None = None,
        text: str | None = None,
        text_attribute: str | None = None,
        analyzer: str | None = None,
        text_attributes: list[str] | Array | None = None,
        array_matching: ArrayMatching | None = None,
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
            QueryError: The query was cancelled.
        """
        return await self._client.vector_search(
            embedding=embedding,
            top_k=top_k,
            metadata_filter=metadata_filter,
            attribute=attribute,
            metric=metric,
            recall=recall,
            text=text,
            text_attribute=text_attribute,
            analyzer=analyzer,
            text_attributes=text_attributes,
            array_matching=array_matching,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def downsample_points(
        self,
        into: str,
        every: str,
        aggregates: list[str] | Array,
        *,
        start: Any | None = None,
        end: Any | None = None,
        by: list[str] | Array | None = None,
        zone: str | None = None,
        timeout: float | None = None,
    ) -> int:
        """Downsample points into another collection.

        Appends one point per series and window to `into`, which is created if automatic creation is enabled. Only whole
        windows are computed, so repeating the request changes only windows that have gained points. After a failure,
        some points may have been written. A window that starts before the retention of `collection` does not overwrite
        a value in `into`.

        Args:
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
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
            Conflict: The request does not fit an unfinished schema change, or other work on its collections. Nothing
                was changed.
        """
        return await self._client.downsample_points(
            into=into,
            every=every,
            aggregates=aggregates,
            start=start,
            end=end,
            by=by,
            zone=zone,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def create_downsampling_rule(
        self,
        into: str,
        every: str,
        aggregates: list[str] | Array,
        *,
        by: list[str] | Array | None = None,
        zone: str | None = None,
        interval_s: int | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> DownsamplingRule:
        """Keep a collection up to date with aggregates of another.

        A job downsamples the existing points at once. Every `interval_s` it then recomputes the windows that have
        gained points, however late. A window that starts before the retention of `collection` does not overwrite a
        value in `into`.

        `into` is created if it is missing, and can have one rule. Repeating the request changes only `interval_s`.

        Args:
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
        return await self._client.create_downsampling_rule(
            into=into,
            every=every,
            aggregates=aggregates,
            by=by,
            zone=zone,
            interval_s=interval_s,
            collection=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    async def query_points(
        self,
        *,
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
        timeout: float | None = None,
    ) -> list[SeriesFound]:
        """Read raw or aggregated time-series points.

        Returns the points of all series that match `tags`, raw or with `aggregates` per window of `every`. The query
        sees every earlier write.

        Args:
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
            ModelMismatch: The collection's model differs from the one in the URN or request; `expected` is its actual
                model.
        """
        return await self._client.query_points(
            tags=tags,
            start=start,
            end=end,
            fields=fields,
            every=every,
            aggregates=aggregates,
            fill=fill,
            by=by,
            zone=zone,
            unit=unit,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    async def start_import(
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
        """Start loading the rows of an import.

        The import is `loading`, then `done`, `unclear` (nothing was written) or `failed`. It is not a transaction.
        Repeating the request has no effect while it is `loading` or `done`; after a failure it stores the missing rows.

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
                when it is complete. It needs the role admin and release 0.6.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            NotFound: The import does not exist or has expired.
            Conflict: The import's state does not allow this operation.
        """
        return await self._client.start_import(
            import_id=import_id,
            key=key,
            edge_from=edge_from,
            edge_to=edge_to,
            on_duplicate=on_duplicate,
            table=table,
            model=model,
            reject_faulty=reject_faulty,
            format=format,
            encoding=encoding,
            separator=separator,
            header=header,
            last_row=last_row,
            decimal=decimal,
            dates=dates,
            types=types,
            nulls=nulls,
            sheet=sheet,
            records=records,
            staged=staged,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )
