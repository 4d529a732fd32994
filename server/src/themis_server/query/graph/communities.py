"""Community detection by label propagation (Raghavan, Albert and Kumara 2007).

Each vertex takes the label with the most weight among its neighbors, until all have such a label. If all did so at
once, neighbors could exchange their labels forever. So each sweep has several batches, which a hash draws anew.
"""

from __future__ import annotations

from typing import Final

import numpy as np
import numpy.typing as npt

from themis_server.query.graph.numbered_graph import Arcs, Numbers, run_starts

_BATCHES: Final = 16


def propagate_labels(arcs: Arcs, sweeps_max: int) -> tuple[Numbers, bool]:
    """Return a label for each vertex, and whether the labels are stable. Every arc must also exist in reverse."""
    arcs = arcs.only((arcs.sources != arcs.targets) & (arcs.weights > 0))
    offsets, labels = arcs.offsets(), np.arange(arcs.size)
    degrees, strengths = np.diff(offsets), np.bincount(arcs.sources, arcs.weights, arcs.size)
    is_pending = degrees > 0
    for sweep in range(sweeps_max):
        hashes = _hashes(arcs.size, sweep)
        # Ties go to the label of least volume, which gains the most modularity and keeps a label from flooding.
        preferred = np.lexsort((hashes, np.bincount(labels, strengths, arcs.size)))
        ranks = np.empty_like(preferred)
        ranks[preferred] = np.arange(arcs.size)
        batches = hashes % _BATCHES
        for batch in range(_BATCHES):
            if not len(vertices := np.flatnonzero(is_pending & (batches == batch))):
                continue
            is_pending[vertices] = False
            chosen = preferred[_best_ranks(arcs, _arcs_of(offsets, vertices), labels, ranks)]
            changed = vertices[chosen != labels[vertices]]
            labels[vertices] = chosen
            is_pending[arcs.targets[_arcs_of(offsets, changed)]] = True
        if not is_pending.any():
            return labels, True
    return labels, False


def _best_ranks(arcs: Arcs, some: Numbers, labels: Numbers, ranks: Numbers) -> Numbers:
    """For each source of some arcs, return the rank of its next label. It keeps its own if that is among the best."""
    votes = arcs.sources[some] * arcs.size + ranks[labels[arcs.targets[some]]]
    order = np.argsort(votes, kind="stable")
    starts = run_starts(votes := votes[order])
    totals = np.add.reduceat(arcs.weights[some[order]], starts)
    voters, candidates = np.divmod(votes[starts], arcs.size)
    firsts = run_starts(voters)
    is_best = totals == np.repeat(np.maximum.reduceat(totals, firsts), np.diff(firsts, append=len(voters)))
    own = ranks[labels[voters]]
    best = np.minimum.reduceat(np.where(is_best, np.where(candidates == own, -1, candidates), arcs.size), firsts)
    return np.where(best < 0, own[firsts], best)


def _arcs_of(offsets: Numbers, vertices: Numbers) -> Numbers:
    """Return the positions of the arcs that leave some vertices."""
    counts = offsets[vertices + 1] - offsets[vertices]
    found: Numbers = np.arange(counts.sum()) + np.repeat(offsets[vertices] - (np.cumsum(counts) - counts), counts)
    return found


def _hashes(size: int, sweep: int) -> npt.NDArray[np.uint64]:
    """Return a pseudorandom number for each vertex (SplitMix64)."""
    mixed = np.arange(sweep * size + 1, (sweep + 1) * size + 1, dtype=np.uint64) * np.uint64(0x9E3779B97F4A7C15)
    for shift, factor in ((30, 0xBF58476D1CE4E5B9), (27, 0x94D049BB133111EB)):
        mixed = (mixed ^ (mixed >> np.uint64(shift))) * np.uint64(factor)
    return mixed ^ (mixed >> np.uint64(31))
