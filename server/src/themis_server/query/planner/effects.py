"""Which steps and expressions have effects or can fail. Every optimizer rule obeys the same two constraints:

- What `has_effect` is evaluated for exactly the rows that reach it as the query is written.
- What `may_fail` may be evaluated for fewer rows. For any other row its error must be caught (see `Speculative`,
  `Deferred` and `ExpressionWriter.attempted`), because an earlier filter or loop may be its guard.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar, copy_context
from typing import Final, TypeVar

from themis_server.query.planner.analysis import is_infallible
from themis_server.query.planner.conversions import split_conversion
from themis_server.query.planner.steps import (
    AggregateCall,
    Deferred,
    Forced,
    GraphSearch,
    Modify,
    OrderingCheck,
    Parameter,
    ScriptStatement,
    Speculative,
    Subplan,
    Unnest,
    Window,
)
from themis_server.query.tree import Array, Binary, Call, Expansion, Literal, Node, Quantified, Spread
from themis_server.query.walk import children, nodes

T = TypeVar("T")

_ASSERTIONS: Final = frozenset({"ASSERT", "WARN", "FAIL"})
_DYNAMIC_CALLS: Final = frozenset({"CALL", "APPLY"})
_DECIMAL_FUNCTIONS: Final = frozenset(
    {"DECIMAL_ADD", "DECIMAL_SUB", "DECIMAL_MUL", "DECIMAL_DIV", "DECIMAL_ROUND", "DECIMAL_SUM"}
    | {"DECIMAL_COMPARE", "DECIMAL_STRING", "TO_DECIMAL"}
)
_FAILING_FUNCTIONS: Final = (
    _ASSERTIONS
    | _DYNAMIC_CALLS
    | _DECIMAL_FUNCTIONS
    | {"COLLATION_KEY", "MERGE_RECURSIVE", "POINTS", "RANGE", "REPEAT", "REPLACE_NTH", "SLEEP"}
    | {"HIGHLIGHT", "MATCH_TEXT"}
    | {"LEVENSHTEIN_DISTANCE", "LEVENSHTEIN_MATCH", "NGRAM_SIMILARITY", "NGRAM_POSITIONAL_SIMILARITY"}
)
"""All others answer invalid arguments with a warning."""
_WARNING_OPERATORS: Final = frozenset({"+", "-", "*", "/", "%", "=~", "!~"})


_warnings_fail: Final = ContextVar("warnings_fail", default=False)


def with_failing_warnings(is_strict: bool, plan: Callable[[], T]) -> T:
    """Plan a statement, given its `fail_on_warning`. An interruption cannot leave the copied context behind."""
    context = copy_context()
    context.run(_warnings_fail.set, is_strict)
    return context.run(plan)


def let_warnings_fail() -> None:
    """Within `with_failing_warnings`: the statement has turned out to write, which makes it strict too."""
    _warnings_fail.set(True)


def warnings_fail() -> bool:
    """Whether the statement that is being planned writes, or has `fail_on_warning`."""
    return _warnings_fail.get()


def has_effect(node: Node) -> bool:
    """Whether a step or expression has an assertion, a statement of a script, or a subquery that writes."""
    return any(_is_assertion(one) or (isinstance(one, Modify) and one is not node) for one in nodes(node))


def _is_assertion(node: Node) -> bool:
    if not isinstance(node, Call):
        return isinstance(node, OrderingCheck | ScriptStatement)
    name = node.name
    if name in _DYNAMIC_CALLS and isinstance(called := node.arguments[0], Literal):
        name = str(called.value).upper()
    return name in _ASSERTIONS or name in _DYNAMIC_CALLS


def may_fail(*parts: Node) -> bool:
    """Whether steps or expressions end the query for some values, other than by exhausting its time or memory."""
    pending, is_strict = list(parts), warnings_fail()
    while pending:
        if not isinstance(node := pending.pop(), Literal | Speculative | Deferred):
            if _raises(node) or (is_strict and _warns(node)):
                return True
            pending += children(node)
    return False


def _raises(node: Node) -> bool:
    match node:
        case Call("TOKENS" | "WORDS", (_, analyzer, *_)) | Call("PHRASE", (_, _, *_, analyzer)):
            return not isinstance(analyzer, Literal)
        case Call(name) | AggregateCall(_, name):
            return name in _FAILING_FUNCTIONS
        case Unnest(_, Array() | Subplan() | Expansion() | Binary("..") | Parameter(_, "list") | Call("TO_ARRAY")):
            return False
        case GraphSearch(edge_weight=None, low=low, high=high) | Binary("..", low, high):
            return not (isinstance(low, Literal) and isinstance(high, Literal))
    return isinstance(node, Unnest | GraphSearch | Window | Modify | Forced)


def _warns(node: Node) -> bool:
    if isinstance(node, Call):
        return not (
            node.name in ("ROW_KEY", "ROW_KEYS") or split_conversion(node)[1] or is_infallible(Call(node.name, ()))
        )
    if isinstance(node, Binary | Quantified):
        return node.operator in _WARNING_OPERATORS
    return isinstance(node, Spread | GraphSearch)


def reads_digits(node: Node) -> bool:
    """Whether a node itself tells apart equal numbers by their trailing zeros, which an index does not."""
    match node:
        case Call(name) | AggregateCall(_, name):
            return name in _DECIMAL_FUNCTIONS or name in _DYNAMIC_CALLS
    return False
