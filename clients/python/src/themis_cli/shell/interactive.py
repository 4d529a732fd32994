"""Interactive mode: the read-eval-print loop, with paged results. Errors do not end the session."""

from __future__ import annotations

import shutil
import sys
from typing import Any, Final, Protocol

from themis import ThemisError
from themis_cli.shell.cursor import CursorExpired, QueryCursor, QueryInterrupted
from themis_cli.shell.dot_commands import Quit, execute_command
from themis_cli.shell.layout import UNLIMITED_LINES, Layout, Screen, as_documents, as_table
from themis_cli.shell.session import Session
from themis_cli.shell.statements import split
from themis_cli.shell.summary import format_elapsed, format_row_count, format_summary
from themis_cli.shell.writers import WRITERS
from themis_cli.terminal.errors import UsageError, format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["Prompt", "run_repl"]

_LAYOUTS: Final[dict[str, Layout]] = {"table": as_table, "json": as_documents}
_LINES_BESIDE_ROWS: Final = 4
"""Lines reserved for the input, the row count and the next prompt."""
_LINES_MIN: Final = 5
# Commands familiar from other shells.
_ALIASES: Final = {"exit": ".quit", "quit": ".quit", "help": ".help"}


class Prompt(Protocol):
    """A source of interactive input."""

    def read(self) -> str:
        """Read one complete input. Raises EOFError at the end of input and KeyboardInterrupt on Ctrl-C."""
        ...


def run_repl(session: Session, prompt: Prompt) -> None:
    """Read and execute input until the user quits."""
    repl = _Repl(session)
    try:
        while True:
            try:
                text = prompt.read()
            except KeyboardInterrupt:
                continue
            repl.handle(text)
    except (EOFError, Quit):
        pass
    finally:
        repl.close_cursor()
        if session.transaction.roll_back():
            print("The open transaction was rolled back.")


class _Repl:
    def __init__(self, session: Session) -> None:
        self._session = session
        self._cursor: QueryCursor | None = None

    def handle(self, text: str) -> None:
        """Execute the input; empty input shows the next page. Raises Quit."""
        try:
            if not text.strip():
                self._show_more()
                return
            for statement in split(text):
                self._execute(_ALIASES.get(statement.lower(), statement))
        except (UsageError, CursorExpired) as error:
            self.close_cursor()
            print(error)
        except QueryInterrupted as error:
            self.close_cursor()
            print(f"\n{error}")  # the terminal shows ^C
        except KeyboardInterrupt:
            self.close_cursor()
        except ThemisError as error:
            self.close_cursor()
            print(format_error(error))

    def close_cursor(self) -> None:
        """Close the query whose rows are being paged."""
        cursor, self._cursor = self._cursor, None
        if cursor is not None:
            cursor.close()

    def _execute(self, statement: str) -> None:
        if statement.startswith("."):
            output = execute_command(self._session, statement)
            if isinstance(output, str):
                if output:
                    print(escape_controls(output, keep="\n"))
            elif output:
                self._print(output, _screen()._replace(lines=UNLIMITED_LINES), 1)
            else:
                print("No results.")
            return
        self.close_cursor()
        session = self._session
        if confirmation := session.control(statement):
            print(confirmation)
        elif session.format in _LAYOUTS:
            self._cursor = session.run(statement, batch_size=_screen().lines + 1)
            self._show_more()
        else:
            with session.run(statement) as cursor:
                WRITERS[session.format](cursor, sys.stdout)
                print(format_summary(cursor))

    def _show_more(self) -> None:
        """Show the next screenful."""
        cursor = self._cursor
        if cursor is None:
            return
        screen = _screen()
        if rows := cursor.peek(screen.lines):
            cursor.consume(self._print(rows, screen, cursor.consumed + 1))
        if cursor.peek(1):
            print(f"{format_row_count(cursor)} so far, {format_elapsed(cursor)}. Press Enter for more.")
            cursor.start_idle_timer()
        else:
            print(format_summary(cursor))
            self.close_cursor()

    def _print(self, rows: list[Any], screen: Screen, first: int) -> int:
        """Print rows, as many as fit; returns how many."""
        lines, count = _LAYOUTS.get(self._session.format, as_table)(rows, screen, first)
        print("\n".join(lines))
        return count


def _screen() -> Screen:
    size = shutil.get_terminal_size()
    return Screen(size.columns, max(size.lines - _LINES_BESIDE_ROWS, _LINES_MIN))
