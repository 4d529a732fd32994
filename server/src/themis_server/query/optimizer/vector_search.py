"""The first documents in the order of how near their vectors are to one, without reading all of them."""

from __future__ import annotations

from typing import Final
from typing import Literal as OneOf

import msgspec

from themis_server.query.planner.analysis import is_pure, used_in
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
"""Functions that compare vectors, and whether the nearest has the greatest value."""
_APPROXIMATE: Final = "APPROX_"


def nearest_first(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """`SORT COSINE_SIMILARITY(d.vector, @wanted) DESC LIMIT 10`, also with a LET between: read the nearest first."""
    first = steps[0]
    if is_nested or not isinstance(first, Scan) or first.key is not None or first.index_range is not None:
        return steps
    computed: dict[int, Node] = {}
    for step in steps[1:]:
        match step:
            case Compute(variable, value):
                computed[variable.id] = value
            case Filter():
                pass
            case Sort(keys=(key,), limit=limit) if limit is not None:
                # The nearest are read with nulls last, which an ascending key has only if it is guarded.
                sorted_by = key.value if key.descending else unguarded(key.value)
                if sorted_by is None:
                    return steps
                compared = computed.get(getattr(sorted_by, "id", 0), sorted_by)
                nearest = _nearest(compared, first, limit, descends=key.descending)
                return steps if nearest is None else (msgspec.structs.replace(first, knn=nearest), *steps[1:])
            case _:
                return steps
    return steps


def _nearest(compared: Node, scan: Scan, limit: int, *, descends: bool) -> KnnSearch | None:
    if not isinstance(compared, Call) or compared.name not in _METRICS:
        return None
    metric, is_greatest = _METRICS[compared.name]
    one, other, *rest = compared.arguments
    options = None
    if compared.name.startswith(_APPROXIMATE):
        options = rest[0] if rest else Literal(None)
        if used_in(options) or not is_pure(options):
            return None
    for vector, to in ((one, other), (other, one)):
        match vector:
            case Attribute(of, name) if of == scan.variable and descends == is_greatest:
                if not used_in(to) and is_pure(to):
                    return KnnSearch(attribute=name, target=to, metric=metric, limit=limit, options=options)
    return None
