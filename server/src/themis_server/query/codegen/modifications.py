"""Changes of data: all rows are gathered, then written, then they go on with OLD and NEW."""

from __future__ import annotations

from typing import TYPE_CHECKING

from themis_server.query.codegen.bindings import Local
from themis_server.query.codegen.function import Function
from themis_server.query.codegen.projection import projections_of, variable_uses
from themis_server.query.planner.steps import Block, Modify, Subplan
from themis_server.query.tree import Node

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def change(block: BlockWriter, step: Modify) -> None:
    """Write the step."""
    write = block.write
    collection, options = write.constant(step.collection), write.constant(step.options)
    keeps = step is not block.steps[-1]
    writer = f"Writer(run, {collection}, {options}, keeps={keeps})"
    if step.kind == "upsert":
        columns = _upserted(block, step)
        paths = write.constant([example.path for example in step.examples])
        writer = f"Upserter(run, {collection}, {options}, {paths}, replaces={step.replaces}, keeps={keeps})"
        call = "upsert({})"
    elif step.kind == "insert":
        columns, call = _values(block, step.document), "insert({})"
    elif step.kind == "remove":
        columns, call = _values(block, step.key), "remove({})"
    else:
        columns = _values(block, step.document if step.key is None else step.key, step.document)
        call = f"update({{}}, replaces={step.kind == 'replace'})"
    rows, passed = block.gather(columns)
    old, new = block.local(step.old), block.local(step.new)
    block.through([old, new, *passed], f"{writer}.{call.format(rows)}")


def _values(block: BlockWriter, *nodes: Node | None) -> list[str]:
    block.read(*nodes)
    return [block.write.value(node) for node in nodes if node is not None]


def _upserted(block: BlockWriter, step: Modify) -> list[str]:
    assert step.document is not None
    assert step.update is not None
    update = _postponed(block, step.update, step)
    if step.matching is None:
        found = f"[{', '.join(_values(block, *[example.value for example in step.examples]))}]"
    else:
        found = _postponed(block, step.matching, None)
    return [found, *_values(block, step.document), update]


def _postponed(block: BlockWriter, node: Node, step: Modify | None) -> str:
    """Write an expression that is evaluated when this row is written: from the row's values as they are now.

    With a `step` it is a function of what the step has found, its OLD.
    """
    write = block.write
    block.read(node)
    needs = projections_of(variable_uses(node))
    own = {step.old.id} if step is not None else set()
    known = [variable for variable in needs if variable in write.bindings and variable not in own]
    names = sorted({name for variable in known for name in write.bindings[variable].names(needs[variable])})
    parameters = list(names)
    if step is not None:
        write.bindings[step.old.id] = Local(f"v{step.old.id}")
        parameters.append(f"v{step.old.id}")
    outer, function = write.function, Function(write.name("e"), ", ".join(parameters))
    write.function = function
    value = write.rows(Subplan(block=node)) if isinstance(node, Block) else write.value(node)
    function.line(f"return {value}")
    write.function = outer
    outer.functions.append(function)
    return f"partial({', '.join([function.name, *names])})"
