"""A build goes in steps of about the same few milliseconds, whatever a document costs."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable

import pytest

from server.tests.unit.inprocess import SHARDS, InProcess, prefix
from server.tests.unit.inprocess_cluster import put
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine.commands.command import BackfillIndex
from themis_server.statemachine.contents.indexes import BackfillProgress

pytestmark = pytest.mark.medium

_DOCUMENTS = 8000
_DOCUMENT = b'{"a":1,"b":2,"ten":[0,1,2,3,4,5,6,7,8,9]}'
_ANY_STEP_S = 0.0002


class _Builder:
    """A node with documents, on which each costs as much as a test says."""

    def __init__(self) -> None:
        self._cpu_s = 0.0
        self._document_s = 0.0
        self._taken: list[int] = []
        self.sizes = StepSizes(lambda: self._cpu_s)
        self.node = InProcess()
        self.node.stepping = lambda command, step: self.sizes.timed(command, lambda: self._spend(step))

    def _spend(self, step: Callable[[], BackfillProgress]) -> BackfillProgress:
        filled = step()
        self._taken.append(filled.entities)
        self._cpu_s += _ANY_STEP_S + filled.entities * self._document_s
        return filled

    async def fill(self) -> None:
        self.collection = await self.node.catalog.ensure(prefix(), 5)
        self._indexing = IndexBuilder(self.node.replicas, self.node.catalog, self.sizes)
        for first in range(0, _DOCUMENTS, 100):
            await asyncio.gather(*[put(self.node, number, _DOCUMENT) for number in range(first, first + 100)])

    async def build(self, field: str, document_s: float) -> list[int]:
        """Return how many documents each step took."""
        self._document_s, self._taken = document_s, []
        wanted = IndexRecord(number=0, name=field[0], type="persistent", fields=(field,), sparse=False, created_ms=0)
        await indexes.create(self.node.catalog, self.collection, wanted, lambda _: NO_EXTRAS)
        while [steps async for steps in self._indexing.steps()]:
            pass
        assert sum(self._taken) == _DOCUMENTS
        return self._taken


@pytest.fixture
async def builder() -> AsyncIterator[_Builder]:
    builder = _Builder()
    async with builder.node:
        await builder.fill()
        yield builder


async def test_cheap_documents_are_taken_a_thousand_at_a_time_by_every_index(builder: _Builder) -> None:
    for field in ("a", "b"):
        taken = await builder.build(field, 0.000_001)

        assert max(taken) == 1000
        assert len(taken) <= 4 * SHARDS


@pytest.mark.slow
@pytest.mark.parametrize("document_s", [0.000_01, 0.000_1])
async def test_steps_over_costly_documents_are_as_long_as_any_also_after_cheap_ones(
    builder: _Builder, document_s: float
) -> None:
    await builder.build("a", 0.000_001)

    taken = await builder.build("b", document_s)

    assert max(taken) * document_s <= 0.003
    assert sum(taken) * document_s / len(taken) > 0.002


@pytest.mark.slow
async def test_a_step_stores_a_thousand_entries_however_fast_they_are_made(builder: _Builder) -> None:
    assert max(await builder.build("ten[*]", 0.000_001)) == 100


async def test_a_build_goes_on_where_one_document_takes_longer_than_a_step_should(builder: _Builder) -> None:
    first, *others = await builder.build("a", 1.0)

    assert (first, max(others)) == (16, 4)


async def test_step_sizes_of_finished_builds_are_dropped(builder: _Builder) -> None:
    await builder.build("a", 0.000_001)

    assert builder.sizes.next_step(builder.collection.id, 1) == StepSizes().next_step(builder.collection.id, 1)


def test_the_few_documents_that_a_shard_ends_with_do_not_shrink_the_steps_of_others() -> None:
    sizes = StepSizes(lambda: 0.0)
    sizes.timed(BackfillIndex(1, 1, 1000), lambda: BackfillProgress(1000, 1000))

    sizes.timed(BackfillIndex(1, 1, 1000), lambda: BackfillProgress(3, 3))

    assert sizes.next_step(1, 1) == BackfillIndex(1, 1, 1000)
