"""The stored state and progress of conversions, and the operators' requests.

The state is part of the namespace's record. The progress changes too often for the catalog, and is at
`/conversions/{namespace}`; without it the copy starts over.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.resolution.namespace_placement import NamespacePlacement, PlacementMode
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.records import Conversion, Namespace
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put

_PROGRESS: Final = "/conversions/"


class Progress(msgspec.Struct, frozen=True):
    """How far the copy is. Collections are copied in the order of their names. Stored."""

    total: int = 0
    copied: int = 0
    collections: int = 0
    """How many are complete."""
    after: bytes | None = None
    """The last copied uuid of the next one."""


def conflict(detail: str) -> ThemisServerError:
    """Return a conversion_conflict error. Raised by a step, it fails the conversion."""
    return ThemisServerError(ErrorCode.CONVERSION_CONFLICT, detail)


class ConversionRecords:
    """Every change raises metadata_conflict if the namespace's record has changed since it was read."""

    def __init__(self, catalog: Catalog, store: MetadataStore, placement: NamespacePlacement, clock: Clock) -> None:
        self._catalog = catalog
        self._store = store
        self._placement = placement
        self._clock = clock

    async def start(self, name: str, mode: PlacementMode) -> None:
        """Start a conversion unless it runs or is needless; raises namespace_not_found or conversion_conflict."""
        namespace = self._catalog.namespace(name)
        last, colocated = namespace.record.conversion, mode == "colocated"
        if last is not None and last.is_active:
            if last.state == "canceling" or (last.slot is not None) != colocated:
                raise conflict(f"another conversion of namespace {name!r} is {last.state}; wait for it to end")
        elif (namespace.record.slot is not None) != colocated:
            self.require_settled(name)
            conversion = Conversion("copying", self._placement.new_slot(mode), self._clock.unix_ms())
            _, compares, puts = (0, {}, ()) if conversion.slot is None else self._catalog.ids.reserve(conversion.slot)
            await self.store(namespace, conversion, compares, [*puts, Delete(_PROGRESS + name)])
        elif last is not None and last.state != "done":  # an earlier failure is not the result of this request
            await self.store(namespace, None)

    def require_settled(self, name: str) -> None:
        """Raise conversion_conflict if a namespace has work under way that changes its collections."""
        running_jobs.require_allowed(self._catalog, "convert", self._catalog.collections.get(name, {}).values())

    async def cancel(self, name: str, error: str = "") -> None:
        """Cancel the conversion, if one runs, or fail it; raises namespace_not_found or conversion_conflict."""
        namespace = self._catalog.namespace(name)
        conversion = namespace.record.conversion
        if conversion is not None and conversion.state == "publishing":
            raise conflict(
                f"the conversion of namespace {name!r} is being published and cannot be canceled; "
                "convert it back afterwards"
            )
        if conversion is not None and conversion.state in ("copying", "indexing"):
            await self.store(namespace, replace(conversion, state="canceling", error=error))

    async def store(
        self,
        namespace: Namespace,
        conversion: Conversion | None,
        compares: Mapping[str, int] = {},
        operations: Sequence[Put | Delete] = (),
    ) -> None:
        """Store the record of a namespace with another conversion."""
        if conversion is not None and not conversion.is_active:
            conversion = replace(conversion, ended_ms=self._clock.unix_ms(), obsolete=())
            operations = [*operations, Delete(_PROGRESS + namespace.name)]
        record = msgspec.json.encode(replace(namespace.record, conversion=conversion))
        # The record goes first: a node that has seen part of this revision must not pass the write fences without it.
        await self.commit(namespace, compares, [Put(namespace_key(namespace.name), record), *operations])

    async def commit(
        self, namespace: Namespace, compares: Mapping[str, int], operations: Sequence[Put | Delete]
    ) -> None:
        """Change the catalog as a step of a conversion."""
        unchanged = {**compares, namespace_key(namespace.name): namespace.revision}
        await self._catalog.commit(unchanged, operations, NO_EXTRAS, converts=True)

    async def progress(self, name: str) -> Progress:
        """Return the progress of a namespace's running conversion."""
        stored = await self._store.get(_PROGRESS + name)
        return Progress() if stored is None else msgspec.json.decode(stored.data, type=Progress)

    async def checkpoint(self, namespace: Namespace, progress: Progress) -> None:
        """Store the progress."""
        put = Put(_PROGRESS + namespace.name, msgspec.json.encode(progress))
        if await self._store.transaction({namespace_key(namespace.name): namespace.revision}, [put]) is None:
            raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "the conversion was canceled or taken over")
