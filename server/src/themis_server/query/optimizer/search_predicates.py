"""Finds the filters and sort keys after a search that a column file can decide."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple

from themis_server.indexes.paths import path_step
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.optimizer.fulltext_search import analyzes_text
from themis_server.query.optimizer.searches import SearchSite
from themis_server.query.planner.analysis import is_pure, needs_element
from themis_server.query.planner.effects import may_fail, with_failing_warnings
from themis_server.query.planner.steps import Parameter, Variable
from themis_server.query.tree import Array, Attribute, Call, Index, Literal, Node
from themis_server.query.walk import children, map_children, nodes

_QUIET_FUNCTIONS: Final = frozenset({"WORDS", "TYPENAME"})
"""They never warn, although `effects` assumes that they may."""

Keys = tuple[Literal | Parameter, ...]


class PathPredicate(NamedTuple):
    """A condition on a variable, which stands for the value at one path or the array of the values at several."""

    paths: Sequence[Keys]
    condition: Node


def path_predicates(site: SearchSite, value: Variable, vectors: str = "") -> Iterator[PathPredicate]:
    """Yield the predicates that may be tested on any value. Those on the path spelled `vectors` are left out."""
    document = site.scan.variable
    for condition in site.conditions:
        paths = list(dict.fromkeys(_paths(condition, document)))
        values: dict[Keys | None, Node] = {
            keys: Index(value, Literal(at)) if len(paths) > 1 else value for at, keys in enumerate(paths)
        }
        if not paths or not all(_has_column(keys, vectors) for keys in paths):
            continue
        test = _substituted(condition, document, values)
        if is_pure(test) and site.is_known(test) and not needs_element(test) and _is_quiet(test):
            yield PathPredicate(paths, test)


def tie_breakers(site: SearchSite) -> list[tuple[Keys, bool]] | None:
    """Return the path of each sort key after the first, and whether it descends; None if one is no path.

    The path of `_key` and `_id` is empty.
    """
    found: list[tuple[Keys, bool]] = []
    for key in site.sort.keys[1:] if site.sort else ():
        match _keys(site.definition(key.value), site.scan.variable):
            case (Literal("_key" | "_id"),):
                return [*found, ((), key.descending)]  # it leaves no ties
            case tuple(keys) if _has_column(keys, ""):
                found.append((keys, key.descending))
            case _:
                return None
    return found if site.sort else None


def _has_column(keys: Keys, vectors: str) -> bool:
    is_stored = bool(keys) and isinstance(keys[0], Literal) and keys[0].value not in SYSTEM_ATTRIBUTES
    return is_stored and vectors != ".".join([str(getattr(key, "value", "")) for key in keys])


def _keys(node: Node, document: Variable) -> Keys | None:
    key: Literal | Parameter
    match node:
        case Variable(number) if number == document.id:
            return ()
        case Attribute(of, name):
            key = Literal(value=name)
        case Index(of, Literal(str() | int() as given)) if not isinstance(given, bool) and of != document:
            key = Literal(value=path_step(given))
        case Index(of, Parameter(name, "str" | "int" as kind)):
            key = Parameter(name, kind)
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
