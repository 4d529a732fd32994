"""The reads and writes of a transaction.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal, TypeVar, overload

from themis._generated.models import Model
from themis.arguments import keys_of, namespace_of
from themis.entities import IfMatch
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.methods import AsyncMethods
from themis.transaction_attempt import Attempt, CollectionRef

__all__ = ["AsyncTransactionMethods"]

_T = TypeVar("_T")


class AsyncTransactionMethods(AsyncMethods):
    """Reading and writing by key within a transaction."""

    _attempt: Attempt

    @overload
    async def get(
        self, model: Model, collection: str, uuid: EntityKey, *, type: None = None, namespace: str | None = None
    ) -> dict[str, Any] | None: ...

    @overload
    async def get(
        self, model: Model, collection: str, uuid: EntityKey, *, type: type[_T], namespace: str | None = None
    ) -> _T | None: ...

    async def get(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        type: type[_T] | None = None,
        namespace: str | None = None,
    ) -> dict[str, Any] | _T | None:
        """Read a document, with this transaction's writes applied. Returns a new copy, or None if there is none."""
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        return await self._run(self._attempt.get(where, uuid, type))

    async def exists(self, model: Model, collection: str, uuid: EntityKey, *, namespace: str | None = None) -> bool:
        """Whether there is such an entity. This counts as a read of it."""
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        return await self._run(self._attempt.exists(where, uuid))

    async def batch_get(
        self, model: Model, collection: str, uuids: Iterable[EntityKey], *, namespace: str | None = None
    ) -> list[dict[str, Any] | None]:
        """Read many documents at once. Returns them in input order, with None for missing ones."""
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        return await self._run(self._attempt.batch_get(where, keys_of(uuids)))

    async def put(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
        namespace: str | None = None,
    ) -> None:
        """Create or replace an entity at the commit. A condition reads it, and raises PreconditionFailed at once."""
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        await self._run(self._attempt.put(where, uuid, data, if_match, if_none_match))

    async def insert(self, model: Model, collection: str, data: Document, *, namespace: str | None = None) -> str:
        """Create an entity at the commit, and return its key: its `_key`, else its primary key, else a new UUID.

        Raises DuplicateKey if the key exists.
        """
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        return await self._run(self._attempt.insert(where, data))

    async def patch(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        changes: Document,
        *,
        if_match: IfMatch | None = None,
        namespace: str | None = None,
    ) -> None:
        """Change members of an entity at the commit (JSON Merge Patch, RFC 7396); a None removes its member.

        If there is no such entity, EntityNotFound is raised as soon as that is known, at the latest by the commit.
        """
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        await self._run(self._attempt.patch(where, uuid, changes, if_match))

    async def delete(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        if_match: IfMatch | None = None,
        namespace: str | None = None,
    ) -> None:
        """Delete an entity at the commit, if it exists."""
        where = CollectionRef(model, namespace_of(self._core, namespace), collection)
        await self._run(self._attempt.delete(where, uuid, if_match))
