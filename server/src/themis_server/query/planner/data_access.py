"""Finds where a plan reads and writes collections, which decides the shards that it needs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import compress
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.planner.steps import (
    Block,
    CollectionName,
    DerivedValues,
    Gather,
    GraphSearch,
    IndexRange,
    Modify,
    Parameter,
    Scan,
    Spellings,
    Unnest,
    Variable,
)
from themis_server.query.planner.write_analysis import upsert_scan
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Call, Expansion, Literal, Match, Node
from themis_server.query.walk import children

_READING_FUNCTIONS: Final = frozenset({"DOCUMENT", "COLLECTION_COUNT", "POINTS"})
_SPELLINGS_MAX: Final = 4


class AccessPattern(IntEnum):
    """How a plan uses data, whatever its placement."""

    POINT = 0
    """One document or index value, whose shard follows from a key."""
    POINT_WRITE = 1
    """A write of one such document. Its constraints may involve further shards."""
    SET = 2
    """Any documents of one collection."""
    JOIN = 3
    """Several reads, or a graph search."""


class DataAccess(NamedTuple):
    """A step or function call that reads or writes a collection; None if only its arguments tell which."""

    node: Scan | GraphSearch | Modify | Call
    collection: Collection | None
    shards_max: int | None = None
    """How many shards it needs, apart from constraints; None: any."""


def data_accesses(block: Block) -> list[DataAccess]:
    """Return the accesses of a plan in execution order."""
    return list(_in_block(block, repeats=False))


def access_pattern(accesses: Sequence[DataAccess]) -> AccessPattern:
    """Classify a plan by its accesses."""
    reads = [access.node for access in accesses if not isinstance(access.node, Modify)]
    if len(reads) > 1 or any(isinstance(node, GraphSearch) for node in reads):
        return AccessPattern.JOIN
    bounds = [access.shards_max for access in accesses if access.shards_max != 0]
    if len(bounds) > 1 or None in bounds:
        return AccessPattern.SET
    return AccessPattern.POINT if len(reads) == len(accesses) else AccessPattern.POINT_WRITE


def reads_several(accesses: Sequence[DataAccess]) -> bool:
    """Whether a plan reads by more than one key or index value, apart from the targets of its writes."""
    reads = [access for access in accesses if not isinstance(access.node, Modify)]
    return len(reads) > 1 or any(access.shards_max is None for access in reads)


def _in_block(block: Block, *, repeats: bool) -> Iterator[DataAccess]:
    scanned: dict[int, Collection] = {}
    for step in block.steps:
        if isinstance(step, Modify) and step.examples:  # its search counts as part of the write
            yield from _in_children(replace(step, matching=None), repeats=repeats)
        elif not isinstance(step, Scan):  # its expressions are copies from the filters after it
            yield from _in_children(step, repeats=repeats)
        if isinstance(step, Scan):
            scanned[step.variable.id] = step.collection
            yield DataAccess(step, step.collection, None if repeats else _scan_shards(step))
            repeats = repeats or not _finds_one(step)
        elif isinstance(step, Modify):
            yield DataAccess(step, step.collection, None if repeats else _write_shards(step, scanned))
        elif isinstance(step, GraphSearch):
            yield from [DataAccess(step, source.collection) for source in step.edge_sources]
        repeats = repeats or isinstance(step, Unnest | GraphSearch | Gather)


def _in_children(parent: Node, *, repeats: bool) -> Iterator[DataAccess]:
    repeats = repeats or isinstance(parent, Expansion | Match | GraphSearch)
    for node in children(parent):
        yield from _in_block(node, repeats=repeats) if isinstance(node, Block) else _in_children(node, repeats=repeats)
        if isinstance(node, Call) and node.name in _READING_FUNCTIONS:
            first = node.arguments[0]
            is_single = node.name == "DOCUMENT" and not repeats and _is_scalar(node.arguments[-1])
            collection = first.collection if isinstance(first, CollectionName) else None
            yield DataAccess(node, collection, 1 if is_single else None)


def _finds_one(scan: Scan) -> bool:
    if isinstance(within := scan.index_range, IndexRange) and within.route is not None:
        return within.route.is_unique
    return scan.key is not None and _is_scalar(scan.key)


def _scan_shards(scan: Scan) -> int | None:
    if isinstance(within := scan.index_range, IndexRange) and within.route is not None:
        shards = within.route.shards(is_covered=within.is_covered)
        return shards and shards + _spelling_shards(spelled_fields(within))
    return 1 if _finds_one(scan) else None


def spelled_fields(within: IndexRange) -> int:
    """Return how many of the fields that route a range are looked up in several spellings."""
    lists = compress(within.equal[: within.route.key_fields], within.is_list) if within.route else ()
    return sum([not isinstance(one, DerivedValues) or Spellings in map(type, one.columns) for one in lists])


def _spelling_shards(fields: int) -> int:
    """Return how many shards the other spellings of some foreign keys may add, with those of their parents."""
    return int(_SPELLINGS_MAX**fields) - 1 + fields


def _write_shards(step: Modify, scanned: dict[int, Collection]) -> int | None:
    if step.kind == "upsert":
        if not step.examples:
            return 1
        scan = upsert_scan(step)
        shards = 1 if scan.key is not None else _scan_shards(scan)
        # The inserted document may be in another shard, unless that takes the place of a unique value's holder.
        return shards and shards + (scan.key is not None or not _finds_one(scan))
    target = step.key.of if isinstance(step.key, Attribute) and step.key.name == "_key" else step.key
    return 0 if isinstance(target, Variable) and scanned.get(target.id) == step.collection else 1


def _is_scalar(key: Node) -> bool:
    """Whether an expression is certainly one key, not an array of them."""
    match key:
        case Parameter(kind=kind):
            return kind != "list"
        case Call(name="ROW_KEY" | "ROW_KEYS", arguments=(only,)) | Call("CANONICAL", (only, _)):
            return _is_scalar(only)
        case Call(name=name):
            return name in ("ROW_KEY", "ROW_KEYS", "CONCAT", "TO_STRING", "SUBSTRING", "LOWER", "UPPER")
    return isinstance(key, Literal) and not isinstance(key.value, list)
