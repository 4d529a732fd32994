"""Series are selected through secondary indexes and cached postings, with the results of a scan."""

from __future__ import annotations

from collections.abc import AsyncIterator
from typing import Any

import orjson
import pytest

from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import prefix
from server.tests.unit.series_node import SeriesNode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series import selection
from themis_server.gateway.series.writer import SeriesInput
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.statemachine.commands.command import WriteOp
from themis_server.timeseries.json_input import parse_points
from themis_server.timeseries.tags import identify_series

pytestmark = pytest.mark.medium

CPU = prefix("cpu", model="timeseries").text
SERIES = [{"dc": f"d{n % 2}", "host": f"h{n:02}"} | ({"rack": "r"} if n % 3 else {}) for n in range(30)]


class Fleet(SeriesNode):
    """Counts the documents of series that are read from shards."""

    read = 0

    async def populate(self) -> None:
        series = [SeriesInput(tags, parse_points([1], "ms", {"n": [1]})) for tags in SERIES]
        await self.appending().append_input(BACKGROUND, "app", "cpu", series)
        pages, read_many = self.shards.pages, self.shards.read_many

        async def counted_pages(*arguments: Any) -> Any:
            found = await pages(*arguments)
            self.read += sum([len(page.pairs) for page, _ in found])
            return found

        async def counted_values(*arguments: Any, **options: Any) -> Any:
            found = await read_many(*arguments, **options)
            self.read += sum([value is not None for shard in found.values() for value in shard.values])
            return found

        self.shards.pages, self.shards.read_many = counted_pages, counted_values

    async def index(self, *fields: str, sparse: bool = False, build: bool = True) -> None:
        record = IndexRecord(0, "_".join(fields), "persistent", fields, sparse, 0)
        await indexes.create(self.catalog, await self.collection(CPU), record, lambda _: NO_EXTRAS)
        if build:
            await Shop(self).build_indexes()

    async def change(self, op: WriteOp, tags: dict[str, str], document: Any = None) -> None:
        text = b"" if document is None else orjson.dumps(document)
        await self.entities.write(BACKGROUND, op, CPU, identify_series(tags).uuid, text, None, None)

    async def hosts(self, **tags: list[str]) -> tuple[list[str], int]:
        """Return the hosts with some tags, and how many documents that took."""
        self.read = 0
        return sorted([one["tags"]["host"] for one in await self.find("cpu", tags=tags)]), self.read


@pytest.fixture
async def node() -> AsyncIterator[Fleet]:
    async with Fleet() as started:
        await started.populate()
        yield started


async def test_the_most_selective_index_finds_the_series(node: Fleet) -> None:
    await node.index("dc")
    await node.index("host", "rack")

    assert await node.hosts(dc=["d1"], host=["h03", "h04", "h07", "none"]) == (["h03", "h07"], 3)
    assert await node.hosts(host=["h03", "h04"], rack=["r"]) == (["h04"], 1)
    assert await node.hosts(host=["none"]) == ([], 0)

    await node.change(WriteOp.PATCH, SERIES[3], {"host": "renamed"})
    await node.change(WriteOp.DELETE, SERIES[7])
    assert await node.hosts(host=["h03", "h07", "renamed"]) == (["renamed"], 1)


async def test_an_index_that_may_lack_a_series_is_not_used(node: Fleet, monkeypatch: pytest.MonkeyPatch) -> None:
    await node.index("host", "rack", sparse=True)
    await node.index("rack", "host")
    await node.index("dc")
    await node.index("host", build=False)
    monkeypatch.setattr(selection, "_ENTRIES_MAX", 1)

    assert await node.hosts(host=["h03"], dc=["d1"]) == (["h03"], len(SERIES))


async def test_postings_outlast_appends_and_follow_changes_of_series(
    node: Fleet, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(selection, "CACHED_SERIES_MIN", 2)
    assert [await node.hosts(host=["h04"]) for _ in range(3)] == [(["h04"], read) for read in (30, 30, 0)]
    await node.write("cpu", SERIES[4], [2], n=[2])
    assert await node.hosts(dc=["d1", "d7"], host=["h03", "h04", "h05"], rack=["r"]) == (["h05"], 0)
    assert await node.hosts() == ([tags["host"] for tags in SERIES], 0)
    assert await node.hosts(host=[]) == await node.hosts(other=["h04"]) == ([], 0)

    for change, expected, count in (
        (lambda: node.write("cpu", {"dc": "new", "host": "x"}, [1], n=[1]), ["x"], 31),
        (lambda: node.change(WriteOp.PATCH, SERIES[0], {"dc": "new", "racks": [1]}), ["h00", "x"], 31),
        (lambda: node.change(WriteOp.DELETE, SERIES[0]), ["x"], 30),
    ):
        await change()
        assert (await node.hosts(dc=["new"]))[0] == expected
        assert await node.hosts(dc=["new"]) == (expected, 0)
        everything = await node.hosts()
        assert await node.hosts() == everything
        assert len(everything[0]) == count


async def test_a_series_that_is_created_during_the_scan_is_found_next_time(
    node: Fleet, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(selection, "CACHED_SERIES_MIN", 2)
    await node.hosts()
    pages = node.shards.pages

    async def overtaken(*arguments: Any) -> Any:
        found, node.shards.pages = await pages(*arguments), pages
        await node.write("cpu", {"host": "late"}, [1], n=[1])
        return found

    node.shards.pages = overtaken
    await node.hosts()

    assert (await node.hosts(host=["late"]))[0] == ["late"]


def test_a_batch_has_no_more_combinations_of_tags_than_an_index_looks_up() -> None:
    count, union = selection.unite_filters([{"row": [f"r{n}"], "column": [f"c{n}"]} for n in range(100)])
    assert (count, len(union["row"]), len(union["column"])) == (31, 31, 31)
    assert selection.unite_filters([{"row": ["r"], "column": [f"c{n}"]} for n in range(100)])[0] == 100
