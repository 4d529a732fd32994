"""Searches in texts for one query: by a file of their words, and by those that were written since.

which words are there? ---> none; a file, with the keys that were written since; or a file to be made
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
"""A larger part of a collection is read sooner as a whole."""
_FIRST_BATCH: Final = 64
"""So many of the best come first, then more and more."""
_SCORE_TOLERANCE: Final = 1e-9
"""What the order of additions may change of a score, as a part of the greatest."""
Pairs = list[tuple[bytes, bytes]]
_file_info = msgspec.msgpack.Decoder(DerivedFileInfo | None)


class MergedTextIndex:
    """The words of a collection as a query looks at it."""

    def __init__(self, file: Segment, changed: Sequence[bytes], collection: int, view: KeyReader) -> None:
        """Prepare; `changed` are the keys that were written since the file was made."""
        self._collection = collection
        self._view = view
        holds = np.ones(len(file.uuids), np.bool_)
        self.parts: list[tuple[Segment, RowMask]] = [(file, holds)]
        """Segments, with the rows of them that still hold."""
        if not changed:
            return
        fresh = []
        for shard, (first, end) in file.shards.items():
            prefix = keys.entity_prefix(shard, collection)
            mine = sorted([key for key in changed if key.startswith(prefix)])
            uuids = np.array([key[-UUID_BYTES:] for key in mine], f"S{UUID_BYTES}")
            rows = np.searchsorted(file.uuids[first:end], uuids)
            known = rows < end - first
            same = rows[known][file.uuids[first:end][rows[known]] == uuids[known]]
            holds[same + first] = False
            fresh.append((shard, self._read(mine)))
        self.parts.append((build_segment(list(file.fields), fresh), np.ones(0, np.bool_)))
        self.parts[1] = (self.parts[1][0], np.ones(len(self.parts[1][0].uuids), np.bool_))

    def _read(self, some: Sequence[bytes]) -> Iterator[Pairs]:
        return paged(entities_at(self._view, list(some)))

    def counts(self, field: Field) -> FieldStatistics:
        """Return how many words a field has."""
        return FieldStatistics(self.parts, field)

    def pages(
        self, wanted: TextQuery, formula: RelevanceFormula | None, worths: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Yield entities as `query.store.Store.worded` does."""
        found = [np.flatnonzero(_matching_rows(segment, wanted) & holds) for segment, holds in self.parts]
        if formula is None:
            if sum(map(len, found)) > _MATCHED_FRACTION_MAX * sum([int(holds.sum()) for _, holds in self.parts]):
                return None
            return self._read(sorted([key for at, rows in enumerate(found) for key in self._keys(at, rows)]))
        return self._ranked(found, formula, worths)

    def _ranked(
        self, found: Sequence[Any], formula: RelevanceFormula, worths: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]]:
        scores = [np.zeros(len(segment.uuids)) for segment, _ in self.parts]
        for attribute, analyzer, word, boost in worths:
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
                having = words.find(word)
                lengths = words.lengths[having.rows].astype(np.float64)
                added[having.rows] += formula.score(weight, having.counts.astype(np.float64), lengths, average)
        of_found = np.concatenate([added[rows] for added, rows in zip(scores, found, strict=True)])
        part = np.repeat(np.arange(len(found)), [len(rows) for rows in found])
        rows = np.concatenate(found)
        ranking = Ranking(_FIRST_BATCH)
        ranking.add(of_found, _SCORE_TOLERANCE * float(np.abs(of_found).max(initial=0)))
        for places in pages(ranking):
            some = [key for at in range(len(found)) for key in self._keys(at, rows[places[part[places] == at]])]
            yield entities_at(self._view, sorted(some))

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
        self._parts = [(segment.fields[field], holds) for segment, holds in parts]
        lengths = [words.lengths[holds] for words, holds in self._parts]
        self.document_count = sum([int(np.count_nonzero(some)) for some in lengths])
        self.token_count = sum([int(some.sum(dtype=np.int64)) for some in lengths])

    def document_frequency(self, word: str) -> int:
        """Return how many documents have a word."""
        return sum([int(np.count_nonzero(holds[words.find(word).rows])) for words, holds in self._parts])


def _matching_rows(segment: Segment, wanted: TextQuery) -> RowMask:
    """Return which rows may meet a condition."""
    match wanted:
        case TermMatch(attribute, analyzer, some, least):
            words = segment.fields[Field(attribute, analyzer)]
            found = np.zeros(len(segment.uuids), np.uint32)
            for word in some:
                found[words.find(word).rows] += 1
            return found >= least
        case AllOf(parts) | AnyOf(parts):
            joined = np.logical_and if isinstance(wanted, AllOf) else np.logical_or
            met: RowMask = joined.reduce([_matching_rows(segment, part) for part in parts])
            return met


def fields_of(wanted: TextQuery) -> Iterator[Field]:
    """Yield the fields that a condition is about."""
    if isinstance(wanted, TermMatch):
        yield Field(wanted.attribute, wanted.analyzer)
    else:
        for part in wanted.of:
            yield from fields_of(part)


class FullTextProvider:
    """Finds the words of collections for one query."""

    def __init__(self, files: OpenFiles[Segment], channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit
        self._indexes: dict[int, tuple[frozenset[Field], MergedTextIndex | None]] = {}

    def watch(self, collection: int, fields: Sequence[Field]) -> None:
        """Have writes to a collection watched, before the query looks at the data: then a file can be made of it."""
        self._channel.notify(WatchDerivedFile(self._channel.next_number(), collection, "words", _names(fields)))

    def find(self, collection: int, fields: Sequence[Field], view: Snapshot) -> MergedTextIndex | None:
        """Return the words of some fields; None if there are none."""
        known = self._indexes.get(collection)
        if known is None or not known[0].issuperset(fields):
            known = self._indexes[collection] = (frozenset(fields), self._find(collection, fields, view))
        return known[1]

    def _find(self, collection: int, fields: Sequence[Field], view: Snapshot) -> MergedTextIndex | None:
        channel = self._channel
        wanted = FindDerivedFile(channel.next_number(), collection, "words", _names(fields))
        found = _file_info.decode(channel.wait_reply(channel.request(wanted)))
        if found is None:
            return None
        try:
            with self._limit.lifted():  # it stays for later queries
                if found.build_attributes:
                    self._build(found, collection, view)
                return MergedTextIndex(
                    self._files.open(found.path), [] if found.build_attributes else found.changed, collection, view
                )
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"words cannot be kept: {error}"))
            return None

    def _build(self, wanted: DerivedFileInfo, collection: int, view: Snapshot) -> None:
        rows = size = 0
        try:
            if wanted.base_path:
                old = MergedTextIndex(self._files.open(wanted.base_path), wanted.changed, collection, view)
                segment = merge_segments(old.parts)
            else:
                segment = build_segment(
                    [_field(name) for name in wanted.build_attributes],
                    [(shard, view.scan(collection, shard)) for shard in sorted(view.shards)],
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
