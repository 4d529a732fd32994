"""Gives what the compiler or DuckDB has raised the SQLSTATE that PostgreSQL would."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

import duckdb

from themis_server.sql.engine.failures import engine_error, failure_of
from themis_server.sql.engine.postgres.values import Refused, sqlstate_of
from themis_server.sql.messages import Cause, SqlError

OTHER_DIALECT: Final = "send it over HTTP, as with db.sql"

_UNSUPPORTED: Final = "0A000"
_CAUSES: Final[dict[str, Cause]] = {
    "42601": "syntax",
    "25006": "writes",
    "0A": "unsupported",
    "42": "invalid",
    "54": "limit",
}
"""By a SQLSTATE, or else by its class."""


@contextmanager
def as_postgres(text: str) -> Iterator[None]:
    """Raise the errors of a statement as `SqlError`, with positions in the characters of its text."""
    try:
        yield
    except Refused as error:
        position = None if error.position is None else len(text.encode()[: error.position].decode(errors="ignore"))
        raise _error(error.sqlstate, error.message, position) from None
    except (duckdb.Error, OSError) as error:  # Arrow passes on the errors of later rows as its own
        if failure_of(error).cause in ("memory", "internal"):
            raise
        raise _error(*_of_engine(*engine_error(error)[:2])) from None


def _error(sqlstate: str, message: str, position: int | None = None) -> SqlError:
    return SqlError(_CAUSES.get(sqlstate) or _CAUSES.get(sqlstate[:2], "failed"), message, position, sqlstate)


def _of_engine(kind: str, message: str) -> tuple[str, str]:
    if not kind and (told := re.match(r"([\w ]+) Error: ", message)):  # when it binds a relation
        kind, message = told[1], message[told.end() :]
    if found := sqlstate_of(kind, message):
        return found
    if "expression depth" in message:
        return "54001", "the statement is too deep for the engine; move inner parts into WITH"
    if kind in ("Binder", "Catalog", "Parser", "Not implemented"):  # of the compiled text, which the client never saw
        return _UNSUPPORTED, f"the engine cannot run this statement ({message.splitlines()[0]}); write it another way"
    return "22000", message
