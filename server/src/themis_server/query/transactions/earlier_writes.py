"""Shows a statement the earlier writes of its open transaction."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from themis_server.query.commit.pending import OpenTransaction, PendingCollection
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.store import Collection
from themis_server.query.transactions.overlay import Overlay

_UNCREATED: Final = -1
"""The id of a collection that only the transaction's writes are in."""


class EarlierWrites:
    """Their overlays for one evaluation. Reading one depends on the versions that its documents were derived from."""

    def __init__(self, transaction: OpenTransaction, reads: ReadSet) -> None:
        self._reads = reads
        self._pending = {(one.namespace, one.name): one for one in transaction.collections}
        self._overlays: dict[tuple[str, str], Overlay] = {}
        self._reported: set[tuple[str, str]] = set()

    @property
    def has_reported_bases(self) -> list[bool]:
        """For each written collection, whether the reads include all of its `bases`."""
        return [name in self._reported for name in self._pending]

    def created(self, namespace: str, name: str) -> Collection | None:
        """Return a collection that the commit will create."""
        pending = self._pending.get((namespace, name))
        return None if pending is None else Collection(_UNCREATED, name, namespace, pending.model)

    def overlay(self, collection: Collection, uuids: Iterable[bytes] | None) -> Overlay | None:
        """Return the overlay of a collection for reading some documents, or any."""
        pending = self._pending.get(name := (collection.namespace, collection.name))
        if pending is None or not pending.images:
            return None
        if name not in self._reported:
            self.record_bases(pending, pending.bases if uuids is None else uuids)
        if uuids is None:
            self._reported.add(name)
        if name not in self._overlays:
            entries = pending.entries if pending.id == collection.id else None
            self._overlays[name] = Overlay(collection.namespace, pending.images, entries)
        return self._overlays[name]

    def record_bases(self, pending: PendingCollection, uuids: Iterable[bytes]) -> None:
        """Record the committed versions that some uncommitted documents were derived from."""
        derived = [uuid for uuid in uuids if uuid in pending.bases]
        if derived and (collection := self._reads.collection(pending.name, pending.namespace)) is not None:
            for uuid in derived:
                self._reads.log_of(collection).add_version(uuid, pending.bases[uuid])
