"""Generates the calls that read a collection through a vector or full-text index."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from themis_server.indexes.paths import ENTITY_NAME, is_plain, path_label
from themis_server.query.codegen.bindings import LocalBinding
from themis_server.query.codegen.full_scans import accepts_weights
from themis_server.query.execution.fulltext_search import MATCHED
from themis_server.query.optimizer.fulltext_search import decided_filters
from themis_server.query.optimizer.probe_pushdown import predicate_pushdown
from themis_server.query.optimizer.search_predicates import Keys, path_predicates, tie_breakers
from themis_server.query.optimizer.searches import SearchSite
from themis_server.query.planner.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.steps import Collect, Filter, KnnSearch, Parameter, Scan, Variable
from themis_server.query.scatter.search_predicates import PortablePredicate

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_search(blocks: BlockWriter, step: Scan, keys: str) -> str:
    """Generate the search of a scan, which evaluates to None if it is not used. `keys` names those of its lookup."""
    write, search, (_, read) = blocks.write, step.knn or step.fulltext, blocks.entity(step)
    assert search is not None
    site = SearchSite(step, tuple(blocks.later_steps()))
    blocks.read(search, in_loop=False)
    loop = write.once(f"SearchLoop(run, {write.constant(step.collection)}, {read}, is_joined={bool(step.build_keys)})")
    start = f"{loop}, {loop}.start(({_predicates(blocks, site)}), {keys})"
    if isinstance(search, KnnSearch):
        recall = "1.0" if search.options is None else f"recall_of({write.value(search.options)})"
        bound = None if search.bound is None else write.value(search.bound)
        near = f"{search.attribute!r}, {search.metric!r}, {write.value(search.target)}, {recall}, {bound}"
        call = f"vector_scan({start}, {_demand(blocks, step, search.limit)}, {near})"
    elif search.formula is None or search.weights is None:
        call = f"fulltext_scan({start}, {write.value(search.query)}, {_columns(blocks, site)})"
    else:
        best = f"{_demand(blocks, step, search.limit)}, {write.value(search.formula)}, {write.value(search.weights)}"
        call = f"ranked_fulltext_scan({start}, {write.value(search.query)}, {best}, {_tie_breakers(blocks, site)})"
    return write.attempted(call, "None", search)


def _demand(blocks: BlockWriter, step: Scan, limit: int | None) -> str:
    """Generate the count of the rows that the sort still needs from this start of the loop."""
    if limit is None:
        return "None"
    demand = blocks.write.name("t")
    blocks.write.function.line(f"{demand} = Demand({limit})")
    blocks.demands[demand] = step.variable, limit
    return demand


def _predicates(blocks: BlockWriter, site: SearchSite) -> str:
    write, scan, found = blocks.write, site.scan, ""
    value, parameter = Variable(-1 - scan.variable.id, "value"), write.name("t")
    write.bindings[value.id] = LocalBinding(parameter)
    for paths, condition in path_predicates(site, value, path_label(scan.knn.attribute) if scan.knn else ""):
        blocks.read(condition, in_loop=False)
        name = _column_name(blocks, paths)
        test = write.outline(partial(write.truth, condition), parameter)
        if write.scatters and (sent := predicate_pushdown(condition, value)) is not None:
            values = ", ".join(map(write.value, sent.values))
            test = f"{write.constant(PortablePredicate)}({test}, {write.constant(sent.text)}, [{values}])"
        found += f"({name}, {test}), "
    return found


def _tie_breakers(blocks: BlockWriter, site: SearchSite) -> str:
    if (found := tie_breakers(site)) is None:
        return "None"
    names = [(_column_name(blocks, [keys]) if keys else repr(ENTITY_NAME), descends) for keys, descends in found]
    return f"({''.join([f'({name}, {descends}), ' for name, descends in names])})"


def _column_name(blocks: BlockWriter, paths: Sequence[Keys]) -> str:
    write = blocks.write
    keys = [", ".join([f"({write.value(key)}, {isinstance(key, Parameter)})" for key in one]) for one in paths]
    return write.once(f"search_column([{'], ['.join(keys)}])")


def _columns(blocks: BlockWriter, site: SearchSite) -> tuple[str | None, ...] | None:
    """If postings and column files can stand in for the documents, return the attributes that a row still needs."""
    entity, _ = blocks.entity(site.scan)
    if not entity.is_projected or entity.positions is None or not (decided := decided_filters(site)):
        return None
    document, later = site.scan.variable.id, blocks.later_steps()
    others = [
        step for step in later if not (isinstance(step, Filter) and any(step.condition is one for one in decided))
    ]
    needed = projections_of([use for step in others for use in variable_uses(step)]).get(document, Projection()).fields
    texts = [projections_of(variable_uses(one))[document].fields for one in decided]
    if needed and not isinstance(later[len(site.body)], Collect):  # only an aggregation is worth a column file
        return None
    if not all(map(is_plain, needed)):
        return None
    for condition, names in zip(decided, texts, strict=True):
        if unread := names - needed:  # otherwise the filter runs on the columns
            marker = entity.attribute(min(unread))
            blocks.matched[id(condition)] = f"{marker} is not {blocks.write.constant(MATCHED)} and "
    if not blocks.is_profiled and accepts_weights(others):
        blocks.row_weight = blocks.write.name("n")
    return tuple([name if name in needed else None for name in entity.positions])
