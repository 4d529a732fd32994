"""The node's full-text index beside tantivy, both in this process."""

from __future__ import annotations

import importlib
import sys
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from random import Random
from typing import Any, Final, NamedTuple

import msgspec

from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, number
from benchmarks.load.texts import SEARCHES, draw, texts
from benchmarks.peers.peer import PeerMissingError, install
from themis_server.indexes import segments
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.indexes.fulltext.inverted_index import Field, TextFormat, field_names
from themis_server.query.store import TermMatch, TermWeight
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import keys, values
from themis_server.storage.pages import paged
from themis_server.worker.fulltext import MergedTextIndex
from themis_server.worker.messages import IndexState, LogCursor
from themis_server.worker.segment_reader import SegmentReader
from tools import tree

_BODY: Final = Field("body", "text_en")
_BM25: Final = RelevanceFormula("BM25", 1.2, 0.75)
_REPEATS: Final = 200
_NAME: Final = "a write that the next search sees, of tantivy's"
_MS: Final = 1000


class Built(NamedTuple):
    """An index of texts that are numbered from 0."""

    search: Callable[[list[str]], object]
    replace: Callable[[int, str], object]
    """Replaces a text, so that the next search sees it."""


class _Entities(dict[bytes, bytes]):
    def multi_get(self, wanted: Sequence[bytes]) -> list[bytes | None]:
        return list(map(self.get, wanted))


def run(bench: Bench) -> list[Figure]:
    """Build each index, search it, and change it one text at a time."""
    folder = bench.programs / "text-libraries"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        uv = str(tree.VENV / "bin" / "uv")
        install([uv, "pip", "install", "--python", sys.executable, "--target", ".", "tantivy"], folder)
    except PeerMissingError as error:
        return [Figure(_NAME, None, "ratio of CPU", note=str(error).splitlines()[0])]
    sys.path.append(str(folder))
    stored = list(texts(bench.stored))
    ours, theirs = _measure(_ours, stored, bench.scratch / "ours"), _measure(_tantivy, stored, bench.scratch / "theirs")
    labels = ["build, CPU-s", "bytes per text", *[f"{name}, CPU-ms" for name in (*SEARCHES, "a write")]]
    rows = [(label, *map(number, both)) for label, *both in zip(labels, ours, theirs, strict=True)]
    return [Figure(_NAME, ours[-1] / theirs[-1], "ratio of CPU", grid=Grid(("", "ThemisDB", "tantivy"), tuple(rows)))]


def _measure(build: Callable[[list[str], Path], Built], stored: list[str], folder: Path) -> list[float]:
    folder.mkdir()
    chance, before_s = Random(0), time.process_time()
    index = build(stored, folder)
    figures = [time.process_time() - before_s, sum([file.stat().st_size for file in folder.iterdir()]) / len(stored)]
    for name in SEARCHES:
        searches, before_s = [draw(name, chance) for _ in range(_REPEATS)], time.process_time()
        for words in searches:
            index.search(words)
        figures.append(_MS * (time.process_time() - before_s) / _REPEATS)
    new, before_s = list(texts(_REPEATS, seed=1)), time.process_time()
    for text in new:
        index.replace(chance.randrange(len(stored)), text)
    return [*figures, _MS * (time.process_time() - before_s) / _REPEATS]


def _ours(stored: list[str], folder: Path) -> Built:
    """Unlike tantivy's build, this one includes writing and parsing JSON."""

    def pair(at: int, text: str) -> tuple[bytes, bytes]:
        return keys.entity_prefix(0, 1) + at.to_bytes(16), values.pack(1, msgspec.json.encode({"body": text}))

    names, path, entities = field_names([_BODY]), folder / "segment", _Entities(map(pair, range(len(stored)), stored))
    with path.open("wb") as file:
        out = segments.FileWriter(file, PLAINTEXT_FILES, folder)
        segments.build(TextFormat(names), paged(entities.items()), segments.NO_KEYS, out)
        out.finish()
    reader, cursor = SegmentReader(TextFormat(names), 1, [0], PLAINTEXT_FILES), LogCursor("", 0, 0)
    parts = reader.update(IndexState("", names, cursor, False, [str(path)], []), entities)

    def search(words: list[str]) -> object:
        weights = [TermWeight(*_BODY, word, 1) for word in words]
        pages = MergedTextIndex(parts, entities).pages(TermMatch(*_BODY, words, 1), _BM25, weights)
        return list(next(pages or iter(()), ()))

    def replace(at: int, text: str) -> None:
        nonlocal parts
        key, entities[key] = pair(at, text)
        parts = reader.update(IndexState("", names, cursor, True, [], [key]), entities)

    return Built(search, replace)


def _tantivy(stored: list[str], folder: Path) -> Built:
    tantivy: Any = importlib.import_module("tantivy")
    fields = tantivy.SchemaBuilder()
    fields.add_text_field("key", stored=True, tokenizer_name="raw", index_option="basic")
    fields.add_text_field("body", tokenizer_name="en_stem", index_option="freq")
    schema = fields.build()
    index = tantivy.Index(schema, str(folder))
    index.config_reader("manual")
    writer = index.writer(num_threads=1)
    for at, text in enumerate(stored):
        writer.add_document(tantivy.Document(key=str(at), body=text))
    writer.commit()
    index.reload()

    def search(words: list[str]) -> object:
        terms = [(tantivy.Occur.Should, tantivy.Query.term_query(schema, "body", word, "freq")) for word in words]
        searcher = index.searcher()
        return [searcher.doc(at) for _, at in searcher.search(tantivy.Query.boolean_query(terms), 10, False).hits]

    def replace(at: int, text: str) -> None:
        writer.delete_documents_by_term("key", str(at))
        writer.add_document(tantivy.Document(key=str(at), body=text))
        writer.commit()
        index.reload()

    return Built(search, replace)
