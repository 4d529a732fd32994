"""Exactly the documents that are due expire, whatever else is in the index."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta, timezone
from typing import Any

import orjson
import pytest
from prometheus_client import Counter

from server.tests.unit.inprocess import InProcess, prefix
from server.tests.unit.inprocess_cluster import put
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.background import ttl
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine import rules
from themis_server.storage import keys, values

_NOW = datetime(2031, 11, 20, 12, tzinfo=UTC)
_MANY = range(150)


def _at(seconds: float, offset_hours: int = 0) -> str:
    return (_NOW + timedelta(seconds=seconds)).astimezone(timezone(timedelta(hours=offset_hours))).isoformat()


_DUE: list[Any] = [
    *[-1, 0, 1.5, _NOW.timestamp()],
    *["2020", "2031-11-20", "2031-11-20 11:59", " 2031-01-01", "+002031-01-01", "2031-9-5", "2031-11-3", "2031Z"],
    *[_at(0), _at(-1, 14), _at(-1, -12), "2031-11-20T12:00:00Z", "2020-01-01T00:00:00." + "1" * 2000],
    *[_at(-n) for n in _MANY],
    *[(int(_NOW.timestamp()) - ago) * unit for ago in (0, 10**8) for unit in (10**3, 10**6, 10**9)],
]
_STAYING: dict[str, list[Any]] = {
    "one text": ["" for _ in _MANY],
    "different texts": [f"0000-00-{n}" for n in _MANY] + [f"2031-11-2{n}x" for n in _MANY],
    "long texts": [f"{'!' * 2000}{n}" for n in _MANY] + ["\0", "!\0\1", "1" + "é" * 600],
    "short numbers as text": [str(n) for n in _MANY] + ["12-05-30", "1700000000"],
    "later in a zone behind": [_at(n + 1, -12) for n in _MANY],
    "later": [_at(n + 1) for n in _MANY] + [_at(3600 * n + 1) for n in _MANY] + [_NOW.timestamp() + 1, "2031-12-1"],
    "later in finer units": [(int(_NOW.timestamp()) + 1) * unit for unit in (10**3, 10**6, 10**9)],
    "never": [2**32, 253402300799, 10**12 - 1, 10**12, 10**13 - 1, 10**15, 2**53 - 1, 10**18, 2**63 - 1, 1e308],
    "other types": [value for value in (None, False, True, [1], {"a": 1}) for _ in range(30)],
}


async def _expire(moments: Sequence[Any], *hours: int) -> tuple[list[list[Any]], int]:
    """Return what is left at each of some hours from now, and how many steps the last sweep took."""
    node = InProcess()
    async with node:
        collection = await node.catalog.ensure(prefix(), 5)
        await asyncio.gather(*[put(node, n, orjson.dumps({"n": n, "at": at})) for n, at in enumerate(moments)])
        wanted = IndexRecord(number=0, name="at", type="ttl", fields=("at",), sparse=True, created_ms=0)
        await indexes.create(node.catalog, collection, wanted, lambda _: NO_EXTRAS)
        indexing = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
        while [steps async for steps in indexing.steps()]:
            pass
        writer = ExpiryWriter(node.gateway, node.clock, Counter("ttl_refused", "", registry=None))
        sweeper, left, steps = ttl.TtlSweeper(node.replicas, node.catalog, writer.delete), [], 0
        for hour in hours:
            steps = 1
            while await sweeper.run_once(int(_NOW.timestamp() + 3600 * hour) * 1000):
                steps += 1
                assert steps < len(moments)
            documents = [
                orjson.loads(values.document_of(stored))
                for replica in node.replicas.by_shard.values()
                for _, stored in replica.engine.scan(*keys.entity_range(replica.group, collection.id))
            ]
            left.append([one["at"] for one in sorted(documents, key=lambda one: one["n"])])
        return left, steps


@pytest.fixture(autouse=True)
def short_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ttl, "_STEP_ENTRIES", 4)


@pytest.mark.medium
@pytest.mark.parametrize("kind", _STAYING)
async def test_what_is_due_goes_behind_any_number_of_values_that_stay(kind: str) -> None:
    left, _ = await _expire([*_STAYING[kind], *_DUE], 0)

    assert left == [_STAYING[kind]]


async def test_what_a_sweep_has_skipped_goes_when_its_time_comes() -> None:
    moments = [_at(1800, -12), _at(5400, 9), _at(86400 * 50)]

    left, _ = await _expire(moments, 0, 1, 2, 24 * 51)

    assert left == [moments, moments[1:], moments[2:], []]


async def test_equal_values_and_later_days_are_skipped_at_once() -> None:
    _, steps = await _expire(["" for _ in _MANY] + [_at(86400 * 9 + n) for n in _MANY], 0)

    assert steps == 1


async def test_finer_units_stay_until_the_upgrade_is_finalized(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ttl, "FINER_TTL_UNITS", rules.NEWEST + 1)
    seconds = int(_NOW.timestamp()) - 1

    left, _ = await _expire([seconds, seconds * 1000], 0)

    assert left == [[seconds * 1000]]
