"""Runs the statements of a script."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from themis_server.query.errors import QueryError, UnsupportedError
from themis_server.query.run import Run
from themis_server.query.store import Collection

SUSPENDED: Final = ...
"""Not a row: see `Run.should_yield`. All rows come after the last of these."""


def run_statement(run: Run, evaluate: Callable[[], Any], number: int, at: int) -> Any:
    """Return the value of a statement. Its warnings get its `number`, and an error without a position its offset."""
    earlier = len(run.warnings)
    try:
        value = evaluate()
    except QueryError as error:
        if error.at is None:
            error.at = at
        raise
    if len(run.warnings) > earlier:
        run.warnings[earlier:] = [(code, f"statement {number}: {detail}") for code, detail in run.warnings[earlier:]]
    return value


def refuse_ignored_constraints(run: Run, collection: Collection, at: int) -> None:
    """Raise an error if `ignoreErrors` would have to skip rows for a constraint, in a transaction of several steps."""
    assert run.recorder is not None
    if collection.id > 0 and run.recorder.store.inspector.constraints([collection])[0].exist:
        raise UnsupportedError(
            f"ignoreErrors cannot skip the violations of the unique indexes and foreign keys of "
            f"{collection.name}, which a transaction checks at its commit; filter the rows instead",
            at,
        )
