"""Change images in a large transaction. They are appended last, when their number and their order are known."""

from __future__ import annotations

from array import array
from collections import Counter
from collections.abc import Mapping
from typing import Final

import numpy as np

from themis_server.gateway.transactions.items import DerivedWrite, RowChange
from themis_server.gateway.transactions.large.key_list import BATCH_KEYS, KeyList, Origins, Pieces
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.foreign_keys import ForeignKeys
from themis_server.query.buffers.compact import ABSENT, KeyTable
from themis_server.statemachine.commands.command import Outcome
from themis_server.statemachine.transactions import change_log
from themis_server.statemachine.transactions.change_log import LogEntry, to_image
from themis_server.storage import values

_KEY_BYTES: Final = 20
_DELETED_PARENT: Final = 1 << 32


class DeferredImages:
    """Gives each changed document one entry, in the order of `ChangeImageConstraint`."""

    def __init__(self, pieces: Pieces, keys: ForeignKeys) -> None:
        self._pieces = pieces
        self._keys = keys
        self._changed = KeyList()
        self._positions = KeyTable(None, _KEY_BYTES)
        self._versions, self._ranks = array("q"), array("q")
        self._sizes = Counter[str]()

    def record(self, staged: Mapping[bytes, RowChange], outcomes: Mapping[bytes, Outcome]) -> None:
        """Note the changes of a piece."""
        for key, change in staged.items():
            if change.collection.record.change_log is None or not (change.before or change.after):
                continue
            if (at := self._positions.put(key, len(self._changed), replaces=False)) == ABSENT:
                at = len(self._changed)
                self._changed.append(key, change.origin)
                self._versions.append(0)
                self._ranks.append(0)
                self._sizes[change.collection.namespace] += 1
            is_last = change.after is None and change.collection.id in self._keys.by_parent
            self._versions[at], self._ranks[at] = outcomes[key].version, is_last * _DELETED_PARENT + change.origin

    async def finish(self) -> None:
        """Stage the entries, once all changes are staged."""
        order = len(self._ranks) - 1 - np.argsort(np.asarray(self._ranks)[::-1], kind="stable")
        for start in range(0, len(order), BATCH_KEYS):
            positions = order[start : start + BATCH_KEYS].tolist()
            ordinals = {self._changed[at][0]: ordinal for ordinal, at in enumerate(positions, start)}
            await self._pieces.stage(ordinals, self._append)

    async def _append(self, piece: Transaction, ordinals: Origins) -> None:
        images = zip(await self._pieces.committed(ordinals), await piece.read(list(ordinals)), strict=True)
        for (key, ordinal), (old, new) in zip(ordinals.items(), images, strict=True):
            collection = self._pieces.collection(key)
            entry = LogEntry(
                self._versions[self._positions.get(key)],
                values.version_of(old) if old else 0,
                key[4:],
                values.name_of(named) if (named := new or old) else "",
                self._sizes[collection.namespace],
                to_image(old and values.document_of(old)),
                to_image(new and values.document_of(new)),
            )
            for log in collection.log_ids:
                write = change_log.append(log, collection.namespace, piece.coordinator.transaction, ordinal, entry, key)
                piece.derived.append(DerivedWrite(write))
            piece.owners[collection.id] = collection
