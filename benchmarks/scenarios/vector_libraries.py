"""The node's vector index beside usearch and faiss, all in this process, on synthetic and on real embeddings."""

from __future__ import annotations

import importlib
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, Final, NamedTuple
from unittest.mock import patch

import msgspec
import numpy as np

from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load import sentences
from benchmarks.load.embeddings import NEAREST, Embeddings, Floats
from benchmarks.peers.peer import PeerMissingError, install
from themis_server.indexes import segments
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.indexes.vector.vector_segment import VectorFormat, vector_name
from themis_server.query.store import VectorQuery
from themis_server.storage import values
from themis_server.storage.pages import paged
from themis_server.worker import neighbor_search
from tools import tree

RECALL: Final = 0.95
_PACKAGES: Final = ("usearch", "faiss-cpu", *sentences.PACKAGES)
_QUESTIONS: Final = 300
_SENTENCES: Final = 10_000
_EFFORTS: Final = (1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 512)
_MS: Final = 1000


class Built(NamedTuple):
    """An index of vectors that are numbered from 0."""

    search: Callable[[int, Floats], Sequence[int]]
    """Returns the numbers of the nearest, given an effort and a vector."""
    cpu_s: float
    size: int


def run(bench: Bench) -> list[Figure]:
    """Build and search each index; the libraries get the least effort that reaches the recall."""
    folder = bench.programs / "vector-libraries"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        install(
            [str(tree.VENV / "bin" / "uv"), "pip", "install", "--python", sys.executable, "--target", ".", *_PACKAGES],
            folder,
        )
    except PeerMissingError as error:
        return [Figure("recall", None, "share", note=str(error).splitlines()[0])]
    sys.path.append(str(folder))
    count = bench.stored // 2
    clustered = Embeddings(count, 384, writes=NEAREST).vectors(0, count + _QUESTIONS)
    bench.say("embedding sentences")
    real = sentences.embedded_sentences(_SENTENCES + _QUESTIONS, folder)
    return [_compare(bench, "clustered vectors", clustered), _compare(bench, "sentence embeddings", real)]


def _compare(bench: Bench, what: str, vectors: Floats) -> Figure:
    questions, stored = vectors[:_QUESTIONS], vectors[_QUESTIONS:]
    nearest = np.argpartition(questions @ stored.T, -NEAREST, axis=1)[:, -NEAREST:].tolist()
    rows, recalls = [], []
    for name, build, efforts in (
        ("ThemisDB", _ours, [0]),
        ("usearch: HNSW, f16", _usearch, _EFFORTS),
        ("faiss: IVF, 8 bits", _faiss, _EFFORTS),
    ):
        bench.say(f"{what} in {name}")
        index = build(stored, bench.scratch / "index")
        recall, search_s = _search(index, efforts, questions, nearest)
        rows.append((name, *map(number, (recall, search_s * _MS, index.cpu_s, index.size / len(stored)))))
        recalls.append(recall)
    grid = Grid(("index", "recall", "search, CPU-ms", "build, CPU-s", "bytes per vector"), tuple(rows))
    return Figure(f"recall in {len(stored):,} {what}", recalls[0], "share", Threshold(RECALL), grid=grid)


def _search(index: Built, efforts: Iterable[int], questions: Floats, nearest: list[list[int]]) -> tuple[float, float]:
    """Return the recall, and the CPU seconds of a search."""
    recall = cpu_s = 0.0
    for effort in efforts:
        before_s = time.thread_time()
        answers = [index.search(effort, question) for question in questions]
        cpu_s = time.thread_time() - before_s
        hits = [len(set(found) & set(wanted)) for found, wanted in zip(answers, nearest, strict=True)]
        if (recall := sum(hits) / len(hits) / NEAREST) >= RECALL:
            break
    return recall, cpu_s / len(questions)


def _ours(vectors: Floats, path: Path) -> Built:
    """Unlike the libraries' builds, this one includes parsing JSON and calibrating the recall."""
    pairs = [
        (at.to_bytes(segments.KEY_BYTES), values.pack(1, msgspec.json.encode({"v": vector.tolist()})))
        for at, vector in enumerate(vectors.astype(np.float64).round(7))
    ]
    form, before_s = VectorFormat([vector_name("v", vectors.shape[1])]), time.process_time()
    with path.open("wb") as file:
        out = segments.FileWriter(file, PLAINTEXT_FILES, path.parent)
        segments.build(form, paged(pairs), segments.NO_KEYS, out)
        out.finish()
    cpu_s, segment = time.process_time() - before_s, segments.open_file(form, PLAINTEXT_FILES, path)
    with patch.object(neighbor_search, "EXACT_MAX", 0):
        searcher = neighbor_search.NeighborSearch([segments.Part(segment)])
    numbers = np.argsort(segment.rows)

    def search(_: int, to: Floats) -> list[int]:
        page = next(searcher.ranked(VectorQuery("v", to.tolist(), "cosine", NEAREST, RECALL)))
        found: list[int] = numbers[page[:NEAREST]].tolist()
        return found

    return Built(search, cpu_s, path.stat().st_size)


def _usearch(vectors: Floats, _: Path) -> Built:
    index: Any = importlib.import_module("usearch.index").Index(ndim=vectors.shape[1], metric="cos", dtype="f16")
    before_s = time.process_time()
    index.add(np.arange(len(vectors)), vectors, threads=1)

    def search(effort: int, to: Floats) -> list[int]:
        index.expansion_search = effort
        found: list[int] = index.search(to, NEAREST, threads=1).keys.tolist()
        return found

    return Built(search, time.process_time() - before_s, index.serialized_length)


def _faiss(vectors: Floats, _: Path) -> Built:
    faiss = importlib.import_module("faiss")
    faiss.omp_set_num_threads(1)
    index = faiss.index_factory(vectors.shape[1], f"IVF{int(len(vectors) ** 0.5)},SQ8", faiss.METRIC_INNER_PRODUCT)
    before_s = time.process_time()
    index.train(vectors)
    index.add(vectors)

    def search(effort: int, to: Floats) -> list[int]:
        index.nprobe = effort
        found: list[int] = index.search(to[None], NEAREST)[1][0].tolist()
        return found

    return Built(search, time.process_time() - before_s, len(faiss.serialize_index(index)))
