"""The `themis migrate` command."""

from __future__ import annotations

import argparse
import signal
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from themis import ThemisClient
from themis_cli.flags import add_connection_flags
from themis_cli.migrations.aql_runner import Resolution
from themis_cli.migrations.directory import Migration, read_directory
from themis_cli.migrations.drift import find_drift, repair
from themis_cli.migrations.history import History, Record
from themis_cli.migrations.lease import Lease
from themis_cli.migrations.runner import LEASE_S, run_pending
from themis_cli.schema.command import DIFFERS, add_allow_drop_flag, report, run_with_client
from themis_cli.schema.errors import SchemaError

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Run the numbered schema and AQL files of a directory, in order and once each. Of several runs that start together, one
does the work and the others wait for it."""


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument(
        "directory", metavar="DIR", type=Path, help="holds files such as 001_tables.yaml and 002_backfill.aql"
    )
    add_allow_drop_flag(parser)
    parser.add_argument(
        "--lease",
        metavar="SECONDS",
        type=_seconds,
        default=LEASE_S,
        help=f"how long others wait if this run dies (default: {LEASE_S})",
    )
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument(
        "--check",
        action="store_true",
        help=f"only list the pending files and any drift; exit with {DIFFERS} if there is some",
    )
    mode.add_argument("--repair", action="store_true", help="only set back what has drifted from the applied files")
    for flag, meaning in (
        ("--retry", "run the interrupted statement of this file again, and go on"),
        ("--skip-statement", "go on after the interrupted statement of this file"),
        ("--mark-applied", "only record this file, as it is now, as applied"),
    ):
        mode.add_argument(flag, metavar="NUMBER", type=int, help=meaning)
    add_connection_flags(parser)


def _seconds(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be a whole number of at least 1, not {text}")
    return int(text)


def run(options: argparse.Namespace) -> int:
    """Run the pending migrations; returns the exit status."""
    previous = signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the lease is released
    try:
        return run_with_client(_migrate, options)
    finally:
        signal.signal(signal.SIGTERM, previous)


def _migrate(client: ThemisClient, options: argparse.Namespace) -> int:
    migrations = read_directory(options.directory)
    by_number = {migration.number: migration for migration in migrations}
    for number in (options.retry, options.skip_statement, options.mark_applied):
        if number is not None and number not in by_number:
            raise SchemaError(f"{options.directory} has no file with the number {number}")
    if options.check:
        return _check(client, migrations)
    if options.repair:
        with Lease(client, options.lease, report):
            repair(client, migrations, report, allow_drop=options.allow_drop)
        return 0
    if options.mark_applied is not None:
        with Lease(client, options.lease, report):
            History(client).save(Record.applied(by_number[options.mark_applied]))
        report(f"{by_number[options.mark_applied].path} is recorded as applied. Nothing was run.")
        return 0
    resolutions: dict[int | None, Resolution] = {options.retry: "retry", options.skip_statement: "skip"}
    run_pending(
        client, migrations, report, allow_drop=options.allow_drop, lease_s=options.lease, resolutions=resolutions
    )
    return 0


def _check(client: ThemisClient, migrations: Sequence[Migration]) -> int:
    history = History(client)
    pending = history.pending(migrations)
    for migration in pending:
        report(f"{'unfinished' if migration.number in history.records else 'pending'}: {migration.path}")
    drift = find_drift(client, migrations)
    if drift.description:
        report(drift.description)
    return DIFFERS if pending or drift.exists else 0
