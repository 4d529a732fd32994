"""The batch methods of `ThemisClient`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from themis._api.methods import Methods
from themis._codec.json_codec import Document
from themis._core.options import Consistency, IdempotencyKey
from themis._flows import batch
from themis._flows.arguments import delete_entries, keys_of, namespace_of, put_entries, read_options
from themis._flows.batch import PutItems
from themis._flows.batch_result import BatchGetResult, BatchResult
from themis._flows.entities import WriteResult
from themis._flows.keys import EntityKey, keys_in
from themis._generated.models import Model
from themis.urn import Urn

__all__ = ["BatchMethods"]


class BatchMethods(Methods):
    """Reading and writing many entities with few requests."""

    def batch_get(
        self,
        model: Model,
        collection: str,
        uuids: Iterable[EntityKey],
        *,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> BatchGetResult:
        """Read many entities of a collection. Returns their documents in input order, with None for missing ones."""
        keys = keys_in(model, namespace_of(self._core, namespace), collection)
        read = read_options(self._core, consistency, max_lag_ms)
        return self._run(batch.batch_get(self._core, keys, keys_of(uuids), read, timeout))

    def batch_get_by_urn(
        self,
        urns: Iterable[Urn | str],
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> BatchGetResult:
        """`batch_get`, by URN or id, from any collections."""
        read = read_options(self._core, consistency, max_lag_ms)
        return self._run(batch.batch_get(self._core, None, keys_of(urns), read, timeout))

    def batch_put(
        self,
        model: Model,
        collection: str,
        items: PutItems,
        *,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
        ordered: bool = True,
    ) -> BatchResult[WriteResult]:
        """Create or replace many entities of a collection: {key: document}, or (key, document[, if_match]) tuples.

        As an `if_match`, 0 says "must not exist". With `ordered=False` the items go straight to their leaders, which is
        faster in a cluster, and constraints see them in any order. It has no effect with an `idempotency_key`.
        """
        keys = keys_in(model, namespace_of(self._core, namespace), collection)
        return self._run(
            batch.batch_put(self._core, keys, put_entries(items), idempotency_key, timeout, ordered=ordered)
        )

    def batch_put_by_urn(
        self,
        items: Mapping[Urn, Document]
        | Mapping[str, Document]
        | Iterable[tuple[Urn | str, Document] | tuple[Urn | str, Document, int | str | None]],
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> BatchResult[WriteResult]:
        """`batch_put`, by URN or id, into any collections."""
        return self._run(batch.batch_put(self._core, None, put_entries(items), idempotency_key, timeout))

    def batch_delete(
        self,
        model: Model,
        collection: str,
        uuids: Iterable[EntityKey | tuple[EntityKey, int | str | None]],
        *,
        idempotency_key: IdempotencyKey = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> BatchResult[WriteResult]:
        """Delete many entities of a collection: keys, or (key, if_match) tuples."""
        keys = keys_in(model, namespace_of(self._core, namespace), collection)
        return self._run(batch.batch_delete(self._core, keys, delete_entries(uuids), idempotency_key, timeout))

    def batch_delete_by_urn(
        self,
        urns: Iterable[Urn | str | tuple[Urn | str, int | str | None]],
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
    ) -> BatchResult[WriteResult]:
        """`batch_delete`, by URN or id, from any collections."""
        return self._run(batch.batch_delete(self._core, None, delete_entries(urns), idempotency_key, timeout))
