"""The index ranges that hold every row which some policies admit, for reads that have no plan."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from themis_server.indexes.secondary.entries import KEY, Field, Index, IndexCondition, Span, parse_field, spans
from themis_server.query.errors import QueryError
from themis_server.query.indexing.evaluation import compile_tree
from themis_server.query.policies.compiled import CompiledRestriction
from themis_server.query.policies.conditions import DOCUMENT, Condition
from themis_server.query.tree import Attribute, Binary, Call, Name, Node
from themis_server.query.walk import nodes
from themis_server.storage.keys import after_prefix


class PolicyRange(NamedTuple):
    """A span of the index with some number."""

    number: int
    span: Span
    is_one_entry: bool
    """Whether its documents have the same entry, and so are in uuid order."""


class _Equality(NamedTuple):
    field: Field
    value: Node
    is_list: bool = False


@lru_cache(512)
def policy_ranges(rows: CompiledRestriction, indexes: tuple[Index, ...]) -> tuple[PolicyRange, ...] | None:
    """Return ranges with all visible rows, and maybe others; None if the collection must be scanned."""
    found: list[PolicyRange] = []
    for rule in rows.policies.readers:
        if rule.where is None:
            return None
        if rows.admits_nothing(rule.where):
            continue
        if (equalities := _necessary(rule.where.tree, lambda field: _index_on(field, indexes) is not None)) is None:
            return None
        for field, value, is_list in equalities:
            if isinstance(value, Name) and rows.attributes[value.name] is None:
                continue
            index = _index_on(field, indexes)
            assert index is not None
            try:
                given = compile_tree(value)(rows.attributes)
            except QueryError:
                return None
            allowed = (given if given.__class__ is list else []) if is_list else [given]
            if (some := spans(index, IndexCondition([allowed]))) is None:
                return None
            entries = {index.encode(one) for one in allowed} if len(index.fields) == 1 else set()
            found += [
                PolicyRange(index.number, span, span.start in entries and span.end == after_prefix(span.start))
                for span in some
            ]
    return tuple(dict.fromkeys(found))


def index_advice(where: Condition, indexes: Sequence[Index]) -> str | None:
    """Return what to do so that reads under a condition need not scan; None if nothing is missing."""
    is_computed = any([name in index.inputs for index in indexes for name in where.fields])
    if not where.fields or is_computed or _necessary(where.tree, lambda one: _is_served(one, indexes)) is not None:
        return None
    if (wanted := _necessary(where.tree, lambda _: True)) is None:
        return "only an equality or IN on an attribute can use an index"
    paths = [".".join(one.field.names) + "[*]" * one.field.each for one in wanted if not _is_served(one.field, indexes)]
    return "create " + " and ".join([f"an index that begins with {path}" for path in dict.fromkeys(paths)])


def _is_served(field: Field, indexes: Sequence[Index]) -> bool:
    return field == Field((KEY,)) or _index_on(field, indexes) is not None


def _index_on(field: Field, indexes: Sequence[Index]) -> Index | None:
    """Return the shortest index that begins with a field, and has entries for all documents with a value there."""
    usable = [
        index
        for index in indexes
        if not (index.is_geo or index.where or (index.sparse and len(index.fields) > 1))
        and parse_field(index.fields[0]) == field
        and not any([parse_field(other).each for other in index.fields[1:]])
    ]
    return min(usable, key=lambda index: len(index.fields), default=None)


def _necessary(node: Node, is_usable: Callable[[Field], bool]) -> list[_Equality] | None:
    """Return equalities of which one holds wherever a condition does."""
    match node:
        case Binary("&&", left, right):
            return _necessary(left, is_usable) or _necessary(right, is_usable)
        case Binary("||", left, right):
            one, other = _necessary(left, is_usable), _necessary(right, is_usable)
            return one and other and one + other
    return next(([one] for one in _equalities(node) if is_usable(one.field)), None)


def _equalities(node: Node) -> Iterator[_Equality]:
    if isinstance(node, Binary) and node.operator in ("==", "IN"):
        is_in = node.operator == "IN"
        if (path := _path(node.left)) and _is_given(node.right):
            yield _Equality(Field(path), node.right, is_in)
        if (path := _path(node.right)) and _is_given(node.left):
            yield _Equality(Field(path, each=is_in), node.left)


def _path(node: Node) -> tuple[str, ...] | None:
    if isinstance(node, Attribute):
        return None if (path := _path(node.of)) is None else (*path, node.name)
    return () if isinstance(node, Name) and node.name == DOCUMENT else None


def _is_given(node: Node) -> bool:
    """Whether it is the same for all rows. With a date function, a comparison would cast the attribute to a time."""
    return not any(
        (isinstance(one, Name) and one.name == DOCUMENT) or (isinstance(one, Call) and one.name.startswith("DATE_"))
        for one in nodes(node)
    )
