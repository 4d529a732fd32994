"""How near the vector of a stored entity is to a query vector."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence
from typing import Final

from themis_server.indexes.paths import PathReader
from themis_server.indexes.vector.ranking import Measure

WORST: Final = -sys.float_info.max
"""The nearness of an entity without a comparable vector."""


def nearness_of(attribute: str, target: Sequence[float], metric: str) -> Callable[[bytes], float]:
    """Return a function that gives the similarity of a stored entity, or its negated distance."""
    reader, measure, sign = PathReader([attribute]), Measure(metric, list(target)), -1 if metric == "distance" else 1

    def nearness(stored: bytes) -> float:
        (vector,) = reader.row(stored)
        found = measure.of(vector) if vector.__class__ is list and len(vector) == len(target) else None
        return sign * found if found is not None and abs(found) < -WORST else WORST

    return nearness
