"""The operator that runs an algorithm over a whole graph, and produces a row for each vertex."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import partial
from itertools import repeat
from typing import Any

import numpy as np

from themis_server.query.errors import Number
from themis_server.query.graph.communities import propagate_labels
from themis_server.query.graph.components import strong_components, weak_components
from themis_server.query.graph.document_cache import vertex_cache
from themis_server.query.graph.numbered_graph import Floats, NumberedGraph, Numbers, read_graph
from themis_server.query.graph.pagerank import pagerank
from themis_server.query.graph.search_operators import Row, SearchOutputs, vertex_named_by
from themis_server.query.graph.traversal import growing_batches
from themis_server.query.planner.steps import GraphAlgorithm
from themis_server.query.run import Run


class AlgorithmOperator:
    """Runs a `GraphAlgorithm`; called once per outer row. The graph is read once, unless the query changes it."""

    def __init__(self, run: Run, step: GraphAlgorithm, outputs: SearchOutputs) -> None:
        self._run = run
        self._step = step
        self._vertices = vertex_cache(run, outputs.vertices) if outputs.vertex else None

    def __call__(self, sources: Any) -> Iterator[Row]:
        """Yield (vertex, score) by descending score, or (vertex, group) by ascending number of the group."""
        run, step = self._run, self._step
        inputs = (step.edge_sources, step.edge_weight, step.vertex_collections)
        graph = run.shared((NumberedGraph, inputs), partial(read_graph, run, *inputs))
        restarts = self._restarts(graph, sources) if step.options.is_personalized else None
        if not graph.arcs.size or (restarts is not None and not restarts):
            return
        if restarts is None:
            order, values = run.shared((step.kind, step.options, inputs), partial(self._ordered, graph, None))
        else:
            order, values = self._ordered(graph, restarts)
        documents = repeat(None) if self._vertices is None else self._documents(graph.names_of(order))
        yield from zip(documents, values.data, strict=False)

    def _restarts(self, graph: NumberedGraph, sources: Any) -> set[int]:
        """Return the numbers of the `sources` of a personalized PageRank, and warn of those that are none."""
        given = sources if sources.__class__ is list else [sources]
        names = [vertex_named_by(one, self._run.store.namespace) for one in given]
        numbers = [None if name is None else graph.number_of(name) for name in names]
        if None in numbers:
            self._run.advise(
                Number.BAD_PARAMETER,
                f"PAGERANK ignores {numbers.count(None)} of its {len(given)} sources, which are not vertices of the "
                "graph: give the document, _id or URN of a vertex that has an edge or is in vertexCollections",
            )
        return {number for number in numbers if number is not None}

    def _ordered(self, graph: NumberedGraph, restarts: Collection[int] | None) -> tuple[Numbers, Numbers | Floats]:
        """Return the vertices in the order of the rows, and their values."""
        arcs, kind, options = graph.arcs, self._step.kind, self._step.options
        if kind == "PAGERANK":
            scores, has_converged = pagerank(arcs, options, restarts)
            self._check_convergence(has_converged)
            order = np.argsort(-scores, kind="stable")
            return order, scores[order]
        if kind == "LABEL_PROPAGATION":
            labels, has_converged = propagate_labels(arcs, options.iterations_max)
            self._check_convergence(has_converged)
        else:
            labels = strong_components(arcs) if kind == "STRONG_COMPONENTS" else weak_components(arcs)
        groups = _numbered_by_size(labels)
        order = np.argsort(groups, kind="stable")
        return order, groups[order]

    def _check_convergence(self, has_converged: bool) -> None:
        if not has_converged:
            kind, limit = self._step.kind, self._step.options.iterations_max
            detail = f"{kind} has not converged after {limit} iterations, so its result is rough; raise maxIterations"
            self._run.advise(Number.RESOURCE_LIMIT, detail)

    def _documents(self, names: Iterator[str]) -> Iterator[Any]:
        """Load vertices in growing batches, so that a LIMIT reads few."""
        assert self._vertices is not None
        for batch in growing_batches(names):
            while some := batch[: self._vertices.batch_size]:
                documents, batch = self._vertices.load(some), batch[len(some) :]
                yield from [documents[name] for name in some]


def _numbered_by_size(labels: Numbers) -> Numbers:
    """Renumber groups from 0, the largest first."""
    numbers = np.empty_like(labels)
    numbers[np.argsort(-np.bincount(labels, minlength=len(labels)), kind="stable")] = np.arange(len(labels))
    return numbers[labels]
