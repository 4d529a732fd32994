"""Turns nested-loop equi-joins into hash joins, and filters both of their sides early."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile

import msgspec

from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.optimizer.index_ranges import without_unselective_range
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.scans import Steps, following_conditions, rewrite_scans
from themis_server.query.planner.analysis import is_infallible, is_pure, needs_element, used_variables
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import Compute, Filter, Loop, Scan, SemiJoin, Variable
from themis_server.query.tree import Attribute, Binary, Node


def select_hash_join(steps: Steps, is_nested: bool) -> Steps:
    """Hash join: read the inner collection of an equi-join once into a hash table, and probe it for each outer row.

    >>> explain("FOR o IN orders FOR u IN users FILTER u.id == o.by RETURN [o, u]")
    FOR o IN orders          about 900 rows; full scan of 900 documents, semi-join filter on by
      FOR u IN users         about 9,000 rows; hash join on u.id
        FILTER u.id == o.by  about 9,000 rows
        RETURN [o, u]        about 9,000 rows

    Does not apply to a scan that runs only once, to a key lookup, or if the query writes the collection between rows.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        repeats = is_nested or any(isinstance(step, Loop) for step in steps[:at])
        if scan.key is not None or scan.is_volatile or not repeats:
            return scan
        own = frozenset({scan.variable.id})
        pairs = []
        for condition in map(without_speculation, following_conditions(steps, at)):
            if not (isinstance(condition, Binary) and condition.operator == "==" and is_pure(condition)):
                continue
            for one, other in ((condition.left, condition.right), (condition.right, condition.left)):
                is_build_key = used_variables(one) == own and not needs_element(one)
                if is_build_key and used_variables(other) and not own & used_variables(other):
                    pairs.append((one, other))
                    break
        if not pairs:
            return scan
        build_keys, probe_keys = zip(*pairs, strict=True)
        return msgspec.structs.replace(without_unselective_range(scan), build_keys=build_keys, probe_keys=probe_keys)

    return rewrite_scans(steps, rewrite)


def filter_build_side(steps: Steps, is_nested: bool) -> Steps:
    """Build-side filtering: apply the filters on a hash join's inner collection while building the hash table.

    >>> explain("FOR o IN orders FOR u IN users FILTER u.id == o.by && u.age > 30 RETURN [o, u]")
    FOR o IN orders          about 900 rows; full scan of 900 documents, semi-join filter on by
      FOR u IN users         about 9,000 rows; hash join on u.id
        FILTER u.id == o.by  about 9,000 rows
        FILTER u.age > 30    about 9,000 rows; applied while building the hash table
        RETURN [o, u]        about 9,000 rows

    Does not apply to filters that use other variables or may warn or fail, or if the scan may use a key or index.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if not _is_hash_join(scan):
            return scan
        own = frozenset({scan.variable.id})
        found = [
            condition
            for condition in following_conditions(steps, at)
            if used_variables(condition) == own and is_infallible(condition)
        ]
        return msgspec.structs.replace(scan, build_filters=tuple(found)) if found else scan

    return rewrite_scans(steps, rewrite)


def add_semi_joins(steps: Steps, is_nested: bool) -> Steps:
    """Semi-join reduction: while scanning the outer collection, drop documents with no match in a later hash table.

    >>> explain("FOR o IN orders FOR u IN users FILTER u.id == o.by RETURN [o.sum, u]")
    FOR o IN orders          about 900 rows; full scan of 900 documents, only by, sum, semi-join filter on by
      FOR u IN users         about 9,000 rows; hash join on u.id
        FILTER u.id == o.by  about 9,000 rows
        RETURN [o.sum, u]    about 9,000 rows

    Does not apply if either side uses a key or index, if the join keys are not plain top-level attributes, or across
    anything but pure scans, FILTERs and LETs.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if scan.key is not None or scan.index_range is not None:
            return scan
        found = tuple(_semi_joins(scan.variable, steps[at + 1 :]))
        return msgspec.structs.replace(scan, semi_joins=found) if found else scan

    return rewrite_scans(steps, rewrite)


def _semi_joins(document: Variable, following: Steps) -> Iterator[SemiJoin]:
    for step in takewhile(lambda step: isinstance(step, Scan | Filter | Compute) and is_pure(step), following):
        if isinstance(step, Scan) and _is_hash_join(step) and not may_fail(*step.build_keys):
            names = [_attribute(value, document) for value in step.probe_keys]
            if None not in names:
                yield SemiJoin(attributes=tuple([name for name in names if name]), variable=step.variable.id)


def _is_hash_join(scan: Scan) -> bool:
    """Whether a scan is the build side of a hash join, with no key or index that may be used instead."""
    return bool(scan.build_keys) and scan.key is None and scan.index_range is None


def _attribute(node: Node, document: Variable) -> str | None:
    """Return the name if an expression is a stored top-level attribute of the document."""
    match node:
        case Attribute(of, name) if of == document and name not in SYSTEM_ATTRIBUTES:
            return name
    return None
