"""Compares a namespace with what its applied schema files declare, by planning all of them once more.

What no file mentions is not compared.
"""

from __future__ import annotations

from collections.abc import Sequence
from textwrap import indent
from typing import Final, NamedTuple

from themis import Forbidden, ThemisClient
from themis_cli.migrations.directory import Migration
from themis_cli.migrations.history import History
from themis_cli.schema.errors import SchemaError
from themis_cli.schema.file_format import SchemaFile
from themis_cli.schema.file_plan import FilePlan
from themis_cli.schema.validation import Report

__all__ = ["Drift", "applied_files", "find_drift", "repair"]

_REMEDY: Final = (
    "To set it back, run with --repair. To keep it as it is, add a migration that says so.\n"
    "A repair creates a missing collection empty: undo its drop first, with `themis-admin history undo`."
)


class Drift(NamedTuple):
    """The result of a comparison.

    Attributes:
        description: The differences, or why they are unknown; empty if there are none.
        is_harmful: Whether they are more than additional indexes, which an operator may create at any time.
    """

    description: str = ""
    exists: bool = False
    is_harmful: bool = False


def find_drift(client: ThemisClient, migrations: Sequence[Migration]) -> Drift:
    """Compare the client's namespace with the applied ones among some migrations."""
    history = History(client)
    if obstacle := _obstacle(history, migrations):
        return Drift(f"The definitions were not compared with the files, since {obstacle}.")
    files = applied_files(history, migrations)
    try:
        drift = _compare(client, files)
    except Forbidden:
        drift = _compare(client, [file.without_roles() for file in files])
        drift = drift if drift.exists else Drift("The roles were not compared with the files, which takes an admin.")
    if drift.exists and History(client).records != history.records:  # a newer deployment has begun meanwhile
        return find_drift(client, migrations)
    return drift


def _compare(client: ThemisClient, files: Sequence[SchemaFile]) -> Drift:
    subject = f"The namespace {client.namespace} has drifted from its migrations"
    try:
        steps = FilePlan(client, files, is_partial=True, is_repeated=True).steps if files else []
    except SchemaError as error:
        return Drift(f"{subject}: {error}", exists=True, is_harmful=True)
    if not steps:
        return Drift()
    lines = indent("\n".join(map(str, steps)), "  ")
    is_harmful = not all(step.is_drop and step.target[2:] == ("indexes",) for step in steps)
    return Drift(f"{subject}. They call for these steps:\n{lines}\n{_REMEDY}", exists=True, is_harmful=is_harmful)


def repair(client: ThemisClient, migrations: Sequence[Migration], report: Report, *, allow_drop: bool) -> None:
    """Make the namespace match the applied files again. Raises SchemaError."""
    history = History(client)
    history.pending(migrations)  # refuses an edited file
    if obstacle := _obstacle(history, migrations):
        raise SchemaError(f"nothing was repaired, since {obstacle}; first run all migrations, with the newest files")
    if files := applied_files(history, migrations):
        plan = FilePlan(client, files, is_partial=True, is_repeated=True)
        # The files have consented to drop what existed when they ran, and not what has been created since.
        if plan.drops and not allow_drop:
            drops = "".join(f"\n    {drop}" for drop in plan.drops)
            raise SchemaError(f"nothing was repaired, because these drops need --allow-drop:{drops}")
        plan.apply(report)
    report(f"The namespace {client.namespace} matches its applied migrations.")


def _obstacle(history: History, migrations: Sequence[Migration]) -> str:
    """Return why the applied files may not tell what the namespace should be."""
    for number, record in history.records.items():
        if number > migrations[-1].number:
            return f"the later {record.file} has run"
        if record.state != "applied" and not record.file.lower().endswith(".aql"):
            return f"{record.file} is unfinished"
    return ""


def applied_files(history: History, migrations: Sequence[Migration]) -> list[SchemaFile]:
    """Parse the schema files among some migrations that have a record."""
    return [
        SchemaFile(str(one.path), one.text) for one in migrations if one.number in history.records and not one.is_aql
    ]
