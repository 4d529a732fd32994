"""One configuration is divided among the processes of a machine."""

from __future__ import annotations

from pathlib import Path

import pytest

from themis_server.cli import main
from themis_server.config import ConfigError, load
from themis_server.config.processes import process_settings
from themis_server.security.names import CertificateName

GIB = 1 << 30


def test_each_process_has_its_own_name_directory_ports_and_share_of_memory() -> None:
    given = {
        "node.processes": "4",
        "node.data_dir": "/d",
        "http.advertise": "http://[::1]:80",
        "peer.advertise": "h:90",
    }
    machine = load(None, {}, given)

    first, third = (load(None, {}, given | process_settings(machine, number, 16 * GIB)) for number in (1, 3))

    assert (first.node.id, first.node.data_dir, first.http, first.peer) == ("node-1", "/d", machine.http, machine.peer)
    assert (third.node.id, third.node.data_dir) == ("node-1.process-3", "/d/process-3")
    assert (third.http.port, third.http.advertise) == (8082, "http://[::1]:82")
    assert (third.peer.port, third.peer.advertise) == (9082, "h:92")
    assert first.memory.budget_bytes == third.memory.budget_bytes == 2 * GIB


@pytest.mark.parametrize(
    ("setting", "value", "problem"),
    [
        ("memory.budget_bytes", "255MiB", "128 MiB each"),
        ("peer.port", "8081", "do not overlap"),
        ("peer.port", "0", "consecutive ports"),
        ("http.port", "65535", "below 65536"),
        ("http.advertise", "http://localhost", "needs a port"),
        ("http.host", "0.0.0.0", "cannot share a generated certificate"),
        ("node.id", "n" * 54, "shorter id"),
        ("node.kind", "read_replica", "all data"),
    ],
)
def test_what_cannot_be_divided_is_refused(setting: str, value: str, problem: str) -> None:
    with pytest.raises(ConfigError, match=problem):
        process_settings(load(None, {}, {"node.processes": "2", setting: value}), 2, GIB)


@pytest.mark.parametrize("command", ["start", "encrypt", "keys check", "print-audit logins"])
def test_no_command_overlooks_a_process(tmp_path: Path, capsys: pytest.CaptureFixture[str], command: str) -> None:
    (tmp_path / "process-2").mkdir()
    (tmp_path / "process-2" / "node.json").touch()

    assert main([*command.split(), "--data", str(tmp_path)]) == 1
    assert "--processes 2" in capsys.readouterr().err


def test_a_certificate_covers_the_processes_of_its_machine_only() -> None:
    names = ["a", "a.process-2", "ab", "a.b", "b.process-2", "a.process-", "a.process-2.process-3"]

    assert [name for name in names if CertificateName("c", "node", "a").covers("c", name)] == names[:2]
    assert not CertificateName("c", "node", "a.process-2").covers("c", "a")
    assert not CertificateName("c", "client", "a").covers("c", "a")
    assert not CertificateName("d", "node", "a").covers("c", "a")


def test_a_process_does_not_start_alone(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["start", "--processes=2", "--process=2", "--data", str(tmp_path)]) == 1
    assert "start together" in capsys.readouterr().err
