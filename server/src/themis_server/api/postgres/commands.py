"""Parses the statements about a session, which the node answers. Any other is a query, for DuckDB to admit."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final, Literal, TypeAlias

from themis_server.api.postgres.errors import SYNTAX, UNSUPPORTED, PostgresError
from themis_server.sql.postgres.tokens import Token, statements_of

_PARAMETERS_MAX: Final = 65535
_COUNT_DIGITS_MAX: Final = 18


@dataclass(frozen=True, slots=True)
class Select:
    """A query."""

    text: str
    offset: int
    """In the client's text."""
    parameters: int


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
    rows_max: int | None
    is_move: bool


@dataclass(frozen=True, slots=True)
class Set:
    """SET or RESET."""

    values: tuple[tuple[str, str | None], ...]
    """None is the default."""
    is_local: bool = False
    tag: str = "SET"


@dataclass(frozen=True, slots=True)
class Begin:
    """Starts a transaction block."""

    modes: Set


Verb: TypeAlias = Literal[
    "COMMIT",
    "ROLLBACK",
    "SAVEPOINT",
    "RELEASE",
    "ROLLBACK TO",
    "SHOW",
    "RESET",
    "CLOSE",
    "DEALLOCATE",
    "DISCARD",
    "UNLISTEN",
]


@dataclass(frozen=True, slots=True)
class Simple:
    """A command with at most a name."""

    verb: Verb
    name: str | None = None
    """None also stands for ALL."""


Command: TypeAlias = Select | Declare | Fetch | Set | Begin | Simple


def parse(text: str) -> list[Command]:
    """Return the statements of a text. Raises `PostgresError`."""
    return [_Parser(text, tokens).command() for tokens in statements_of(text)]


class _Parser:
    def __init__(self, text: str, tokens: Sequence[Token]) -> None:
        self._text, self._tokens, self._at = text, tokens, 0

    def command(self) -> Command:
        rule = _RULES.get(self._tokens[0].key)
        if rule is None or [one.key for one in self._tokens[:2]] == ["show", "tables"]:
            return self._select()
        self._at = 1
        command = rule(self)
        if self._at < len(self._tokens):
            raise self._unexpected()
        return command

    def _accept(self, *phrases: str) -> str:
        """Consume the first of some phrases that comes next, and return it."""
        for phrase in phrases:
            words = phrase.split()
            if [one.key for one in self._tokens[self._at : self._at + len(words)]] == words:
                self._at += len(words)
                return phrase
        return ""

    def _expect(self, *phrases: str) -> str:
        if not (phrase := self._accept(*phrases)):
            raise self._unexpected()
        return phrase

    def _next_is(self, *kinds: str) -> bool:
        return self._at < len(self._tokens) and self._tokens[self._at].kind in kinds

    def _take(self, *kinds: str) -> str:
        if not self._next_is(*kinds):
            raise self._unexpected()
        self._at += 1
        return self._tokens[self._at - 1].value

    def _unexpected(self) -> PostgresError:
        if self._at == len(self._tokens):
            return PostgresError(SYNTAX, "syntax error at end of input", position=self._tokens[-1].end)
        token = self._tokens[self._at]
        return PostgresError(SYNTAX, f'syntax error at or near "{token.text[:64]}"', position=token.start)

    def _name(self) -> str:
        return self._take("word", "quoted")

    def _name_or_all(self) -> str | None:
        return None if self._accept("all") else self._name()

    def _select(self) -> Select:
        if not (tokens := self._tokens[self._at :]):
            raise self._unexpected()
        self._at = len(self._tokens)
        numbers = {int(one.text[1:]): one.start for one in tokens if one.kind == "parameter"}
        for number, start in numbers.items():
            if not 1 <= number <= _PARAMETERS_MAX:
                raise PostgresError("42P02", f"there is no parameter ${number}", position=start)
        return Select(self._text[tokens[0].start : tokens[-1].end], tokens[0].start, max(numbers, default=0))

    # Transactions

    def begin(self) -> Command:
        self._accept("work", "transaction")
        return Begin(self._modes("transaction_"))

    def _modes(self, prefix: str, *, is_local: bool = True) -> Set:
        values: list[tuple[str, str | None]] = []
        while self._at < len(self._tokens):
            mode = self._expect("isolation level", "read only", "read write", "not deferrable", "deferrable")
            if mode == "isolation level":
                level = self._expect("read committed", "read uncommitted", "repeatable read", "serializable")
                values.append((f"{prefix}isolation", level))
            elif mode.startswith("read"):
                values.append((f"{prefix}read_only", "on" if mode == "read only" else "off"))
            self._accept(",")  # DEFERRABLE means nothing at this isolation level
        return Set(tuple(values), is_local)

    def commit(self) -> Command:
        self._accept("work", "transaction")
        self._accept("and no chain")
        return Simple("COMMIT")

    def rollback(self) -> Command:
        self._accept("work", "transaction")
        if self._accept("to savepoint", "to"):
            return Simple("ROLLBACK TO", self._name())
        self._accept("and no chain")
        return Simple("ROLLBACK")

    def savepoint(self) -> Command:
        return Simple("SAVEPOINT", self._name())

    def release(self) -> Command:
        self._accept("savepoint")
        return Simple("RELEASE", self._name())

    # Settings

    def set(self) -> Command:
        if self._accept("session characteristics as transaction"):
            return self._modes("default_transaction_", is_local=False)
        is_local = self._accept("local", "session") == "local"
        if self._accept("transaction"):
            return self._modes("transaction_")
        if self._accept("role", "authorization"):
            raise PostgresError(UNSUPPORTED, "a session cannot change its user; connect with another token")
        if not (name := _PHRASES.get(self._accept(*_PHRASES))):
            name = self._setting()
            self._expect("to", "=")
        if self._accept("default", "local"):
            return Set(((name, None),), is_local)
        values = [self._value()]
        while self._accept(","):
            values.append(self._value())
        return Set(((name, ", ".join(values)),), is_local)

    def _value(self) -> str:
        return self._accept("-", "+") + self._take("string", "word", "quoted", "number")

    def _setting(self) -> str:
        name = _PHRASES.get(self._accept(*_PHRASES)) or self._name()
        return f"{name}.{self._name()}" if self._accept(".") else name

    def reset(self) -> Command:
        return Simple("RESET") if self._accept("all") else Set(((self._setting(), None),), tag="RESET")

    def show(self) -> Command:
        return Simple("SHOW", None if self._accept("all") else self._setting())

    def discard(self) -> Command:
        self._expect("all")
        return Simple("DISCARD")

    def deallocate(self) -> Command:
        self._accept("prepare")
        return Simple("DEALLOCATE", self._name_or_all())

    def unlisten(self) -> Command:
        self._expect("*")
        return Simple("UNLISTEN")

    # Cursors

    def declare(self) -> Command:
        name, options = self._name(), []
        while option := self._accept("binary", "insensitive", "asensitive", "no scroll", "scroll"):
            options.append(option)
        if "scroll" in options:
            raise _only_forward()
        self._expect("cursor")
        is_held = self._accept("with hold", "without hold") == "with hold"
        self._expect("for")
        return Declare(name, self._select(), "binary" in options, is_held)

    def fetch(self) -> Command:
        if self._accept("prior", "first", "last", "absolute", "relative", "backward", "-", "forward -"):
            raise _only_forward()
        self._accept("next", "forward")
        count: int | None = None if self._accept("all") else 1
        if count and self._next_is("number"):
            if not (digits := self._tokens[self._at].text).isdigit() or len(digits) > _COUNT_DIGITS_MAX:
                raise self._unexpected()
            if not (count := int(self._take("number"))):
                raise _only_forward()  # it would repeat the current row
        self._accept("from", "in")
        return Fetch(self._name(), count, is_move=self._tokens[0].key == "move")

    def close(self) -> Command:
        return Simple("CLOSE", self._name_or_all())


def _only_forward() -> PostgresError:
    return PostgresError(UNSUPPORTED, "a cursor only moves forward: use NO SCROLL, and FETCH NEXT, ALL or a count")


_PHRASES: Final = {
    "time zone": "timezone",
    "names": "client_encoding",
    "schema": "search_path",
    "transaction isolation level": "transaction_isolation",
    "session authorization": "session_authorization",
}
_RULES: Final[dict[str, Callable[[_Parser], Command]]] = {
    "abort": _Parser.rollback,
    "begin": _Parser.begin,
    "close": _Parser.close,
    "commit": _Parser.commit,
    "deallocate": _Parser.deallocate,
    "declare": _Parser.declare,
    "discard": _Parser.discard,
    "end": _Parser.commit,
    "fetch": _Parser.fetch,
    "move": _Parser.fetch,
    "release": _Parser.release,
    "reset": _Parser.reset,
    "rollback": _Parser.rollback,
    "savepoint": _Parser.savepoint,
    "set": _Parser.set,
    "show": _Parser.show,
    "start": _Parser.begin,
    "unlisten": _Parser.unlisten,
}
