"""Generates the calls that read a collection through a vector or full-text index."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from themis_server.indexes.paths import ENTITY_NAME, path_label
from themis_server.query.codegen.bindings import LocalBinding
from themis_server.query.codegen.full_scans import accepts_weights
from themis_server.query.codegen.index_scans import emit_index_scan
from themis_server.query.codegen.lookups import emit_lookups
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.execution.fulltext_search import MATCHED
from themis_server.query.optimizer.fulltext_search import decided_filters, required_words, scoring_of
from themis_server.query.optimizer.probe_pushdown import predicate_pushdown
from themis_server.query.optimizer.scans import multiplies_rows
from themis_server.query.optimizer.search_operator import Counting, counting_of
from themis_server.query.optimizer.search_predicates import (
    Keys,
    SearchOrder,
    compared_operands,
    is_masked,
    path_predicates,
    search_order,
)
from themis_server.query.optimizer.searches import SearchSite, unplaced
from themis_server.query.planner.steps import (
    Filter,
    FullTextMatch,
    GeoRange,
    IndexRange,
    KnnSearch,
    Loop,
    Parameter,
    Scan,
    Variable,
)
from themis_server.query.scatter.search_predicates import STRICT, PortablePredicate
from themis_server.query.store import Comparisons, Grouping
from themis_server.query.tree import Array


def emit_search(blocks: LoopWriter, step: Scan, keys: str, alternative: str) -> str:
    """Generate the rows of a scan that has a search: its own, or those of an index or of an `alternative`.

    `keys` names those of its key lookup.
    """
    write, search, (_, read) = blocks.write, step.knn or step.fulltext, blocks.entity(step)
    assert search is not None
    assert not isinstance(step.index_range, GeoRange)
    site, collection = SearchSite(step, tuple(blocks.later_steps())), write.constant(step.collection)
    blocks.read(search, in_loop=False)
    loop = write.once(f"SearchLoop(run, {collection}, {read}, is_joined={bool(step.build_keys)})")
    is_first = not write.function.repeats and not any(map(multiplies_rows, blocks.earlier_steps()))
    within = step.index_range
    fills_mask = is_first and within is not None and step.union_key is None and not _is_unique(within)
    start = f"{loop}, {loop}.start({_filter(blocks, site, keys, within if fills_mask else None)})"
    annotation = None
    if isinstance(search, KnnSearch):
        recall = "1.0" if search.options is None else f"recall_of({write.value(search.options)})"
        bound = None if search.bound is None else write.value(search.bound)
        near = f"{search.attribute!r}, {search.metric!r}, {write.value(search.target)}, {recall}, {bound}"
        call = f"vector_scan({start}, {_demand(blocks, step, search.limit)}, {near})"
    elif (order := search_order(site)) is not None:
        arguments = f"{write.value(search.query)}, {_shared(blocks, search)}, {_order(blocks, site, order)}"
        call, annotation = f"ranked_fulltext_scan({start}, {arguments})", "None"
    elif (counting := _counting(blocks, site)) is not None:
        arguments = f"{_shared(blocks, search, *counting.groupings)}, {_columns(blocks, site, counting)}"
        call = f"counted_fulltext_scan({start}, {write.value(search.query)}, {arguments})"
        annotation = "1" if blocks.row_weight else None
    else:
        call = f"fulltext_scan({start}, {write.value(search.query)})"
    sources = [write.attempted(call, "None", search), alternative]
    if within is not None:
        index = f"({emit_index_scan(blocks, step, within, collection, read)})"
        sources.insert(1 if fills_mask else 0, index)
        if fills_mask:
            sources.insert(0, f"{loop}.is_validated and {index}")
    rows = f"({' or '.join(sources)})"
    return rows if annotation is None else f"annotated({rows}, {annotation})"


def _is_unique(within: IndexRange) -> bool:
    """Whether it finds a single document, often on a single node."""
    is_whole = len(within.equal) == len(within.index.fields) and not any(within.is_list) and not within.union
    return is_whole and within.route is not None and within.route.is_unique


def _filter(blocks: LoopWriter, site: SearchSite, keys: str, within: IndexRange | None) -> str:
    """Generate the arguments of `SearchLoop.start`."""
    write, found = blocks.write, [f"({_predicates(blocks, site)})", *filter(None, [keys])]
    if within is not None:
        blocks.read(within, in_loop=False)
        found.append(f"lookups=[{', '.join([emit_lookups(write, one) for one in (within, *within.alternatives)])}]")
    if site.scan.knn is None:
        by_text = set(map(id, decided_filters(site)))
        are_decided = all(id(one) in by_text or is_masked(site, one) for one in site.filters)
        found.append(f"has_all_filters={are_decided and not any(isinstance(one, Loop) for one in site.body)}")
    elif (words := required_words(site)) is not None:
        blocks.read(words, in_loop=False)
        found.append(f"words={write.attempted(f'decode_text_query(run, {write.value(words.query)})', 'None', words)}")
    return ", ".join(found)


def _shared(blocks: LoopWriter, search: FullTextMatch, *own: Grouping) -> str:
    """Generate the `SharedCounts` of a loop."""
    write = blocks.write
    if search.shared is None or not set(own).issubset(search.shared.groupings):
        return f"SharedCounts({write.constant(own)})"
    if search.shared not in write.shared_searches:
        write.shared_searches[search.shared] = write.once(f"SharedCounts({write.constant(search.shared.groupings)})")
    return write.shared_searches[search.shared]


def _demand(blocks: LoopWriter, step: Scan, limit: int | None) -> str:
    """Generate the count of the rows that the sort still needs from this start of the loop."""
    if limit is None:
        return "None"
    demand = blocks.write.name("t")
    blocks.write.function.line(f"{demand} = Demand({limit})")
    blocks.demands[demand] = step.variable, limit
    return demand


def _predicates(blocks: LoopWriter, site: SearchSite) -> str:
    write, scan, found = blocks.write, site.scan, ""
    value, parameter = Variable(-1 - scan.variable.id, "value"), write.name("t")
    write.bindings[value.id] = LocalBinding(parameter)
    for paths, condition in path_predicates(site, value, path_label(scan.knn.attribute) if scan.knn else ""):
        blocks.read(condition, in_loop=False)
        name = _column_name(blocks, paths)
        test = write.outline(partial(write.truth, condition), parameter)
        if (operands := compared_operands(condition, value)) is not None:
            test = f"{write.constant(Comparisons)}({test}, {write.value(Array(items=tuple(operands)))})"
        if write.scatters and (sent := predicate_pushdown(condition, value)) is not None:
            values = ", ".join(map(write.value, sent.values))
            text = f"({write.constant(STRICT + sent.text)} if run.rejects_mismatch else {write.constant(sent.text)})"
            test = f"{write.constant(PortablePredicate)}({test}, {text}, [{values}])"
        found += f"({name}, {test}), "
    return found


def _order(blocks: LoopWriter, site: SearchSite, order: SearchOrder) -> str:
    """Generate the arguments of a ranked scan from its demand on, and let its rows carry their scores."""
    write, scoring = blocks.write, order.score and scoring_of(site, order.score)
    assert site.sort is not None
    blocks.row_score = score = write.name("t")
    blocks.carried.append(score)
    blocks.matched |= {id(one): f"{score} is None and " for one in decided_filters(site)}
    if order.score is not None:
        blocks.read(scoring, in_loop=False)
        write.scores[site.scan.variable.id] = unplaced(order.score), score
    has_index = isinstance(within := site.scan.index_range, IndexRange) and within.ordering is not None

    def name(path: Keys | None) -> str:
        return "None" if path is None else _column_name(blocks, [path]) if path else repr(ENTITY_NAME)

    keys = "".join([f"({name(path)}, {descends}), " for path, descends in order.keys])
    return (
        f"{_demand(blocks, site.scan, site.sort.wanted)}, ({keys}), is_complete={order.is_complete}, "
        f"group={name(order.group) if order.group else repr('')}, has_index={has_index}, "
        f"scoring={scoring and write.value(scoring)}"
    )


def _column_name(blocks: LoopWriter, paths: Sequence[Keys]) -> str:
    write = blocks.write
    keys = [", ".join([f"({write.value(key)}, {isinstance(key, Parameter)})" for key in one]) for one in paths]
    return write.once(f"search_column([{'], ['.join(keys)}])")


def _counting(blocks: LoopWriter, site: SearchSite) -> Counting | None:
    return counting_of(site) if blocks.entity(site.scan)[0].is_projected else None


def _columns(blocks: LoopWriter, site: SearchSite, counting: Counting) -> str:
    """Generate the groupings and the columns of a counted scan, and let its rows skip the filters that they pass."""
    (entity, _), names = blocks.entity(site.scan), {name for one in counting.groupings for name in one.names}
    assert entity.positions is not None
    if unread := [name for name in entity.positions if name not in names]:
        marker = entity.attribute(unread[0])
        assert marker is not None
        blocks.carried.append(marker)  # filters that do not use it test it, under a profile each in its own function
        is_document = f"{marker} is not {blocks.write.constant(MATCHED)} and "
        blocks.matched |= dict.fromkeys(map(id, counting.decided), is_document)
    decided = set(map(id, counting.decided))
    others = [step for step in site.following if not (isinstance(step, Filter) and id(step.condition) in decided)]
    if not blocks.is_profiled and accepts_weights(others):
        blocks.row_weight = blocks.write.name("n")
    columns = tuple([name if name in names else None for name in entity.positions])
    return f"{blocks.write.constant(counting.groupings)}, {columns}"
