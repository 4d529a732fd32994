"""BEGIN, COMMIT and ROLLBACK. As in PostgreSQL, a transaction in which a statement has failed can only roll back."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, Final

from themis import DatabaseTransaction, Rows, ThemisClient, ThemisError, TransactionConflict
from themis_cli.shell.cursor import WAIT_S, QueryInterrupted, new_query_id, stop_on_interrupt
from themis_cli.shell.script import ShellScript
from themis_cli.shell.statements import tokenize
from themis_cli.terminal.errors import UsageError

__all__ = ["ShellTransaction", "control_statement"]

_VERBS: Final = ("BEGIN", "COMMIT", "ROLLBACK")
_READ_ONLY: Final = "BEGIN READ ONLY"
_SCRIPT: Final = "BEGIN SCRIPT"
_UNKNOWN: Final = "The transaction may or may not have committed: read its data to find out."


def control_statement(statement: str) -> str | None:
    """Return the normal form of a statement that starts with BEGIN, COMMIT or ROLLBACK; None for any other."""
    words = (token.text.upper() for token in tokenize(statement) if token.kind not in ("comment", "space"))
    verb = next(words, "")
    return " ".join([verb, *words]).replace(f"{verb} TRANSACTION", verb, 1) if verb in _VERBS else None


class ShellTransaction:
    """The transaction of a shell, if one is open."""

    def __init__(self, client: ThemisClient) -> None:
        self._client = client
        self._open: DatabaseTransaction | ShellScript | None = None
        self._query_id = ""
        self._state = ""

    @property
    def is_open(self) -> bool:
        """Whether statements belong to a transaction."""
        return self._open is not None

    @property
    def label(self) -> str:
        """The state as the prompt shows it."""
        return f" ({self._state})" if self.is_open else ""

    def control(self, statement: str, namespace: str) -> str:
        """Execute a result of `control_statement`, and return its confirmation. Raises UsageError and ThemisError."""
        if statement not in (*_VERBS, _READ_ONLY, _SCRIPT):
            self._state = "failed"
            raise UsageError(
                "Usage: BEGIN; or BEGIN READ ONLY; or BEGIN SCRIPT; then queries, then COMMIT; or ROLLBACK;"
            )
        if statement.startswith("BEGIN"):
            self._begin(namespace, statement)
            return "Script started; COMMIT sends it." if statement == _SCRIPT else "Transaction started."
        if self._open is None:
            raise UsageError("No transaction is open; BEGIN starts one.")
        if statement == "ROLLBACK":
            self.roll_back()
            return "Rolled back."
        if self._state == "failed":
            self.roll_back()
            raise UsageError("Rolled back, because a statement of the transaction had failed. Nothing was written.")
        transaction, self._open = self._open, None
        assert isinstance(transaction, DatabaseTransaction), "a script is taken and run instead"
        _commit(transaction)
        return "Committed."

    @property
    def is_collecting(self) -> bool:
        """Whether statements are added to a script."""
        return self.is_open and self._state == "script"

    def collect(self, statement: str, params: dict[str, Any]) -> None:
        """Add a statement to the script. Raises UsageError."""
        assert isinstance(self._open, ShellScript)
        try:
            self._open.add(statement, params)
        except UsageError:
            self._state = "failed"
            raise

    def take_script(self) -> ShellScript:
        """End the script, and return it for the caller to run."""
        script, self._open = self._open, None
        assert isinstance(script, ShellScript)
        return script

    def query(self, text: str, params: dict[str, Any]) -> Rows:
        """Run a statement in the open transaction. Raises UsageError, QueryInterrupted and ThemisError."""
        if self._state == "failed":
            raise UsageError("The transaction has failed and runs no more statements; end it with ROLLBACK.")
        assert isinstance(self._open, DatabaseTransaction)
        try:
            with stop_on_interrupt(self._client, self._query_id, "Stopped. End the transaction with ROLLBACK."):
                return self._open.query(text, params)
        except BaseException:
            self._state = "failed"
            raise

    def roll_back(self) -> bool:
        """Discard the open transaction; returns whether there was one."""
        transaction, self._open = self._open, None
        if isinstance(transaction, DatabaseTransaction):
            with suppress(KeyboardInterrupt):  # a snapshot also expires by itself
                transaction.rollback()
        return transaction is not None

    def _begin(self, namespace: str, statement: str) -> None:
        if self.is_open:
            raise UsageError("A transaction is already open; end it with COMMIT or ROLLBACK.")
        if statement == _SCRIPT:
            self._open, self._state = ShellScript(self._client.with_options(namespace=namespace)), "script"
            return
        read_only = statement == _READ_ONLY
        self._query_id, self._state = new_query_id(), "read only" if read_only else "transaction"
        client = self._client.with_options(namespace=namespace, query_id=self._query_id, timeout=WAIT_S)
        self._open = client.transaction(read_only=read_only)


def _commit(transaction: DatabaseTransaction) -> None:
    try:
        transaction.commit()
    except KeyboardInterrupt:
        raise QueryInterrupted(_UNKNOWN) from None
    except ThemisError as error:
        remedy = " Run it again from BEGIN." if isinstance(error, TransactionConflict) else ""
        is_unknown = getattr(error, "outcome_unknown", False)
        error.add_note(_UNKNOWN if is_unknown else f"The transaction was rolled back.{remedy}")
        raise
