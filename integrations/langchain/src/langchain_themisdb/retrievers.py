"""The retriever of `ThemisVectorStore`."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, ClassVar, Final

from langchain_core.callbacks import AsyncCallbackManagerForRetrieverRun, CallbackManagerForRetrieverRun
from langchain_core.documents import Document
from langchain_core.vectorstores import VectorStoreRetriever

__all__ = ["ThemisRetriever"]

_BY_WORDS: Final = ("keyword", "hybrid")


class ThemisRetriever(VectorStoreRetriever):
    """A retriever that also has the search types `keyword` and `hybrid`. `as_retriever` makes it."""

    allowed_search_types: ClassVar[Collection[str]] = (*VectorStoreRetriever.allowed_search_types, *_BY_WORDS)

    def _get_relevant_documents(
        self, query: str, *, run_manager: CallbackManagerForRetrieverRun, **kwargs: Any
    ) -> list[Document]:
        if self.search_type in _BY_WORDS:
            return self.vectorstore.search(query, self.search_type, **self.search_kwargs | kwargs)
        return super()._get_relevant_documents(query, run_manager=run_manager, **kwargs)

    async def _aget_relevant_documents(
        self, query: str, *, run_manager: AsyncCallbackManagerForRetrieverRun, **kwargs: Any
    ) -> list[Document]:
        if self.search_type in _BY_WORDS:
            return await self.vectorstore.asearch(query, self.search_type, **self.search_kwargs | kwargs)
        return await super()._aget_relevant_documents(query, run_manager=run_manager, **kwargs)
