"""TTL expiry: the leader of each shard deletes expired documents.

A TTL index covers a timestamp: a Unix time, or a date string. A document is due once its timestamp is older than the
index's expiry time. The delete is conditional on the version that was found due, so a concurrently renewed document
survives. It goes through the gateway, which enforces constraints; a document that they keep is skipped.

String order is not time order: dates have offsets and unpadded fields, and other strings sort between them. The index
is therefore swept in bounded steps, with a cursor that skips whatever is not due.
"""

from __future__ import annotations

import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from functools import partial
from math import inf
from typing import Any, Final

from themis_server.indexes.secondary.entries import Span, value_of
from themis_server.indexes.secondary.key_encoding import decode_string, encode_sortable, string_prefix
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl.indexes import indexes_of
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.values import calendar
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.reads.long_scans import run_scan
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.rules import FINER_TTL_UNITS
from themis_server.storage import exact_json, keys, values
from themis_server.storage.engine import Reader
from themis_server.storage.keys import UUID_BYTES, after_prefix

TTL: Final = "ttl"
_STEP_ENTRIES: Final = 200
_PAUSE_MS: Final = 4000
"""Between two sweeps of a range."""
_PAUSE_PER_SKIPPED_MS: Final = 0.5
"""A sweep that skipped many entries is repeated less often, which bounds its share of the CPU."""
_SKIPS_PER_REFUSAL: Final = 20
"""A refused delete costs about as much as this many skipped entries."""
_FINER_UNITS: Final = ((10**18, 10**6), (10**15, 10**3), (10**12, 1))
"""Above what a number counts nanoseconds, microseconds or milliseconds, and how many of those make a millisecond.

Each bound is in 2001, and after the year 33,000 in the next unit. So the usual values for "never" stay in the future.
"""
_YEAR: Final = re.compile(r"\s*\+?\d{4}", re.ASCII)
"""Date functions parse "30" and "12-05-30" as dates in antiquity; such strings must not expire a document."""
_PADDED_DAY: Final = re.compile(r"\d{4}-\d\d-\d\d", re.ASCII)

Delete = Callable[[Collection, Mapping[bytes, int]], Awaitable[int]]
"""Deletes documents, by uuid, that still have these versions; returns how many deletes a constraint refused."""


@dataclass(slots=True)
class _Sweep:
    """The progress through one range of an index in one shard."""

    cursor: bytes = b""
    skipped: int = 0
    ended_ms: int = 0
    pause_ms: float = 0


class TtlSweeper:
    """The background job that deletes expired documents. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog, delete: Delete) -> None:
        self._worklist = Worklist(replicas, catalog, lambda collection: bool(self._indexes(collection)))
        self._catalog = catalog
        self._delete = delete
        self._sweeps: dict[tuple[int, int, int, int], _Sweep] = {}
        """By shard, collection, index and range."""

    async def run_once(self, now_ms: int) -> bool:
        """Delete a batch of expired documents in the shards led here; return whether there may be more."""
        known, self._sweeps = self._sweeps, {}
        for replica, collection, record in self._led():
            before_ms = now_ms - record.expire_after_s * 1000
            prefix = keys.index_prefix(replica.group, collection.id, record.number)
            for number, span in enumerate(_ranges(before_ms, replica.view.rules)):
                sweep_key = replica.group, collection.id, record.number, number
                sweep = self._sweeps[sweep_key] = known.get(sweep_key) or _Sweep()
                if not 0 <= now_ms - sweep.ended_ms < sweep.pause_ms:
                    step = partial(_advance, sweep, replica.engine, prefix, span, before_ms)
                    found = await run_scan(
                        replica.storage, prefix + max(sweep.cursor, span.start), prefix + span.end, step
                    )
                    if due := _due_versions(replica, collection, record, found, before_ms):
                        sweep.skipped += _SKIPS_PER_REFUSAL * await self._delete(collection, due)
                    if not sweep.cursor:
                        pause_ms = max(_PAUSE_MS, sweep.skipped * _PAUSE_PER_SKIPPED_MS)
                        self._sweeps[sweep_key] = _Sweep(ended_ms=now_ms, pause_ms=pause_ms)
        return any(sweep.cursor for sweep in self._sweeps.values())

    def _led(self) -> list[tuple[Replica, Collection, IndexRecord]]:
        """Return the TTL indexes that are complete in the shards led here."""
        return [
            (replica, collection, record)
            for replica, collection in self._worklist.due()
            for record in self._indexes(collection)
            if any(
                one.index.number == record.number and one.is_complete for one in replica.indexes(collection.id).built
            )
        ]

    def _indexes(self, collection: Collection) -> list[IndexRecord]:
        if collection.record.staged_for:
            return []
        return [record for record in indexes_of(self._catalog, collection) if record.type == TTL]


def _ranges(before_ms: int, rules: int) -> tuple[Span, ...]:
    """Return the index ranges with due entries: numbers, strings up to the deadline, and later strings of that year.

    Each has its own sweep, so that the many entries to skip in the third do not delay the others. Release 0.8 keeps
    numbers in finer units forever, so they stay while an upgrade can be rolled back.
    """
    deadline = encode_sortable(calendar.format_iso8601(before_ms))
    year = calendar.format_iso8601(before_ms + calendar.DAY)[:4]
    return (
        Span(encode_sortable(-inf), after_prefix(encode_sortable(before_ms / 1000))),
        Span(encode_sortable(""), deadline),
        Span(deadline, after_prefix(string_prefix(year))),
        *[
            Span(after_prefix(encode_sortable(above)), after_prefix(encode_sortable(before_ms * per_ms)))
            for above, per_ms in _FINER_UNITS
            if above < before_ms * per_ms and rules >= FINER_TTL_UNITS
        ],
    )


def _advance(sweep: _Sweep, state: Reader, prefix: bytes, span: Span, before_ms: int) -> list[bytes]:
    """Move a sweep on by one step and return the uuids that may be due. At the end its cursor is empty."""
    last_day = calendar.format_iso8601(before_ms + calendar.DAY)[:10]  # in any time zone
    found: list[bytes] = []
    left = _STEP_ENTRIES
    sweep.cursor = max(sweep.cursor, span.start)
    while left:
        previous = None
        for key, _ in state.scan(prefix + sweep.cursor, prefix + span.end, left):
            left -= 1
            entry = key[len(prefix) : -UUID_BYTES]
            sweep.cursor = key[len(prefix) :] + b"\0"
            text = decode_string(entry)
            if text is None or _is_due(text, before_ms):
                found.append(key[-UUID_BYTES:])
                continue
            sweep.skipped += 1
            if _PADDED_DAY.match(text) and text[:10] > last_day:
                sweep.cursor = after_prefix(string_prefix(text[:10]))
                break
            if entry == previous:
                sweep.cursor = after_prefix(entry)
                break
            previous = entry
        else:
            if left:
                sweep.cursor = b""
            break
    return found


def _due_versions(
    replica: Replica, collection: Collection, record: IndexRecord, uuids: list[bytes], before_ms: int
) -> dict[bytes, int]:
    includes = EntryExtractor(record.index, collection.namespace).includes
    return {
        uuid: values.version_of(stored)
        for uuid in uuids
        if (stored := replica.get(collection.id, uuid)) is not None
        and includes(document := exact_json.decode_value(values.document_of(stored)))
        and _is_due(value_of(document, record.fields[0]), before_ms)
    }


def expiry_ms(collection: Collection, document: dict[str, Any]) -> float:
    """Return when a document becomes due; infinity if never."""
    times = [
        _time_ms(value_of(document, record.fields[0])) + record.expire_after_s * 1000
        for record in collection.ttl_indexes
        if EntryExtractor(record.index, collection.namespace).includes(document)
    ]
    return min(times, default=inf)


def _is_due(timestamp: Any, before_ms: int) -> bool:
    return _time_ms(timestamp) <= before_ms


def _time_ms(timestamp: Any) -> float:
    if timestamp.__class__ is str:
        found = calendar.parse_date_string(timestamp) if _YEAR.match(timestamp) else None
        return inf if found is None else found
    if timestamp.__class__ not in (int, float):
        return inf
    number: float = timestamp
    return next((number / per_ms for above, per_ms in _FINER_UNITS if number > above), number * 1000)
