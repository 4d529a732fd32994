"""Turns what a statement has raised into a message for the node."""

from __future__ import annotations

import re
import traceback
from typing import Final

import duckdb
import msgspec

from themis_server.sql.messages import Cause, Failure, SqlError

_CAUSES: Final[dict[str, Cause]] = {
    "Parser": "syntax",
    "Syntax": "syntax",
    "Binder": "invalid",
    "Catalog": "invalid",
    "Parameter Not Resolved": "invalid",
    "Not implemented": "unsupported",
    "Permission": "unsupported",
    "Out of Memory": "memory",
    "INTERNAL": "internal",
    "FATAL": "internal",
}
_NOISE: Final = re.compile(r'\AInvalid Input Error: |(?:, or|\s+Use|\s+\*) "?SET [a-z]+_\w+(?:=| TO ).*')
"""A prefix that says nothing, and advice that a caller cannot follow."""
_ARROW_LAMBDA: Final = "Deprecated lambda arrow"
_LAMBDA_REMEDY: Final = "A lambda has no arrow: write lambda x: x + 1, or lambda x, i: x + i"
_DIVISION_BY_ZERO: Final = (
    "Division by zero. Divide by nullif(x, 0), or use TRY(...) to return NULL for this expression"
)


def failure_of(error: Exception) -> Failure:
    """Return the failure for any error."""
    if isinstance(error, SqlError):
        return error.failure
    if isinstance(error, MemoryError):
        return Failure("memory", "out of memory")
    if isinstance(error, RecursionError):
        return Failure("limit", "the statement is too complex: it is nested too deeply; compute parts of it in a WITH")
    kind, text, position = engine_error(error)
    if kind:
        cause = _CAUSES.get(kind, "failed")
        # Later errors have their position in the query that encodes the rows.
        text = _DIVISION_BY_ZERO if text.lower().endswith(": division by zero") else text
        text = _LAMBDA_REMEDY if text.startswith(_ARROW_LAMBDA) else text
        return Failure(cause, text, position if cause in ("syntax", "invalid") else None)
    if isinstance(error, duckdb.Error):
        return Failure("invalid", text)
    return Failure("internal", "".join(traceback.format_exception_only(error)).strip())


def engine_error(error: Exception) -> tuple[str, str, int | None]:
    """Return DuckDB's kind of an error, its message and its position. The kind of any other is empty."""
    text = str(error)
    if (start := text.find('{"exception_type"')) < 0:  # Arrow passes on the errors of later rows as its own
        return "", _NOISE.sub("", text), None
    told = msgspec.json.decode(text[start : text.rindex("}") + 1])
    position = int(told["position"]) if "position" in told else None
    return told["exception_type"], _NOISE.sub("", told["exception_message"]), position
