"""The demo stops its nodes in order, whoever tells it to and whoever still listens."""

from __future__ import annotations

import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tools.cluster import forming
from tools.cluster.state import ClusterError, ClusterState
from tools.demo import __main__ as demo


@pytest.fixture(autouse=True)
def handlers() -> Iterator[None]:
    """Give the signals back to the tests that follow; meanwhile none ends this process."""
    numbers = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
    before = [
        signal.signal(number, signal.SIG_DFL if number is signal.SIGHUP else signal.SIG_IGN) for number in numbers
    ]
    yield
    for number, handler in zip(numbers, before, strict=True):
        signal.signal(number, handler)


def main_on(monkeypatch: pytest.MonkeyPatch, number: signal.Signals) -> int:
    """Return the status of a demo that gets a signal while its node runs."""

    def run(*_arguments: Any, **_flags: Any) -> int:
        signal.raise_signal(number)
        return 0

    monkeypatch.setattr(demo, "_run", run)
    return demo.main(["--data", "x", "--port", "1"])


def test_sigterm_stops_a_demo_in_the_background_which_ignores_ctrl_c(monkeypatch: pytest.MonkeyPatch) -> None:
    assert main_on(monkeypatch, signal.SIGTERM) == 130


def test_a_closed_terminal_stops_the_demo_and_says_so_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    """The shell says it and then the kernel, which must not cut the node's stop short."""
    assert main_on(monkeypatch, signal.SIGHUP) == 130
    signal.raise_signal(signal.SIGHUP)


def test_a_demo_under_nohup_outlives_its_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    signal.signal(signal.SIGHUP, signal.SIG_IGN)

    assert main_on(monkeypatch, signal.SIGHUP) == 0


class ClosedPipe:
    """Standard output after `| head` has ended."""

    def write(self, _text: str) -> int:
        raise BrokenPipeError

    def flush(self) -> None:
        raise BrokenPipeError


def test_a_cluster_is_stopped_although_nobody_reads_the_output(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    stopped: list[str] = []

    def up(plan: forming.Plan, _say: object) -> ClusterState:
        made = ClusterState(dir=str(plan.directory), nodes=[])
        made.save()
        return made

    monkeypatch.setattr(forming, "up", up)
    monkeypatch.setattr(forming, "stop_all", lambda cluster: stopped.append(cluster.dir))
    monkeypatch.setattr(sys, "stdout", ClosedPipe())

    assert demo.main(["--data", str(tmp_path), "--port", "1", "--nodes", "3"]) == 141

    assert stopped == [str(tmp_path)]


def test_a_cluster_that_is_not_made_says_why(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def up(_plan: forming.Plan, _say: object) -> ClusterState:
        raise ClusterError("port 8081 cannot be used")

    monkeypatch.setattr(forming, "up", up)

    assert demo.main(["--data", str(tmp_path), "--port", "1", "--nodes", "3"]) == 1
    assert "port 8081 cannot be used" in capsys.readouterr().err
