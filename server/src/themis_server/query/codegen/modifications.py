"""Generates code for writes: materialize all input rows, write them, then continue with OLD and NEW."""

from __future__ import annotations

from typing import TYPE_CHECKING

from themis_server.query.codegen.bindings import LocalBinding
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.projection import projections_of, variable_uses
from themis_server.query.planner.steps import Block, Modify, Subplan
from themis_server.query.tree import Node

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_modify(block: BlockWriter, step: Modify) -> None:
    """Generate a `Modify` step."""
    write = block.write
    collection, options = write.constant(step.collection), write.constant(step.options)
    returns_rows = step is not block.steps[-1]
    writer = f"Writer(run, {collection}, {options}, returns_rows={returns_rows})"
    if step.kind == "upsert":
        columns = _upsert_columns(block, step)
        paths = write.constant([example.path for example in step.examples])
        writer = (
            f"Upserter(run, {collection}, {options}, {paths}, replaces={step.replaces}, returns_rows={returns_rows})"
        )
        call = "upsert({})"
    elif step.kind == "insert":
        columns, call = _values(block, step.document), "insert({})"
    elif step.kind == "remove":
        columns, call = _values(block, step.key), "remove({})"
    else:
        columns = _values(block, step.document if step.key is None else step.key, step.document)
        call = f"update({{}}, replaces={step.kind == 'replace'})"
    rows, carried = block.materialize(columns)
    old, new = block.local(step.old), block.local(step.new)
    block.loop_over([old, new, *carried], f"{writer}.{call.format(rows)}")


def _values(block: BlockWriter, *nodes: Node | None) -> list[str]:
    block.read(*nodes)
    return [block.write.value(node) for node in nodes if node is not None]


def _upsert_columns(block: BlockWriter, step: Modify) -> list[str]:
    assert step.document is not None
    assert step.update is not None
    update = _deferred(block, step.update, step)
    if step.matching is None:
        found = f"[{', '.join(_values(block, *[example.value for example in step.examples]))}]"
    else:
        found = _deferred(block, step.matching, None)
    return [found, *_values(block, step.document), update]


def _deferred(block: BlockWriter, node: Node, step: Modify | None) -> str:
    """Generate a closure over the current row, to be evaluated when the row is written.

    With a `step`, the closure takes the matched document, OLD, as its argument.
    """
    write = block.write
    block.read(node)
    projections = projections_of(variable_uses(node))
    own = {step.old.id} if step is not None else set()
    known = [variable for variable in projections if variable in write.bindings and variable not in own]
    names = sorted({name for variable in known for name in write.bindings[variable].names(projections[variable])})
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
    return f"partial({', '.join([function.name, *names])})"
