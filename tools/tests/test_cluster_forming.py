"""A cluster is formed once: what was cut off before it was whole is ended, and made anew."""

from __future__ import annotations

import shutil
import socket
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from tools import ports
from tools.cluster import forming, process
from tools.cluster.__main__ import main, parser
from tools.cluster.state import ClusterError, NodeState, load


@pytest.fixture
def plan(tmp_path: Path) -> forming.Plan:
    return forming.Plan(directory=tmp_path / "cluster", nodes=1, base_port=ports.block())


@pytest.fixture(autouse=True)
def sleepers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let nodes be processes that do nothing, and are whole at once."""

    def spawn(node: NodeState) -> None:
        process.launch(node, [sys.executable, "-c", "import time; time.sleep(600)"])

    monkeypatch.setattr(process, "spawn", spawn)
    monkeypatch.setattr(process, "wait_ready", lambda _node: None)
    monkeypatch.setattr(forming, "wait_whole", lambda _state: None)


def say(_line: str) -> None:
    """Tell nobody."""


def interrupted(*_arguments: object, **_options: object) -> None:
    raise KeyboardInterrupt


@pytest.mark.parametrize("step", [(forming, "wait_whole"), (process, "wait_ready"), (forming, "_issue")])
def test_a_cluster_that_was_cut_off_is_made_anew(
    plan: forming.Plan, monkeypatch: pytest.MonkeyPatch, step: tuple[object, str]
) -> None:
    with monkeypatch.context() as cut:
        cut.setattr(*step, interrupted)
        with pytest.raises(KeyboardInterrupt):
            forming.up(plan, say)
    left = plan.directory / "left"
    left.touch()

    made = forming.up(plan, say)

    assert not left.exists()
    assert process.alive(made.nodes[0])
    forming.end_all(made)


def test_the_nodes_of_a_cluster_that_was_cut_off_are_ended(plan: forming.Plan) -> None:
    """As after SIGKILL: nobody has stopped them."""
    begun = forming.up(plan, say)
    begun.whole = False
    begun.save()

    made = forming.up(plan, say)

    assert not process.alive(begun.nodes[0])
    forming.end_all(made)


def test_a_whole_cluster_is_started_again(plan: forming.Plan) -> None:
    forming.stop_all(forming.up(plan, say))
    kept = plan.directory / "kept"
    kept.touch()

    again = forming.up(plan, say)

    assert kept.exists()
    assert process.alive(again.nodes[0])
    forming.end_all(again)


def test_only_the_first_node_has_the_postgres_port_which_each_start_may_change(plan: forming.Plan) -> None:
    forming.stop_all(forming.up(replace(plan, postgres_port=1), say))

    again = forming.up(replace(plan, postgres_port=2), say)

    forming.end_all(again)
    assert load(plan.directory).nodes[0].settings["postgres.port"] == "2"
    assert "postgres.port" not in forming.newcomer(again, "node-2", "token", {}).settings


def test_another_number_of_nodes_than_a_cluster_has_is_refused(
    plan: forming.Plan, capsys: pytest.CaptureFixture[str]
) -> None:
    forming.stop_all(forming.up(plan, say))
    again = ["up", "--data", str(plan.directory)]

    assert main([*again, "--nodes", "4"]) == 1
    assert "has 1 data nodes" in capsys.readouterr().err
    assert main([*again, "--read-replicas", "1"]) == 1
    assert "has 0 read replicas" in capsys.readouterr().err

    assert main([*again, "--nodes", "1"]) == 0
    assert main(again) == 0, "who names no number wants the cluster that is there"
    assert main(["down", "--data", str(plan.directory)]) == 0


@pytest.mark.parametrize(
    ("flags", "reason"),
    [
        ("--port 1", "begins at port"),
        ("--shards 2", "started with 8 shards, not 2"),
        ("--hosts each", "has --hosts one, not each"),
        ("--metadata etcd", "has --metadata embedded, not etcd"),
        ("--etcd-members 3", "has 0 etcd members, not 3"),
        ("--set shards.count=2", "shards.count cannot be changed"),
    ],
)
def test_no_flag_is_ignored_on_an_existing_cluster(
    plan: forming.Plan, capsys: pytest.CaptureFixture[str], flags: str, reason: str
) -> None:
    forming.stop_all(forming.up(plan, say))

    assert main(["up", "--data", str(plan.directory), *flags.split()]) == 1
    assert reason in capsys.readouterr().err


@pytest.mark.slow
def test_a_new_setting_restarts_the_nodes_unless_it_is_invalid(
    plan: forming.Plan, capsys: pytest.CaptureFixture[str]
) -> None:
    (before,) = forming.up(plan, say).nodes
    again = ["up", "--data", str(plan.directory), "--set"]
    try:
        assert main([*again, "log.level=loud"]) == 1
        assert "log.level" in capsys.readouterr().err
        assert load(plan.directory).nodes == [before]
        assert process.alive(before)

        assert main([*again, "log.level=debug"]) == 0
        (after,) = load(plan.directory).nodes
        assert (after.settings["log.level"], process.alive(after), process.alive(before)) == ("debug", True, False)

        assert main([*again, "log.level=debug"]) == 0
        assert process.alive(after)
    finally:
        forming.end_all(load(plan.directory))


def test_a_copy_of_a_cluster_is_not_taken_for_it(plan: forming.Plan, capsys: pytest.CaptureFixture[str]) -> None:
    """Whoever removes the copy would remove the cluster."""
    made = forming.up(plan, say)
    copy = plan.directory.with_name("copy")
    shutil.copytree(plan.directory, copy)

    assert main(["down", "--delete", "--data", str(copy)]) == 1

    assert str(plan.directory) in capsys.readouterr().err
    assert process.alive(made.nodes[0])
    assert main(["down", "--delete", "--data", str(plan.directory)]) == 0
    assert (plan.directory.exists(), copy.exists()) == (False, True)


def test_a_port_in_use_is_said_with_a_flag_that_each_command_has(plan: forming.Plan) -> None:
    with socket.create_server(("127.0.0.1", plan.base_port)), pytest.raises(ClusterError, match="--port N"):
        forming.up(plan, say)

    assert parser().parse_args(["up", "--port", "9000"]).base_port == 9000
