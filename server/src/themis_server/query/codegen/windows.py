"""Generates code for WINDOW."""

from __future__ import annotations

from typing import TYPE_CHECKING

from themis_server.query.planner.steps import Window

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_window(block: BlockWriter, step: Window) -> None:
    """Generate a `Window` step."""
    write = block.write
    values = [aggregate.value for aggregate in step.aggregates if aggregate.value is not None]
    block.read(*values, step.of)
    columns = [] if step.of is None else [write.value(step.of)]
    columns += ["1" if aggregate.value is None else write.value(aggregate.value) for aggregate in step.aggregates]
    rows, carried = block.buffer(columns, "()")
    names = [block.local(aggregate.variable) for aggregate in step.aggregates]
    aggregates = "".join([f"{aggregate.aggregate!r}, " for aggregate in step.aggregates])
    call = "rows_window" if step.of is None else "range_window"
    block.loop_over([*names, *carried], f"{call}(run, {rows}, ({aggregates}), {step.preceding!r}, {step.following!r})")
