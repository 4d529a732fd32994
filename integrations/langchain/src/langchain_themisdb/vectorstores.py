"""The LangChain vector store."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Final, Self
from uuid import uuid4

import numpy as np
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_core.runnables.config import run_in_executor
from langchain_core.vectorstores import VectorStore, VectorStoreRetriever
from langchain_core.vectorstores.utils import maximal_marginal_relevance
from numpy.typing import NDArray

from langchain_themisdb.filters import Condition, SearchFilter
from langchain_themisdb.keys import key_of_id
from langchain_themisdb.retrievers import ThemisRetriever
from themis import AlreadyExists, Database, NotFound, QueryError, ThemisClient

__all__ = ["ThemisVectorStore"]

_NO_COMPARABLE_VECTOR: Final = 1554
"""The AQL error number for a dimension that no stored vector has."""
_HINTS: Final = frozenset({"batch_size", "fetch_k", "lambda_mult"})
"""Arguments that LangChain and its retrievers pass along, and that can safely be ignored."""
_SEARCH_OPTIONS: Final = frozenset(
    {
        "analyzer",
        "operator",
        "typos",
        "prefix",
        "synonyms",
        "stop_words",
        "vector_weight",
        "min_similarity",
        "candidates",
    }
)
_SYNTAX: Final = re.compile(r'["\u201c\u201d\u201e\u00ab\u00bb]|(?<!\S)-(?![\d-])')
"""What makes a phrase or an exclusion in a search box. A question has only words, so a slash replaces these."""


class ThemisVectorStore(VectorStore):
    """A vector store backed by a ThemisDB collection.

    Each entity has `text`, `metadata` and `embedding`, and can be queried with AQL:
    `FOR d IN articles FILTER d.metadata.year > 2020 RETURN d.text`.

    The `filter` of the searches and of `delete` matches metadata: `{"lang": "en"}`, or with `$eq`, `$ne`, `$gt`,
    `$gte`, `$lt`, `$lte`, `$in` and `$nin`: `{"year": {"$gte": 2020}}`. `$and`, `$or` and `$not` combine filters.
    Nested attributes use paths: `{"author.name": "A"}`. An array matches if one of its elements does. Searches by
    similarity accept `score_threshold`, the minimum relevance from 0 to 1.
    An unknown argument raises `TypeError`.

    Args:
        embedding: The embedding model.
        client: The result of `themis.connect`, or a client, which also serves the async methods and which the store
            does not close. By default it connects to THEMIS_URL, else `http://127.0.0.1:8080`.
        collection: The collection, of model vector; created if missing.
    """

    def __init__(
        self, embedding: Embeddings, *, client: Database | ThemisClient | None = None, collection: str = "langchain"
    ) -> None:
        self._embedding = embedding
        self._client = client.client if isinstance(client, Database) else client or ThemisClient()
        self._collection = self._client.collection(collection, model="vector")
        with suppress(NotFound):  # look first: a restricted caller may not create even what exists
            if self._client.get_collection(collection).model == "vector":
                return
        with suppress(AlreadyExists):
            self._client.create_collection(collection, "vector")

    @property
    def embeddings(self) -> Embeddings:
        """The embedding model."""
        return self._embedding

    # Writing

    def add_texts(
        self,
        texts: Iterable[str],
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: Sequence[str | None] | None = None,
        **kwargs: Any,
    ) -> list[str]:
        """Store texts, replacing those with the same IDs. Returns the IDs, generating any that are missing."""
        _reject_unknown(kwargs)
        texts = _as_list(texts, "texts")
        return self._store(texts, self._embedding.embed_documents(texts), metadatas, ids)

    async def aadd_texts(
        self,
        texts: Iterable[str],
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: Sequence[str | None] | None = None,
        **kwargs: Any,
    ) -> list[str]:
        """Like `add_texts`."""
        _reject_unknown(kwargs)
        texts = _as_list(texts, "texts")
        vectors = await self._embedding.aembed_documents(texts)
        return await run_in_executor(None, self._store, texts, vectors, metadatas, ids)

    def _store(
        self,
        texts: list[str],
        vectors: list[list[float]],
        metadatas: list[dict[str, Any]] | None,
        ids: Sequence[str | None] | None,
    ) -> list[str]:
        metadatas = [{}] * len(texts) if metadatas is None else metadatas
        ids = [None] * len(texts) if ids is None else _as_list(ids, "ids")
        for name, given in (("metadatas", metadatas), ("ids", ids), ("embeddings", vectors)):
            if len(given) != len(texts):
                raise ValueError(f"there are {len(texts)} texts and {len(given)} {name}")
        chosen = [str(uuid4() if item in (None, "") else item) for item in ids]
        # Let LangChain's validation reject now what could not be read back later.
        documents = [
            Document(id=item, page_content=text, metadata=metadata or {})
            for item, text, metadata in zip(chosen, texts, metadatas, strict=True)
        ]
        self._collection.put_many(
            (
                key,
                {"id": item.id, "text": item.page_content, "metadata": item.metadata, "embedding": _as_floats(vector)},
            )
            for key, item, vector in zip(_keys(chosen), documents, vectors, strict=True)
        )
        return chosen

    def delete(
        self,
        ids: list[str] | None = None,
        *,
        filter: Mapping[str, Any] | None = None,
        array_matching: str = "elements",
        **kwargs: Any,
    ) -> bool:
        """Delete the texts that have one of the IDs and match the filter; with neither, delete all.

        Missing IDs are ignored. An empty filter without IDs raises `ValueError`. With `array_matching="whole"`, the
        filter compares an array as one value.
        """
        _reject_unknown(kwargs)
        if ids is not None and filter is None:
            self._client.batch_delete("vector", self._collection.name, _keys(ids)).raise_for_errors()
            return True
        if ids is None and filter == {}:
            raise ValueError("the filter is empty: to delete all texts, call delete() without arguments")
        condition = Condition(filter, array_matching)
        params = {"@all": self._collection.name, **condition.params}
        among = ""
        if ids is not None:
            among, params["ids"] = "FILTER d.id IN @ids", [str(item) for item in _as_list(ids, "ids")]
        self._client.query(f"FOR d IN @@all {among} {condition.text} REMOVE d IN @@all", params)
        return True

    # Reading

    def get_by_ids(self, ids: Sequence[str], /) -> list[Document]:
        """Return the documents with these IDs, omitting missing ones."""
        found = self._client.batch_get("vector", self._collection.name, _keys(ids))
        return [_document(entity) for entity in found if entity is not None]

    def similarity_search(
        self, query: str, k: int = 4, filter: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[Document]:
        """Return the documents most similar to the query."""
        return [document for document, _ in self.similarity_search_with_score(query, k, filter, **kwargs)]

    async def asimilarity_search(
        self, query: str, k: int = 4, filter: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[Document]:
        """Like `similarity_search`."""
        return [document for document, _ in await self.asimilarity_search_with_score(query, k, filter, **kwargs)]

    def similarity_search_with_score(
        self, query: str, k: int = 4, filter: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """Return the documents most similar to the query, each with its cosine similarity."""
        return _scored(self._nearest(self._embedding.embed_query(query), k, filter, **kwargs))

    async def asimilarity_search_with_score(
        self, query: str, k: int = 4, filter: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """Like `similarity_search_with_score`."""
        vector = await self._embedding.aembed_query(query)
        return _scored(await run_in_executor(None, self._nearest, vector, k, filter, **kwargs))

    def similarity_search_by_vector(
        self, embedding: list[float], k: int = 4, filter: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[Document]:
        """Return the documents nearest to an embedding."""
        return [_document(row) for row in self._nearest(embedding, k, filter, **kwargs)]

    def max_marginal_relevance_search(
        self,
        query: str,
        k: int = 4,
        fetch_k: int = 20,
        lambda_mult: float = 0.5,
        filter: Mapping[str, Any] | None = None,
        **kwargs: Any,
    ) -> list[Document]:
        """Select relevant but diverse documents from the `fetch_k` most similar."""
        vector = self._embedding.embed_query(query)
        return self.max_marginal_relevance_search_by_vector(vector, k, fetch_k, lambda_mult, filter, **kwargs)

    def max_marginal_relevance_search_by_vector(
        self,
        embedding: list[float],
        k: int = 4,
        fetch_k: int = 20,
        lambda_mult: float = 0.5,
        filter: Mapping[str, Any] | None = None,
        **kwargs: Any,
    ) -> list[Document]:
        """Like `max_marginal_relevance_search`, for a vector."""
        found = self._nearest(embedding, max(k, fetch_k), filter, with_vectors=True, **kwargs)
        vectors = [row["embedding"] for row in found]
        chosen = maximal_marginal_relevance(np.array(embedding, np.float32), vectors, lambda_mult, k) if found else []
        return [_document(found[index]) for index in chosen]

    def search(self, query: str, search_type: str, **kwargs: Any) -> list[Document]:
        """Search as LangChain does, or with the types `keyword` and `hybrid`.

        `keyword` ranks by the words of the query, and `hybrid` fuses that ranking with the one by similarity. Both take
        `k`, `filter`, and these options of the SDK's `search`: `analyzer`, `operator`, `typos`, `prefix`, `synonyms`,
        `stop_words`, `vector_weight`, `min_similarity` and `candidates`. `group_by` is a key of the metadata, and keeps
        the best text for each of its values. `sort` lists keys; a leading `-` means descending.
        """
        if search_type == "keyword":
            return self._search(query, None, **kwargs)
        if search_type == "hybrid":
            return self._search(query, self._embedding.embed_query(query), **kwargs)
        return super().search(query, search_type, **kwargs)

    async def asearch(self, query: str, search_type: str, **kwargs: Any) -> list[Document]:
        """Like `search`."""
        if search_type not in ("keyword", "hybrid"):
            return await super().asearch(query, search_type, **kwargs)
        vector = await self._embedding.aembed_query(query) if search_type == "hybrid" else None
        return await run_in_executor(None, self._search, query, vector, **kwargs)

    def as_retriever(self, **kwargs: Any) -> VectorStoreRetriever:
        """Return a retriever, whose `search_type` may be any that `search` has."""
        tags = kwargs.pop("tags", None) or self._get_retriever_tags()
        return ThemisRetriever(vectorstore=self, tags=tags, **kwargs)

    def _search(
        self,
        query: str,
        vector: list[float] | None,
        /,
        k: int = 4,
        filter: Mapping[str, Any] | None = None,
        group_by: str | None = None,
        sort: Sequence[str] = (),
        **kwargs: Any,
    ) -> list[Document]:
        options = {name: kwargs.pop(name) for name in _SEARCH_OPTIONS & kwargs.keys()}
        _reject_unknown(kwargs)
        where = SearchFilter(filter)
        keys = [key.removeprefix("-") for key in _as_list(sort, "sort")]
        for name in sorted({*where.dotted, *[key for key in (*keys, group_by or "") if "." in key]}):
            self._check_nested(name)
        if vector is None and not query.strip():
            return []
        found = self._client.search(
            self._collection.name,
            _SYNTAX.sub("/", query),
            fields={"text": 1},
            filter=where.conditions,
            array_matching="elements",
            vector=None if vector is None else _as_floats(vector),
            group_by=None if group_by is None else f"metadata.{group_by}",
            sort=[re.sub("^-?", r"\g<0>metadata.", key) for key in sort] or None,
            projection={"embedding": 0},
            limit=k,
            **{"prefix": False, **options},  # a question is complete
        )
        return [_document(hit.document) for hit in found.hits]

    def _check_nested(self, name: str) -> None:
        """Raise `ValueError` if a path is also a flat key of some metadata, which `search` would overlook."""
        text = "FOR d IN @@all FILTER d.metadata[@name] != null COLLECT WITH COUNT INTO n RETURN n"
        if self._client.query(text, {"@all": self._collection.name, "name": name}) != [0]:
            raise ValueError(
                f"keyword and hybrid search cannot use a key with a dot, as {name!r} is in some metadata: "
                "rename or nest it, or search by similarity"
            )

    def _select_relevance_score_fn(self) -> Callable[[float], float]:
        return _relevance

    def _nearest(
        self,
        vector: list[float],
        k: int,
        where: Mapping[str, Any] | None,
        /,
        *,
        with_vectors: bool = False,
        score_threshold: float | None = None,
        **kwargs: Any,
    ) -> list[dict[str, Any]]:
        _reject_unknown(kwargs)
        wanted, condition = _as_floats(vector), Condition(where)
        if not any(wanted):
            raise ValueError("the query's embedding is empty or all zeros, so it has no cosine with any other")
        text = f"""
            FOR d IN @@all {condition.text}
              LET score = APPROX_NEAR_COSINE(d.embedding, @wanted)
              SORT score DESC
              LIMIT @k
              RETURN {{
                id: d.id, text: d.text, metadata: d.metadata, score,
                embedding: {"d.embedding" if with_vectors else "null"}
              }}"""
        params = {"@all": self._collection.name, "wanted": wanted, "k": k, **condition.params}
        try:
            rows = self._client.query(text, params)
        except QueryError as error:
            if error.error_num != _NO_COMPARABLE_VECTOR:
                raise
            raise ValueError(f"cannot search {self._collection.name!r}: {error.detail}") from error
        found = [row for row in rows if row["score"] is not None]
        if rows and not found:
            self._check_dimension(len(wanted), [row["id"] for row in rows])
        return [row for row in found if score_threshold is None or _relevance(row["score"]) >= score_threshold]

    def _check_dimension(self, dimension: int, ids: list[str]) -> None:
        """Raise `ValueError` if these texts, which had no score, have embeddings of another dimension."""
        for entity in self._client.batch_get("vector", self._collection.name, _keys(ids)):
            stored = len((entity or {}).get("embedding") or ())
            if stored not in (0, dimension):
                raise ValueError(
                    f"the query's embedding has {dimension} dimensions, those in {self._collection.name!r} have "
                    f"{stored}: use the model that made them"
                )

    @classmethod
    def from_texts(
        cls,
        texts: list[str],
        embedding: Embeddings,
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: list[str] | None = None,
        client: Database | ThemisClient | None = None,
        collection: str = "langchain",
        **kwargs: Any,
    ) -> Self:
        """A store with these texts."""
        _reject_unknown(kwargs)
        store = cls(embedding, client=client, collection=collection)
        store.add_texts(texts, metadatas, ids=ids)
        return store


def _reject_unknown(arguments: Mapping[str, Any]) -> None:
    if unknown := sorted(arguments.keys() - _HINTS):
        raise TypeError(f"ThemisVectorStore does not support the argument {', '.join(unknown)}")


def _as_list(values: Iterable[Any], name: str) -> list[Any]:
    if isinstance(values, str):  # it would be iterated character by character
        raise TypeError(f"{name} must be a list, not the string {values[:50]!r}")
    return list(values)


def _keys(ids: Iterable[str]) -> list[str]:
    return [key_of_id(str(item)) for item in _as_list(ids, "ids")]


def _relevance(cosine: float) -> float:
    # Relevance is from 0 to 1, so a negative cosine counts as unrelated.
    return min(max(cosine, 0.0), 1.0)


def _scored(rows: Iterable[Mapping[str, Any]]) -> list[tuple[Document, float]]:
    return [(_document(row), float(row["score"])) for row in rows]


def _as_floats(vector: Iterable[float]) -> NDArray[np.floating[Any]]:
    """Return an array of float32 if that loses nothing, as for most models: the SDK then sends half the digits."""
    doubles = np.fromiter(vector, np.float64)
    return singles if np.array_equal(singles := doubles.astype(np.float32), doubles) else doubles


def _document(entity: Mapping[str, Any]) -> Document:
    return Document(id=entity["id"], page_content=entity["text"], metadata=entity["metadata"] or {})
