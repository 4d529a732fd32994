"""Full-text search for one query: an inverted index file, merged with the documents written since it was built.

The node's `derived.registry` replies to `FindDerivedFile` with no file, a file and the keys changed since, or a file to
build.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any, Final

import msgspec
import numpy as np

from themis_server.indexes.fulltext.inverted_index import (
    UUID_BYTES,
    Field,
    RowMask,
    Segment,
    build_segment,
    merge_segments,
    write,
)
from themis_server.indexes.vector.ranking import Ranking, pages
from themis_server.query.store import AllOf, AnyOf, TermMatch, TermWeight, TextQuery
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import keys
from themis_server.storage.pages import KeyReader, Pair, entities_at, paged
from themis_server.worker.channel import Channel
from themis_server.worker.memory import MemoryLimit
from themis_server.worker.messages import (
    NOT_WRITTEN,
    DerivedFileInfo,
    FindDerivedFile,
    LogWarning,
    ReportDerivedFileBuilt,
    WatchDerivedFile,
)
from themis_server.worker.open_files import OpenFiles
from themis_server.worker.snapshot import Snapshot

_MATCHED_FRACTION_MAX: Final = 0.1
"""If a larger fraction of the collection matches, a full scan is faster."""
_FIRST_BATCH: Final = 64
"""The size of the first batch of best matches; later batches grow."""
_SCORE_TOLERANCE: Final = 1e-9
"""The rounding error that summation order can cause, relative to the highest score."""
Pairs = list[tuple[bytes, bytes]]
_file_info = msgspec.msgpack.Decoder(DerivedFileInfo | None)


class MergedTextIndex:
    """The inverted index of a collection as of a query's snapshot."""

    def __init__(self, file: Segment, changed: Sequence[bytes], collection: int, snapshot: KeyReader) -> None:
        """`changed` holds the keys written since the file was built."""
        self._collection = collection
        self._view = snapshot
        live = np.ones(len(file.uuids), np.bool_)
        self.parts: list[tuple[Segment, RowMask]] = [(file, live)]
        """The segments, each with a mask of its live rows."""
        if not changed:
            return
        delta = []
        for shard, (first, end) in file.shards.items():
            prefix = keys.entity_prefix(shard, collection)
            shard_keys = sorted([key for key in changed if key.startswith(prefix)])
            uuids = np.array([key[-UUID_BYTES:] for key in shard_keys], f"S{UUID_BYTES}")
            rows = np.searchsorted(file.uuids[first:end], uuids)
            known = rows < end - first
            same = rows[known][file.uuids[first:end][rows[known]] == uuids[known]]
            live[same + first] = False
            delta.append((shard, self._read(shard_keys)))
        self.parts.append((build_segment(list(file.fields), delta), np.ones(0, np.bool_)))
        self.parts[1] = (self.parts[1][0], np.ones(len(self.parts[1][0].uuids), np.bool_))

    def _read(self, storage_keys: Sequence[bytes]) -> Iterator[Pairs]:
        return paged(entities_at(self._view, list(storage_keys)))

    def counts(self, field: Field) -> FieldStatistics:
        """Return the term statistics of a field."""
        return FieldStatistics(self.parts, field)

    def pages(
        self, wanted: TextQuery, formula: RelevanceFormula | None, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `query.store.Store.fulltext_search`."""
        found = [np.flatnonzero(_matching_rows(segment, wanted) & live) for segment, live in self.parts]
        if formula is None:
            if sum(map(len, found)) > _MATCHED_FRACTION_MAX * sum([int(live.sum()) for _, live in self.parts]):
                return None
            return self._read(sorted([key for at, rows in enumerate(found) for key in self._keys(at, rows)]))
        return self._ranked(found, formula, weights)

    def _ranked(
        self, found: Sequence[Any], formula: RelevanceFormula, weights: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]]:
        scores = [np.zeros(len(segment.uuids)) for segment, _ in self.parts]
        for attribute, analyzer, word, boost in weights:
            field = Field(attribute, analyzer)
            counts = self.counts(field)
            if not counts.document_count:
                continue
            weight, average = (
                boost * formula.weight(counts.document_count, counts.document_frequency(word)),
                counts.token_count / counts.document_count,
            )
            for (segment, _), added in zip(self.parts, scores, strict=True):
                words = segment.fields[field]
                postings = words.find(word)
                lengths = words.lengths[postings.rows].astype(np.float64)
                added[postings.rows] += formula.score(weight, postings.counts.astype(np.float64), lengths, average)
        of_found = np.concatenate([added[rows] for added, rows in zip(scores, found, strict=True)])
        segment_of = np.repeat(np.arange(len(found)), [len(rows) for rows in found])
        rows = np.concatenate(found)
        ranking = Ranking(_FIRST_BATCH)
        ranking.add(of_found, _SCORE_TOLERANCE * float(np.abs(of_found).max(initial=0)))
        for positions in pages(ranking):
            page_keys = [
                key for at in range(len(found)) for key in self._keys(at, rows[positions[segment_of[positions] == at]])
            ]
            yield entities_at(self._view, sorted(page_keys))

    def _keys(self, part: int, rows: Any) -> list[bytes]:
        """Return the keys of rows of a segment."""
        segment, _ = self.parts[part]
        shards = [(end, keys.entity_prefix(shard, self._collection)) for shard, (_, end) in segment.shards.items()]
        uuids = segment.uuids[rows].tolist()
        return [
            next(prefix for end, prefix in shards if row < end) + uuid.ljust(UUID_BYTES, b"\0")
            for row, uuid in zip(rows.tolist(), uuids, strict=True)
        ]


class FieldStatistics:
    """A `query.store.TermStatistics`."""

    def __init__(self, parts: Sequence[tuple[Segment, RowMask]], field: Field) -> None:
        self._parts = [(segment.fields[field], live) for segment, live in parts]
        lengths = [words.lengths[live] for words, live in self._parts]
        self.document_count = sum([int(np.count_nonzero(values)) for values in lengths])
        self.token_count = sum([int(values.sum(dtype=np.int64)) for values in lengths])

    def document_frequency(self, term: str) -> int:
        """Return the number of documents that contain a term."""
        return sum([int(np.count_nonzero(live[words.find(term).rows])) for words, live in self._parts])


def _matching_rows(segment: Segment, wanted: TextQuery) -> RowMask:
    """Return a mask of the rows that may match a text query."""
    match wanted:
        case TermMatch(attribute, analyzer, values, least):
            words = segment.fields[Field(attribute, analyzer)]
            found = np.zeros(len(segment.uuids), np.uint32)
            for word in values:
                found[words.find(word).rows] += 1
            return found >= least
        case AllOf(parts) | AnyOf(parts):
            joined = np.logical_and if isinstance(wanted, AllOf) else np.logical_or
            met: RowMask = joined.reduce([_matching_rows(segment, part) for part in parts])
            return met


def fields_of(wanted: TextQuery) -> Iterator[Field]:
    """Yield the fields that a text query searches."""
    if isinstance(wanted, TermMatch):
        yield Field(wanted.attribute, wanted.analyzer)
    else:
        for part in wanted.of:
            yield from fields_of(part)


class FullTextProvider:
    """Finds or builds the inverted indexes of one query."""

    def __init__(self, files: OpenFiles[Segment], channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit
        self._indexes: dict[int, tuple[frozenset[Field], MergedTextIndex | None]] = {}

    def watch(self, collection: int, fields: Sequence[Field]) -> None:
        """Have the node track writes to a collection. An index can be built only if this precedes the snapshot."""
        self._channel.notify(WatchDerivedFile(self._channel.next_number(), collection, "words", _names(fields)))

    def find(self, collection: int, fields: Sequence[Field], snapshot: Snapshot) -> MergedTextIndex | None:
        """Return the inverted index of some fields; None if there is none."""
        known = self._indexes.get(collection)
        if known is None or not known[0].issuperset(fields):
            known = self._indexes[collection] = (frozenset(fields), self._find(collection, fields, snapshot))
        return known[1]

    def _find(self, collection: int, fields: Sequence[Field], snapshot: Snapshot) -> MergedTextIndex | None:
        channel = self._channel
        wanted = FindDerivedFile(channel.next_number(), collection, "words", _names(fields))
        found = _file_info.decode(channel.wait_reply(channel.request(wanted)))
        if found is None:
            return None
        try:
            with self._limit.lifted():  # the file outlives this query
                if found.build_attributes:
                    self._build(found, collection, snapshot)
                return MergedTextIndex(
                    self._files.open(found.path), [] if found.build_attributes else found.changed, collection, snapshot
                )
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"cannot write the full-text index: {error}"))
            return None

    def _build(self, wanted: DerivedFileInfo, collection: int, snapshot: Snapshot) -> None:
        rows = size = 0
        try:
            if wanted.base_path:
                old = MergedTextIndex(self._files.open(wanted.base_path), wanted.changed, collection, snapshot)
                segment = merge_segments(old.parts)
            else:
                segment = build_segment(
                    [_field(name) for name in wanted.build_attributes],
                    [(shard, snapshot.scan(collection, shard)) for shard in sorted(snapshot.shards)],
                )
            rows, size = len(segment.uuids), write(Path(wanted.path), segment)
        except OSError:
            size = NOT_WRITTEN
            raise
        finally:
            made = ReportDerivedFileBuilt(
                self._channel.next_number(), "words", wanted.path, wanted.build_attributes, rows, size
            )
            self._channel.notify(made)


def _names(fields: Sequence[Field]) -> tuple[str, ...]:
    return tuple([f"{field.analyzer}:{field.attribute}" for field in fields])


def _field(name: str) -> Field:
    analyzer, _, attribute = name.partition(":")
    return Field(attribute, analyzer)
