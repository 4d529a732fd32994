"""Scripts of reads and writes on a few rows, and the interfaces through which a client can run one."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile
from typing import Any, TypeAlias

from themis import AsyncThemisClient, QueryError, TransactionConflict

ROWS, GATES, LOG = "items", "gates", "log"
_LOOP = """(
    FOR step IN [{steps}]
        LET found = step.id == null ? null : DOCUMENT(step.id).value
        LET written = (
            FOR document IN step.fails ? FAIL("the script fails") : step.writes
                INSERT document INTO {rows} OPTIONS {{overwriteMode: "replace"}}
        )
        RETURN found
)"""


@dataclass(frozen=True)
class Get:
    """Reads the value of a row."""

    row: int


@dataclass(frozen=True)
class Select:
    """Reads the sorted values that are at least `minimum`, by a scan or by looking up every possible key."""

    minimum: int = 0
    by_key: bool = False


@dataclass(frozen=True)
class Put:
    """Creates or replaces a row without reading it."""

    row: int
    value: int


@dataclass(frozen=True)
class Increment:
    """Writes one more than the script's first read."""

    row: int


@dataclass(frozen=True)
class Pause:
    """Waits until the test lets the script go on. A rerun does not wait again."""


@dataclass(frozen=True)
class Fail:
    """Raises an error."""


Step: TypeAlias = Get | Select | Put | Increment | Pause | Fail


@dataclass(frozen=True)
class Script:
    """Steps, and what they need to run."""

    steps: Sequence[Step]
    keys: Mapping[int, str]
    """The key of each row."""
    pause: Callable[[], Awaitable[None]]
    gate: str
    """A query pauses by looking up this name in `GATES`."""


Interface: TypeAlias = Callable[[AsyncThemisClient, Script], Awaitable[list[Any] | None]]
"""Runs a script, and returns the results of its reads; None if it failed."""


class _ScriptFailure(Exception):
    pass


async def _run_by_key(rows: Any, script: Script, scanner: Any) -> list[Any]:
    reads = []
    for step in script.steps:
        match step:
            case Get(row):
                reads.append((await rows.get(script.keys[row]))["value"])
            case Select(by_key=False):
                reads.append(await scanner.query(_select(step, script)))
            case Select(minimum):
                found = await rows.get_many(script.keys.values())
                reads.append(sorted(one["value"] for one in found if one is not None and one["value"] >= minimum))
            case Put(row, value):
                await rows.put(script.keys[row], {"value": value})
            case Increment(row):
                await rows.put(script.keys[row], {"value": reads[0] + 1})
            case Pause():
                await script.pause()
            case Fail():
                raise _ScriptFailure
    return reads


async def separate_requests(db: AsyncThemisClient, script: Script) -> list[Any] | None:
    """One request for each step."""
    try:
        return await _run_by_key(db.collection(ROWS), script, db)
    except _ScriptFailure:
        return None


async def transaction(
    db: AsyncThemisClient, script: Script, *, read_only: bool = False, outside: bool = False
) -> list[Any] | None:
    """One attempt at a transaction. With `outside` its queries go through the client instead."""
    try:
        async with db.transaction(read_only=read_only) as tx:
            return await _run_by_key(tx.collection(ROWS), script, db if outside else tx)
    except (_ScriptFailure, TransactionConflict):
        return None


async def statement(db: AsyncThemisClient, script: Script, *, atomic: bool = False) -> list[Any] | None:
    """One AQL statement. It writes to `LOG` as well, so it is a write even if the script only reads."""
    try:
        return await _query(db.with_options(atomic=atomic), script, f"INSERT {{}} INTO {LOG}")
    except QueryError as error:
        if "the script fails" not in str(error):
            raise
        return None


def query(level: str) -> Interface:
    """One query that only reads, at a consistency level."""
    return lambda db, script: _query(db.with_options(consistency=level), script, "")


async def _query(db: AsyncThemisClient, script: Script, last_operation: str) -> list[Any]:
    """Run a LET for each step before the first write, and the other steps in a loop.

    AQL allows one write operation per collection and no read after it, except in the later rows of a loop.
    """
    steps = script.steps
    leading = list(takewhile(lambda step: isinstance(step, Get | Select | Pause), steps))
    variables = [f"step{place}" for place in range(len(leading))]
    lines = [f"LET {name} = {_read(step, script)}" for name, step in zip(variables, leading, strict=True)]
    rest = ", ".join(_loop_row(step, script) for step in steps[len(leading) :])
    lines.append(f"LET rest = {_LOOP.format(steps=rest, rows=ROWS) if rest else []}")
    # Every variable is returned, so that the optimizer removes none.
    (results,) = await db.query("\n".join([*lines, last_operation, f"RETURN APPEND([{', '.join(variables)}], rest)"]))
    return [result for step, result in zip(steps, results, strict=True) if isinstance(step, Get | Select)]


def _read(step: Get | Select | Pause, script: Script) -> str:
    if isinstance(step, Pause):  # a constant would have its collection resolved during planning
        return f'DOCUMENT(NOOPT("{_id(step, script)}")).value'
    return f"({_select(step, script)})" if isinstance(step, Select) else f'DOCUMENT("{_id(step, script)}").value'


def _loop_row(step: Step, script: Script) -> str:
    match step:
        case Get() | Pause():
            return f'{{id: "{_id(step, script)}", writes: []}}'
        case Put(row, value):
            return f'{{writes: [{{_key: "{script.keys[row]}", value: {value}}}]}}'
        case Increment(row):
            return f'{{writes: [{{_key: "{script.keys[row]}", value: step0 + 1}}]}}'
        case Fail():
            return "{fails: true}"
    raise ValueError(f"a query cannot run {step} after a write")


def _id(step: Get | Pause, script: Script) -> str:
    return f"{GATES}/{script.gate}" if isinstance(step, Pause) else f"{ROWS}/{script.keys[step.row]}"


def _select(step: Select, script: Script) -> str:
    keys = f"FILTER item._key IN {list(script.keys.values())}" if step.by_key else ""
    return f"FOR item IN {ROWS} {keys} FILTER item.value >= {step.minimum} SORT item.value RETURN item.value"
