"""What a handle of `ThemisClient` does that is one operation each.

Generated from spec/ by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._generated.models import (
    Collection,
    CollectionSchema,
    EdgeDirection,
    FieldSample,
    FileImport,
    GraphPath,
    ImportDuplicates,
    ImportFormat,
    Index,
    IndexType,
    IndexVerified,
    Model,
    SeriesFound,
    TimeUnit,
    VectorMatch,
    VectorMetric,
)
from typing import Any
from themis.arrays import Array
from themis.methods import HandleMethods
from themis.options import IdempotencyKey
from themis.schemas import Shape

__all__ = ["HandleOperations"]


class HandleOperations(HandleMethods):
    """What takes one operation."""

    def create(
        self,
        model: Model,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        exist_ok: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Create a collection.

        The model is fixed for the life of the collection, and its name is unique in the namespace across models: a
        taken name is 409 collection_exists, or collection_model_mismatch if the one there has another model.

        Args:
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
        return self._client.create_collection(
            model=model,
            description=description,
            cache_max_age_s=cache_max_age_s,
            change_feed=change_feed,
            points_retention_days=points_retention_days,
            exist_ok=exist_ok,
            name=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    def describe(self, *, timeout: float | None = None) -> Collection:
        """Describe a collection.

        Answers its model, its options and when it was created.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._client.get_collection(name=self.name, namespace=self.namespace, timeout=timeout)

    def alter(
        self,
        *,
        description: str | None = None,
        cache_max_age_s: int | None = None,
        change_feed: bool | None = None,
        points_retention_days: int | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> Collection:
        """Change the options of a collection.

        Options that the body does not name stay as they are. The model cannot be changed.

        Args:
            description: What it is for. At first empty.
            cache_max_age_s: How many seconds a client may keep a document without asking. At first 0.
            change_feed: Whether changes are recorded for the change feed. At first true.
            points_retention_days: After how many days the points of its time series go, in UTC; 0 keeps them. At first
                0.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._client.alter_collection(
            description=description,
            cache_max_age_s=cache_max_age_s,
            change_feed=change_feed,
            points_retention_days=points_retention_days,
            name=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    def drop(self, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Drop a collection with its data.

        When it is answered, no read finds an entity of the collection any more; the space is given back in the
        background.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._client.drop_collection(
            name=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    def list_indexes(self, *, timeout: float | None = None) -> list[Index]:
        """List the indexes of a collection.

        In the order in which they were made, each with how far it is built.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._client.list_indexes(collection=self.name, namespace=self.namespace, timeout=timeout)

    def create_index(
        self,
        fields: list[str] | Array,
        *,
        name: str | None = None,
        type: IndexType | None = None,
        sparse: bool | None = None,
        unique: bool | None = None,
        expire_after_s: int | None = None,
        stored: list[str] | Array | None = None,
        wait: bool = False,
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
        return self._client.create_index(
            fields=fields,
            name=name,
            type=type,
            sparse=sparse,
            unique=unique,
            expire_after_s=expire_after_s,
            stored=stored,
            wait=wait,
            collection=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    def get_index(self, name: str, *, timeout: float | None = None) -> Index:
        """Describe an index.

        Answers its fields, and how far it is built.

        Args:
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return self._client.get_index(name=name, collection=self.name, namespace=self.namespace, timeout=timeout)

    def drop_index(self, name: str, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Drop an index.

        Queries go on without it. Its space is given back in the background.

        Args:
            name: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return self._client.drop_index(
            name=name, collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    def verify_index(self, index: str, *, timeout: float | None = None) -> IndexVerified:
        """Compare an index with the documents.

        Every node reads the collection and the index from its own disks, and says what the index lacks or has too much.
        Reads and writes go on. It takes some seconds for a million documents: give the call enough time. An index that
        is not sound is dropped and made anew.

        Args:
            index: The name of the index.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no index of this name.
        """
        return self._client.verify_index(index=index, collection=self.name, namespace=self.namespace, timeout=timeout)

    def sample_fields(self, *, sample: int = 1000, timeout: float | None = None) -> FieldSample:
        """Look into some documents for the fields that they have.

        Documents of a collection need not be alike. This takes some from all over the collection, and answers which
        fields they have and of which types, the most frequent first. Members of objects have paths (`address.city`),
        and those of arrays a star (`tags[*]`).

        Args:
            sample: How many documents to look into, at most.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
        """
        return self._client.sample_fields(
            sample=sample, collection=self.name, namespace=self.namespace, timeout=timeout
        )

    def get_schema(self, *, timeout: float | None = None) -> CollectionSchema:
        """Describe the schema of a collection.

        Answers what documents have to be like, and whether those that were there before are so.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        return self._client.get_schema(collection=self.name, namespace=self.namespace, timeout=timeout)

    def set_schema(
        self,
        schema: Shape,
        *,
        primary_key: list[str] | Array | None = None,
        checks: dict[str, Any] | None = None,
        generated: dict[str, Any] | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> CollectionSchema:
        """Say what the documents of a collection have to be like.

        When this is answered, every write is checked, whichever node takes it and whichever way it comes. What was
        there before stays, and is looked at in the background. A schema replaces the one before.

        Args:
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
        return self._client.set_schema(
            schema=schema,
            primary_key=primary_key,
            checks=checks,
            generated=generated,
            collection=self.name,
            namespace=self.namespace,
            idempotency_key=idempotency_key,
            timeout=timeout,
        )

    def drop_schema(self, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Let the documents of a collection be as they like.

        Documents stay as they are.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            NotFound: The collection has no schema.
        """
        return self._client.drop_schema(
            collection=self.name, namespace=self.namespace, idempotency_key=idempotency_key, timeout=timeout
        )

    def graph_traverse(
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
        """Find what can be reached from an entity.

        Follows edges from `start` and answers the entities that it meets, the nearest first, each once and without the
        start. Edges may lead to entities that do not exist; those are left out, and what lies behind them is found.

        Args:
            start_node: The entity to begin at: its URN, or its collection and key as in `airports/JFK`.
            max_depth: How many edges away an entity may be. Without it, 3.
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
        return self._client.graph_traverse(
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

    def graph_paths(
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

        Answers the shortest path from `start` to `target`, or the `k` shortest, the best first; no path meets an entity
        twice. With `weight` the best is the one whose edges have the least sum of that attribute. Paths through
        entities that do not exist are left out.

        Args:
            start: Where the paths begin: a URN, or a collection and a key as in `airports/JFK`.
            target: Where they end, likewise.
            k: How many paths are answered at most. Without it, 1.
            weight: The attribute of edges whose sum is to be least; an edge without it weighs 1. Without it, the fewest
                edges are best.
            direction: How edges are followed. Without it, outbound.

        Raises:
            NamespaceNotFound: There is no namespace of this name.
            CollectionNotFound: There is no collection of this name in the namespace.
            QueryError: Somebody has stopped the query.
        """
        return self._client.graph_paths(
            start=start,
            target=target,
            k=k,
            weight=weight,
            direction=direction,
            edge_type=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    def vector_search(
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
        return self._client.vector_search(
            embedding=embedding,
            top_k=top_k,
            metadata_filter=metadata_filter,
            attribute=attribute,
            metric=metric,
            recall=recall,
            text=text,
            text_attribute=text_attribute,
            analyzer=analyzer,
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )

    def downsample_points(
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
        """Keep what points come to by windows of time, in another collection.

        Appends one point for each series and window to `into`, which is made where it may be. Only whole windows are
        taken, so repeating it changes nothing but the windows that have got more points since. If it fails, some of the
        points may be written. A window that begins before the retention of `collection` does not replace what `into`
        has of it.

        Args:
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
        return self._client.downsample_points(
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

    def query_points(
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
        """Read points of time series, or what they come to by windows of time.

        Answers the points of all series that have `tags`, as they are, or with `aggregates` one point for each window
        of `every`. What was written before is found.

        Args:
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
        return self._client.query_points(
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

    def start_import(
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
        """Begin to store the rows of the file of an import.

        The import is `loading`, and then `done`, `unclear` (nothing was written) or `failed`. It is no transaction. The
        same request again changes nothing while it is `loading` or `done`; after a failure it stores what is missing.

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
        return self._client.start_import(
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
            collection=self.name,
            namespace=self.namespace,
            timeout=timeout,
        )
