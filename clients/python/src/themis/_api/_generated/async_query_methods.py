"""The query methods of `AsyncThemisClient`, except for streaming.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from themis._api.methods import AsyncMethods
from themis._flows import queries, sql
from themis._flows.query_result import Plan, Rows, emit_warnings
from themis._flows.sql import SqlParams

__all__ = ["AsyncQueryMethods"]


class AsyncQueryMethods(AsyncMethods):
    """Running and explaining queries."""

    async def query(self, text: str | None = None, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Rows:
        """Run an AQL query and return all rows as a list.

            client.query("FOR u IN users FILTER u.age > @age RETURN u", age=25)
            client.query("FOR d IN @@where RETURN d", {"@where": "users"})

        Set query options with `with_options`; its `timeout` covers the whole query. Use `stream` for results that do
        not fit in memory. A query that writes is retried like any call, and applied once.

        A value that cannot be computed (a division by zero) is null and adds a warning, which is listed in the result's
        `warnings` and issued as a `QueryWarning`.

        Args:
            text: The query, which can also be given as `aql=`. Pass values as bind parameters (`@name`), never in the
                text.
            mapping: Bind parameters by name; the key for a collection parameter `@@name` is `@name`.
            params: Bind parameters whose names are valid Python identifiers.

        Raises:
            QueryError: The query is invalid, failed or was stopped; the message shows the position.
            DuplicateKey: An INSERT hit an existing key.
            QueryConflict: A write hit a concurrent change.
        """
        if text is None:
            # Not a named argument, because beside a positional text `aql` is a bind parameter like any other.
            text = params.pop("aql", None)
            if text is None:
                raise TypeError("query() needs the query, as its first argument or as aql=")
        rows = await self._run(queries.query(self._core, text, queries.merge_params(mapping, params)))
        emit_warnings(rows.warnings)
        return rows

    async def run_script(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Rows:
        """Run AQL statements as one serializable transaction, in one request. Returns the rows of the last one.

            LET item = DOCUMENT(stock, @item);
            ASSERT(item.n > 0, "sold out");
            UPDATE item WITH {n: item.n - 1} IN stock;
            INSERT {item: @item} INTO orders RETURN NEW._key

        The server repeats the script after a conflict. If its response is lost, it is resent with the same idempotency
        key, so it applies once. Options, including your own `query_idempotency_key`, are set as for `query`.

        Args:
            text: Statements separated by semicolons: queries, assertions, and LETs that later statements can use.
            mapping: Bind parameters by name, which all statements share.
            params: Bind parameters whose names are valid Python identifiers.

        Raises:
            QueryError: A statement is invalid or failed, and nothing was written. An ASSERT has `error_num` 1593.
            DuplicateKey: An INSERT hit an existing key.
            QueryConflict: Conflicts went on until the time limit.
        """
        rows = await self._run(queries.run_script(self._core, text, queries.merge_params(mapping, params)))
        emit_warnings(rows.warnings)
        return rows

    async def sql(self, text: str, params: SqlParams = None, /) -> Rows:
        """Run a read-only SQL statement, and return all rows as dicts. Set options with `with_options`.

        Args:
            text: One SELECT, in DuckDB's dialect. Each collection is a table.
            params: A list for `$1` or `?`, or a mapping for `$name`.

        Raises:
            QueryError: The statement is invalid, writes, failed or was stopped.
        """
        return await self._run(sql.sql(self._core, text, params))

    async def explain(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Plan:
        """Return a query's execution plan, which prints as one step per line.

        With `with_options(profile=True)` the query is run, and each step reports its row count and time.
        """
        return await self._run(queries.explain(self._core, text, queries.merge_params(mapping, params)))
