"""Top-k ranking by score or vector similarity; `themis_native` does the arithmetic."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
import numpy.typing as npt

from themis_native import Matrix, Measure, PreFilter, Ranking

__all__ = ["Matrix", "Measure", "Page", "PreFilter", "Ranking", "nulls", "pages"]

Page = npt.NDArray[np.uint32]


def pages(ranking: Ranking) -> Iterator[Page]:
    """Yield pages of row numbers by descending score. Rows that rounding may have misordered share a page."""
    while page := ranking.page():
        yield np.frombuffer(page, np.uint32)


def nulls(ranking: Ranking) -> Iterator[Page]:
    """Yield the rows without a score as one page, if there are any."""
    if page := ranking.nulls():
        yield np.frombuffer(page, np.uint32)
