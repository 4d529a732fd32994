"""The methods of a collection handle, which delegate to `ThemisClient`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal, TypeVar, overload

from themis._generated.models import TimeUnit
from themis.arguments import delete_entries, keys_of, put_entries
from themis.batch import PutItems
from themis.batch_result import BatchGetResult, BatchResult
from themis.documents import split_address, strip_system_attributes
from themis.entities import Entity, IfMatch, NotModified, VersionMatch, WriteResult
from themis.errors import CollectionNotFound, NamespaceNotFound, PreconditionFailed
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.methods import HandleMethods
from themis.named_errors import duplicate_key
from themis.options import Consistency, IdempotencyKey
from themis.points import Points, Tags

__all__ = ["CollectionMethods"]

_T = TypeVar("_T")


class CollectionMethods(HandleMethods):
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
    ) -> dict[str, Any] | None: ...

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
    ) -> dict[str, Any] | _T | None:
        """Read a document by key, decoded as `type` if given. Returns None if it does not exist."""
        found: dict[str, Any] | _T | None
        form: Any = type  # the overload is not known statically
        found = self._run(
            lambda client, model: client.get(
                model,
                self.name,
                key,
                type=form,
                namespace=self.namespace,
                consistency=consistency,
                max_lag_ms=max_lag_ms,
                timeout=timeout,
            ),
            key,
        )
        return found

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
            lambda client, model: client.put(
                model,
                self.name,
                key,
                document,
                if_match=if_match,
                if_none_match=if_none_match,
                idempotency_key=idempotency_key,
                namespace=self.namespace,
                timeout=timeout,
            )
        )

    def insert(self, data: Document, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None) -> str:
        """Create a document and return its key: its `_key`, else its primary key, else a new UUID.

        Raises DuplicateKey if the key exists.
        """
        where, document = split_address(data, self._keys(), self._client.formats)
        if where is None:
            return self._run(
                lambda client, model: client.insert(
                    model,
                    self.name,
                    document,
                    idempotency_key=idempotency_key,
                    namespace=self.namespace,
                    timeout=timeout,
                )
            )
        try:
            self._run(
                lambda client, model: client.put(
                    model,
                    self.name,
                    where.key,
                    document,
                    if_none_match="*",
                    idempotency_key=idempotency_key,
                    namespace=self.namespace,
                    timeout=timeout,
                )
            )
        except PreconditionFailed as error:
            raise duplicate_key(error, self.name, where.key) from None
        return where.key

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

        Raises EntityNotFound when there is no such document.
        """
        document = strip_system_attributes(changes, key, self._keys(key), self._client.formats)
        return self._run(
            lambda client, model: client.patch(
                model,
                self.name,
                key,
                document,
                if_match=if_match,
                idempotency_key=idempotency_key,
                namespace=self.namespace,
                timeout=timeout,
            )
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
            lambda client, model: client.delete(
                model,
                self.name,
                key,
                if_match=if_match,
                idempotency_key=idempotency_key,
                namespace=self.namespace,
                timeout=timeout,
            ),
            key,
        )

    def count(
        self, *, consistency: Consistency | None = None, max_lag_ms: int | None = None, timeout: float | None = None
    ) -> int:
        """Return the number of documents; 0 if the collection does not exist."""
        try:
            found = self._client.count_collection(
                self.name, namespace=self.namespace, consistency=consistency, max_lag_ms=max_lag_ms, timeout=timeout
            )
        except (CollectionNotFound, NamespaceNotFound):
            return 0
        return found.count

    @overload
    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | None: ...

    @overload
    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: VersionMatch,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None: ...

    def get_entity(
        self,
        key: EntityKey,
        *,
        if_none_match: VersionMatch | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Entity | NotModified | None:
        """Read a document with its version; None when there is none, NOT_MODIFIED when it is at `if_none_match`."""
        found: Entity | NotModified | None
        versions: Any = if_none_match  # the overload is not known statically
        found = self._run(
            lambda client, model: client.get_entity(
                model,
                self.name,
                key,
                if_none_match=versions,
                namespace=self.namespace,
                consistency=consistency,
                max_lag_ms=max_lag_ms,
                timeout=timeout,
            ),
            key,
        )
        return found

    def exists(
        self,
        key: EntityKey,
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> bool:
        """Whether there is a document of this key."""
        return self._run(
            lambda client, model: client.exists(
                model,
                self.name,
                key,
                namespace=self.namespace,
                consistency=consistency,
                max_lag_ms=max_lag_ms,
                timeout=timeout,
            ),
            key,
        )

    def batch_get(
        self,
        keys: Iterable[EntityKey],
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> BatchGetResult:
        """Read many documents. Returns them in input order, with None for missing ones."""
        requested = keys_of(keys)
        return self._run(
            lambda client, model: client.batch_get(
                model,
                self.name,
                requested,
                namespace=self.namespace,
                consistency=consistency,
                max_lag_ms=max_lag_ms,
                timeout=timeout,
            ),
            next(iter(requested), None),
        )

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
            lambda client, model: client.batch_put(
                model,
                self.name,
                entries,
                idempotency_key=idempotency_key,
                namespace=self.namespace,
                timeout=timeout,
                ordered=ordered,
            ),
            entries[0][0] if entries else None,
        )

    def batch_delete(
        self,
        keys: Iterable[EntityKey | tuple[EntityKey, int | None]],
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> BatchResult[WriteResult]:
        """Delete many documents: keys, or (key, if_match) tuples."""
        entries = delete_entries(keys)
        return self._run(
            lambda client, model: client.batch_delete(
                model, self.name, entries, idempotency_key=idempotency_key, namespace=self.namespace, timeout=timeout
            ),
            entries[0][0] if entries else None,
        )

    def append_points(
        self, points: Points, *, tags: Tags = None, unit: TimeUnit | None = None, timeout: float | None = None
    ) -> int:
        """Append points to time series, as the client's `append_points` does; returns how many."""
        return self._client.append_points(
            self.name, points=points, tags=tags, unit=unit, namespace=self.namespace, timeout=timeout
        )
