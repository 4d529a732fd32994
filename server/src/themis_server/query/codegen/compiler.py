"""Generates the Python source of a plan and compiles it."""

from __future__ import annotations

import builtins
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from types import NoneType
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.buffers import row_buffer, rows
from themis_server.query.codegen.blocks import BlockWriter
from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.comparisons import intervals
from themis_server.query.comparisons.numeric_strings import LazyCheck
from themis_server.query.documents import scan
from themis_server.query.errors import MisorderedError, Number, QueryError
from themis_server.query.execution import (
    aggregation,
    derived_values,
    direct_write,
    distinct,
    document_join,
    fulltext_search,
    gather,
    geo_search,
    grouping,
    hash_join,
    incremental_sort,
    index_scan,
    key_join,
    ordered_scan,
    points_join,
    profiling,
    read_ahead,
    row_batches,
    scripts,
    search_loop,
    speculation,
    spellings,
    time_keys,
    upsert,
    upsert_search,
    vector_search,
    windows,
    writer,
)
from themis_server.query.execution.profiling import Profiler
from themis_server.query.execution.script_cascades import ScriptCascades
from themis_server.query.execution.size_checks import check_value_size, short_span_array
from themis_server.query.expressions import access, operators
from themis_server.query.graph import algorithm_operator, edge_join, edge_lookups, merged_paths, search_operators
from themis_server.query.optimizer.probe_pushdown import plan_pushdowns
from themis_server.query.planner.analysis import has_writing_subquery
from themis_server.query.planner.inline_checks import SizeChecks
from themis_server.query.planner.projection import projections_of, variable_uses
from themis_server.query.planner.steps import Block
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values import arrays, casts, order
from themis_server.query.values.strings import checked_concatenation
from themis_server.storage.time_keys import is_time, time_key

Program = Callable[[Run, Mapping[str, Any]], Iterator[Any]]
"""A compiled plan: takes the run and the bind parameters, and returns the rows."""

SOURCE_NAME: Final = "<query>"
_TOO_MANY_NESTED: Final = "too many nested parentheses"
"""Python's error for more than 200 levels."""

_MODULES: Final = (
    access,
    writer,
    direct_write,
    gather,
    index_scan,
    intervals,
    hash_join,
    profiling,
    search_loop,
    vector_search,
    operators,
    ordered_scan,
    geo_search,
    scan,
    scripts,
    speculation,
    rows,
    aggregation,
    derived_values,
    distinct,
    document_join,
    grouping,
    incremental_sort,
    key_join,
    points_join,
    read_ahead,
    row_batches,
    row_buffer,
    merged_paths,
    search_operators,
    algorithm_operator,
    edge_join,
    edge_lookups,
    spellings,
    time_keys,
    upsert,
    upsert_search,
    windows,
    fulltext_search,
    arrays,
    casts,
    order,
)
_BUILTINS: Final[dict[str, Any]] = {
    **vars(builtins),
    **{
        name: value
        for module in _MODULES
        for name, value in vars(module).items()
        if getattr(value, "__module__", None) == module.__name__ and not name.startswith("_")
    },
    "ONCE": rows.ONCE,
    "TOP_K_SLACK": rows.TOP_K_SLACK,
    "ALL_KEYS": scan.ALL_KEYS,
    "UNKNOWN_KEY": speculation.UNKNOWN_KEY,
    "LazyCheck": LazyCheck,
    "MisorderedError": MisorderedError,
    "ScriptCascades": ScriptCascades,
    "AGGREGATES": AGGREGATES,
    "partial": partial,
    "add": operators.add,
    "subtract": operators.subtract,
    "multiply": operators.multiply,
    "PLAIN": arrays.PLAIN,
    "is_time": is_time,
    "time_key": time_key,
    "checked_concatenation": checked_concatenation,
    "FORMATTED": frozenset({int, str}),
    "ORDERED": frozenset({int, float, str}),
    "NUMBERS": frozenset({int, float}),
    "BELOW_NUMBERS": frozenset({NoneType, bool}),
    "ABOVE_STRINGS": frozenset({list, dict}),
}
"""The names that all programs share. As globals they would be copied into every cached plan."""


def generate_source(
    block: Block,
    *,
    reads_used_attributes: bool = True,
    profiler: Profiler | None = None,
    is_inline: bool = False,
    count: Callable[[Collection], int] | None = None,
    scatters: bool = False,
) -> tuple[str, dict[str, Any]]:
    """Return the Python source of a plan, and its globals."""
    constants: dict[str, Any] = {"__builtins__": _BUILTINS, "profiler": profiler}
    if is_inline:
        constants |= {"span_array": short_span_array, "check_value_size": check_value_size}
    checks = SizeChecks(block) if is_inline else None
    projections = projections_of(variable_uses(block, is_output=True))
    may_batch = count is not None and not any(map(has_writing_subquery, block.steps))  # it would reorder the writes
    if is_inline or not may_batch:
        count = None  # reading documents ahead gains nothing in the node

    def write_block(inner: Block, is_output: bool) -> str:
        function = BlockWriter(
            write,
            projections,
            inner,
            is_output=is_output,
            profiler=None if write.is_speculative else profiler,
            count=count,
        ).function()
        write.function.functions.append(function)
        return function.name

    write = ExpressionWriter(constants, write_block, reads_used_attributes=reads_used_attributes, checks=checks)
    write.scatters, write.reads_ahead = scatters, scatters and count is not None
    write.batches_points = may_batch
    if scatters and profiler is None:  # the row counts would miss what other nodes drop
        write.pushdowns = plan_pushdowns(block)
    write.program.line(f"return {write_block(block, True)}()")
    return "\n".join(write.program.text()), constants


def compile_plan(
    block: Block,
    *,
    reads_used_attributes: bool = True,
    profiler: Profiler | None = None,
    is_inline: bool = False,
    count: Callable[[Collection], int] | None = None,
    scatters: bool = False,
) -> Program:
    """Compile a plan; with `profiler`, instrument each step; with `is_inline`, check the sizes of values.

    `count` returns the size of a collection, and lets joins read rows ahead. `scatters`: it will run on probes.

    Raises:
        QueryError: the query exceeds Python's nesting limit.
    """
    text, names = generate_source(
        block,
        reads_used_attributes=reads_used_attributes,
        profiler=profiler,
        is_inline=is_inline,
        count=count,
        scatters=scatters,
    )
    try:
        code = compile(text, SOURCE_NAME, "exec")
    except SyntaxError as error:
        if not str(error.msg).startswith(_TOO_MANY_NESTED):
            raise
        detail = "the query is nested too deeply; assign inner expressions to variables with LET"
        raise QueryError(Number.TOO_MUCH_NESTING, detail) from error
    exec(code, names)
    program: Program = names.pop("program")
    return program
