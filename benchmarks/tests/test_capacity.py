"""The capacity scenario notices wrong data, checks the disk first, and keeps its results after a failure."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from benchmarks import clusters, rounds
from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.capacity import mails
from benchmarks.capacity.steady_client import ClientReport
from benchmarks.capacity.steps import StepResult
from benchmarks.scenarios import capacity
from benchmarks.servers import ServerError
from benchmarks.tests.instant_steps import mock_operations


def test_changed_and_lost_documents_are_noticed() -> None:
    stored = {mails.key(number): mails.document(number) for number in (0, 1, 10, 11, 20)}
    collection = SimpleNamespace(count=stored.__len__)
    db = SimpleNamespace(collection=lambda _: collection, batch_get=lambda _model, _name, keys: map(stored.get, keys))
    mails.verify(db, 21, {0, 1})

    stored["m11"]["body"] = stored["m10"]["body"]
    with pytest.raises(ServerError, match="m11 is wrong"):
        mails.verify(db, 21, {0, 1})
    del stored["m11"]
    with pytest.raises(ServerError, match="4 documents instead of 5"):
        mails.verify(db, 21, {0, 1})


def test_a_size_beyond_the_disk_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ServerError, match="lower --megabytes"):
        capacity.run(Bench(rounds.QUICK, tmp_path, tmp_path, 0, 0, megabytes=10**12))


def test_a_failed_step_keeps_the_earlier_results(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def steps(*_):
        yield StepResult("load", 2, 100_000_000, ClientReport(writes_ms=[1]))
        raise ServerError("the groups are wrong")

    monkeypatch.setattr(clusters, "running", lambda *_, **__: nullcontext())
    monkeypatch.setattr(capacity, "_steps", steps)

    with pytest.raises(IncompleteRunError, match="the groups are wrong") as raised:
        capacity.run(Bench(rounds.QUICK, tmp_path, tmp_path, 0, 0, megabytes=1))

    assert (raised.value.figures[0].value, raised.value.figures[0].verdict) == (50, "met")


def step_names(folder: Path, only: str = "") -> Iterator[str]:
    return (one.name for one in capacity._steps(Bench(rounds.QUICK, folder, folder, 0, 0, only=only), Mock(), 0))


def test_the_steps_after_a_failed_rebalance_still_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    mock_operations(monkeypatch, tmp_path).rebalance.side_effect = [ServerError("stuck"), 0]
    names: list[str] = []

    with pytest.raises(ServerError, match="rebalance, fast: stuck"):
        names.extend(step_names(tmp_path))

    assert "rebalance, fast" not in names
    assert names[-1] == "replace a node"


@pytest.mark.parametrize(
    ("only", "expected"),
    [("restore", ["backup", "drop", "restore"]), ("fast|replace", ["rebalance, fast", "replace a node"]), ("load", [])],
)
def test_a_selected_step_runs_with_those_it_needs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, only: str, expected: list[str]
) -> None:
    mock_operations(monkeypatch, tmp_path)

    assert list(step_names(tmp_path, only)) == ["load", *expected]
