"""What the generators of all expressions share: the names, constants and functions of the program being written."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any

from themis_server.query.codegen.bindings import Binding
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.optimizer.probe_pushdown import Pushdown
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import (
    DerivedValues,
    SharedSearch,
    Spellings,
    Subplan,
)
from themis_server.query.tree import (
    Node,
)
from themis_server.query.walk import nodes


class ProgramWriter(ABC):
    """A program under construction. A generator calls the abstract methods for the operands of its node."""

    def __init__(self, constants: dict[str, Any], *, is_inline: bool) -> None:
        """`constants` become the globals of the program."""
        self.constants = constants
        self.bindings: dict[int, Binding] = {}
        self.program = FunctionBuilder("program", "run, b")
        """The outermost function. Its prologue runs once per execution."""
        self.program.repeats = False
        self.function = self.program
        self.currents: list[str] = []
        """The name of CURRENT in each enclosing expansion."""
        self.elements: list[str] = []
        """The name of `Element` in each enclosing expansion."""
        self.computed: dict[int, str] = {}
        """The names that already hold the values of calls in the current step, by the `id()` of their nodes."""
        self.pushdowns: dict[int, Pushdown] = {}
        """What the probes of each scan carry, by its `id()`."""
        self.scores: dict[int, tuple[Node, str]] = {}
        """By document variable: a call of a scorer, and the name that has its value unless that is None."""
        self.shared_searches: dict[SharedSearch, str] = {}
        """The name of the `SharedCounts` of each."""
        self.scatters = False
        """Whether indexes are read on other nodes."""
        self.reads_ahead = False
        """Whether loops batch their probes."""
        self.batches_points = False
        """Whether they batch their calls of `POINTS`."""
        self.is_speculative = False
        """Whether the current code is the copy of a step that does so."""
        self.cascades = ""
        """The name of a script's `ScriptCascades`, from its first REMOVE on."""
        self.is_inline = is_inline
        self._names = 0

    @abstractmethod
    def value(self, node: Node) -> str:
        """Return the Python expression of a value."""

    @abstractmethod
    def truth(self, node: Node) -> str:
        """Return a Python expression with the AQL truthiness of a value."""

    @abstractmethod
    def rows(self, node: Subplan, *, is_output: bool = False) -> str:
        """Return an expression that iterates over a subquery; `is_output`: its rows are result values."""

    def name(self, kind: str) -> str:
        """Return a fresh Python name."""
        self._names += 1
        return f"{kind}{self._names}"

    def constant(self, value: Any, kind: str = "k") -> str:
        """Add a value to the program's globals and return its name."""
        name = self.name(kind)
        self.constants[name] = value
        return name

    def once(self, expression: str) -> str:
        """Evaluate an expression once per execution, and return the name that holds it."""
        name = self.name("o")
        self.program.prologue(f"{name} = {expression}")
        return name

    def outline(self, write: Callable[[], str], parameters: str = "") -> str:
        """Move an expression into its own function. Return a call of it, or its name if it has parameters."""
        outer, function = self.function, FunctionBuilder(self.name("e"), parameters)
        self.function = function
        function.line(f"return {write()}")
        self.function = outer
        outer.functions.append(function)
        return function.name if parameters else f"{function.name}()"

    def attempted(self, expression: str, fallback: str, *inputs: Node) -> str:
        """Guard the expression of an access path, which evaluates its inputs ahead of the filters that have them."""
        may_decline = any(isinstance(node, Spellings | DerivedValues) for one in inputs for node in nodes(one))
        return f"attempt(lambda: {expression}, {fallback})" if may_decline or may_fail(*inputs) else expression

    def key(self, value: str, *, by_time: bool = True) -> str:
        """Return the Python expression for a hash key that follows AQL equality; else strings are their own keys."""
        name = value if value.isidentifier() else self.name("t")
        again = value if name == value else f"({name} := {value})"
        if by_time:
            other = f"time_key({name}) if {name}.__class__ in PLAIN else key_of({name})"
            return f"({name} if {again}.__class__ is int else {other})"
        return f"({name} if {again}.__class__ in PLAIN else key_of({name}))"
