"""Translates the operations on documents to AQL. Every function raises invalid_body for malformed input."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final, Literal, NamedTuple

import msgspec

from themis_server.coordinator import document_filters
from themis_server.coordinator.documents.keyset import KeysetOrder, SortField
from themis_server.coordinator.documents.projection import Projection
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdates
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.filters.aql import BindParameters, conjunction, filter_clauses
from themis_server.query.filters.elements import ArrayMatching, meets_array
from themis_server.query.filters.negated_ranges import negated_intervals

_ALL_ROWS: Final = 1 << 52
_ARRAY_SORT: Final = (
    'cannot sort by the elements of an array: sort by another attribute, or set array_matching to "whole"'
)


class Selection(NamedTuple):
    """The documents that an operation applies to."""

    collection: QualifiedName
    where: Mapping[str, Any]
    array_matching: ArrayMatching = "elements"


class PageShape(NamedTuple):
    """How to cut a page from the rows. The query returns one row more, which shows whether another page follows."""

    limit: int
    order: KeysetOrder
    projection: Projection | None
    """With one, each row is a pair: the projection, and the attributes to sort by."""
    is_listing: bool
    """Whether it has neither filter nor sort. It is then in uuid order, which storage delivers without an index."""
    after: str | None
    skip: int


class DocumentStatement(NamedTuple):
    """A generated query, and what becomes of its result."""

    collection: QualifiedName
    text: str
    params: Mapping[str, Any]
    result: Literal["documents", "count", "translation", "writes"] | PageShape | DocumentUpdate | DocumentUpdates
    description: str = ""
    """For the history, if the query writes."""
    is_typed: bool = False
    """Whether its update operators depend on a writer schema, which a node of release 0.8 cannot apply."""

    @property
    def updates(self) -> Sequence[DocumentUpdate]:
        """Its updates by key."""
        if isinstance(self.result, DocumentUpdate):
            return [self.result]
        return self.result.updates if isinstance(self.result, DocumentUpdates) else ()


def find(
    selection: Selection,
    sort: Sequence[str] = (),
    projection: Projection | None = None,
    limit: int | None = None,
    after: str | None = None,
    skip: int = 0,
) -> DocumentStatement:
    """Return the statement for a page; without a limit, for all matches."""
    collection, where, _ = selection
    text, params = _matching(selection)
    is_listing = not where and not sort
    order = KeysetOrder(sort, selection, by_uuid=is_listing)
    if after is not None:
        text += order.filter_after(after, params)
    if sort or skip or limit is not None:
        text += order.sort_clause(params)
    row = result_row(selection, order.fields[: len(sort)], projection, params)
    if limit is None:
        text += _limit(skip, _ALL_ROWS, params) if skip else ""
        return DocumentStatement(collection, f"{text}\n  RETURN {row}", params.values, "documents")
    if projection is not None:
        sorted_by = ["_key", *[field.names[0] for field in order.fields if field.names]]
        row = f"[{row}, KEEP(d, {params.bind(sorted_by)})]"
    text += f"{_limit(skip, limit + 1, params)}\n  RETURN {row}"
    shape = PageShape(limit, order, projection, is_listing, after, skip)
    return DocumentStatement(collection, text, params.values, shape)


def find_one(
    selection: Selection, sort: Sequence[str] = (), projection: Projection | None = None, skip: int = 0
) -> DocumentStatement:
    """Return the statement for the first match; without a sort, for any."""
    text, params = _matching(selection)
    order = KeysetOrder(sort, None, by_uuid=not selection.where and not sort)
    if sort or skip:
        text += order.sort_clause(params)
    text += (
        f"{_limit(skip, 1, params)}\n  RETURN {result_row(selection, order.fields[: len(sort)], projection, params)}"
    )
    return DocumentStatement(selection.collection, text, params.values, "documents")


def count(selection: Selection) -> DocumentStatement:
    """Return the statement that counts the matches."""
    text, params = _matching(selection)
    text += "\n  COLLECT WITH COUNT INTO n\n  RETURN n"
    return DocumentStatement(selection.collection, text, params.values, "count")


def translate(selection: Selection) -> DocumentStatement:
    """Return the statement whose only row is the filter as the start of a query, for a client to continue."""
    text, params = _matching(selection)
    row = {"query": text, "params": params.values}
    return DocumentStatement(selection.collection, "RETURN @translation", {"translation": row}, "translation")


def update(change: DocumentUpdate) -> DocumentStatement:
    """Return the statement by which a transaction reads the document that it updates."""
    params = {"@collection": change.collection.collection, "key": change.key.name or change.key.uuid}
    return DocumentStatement(change.collection, "RETURN DOCUMENT(@@collection, @key)", params, change)


def update_many(changes: DocumentUpdates) -> DocumentStatement:
    """Like `update`. The only row is the array of the documents that exist."""
    collection = changes.updates[0].collection
    keys = {one.key.uuid: one.key.name or one.key.uuid for one in changes.updates}
    params = {"@collection": collection.collection, "keys": list(keys.values())}
    return DocumentStatement(collection, "RETURN DOCUMENT(@@collection, @keys)", params, changes)


def update_where(selection: Selection, changes: bytes) -> DocumentStatement:
    """Return the statement that applies update operators, given as JSON, to the matches."""
    text, params = _matching(selection, is_write=True)
    text += f"\n  UPDATE d WITH {params.bind(msgspec.Raw(changes))} IN @@collection OPTIONS {{operators: true}}"
    return DocumentStatement(selection.collection, text, params.values, "writes", "update by filter")


def delete_where(selection: Selection) -> DocumentStatement:
    """Return the statement that removes the matches."""
    text, params = _matching(selection, is_write=True)
    text += "\n  REMOVE d IN @@collection"
    return DocumentStatement(selection.collection, text, params.values, "writes", "delete by filter")


def _matching(selection: Selection, *, is_write: bool = False) -> tuple[str, BindParameters]:
    """Return the loop over the matches `d`, and its parameters."""
    collection, where, matching = selection
    conditions = document_filters.parse_restrictive(where) if is_write else document_filters.parse(where)
    params = BindParameters({})
    selecting = document_filters.with_matching(conditions, matching)
    text = f"FOR d IN @@collection{filter_clauses(selecting, params)}"
    if is_write:
        text += filter_clauses(negated_intervals(selecting), params)
    params.values["@collection"] = collection.collection
    return text, params


def _limit(skip: int, rows: int, params: BindParameters) -> str:
    return f"\n  LIMIT {params.bind(skip)}, {rows}" if skip else f"\n  LIMIT {rows}"


def result_row(
    selection: Selection, sort: Sequence[SortField], projection: Projection | None, params: BindParameters
) -> str:
    """Return the AQL for what is returned of the document `d`. It fails if that was sorted by an array."""
    row = "d" if projection is None else projection.expression(params)
    if not sort or selection.array_matching == "whole":
        return row
    has_array = conjunction([meets_array([field.names for field in sort])], params)
    return f"({has_array} ? FAIL({params.bind(_ARRAY_SORT)}) : {row})"
