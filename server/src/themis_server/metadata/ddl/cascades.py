"""The catalog's records of large cascading deletes (see `gateway.transactions.cascades`)."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog
from themis_server.metadata.catalog.keys import collection_key
from themis_server.metadata.catalog.records import CascadeRecord
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, Put


class CascadeRecords:
    """Each is part of the record of its root's collection. Roots are given by their entity keys."""

    def __init__(self, catalog: Catalog) -> None:
        self._catalog = catalog
        self._records: dict[bytes, CascadeRecord] = {}
        self._changed = set(catalog.by_id)
        catalog.subscribers.append(self._changed)

    @property
    def by_root(self) -> dict[bytes, CascadeRecord]:
        """All that this node knows. A change replaces the dictionary."""
        if changed := self._changed:
            self._records = {key: one for key, one in self._records.items() if int.from_bytes(key[:4]) not in changed}
            for collection in filter(None, map(self._catalog.by_id.get, changed)):
                self._records |= {collection.id.to_bytes(4) + one.uuid: one for one in collection.record.cascades}
            changed.clear()
        return self._records

    async def swap(self, root: bytes, old: CascadeRecord | None, new: CascadeRecord | None) -> bool:
        """Add, replace or remove a record; False if it is not `old`, or its collection is gone."""
        while (collection := self._catalog.by_id.get(int.from_bytes(root[:4]))) and self.by_root.get(root) == old:
            others = tuple([one for one in collection.record.cascades if one != old])
            record = replace(collection.record, cascades=others if new is None else (*others, new))
            key = collection_key(collection)
            try:
                operations: list[Put | Delete] = [Put(key, msgspec.json.encode(record)), FREES_SPACE]
                await self._catalog.commit({key: collection.revision}, operations, NO_EXTRAS, is_upkeep=True)
            except ThemisServerError as error:
                if error.code != ErrorCode.METADATA_CONFLICT:
                    raise
                await self._catalog.confirm_all()
            else:
                return True
        return False
