"""Prepares the scans of a normalized block for expression and partial indexes.

    index   LEFT(name, 3) where total >= 100
    before  FOR d IN c FILTER LEFT(d.name, @n) == @x && d.total > @low
    after   FOR d IN c FILTER LEFT(d.name, 3) == @x && d.total > @low     and the scan may use the index

That plan is guarded by `@n == 3` and `@low >= 100`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import starmap, takewhile
from typing import Any

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.indexing.evaluation import compile_tree
from themis_server.query.indexing.expressions import attributes_of, parse_expression
from themis_server.query.indexing.legacy import may_have_surplus, readable
from themis_server.query.optimizer.implication import implies
from themis_server.query.optimizer.index_fields import absent_value, attribute_path
from themis_server.query.optimizer.predicates import NEGATED, NULL, binary, operands
from themis_server.query.optimizer.scans import Steps, rewrite_scans
from themis_server.query.optimizer.simplification import Constants, Simplifier
from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import (
    Compute,
    Filter,
    GraphSearch,
    PartialIndex,
    Scan,
    Sort,
    Step,
    Unnest,
    Variable,
)
from themis_server.query.tree import MIRRORED, Array, Attribute, Binary, Call, Literal, Name, Node, Unary
from themis_server.query.walk import children, map_children, nodes


def match_expressions(steps: Steps, constants: Constants) -> Steps:
    """Spell indexed expressions as their indexes do."""
    for at, scan in enumerate(steps):
        if isinstance(scan, Scan) and (indexes := [one for one in readable(scan.collection.indexes) if one.inputs]):
            matcher = _ExpressionMatcher(indexes, scan.variable, constants)
            steps = (*steps[: at + 1], *[map_children(step, matcher.respelled) for step in steps[at + 1 :]])
    return steps


def match_partial_indexes(steps: Steps, constants: Constants) -> Steps:
    """Give each scan the partial indexes whose predicates its filters imply."""

    def rewrite(at: int, scan: Scan) -> Scan:
        if not (indexes := [one for one in readable(scan.collection.indexes) if one.where]):
            return scan
        filters = [step for step in takewhile(_is_row_by_row, steps[at + 1 :]) if isinstance(step, Filter)]
        conditions = [one for step in filters for one in operands(step.condition, "&&")]
        usable = [_partial_index(one, conditions, scan.variable, constants) for one in indexes]
        return replace(scan, partial_indexes=tuple(filter(None, usable)))

    return rewrite_scans(steps, rewrite)


def _is_row_by_row(step: Step) -> bool:
    """Whether a row that a later filter drops may as well never reach a step."""
    is_full_sort = isinstance(step, Sort) and step.limit is None
    return (is_full_sort or isinstance(step, Filter | Compute | Unnest | Scan | GraphSearch)) and not has_effect(step)


def _partial_index(
    index: Index, conditions: Sequence[Node], document: Variable, constants: Constants
) -> PartialIndex | None:
    predicate = _predicate(index, document)
    names = set(attributes_of(parse_expression(index.where)))
    relevant = [one for one in conditions if _may_read(one, names, document)]
    if implies(relevant, predicate, document, constants):
        guaranteed = [one for one in relevant if implies([predicate], one, document, constants)]
        return PartialIndex(index, () if may_have_surplus(index) else tuple(guaranteed))
    first = parse_field(index.fields[0])
    if first.each or (absent := absent_value(first)) is None:
        return None
    value = _on(parse_expression(first.expression), document) if first.expression else _path(first.names, document)
    if not _may_read(value, names, document) or all([len(used_variables(one)) == 1 for one in relevant]):
        return None
    is_usable = implies([*relevant, binary(value, "!=", absent)], predicate, document, constants)
    return PartialIndex(index, (), absent) if is_usable else None


def _may_read(node: Node, names: set[str], document: Variable) -> bool:
    if isinstance(node, Attribute) and node.of == document:
        return node.name in names
    return node == document or any([_may_read(child, names, document) for child in children(node)])


def _path(names: Sequence[str], of: Node) -> Node:
    return _path(names[1:], Attribute(of, names[0])) if names else of


def _predicate(index: Index, document: Variable) -> Node:
    return Simplifier().condition(_on(parse_expression(index.where), document))


def _on(node: Node, document: Variable) -> Node:
    """Return the expression of an index for the document in a variable."""
    if isinstance(node, Name):
        return Attribute(document, node.name)
    return replace(map_children(node, lambda child: _on(child, document)), at=0)


def _subjects(node: Node) -> Iterator[Node]:
    """Yield the expressions whose values a predicate tests."""
    match node:
        case Binary("&&" | "||") | Unary("!"):
            for child in children(node):
                yield from _subjects(child)
        case Binary(operator, subject, value) if operator in NEGATED and not used_variables(value):
            yield subject
        case Binary(operator, value, subject) if operator in MIRRORED and not used_variables(value):
            yield subject
        case Call("IN_RANGE", (subject, *_)):
            yield subject
        case _:
            yield node


class _ExpressionMatcher:
    """Finds the expressions of some indexes in those of a query."""

    def __init__(self, indexes: Sequence[Index], document: Variable, constants: Constants) -> None:
        self._constants = constants
        texts = [text for index in indexes for field in index.fields if (text := parse_field(field).expression)]
        trees = [_on(parse_expression(text), document) for text in dict.fromkeys(texts)]
        trees += [one for index in indexes if index.where for one in _subjects(_predicate(index, document))]
        self._patterns = [
            (pattern, tree)
            for tree in trees
            if used_variables(tree) and attribute_path(tree, document) is None
            for pattern in (Simplifier().value(tree), tree)
        ]

    def respelled(self, node: Node) -> Node:
        """Replace what has the same value as an expression of an index by that."""
        for pattern, tree in self._patterns:
            if (pairs := _constant_pairs(node, pattern)) is not None and all(starmap(self._has_value, pairs)):
                return replace(tree, at=node.at)
        return map_children(node, self.respelled)

    def _has_value(self, node: Node, constant: Node) -> bool:
        has_text = _HasText(repr(compile_tree(constant)({})))
        return has_text(node.value) if isinstance(node, Literal) else bool(self._constants.decide(node, has_text))


@dataclass(frozen=True)
class _HasText:
    """Tests for a value of exactly one type: `1` and `1.0` round differently."""

    text: str

    def __call__(self, value: Any) -> bool:
        return repr(value) == self.text


def _constant_pairs(node: Node, pattern: Node) -> list[tuple[Node, Node]] | None:
    """Return what an expression has in place of each constant of a pattern; None if they differ otherwise."""
    if all(isinstance(one, Literal | Array) for one in nodes(pattern)):
        return [(node, pattern)]
    if type(node) is not type(pattern):
        return None
    spellings = [node]
    if isinstance(node, Binary) and (node.operator in MIRRORED or node.operator == "*"):
        spellings.append(binary(node.right, MIRRORED.get(node.operator, "*"), node.left))
    for one in spellings:
        if _root(one) == _root(pattern):
            parts = list(map(_constant_pairs, children(one), children(pattern)))
            if None not in parts:
                return [pair for part in parts for pair in part or ()]
    return None


def _root(node: Node) -> Node:
    return replace(map_children(node, lambda _: NULL), at=0)
