"""Evaluates a subquery or document lookup before a scan if a filter compares an indexed field with it."""

from __future__ import annotations

from functools import partial
from itertools import takewhile
from typing import Final

from msgspec.structs import replace

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.index_ranges import constrains_indexed_field
from themis_server.query.optimizer.predicate_pushdown import push_down_predicates
from themis_server.query.optimizer.predicates import operands, substituted
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import CLOCK, defined_variables, used_variables
from themis_server.query.planner.effects import has_effect, may_fail
from themis_server.query.planner.steps import Compute, Deferred, Filter, Forced, Modify, Scan, Step, Subplan
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Binary, Call, Expansion, Match, Node, Ternary
from themis_server.query.walk import map_children, nodes

_STABLE: Final = frozenset({"DOCUMENT", "COLLECTION_COUNT", "CURRENT_DATABASE", "URN"})
"""Impure functions whose value may be reused until the query writes."""


def hoist_bounds(steps: Steps, variables: VariableAllocator, *, is_nested: bool) -> Steps:
    """Move such values, and the LETs with others that do not depend on the document, into LETs before the scan."""
    if not any(isinstance(step, Compute) or (isinstance(step, Filter) and _reads(step)) for step in steps):
        return steps
    found = placed = push_down_predicates(steps, is_nested)
    before_writes = takewhile(lambda step: not isinstance(step, Modify), placed)
    for at, scan in reversed(list(enumerate(before_writes))):
        if isinstance(scan, Scan):
            body = list(
                takewhile(lambda step: isinstance(step, Filter | Compute) and not has_effect(step), found[at + 1 :])
            )
            hoisted = (*_hoisted(scan, body, variables), *found[at + 1 + len(body) :])
            found = (*found[:at], *_with_deferred_errors(hoisted))
    return steps if found == placed else found


def as_if_hoisted(node: Node) -> Node:
    """For analysis, replace the calls that can be hoisted by pure expressions of the same arguments."""
    found = map_children(node, as_if_hoisted)
    return Call("CONCAT", found.arguments) if isinstance(found, Call) and found.name in _STABLE else found


def _hoisted(scan: Scan, body: list[Step], variables: VariableAllocator) -> list[Step]:
    varying, needed = {scan.variable.id}, set[int]()
    invariant: list[Compute] = []
    for at, step in enumerate(body):
        if isinstance(step, Compute) and _is_invariant(step.value, varying):
            invariant.append(step)
        elif not isinstance(step, Filter):
            varying |= defined_variables(step)
        elif varying.isdisjoint(used_variables(step)):
            break  # it may guard what follows
        elif varying & used_variables(step) == {scan.variable.id}:
            extracted: list[Compute] = []
            condition = _extracted(step.condition, varying, extracted, variables)
            if constrains_indexed_field(scan, condition):
                body[at] = replace(step, condition=condition)
                invariant += extracted
                needed |= used_variables(condition)
    moved: list[Step] = []
    for definition in reversed(invariant):
        if definition.variable.id in needed:
            moved.insert(0, definition)
            needed |= used_variables(definition)
    gone = set(map(id, moved))
    return [*moved, scan, *[step for step in body if id(step) not in gone]]


def _with_deferred_errors(steps: Steps) -> Steps:
    """Make the leading LETs fail only where they are used, because the scan may have no rows that reach them."""
    if not isinstance(let := steps[0], Compute):
        return steps
    later = steps[1:]
    if may_fail(let):
        forced = partial(substituted, old=let.variable, new=Forced(let.variable))
        let, later = replace(let, value=Deferred(let.value)), tuple([map_children(step, forced) for step in later])
    return (let, *_with_deferred_errors(later))


def _extracted(node: Node, varying: set[int], found: list[Compute], variables: VariableAllocator) -> Node:
    """Replace the largest invariant parts that read data by variables, unless an invariant condition may guard them."""
    if not _reads(node):
        return node
    if _is_invariant(node, varying):
        found.append(Compute(variable=variables.variable("bound"), value=node, at=node.at))
        return found[-1].variable
    match node:
        case Subplan() | Ternary() | Expansion() | Match():
            return node
        case Binary("&&" | "||" as operator) if any(
            _is_invariant(one, varying) for one in operands(node, operator)[:-1]
        ):
            return node
    return map_children(node, lambda child: _extracted(child, varying, found, variables))


def _reads(node: Node) -> bool:
    return any(isinstance(one, Subplan) or (isinstance(one, Call) and one.name in _STABLE) for one in nodes(node))


def _is_invariant(node: Node, varying: set[int]) -> bool:
    names = {one.name for one in nodes(node) if isinstance(one, Call)}
    return varying.isdisjoint(used_variables(node)) and all(
        FUNCTIONS[name].is_pure for name in names - _STABLE - {CLOCK}
    )
