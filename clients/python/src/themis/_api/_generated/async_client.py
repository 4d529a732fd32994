"""The client, with a method for every operation.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""
# ruff: noqa: E501, I001

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Any, Literal, Self, TypeVar, overload

from themis._api._generated.async_methods import AsyncOperationMethods
from themis._api._generated.async_batch_methods import AsyncBatchMethods
from themis._api.client_core import build_core
from themis._api.client_state import ClientState
from themis._api._generated.async_cluster_methods import AsyncClusterMethods
from themis._api._generated.async_document_collection import AsyncDocumentCollection
from themis._api._generated.async_entity_methods import AsyncEntityMethods
from themis._api._generated.async_frame_methods import AsyncFrameMethods
from themis._api._generated.async_points_methods import AsyncPointsMethods
from themis._api._generated.async_query_methods import AsyncQueryMethods
from themis._api.transaction import AsyncTransactionStarter
from themis._core.flow import Flow
from themis._core.options import TIMEOUT_S_DEFAULT, Consistency, Token
from themis._core.async_driver import AsyncDriver
from themis._flows.arguments import namespace_of, read_options
from themis._flows.changes import AsyncChangeFeed, ChangeReader
from themis._flows.listing import AsyncEntityIterator, check_listing, list_page
from themis._flows.queries import CursorReader, merge_params
from themis._flows.row_stream import AsyncRowStream
from themis._flows.sql import SqlParams, SqlReader
from themis._generated.models import ChangeType, Model
from themis.hooks import Hooks
from themis.retry import RETRIES_DEFAULT, RetryBudget, RetryPolicy
from themis.transport.coalescing import CoalescingStreamTransport
from themis.transport.message import AsyncTransport
from themis.transport.tls import TlsOptions

if TYPE_CHECKING:
    import httpx

__all__ = ["AsyncThemisClient"]

_T = TypeVar("_T")


class AsyncThemisClient(
    ClientState,
    AsyncQueryMethods,
    AsyncFrameMethods,
    AsyncEntityMethods,
    AsyncBatchMethods,
    AsyncTransactionStarter,
    AsyncPointsMethods,
    AsyncClusterMethods,
    AsyncOperationMethods,
):
    """A client for a ThemisDB cluster.

    One client serves all tasks of an event loop and holds the connections, the topology and the retry budget. Close it,
    or use it as a context manager. Every call accepts `timeout` (seconds; by default the client's), which includes
    retries, and raises the errors of `themis.errors`.

    Args:
        endpoints: One or more node URLs; others are discovered from the topology. Defaults to THEMIS_URL
            (comma-separated), else http://127.0.0.1:8080.
        namespace: The default namespace of collections.
        timeout: Seconds per call, including retries and waits. Unless it is given, a statement that writes many
            documents may take a day, as long as its node responds to probes.
        max_retries: Retries per call after the first attempt. Failover counts only if you set this.
        token: A bearer token, or a callback that returns one (called once more after a 401). Without it and without
            `user`, THEMIS_TOKEN. The async client also awaits a callback.
        user: Instead of a token, the user to log in as. The client renews its session, and `aclose` ends it.
        password: The password of `user`.
        tls: Verification of https endpoints, and the client certificate.
        hooks: Observers of request starts, retries and ends.
        transport: Replaces the default connection pool: any `AsyncTransport`, or an httpx transport.
        pool_size: Maximum connections per node.
        connect_timeout: Seconds per connection attempt.
        retry: A full retry policy; overrides `max_retries`.
        retry_budget: Limits retries across all calls; may be shared between clients. If set, failover spends it too.
        idempotency_keys: Whether each write gets an idempotency key, which makes it safe to retry. Without one, a
            write that may have reached a server is never resent.
        refresh_interval: Seconds between background topology refreshes.
        user_agent: Appended to the SDK's User-Agent.
        parallel: Maximum concurrent requests per batch.
        consistency: The default read consistency: strong, bounded, eventual or snapshot.
        max_lag_ms: With bounded consistency, the maximum replica lag in milliseconds.
        datacenter: The client's datacenter, as the nodes name it. Replica reads go to the nearest replica.
        rack: The client's rack in that datacenter.
        sessions: Whether replica reads reflect this client's earlier writes and reads.
        model: The model assumed for IDs such as `users/alice`, and that of a collection that a handle creates.
        discover: Whether to also use nodes from the topology, once they are reachable and verified to be in the same
            cluster. False uses only `endpoints`.
    """

    def __init__(
        self,
        endpoints: str | Sequence[str] | None = None,
        namespace: str = "default",
        timeout: float = TIMEOUT_S_DEFAULT,
        max_retries: int = RETRIES_DEFAULT,
        *,
        token: Token | None = None,
        user: str | None = None,
        password: str | None = None,
        tls: TlsOptions | None = None,
        hooks: Sequence[Hooks] = (),
        transport: AsyncTransport | httpx.AsyncBaseTransport | None = None,
        pool_size: int = 64,
        connect_timeout: float = 5.0,
        retry: RetryPolicy | None = None,
        retry_budget: RetryBudget | None = None,
        idempotency_keys: bool = True,
        refresh_interval: float = 30.0,
        user_agent: str | None = None,
        parallel: int = 4,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        datacenter: str | None = None,
        rack: str | None = None,
        sessions: bool = True,
        model: Model | None = None,
        discover: bool = True,
    ) -> None:
        self._core = build_core(
            endpoints,
            namespace,
            timeout,
            max_retries,
            token=token,
            user=user,
            password=password,
            hooks=hooks,
            retry=retry,
            retry_budget=retry_budget,
            idempotency_keys=idempotency_keys,
            refresh_interval=refresh_interval,
            user_agent=user_agent,
            parallel=parallel,
            consistency=consistency,
            max_lag_ms=max_lag_ms,
            datacenter=datacenter,
            rack=rack,
            sessions=sessions,
            model=model,
            discover=discover,
        )
        if transport is None:
            transport = CoalescingStreamTransport(tls=tls, pool_size=pool_size, connect_timeout_s=connect_timeout)
        self._driver = AsyncDriver(self._core, _adapt_transport(transport))

    def iterate(
        self,
        collection: str,
        *,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        cursor: str | None = None,
        namespace: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> AsyncEntityIterator:
        """Iterate over all entities of a collection in UUID order. `timeout` applies to each page.

        This is not a snapshot: entities that exist throughout are seen exactly once, and concurrent writes may or may
        not be seen.
        """
        check_listing(page_size, include)
        where = namespace_of(self._core, namespace)
        read = read_options(self._core, consistency, max_lag_ms)
        return AsyncEntityIterator(
            self._run,
            lambda at: list_page(self._core, where, collection, page_size, include, at, read, timeout),
            cursor,
        )

    def changes(
        self,
        collection: str | Sequence[str],
        *,
        since: str | datetime = "now",
        types: Sequence[ChangeType] | None = None,
        key_prefix: str | None = None,
        filter: Mapping[str, Any] | None = None,
        follow: bool = True,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> AsyncChangeFeed:
        """Iterate over the changes to a collection: at least once, and in order for each entity.

        An overwritten put is skipped once the history has lost it. With the collection's option `change_images`
        every revision arrives, in commit order.
        The sync client sends the first request at once; the async one on `open`, `async with` or the first iteration.

        Args:
            collection: The collection's name, or a list of several that all have `change_images`.
            since: "start" (every existing document as a put, then the changes), "now", a saved position, or a
                time within the history (UTC if naive).
            types: Only changes of these types.
            key_prefix: Only keys that begin with this.
            filter: A condition on the document, such as `{"total": {"$gt": 100}}`. An update that does not meet it
                is delivered as `leave`.
            follow: Whether to wait for further changes. False ends the iteration after those made so far.
            namespace: The namespace; by default the client's.
            timeout: For how many seconds to keep reconnecting while no node answers.

        Raises:
            PositionExpired: The feed cannot continue without a gap; start over with `since="start"`.
        """
        reader = ChangeReader(
            self._core,
            collection,
            since=since,
            types=types,
            key_prefix=key_prefix,
            filter=filter,
            follow=follow,
            namespace=namespace,
            timeout=timeout,
        )
        return AsyncChangeFeed(reader, self._run)

    def stream(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> AsyncRowStream:
        """Run an AQL query and stream its rows, for results that do not fit in memory.

        The query starts when the first row is requested. It ends after the last row, or when the stream is closed or
        garbage-collected. Parameters are as for `query`; the client's `timeout` applies to each response.
        """
        return AsyncRowStream(self._core, self._run, CursorReader(self._core, text, merge_params(mapping, params)))

    def sql_stream(self, text: str, params: SqlParams = None, /) -> AsyncRowStream:
        """Run a SQL statement like `sql`, and stream its rows like `stream`."""
        return AsyncRowStream(self._core, self._run, SqlReader(self._core, text, params))

    @overload
    def collection(
        self, name: str, type: None = None, *, model: Model | None = None, namespace: str | None = None
    ) -> AsyncDocumentCollection: ...

    @overload
    def collection(
        self, name: str, type: type[_T], *, model: Model | None = None, namespace: str | None = None
    ) -> AsyncDocumentCollection[_T]: ...

    def collection(
        self, name: str, type: type[Any] | None = None, *, model: Model | None = None, namespace: str | None = None
    ) -> AsyncDocumentCollection[Any]:
        """Return a handle to a collection, as `AsyncDatabase.collection` does. No request is sent.

        Args:
            name: The collection's name.
            type: The dataclass, pydantic model, `msgspec.Struct` or TypedDict of its documents.
            model: The model that the first write gives a missing collection. By default the client's `model`, else
                graph for edges, else document. An existing collection keeps its own.
            namespace: The namespace; by default the client's.
        """
        client = self if model is None and namespace is None else self.with_options(model=model, namespace=namespace)
        return AsyncDocumentCollection(client, name, type)

    # Lifecycle

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._driver.run(flow)

    async def aclose(self) -> None:
        """Refuse new calls, wait for those that have started, log out, and close the connections."""
        await self._driver.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def __repr__(self) -> str:
        return f"<AsyncThemisClient {', '.join(self.endpoints)} namespace={self.namespace!r}>"


def _adapt_transport(transport: Any) -> AsyncTransport:
    if hasattr(transport, "handle_async_request"):
        # Imported lazily: httpx takes a tenth of a second to import.
        from themis.transport.httpx_adapter import AsyncHttpxTransport

        return AsyncHttpxTransport(transport)
    adapted: AsyncTransport = transport
    return adapted
