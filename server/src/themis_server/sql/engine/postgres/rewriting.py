"""Rewrites what PostgreSQL's clients say about its catalog, and puts parameters in. It translates no dialect."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from types import MappingProxyType
from typing import Final, NamedTuple

from themis_server.schema.sql_names import identifier, literal
from themis_server.sql.engine.postgres.catalog_objects import DATABASE, FUNCTIONS, TABLES, VIEWS
from themis_server.sql.engine.postgres.parameters import array_elements
from themis_server.sql.postgres.tokens import Token, tokens_of

_NOTHING: Final = Token("", "", 0)
_SCHEMAS: Final = ("pg_catalog", "information_schema")
_BEFORE_TABLE: Final = ("from", "join", ",", "(", "table")
_SESSION_KEYWORDS: Final = {
    "current_user": "session_user_name",
    "current_role": "session_user_name",
    "session_user": "session_user_name",
    "current_catalog": "current_database",
}
_TYPES: Final = {"name": "text", "regproc": "text", "jsonb": "json", "int2vector": "int2[]", "oid": "uinteger"}
_IDENTIFIER_TYPES: Final = ("regclass", "regtype", "regnamespace")
_BEFORE_GROUP: Final = frozenset(
    ["select", "where", "and", "or", "not", "on", "when", "then", "else", "by", "in", "having", "distinct"]
)
"""Words before a parenthesis that are no function."""


class _Edit(NamedTuple):
    start: int
    end: int
    replacement: str | int
    """A number is the index of a parameter."""


class Rendered(NamedTuple):
    """A text for DuckDB."""

    text: str
    pieces: tuple[tuple[str, int, bool], ...]
    """Each part of it, its offset in the original, and whether it is as it was there."""

    def original_offset(self, byte: int) -> int:
        """Return the offset in characters of the original, for one in bytes of this text."""
        for text, start, is_same in self.pieces:
            if byte < len(data := text.encode()):
                return start + (len(data[:byte].decode(errors="ignore")) if is_same else 0)
            byte -= len(data)
        return self.pieces[-1][1] + len(self.pieces[-1][0])


@dataclass(frozen=True)
class Rewritten:
    """A statement, and the changes to it."""

    original: str
    edits: tuple[_Edit, ...]
    objects: frozenset[str]
    """The tables and functions of the catalog that it names."""

    @classmethod
    def of(cls, text: str, database: str | None = None, *, uses_catalog: bool = True) -> Rewritten:
        """Find the changes to a text that is sent to a database; without `uses_catalog`, only its parameters."""
        rewriter = _Rewriter(list(tokens_of(text)), database)
        if uses_catalog:
            rewriter.rewrite()
        edits = [_Edit(one.start, one.end, int(one.text[1:]) - 1) for one in rewriter.tokens if one.kind == "parameter"]
        edits += reversed(rewriter.edits)  # of two insertions at one place, the later is the outer
        return cls(text, tuple(sorted(edits, key=lambda edit: edit[:2])), frozenset(rewriter.objects))

    @cached_property
    def plain(self) -> Rendered:
        """The text with its parameters left as they are."""
        return self.render(None)

    @cached_property
    def parameter_offsets(self) -> dict[int, int]:
        """The offset in the original of each parameter, by its offset in the bytes of `plain`."""
        starts = {edit.start for edit in self.edits if isinstance(edit.replacement, int)}
        found, byte = {}, 0
        for text, start, is_same in self.plain.pieces:
            if start in starts and not is_same and text.startswith("$"):
                found[byte] = start
            byte += len(text.encode())
        return found

    def render(self, values: Sequence[str] | None, others: Mapping[int, str] = MappingProxyType({})) -> Rendered:
        """Return the text with an expression for each parameter, or `others` for some of `parameter_offsets`."""
        special = {self.parameter_offsets[byte]: text for byte, text in others.items()}
        pieces, at = [], 0
        for start, end, replacement in self.edits:
            if isinstance(replacement, str):
                text = replacement
            else:
                text = self.original[start:end] if values is None else f" {special.get(start, values[replacement])} "
            pieces += [(self.original[at:start], at, True), (text, start, False)]
            at = end
        pieces.append((self.original[at:], at, True))
        return Rendered("".join([text for text, _, _ in pieces]), tuple(pieces))


class _Rewriter:
    def __init__(self, tokens: list[Token], database: str | None) -> None:
        self.tokens = tokens
        self._database = database
        self.edits: list[_Edit] = []
        self.objects: set[str] = set()

    def rewrite(self) -> None:
        for index, token in enumerate(self.tokens):
            if token.kind in ("word", "quoted"):
                self._name(index)
            elif token.kind == "string" and token.value.startswith("{"):
                self._array(index)
        if not self.objects.isdisjoint(TABLES):
            for index in range(len(self.tokens)):
                self._in_catalog_query(index)

    def _at(self, index: int) -> Token:
        return self.tokens[index] if 0 <= index < len(self.tokens) else _NOTHING

    def _replace(self, first: int, last: int, text: str) -> None:
        self.edits.append(_Edit(self.tokens[first].start, self.tokens[last].end, text))

    def _use(self, name: str) -> str:
        self.objects.add(name)
        return f" {DATABASE}.{identifier(name)}"

    def _name(self, index: int) -> None:
        name, after = self.tokens[index].value, self._at(index + 1).key
        schema = self._at(index - 2).value if self._at(index - 1).key == "." else None
        if schema is not None and schema not in _SCHEMAS:
            return
        first = index if schema is None else index - 2
        before = self._at(first - 1).key
        is_type = before == "::" or (before == "as" and self._at(self._opening(first) - 1).key == "cast")
        is_database = name == self._database and after == "." == self._at(index + 3).key and schema is None
        if is_database and self._at(index + 2).value in ("public", *_SCHEMAS):
            self._replace(index, index + 1, "")
        elif before == "collate" and name in ("default", "c", "posix"):
            self._replace(first - 1, index, "")
        elif name == "operator" and [self._at(index + at).key for at in (1, 2, 5)] == ["(", "pg_catalog", ")"]:
            self._replace(index, index + 5, f" {self.tokens[index + 4].text} ")
        elif is_type and name in _IDENTIFIER_TYPES:
            self._identifier_cast(first, index)
        elif is_type and (before, name, after) == ("as", "numeric", ")") and self._is_divisor(first):
            self._replace(first, index, "double")  # so SQLAlchemy divides integers, and the quotient is one anyway
        elif is_type and name in _TYPES:
            self._replace(first, index, _TYPES[name])
        elif after == "(" and name == "pg_partition_ancestors":  # it returns a set, in SELECT and in FROM
            self._replace(first, index, f"unnest({self._use(name)}")
            end = self.tokens[self._closing(index + 1)].end
            self.edits.append(_Edit(end, end, ")"))
        elif after == "(" and name == "pg_get_keywords" and self._at(index + 2).text == ")":
            self._replace(first, index + 2, self._use(name))
        elif after == "(" and name in FUNCTIONS and before != "with":
            self._replace(first, index, self._use(name))
        elif after == "(" and name == "json_build_object":
            self._replace(first, index, "json_object")
        elif schema == "information_schema":
            if name in VIEWS:
                self._replace(first, index, name if after == "." else self._use(name))
        elif name in TABLES and after != "." and (schema or before in _BEFORE_TABLE):
            self._replace(first, index, self._use(name))
        elif schema:
            self._replace(first, index - 1, "")
        elif self.tokens[index].key in _SESSION_KEYWORDS and before != "as" and after != "(":
            self._replace(index, index, f"{self._use(_SESSION_KEYWORDS[name])}()")

    def _is_divisor(self, index: int) -> bool:
        """Whether a token is in a CAST that follows a single slash."""
        cast = self._opening(index) - 1
        return self._at(cast - 1).text == "/" != self._at(cast - 2).text

    def _opening(self, index: int) -> int:
        """Return the index of the parenthesis that is open before a token."""
        depth = 1
        while depth and index > 0:
            index -= 1
            depth += {"(": -1, ")": 1}.get(self.tokens[index].text, 0)
        return index

    def _closing(self, index: int) -> int:
        """Return the index of the parenthesis that closes another."""
        depth = 1
        while depth and index < len(self.tokens) - 1:
            index += 1
            depth += {"(": 1, ")": -1}.get(self.tokens[index].text, 0)
        return index

    def _identifier_cast(self, first: int, last: int) -> None:
        """Turn a cast to regclass or the like into a call."""
        function = self._use(f"as_{self.tokens[last].value}")
        if self._at(first - 1).key == "as":
            cast = self._opening(first) - 1
            self._replace(cast, cast, function)
            self._replace(first - 1, last, "")
        elif first > 1:
            start = self.tokens[self._operand(first - 2)].start
            self.edits.append(_Edit(start, start, f"{function}("))
            self._replace(first - 1, last, ")")

    def _operand(self, index: int) -> int:
        """Return the index of the first token of the operand of a cast that ends with a token."""
        while True:
            if self.tokens[index].text == ")":
                index = self._opening(index)
                index -= self._at(index - 1).kind == "word" and self._at(index - 1).key not in _BEFORE_GROUP
            if index < 2 or self.tokens[index - 1].text not in (".", "::"):
                return index
            index -= 2

    def _array(self, index: int) -> None:
        """Turn '{1,2}' into a list, where it can only be an array."""
        following = [self._at(index + at).key for at in range(1, 6)]
        is_cast = following[0] == "::" and following[4 if following[2] == "." else 2] == "["
        if is_cast or (self._at(index - 2).key in ("any", "all") and following[0] == ")"):
            try:
                elements = array_elements(self.tokens[index].value)
            except ValueError:
                return  # DuckDB refuses it
            self._replace(
                index, index, f" [{', '.join(['NULL' if one is None else literal(one) for one in elements])}]"
            )

    def _in_catalog_query(self, index: int) -> None:
        token, following = self.tokens[index], self._at(index + 1)
        if token.key == "polroles" and following.text == "=" and self._at(index + 2).text == "'{0}'":
            self._replace(index + 2, index + 2, "[0]")
        elif token.key == "indkey" and following.text == "::" and self._at(index + 2).key in ("varchar", "text"):
            self._replace(index, index, "indkey_as_text")
        elif token.key == "indoption" and (following.text == "[" or self._at(index + 2).key == "i_indoption"):
            self._replace(index, index, "indoption_by_index")  # JDBC counts its elements from zero
