"""The entry point of the `themis` command, which dispatches to its subcommands."""

from __future__ import annotations

import atexit
import gc
import os
import sys
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Final, NoReturn

import themis
from themis import __version__
from themis._base.strict_parser import StrictParser

__all__ = ["main"]

_ALLOCATIONS_PER_COLLECTION: Final = 100_000
"""Modules and rows have few cycles. By default, the garbage collector would run for every hundred rows."""
_COMMANDS: Final = {
    "shell": ("themis_cli.shell.command", "run AQL queries at a prompt, from a file or in a script"),
    "import": ("themis_cli.import_command", "import files into a collection, or copy a whole database"),
    "export": ("themis_cli.export_command", "export a collection or a query result to a file"),
    "schema": ("themis_cli.schema.command", "dump, compare and apply the definitions of a namespace"),
    "migrate": ("themis_cli.migrations.command", "run numbered schema and AQL files once each"),
    "changes": ("themis_cli.changes_command", "follow the changes to a collection"),
    "convert": ("themis_cli.convert_command", "rewrite decimals, durations and times that are stored as text"),
    "mcp": ("themis_cli.assistants.command", "serve AI assistants over the Model Context Protocol"),
}
"""For each subcommand, the module that defines DESCRIPTION, add_flags and run, and its help line."""


class _Parser(StrictParser):
    def error(self, message: str) -> NoReturn:
        """Leave out stray URLs, which may have passwords."""
        if message.startswith("unrecognized arguments"):
            message = "".join(message.partition("://")[:2])
        super().error(message)


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a subcommand. Returns the exit status: 0 success, 1 failure, 2 usage or ambiguous input, 130 interrupted."""
    if arguments is None:  # the process is ours
        gc.set_threshold(_ALLOCATIONS_PER_COLLECTION)
        atexit.register(gc.freeze)  # spares the exit a collection
        arguments = sys.argv[1:]
    parser = _Parser(prog="themis", description="Command-line client for ThemisDB.")
    parser.add_argument("--version", action="version", version=_version())
    subparsers = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
    for name, (module, help_text) in _COMMANDS.items():
        subparser = subparsers.add_parser(name, help=help_text)
        if arguments and arguments[0] == name:  # import only the selected subcommand, to start faster
            program = import_module(module)
            subparser.description = program.DESCRIPTION
            program.add_flags(subparser)
            subparser.set_defaults(run=program.run)
    options = parser.parse_args(arguments)
    try:
        status: int = options.run(options)
        sys.stdout.flush()
    except OSError as error:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # Python flushes again at exit
        if isinstance(error, BrokenPipeError):  # the reader closed the pipe, as `head` does
            return 0
        print(f"themis: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return status


def _version() -> str:
    """Return the version and the commit, which the build writes into the package."""
    commit_file = Path(themis.__file__).with_name("commit.txt")
    return (
        f"{__version__} (commit {commit_file.read_text(encoding='utf-8').strip()})"
        if commit_file.exists()
        else __version__
    )
