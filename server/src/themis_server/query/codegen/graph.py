"""Searches of graphs: each row gives the start, and a loop goes through what is found."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from themis_server.query.codegen.projection import Projection
from themis_server.query.graph.edge_documents import EdgeProjection
from themis_server.query.graph.search_operators import SearchOutputs
from themis_server.query.planner.steps import GraphSearch, PathSearch, Traversal

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter

_PATHS = SearchOutputs().path | {"weight"}


def search(block: BlockWriter, step: GraphSearch, needs: Mapping[int, Projection]) -> None:
    """Write the step; `needs` are those of the whole plan."""
    write = block.write
    wants = _wants(step, needs) if write.reads_used_attributes else SearchOutputs(path=_PATHS)
    prune = step.prune if isinstance(step, Traversal) else None
    given = [step.start, *([step.end] if isinstance(step, PathSearch) else []), step.low, step.high]
    block.read(*given, prune)
    found = write.once(f"search_operator(run, {write.constant(step)}, {write.constant(wants)})")
    arguments = [write.value(node) for node in given]
    names = [block.local(variable) for variable in step.variables]
    if isinstance(step, Traversal):
        names += ["_"] * (3 - len(names))
        if prune is not None:
            arguments.append(_pruning(block, step, names))
        names.append("_" if step.pruned is None else block.local(step.pruned))
    elif isinstance(step, PathSearch) and step.kind == "SHORTEST_PATH":
        names += ["_"] * (2 - len(names))
    write.function.loop(f"for {''.join([f'{name}, ' for name in names])}in {found}({', '.join(arguments)})")


def _pruning(block: BlockWriter, step: Traversal, names: list[str]) -> str:
    """Write the condition as a function of what the search is about to find."""
    assert step.prune is not None
    condition = step.prune
    parameters = [name if name != "_" else f"_{at}" for at, name in enumerate(names)]
    return block.write.apart(lambda: block.write.value(condition), ", ".join(parameters))


def _wants(step: GraphSearch, needs: Mapping[int, Projection]) -> SearchOutputs:
    """Return what the plan uses of what is found."""
    found = [
        *[needs.get(variable.id, Projection()) for variable in step.variables],
        Projection(),
        Projection(),
        Projection(),
    ]
    vertex, edge, path = found[:3]
    if isinstance(step, PathSearch) and step.kind != "SHORTEST_PATH":
        vertex, edge, path = Projection(), Projection(), vertex
    is_shown = path.text and not path.whole and not path.attributes
    parts = _PATHS if path.text or path.whole else _PATHS & path.attributes
    return SearchOutputs(
        vertex=_is_used(vertex),
        edge=_is_used(edge),
        path=frozenset(parts),
        vertices_as_text=_is_only_shown(vertex) and (is_shown or "vertices" not in parts),
        edges=_of_edges(edge, whole="edges" in parts, is_shown=is_shown),
    )


def _of_edges(edge: Projection, *, whole: bool, is_shown: bool) -> EdgeProjection:
    """Return what is used of edges, given what is of the variable, and whether the path has them (for an answer)."""
    if _is_only_shown(edge) and (is_shown or not whole):
        return "text"
    return "whole" if whole or edge.whole or edge.entity else tuple(sorted(edge.fields))


def _is_used(needs: Projection) -> bool:
    return needs.text or needs.whole or bool(needs.attributes)


def _is_only_shown(needs: Projection) -> bool:
    return not needs.whole and not needs.attributes
