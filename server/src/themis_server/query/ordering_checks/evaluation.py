"""Evaluates the expressions behind a write under both orders of numeric strings."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final

import msgspec

from themis_server.query.codegen.compiler import compile_plan
from themis_server.query.errors import MisorderedWriteError, Number, QueryError
from themis_server.query.execution.numeric_strings import describe_mismatch
from themis_server.query.optimizer import Optimizer
from themis_server.query.planner.steps import Block, Parameter
from themis_server.query.run import Run
from themis_server.query.tree import Binary, Call, Node, Quantified
from themis_server.query.values.order import equal
from themis_server.query.walk import map_children

INPUTS: Final = Parameter("#inputs", "list")
"""The inputs of the `OrderingCheck` for the current row."""
_RULES: Final = frozenset(
    {"filter-early", "look-up-by-key", "look-up-by-index", "follow-by-index", "join-by-value", "ask-once"}
    | {"count-groups", "sort-for-limit"}
)


def is_ordering(node: Node) -> bool:
    """Whether a node itself tests which of two values is greater."""
    if isinstance(node, Binary | Quantified):
        return node.operator in ("<", "<=", ">", ">=")
    return isinstance(node, Call) and node.name == "IN_RANGE"


class OrderingComparison(msgspec.Struct, frozen=True):
    """Implements `RowChecker`. Each row of its endless block has the outcomes for the `INPUTS` at that time."""

    block: Block
    is_inline: bool
    has_scans: bool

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
    return Call("NOEVAL", (found,), at=node.at) if is_ordering(node) else found


def _misordered_write(run: Run) -> QueryError:
    assert run.mismatch is not None
    return MisorderedWriteError(
        Number.INVALID_ARITHMETIC_VALUE,
        f"a write depends on a comparison in which {describe_mismatch(*run.mismatch)}. "
        "If you mean to order by type, give the write OPTIONS {compareByType: true}",
    )
