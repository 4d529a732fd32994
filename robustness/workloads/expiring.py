"""Time series and documents that expire. Each has one writer, which therefore knows exactly what must be there."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from robustness.checkers import Verdict, verdict
from robustness.history import Step
from robustness.workloads.callers import MODEL
from robustness.workloads.transactions import Method, TransactionClient
from themis import AsyncThemisClient
from themis_server.polling import poll, stop_after

_HOSTS: Final = [f"host-{number}" for number in range(12)]
_FIRST_MS: Final = 1_767_225_600_000
_STEP_MS: Final = 3_600_000
_PAST, _FUTURE = "2020-01-01T00:00:00Z", "2200-01-01T00:00:00Z"
_POLL_S: Final = 0.2


class PointWorkload:
    """Appends a point to every series, and reads all back. A write that failed is repeated, which changes nothing."""

    def __init__(self, collection: str) -> None:
        self._collection = collection
        self._written = 0
        self._reads = 0
        self._problems: list[str] = []
        self.methods: Mapping[str, Method] = {"append and query points": self._append}

    async def _append(self, client: TransactionClient, _: list[Step]) -> None:
        points, number = client.db.collection(self._collection, model="timeseries"), self._written
        rows = [{"time": _FIRST_MS + number * _STEP_MS, "host": host, "value": number} for host in _HOSTS]
        await points.append_points(rows, tags=["host"])
        self._written += 1
        found = sorted([(one.tags["host"], list(one.values["value"])) for one in await points.query_points()])
        self._reads += 1
        if found != [(host, list(range(self._written))) for host in sorted(_HOSTS)]:
            counts = [(host, len(values)) for host, values in found]
            self._problems.append(f"each of {len(_HOSTS)} series has {self._written} points; a query found {counts}")

    def judge(self) -> Verdict:
        """Every query must have found exactly the points written before it. `checked` counts the queries."""
        return verdict("points", self._problems, self._reads)


class ExpiryWorkload:
    """Writes pairs of documents under a TTL index: one has expired, and one never will."""

    def __init__(self, collection: str) -> None:
        self._collection = collection
        self._written = 0
        self.methods: Mapping[str, Method] = {"put documents that expire": self._put}

    async def open(self, db: AsyncThemisClient) -> None:
        """Create the collection and its index."""
        await db.create_collection(self._collection, MODEL)
        await db.create_index(self._collection, ["seen"], type="ttl", expire_after_s=1, wait=True)

    async def _put(self, client: TransactionClient, _: list[Step]) -> None:
        pair = {f"expired-{self._written}": {"seen": _PAST}, f"kept-{self._written}": {"seen": _FUTURE}}
        (await client.db.batch_put(MODEL, self._collection, pair)).raise_for_errors()
        self._written += 1

    async def judge(self, db: AsyncThemisClient, timeout_s: float) -> Verdict:
        """Wait until the expired documents are gone; the others must all be there. `checked` counts the pairs."""

        async def keys() -> set[str]:
            return {one.key async for one in db.iterate(self._collection)}

        found = await poll(
            keys,
            _POLL_S,
            stop_after(timeout_s),
            until=lambda found: not any(key.startswith("expired") for key in found),
        )
        expired = sorted(key for key in found if key.startswith("expired"))
        lost = sorted({f"kept-{number}" for number in range(self._written)} - found)
        problems = [*(f"{key} is lost" for key in lost), *(f"{key} is there after {timeout_s:g} s" for key in expired)]
        return verdict("expiry", problems, self._written)
