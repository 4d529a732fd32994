"""Non-interactive mode: rows go to standard output, all other messages to standard error."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterable
from itertools import islice
from typing import Any, Final, TextIO

from themis import ThemisError
from themis_cli.shell.cursor import QueryInterrupted
from themis_cli.shell.dot_commands import Quit, execute_command
from themis_cli.shell.layout import UNLIMITED_LINES, Screen, as_table
from themis_cli.shell.session import Session
from themis_cli.shell.statements import split
from themis_cli.shell.summary import format_summary, format_warnings
from themis_cli.shell.writers import WRITERS
from themis_cli.terminal.errors import UsageError, format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["run"]

_FAILED: Final = 1
_INTERRUPTED: Final = 130
_ROWS_IN_A_TABLE: Final = 1000


def run(session: Session, text: str) -> int:
    """Run the statements up to the first failure. Returns the exit status."""
    status = _run_statements(session, text)
    if session.transaction.roll_back():
        _print_stderr("The transaction was rolled back" + ("." if status else ": the input ended without COMMIT."))
        return status or _FAILED
    return status


def _run_statements(session: Session, text: str) -> int:
    try:
        for statement in split(text):
            _execute(session, statement)
    except Quit:
        pass
    except (QueryInterrupted, KeyboardInterrupt) as error:
        _print_stderr(str(error) or "Interrupted.")
        return _INTERRUPTED
    except UsageError as error:
        _print_stderr(str(error))
        return _FAILED
    except ThemisError as error:
        _print_stderr(format_error(error))
        return _FAILED
    return 0


def _execute(session: Session, statement: str) -> None:
    if not statement.startswith("."):
        if session.control(statement):
            return
        with session.run(statement) as cursor:
            _write(session.format, cursor, sys.stdout)
            is_terminal = session.format == "table" and sys.stdout.isatty()
            for line in [format_summary(cursor)] if is_terminal else format_warnings(cursor):
                _print_stderr(line)
        return
    output = execute_command(session, statement)
    if isinstance(output, list):
        _write(session.format, output, sys.stdout)
    elif output:
        print(escape_controls(output, keep="\n"))


def _write(output_format: str, rows: Iterable[Any], out: TextIO) -> None:
    if output_format != "table":
        WRITERS[output_format](rows, out)
        return
    screen = Screen(shutil.get_terminal_size().columns, UNLIMITED_LINES)
    remaining, shown = iter(rows), 0
    while page := list(islice(remaining, _ROWS_IN_A_TABLE)):
        lines = as_table(page, screen, shown + 1).lines
        out.write("\n".join([*([""] if shown else []), *lines, ""]))
        shown += len(page)


def _print_stderr(text: str) -> None:
    sys.stdout.flush()
    print(text, file=sys.stderr)
