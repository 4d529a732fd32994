"""Stores the journal of a query's idempotency key, for one namespace and not for later ones of its name.

A record cannot be deleted. So that of a dropped namespace serves as a pointer, to a name that is derived from it.
"""

from __future__ import annotations

from themis_server.gateway.facade import Gateway
from themis_server.gateway.idempotency_keys import query_pool_id
from themis_server.query.execution.journal import namespace_of, with_namespace
from themis_server.statemachine.record_pools import KeyOrigin


class QueryRecord:
    """One request's access to the record. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, namespace: str, key: str, origin: KeyOrigin) -> None:
        self._gateway = gateway
        self._namespace = namespace
        self.pool = query_pool_id(origin, namespace)
        self.name = key
        """Of the record; final after the first read."""
        self._written: dict[bytes, bytes] = {}
        """The worker's last value, and how it was stored."""

    def stamped(self, value: bytes) -> bytes:
        """Return a value as it is stored."""
        return with_namespace(value, self._created_ms())

    async def read(self, fingerprint: bytes) -> bytes:
        """Return the value; empty if there is none."""
        records = self._gateway.records
        while created_ms := namespace_of(found := await records.swap(self.name, fingerprint, None, b"")):
            sync = self._gateway.catalog_sync
            # A replay needs no metadata store, but only the store can tell that the query must run again.
            await (sync.confirm_if_available() if created_ms == self._created_ms() else sync.confirm_all())
            if created_ms == self._created_ms():
                break
            # Renew it, since it must last as long as the next.
            await records.swap(self.name, fingerprint, found, found, pool=self.pool)
            self.name += f"\n{created_ms}"
        return found

    async def swap(self, fingerprint: bytes, expected: bytes, wanted: bytes) -> bytes:
        """Set the value if it is the expected one; return the value afterwards."""
        stored = self.stamped(wanted)
        found = await self._gateway.records.swap(
            self.name, fingerprint, self._written.get(expected, expected), stored, pool=self.pool
        )
        if found != stored:
            return found
        self._written = {wanted: stored}
        return wanted

    def _created_ms(self) -> int:
        return self._gateway.access.namespace_id(self._namespace).created_ms
