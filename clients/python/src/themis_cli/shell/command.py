"""The `themis shell` command: its flags, and the choice between interactive and batch mode."""

from __future__ import annotations

import argparse
import os
import sys
import warnings
from io import TextIOWrapper
from typing import Any, Final

from themis import QueryWarning, ThemisClient, ThemisError
from themis._base.strict_parser import AppendByName
from themis_cli.flags import add_connection_flags, create_client
from themis_cli.shell import batch, interactive
from themis_cli.shell.history import HistoryFile
from themis_cli.shell.plain import PlainPrompt
from themis_cli.shell.session import Session, parse_parameter
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Run AQL queries and read-only SQL. On a terminal this opens a prompt; type .help there. Queries can also come from
--command or from standard input (`themis shell < file`), separated by ; in which case the first failure exits with
status 1."""

_FORMATS: Final = ("table", "json", "jsonl", "csv")
_GREETING_S: Final = 5
_NAMES_SHOWN: Final = 12


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument("-c", "--command", metavar="QUERY", help="run this query and exit")
    parser.add_argument(
        "--format", choices=_FORMATS, help="output format (default: table on a terminal, otherwise jsonl)"
    )
    parser.add_argument(
        "--param",
        metavar="NAME=JSON",
        type=_parameter,
        action=AppendByName,
        default=[],
        help="value of the bind parameter @NAME, such as 'to=\"LAX\"'; may be repeated",
    )
    add_connection_flags(parser)


def _parameter(text: str) -> tuple[str, Any]:
    try:
        return parse_parameter(_decode_argument(text))
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def run(options: argparse.Namespace) -> int:
    """Run the shell. Returns the exit status."""
    warnings.simplefilter("ignore", QueryWarning)  # printed after the rows instead
    out: object = sys.stdout
    if isinstance(out, TextIOWrapper):  # the terminal's encoding may lack characters
        out.reconfigure(errors="backslashreplace")
    is_interactive = options.command is None and sys.stdin.isatty() and sys.stdout.isatty()
    output_format = options.format or ("table" if sys.stdout.isatty() else "jsonl")
    try:
        with create_client(options) as client:
            session = Session(client, output_format, dict(options.param))
            if not is_interactive:
                return batch.run(session, _read_input(options.command))
            print(_greeting(client))
            interactive.run_repl(session, _prompt(session))
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
        return 1
    except UnicodeDecodeError as error:
        print(f"The input is not valid UTF-8: {error}", file=sys.stderr)
        return 1
    return 0


def _read_input(command: str | None) -> str:
    return sys.stdin.buffer.read().decode("utf-8-sig") if command is None else _decode_argument(command)


def _decode_argument(argument: str) -> str:
    """Decode an argument as UTF-8, regardless of the locale."""
    return os.fsencode(argument).decode()


def _greeting(client: ThemisClient) -> str:
    """Return the banner: server version and collections. Raises ThemisError if no node responds."""
    quick_client = client.with_options(timeout=_GREETING_S)
    lines = [f"ThemisDB {quick_client.version().server} at {client.endpoints[0]}. Type .help for help."]
    namespaces = [namespace.name for namespace in quick_client.list_namespaces()]
    names = [c.name for c in quick_client.list_collections()] if client.namespace in namespaces else []
    if names:
        lines.append(f"Collections of {client.namespace}: {_abbreviate(names)}")
    elif others := [name for name in namespaces if name != client.namespace]:
        lines.append(
            f"The namespace {client.namespace} is empty; others: {_abbreviate(others)} (.namespace {others[0]})"
        )
    return escape_controls("\n".join(lines), keep="\n")


def _abbreviate(names: list[str]) -> str:
    return ", ".join([*names[:_NAMES_SHOWN], *(["..."] if len(names) > _NAMES_SHOWN else [])])


def _prompt(session: Session) -> interactive.Prompt:
    history = HistoryFile()
    try:
        # Imported lazily: it takes a quarter of a second, and batch mode does not need it.
        from themis_cli.shell.prompt import RichPrompt
    except ImportError:
        print("For completion, highlighting and better history: pip install 'themis-python[shell]'")
        return PlainPrompt(session, history)
    return RichPrompt(session, history)
