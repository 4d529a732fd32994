"""ThemisDB as a vector store of LlamaIndex: `ThemisVectorStore`. `conditions` makes AQL of metadata filters."""

from llama_index.vector_stores.themisdb.base import ThemisVectorStore

__all__ = ["ThemisVectorStore"]

__version__ = "0.4.0"
