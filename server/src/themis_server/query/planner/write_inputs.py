"""Finds the write operations that use data which an earlier one removes or overwrites.

If only the earlier one were committed, that data would be lost. This is a taint analysis: the taint of a value is the
written collections whose old documents it is derived from.
"""

from __future__ import annotations

from typing import Final

from themis_server.query.planner.analysis import defined_variables
from themis_server.query.planner.steps import Block, Modify, Result, Step, Variable
from themis_server.query.planner.write_analysis import may_read, modifications, only_adds
from themis_server.query.tree import Attribute, Call, Node
from themis_server.query.walk import children

_COUNTS: Final = frozenset({"LENGTH", "COUNT", "COLLECTION_COUNT"})


def overwritten_inputs(block: Block) -> list[tuple[Modify, Modify]]:
    """Return pairs of an operation and an earlier one that destroys its input. A count is not such an input."""
    analysis = _Analysis(block)
    analysis.taint(block)
    return analysis.pairs


class _Analysis:
    def __init__(self, block: Block) -> None:
        self.pairs: list[tuple[Modify, Modify]] = []
        self._changes = {change.collection.name: change for change in modifications(block) if not only_adds(change)}
        self._unwritten = set(self._changes)
        self._variables: dict[int, set[str]] = {}

    def taint(self, node: Node) -> set[str]:
        """Visit a node, and return the taint of its value."""
        operands = [self.taint(child) for child in children(node)]
        taint = {name for name in self._unwritten if may_read(node, name)}.union(*operands)
        match node:
            case Variable():
                return self._variables.get(node.id, set())
            case Call(name) if name in _COUNTS:
                return set()
            case Attribute(_, "_key" | "_id"):
                return {name for name in taint if self._changes[name].kind == "remove"}
            case Block(steps):
                return operands[-1] if isinstance(steps[-1], Result) else set()
            case Modify():
                self.pairs += [(node, self._changes[name]) for name in sorted(taint - self._unwritten)]
                self._variables[node.old.id] = self._unwritten & {node.collection.name}
                self._unwritten.discard(node.collection.name)
            case Step():
                self._variables |= dict.fromkeys(defined_variables(node), taint)
        return taint
