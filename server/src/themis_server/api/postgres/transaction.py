"""The transaction of a session: its settings, savepoints and status, and how long its cursors live.

Nothing is ever written, so COMMIT and ROLLBACK differ only in what they do to those. All is as in PostgreSQL.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final, NamedTuple

from themis_server.api.postgres import errors, settings
from themis_server.api.postgres.commands import Begin, End, Set, Simple
from themis_server.api.postgres.errors import PostgresError
from themis_server.api.postgres.portals import Queries

_SAVEPOINTS_MAX: Final = 1000
_NAME_MAX: Final = 255
_MODES: Final = (settings.ISOLATION, "transaction_read_only", "transaction_deferrable")
_IN_PROGRESS, _NO_BLOCK = "25001", "25P01"


class _State(NamedTuple):
    """The settings. Neither mapping is ever changed in place."""

    values: Mapping[str, str]
    lasting: Mapping[str, str]
    """Without those of SET LOCAL."""


class Transaction:
    """The present transaction; outside a block, an implicit one. Its methods raise `PostgresError`."""

    def __init__(self, queries: Queries, user: str, warn: Callable[[PostgresError], None]) -> None:
        self.status = b"I"
        """As in ReadyForQuery: idle, in a transaction block, or in one that has failed."""
        self._queries, self._portals, self._warn = queries, queries.portals, warn
        self._defaults: Mapping[str, str] = settings.DEFAULTS | {"session_authorization": user}
        self._state = _State(self._defaults, self._defaults)
        self._savepoints: list[tuple[str | None, _State]] = [(None, self._state)]
        """The first is the start of the transaction."""

    @property
    def values(self) -> Mapping[str, str]:
        """The settings."""
        return self._state.values

    @property
    def depth(self) -> int:
        """To how many states it can roll back."""
        return len(self._savepoints)

    # Settings

    def configure(self, given: Mapping[str, str]) -> None:
        """Apply the settings of the StartupMessage, to which RESET returns."""
        if modes := [name for name in given if settings.name_of(name) in _MODES]:
            raise PostgresError(errors.UNSUPPORTED, f"a session cannot begin with {modes[0]}; set default_{modes[0]}")
        self.set(Set(tuple(given.items())))
        self._defaults = self.values
        self.finish()

    def set(self, command: Set) -> None:
        """Change some settings."""
        for given, wanted in command.values:
            name = settings.name_of(given)
            default = self._defaults[name]
            value = default if wanted is None or wanted == default else settings.checked(name, wanted)
            is_late = self._queries.has_begun or self.depth > 1
            if name == settings.ISOLATION and is_late and value != self.values[name]:
                raise PostgresError(_IN_PROGRESS, "the isolation level must be set before any query or savepoint")
            values, lasting = self._state
            self._state = _State({**values, name: value}, lasting if command.is_local else {**lasting, name: value})

    def reset(self) -> None:
        """Return to the settings with which the session began, except for the modes of this transaction."""
        self._state = _State({**self._defaults, **self._modes()}, self._defaults)

    def _modes(self) -> dict[str, str]:
        return {name: self.values[name] for name in _MODES}

    # Blocks

    def begin(self, command: Begin) -> None:
        """Make it a block."""
        if self.status != b"I":
            self._warn(PostgresError(_IN_PROGRESS, "there is already a transaction in progress"))
        self.set(command.modes)
        self._queries.note_start()
        self.status = b"T"

    def end(self, command: End) -> str:
        """End the block, and return the tag."""
        if command.chains:
            self.require_block(f"{command.verb} AND CHAIN")
        elif self.status == b"I":
            self._warn(PostgresError(_NO_BLOCK, "there is no transaction in progress"))
        modes = self._modes()
        if is_undone := command.verb == "ROLLBACK" or self.status == b"E":
            self._roll_back(0)
        self.finish()
        if command.chains:
            self.begin(Begin(Set(tuple(modes.items()), is_local=True), ""))
        return "ROLLBACK" if is_undone else command.verb

    def require_block(self, what: str) -> None:
        """Refuse something outside a block."""
        if self.status == b"I":
            raise PostgresError(_NO_BLOCK, f"{what} needs a transaction block")

    def fail(self) -> None:
        """Abort it."""
        if self.status == b"I":
            self._roll_back(0)
        else:
            self.status = b"E"

    def finish(self) -> None:
        """Go on to the next transaction."""
        self._portals.remove(*[name for name, portal in self._portals.items.items() if not portal.is_held])
        for portal in self._portals.items.values():
            portal.depth = 0
        self._queries.end_transaction()
        lasting = self._state.lasting
        lasting = {**lasting, **{name: lasting[f"default_{name}"] for name in _MODES}}
        self._state = _State(lasting, lasting)
        self._savepoints, self.status = [(None, self._state)], b"I"

    # Savepoints

    def use_savepoint(self, command: Simple) -> str:
        """Make, release or return to one, and return the tag."""
        self.require_block(command.verb)
        if command.verb == "SAVEPOINT":
            if self.depth > _SAVEPOINTS_MAX or len(command.name or "") > _NAME_MAX:
                detail = f"a transaction has at most {_SAVEPOINTS_MAX} savepoints, with names of {_NAME_MAX} characters"
                raise PostgresError(errors.LIMIT_EXCEEDED, detail)
            self._savepoints.append((command.name, self._state))
            return "SAVEPOINT"
        index = max([at for at, (name, _) in enumerate(self._savepoints) if name == command.name], default=0)
        if not index:
            raise PostgresError("3B001", f'savepoint "{command.name!s:.64}" does not exist')
        if command.verb == "RELEASE":
            del self._savepoints[index:]
            for portal in self._portals.items.values():
                portal.depth = min(portal.depth, index)
            return "RELEASE"
        self._roll_back(index)
        self.status = b"T"
        return "ROLLBACK"

    def _roll_back(self, index: int) -> None:
        self._state = self._savepoints[index][1]
        del self._savepoints[index + 1 :]
        self._portals.remove(*[name for name, portal in self._portals.items.items() if portal.depth > index])
