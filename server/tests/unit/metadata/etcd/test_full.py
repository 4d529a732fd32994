"""The etcd store against a fake etcd that has exceeded its space quota."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc  # type: ignore[import-not-found, import-untyped, unused-ignore]
import pytest

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.etcd import EtcdSettings, EtcdStore
from themis_server.metadata.etcd.connection import rpc
from themis_server.metadata.stores.protocol import Value


class FullEtcd(rpc.KVServicer):  # type: ignore[misc]  # its base has no types
    """Has one key, and refuses transactions, also those that only read, as releases before 3.4.20 and 3.5.7 do."""

    refusal = (grpc.StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded")

    last_change = 5

    def Range(self, request: Any, context: Any) -> Any:  # noqa: N802 - etcd's name
        answer = rpc.RangeResponse()
        answer.header.revision = 7
        if request.key == b"/themis/a":
            answer.kvs.add(key=request.key, value=b"1", mod_revision=5)
        if request.key == b"/themis#last-change":
            answer.kvs.add(key=request.key, mod_revision=self.last_change)
        return answer

    def Txn(self, request: Any, context: Any) -> Any:  # noqa: N802
        context.abort(*self.refusal)


@pytest.fixture
def etcd() -> Iterator[tuple[FullEtcd, int]]:
    server, full = grpc.server(ThreadPoolExecutor(2)), FullEtcd()
    rpc.add_KVServicer_to_server(full, server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    yield full, port
    server.stop(0).wait()


@pytest.fixture
async def store(etcd: tuple[FullEtcd, int]) -> AsyncIterator[EtcdStore]:
    opened = EtcdStore(EtcdSettings((f"127.0.0.1:{etcd[1]}",), timeout_s=20), "/themis")
    yield opened
    await opened.close()


async def test_a_full_etcd_can_be_read(store: EtcdStore) -> None:
    assert await store.get("/a") == Value(b"1", 5)
    assert (await store.list("/b")).revision == 7


async def test_a_rejected_change_is_distinguished_from_an_applied_one(
    etcd: tuple[FullEtcd, int], store: EtcdStore
) -> None:
    await store.get("/a")
    with pytest.raises(ThemisServerError, match="database space exceeded") as refused:
        await store.put("/a", b"2")
    etcd[0].last_change = 6
    with pytest.raises(ThemisServerError, match="database space exceeded") as unknown:
        await store.put("/a", b"2")

    assert refused.value.code == ErrorCode.METADATA_UNAVAILABLE
    assert unknown.value.code == ErrorCode.OUTCOME_UNKNOWN


@pytest.mark.parametrize(
    ("code", "detail", "means"),
    [
        # The member that notices it has made the change.
        ("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded", ErrorCode.OUTCOME_UNKNOWN),
        ("INTERNAL", "stream terminated by RST_STREAM", ErrorCode.OUTCOME_UNKNOWN),
        ("UNAVAILABLE", "etcdserver: request timed out", ErrorCode.OUTCOME_UNKNOWN),
        ("RESOURCE_EXHAUSTED", "etcdserver: too many requests", ErrorCode.METADATA_UNAVAILABLE),
        ("RESOURCE_EXHAUSTED", "grpc: received message larger than max (9 vs. 8)", ErrorCode.METADATA_UNAVAILABLE),
        ("INVALID_ARGUMENT", "etcdserver: too many operations in txn request", ErrorCode.METADATA_UNAVAILABLE),
        ("PERMISSION_DENIED", "etcdserver: permission denied", ErrorCode.METADATA_UNAVAILABLE),
    ],
)
async def test_a_possibly_applied_change_has_an_unknown_outcome(
    etcd: tuple[FullEtcd, int], store: EtcdStore, code: str, detail: str, means: ErrorCode
) -> None:
    etcd[0].refusal = (grpc.StatusCode[code], detail)

    with pytest.raises(ThemisServerError) as raised:
        await store.put("/a", b"2")

    assert raised.value.code == means
