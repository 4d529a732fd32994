"""Replaces scans with primary key lookups."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

from themis_server.query.optimizer.scans import Steps, following_conditions, rewrite_scans
from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.steps import Scan, Variable
from themis_server.query.tree import Attribute, Binary, Call, Node


def select_key_lookup(steps: Steps, is_nested: bool) -> Steps:
    """Key lookup: for `_key == value` or `_key IN array`, fetch only those documents. The filter remains.

    Equalities on all attributes from which keys are derived also qualify, if every document conforms to the schema.

    Query:
        FOR u IN users FILTER u._key == "ann" RETURN u

    Before:
        FOR u IN users            about 100 rows; full scan of 100 documents
          FILTER u._key == "ann"  about 10 rows
          RETURN u                about 10 rows

    After:
        FOR u IN users            about 1 row; key lookup
          FILTER u._key == "ann"  about 1 row
          RETURN u                about 1 row

    Does not apply if the value is impure or depends on the scanned document.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        row = scan.collection.row_key
        known: dict[str, Node] = {}
        for condition in following_conditions(steps, at):
            for one, other in _sides(condition):
                if scan.variable.id in used_variables(other) or not is_pure(other):
                    continue
                if _is_key(one, scan.variable):
                    return msgspec.structs.replace(scan, key=other)
                match one:
                    case Attribute(of, name) if of == scan.variable and name in row and not used_variables(other):
                        if len(row) == 1 or (isinstance(condition, Binary) and condition.operator == "=="):
                            known.setdefault(name, other)
        if not row or len(known) < len(row):
            return scan
        return msgspec.structs.replace(scan, key=Call(name="ROW_KEY", arguments=tuple([known[name] for name in row])))

    return rewrite_scans(steps, rewrite)


def _sides(condition: Node) -> Iterator[tuple[Node, Node]]:
    if isinstance(condition, Binary) and condition.operator in ("==", "IN"):
        yield condition.left, condition.right
        if condition.operator == "==":
            yield condition.right, condition.left


def _is_key(node: Node, document: Variable) -> bool:
    return isinstance(node, Attribute) and node.name == "_key" and node.of == document
