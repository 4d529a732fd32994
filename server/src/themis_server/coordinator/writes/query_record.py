"""Stores the journal of a query's idempotency key, for one namespace and not for later ones of its name.

A retry may write other documents than the first request, or none, so the place of the record must not depend on them.
It is the slot of a colocated namespace, where one log entry has both writes and record; otherwise the hash of the key.

A record cannot be deleted. So that of a dropped namespace serves as a pointer, to a name that is derived from it.
"""

from __future__ import annotations

from hashlib import blake2b

from themis_server.coordinator.request import QueryRequest
from themis_server.errors import namespace_converted, outcome_unknown
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.idempotency_keys import query_pool_id
from themis_server.gateway.transactions.records import identity_of
from themis_server.gateway.transactions.service import Identity
from themis_server.query.commit.message import Commit
from themis_server.query.writes.journal import namespace_of, with_origin


class QueryRecord:
    """One request's access to the record. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, request: QueryRequest, key: str, bindings: Bindings) -> None:
        """`bindings` has the collections that the query uses, which may grow."""
        self._bindings = bindings
        self._gateway = gateway
        self._namespace = request.namespace
        self._is_script = request.is_script
        self._key = key
        self._former = request.former_key
        self._now_ms = gateway.writes.commands.now_ms()
        self.pool = query_pool_id(request.key_origin, request.namespace)
        self._slots = self._current_slots()
        self._slot = self._slots[0]
        self._name = self._first_name(key, self._slot)
        viewer = gateway.viewer_of(request.principal)
        self._rights_digest = b"" if viewer is None else viewer.rights.rights_digest.encode()
        self._written: dict[bytes, bytes] = {}
        """The worker's last value, and how it was stored."""

    def _current_slots(self) -> list[int | None]:
        """Return where new records go, and then where those from before a conversion are; None stands for the hash."""
        catalog = self._gateway.catalog_sync.catalog
        namespace = catalog.namespaces.get(self._namespace)
        if namespace is None or not (namespace.record.colocates_keys or self._is_script):
            return [None]
        former = [
            slot
            for slot, until_ms in namespace.record.former_slots
            if catalog.may_have_keys(namespace.revision, until_ms, self._now_ms)
        ]
        return [namespace.record.slot, *former, None] if former else [namespace.record.slot]

    def _first_name(self, key: str, slot: int | None) -> str:
        return key if slot is None else f"{key}\nin {self._namespace}"  # namespaces may share a slot

    @property
    def may_be_elsewhere(self) -> bool:
        """Whether a commit could miss the record of an earlier request, so that `read` must come first."""
        return len(self._slots) > 1 or self._former is not None

    def identity(self, fingerprint: bytes) -> Identity:
        """Return the identity of a commit that creates the record, or else is replayed."""
        return identity_of(self._name, self._of_view(fingerprint), self._slot)

    def require_current(self, *, writes: bool) -> None:
        """Raise unless a retry would look where this request records. Written collections must be resolved by now."""
        if writes and self._slot != self._slots[0]:
            raise outcome_unknown("the namespace was converted since an earlier request with this idempotency key")
        is_lagging = writes and self._namespace not in self._gateway.catalog_sync.catalog.namespaces
        if is_lagging or self._current_slots() != self._slots:
            raise namespace_converted(self._namespace)  # the query starts again

    def stamped(self, value: bytes, commit: Commit | None = None) -> bytes:
        """Return a value as it is stored, alone or by a commit."""
        return with_origin(value, self._created_ms(), self._bindings.ids.values(), commit)

    async def read(self, fingerprint: bytes) -> bytes:
        """Find the record, and return its value; empty if there is none."""
        if self._namespace not in self._gateway.catalog_sync.catalog.namespaces:
            await self._gateway.catalog_sync.confirm_if_available()
        self._slots = self._current_slots()
        if self._former and (found := await self._read_as(self._former, fingerprint)):
            return found
        return await self._read_as(self._key, fingerprint)

    async def _read_as(self, key: str, fingerprint: bytes) -> bytes:
        # The hash comes last: it may have the abandoned record of a request that began before its namespace existed.
        for slot in sorted(dict.fromkeys(self._slots), key=lambda slot: slot is None):
            name, found = await self._read_in(key, slot, fingerprint)
            if found or slot == self._slots[0]:
                self._slot, self._name = slot, name
            if found:
                return found
        return b""

    async def _read_in(self, key: str, slot: int | None, fingerprint: bytes) -> tuple[str, bytes]:
        records, name, fingerprint = self._gateway.records, self._first_name(key, slot), self._of_view(fingerprint)
        while created_ms := namespace_of(found := await records.swap(name, fingerprint, None, b"", slot)):
            sync = self._gateway.catalog_sync
            # A replay needs no metadata store, but only the store can tell that the query must run again.
            await (sync.confirm_if_available() if created_ms == self._created_ms() else sync.confirm_all())
            if created_ms == self._created_ms():
                break
            # Renew it, since it must last as long as the next.
            await records.swap(name, fingerprint, found, found, slot, self.pool)
            name += f"\n{created_ms}"
        return name, found

    async def swap(self, fingerprint: bytes, expected: bytes, wanted: bytes) -> bytes:
        """Set the value if it is the expected one; return the value afterwards."""
        if not expected:
            self.require_current(writes=False)
        stored = self.stamped(wanted)
        found = await self._gateway.records.swap(
            self._name, self._of_view(fingerprint), self._written.get(expected, expected), stored, self._slot, self.pool
        )
        if found != stored:
            return found
        self._written = {wanted: stored}
        return wanted

    def _of_view(self, fingerprint: bytes) -> bytes:
        """Under other custom roles it is another request, which must not get the recorded rows."""
        digest = self._rights_digest
        return blake2b(fingerprint + digest, digest_size=len(fingerprint)).digest() if digest else fingerprint

    def _created_ms(self) -> int:
        return self._gateway.access.namespace_id(self._namespace).created_ms
