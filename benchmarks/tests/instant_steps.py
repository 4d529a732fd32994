"""Runs the steps of the capacity scenario without a cluster."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import MagicMock, Mock

import pytest

from benchmarks.capacity.operations import CapacityOperations
from benchmarks.capacity.steady_client import ClientReport
from benchmarks.capacity.steps import NodeUsage, StepResult
from benchmarks.scenarios import capacity


def mock_operations(monkeypatch: pytest.MonkeyPatch, scratch: Path) -> Mock:
    """Let each step process 3 GB in half an hour, and return the operations."""

    def measure(name, work, *_):
        return StepResult(name, 1800, work(), ClientReport(writes_ms=[1]), NodeUsage(900, 300, 9e9), 1 << 30, 3 * 10**9)

    operations = Mock(**{f"{name}.return_value": 3 * 10**9 for name in vars(CapacityOperations) if name[0] != "_"})
    monkeypatch.setattr(capacity, "CapacityOperations", lambda *_: operations)
    monkeypatch.setattr(capacity, "StepMeter", lambda *_: Mock(measure=measure))
    monkeypatch.setattr(capacity, "steady_client", MagicMock())
    (scratch / "backups").mkdir()
    return operations
