"""Validates the fields and the predicate of a new index, and tells expressions from attribute paths."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from functools import reduce
from hashlib import blake2b
from typing import Final, NamedTuple
from typing import Literal as OneOf

import msgspec

from themis_server._generated import models
from themis_server.api.messages.codec import check_count
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.secondary.entries import (
    FIELDS_MAX,
    KEY,
    InvalidField,
    expression_field,
    parse_field,
    parse_path,
)
from themis_server.metadata.catalog.records import PERSISTENT, IndexRecord
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.indexing.evaluation import evaluator_of
from themis_server.query.indexing.expressions import field_text, inputs_of, parse_expression, parse_syntax, paths_in
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.printer import to_aql
from themis_server.query.tree import Binary, Call, Literal, Name, Node
from themis_server.query.walk import nodes
from themis_server.shard.background.ttl import TTL

_GLOBAL_SUFFIX: Final = "_global"
_NAME_MAX: Final = 63
_HASH_BYTES: Final = 4
_UNNAMEABLE: Final = re.compile(r"[^A-Za-z0-9_]+")
_CALL: Final = re.compile(r"\b(\w+)\(")
_OPERATOR: Final = re.compile(r"^\(| [*+%?<>] |[=!<>]=|&&|\|\||\w\*\w")
"""Without `-` and `/`, which are common in the names of attributes."""


class IndexDefinition(NamedTuple):
    """What an index holds, as `entries.Index` has it."""

    fields: tuple[str, ...]
    where: str
    inputs: tuple[str, ...]

    @property
    def default_name(self) -> str:
        """A name made of the fields; a hash is appended if it would be too long or lose information."""
        name = "_".join([_UNNAMEABLE.sub("_", field).strip("_") for field in self.fields])
        if (
            0 < len(name) <= _NAME_MAX
            and all(map(str.isascii, self.fields))
            and not (self.inputs or KEY in self.fields)
        ):
            return name
        parts = filter(None, [*self.fields, self.where])
        digest = blake2b("\0".join(parts).encode(), digest_size=_HASH_BYTES).hexdigest()
        return f"{name[: _NAME_MAX - len(digest) - 1] or 'index'}_{digest}"


def global_index_name(default_name: str, existing: Sequence[IndexRecord]) -> str:
    """Return the name of an unnamed global index: with a suffix if a local one, such as a graph's, has the default.

    A repeated call gets the same name, also after the local index is dropped.
    """
    suffixed = default_name[: _NAME_MAX - len(_GLOBAL_SUFFIX)] + _GLOBAL_SUFFIX
    needs_suffix = any(index.name == (suffixed if index.is_global else default_name) for index in existing)
    return suffixed if needs_suffix else default_name


def apparent_expressions(body: models.IndexCreate) -> set[str]:
    """Return the fields that are expressions, unless attributes have such names."""
    check_count(body.fields, "/fields", FIELDS_MAX)
    return set() if body.expressions is False else set(filter(_looks_like_expression, body.fields))


def _looks_like_expression(text: str) -> bool:
    called = [name for name in _CALL.findall(text) if name.upper() in FUNCTIONS]
    if not called and not _OPERATOR.search(text):
        return False
    try:
        tree = parse_syntax(text)
    except InvalidField:
        return any([name.isupper() and text.startswith(name) for name in called])
    return paths_in(tree) != [tree] and any([isinstance(node, Name | Call) for node in nodes(tree)])


def definition_of(body: models.IndexCreate, kind: str, expressions: Collection[str]) -> IndexDefinition:
    """Return the definition, given which fields are expressions; raises invalid_body."""
    fields: list[str] = []
    for at, text in enumerate(body.fields):
        with _invalid_at(f"/fields/{at}"):
            field = _expression(text, kind) if text in expressions else _path(text, kind, body)
            if field in fields:
                raise InvalidField(f"{text} is listed twice")
        fields.append(field)
    if sum([parse_field(field).each for field in fields]) > 1:
        raise ThemisServerError(ErrorCode.INVALID_BODY, "one field at most may have [*]", pointer="/fields")
    with _invalid_at("/where"):
        conditions = [] if body.where is msgspec.UNSET else list(conjuncts(parse_expression(body.where)))
        if conditions and kind not in (PERSISTENT, TTL):
            raise InvalidField(f"an index of type {kind} cannot be partial; leave out where")
        if body.sparse is True:
            conditions += _presence_tests(fields)
        where = to_aql(_joined("&&", conditions)) if conditions else ""
        return IndexDefinition(tuple(fields), where, inputs_of(fields, where))


@contextmanager
def _invalid_at(pointer: str) -> Iterator[None]:
    try:
        yield
    except InvalidField as problem:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(problem), pointer=pointer) from None


def _expression(text: str, kind: str) -> str:
    try:
        if kind != PERSISTENT:
            raise InvalidField(f"an index of type {kind} cannot have the expression {text}; store its value")
        canonical = field_text(parse_expression(text))
        parse_expression(canonical)  # it may be longer
    except InvalidField as problem:
        raise InvalidField(f"{problem}. If the field is the name of an attribute, set expressions to false") from None
    return expression_field(canonical)


def _path(text: str, kind: str, body: models.IndexCreate) -> str:
    if text != KEY:
        parse_path(text)
    elif kind != PERSISTENT or body.unique is True or body.scope == "global":
        raise InvalidField("_key can be a field only of a local persistent index that is not unique; leave it out")
    return text


def _presence_tests(fields: Sequence[str]) -> Iterator[Node]:
    """Yield what makes an index sparse although an expression is not null without its attributes, as LOWER is not."""
    for field in map(parse_field, fields):
        if field.expression and evaluator_of(field.expression)({}) is not None:
            paths = paths_in(parse_expression(field.expression))
            yield _joined("||", [Binary(operator="!=", left=path, right=Literal(value=None)) for path in paths])


def _joined(operator: OneOf["&&", "||"], conditions: Sequence[Node]) -> Node:
    distinct = {to_aql(one): one for one in conditions}.values()
    return reduce(lambda left, right: Binary(operator=operator, left=left, right=right), distinct)
