"""Vectors in groups that point the same way, so that a search looks into few of them.

How many it has to look into is measured: for some of the vectors it is known where the nearest others really are.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any, Final, NamedTuple, cast

import numpy as np
import numpy.typing as npt

Floats = npt.NDArray[np.float32]
Places = npt.NDArray[np.integer[Any]]

METRICS: Final = ("cosine", "product", "distance")
_GROUPED_MIN: Final = 50_000
"""Fewer vectors are compared in a millisecond."""
_SAMPLE: Final = 64
"""So many vectors a group are looked at to find its middle."""
_ROUNDS: Final = 8
_ROWS: Final = 4096
"""So many vectors are compared with all middles together."""
_ASKED: Final = 128
_WANTED: Final = (10, 20, 50, 100, 200, 500, 1000)
"""How many of the nearest may be wanted. A filter that keeps a tenth makes a hundred of ten."""
_NEARLY: Final = 1.2
"""A few more than that have the same chance."""
_LEVELS: Final = 100
_MARGIN: Final = 0.7
"""Who asks is farther off than the vectors that are known: so much of what may be missed is."""


class Groups(NamedTuple):
    """Where each vector goes, and how many groups a search looks into."""

    order: Places
    """Numbers of vectors, group after group; the last group has those that point nowhere."""
    starts: Places
    """Where each group begins, and where the last one ends."""
    middles: Floats
    """The mean of each group but the last; none if there are too few vectors for groups."""
    looks: dict[str, list[list[int]]]
    """By metric, for each of `_WANTED`: how many groups have which percentage of the nearest."""


def found_in(looks: Sequence[Sequence[int]], wanted: float, recall: float) -> int | None:
    """Return how many groups have that part of the nearest that are wanted; None: they are too many to say."""
    for count, levels in zip(_WANTED, looks, strict=True):
        if wanted <= count * _NEARLY:
            return levels[math.ceil((1 - (1 - recall) * _MARGIN) * _LEVELS)]
    return None


def _proximity(metric: str, products: Floats, lengths: Floats) -> Floats:
    """Return how near vectors are to one, from their products with it; the nearest is the greatest."""
    with np.errstate(all="ignore"):
        if metric == "cosine":
            return cast(Floats, products / lengths)
        if metric == "distance":  # of the squared distance, what differs from vector to vector
            return cast(Floats, 2 * products - lengths * lengths)
        return products


def grouped(vectors: Floats, lengths: Floats) -> Groups:
    """Find groups. Vectors of no length, or none that is known, belong to the last."""
    rows = len(vectors)
    points = np.isfinite(lengths) & (lengths > 0)
    if np.count_nonzero(points) < _GROUPED_MIN or np.isinf(lengths).any():
        return Groups(np.arange(rows), np.array([0, rows]), np.empty((0, vectors.shape[1]), np.float32), {})
    random = np.random.default_rng(rows)
    count = math.isqrt(rows)
    middles = _middles(vectors, lengths, np.flatnonzero(points), count, random)
    group = np.full(rows, count, np.int32)
    for at in range(0, rows, _ROWS):
        group[at : at + _ROWS] = np.argmax(vectors[at : at + _ROWS] @ middles.T, axis=1)
    group[~points] = count
    order = np.argsort(group, kind="stable")
    starts = np.concatenate([[0], np.cumsum(np.bincount(group, minlength=count + 1))])
    for number in range(count):
        members = order[starts[number] : starts[number + 1]]
        if len(members):
            middles[number] = vectors[members].mean(axis=0)
    asked = random.choice(np.flatnonzero(points), _ASKED, replace=False)
    return Groups(order, starts, middles, _looks(vectors, lengths, middles, group, np.sort(asked)))


def _middles(vectors: Floats, lengths: Floats, rows: Places, count: int, random: np.random.Generator) -> Floats:
    """Return directions that are as near as possible to those of some of the vectors: spherical k-means."""
    some = np.sort(random.choice(rows, min(len(rows), count * _SAMPLE), replace=False))
    sample = vectors[some] / lengths[some, None]
    middles = sample[random.choice(len(sample), count, replace=False)]
    for _ in range(_ROUNDS):
        nearest = np.concatenate(
            [np.argmax(sample[at : at + _ROWS] @ middles.T, axis=1) for at in range(0, len(sample), _ROWS)]
        )
        order = np.argsort(nearest, kind="stable")
        groups, starts = np.unique(nearest[order], return_index=True)
        middles = sample[random.choice(len(sample), count, replace=False)]  # whoever has lost all begins anew
        middles[groups] = np.add.reduceat(sample[order], starts, axis=0)
        middles /= np.maximum(np.linalg.norm(middles, axis=1, keepdims=True), np.float32(1e-30))
    return cast(Floats, middles)


def _looks(
    vectors: Floats, lengths: Floats, middles: Floats, group: npt.NDArray[np.int32], asked: Places
) -> dict[str, list[list[int]]]:
    """Measure, for some of the vectors, into how many groups one has to look for those that are nearest to them."""
    to, count = vectors[asked], len(middles)
    middle_lengths = np.linalg.norm(middles, axis=1)
    levels = np.linspace(0, 1, _LEVELS + 1)
    found = {}
    for metric in METRICS:
        best, places = np.empty((len(asked), 0), np.float32), np.empty((len(asked), 0), np.int64)
        for at in range(0, len(vectors), 16 * _ROWS):
            some = slice(at, at + 16 * _ROWS)
            near = _proximity(metric, to @ vectors[some].T, lengths[some])
            near[~np.isfinite(near)] = -np.inf
            mine = np.flatnonzero((asked >= at) & (asked < at + 16 * _ROWS))
            near[mine, asked[mine] - at] = -np.inf  # nobody looks for what is known
            best = np.concatenate([best, near], axis=1)
            places = np.concatenate([places, np.tile(np.arange(at, at + near.shape[1]), (len(asked), 1))], axis=1)
            kept = np.argpartition(-best, _WANTED[-1], axis=1)[:, : _WANTED[-1]]
            best, places = np.take_along_axis(best, kept, 1), np.take_along_axis(places, kept, 1)
        places = np.take_along_axis(places, np.argsort(-best, axis=1), 1)
        nearest = np.argsort(-_proximity(metric, to @ middles.T, middle_lengths), axis=1)
        turn = np.empty_like(nearest)
        np.put_along_axis(turn, nearest, np.arange(count)[None, :], 1)
        turns = np.take_along_axis(turn, np.minimum(group[places], count - 1), 1) + 1
        found[metric] = [
            np.quantile(turns[:, :wanted], levels, method="higher").astype(int).tolist() for wanted in _WANTED
        ]
    return found
