"""Generates code for graph searches: a loop over the results of the search from each input row."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from themis_server.query.codegen.lookups import emit_lookups
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.graph.edge_documents import DocumentProjection
from themis_server.query.graph.search_operators import SearchOutputs
from themis_server.query.optimizer.predicates import joined
from themis_server.query.planner.analysis import hop_conditions, hop_variables
from themis_server.query.planner.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.steps import (
    EdgeLookup,
    GraphAlgorithm,
    GraphSearch,
    PathMerging,
    PathSearch,
    Traversal,
)
from themis_server.query.tree import Literal, Node

_PATHS = SearchOutputs().path | {"weight"}


def emit_graph_search(block: LoopWriter, step: GraphSearch, needs: Mapping[int, Projection]) -> None:
    """Generate a `GraphSearch` step; `needs` has the projections of the entire plan."""
    write = block.write
    wants = _search_projection(step, needs) if write.reads_used_attributes else SearchOutputs(path=_PATHS)
    if isinstance(step, Traversal) and step.merging is not None and not step.merging.skips_visited:
        _emit_merged(block, step, step.merging, wants)
        return
    prune = step.prune if isinstance(step, Traversal) else None
    inputs = [step.start, *([step.end] if isinstance(step, PathSearch) else []), step.low, step.high]
    operator = "EdgeJoin" if isinstance(step, Traversal) and step.join_lookups else "search_operator"
    if isinstance(step, GraphAlgorithm):
        operator, inputs = "AlgorithmOperator", [step.start]
    block.read(*inputs, prune, *hop_conditions(step))
    found = write.once(f"{operator}(run, {write.constant(step)}, {write.constant(wants)})")
    arguments = [write.value(node) for node in inputs]
    names = [block.local(variable) for variable in step.variables]
    if isinstance(step, Traversal):
        names += ["_"] * (3 - len(names))
        arguments.append(_hop_tests(block, step, *names[:2]))
        if prune is not None:
            arguments.append(_prune_function(block, step, names))
        if step.join_lookups:
            arguments.append(_bounds(block, step.join_lookups))
            names.append(demand := write.name("t"))
            limit = max([one.within.limit or 0 for one in step.join_lookups])
            block.demands[demand] = step.variables[:2][-1], limit
        else:
            names.append("_" if step.pruned is None else block.local(step.pruned))
    elif isinstance(step, GraphAlgorithm) or (isinstance(step, PathSearch) and step.kind == "SHORTEST_PATH"):
        names += ["_"] * (2 - len(names))
    elif step.hop_filters:
        arguments.append(_hop_tests(block, step, *map(block.local, hop_variables(step))))
    write.function.loop(f"for {''.join([f'{name}, ' for name in names])}in {found}({', '.join(arguments)})")


def _emit_merged(block: LoopWriter, step: Traversal, merging: PathMerging, wants: SearchOutputs) -> None:
    """Generate a traversal that gives a row for each vertex where paths end."""
    write = block.write
    block.read(step.start, step.low, step.high)
    operator = write.once(f"MergedTraversal(run, {write.constant(step)}, {write.constant(wants)})")
    start = f"({', '.join(map(write.value, (step.start, merging.weight or Literal(1), step.low, step.high)))})"
    # Reading ahead takes one row at a time.
    found = block.pipe(start, f"{operator}.across_rows") if merging.across_rows and not write.is_speculative else ""
    names = f"{block.local(step.variables[0])}, {'_' if merging.count is None else block.local(merging.count)}"
    if found:
        write.function.line(f"{names} = {found}")
    else:
        write.function.loop(f"for {names} in {operator}{start}")


def _hop_tests(block: LoopWriter, step: GraphSearch, vertex: str, edge: str) -> str:
    """Generate the `HopTests` of each hop filter, given the Python names of the search's variables."""
    write = block.write

    def test(conditions: Sequence[Node], name: str) -> str:
        return write.outline(lambda: write.truth(joined("&&", conditions)), name) if conditions else "None"

    found = [
        f"HopTests({test(one.on_edge, edge)}, {test(one.on_vertex, vertex)}, {_bounds(block, one.lookups)}, "
        f"{'None' if one.targets is None else write.value(one.targets)}), "
        for one in step.hop_filters
    ]
    return f"({''.join(found)})"


def _bounds(block: LoopWriter, lookups: Sequence[EdgeLookup]) -> str:
    """Generate the `Bounds` of each lookup."""
    write = block.write

    def function(lookup: EdgeLookup) -> str:
        within = lookup.within
        members = [within] if within.ordering is None else [replace(one, union=()) for one in (within, *within.union)]
        ranges = (*members, *within.alternatives)
        return write.outline(lambda: f"[{', '.join([emit_lookups(write, one) for one in ranges])}]", "origin")

    return f"[{', '.join(map(function, lookups))}]"


def _prune_function(block: LoopWriter, step: Traversal, names: list[str]) -> str:
    """Generate the PRUNE condition as a function of the search's variables."""
    assert step.prune is not None
    condition = step.prune
    parameters = [name if name != "_" else f"_{at}" for at, name in enumerate(names)]
    return block.write.outline(lambda: block.write.value(condition), ", ".join(parameters))


def _search_projection(step: GraphSearch, needs: Mapping[int, Projection]) -> SearchOutputs:
    """Return which parts of the search results the plan uses."""
    found = [
        *[needs.get(variable.id, Projection()) for variable in step.variables],
        Projection(),
        Projection(),
        Projection(),
    ]
    vertex, edge, path = found[:3]
    if isinstance(step, PathSearch) and step.kind != "SHORTEST_PATH":
        path = vertex
        vertex, edge = [needs.get(one.id, Projection()) for one in step.hop_variables] or [Projection(), Projection()]
    is_output_only = path.text and not path.whole and not path.attributes
    parts = _PATHS if path.text or path.whole else _PATHS & path.attributes
    return SearchOutputs(
        vertex=_is_used(vertex),
        edge=_is_used(edge),
        path=frozenset(parts),
        vertices=_vertex_projection(vertex, whole="vertices" in parts, is_output_only=is_output_only),
        edges=_edge_projection(edge, whole="edges" in parts, is_output_only=is_output_only),
        tested=_tested_attributes(step),
    )


def _tested_attributes(step: GraphSearch) -> tuple[str, ...]:
    """Return the attributes of edges that the hop filters test; none if they need more than a column can hold."""
    uses = [use for one in step.hop_filters for condition in one.on_edge for use in variable_uses(condition)]
    edge = projections_of(uses).get(hop_variables(step)[1].id) if uses else None
    return () if edge is None or edge.whole or edge.entity else tuple(sorted(edge.fields))


def _vertex_projection(vertex: Projection, *, whole: bool, is_output_only: bool) -> DocumentProjection:
    """Return the projection of vertices, given that of the vertex variable and the use of the path's vertices."""
    if _is_output_only(vertex) and (is_output_only or not whole):
        return "text"
    return "whole" if whole or vertex.whole or vertex.text else tuple(sorted(vertex.attributes))


def _edge_projection(edge: Projection, *, whole: bool, is_output_only: bool) -> DocumentProjection:
    """Return the projection of edges, given that of the edge variable and the use of the path's edges."""
    if _is_output_only(edge) and (is_output_only or not whole):
        return "text"
    return "whole" if whole or edge.whole or edge.entity else tuple(sorted(edge.fields))


def _is_used(needs: Projection) -> bool:
    return needs.text or needs.whole or bool(needs.attributes)


def _is_output_only(needs: Projection) -> bool:
    return not needs.whole and not needs.attributes
