"""Analyzes the writes of a plan: which scans they invalidate, and how to retry after a conflict."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import takewhile
from typing import Final, NamedTuple

import msgspec

from themis_server.query.planner.analysis import is_script, statement_block
from themis_server.query.planner.revisions import computes_with_revisions
from themis_server.query.planner.steps import (
    Block,
    Collect,
    CollectionName,
    Compute,
    Filter,
    GraphSearch,
    Limit,
    Loop,
    Modify,
    Scan,
    Sort,
    Step,
    Unnest,
    Variable,
)
from themis_server.query.tree import Attribute, Call, Literal, Member, Node, Object
from themis_server.query.walk import NodeT, children, map_children, nodes

_ROW_WISE: Final = (Scan, Unnest, Filter, Compute, Sort)
_READERS: Final = frozenset({"DOCUMENT", "COLLECTION_COUNT", "BM25", "TFIDF", "CALL", "APPLY"})
"""Functions that may read any collection, unless their first argument names one."""
_RANDOM: Final = frozenset({"RAND", "RANDOM_TOKEN", "UUID"})


class IndependentWrite(NamedTuple):
    """A plan's first write operation, if no row's write depends on another written document.

    After a conflict, only the unwritten documents need re-evaluation. Later operations start once it is complete, and
    their conflicts cannot change its rows.
    """

    collection: str
    limit: int | None
    """The maximum number of rows written."""


class WriteSummary(NamedTuple):
    """The collections that a plan writes and locks, by name, and how it writes."""

    collections: frozenset[str]
    exclusive: tuple[str, ...]
    independent: IndependentWrite | None
    is_observed: bool
    """Whether the query may see the effect of one of its writes."""
    has_upsert: bool
    ignores_errors: bool
    """Whether it skips the rows that violate a constraint. A script refuses to."""
    computes_with_revisions: bool
    """Whether it needs the value of the `_rev` of NEW."""
    allows_phantoms: bool
    reads_only_targets: bool
    """Whether it reads no documents but those that its operations name."""


def summarize_writes(block: Block) -> WriteSummary:
    """Summarize the writes of an unoptimized plan."""
    changes = list(modifications(block))
    return WriteSummary(
        frozenset({change.collection.name for change in changes}),
        tuple(sorted({change.collection.name for change in changes if change.options.exclusive})),
        _independent(block, changes) if changes else None,
        any([change is not block.steps[-1] or change.kind == "upsert" for change in changes]),
        any([change.kind == "upsert" for change in changes]),
        any([change.options.ignore_errors for change in changes]) and not is_script(block),
        bool(changes) and computes_with_revisions(block),
        any([change.options.allow_phantoms for change in changes]),
        bool(changes) and not any(map(_is_read, nodes(block))),
    )


def _is_read(node: Node) -> bool:
    return isinstance(node, Scan | GraphSearch | CollectionName) or (isinstance(node, Call) and node.name in _READERS)


def with_volatile_scans(block: Block) -> Block:
    """Mark the scans of collections that a subquery writes, since these may change between rows."""
    if not is_script(block):
        return _with_volatile_scans(block, block)
    steps = [_with_volatile_scans(step, statement_block(step) or block) for step in block.steps]
    return msgspec.structs.replace(block, steps=tuple(steps))


def _with_volatile_scans(statement: NodeT, query: Block) -> NodeT:
    outermost = {id(step) for step in query.steps}
    names = {change.collection.name for change in modifications(statement) if id(change) not in outermost}

    def marked(node: Node) -> Node:
        if isinstance(node, Scan) and node.collection.name in names:
            return msgspec.structs.replace(node, is_volatile=True)
        return map_children(node, marked)

    return map_children(statement, marked) if names else statement


def has_distinct_targets(steps: Sequence[Step], change: Modify) -> bool:
    """Whether each input row of a write names another document, because it comes from a single scan."""
    before = takewhile(lambda step: step is not change, steps)
    match [step for step in before if not isinstance(step, Filter | Compute | Sort | Limit)]:
        case [Scan(variable)]:
            return _identifies(change.key or change.document, variable)
    return False


def modifications(node: Node) -> Iterator[Modify]:
    """Yield the write operations in a node."""
    return (found for found in nodes(node) if isinstance(found, Modify))


def upsert_scan(change: Modify) -> Scan:
    """Return the scan by which an UPSERT searches."""
    assert change.matching is not None
    return next(step for step in change.matching.steps if isinstance(step, Scan))


def only_adds(change: Modify) -> bool:
    """Whether an operation leaves all existing documents as they are."""
    return change.kind == "insert" and change.options.overwrite in ("conflict", "ignore")


def may_set(change: Modify, attributes: Collection[str]) -> bool:
    """Whether an operation other than REMOVE may change some top-level attributes of an existing document."""
    if not attributes or only_adds(change):
        return False
    merged = change.update if change.kind == "upsert" else change.document
    if change.kind in ("insert", "replace") or change.replaces or not isinstance(merged, Object):
        return True
    names = [member.key if isinstance(member, Member) else None for member in merged.members]
    return any([not isinstance(name, Literal) or name.value in attributes for name in names])


def fans_out(node: Node, outer: tuple[Node, ...] = ()) -> bool:
    """Whether an operation may write several documents for one row of its outermost loop."""
    if not isinstance(node, Block):
        if isinstance(node, Modify) and len(outer) > 1:
            first, is_by_key = outer[0], node.kind not in ("insert", "upsert")
            return not (
                is_by_key and isinstance(first, Scan) and _identifies(node.key or node.document, first.variable)
            )
        return any(fans_out(child, outer) for child in children(node))
    loops = outer
    for step in node.steps:
        if fans_out(step, loops):
            return True
        if isinstance(step, Collect):
            loops = (*outer, step) if step.groups else outer
        elif isinstance(step, Loop):
            loops += (step,)
    return False


def _independent(block: Block, changes: Sequence[Modify]) -> IndependentWrite | None:
    before = list(takewhile(lambda step: not isinstance(step, Modify), block.steps))
    change = next((step for step in block.steps if isinstance(step, Modify)), None)
    if change is None or change.kind in ("insert", "upsert"):
        return None
    name, written = change.collection.name, [other.collection.name for other in changes]
    scan = next((step for step in before if isinstance(step, Scan) and step.collection.name == name), None)
    if scan is None or written.count(name) > 1 or not _identifies(change.key or change.document, scan.variable):
        return None
    others = [node for step in (*before, change) for node in nodes(step) if node is not scan and node is not change]
    if any(isinstance(node, Modify) or any(may_read(node, other) for other in written) for node in others):
        return None
    # A random value shared by several documents would differ for those that are re-evaluated.
    shared = takewhile(lambda step: step is not scan, before)
    if any(isinstance(node, Call) and node.name in _RANDOM for step in shared for node in nodes(step)):
        return None
    limit = None
    for step in before:
        if isinstance(step, Limit) and limit is None and step.count is not None:
            limit = step.count
        elif not isinstance(step, _ROW_WISE if limit is None else (Compute, Sort)):
            return None
    return IndependentWrite(name, limit)


def may_read(node: Node, collection: str) -> bool:
    """Whether a node itself, without its children, may read a collection."""
    match node:
        case Scan():
            return node.collection.name == collection
        case Call(name, (CollectionName(named), *_)) if name in _READERS:
            return named.name == collection
        case Call(name):
            return name in _READERS
    return isinstance(node, GraphSearch)


def _identifies(key: Node | None, document: Variable) -> bool:
    """Whether a key expression is certain to identify the document in a variable."""
    match key:
        case Variable(id=found) | Attribute(Variable(id=found), "_key"):
            return found == document.id
        case Object(members):
            for member in reversed(members):
                if not isinstance(member, Member) or not isinstance(member.key, Literal):
                    return False
                if member.key.value == "_key":
                    return _identifies(member.value, document)
    return False
