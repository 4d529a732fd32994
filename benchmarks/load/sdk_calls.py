"""Concurrent calls for single entities through one asyncio client."""

from __future__ import annotations

import asyncio
import json
import statistics
import time
from collections.abc import Sequence
from random import Random
from typing import NamedTuple

import uvloop

from benchmarks.load import documents
from benchmarks.servers import ServerError
from themis import AsyncThemisClient, TlsOptions
from themis.transport import Response
from themis.transport.coalescing import CoalescingStreamTransport
from themis.transport.multiplex import Batch


class Throughput(NamedTuple):
    """What a load has completed."""

    operations: int
    requests: int
    duration_s: float
    p99_ms: float


class _CountingTransport(CoalescingStreamTransport):
    """The default transport, which also counts the HTTP requests that it saves."""

    saved_requests = 0

    async def asend_batch(self, batch: Batch) -> Response:
        """Count a batch, and send it."""
        self.saved_requests += len(batch.waiting) - 1
        return await super().asend_batch(batch)


class SdkLoad:
    """A client that keeps its connections between rounds."""

    def __init__(self, endpoints: Sequence[str], token: str, ca: str, keys: Sequence[str]) -> None:
        self._runner = asyncio.Runner(loop_factory=uvloop.new_event_loop)
        self._transport = _CountingTransport(tls=TlsOptions(ca), pool_size=64, connect_timeout_s=5)
        self._client = AsyncThemisClient(endpoints, "bench", token=token, transport=self._transport)
        self._entities = [(key, json.loads(documents.document(index))) for index, key in enumerate(keys)]

    def run(self, callers: int, write_share: float, duration_s: float, seed: int) -> Throughput:
        """Have each caller make one call after another. Any failed call or wrong document raises an error."""
        chance, began_s, latencies_s = Random(seed), time.monotonic(), list[float]()
        self._transport.saved_requests = 0

        async def caller() -> None:
            while (called_s := time.monotonic()) < began_s + duration_s:
                key, document = chance.choice(self._entities)
                if chance.random() < write_share:
                    await self._client.put("document", "people", key, document)
                elif await self._client.get("document", "people", key) != document:
                    raise ServerError(f"the document {key} is not the one that was written")
                latencies_s.append(time.monotonic() - called_s)

        async def all_callers() -> None:
            await asyncio.gather(*[caller() for _ in range(callers)])

        self._runner.run(all_callers())
        elapsed_s, count = time.monotonic() - began_s, len(latencies_s)
        p99_ms = 1000 * statistics.quantiles(latencies_s, n=100, method="inclusive")[-1]
        return Throughput(count, count - self._transport.saved_requests, elapsed_s, p99_ms)

    def close(self) -> None:
        """Close the client and its event loop."""
        with self._runner:
            self._runner.run(self._client.aclose())
