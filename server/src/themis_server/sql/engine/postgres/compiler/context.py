"""The state of one compilation. Each kind of node has a function elsewhere, and reaches the others through here."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Final, NamedTuple, Protocol, TypeAlias

from themis_server.sql.engine.postgres.compiler.operands import Parameters
from themis_server.sql.engine.postgres.compiler.scopes import Column, Level, Query, Span
from themis_server.sql.engine.postgres.compiler.syntax import Node
from themis_server.sql.engine.postgres.values import BOOL, UNKNOWN, Expr, Refused, calls_error, coerce
from themis_server.sql.messages import TableDescription

NESTING_MAX: Final = 100
"""Of expressions, joins and queries within each other. DuckDB plans in cubic time of the depth."""
_SQL_SIZE_MAX: Final = 1 << 20
_GROWTH_MAX: Final = 16
"""What a long text may grow by instead."""


class SystemTable(NamedTuple):
    """A table of the catalog. The SQL of each column is only its name."""

    source: str
    columns: Sequence[Column]
    hidden: Sequence[Column] = ()
    """Those that * leaves out."""
    key: Sequence[str] = ()


class Environment(NamedTuple):
    """All that a compilation depends on, besides the statement and its parameters."""

    tables: tuple[TableDescription, ...]
    database: str = ""
    schemas: tuple[str, ...] = ("pg_catalog", "public")
    """Those in which the name of a table is sought, in their order."""
    system_table: Callable[[tuple[str, str]], SystemTable | None] = dict[tuple[str, str], SystemTable]().get
    """Finds one by its schema and its name."""


Handler: TypeAlias = Callable[["Context", Node], Expr]


class QueryHandler(Protocol):
    """Compiles a SelectStmt."""

    def __call__(self, context: Context, node: Node, *, keeps_unknown: bool = False) -> Query:
        """With `keeps_unknown`, a string constant or a parameter among its columns is left without a type."""


class Context:
    """Its methods raise `Refused`."""

    def __init__(
        self,
        environment: Environment,
        parameters: Parameters,
        handlers: Mapping[str, Handler],
        query: QueryHandler,
        text_size: int,
    ) -> None:
        self.environment, self.parameters = environment, parameters
        self.levels: list[Level] = []
        self._handlers, self._query = handlers, query
        self._size_max = max(_SQL_SIZE_MAX, _GROWTH_MAX * text_size)
        self._depth = 0

    @property
    def level(self) -> Level:
        """That of the innermost query."""
        return self.levels[-1]

    def expression(self, node: Node) -> Expr:
        """Compile an expression."""
        level = self.level
        start = len(level.uses)
        with self.inside(node):
            if node.tag not in self._handlers:
                raise Refused(f"the syntax here ({node.tag}) is not supported in this place")
            expr = self._handlers[node.tag](self, node)
            self._require_small(expr.sql)
        if level.has_group_by and len(level.uses) > start:
            level.spans.append(Span(expr.sql, start, len(level.uses)))
        return expr

    def expressions(self, nodes: Sequence[Node]) -> list[Expr]:
        """Compile some expressions."""
        return [self.expression(one) for one in nodes]

    def condition(self, node: Node, place: str) -> str:
        """Compile the boolean argument of some syntax."""
        expr = self.expression(node)
        if expr.type not in (BOOL, UNKNOWN):
            message = f"argument of {place} must be type boolean, not type {expr.type.name}"
            raise Refused(message, "42804", node.start)
        with self.inside(node):
            return coerce(expr, BOOL).sql

    def query(self, node: Node, *, keeps_unknown: bool = False) -> Query:
        """Compile a query, in a level of its own."""
        self.levels.append(Level())
        with self.inside(node):
            query = self._query(self, node, keeps_unknown=keeps_unknown)
            self._require_small(query.sql)
        self.levels.pop()
        return query

    def alias(self) -> str:
        """Return a name that hides no other. Equal subqueries get equal names, so that GROUP BY can match them."""
        self.level.aliases += 1
        return f"t{len(self.levels)}_{self.level.aliases}"

    def stable(self, expr: Expr) -> Expr:
        """Return an expression over single rows in a form that DuckDB does not take for volatile."""
        if not calls_error(expr.sql) or "random()" in expr.sql:
            return expr
        lifted = self.level.lifted
        lifted[expr.sql] = lifted.get(expr.sql) or self.alias()
        return Expr(f"{lifted[expr.sql]}.c1", expr.type)

    @contextmanager
    def inside(self, node: Node) -> Iterator[None]:
        """Count a level of nesting, and give the position of a node to an error that has none."""
        self._depth += 1
        try:
            if self._depth > NESTING_MAX:
                remedy = "move inner parts into WITH"
                raise Refused(f"the statement nests more than {NESTING_MAX} levels deep; {remedy}", "54001")
            yield
        except Refused as error:
            if error.position is None:
                error.position = _culprit(node, error).position
            raise
        finally:
            self._depth -= 1

    @contextmanager
    def clause(self, name: str) -> Iterator[None]:
        """Name the place of some expressions, which decides what they may contain."""
        level = self.level
        outer, level.clause = level.clause, name
        yield
        level.clause = outer

    @contextmanager
    def before_grouping(self, name: str) -> Iterator[None]:
        """Like `clause`, for expressions over single rows, whose columns need not be grouped."""
        level = self.level
        uses, spans = len(level.uses), len(level.spans)
        with self.clause(name):
            yield
        del level.uses[uses:], level.spans[spans:]

    @contextmanager
    def without_sets(self, place: str) -> Iterator[None]:
        """Refuse set-returning functions within some expressions."""
        level = self.level
        before = len(level.sets)
        yield
        if len(level.sets) > before:
            message = f"set-returning functions are not allowed in {place}; call them in FROM"
            raise Refused(message, position=level.sets[-1].position)

    def _require_small(self, sql: str) -> None:
        if len(sql) > self._size_max:  # a translation may repeat its argument, and so grow exponentially
            remedy = "compute inner parts in a subquery"
            raise Refused(f"the statement expands to more than {self._size_max} characters; {remedy}", "54001")


def _culprit(node: Node, error: Refused) -> Node:
    """Blame an invalid value on the string among the operands of a node, if it has just one."""
    operands = [node.arg, node.lexpr, node.rexpr, *node.args] if error.sqlstate.startswith("22") else []
    strings = [one for one in operands if isinstance(one, Node) and one.sval]
    return strings[0] if len(strings) == 1 else node
