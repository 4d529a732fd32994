"""Generates code for joins: batched key lookups and calls, and the parts of a hash join."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain, takewhile
from typing import Final

from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.loop_filters import loop_hints
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import has_writing_subquery
from themis_server.query.planner.conversions import split_conversion
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.projection import projections_of, variable_uses
from themis_server.query.planner.steps import (
    Collect,
    Compute,
    Deferred,
    Filter,
    Modify,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
)
from themis_server.query.tree import Attribute, Binary, Call, Expansion, Match, Node, Quantified, Ternary
from themis_server.query.walk import children

_PARTITIONED_MIN: Final = 250_000
"""A smaller build side fits in memory or has large documents, so its probes need not pay for a chance to partition."""


def emit_key_lookup(blocks: LoopWriter, step: Scan, equalities: Sequence[Node], keys: str = "") -> str:
    """Return the expression for the documents with the current row's keys, which are assigned to `keys` if given.

    In a loop, rows are looked up in batches, and the join enforces the `key_equalities`.
    """
    write, (_, read) = blocks.write, blocks.entity(step)
    assert step.key is not None
    blocks.read(step.key)
    arguments = f"run, {write.constant(step.collection)}, {read}"
    key = write.keys(step.key, step.collection)
    if keys:
        write.function.line(f"{keys} = {key}")
        key = keys
    if step.is_volatile:
        return f"KeyLookup({arguments})({key})"
    if not _is_key_join(blocks, step):
        return f"{write.once(f'KeyLookup({arguments})')}({key})"
    # The document's side decides: the other may be a variable that was converted earlier.
    by_uuid = any([split_conversion(side)[1] for one in equalities for side in children(one) if side is not step.key])
    options = f"{blocks.row_batches()}, is_equality={bool(equalities)}, by_uuid={by_uuid}"
    return blocks.pipe(key, write.once(f"KeyJoin({arguments}, {options})"))


def _has_index(step: Scan) -> bool:
    """Whether an index range or a search is tried before the key lookup or the hash join of a scan."""
    return step.index_range is not None or step.knn is not None or step.fulltext is not None


def _is_key_join(blocks: LoopWriter, step: Scan) -> bool:
    if step.key is None or step.is_volatile or _has_index(step) or not blocks.write.function.has_looped:
        return False
    # A batch evaluates earlier steps ahead of later ones, which would reorder writes and reads.
    return not any(map(has_writing_subquery, blocks.steps))


def key_equalities(blocks: LoopWriter, step: Scan) -> list[Node]:
    """Return the conditions that the current scan enforces, if it is a join by key."""
    if not _is_key_join(blocks, step):
        return []
    return [one for one in following_conditions((step, *blocks.later_steps()), 0) if _is_key_equality(one, step)]


def _is_key_equality(condition: Node, step: Scan) -> bool:
    match condition:
        case Binary("==", left, right) if step.key is left or step.key is right:
            own = split_conversion(right if step.key is left else left)[0]
            return (
                isinstance(own, Attribute) and (own.of, own.name) == (step.variable, "_key") and not may_fail(step.key)
            )
    return False


def emit_batched_calls(blocks: LoopWriter, step: Step) -> None:
    """Evaluate in batches the calls of `DOCUMENT` and `POINTS` that a step makes for every row of a loop."""
    write = blocks.write
    computed: dict[int, str] = {}
    write.computed = computed
    if not isinstance(step, Compute | Filter | Unnest | Sort | Collect | Result):
        return
    before = takewhile(lambda other: other is not step, blocks.steps)
    if not write.function.has_looped or any(isinstance(other, Modify) for other in before):
        return
    for call in _batched_calls(step):
        if not (write.batches_points if call.name == "POINTS" else blocks.count is not None):
            continue
        blocks.read(*call.arguments)
        if call.name == "DOCUMENT":
            arguments = f"({''.join([f'{write.value(argument)}, ' for argument in call.arguments])})"
            operator = write.once(f"DocumentJoin(run, {blocks.row_batches()})")
        else:
            hints = "None"
            if isinstance(step, Unnest) and step.source is call:
                hints = f"({loop_hints(write, step, blocks.later_steps()[1:])})"
            arguments = f"({hints}, ({write.arguments(call)},))"
            operator = write.once(f"PointsJoin(run, {blocks.row_batches()})")
        computed[id(call)] = blocks.pipe(arguments, operator, list(computed.values()))


def _batched_calls(node: Node) -> Iterator[Call]:
    """Yield the calls of those functions that are evaluated exactly once whenever the node is, innermost first."""
    match node:
        case Subplan() | Expansion() | Match() | Quantified() | Deferred():
            return
        case Ternary(first) | Binary("&&" | "||", first):
            yield from _batched_calls(first)
        case _:
            for child in children(node):
                yield from _batched_calls(child)
    if isinstance(node, Call) and node.name in ("DOCUMENT", "POINTS"):
        yield node


def is_enforced(before: Sequence[Step], condition: Node) -> bool:
    """Whether some steps end in a hash join that already enforces a filter's condition."""
    scan = next((step for step in reversed(before) if not isinstance(step, Filter)), None)
    if not isinstance(scan, Scan) or _has_index(scan) or may_fail(*scan.build_keys, *scan.probe_keys):
        return False
    if isinstance(condition, Binary) and condition.operator == "==":
        sides = ((condition.left, condition.right), (condition.right, condition.left))
        if any(pair in sides for pair in zip(scan.build_keys, scan.probe_keys, strict=True)):
            return True
    return condition in scan.build_filters


def emit_probe(blocks: LoopWriter, step: Scan) -> str:
    """Return the expression that probes the hash table for the current row."""
    write, table = blocks.write, _hash_table(blocks, step)
    blocks.read(*step.probe_keys)
    key = _key(write, step.probe_keys)
    if may_fail(*step.build_keys, *step.probe_keys):
        return f"{table}.candidates({key})"
    if _has_index(step):  # build the table only if the index is not used
        return f"{table}().get({key}, ())"
    if _may_partition(blocks, step):
        return blocks.pipe(key, f"{table}.join")
    find = write.name("j")
    write.function.prologue(f"{find} = None")
    write.function.line(f"if {find} is None: {find} = {table}().get")
    return f"{find}({key}, ())"


def _may_partition(blocks: LoopWriter, step: Scan) -> bool:
    """Whether all probe rows are needed, and the build side is large enough for a Grace join."""
    if blocks.count is None or blocks.repeats or not blocks.write.function.has_looped or blocks.may_end_early():
        return False
    return blocks.count(step.collection) >= _PARTITIONED_MIN


def emit_semi_joins(blocks: LoopWriter, step: Scan) -> str:
    """Return the scan argument with its semi-join filters: attribute positions and hash tables."""
    entity, _ = blocks.entity(step)
    if not step.semi_joins or not entity.is_projected or entity.positions is None:
        return ""
    found = []
    for semi_join in step.semi_joins:
        later = next((scan for scan in blocks.steps if _is_scan_of(scan, semi_join.variable)), None)
        if isinstance(later, Scan):
            positions = "".join([f"{entity.positions[name]}, " for name in semi_join.attributes])
            found.append(f"(({positions}), {_hash_table(blocks, later)}), ")
    return f", semi_joins=({''.join(found)})" if found else ""


def _is_scan_of(step: Step, variable: int) -> bool:
    return isinstance(step, Scan) and step.variable.id == variable


def _hash_table(blocks: LoopWriter, step: Scan) -> str:
    """Return the Python name of a scan's hash table, declaring it on first use."""
    name = blocks.hash_tables.get(step.variable.id)
    if name is None:
        write, (_, read) = blocks.write, blocks.entity(step)
        more = blocks.pushed_predicates(step) + emit_semi_joins(blocks, step)
        expression = f"HashTable(run, {write.constant(step.collection)}, {read}, {_build_function(blocks, step)}{more})"
        name = blocks.hash_tables[step.variable.id] = write.once(expression)
    return name


def _build_function(blocks: LoopWriter, step: Scan) -> str:
    """Generate the function that builds the hash table and applies the build-side filters."""
    write, (entity, _) = blocks.write, blocks.entity(step)
    before = write.bindings.get(step.variable.id)
    write.bindings[step.variable.id] = entity.fresh_copy()
    outer, function = write.function, FunctionBuilder(write.name("e"), "found, entities")
    write.function = function
    function.loop("for entity in entities")
    function.line(f"{entity.target()} = entity")
    for condition in step.build_filters:
        blocks.read(condition, in_loop=False)
        function.line(f"if not {write.truth(condition)}: continue")
    blocks.read(*step.build_keys, in_loop=False)
    key, bucket = write.name("t"), write.name("t")
    function.line(f"{bucket} = found.get({key} := {_key(write, step.build_keys)})")
    if (used := _used_after_join(blocks, step)) is not None:
        function.line(f"entity = ({used})")
    function.line(f"if {bucket} is None: found[{key}] = [entity]")
    function.line(f"else: {bucket}.append(entity)")
    write.function = outer
    write.program.functions.append(function)
    if before is not None:
        write.bindings[step.variable.id] = before
    return function.name


def _used_after_join(blocks: LoopWriter, step: Scan) -> str | None:
    """Return a projected entity with nulls for the attributes that only the join uses; None if there are none."""
    (entity, _), steps = blocks.entity(step), blocks.steps
    if not entity.is_projected or entity.positions is None or _has_index(step):
        return None
    first = next(at for at, other in enumerate(steps) if other is step) + 1
    later = [
        other
        for at, other in enumerate(steps[first:], first)
        if not (isinstance(other, Filter) and is_enforced(steps[:at], other.condition))
    ]
    projection = projections_of(chain.from_iterable(map(variable_uses, later))).get(step.variable.id)
    used = set() if projection is None else projection.fields
    if used.issuperset(entity.positions):
        return None
    return "".join([f"{entity.attribute(name) if name in used else None}, " for name in entity.positions])


def _key(write: ExpressionWriter, values: Sequence[Node]) -> str:
    """Return the expression for the hash key of one or more values."""
    keys = [write.key(write.value(value)) for value in values]
    return write.attempted(keys[0] if len(keys) == 1 else f"({', '.join(keys)})", "UNKNOWN_KEY", *values)
