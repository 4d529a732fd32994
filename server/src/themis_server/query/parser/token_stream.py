"""The parser's cursor over the tokens of a query."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.syntax_errors import unexpected, unexpected_as_name
from themis_server.query.parser.tokens import Tokens
from themis_server.query.tree import Expression, Subquery

NESTING_MAX: Final = 100
"""The maximum nesting of brackets and patterns; a subquery counts twice."""


class TokenStream:
    """The tokens and the current position. Each grammar function consumes the tokens that it recognizes."""

    __slots__ = ("current_scopes", "expression", "hidden", "index", "kinds", "nesting", "offsets", "subquery", "values")

    def __init__(
        self,
        tokens: Tokens,
        expression: Callable[[TokenStream], Expression],
        subquery: Callable[[TokenStream], Subquery],
    ) -> None:
        """Start at the first token.

        Args:
            tokens: the whole query.
            expression: parses a nested expression. Injected because the grammar is recursive and imports must not be
                circular.
            subquery: parses a nested query.
        """
        self.kinds, self.values, self.offsets = tokens
        self.index = 0
        self.expression = expression
        self.subquery = subquery
        self.nesting = 0
        self.current_scopes = 0
        """The number of enclosing constructs that define CURRENT."""
        self.hidden = 0
        """The number of hidden variables generated so far."""

    @property
    def kind(self) -> str:
        """The kind of the current token."""
        return self.kinds[self.index]

    @property
    def at(self) -> int:
        """The offset of the current token in the query text."""
        return self.offsets[self.index]

    def advance(self) -> int:
        """Consume the current token and return its offset."""
        self.index += 1
        return self.offsets[self.index - 1]

    def accept(self, kind: str) -> bool:
        """Consume the current token if it is of this kind."""
        if self.kinds[self.index] != kind:
            return False
        self.index += 1
        return True

    def expect(self, kind: str, expected: str | None = None) -> None:
        """Consume a token of this kind, or raise a syntax error."""
        if self.kinds[self.index] != kind:
            raise self.unexpected(expected or f'"{kind}"', (kind,))
        self.index += 1

    def at_keyword(self, word: str) -> bool:
        """Whether the current token is this contextual keyword."""
        return self.kinds[self.index] == "name" and str(self.values[self.index]).upper() == word

    def accept_keyword(self, word: str) -> bool:
        """Consume the current token if it is this contextual keyword."""
        if not self.at_keyword(word):
            return False
        self.index += 1
        return True

    def enter_nested(self) -> None:
        """Enter a nested construct; the caller decrements `nesting` at its end.

        Raises:
            QueryError: the query is nested too deeply.
        """
        self.nesting += 1
        if self.nesting > NESTING_MAX:
            detail = f"the query is nested more than {NESTING_MAX} levels deep: move inner parts into LET"
            raise QueryError(Number.TOO_MUCH_NESTING, detail, self.at)

    def unexpected(self, expected: str, candidates: Sequence[str] = ()) -> QueryError:
        """Return the error for an unexpected current token (see `syntax_errors.unexpected`)."""
        return unexpected(self.kinds, self.values, self.offsets, self.index, expected, candidates)

    def unexpected_as_name(self, expected: str) -> QueryError:
        """Return the error for a current token that is not a name."""
        return unexpected_as_name(self.kind, self.values[self.index], self.at, expected)
