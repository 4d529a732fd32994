"""IVF (inverted file) partitioning: vectors are clustered by direction, and a search probes only the nearest lists.

The number of lists to probe for a given recall is calibrated at build time, from the exact neighbors of sample vectors.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Any, Final, NamedTuple, cast

import numpy as np
import numpy.typing as npt

Floats = npt.NDArray[np.float32]
Positions = npt.NDArray[np.integer[Any]]
ReadVectors = Callable[[Positions | slice], Floats]
"""Returns some of the vectors, which need not fit in memory together."""

METRICS: Final = ("cosine", "product", "distance")
_PARTITION_MIN: Final = 8000
"""Fewer vectors are scanned in about the time that choosing lists and scanning those would take."""
_SAMPLE: Final = 64
"""Training vectors sampled per centroid."""
_ITERATIONS: Final = 8
_BATCH_ROWS: Final = 4096
"""Vectors compared with all centroids in one batch."""
_CALIBRATION_QUERIES: Final = 128
_NEIGHBOR_COUNTS: Final = (10, 20, 50, 100, 200, 500, 1000)
"""The neighbor counts that are calibrated. At 10% selectivity, probe for 100 neighbors to return 10."""
NEIGHBORS_MAX: Final = _NEIGHBOR_COUNTS[-1]
_COUNT_TOLERANCE: Final = 1.2
"""A calibrated count also serves requests up to this many times larger."""
_LEVELS: Final = 100
_MARGIN: Final = 0.7
"""Real queries lie farther from the data than the samples, so only this share of the allowed misses is used."""


class IvfLists(NamedTuple):
    """The assignment of vectors to IVF lists, and the calibrated probe counts."""

    order: Positions
    """Row numbers, list by list; the last list holds vectors without a direction."""
    starts: list[int]
    """The offset of each list, and the end of the last."""
    centroids: Floats
    """The mean of each list except the last."""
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


def partition(read: ReadVectors, lengths: Floats) -> IvfLists | None:
    """Partition vectors into IVF lists; None if they are too few. Those of zero or unknown length go to the last."""
    rows = len(lengths)
    if rows < _PARTITION_MIN or np.isinf(lengths).any() or np.count_nonzero(points := lengths > 0) < _PARTITION_MIN:
        return None
    random = np.random.default_rng(rows)
    count = math.isqrt(rows)
    centroids = _train_centroids(read, lengths, np.flatnonzero(points), count, random)
    assignment = np.empty(rows, np.int32)
    for at in range(0, rows, _BATCH_ROWS):
        assignment[at : at + _BATCH_ROWS] = np.argmax(read(slice(at, at + _BATCH_ROWS)) @ centroids.T, axis=1)
    assignment[~points] = count
    order = np.argsort(assignment, kind="stable")
    starts = [0, *np.cumsum(np.bincount(assignment, minlength=count + 1)).tolist()]
    for number in range(count):
        members = order[starts[number] : starts[number + 1]]
        if len(members):
            centroids[number] = read(members[:: len(members) // _BATCH_ROWS + 1]).mean(axis=0)
    samples = random.choice(np.flatnonzero(points), _CALIBRATION_QUERIES, replace=False)
    return IvfLists(order, starts, centroids, _calibrate(read, lengths, centroids, assignment, np.sort(samples)))


def _train_centroids(
    read: ReadVectors, lengths: Floats, rows: Positions, count: int, random: np.random.Generator
) -> Floats:
    """Train unit-length centroids on a sample, by spherical k-means."""
    selected = np.sort(random.choice(rows, min(len(rows), count * _SAMPLE), replace=False))
    sample = read(selected)
    sample /= lengths[selected, None]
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
        centroids[groups] = [sample[members].sum(axis=0) for members in np.split(order, starts[1:])]
        centroids /= np.maximum(np.linalg.norm(centroids, axis=1, keepdims=True), np.float32(1e-30))
    return centroids


def _calibrate(
    read: ReadVectors, lengths: Floats, centroids: Floats, assignment: npt.NDArray[np.int32], samples: Positions
) -> dict[str, list[list[int]]]:
    """Measure how many lists must be probed to find the exact neighbors of the sample vectors."""
    queries, count = read(samples), len(centroids)
    centroid_lengths = np.linalg.norm(centroids, axis=1)
    levels = np.linspace(0, 1, _LEVELS + 1)
    found = {}
    for metric, positions in _exact_neighbors(read, lengths, samples).items():
        nearest = np.argsort(-_proximity(metric, queries @ centroids.T, centroid_lengths), axis=1)
        rank = np.empty_like(nearest)
        np.put_along_axis(rank, nearest, np.arange(count)[None, :], 1)
        ranks = np.take_along_axis(rank, np.minimum(assignment[positions], count - 1), 1) + 1
        found[metric] = [
            np.quantile(ranks[:, :wanted], levels, method="higher").astype(int).tolist() for wanted in _NEIGHBOR_COUNTS
        ]
    return found


def _exact_neighbors(read: ReadVectors, lengths: Floats, samples: Positions) -> dict[str, Positions]:
    """Return for each metric and sample the rows of its nearest other vectors, nearest first."""
    queries, wanted, step = read(samples), _NEIGHBOR_COUNTS[-1], 4 * _BATCH_ROWS
    best = dict.fromkeys(METRICS, np.full((len(samples), wanted), -np.inf, np.float32))
    rows: dict[str, Positions] = dict.fromkeys(METRICS, np.zeros((len(samples), wanted), np.int64))
    for at in range(0, len(lengths), step):
        products = queries @ read(slice(at, at + step)).T
        products[:, np.flatnonzero(~(lengths[at : at + step] > 0))] = np.nan
        inside = np.flatnonzero((samples >= at) & (samples < at + step))
        products[inside, samples[inside] - at] = np.nan  # a sample is not its own neighbor
        for metric in METRICS:
            near = np.concatenate([best[metric], _proximity(metric, products, lengths[at : at + step])], axis=1)
            np.fmax(near, -np.inf, out=near)
            top = np.argpartition(near, -wanted, axis=1)[:, -wanted:]
            kept = np.take_along_axis(rows[metric], np.minimum(top, wanted - 1), 1)
            best[metric], rows[metric] = (
                np.take_along_axis(near, top, 1),
                np.where(top < wanted, kept, top - wanted + at),
            )
    return {metric: np.take_along_axis(rows[metric], np.argsort(-best[metric], axis=1), 1) for metric in METRICS}
