"""Vector searches find what an exhaustive comparison finds, up to the requested recall."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

import msgspec
import numpy as np
import pytest

from server.tests.unit.indexes.in_memory import segment_of
from themis_server.indexes import segments
from themis_server.indexes.columnar.column_file import ColumnFile, ColumnFileBuilder
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.indexes.vector import ivf
from themis_server.indexes.vector.vector_segment import VectorFormat, vector_name
from themis_server.query.store import VectorQuery
from themis_server.storage import keys, values
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.search import neighbor_search
from themis_server.worker.search.neighbor_search import BudgetExceeded, NeighborSearch

pytestmark = pytest.mark.medium

COLLECTION, DIMENSION, COUNT = 7, 8, 6000
SHARDS = (1, 2)
FORMAT = VectorFormat([vector_name("v", DIMENSION)])
RANDOM = np.random.default_rng(3)
MIDDLES = RANDOM.normal(size=(60, DIMENSION))


def vector() -> list[float]:
    """Make one that has others near it."""
    found: list[float] = (MIDDLES[RANDOM.integers(len(MIDDLES))] + 0.4 * RANDOM.normal(size=DIMENSION)).tolist()
    return found


class Data:
    """Documents of two shards, and what was made of them at first."""

    def __init__(self, folder: Path) -> None:
        self.documents: dict[bytes, dict[str, Any]] = {
            keys.entity_prefix(1 + at % 2, COLLECTION) + at.to_bytes(16): {"v": vector(), "n": at % 50}
            for at in range(COUNT)
        }
        self.changed: set[bytes] = set()
        pairs = [(key, self.stored(key)) for key in self.documents]
        self.parts = [
            segments.Part(segment_of(FORMAT, some)) for some in (pairs[:4000], pairs[4000:5500], pairs[5500:])
        ]
        self.folder = folder
        self.has_columns = True
        self.build_columns()

    def build_columns(self) -> None:
        path = self.folder / f"columns{len(list(self.folder.iterdir()))}"
        with PLAINTEXT_FILES.create(path) as file:
            builder = ColumnFileBuilder(file, ["n"], COUNT)
            for shard in SHARDS:
                builder.add_shard(shard, [self.pairs(shard)])
            builder.finish()
        self.columns = ColumnFile(PLAINTEXT_FILES.map(path))

    def pairs(self, shard: int) -> list[tuple[bytes, bytes]]:
        start = keys.entity_prefix(shard, COLLECTION)
        return [(key[-16:], self.stored(key)) for key in sorted(self.documents) if key.startswith(start)]

    def stored(self, key: bytes) -> bytes:
        return values.pack(1, msgspec.json.encode(self.documents[key]), "")

    def multi_get(self, wanted: Iterable[bytes]) -> list[bytes | None]:
        return [self.stored(key) if key in self.documents else None for key in wanted]

    def change(self, key: bytes, document: dict[str, Any] | None) -> None:
        self.changed.add(key)
        self.parts = segments.delete(self.parts, segments.key_array(key))
        if document is None:
            del self.documents[key]
        else:
            self.documents[key] = document
            self.parts.append(segments.Part(segment_of(FORMAT, [(key, self.stored(key))])))

    def found(self, near: VectorQuery, *, numbers_max: int = 1 << 40) -> list[bytes]:
        """Return whom a search finds until enough pass all tests, as a query would."""
        passing = None
        if near.predicates and self.has_columns:
            current = MergedColumns(self.columns, ["n"], list(self.changed), COLLECTION, self)
            passing = current.prefilter(near.predicates)
        search = NeighborSearch(self.parts, passing, numbers_max)
        kept: list[bytes] = []
        for page in search.pages(near, self):
            documents = [(uuid, msgspec.json.decode(values.document_of(stored))) for uuid, stored in page]
            kept += [uuid for uuid, one in documents if all(test(one.get(name)) for name, test in near.predicates)]
            if len(kept) >= near.limit:
                break
        return kept

    def nearest(self, near: VectorQuery) -> list[bytes]:
        """Return whom a comparison with all of them finds."""
        passing = [
            (key[-16:], document["v"])
            for key, document in self.documents.items()
            if all(test(document.get(name)) for name, test in near.predicates)
        ]
        to, vectors = np.array(near.target), np.array([found for _, found in passing])
        if near.metric == "distance":
            scores = -np.linalg.norm(vectors - to, axis=1)
        else:
            scores = vectors @ to / (np.linalg.norm(vectors, axis=1) if near.metric == "cosine" else 1)
        return [passing[at][0] for at in np.argsort(-scores)[: near.limit]]


@pytest.fixture
def data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Data:
    monkeypatch.setattr(ivf, "_PARTITION_MIN", 1000)
    monkeypatch.setattr(neighbor_search, "EXACT_MAX", 5000)
    made = Data(tmp_path)
    assert [len(part.segment.content.starts) > 30 for part in made.parts] == [True, True, False]
    return made


def recall(data: Data, asked: Sequence[VectorQuery]) -> float:
    return float(np.mean([len(set(data.found(near)) & set(data.nearest(near))) / near.limit for near in asked]))


@pytest.mark.slow
@pytest.mark.parametrize("metric", ["cosine", "product", "distance"])
def test_the_requested_recall_is_reached(data: Data, metric: str) -> None:
    about = [VectorQuery("v", vector(), metric, 10, 0.9) for _ in range(40)]
    assert recall(data, about) > 0.85
    assert recall(data, [near._replace(recall=1.0) for near in about]) == 1


@pytest.mark.slow
@pytest.mark.parametrize("part", [0.4, 0.02])
def test_a_filtered_search_finds_all_that_match(data: Data, part: float) -> None:
    tests = [("n", lambda value: value is not None and value < 50 * part)]
    about = [VectorQuery("v", vector(), "cosine", 10, 0.9, tests) for _ in range(40)]
    assert recall(data, about) > 0.85
    everything = about[0]._replace(limit=COUNT)
    assert len(data.found(everything)) == len(data.nearest(everything)) == COUNT * part


@pytest.mark.parametrize("has_columns", [True, False])
def test_the_recall_holds_if_the_filter_keeps_only_distant_vectors(data: Data, has_columns: bool) -> None:
    for document in data.documents.values():
        document["n"] = int(np.argmin(np.linalg.norm(MIDDLES - document["v"], axis=1))) % 4
    data.build_columns()
    data.has_columns = has_columns
    far = [one["v"] for one in data.documents.values() if one["n"]][:15]
    assert recall(data, [VectorQuery("v", to, "cosine", 10, 0.95, [("n", lambda n: n == 0)]) for to in far]) >= 0.95


def test_what_was_written_since_is_found_and_what_was_deleted_is_not(data: Data) -> None:
    near = VectorQuery("v", vector(), "cosine", 10, 0.9, [("n", lambda value: value == 3)])
    first, second, *_ = data.nearest(near)
    places = {key[-16:]: key for key in data.documents}
    data.change(places[first], None)
    data.change(places[second], {"v": near.target, "n": 4})
    new = keys.entity_prefix(2, COLLECTION) + b"\xff" * 16
    data.change(new, {"v": near.target, "n": 3})
    turned = next(key for key, document in data.documents.items() if document["n"] == 5)
    data.change(turned, {"v": near.target, "n": 3})
    found = data.found(near)
    assert set(data.nearest(near)[:2]) == {new[-16:], turned[-16:]} <= set(found)
    assert not {first, second} & set(found)


def test_a_limit_of_zero_is_accepted(data: Data) -> None:
    near = VectorQuery("v", vector(), "cosine", 0, 0.9)
    for recall_wanted in (0.9, 1.0):
        assert list(next(NeighborSearch(data.parts).pages(near._replace(recall=recall_wanted), data)))


def test_few_vectors_are_searched_exactly(data: Data, monkeypatch: pytest.MonkeyPatch) -> None:
    about = [VectorQuery("v", vector(), "cosine", 10, 0.3) for _ in range(20)]
    assert recall(data, about) < 1
    monkeypatch.setattr(neighbor_search, "EXACT_MAX", COUNT + 1)
    assert recall(data, about) == 1


def test_a_search_stays_within_its_budget(data: Data) -> None:
    near = VectorQuery("v", vector(), "cosine", 10, 0.9)
    half = COUNT * neighbor_search._ROW_COST_MIN // 2
    assert data.found(near, numbers_max=half)
    with pytest.raises(BudgetExceeded):
        data.found(near._replace(recall=1.0), numbers_max=half)
