"""The connection to an etcd cluster: blocking gRPC stubs in worker threads, with failover between members.

etcd3 0.12.0 was generated for protobuf 3.x. Newer protobuf versions load it only with their pure-Python implementation,
which is selected here before protobuf is imported; nothing else in a node uses protobuf. The etcd3 client supports one
endpoint and loses its watches with it, so only its stubs are used.
"""

from __future__ import annotations

import asyncio
import os
import threading
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any, Final, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.security.text_files import read_normalized

os.environ.setdefault("PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION", "python")
os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # the store logs an unreachable member itself, once
with warnings.catch_warnings():
    warnings.simplefilter("ignore", DeprecationWarning)  # protobuf warns about etcd3's generated code
    import etcd3  # type: ignore[import-not-found, import-untyped, unused-ignore]
    import grpc  # type: ignore[import-not-found, import-untyped, unused-ignore]

rpc: Final[Any] = etcd3.etcdrpc
"""etcd's messages and stubs, as etcd3 generated them."""

T = TypeVar("T")

_THREADS: Final = 8
_PAUSE_S: Final = 0.1
_CHANNEL_OPTIONS: Final = [
    # A listing is as large as the catalog, and a watch catches up by 1,000 revisions. etcd's quota bounds both.
    ("grpc.max_receive_message_length", -1),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.min_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1000),
    # A stream that gRPC retries while etcd stops can block forever, despite its deadline. The callers retry instead.
    ("grpc.enable_retries", 0),
    # Watches detect an unresponsive member within 15 s.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
]
_NEEDS_LEADER: Final = (("hasleader", "true"),)
"""Sent with a watch, so that a partitioned member ends it."""

_TRANSIENT: Final = frozenset({"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN", "INTERNAL"})
"""Status codes after which another member may succeed."""
_IN_DOUBT: Final = _TRANSIENT | {"RESOURCE_EXHAUSTED"}
"""Status codes that may follow an applied change; any other code means that etcd rejected it."""
FULL: Final = "database space exceeded"
"""Returned for a rejected change, but also for the applied change that first exceeds the quota."""
_NOT_SENT: Final = ("failed to connect", "connection refused", "no route to host", "name resolution", "dns resolution")
_NOT_APPLIED: Final = (
    "etcdserver: no leader",
    "etcdserver: too many requests",
    "grpc: received message larger than max",  # the server's response to an oversized request
)
LEASE_LOST: Final = "requested lease not found"
_TOO_LARGE: Final = ("request is too large", "larger than max")


class EtcdSettings(msgspec.Struct, frozen=True):
    """How to connect to etcd.

    Args:
        endpoints: HOST:PORT of its members, at least one.
        ca: PEM file with the CA of its servers; empty for plaintext.
        cert: PEM file with the client certificate; empty for none.
        key: PEM file with its private key.
        timeout_s: The time limit of a call, including retries.
    """

    endpoints: tuple[str, ...]
    ca: str = ""
    cert: str = ""
    key: str = ""
    timeout_s: float = 3.0


class EtcdError(Exception):
    """A failed etcd call.

    `not_applied` is true if the call certainly had no effect; `code` is the name of the gRPC status code.
    """

    def __init__(self, code: str, detail: str, *, not_applied: bool) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.detail = detail
        self.not_applied = not_applied


class Member:
    """The stubs of one etcd member; the channel connects on first use and reconnects automatically."""

    def __init__(self, endpoint: str, credentials: Any) -> None:
        self.endpoint = endpoint
        self.channel = (
            grpc.insecure_channel(endpoint, options=_CHANNEL_OPTIONS)
            if credentials is None
            else grpc.secure_channel(endpoint, credentials, options=_CHANNEL_OPTIONS)
        )
        self.kv = rpc.KVStub(self.channel)
        self.lease = rpc.LeaseStub(self.channel)
        self.watch = rpc.WatchStub(self.channel)


class EtcdConnection:
    """Runs etcd calls in worker threads. Event loop only; must be closed."""

    def __init__(self, settings: EtcdSettings) -> None:
        if not settings.endpoints:
            raise ValueError("at least one etcd endpoint is required")
        self._settings = settings
        credentials = _credentials(settings)
        self._members = [Member(endpoint, credentials) for endpoint in settings.endpoints]
        self._attempt = 0
        self._threads = ThreadPoolExecutor(_THREADS, thread_name_prefix="etcd")

    async def call(self, operation: Callable[[Member, float], T], *, idempotent: bool) -> T:
        """Run a call, failing over to the next member.

        Args:
            operation: Makes the call in a worker thread, given the member and a timeout in seconds.
            idempotent: Whether the call may run twice. If not, it is retried only when it certainly had no effect.

        Raises:
            ThemisServerError: metadata_unavailable if the call had no effect; outcome_unknown if it may have had one.
            EtcdError: etcd rejected the call, and so would any other member.
        """
        loop = asyncio.get_running_loop()
        deadline_s = loop.time() + self._settings.timeout_s
        while True:
            attempt = self._attempt
            member = self._members[attempt % len(self._members)]
            remaining_s = deadline_s - loop.time()
            # A read leaves time to try another member. A write gets all of it: a timeout makes its outcome unknown.
            timeout_s = max(
                0.05,
                min(remaining_s, self._settings.timeout_s / 2)
                if idempotent and self._has_multiple_members
                else remaining_s,
            )
            try:
                return await loop.run_in_executor(self._threads, _invoke, operation, member, timeout_s)
            except EtcdError as error:
                if error.code in _TRANSIENT:
                    self.fail_over(attempt)
                if not error.not_applied and not idempotent:
                    raise ThemisServerError(
                        ErrorCode.OUTCOME_UNKNOWN,
                        f"etcd at {member.endpoint} did not confirm a change: {error.detail}",
                    ) from error
                if error.code not in _TRANSIENT:
                    raise
                if loop.time() + _PAUSE_S >= deadline_s:
                    raise ThemisServerError(
                        ErrorCode.METADATA_UNAVAILABLE,
                        f"etcd is not responding (last tried {member.endpoint}): {error.detail}",
                        retry_after_s=1,
                    ) from error
                await asyncio.sleep(_PAUSE_S)

    async def repeat(self, operation: Callable[[Member, float], T]) -> T:
        """Run an idempotent call; raises metadata_unavailable."""
        try:
            return await self.call(operation, idempotent=True)
        except EtcdError as failed:
            raise unavailable(failed) from failed

    async def read(self, *requests: Any) -> list[Any]:
        """Read ranges from one member, one after the other; raises metadata_unavailable."""
        return await self.repeat(lambda member, timeout_s: [member.kv.Range(one, timeout_s) for one in requests])

    async def write(self, transaction: Any) -> Any:
        """Run an idempotent transaction; raises metadata_unavailable."""
        return await self.repeat(lambda member, timeout_s: member.kv.Txn(transaction, timeout_s))

    async def revoke(self, lease: int) -> None:
        """End a lease, unless it has ended; raises metadata_unavailable."""
        request = rpc.LeaseRevokeRequest(ID=lease)
        try:
            await self.call(lambda member, timeout_s: member.lease.LeaseRevoke(request, timeout_s), idempotent=True)
        except EtcdError as failed:
            if LEASE_LOST not in failed.detail:
                raise unavailable(failed) from failed

    @property
    def _has_multiple_members(self) -> bool:
        return len(self._members) > 1

    @property
    def attempt(self) -> int:
        """The failover counter that selects the current member; pass it to `fail_over`."""
        return self._attempt

    def fail_over(self, attempt: int) -> None:
        """Switch to the next member, unless a concurrent call already has."""
        if attempt == self._attempt:
            self._attempt += 1

    def stream(self, request: Any) -> WatchStream:
        """Open a watch on the current member; raises `EtcdError`."""
        return WatchStream(self._members[self._attempt % len(self._members)], request, asyncio.get_running_loop())

    async def close(self) -> None:
        """Close the channels; watches end."""
        for member in self._members:
            await asyncio.to_thread(member.channel.close)
        self._threads.shutdown(wait=False, cancel_futures=True)


class WatchStream:
    """One watch at one member, read by a thread of its own and handed to the event loop in order."""

    def __init__(self, member: Member, request: Any, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._queue: asyncio.Queue[Any] = asyncio.Queue()
        self._done = threading.Event()
        try:
            self._call = member.watch.Watch(self._requests(request), metadata=_NEEDS_LEADER)
        except ValueError as error:  # the channel is closed
            raise EtcdError("UNAVAILABLE", str(error), not_applied=True) from error
        self._thread = threading.Thread(target=self._read, name=f"etcd-watch-{member.endpoint}", daemon=True)
        self._thread.start()

    async def next(self) -> Any:
        """Return the next `WatchResponse`; raises `EtcdError` when the stream has ended for any reason."""
        item = await self._queue.get()
        if isinstance(item, EtcdError):
            raise item
        return item

    def cancel(self) -> None:
        """End the stream."""
        self._done.set()
        self._call.cancel()

    def _requests(self, request: Any) -> Iterator[Any]:
        yield request
        self._done.wait()  # the stream lasts as long as its requests do

    def _read(self) -> None:
        try:
            for response in self._call:
                self._deliver(response)
            self._deliver(EtcdError("UNAVAILABLE", "the watch ended", not_applied=True))
        except grpc.RpcError as error:
            self._deliver(_to_etcd_error(error))
        finally:
            self._done.set()

    def _deliver(self, item: object) -> None:
        with suppress(RuntimeError):  # the loop is closed, so there is no reader
            self._loop.call_soon_threadsafe(self._queue.put_nowait, item)


def unavailable(failed: EtcdError) -> ThemisServerError:
    """Convert an etcd rejection to a metadata_unavailable error."""
    detail = f"etcd rejected a request: {failed.detail}"
    if "too many operations" in failed.detail:
        detail += "; start etcd with a larger --max-txn-ops, of at least 128"
    elif any(sign in failed.detail for sign in _TOO_LARGE):
        detail += (
            "; drop some collections before their namespace, or raise etcd's --max-request-bytes (1.5 MiB by default)"
        )
    return ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, detail, retry_after_s=1)


def _invoke(operation: Callable[[Member, float], T], member: Member, timeout_s: float) -> T:
    try:
        return operation(member, timeout_s)
    except grpc.RpcError as error:
        raise _to_etcd_error(error) from error
    except ValueError as error:  # the channel is closed
        raise EtcdError("UNAVAILABLE", str(error), not_applied=True) from error


def _to_etcd_error(error: Any) -> EtcdError:
    code, detail = error.code().name, error.details() or "no details"
    lower = detail.lower()
    return EtcdError(
        code, detail, not_applied=code not in _IN_DOUBT or any(sign in lower for sign in _NOT_SENT + _NOT_APPLIED)
    )


def _credentials(settings: EtcdSettings) -> Any:
    if not settings.ca:
        return None

    def read(path: str) -> bytes | None:
        return read_normalized(path) if path else None

    return grpc.ssl_channel_credentials(read(settings.ca), read(settings.key), read(settings.cert))
