"""Makes a plan safe to run on the node's event loop.

A timer interrupts a query between two Python instructions (`coordinator.inline`), but not within one call of native
code. Those calls are short if their arguments are small. Values share their parts, so a few cheap steps could build one
that takes minutes to encode; sizes are therefore checked wherever they can multiply.
"""

from __future__ import annotations

from typing import Final

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    GraphSearch,
    Group,
    Modify,
    OrderKey,
    Parameter,
    Result,
    Subplan,
    Traversal,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.tree import (
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Match,
    Node,
    Quantified,
)
from themis_server.query.walk import children, nodes

_VALUE_SIZE_MAX: Final = 256 << 10
_SMALL_SIZE_MAX: Final = 2 << 10
"""For sort keys, and the arguments of `QUADRATIC` functions."""
_COPIES_MAX: Final = 16
"""A value that may hold more copies of checked values, documents and parameters is checked itself."""
UNBOUNDED: Final = frozenset(
    {"APPLY", "CALL", "MINHASH", "RANDOM_TOKEN", "RANGE", "REPEAT", "REPLACE_NTH", "SLEEP"}
    | {"=~", "!~", "REGEX_MATCHES", "REGEX_REPLACE", "REGEX_SPLIT", "REGEX_TEST"}
    | {"COLLATION_KEY", "DATE_TIMEZONES", "GEO_AREA", "GEO_CONTAINS", "GEO_EQUALS", "GEO_INTERSECTS"}
)
"""The functions and operators whose native code may take long even for small arguments."""
QUADRATIC: Final = frozenset(
    {"CONCAT_SEPARATOR", "FIND_FIRST", "FIND_LAST", "LTRIM", "PARTITION", "PRODUCT", "RTRIM", "SPLIT", "SUBSTITUTE"}
    | {"TRIM", "GEO_DISTANCE", "GEO_IN_RANGE", "IS_IN_POLYGON"}
)
"""Those in which it may take more than linear time."""
_COMPARISONS: Final = frozenset({"==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "LIKE", "NOT LIKE"})
_SCALAR: Final = _COMPARISONS | {"-", "*", "/", "%", "LENGTH", "FLOOR", "CEIL", "ROUND", "ABS"}
"""The operations whose result is a number or a boolean."""
_SELECTING: Final = frozenset({"MERGE", "KEEP", "UNSET", "FIRST", "LAST", "NTH", "NOT_NULL"})
"""The functions that return no more than their arguments hold."""
_TEXT_COPIES_MAX: Final = 4
"""For CONCAT. Checking its string takes constant time, and may spare the check of an object around it."""


def can_inline(block: Block) -> bool:
    """Whether size checks suffice to make a plan interruptible."""
    return UNBOUNDED.isdisjoint(map(_operation, nodes(block)))


def _operation(node: Node) -> str:
    if isinstance(node, Call):
        return FUNCTIONS[node.name].name
    return node.operator if isinstance(node, Binary | Quantified) else ""


class SizeChecks:
    """The expressions of a plan that are checked, each by its `id()` with the largest size."""

    def __init__(self, block: Block) -> None:
        self.values: dict[int, int] = {}
        self.arguments: dict[int, int] = {}
        """The calls whose arguments are checked together."""
        self._copies: dict[int, int] = {}
        self._unchecked: set[int] = set()
        """The variables that gather many values. They are checked where they are used."""
        self._count(block)

    def _count(self, node: Node) -> int:
        """Return how many copies a value may hold after its check, if it needs one."""
        copies = self._count_unchecked(node)
        return (
            copies
            if copies <= (_TEXT_COPIES_MAX if _operation(node) == "CONCAT" else _COPIES_MAX)
            else self._check(node)
        )

    def _check(self, node: Node, size_max: int = _VALUE_SIZE_MAX) -> int:
        self.values[id(node)] = min(size_max, self.values.get(id(node), size_max))
        return 1

    def _count_unchecked(self, node: Node) -> int:
        match node:
            case Variable(id=variable) | Attribute(Variable(id=variable)) if variable in self._unchecked:
                return self._check(node)
            case Variable(id=variable):
                return self._copies.get(variable, 1)
            case Parameter() | Current() | Element():
                return 1
            case Block(steps):
                counts = [self._count_step(step) for step in steps]
                return counts[-1] if isinstance(steps[-1], Result) else 0
            case Index(of, key):
                self._count(key)
                return self._count(of)
            case Subplan(block):
                if isinstance(result := block.steps[-1], Result) and not result.groupings:
                    self._check(node)
                return self._count(block)  # a FOR takes its rows one by one, unchecked
            case Expansion(of) | Match(of):
                for child in children(node):
                    if self._count(child) > 1 and child is of:  # so that CURRENT counts as one
                        self._check(of)
                return self._check(node)
            case Compute(variable, value) | Unnest(variable, value) | Group(variable, value):
                self._copies[variable.id] = self._count(value)
                return self._check(value, _SMALL_SIZE_MAX) if isinstance(node, Group) else 0
            case OrderKey(value):
                self._count(value)
                return self._check(value, _SMALL_SIZE_MAX)
            case AggregateCall(aggregate=name, value=Node() as value) if "SORTED" in name:
                self._count(value)
                return self._check(value, _SMALL_SIZE_MAX)
        copies = sum(map(self._count, children(node)))
        if isinstance(node, Call):
            if _operation(node) in QUADRATIC or copies > _COPIES_MAX:
                self.arguments[id(node)] = _SMALL_SIZE_MAX if _operation(node) in QUADRATIC else _VALUE_SIZE_MAX
            if _operation(node) == "DOCUMENT":
                return 1  # the read budget limits its result
            if _operation(node) == "POINTS":
                return self._check(node)  # its rows share their tags; a FOR takes them one by one, unchecked
            if _operation(node) not in _SELECTING:
                copies = 2 * max(copies, 1)  # encodings lengthen their arguments
        return 0 if _operation(node) in _SCALAR else copies

    def _count_step(self, step: Node) -> int:
        if isinstance(step, GraphSearch):
            paths = step.variables[2:] if isinstance(step, Traversal) else step.variables
            self._unchecked.update([variable.id for variable in paths])
        if isinstance(step, Collect | Window):
            self._unchecked.update([aggregate.variable.id for aggregate in step.aggregates])
        if isinstance(step, Collect) and step.into is not None:
            self._unchecked.add(step.into.id)
        copies = self._count_unchecked(step)
        if isinstance(step, Modify):
            self._copies[step.new.id] = copies
        return copies
