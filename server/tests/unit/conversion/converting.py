"""A tenant with constraints and points on in-process nodes, and the means to convert it step by step."""

from __future__ import annotations

from prometheus_client import Counter

from server.tests.unit.gateway.index_steps import UniqueSteps
from server.tests.unit.gateway.references import CASCADE, Shop, foreign_key
from server.tests.unit.inprocess import InProcess
from themis_server.conversion.converter import Converter
from themis_server.conversion.records import ConversionRecords
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter, SeriesInput
from themis_server.maintenance.min_version import MinVersion
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.timeseries.json_input import parse_points

PEOPLE = {f"p{n}": {"email": f"{n}@example.com"} for n in range(12)}
ORDERS = {f"o{n}": {"person": f"p{n % 3}"} for n in range(9)}
POINTS = {host: [3, 2] for host in "abcdef"}


class _NoDrain:
    """As if no node responded: nothing may depend on the drain."""

    async def wait(self, *_: object) -> None:
        pass


async def _no_search_indexes(*_: object) -> dict:
    return {}


class Tenant(Shop):
    """The namespace `app`, through one node. `cluster` are the nodes that learn of changes."""

    def __init__(self, node: InProcess, *cluster: InProcess) -> None:
        super().__init__(node, *cluster)
        gateway = node.gateway
        self.records = ConversionRecords(node.catalog, node.store, gateway.placement, node.clock)
        self.informed = list(self._nodes)
        self.versions = versions = MinVersion(node.shards, self._change)
        self.converter = Converter(
            gateway, node.changes, self.records, versions, _NoDrain(), _no_search_indexes, node.clock
        )
        self._unique = UniqueSteps(node)

    async def _change(self, transition):
        topology = transition(self.node.topology.current)
        for node in self.informed:
            node.topology.update(topology)
        return topology

    @property
    def state(self) -> str:
        return self.node.catalog.namespace("app").record.conversion.state

    async def fill(self) -> None:
        await self.define("orders", foreign_key("person", "people", CASCADE), schema={"required": ["person"]})
        unique = IndexRecord(0, "email", "persistent", ("email",), False, 5, uniqueness=Uniqueness.RELEASING)
        await indexes.create(self.node.catalog, await self.collection("people"), unique, lambda _: NO_EXTRAS)
        await self.build_indexes()
        for name, rows in (("people", PEOPLE), ("orders", ORDERS)):
            assert not await self.batch({f"{name}/{key}": row for key, row in rows.items()})
        await self.append([1, 2])
        await self.append([3])  # overrides the first point

    async def append(self, values: list[int]) -> None:
        points = parse_points(list(range(1, len(values) + 1)), "ms", {"n": values})
        writer = PointWriter(self.node.gateway, self.node.clock, Counter("points_dropped", "", registry=None))
        await writer.append_input(BACKGROUND, "app", "cpu", [SeriesInput({"host": host}, points) for host in POINTS])

    async def contents(self) -> tuple[dict, dict, dict]:
        series, _ = await PointReader(self.node.gateway, self.node.shards).read(BACKGROUND, "app", "cpu", {})
        points = {one.tags["host"]: one.points.fields["n"].values.tolist() for one in series}
        return await self.rows("people"), await self.rows("orders"), points

    async def build_indexes(self) -> None:
        await super().build_indexes()
        while await self._unique.run_once():
            pass

    async def run(self, until: str = "done") -> None:
        for _ in range(10):
            if self.state == until:
                return
            await self.converter.step("app")
            await self.build_indexes()
        raise AssertionError(f"the conversion stays {self.state}")

    async def convert(self, mode: str, until: str = "done") -> None:
        await self.node.catalog.confirm_all()
        await self.records.start("app", mode)
        await self.run(until)
