"""Runs a query into the columns of a data frame, as a flow."""

from __future__ import annotations

from typing import Any

from themis._codec.frame_builder import FrameBuilder, Library, load
from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.queries import full_result_reader
from themis._flows.query_result import emit_warnings, warnings_of
from themis.errors import ThemisError

__all__ = ["query_frame"]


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
            return columns
