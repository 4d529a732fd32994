"""Synthetic texts whose words follow Zipf's law, and searches for rare and common ones."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product
from typing import Final

import numpy as np

_SYLLABLES: Final = ["".join(pair) for pair in product("bdfgmprtvz", "aiou")]
WORDS: Final = ["".join(syllables) + "k" for syllables in product(_SYLLABLES, repeat=3)]
"""64,000, the most frequent first. English stemmers leave them as they are."""
_SHARES: Final = np.cumsum(1 / np.arange(1, len(WORDS) + 1))
_LENGTHS: Final = (20, 81)
_BATCH: Final = 1000


def texts(count: int, seed: int = 0) -> Iterator[str]:
    """Yield texts of 50 words on average."""
    chance = np.random.default_rng(seed)
    for start in range(0, count, _BATCH):
        lengths = chance.integers(*_LENGTHS, min(_BATCH, count - start))
        ranks = _SHARES.searchsorted(chance.random(lengths.sum()) * _SHARES[-1])
        for some in np.split(ranks, lengths.cumsum()[:-1]):
            yield " ".join(map(WORDS.__getitem__, some.tolist()))
