"""Fills templates of DuckDB's SQL, and keeps the macros and the Python functions that they call."""

from __future__ import annotations

import inspect
import re
from collections.abc import Callable, Iterator
from functools import lru_cache
from typing import Any, Final, TypeVar

import duckdb
from duckdb.func import FunctionNullHandling

from themis_server.sql.engine.postgres.values.errors import Refused

_Function = TypeVar("_Function", bound=Callable[..., Any])

_MACROS: Final[dict[str, str]] = {}
_HELPERS: Final[dict[str, tuple[Callable[..., Any], tuple[str, ...]]]] = {}
_SLOT: Final = re.compile(r"\{(\d+)\}")
_ATOM: Final = r"\w+\.\w+|\$\d+|\(?-?\d+\)?|NULL|'[^']{0,100}'"
_PLAIN: Final = re.compile(rf"(?:CAST\()?(?:{_ATOM})(?: AS \w+(?:\(\d+,\d+\))?\))?")
"""A column, a parameter or a short constant, which may be repeated."""


def fill(template: str, *arguments: str) -> str:
    """Put arguments in place of `{0}`, `{1}` and so on, so that each is written and evaluated once.

    Otherwise nested calls would grow exponentially, and `random()` would have two values.
    """
    used, repeated = _slots(template)
    if all(_PLAIN.fullmatch(arguments[at]) or arguments[at].isidentifier() for at in repeated):
        return _SLOT.sub(lambda slot: arguments[int(slot[1])], template)
    # Also the others: a lambda may hold no subquery, and its names would hide those of an outer one.
    bound = [at for at in used if not _PLAIN.fullmatch(arguments[at])]
    body = _SLOT.sub(lambda slot: f"a{slot[1]}" if int(slot[1]) in bound else arguments[int(slot[1])], template)
    names, values = ", ".join([f"a{at}" for at in bound]), ", ".join([arguments[at] for at in bound])
    return f"invoke(lambda {names}: {body}, {values})"


@lru_cache(maxsize=2048)
def _slots(template: str) -> tuple[list[int], list[int]]:
    """Return the arguments that a template uses, and those that it may evaluate again."""
    slots = [int(at) for at in _SLOT.findall(template)]
    used = sorted(set(slots))
    if "lambda " in template or "nullif(" in template or not _MACROS.keys().isdisjoint(re.findall(r"pg_\w+", template)):
        return used, used
    return used, [at for at in used if slots.count(at) > 1]


def rows_of(table: str) -> Iterator[tuple[str, str]]:
    """Yield both sides of each `head = body`. An indented line continues a row, and `--` starts a comment line."""
    for row in re.split(r"\n(?=\S)", table.strip()):
        if not row.startswith("--"):
            head, body = " ".join(row.split()).split(" = ", 1)
            yield head, body


def add_macros(table: str) -> None:
    """Define macros by rows such as `pg_twice(n) = n + n`. One may call those before it."""
    for head, body in rows_of(table):
        _MACROS[head.partition("(")[0]] = f"CREATE MACRO {head} AS {body}"


def calls_error(sql: str) -> bool:
    """Tell whether some SQL calls DuckDB's `error`, also through a macro. That makes it volatile."""
    bodies = [_MACROS[name].partition(" AS ")[2] for name in set(re.findall(r"pg_\w+", sql)) if name in _MACROS]
    return "error(" in sql or any(map(calls_error, bodies))


def add_helper(name: str, function: Callable[..., Any], types: tuple[str, ...]) -> None:
    """Let SQL call a Python function, with DuckDB's types of its arguments and then of its result."""
    _HELPERS[name] = function, types


def helper(*types: str) -> Callable[[_Function], _Function]:
    """Let templates call a Python function as `pg_NAME`. It is not called with a null, and may raise `Refused`."""

    def register(function: _Function) -> _Function:
        add_helper(f"pg_{function.__name__.lstrip('_')}", function, types)
        return function

    return register


def install(connection: duckdb.DuckDBPyConnection) -> None:
    """Give a DuckDB what compiled statements call."""
    for name, (function, types) in _HELPERS.items():
        *arguments, result = map(duckdb.sqltype, types)
        strict = _strict(function, len(arguments))
        connection.create_function(name, strict, [*arguments], result, null_handling=FunctionNullHandling.SPECIAL)
    connection.execute("; ".join(_MACROS.values()))


def _strict(function: Callable[..., Any], count: int) -> Callable[..., Any]:
    def strict(*arguments: object) -> object:
        try:
            return None if None in arguments else function(*arguments)
        except Refused as error:  # DuckDB passes on only the text
            raise ValueError(f"[{error.sqlstate}] {error.message}") from None
        except RecursionError:
            raise ValueError("[54001] a value is nested too deeply") from None

    parameters = [inspect.Parameter(f"a{at}", inspect.Parameter.POSITIONAL_ONLY) for at in range(count)]
    vars(strict)["__signature__"] = inspect.Signature(parameters)  # DuckDB counts them
    return strict
