"""Rewrites the contents of a restored etcd before the nodes accept it again (see `metadata.writeback`).

None of these operations sets `#last-change`, so nodes keep rejecting the outdated store. The caller prepares everything
first and finishes with one change that sets it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Final

from themis_server.metadata.etcd.connection import EtcdConnection, EtcdError, EtcdSettings, Member, rpc
from themis_server.metadata.etcd.store import LEASE_LOST, prefix_end, unavailable
from themis_server.metadata.store import Delete, LeaseLost, Put

_OPS_MAX: Final = 100
"""Per transaction; etcd's default limit is 128."""
_CONCURRENCY: Final = 8
_SCRATCH: Final = "/write-back"
"""The key written to advance the revision; removed afterwards."""
_PROGRESS_EVERY: Final = 10_000


class EtcdRewriter:
    """Rewrites the keys under a prefix. Event loop only; must be closed."""

    def __init__(self, settings: EtcdSettings, prefix: str) -> None:
        self._connection = EtcdConnection(settings)
        self._prefix = prefix.rstrip("/")

    async def close(self) -> None:
        """Close the connections."""
        await self._connection.close()

    async def raise_revision(self, to: int, on_progress: Callable[[int], None]) -> int:
        """Write a scratch key until etcd's revision is at least `to`; return the revision.

        This prevents reuse of revisions: every revision that a node has cached is older than the next write.

        Args:
            to: The target revision.
            on_progress: Called periodically with the current revision.
        """
        put = rpc.RequestOp(request_put=rpc.PutRequest(key=self._key(_SCRATCH)))
        revision = await self._execute([put])
        reported = revision
        while revision < to:
            revision = max(
                await asyncio.gather(*[self._execute([put]) for _ in range(min(_CONCURRENCY, to - revision))])
            )
            if revision - reported >= _PROGRESS_EVERY:
                reported = revision
                on_progress(revision)
        return await self._execute([_delete_op(self._key(_SCRATCH))])

    async def change(self, ops: Sequence[Put | Delete]) -> None:
        """Make changes, in several transactions if need be."""
        for start in range(0, len(ops), _OPS_MAX):
            await self._execute([self._operation(op) for op in ops[start : start + _OPS_MAX]])

    async def end_leases(self, prefix: str) -> None:
        """Revoke the leases of all keys under `prefix`, which deletes the keys.

        A node may still be renewing a lease restored from the backup. Its key would hold an outdated value that the
        node would never rewrite.
        """
        start = self._key(prefix)

        def read(member: Member, timeout_s: float) -> Any:
            return member.kv.Range(rpc.RangeRequest(key=start, range_end=prefix_end(start)), timeout_s)

        found = await self._call(read)
        for lease in {kv.lease for kv in found.kvs if kv.lease}:

            def end(member: Member, timeout_s: float, lease: int = lease) -> Any:
                return member.lease.LeaseRevoke(rpc.LeaseRevokeRequest(ID=lease), timeout_s)

            with suppress(LeaseLost):
                await self._call(end)
        await self._execute([_delete_op(start, prefix_end(start))])

    async def _execute(self, operations: Sequence[Any]) -> int:
        request = rpc.TxnRequest(success=operations)

        def change(member: Member, timeout_s: float) -> Any:
            return member.kv.Txn(request, timeout_s)

        revision: int = (await self._call(change)).header.revision
        return revision

    async def _call(self, operation: Callable[[Member, float], Any]) -> Any:
        try:
            # All of these operations are idempotent.
            return await self._connection.call(operation, idempotent=True)
        except EtcdError as error:
            if LEASE_LOST in error.detail:
                raise LeaseLost(error.detail) from error
            raise unavailable(error) from error

    def _operation(self, op: Put | Delete) -> Any:
        if isinstance(op, Put):
            return rpc.RequestOp(request_put=rpc.PutRequest(key=self._key(op.key), value=op.data))
        return _delete_op(self._key(op.key))

    def _key(self, key: str) -> bytes:
        return (self._prefix + key).encode()


def _delete_op(key: bytes, end: bytes = b"") -> Any:
    return rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(key=key, range_end=end))
