"""The query methods of `ThemisClient`, except for streaming."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from themis import queries
from themis.methods import Methods
from themis.query_result import Plan, Rows, emit_warnings

__all__ = ["QueryMethods"]


class QueryMethods(Methods):
    """Running and explaining AQL queries."""

    def query(self, text: str | None = None, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Rows:
        """Run an AQL query and return all rows as a list.

            client.query("FOR u IN users FILTER u.age > @age RETURN u", age=25)
            client.query("FOR d IN @@where RETURN d", {"@where": "users"})

        Set query options with `with_options`; its `timeout` covers the whole query. Use `stream` for results that do
        not fit in memory. A query without INSERT, UPDATE, REPLACE, REMOVE or UPSERT is retried if its response is lost;
        others are never sent twice.

        A value that cannot be computed (a division by zero) is null and adds a warning, which is listed in the result's
        `warnings` and issued as a `QueryWarning`.

        Args:
            text: The query, which can also be given as `aql=`. Pass values as bind parameters (`@name`), never in the
                text.
            mapping: Bind parameters by name; the key for a collection parameter `@@name` is `@name`.
            params: Bind parameters whose names are valid Python identifiers.

        Raises:
            QueryError: The query is invalid, failed or was stopped; the message shows the position.
            QueryConflict: A write hit an existing key or a concurrent change.
        """
        if text is None:
            # Not a named argument, because beside a positional text `aql` is a bind parameter like any other.
            text = params.pop("aql", None)
            if text is None:
                raise TypeError("query() needs the query, as its first argument or as aql=")
        rows = self._run(queries.query(self._core, text, queries.merge_params(mapping, params)))
        emit_warnings(rows.warnings)
        return rows

    def explain(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Plan:
        """Return a query's execution plan, which prints as one step per line.

        With `with_options(profile=True)` the query is run, and each step reports its row count and time.
        """
        return self._run(queries.explain(self._core, text, queries.merge_params(mapping, params)))
