"""PageRank (Page et al. 1999), by power iteration."""

from __future__ import annotations

from collections.abc import Collection

import numpy as np

from themis_server.query.graph.numbered_graph import Arcs, Floats
from themis_server.query.planner.graph_options import AlgorithmOptions


def pagerank(arcs: Arcs, options: AlgorithmOptions, restarts: Collection[int] | None) -> tuple[Floats, bool]:
    """Return the score of each vertex, and whether the iteration converged. The scores add up to 1.

    A random walk restarts at any vertex, or at one of the distinct `restarts`. It always does so at a dead end.
    """
    arcs = arcs.only(arcs.weights > 0)
    totals = np.bincount(arcs.sources, arcs.weights, arcs.size)
    shares, degrees = options.damping * (arcs.weights / totals[arcs.sources]), np.diff(arcs.offsets())
    restart = np.zeros(arcs.size)
    restart[slice(None) if restarts is None else list(restarts)] = 1
    restart /= restart.sum()
    scores = restart
    for _ in range(options.iterations_max):
        passed = np.bincount(arcs.targets, np.repeat(scores, degrees) * shares, arcs.size)
        before, scores = scores, passed + (1 - passed.sum()) * restart
        if np.abs(scores - before).sum() <= options.tolerance:
            return scores, True
    return scores, False
