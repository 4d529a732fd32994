"""Projection pushdown (the rule `read-used-attributes`): decode only the parts of documents that a plan uses.

A document that is only returned, also through KEEP, KEEP_PATHS, UNSET or `? :`, is never decoded: its stored JSON is
copied to the result. The rule changes the generated code and not the steps, so EXPLAIN shows the same projection with
the rule disabled:

>>> explain("FOR u IN users FILTER u.age > 30 RETURN u.name")
FOR u IN users       about 100 rows; full scan of 100 documents, only age, name
  FILTER u.age > 30  about 33 rows
  RETURN u.name      about 33 rows

Does not apply to a variable that is used as a whole, for example as the argument of another function.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.planner.analysis import defined_variables, hop_conditions
from themis_server.query.planner.steps import (
    Block,
    GraphSearch,
    Parameter,
    PathSearch,
    Result,
    ScriptStatement,
    Step,
    Subplan,
    Traversal,
    Variable,
)
from themis_server.query.tree import Array, Attribute, Call, Member, Node, Object, Ternary
from themis_server.query.walk import children

_VECTOR_MEASURES: Final = frozenset(
    {"APPROX_NEAR_COSINE", "APPROX_NEAR_INNER_PRODUCT", "APPROX_NEAR_L2"}
    | {"COSINE_SIMILARITY", "L1_DISTANCE", "L2_DISTANCE"}
)


class Use(NamedTuple):
    """A use of a variable: of one `attribute`, of its raw JSON in the result (`is_text`), or of the entire value."""

    variable: int
    attribute: str | None = None
    is_text: bool = False
    is_vector: bool = False
    """Whether the attribute is the argument of a vector function, which does not need the digits of its numbers."""


class Projection:
    """The parts of one variable that are used: attributes, its raw JSON (`text`), or the `whole` value."""

    __slots__ = ("attributes", "exact", "text", "whole")

    def __init__(self) -> None:
        self.attributes: set[str] = set()
        self.exact: set[str] = set()
        """The attributes that are not only used as vectors."""
        self.text = False
        self.whole = False

    @property
    def entity(self) -> bool:
        """Whether the stored entity is needed, for its raw JSON, key or version."""
        return self.text or not self.attributes.isdisjoint(SYSTEM_ATTRIBUTES)

    @property
    def fields(self) -> set[str]:
        """The attributes to decode from the stored JSON."""
        return self.attributes.difference(SYSTEM_ATTRIBUTES)

    @property
    def vectors(self) -> set[str]:
        """The fields whose fractions can be decoded as plain doubles."""
        return self.fields - self.exact


def selects_attributes(call: Call) -> bool:
    """Whether a call only copies some attributes of a variable."""
    match call:
        case Call("KEEP" | "UNSET", (Variable(), *_)) | Call("KEEP_PATHS", (Variable(), Parameter())):
            return True
    return False


def copies_variable(node: Node) -> bool:
    """Whether a value is a variable, or some of its attributes."""
    return isinstance(node, Variable) or (isinstance(node, Call) and selects_attributes(node))


def variable_uses(node: Node, *, is_output: bool = False) -> Iterator[Use]:
    """Yield the variable uses in an expression or block; `is_output`: its value goes into the result unchanged."""
    match node:
        case Attribute(Variable(id=variable), name):
            yield Use(variable, name)
        case Variable(id=variable):
            yield Use(variable, is_text=is_output)
        case Array() | Object() if is_output:
            for child in children(node):
                yield from variable_uses(child, is_output=True)
        case Member(key, value) if is_output:
            yield from variable_uses(key)
            yield from variable_uses(value, is_output=True)
        case Ternary(condition, Node() as then, otherwise) if is_output:
            yield from variable_uses(condition)
            for branch in (then, otherwise):
                yield from variable_uses(branch, is_output=copies_variable(branch))
        case Call():
            yield from _call_uses(node, is_output=is_output)
        case ScriptStatement(Subplan(block), is_last=True):
            yield from variable_uses(block, is_output=True)
        case Subplan(block):
            yield from variable_uses(block, is_output=is_output)
        case Block(steps):
            for step in steps:
                yield from variable_uses(step, is_output=is_output)
        case Result(value, distinct):
            yield from variable_uses(value, is_output=is_output and not distinct)
        case GraphSearch(start=start, low=low, high=high):
            # PRUNE and hop filters use the step's own variables.
            more = node.prune if isinstance(node, Traversal) else node.end if isinstance(node, PathSearch) else None
            weight = node.merging.weight if isinstance(node, Traversal) and node.merging else None
            for part in (start, low, high, more, weight, *hop_conditions(node)):
                if part is not None:
                    yield from variable_uses(part)
        case Step():
            # A step also contains the variables that it defines, which are not uses.
            defined = defined_variables(node)
            for child in children(node):
                yield from (use for use in variable_uses(child) if use.attribute or use.variable not in defined)
        case _:
            for child in children(node):
                yield from variable_uses(child)


def _call_uses(call: Call, *, is_output: bool) -> Iterator[Use]:
    for at, argument in enumerate(call.arguments):
        match argument:
            case Attribute(Variable(id=variable), name) if call.name in _VECTOR_MEASURES:
                yield Use(variable, name, is_vector=True)
            case _:
                yield from variable_uses(argument, is_output=is_output and not at and selects_attributes(call))


def projections_of(uses: Iterable[Use]) -> dict[int, Projection]:
    """Combine uses into a projection per variable."""
    found: dict[int, Projection] = {}
    for variable, attribute, is_text, is_vector in uses:
        projection = found.get(variable)
        if projection is None:
            projection = found[variable] = Projection()
        if attribute is not None:
            projection.attributes.add(attribute)
            if not is_vector:
                projection.exact.add(attribute)
        elif is_text:
            projection.text = True
        else:
            projection.whole = True
    return found
