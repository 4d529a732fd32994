"""Errors with PostgreSQL's SQLSTATE, while a statement is compiled and while it runs."""

from __future__ import annotations

import re
from typing import Final, TypeVar

_T = TypeVar("_T")

UNSUPPORTED: Final = "0A000"
_OTHER_DIALECT: Final = "write it another way, or send it in DuckDB's dialect with db.sql"
_TAGGED: Final = re.compile(
    r"(?:Python exception occurred while executing the UDF: \w+: )?\[([0-9A-Z]{5})\] (.*)", re.S
)
_BY_MESSAGE: Final = (
    (re.compile("(?i)(division|modulo) by zero"), "22012"),
    (re.compile("logarithm"), "2201E"),
    (re.compile("square root"), "2201F"),
    (re.compile("Like pattern must not end"), "22025"),
    (re.compile("Unknown TimeZone"), "22023"),
    (re.compile("Argument for ntile"), "22014"),
    (re.compile("More than one row returned by a subquery"), "21000"),
    (re.compile(r"(?i)\b(date|time|timestamp|interval)\b.*(out of range|overflow)|overflow.*(date|time)"), "22008"),
    (re.compile("(?i)out of range|overflow|is undefined outside|to DECIMAL|cast decimal value"), "22003"),
)
_BY_KIND: Final = {"Conversion": "22P02", "Out of Range": "22003", "Invalid Input": "22023"}


class Refused(Exception):
    """The statement or its data is invalid, or PostgreSQL's answer is not assured."""

    def __init__(self, message: str, sqlstate: str = UNSUPPORTED, position: int | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.sqlstate = sqlstate
        self.position = position


class NotConstant(Refused):
    """An argument decides how a function is compiled, but its value is not known."""

    def __init__(self, sql: str) -> None:
        super().__init__("a unit, format or count of decimals that is no constant is not supported: write it out")
        self.sql = sql


def unsupported(what: str, remedy: str = _OTHER_DIALECT) -> Refused:
    """Return the error for something that PostgreSQL would answer."""
    return Refused(f"{what} is not supported: {remedy}")


def require(condition: _T | None, what: str, remedy: str = _OTHER_DIALECT) -> _T:
    """Return a value that is true, or refuse `what`."""
    if not condition:
        raise unsupported(what, remedy)
    return condition


def excerpt(text: str) -> str:
    """Return a value as an error shows it."""
    return f'"{text[:60]}{"..." if len(text) > 60 else ""}"'


def sqlstate_of(kind: str, message: str) -> tuple[str, str] | None:
    """Return the SQLSTATE and the message for DuckDB's `exception_type` and `exception_message`, if data caused it.

    Templates and Python functions put their SQLSTATE first, as in `[22012] division by zero`.
    """
    if found := _TAGGED.match(message):
        return found[1], found[2]
    message = re.sub(r"\APython exception .*?: \w+: |\. Use TRY\(.*", "", message, flags=re.S)
    if kind in ("Binder", "Catalog", "Parser"):
        return None
    sqlstate = next((code for pattern, code in _BY_MESSAGE if pattern.search(message)), _BY_KIND.get(kind))
    return None if sqlstate is None else (sqlstate, message)
