"""Builds segments of search indexes in memory."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

from themis_server.indexes import segments
from themis_server.storage.pages import Pair

T = TypeVar("T")


def segment_of(form: segments.SegmentFormat[T], pairs: Sequence[Pair]) -> segments.Segment[T]:
    """Index (storage key, stored entity) pairs."""
    out = segments.MemoryWriter()
    segments.build(form, [pairs], segments.NO_KEYS, out)
    return segments.Segment(form, out.sections)
