"""Builds etcd requests, among them atomic transactions of any number of comparisons and operations.

etcd's `--max-txn-ops` (128) bounds the sum of the widths along each path through nested transactions, not their total.
So a large transaction is sent as a tree, which etcd applies in order and at one revision.

A failed comparison in one branch would not stop the others. Such a branch therefore reads at a future revision: etcd
validates all chosen branches before it applies any, and rejects the whole request with `COMPARISON_FAILED`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, Final, TypeVar

from themis_server.metadata.etcd.connection import rpc
from themis_server.metadata.stores.protocol import Delete, Put

T = TypeVar("T")

COMPARISON_FAILED: Final = "required revision is a future revision"
_WIDTH_MAX: Final = 128
_FAN_OUT: Final = 40
"""Three levels fit below the root, and hold more keys than a request has room for."""
_FUTURE_REVISION: Final = (1 << 63) - 1


class Keyspace:
    """Builds the requests for the keys of one cluster."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix.rstrip("/")

    def key(self, name: str) -> bytes:
        """Return a key as etcd has it."""
        return (self.prefix + name).encode()

    def name(self, key: bytes) -> str:
        """Return a key of etcd without the prefix."""
        return key.decode()[len(self.prefix) :]

    def span(self, prefix: str) -> dict[str, bytes]:
        """Return the fields that select the keys with a prefix, which is text and so has no byte 0xff."""
        start = self.key(prefix)
        return {"key": start, "range_end": start[:-1] + bytes([start[-1] + 1])}

    def get(self, name: str) -> Any:
        """Return the request that reads a key."""
        return rpc.RangeRequest(key=self.key(name))

    def scan(self, prefix: str, *, keys_only: bool = False) -> Any:
        """Return the request that reads the keys with a prefix, in order."""
        return rpc.RangeRequest(**self.span(prefix), sort_order=rpc.RangeRequest.ASCEND, keys_only=keys_only)

    def delete_all(self, prefix: str, conditions: Sequence[Any] = ()) -> Any:
        """Return the transaction that deletes the keys with a prefix."""
        delete = rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(**self.span(prefix)))
        return rpc.TxnRequest(compare=conditions, success=[delete])

    def modified_at(self, name: str, revision: int) -> Any:
        """Return the condition that a key was last modified at a revision; 0 means that it does not exist."""
        return rpc.Compare(key=self.key(name), target=rpc.Compare.MOD, result=rpc.Compare.EQUAL, mod_revision=revision)

    def modified_since(self, name: str, revision: int) -> Any:
        """Return the condition that a key was last modified at a revision or later."""
        return rpc.Compare(
            key=self.key(name), target=rpc.Compare.MOD, result=rpc.Compare.GREATER, mod_revision=revision - 1
        )

    def transaction(self, conditions: Sequence[Any], ops: Sequence[Put | Delete], guards: Sequence[Any] = ()) -> Any:
        """Return a transaction on distinct keys. `guards` are a few conditions that always stay at its root."""
        root = rpc.TxnRequest(compare=guards)
        if max(len(guards) + len(conditions), len(ops)) <= _WIDTH_MAX:
            root.compare.extend(conditions)
            self._add_operations(root, ops)
            return root
        for leaf, some in _leaves(root, conditions):
            leaf.compare.extend(some)
            leaf.failure.add(request_range=rpc.RangeRequest(key=some[0].key, revision=_FUTURE_REVISION))
        for leaf, changes in _leaves(root, ops):
            self._add_operations(leaf, changes)
        return root

    def _add_operations(self, transaction: Any, ops: Sequence[Put | Delete]) -> None:
        for op in ops:
            added = transaction.success.add()
            if isinstance(op, Put):
                put = added.request_put
                put.key, put.value, put.lease = self.key(op.key), op.data, op.lease
            else:
                added.request_delete_range.key = self.key(op.key)


def _leaves(parent: Any, items: Sequence[T]) -> Iterator[tuple[Any, Sequence[T]]]:
    """Append a tree of transactions to one, and yield each leaf with its share of the items."""
    if not items:
        return
    child = parent.success.add().request_txn
    if len(items) <= _FAN_OUT:
        yield child, items
        return
    share = _FAN_OUT
    while share * _FAN_OUT < len(items):
        share *= _FAN_OUT
    for start in range(0, len(items), share):
        yield from _leaves(child, items[start : start + share])
