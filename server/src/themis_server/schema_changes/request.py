"""What a schema change is to achieve. Each definition is valid in itself."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any, Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schema_changes import ConstraintKind, ConstraintViolation
from themis_server.metadata.catalog.schemas import SchemaRecord

COLLECTIONS_MAX: Final = 2000
"""More cannot be published (see `publication`), so they are not planned."""
OMISSIONS_MAX: Final = 10_000

_REFUSALS: Final = (
    ErrorCode.INVALID_BODY,
    ErrorCode.INTEGER_OUT_OF_RANGE,
    ErrorCode.INDEX_LIMIT,
    ErrorCode.COLLECTION_NOT_FOUND,
    ErrorCode.COLLECTION_MODEL_MISMATCH,
)


class WantedCollection(NamedTuple):
    """A collection to create, change, replace or drop. What is None stays."""

    name: str
    pointer: str = ""
    """Where the request has it."""
    model: str | None = None
    options: Mapping[str, Any] = {}
    schema: SchemaRecord | None = None
    """An empty record drops the schema."""
    indexes: Mapping[str, IndexRecord] | None = None
    """By their pointers."""
    is_dropped: bool = False
    is_loaded: bool = False
    may_replace: bool = False
    amended: SchemaRecord | None = None
    """The schema from which `schema` has the constraints that the request omits."""


class WantedGraph(NamedTuple):
    """A graph to create or replace."""

    name: str
    pointer: str
    record: GraphRecord


class Request(NamedTuple):
    """A whole change."""

    collections: Sequence[WantedCollection] = ()
    graphs: Sequence[WantedGraph] = ()
    dropped_graphs: Sequence[str] = ()
    label: str = ""
    is_lenient: bool = False
    left_out: Sequence[ConstraintViolation] = ()
    user: str = ""


def require_few_collections(count: int) -> None:
    """Raise transaction_too_large if a change is certain to define too many collections."""
    if count > COLLECTIONS_MAX:
        raise ThemisServerError(
            ErrorCode.TRANSACTION_TOO_LARGE,
            f"a change of {count:,} or more collections does not fit into one metadata transaction, which has room for "
            "about 500 collections; split it",
        )


@contextmanager
def located(pointer: str, subject: str) -> Iterator[None]:
    """Make the refusal of a definition say which one it is about."""
    try:
        yield
    except ThemisServerError as error:
        if error.code not in _REFUSALS:
            raise
        fields = error.fields | {"pointer": f"{pointer}{error.fields.get('pointer', '')}"}
        raise ThemisServerError(error.code, f"{subject}: {error.detail}", **fields) from None


class Omissions:
    """The refused definitions of a lenient change."""

    def __init__(self, *, is_lenient: bool) -> None:
        self.is_lenient = is_lenient
        self.found: list[ConstraintViolation] = []

    @contextmanager
    def optional(self, pointer: str, collection: str, kind: ConstraintKind, name: str) -> Iterator[None]:
        """Like `located`, but a lenient change notes the refusal and goes on."""
        with located(pointer, describe(collection, kind, name)):
            try:
                yield
            except ThemisServerError as error:
                if not self.is_lenient or error.code not in _REFUSALS:
                    raise
                if len(self.found) >= OMISSIONS_MAX:
                    detail = f"a lenient change leaves out at most {OMISSIONS_MAX:,} definitions; correct or split it"
                    raise ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail) from None
                self.found.append(ConstraintViolation(collection, kind, name, error.detail))


def describe(collection: str, kind: ConstraintKind, name: str) -> str:
    """Return what a message calls a definition."""
    return " ".join(filter(None, ["the", kind.replace("_", " "), name, collection and f"of {collection}"]))
