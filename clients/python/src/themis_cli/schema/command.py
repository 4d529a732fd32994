"""The `themis schema` command."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Final

from themis import Forbidden, NotFound, ThemisClient, ThemisError
from themis_cli.exact_json import exact_client
from themis_cli.flags import add_connection_flags, create_client
from themis_cli.schema.definitions import fetch_namespace
from themis_cli.schema.errors import SchemaError
from themis_cli.schema.file_format import SchemaFile, format_file
from themis_cli.schema.file_plan import FilePlan, plan_file
from themis_cli.schema.managed import mark_managed
from themis_cli.schema.roles import fetch_roles
from themis_cli.schema.yaml_text import read_text
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "DIFFERS", "add_allow_drop_flag", "add_flags", "report", "run", "run_with_client"]

DESCRIPTION: Final = "Keep the collections, schemas, indexes, graphs and roles of a namespace in a YAML file."
DIFFERS: Final = 3
"""The exit status of `--check` if there is something to do."""


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's actions and their flags to the parser."""
    actions = parser.add_subparsers(title="actions", metavar="ACTION", required=True)
    dump = actions.add_parser("dump", help="write the definitions of the namespace")
    dump.add_argument("file", metavar="FILE", nargs="?", default="-", help="file to write (default: standard output)")
    diff = actions.add_parser("diff", help="check a file, and show the steps that apply would take")
    diff.add_argument("--check", action="store_true", help=f"exit with {DIFFERS} unless the namespace matches the file")
    apply = actions.add_parser("apply", help="make the namespace match a file, all or nothing")
    add_allow_drop_flag(apply)
    for action in (diff, apply):
        action.add_argument("file", metavar="FILE", type=Path, help="schema file, in YAML or JSON")
        action.add_argument(
            "--partial", action="store_true", help="keep the collections, graphs and roles that the file omits"
        )
    for action, function in ((dump, _dump), (diff, _diff), (apply, _apply)):
        add_connection_flags(action)
        action.set_defaults(action=function)


def add_allow_drop_flag(parser: argparse.ArgumentParser) -> None:
    """Add `--allow-drop`."""
    parser.add_argument(
        "--allow-drop", action="store_true", help="consent to all drops, also those that a file does not name"
    )


def run(options: argparse.Namespace) -> int:
    """Run the chosen action; returns the exit status."""
    return run_with_client(options.action, options)


def run_with_client(action: Callable[[ThemisClient, argparse.Namespace], int], options: argparse.Namespace) -> int:
    """Connect and run an action; print its error, if any, and return the exit status."""
    try:
        with create_client(options) as client:
            return action(exact_client(client), options)
    except SchemaError as error:
        print(_printable(str(error)), file=sys.stderr)
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
    return 1


def report(text: str) -> None:
    """Print progress at once, so that the log of a killed deployment has it."""
    try:
        print(_printable(text), flush=True)
    except BrokenPipeError:
        raise OSError("the output was closed before the command had finished") from None  # or it would count as success


def _printable(text: str) -> str:
    encoding = sys.stdout.encoding
    return "\n".join(map(escape_controls, text.split("\n"))).encode(encoding, "backslashreplace").decode(encoding)


def _dump(client: ThemisClient, options: argparse.Namespace) -> int:
    if (definition := fetch_namespace(client)) is None:
        raise SchemaError(f"there is no namespace {client.namespace}; choose one with --namespace")
    try:
        roles = fetch_roles(client)
    except (Forbidden, NotFound):  # not an admin, or a server without roles; the file then leaves them as they are
        roles = {}
    data = format_file(definition, roles).encode()
    if options.file == "-":
        sys.stdout.buffer.write(data)
    else:
        Path(options.file).write_bytes(data)
    return 0


def _file(options: argparse.Namespace) -> SchemaFile:
    return SchemaFile(str(options.file), read_text(options.file))


def _diff(client: ThemisClient, options: argparse.Namespace) -> int:
    file = _file(options)
    with file.locating_errors():
        plan = FilePlan(client, [file], is_partial=options.partial)
    lines = [*map(str, plan.steps), *plan.describe_drops(), *(defect.description for defect in plan.defects)]
    print(_printable("\n".join(lines)) or f"The namespace {client.namespace} matches {options.file}.")
    if plan.unasked:
        print(_printable(plan.ask_for_consent()))
    return DIFFERS if lines and options.check else 0


def _apply(client: ThemisClient, options: argparse.Namespace) -> int:
    plan = plan_file(client, _file(options), report, is_partial=options.partial)
    if not options.allow_drop:
        plan.require_consent()
    plan.apply(report)
    mark_managed(client, report)
    report(f"The namespace {client.namespace} matches {options.file}.")
    return 0
