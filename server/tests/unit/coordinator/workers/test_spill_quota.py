"""Temporary files never take the disk space that the node needs for writes."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from server.tests.unit.coordinator import database
from server.tests.unit.inprocess import InProcess
from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.errors import ThemisServerError
from themis_server.observability.instruments import Instruments
from themis_server.worker.protocol.messages import ErrorReply, ReserveSpill


def test_a_query_may_not_spill_near_the_reserve_of_the_disk(tmp_path: Path) -> None:
    quota = SpillQuota(1 << 60, tmp_path, shutil.disk_usage(tmp_path).total, Instruments("0.4.0"))

    with pytest.raises(ThemisServerError, match="data disk is nearly full"):
        quota.reserve("query", 1, 1)


@pytest.fixture
async def node():
    async with InProcess() as started:
        yield started


async def test_only_a_writers_removal_spills_into_the_reserve(
    node: InProcess, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    quota = SpillQuota(1 << 60, tmp_path, shutil.disk_usage(tmp_path).total, Instruments("0.4.0"))
    monkeypatch.setattr(database, "SpillQuota", lambda *_: quota)
    service = database.data_service(node, node.gateway)

    async def is_refused(*, only_removes: bool) -> bool:
        return isinstance(await service.serve(ReserveSpill(1, 1, 1, only_removes)), ErrorReply)

    assert await is_refused(only_removes=False)
    assert not await is_refused(only_removes=True)
    monkeypatch.setattr(
        type(node.gateway.access), "allows", lambda _self, _principal, role, _namespace: role == "reader"
    )
    assert await is_refused(only_removes=True)
