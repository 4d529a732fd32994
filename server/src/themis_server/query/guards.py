"""Evaluates constant expressions during planning. A result that depends on bind parameters becomes a guard.

A cached plan is used only for parameters that give all its guards the same results. So there is a plan for each
combination of outcomes, such as which optional filters are present, and not for each value.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping
from random import Random
from types import SimpleNamespace
from typing import Any, Final, TypeVar, cast

from themis_server.query.codegen.compiler import compile_plan
from themis_server.query.errors import QueryError
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.planner.conversions import split_conversion
from themis_server.query.planner.inline_checks import can_inline
from themis_server.query.planner.parameters import Guard, Parameters
from themis_server.query.planner.steps import Block, CollectionName, Parameter, Result, Variable
from themis_server.query.run import Run
from themis_server.query.store import Store
from themis_server.query.tree import Binary, Call, Current, Element, Node, Quantified
from themis_server.query.walk import nodes

T = TypeVar("T", bound=Hashable)

_FUNCTIONS: Final = frozenset(
    {"IS_NULL", "IS_BOOL", "IS_NUMBER", "IS_STRING", "IS_ARRAY", "IS_OBJECT", "TYPENAME", "NOT_NULL", "HAS"}
    | {"TO_BOOL", "TO_NUMBER", "TO_STRING", "TO_ARRAY", "LENGTH", "CHAR_LENGTH", "LOWER", "UPPER", "TRIM", "CONCAT"}
    | {"ATTRIBUTES", "FIRST", "LAST", "POSITION", "CONTAINS", "STARTS_WITH"}
)
"""Functions that are cheap enough for every request, and need neither the store nor the time."""
_GUARDS_MAX: Final = 256
_STORE: Final = cast(Store, SimpleNamespace(namespace=""))
_RUN: Final = Run(_STORE, now_ms=0, random=Random(), fails_on_warning=True)


class ConstantEvaluator:
    """Implements `optimizer.simplification.Constants` for the parameters of one statement."""

    def __init__(self, parameters: Parameters) -> None:
        self._parameters = parameters

    def decide(self, node: Node, outcome: Callable[[Any], T]) -> T | None:
        """Return a function of an expression's value; None if it is not constant, warns or fails."""
        if not all(map(_is_evaluable, nodes(node))):
            return None
        program = compile_plan(Block(steps=(Result(value=node),)), is_inline=True)

        def guard(params: Mapping[str, Any]) -> T | None:
            try:
                return outcome(next(program(_RUN, params)))
            except (QueryError, NeedsWorker):  # left to the query, which may never evaluate it
                return None

        if any(isinstance(one, Parameter) for one in nodes(node)):
            return self._parameters.decide((repr(node), outcome), guard)
        return guard({})


def constant_value(run: Run, params: Mapping[str, Any], block: Block, *, is_inline: bool) -> Any:
    """Implement `planner.constants.BlockEvaluator`; raises `NeedsWorker` if it is inline and may take long."""
    if is_inline and not can_inline(block):
        raise NeedsWorker
    strict = Run(run.store, now_ms=run.now_ms, random=run.random, fails_on_warning=True)
    return next(compile_plan(block, is_inline=is_inline)(strict, params))


def _is_evaluable(node: Node) -> bool:
    if isinstance(node, Binary | Quantified):
        return node.operator not in ("=~", "!~")
    if form := split_conversion(node)[1]:  # IDs depend on the namespace
        return all([one.kind != "id" and not one.is_address for one in form])
    if isinstance(node, Call):
        return node.name in _FUNCTIONS
    return not isinstance(node, Variable | Block | CollectionName | Current | Element)


class PlanVariants:
    """Tells apart the plans of one statement, by the embedded parameters and the guards of them all."""

    def __init__(self, names: frozenset[str], guards: Mapping[Hashable, Guard]) -> None:
        self._names = names
        self._guards = guards

    def including(self, parameters: Parameters) -> PlanVariants:
        """Return variants that also cover a new plan. If they are others, the earlier plans are no longer found."""
        if parameters.fixed <= self._names and parameters.guards.keys() <= self._guards.keys():
            return self
        earlier = self._guards if len(self._guards) < _GUARDS_MAX else {}
        return PlanVariants(self._names | parameters.fixed, {**earlier, **parameters.guards})

    def key(self, statement: tuple[Any, ...], params: Mapping[str, Any]) -> tuple[Any, ...]:
        """Extend a statement's cache key. Values are added as text, because `[True] == [1]`."""
        if not self._guards and not self._names:
            return statement
        return self, *[repr(params[name]) for name in self._names], *[guard(params) for guard in self._guards.values()]


ONE_VARIANT: Final = PlanVariants(frozenset(), {})
