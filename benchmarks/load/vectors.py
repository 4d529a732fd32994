"""Clustered vectors that resemble text embeddings, and their nearest neighbors."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from benchmarks.load.rows import Rows
from themis_server.indexes import segments
from themis_server.indexes.vector.vector_segment import VectorFormat, VectorSegment, vector_name
from themis_server.storage import values
from tools.demo.entities import uuid5

DIMENSION: Final = 128
LANGUAGES: Final = 10
"""A filter keeps one of so many."""
NEAREST: Final = 10
NAMESPACE: Final = "library"
_HEAPS: Final = 500
_SPREAD: Final = 0.8
_ASKED: Final = 300
_DIGITS: Final = 6

Floats = npt.NDArray[np.float32]


@dataclass(frozen=True, slots=True)
class SampleVector:
    """A vector, the language that is wanted, and the numbers of the nearest."""

    to: list[float]
    language: int
    nearest: frozenset[int]


@dataclass(frozen=True, slots=True)
class Vectors:
    """Vectors by their numbers, each with a language, and questions about them."""

    vectors: Floats
    languages: npt.NDArray[np.int64]
    questions: Sequence[SampleVector]

    def rows(self, folder: Path) -> Rows:
        """Write them as documents."""
        rows = Rows("articles", f"urn:themis:vector:{NAMESPACE}:articles:", folder / "articles.rows")
        with rows.file.open("wb") as lines:
            for number, document in enumerate(self._documents()):
                lines.write(b"%b\t%b\n" % (uuid5(f"articles/{number}").encode(), msgspec.json.encode(document)))
        return rows

    def segment(self) -> segments.Segment[VectorSegment]:
        """Index them as a node does, each under its number as the key."""
        stored = [
            (number.to_bytes(segments.KEY_BYTES), values.pack(1, msgspec.json.encode(document)))
            for number, document in enumerate(self._documents())
        ]
        form, out = VectorFormat([vector_name("embedding", DIMENSION)]), segments.MemoryWriter()
        segments.build(form, [stored], segments.NO_KEYS, out)
        return segments.Segment(form, out.sections)

    def _documents(self) -> Iterator[dict[str, Any]]:
        for number, (vector, language) in enumerate(zip(self.vectors, self.languages.tolist(), strict=True)):
            yield {"number": number, "language": language, "embedding": told(vector)}


def made(count: int) -> Vectors:
    """Make so many, the same each time."""
    random = np.random.default_rng(1)
    heaps = random.normal(size=(_HEAPS, DIMENSION))

    def some(number: int) -> Floats:
        found = heaps[random.integers(0, _HEAPS, number)] + _SPREAD * random.normal(size=(number, DIMENSION))
        found /= np.linalg.norm(found, axis=1, keepdims=True)
        return found.round(_DIGITS).astype(np.float32)

    vectors, languages = some(count), random.integers(0, LANGUAGES, count)
    questions = []
    for to, language in zip(some(_ASKED), random.integers(0, LANGUAGES, _ASKED).tolist(), strict=True):
        numbers = np.flatnonzero(languages == language)
        nearest = numbers[np.argsort(-(vectors[numbers] @ to))[:NEAREST]]
        questions.append(SampleVector(told(to), language, frozenset(nearest.tolist())))
    return Vectors(vectors, languages, questions)


def told(vector: Floats) -> list[float]:
    """Return a vector in digits."""
    found: list[float] = vector.astype(np.float64).round(_DIGITS).tolist()
    return found
