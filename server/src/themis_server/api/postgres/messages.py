"""Decodes the messages of clients, and encodes those of the server."""

from __future__ import annotations

import struct
from collections.abc import Sequence
from typing import Final, Literal, NamedTuple, TypeAlias

from themis_server.api.postgres.errors import PROTOCOL_VIOLATION, FatalError, PostgresError
from themis_server.sql.messages import Column
from themis_server.sql.postgres.types import TEXT, TYPES

HEADER: Final = struct.Struct(">cI")
STARTUP_HEADER: Final = struct.Struct(">II")
BACKEND_KEY_BYTES: Final = 8
_FIELD: Final = struct.Struct(">IhIhih")


class Query(NamedTuple):
    """Statements to run at once."""

    text: str


class Parse(NamedTuple):
    """Prepares a statement."""

    name: str
    text: str
    oids: tuple[int, ...]


class Bind(NamedTuple):
    """Makes a portal of a statement."""

    portal: str
    statement: str
    parameters: tuple[tuple[bytes | None, bool], ...]
    """Each value, and whether it is binary."""
    are_binary: tuple[bool, ...]


class Describe(NamedTuple):
    """Asks for the columns of a statement or a portal."""

    is_portal: bool
    name: str


class Run(NamedTuple):
    """The message Execute."""

    portal: str
    rows_max: int | None


class Close(NamedTuple):
    """Ends a statement or a portal."""

    is_portal: bool
    name: str


class Flush(NamedTuple):
    """Asks for the responses so far."""


Message: TypeAlias = Query | Parse | Bind | Describe | Run | Close | Flush


def _violation(problem: str) -> PostgresError:
    return PostgresError(PROTOCOL_VIOLATION, f"invalid message: {problem}")


class Body:
    """Reads the fields of a message. Every method raises `PostgresError`."""

    def __init__(self, data: bytes) -> None:
        self._data, self._at = data, 0

    def take(self, size: int) -> bytes:
        """Return the next bytes."""
        if not 0 <= size <= len(self._data) - self._at:
            raise _violation("a field goes beyond its end")
        self._at += size
        return self._data[self._at - size : self._at]

    def number(self, size: int, *, signed: bool = False) -> int:
        """Return the next integer."""
        return int.from_bytes(self.take(size), signed=signed)

    def text(self) -> str:
        """Return the next string."""
        try:
            return self.take(self._data.find(0, self._at) + 1 - self._at or -1)[:-1].decode()
        except UnicodeDecodeError:
            raise PostgresError("22021", "a text is not in UTF-8, the only client encoding") from None

    def choice(self, size: int, no: bytes, yes: bytes) -> bool:
        """Return which of two values is next."""
        if (value := self.take(size)) not in (no, yes):
            raise _violation(f"a field is {value!r}, and must be {no!r} or {yes!r}")
        return value == yes

    def formats(self) -> tuple[bool, ...]:
        """Return whether each of the next format codes means binary."""
        return tuple([self.choice(2, b"\0\0", b"\0\1") for _ in range(self.number(2))])

    def end(self) -> None:
        """Require that nothing is left."""
        if self._at != len(self._data):
            raise _violation("it goes on after its last field")


def decode(kind: bytes, data: bytes) -> Message:
    """Decode any message after the login, except Sync and Terminate. Raises `PostgresError`."""
    body = Body(data)
    message = _decode(kind, body)
    body.end()
    return message


def _decode(kind: bytes, body: Body) -> Message:
    match kind:
        case b"Q":
            return Query(body.text())
        case b"P":
            return Parse(body.text(), body.text(), tuple([body.number(4) for _ in range(body.number(2))]))
        case b"B":
            return Bind(body.text(), body.text(), _parameters(body), body.formats())
        case b"D" | b"C":
            return (Describe if kind == b"D" else Close)(body.choice(1, b"S", b"P"), body.text())
        case b"E":
            return Run(body.text(), max(body.number(4, signed=True), 0) or None)
        case b"H":
            return Flush()
    raise FatalError(PROTOCOL_VIOLATION, f"messages of the type {kind!r} are not supported")


def _parameters(body: Body) -> tuple[tuple[bytes | None, bool], ...]:
    formats = body.formats()
    values = [None if (size := body.number(4, signed=True)) == -1 else body.take(size) for _ in range(body.number(2))]
    if len(formats) not in (0, 1, len(values)):
        raise _violation(f"it has {len(formats)} formats for {len(values)} parameters")
    return tuple(zip(values, spread(formats, len(values)), strict=True))


def decode_startup(data: bytes) -> dict[str, str]:
    """Return the parameters that follow the version in a StartupMessage. Raises `PostgresError`."""
    body, parameters = Body(data), {}
    while name := body.text():
        parameters[name] = body.text()
    body.end()
    return parameters


def spread(are_binary: Sequence[bool], count: int) -> Sequence[bool]:
    """Return a format for each of some values. No format means text, and a single one holds for all."""
    return are_binary if len(are_binary) == count else [any(are_binary)] * count


def message(kind: bytes, body: bytes = b"") -> bytes:
    """Return a message of the server."""
    return HEADER.pack(kind, len(body) + 4) + body


def strings(*texts: str) -> bytes:
    """Return strings as fields. A NUL within one would end it."""
    return b"".join([text.replace("\0", " ").encode(errors="replace") + b"\0" for text in texts])


def error_response(error: PostgresError, severity: Literal["WARNING", "ERROR", "FATAL"] = "ERROR") -> bytes:
    """Return an ErrorResponse, or for a warning a NoticeResponse."""
    position = "" if error.position is None else str(error.position + 1)
    fields = {"S": severity, "V": severity, "C": error.state, "M": error.message, "P": position, "R": error.routine}
    kind = b"N" if severity == "WARNING" else b"E"
    return message(kind, strings(*[code + text for code, text in fields.items() if text], ""))


def row_description(columns: Sequence[Column] | None, are_binary: Sequence[bool]) -> bytes:
    """Return a RowDescription, or NoData for a statement without rows."""
    if columns is None:
        return message(b"n")
    fields = [len(columns).to_bytes(2)]
    for column, is_binary in zip(columns, spread(are_binary, len(columns)), strict=True):
        kind = TYPES.get(column.oid, TEXT)
        fields += [strings(column.name), _FIELD.pack(0, 0, kind.oid, kind.size, column.modifier, is_binary)]
    return message(b"T", b"".join(fields))


def parameter_description(oids: Sequence[int]) -> bytes:
    """Return a ParameterDescription."""
    return message(b"t", struct.pack(f">H{len(oids)}I", len(oids), *oids))


def text_row(*values: str) -> bytes:
    """Return a DataRow of texts, which are the same in both formats."""
    cells = [len(data).to_bytes(4) + data for data in map(str.encode, values)]
    return message(b"D", len(cells).to_bytes(2) + b"".join(cells))
