"""Who comes first: by scores, or by how near vectors are. `themis_native` does the arithmetic."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
import numpy.typing as npt

from themis_native import Matrix, Measure, Ranking, Sieve

__all__ = ["Matrix", "Measure", "Page", "Ranking", "Sieve", "nulls", "pages"]

Page = npt.NDArray[np.uint32]


def pages(ranking: Ranking) -> Iterator[Page]:
    """Yield the numbers of scores, the greatest first, and never part those that may be in the wrong order."""
    while page := ranking.page():
        yield np.frombuffer(page, np.uint32)


def nulls(ranking: Ranking) -> Iterator[Page]:
    """Yield the numbers that have no score as one page, if there are any."""
    if page := ranking.nulls():
        yield np.frombuffer(page, np.uint32)
