"""Evaluates the expressions of an index for the values that a search demands of their inputs."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product
from typing import Any

from themis_server.indexes.secondary.key_encoding import is_exact_scalar
from themis_server.query.errors import Number, QueryError
from themis_server.query.indexing.evaluation import evaluator_of
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.tree import Binary, Call
from themis_server.query.values.arrays import distinct
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import nodes
from themis_server.storage.time_keys import is_time


class UnindexedValuesError(QueryError):
    """An index may lack a match. It fails an access path, but never a query."""

    def __init__(self) -> None:
        super().__init__(Number.BAD_PARAMETER, "the index may lack a document with these values")


def derived_values(
    expression: str, paths: Sequence[tuple[str, ...]], columns: Sequence[Sequence[Any]], *, is_predicate: bool
) -> list[Any]:
    """Evaluate a `DerivedValues`; raises `UnindexedValuesError`."""
    if any([is_time(value) for values in columns for value in values]) and _may_read_spellings(expression):
        raise UnindexedValuesError
    found = [evaluator_of(expression)(_document(paths, values)) for values in product(*columns)]
    if is_predicate and not all(map(to_bool, found)):
        raise UnindexedValuesError
    return distinct(found)


def _may_read_spellings(expression: str) -> bool:
    """Whether equal times may give different results, as with LEFT."""
    return any(
        (isinstance(one, Call) and not one.name.startswith("DATE_"))
        or (isinstance(one, Binary) and one.operator == "+")
        for one in nodes(parse_expression(expression))
    )


def _document(paths: Sequence[tuple[str, ...]], values: Sequence[Any]) -> dict[str, Any]:
    document: dict[str, Any] = {}
    for path, value in zip(paths, values, strict=True):
        if not is_exact_scalar(value):  # [1] equals [1, null], but has another length
            raise UnindexedValuesError
        parent = document
        for name in path[:-1]:
            if (parent := parent.setdefault(name, {})).__class__ is not dict:
                raise UnindexedValuesError
        parent[path[-1]] = value
    return document
