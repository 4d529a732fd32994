"""The names that are in reach of an expression, and how PostgreSQL resolves them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.compiler.syntax import Declared, Node
from themis_server.sql.engine.postgres.values import Expr, Refused

_NAME_BYTES_MAX: Final = 63
"""The parser cuts a longer name."""


class Column(NamedTuple):
    """A column of a relation or of a query."""

    name: str
    expr: Expr
    declared: Declared | None = None
    position: int | None = None
    """Of its expression."""


class Query(NamedTuple):
    """A compiled query, whose columns DuckDB knows as c1, c2 and so on."""

    sql: str
    columns: list[Column]
    is_open: bool = False
    """Whether it has all the columns of a relation that `is_open`."""


@dataclass(slots=True, eq=False)
class Relation:
    """An item of FROM. DuckDB knows it by an alias of ours, and so resolves none of the client's names."""

    name: str
    columns: list[Column]
    is_open: bool = False
    """Whether any other name is a column of nulls, as in a table that has no rows to tell its columns."""
    is_scalar: bool = False
    """Whether its name stands for its one column, as that of a function does."""
    is_nullable: bool = False
    """Whether an outer join may fill it with nulls."""
    schema: str | None = None
    key: Sequence[str] = ()
    """The SQL of the columns of its primary key."""
    hidden: Sequence[Column] = ()
    """The columns that * leaves out, such as xmin."""


class Namespace(NamedTuple):
    """What qualified names can refer to, and what unqualified ones can."""

    relations: Sequence[Relation] = ()
    columns: Sequence[Column] = ()

    def beside(self, other: Namespace) -> Namespace:
        """Return the names of both."""
        for relation in other.relations:
            if relation.name and any([one.name == relation.name for one in self.relations]):
                raise Refused(f'table name "{relation.name}" specified more than once', "42712")
        return Namespace([*self.relations, *other.relations], [*self.columns, *other.columns])


class Use(NamedTuple):
    """A reference to a column."""

    column: Column
    position: int | None


class Span(NamedTuple):
    """An expression, and the range of its uses."""

    sql: str
    start: int
    end: int


@dataclass(slots=True)
class Level:
    """The state of one query."""

    namespace: Namespace = field(default_factory=Namespace)
    ctes: dict[str, Query | None] = field(default_factory=dict)
    """Each as a name for DuckDB. None stands for one that is in reach, but not compiled yet."""
    windows: dict[str, Node] = field(default_factory=dict)
    aliases: int = 0
    clause: str = "SELECT"
    """The place that is being compiled, as errors name it."""
    uses: list[Use] = field(default_factory=list)
    """Of its columns, outside of aggregates."""
    spans: list[Span] = field(default_factory=list)
    sets: list[Node] = field(default_factory=list)
    """Its calls of set-returning functions, after FROM."""
    lifted: dict[str, str] = field(default_factory=dict)
    """The aliases of some expressions that are computed in FROM."""
    has_group_by: bool = False
    aggregates: list[str] = field(default_factory=list)
    grouping_arguments: list[Use] = field(default_factory=list)


def columns_named(columns: Sequence[Column], name: str) -> list[Column]:
    """Return those that a name of the statement denotes."""
    if len(name.encode()) > _NAME_BYTES_MAX - 4:
        return [one for one in columns if one.name.encode()[:_NAME_BYTES_MAX].decode(errors="ignore") == name]
    return [one for one in columns if one.name == name]


def only_column(columns: Sequence[Column], name: str) -> Column | None:
    """Return the one with a name, if there is one. Raises `Refused` for several."""
    if len(found := columns_named(columns, name)) > 1:
        raise Refused(f'column reference "{name}" is ambiguous', "42702")
    return found[0] if found else None


def renamed(columns: list[Column], names: Sequence[str], owner: str) -> list[Column]:
    """Return some columns, the first of which have other names."""
    if len(names) > len(columns):
        raise Refused(f"{owner} has {len(columns)} columns available but {len(names)} columns specified", "42P10")
    return [one._replace(name=name) for one, name in zip(columns, names, strict=False)] + columns[len(names) :]


def case_hint(names: Sequence[str], name: str) -> str:
    """Return the end of the error for a missing name, if it only has the wrong case."""
    found = next((one for one in names if one.lower() == name.lower()), None)
    return "" if found is None else f'; a name keeps its case only in double quotes, so write "{found}"'
