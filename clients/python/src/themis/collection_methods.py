"""The methods of a collection handle that address documents by key."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Generic, Literal, TypeVar, cast, overload

from themis import batch, entities, patches
from themis._generated.models import TimeUnit
from themis.arguments import delete_entries, keys_of, put_entries, read_options
from themis.batch import PutItems
from themis.batch_result import BatchGetResult, BatchResult
from themis.document_type import DocumentT
from themis.documents import strip_system_attributes
from themis.entities import Entity, IfMatch, NotModified, VersionMatch, WriteResult
from themis.field_aliases import stored_patch
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.methods import HandleMethods
from themis.options import Consistency, IdempotencyKey
from themis.points import Points, Tags
from themis.pydantic_models import is_model

__all__ = ["CollectionMethods"]

_T = TypeVar("_T")


class CollectionMethods(HandleMethods, Generic[DocumentT]):
    """Reading and writing in one collection."""

    @overload
    def get(
        self,
        key: EntityKey,
        *,
        type: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> DocumentT | None: ...

    @overload
    def get(
        self,
        key: EntityKey,
        *,
        type: type[_T],
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> _T | None: ...

    def get(
        self,
        key: EntityKey,
        *,
        type: type[_T] | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Any:
        """Read a document by key, decoded as `type` or the handle's type. Returns None if it does not exist."""
        read = read_options(self._core, consistency, max_lag_ms)
        return self._run(
            lambda keys: entities.get(self._core, keys.reference(key), read, timeout, type or self._type), key
        )

    def put(
        self,
        key: EntityKey,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Create or replace a document. Its system attributes (`_key`, `_id`, `_rev`) are not stored."""
        document = strip_system_attributes(data, key, self._keys(key), self._client.formats)
        return self._run(
            lambda keys: entities.put(
                self._core, keys.reference(key), document, if_match, if_none_match, idempotency_key, timeout
            )
        )

    def insert(self, data: Document, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Create a document and return its key: its `_key`, else its primary key, else a new UUID.

        Raises DuplicateKey if the key exists.
        """
        written = self._run(
            lambda keys: entities.insert(self._core, keys, data, idempotency_key, timeout, by_handle=True)
        )
        return written.key

    def patch(
        self,
        key: EntityKey,
        changes: Document,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Change members of a document (JSON Merge Patch, RFC 7396); a None removes its member.

        Of a pydantic model only the fields that were set count, and a None is stored as null.
        Raises EntityNotFound when there is no such document.
        """
        if not is_model(changes):
            changes = strip_system_attributes(
                stored_patch(self._type, changes), key, self._keys(key), self._client.formats
            )
        return self._run(
            lambda keys: patches.patch(self._core, keys.reference(key), changes, if_match, idempotency_key, timeout),
            key,
        )

    def delete(
        self,
        key: EntityKey,
        *,
        if_match: IfMatch | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> WriteResult | None:
        """Delete a document; None when there was none."""
        return self._run(
            lambda keys: entities.delete(self._core, keys.reference(key), if_match, idempotency_key, timeout), key
        )

    @overload
    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity[DocumentT] | None: ...

    @overload
    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: VersionMatch,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity[DocumentT] | NotModified | None: ...

    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: VersionMatch | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity[DocumentT] | NotModified | None:
        """Read a document with its version; None when there is none, NOT_MODIFIED when it is at `if_none_match`."""
        read = read_options(self._core, consistency, max_lag_ms)
        return self._run(
            lambda keys: entities.get_entity(self._core, keys.reference(key), read, if_none_match, timeout, self._type),
            key,
        )

    def exists(
        self,
        key: EntityKey,
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> bool:
        """Whether there is a document of this key."""
        read = read_options(self._core, consistency, max_lag_ms)
        return self._run(lambda keys: entities.exists(self._core, keys.reference(key), read, timeout), key)

    def batch_get(
        self,
        keys: Iterable[EntityKey],
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> BatchGetResult[DocumentT]:
        """Read many documents. Returns them in input order, with None for missing ones."""
        requested = keys_of(keys)
        read = read_options(self._core, consistency, max_lag_ms)
        found = self._run(
            lambda within: batch.batch_get(self._bulk_core, within, requested, read, timeout),
            next(iter(requested), None),
        )
        if self._type is None:
            return cast("BatchGetResult[DocumentT]", found)
        return found.convert(self._with_key)

    def batch_put(
        self,
        items: PutItems,
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        ordered: bool = True,
    ) -> BatchResult[WriteResult]:
        """Create or replace many: {key: document}, or (key, document[, if_match]). No item's failure is raised."""
        entries = put_entries(items)
        return self._run(
            lambda keys: batch.batch_put(self._core, keys, entries, idempotency_key, timeout, ordered=ordered),
            entries[0][0] if entries else None,
        )

    def batch_delete(
        self,
        keys: Iterable[EntityKey | tuple[EntityKey, int | str | None]],
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> BatchResult[WriteResult]:
        """Delete many documents: keys, or (key, if_match) tuples."""
        entries = delete_entries(keys)
        return self._run(
            lambda within: batch.batch_delete(self._core, within, entries, idempotency_key, timeout),
            entries[0][0] if entries else None,
        )

    def append_points(
        self, points: Points, *, tags: Tags = None, unit: TimeUnit | None = None, timeout: float | None = None
    ) -> int:
        """Append points to time series, as the client's `append_points` does; returns how many."""
        return self._client.append_points(
            self.name, points=points, tags=tags, unit=unit, namespace=self.namespace, timeout=timeout
        )
