"""The handle to a collection.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""
# ruff: noqa: E501, I001

# pyright: reportPrivateUsage=false

from __future__ import annotations

from collections.abc import AsyncIterable
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Generic, TypeVar, Unpack, overload

from themis._api._generated.async_methods import AsyncOperationMethods
from themis._base.document_type import DocumentT
from themis._base.write_info import OnWrite
from themis._codec.arrays import Array
from themis._codec.filters import Projection, SortOrder
from themis._codec.json_codec import Document
from themis._core.flow import Flow
from themis._core.options import Consistency, IdempotencyKey
from themis._flows import batch, entities, patches
from themis._flows.arguments import read_options
from themis._flows.bulk_writes import BulkTarget, async_items_of, async_put_all
from themis._flows.call_options import (
    UNCONDITIONAL,
    Condition,
    DocumentMatch,
    DocumentPath,
    FeedSettings,
    IndexSettings,
    PathSettings,
    PointSettings,
    ReadSettings,
    TraversalSettings,
    VectorSettings,
    WriteReceipt,
    key_list,
    receipt_of,
    revision_of,
)
from themis._flows.calls import timeout_of
from themis._flows.changes import AsyncChangeFeed, ChangeReader
from themis._flows.collection_model import ModelDetector
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import DocumentQueries, Filter, UpdateOperators
from themis._flows.edges import is_edge
from themis._flows.keys import CollectionKeys, EntityKey
from themis._flows.page import Page
from themis._flows.points import Points, Tags, append
from themis._flows.provisioning import ensure_collection, has_expressions
from themis._flows.put_many import Documents
from themis._flows.row_stream import AsyncRowStream
from themis._flows.search import SearchResult, SearchSettings, search_documents
from themis._generated.models import Collection, Index, SeriesFound, TimeUnit, VectorMatch
from themis._transactions.checked_writes import CheckedWrites
from themis.errors import CollectionNotFound, EncodingError, NamespaceNotFound

__all__ = ["AsyncDocumentCollection"]

_T = TypeVar("_T")


class AsyncDocumentCollection(Generic[DocumentT]):
    """The documents of one collection, from `db.collection("orders", Order)`. It need not be closed.

    Reads return dicts with `_key` and `_rev`, or the handle's type, and find nothing in a missing collection. The first
    write creates it, as a graph collection if it writes edges. With `if_match=doc["_rev"]`, a write raises
    PreconditionFailed if the document has changed. `on_write` is called with the `WriteInfo` of each write.
    """

    def __init__(self, client: AsyncOperationMethods, name: str, kind: type[Any] | None) -> None:
        self._client = client
        self._name = name
        self._model = ModelDetector(client._core, name)
        self._codec = DocumentCodec(kind, name)
        self._core = self._codec.reading(client._core)
        self._run = client._run

    @property
    def name(self) -> str:
        """The collection's name."""
        return self._name

    async def get(self, key: EntityKey, **options: Unpack[ReadSettings]) -> DocumentT | None:
        """Return a document, or None if there is none."""
        core = self._core if not options else self._codec.reading(self._queries(**options).core)
        found = await self._run_by_key(
            lambda keys: entities.get_entity(core, keys.reference(key), core.options.read, None, None), key
        )
        return self._decode(found) if found else None

    async def get_many(self, keys: Iterable[EntityKey], **options: Unpack[ReadSettings]) -> list[DocumentT | None]:
        """Return documents in the order of their keys, with None for missing ones. Raises BatchError."""
        core, wanted = self._codec.reading(self._queries(**options).core), key_list(keys, "find")
        found = await self._run_by_key(
            lambda within: batch.batch_get(core, within, wanted, core.options.read, None), next(iter(wanted), None)
        )
        return list(found.convert(self._decode))

    async def insert(
        self,
        document: Document,
        *,
        return_document: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> WriteReceipt[DocumentT]:
        """Create a document under its `_key`, else its primary key, else a new UUID. Raises DuplicateKey.

        With `return_document`, the receipt has the stored `document`, with its defaults and generated values.
        """
        data, core = self._codec.encode(document), self._core.reporting_to(on_write)
        options = entities.PutOptions(self._codec.writer_schema, return_document)
        result = await self._run_by_key(
            lambda keys: entities.insert(core, keys, data, idempotency_key, timeout, options, by_handle=True),
            edges=is_edge(data),
        )
        try:
            return receipt_of(result, self._codec.decode_entity(result.document, result.key, result.version))
        except EncodingError as error:
            error.applied, error.write_id = True, result.write_id
            raise

    async def put(
        self,
        key: EntityKey,
        document: Document,
        *,
        if_match: Condition = UNCONDITIONAL,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> WriteReceipt[DocumentT]:
        """Create or replace the document of this key, whatever its own `_key` says.

        A typed handle keeps the stored attributes that its type does not declare.
        """
        data, revision = self._codec.encode_body(document, key), revision_of(if_match)
        core, options = self._core.reporting_to(on_write), entities.PutOptions(self._codec.writer_schema)
        result = await self._run_by_key(
            lambda keys: entities.put(
                core, keys.reference(key), data, revision, None, idempotency_key, timeout, options
            ),
            key,
            edges=is_edge(data),
        )
        return receipt_of(result)

    async def put_many(
        self, documents: Documents | AsyncIterable[Any], *, timeout: float | None = None, on_write: OnWrite = None
    ) -> int:
        """Create or replace any number of documents, and return their number. This is not atomic.

        Args:
            documents: Documents | AsyncIterable[Any], which get keys as in `insert`; {key: document}; (key, document) tuples; or a pandas,
                Polars or Arrow frame. An iterator may be larger than memory.
            timeout: Seconds per batch.
            on_write: Called for each batch that is written.

        Raises:
            PutManyError: Some documents were not written. It lists the failures and what was written.
        """
        core = self._core.reporting_to(on_write)
        target = BulkTarget(core, self._name, self._model, self._codec, timeout)
        with self._client._span():
            return await async_put_all(self._run, target, async_items_of(documents))

    async def patch(
        self,
        key: EntityKey,
        changes: Document,
        *,
        if_match: Condition = UNCONDITIONAL,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> WriteReceipt[DocumentT]:
        """Merge changes into a document (RFC 7396); None removes an attribute. Raises EntityNotFound.

        Of a pydantic model only the fields that were set count, and None is stored as null.
        """
        data, revision = self._codec.encode_patch(changes, key), revision_of(if_match)
        core = self._core.reporting_to(on_write)
        if not isinstance(idempotency_key, str) and self._codec.patch_needs_check(changes, data):
            checked = CheckedWrites(self._queries(False, on_write, timeout).core, self._name, self._codec, key)
            result = await self._run(checked.patch(data, revision))
            return receipt_of(result)
        result = await self._run_by_key(
            lambda keys: patches.patch(core, keys.reference(key), data, revision, idempotency_key, timeout), key
        )
        return receipt_of(result)

    async def update(
        self,
        key: EntityKey,
        *,
        if_match: Condition = UNCONDITIONAL,
        upsert: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
        **operators: Unpack[UpdateOperators],
    ) -> DocumentT:
        """Apply `UpdateOperators` atomically, and return the new document. Without `upsert`, raises EntityNotFound.

        Example: `users.update("ida", set={"phone": None}, inc={"logins": 1}, push={"tags": "new"})`
        """
        documents, revision = self._queries(idempotency_key, on_write, timeout), revision_of(if_match)
        updated: DocumentT
        if documents.needs_check(operators, key):
            checked = CheckedWrites(documents.core, self._name, self._codec, key)
            updated = await self._run(checked.update(operators, revision, upsert))
            return updated
        updated = await self._run_by_key(
            lambda keys: documents.update(keys.reference(key), operators, revision, upsert),
            key,
            edges=upsert and documents.creates_edge(operators),
        )
        return updated

    async def delete(
        self,
        key: EntityKey,
        *,
        if_match: Condition = UNCONDITIONAL,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> bool:
        """Delete a document, and return whether it existed."""
        core, revision = self._core.reporting_to(on_write), revision_of(if_match)
        result = await self._run_by_key(
            lambda keys: entities.delete(core, keys.reference(key), revision, idempotency_key, timeout), key
        )
        return result is not None

    async def delete_many(
        self,
        keys: Iterable[EntityKey],
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> int:
        """Delete documents by key, and return how many existed. This is not atomic. Raises BatchError."""
        core, entries = self._core.reporting_to(on_write), [(key, None) for key in key_list(keys, "delete_where")]
        result = await self._run_by_key(
            lambda within: batch.batch_delete(core, within, entries, idempotency_key, timeout),
            entries[0][0] if entries else None,
        )
        result.raise_for_errors()
        return len(result.ok)

    @overload
    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: None = None,
        **options: Unpack[ReadSettings],
    ) -> Page[DocumentT]: ...

    @overload
    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: Projection,
        **options: Unpack[ReadSettings],
    ) -> Page[dict[str, Any]]: ...

    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: Projection | None = None,
        **options: Unpack[ReadSettings],
    ) -> Page[Any]:
        """Return the documents that match a filter.

        Args:
            filter: Conditions by dotted path, such as `{"age": {"$gte": 18}}`. None matches every document.
            sort: Paths, where a leading `-` means descending, or a mapping such as `{"at": -1}`. `_key` breaks ties.
            limit: The size of the page. Without it, all matches are returned.
            after: The `next_cursor` of the previous page.
            skip: The number of matches to leave out first. Unlike `after`, it takes time for each.
            fields: Return only these paths and `_key`, as dicts. A mapping can also exclude paths and slice arrays.
            options: `timeout`, `consistency` and `max_lag_ms`.
        """
        return await self._run(self._queries(**options).find(filter, sort, limit, fields, after, skip))

    @overload
    async def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        skip: int = 0,
        fields: None = None,
        **options: Unpack[ReadSettings],
    ) -> DocumentT | None: ...

    @overload
    async def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        skip: int = 0,
        fields: Projection,
        **options: Unpack[ReadSettings],
    ) -> dict[str, Any] | None: ...

    async def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        skip: int = 0,
        fields: Projection | None = None,
        **options: Unpack[ReadSettings],
    ) -> Any:
        """Return the first document that `find` would, or None."""
        return await self._run(self._queries(**options).find_one(filter, sort, fields, skip))

    async def count(self, filter: Filter | None = None, **options: Unpack[ReadSettings]) -> int:
        """Return the number of matching documents."""
        if filter is not None:
            return await self._run(self._queries(**options).count(filter))
        with suppress(CollectionNotFound, NamespaceNotFound):
            found = await self._client.count_collection(self._name, **options)
            return found.count
        return 0

    def iterate(
        self, filter: Filter | None = None, *, sort: SortOrder | None = None, **options: Unpack[ReadSettings]
    ) -> AsyncRowStream[DocumentT]:
        """Iterate over any number of matching documents, which are fetched as they are taken.

        If a node fails within the first million, the iteration resumes on another, and repeats no document.
        """
        return AsyncRowStream(self._core, self._run, self._queries(**options).reader(filter, sort), self._codec.decode)

    async def update_where(
        self,
        filter: Filter,
        *,
        in_batches: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
        **operators: Unpack[UpdateOperators],
    ) -> int:
        """Update the documents that match a filter, and return their number. An empty filter is an error.

        It is atomic, up to a million documents. `in_batches` lifts the limit, but a failure leaves batches written.
        """
        queries = self._queries(idempotency_key, on_write, timeout)
        return await self._run(queries.update_where(filter, operators, in_batches=in_batches))

    async def delete_where(
        self,
        filter: Filter,
        *,
        in_batches: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> int:
        """Delete the documents that match a filter, and return their number. It is otherwise like `update_where`."""
        return await self._run(
            self._queries(idempotency_key, on_write, timeout).delete_where(filter, in_batches=in_batches)
        )

    async def truncate(
        self,
        *,
        purge: bool = False,
        undoable: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> Collection:
        """Remove all documents at once, as `admin.truncate_collection` does. Raises CollectionNotFound."""
        return await self._client.truncate_collection(
            self._name,
            purge=purge,
            undoable=undoable,
            idempotency_key=idempotency_key,
            timeout=timeout,
            on_write=on_write,
        )

    async def rename(
        self, name: str, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None
    ) -> AsyncDocumentCollection[DocumentT]:
        """Rename the collection, as `admin.rename_collection` does, and return the handle of the new name."""
        await self._client.rename_collection(self._name, name, idempotency_key=idempotency_key, timeout=timeout)
        return AsyncDocumentCollection(self._client, name, self._codec.kind)

    def changes(self, **options: Unpack[FeedSettings]) -> AsyncChangeFeed[DocumentT]:
        """Iterate over the changes from now on, or `since` a position: at least once, and in order for each key."""
        return AsyncChangeFeed(ChangeReader(self._core, self.name, codec=self._codec, **options), self._run)

    async def create_index(self, fields: str | Sequence[str], **options: Unpack[IndexSettings]) -> Index:
        """Create an index unless it exists, and wait until queries can use it. Creates a missing collection.

        An index serves both directions, so `-at`, as in a sort, means `at`.
        """
        names = [
            field
            if has_expressions(options.get("expressions"), [field])
            else self._codec.fields.paths(field.removeprefix("-"))
            for field in ([fields] if isinstance(fields, str) else fields)
        ]
        settings = self._with_stored_names(options, "stored")
        with self._client._span():
            with suppress(CollectionNotFound, NamespaceNotFound):
                return await self._client.create_index(self._name, names, wait=True, **settings)
            model = self._core.options.model or ("graph" if "_from" in names or "_to" in names else "document")
            await self._run(ensure_collection(self._core, self._name, model, options.get("timeout")))
            return await self._client.create_index(self._name, names, wait=True, **settings)

    @overload
    async def search(
        self, query: str = "", *, projection: None = None, **options: Unpack[SearchSettings]
    ) -> SearchResult[DocumentT]: ...

    @overload
    async def search(
        self, query: str = "", *, projection: Projection, **options: Unpack[SearchSettings]
    ) -> SearchResult[dict[str, Any]]: ...

    async def search(
        self, query: str = "", *, projection: Projection | None = None, **options: Unpack[SearchSettings]
    ) -> SearchResult[Any]:
        """Return a page of the best matches for what a user typed, with their total, facets and highlights.

        The query has words, `"required phrases"` and `-excluded` words. A blank one matches every document.
        `projection` selects parts of the documents, as `fields` does in `find`; the hits then have plain dicts.

        Example: `products.search("wireles headph", fields={"title": 3, "body": 1}, facets=["brand"], highlight=True)`
        """
        documents = self._queries(
            False, None, options.get("timeout"), options.get("consistency"), options.get("max_lag_ms")
        )
        return await self._run(search_documents(documents, query, projection, options))

    async def vector_search(
        self,
        embedding: list[float] | Array,
        top_k: int = 10,
        filter: Filter | None = None,
        **options: Unpack[VectorSettings],
    ) -> list[DocumentMatch[DocumentT]]:
        """Return the matching documents nearest to a vector."""
        settings = self._with_stored_names(options, "attribute", "text_attribute", "text_attributes")
        stored_filter = self._codec.fields.filter(filter)
        matches: list[VectorMatch] = []
        with self._client._span():
            with suppress(CollectionNotFound, NamespaceNotFound):
                matches = await self._client.vector_search(
                    embedding, top_k, stored_filter, collection=self._name, **settings
                )
            scores = {match.key or match.uuid: match.score for match in matches}
            # The search leaves out the vectors. A document may have stopped matching since then.
            documents = self._queries(timeout=options.get("timeout"), consistency="strong")
            found = await self._run(documents.find_by_keys(list(scores), stored_filter))
        return [
            DocumentMatch(key, score, self._codec.decode(found[key])) for key, score in scores.items() if key in found
        ]

    async def graph_traverse(
        self, start: str, max_depth: int | None = None, **options: Unpack[TraversalSettings]
    ) -> list[str]:
        """Follow this collection's edges from a vertex such as `airports/JFK`. Returns vertex IDs, nearest first."""
        with suppress(CollectionNotFound, NamespaceNotFound):
            return await self._client.graph_traverse(start, max_depth, self._name, ids=True, **options)
        return []

    async def graph_paths(self, start: str, target: str, **options: Unpack[PathSettings]) -> list[DocumentPath]:
        """Return the shortest path between two vertices along this collection's edges, or the `k` shortest."""
        with suppress(CollectionNotFound, NamespaceNotFound):
            paths = await self._client.graph_paths(
                start, target, edge_type=self._name, **self._with_stored_names(options, "weight")
            )
            return [
                DocumentPath(path.node_ids or path.nodes, path.edge_ids or path.edges, path.weight) for path in paths
            ]
        return []

    async def append_points(
        self, points: Points, *, tags: Tags = None, unit: TimeUnit | None = None, timeout: float | None = None
    ) -> int:
        """Append rows such as `[{"time": now, "usage": 12.5}]`, or columns, to time series. Returns their number."""
        return await self._run(append(self._core, self._name, points, tags, unit, None, timeout))

    async def query_points(self, **options: Unpack[PointSettings]) -> list[SeriesFound]:
        """Return the points of the series that match `tags`: raw, or `aggregates` for each window of `every`."""
        with suppress(CollectionNotFound, NamespaceNotFound):
            return await self._client.query_points(self._name, **options)
        return []

    def _queries(
        self,
        key: IdempotencyKey = False,
        on_write: OnWrite = None,
        /,
        timeout: float | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
    ) -> DocumentQueries:
        """Return the operations by filter, with the options of one call."""
        core = self._client._core.reporting_to(on_write)
        if (timeout, consistency, max_lag_ms) != (None, None, None):
            core = core.with_options(
                timeout_s=timeout_of(core, timeout),
                has_default_timeout=core.options.has_default_timeout and timeout is None,
                read=read_options(core, consistency, max_lag_ms),
            )
        return DocumentQueries(core, core.options.namespace, self._name, self._codec, key)

    async def _run_by_key(
        self, call: Callable[[CollectionKeys], Flow[_T]], key: object = None, *, edges: bool = False
    ) -> _T:
        return await self._run(self._model.call(call, key, edges=edges))

    def _decode(self, entity: entities.Entity[Any]) -> DocumentT:
        document: DocumentT = self._codec.decode_entity(entity.doc, entity.key, entity.version)
        return document

    def _with_stored_names(self, options: Mapping[str, Any], *paths: str) -> dict[str, Any]:
        return {name: self._codec.fields.paths(value) if name in paths else value for name, value in options.items()}

    def __repr__(self) -> str:
        return f"<AsyncDocumentCollection {self.name!r} namespace={self._core.options.namespace!r}>"
