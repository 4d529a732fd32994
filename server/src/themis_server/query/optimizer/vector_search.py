"""Replaces a top-k sort by vector similarity with a nearest-neighbor search."""

from __future__ import annotations

from itertools import takewhile
from typing import Final
from typing import Literal as OneOf

import msgspec

from themis_server.query.optimizer.index_ranges import admits_search, without_unselective_range
from themis_server.query.optimizer.scans import Steps, is_known_before, rewrite_single_scan
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.null_distances import unguarded
from themis_server.query.planner.steps import Compute, Filter, KnnSearch, Scan, Sort, Step
from themis_server.query.tree import Attribute, Call, Literal, Node

_METRICS: Final[dict[str, tuple[OneOf["cosine", "product", "distance"], bool]]] = {
    "COSINE_SIMILARITY": ("cosine", True),
    "APPROX_NEAR_COSINE": ("cosine", True),
    "APPROX_NEAR_INNER_PRODUCT": ("product", True),
    "L2_DISTANCE": ("distance", False),
    "APPROX_NEAR_L2": ("distance", False),
}
"""For each vector function: its metric, and whether greater values are nearer."""
_APPROXIMATE: Final = "APPROX_"


def select_vector_search(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Nearest-neighbor search: for a top-k sort by similarity, read documents nearest first and stop early.

    The similarity may also be assigned by a LET.

    Query:
        FOR u IN users SORT COSINE_SIMILARITY(u.v, [1, 0]) DESC LIMIT 3 RETURN u

    Before:
        FOR u IN users                              about 100 rows; full scan of 100 documents
          SORT COSINE_SIMILARITY(u.v, [1, 0]) DESC  about 3 rows; top-k sort, k = 3
          LIMIT 3                                   about 3 rows
          RETURN u                                  about 3 rows

    After:
        FOR u IN users                              about 3 rows; vector search on v
          SORT COSINE_SIMILARITY(u.v, [1, 0]) DESC  about 3 rows; top-k sort, k = 3
          LIMIT 3                                   about 3 rows
          RETURN u                                  about 3 rows

    Does not apply inside a loop, if the scan is a key lookup, to several sort keys or farthest-first order, to
    nested attributes, or if the query vector is computed after the scan.
    """
    return steps if is_nested else rewrite_single_scan(steps, _with_search)


def _with_search(scan: Scan, following: Steps) -> Scan:
    if not admits_search(scan):
        return scan
    computed: dict[int, Node] = {}
    for step in takewhile(lambda step: not has_effect(step), following):
        match step:
            case Compute(variable, value):
                computed[variable.id] = value
            case Filter():
                pass
            case Sort(keys=(key,), limit=limit) if limit is not None:
                # The search returns nulls last; an ascending key does so only if it is guarded.
                sorted_by = key.value if key.descending else unguarded(key.value)
                if sorted_by is None:
                    return scan
                compared = computed.get(getattr(sorted_by, "id", 0), sorted_by)
                knn = _knn_search(compared, scan, following, limit, descending=key.descending)
                return scan if knn is None else msgspec.structs.replace(without_unselective_range(scan), knn=knn)
            case _:
                return scan
    return scan


def _knn_search(compared: Node, scan: Scan, following: Steps, limit: int, *, descending: bool) -> KnnSearch | None:
    if not isinstance(compared, Call) or compared.name not in _METRICS:
        return None
    metric, is_greatest = _METRICS[compared.name]
    one, other, *rest = compared.arguments
    options = None
    if compared.name.startswith(_APPROXIMATE):
        options = rest[0] if rest else Literal(None)
        if not is_known_before((scan, *following), options):
            return None
    for vector, target in ((one, other), (other, one)):
        match vector:
            case Attribute(of, name) if of == scan.variable and descending == is_greatest:
                if is_known_before((scan, *following), target):
                    return KnnSearch(attribute=name, target=target, metric=metric, limit=limit, options=options)
    return None
