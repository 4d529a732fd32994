"""A whole plan as a compiled Python program."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from types import NoneType
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.codegen.blocks import BlockWriter
from themis_server.query.codegen.expressions import Expressions
from themis_server.query.codegen.projection import projections_of, variable_uses
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution import (
    access,
    aggregation,
    fulltext_search,
    gather,
    geo_search,
    hash_join,
    index_scan,
    operators,
    profiling,
    rows,
    scan,
    upsert,
    vector_search,
    windows,
    writer,
)
from themis_server.query.execution.profiling import Profiler
from themis_server.query.graph import search_operators
from themis_server.query.planner.steps import Block
from themis_server.query.run import Run
from themis_server.query.values import arrays, casts, order

Program = Callable[[Run, Mapping[str, Any]], Iterator[Any]]
"""Carries a plan out: from the run and the values of the parameters to the rows."""

_TOO_MANY_NESTED: Final = "too many nested parentheses"
"""How Python refuses more than 200 of them."""

_MODULES: Final = (
    access,
    writer,
    gather,
    index_scan,
    hash_join,
    profiling,
    vector_search,
    operators,
    geo_search,
    scan,
    rows,
    aggregation,
    search_operators,
    upsert,
    windows,
    fulltext_search,
    arrays,
    casts,
    order,
)
_GLOBALS: Final[dict[str, Any]] = {
    **{
        name: value
        for module in _MODULES
        for name, value in vars(module).items()
        if getattr(value, "__module__", None) == module.__name__ and not name.startswith("_")
    },
    "ONCE": rows.ONCE,
    "SPARE": rows.SPARE,
    "AGGREGATES": AGGREGATES,
    "partial": partial,
    "PLAIN": arrays.PLAIN,
    "ORDERED": frozenset({int, float, str}),
    "NUMBERS": frozenset({int, float}),
    "BELOW_NUMBERS": frozenset({NoneType, bool}),
    "ABOVE_TEXTS": frozenset({list, dict}),
}


def program_text(
    block: Block, *, reads_used_attributes: bool = True, measures: Profiler | None = None
) -> tuple[str, dict[str, Any]]:
    """Return the text of the program of a plan, and what it finds under names that it does not define."""
    constants: dict[str, Any] = {**_GLOBALS, "measures": measures}
    needs = projections_of(variable_uses(block, answers=True))

    def write_block(inner: Block, answers: bool) -> str:
        function = BlockWriter(write, needs, inner, answers=answers, measures=measures).function()
        write.function.functions.append(function)
        return function.name

    write = Expressions(constants, write_block, reads_used_attributes=reads_used_attributes)
    write.program.line(f"return {write_block(block, True)}()")
    return "\n".join(write.program.text()), constants


def compiled(block: Block, *, reads_used_attributes: bool = True, measures: Profiler | None = None) -> Program:
    """Return the program of a plan; with `measures` one that tells them what each step does.

    Raises:
        QueryError: it nests deeper than Python lets programs do.
    """
    text, names = program_text(block, reads_used_attributes=reads_used_attributes, measures=measures)
    try:
        code = compile(text, "<query>", "exec")
    except SyntaxError as error:
        if not str(error.msg).startswith(_TOO_MANY_NESTED):
            raise
        detail = "the query nests too deeply: name inner parts by LET"
        raise QueryError(Number.TOO_MUCH_NESTING, detail) from error
    exec(code, names)
    program: Program = names["program"]
    return program
