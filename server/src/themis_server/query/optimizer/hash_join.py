"""Documents that cannot be part of a join are left out before they are joined."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile

import msgspec

from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES
from themis_server.query.optimizer.key_lookup import conditions_behind, with_scans
from themis_server.query.planner.analysis import is_pure, is_quiet, used_in
from themis_server.query.planner.steps import Compute, Filter, Scan, SemiJoin, Step, Variable
from themis_server.query.tree import Attribute, Node

Steps = tuple[Step, ...]


def filter_before_joining(steps: Steps, is_nested: bool) -> Steps:
    """`FILTER inner.a == outer.b FILTER inner.c > 5`: keep only such documents in memory to be joined."""

    def better(at: int, scan: Scan) -> Scan:
        if not _is_in_memory(scan):
            return scan
        own = frozenset({scan.variable.id})
        found = [one for one in conditions_behind(steps, at) if used_in(one) == own and is_quiet(one)]
        return msgspec.structs.replace(scan, build_filters=tuple(found)) if found else scan

    return with_scans(steps, better)


def match_before_joining(steps: Steps, is_nested: bool) -> Steps:
    """`FOR a IN x FOR b IN y FILTER b.c == a.d`: of x, read on only what has a match in y, which is in memory."""

    def better(at: int, scan: Scan) -> Scan:
        if scan.key is not None or scan.index_range is not None:
            return scan
        found = tuple(_matched(scan.variable, steps[at + 1 :]))
        return msgspec.structs.replace(scan, semi_joins=found) if found else scan

    return with_scans(steps, better)


def _matched(document: Variable, behind: Steps) -> Iterator[SemiJoin]:
    for step in takewhile(lambda step: isinstance(step, Scan | Filter | Compute) and is_pure(step), behind):
        if isinstance(step, Scan) and _is_in_memory(step):
            names = [_attribute(value, document) for value in step.probe_keys]
            if None not in names:
                yield SemiJoin(attributes=tuple([name for name in names if name]), variable=step.variable.id)


def _is_in_memory(scan: Scan) -> bool:
    """Whether a collection is joined by values, and by nothing that may be faster for a few of them."""
    return bool(scan.build_keys) and scan.key is None and scan.index_range is None


def _attribute(node: Node, document: Variable) -> str | None:
    """Return the name of the attribute of a document that an expression is."""
    match node:
        case Attribute(of, name) if of == document and name not in SYSTEM_ATTRIBUTES:
            return name
    return None
