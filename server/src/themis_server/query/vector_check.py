"""Reports an error, not an empty or arbitrary result, when no stored vector is comparable to the query vector."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

from themis_server.indexes.secondary.entries import value_at
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.steps import Parameter
from themis_server.query.planner.vector_searches import VectorSearch
from themis_server.query.run import Run
from themis_server.query.tree import Array, Literal, Node, Unary
from themis_server.query.values.arrays import NUMBERS


def checked_rows(
    program: Callable[[], Iterator[Any]], run: Run, searches: Sequence[VectorSearch], params: Mapping[str, Any]
) -> Iterator[Any]:
    """Yield the rows of a query. Its searches are validated only if it warns or is empty, as a failed one must."""
    rows = program()
    first = list(islice(rows, 1))
    if run.warning_count or not first:
        check_searches(run, searches, params)
    yield from first
    yield from rows


def check_searches(run: Run, searches: Sequence[VectorSearch], params: Mapping[str, Any]) -> None:
    """Raise `QueryError` if a searched collection has documents, but no comparable vector."""
    for search in searches:
        if search.collection.id and (problem := _problem(run, search, _dimension_of(search.to, params))):
            raise QueryError(Number.VECTOR_SEARCH_NOT_APPLIED, f"{search.call.name}: {problem}", search.call.at)


def _problem(run: Run, search: VectorSearch, expected: int | None) -> str | None:
    read, other, has_documents = FieldReader(search.path[:1]), 0, False
    for page in run.store.scan(search.collection):
        for (value,) in read(page):
            has_documents = True
            dimension = _dimension(value_at(value, search.path[1:]))
            if dimension and expected in (None, dimension):
                return None
            other = dimension or other
    attribute = ".".join(search.path)
    if other:
        given = f"has {expected} dimensions" if expected else "is not an array of numbers"
        return f"the query vector {given}, those in {attribute!r} have {other}: use the same embedding model"
    if has_documents:
        return (
            f"no document of {search.collection.name!r} has a vector in {attribute!r}: "
            "use an attribute that holds an array of numbers"
        )
    return None


def _dimension_of(node: Node, params: Mapping[str, Any]) -> int | None:
    """Return the dimension of a vector in a query; None if it is computed."""
    match node:
        case Parameter(name):
            return _dimension(params[name])
        case Literal(value):
            return _dimension(value)
        case Array(items) if any(isinstance(item, Literal | Unary) for item in items):
            return len(items)
    return None


def _dimension(value: Any) -> int:
    """Return the length of a vector, or of those in an array of vectors; 0 for any other value."""
    if isinstance(value, list) and value and isinstance(value[0], list):
        value = value[0]
    return len(value) if isinstance(value, list) and NUMBERS.issuperset(map(type, value)) else 0
