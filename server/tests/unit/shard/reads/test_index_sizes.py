"""The measured and estimated sizes of an index, compared with the rows in storage."""

from __future__ import annotations

import asyncio
from random import Random

import orjson
import pytest

from server.tests.unit.inprocess import InProcess, prefix
from server.tests.unit.inprocess_cluster import put
from themis_server.clock import ManualClock
from themis_server.indexes import segments
from themis_server.indexes.fulltext.inverted_index import TextFormat
from themis_server.indexes.vector.vector_segment import VectorFormat
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.reads import index_sizes
from themis_server.shard.reads.index_sizes import IndexPart, IndexSizes
from themis_server.statemachine.commands.command import SetOwnership, encode_command
from themis_server.storage import keys, values
from themis_server.storage.ownership import Ownership

pytestmark = pytest.mark.medium


@pytest.mark.parametrize(("scanned_max", "tolerance"), [(index_sizes.SCANNED_MAX, 0), (1500, 0.1)])
async def test_the_size_follows_the_stored_entries(
    monkeypatch: pytest.MonkeyPatch, scanned_max: int, tolerance: float
) -> None:
    monkeypatch.setattr(index_sizes, "SCANNED_MAX", scanned_max)
    monkeypatch.setattr(index_sizes, "_SAMPLE_DOCUMENTS", 64)
    async with InProcess() as node:
        collection = await node.catalog.ensure(prefix(), 5)
        sizes = IndexSizes(node.state.snapshot, ManualClock())

        async def write(numbers: range) -> None:
            """Later documents have more entries, so the first ones are no fair sample."""
            await asyncio.gather(*[put(node, n, orjson.dumps({"tags": [*range(n // 10)]})) for n in numbers])

        async def measure() -> tuple[int, int]:
            replicas = node.replicas.by_group.values()
            tasks = [task for replica in replicas if (task := sizes.refresh(replica, part))]
            await asyncio.gather(*tasks)
            return sum([sizes.size(replica, part) or 0 for replica in replicas]), len(tasks)

        def stored() -> int:
            ranges = [keys.entries_range(group, collection.id) for group in node.replicas.by_group]
            return sum([len(key) + len(value) for one in ranges for key, value in node.state.scan(*one)])

        await write(range(400))
        definition = IndexRecord(0, "tags", "persistent", ("tags[*]",), sparse=False, created_ms=0)
        record = await indexes.create(node.catalog, collection, definition, lambda _: NO_EXTRAS)
        part = IndexPart(collection.id, "app", record.index)
        predicted, _ = await measure()
        builder = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
        while [group async for group in builder.steps()]:
            pass
        built, _ = await measure()
        assert predicted == pytest.approx(stored(), rel=0.1)
        assert built == pytest.approx(stored(), rel=tolerance)

        await write(range(400, 404))
        extrapolated, measurements = await measure()
        assert (extrapolated > built, measurements) == (True, 0)
        await write(range(404, 520))
        assert (await measure())[0] == pytest.approx(stored(), rel=tolerance)


@pytest.mark.parametrize(
    ("form", "field", "dimensions", "tolerance"),
    [(VectorFormat(["64:embedding"]), "embedding", 64, 0.02), (TextFormat(["text_en:text"]), "text", 0, 0.3)],
)
def test_the_estimate_of_a_search_index_is_near_its_segment(form, field, dimensions, tolerance):
    random, words = Random(1), [f"word{n}" for n in range(1000)]
    documents = [{"text": " ".join(random.choices(words, k=50)), "embedding": [n] * 64} for n in range(300)] + [{}] * 99
    stored = [values.pack(1, orjson.dumps(document)) for document in documents]
    out = segments.MemoryWriter()
    segments.build(
        form, [[(n.to_bytes(segments.KEY_BYTES), one) for n, one in enumerate(stored)]], segments.NO_KEYS, out
    )
    estimate = sum(index_sizes.size_in_segments((field,), dimensions, one) for one in stored)
    positions = 0 if dimensions else 4 * 50 * 300  # which do not count as usage
    assert estimate == pytest.approx(sum(map(len, out.sections)) - positions, rel=tolerance)


async def test_a_few_long_values_count_exactly_and_only_in_the_shard_that_owns_them(monkeypatch):
    monkeypatch.setattr(index_sizes, "_SAMPLE_DOCUMENTS", 32)
    async with InProcess() as node:
        collection, sizes = await node.catalog.ensure(prefix(), 5), IndexSizes(node.state.snapshot, ManualClock())
        texts = ["x" * (5 if n % 37 else 5000) for n in range(300)]
        await asyncio.gather(*[put(node, n, orjson.dumps({"t": text})) for n, text in enumerate(texts)])
        definition = IndexRecord(0, "t", "persistent", ("t",), sparse=False, created_ms=0)
        index = (await indexes.create(node.catalog, collection, definition, lambda _: NO_EXTRAS)).index
        while [one async for one in IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0)).steps()]:
            pass
        replicas = list(node.replicas.by_shard.values())

        async def measure(kind):
            part = IndexPart(collection.id, "app", index, kind)
            await asyncio.gather(*filter(None, [sizes.refresh(replica, part) for replica in replicas]))
            return sum([sizes.size(replica, part) for replica in replicas])

        assert await measure("segments") == sum([56 + len(orjson.dumps(text)) for text in texts])
        whole = await measure("entries")
        for replica in replicas:
            await replica.propose(encode_command(SetOwnership(Ownership(2, 2, ((0, 2**63),), has_foreign_rows=True))))
        owned = [row for one in replicas for row in one.engine.scan(*keys.entries_range(one.group, collection.id))]
        assert 0 < await measure("entries") == sum([len(key + value) for key, value in owned]) < whole
