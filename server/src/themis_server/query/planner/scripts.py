"""Composes the statements of a script into one plan.

    LET a = DOCUMENT(@a);              LET a = STATEMENT(1, DOCUMENT(@a))
    UPDATE a WITH {n: 1} IN c;    =>   LET #2 = STATEMENT(2, (UPDATE a WITH {n: 1} IN c))
    RETURN a.n                         FOR #row IN STATEMENT(3, (RETURN a.n)) RETURN #row

A `ScriptStatement` has an effect, so the optimizer neither drops nor moves it, and works only inside it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.constants import ConstantFolder
from themis_server.query.planner.resolver import CollectionResolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import Block, Compute, Result, ScriptStatement, Step, Unnest
from themis_server.query.planner.write_analysis import modifications
from themis_server.query.tree import Array, Definitions, Let, Node, Query, Script, Subquery
from themis_server.query.walk import nodes


class ScriptBuilder:
    """Builds the outermost block of a script."""

    def __init__(
        self, scopes: Scopes, resolve: Callable[[Node], Node], collections: CollectionResolver, constant: ConstantFolder
    ) -> None:
        self._scopes = scopes
        self._resolve = resolve
        self._collections = collections
        self._constant = constant

    def block(self, script: Script) -> Block:
        """Return a block that evaluates the statements in order, and has the rows of the last one."""
        self._scopes.open()
        parts = list(_as_lets(script))
        lets = [self._compute(*part, is_last=part is parts[-1]) for part in parts]
        self._scopes.close()
        rows = lets.pop().value if isinstance(script.statements[-1], Query) else Array(())
        row = self._scopes.new("#row")
        steps: tuple[Step, ...] = (*lets, Unnest(row, rows), Result(row))
        return Block(steps)

    def _compute(self, number: int, let: Let, *, is_last: bool) -> Compute:
        value = self._resolve(let.value)
        self._collections.end_statement()
        for change in modifications(value):
            if change.options.allow_phantoms:
                detail = "a script validates all its reads; remove allowPhantoms, or run the query by itself"
                raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, detail, change.at)
        variable = self._scopes.declare(let.variable, let.at)
        if not any(isinstance(node, Block) for node in nodes(value)):
            self._constant.definitions.append(Compute(variable, value))
        return Compute(variable, ScriptStatement(value, number, is_last, at=let.at), at=let.at)


def _as_lets(script: Script) -> Iterator[tuple[int, Let]]:
    """Yield everything that a script evaluates as a definition, with the number of its statement."""
    for number, statement in enumerate(script.statements, 1):
        if isinstance(statement, Definitions):
            for let in statement.lets:
                yield number, let
        else:
            value = Subquery(statement, at=statement.at) if isinstance(statement, Query) else statement
            yield number, Let(f"#statement{number}", value, at=statement.at)
