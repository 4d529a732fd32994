"""The optimiser: rules that make a plan cheaper and never change its rows. Each can be switched off by its name.

They are applied in this order, to each block by itself, subqueries first.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Final, NamedTuple

import msgspec

from themis_server.query.optimizer.count_rewrites import count_groups, count_without_reading
from themis_server.query.optimizer.edge_index import follow_by_index
from themis_server.query.optimizer.fulltext_search import search_by_words
from themis_server.query.optimizer.geo_index import look_up_by_place, nearest_places_first
from themis_server.query.optimizer.hash_join import filter_before_joining, match_before_joining
from themis_server.query.optimizer.index_selection import first_by_index, look_up_by_index
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST
from themis_server.query.optimizer.key_lookup import join_by_value, look_up_by_key
from themis_server.query.optimizer.modify_by_key import change_by_key
from themis_server.query.optimizer.predicate_pushdown import filter_early
from themis_server.query.optimizer.sort_reduction import sort_for_limit, sort_without_constants
from themis_server.query.optimizer.subquery_caching import ask_once
from themis_server.query.optimizer.vector_search import nearest_first
from themis_server.query.planner.steps import Block, Step
from themis_server.query.tree import Node
from themis_server.query.walk import map_children

Steps = tuple[Step, ...]


class Rule(NamedTuple):
    """A rule: from the steps of a block to better ones. `is_nested`: the block may run once for each row of another."""

    name: str
    apply: Callable[[Steps, bool], Steps]


RULES: Final = (
    Rule("count-groups", count_groups),
    Rule("filter-early", filter_early),
    Rule("look-up-by-key", look_up_by_key),
    Rule("look-up-by-index", look_up_by_index),
    Rule("look-up-by-place", look_up_by_place),
    Rule("follow-by-index", follow_by_index),
    Rule("join-by-value", join_by_value),
    Rule("filter-before-joining", filter_before_joining),
    Rule("match-before-joining", match_before_joining),
    Rule("sort-without-constants", sort_without_constants),
    Rule("sort-for-limit", sort_for_limit),
    Rule("first-by-index", first_by_index),
    Rule("nearest-places-first", nearest_places_first),
    Rule("nearest-first", nearest_first),
    Rule("search-by-words", search_by_words),
    Rule("count-without-reading", count_without_reading),
    Rule("change-by-key", change_by_key),
    Rule("ask-once", ask_once),
)
READ_USED_ATTRIBUTES: Final = "read-used-attributes"
"""A rule that the program follows: of a document, only the attributes that the query uses are read."""

RUN_AT_THE_DATA: Final = "run-at-the-data"
"""A rule for the whole plan: its first steps run in every place that has some of the data (see plan.splitting)."""


def switched_on(switches: Iterable[str]) -> frozenset[str]:
    """Return the names of the rules that are followed, given `-name`, `+name`, `-all` and `+all`, the later winning.

    Other names are those of other optimisers: no rule changes a result, so there is nothing to be said against them.
    """
    every = frozenset({LARGEST_FIRST, READ_USED_ATTRIBUTES, RUN_AT_THE_DATA, *[rule.name for rule in RULES]})
    on = set(every)
    for switch in switches:
        name = switch.lstrip("+-")
        chosen = every if name == "all" else every & {name}
        on = on - chosen if switch.startswith("-") else on | chosen
    return frozenset(on)


class Optimiser:
    """Applies rules to a plan, and remembers which of them have changed it."""

    def __init__(self, on: frozenset[str]) -> None:
        self._rules = [rule for rule in RULES if rule.name in on]
        self.applied: list[str] = []

    def improved(self, block: Block, *, is_nested: bool = False) -> Block:
        """Return a better plan with the same rows."""
        steps: Steps = tuple([map_children(step, self._inside) for step in block.steps])
        for rule in self._rules:
            better = rule.apply(steps, is_nested)
            if better != steps:
                steps = better
                if rule.name not in self.applied:
                    self.applied.append(rule.name)
        return msgspec.structs.replace(block, steps=steps)

    def _inside(self, node: Node) -> Node:
        return self.improved(node, is_nested=True) if isinstance(node, Block) else map_children(node, self._inside)
