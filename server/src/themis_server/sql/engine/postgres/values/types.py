"""PostgreSQL's types, and expressions that have one."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final, NamedTuple

from themis_server.sql.engine.decimals import QUOTIENT_SCALE, WIDTH_MAX, decimal_type
from themis_server.sql.engine.postgres.values.errors import NotConstant, require

ENGINE: Final = {
    "bool": "BOOLEAN",
    "int2": "SMALLINT",
    "int4": "INTEGER",
    "int8": "BIGINT",
    "float4": "FLOAT",
    "float8": "DOUBLE",
    "text": "VARCHAR",
    "date": "DATE",
    "time": "TIME",
    "timestamp": "TIMESTAMP",
    "timestamptz": "TIMESTAMPTZ",
    "interval": "INTERVAL",
    "bytea": "BLOB",
    "uuid": "UUID",
    "json": "VARCHAR",
    "jsonb": "VARCHAR",  # as PostgreSQL prints it
    "unknown": "VARCHAR",
}
"""DuckDB's type for each of PostgreSQL's but `numeric`."""
NUMBERS: Final = ("int2", "int4", "int8", "numeric", "float4", "float8")
MOMENTS: Final = ("date", "timestamp", "timestamptz")
"""In both, a type is implicitly cast to those after it."""
DIGITS: Final = {"int2": 5, "int4": 10, "int8": 19}


class Type(NamedTuple):
    """A type by its name in pg_type; that of an array ends with `[]`."""

    name: str
    digits: int = 0
    """Of a numeric, before its point."""
    scale: int = 0

    @property
    def element(self) -> Type | None:
        """The type of its elements, if it is an array."""
        return self._replace(name=self.name[:-2]) if self.name.endswith("[]") else None

    @property
    def array(self) -> Type:
        """The type of an array of it."""
        require(self.element is None, "an array with several dimensions", "use jsonb")
        return self._replace(name=f"{self.name}[]")

    @property
    def engine(self) -> str:
        """DuckDB's name for it."""
        if self.name in ENGINE:
            return ENGINE[self.name]
        if element := self.element:
            return f"{element.engine}[]"
        require(self.name == "numeric", f"a value of the type {self.name}")
        return decimal_type(self.digits, self.scale)


class Expr(NamedTuple):
    """An expression. Its SQL needs no parentheses around it."""

    sql: str
    type: Type
    value: Any = None
    """A constant's text or an interval's parts; a record's fields; or a function that is told a parameter's type."""


VECTORS: Final = {"int2vector": Type("int2"), "oidvector": Type("oid")} | {
    f"{name}[0]": Type(name) for name in ("int2", "int4", "int8", "oid", "regtype", "text")
}
"""The catalog's arrays that start at 0, and what casts make of them, with the type of their elements."""
BOOL: Final = Type("bool")
INT4: Final = Type("int4")
INT8: Final = Type("int8")
FLOAT8: Final = Type("float8")
TEXT: Final = Type("text")
INTERVAL: Final = Type("interval")
JSON: Final = Type("json")
JSONB: Final = Type("jsonb")
RECORD: Final = Type("record")
UNKNOWN: Final = Type("unknown")
NULL: Final = Expr("NULL", UNKNOWN)


def add_type(name: str, engine: str) -> None:
    """Admit a type. Its casts from and to `text` also read its constants and print it."""
    ENGINE[name] = engine


def numeric(digits: int = WIDTH_MAX, scale: int = QUOTIENT_SCALE) -> Type:
    """Return a numeric with as many of the digits as fit beside the decimals."""
    require(scale <= WIDTH_MAX, f"a numeric with over {WIDTH_MAX} digits", "cast it to double precision")
    return Type("numeric", min(digits, WIDTH_MAX - scale), scale)


def named(name: str) -> Type:
    """Return the type that a name without a precision means."""
    return numeric()._replace(name=name) if name in ("numeric", "numeric[]") else Type(name)


def quote(text: str) -> str:
    """Return DuckDB's literal of a text."""
    return "'" + text.replace("'", "''") + "'"


def typed(sql: str, kind: Type) -> Expr:
    """Return some SQL after DuckDB's own cast to a type."""
    return Expr(f"CAST({sql} AS {kind.engine})", kind)


def constant(expr: Expr) -> str:
    """Return the text of a constant."""
    if not isinstance(expr.value, str):
        raise NotConstant(expr.sql)
    return expr.value


def fields(record: Expr) -> list[tuple[str, Expr]]:
    """Return the names and the fields of a record."""
    return list(record.value)


def joined(exprs: Iterable[Expr]) -> str:
    """Return the SQL of a list of arguments."""
    return ", ".join([one.sql for one in exprs])
