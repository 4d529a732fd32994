"""Ensures that a primary key has an index, which serves ranges, order and prefixes of the key. No I/O.

Some index must begin with `IndexesRecord.key_fields`. If no declared index does, the collection gets an implicit one.
Listings and limits ignore that, so that no tool mistakes it for a definition.

Keys are derived from their text, also by the SDKs, so two spellings of one time are two keys. A primary key with times
therefore also has an implicit unique index, which admits each time once.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import count, takewhile
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import InvalidField, parse_field, parse_path
from themis_server.metadata.catalog.records import PERSISTENT, IndexesRecord, IndexRecord, Uniqueness
from themis_server.metadata.catalog.schemas import SchemaRecord

_NAME: Final = "_primary_key"
_UNIQUE_NAME: Final = "_primary_key_times"


def is_indexable(attribute: str) -> bool:
    """Whether an index field can name a top-level attribute. It would take `a.b` for a path."""
    try:
        field = parse_path(attribute)
    except InvalidField:
        return False
    return field.names == (attribute,)


def fields_for(schema: SchemaRecord) -> tuple[str, ...]:
    """Return `key_fields` under a new schema."""
    return () if schema.primary_key_index is False else tuple(takewhile(is_indexable, schema.primary_key))


def serving(indexes: Iterable[IndexRecord], fields: tuple[str, ...]) -> list[IndexRecord]:
    """Return the other indexes than the ordinary implicit one that have every document, in the order of some fields."""
    return [
        index
        for index in indexes
        if index.type == PERSISTENT and index.fields[: len(fields)] == fields
        if not (_is_ordinary_implicit(index) or index.sparse or index.where or index.failure)
        if not any([parse_field(field).each for field in index.fields])
    ]


def new_index(siblings: Sequence[IndexRecord], number: int, fields: tuple[str, ...], now_ms: int) -> IndexRecord:
    """Return an implicit index with a name that is free."""
    taken = {index.name for index in siblings}
    name = next(one for one in (f"{_NAME}_{at}" if at > 1 else _NAME for at in count(1)) if one not in taken)
    return IndexRecord(number, name, PERSISTENT, fields, False, now_ms, is_implicit=True, is_legacy=False)


def completed(record: IndexesRecord, now_ms: int) -> IndexesRecord:
    """Return indexes with an implicit one if the key needs it, and without that of an earlier key.

    Staged indexes neither count nor change: a build beside their schema change may call this.
    """
    fields = record.key_fields
    if (implicit := implicit_index(record)) is not None:
        if implicit.fields == fields:
            return record
        record = replace(record, indexes=tuple([index for index in record.indexes if index is not implicit]))
    if not fields or serving(record.published().indexes, fields):
        return record
    added = new_index(record.indexes, record.next_number, fields, now_ms)
    return replace(record, next_number=added.number + 1, indexes=(*record.indexes, added))


def implicit_index(record: IndexesRecord) -> IndexRecord | None:
    """Return the published ordinary implicit index, if there is one."""
    return next((index for index in record.indexes if _is_ordinary_implicit(index) and not index.is_staged), None)


def _is_ordinary_implicit(index: IndexRecord) -> bool:
    return index.is_implicit and index.uniqueness is None


def unique_index(indexes: Iterable[IndexRecord]) -> IndexRecord | None:
    """Return the implicit index that admits each time once, if there is one."""
    return next((index for index in indexes if index.is_implicit and index.uniqueness is not None), None)


def unique_index_for(schema: SchemaRecord, now_ms: int) -> IndexRecord | None:
    """Return the definition of the `unique_index` that a schema needs."""
    if not (schema.has_times_in_key and all(map(is_indexable, schema.primary_key))):
        return None
    return replace(new_index((), 0, schema.primary_key, now_ms), name=_UNIQUE_NAME, uniqueness=Uniqueness.RELEASING)


def successors(record: IndexesRecord) -> list[IndexRecord]:
    """Return the indexes that make the implicit one redundant, as soon as the shards have built their entries."""
    if (implicit := implicit_index(record)) is None:
        return []
    candidates = serving(record.published().indexes, implicit.fields)
    return [index for index in candidates if index.is_built and index.violation is None]
