"""Index verification finds missing and surplus entries, and names their documents."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Index, Span
from themis_server.indexes.secondary.layouts import COMPLETE, IndexLayout, IndexState
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.protocol.messages import IndexReport
from themis_server.worker.reads.index_verification import verify_index
from themis_server.worker.reads.snapshot import Snapshot

COLLECTION, COUNT, SHARDS = 7, 100, (1, 2)
INDEX = Index(3, ("name", "tags[*]"))


class _Data:
    """Documents in two shards with all their entries."""

    def __init__(self, folder: Path) -> None:
        self.engine = RocksEngine(folder / "data", Role.STATE)
        self._reader = ReadOnlyInstance(folder / "data", folder / "notes")
        entries = EntryExtractor(INDEX, "app").entries
        overlay = Overlay(self.engine)
        for number in range(COUNT):
            shard, uuid = SHARDS[number % 2], number.to_bytes(16)
            document = {"name": f"n{number % 7}", "tags": list(range(number % 4))}
            overlay.put(keys.entity_prefix(shard, COLLECTION) + uuid, values.pack(1, msgspec.json.encode(document), ""))
            for entry in entries(document):
                overlay.put(keys.index_prefix(shard, COLLECTION, INDEX.number) + entry + uuid, b"")
        self.engine.write(overlay)
        self.build(COMPLETE)

    def build(self, cursor: bytes) -> None:
        overlay = Overlay(self.engine)
        for shard in SHARDS:
            layout = IndexLayout(1, "app", (IndexState(INDEX, cursor),))
            overlay.put(keys.indexes(shard, COLLECTION), layouts.encode(layout))
        self.engine.write(overlay)

    def view(self) -> Snapshot:
        assert self._reader.catch_up(self.engine.sequence_number())
        return Snapshot(self._reader, frozenset(SHARDS))

    def verified(self) -> IndexReport:
        return verify_index(self.view(), COLLECTION, INDEX.number)


@pytest.fixture
def data(tmp_path: Path) -> Iterator[_Data]:
    made = _Data(tmp_path)
    yield made
    made.engine.close()


def test_a_consistent_index_passes(data: _Data) -> None:
    assert data.verified() == IndexReport(2, COUNT, sum(number % 4 for number in range(COUNT)), 0, 0)


def test_wrong_entries_are_counted_and_their_documents_named(data: _Data) -> None:
    entries = [key for key, _ in data.engine.scan(*keys.entries_range(2, COLLECTION))]
    overlay = Overlay(data.engine)
    overlay.delete(entries[5])
    overlay.put(entries[9][:-16] + (1000).to_bytes(16), b"")
    data.engine.write(overlay)

    found = data.verified()

    assert (found.missing, found.surplus) == (1, 1)
    assert found.uuids == [entries[5][-16:], (1000).to_bytes(16)]


def test_an_index_is_compared_as_far_as_it_is_built(data: _Data) -> None:
    data.build((50).to_bytes(16))
    found = data.verified()
    assert (found.documents, found.missing) == (50, 0)
    assert found.surplus == sum(number % 4 for number in range(50, COUNT))


def test_wrong_covered_attributes_are_detected(data: _Data) -> None:
    uuid, planted = (1).to_bytes(16), values.pack(0, b'{"name":"planted"}')
    (entry,) = [key for key, _ in data.engine.scan(*keys.entries_range(2, COLLECTION)) if key.endswith(uuid)]
    overlay = Overlay(data.engine)
    overlay.put(entry, planted)
    data.engine.write(overlay)

    (page,) = data.view().indexes.lookup_covered(COLLECTION, INDEX.number, [Span(b"", b"\xff")], 1) or []

    assert dict(page)[uuid] == planted
    assert values.document_of(dict(page)[(2).to_bytes(16)]) == b'{"name":"n2","tags":[0,1]}'
    assert data.verified().uuids == [uuid]
