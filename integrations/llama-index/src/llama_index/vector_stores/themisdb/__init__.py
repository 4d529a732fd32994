"""ThemisDB as a LlamaIndex vector store: `ThemisVectorStore`. `conditions` translates metadata filters to AQL."""

from llama_index.vector_stores.themisdb.base import ThemisVectorStore

__all__ = ["ThemisVectorStore"]

__version__ = "0.9.0"
