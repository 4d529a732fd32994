"""An open-loop client: requests start on schedule whether or not earlier ones have returned.

Latency counts from the scheduled time, so a stall cannot hide the requests that it delays (coordinated omission).
"""

from __future__ import annotations

import asyncio
import random
import uuid
from typing import Any, Final

import msgspec

from robustness.checkers import Verdict, verdict
from themis import AsyncDocumentCollection, ThemisError

LATENCY_S_MAX: Final = 1.0


class RequestOutcome(msgspec.Struct, frozen=True):
    """One SDK call, with all its retries."""

    at_s: float
    latency_s: float
    is_write: bool
    error: str = ""

    @property
    def is_missed(self) -> bool:
        """Whether it counts against availability."""
        return bool(self.error) or self.latency_s > LATENCY_S_MAX


class OpenLoop:
    """Alternates between writing a new document of 1 KB and a strong read of an acknowledged one."""

    def __init__(self, rate_per_s: float) -> None:
        self.rate_per_s = rate_per_s
        self._acknowledged: list[str] = []
        self._problems: list[str] = []

    async def send(self, collection: AsyncDocumentCollection[Any], stop: asyncio.Event) -> list[RequestOutcome]:
        """Send until `stop` is set, and wait for all responses."""
        now_s = asyncio.get_running_loop().time
        began_s = now_s()

        async def timed(number: int) -> RequestOutcome:
            at_s, is_write, failure = number / self.rate_per_s, number % 2 == 0 or not self._acknowledged, ""
            try:
                await (self._write(collection) if is_write else self._read(collection))
            except ThemisError as error:
                failure = repr(error)
            return RequestOutcome(at_s, now_s() - began_s - at_s, is_write, failure)

        requests: list[asyncio.Task[RequestOutcome]] = []
        while not stop.is_set():
            await asyncio.sleep(began_s + len(requests) / self.rate_per_s - now_s())
            due = int((now_s() - began_s) * self.rate_per_s) + 1
            requests += [asyncio.create_task(timed(number)) for number in range(len(requests), due)]
        return await asyncio.gather(*requests)

    async def saturate(self, collection: AsyncDocumentCollection[Any], callers: int, stop: asyncio.Event) -> Verdict:
        """Keep `callers` calls in flight until `stop` is set. They may be late, but must not fail."""
        failures: list[str] = []

        async def caller() -> int:
            calls = 0
            while not stop.is_set():
                try:
                    await (self._read(collection) if calls % 2 and self._acknowledged else self._write(collection))
                except ThemisError as error:
                    failures.append(repr(error))
                calls += 1
            return calls

        total = sum(await asyncio.gather(*[caller() for _ in range(callers)]))
        return verdict(f"{callers} calls in flight", failures, total)

    async def verify(self, collection: AsyncDocumentCollection[Any]) -> Verdict:
        """Judge the reads since the last call, and read back every write that was ever acknowledged."""
        problems, self._problems = self._problems, []
        stored = zip(self._acknowledged, await collection.get_many(self._acknowledged), strict=True)
        problems += [f"the acknowledged write of {key} is lost" for key, found in stored if not _is_intact(key, found)]
        return verdict("acknowledged writes", problems, len(self._acknowledged))

    async def _write(self, collection: AsyncDocumentCollection[Any]) -> None:
        key = str(uuid.uuid4())
        await collection.put(key, _document(key))
        self._acknowledged.append(key)

    async def _read(self, collection: AsyncDocumentCollection[Any]) -> None:
        # Not a recent key: during an outage, those are all in the shards that still work.
        key = random.choice(self._acknowledged)
        if not _is_intact(key, await collection.get(key)):
            self._problems.append(f"a read missed the acknowledged write of {key}")


def _document(key: str) -> dict[str, str]:
    return {"text": key * 28}


def _is_intact(key: str, found: dict[str, Any] | None) -> bool:
    return found is not None and {name: found[name] for name in found.keys() - {"_key", "_rev"}} == _document(key)
