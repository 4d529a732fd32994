"""Finds the filters and sort keys after a search that a column file can decide."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple

from themis_server.indexes.paths import path_step
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.optimizer.fulltext_search import analyzes_text, scoring_of
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.searches import SearchSite, unplaced
from themis_server.query.planner.analysis import conjuncts, is_pure, needs_element
from themis_server.query.planner.effects import may_fail, with_failing_warnings
from themis_server.query.planner.steps import Parameter, Variable
from themis_server.query.tree import (
    MIRRORED,
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Node,
    Spread,
    Unary,
)
from themis_server.query.walk import children, map_children, nodes

_QUIET_FUNCTIONS: Final = frozenset({"WORDS", "TYPENAME"})
"""They never warn, although `effects` assumes that they may."""

_TYPE_TESTS: Final = frozenset({"IS_NULL", "IS_BOOL", "IS_NUMBER", "IS_STRING", "IS_ARRAY", "IS_LIST", "IS_OBJECT"})
_LENGTH: Final = Array(items=())

Keys = tuple[Literal | Parameter | Array, ...]
"""The steps of a path. The empty array stands for the number of elements."""


class PathPredicate(NamedTuple):
    """A condition on a variable, which stands for the value at one path or the array of the values at several."""

    paths: Sequence[Keys]
    condition: Node


class SearchOrder(NamedTuple):
    """The leading keys of a top-k sort that a text search can order its matches by."""

    keys: Sequence[tuple[Keys | None, bool]]
    """The path of each, and whether it descends. That of `_key` and `_id` is empty, and that of the score None."""
    is_complete: bool
    score: Node | None
    group: Keys | None


def path_predicates(site: SearchSite, value: Variable, vectors: str = "") -> Iterator[PathPredicate]:
    """Yield the predicates that may be tested on any value. Those on the path spelled `vectors` are left out."""
    return filter(None, [_path_predicate(site, condition, value, vectors) for condition in site.conditions])


def is_masked(site: SearchSite, condition: Node) -> bool:
    """Whether one of the filters consists of `path_predicates`."""
    value = Variable(-1, "value")
    return condition is without_speculation(condition) and all(
        _path_predicate(site, part, value, "") for part in conjuncts(condition)
    )


def _path_predicate(site: SearchSite, condition: Node, value: Variable, vectors: str) -> PathPredicate | None:
    document = site.scan.variable
    paths = list(dict.fromkeys(_paths(condition, document)))
    values: dict[Keys | None, Node] = {
        keys: Index(value, Literal(at)) if len(paths) > 1 else value for at, keys in enumerate(paths)
    }
    if not paths or not all(_has_column(keys, vectors) for keys in paths):
        return None
    test = _substituted(condition, document, values)
    is_testable = is_pure(test) and site.is_known(test) and not needs_element(test) and _is_quiet(test)
    return PathPredicate(paths, test) if is_testable else None


def compared_operands(condition: Node, value: Variable) -> list[Node] | None:
    """If a predicate is one of `store.Comparisons`, return its operands. Those of an IN are a `Spread`."""

    def is_subject(node: Node) -> bool:
        return node is value or isinstance(node, Current)

    def is_given(*operands: Node) -> bool:
        return not any(is_subject(node) or isinstance(node, Element) for one in operands for node in nodes(one))

    def visit(node: Node) -> Iterator[Node | None]:
        match node:
            case _ if is_given(node):
                pass
            case Binary("&&" | "||") | Unary("!"):
                for child in children(node):
                    yield from visit(child)
            case Binary(operator, left, right) if operator in MIRRORED and is_subject(left) and is_given(right):
                yield right
            case Binary(operator, left, right) if operator in MIRRORED and is_subject(right) and is_given(left):
                yield left
            case Binary("IN" | "NOT IN", left, right) if is_subject(left) and is_given(right):
                yield Spread(value=Expansion(of=right))
            case Call(name, (subject,)) if name in _TYPE_TESTS and is_subject(subject):
                pass
            case Call("IN_RANGE", (subject, low, high, *flags)) if is_subject(subject) and is_given(low, high, *flags):
                yield from (low, high)
            case Match(of, "ANY" | "ALL" | "NONE", None, None, Node() as where) if is_subject(of):
                yield from visit(where)
            case _:
                yield None

    found = list(visit(condition))
    return None if None in found else list({repr(unplaced(one)): one for one in found if one is not None}.values())


def search_order(site: SearchSite) -> SearchOrder | None:
    """Return the order in which a loop needs only its first documents; None if a search cannot give any."""
    if site.sort is None or site.sort.wanted is None:
        return None
    found: list[tuple[Keys | None, bool]] = []
    score, is_complete = None, True
    for key in site.sort.keys:
        match _keys(defined := site.definition(key.value), site.scan.variable):
            case (Literal("_key" | "_id"),):
                found.append(((), key.descending))
                break  # it leaves no ties
            case tuple(keys) if _has_column(keys, ""):
                found.append((keys, key.descending))
            case None if score is None and scoring_of(site, defined) is not None:
                score = defined
                found.append((None, key.descending))
            case _:
                is_complete = False
                break
    group = None if site.sort.group is None or not is_complete else _keys(site.sort.group, site.scan.variable)
    return (
        SearchOrder(found, is_complete, score, group if group and _has_column(group, "") else None) if found else None
    )


def _has_column(keys: Keys, vectors: str) -> bool:
    is_stored = bool(keys) and isinstance(keys[0], Literal) and keys[0].value not in SYSTEM_ATTRIBUTES
    return is_stored and vectors != ".".join([str(getattr(key, "value", "")) for key in keys])


def _keys(node: Node, document: Variable) -> Keys | None:
    key: Literal | Parameter | Array
    match node:
        case Variable(number) if number == document.id:
            return ()
        case Attribute(of, name):
            key = Literal(value=name)
        case Index(of, Literal(str() | int() as given)) if not isinstance(given, bool) and of != document:
            key = Literal(value=path_step(given))
        case Index(of, Parameter(name, "str" | "int" as kind)):
            key = Parameter(name, kind)
        case Call("LENGTH", (Expansion(of, 1, None, None, None, None, None),)):
            key = _LENGTH
        case _:
            return None
    first = _keys(of, document)
    return None if first is None else (*first, key)


def _paths(node: Node, document: Variable) -> Iterator[Keys]:
    """Yield the longest paths through which an expression uses a document."""
    if (keys := _keys(node, document)) is not None:
        yield keys
    else:
        for child in children(node):
            yield from _paths(child, document)


def _substituted(node: Node, document: Variable, values: Mapping[Keys | None, Node]) -> Node:
    return values.get(_keys(node, document)) or map_children(node, lambda one: _substituted(one, document, values))


def _is_quiet(test: Node) -> bool:
    """Whether it neither warns nor fails, also for the values that an earlier filter keeps from it."""

    def plain(node: Node) -> Node:
        found = map_children(node, plain)
        return Array(found.arguments) if isinstance(found, Call) and found.name in _QUIET_FUNCTIONS else found

    return not any(map(analyzes_text, nodes(test))) and not with_failing_warnings(True, partial(may_fail, plain(test)))
