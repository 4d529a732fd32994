"""What a plan needs of each document: some attributes, all of it, or only its text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES
from themis_server.query.planner.analysis import made_by
from themis_server.query.planner.steps import Block, GraphSearch, PathSearch, Result, Step, Subplan, Traversal, Variable
from themis_server.query.tree import Array, Attribute, Member, Node, Object
from themis_server.query.walk import children


class Use(NamedTuple):
    """A use of a variable: of an `attribute` of it, of the `text` for an answer, or of the whole value (neither)."""

    variable: int
    attribute: str | None = None
    is_text: bool = False


class Projection:
    """All that is needed of one variable."""

    __slots__ = ("attributes", "text", "whole")

    def __init__(self) -> None:
        self.attributes: set[str] = set()
        self.text = False
        self.whole = False

    @property
    def entity(self) -> bool:
        """Whether the stored entity itself is needed: for its text, its key or its version."""
        return self.text or not self.attributes.isdisjoint(SYSTEM_ATTRIBUTES)

    @property
    def fields(self) -> set[str]:
        """The attributes that have to be read from what was stored."""
        return self.attributes.difference(SYSTEM_ATTRIBUTES)


def variable_uses(node: Node, *, answers: bool = False) -> Iterator[Use]:
    """Yield the uses of variables in an expression or block; `answers`: its value goes into the answer as it is."""
    match node:
        case Attribute(Variable(id=variable), name):
            yield Use(variable, name)
        case Variable(id=variable):
            yield Use(variable, is_text=answers)
        case Array() | Object() if answers:
            for child in children(node):
                yield from variable_uses(child, answers=True)
        case Member(key, value) if answers:
            yield from variable_uses(key)
            yield from variable_uses(value, answers=True)
        case Subplan(block):
            yield from variable_uses(block, answers=answers)
        case Block(steps):
            for step in steps:
                yield from variable_uses(step, answers=answers)
        case Result(value, distinct):
            yield from variable_uses(value, answers=answers and not distinct)
        case GraphSearch(start=start, low=low, high=high):
            # PRUNE uses what the step itself finds.
            more = node.prune if isinstance(node, Traversal) else node.end if isinstance(node, PathSearch) else None
            for part in (start, low, high, more):
                if part is not None:
                    yield from variable_uses(part)
        case Step():
            # The variables that a step makes stand in it, too.
            made = made_by(node)
            for child in children(node):
                yield from (use for use in variable_uses(child) if use.attribute or use.variable not in made)
        case _:
            for child in children(node):
                yield from variable_uses(child)


def projections_of(uses: Iterable[Use]) -> dict[int, Projection]:
    """Put uses together by variable."""
    found: dict[int, Projection] = {}
    for variable, attribute, is_text in uses:
        needs = found.get(variable)
        if needs is None:
            needs = found[variable] = Projection()
        if attribute is not None:
            needs.attributes.add(attribute)
        elif is_text:
            needs.text = True
        else:
            needs.whole = True
    return found
