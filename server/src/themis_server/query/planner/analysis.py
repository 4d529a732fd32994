"""What rules ask of steps and expressions: which variables they make and use, and whether they may be moved."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Gather,
    GraphSearch,
    Modify,
    Parameter,
    Scan,
    Step,
    Traversal,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.tree import Array, Attribute, Binary, Call, Current, Element, Literal, Node, Unary
from themis_server.query.walk import nodes

_COMPARISONS: Final = frozenset({"==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN"})
_QUIET: Final = _COMPARISONS | {"&&", "||", "LIKE", "NOT LIKE"}


def made_by(step: Step) -> frozenset[int]:
    """Return the variables that can be used behind a step because of it."""
    match step:
        case Scan(variable) | Unnest(variable) | Compute(variable):
            return frozenset({variable.id})
        case GraphSearch(variables=variables):
            pruned = step.pruned if isinstance(step, Traversal) else None
            return frozenset({variable.id for variable in (*variables, pruned) if variable is not None})
        case Collect(groups, totals, into):
            found = {group.variable.id for group in groups} | {total.variable.id for total in totals}
            return frozenset(found if into is None else found | {into.id})
        case Window():
            return frozenset({total.variable.id for total in step.aggregates})
        case Modify():
            return frozenset({step.old.id, step.new.id})
        case Gather(variables):
            return frozenset({variable.id for variable in variables})
    return frozenset()


def used_in(node: Node) -> frozenset[int]:
    """Return the variables that a step or an expression uses, those of subqueries in it included."""
    return frozenset({found.id for found in nodes(node) if isinstance(found, Variable)})


def free_in(block: Block) -> frozenset[int]:
    """Return the variables that a block uses and does not make."""
    made: set[int] = set()
    for found in nodes(block):
        if isinstance(found, Step):
            made |= made_by(found)
    return used_in(block) - made


def is_pure(node: Node) -> bool:
    """Whether an expression gives the same value whenever it is evaluated, and changes nothing.

    A search of a graph does not: it may lead into any collection.
    """
    return all(map(_is_pure_itself, nodes(node)))


def is_constant(node: Node) -> bool:
    """Whether an expression follows from literals and parameters alone."""
    return is_pure(node) and not any(isinstance(found, Variable | Block) for found in nodes(node))


def _is_pure_itself(node: Node) -> bool:
    if isinstance(node, Call):
        return FUNCTIONS[node.name].is_pure
    return not node.is_volatile if isinstance(node, Scan) else not isinstance(node, Modify | GraphSearch)


def has_writing_subquery(step: Step) -> bool:
    """Whether a step has a subquery that writes: then no row that would reach it may be left out earlier."""
    return any(isinstance(found, Modify) and found is not step for found in nodes(step))


def is_quiet(node: Node) -> bool:
    """Whether an expression can neither warn nor fail: then it may be tried on what nobody would have asked it of."""
    for found in nodes(node):
        match found:
            case Binary(operator) if operator not in _QUIET:
                return False
            case Binary() | Attribute() | Variable() | Literal() | Parameter() | Array() | Unary("!"):
                pass
            case _:
                return False
    return True


def stands_alone(block: Block) -> bool:
    """Whether a subquery gives the same rows whatever row of the query around it is at hand."""
    return not free_in(block) and is_pure(block) and not any(_refers_outside(block))


def conditions(node: Node) -> Iterator[Node]:
    """Yield the conditions that have to be met together for one to be met."""
    if isinstance(node, Binary) and node.operator == "&&":
        yield from conditions(node.left)
        yield from conditions(node.right)
    else:
        yield node


def only_attribute(condition: Node, variable: int) -> str | None:
    """Return the attribute of a variable that alone decides over a comparison; None if it is no such thing."""
    if not isinstance(condition, Binary) or condition.operator not in _COMPARISONS:
        return None
    names = set()
    for node in nodes(condition):
        match node:
            case Attribute(Variable(id=found), name) if found == variable:
                names.add(name)
            case Variable(id=found) if found == variable:
                pass
            case Literal() | Parameter() | Array():
                pass
            case _ if node is not condition:
                return None
    return names.pop() if len(names) == 1 else None


def _refers_outside(block: Block) -> Iterator[bool]:
    """Yield whether CURRENT, or what stands before accessors, is used: it may be that of an expansion around it."""
    for found in nodes(block):
        yield isinstance(found, Current | Element)
