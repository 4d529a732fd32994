"""Allocates the variables that rewrites add to a plan."""

from __future__ import annotations

from themis_server.query.planner.steps import Block, Variable
from themis_server.query.walk import nodes


class VariableAllocator:
    """Allocates variables whose ids are unused in a plan."""

    def __init__(self, plan: Block) -> None:
        self._last = max([node.id for node in nodes(plan) if isinstance(node, Variable)], default=0)

    def variable(self, name: str) -> Variable:
        """Return a new variable."""
        self._last += 1
        return Variable(id=self._last, name=name)
