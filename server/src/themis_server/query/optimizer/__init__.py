"""The rule-based optimizer. Rules make a plan cheaper and never change its rows; each can be disabled by name.

`RULES` are applied once each, in order, to every block, innermost first. `planning` applies join ordering before them,
and traversal pushdown, path merging and fragmentation after them. Each rule's docstring has a doctest, whose `explain`
and collections are defined in `server/tests/unit/query/optimizer/rule_examples.py`.

    policy_filters       gives scans the conditions of row policies; not a rule, since the store enforces those
    normalization        brings a plan into canonical form before all else, with the next seven
    union_pushdown       copies filters into the subqueries of a union
    expansion_pushdown   merges array expansions into the subqueries that they expand
    subquery_flattening  merges subqueries into the loops over them
    alias_inlining       replaces variables by their definitions
    simplification       decides constant conditions, and reduces equivalent expressions to one form
    bound_hoisting       evaluates subqueries before the scans that they bound
    implied_filters      transitive equalities, and conditions on unnested arrays
    predicates           helpers that build and negate conditions
    predicate_pushdown   moves filters towards the scans
    key_lookup           primary key lookups
    bulk_joins           the joins by primary key that are left to a hash table
    key_unions           disjunctions of keys and indexed fields
    index_fields         the index field that an expression reads
    constraints          what predicates imply about fields
    index_ranges         the index ranges that constraints select
    derived_ranges       those of expression and partial indexes that equalities determine
    index_selection      chooses among those ranges
    subquery_uses        how much of a subquery an expression needs
    limit_pushdown       gives subqueries the limits that their uses imply
    facet_pushdown       tells those of FACETS which attributes it counts
    aggregate_splitting  separate subqueries for totals, MIN and MAX
    late_evaluation      moves LETs behind a LIMIT
    required_order       the order and limit that later steps require of a scan
    index_orderings      the index ranges that deliver an order
    ordered_scans        chooses among those; skip scans
    index_counts         index-only counts
    index_order          sorts that stream from an index
    index_routing        lookups in unique and global indexes that read few shards
    geo_index            geospatial index scans
    edge_index           edge indexes for graph searches
    path_conditions      what filters on paths demand of single edges and vertices
    prefiltering         gives them to searches that choose among paths; not a rule, since it changes results
    traversal_pushdown   gives searches those conditions, and traversals index ranges for them and for their order
    path_merging         one row for the paths that end at one vertex
    searches             what the next two share
    vector_search        nearest-neighbor search
    fulltext_search      inverted index search
    search_predicates    the filters that either search can test on column files
    search_operator      one search for the page, the total and the facets of a text
    hash_join            hash joins, build-side filters and semi-join filters
    join_ordering        puts the largest collection on the probe side
    sort_reduction       constant sort keys and top-k sorts
    count_rewrites       counting without reading or retaining rows
    group_projection     collects only the used attributes of a group's rows
    modify_by_key        retains only the keys of documents to be modified
    direct_write         sends a single write without reading its document
    subquery_caching     evaluates uncorrelated subqueries once
    fragmentation        splits a plan for distributed execution
    probe_pushdown       which filters, sorts and limits travel with a probe to other nodes
    scans                helpers for rules that rewrite scans
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final, NamedTuple

import msgspec

from themis_server.query.optimizer.count_rewrites import count_from_statistics, count_groups
from themis_server.query.optimizer.direct_write import write_directly
from themis_server.query.optimizer.edge_index import select_edge_indexes
from themis_server.query.optimizer.fulltext_search import select_fulltext_search
from themis_server.query.optimizer.geo_index import select_geo_index, select_geo_nearest
from themis_server.query.optimizer.group_projection import project_groups
from themis_server.query.optimizer.hash_join import add_semi_joins, filter_build_side, select_hash_join
from themis_server.query.optimizer.index_counts import select_index_count
from themis_server.query.optimizer.index_order import select_index_order
from themis_server.query.optimizer.index_routing import route_index_lookups
from themis_server.query.optimizer.index_selection import select_index
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST
from themis_server.query.optimizer.key_lookup import select_key_lookup
from themis_server.query.optimizer.key_unions import select_key_union
from themis_server.query.optimizer.late_evaluation import evaluate_after_limit
from themis_server.query.optimizer.limit_pushdown import PUSH_DOWN_LIMITS
from themis_server.query.optimizer.modify_by_key import modify_by_key
from themis_server.query.optimizer.normalization import NORMALIZE
from themis_server.query.optimizer.ordered_scans import select_ordered_index, select_skip_scan
from themis_server.query.optimizer.path_merging import MERGE_PATHS
from themis_server.query.optimizer.predicate_pushdown import push_down_predicates
from themis_server.query.optimizer.scans import multiplies_rows
from themis_server.query.optimizer.search_operator import share_text_searches
from themis_server.query.optimizer.sort_reduction import remove_constant_sort_keys, use_top_k_sort
from themis_server.query.optimizer.subquery_caching import cache_subqueries
from themis_server.query.optimizer.traversal_pushdown import FOLLOW_MATCHING_EDGES
from themis_server.query.optimizer.vector_search import select_vector_search
from themis_server.query.planner.steps import Block, GraphSearch, Modify, Scan, Step
from themis_server.query.store import Collection
from themis_server.query.tree import Call, Expansion, Match, Node
from themis_server.query.walk import map_children, nodes

Steps = tuple[Step, ...]
Chooser = Callable[[Steps, Callable[[Steps], Steps], Callable[[Block], Block]], Steps]
"""Rewrites a block by cost, given functions that apply the remaining rules to it, and all to a new subquery."""


class Rule(NamedTuple):
    """A named rewrite of a block's steps. `apply` also receives whether the block is a subquery."""

    name: str
    apply: Callable[[Steps, bool], Steps]
    by_repetition: bool = False
    """Whether a subquery that is evaluated only once, such as a statement of a script, counts as none."""


RULES: Final = (
    Rule("count-groups", count_groups),
    Rule("project-groups", project_groups),
    Rule("filter-early", push_down_predicates),
    Rule("look-up-by-key", select_key_lookup),
    Rule("look-up-by-index", select_index),
    Rule("look-up-by-place", select_geo_index),
    Rule("follow-by-index", select_edge_indexes),
    Rule("join-by-value", select_hash_join, by_repetition=True),
    Rule("filter-before-joining", filter_build_side),
    Rule("match-before-joining", add_semi_joins),
    Rule("sort-without-constants", remove_constant_sort_keys),
    Rule("evaluate-late", evaluate_after_limit),
    Rule("sort-for-limit", use_top_k_sort),
    Rule("sort-by-index", select_index_order),
    Rule("nearest-places-first", select_geo_nearest, by_repetition=True),
    Rule("nearest-first", select_vector_search, by_repetition=True),
    Rule("search-by-words", select_fulltext_search, by_repetition=True),
    Rule("search-once", share_text_searches, by_repetition=True),
    Rule("first-by-index", select_ordered_index),
    Rule("distinct-by-index", select_skip_scan),
    Rule("count-by-index", select_index_count),
    Rule("route-by-index", route_index_lookups),
    Rule("count-without-reading", count_from_statistics),
    Rule("look-up-by-key-or-index", select_key_union),
    Rule("change-by-key", modify_by_key),
    Rule("write-directly", write_directly),
    Rule("ask-once", cache_subqueries),
)
READ_USED_ATTRIBUTES: Final = "read-used-attributes"
"""Projection pushdown, which the code generator applies (see `planner.projection`)."""

RUN_AT_THE_DATA: Final = "run-at-the-data"
"""Distributed execution, which applies to the entire plan (see `fragmentation`)."""

CHOOSE_BY_COST: Final = "choose-by-cost"
"""Cost-based choices, which are made before the first rule that selects an access path (see `query.cost`)."""

COSTED_RULES: Final = frozenset({CHOOSE_BY_COST, "filter-early", "look-up-by-key", "look-up-by-index", "join-by-value"})
"""The cost model assumes all of these."""

NEED_LOCAL_FILES: Final = frozenset({"sort-by-index", "nearest-first", "search-by-words", "route-by-index"})
"""Rules whose access paths exist only in the present state, and so not in a snapshot of all shards."""

NEED_ALL_DOCUMENTS: Final = frozenset({CHOOSE_BY_COST, "distinct-by-index", "count-by-index"})
"""Rules that go by samples or index entries, and so would see what a row policy hides."""

RULE_NAMES: Final = frozenset(
    {
        NORMALIZE,
        PUSH_DOWN_LIMITS,
        LARGEST_FIRST,
        FOLLOW_MATCHING_EDGES,
        MERGE_PATHS,
        CHOOSE_BY_COST,
        READ_USED_ATTRIBUTES,
        RUN_AT_THE_DATA,
        *[rule.name for rule in RULES],
    }
)


def enabled_rules(switches: Iterable[str]) -> frozenset[str]:
    """Return the enabled rule names, given the switches `-name`, `+name`, `-all` and `+all`; later ones win.

    Unknown names are ignored. They may be those of other AQL optimizers, and no rule changes a result.
    """
    enabled = set(RULE_NAMES)
    for switch in switches:
        name = switch.lstrip("+-")
        chosen = RULE_NAMES if name == "all" else RULE_NAMES & {name}
        enabled = enabled - chosen if switch.startswith("-") else enabled | chosen
    return frozenset(enabled)


def searchable_collections(plan: Block) -> list[Collection]:
    """Return the collections that a plan scans, although its loops could search them."""
    if not any(isinstance(node, Call) for node in nodes(plan)):
        return []
    found = [
        step.collection
        for block in nodes(plan)
        if isinstance(block, Block)
        for step in select_fulltext_search(select_vector_search(block.steps, False), False)
        if isinstance(step, Scan)
        and (step.knn or step.fulltext)
        and step.collection.id
        and not (step.key or step.index_range)
    ]
    return list(dict.fromkeys(found))


def _repeats_subqueries(step: Step) -> bool:
    """Whether a step may evaluate a subquery several times for one input row."""
    return isinstance(step, GraphSearch) or (isinstance(step, Modify) and step.kind == "upsert")


class Optimizer:
    """Applies the enabled rules to a plan, and records which of them changed it."""

    def __init__(self, enabled: frozenset[str]) -> None:
        self._rules = [rule for rule in RULES if rule.name in enabled]
        self.applied: list[str] = []

    def optimize(
        self, block: Block, chooser: Chooser | None = None, *, is_nested: bool = False, repeats: bool = False
    ) -> Block:
        """Return an equivalent, cheaper plan. `repeats`: whether the block may be evaluated several times."""

        def subqueries(in_loop: bool, node: Node) -> Node:
            if isinstance(node, Block):
                return self.optimize(node, chooser, is_nested=True, repeats=in_loop)
            if isinstance(node, Expansion | Match):
                return map_children(node, lambda child: subqueries(in_loop or child is not node.of, child))
            return map_children(node, partial(subqueries, in_loop))

        steps: Steps = ()
        has_looped = repeats
        for step in block.steps:
            steps += (map_children(step, partial(subqueries, has_looped or _repeats_subqueries(step))),)
            has_looped = has_looped or multiplies_rows(step)
        for at, rule in enumerate(self._rules):
            if chooser is not None and rule.apply is select_key_lookup:
                chosen = chooser(
                    steps,
                    partial(self._finish, at, is_nested, repeats),
                    partial(self.optimize, is_nested=True, repeats=True),
                )
                steps = self._record(CHOOSE_BY_COST, steps, chosen)
            steps = self._record(rule.name, steps, rule.apply(steps, repeats if rule.by_repetition else is_nested))
        return msgspec.structs.replace(block, steps=steps)

    def _finish(self, first: int, is_nested: bool, repeats: bool, steps: Steps) -> Steps:
        for rule in self._rules[first:]:
            steps = rule.apply(steps, repeats if rule.by_repetition else is_nested)
        return steps

    def _record(self, rule: str, steps: Steps, rewritten: Steps) -> Steps:
        if rewritten == steps:
            return steps
        if rule not in self.applied:
            self.applied.append(rule)
        return rewritten
