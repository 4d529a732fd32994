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
_NOISE: Final = re.compile(r"\AInvalid Input Error: |, or SET error_on_division_by_zero.*")
"""A prefix that says nothing, and advice that a caller cannot follow."""


def failure_of(error: Exception) -> Failure:
    """Return the failure for any error."""
    if isinstance(error, SqlError):
        return error.failure
    if isinstance(error, MemoryError):
        return Failure("memory", "out of memory")
    text = str(error)
    # Arrow passes on the errors of later rows as its own.
    if (start := text.find('{"exception_type"')) >= 0:
        told = msgspec.json.decode(text[start : text.rindex("}") + 1])
        cause = _CAUSES.get(told["exception_type"], "failed")
        # Later errors have their position in the query that encodes the rows.
        position = int(told["position"]) if "position" in told and cause in ("syntax", "invalid") else None
        return Failure(cause, _NOISE.sub("", told["exception_message"]), position)
    if isinstance(error, duckdb.Error):
        return Failure("invalid", _NOISE.sub("", text))
    return Failure("internal", "".join(traceback.format_exception_only(error)).strip())
