"""Records change images: a transaction appends each of its changes to the change log of that collection."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from themis_server.gateway.pacer import Pacer
from themis_server.gateway.transactions.items import DerivedWrite, RowChange
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.statemachine.commands.command import Outcome, Write
from themis_server.statemachine.transactions import change_log
from themis_server.statemachine.transactions.change_log import LogEntry, to_image
from themis_server.storage import values


class ChangeImageConstraint:
    """The `Constraint` of all change logs. It must follow those that add changes or derived writes."""

    def __init__(self, catalog: Catalog) -> None:
        self._catalog = catalog

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has a change log."""
        return collection.record.change_log is not None

    async def enforce(self, transaction: Transaction) -> None:
        """Stage an entry for each change."""
        changes = dict(_logged(transaction))
        if not changes:
            return
        entity_keys, pacer = self._in_replay_order(changes), Pacer()
        sizes = Counter([change.collection.namespace for change in changes.values()])
        for ordinal, (key, stored) in enumerate(zip(entity_keys, await transaction.read(entity_keys), strict=True)):
            change = changes[key]
            if pacer.is_due(change.after or change.before):
                await asyncio.sleep(0)
            previous, old_name = (0, "") if stored is None else (values.version_of(stored), values.name_of(stored))
            name, size = old_name if change.after is None else change.name, sizes[change.collection.namespace]
            entry = LogEntry(0, previous, change.uuid, name, size, to_image(change.before), to_image(change.after))
            transaction.derived.append(_append(transaction, key, ordinal, entry))

    def _in_replay_order(self, changes: Mapping[bytes, RowChange]) -> list[bytes]:
        """Order changes as requested, but deleted parents last: in a copy they then have nothing left to cascade to."""
        parents = self._catalog.foreign_keys.by_parent

        def rank(entity_key: bytes) -> tuple[bool, int]:
            change = changes[entity_key]
            return change.after is None and change.collection.id in parents, change.origin

        return sorted(reversed(list(changes)), key=rank)  # a cascade adds children after their parents


def _logged(transaction: Transaction) -> Iterator[tuple[bytes, RowChange]]:
    for entity_key, change in transaction.changes.items():
        if change.collection.record.change_log is not None and (change.before or change.after):
            yield entity_key, change


def _append(transaction: Transaction, entity_key: bytes, ordinal: int, draft: LogEntry) -> DerivedWrite:
    collection, source = transaction.changes[entity_key].collection, transaction.writes[entity_key]
    placeholders, attempt = transaction.placeholders, transaction.coordinator.transaction
    (log,) = collection.log_ids

    def write(entry: LogEntry) -> Write:
        return change_log.append(log, collection.namespace, attempt, ordinal, entry, entity_key)

    def complete(outcomes: Mapping[bytes, Outcome]) -> Write:
        after = draft.after if placeholders is None else to_image(placeholders.fill(source, outcomes).document)
        return write(replace(draft, version=outcomes[entity_key].version, after=after))

    return DerivedWrite(write(draft), complete)
