"""Temporary files never take the disk space that the node needs for writes."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from themis_server.coordinator.spill_quota import SpillQuota
from themis_server.errors import ThemisServerError
from themis_server.observability.instruments import Instruments


def test_a_query_may_not_spill_near_the_reserve_of_the_disk(tmp_path: Path) -> None:
    quota = SpillQuota(1 << 60, tmp_path, shutil.disk_usage(tmp_path).total, Instruments("0.4.0"))

    with pytest.raises(ThemisServerError, match="data disk is nearly full"):
        quota.reserve("query", 1, 1)
