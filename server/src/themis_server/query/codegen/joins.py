"""Collections that are in memory to be joined: a function puts their documents where rows look for them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from themis_server.query.codegen.expressions import Expressions
from themis_server.query.codegen.function import Function
from themis_server.query.planner.steps import Scan, Step
from themis_server.query.tree import Node

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def joined(blocks: BlockWriter, step: Scan) -> str:
    """Return the expression of the documents that belong to the row at hand."""
    write, table = blocks.write, _table(blocks, step)
    blocks.read(*step.probe_keys)
    key = _key(write, step.probe_keys)
    if step.index_range is not None:  # all of them are only read if the index does not help
        return f"{table}().get({key}, ())"
    find = write.name("j")
    write.function.first(f"{find} = None")
    write.function.line(f"if {find} is None: {find} = {table}().get")
    return f"{find}({key}, ())"


def matches(blocks: BlockWriter, step: Scan) -> str:
    """Return what documents need a match in, as an argument of what reads them: numbers of attributes, with tables."""
    entity, _ = blocks.entity(step)
    if not step.semi_joins or not entity.comes_read or entity.positions is None:
        return ""
    found = []
    for matched in step.semi_joins:
        later = next((scan for scan in blocks.steps if _is_of(scan, matched.variable)), None)
        if isinstance(later, Scan):
            places = "".join([f"{entity.positions[name]}, " for name in matched.attributes])
            found.append(f"(({places}), {_table(blocks, later)}), ")
    return f", matched=({''.join(found)})" if found else ""


def _is_of(step: Step, variable: int) -> bool:
    return isinstance(step, Scan) and step.variable.id == variable


def _table(blocks: BlockWriter, step: Scan) -> str:
    """Return the name of what has the documents of a collection by the values that they are joined by."""
    name = blocks.tables.get(step.variable.id)
    if name is None:
        write, (_, read) = blocks.write, blocks.entity(step)
        more = blocks.tests(step) + matches(blocks, step)
        making = f"Joined(run, {write.constant(step.collection)}, {read}, {_filling(blocks, step)}{more})"
        name = blocks.tables[step.variable.id] = write.once(making)
    return name


def _filling(blocks: BlockWriter, step: Scan) -> str:
    """Write the function that puts documents under their keys, without those that fail a condition."""
    write, (entity, _) = blocks.write, blocks.entity(step)
    before = write.bindings.get(step.variable.id)
    write.bindings[step.variable.id] = entity.twin()
    outer, function = write.function, Function(write.name("e"), "found, entities")
    write.function = function
    function.loop("for entity in entities")
    function.line(f"{entity.target()} = entity")
    for condition in step.build_filters:
        blocks.read(condition, in_loop=False)
        function.line(f"if not {write.truth(condition)}: continue")
    blocks.read(*step.build_keys, in_loop=False)
    key, same = write.name("t"), write.name("t")
    function.line(f"{same} = found.get({key} := {_key(write, step.build_keys)})")
    function.line(f"if {same} is None: found[{key}] = [entity]")
    function.line(f"else: {same}.append(entity)")
    write.function = outer
    write.program.functions.append(function)
    if before is not None:
        write.bindings[step.variable.id] = before
    return function.name


def _key(write: Expressions, values: Sequence[Node]) -> str:
    """Return the expression of what is the same for equal values, one or several together."""
    keys = [write.key(write.value(value)) for value in values]
    return keys[0] if len(keys) == 1 else f"({', '.join(keys)})"
