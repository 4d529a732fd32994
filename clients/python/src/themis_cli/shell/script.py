"""BEGIN SCRIPT: the shell collects statements, and COMMIT sends them in one request."""

from __future__ import annotations

from typing import Any, Final

from themis import ThemisClient
from themis_cli.shell.cursor import WAIT_S, QueryCursor, new_query_id, stop_on_interrupt
from themis_cli.shell.statements import tokenize
from themis_cli.terminal.errors import UsageError

__all__ = ["ShellScript"]

_STOPPED: Final = "Stopped. The script wrote everything or nothing: read its data to find out."


class ShellScript:
    """The statements of a script so far, and their bind parameters."""

    def __init__(self, client: ThemisClient) -> None:
        self._client = client
        self._text = ""
        self._params: dict[str, Any] = {}

    def add(self, statement: str, params: dict[str, Any]) -> None:
        """Append a statement. Raises UsageError if it needs another value of a parameter than an earlier one."""
        for name, value in params.items():
            if repr(self._params.setdefault(name, value)) != repr(value):
                raise UsageError(f"@{name} has changed, but the statements of a script share it; use another name.")
        *_, last = tokenize(statement)
        self._text += statement + ("\n;\n" if last.kind == "comment" else ";\n")

    def run(self) -> QueryCursor:
        """Send the script. Raises QueryInterrupted and ThemisError."""
        query_id = new_query_id()
        client = self._client.with_options(query_id=query_id, timeout=WAIT_S)
        with stop_on_interrupt(self._client, query_id, _STOPPED):
            return QueryCursor(client, self._text, self._params, fetch_all=client.run_script)
