"""Conversions of collections that are large enough to be copied as sorted runs."""

import pytest

from server.tests.unit.conversion.converting import ORDERS, PEOPLE, POINTS, Tenant
from server.tests.unit.inprocess import InProcess, refused
from server.tests.unit.sorted_runs import ingested
from themis_server.conversion import copier
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.loading import run_loader

pytestmark = pytest.mark.medium

__all__ = ["ingested"]


@pytest.fixture
async def tenant(ingested, monkeypatch):
    monkeypatch.setattr(copier, "PAGE_ENTITIES", 2)
    monkeypatch.setattr(run_loader, "BATCH_BYTES", 1000)
    async with InProcess() as node:
        await (tenant := Tenant(node)).fill()
        yield tenant


async def test_all_entities_are_ingested_in_both_directions(tenant, ingested):
    before = await tenant.contents()
    for mode in ("colocated", "hashed"):
        ingested.clear()

        await tenant.convert(mode)

        assert await tenant.contents() == before
        assert sum(ingested) == len(PEOPLE) + len(ORDERS) + len(POINTS)


@pytest.mark.parametrize("is_loaded", [False, True])
async def test_the_copy_goes_on_after_a_failed_batch(tenant, monkeypatch, is_loaded):
    before, load, loads = await tenant.contents(), run_loader.RunLoader.load, []

    async def fail_the_third(*arguments):
        loads.append(arguments)
        if len(loads) != 3 or is_loaded:
            await load(*arguments)
        if len(loads) == 3:
            raise not_ready("lost")

    monkeypatch.setattr(run_loader.RunLoader, "load", fail_the_third)
    await refused(tenant.convert("colocated"), ErrorCode.NOT_READY)
    await tenant.run()

    assert await tenant.contents() == before
