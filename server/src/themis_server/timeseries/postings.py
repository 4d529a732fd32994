"""Tag postings: the documents of a collection's series, and which of them have each value of each tag."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import reduce
from typing import Final

import numpy as np
import orjson

_SERIES_BYTES: Final = 200
"""The memory of a series beyond twice its document, which also covers its postings."""


def series_bytes(series: Sequence[tuple[bytes, bytes]]) -> int:
    """Return the memory that `TagPostings` takes for some series."""
    return sum([_SERIES_BYTES + 2 * len(document) for _, document in series])


class TagPostings:
    """Immutable. Tags are kept as hashes, so callers recheck the documents that they find."""

    def __init__(self, series: Sequence[tuple[bytes, bytes]]) -> None:
        """Index pairs of uuid and JSON document."""
        self._series = series
        self.size_bytes = series_bytes(series)
        hashes, owners = [], []
        for position, (_, document) in enumerate(series):
            for tag in orjson.loads(document).items():
                if isinstance(tag[1], str):
                    hashes.append(hash(tag))
                    owners.append(position)
        order = np.argsort(unordered := np.array(hashes, np.int64))
        self._hashes, self._owners = unordered[order], np.array(owners, np.int32)[order]

    def candidates(self, wanted: Mapping[str, Collection[str]]) -> Sequence[tuple[bytes, bytes]]:
        """Return, in their order, a superset of the series that have one of the wanted values of each tag."""
        if not wanted:
            return self._series
        matches = []
        for name, values in wanted.items():
            hashes = np.unique(np.array([hash((name, value)) for value in values], np.int64))
            lows, highs = np.searchsorted(self._hashes, hashes), np.searchsorted(self._hashes, hashes, side="right")
            ranges = zip(lows[lows < highs].tolist(), highs[lows < highs].tolist(), strict=True)
            matches.append(np.concatenate([self._owners[:0], *[self._owners[low:high] for low, high in ranges]]))
        found = reduce(lambda few, more: few[np.isin(few, more)], sorted(matches, key=len))
        return [self._series[position] for position in np.unique(found).tolist()]
