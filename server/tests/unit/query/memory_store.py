"""An in-memory implementation of the query engine's `WritingStore`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import msgspec

from server.tests.unit.indexes.in_memory import segment_of
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.indexes.columnar.column_file import ColumnFile as ColumnFile
from themis_server.indexes.columnar.column_file import ColumnFileBuilder
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.indexes.fulltext.inverted_index import Field, TextFormat, field_names
from themis_server.indexes.paths import PathReader
from themis_server.indexes.secondary import range_reads
from themis_server.indexes.secondary.entries import Index, IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.ordered import scalar_prefix, tie_of
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.indexes.segments import Part
from themis_server.indexes.vector.ranking import Measure, Ranking, nulls, pages
from themis_server.indexes.vector.vector_segment import VectorFormat, vector_name
from themis_server.query.commit.constraints import Constraints
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.query.commit.writing_store import Changes
from themis_server.query.errors import Refusal
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.policies.compiled import read_filter
from themis_server.query.store import (
    Collection,
    Columns,
    CommitResult,
    CommitStatus,
    FragmentRows,
    Graph,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TextMatches,
    TextSearch,
    TransactionLimits,
    VectorQuery,
    WriteOutcome,
    WriteStatus,
)
from themis_server.schema.keys import KeyField
from themis_server.storage import values
from themis_server.storage.keys import entity_prefix
from themis_server.storage.writes import Write, WriteOp
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.search.fulltext import MergedTextIndex, fields_of
from themis_server.worker.search.row_mask import SearchMask
from themis_server.worker.search.segment_reader import CurrentParts
from themis_server.worker.search.text_operator import search_text
from themis_server.worker.search.visible_rows import visible_parts

_PAGE = 100


class _Stored:
    """Values by their keys."""

    def __init__(self, stored: Mapping[bytes, bytes]) -> None:
        self._stored = stored

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return them."""
        return [self._stored.get(key) for key in keys]


class MemoryStore:
    """Holds stored values sorted by uuid, as shards do."""

    commits = inspector = property(lambda self: self)

    def __init__(self, namespace: str = "default") -> None:
        self.namespace = namespace
        self.fragment_count = 1
        self.has_all_data = False
        self.stored: dict[str, dict[bytes, bytes]] = {}
        self.models: dict[str, str] = {}
        self.indexes: dict[str, tuple[Index, ...]] = {}
        self.routes: dict[str, tuple[IndexRoute, ...]] = {}
        self.graphs: dict[str, Graph] = {}
        self.version = 0
        self.has_columns = False
        self.has_all_in_columns = False
        """Whether nothing was written since the columns were made."""
        self.has_words = False
        self.row_keys: dict[str, tuple[str, ...]] = {}
        self.key_fields: dict[str, tuple[KeyField, ...]] = {}
        self.sequences: dict[str, int] = {}
        self.series: list[SeriesPoints] = []
        self.few = 1000
        """An index scan of up to this many entities is always allowed."""
        self.shards = 1
        self.tries_left = 100
        self.transaction_limits = TransactionLimits(10_000, 8 << 20, 1 << 20, 16 << 20)
        self.streams = False
        """Whether `run_query` streams every query that writes, like one that needs its new revisions."""
        self.unique: dict[str, str] = {}
        """A unique attribute, by collection."""
        self.locked: set[bytes] = set()
        self.versions: dict[str, list[int]] = {}
        """Of the commit under each idempotency key."""
        self.before_write: Callable[[], object] = lambda: None
        """Called before each commit and before each shard is written, so that a test can inject concurrent writes."""
        self.records: dict[str, bytes] = {}
        self.asked: list[str] = []
        """Records the calls, for tests of how much is read."""

    def create(self, name: str, documents: Sequence[Mapping[str, Any]] = (), model: str = "document") -> None:
        """Make a collection of documents, each with a `_key`."""
        self.stored.setdefault(name, {})
        self.models[name] = model
        for document in documents:
            key = key_of(document["_key"])
            self.version += 1
            rest = {name: value for name, value in document.items() if name != "_key"}
            self.stored[name][uuid_to_bytes(key.uuid)] = values.pack(self.version, msgspec.json.encode(rest), key.name)

    def index(
        self, name: str, *fields: str, sparse: bool = False, is_geo: bool = False, is_legacy: bool = False
    ) -> None:
        """Give a collection an index."""
        known = self.indexes.get(name, ())
        self.indexes[name] = (
            *known,
            Index(len(known) + 1, fields, sparse, "_".join(fields), is_geo, is_legacy=is_legacy),
        )

    def gather(self, source: int | None = None, *, may_end_early: bool = False) -> Iterator[FragmentRows]:
        """Unsupported: there is only one node."""
        raise AssertionError("nobody splits a query for one place")

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection."""
        if name not in self.stored or namespace not in (None, self.namespace):
            return None
        return Collection(
            list(self.stored).index(name) + 1,
            name,
            self.namespace,
            self.models[name],
            self.indexes.get(name, ()),
            row_key=self.row_keys.get(name, ()),
            routes=self.routes.get(name, ()),
            key_fields=self.key_fields.get(name, ()),
        )

    def collections(self) -> Sequence[Collection]:
        """All of them."""
        return [found for name in sorted(self.stored) if (found := self.collection(name)) is not None]

    def graph(self, name: str) -> Graph | None:
        """Find a graph."""
        return self.graphs.get(name)

    def scan(self, collection: Collection) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Scan in pages."""
        self.asked.append(f"scan {collection.name}")
        pairs = sorted(self.stored[collection.name].items())
        for start in range(0, len(pairs), _PAGE):
            yield pairs[start : start + _PAGE]

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Scan the stored values in pages."""
        for page in self.scan(collection):
            yield [stored for _, stored in page]

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> Columns | None:
        """Return a columnar snapshot if `has_columns` is set."""
        if not self.has_columns:
            return None
        self.asked.append(f"columns of {collection.name}")
        prefix = entity_prefix(1, collection.id)
        stored = {prefix + uuid: one for uuid, one in sorted(self.stored[collection.name].items())}
        before, changed = dict(stored), list[bytes]()
        if not self.has_all_in_columns:
            first = next(iter(stored.values()), b"")
            # Of five entities one was written since the file was made, one looked different, and one had a neighbour.
            for at, key in enumerate(stored):
                if at % 5 < 2:
                    changed.append(key)
                    del before[key]
                    before |= {key: first} if at % 5 else {}
                elif at % 5 == 2 and (gone := key[:-1] + bytes([key[-1] ^ 1])) not in stored:
                    before[gone] = first
                    changed.append(gone)
        with TemporaryDirectory() as folder:
            with PLAINTEXT_FILES.create(Path(folder) / "columns") as out:
                builder = ColumnFileBuilder(out, names, 1_000_000)
                builder.add_shard(1, [sorted(before.items())])
                builder.finish()
            file = ColumnFile(PLAINTEXT_FILES.map(Path(folder) / "columns"))
        return MergedColumns(file, names, changed, collection.id, _Stored(stored))

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities with entries in some spans, as a scan would."""
        found = sorted({pair for index, spans in ranges for pair in self._in_spans(collection, index, spans)})
        return iter([found]) if len(found) <= max(part_max * len(self.stored[collection.name]), self.few) else None

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities with an entry, two at a time."""
        found = self._in_spans(collection, index, [entry])
        return (found[start : start + 2] for start in range(0, len(found), 2))

    def _in_spans(self, collection: Collection, index: int, spans: Sequence[Span]) -> list[tuple[bytes, bytes]]:
        self.asked.append(f"index {index} of {collection.name}")
        reader = EntryExtractor(self.indexes[collection.name][index - 1], self.namespace)
        found = []
        for uuid, stored in sorted(self.stored[collection.name].items()):
            entries = [entry + uuid for entry in reader.stored_entries(uuid, stored)]
            if any(span.start <= entry < span.end for entry in entries for span in spans):
                found.append((uuid, stored))
        return found

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count the entries in some spans; one that is in several counts for each."""
        self.asked.append(f"count {index} of {collection.name}")
        reader = EntryExtractor(self.indexes[collection.name][index - 1], self.namespace)
        return sum(
            span.start <= entry + uuid < span.end
            for uuid, stored in self.stored[collection.name].items()
            for entry in reader.stored_entries(uuid, stored)
            for span in spans
        )

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Sequence[tuple[bytes, bytes]] | None] | None:
        """Read the entities of some spans in sort order, one tie at a time."""
        found: dict[tuple[bytes, bool], dict[bytes, bytes]] = {}
        fixed_bytes = iter(order.fixed_bytes)
        for index, spans in ranges:
            self.asked.append(f"{'order' if order.descending else 'index'} {index} of {collection.name}")
            reader = EntryExtractor(self.indexes[collection.name][index - 1], self.namespace)
            runs = [(span, next(fixed_bytes)) for span in spans]
            for uuid, stored in self.stored[collection.name].items():
                for entry in reader.stored_entries(uuid, stored):
                    for fixed in [fixed for span, fixed in runs if span.start <= entry + uuid < span.end]:
                        is_scalar = scalar_prefix(entry[fixed:], len(order.descending)) is not None
                        found.setdefault((tie_of(entry[fixed:], order.descending)[0], is_scalar), {})[uuid] = stored
        pages = [sorted(found[tie].items())[: 1 if tie[1] and order.ties.skips else None] for tie in sorted(found)]
        if not order.wanted:
            pairs = sorted({pair for page in pages for pair in page})
            return iter([pairs if len(pairs) <= min(order.surplus_max or self.few, self.few) else None])
        return iter(pages if self.few else [*pages[:2], None])

    def routed_lookup(self, collection, lookup) -> None:
        """It has no shards to route to."""

    def vector_search(
        self, collection: Collection, query: VectorQuery
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Compare rounded vectors, and give the nearest first, three at a time."""
        self.asked.append(f"nearest of {collection.name}")
        read = PathReader([name for name, _ in query.predicates]).row
        rows, pairs = read_filter(collection.restriction), sorted(self.stored[collection.name].items())
        pairs = [
            (uuid, stored)
            for uuid, stored in (pairs if rows is None else rows.visible_pairs(pairs))
            if (query.uuids is None or uuid in query.uuids)
            and (
                not query.predicates
                or all(test(one) for (_, test), one in zip(query.predicates, read(stored), strict=True))
            )
        ]
        form, prefix = VectorFormat([vector_name(query.attribute, len(query.target))]), entity_prefix(1, collection.id)
        vectors, ranking = segment_of(form, [(prefix + uuid, stored) for uuid, stored in pairs]).content, Ranking(3)
        vectors.matrix.rank(ranking, Measure(query.metric, list(query.target)))
        order = [*pages(ranking), *nulls(ranking)]
        return iter([[pairs[at] for at in sorted(places.tolist())] for places in order])

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return term statistics if `has_words` is set."""
        return self._words(collection, [field := Field(attribute, analyzer)]).counts(field) if self.has_words else None

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Match a full-text query. There are no column files."""
        if not self.has_words:
            return TextMatches()
        if search.wants_hits:
            self.asked.append(f"words of {collection.name}")
        return search_text(self._words(collection, fields_of(*search.parts)), search, SearchMask(search.where))

    def _words(self, collection: Collection, fields: Iterable[Field]) -> MergedTextIndex:
        """The entities alternate between two segments."""
        stored = {entity_prefix(1, collection.id) + uuid: one for uuid, one in self.stored[collection.name].items()}
        form, pairs = TextFormat(field_names(fields)), sorted(stored.items())
        view = _Stored(stored)
        parts = CurrentParts([Part(segment_of(form, pairs[at::2])) for at in (0, 1)])
        return MergedTextIndex(visible_parts(parts, collection.restriction, lambda *_: None, view), view)

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read by uuid."""
        self.asked.append(f"fetch {len(uuids)} of {collection.name}")
        return [self.stored[collection.name].get(uuid) for uuid in uuids]

    fetch_as_scanned = fetch

    def count(self, collection: Collection) -> int:
        """Count."""
        return len(self.stored[collection.name])

    def points(self, collection: Collection, query: SeriesQuery) -> Iterator[Sequence[SeriesPoints]]:
        """Record the query and return the points that the test supplied, as one page."""
        self.asked.append(f"{query.tags} of {collection.name} from {query.start} to {query.end}")
        yield self.series

    def points_batch(self, collection: Collection, queries: Sequence[SeriesQuery]) -> Sequence[Sequence[SeriesPoints]]:
        """Answer each query."""
        return [next(self.points(collection, query)) for query in queries]

    def back_off(self) -> bool:
        """Allow as many retries as the test configured."""
        self.tries_left -= 1
        return self.tries_left >= 0

    def swap_record(self, key: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        """Compare and swap."""
        if self.records.get(key, b"") == expected:
            self.records[key] = wanted
        return self.records.get(key, b"")

    def lock(self, collections: Sequence[str]) -> None:
        """Record the call; there is no contention."""
        self.asked.append(f"lock {' '.join(collections)}")

    def unlock(self) -> None:
        """Record the call."""
        self.asked.append("unlock")

    def apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> Sequence[bytes]:
        """Unsupported: there are no schemas."""
        raise AssertionError("no collection has a schema")

    def lock_documents(self, keys: Sequence[bytes], evaluation_s: float, *reserved: object) -> None:
        """Record the locks; a test's concurrent writers may respect them."""
        self.locked = {key[4:] for key in keys}

    def changes(self, collection: Collection, position: bytes) -> Changes:
        """There is no feed, so the caller must scan."""
        return Changes(b"", None)

    def take_numbers(self, collection: Collection, sequence: str, count: int) -> int:
        """Advance a sequence, and return the first of its new numbers."""
        self.sequences[sequence] = self.sequences.get(sequence, 0) + count
        return self.sequences[sequence] - count + 1

    def last_write(self, collection: Collection) -> int:
        """Return a digest of the whole collection."""
        return hash(tuple(self.stored[collection.name].items()))

    def commit(self, commit: Commit) -> CommitResult:
        """Apply all writes or none. A dry run only looks for violations. Of ranges, it validates whole collections."""
        if commit.atomicity is not Atomicity.ALL:
            return CommitResult(CommitStatus.COMMITTED, outcomes=self._stream(commit))
        operations, receipt = commit.writes, commit.receipt
        named = [(commit.collections[one.collection].name, one) for one in operations]
        if commit.is_dry_run:
            refusals = self._violations([(name, one.uuid, one.document) for name, one in named])
            return CommitResult(CommitStatus.REFUSED if refusals else CommitStatus.COMMITTED, refusals=refusals)
        if operations:
            self.before_write()
        self.locked = set()
        if receipt is not None and self.records.get(receipt.key):
            return CommitResult(CommitStatus.REPLAYED, self.versions.get(receipt.key, []))
        for read in commit.reads.collections if commit.reads else ():
            digests = {one.digest for one in read.ranges if one.measure == range_reads.Measure.LAST_WRITE}
            if digests and digests != {self.last_write(self.collection(read.name))}:
                return CommitResult(CommitStatus.CONFLICT)
        found = [self.stored.get(name, {}).get(one.uuid) for name, one in named]
        current = [0 if stored is None else values.version_of(stored) for stored in found]
        if changed := [at for at, one in enumerate(operations) if not one.accepts(current[at])]:
            return CommitResult(CommitStatus.CONFLICT, changed=changed)
        if refusals := self._violations([(name, one.uuid, one.document) for name, one in named]):
            return CommitResult(CommitStatus.REFUSED, refusals=refusals)
        versions, revisions = [], {}
        for name, one in named:
            if one.op == WriteOp.PUT:
                self.create(name, model=self.models.get(name, "document"))
                self.version += 1
                own = [number for number, at in commit.placeholders.items() if at == len(versions)]
                revisions.update({b"%d" % placeholder: b"%d" % self.version for placeholder in own})
                document = re.sub(rb"8\d{18}", lambda found: revisions.get(found[0], found[0]), one.document)
                self.stored[name][one.uuid] = values.pack(self.version, document, one.name)
            elif one.op == WriteOp.DELETE:
                del self.stored[name][one.uuid]
            versions.append(self.version if one.op == WriteOp.PUT else 0)
        if receipt is not None:
            self.records[receipt.key], self.versions[receipt.key] = receipt.value, versions
        return CommitResult(CommitStatus.COMMITTED, versions)

    def extend_time_limit(self, writes: int) -> None:
        """There is no time limit."""

    def constraints(self, collections: Sequence[Collection]) -> Sequence[Constraints]:
        """Predict nothing, so that only commits find violations."""
        return [Constraints()] * len(collections)

    def requirements(self, *arguments: object) -> Any:
        """Unsupported: `constraints` reports none."""
        raise AssertionError("no constraint is predicted")

    children = replay = requirements

    def _violations(self, writes: Sequence[tuple[str, bytes, bytes | None]]) -> dict[int, Refusal]:
        """Return, by position, the writes (collection, uuid, JSON) of a unique value that another document has."""
        holders = {
            (name, msgspec.json.decode(values.document_of(stored)).get(attribute)): uuid
            for name, attribute in self.unique.items()
            for uuid, stored in self.stored[name].items()
        }
        refusals = {}
        for at, (name, uuid, document) in enumerate(writes):
            if document and name in self.unique:
                holder = holders.setdefault((name, msgspec.json.decode(document).get(self.unique[name])), uuid)
                if holder != uuid:
                    refusals[at] = Refusal("unique_violation", f"{holder.hex()} has the value", {})
        return refusals

    def _stream(self, commit: Commit) -> Sequence[WriteOutcome]:
        """Apply writes, shard by shard."""
        (collection,), changes = commit.collections.values(), commit.writes
        atomic = commit.atomicity is Atomicity.SHARD
        if not collection.id:
            self.create(collection.name)
        ends: dict[bytes, WriteOutcome] = {}
        for shard in sorted({change.uuid[0] % self.shards for change in changes}):
            self.before_write()
            some = [change for change in changes if change.uuid[0] % self.shards == shard]
            done = self._write(collection, some, atomic=atomic)
            ends.update(zip([change.uuid for change in some], done, strict=True))
        return [ends[change.uuid] for change in changes]

    def _write(self, collection: Collection, changes: Sequence[Write], *, atomic: bool) -> Sequence[WriteOutcome]:
        stored = self.stored[collection.name]
        ends = [self._end(stored, change) for change in changes]
        for at, refusal in self._violations([(collection.name, one.uuid, one.document) for one in changes]).items():
            ends[at] = WriteOutcome(WriteStatus.REFUSED, 0, refusal=refusal)
        if atomic and any(ended.status is not WriteStatus.WRITTEN for ended in ends):
            return [
                WriteOutcome(WriteStatus.UNDONE, 0) if ended.status is WriteStatus.WRITTEN else ended for ended in ends
            ]
        done = []
        for change, ended in zip(changes, ends, strict=True):
            if ended.status is WriteStatus.WRITTEN:
                self.version += 1
                ended = WriteOutcome(WriteStatus.WRITTEN, self.version)
                if change.op == WriteOp.DELETE:
                    del stored[change.uuid]
                else:
                    before = stored.get(change.uuid)
                    name = change.name or ("" if before is None else values.name_of(before))
                    stored[change.uuid] = values.pack(self.version, change.document, name)
            done.append(ended)
        return done

    @staticmethod
    def _end(stored: Mapping[bytes, bytes], change: Write) -> WriteOutcome:
        before = stored.get(change.uuid)
        version = 0 if before is None else values.version_of(before)
        if change.expect is not None and version not in change.expect:
            return WriteOutcome(WriteStatus.CONFLICT, version)
        if change.op == WriteOp.DELETE and before is None:
            return WriteOutcome(WriteStatus.MISSING, 0)
        return WriteOutcome(WriteStatus.WRITTEN, version)
