"""The soak's open loop keeps sending during an outage, counts what is missed, and finds a lost write."""

from __future__ import annotations

import asyncio

from robustness.soak.availability_report import EventLoss
from robustness.soak.open_loop import OpenLoop, RequestOutcome
from themis import ThemisError


class StalledCollection:
    """Acknowledges nothing until 20 writes are waiting, and refuses the first."""

    def __init__(self) -> None:
        self.documents: dict[str, object] = {}
        self.recovered = asyncio.Event()
        self._writes = 0

    async def put(self, key: str, document: object) -> None:
        self._writes += 1
        if self._writes == 1:
            raise ThemisError("refused")
        if self._writes == 21:
            self.recovered.set()
        await self.recovered.wait()
        self.documents[key] = document

    async def get(self, key: str) -> object:
        return self.documents.get(key)

    async def get_many(self, keys: list[str]) -> list[object]:
        return list(map(self.documents.get, keys))


async def test_requests_do_not_wait_for_each_other_and_acknowledged_writes_are_verified() -> None:
    load, collection = OpenLoop(1000), StalledCollection()

    outcomes = await load.send(collection, collection.recovered)

    assert [one.at_s for one in outcomes if one.error] == [0]
    assert outcomes[1].latency_s > 0.018, "it waited for the 19 after it"
    assert (await load.verify(collection)).passed
    key, _ = collection.documents.popitem()
    assert (await load.verify(collection)).problems == (f"the acknowledged write of {key} is lost",)


def test_late_and_failed_requests_count_once_each() -> None:
    seen = [(0.1, ""), (1.0, ""), (1.01, ""), (0.1, "refused"), (30, "timed out")]

    loss = EventLoss.of([RequestOutcome(0, took_s, True, error) for took_s, error in seen], rate_per_s=2, repeats=3)

    assert (loss.requests, loss.late, loss.failed, loss.seconds_lost) == (5, 1, 2, 0.5)
