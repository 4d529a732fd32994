"""Decides whether a query is cheap enough to run inline, on the node's event loop instead of in a worker.

Such a query reads only by key, by a selective index or by vector search, and its output is linear in what it reads.
"""

from __future__ import annotations

import math
from typing import Final

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.steps import (
    Block,
    CollectionName,
    Compute,
    Filter,
    Limit,
    OrderKey,
    Parameter,
    Result,
    Scan,
    Sort,
    Variable,
)
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Index,
    Literal,
    Member,
    Node,
    Object,
    Spread,
    Ternary,
    Unary,
)
from themis_server.query.walk import children

_COPIES_MAX: Final = 256
"""The most values a row may hold. Chained LETs could otherwise grow it exponentially."""
_EXPRESSIONS: Final = (
    Literal,
    Parameter,
    Variable,
    CollectionName,
    Array,
    Object,
    Member,
    Spread,
    Attribute,
    Index,
    Unary,
    Ternary,
    OrderKey,
)
_OPERATORS: Final = frozenset(
    {"&&", "||", "==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "+", "-", "*", "/", "%"}
)  # fmt: skip
_FUNCTIONS: Final = frozenset(
    {"CONCAT", "DOCUMENT", "HAS", "IS_NUMBER", "KEEP", "MERGE", "NOT_NULL", "ROW_KEY", "TYPENAME", "UNSET", "URN"}
    | {"APPROX_NEAR_COSINE", "APPROX_NEAR_INNER_PRODUCT", "APPROX_NEAR_L2", "COSINE_SIMILARITY", "L2_DISTANCE"}
)


def can_inline(block: Block) -> bool:
    """Whether a plan can run inline, for any parameter values."""
    copies: dict[int, float] = {}

    def value_count(node: Node) -> float:
        """Return an upper bound on the values an expression combines; infinite if it may be slow."""
        if isinstance(node, Variable):
            return copies.get(node.id, 1)
        if isinstance(node, Binary):
            is_small = node.operator in _OPERATORS
        elif isinstance(node, Call):
            is_small = node.name in FUNCTIONS and FUNCTIONS[node.name].name in _FUNCTIONS
        else:
            is_small = isinstance(node, _EXPRESSIONS)
        return max(sum(map(value_count, children(node))), 1) if is_small else math.inf

    for step in block.steps:
        match step:
            case Scan(variable, key=key, build_keys=()) if key is not None:
                size = value_count(key)
            case Scan(index_range=within) if (
                within is not None and within.limit is None and not getattr(within, "union", ())
            ):
                size = sum(map(value_count, children(within)))
            case Scan(knn=nearest, build_keys=()) if nearest is not None:
                size = sum(map(value_count, children(nearest)))
            case Compute(variable, value):
                size = copies[variable.id] = value_count(value)
            case Filter() | Sort() | Limit() | Result(distinct=False):
                size = sum(map(value_count, children(step)))
            case _:
                return False
        if size > _COPIES_MAX:
            return False
    return True
