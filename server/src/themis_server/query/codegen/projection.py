"""Projection pushdown (the rule `read-used-attributes`): decode only the parts of documents that a plan uses.

A document that is only returned is never parsed; its stored JSON is copied to the result. The rule changes the
generated code and not the steps, so EXPLAIN shows the same projection with the rule disabled:

Query:
    FOR u IN users FILTER u.age > 30 RETURN u.name

Plan:
    FOR u IN users       about 100 rows; full scan of 100 documents, only age, name
      FILTER u.age > 30  about 33 rows
      RETURN u.name      about 33 rows

Does not apply to a variable that is used as a whole, for example as a function argument.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES
from themis_server.query.planner.analysis import defined_variables
from themis_server.query.planner.steps import Block, GraphSearch, PathSearch, Result, Step, Subplan, Traversal, Variable
from themis_server.query.tree import Array, Attribute, Member, Node, Object
from themis_server.query.walk import children


class Use(NamedTuple):
    """A use of a variable: of one `attribute`, of its raw JSON in the result (`is_text`), or of the entire value."""

    variable: int
    attribute: str | None = None
    is_text: bool = False


class Projection:
    """The parts of one variable that are used: attributes, its raw JSON (`text`), or the `whole` value."""

    __slots__ = ("attributes", "text", "whole")

    def __init__(self) -> None:
        self.attributes: set[str] = set()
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
        case Subplan(block):
            yield from variable_uses(block, is_output=is_output)
        case Block(steps):
            for step in steps:
                yield from variable_uses(step, is_output=is_output)
        case Result(value, distinct):
            yield from variable_uses(value, is_output=is_output and not distinct)
        case GraphSearch(start=start, low=low, high=high):
            # PRUNE uses the step's own variables.
            more = node.prune if isinstance(node, Traversal) else node.end if isinstance(node, PathSearch) else None
            for part in (start, low, high, more):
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


def projections_of(uses: Iterable[Use]) -> dict[int, Projection]:
    """Combine uses into a projection per variable."""
    found: dict[int, Projection] = {}
    for variable, attribute, is_text in uses:
        projection = found.get(variable)
        if projection is None:
            projection = found[variable] = Projection()
        if attribute is not None:
            projection.attributes.add(attribute)
        elif is_text:
            projection.text = True
        else:
            projection.whole = True
    return found
