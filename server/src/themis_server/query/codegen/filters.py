"""Generates code for FILTER.

A comparison fails at a misordered string only if the row may pass the other conditions. So the outcome depends neither
on their order, nor on whether an index on one of them leaves that row out.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from copy import copy
from itertools import chain, islice
from typing import Final

from themis_server.query.codegen.bindings import DocumentBinding
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.optimizer.predicates import is_ordering
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.optimizer.searches import unplaced
from themis_server.query.planner.analysis import conjuncts, is_pure, used_variables
from themis_server.query.planner.steps import Block, Filter
from themis_server.query.tree import Call, Node
from themis_server.query.walk import children, nodes

_EXCUSES_MAX: Final = 8
"""Each comparison repeats the code of so many later conditions."""


def emit_filter(blocks: LoopWriter, step: Filter) -> None:
    """Generate a `Filter` step."""
    write, condition = blocks.write, step.condition
    blocks.read(condition)
    counters = [blocks.counters[one] for one in used_variables(condition) if one in blocks.counters]
    unless = "".join([f"not {counter}.is_counting and " for counter in counters])
    unless += blocks.matched.get(id(condition), "")
    own = list(conjuncts(condition))
    for at, part in enumerate(own):
        line = f"if {unless}not {write.truth(part)}: continue"
        if operands := _ordered_operands(part):
            later = islice(chain(own[at + 1 :], _later_conditions(blocks, step)), _EXCUSES_MAX)
            _emit_comparison(blocks, line, [one for one in later if _can_excuse(one, operands)])
        else:
            write.function.line(line)


def _later_conditions(blocks: LoopWriter, step: Filter) -> Iterator[Node]:
    for condition in following_conditions((step, *blocks.later_steps()), 0):
        if not any([condition is one for one in blocks.applied_filters]):
            yield from conjuncts(condition)


def _emit_comparison(blocks: LoopWriter, line: str, excuses: Sequence[Node]) -> None:
    write, function = blocks.write, blocks.write.function
    if not excuses:
        function.line(line)
        return
    with function.block("try"):
        function.line(line)
    # What the handler decodes is not decoded for other rows.
    documents = {number: one for number, one in write.bindings.items() if isinstance(one, DocumentBinding)}
    write.bindings.update({number: copy(one) for number, one in documents.items()})
    with function.block("except MisorderedError"):
        blocks.read(*excuses)
        function.line(f"if {' and '.join([f'attempt(lambda: {write.truth(one)}, True)' for one in excuses])}: raise")
        function.line("continue")
    write.bindings.update(documents)


def _ordered_operands(condition: Node) -> list[Node]:
    """Return the data that a condition compares by order."""
    comparisons = filter(is_ordering, nodes(condition))
    return [unplaced(one) for comparison in comparisons for one in children(comparison) if used_variables(one)]


def _can_excuse(condition: Node, operands: Sequence[Node]) -> bool:
    """A later test of the same value's type must not: `find` has one, and fails at a decimal that is stored as text."""
    if not is_pure(condition) or any(isinstance(one, Block) for one in nodes(condition)):
        return False
    tests = [one for one in nodes(condition) if is_ordering(one) or (isinstance(one, Call) and one.name[:3] == "IS_")]
    return not any(unplaced(one) in operands for test in tests for one in children(test))
