"""The quota of collections, and the errors of all quotas. A quota is part of its namespace's record."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.records import CollectionRecord, NamespaceRecord
from themis_server.metadata.stores.protocol import MetadataStore

QuotaName: TypeAlias = Literal["stored_bytes", "collections", "requests_per_s", "concurrent_queries"]

_REMEDIES: Final[dict[QuotaName, str]] = {
    "stored_bytes": "delete data",
    "collections": "drop a collection",
    "requests_per_s": "retry in a second, send batches",
    "concurrent_queries": "retry when a query has ended",
}
_decode: Final = msgspec.json.Decoder(CollectionRecord).decode


def quota_error(
    namespace: str, quota: QuotaName, usage: int, limit: int, needed: int = 0, *, has_images: bool = False
) -> ThemisServerError:
    """Return the refusal by a quota; `needed` is the size of the refused write."""
    is_transient = quota in ("requests_per_s", "concurrent_queries")
    where = " on this node" if is_transient else f", and this write needs {needed:,} more" if needed else ""
    images = ", let change images expire or turn change_images off" if has_images else ""
    error = ThemisServerError(
        ErrorCode.RATE_LIMITED if is_transient else ErrorCode.QUOTA_EXCEEDED,
        f"namespace {namespace!r} has used {usage:,} of its quota of {limit:,} {quota}{where}; "
        f"{_REMEDIES[quota]}{images}, or ask an operator to raise the quota",
        quota=quota,
        usage=usage,
        limit=limit,
    )
    if is_transient:
        error.fields["retry_after_s"] = 1
    return error


def counted_names(collections: Iterable[tuple[str, CollectionRecord]]) -> set[str]:
    """Return the collections that count. One that a restore is filling counts as the one that it will become."""
    return {record.staged_for or name for name, record in collections}


async def check_collections(store: MetadataStore, namespace_key: str, prefix: str, name: str) -> None:
    """Raise quota_exceeded unless a namespace, whose collections are stored under `prefix`, has room for `name`.

    It reads the store, because this node's catalog may lack what another node has just changed.
    """
    stored = await store.get(namespace_key)
    quota = None if stored is None else msgspec.json.decode(stored.data, type=NamespaceRecord).quota
    if quota is None or quota.collections is None:
        return
    siblings = (await store.list(prefix)).values
    names = counted_names([(key.removeprefix(prefix), _decode(value.data)) for key, value in siblings.items()])
    if name not in names and len(names) >= quota.collections:
        raise quota_error(namespace_key.rpartition("/")[2], "collections", len(names), quota.collections)
