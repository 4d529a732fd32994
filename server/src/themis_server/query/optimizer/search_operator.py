"""Finds what the loops over a text's matches need of them, and lets the loops with the same matches share a search."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.indexes.paths import is_plain
from themis_server.query.optimizer.fulltext_search import decided_filters
from themis_server.query.optimizer.scans import Steps, multiplies_rows
from themis_server.query.optimizer.search_predicates import is_masked
from themis_server.query.optimizer.searches import SearchSite, unplaced
from themis_server.query.planner.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Filter,
    Modify,
    Result,
    Scan,
    SharedSearch,
    Unnest,
    Variable,
)
from themis_server.query.store import Grouping
from themis_server.query.tree import Expansion, Match, Node
from themis_server.query.walk import children, map_children, nodes


class Counting(NamedTuple):
    """How counts stand in for the documents of a loop."""

    groupings: tuple[Grouping, ...]
    """Each gives rows, in which the attributes of the others are null."""
    decided: Sequence[Node]
    """The filters that the counted rows pass. They run only if the rows have all the attributes that they use."""


def share_text_searches(steps: Steps, repeats: bool) -> Steps:
    """Search fusion: subqueries with the same SEARCH and filters get their page, total and facets from one search.

    It matches once, tests the filters once on the codes of a column file, and counts those codes. In a cluster, that
    takes one round.

    >>> explain(
    ...     'RETURN [(FOR u IN users SEARCH MATCH_TEXT(u.bio, "fox") COLLECT WITH COUNT INTO n RETURN n), '
    ...     '(FOR u IN users SEARCH MATCH_TEXT(u.bio, "fox") COLLECT age = u.age RETURN age)]'
    ... )
      FOR u IN users                             about 1 row; full-text search on bio, only bio; shared with other loops
        FILTER MATCH_TEXT([u.bio], "fox", null)  about 1 row
        COLLECT AGGREGATE n = COUNT()            about 1 row
        RETURN n                                 about 1 row
      FOR u IN users                             about 1 row; full-text search on bio, only age, bio; shared with other loops
        FILTER MATCH_TEXT([u.bio], "fox", null)  about 1 row
        COLLECT age = u.age                      about 1 row
        RETURN age                               about 1 row
    RETURN [rows_above, rows_above]              about 1 row

    Does not apply to subqueries in a loop or beside a write, or if their filters differ.
    """  # noqa: E501
    if repeats or len(sites := list(_sites(steps))) < 2:
        return steps
    if any(isinstance(node, Modify) for step in steps for node in nodes(step)):
        return steps
    alike: dict[tuple[int, str], list[SearchSite]] = {}
    for site in sites:
        alike.setdefault((site.scan.collection.id, _signature(site)), []).append(site)
    shared: dict[int, SharedSearch] = {}
    for some in alike.values():
        groupings = tuple(dict.fromkeys([each for one in map(counting_of, some) if one for each in one.groupings]))
        if len(some) > 1 and groupings:
            shared |= {id(site.scan): SharedSearch(some[0].scan.variable.id, groupings) for site in some}

    def marked(node: Node) -> Node:
        if isinstance(node, Scan) and node.fulltext is not None and id(node) in shared:
            return replace(node, fulltext=replace(node.fulltext, shared=shared[id(node)]))
        return map_children(node, marked)

    return map_children(Block(steps=steps), marked).steps if shared else steps


def _sites(steps: Steps) -> Iterator[SearchSite]:
    """Yield the text searches that start at most once, in some steps and their subqueries."""
    for at, step in enumerate(steps):
        if isinstance(step, Scan) and step.fulltext is not None and step.key is None:
            yield SearchSite(step, steps[at + 1 :])
        elif isinstance(step, Unnest) or not multiplies_rows(step):
            yield from _nested_sites(step)
        if multiplies_rows(step):
            return


def _nested_sites(node: Node) -> Iterator[SearchSite]:
    if isinstance(node, Block):
        yield from _sites(node.steps)
    else:
        for child in [node.of] if isinstance(node, Expansion | Match) else children(node):
            yield from _nested_sites(child)


def _signature(site: SearchSite) -> str:
    """Return the filters in a form that is equal for equal ones. It is text, because `1 == True` in Python."""

    def renamed(node: Node) -> Node:
        return Variable(-1, "") if node == unplaced(site.scan.variable) else map_children(node, renamed)

    return repr([renamed(unplaced(one)) for one in site.filters])


def counting_of(site: SearchSite) -> Counting | None:
    """Return how postings and column files can stand in for the documents of a text search; None if they cannot."""
    if not (by_text := decided_filters(site)):
        return None
    unfiltered = _needs(site, by_text)
    if unfiltered.entity or unfiltered.whole or not all(map(is_plain, unfiltered.fields)):
        return None
    facets = site.consumer.groupings if isinstance(site.consumer, Result) else ()
    if unfiltered.fields and not (facets or isinstance(site.consumer, Collect)):  # nothing else is worth a column file
        return None
    masked = [*by_text, *[one for one in site.filters if is_masked(site, one)]]
    names = _needs(site, masked).fields
    is_decided = len(masked) == len(site.body) and bool(_needs(site, ()).fields - names)
    if is_decided and facets and names == {name for grouping in facets for name in grouping.names}:
        return Counting(facets, masked)
    return Counting((Grouping(tuple(sorted(names))),), masked)


def _needs(site: SearchSite, decided: Sequence[Node]) -> Projection:
    """Return what is used of the document, apart from some filters."""
    skipped = set(map(id, decided))
    steps = [step for step in site.following if not (isinstance(step, Filter) and id(step.condition) in skipped)]
    return projections_of([use for step in steps for use in variable_uses(step)]).get(
        site.scan.variable.id, Projection()
    )
