"""A search for a vector that no document can be compared with is an error, not an empty or arbitrary result."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.documents import FieldReader
from themis_server.query.planner.steps import Parameter
from themis_server.query.planner.vector_searches import VectorSearch
from themis_server.query.run import Run
from themis_server.query.tree import Array, Literal, Node, Unary
from themis_server.query.values.arrays import NUMBERS


def checked_rows(
    program: Callable[[], Iterator[Any]], run: Run, searches: Sequence[VectorSearch], params: Mapping[str, Any]
) -> Iterator[Any]:
    """Yield the rows of a query. Only if it has none or warns, which such a search must, are documents looked at."""
    rows = program()
    first = list(islice(rows, 1))
    if run.warning_count or not first:
        check_searches(run, searches, params)
    yield from first
    yield from rows


def check_searches(run: Run, searches: Sequence[VectorSearch], params: Mapping[str, Any]) -> None:
    """Raise `QueryError` if a collection has documents, but none with a vector that a search could find."""
    for search in searches:
        if search.collection.id and (problem := _problem(run, search, _dimension_of(search.to, params))):
            raise QueryError(Number.VECTOR_SEARCH_NOT_APPLIED, f"{search.call.name}: {problem}", search.call.at)


def _problem(run: Run, search: VectorSearch, wanted: int | None) -> str | None:
    read, other, has_documents = FieldReader(search.path[:1]), 0, False
    for page in run.store.scan(search.collection):
        for (value,) in read(page):
            has_documents = True
            dimension = _dimension(_inside(value, search.path[1:]))
            if dimension and wanted in (None, dimension):
                return None
            other = dimension or other
    attribute = ".".join(search.path)
    if other:
        given = f"has {wanted} dimensions" if wanted else "is no array of numbers"
        return f"the vector to search for {given}, those in {attribute!r} have {other}: use the model that made them"
    if has_documents:
        return (
            f"no document of {search.collection.name!r} has a vector in {attribute!r}: "
            "name an attribute that has an array of numbers"
        )
    return None


def _inside(value: Any, path: Sequence[str]) -> Any:
    for name in path:
        value = value.get(name) if isinstance(value, dict) else None
    return value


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
