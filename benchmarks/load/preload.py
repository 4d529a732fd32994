"""Preloads a server with the benchmark documents."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from benchmarks.load.documents import batch_put_bodies
from benchmarks.servers import ServerError, ask

BATCH = 1000


class _Item(msgspec.Struct):
    urn: str
    version: int | None = None
    doc: dict[str, Any] | None = None
    error: dict[str, Any] | None = None


class _Response(msgspec.Struct):
    items: list[_Item]


_decode = msgspec.json.Decoder(_Response).decode


def fill(port: int, keys: Sequence[str], authorization: str = "", ca: str = "") -> None:
    """Store a document under every key.

    Raises:
        ServerError: An entity was not stored.
    """
    for body in batch_put_bodies(keys, BATCH):
        check_batch(*ask(port, "POST", "/batch/put", body, authorization=authorization, ca=ca))


def check_batch(status: int, body: bytes) -> _Response:
    """Read a batch's answer; raises `ServerError` if any item of it failed."""
    if status != 200:
        raise ServerError(f"a batch returned {status}: {body[:300]!r}")
    answer = _decode(body)
    failed = [item for item in answer.items if item.version is None]
    if failed:
        raise ServerError(f"{len(failed)} of {len(answer.items)} items failed, the first with {failed[0]}")
    return answer
