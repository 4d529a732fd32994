"""Generates code for joins: batched key lookups, and a hash join's build function, probe and semi-join filters."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import has_writing_subquery
from themis_server.query.planner.steps import Limit, Scan, Step
from themis_server.query.tree import Attribute, Binary, Node

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_key_lookup(blocks: BlockWriter, step: Scan, *, is_nested: bool) -> str:
    """Return the expression for the documents with the current row's keys. In a loop, rows are looked up in batches."""
    write, (_, read) = blocks.write, blocks.entity(step)
    assert step.key is not None
    blocks.read(step.key)
    arguments, key = f"run, {write.constant(step.collection)}, {read}", write.value(step.key)
    if step.is_volatile:
        return f"KeyLookup({arguments})({key})"
    # A batch evaluates earlier steps ahead of later ones, which would reorder writes and reads.
    if not write.function.has_looped or any(map(has_writing_subquery, blocks.steps)):
        return f"{write.once(f'KeyLookup({arguments})')}({key})"
    may_end_early = is_nested or any(isinstance(other, Limit) for other in blocks.later_steps())
    equalities = [one for one in following_conditions((step, *blocks.later_steps()), 0) if _is_key_equality(one, step)]
    blocks.applied_filters += equalities
    options = f"may_end_early={may_end_early}, is_equality={bool(equalities)}"
    return blocks.pipe(key, write.once(f"KeyJoin({arguments}, {options})"))


def _is_key_equality(condition: Node, step: Scan) -> bool:
    match condition:
        case Binary("==", Attribute(of, "_key"), value) | Binary("==", value, Attribute(of, "_key")) if (
            of == step.variable
        ):
            return value is step.key
    return False


def emit_probe(blocks: BlockWriter, step: Scan) -> str:
    """Return the expression that probes the hash table for the current row."""
    write, table = blocks.write, _hash_table(blocks, step)
    blocks.read(*step.probe_keys)
    key = _key(write, step.probe_keys)
    if step.index_range is not None:  # build the table only if the index is not used
        return f"{table}().get({key}, ())"
    find = write.name("j")
    write.function.prologue(f"{find} = None")
    write.function.line(f"if {find} is None: {find} = {table}().get")
    return f"{find}({key}, ())"


def emit_semi_joins(blocks: BlockWriter, step: Scan) -> str:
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


def _hash_table(blocks: BlockWriter, step: Scan) -> str:
    """Return the Python name of a scan's hash table, declaring it on first use."""
    name = blocks.hash_tables.get(step.variable.id)
    if name is None:
        write, (_, read) = blocks.write, blocks.entity(step)
        more = blocks.pushed_predicates(step) + emit_semi_joins(blocks, step)
        expression = f"HashTable(run, {write.constant(step.collection)}, {read}, {_build_function(blocks, step)}{more})"
        name = blocks.hash_tables[step.variable.id] = write.once(expression)
    return name


def _build_function(blocks: BlockWriter, step: Scan) -> str:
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
    function.line(f"if {bucket} is None: found[{key}] = [entity]")
    function.line(f"else: {bucket}.append(entity)")
    write.function = outer
    write.program.functions.append(function)
    if before is not None:
        write.bindings[step.variable.id] = before
    return function.name


def _key(write: ExpressionWriter, values: Sequence[Node]) -> str:
    """Return the expression for the hash key of one or more values."""
    keys = [write.key(write.value(value)) for value in values]
    return keys[0] if len(keys) == 1 else f"({', '.join(keys)})"
