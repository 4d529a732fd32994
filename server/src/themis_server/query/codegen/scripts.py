"""Generates code for the statements of a script."""

from __future__ import annotations

from typing import TYPE_CHECKING

from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.planner.steps import ScriptStatement
from themis_server.query.planner.write_analysis import modifications

if TYPE_CHECKING:
    from themis_server.query.codegen.expressions import ExpressionWriter


def emit_statement(write: ExpressionWriter, statement: ScriptStatement) -> str:
    """Generate a statement as a program of its own, so that its operators are set up after all earlier writes."""
    outer = write.program, write.function
    function = write.program = write.function = FunctionBuilder(write.name("e"))
    function.repeats = False
    for change in modifications(statement):
        if change.options.ignore_errors:
            function.line(f"refuse_ignored_constraints(run, {write.constant(change.collection)}, {change.at})")
        if change.kind == "remove":
            function.line(f"refuse_cascades(run, {write.constant(change.collection)}, {change.at})")
    function.line(f"return {write.value(statement.value)}")
    write.program, write.function = outer
    write.function.functions.append(function)
    return f"run_statement(run, {function.name}, {statement.number}, {statement.at})"
