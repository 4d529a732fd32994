"""The similarity search of both stores."""

from __future__ import annotations

from array import array
from typing import Any

from llama_index.core.vector_stores.types import VectorStoreQuery, VectorStoreQueryMode
from llama_index.vector_stores.themisdb.conditions import FilterBuilder
from llama_index.vector_stores.themisdb.vectors import as_vector

from themis import ThemisClient

__all__ = ["embedding_of", "nearest"]


def nearest(
    client: ThemisClient, collection: str, query: VectorStoreQuery, conditions: FilterBuilder
) -> list[tuple[dict[str, Any], float]]:
    """Return the matching entities nearest to the query's embedding, each with its cosine similarity.

    Raises:
        ValueError: The search mode is unsupported, or the embedding is not comparable with the stored ones.
    """
    mode = VectorStoreQueryMode(query.mode)
    if mode is not VectorStoreQueryMode.DEFAULT:
        raise ValueError(f"ThemisDB searches by vectors, and not in the mode {mode.value!r}")
    wanted = embedding_of(query)
    text = f"""
        FOR d IN @@all {conditions}
          LET score = COSINE_SIMILARITY(d.embedding, @wanted)
          SORT score DESC
          LIMIT @most
          RETURN [d, score]"""
    params = {"@all": collection, "wanted": wanted, "most": query.similarity_top_k, **conditions.params}
    rows = client.query(text, params)
    found = [(entity, float(score)) for entity, score in rows if score is not None]
    if not found and (others := {len(entity.get("embedding", ())) for entity, _ in rows} - {0, len(wanted)}):
        raise ValueError(
            f"the query's embedding has {len(wanted)} dimensions, those in {collection!r} have {min(others)}: "
            "use the model that made them"
        )
    return found


def embedding_of(query: VectorStoreQuery) -> array[float]:
    """Return the vector to search for. Raises ValueError if there is none, or it is meant for another field."""
    if query.embedding_field not in (None, "embedding"):
        raise ValueError(f"the vectors are in the field 'embedding', not in {query.embedding_field!r}")
    wanted = as_vector(() if query.query_embedding is None else query.query_embedding)
    if not any(wanted):
        raise ValueError("the query needs an embedding that is not all zeros")
    return wanted
