"""The size of a metadata transaction, which etcd limits to 1.5 MiB by default.

The etcd store takes any number of operations, and stores large values apart. What must fit into one request is the
keys and the small values of a transaction. Work that has no bound and need not be atomic goes in `batches`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from themis_server.metadata.stores.protocol import Delete, Put

REQUEST_BYTES_MAX: Final = (3 << 19) - (16 << 10)
"""etcd's default `--max-request-bytes`, less room for what the store adds."""
INLINE_BYTES_MAX: Final = 256
"""To store a smaller value apart would not shorten the request."""
_FRAMING_BYTES: Final = 16
_BATCH_OPERATIONS: Final = 100
_BATCH_BYTES: Final = 1 << 20


def request_bytes(compared: Iterable[str], ops: Sequence[Put | Delete], prefix: str = "") -> int:
    """Estimate the size of a transaction in etcd, where every key has a prefix."""
    keys = [*compared, *[op.key for op in ops]]
    values = sum([len(op.data) for op in ops if isinstance(op, Put)])
    return values + sum([len((prefix + key).encode()) + _FRAMING_BYTES for key in keys])


def fits_etcd(compared: Iterable[str], ops: Sequence[Put | Delete]) -> bool:
    """Return whether an etcd with default settings takes a transaction of a cluster with the default prefix."""
    inline = [Put(op.key, op.data[:INLINE_BYTES_MAX]) if isinstance(op, Put) else op for op in ops]
    return request_bytes(compared, inline, "/themis/default") <= REQUEST_BYTES_MAX


def batches(ops: Iterable[Put | Delete]) -> Iterator[list[Put | Delete]]:
    """Split operations into small transactions, in order."""
    batch: list[Put | Delete] = []
    size_bytes = 0
    for op in ops:
        added = request_bytes((), [op])
        if batch and (len(batch) == _BATCH_OPERATIONS or size_bytes + added > _BATCH_BYTES):
            yield batch
            batch, size_bytes = [], 0
        batch.append(op)
        size_bytes += added
    if batch:
        yield batch
