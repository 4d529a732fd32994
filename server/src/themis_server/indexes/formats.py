"""The kinds of search indexes, and the segment format of each."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final, Literal

from themis_server.indexes.fulltext.inverted_index import TextFormat
from themis_server.indexes.segments import SegmentFormat
from themis_server.indexes.vector.vector_segment import VectorFormat

IndexKind = Literal["vectors", "words"]
"""Also the name of the directory that has its files."""

FORMATS: Final[Mapping[IndexKind, Callable[[Sequence[str]], SegmentFormat[Any]]]] = {
    "vectors": VectorFormat,
    "words": TextFormat,
}
"""Returns the format for the names of an index's fields."""
