"""The fallback prompt based on `input`, used when prompt_toolkit is not installed."""

from __future__ import annotations

from themis_cli.shell.history import HistoryFile
from themis_cli.shell.session import Session
from themis_cli.shell.statements import is_complete

try:
    import readline
except ImportError:  # no line editing in a Python built without it
    readline = None  # type: ignore[assignment]

__all__ = ["PlainPrompt"]


class PlainPrompt:
    """Reads input line by line, with readline history."""

    def __init__(self, session: Session, history: HistoryFile) -> None:
        self._session = session
        self._history = history
        if readline is not None:
            for entry in history.read():
                readline.add_history(entry.replace("\n", " "))

    def read(self) -> str:
        """Read one complete input."""
        if warning := self._history.take_warning():
            print(warning)
        text = input(self._session.prompt)
        while not is_complete(text):
            text += "\n" + input("... ")
        self._history.add(text)
        return text
