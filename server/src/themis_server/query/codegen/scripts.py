"""Generates code for the statements of a script."""

from __future__ import annotations

from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.program import ProgramWriter
from themis_server.query.execution.scripts import SUSPENDED
from themis_server.query.planner.steps import ScriptStatement, Subplan
from themis_server.query.planner.write_analysis import modifications


def emit_statement(write: ProgramWriter, statement: ScriptStatement) -> str:
    """Generate a statement as a program of its own, so that its operators are set up after all earlier writes."""
    outer = write.program, write.function
    function = write.program = write.function = FunctionBuilder(write.name("e"))
    function.repeats = False
    changes = list(modifications(statement))
    for change in changes:
        if change.options.ignore_errors:
            function.line(f"refuse_ignored_constraints(run, {write.constant(change.collection)}, {change.at})")
    if statement.is_last and isinstance(statement.value, Subplan):
        function.line(f"return [*{write.rows(statement.value, is_output=True)}]")
    else:
        function.line(f"return {write.value(statement.value)}")
    write.program, write.function = outer
    write.function.functions.append(function)
    evaluate = function.name
    if removed := tuple([change.collection for change in changes if change.kind == "remove"]):
        write.cascades = write.cascades or write.once("ScriptCascades(run)")
        evaluate = f"partial({write.cascades}.after_removals, {evaluate}, {write.constant(removed)})"
    value = f"run_statement(run, {evaluate}, {statement.number}, {statement.at})"
    if write.is_inline and statement.number > 1:
        value = f"(run.should_yield and run.should_yield() and (yield {SUSPENDED}) or {value})"
    return f"({value}, {write.cascades}.finish())[0]" if statement.is_last and write.cascades else value
