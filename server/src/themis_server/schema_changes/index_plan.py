"""Decides which indexes of a collection a schema change keeps, stages and drops."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.records import IndexesRecord, IndexRecord
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.ddl.foreign_key_changes import new_supporting_index, supporting_index
from themis_server.schema.backfill import AttributeBackfill


class IndexPlan:
    """`wanted` are the indexes that the collection has after the publication."""

    def __init__(self, existing: IndexesRecord, model: str, now_ms: int, *, keeps_all: bool) -> None:
        self._stored = existing
        self._existing = existing.indexes
        self._next_number = existing.next_number
        self._model = model
        self._now_ms = now_ms
        self.wanted = [one for one in existing.indexes if keeps_all and not one.is_implicit]

    def declare(self, index: IndexRecord) -> None:
        """Keep an identical index that holds, or stage a new one; raises invalid_body or index_limit."""
        if (namesake := next((one for one in self.wanted if one.name == index.name), None)) is not None:
            if indexes.is_same(namesake, index):
                return
            raise ThemisServerError(ErrorCode.INVALID_BODY, "another index has that name; give each its own")
        indexes.require_supported(index, self._model)
        indexes.require_room(self.wanted, is_global=index.is_global)
        for one in self._existing:
            if indexes.is_same(one, index) and (one.is_staged or (one.is_built and one.violation is None)):
                self.wanted.append(one)
                return
        self._add(index)

    def keep(self, name: str) -> None:
        """Keep the index of a name, if there is one, because its successor is refused."""
        if all([one.name != name for one in self.wanted]):
            self.wanted += [one for one in self._existing if one.name == name and not one.is_implicit]

    def support(self, fields: tuple[str, ...], name: str) -> int:
        """Return the number of the index for a foreign key, which is kept or added if need be; raises index_limit."""
        if (index := supporting_index(self.wanted, fields)) is not None:
            return index.number
        new = new_supporting_index(IndexesRecord(0, tuple(self.wanted)), fields, name, self._now_ms)
        taken = {one.name for one in self.wanted}
        for one in self._existing:
            if one.name not in taken and indexes.is_same(one, replace(new, name=one.name)):
                self.wanted.append(one)
                return one.number
        return self._add(new)

    def enforce_key(self, schema: SchemaRecord | None) -> None:
        """Keep or add the unique index of a primary key with times. Without a new `schema`, only keep it."""
        present = key_index.unique_index(self._existing)
        needed = present if schema is None else key_index.unique_index_for(schema, self._now_ms)
        if present is not None and needed is not None and indexes.is_same(present, needed):
            self.wanted.append(present)
        elif needed is not None:
            self._add(needed)

    def serve_key(self, fields: tuple[str, ...]) -> None:
        """Keep or add an implicit index, unless another one serves these fields. After all other indexes."""
        if not fields or key_index.serving(self.wanted, fields):
            return
        new = key_index.new_index(self.wanted, 0, fields, self._now_ms)
        if (kept := next((one for one in self._existing if indexes.is_same(one, new)), None)) is None:
            self._add(new)
        else:
            self.wanted.append(kept)

    def anticipate(self, backfill: AttributeBackfill) -> None:
        """Stage the unique indexes on the attributes of a backfill anew, so that they reserve its values."""
        for index in [
            one for one in self.wanted if one.uniqueness and not one.failure and backfill.adds_any(one.index.attributes)
        ]:
            self.wanted.remove(index)
            self._add(indexes.anticipating(index, backfill))

    def _add(self, index: IndexRecord) -> int:
        self.wanted.append(replace(index, number=self._next_number, is_staged=True, is_legacy=False, predecessor=0))
        self._next_number += 1
        return self.wanted[-1].number

    @property
    def dropped(self) -> tuple[int, ...]:
        """The numbers of the indexes that the publication drops."""
        return tuple([one.number for one in self._existing if one not in self.wanted])

    @property
    def search_indexes(self) -> tuple[IndexRecord, ...]:
        """The vector and full-text indexes that it adds."""
        return tuple([one for one in self.wanted if one.is_search and one.is_staged])

    @property
    def staged(self) -> IndexesRecord:
        """The indexes that the collection has until then."""
        added = [one for one in self.wanted if one not in self._existing and not one.is_search]
        return replace(self._stored, next_number=self._next_number, indexes=(*self._existing, *added))
