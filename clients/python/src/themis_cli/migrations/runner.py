"""Runs the pending files of a directory, for the command and for programs."""

from __future__ import annotations

import logging
import os
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from msgspec.structs import replace

from themis import BadRequest, Database, ThemisClient, ThemisError
from themis_cli.exact_json import exact_client
from themis_cli.migrations.aql_runner import AqlRunner, Resolution
from themis_cli.migrations.directory import Migration, read_directory
from themis_cli.migrations.drift import applied_files, find_drift
from themis_cli.migrations.history import History, Record
from themis_cli.migrations.lease import Lease
from themis_cli.schema.errors import SchemaError
from themis_cli.schema.file_format import SchemaFile
from themis_cli.schema.file_plan import FilePlan, plan_file
from themis_cli.schema.managed import mark_managed
from themis_cli.schema.validation import Report

__all__ = ["LEASE_S", "migrate", "run_pending"]

LEASE_S: Final = 30
_log: Final = logging.getLogger("themis.migrations")


def migrate(db: Database | ThemisClient, directory: str | os.PathLike[str], *, allow_drop: bool = False) -> list[str]:
    """Do what `themis migrate` does, and return the names of the files that this call has applied.

    Progress goes to the logger `themis.migrations`.

    Args:
        db: The namespace to migrate. It is created if it does not exist.
        directory: Holds files such as 001_tables.yaml and 002_backfill.aql.
        allow_drop: Whether a schema file may drop what it does not name.

    Raises:
        SchemaError: A file is invalid or has failed, or the namespace has drifted from the files. The message gives
            the place and the remedy.
        ThemisError: A request has failed.
    """
    client = db.client if isinstance(db, Database) else db
    if not isinstance(client, ThemisClient):  # pyright: ignore[reportUnnecessaryIsInstance]
        raise TypeError(f"migrate needs a blocking database from themis.connect, not {type(db).__name__}")
    client = exact_client(client.with_options(consistency="strong"))  # a stale history would repeat a file
    return run_pending(client, read_directory(Path(directory)), _log.info, allow_drop=allow_drop)


def run_pending(
    client: ThemisClient,
    migrations: Sequence[Migration],
    report: Report,
    *,
    allow_drop: bool,
    lease_s: float = LEASE_S,
    resolutions: Mapping[int | None, Resolution] = {},
) -> list[str]:
    """Apply the files that are pending, and return their names. `resolutions` are by number. Raises SchemaError."""
    history, pending = History(client), list[Migration]()
    # An older deployment may restart while a newer one migrates, and must not wait for it.
    if not history.has_applied(migrations):
        with Lease(client, lease_s, report) as lease:

            def announce(step: str) -> None:
                report(step)
                lease.renew()  # a run that was suspended must not go on with an outdated plan

            history = History(client)
            pending = history.pending(migrations)
            # All files are parsed before the first one runs.
            parsed = [
                AqlRunner(client, history, one, announce) if one.is_aql else SchemaFile(str(one.path), one.text)
                for one in pending
            ]
            earlier = applied_files(history, migrations)
            for migration, work in zip(pending, parsed, strict=True):
                announce(f"Applying {migration.path}")
                with _offering_a_correction(migration):
                    if isinstance(work, AqlRunner):
                        work.run(resolutions.get(migration.number))
                    else:
                        is_repeated = migration.number in history.records
                        plan = plan_file(
                            client, work, announce, is_partial=True, is_repeated=is_repeated, earlier=earlier
                        )
                        if not allow_drop:
                            plan.require_consent()
                        _apply(plan, history, migration, announce)
                        earlier.append(work)
    for number in sorted(history.records.keys() - {one.number for one in migrations}):
        report(f"Note: {history.records[number].file} has run, but is not in {migrations[0].path.parent}.")
    mark_managed(client, report)  # last, so that the AQL files of a new namespace may create collections
    drift = find_drift(client, migrations)
    if drift.is_harmful:
        raise SchemaError(drift.description)
    report(drift.description or f"The namespace {client.namespace} is up to date.")
    return [one.path.name for one in pending]


@contextmanager
def _offering_a_correction(migration: Migration) -> Generator[None]:
    """A misspelled attribute is refused here, but the file may have run on a server that did not look for it."""
    try:
        yield
    except SchemaError as error:
        cause = error.__cause__
        if isinstance(cause, BadRequest) and "the schema" in cause.detail:
            remedy = (
                f"If the file has run elsewhere, correct it and add the line: {migration.keeping(migration.checksum)}"
            )
            raise SchemaError(f"{error}\n{remedy}") from cause
        raise


def _apply(plan: FilePlan, history: History, migration: Migration, report: Report) -> None:
    is_repeated = migration.number in history.records
    # This tells the next run that the drops may be done, and an older deployment that the change is no drift.
    history.save(replace(Record.applied(migration), state="partial"))
    try:
        plan.apply(report)
    except (SchemaError, KeyboardInterrupt):
        with suppress(ThemisError):  # the first error says more, and a record that stays does no harm
            if not is_repeated and plan.has_changed_nothing():
                history.remove(migration.number)
        raise
    history.save(Record.applied(migration))
