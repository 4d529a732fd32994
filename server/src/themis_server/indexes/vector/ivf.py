"""IVF (inverted file) partitioning: vectors are clustered by direction, and a search probes only the nearest lists.

The number of lists to probe for a given recall is calibrated at build time, from the exact neighbors of sample vectors.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any, Final, NamedTuple, cast

import numpy as np
import numpy.typing as npt

Floats = npt.NDArray[np.float32]
Positions = npt.NDArray[np.integer[Any]]

METRICS: Final = ("cosine", "product", "distance")
_PARTITION_MIN: Final = 50_000
"""Below this, an exhaustive search takes about a millisecond."""
_SAMPLE: Final = 64
"""Training vectors sampled per centroid."""
_ITERATIONS: Final = 8
_BATCH_ROWS: Final = 4096
"""Vectors compared with all centroids in one batch."""
_CALIBRATION_QUERIES: Final = 128
_NEIGHBOR_COUNTS: Final = (10, 20, 50, 100, 200, 500, 1000)
"""The neighbor counts that are calibrated. At 10% selectivity, probe for 100 neighbors to return 10."""
_COUNT_TOLERANCE: Final = 1.2
"""A calibrated count also serves requests up to this many times larger."""
_LEVELS: Final = 100
_MARGIN: Final = 0.7
"""Real queries lie farther from the data than the samples, so only this share of the allowed misses is used."""


class IvfLists(NamedTuple):
    """The assignment of vectors to IVF lists, and the calibrated probe counts."""

    order: Positions
    """Row numbers, list by list; the last list holds vectors without a direction."""
    starts: Positions
    """The offset of each list, and the end of the last."""
    centroids: Floats
    """The mean of each list except the last; empty if there are too few vectors to partition."""
    probe_counts: dict[str, list[list[int]]]
    """By metric and for each of `_NEIGHBOR_COUNTS`: the lists to probe for each percent of recall."""


def lists_to_probe(probe_counts: Sequence[Sequence[int]], wanted: float, recall: float) -> int | None:
    """Return how many lists to probe for `recall` of `wanted` neighbors; None if beyond the calibrated counts."""
    for count, levels in zip(_NEIGHBOR_COUNTS, probe_counts, strict=True):
        if wanted <= count * _COUNT_TOLERANCE:
            return levels[math.ceil((1 - (1 - recall) * _MARGIN) * _LEVELS)]
    return None


def _proximity(metric: str, products: Floats, lengths: Floats) -> Floats:
    """Return a similarity score (greater is nearer) from dot products with the query vector."""
    with np.errstate(all="ignore"):
        if metric == "cosine":
            return cast(Floats, products / lengths)
        if metric == "distance":  # the part of the squared distance that varies between vectors
            return cast(Floats, 2 * products - lengths * lengths)
        return products


def partition(vectors: Floats, lengths: Floats) -> IvfLists:
    """Partition vectors into IVF lists. Vectors of zero or unknown length go to the last list."""
    rows = len(vectors)
    points = np.isfinite(lengths) & (lengths > 0)
    if np.count_nonzero(points) < _PARTITION_MIN or np.isinf(lengths).any():
        return IvfLists(np.arange(rows), np.array([0, rows]), np.empty((0, vectors.shape[1]), np.float32), {})
    random = np.random.default_rng(rows)
    count = math.isqrt(rows)
    centroids = _train_centroids(vectors, lengths, np.flatnonzero(points), count, random)
    assignment = np.full(rows, count, np.int32)
    for at in range(0, rows, _BATCH_ROWS):
        assignment[at : at + _BATCH_ROWS] = np.argmax(vectors[at : at + _BATCH_ROWS] @ centroids.T, axis=1)
    assignment[~points] = count
    order = np.argsort(assignment, kind="stable")
    starts = np.concatenate([[0], np.cumsum(np.bincount(assignment, minlength=count + 1))])
    for number in range(count):
        members = order[starts[number] : starts[number + 1]]
        if len(members):
            centroids[number] = vectors[members].mean(axis=0)
    samples = random.choice(np.flatnonzero(points), _CALIBRATION_QUERIES, replace=False)
    return IvfLists(order, starts, centroids, _calibrate(vectors, lengths, centroids, assignment, np.sort(samples)))


def _train_centroids(
    vectors: Floats, lengths: Floats, rows: Positions, count: int, random: np.random.Generator
) -> Floats:
    """Train unit-length centroids on a sample, by spherical k-means."""
    selected = np.sort(random.choice(rows, min(len(rows), count * _SAMPLE), replace=False))
    sample = vectors[selected] / lengths[selected, None]
    centroids = sample[random.choice(len(sample), count, replace=False)]
    for _ in range(_ITERATIONS):
        nearest = np.concatenate(
            [
                np.argmax(sample[at : at + _BATCH_ROWS] @ centroids.T, axis=1)
                for at in range(0, len(sample), _BATCH_ROWS)
            ]
        )
        order = np.argsort(nearest, kind="stable")
        groups, starts = np.unique(nearest[order], return_index=True)
        centroids = sample[random.choice(len(sample), count, replace=False)]  # reseed empty clusters
        centroids[groups] = np.add.reduceat(sample[order], starts, axis=0)
        centroids /= np.maximum(np.linalg.norm(centroids, axis=1, keepdims=True), np.float32(1e-30))
    return cast(Floats, centroids)


def _calibrate(
    vectors: Floats, lengths: Floats, centroids: Floats, assignment: npt.NDArray[np.int32], samples: Positions
) -> dict[str, list[list[int]]]:
    """Measure how many lists must be probed to find the exact neighbors of the sample vectors."""
    queries, count = vectors[samples], len(centroids)
    centroid_lengths = np.linalg.norm(centroids, axis=1)
    levels = np.linspace(0, 1, _LEVELS + 1)
    found = {}
    for metric in METRICS:
        best, positions = np.empty((len(samples), 0), np.float32), np.empty((len(samples), 0), np.int64)
        for at in range(0, len(vectors), 16 * _BATCH_ROWS):
            selected = slice(at, at + 16 * _BATCH_ROWS)
            near = _proximity(metric, queries @ vectors[selected].T, lengths[selected])
            near[~np.isfinite(near)] = -np.inf
            in_batch = np.flatnonzero((samples >= at) & (samples < at + 16 * _BATCH_ROWS))
            near[in_batch, samples[in_batch] - at] = -np.inf  # a sample is not its own neighbor
            best = np.concatenate([best, near], axis=1)
            positions = np.concatenate(
                [positions, np.tile(np.arange(at, at + near.shape[1]), (len(samples), 1))], axis=1
            )
            top = np.argpartition(-best, _NEIGHBOR_COUNTS[-1], axis=1)[:, : _NEIGHBOR_COUNTS[-1]]
            best, positions = np.take_along_axis(best, top, 1), np.take_along_axis(positions, top, 1)
        positions = np.take_along_axis(positions, np.argsort(-best, axis=1), 1)
        nearest = np.argsort(-_proximity(metric, queries @ centroids.T, centroid_lengths), axis=1)
        rank = np.empty_like(nearest)
        np.put_along_axis(rank, nearest, np.arange(count)[None, :], 1)
        ranks = np.take_along_axis(rank, np.minimum(assignment[positions], count - 1), 1) + 1
        found[metric] = [
            np.quantile(ranks[:, :wanted], levels, method="higher").astype(int).tolist() for wanted in _NEIGHBOR_COUNTS
        ]
    return found
