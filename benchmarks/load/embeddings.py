"""Generated embeddings, which form clusters as real ones do."""

from __future__ import annotations

from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

DIMENSION: Final = 128
CLUSTERS: Final = 500
_SPREAD: Final = 0.8
_DIGITS: Final = 4

Floats = npt.NDArray[np.floating]
Integers = npt.NDArray[np.integer]


class Embeddings(NamedTuple):
    """Vectors of about unit length, and the cluster of each."""

    vectors: Floats
    clusters: Integers


def generate(count: int, seed: int) -> Embeddings:
    """Return the same vectors each time. All seeds share the centers of the clusters."""
    centers = np.random.default_rng(0).standard_normal((CLUSTERS, DIMENSION))
    random = np.random.default_rng([1, seed])
    clusters = random.integers(0, CLUSTERS, count)
    vectors = centers[clusters] + _SPREAD * random.standard_normal((count, DIMENSION))
    return Embeddings((vectors / np.linalg.norm(vectors, axis=1, keepdims=True)).round(_DIGITS), clusters)
