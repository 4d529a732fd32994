"""Converts rows to Arrow, pandas and Polars data frames.

pyarrow, pandas and Polars are imported on first use.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import TYPE_CHECKING, Any

from themis._codec.frame_builder import FrameBuilder, load
from themis._flows.queries import ROWS_MAX

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

__all__ = ["to_arrow", "to_pandas", "to_polars"]


def to_arrow(rows: Iterable[Any]) -> pyarrow.Table:
    """Convert query rows or a collection's documents to an Arrow table.

    Attributes become columns, with null where a row lacks one; rows that are not objects form the column `value`. A
    column whose values have no common type holds each value's JSON as a string. A column of ISO 8601 dates or times
    gets that type.

    Raises:
        ImportError: pyarrow is not installed.
        EncodingError: Some rows are objects and some are not.
    """
    return _build(rows).table()


def to_pandas(rows: Iterable[Any]) -> pandas.DataFrame:
    """Convert query rows or a collection's documents to a pandas DataFrame.

    Like `to_arrow`, except that mixed-type, object and array columns hold Python values. Integer columns with missing
    values stay integers (`Int64`).
    """
    load("pandas")
    return _build(rows, for_pandas=True).to_pandas()


def to_polars(rows: Iterable[Any]) -> polars.DataFrame:
    """Rows of a query, or documents of a collection, as a frame of Polars: see `to_arrow`."""
    load("polars")
    return _build(rows).to_polars()


def _build(rows: Iterable[Any], *, for_pandas: bool = False) -> FrameBuilder:
    columns, left = FrameBuilder(for_pandas=for_pandas), iter(rows)
    while part := list(islice(left, ROWS_MAX)):
        columns.add(part)
    return columns
