"""Generates code for writes: materialize all input rows, write them, then continue with OLD and NEW."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.query.codegen.bindings import LocalBinding
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.lookups import emit_lookups
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.planner.projection import projections_of, variable_uses
from themis_server.query.planner.steps import Block, IndexRange, Modify, Subplan
from themis_server.query.planner.write_analysis import has_distinct_targets, upsert_scan
from themis_server.query.tree import Node

_GROUPING_WEIGHT: Final = 2
"""Grouping rows by document takes as much memory as the rows."""


def emit_modify(block: LoopWriter, step: Modify) -> None:
    """Generate a `Modify` step."""
    if step.is_direct:
        _emit_direct(block, step)
        return
    write = block.write
    collection, options = write.constant(step.collection), write.constant(step.options)
    returns_rows = bool(block.later_steps())
    writer = f"Writer(run, {collection}, {options}, returns_rows={returns_rows})"
    if step.kind == "upsert":
        paths = write.constant([example.path for example in step.examples])
        forms = write.constant([example.form for example in step.examples])
        columns, functions = _upsert_columns(block, step)
        rows, carried = block.buffer(columns, "()", is_write=True)
        supplies_key = not step.has_filter_syntax and [one.path for one in step.examples] == [("_key",)]
        arguments = f"{paths}, {forms}, replaces={step.replaces}, returns_rows={returns_rows}, {supplies_key=}"
        call = f"Upserter(run, {collection}, {options}, {arguments}).upsert({rows}, {functions})"
    elif step.kind == "insert":
        rows, carried = block.buffer(_values(block, step.document), "()", is_write=True)
        call = f"{writer}.insert({rows})"
    elif step.kind == "remove":
        rows, carried = _buffer_targets(block, step, _values(block, step.key))
        returns_old = step.old.id in projections_of(block.later_uses())
        call = f"{writer}.remove({rows}, returns_old={returns_old})"
    else:
        columns = _values(block, step.document if step.key is None else step.key, step.document)
        rows, carried = _buffer_targets(block, step, columns)
        call = f"{writer}.update({rows}, replaces={step.kind == 'replace'})"
    old, new = block.local(step.old), block.local(step.new)
    block.loop_over([old, new, *carried], call)


def _emit_direct(block: LoopWriter, step: Modify) -> None:
    key = step.document if step.key is None and step.kind != "insert" else step.key
    row, returns_rows = ", ".join(_values(block, key, step.document)), bool(block.later_steps())
    call = f"write_document(run, {block.write.constant(step)}, ({row},), returns_rows={returns_rows})"
    block.loop_over([block.local(step.old), block.local(step.new)], call)


def _buffer_targets(block: LoopWriter, step: Modify, columns: list[str]) -> tuple[str, list[str]]:
    """Buffer the input of a write to existing documents. Return the writer's arguments, and the carried names."""
    if not has_distinct_targets(block.steps, step):
        rows, carried = block.buffer(columns, "()", weight=_GROUPING_WEIGHT, is_write=True)
        return f"{rows}, are_distinct=False", carried
    rows_max = block.write.name("n")
    block.write.function.prologue(f"{rows_max} = atomic_rows_max(run, {block.write.constant(step.options)})")
    rows, carried = block.buffer(columns, "()", f"if len(@) > {rows_max}: break", is_write=True)
    return f"{rows}, are_distinct=True", carried


def _values(block: LoopWriter, *nodes: Node | None) -> list[str]:
    block.read(*nodes)
    return [block.write.value(node) for node in nodes if node is not None]


def _upsert_columns(block: LoopWriter, step: Modify) -> tuple[list[str], str]:
    """Return the columns of the input, and the functions that `Upserter.upsert` applies to them."""
    assert step.document is not None
    assert step.update is not None
    assert step.matching is not None
    update, arguments = _deferred(block, step.update, step)
    if step.examples:
        searched = f"[{', '.join(_values(block, *[example.value for example in step.examples]))}]"
        search = _example_search(block, step)
    else:
        search, searched = _deferred(block, step.matching, None)
    columns = [searched, *_values(block, step.document), arguments]
    return columns, f"UpsertSearch({search}), {update}"


def _example_search(block: LoopWriter, step: Modify) -> str:
    """Generate the arguments of an `UpsertSearch` whose functions take the values of an example."""
    write, scan, matching = block.write, upsert_scan(step), step.matching
    assert matching is not None
    names = {one.variable.id: f"v{one.variable.id}" for one in step.examples}
    write.bindings |= {variable: LocalBinding(name) for variable, name in names.items()}
    values = ", ".join(names.values())

    def full_scan() -> str:
        steps = [replace(scan, key=None, index_range=None) if one is scan else one for one in matching.steps]
        write.function.functions.append(function := block.branch(tuple(steps)))
        return f"{function.name}()"

    matches = write.outline(full_scan, values)
    if (key := scan.key) is not None:
        keys = write.outline(lambda: write.keys(key, scan.collection), f"run, {values}")
        return f"{matches}, {keys}"
    if not isinstance(within := scan.index_range, IndexRange):
        return matches
    ranges = (within, *within.alternatives)
    lookups = write.outline(lambda: f"[{', '.join([emit_lookups(write, one) for one in ranges])}]", f"run, {values}")
    planned = ", ".join(map(write.constant, (scan.collection, within.index, within.route)))
    return f"{matches}, None, lambda run: IndexSearch(run, {planned}, {lookups})"


def _deferred(block: LoopWriter, node: Node, step: Modify | None) -> tuple[str, str]:
    """Generate a function to call when a row is written. Return it and the row's arguments, which can be spilled.

    With a `step`, the function takes the matched document, OLD, as its last argument.
    """
    write = block.write
    block.read(node)
    projections = projections_of(variable_uses(node))
    own = {step.old.id} if step is not None else set()
    known = [variable for variable in projections if variable in write.bindings and variable not in own]
    used = {name: variable for variable in known for name in write.bindings[variable].names(projections[variable])}
    names = sorted([name for name, variable in used.items() if block.varies_by_row(variable, name)])
    parameters = list(names)
    if step is not None:
        write.bindings[step.old.id] = LocalBinding(f"v{step.old.id}")
        parameters.append(f"v{step.old.id}")
    outer, function = write.function, FunctionBuilder(write.name("e"), ", ".join(parameters))
    write.function = function
    value = write.rows(Subplan(block=node)) if isinstance(node, Block) else write.value(node)
    function.line(f"return {value}")
    write.function = outer
    outer.functions.append(function)
    return function.name, f"({''.join([f'{name}, ' for name in names])})"
