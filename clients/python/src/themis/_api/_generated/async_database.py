"""What `connect_async` returns.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""
# ruff: noqa: E501, I001

# pyright: reportPrivateUsage=false

from __future__ import annotations

import asyncio
from collections.abc import Awaitable
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal, Self, TypeVar, Unpack, overload

from themis._api._generated.async_admin import AsyncAdmin
from themis._api._generated.async_client import AsyncThemisClient
from themis._api._generated.async_database_transaction import AsyncDatabaseTransaction
from themis._api._generated.async_document_collection import AsyncDocumentCollection
from themis._base.write_info import OnWrite
from themis._core.core import Core
from themis._core.options import Consistency, IdempotencyKey
from themis._flows import queries, sql
from themis._flows.call_options import (
    FeedSettings,
    QuerySettings,
    client_options,
)
from themis._flows.changes import AsyncChangeFeed, ChangeReader
from themis._flows.document_codec import UNTYPED_CODEC, DocumentCodec
from themis._flows.frame_queries import query_frame
from themis._flows.provisioning import undo
from themis._flows.query_result import Plan, Rows
from themis._flows.row_stream import AsyncRowStream
from themis._flows.sql import SqlParams
from themis._generated.models import Undo, UndoRequest

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

__all__ = ["AsyncDatabase"]

_T = TypeVar("_T")


class AsyncDatabase:
    """One namespace of a cluster, and the connections to its nodes. Calls raise the errors of `themis.errors`."""

    def __init__(
        self, client: AsyncThemisClient, detach: Callable[[], object] | None = None, *, is_view: bool = False
    ) -> None:
        self._is_view = is_view
        self._client = client
        self._run = client._run
        self._detach = detach

    @property
    def namespace(self) -> str:
        """The namespace of collections."""
        return self._client.namespace

    @cached_property
    def admin(self) -> AsyncAdmin:
        """The administration of collections, schemas, users, jobs and the cluster."""
        return AsyncAdmin(self._client)

    @property
    def client(self) -> AsyncThemisClient:
        """The client underneath, on the same connections: for URNs, and batches with conditions."""
        return self._client

    @overload
    def collection(self, name: str, type: None = None) -> AsyncDocumentCollection: ...

    @overload
    def collection(self, name: str, type: type[_T]) -> AsyncDocumentCollection[_T]: ...

    def collection(self, name: str, type: type[Any] | None = None) -> AsyncDocumentCollection[Any]:
        """Return a handle to a collection. No request is sent.

        Args:
            name: The collection's name.
            type: The dataclass, pydantic model, `msgspec.Struct` or TypedDict of its documents. Its aliases and
                serializers also apply to filters and updates, where a field that it lacks is an error.
        """
        return AsyncDocumentCollection(self._client, name, type)

    @overload
    async def query(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: None = None, **options: Unpack[QuerySettings]
    ) -> Rows: ...

    @overload
    async def query(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: type[_T], **options: Unpack[QuerySettings]
    ) -> Rows[_T]: ...

    async def query(
        self,
        text: str,
        params: Mapping[str, Any] | None = None,
        *,
        type: type[Any] | None = None,
        **options: Unpack[QuerySettings],
    ) -> Rows:
        """Run an AQL query, and return all rows. One that writes is retried like any call, and applied once.

        Args:
            text: The query. Pass values as bind parameters (`@name`), never in the text.
            params: Bind parameters by name; the key for a collection parameter `@@name` is `@name`.
            type: The type of the rows.
            options: See `QuerySettings`.

        Raises:
            QueryError: The query is invalid, failed or was stopped; the message shows the position.
            DuplicateKey: An INSERT hit an existing key.
            QueryConflict: A write hit a concurrent change.
        """
        codec = DocumentCodec(type)
        rows = await self._run(queries.query(codec.reading(self._core_for(options)), text, params or {}))
        return codec.decode_rows(rows)

    @overload
    def stream(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: None = None, **options: Unpack[QuerySettings]
    ) -> AsyncRowStream: ...

    @overload
    def stream(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: type[_T], **options: Unpack[QuerySettings]
    ) -> AsyncRowStream[_T]: ...

    def stream(
        self,
        text: str,
        params: Mapping[str, Any] | None = None,
        *,
        type: type[Any] | None = None,
        **options: Unpack[QuerySettings],
    ) -> AsyncRowStream:
        """Like `query`, but fetch the rows as they are taken. `timeout` applies to each response."""
        codec = DocumentCodec(type)
        core = codec.reading(self._core_for(options))
        return AsyncRowStream(core, self._run, queries.CursorReader(core, text, dict(params or {})), codec.decode_row)

    @overload
    async def run_script(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: None = None, **options: Unpack[QuerySettings]
    ) -> Rows: ...

    @overload
    async def run_script(
        self, text: str, params: Mapping[str, Any] | None = None, *, type: type[_T], **options: Unpack[QuerySettings]
    ) -> Rows[_T]: ...

    async def run_script(
        self,
        text: str,
        params: Mapping[str, Any] | None = None,
        *,
        type: type[Any] | None = None,
        **options: Unpack[QuerySettings],
    ) -> Rows:
        """Run AQL statements, separated by semicolons, as one transaction. Returns the rows of the last one."""
        codec = DocumentCodec(type)
        rows = await self._run(queries.run_script(codec.reading(self._core_for(options)), text, params or {}))
        return codec.decode_rows(rows)

    async def explain(
        self, text: str, params: Mapping[str, Any] | None = None, **options: Unpack[QuerySettings]
    ) -> Plan:
        """Return a query's execution plan. With `profile=True` the query is run, and each step is measured."""
        return await self._run(queries.explain(self._core_for(options), text, params or {}))

    async def query_arrow(
        self, text: str, params: Mapping[str, Any] | None = None, **options: Unpack[QuerySettings]
    ) -> pyarrow.Table:
        """Run an AQL query, and return an Arrow table with a column for each attribute."""
        columns = await self._run(query_frame(self._core_for(options), text, dict(params or {}), "pyarrow"))
        return columns.table()

    async def query_pandas(
        self, text: str, params: Mapping[str, Any] | None = None, **options: Unpack[QuerySettings]
    ) -> pandas.DataFrame:
        """Run an AQL query, and return a pandas DataFrame with a column for each attribute."""
        columns = await self._run(query_frame(self._core_for(options), text, dict(params or {}), "pandas"))
        return columns.to_pandas()

    async def query_polars(
        self, text: str, params: Mapping[str, Any] | None = None, **options: Unpack[QuerySettings]
    ) -> polars.DataFrame:
        """Run an AQL query, and return a Polars DataFrame with a column for each attribute."""
        columns = await self._run(query_frame(self._core_for(options), text, dict(params or {}), "polars"))
        return columns.to_polars()

    @overload
    async def sql(
        self, text: str, params: SqlParams = None, *, type: None = None, **options: Unpack[QuerySettings]
    ) -> Rows: ...

    @overload
    async def sql(
        self, text: str, params: SqlParams = None, *, type: type[_T], **options: Unpack[QuerySettings]
    ) -> Rows[_T]: ...

    @overload
    async def sql(
        self, text: str, params: SqlParams = None, *, frame: Literal["arrow"], **options: Unpack[QuerySettings]
    ) -> pyarrow.Table: ...

    @overload
    async def sql(
        self, text: str, params: SqlParams = None, *, frame: Literal["pandas"], **options: Unpack[QuerySettings]
    ) -> pandas.DataFrame: ...

    @overload
    async def sql(
        self, text: str, params: SqlParams = None, *, frame: Literal["polars"], **options: Unpack[QuerySettings]
    ) -> polars.DataFrame: ...

    async def sql(
        self,
        text: str,
        params: SqlParams = None,
        *,
        type: type[Any] | None = None,
        frame: Literal["arrow", "pandas", "polars"] | None = None,
        **options: Unpack[QuerySettings],
    ) -> Any:
        """Run a read-only SQL statement, and return all rows as dicts. `sql_stream` fetches them lazily.

        Args:
            text: One SELECT, in DuckDB's dialect. Each collection is a table.
            params: A list for `$1` or `?`, or a mapping for `$name`. Dates, times, durations, decimals, UUIDs and
                bytes keep their types.
            type: The type of the rows.
            frame: Return a data frame instead, with the types of the columns. It needs pyarrow.
            options: Of `QuerySettings`, those about time, memory, consistency and batches, and `query_id`.

        Raises:
            QueryError: The statement is invalid, writes, failed or was stopped; the message shows the position.
        """
        if frame is not None:
            if type is not None:
                raise TypeError("a data frame has no row type: pass either type or frame")
            return await self._run(sql.sql_frame(self._core_for(options), text, params, frame))
        codec = DocumentCodec(type)
        return codec.decode_rows(await self._run(sql.sql(codec.reading(self._core_for(options)), text, params)))

    @overload
    def sql_stream(
        self, text: str, params: SqlParams = None, *, type: None = None, **options: Unpack[QuerySettings]
    ) -> AsyncRowStream: ...

    @overload
    def sql_stream(
        self, text: str, params: SqlParams = None, *, type: type[_T], **options: Unpack[QuerySettings]
    ) -> AsyncRowStream[_T]: ...

    def sql_stream(
        self, text: str, params: SqlParams = None, *, type: type[Any] | None = None, **options: Unpack[QuerySettings]
    ) -> AsyncRowStream:
        """Like `sql`, but fetch the rows as they are taken. `timeout` applies to each response."""
        codec = DocumentCodec(type)
        core = codec.reading(self._core_for(options))
        return AsyncRowStream(core, self._run, sql.SqlReader(core, text, params), codec.decode_row)

    async def transaction(
        self,
        function: Callable[[AsyncDatabaseTransaction], Awaitable[_T]],
        *,
        read_only: bool = False,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> _T:
        """Run a function in a serializable transaction, commit, and return the function's value.

        After a conflict the function runs again, so it should have no effects outside the transaction. Its exception
        discards the writes.

        Args:
            function: Reads and writes through the transaction that it is given.
            read_only: Read one snapshot. The transaction cannot write, and never conflicts.
            max_attempts: Maximum runs of the function; by default only time limits them.
            max_elapsed: Seconds after which no new run begins; by default the `timeout`.
            timeout: Seconds after which its requests fail, over all runs. By default each request has the client's.
            on_write: Called with the `WriteInfo` of the commit, if that has written.

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        return await self._client.run_transaction(
            function,
            read_only=read_only,
            max_attempts=max_attempts,
            max_elapsed=max_elapsed,
            timeout=timeout,
            on_write=on_write,
        )

    async def next_value(
        self, sequence: str, *, idempotency_key: IdempotencyKey = None, timeout: float | None = None
    ) -> int:
        """Return the next number of a sequence, which starts at 1. No number is returned twice."""
        return await self._client.next_value(sequence, idempotency_key=idempotency_key, timeout=timeout)

    async def undo(
        self,
        write_id: str,
        *,
        dry_run: bool | None = None,
        skip_conflicts: bool | None = None,
        in_batches: bool | None = None,
        new_name: str | None = None,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> Undo:
        """Take back a write, as `admin.undo_write` does, and wait until that is done.

        Raises:
            UndoFailed: It met conflicts, failed otherwise, or was canceled. The error's `undo` has the details.
            TimeoutError: The timeout has passed. The job goes on.
        """
        request = UndoRequest(
            write_id=write_id, dry_run=dry_run, skip_conflicts=skip_conflicts, in_batches=in_batches, new_name=new_name
        )
        return await self._run(undo(self._client._core.reporting_to(on_write), request, idempotency_key, timeout))

    def changes(self, collections: str | Sequence[str], **options: Unpack[FeedSettings]) -> AsyncChangeFeed:
        """Iterate over the changes to a collection, or in commit order to several that have `change_images`."""
        return AsyncChangeFeed(ChangeReader(self._client._core, collections, codec=UNTYPED_CODEC, **options), self._run)

    def with_options(
        self,
        *,
        namespace: str | None = None,
        timeout: float | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
    ) -> AsyncDatabase:
        """Return a view with other options, on the same connections and session. Closing it does nothing."""
        client = self._client.with_options(
            namespace=namespace, timeout=timeout, consistency=consistency, max_lag_ms=max_lag_ms
        )
        return AsyncDatabase(client, is_view=True)

    def acting_as(
        self, role: str | Sequence[str], attributes: Mapping[str, Any] | None = None, /, *, user: str, **more: Any
    ) -> AsyncDatabase:
        """Return a view that acts for an end user: it has the rights of the roles, in this namespace, and no others.

        It shares the connections and sends no request, so make one for each request that you serve. Closing it does
        nothing. Its cursors, transactions and idempotency keys belong to that end user.

        Args:
            role: A role of the namespace, or several. The client's user needs each with `--act-as`, or is an admin.
            attributes: Attributes of the end user: any JSON values, which policies read as `@auth.NAME`.
            user: Identifies the end user, as `@auth.user`. It need not be a user of the cluster.
            more: Further attributes.
        """
        return AsyncDatabase(self._client.acting_as(role, attributes, user=user, **more), is_view=True)

    @property
    def session_token(self) -> str:
        """What this database has written and read, as a token for `merge_session` in another process."""
        return self._client.session_token

    def merge_session(self, token: str) -> None:
        """Make replica reads also reflect what the owner of a `session_token` has seen."""
        self._client.merge_session(token)

    async def close(self) -> None:
        """Refuse new calls, also of views, wait for those that have started, and close the connections.

        A running `put_many` or `transaction` is finished; feeds and cursors end. The last user of a directory stops its
        node.
        """
        if self._is_view:
            return
        try:
            await self._client.aclose()
        finally:
            if self._detach is not None:
                await asyncio.to_thread(self._detach)

    def _core_for(self, options: QuerySettings) -> Core:
        return (self._client.with_options(**client_options(options)) if options else self._client)._core

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __repr__(self) -> str:
        return f"<AsyncDatabase {', '.join(self._client.endpoints)} namespace={self.namespace!r}>"
