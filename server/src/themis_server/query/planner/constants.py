"""Evaluates the expressions whose values a plan embeds: limits, options, window bounds and analyzers."""

from __future__ import annotations

from collections.abc import Callable
from math import inf
from typing import Any

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.analysis import is_deterministic, needs_element, used_variables
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Block, Compute, Parameter, Result
from themis_server.query.tree import Array, Bind, Literal, Member, Name, Node, Object
from themis_server.query.walk import nodes

BlockEvaluator = Callable[[Block], Any]
"""Returns the only row of a block that reads no data; raises `QueryError`, also for a warning."""


class ConstantFolder:
    """Evaluates expressions of literals, bind parameters and the variables that are defined by such expressions."""

    def __init__(self, parameters: Parameters, resolve: Callable[[Node], Node], evaluate: BlockEvaluator) -> None:
        self._parameters = parameters
        self._resolve = resolve
        self._evaluate = evaluate
        self.definitions: list[Compute] = []
        """The LETs of the query so far."""

    def __call__(self, node: Node) -> Any:
        """Return the value of an unresolved expression; raises `QueryError`. The usual forms need no compilation."""
        match node:
            case Literal(value) if value == inf:
                raise QueryError(Number.NUMBER_OUT_OF_RANGE, "number too large: the maximum is 1.7e308", node.at)
            case Literal(value):
                return value
            case Bind():
                return self._parameters.raw(node)
            case Array(items) if all(isinstance(item, Literal | Bind) for item in items):
                return list(map(self, items))
            case Object(members) if all(isinstance(member, Member) for member in members):
                return {str(self(one.key)): self(one.value) for one in members if isinstance(one, Member)}
        return self._computed(node)

    def _computed(self, node: Node) -> Any:
        defined = {let.variable.name for let in self.definitions}
        if any(isinstance(one, Name) and one.name not in defined for one in nodes(node)):
            raise _not_constant(node)
        result, lets = Result(value=self._resolve(node)), list[Compute]()
        needed = used_variables(result)
        for let in reversed(self.definitions):
            if let.variable.id in needed:
                lets.insert(0, let)
                needed = needed - {let.variable.id} | used_variables(let.value)
        block = Block(steps=(*lets, result))
        if needed or needs_element(block) or not is_deterministic(block):
            raise _not_constant(node)
        self._parameters.fixed.update([one.name for one in nodes(block) if isinstance(one, Parameter)])
        return self._evaluate(block)


def _not_constant(node: Node) -> QueryError:
    detail = "this value must be a constant, known at planning time; compute it from literals and bind parameters"
    return QueryError(Number.COMPILE_TIME_OPTIONS, detail, node.at)
