"""The shell state that persists between queries."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import msgspec

from themis import QueryLanguage, ThemisClient
from themis_cli import exact_json
from themis_cli.shell.cursor import QueryCursor
from themis_cli.shell.statements import is_sql, tokenize
from themis_cli.shell.transaction import ShellTransaction, control_statement
from themis_cli.terminal.errors import UsageError

__all__ = ["Session", "parse_parameter"]


@dataclass
class Session:
    """The state of one shell.

    Attributes:
        client: The client; queries run in its namespace.
        format: The output format: table, json, jsonl or csv.
        params: The bind parameter values.
        latest: The most recent query.
        transaction: The state of BEGIN, COMMIT and ROLLBACK.
    """

    client: ThemisClient
    format: str
    params: dict[str, Any]
    latest: str = ""
    _language: QueryLanguage | None = None
    transaction: ShellTransaction = field(init=False)

    def __post_init__(self) -> None:
        self.transaction = ShellTransaction(self.client)

    @property
    def prompt(self) -> str:
        """The namespace, and the state of the transaction."""
        return f"{self.client.namespace}{self.transaction.label}> "

    def control(self, statement: str) -> str | None:
        """Execute a statement that has no rows, and return its confirmation; None for one to `run`."""
        control, transaction = control_statement(statement), self.transaction
        if transaction.is_open and is_sql(statement):
            raise UsageError("SQL cannot run in a transaction; use AQL, or end it with COMMIT or ROLLBACK first.")
        if transaction.is_collecting and control is None:
            transaction.collect(statement, self.params_of(statement))
            return "Added to the script."
        if control is None or (transaction.is_collecting and control == "COMMIT"):
            return None
        return transaction.control(control, self.client.namespace)

    def run(self, query: str, batch_size: int = 1000) -> QueryCursor:
        """Start a query, in the transaction if one is open; for the COMMIT of a script, run that."""
        if self.transaction.is_collecting:
            return self.transaction.take_script().run()
        self.latest = query
        fetch_all = self.transaction.query if self.transaction.is_open else None
        return QueryCursor(self.client, query, self.params_of(query), batch_size=batch_size, fetch_all=fetch_all)

    def language(self) -> QueryLanguage:
        """Return the server's AQL language description (cached). Raises ThemisError."""
        if self._language is None:
            self._language = self.client.query_language()
        return self._language

    def params_of(self, query: str) -> dict[str, Any]:
        """Return only the parameters that the query uses; the server rejects unused ones."""
        named = {token.text[1:] for token in tokenize(query) if token.kind == "bind"}
        return {name: value for name, value in self.params.items() if name in named}


def parse_parameter(text: str) -> tuple[str, Any]:
    """Parse `NAME=JSON`. Raises ValueError with the expected syntax."""
    name, _, value = text.partition("=")
    name = name.strip().removeprefix("@").removeprefix("$")
    if not name or not value.strip():
        raise ValueError('expected NAME=JSON, such as to="LAX"')
    try:
        return name, exact_json.decode(value)
    except msgspec.DecodeError:
        raise ValueError(f'the value of {name} must be JSON, with strings in double quotes: {name}="LAX"') from None
