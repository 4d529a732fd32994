"""Replaces a top-k sort by vector similarity with a nearest-neighbor search."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final
from typing import Literal as OneOf

from msgspec.structs import replace

from themis_server.query.optimizer.fulltext_search import analyzes_text
from themis_server.query.optimizer.searches import SearchSite, add_searches, unplaced
from themis_server.query.planner.document_paths import stored_path_name
from themis_server.query.planner.null_distances import unguarded
from themis_server.query.planner.steps import KnnSearch, Scan, Step
from themis_server.query.tree import Binary, Call, Literal, Node
from themis_server.query.walk import nodes

_METRICS: Final[dict[str, tuple[OneOf["cosine", "product", "distance"], bool]]] = {
    "COSINE_SIMILARITY": ("cosine", True),
    "APPROX_NEAR_COSINE": ("cosine", True),
    "APPROX_NEAR_INNER_PRODUCT": ("product", True),
    "L2_DISTANCE": ("distance", False),
    "APPROX_NEAR_L2": ("distance", False),
}
"""For each vector function: its metric, and whether greater values are nearer."""
_APPROXIMATE: Final = "APPROX_"


def select_vector_search(steps: tuple[Step, ...], repeats: bool) -> tuple[Step, ...]:
    """Nearest-neighbor search: for a top-k sort by similarity, read documents nearest first and stop early.

    The similarity may also be assigned by a LET, and further sort keys may follow. The search also stops at a bound
    that a filter puts on the similarity, and then needs neither SORT nor LIMIT.

    >>> explain("FOR u IN users SORT COSINE_SIMILARITY(u.v, [1, 0]) DESC LIMIT 3 RETURN u")
    FOR u IN users                              about 3 rows; vector search on v
      SORT COSINE_SIMILARITY(u.v, [1, 0]) DESC  about 3 rows; top-k sort, k = 3
      LIMIT 3                                   about 3 rows
      RETURN u                                  about 3 rows

    Does not apply to farthest-first order, if the query vector depends on the document, or if another collection is
    joined before the sort.
    """
    return add_searches(steps, repeats, _with_search)


def _with_search(site: SearchSite) -> Scan | None:
    # A join may be far cheaper if it starts from the other collection.
    if any(isinstance(step, Scan) for step in site.body):
        return None
    if site.sort is not None:
        key = site.sort.keys[0]
        # The search returns nulls last; an ascending key does so only if it is guarded.
        sorted_by = key.value if key.descending else unguarded(key.value)
        measure = None if sorted_by is None else site.definition(sorted_by)
        if isinstance(measure, Call) and measure.name in _METRICS and key.descending == _METRICS[measure.name][1]:
            return _search_by(site, measure, site.sort.wanted)
    # For a bound alone, a key lookup, a text search or a scan that ends early may read less.
    parts = [site.definition(node) for condition in site.conditions for node in nodes(condition)]
    if site.scan.key or site.has_limit() or any(map(analyzes_text, parts)):
        return None
    measures = [one for one in parts if isinstance(one, Call) and one.name in _METRICS]
    found = (_search_by(site, measure, None, is_exact=True) for measure in measures)
    return next(filter(None, found), None)


def _search_by(site: SearchSite, measure: Call, limit: int | None, *, is_exact: bool = False) -> Scan | None:
    metric, is_greatest = _METRICS[measure.name]
    one, other, *rest = measure.arguments
    options = (rest[0] if rest else Literal(None)) if measure.name.startswith(_APPROXIMATE) and not is_exact else None
    bound = next(_bounds(site, measure, is_greatest=is_greatest), None)
    if not site.is_known(*rest) or (limit is None and bound is None):
        return None
    for vector, target in ((one, site.definition(other)), (other, site.definition(one))):
        if (name := stored_path_name(vector, site.scan.variable)) is not None and site.is_known(target):
            return replace(site.scan, knn=KnnSearch(name, target, metric, limit, options, bound))
    return None


def _bounds(site: SearchSite, measure: Call, *, is_greatest: bool) -> Iterator[Node]:
    """Yield the values beyond which the filters reject a measure."""
    for condition in site.conditions:
        if isinstance(condition, Binary) and condition.operator in ("<", "<=", ">", ">="):
            is_left = condition.operator.startswith(">") == is_greatest
            own, bound = (condition.left, condition.right) if is_left else (condition.right, condition.left)
            compared = own if is_greatest else unguarded(own)
            is_same = compared is not None and unplaced(site.definition(compared)) == unplaced(measure)
            if is_same and site.is_known(bound := site.definition(bound)):
                yield bound
