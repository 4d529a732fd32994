"""The single-entity methods of `AsyncThemisClient`.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from typing import Any, Literal, TypeVar, overload

from themis._api.methods import AsyncMethods
from themis._codec.json_codec import Document
from themis._core.options import Consistency, IdempotencyKey
from themis._flows import entities, patches
from themis._flows.arguments import namespace_of, read_options
from themis._flows.entities import Entity, IfMatch, NotModified, VersionMatch, WriteResult
from themis._flows.keys import EntityKey, keys_in
from themis._generated.models import Model
from themis.urn import Urn

__all__ = ["AsyncEntityMethods"]

_T = TypeVar("_T")


class AsyncEntityMethods(AsyncMethods):
    """Reading and writing one entity."""

    @overload
    async def get(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        type: None = None,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, Any] | None: ...

    @overload
    async def get(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        type: type[_T],
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> _T | None: ...

    async def get(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        type: type[_T] | None = None,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, Any] | _T | None:
        """Read a document by its key (a name or a UUID). Returns None if it does not exist.

        With `type` (a dataclass, `msgspec.Struct`, TypedDict or pydantic model) the document is decoded as that type,
        including dates, times, decimals and UUIDs. Raises EncodingError if it does not match.
        """
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        read = read_options(self._core, consistency, max_lag_ms)
        return await self._run(entities.get(self._core, where, read, timeout, type))

    @overload
    async def get_by_urn(
        self,
        urn: Urn | str,
        *,
        type: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, Any] | None: ...

    @overload
    async def get_by_urn(
        self,
        urn: Urn | str,
        *,
        type: type[_T],
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> _T | None: ...

    async def get_by_urn(
        self,
        urn: Urn | str,
        *,
        type: type[_T] | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, Any] | _T | None:
        """`get`, by URN or id (`users/alice`)."""
        read = read_options(self._core, consistency, max_lag_ms)
        return await self._run(entities.get(self._core, urn, read, timeout, type))

    @overload
    async def get_entity(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        if_none_match: None = None,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | None: ...

    @overload
    async def get_entity(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        if_none_match: VersionMatch,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None: ...

    async def get_entity(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        if_none_match: VersionMatch | None = None,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None:
        """Read a document with its version; None when there is no such entity.

        With `if_none_match` (a version you have, or several), NOT_MODIFIED when the entity still has it.
        """
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        read = read_options(self._core, consistency, max_lag_ms)
        return await self._run(entities.get_entity(self._core, where, read, if_none_match, timeout))

    @overload
    async def get_entity_by_urn(
        self,
        urn: Urn | str,
        *,
        if_none_match: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | None: ...

    @overload
    async def get_entity_by_urn(
        self,
        urn: Urn | str,
        *,
        if_none_match: VersionMatch,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None: ...

    async def get_entity_by_urn(
        self,
        urn: Urn | str,
        *,
        if_none_match: VersionMatch | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None:
        """`get_entity`, by URN or id (`users/alice`)."""
        read = read_options(self._core, consistency, max_lag_ms)
        return await self._run(entities.get_entity(self._core, urn, read, if_none_match, timeout))

    async def exists(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> bool:
        """Whether there is such an entity."""
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        return await self._run(
            entities.exists(self._core, where, read_options(self._core, consistency, max_lag_ms), timeout)
        )

    async def exists_by_urn(
        self,
        urn: Urn | str,
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> bool:
        """`exists`, by URN or id (`users/alice`)."""
        return await self._run(
            entities.exists(self._core, urn, read_options(self._core, consistency, max_lag_ms), timeout)
        )

    async def put(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Create or replace an entity. The write is durable when this returns. A name stays with the entity.

        With `if_match` only if the entity has that version, with `if_none_match="*"` only if there is none; else
        PreconditionFailed, which says the current version.
        """
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        return await self._run(entities.put(self._core, where, data, if_match, if_none_match, idempotency_key, timeout))

    async def put_by_urn(
        self,
        urn: Urn | str,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """`put`, by URN or id (`users/alice`)."""
        return await self._run(entities.put(self._core, urn, data, if_match, if_none_match, idempotency_key, timeout))

    async def patch(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        changes: Document,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Change members of an existing entity (JSON Merge Patch, RFC 7396); a None removes its member.

        Raises EntityNotFound when there is no such entity.
        """
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        return await self._run(patches.patch(self._core, where, changes, if_match, idempotency_key, timeout))

    async def patch_by_urn(
        self,
        urn: Urn | str,
        changes: Document,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """`patch`, by URN or id (`users/alice`)."""
        return await self._run(patches.patch(self._core, urn, changes, if_match, idempotency_key, timeout))

    async def delete(
        self,
        model: Model,
        collection: str,
        uuid: EntityKey,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> WriteResult | None:
        """Delete an entity; None when there was none."""
        where = keys_in(model, namespace_of(self._core, namespace), collection).reference(uuid)
        return await self._run(entities.delete(self._core, where, if_match, idempotency_key, timeout))

    async def delete_by_urn(
        self,
        urn: Urn | str,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult | None:
        """`delete`, by URN or id (`users/alice`)."""
        return await self._run(entities.delete(self._core, urn, if_match, idempotency_key, timeout))

    async def insert(
        self,
        model: Model,
        collection: str,
        data: Document,
        *,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> str:
        """Create an entity under a new UUID and return its key as a string.

        Retries never create a duplicate; with your own `idempotency_key`, neither do repeated calls. In a collection
        with a primary key the document's own key is used, and DuplicateKey is raised if it exists.
        """
        keys = keys_in(model, namespace_of(self._core, namespace), collection)
        written = await self._run(entities.insert(self._core, keys, data, idempotency_key, timeout))
        return written.key
