"""The statements of a client, as far as the node must understand them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal, TypeAlias

from themis_server.api.postgres.copy_out import CopyFormat


@dataclass(frozen=True, slots=True)
class Select:
    """A query."""

    text: str
    offset: int | None
    """In the client's text; None if the node has written it."""
    parameters: int


@dataclass(frozen=True, slots=True)
class Copy:
    """COPY ... TO STDOUT."""

    query: Select
    format: CopyFormat


@dataclass(frozen=True, slots=True)
class Declare:
    """Opens a cursor."""

    name: str
    query: Select
    is_binary: bool
    is_held: bool


@dataclass(frozen=True, slots=True)
class Fetch:
    """FETCH or MOVE."""

    name: str
    count: int | None
    """None is ALL."""
    direction: Literal["forward", "absolute", "relative"]
    is_move: bool


@dataclass(frozen=True, slots=True)
class Set:
    """SET or RESET."""

    values: tuple[tuple[str, str | None], ...]
    """None is the default."""
    is_local: bool = False
    tag: str = "SET"


@dataclass(frozen=True, slots=True)
class SettingCall:
    """A call of set_config, or with a single argument of current_setting."""

    column: str
    arguments: tuple[str | int | None, ...]
    """A number is that of a parameter."""


@dataclass(frozen=True, slots=True)
class Configure:
    """A SELECT of such calls and nothing else."""

    calls: tuple[SettingCall, ...]


@dataclass(frozen=True, slots=True)
class Begin:
    """Starts a transaction block."""

    modes: Set
    tag: str


@dataclass(frozen=True, slots=True)
class End:
    """Ends a transaction block."""

    verb: Literal["COMMIT", "ROLLBACK"]
    chains: bool


Verb: TypeAlias = Literal[
    "SAVEPOINT", "RELEASE", "ROLLBACK TO", "SHOW", "RESET", "CLOSE", "DEALLOCATE", "DISCARD", "UNLISTEN"
]


@dataclass(frozen=True, slots=True)
class Simple:
    """A command with at most a name."""

    verb: Verb
    name: str | None = None
    """None also stands for ALL."""


Command: TypeAlias = Select | Copy | Declare | Fetch | Set | Configure | Begin | End | Simple


def query_of(command: Command | None) -> Select | None:
    """Return the part of a statement that a SQL process runs with its parameters."""
    query = command.query if isinstance(command, Declare) else command
    return query if isinstance(query, Select) else None


def parameter_count(command: Command | None) -> int:
    """Return the highest number of a parameter."""
    if isinstance(command, Configure):
        return max([one for call in command.calls for one in call.arguments if isinstance(one, int)], default=0)
    return 0 if (query := query_of(command)) is None else query.parameters


def has_rows(command: Command | None) -> bool:
    """Whether its result has columns."""
    match command:
        case Select() | Configure() | Fetch(is_move=False) | Simple("SHOW"):
            return True
    return False
