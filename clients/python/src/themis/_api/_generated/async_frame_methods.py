"""The methods of `AsyncThemisClient` that return data frames.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from themis._api.methods import AsyncMethods
from themis._flows.frame_queries import query_frame
from themis._flows.queries import merge_params

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

__all__ = ["AsyncFrameMethods"]


class AsyncFrameMethods(AsyncMethods):
    """AQL queries with columnar results."""

    async def query_arrow(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> pyarrow.Table:
        """Run an AQL query like `query`, and return an Arrow table.

        Attributes become columns, with null where a row lacks one; rows that are not objects form the column `value`. A
        column whose values have no common type holds each value's JSON as a string.

        Raises:
            ImportError: pyarrow is not installed; the query was not run.
            EncodingError: Some rows are objects and some are not.
        """
        columns = await self._run(query_frame(self._core, text, merge_params(mapping, params), "pyarrow"))
        return columns.table()

    async def query_pandas(
        self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any
    ) -> pandas.DataFrame:
        """Run an AQL query like `query`, and return a pandas DataFrame.

        Like `query_arrow`, except that mixed-type, object and array columns hold Python values. Integer columns with
        missing values stay integers (`Int64`).
        """
        columns = await self._run(query_frame(self._core, text, merge_params(mapping, params), "pandas"))
        return columns.to_pandas()

    async def query_polars(
        self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any
    ) -> polars.DataFrame:
        """Run an AQL query like `query`, and return a Polars DataFrame with the columns of `query_arrow`."""
        columns = await self._run(query_frame(self._core, text, merge_params(mapping, params), "polars"))
        return columns.to_polars()
