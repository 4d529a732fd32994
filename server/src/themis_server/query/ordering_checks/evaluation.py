"""Evaluates the expressions behind a write under both orders of numeric strings."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final, cast

import msgspec

from themis_server.query.codegen.compiler import compile_plan
from themis_server.query.comparisons.numeric_strings import describe_mismatch
from themis_server.query.errors import MisorderedError, Number, QueryError
from themis_server.query.optimizer import Optimizer
from themis_server.query.optimizer.predicates import is_ordering
from themis_server.query.planner.steps import Block, Parameter, Scan
from themis_server.query.run import Run
from themis_server.query.tree import Array, Binary, Call, Literal, Node, Quantified
from themis_server.query.values.casts import is_numeric_text
from themis_server.query.values.order import equal
from themis_server.query.walk import map_children, nodes

INPUTS: Final = Parameter("#inputs", "list")
"""The inputs of the `OrderingCheck` for the current row."""
_RULES: Final = frozenset(
    {"filter-early", "look-up-by-key", "look-up-by-index", "follow-by-index", "join-by-value", "ask-once"}
    | {"count-groups", "sort-for-limit"}
)


class OrderingComparison(msgspec.Struct, frozen=True):
    """Implements `RowChecker`. Each row of its endless block has the outcomes for the `INPUTS` at that time."""

    block: Block
    is_inline: bool
    has_scans: bool
    bounds: tuple[Literal | Parameter, ...]

    @classmethod
    def of(cls, block: Block, *, is_inline: bool) -> OrderingComparison:
        """Return the checker for a block."""
        operands = [one for node in filter(is_ordering, nodes(block)) for one in nodes(node)]
        bounds = tuple([one for one in operands if isinstance(one, Literal | Parameter)])
        return cls(block, is_inline, any(isinstance(one, Scan) for one in nodes(block)), bounds)

    def has_decimal_bound(self, params: Mapping[str, Any]) -> bool:
        """Whether a constant in a comparison is a numeric string."""
        values = [one.value if isinstance(one, Literal) else params.get(one.name) for one in self.bounds]
        return any([isinstance(value, str) and is_numeric_text(value) for value in values])

    def start(self, run: Run, params: Mapping[str, Any]) -> Callable[[list[Any]], None]:
        """Compile the block, which few executions need, and return the check of one row."""
        block = Optimizer(_RULES).optimize(map_children(self.block, _hidden_from_indexes))
        program, values = compile_plan(block, is_inline=self.is_inline), dict(params)
        by_type, by_value = run.silent_copy(), run.silent_copy()
        by_value.orders_by_value = True
        actual, intended = program(by_type, values), program(by_value, values)

        def check(inputs: list[Any]) -> None:
            values[INPUTS.name] = inputs
            by_type.random.seed(0)
            by_value.random.seed(0)
            outcomes = next(actual)
            try:
                is_same = equal(outcomes, next(intended))
            except QueryError as error:  # such as an ASSERT that holds only by type
                raise _misordered_write(by_value) from error
            if not is_same:
                raise _misordered_write(by_value)

        return check


def _hidden_from_indexes(node: Node) -> Node:
    """An index orders by type."""
    found = map_children(node, _hidden_from_indexes)
    if isinstance(found, Binary) and is_ordering(found):  # its generated code would compare two strings directly
        found = Quantified("ALL", None, cast(Any, found.operator), Array((found.left,)), found.right, at=node.at)
    return Call("NOEVAL", (found,), at=node.at) if is_ordering(node) else found


def _misordered_write(run: Run) -> QueryError:
    assert run.mismatch is not None
    return MisorderedError(
        Number.INVALID_ARITHMETIC_VALUE,
        f"a write or its result depends on a comparison in which {describe_mismatch(*run.mismatch)}. "
        "If you mean that order, give the AQL write OPTIONS {compareByType: true}",
    )
