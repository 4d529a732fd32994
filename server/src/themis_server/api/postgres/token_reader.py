"""Steps through the tokens of a statement, for the rules of `parser`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TypeVar

from themis_server.api.postgres.errors import SYNTAX, PostgresError
from themis_server.sql.postgres.tokens import Token

T = TypeVar("T")


class TokenReader:
    """Its methods raise `PostgresError`."""

    def __init__(self, text: str, tokens: Sequence[Token]) -> None:
        self.text, self.tokens, self.at = text, tokens, 0

    @property
    def is_at_end(self) -> bool:
        """Whether no token is left."""
        return self.at == len(self.tokens)

    def accept(self, *phrases: str) -> str:
        """Consume the first of some phrases that comes next, and return it."""
        for phrase in phrases:
            words = phrase.split()
            if [one.key for one in self.tokens[self.at : self.at + len(words)]] == words:
                self.at += len(words)
                return phrase
        return ""

    def expect(self, *phrases: str) -> str:
        """Like `accept`, but one must come."""
        if not (phrase := self.accept(*phrases)):
            raise self.unexpected()
        return phrase

    def next_is(self, *kinds: str) -> bool:
        """Whether a token of some kinds comes next."""
        return not self.is_at_end and self.tokens[self.at].kind in kinds

    def take(self, *kinds: str) -> str:
        """Consume a token of some kinds, and return its value."""
        if not self.next_is(*kinds):
            raise self.unexpected()
        token = self.tokens[self.at]
        self.at += 1
        try:
            return token.value
        except ValueError:
            detail = "a string is not closed, or has an escape that gives no character of UTF-8"
            raise PostgresError(SYNTAX, detail, position=token.start) from None

    def name(self) -> str:
        """Consume an identifier."""
        return self.take("word", "quoted")

    def string(self) -> str:
        """Consume a string constant."""
        return self.take("string", "escaped")

    def several(self, rule: Callable[[], T]) -> list[T]:
        """Consume one or more items, with commas between them."""
        items = [rule()]
        while self.accept(","):
            items.append(rule())
        return items

    def unexpected(self) -> PostgresError:
        """Return the error for the next token."""
        if self.is_at_end:
            return PostgresError(SYNTAX, "syntax error at end of input", position=self.tokens[-1].end)
        token = self.tokens[self.at]
        return PostgresError(SYNTAX, f'syntax error at or near "{token.text[:64]}"', position=token.start)
