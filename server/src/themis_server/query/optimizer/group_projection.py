"""Projection pushdown into `COLLECT ... INTO`."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from themis_server.query.optimizer.count_rewrites import is_length_of
from themis_server.query.planner.steps import Collect, Step, Variable
from themis_server.query.tree import Array, Attribute, Current, Element, Expansion, Index, Literal, Match, Node
from themis_server.query.walk import children, map_children, nodes

_Path = tuple[str, ...]
"""The name of a collected variable, and of its attribute unless it is used whole."""


def project_groups(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Projection pushdown: make `INTO rows` collect only what `rows[*].variable.attribute` reads.

    >>> explain("FOR u IN users COLLECT c = u.city INTO g RETURN [c, g[*].u.name]")
    FOR u IN users                        about 100 rows; full scan of 100 documents, only city, name
      COLLECT c = u.city INTO g = u.name  about 10 rows
      RETURN [c, g]                       about 10 rows

    Does not apply if the array has a use other than such an expansion or `LENGTH(rows)`.
    """
    for at in range(len(steps)):
        step = steps[at]
        if isinstance(step, Collect) and step.into is not None and step.projection is None:
            steps = (*steps[:at], *_project(step, step.into, steps[at + 1 :]))
    return steps


def _project(collect: Collect, rows: Variable, following: tuple[Step, ...]) -> tuple[Step, ...]:
    members = {member.name: member.value for member in collect.members}
    used = dict.fromkeys([path for step in following for path in _used_paths(step, rows)])
    paths = [path for path in used if path and path[0] in members]
    if not paths or len(paths) < len(used):
        return (collect, *following)

    def rewrite(node: Node) -> Node:
        path = _path(node, rows)
        node = map_children(node, rewrite)
        if not path:
            return node
        assert isinstance(node, Expansion)
        assert node.each is not None
        column = Element() if len(paths) == 1 else Index(of=Element(), key=Literal(value=paths.index(path)))
        *accessors, _ = _accessors(node.each)[: -len(path)]
        each: Node = column
        for accessor in reversed(accessors):
            each = replace(accessor, of=each)
        return node.of if isinstance(each, Element) else replace(node, each=each)

    values = [Attribute(of=members[path[0]], name=path[1]) if path[1:] else members[path[0]] for path in paths]
    projection = values[0] if len(values) == 1 else Array(tuple(values))
    return (replace(collect, members=(), projection=projection), *[map_children(step, rewrite) for step in following])


def _used_paths(node: Node, rows: Variable) -> Iterator[_Path]:
    """Yield what each use of the array reads of its elements; an empty path if that is unknown."""
    if isinstance(node, Variable) and node.id == rows.id:
        yield ()
    elif not is_length_of(node, rows):
        inner = list(children(node))
        if path := _path(node, rows):
            yield path
            del inner[0]  # the array itself
        for child in inner:
            yield from _used_paths(child, rows)


def _path(node: Node, rows: Variable) -> _Path:
    """Return the path of `rows[*].variable.attribute`; an empty one for any other expression."""
    match node:
        case Expansion(Variable(id=rows.id), 1, None, None, None, None, Node() as each):
            if not any(isinstance(inner, Current) for inner in nodes(each)):
                match _accessors(each):
                    case [*_, Attribute(name=attribute), Attribute(name=variable), Element()]:
                        return variable, attribute
                    case [*_, Attribute(name=variable), Element()]:
                        return (variable,)
    return ()


def _accessors(node: Node) -> list[Node]:
    """Return a chain of accessors from the outermost down to its operand."""
    chain = [node]
    while isinstance(node, Attribute | Index | Expansion | Match):
        chain.append(node := node.of)
    return chain
