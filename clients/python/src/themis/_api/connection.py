"""`connect` and `connect_async`, the entry points of the SDK."""

# pyright: reportPrivateUsage=false

from __future__ import annotations

import weakref
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any, TypedDict, TypeVar, Unpack

from themis._api._generated.async_client import AsyncThemisClient
from themis._api._generated.async_database import AsyncDatabase
from themis._api.client import ThemisClient
from themis._api.database import Database
from themis._api.local_server import Attachment
from themis._api.target import Target, directory_of, url_options
from themis._core.options import Consistency, Token
from themis.hooks import Hooks
from themis.retry import RetryPolicy
from themis.transport.message import AsyncTransport, Transport
from themis.transport.tls import TlsOptions

if TYPE_CHECKING:
    import httpx

__all__ = ["ConnectOptions", "connect", "connect_async"]

_Client = TypeVar("_Client", ThemisClient, AsyncThemisClient)


class ConnectOptions(TypedDict, total=False):
    """The options of `connect`. None means the default.

    Attributes:
        namespace: The namespace of collections; by default the URL's, else `default`.
        token: A bearer token, or a callback that returns one. For a URL without a user, by default THEMIS_TOKEN.
        user: Instead of a token, the user to log in as.
        password: The password of `user`.
        tls: Verification of https endpoints, and the client certificate.
        timeout: Seconds per call, including retries. By default 30, and longer for writes of many documents.
        consistency: The read consistency: strong (the default), bounded, eventual or snapshot.
        max_lag_ms: With bounded consistency, the maximum replica lag in milliseconds.
        datacenter: The client's datacenter. Replica reads go to the nearest replica.
        rack: The client's rack in that datacenter.
        discover: Whether to also use the cluster's other nodes, which is the default.
        hooks: Observers of request starts, retries and ends.
        pool_size: Maximum connections per node; by default 32.
        retry: Replaces the retry policy.
        transport: Replaces the connection pool.
    """

    namespace: str | None
    token: Token | None
    user: str | None
    password: str | None
    tls: TlsOptions | None
    timeout: float | None
    consistency: Consistency | None
    max_lag_ms: int | None
    datacenter: str | None
    rack: str | None
    discover: bool | None
    hooks: Sequence[Hooks] | None
    pool_size: int | None
    retry: RetryPolicy | None
    transport: Transport | AsyncTransport | httpx.BaseTransport | httpx.AsyncBaseTransport | None


def connect(target: Target = None, **options: Unpack[ConnectOptions]) -> Database:
    """Return a database for all threads of a process. Close it, or use it as a context manager.

        db = themis.connect("https://db.example/shop", token=token)
        db = themis.connect("./data")

    Args:
        target: `http[s]://[user:password@]host[:port][,host...][/namespace]`, or several such URLs; no request is sent
            yet. By default THEMIS_URL, else http://127.0.0.1:8080. A `Path`, or a string that begins with `.`, `/` or
            `~`, is a data directory: its node is started or joined, and stops after its last user.
        options: See `ConnectOptions`.

    Raises:
        ConfigurationError: The target or an option is invalid, or the directory's node does not start.
    """
    return Database(*_open(ThemisClient, target, options))


def connect_async(target: Target = None, **options: Unpack[ConnectOptions]) -> AsyncDatabase:
    """Like `connect`, for asyncio. It is not a coroutine; with a directory, it blocks until the node serves."""
    return AsyncDatabase(*_open(AsyncThemisClient, target, options))


def _open(kind: type[_Client], target: Target, options: ConnectOptions) -> tuple[_Client, Callable[[], object] | None]:
    if unknown := sorted(options.keys() - ConnectOptions.__optional_keys__):
        raise TypeError(f"unknown option {unknown[0]!r}: use {', '.join(ConnectOptions.__annotations__)}")
    given: dict[str, Any] = {name: value for name, value in options.items() if value is not None}
    detach = None
    if (directory := directory_of(target)) is None:
        client = kind(**url_options(target, given))
    else:
        attachment = Attachment(directory)
        try:
            client = kind(attachment.url, **given)
        except BaseException:
            attachment.detach()
            raise
        if "token" not in given:
            client._core._credentials.token = None  # THEMIS_TOKEN belongs to THEMIS_URL
        # Handles and copies share the driver. Other exit handlers may still need the node.
        detach = weakref.finalize(client._driver, attachment.detach)
        detach.atexit = False
    return client, detach
