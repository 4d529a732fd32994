"""Documents are found by what is asked of them, instead of reading all of a collection."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import msgspec

from themis_server.query.planner.analysis import has_writing_subquery, is_pure, used_in
from themis_server.query.planner.steps import Filter, Loop, Scan, Step, Variable
from themis_server.query.tree import Attribute, Binary, Call, Node

Steps = tuple[Step, ...]


def look_up_by_key(steps: Steps, is_nested: bool) -> Steps:
    """`FILTER d._key == value`, or IN an array: read just these documents. The condition stays.

    The same for the attributes that keys are made of, if all documents of the collection conform to its schema.
    """

    def better(at: int, scan: Scan) -> Scan:
        row = scan.collection.row_key
        known: dict[str, Node] = {}
        for condition in conditions_behind(steps, at):
            for one, other in _sides(condition):
                if scan.variable.id in used_in(other) or not is_pure(other):
                    continue
                if _is_key(one, scan.variable):
                    return msgspec.structs.replace(scan, key=other)
                match one:
                    case Attribute(of, name) if of == scan.variable and name in row and not used_in(other):
                        if len(row) == 1 or (isinstance(condition, Binary) and condition.operator == "=="):
                            known.setdefault(name, other)
        if not row or len(known) < len(row):
            return scan
        return msgspec.structs.replace(scan, key=Call(name="ROW_KEY", arguments=tuple([known[name] for name in row])))

    return with_scans(steps, better)


def join_by_value(steps: Steps, is_nested: bool) -> Steps:
    """`FILTER inner.a == outer.b` for each outer row: read the inner collection once, and look into what was read."""

    def better(at: int, scan: Scan) -> Scan:
        repeats = is_nested or any(isinstance(step, Loop) for step in steps[:at])
        if scan.key is not None or scan.is_volatile or not repeats:
            return scan
        own = frozenset({scan.variable.id})
        pairs = []
        for condition in conditions_behind(steps, at):
            if not (isinstance(condition, Binary) and condition.operator == "==" and is_pure(condition)):
                continue
            for one, other in ((condition.left, condition.right), (condition.right, condition.left)):
                if used_in(one) == own and used_in(other) and not own & used_in(other):
                    pairs.append((one, other))
                    break
        if not pairs:
            return scan
        by, to = zip(*pairs, strict=True)
        return msgspec.structs.replace(scan, build_keys=by, probe_keys=to)

    return with_scans(steps, better)


def with_scans(steps: Steps, better: Callable[[int, Scan], Scan]) -> Steps:
    """Return steps with each scan made better, given where it stands."""
    return tuple([better(at, step) if isinstance(step, Scan) else step for at, step in enumerate(steps)])


def conditions_behind(steps: Steps, at: int) -> Iterator[Node]:
    """Yield the conditions right behind a step."""
    for step in steps[at + 1 :]:
        if not isinstance(step, Filter) or has_writing_subquery(step):
            return
        yield step.condition


def _sides(condition: Node) -> Iterator[tuple[Node, Node]]:
    if isinstance(condition, Binary) and condition.operator in ("==", "IN"):
        yield condition.left, condition.right
        if condition.operator == "==":
            yield condition.right, condition.left


def _is_key(node: Node, document: Variable) -> bool:
    return isinstance(node, Attribute) and node.name == "_key" and node.of == document
