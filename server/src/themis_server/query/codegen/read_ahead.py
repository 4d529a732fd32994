"""Generates a `ReadAhead` operator, with its copy of the step, before each step that probes for every row."""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from typing import Final

from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.steps import (
    Collect,
    Compute,
    Filter,
    GraphAlgorithm,
    GraphSearch,
    Limit,
    Modify,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
)
from themis_server.query.tree import Array, Call, Literal, Node
from themis_server.query.walk import children, nodes

_REPEATABLE: Final = frozenset({"DOCUMENT", "DATE_NOW", "URN", "NOOPT", "COLLECTION_COUNT", "CURRENT_DATABASE"})
"""Impure functions that may be called speculatively."""
_NO_RESULT: Final = Result(value=Literal(value=None))


def emit_read_ahead(blocks: LoopWriter, at: int) -> None:
    """Generate the operator for the step at a position, if it needs one."""
    write, step = blocks.write, blocks.steps[at]
    if not (write.function.has_looped or isinstance(step, GraphSearch)):
        return
    # A batch evaluates earlier steps ahead of later ones. The filters of a counted scan depend on the scanner's state.
    if any(isinstance(one, Modify) for one in blocks.steps[:at]) or (isinstance(step, Filter) and blocks.counters):
        return
    if steps := _speculated(step, blocks.steps[at + 1 :]):
        operator = write.once(f"ReadAhead(run, {blocks.row_batches()})")
        blocks.pipe("None", f"partial({operator}, {_emit_copy(blocks, steps)})")


def _speculated(step: Step, following: Sequence[Step]) -> tuple[Step, ...]:
    """Return a block that reads what a step reads; empty if that gains nothing, or has effects."""
    steps: tuple[Step, ...] = ()
    match step:
        case Scan(index_range=Node(), key=None):
            steps = (step, _NO_RESULT)
        case GraphAlgorithm():  # it scans all edges once
            pass
        case GraphSearch():
            steps = (step, *_up_to_limit(following), _NO_RESULT)
        case Result() if _probes(step):
            steps = (step,)
        case _ if values := tuple(filter(_probes, filter(None, _expressions(step)))):
            steps = (Result(value=Array(items=values)),)
    return steps if all(map(_is_repeatable, steps)) else ()


def _expressions(step: Step) -> Sequence[Node | None]:
    match step:
        case Compute(_, value) | Unnest(_, value) | Filter(value):
            return [value]
        case Sort(keys):
            return [key.value for key in keys]
        case Collect(groups, aggregates):
            return [*[group.value for group in groups], *[one.value for one in aggregates]]
        case Modify():
            return [step.key, step.document]
    return []


def _up_to_limit(following: Sequence[Step]) -> Sequence[Step]:
    """Return the steps up to a LIMIT that ends a search early, if there is one."""
    for count, step in enumerate(following, 1):
        if isinstance(step, Limit):
            return following[:count]
        if not isinstance(step, Filter | Compute) or not _is_repeatable(step):
            break
    return ()


def _probes(node: Node) -> bool:
    match node:
        case Subplan(once=True):
            return False
        case GraphSearch() | Scan(key=Node()) | Scan(index_range=Node()):
            return True
        case Subplan() if any(isinstance(one, Call) and one.name == "DOCUMENT" for one in nodes(node)):
            return True
    return any(map(_probes, children(node)))


def _is_repeatable(step: Step) -> bool:
    functions = [FUNCTIONS[node.name] for node in nodes(step) if isinstance(node, Call)]
    return all(function.is_pure or function.name in _REPEATABLE for function in functions)


def _emit_copy(blocks: LoopWriter, steps: tuple[Step, ...]) -> str:
    """Generate a `StepCopy` and return its name. It is a program of its own, so each call creates new operators."""
    write, names = blocks.write, blocks.live_names()
    saved = write.program, write.function, write.bindings
    program = write.program = write.function = FunctionBuilder(write.name("e"), "run, batch")
    write.bindings = {variable: copy(binding) for variable, binding in write.bindings.items()}
    write.is_speculative = True
    rows = blocks.branch(steps, f"for _, ({''.join([f'{name}, ' for name in names])}) in batch")
    write.is_speculative = False
    write.program, write.function, write.bindings = saved
    program.functions.append(rows)
    program.line(f"return {rows.name}()")
    blocks.wrapper.functions.append(program)
    return program.name
