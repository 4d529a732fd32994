"""The reads and writes of a transaction in one collection.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal, TypeVar, overload

from themis.arguments import keys_of
from themis.entities import IfMatch
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.methods import AsyncMethods
from themis.transaction_attempt import Attempt, CollectionRef

__all__ = ["AsyncTransactionCollectionMethods"]

_T = TypeVar("_T")


class AsyncTransactionCollectionMethods(AsyncMethods):
    """The methods of a transaction, without the model and the collection."""

    _attempt: Attempt
    _collection: CollectionRef

    @overload
    async def get(self, key: EntityKey, *, type: None = None) -> dict[str, Any] | None: ...

    @overload
    async def get(self, key: EntityKey, *, type: type[_T]) -> _T | None: ...

    async def get(self, key: EntityKey, *, type: type[_T] | None = None) -> dict[str, Any] | _T | None:
        """Read a document, with this transaction's writes applied. Returns a new copy, or None if there is none."""
        return await self._run(self._attempt.get(self._collection, key, type))

    async def exists(self, key: EntityKey) -> bool:
        """Whether there is a document of this key. This counts as a read of it."""
        return await self._run(self._attempt.exists(self._collection, key))

    async def batch_get(self, keys: Iterable[EntityKey]) -> list[dict[str, Any] | None]:
        """Read many documents at once. Returns them in input order, with None for missing ones."""
        return await self._run(self._attempt.batch_get(self._collection, keys_of(keys)))

    async def put(
        self,
        key: EntityKey,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> None:
        """Create or replace a document at the commit. A condition reads it, and raises PreconditionFailed at once."""
        await self._run(self._attempt.put(self._collection, key, data, if_match, if_none_match))

    async def insert(self, data: Document) -> str:
        """Create a document at the commit, and return its key. Raises DuplicateKey if the key exists."""
        return await self._run(self._attempt.insert(self._collection, data))

    async def patch(self, key: EntityKey, changes: Document, *, if_match: IfMatch | None = None) -> None:
        """Change members of a document at the commit (JSON Merge Patch, RFC 7396). It must exist."""
        await self._run(self._attempt.patch(self._collection, key, changes, if_match))

    async def delete(self, key: EntityKey, *, if_match: IfMatch | None = None) -> None:
        """Delete a document at the commit, if it exists."""
        await self._run(self._attempt.delete(self._collection, key, if_match))
