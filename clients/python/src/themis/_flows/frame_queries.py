"""Runs a query into the columns of a data frame, as a flow."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, Final

import msgspec

from themis._codec.frame_builder import VALUE, FrameBuilder, Library, load
from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.calls import call_operation
from themis._flows.queries import explain, full_result_reader
from themis._flows.query_result import emit_warnings, warnings_of
from themis._generated.models import CollectionSchema, FieldSample, QueryRowShape
from themis.errors import NotFound, ThemisError

__all__ = ["query_frame"]

_SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")


class _JsonSchema(msgspec.Struct):
    properties: dict[str, Any] = {}


def query_frame(core: Core, text: str, params: dict[str, Any], library: Library) -> Flow[FrameBuilder]:
    """Run a query into columns, holding only one response in row form at a time."""
    load(library)  # fail before running the query, which may write
    columns = FrameBuilder(for_pandas=library == "pandas")
    reader, began = full_result_reader(core, text, params), core.clock()
    reader.allow_restarts()
    while True:
        try:
            extra = yield from reader.fetch(began)
        except ThemisError as error:
            if not reader.restart_after(error):
                raise
            columns = FrameBuilder(for_pandas=library == "pandas")
            continue
        columns.add(list(reader.rows))
        reader.rows.clear()
        if reader.is_exhausted:
            emit_warnings(warnings_of(extra))
            if not (len(columns) or extra.stats.writes_executed):  # no later request may fail a committed write
                plan = extra.plan or (yield from explain(core, text, params))
                columns.declare((yield from _column_names(core, plan.row_shape)))
            return columns


def _column_names(core: Core, shape: QueryRowShape | None) -> Flow[list[str]]:
    """Return the columns that the rows of a query would have."""
    if shape is None:
        return [VALUE]
    stored: list[str] = []
    for collection in shape.collections:
        stored += [*_SYSTEM_ATTRIBUTES, *(yield from _attributes_of(core, collection))]
    return [*(name for name in stored if name not in shape.omitted), *shape.attributes]


def _attributes_of(core: Core, collection: str) -> Flow[list[str]]:
    """Return the attributes that a sample of a collection has, and those that its schema declares."""
    path, names = {"namespace": core.options.namespace, "collection": collection}, list[str]()
    with suppress(NotFound):  # of the collection, or of a schema
        sample = yield from call_operation(core, "sampleFields", FieldSample, None, path=path)
        names += [field.names[0] for field in sample.fields if field.names]
        declared = yield from call_operation(core, "getSchema", CollectionSchema, None, path=path)
        names += msgspec.convert(declared.schema, _JsonSchema).properties
    return names
