"""Parses the statements about a session, which the node answers. Any other is a query, for a SQL process to admit."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Final, Literal

from themis_server.api.postgres import copy_out
from themis_server.api.postgres.commands import (
    Begin,
    Command,
    Configure,
    Copy,
    Declare,
    End,
    Fetch,
    Select,
    Set,
    SettingCall,
    Simple,
)
from themis_server.api.postgres.errors import INVALID_VALUE, UNSUPPORTED, PostgresError
from themis_server.api.postgres.token_reader import TokenReader
from themis_server.schema.sql_names import identifier
from themis_server.sql.postgres.tokens import Token, statements_of

_PARAMETERS_MAX: Final = 65535
_CALLS_MAX: Final = 64
_COUNT_DIGITS_MAX: Final = 18
_PLAIN_NAME: Final = re.compile(r"[a-z_][a-z0-9_]*")
_WHOLE_HOURS: Final = re.compile(r"([+-]?[0-9]{1,2})(?::00){1,2}")
_ARGUMENT_COUNTS: Final = {"set_config": 3, "current_setting": 1}
_PHRASES: Final = {
    "time zone": "timezone",
    "transaction isolation level": "transaction_isolation",
    "session authorization": "session_authorization",
}
_SET_PHRASES: Final = {**_PHRASES, "names": "client_encoding", "schema": "search_path", "role": "role"}
_LISTS: Final = ("search_path", "datestyle")


def parse(text: str) -> list[Command]:
    """Return the statements of a text. Raises `PostgresError`."""
    return [_Parser(text, tokens).command() for tokens in statements_of(text)]


def only_forward() -> PostgresError:
    """Return the error for a cursor that would have to go back, or to repeat a row."""
    return PostgresError(UNSUPPORTED, "a cursor only moves forward: use NO SCROLL, and FETCH NEXT, ALL or a count")


class _Parser(TokenReader):
    def command(self) -> Command:
        if (rule := _RULES.get(self.tokens[0].key)) is None:
            return self._select(self.tokens)
        self.at = 1
        command = rule(self)
        if not self.is_at_end:
            raise self.unexpected()
        return command

    def _name_or_all(self) -> str | None:
        return None if self.accept("all") else self.name()

    def _select(self, tokens: Sequence[Token]) -> Select:
        if not tokens:
            raise self.unexpected()
        numbers = [_parameter_number(one) for one in tokens if one.kind == "parameter"]
        return Select(self.text[tokens[0].start : tokens[-1].end], tokens[0].start, max(numbers, default=0))

    def _select_to_end(self, start: int) -> Select:
        self.at = len(self.tokens)
        return self._select(self.tokens[start:])

    # Transactions

    def begin(self) -> Command:
        self.accept("work", "transaction")
        return Begin(self._modes("transaction_"), "BEGIN")

    def start(self) -> Command:
        self.expect("transaction")
        return Begin(self._modes("transaction_"), "START TRANSACTION")

    def _modes(self, prefix: str, *, is_local: bool = True) -> Set:
        values: list[tuple[str, str | None]] = []
        while not self.is_at_end:
            if values:
                self.accept(",")
            mode = self.expect("isolation level", "read only", "read write", "not deferrable", "deferrable")
            if mode == "isolation level":
                level = self.expect("read committed", "read uncommitted", "repeatable read", "serializable")
                values.append((f"{prefix}isolation", level))
            elif mode.startswith("read"):
                values.append((f"{prefix}read_only", "on" if mode == "read only" else "off"))
            else:
                values.append((f"{prefix}deferrable", "on" if mode == "deferrable" else "off"))
        return Set(tuple(values), is_local)

    def commit(self) -> Command:
        self.accept("work", "transaction")
        return self._end("COMMIT")

    def rollback(self) -> Command:
        self.accept("work", "transaction")
        return Simple("ROLLBACK TO", self.name()) if self.accept("to savepoint", "to") else self._end("ROLLBACK")

    def _end(self, verb: Literal["COMMIT", "ROLLBACK"]) -> End:
        return End(verb, chains=self.accept("and no chain", "and chain") == "and chain")

    def savepoint(self) -> Command:
        return Simple("SAVEPOINT", self.name())

    def release(self) -> Command:
        self.accept("savepoint")
        return Simple("RELEASE", self.name())

    # Settings

    def set(self) -> Command:
        if self.accept("session characteristics as transaction"):
            return self._modes("default_transaction_", is_local=False)
        if self.accept("session authorization"):
            return Set((("session_authorization", None if self.accept("default") else self._value()),))
        is_local = self.accept("local", "session") == "local"
        if self.accept("transaction snapshot"):
            raise PostgresError(UNSUPPORTED, "a transaction cannot take the snapshot of another; read in one of them")
        if self.accept("transaction"):
            return self._modes("transaction_")
        if phrase := self.accept(*_SET_PHRASES):
            name = _SET_PHRASES[phrase]
            self.accept("to", "=")
        else:
            name = self._setting().lower()
            self.expect("to", "=")
        return Set(((name, None if self.accept("default", "local") else self._values(name)),), is_local)

    def _values(self, name: str) -> str:
        if name == "timezone" and self.accept("interval"):
            offset = self.string()
            self.accept("hour to minute")
            return hours[1] if (hours := _WHOLE_HOURS.fullmatch(offset)) else offset
        values = self.several(self._value)
        if len(values) > 1 and name not in _LISTS:
            raise PostgresError(INVALID_VALUE, f"SET {name[:64]} takes only one argument")
        if name == "search_path":
            values = [one if _PLAIN_NAME.fullmatch(one) else identifier(one) for one in values]
        return ", ".join(values)

    def _value(self) -> str:
        return self.accept("-", "+").strip("+") + self.take("string", "escaped", "word", "quoted", "number")

    def _setting(self) -> str:
        name = _PHRASES.get(self.accept(*_PHRASES)) or self.name()
        return f"{name}.{self.name()}" if self.accept(".") else name

    def reset(self) -> Command:
        return Simple("RESET") if self.accept("all") else Set(((self._setting(), None),), tag="RESET")

    def show(self) -> Command:
        return Simple("SHOW", None if self.accept("all") else self._setting())

    def select(self) -> Command:
        """A SQL process cannot change the session, so the node answers set_config where it stands alone."""
        try:
            calls = self.several(self._setting_call)
        except PostgresError:
            calls = []  # it is some other query
        if self.is_at_end and len(calls) <= _CALLS_MAX and any([len(one.arguments) > 1 for one in calls]):
            return Configure(tuple(calls))
        return self._select_to_end(0)

    def _setting_call(self) -> SettingCall:
        self.accept("pg_catalog .")
        function = self.expect(*_ARGUMENT_COUNTS)
        self.expect("(")
        if len(arguments := self.several(self._argument)) != _ARGUMENT_COUNTS[function]:
            raise self.unexpected()
        self.expect(")")
        return SettingCall(self.name() if self.accept("as") else function, tuple(arguments))

    def _argument(self) -> str | int | None:
        value: str | int | None = None
        if self.next_is("parameter"):
            value = _parameter_number(self.tokens[self.at])
            self.at += 1
        elif not self.accept("null"):
            value = self.accept("true", "false") or self.string()
        self.accept(":: text", ":: varchar", ":: boolean", ":: bool")
        return value

    def discard(self) -> Command:
        what = self.expect("all", "plans", "sequences", "temp", "temporary")
        return Simple("DISCARD", None if what == "all" else what.removesuffix("orary").upper())

    def deallocate(self) -> Command:
        self.accept("prepare")
        return Simple("DEALLOCATE", self._name_or_all())

    def unlisten(self) -> Command:
        return Simple("UNLISTEN", None if self.accept("*") else self.name())

    # Cursors

    def declare(self) -> Command:
        name, options = self.name(), []
        while option := self.accept("binary", "insensitive", "asensitive", "no scroll", "scroll"):
            options.append(option)
        if "scroll" in options:
            raise only_forward()
        self.expect("cursor")
        is_held = self.accept("with hold", "without hold") == "with hold"
        self.expect("for")
        return Declare(name, self._select_to_end(self.at), "binary" in options, is_held)

    def fetch(self) -> Command:
        if self.accept("prior", "last", "backward"):
            raise only_forward()
        direction: Literal["forward", "absolute", "relative"] = "forward"
        count: int | None = 1
        match self.accept("next", "first", "absolute", "relative", "forward"):
            case "first":
                direction = "absolute"
            case "absolute":
                direction, count = "absolute", self._count()
            case "relative":
                direction, count = "relative", self._count()
            case "forward" | "" if self.accept("all"):
                count = None
            case "forward" | "" if self.next_is("number", "symbol"):
                count = self._count()
        self.accept("from", "in")
        return Fetch(self.name(), count, direction, is_move=self.tokens[0].key == "move")

    def _count(self) -> int:
        if self.accept("-", "+") == "-":
            raise only_forward()
        if not (digits := self.take("number")).isdigit() or len(digits) > _COUNT_DIGITS_MAX:
            self.at -= 1
            raise self.unexpected()
        return int(digits)

    def close(self) -> Command:
        return Simple("CLOSE", self._name_or_all())

    # COPY

    def copy(self) -> Command:
        options: list[copy_out.Option] = []
        if self.accept("("):
            query = self._enclosed_query()
        else:
            options += [("format", "binary")] if self.accept("binary") else []
            query = self._table_query()
        if self.expect("to", "from") == "from":
            raise PostgresError("25006", "SQL is read-only, so it has no COPY FROM; load rows with themis import")
        if not self.accept("stdout", "stdin"):
            self.accept("program")
            self.string()
            raise PostgresError(UNSUPPORTED, r"COPY writes only TO STDOUT; for a file, use \copy in psql")
        if self.accept("using delimiters", "delimiters"):
            options.append(("delimiter", self.string()))
        self.accept("with")
        if self.accept("("):
            options += self.several(self._copy_option)
            self.expect(")")
        else:
            while not self.is_at_end:
                options.append(self._former_copy_option())
        return Copy(query, copy_out.format_of(options))

    def _enclosed_query(self) -> Select:
        start, depth = self.at, 1
        while depth := depth + {"(": 1, ")": -1}.get("" if self.is_at_end else self.tokens[self.at].text, 0):
            if self.is_at_end:
                raise self.unexpected()
            self.at += 1
        if (query := self._select(self.tokens[start : self.at])).parameters:
            raise PostgresError("42P02", f"there is no parameter ${query.parameters}: COPY takes none")
        self.expect(")")
        return query

    def _table_query(self) -> Select:
        table = [self.name()]
        while self.accept("."):
            table.append(self.name())
        columns = "*"
        if self.accept("("):
            columns = ", ".join(map(identifier, copy_out.distinct(self.several(self.name))))
            self.expect(")")
        return Select(f"SELECT {columns} FROM {'.'.join(map(identifier, table))}", None, 0)

    def _copy_option(self) -> copy_out.Option:
        name = self.name()
        if self.accept("("):
            columns = tuple(self.several(lambda: self.take("word", "quoted", "string")))
            self.expect(")")
            return name, columns
        if self.accept("*"):
            return name, copy_out.ALL_COLUMNS
        return name, None if self.next_is("symbol") else self._value()

    def _former_copy_option(self) -> copy_out.Option:
        """The syntax from before PostgreSQL 9.0, which psql's users still write."""
        if name := self.accept("binary", "csv"):
            return "format", name
        if name := self.accept("header", "freeze"):
            return name, None
        if name := self.accept("force quote", "force not null", "force null"):
            return name.replace(" ", "_"), copy_out.ALL_COLUMNS if self.accept("*") else tuple(self.several(self.name))
        name = self.expect("delimiter", "null", "quote", "escape", "encoding")
        self.accept("as")
        return name, self.string()


def _parameter_number(token: Token) -> int:
    if not 1 <= (number := int(token.text[1:])) <= _PARAMETERS_MAX:
        raise PostgresError("42P02", f"there is no parameter ${number}", position=token.start)
    return number


_RULES: Final[dict[str, Callable[[_Parser], Command]]] = {
    "abort": _Parser.rollback,
    "begin": _Parser.begin,
    "close": _Parser.close,
    "commit": _Parser.commit,
    "copy": _Parser.copy,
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
    "select": _Parser.select,
    "set": _Parser.set,
    "show": _Parser.show,
    "start": _Parser.start,
    "unlisten": _Parser.unlisten,
}
