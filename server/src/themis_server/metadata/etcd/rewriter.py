"""Rewrites the contents of a restored etcd before the nodes accept it again (see `metadata.recovery.writeback`).

None of these operations sets `#last-change`, so nodes keep rejecting the outdated store. The caller prepares everything
first and finishes with one change that sets it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.etcd.connection import EtcdConnection, EtcdSettings
from themis_server.metadata.etcd.overflow import OverflowValues
from themis_server.metadata.etcd.requests import Keyspace
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, Put

_CONCURRENCY: Final = 8
_SCRATCH: Final = "/write-back"
"""The key written to advance the revision; removed afterwards."""
_PROGRESS_EVERY: Final = 10_000


class EtcdRewriter:
    """Rewrites the keys under a prefix. Event loop only; must be closed."""

    def __init__(self, settings: EtcdSettings, prefix: str) -> None:
        self._connection = EtcdConnection(settings)
        self._keys = Keyspace(prefix)
        self._overflow = OverflowValues(self._connection, self._keys)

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
        put = Put(_SCRATCH, b"")
        revision = await self._execute([put])
        reported = revision
        while revision < to:
            revision = max(
                await asyncio.gather(*[self._execute([put]) for _ in range(min(_CONCURRENCY, to - revision))])
            )
            if revision - reported >= _PROGRESS_EVERY:
                reported = revision
                on_progress(revision)
        return await self._execute([Delete(_SCRATCH)])

    async def change(self, ops: Sequence[Put | Delete]) -> None:
        """Make changes, in several transactions if need be."""
        for batch in batches(ops):
            await self._execute(batch)

    async def end_leases(self, prefix: str) -> None:
        """Revoke the leases of all keys under `prefix`, which deletes the keys.

        A node may still be renewing a lease restored from the backup. Its key would hold an outdated value that the
        node would never rewrite.
        """
        (found,) = await self._connection.read(self._keys.scan(prefix))
        for lease in {kv.lease for kv in found.kvs if kv.lease}:
            await self._connection.revoke(lease)
        await self._connection.write(self._keys.delete_all(prefix))

    async def _execute(self, ops: Sequence[Put | Delete]) -> int:
        response = await self._connection.write(self._keys.transaction(*await self._overflow.shrink((), ops)))
        if not response.succeeded:
            raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "a running node removed a partly written value")
        revision: int = response.header.revision
        return revision
