"""Generates code for array expansions, `[*]`, and matches, `[?]`. Each becomes a function with a loop."""

from __future__ import annotations

from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.program import ProgramWriter
from themis_server.query.tree import Expansion, Match


def emit_expansion(write: ProgramWriter, node: Expansion) -> str:
    """Return the Python expression for an array expansion."""
    of = write.value(node.of)
    members = f"members({of})" if node.levels == 1 else f"flattened({of}, {node.levels - 1})"
    if node.where is None and node.returns is None and node.each is None and node.count is None:
        return members
    outer, function = write.function, FunctionBuilder(write.name("x"), "items")
    write.function = function
    current = write.name("c")
    function.prologue("found = []")
    function.prologue("passed = 0")
    offset = "0"
    if node.count is not None:
        offset = "0" if node.offset is None else f"to_number({write.value(node.offset)})"
        function.prologue(f"offset = {offset}")
        function.prologue(f"end = offset + to_number({write.value(node.count)})")
    function.loop(f"for {current} in items")
    write.currents.append(current)
    if node.where is not None:
        function.line(f"if not {write.truth(node.where)}: continue")
    if node.count is not None:
        function.line("passed += 1")
        function.line("if passed <= offset: continue")
        function.line("if passed > end: break")
    value = current if node.returns is None else write.value(node.returns)
    write.currents.pop()
    if node.each is not None:
        function.line(f"element = {value}")
        write.elements.append("element")
        value = write.value(node.each)
        write.elements.pop()
    function.line(f"found.append({value})")
    function.close_loops()
    function.line("return found")
    write.function = outer
    outer.functions.append(function)
    return f"{function.name}({members})"


def emit_match(write: ProgramWriter, node: Match) -> str:
    """Return the Python expression for an array match."""
    of = write.value(node.of)
    low = "None" if node.low is None else write.value(node.low)
    high = "None" if node.high is None else write.value(node.high)
    if node.where is None:
        items = write.name("t")
        return f"matches({node.quantifier!r}, {low}, {high}, len({items} := members({of})), len({items}))"
    outer, function = write.function, FunctionBuilder(write.name("x"), "items")
    write.function = function
    current = write.name("c")
    write.currents.append(current)
    function.prologue("found = 0")
    function.loop(f"for {current} in items")  # a comprehension would hide CURRENT from the functions of subqueries
    function.line(f"if {write.truth(node.where)}: found += 1")
    function.close_loops()
    function.line("return found")
    write.currents.pop()
    write.function = outer
    outer.functions.append(function)
    items = write.name("t")
    found = f"{function.name}({items} := members({of}))"
    return f"matches({node.quantifier!r}, {low}, {high}, {found}, len({items}))"
