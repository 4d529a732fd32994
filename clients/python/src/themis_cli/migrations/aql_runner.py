"""Runs an AQL migration: as one transaction with its record, or statement by statement if it says so."""

from __future__ import annotations

import warnings
from collections.abc import Iterable
from http import HTTPStatus
from typing import Final, Literal, TypeAlias

import msgspec
from msgspec.structs import replace

from themis import ApiError, QueryWarning, ThemisClient, ThemisError
from themis_cli.migrations.directory import Migration, Statement, checksum_of
from themis_cli.migrations.history import History, Record
from themis_cli.schema.definitions import MIGRATIONS
from themis_cli.schema.directives import NO_TRANSACTION, is_atomic
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.validation import Report
from themis_cli.shell.cursor import WAIT_S, new_query_id
from themis_cli.waiting import wait_while

__all__ = ["AqlRunner", "Resolution"]

Resolution: TypeAlias = Literal["retry", "skip"]
"""What the user has decided about an interrupted statement."""

_MARKER: Final = f"// themis: {NO_TRANSACTION}"
_INSERT_RECORD: Final = f"INSERT @migration_record INTO `{MIGRATIONS}`;\n"
_BEYOND_A_SCRIPT: Final = ("query_limit", "query_unsupported", "transaction_too_large")


class AqlRunner:
    """Runs one file. Raises SchemaError with the place in it."""

    def __init__(self, client: ThemisClient, history: History, migration: Migration, report: Report) -> None:
        self._client = client
        self._queries = client.with_options(timeout=WAIT_S, max_runtime_ms=WAIT_S * 1000)
        self._is_atomic = is_atomic(migration.text)
        if not self._is_atomic:
            self._queries = self._queries.with_options(in_batches=True)
        self._history = history
        self._migration = migration
        self._report = report
        self._statements = migration.statements()
        if not self._statements:
            raise SchemaError(f"{migration.path} has no statement; write one, or remove the file")

    def run(self, resolution: Resolution | None) -> None:
        """Run the statements that are not complete, and record the migration as applied."""
        record = self._history.records.get(self._migration.number)
        with warnings.catch_warnings(action="ignore", category=QueryWarning):  # they are reported with their place
            if record is not None:
                self._run_statements(self._resume(record, resolution))
            elif not self._is_atomic or not self._run_transaction():
                self._run_statements(0)

    def _run_transaction(self) -> bool:
        """Return False, with nothing written, if its only statement is too large: by itself that reaches further."""
        record = {"_key": str(self._migration.number), **msgspec.to_builtins(Record.applied(self._migration))}
        script = Statement(_INSERT_RECORD + self._migration.text, line=0, column=1)
        try:
            rows = self._queries.run_script(script.text, migration_record=record)
        except ApiError as error:
            if error.code == "transaction_too_large" and len(self._statements) == 1:
                return False
            outcome = "Run the command again." if error.outcome_unknown else "Nothing of this file was written."
            if error.code in _BEYOND_A_SCRIPT or "script" in reason_of(error).split():
                outcome += f" To run its statements one by one, which is not atomic, add the line: {_MARKER}"
            raise self._failure(script, error, outcome) from error
        self._warn(str(self._migration.path), rows.warnings)
        return True

    def _resume(self, record: Record, resolution: Resolution | None) -> int:
        """Return the number of statements that must not run again."""
        done, path = len(record.completed), self._migration.path
        if record.completed != self._checksums(done):
            raise SchemaError(
                f"{path}: the statements up to number {done} have run, and were edited since; restore them"
            )
        if record.state != "running":
            return done
        if resolution is None:
            line = self._statements[min(done, len(self._statements) - 1)].line
            raise SchemaError(f"{path}:{line}: this statement was interrupted. {self._ask_for_resolution()}")
        if resolution == "skip" and self._checksums(done + 1)[done:] != [record.statement]:
            raise SchemaError(f"{path}: the interrupted statement was edited or removed; restore it, or use --retry")
        self._stop(record.query_id)
        return done + 1 if resolution == "skip" else done

    def _stop(self, query_id: str) -> None:
        """End the query of a run whose node has not noticed that it is gone."""
        self._client.stop_query(query_id)
        wait_while(lambda: any(query.query_id == query_id for query in self._client.running_queries().items))

    def _run_statements(self, done: int) -> None:
        for statement in self._statements[done:]:
            self._check(statement)
        for position, statement in enumerate(self._statements[done:], done):
            self._run_statement(position, statement)
        self._history.save(Record.applied(self._migration))

    def _check(self, statement: Statement) -> None:
        """Find what would end the file halfway, such as a variable that only a script can share."""
        try:
            self._client.explain(statement.text)
        except ApiError as error:
            if error.code != "collection_not_found":  # an earlier statement may create it
                outcome = "No statement was run. Outside a transaction, each must be a complete query."
                raise self._failure(statement, error, outcome) from error

    def _run_statement(self, position: int, statement: Statement) -> None:
        earlier = self._history.records.get(self._migration.number)
        has_written = earlier is not None and earlier.state == "running" and len(earlier.completed) == position
        before = replace(Record.applied(self._migration), state="partial", completed=self._checksums(position))
        place, query_id = f"{self._migration.path}:{statement.line}", new_query_id()
        self._report(f"run {place}")
        self._history.save(replace(before, state="running", statement=checksum_of(statement.text), query_id=query_id))
        try:
            with self._queries.with_options(query_id=query_id).stream(statement.text) as rows:
                for _ in rows:
                    has_written = True  # rows follow the commit, so a failure to fetch more does not undo it
        except ThemisError as error:
            if has_written or _may_have_written(error):
                raise self._failure(statement, error, self._ask_for_resolution()) from error
            if position:
                self._history.save(before)
            else:
                self._history.remove(before.number)
            outcome = "This statement wrote nothing; the next run begins with it."
            if "in_batches" in str(error) and self._is_atomic:
                outcome += f" To run it in batches, add the line: {_MARKER}"
            raise self._failure(statement, error, outcome) from error
        self._history.save(replace(before, completed=self._checksums(position + 1)))
        self._warn(place, rows.warnings)

    def _checksums(self, count: int) -> list[str]:
        return [checksum_of(statement.text) for statement in self._statements[:count]]

    def _warn(self, place: str, found: Iterable[object]) -> None:
        for warning in found:
            self._report(f"{place}: warning: {warning}")

    def _ask_for_resolution(self) -> str:
        number = self._migration.number
        return (
            f"It may have written some or all of its documents. Check them, then run it again with --retry {number}, "
            f"or go on after it with --skip-statement {number}."
        )

    def _failure(self, statement: Statement, error: ThemisError, outcome: str) -> SchemaError:
        problem = error.problem if isinstance(error, ApiError) else {}
        line, column = problem.get("line", 1), problem.get("column", 1)
        if line == 1:
            column += statement.column - 1
        line += statement.line - 1
        place = f"{self._migration.path}:{line}:{column}" if line else self._migration.path
        return SchemaError(f"{place}: {reason_of(error)}\n{outcome}")


def _may_have_written(error: ThemisError) -> bool:
    """Only a rejection by the server says for certain how much was written."""
    if not isinstance(error, ApiError) or error.outcome_unknown or error.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return True
    return error.code in ("", "query_stopped", "query_limit") or bool(error.problem.get("writes_executed"))
