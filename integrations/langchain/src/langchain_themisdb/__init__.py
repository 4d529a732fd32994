"""ThemisDB as a vector store of LangChain: `ThemisVectorStore`."""

from langchain_themisdb.vectorstores import ThemisVectorStore

__all__ = ["ThemisVectorStore"]

__version__ = "0.9.0"
