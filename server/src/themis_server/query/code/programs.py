"""A whole plan as a compiled Python program."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from types import NoneType
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.code.blocks import BlockWriter
from themis_server.query.code.expressions import Expressions
from themis_server.query.code.uses import needs_of, uses_in
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution import (
    access,
    changing,
    gathering,
    indexed,
    joining,
    measuring,
    nearest,
    operators,
    placed,
    reading,
    rows,
    totals,
    upserting,
    windows,
    worded,
)
from themis_server.query.execution.measuring import Measures
from themis_server.query.graph import searching
from themis_server.query.plan.steps import Block
from themis_server.query.run import Run
from themis_server.query.values import arrays, casts, order

Program = Callable[[Run, Mapping[str, Any]], Iterator[Any]]
"""Carries a plan out: from the run and the values of the parameters to the rows."""

_TOO_MANY_NESTED: Final = "too many nested parentheses"
"""How Python refuses more than 200 of them."""

_MODULES: Final = (
    access,
    changing,
    gathering,
    indexed,
    joining,
    measuring,
    nearest,
    operators,
    placed,
    reading,
    rows,
    totals,
    searching,
    upserting,
    windows,
    worded,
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
    block: Block, *, reads_used_attributes: bool = True, measures: Measures | None = None
) -> tuple[str, dict[str, Any]]:
    """Return the text of the program of a plan, and what it finds under names that it does not define."""
    constants: dict[str, Any] = {**_GLOBALS, "measures": measures}
    needs = needs_of(uses_in(block, answers=True))

    def write_block(inner: Block, answers: bool) -> str:
        function = BlockWriter(write, needs, inner, answers=answers, measures=measures).function()
        write.function.functions.append(function)
        return function.name

    write = Expressions(constants, write_block, reads_used_attributes=reads_used_attributes)
    write.program.line(f"return {write_block(block, True)}()")
    return "\n".join(write.program.text()), constants


def compiled(block: Block, *, reads_used_attributes: bool = True, measures: Measures | None = None) -> Program:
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
