"""Which queries are so small that a node carries them out itself, between two other requests.

They read documents only by key, by an index that leads to few, or those with the nearest vectors. What they make of
them grows no faster than the documents.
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
"""So many values and documents a row may hold: LETs that use each other could make any number of them."""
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
    """Whether a query is as small as that, whatever the values of its parameters."""
    copies: dict[int, float] = {}

    def held(node: Node) -> float:
        """Return how many values an expression puts together at most; without end if it may take long."""
        if isinstance(node, Variable):
            return copies.get(node.id, 1)
        if isinstance(node, Binary):
            is_small = node.operator in _OPERATORS
        elif isinstance(node, Call):
            is_small = node.name in FUNCTIONS and FUNCTIONS[node.name].name in _FUNCTIONS
        else:
            is_small = isinstance(node, _EXPRESSIONS)
        return max(sum(map(held, children(node))), 1) if is_small else math.inf

    for step in block.steps:
        match step:
            case Scan(variable, key=key, build_keys=()) if key is not None:
                held_here = held(key)
            case Scan(index_range=within) if within is not None and within.limit is None:
                held_here = sum(map(held, children(within)))
            case Scan(knn=nearest, build_keys=()) if nearest is not None:
                held_here = sum(map(held, children(nearest)))
            case Compute(variable, value):
                held_here = copies[variable.id] = held(value)
            case Filter() | Sort() | Limit() | Result(distinct=False):
                held_here = sum(map(held, children(step)))
            case _:
                return False
        if held_here > _COPIES_MAX:
            return False
    return True
