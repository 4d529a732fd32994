"""`themis`: the program of this package, a verb for each thing to do."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Final

from themis import __version__

__all__ = ["main"]

_VERBS: Final = {
    "shell": ("themis.shell.command", "ask in AQL: at a prompt, from a file, in a script"),
    "import": ("themis.files.import_command", "load files into a collection: tables, JSON, dumps of other databases"),
    "export": ("themis.files.export_command", "write a collection, or the rows of a query, into a file"),
    "mcp": ("themis.assistants.command", "let an assistant ask, over the Model Context Protocol"),
}
"""What each verb does, and the module that has its DESCRIPTION, add_flags and run."""


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a verb; returns the exit status: 0 well, 1 failed, 2 not understood, 130 interrupted."""
    arguments = sys.argv[1:] if arguments is None else arguments
    parser = argparse.ArgumentParser(prog="themis", description="Work with a ThemisDB.")
    parser.add_argument("--version", action="version", version=_version())
    verbs = parser.add_subparsers(title="verbs", metavar="VERB", required=True)
    for name, (module, about) in _VERBS.items():
        verb = verbs.add_parser(name, help=about)
        if arguments and arguments[0] == name:  # the others cost time, and are not asked for
            program = import_module(module)
            verb.description = program.DESCRIPTION
            program.add_flags(verb)
            verb.set_defaults(run=program.run)
    options = parser.parse_args(arguments)
    try:
        status: int = options.run(options)
        sys.stdout.flush()
    except OSError as error:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # Python flushes once more at its end
        if isinstance(error, BrokenPipeError):  # whoever read this has gone, as `head` does
            return 0
        print(f"themis: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return status


def _version() -> str:
    """Say the version, and of which commit this is; the build has written that beside the package."""
    written = Path(__file__).with_name("commit.txt")
    return f"{__version__} (commit {written.read_text(encoding='utf-8').strip()})" if written.exists() else __version__
