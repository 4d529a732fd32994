"""The async client. Its sync twin is `themis.client`; a test keeps their surfaces equal."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, Self, TypeVar, cast

from themis._generated.async_batch_methods import AsyncBatchMethods
from themis._generated.async_cluster_methods import AsyncClusterMethods
from themis._generated.async_entity_methods import AsyncEntityMethods
from themis._generated.async_frame_methods import AsyncFrameMethods
from themis._generated.async_methods import AsyncOperationMethods
from themis._generated.async_points_methods import AsyncPointsMethods
from themis._generated.async_query_methods import AsyncQueryMethods
from themis._generated.models import EntityList, Model
from themis.async_driver import AsyncDriver
from themis.client_state import ClientState
from themis.collection import AsyncCollectionHandle
from themis.flow import Flow
from themis.formats import DatetimeFormat, DecimalFormat
from themis.hooks import Hooks
from themis.listing import AsyncEntityIterator, check_listing, list_page
from themis.options import Consistency, Token
from themis.queries import RowReader, merged
from themis.retry import RetryBudget, RetryPolicy
from themis.row_stream import AsyncRowStream
from themis.surface import build_core, namespace_of, read_options
from themis.transport.message import AsyncTransport
from themis.transport.streams import StreamTransport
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
    AsyncPointsMethods,
    AsyncClusterMethods,
    AsyncOperationMethods,
):
    """A ThemisDB cluster, for asyncio.

    One client serves all tasks of an event loop; it keeps connections, the topology and the retry budget. Close it, or
    use it as an async context manager. Every call takes `timeout` (seconds, the client's by default) as a limit that
    retries never exceed, and raises the errors of `themis.errors`.

    Args:
        endpoints: The URL of a node, or several; others are found through the topology. Without any, those that the
            environment has as THEMIS_URL, separated by commas, else http://127.0.0.1:8080.
        namespace: Where collections are looked for, unless a call says otherwise.
        timeout: Seconds per call, retries and waits included.
        max_retries: Retries per call after its first attempt.
        token: A bearer token, or a callback, async or not, that returns one (asked again once when the server answers
            401).
        tls: How to verify https endpoints, and the client's own certificate.
        hooks: Who is told about requests, retries and ends.
        transport: Carries the requests instead of pooled connections: an `AsyncTransport`, or an httpx transport.
        pool_size: Connections per node at most.
        connect_timeout: Seconds per attempt to connect.
        retry: The whole retry policy, instead of `max_retries`.
        retry_budget: Limits the retries of all calls together; share one between clients if you like.
        idempotency_keys: Whether writes get a key of their own, which makes them safe to retry. Without one, a write
            that may have reached a server is never sent again.
        refresh_interval: Seconds between refreshes of the topology in the background.
        user_agent: Added to the SDK's own.
        parallel: Requests of one batch in flight at once.
        consistency: How fresh reads must be that do not say it themselves: strong, bounded or eventual.
        max_lag_ms: With bounded consistency: how far behind the leader a replica may be, in milliseconds.
        datacenter: Where this client runs, as the nodes call it: reads that may lag go to the nearest replica.
        rack: Its rack there.
        sessions: Whether reads that may lag see what this client has written and read before.
        model: The model of ids such as `users/alice`, instead of asking for that of their collection.
        discover: Whether other nodes are asked directly, too, once they are reached from here and have said that they
            are of the same cluster. False keeps to `endpoints`.
    """

    def __init__(
        self,
        endpoints: str | Sequence[str] | None = None,
        namespace: str = "default",
        timeout: float = 30,
        max_retries: int = 3,
        *,
        token: Token | None = None,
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
        datetimes: DatetimeFormat | None = None,
        decimals: DecimalFormat = "text",
    ) -> None:
        self._core = build_core(
            endpoints,
            namespace,
            timeout,
            max_retries,
            token=token,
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
            datetimes=datetimes,
            decimals=decimals,
        )
        if transport is None:
            transport = StreamTransport(tls=tls, pool_size=pool_size, connect_timeout_s=connect_timeout)
        self._driver = AsyncDriver(self._core, _adapted(transport))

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
        """All entities of a collection in the order of their uuids; `timeout` is for each page.

        No snapshot: what is there from beginning to end is seen exactly once, what is written meanwhile may be or not.
        """
        check_listing(page_size, include)
        where = namespace_of(self._core, namespace)
        read = read_options(self._core, consistency, max_lag_ms)

        async def fetch(at: str | None) -> EntityList:
            return await self._run(list_page(self._core, where, collection, page_size, include, at, read, timeout))

        return AsyncEntityIterator(fetch, cursor)

    def stream(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> AsyncRowStream:
        """Ask in AQL, and take the rows one by one: for results that do not fit into memory.

        The query is asked with the first row that is taken. It ends with the last one, when the stream is closed, or
        when nobody holds it any more. Its parameters are those of `query`; the client's `timeout` is that of each
        answer.
        """
        return AsyncRowStream(self._core, self._run, RowReader(self._core, text, merged(mapping, params)))

    def collection(
        self, name: str, *, model: Model | None = None, namespace: str | None = None
    ) -> AsyncCollectionHandle:
        """A collection as an object, for programs that name it once. It asks nobody.

        Args:
            name: Its name. It comes into being with the first write.
            model: The model that it must have. Without it the handle finds out; a new collection gets the client's
                `model`, else document.
            namespace: Where it is; the client's, unless this says otherwise.
        """
        chosen = model if model is not None else cast("Model", self._core.options.model or "document")
        return AsyncCollectionHandle(self, name, chosen, namespace_of(self._core, namespace), finds_model=model is None)

    # Life

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._driver.run(flow)

    async def aclose(self) -> None:
        """Close connections and stop the background refresh. The client cannot be used afterwards."""
        await self._driver.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def __repr__(self) -> str:
        return f"<AsyncThemisClient {', '.join(self.endpoints)} namespace={self.namespace!r}>"


def _adapted(transport: Any) -> AsyncTransport:
    if hasattr(transport, "handle_async_request"):
        # Imported only for those who bring one: httpx takes a tenth of a second to import.
        from themis.transport.httpx_adapter import AsyncHttpxTransport

        return AsyncHttpxTransport(transport)
    adapted: AsyncTransport = transport
    return adapted
