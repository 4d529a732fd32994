from __future__ import annotations

import json
import subprocess
import sys
import tomllib
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from pathlib import Path
from types import ModuleType

import pytest

from themis_server import __version__
from themis_server.cli import main
from themis_server.config import Config, load_with_origins
from themis_server.errors import StartRefusedError
from themis_server.portability import machine_memory_bytes
from themis_server.security.certificates import issue_node, make_ca


@pytest.fixture(autouse=True)
def _clean_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("THEMIS_HTTP_PORT", "THEMIS_NODE_DATA_DIR"):
        monkeypatch.delenv(name, raising=False)


class Node(ModuleType):
    """Stands where `themis_server.main` does and remembers what it was started with."""

    def __init__(self, outcome: int | Exception) -> None:
        super().__init__("themis_server.main")
        self.outcome = outcome
        self.started: list[Config] = []
        self.notes: list[str] = []

    def run(self, config: Config, notes: Sequence[str], *, reload_config: Callable[[], Config]) -> int:
        self.started.append(config)
        self.notes += notes
        self.reload_config = reload_config
        if isinstance(self.outcome, Exception):
            raise self.outcome
        return self.outcome


def node(monkeypatch: pytest.MonkeyPatch, outcome: int | Exception = 0) -> Node:
    standing_in = Node(outcome)
    monkeypatch.setitem(sys.modules, "themis_server.main", standing_in)
    monkeypatch.setattr("themis_server.main", standing_in, raising=False)
    return standing_in


def test_start_hands_the_configuration_to_the_node_and_returns_its_code(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    started = node(monkeypatch, 0)
    file = tmp_path / "themis.toml"
    file.write_text("[http]\nport = 1\n[log]\nlevel = 'error'\n")

    flags = ["--port", "9000", "--data", "/d", "--log-format", "json"]
    settings = ["--set", "shards.count=3", "--set", "node.rack=r2"]

    code = main(["start", "--config", str(file), *flags, *settings])

    assert code == 0
    (config,) = started.started
    assert (config.http.port, config.node.data_dir, config.log.format) == (9000, "/d", "json")
    assert (config.log.level, config.shards.count, config.node.rack) == ("error", 3, "r2")
    file.write_text("[log]\nlevel = 'info'\n")
    changed = started.reload_config()
    assert (changed.log.level, changed.http.port) == ("info", 9000)


def test_a_refused_start_says_why_in_plain_lines(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    node(monkeypatch, StartRefusedError("port 8080 is in use by another program"))

    assert main(["start"]) == 1

    printed = capsys.readouterr()
    assert printed.err == "themis-server: the node does not start\nport 8080 is in use by another program\n"
    assert printed.out == ""


def test_a_wrong_configuration_starts_nothing(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    started = node(monkeypatch)

    assert main(["start", "--set", "http.tls_key=key.pem"]) == 1

    assert started.started == []
    assert "http.tls_cert: is empty although http.tls_key is set" in capsys.readouterr().err


def test_a_kubernetes_service_variable_is_ignored_with_a_note(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    started = node(monkeypatch)
    monkeypatch.setenv("THEMIS_HTTP_PORT", "tcp://10.96.0.17:8080")
    (tmp_path / "themis.toml").write_text("")

    assert main(["start"]) == 0
    assert main(["config", "check", str(tmp_path / "themis.toml")]) == 0

    assert started.started == [load_with_origins(None, {}, {}, machine_bytes=machine_memory_bytes()).config]
    (note,) = started.notes
    assert "set by Kubernetes for its service themis-http; to set http.port" in note
    assert f"warning: {note}\n" in capsys.readouterr().err


def test_a_bug_is_not_reported_as_a_startup_error(monkeypatch: pytest.MonkeyPatch) -> None:
    node(monkeypatch, ZeroDivisionError("bug"))

    with pytest.raises(ZeroDivisionError):
        main(["start"])


@pytest.mark.parametrize(
    "argv",
    [[], ["strat"], ["start", "--set", "a"], ["start", "--por", "1"], ["config"], ["start", "--data=a", "--data=b"]],
)
def test_wrong_usage_exits_with_2(argv: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as exited:
        main(argv)

    assert exited.value.code == 2
    assert "usage: themis-server" in capsys.readouterr().err


def test_config_check_accepts_a_good_file(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = tmp_path / "themis.toml"
    file.write_text("[raft]\nfsync = false\n")

    assert main(["config", "check", str(file)]) == 0

    printed = capsys.readouterr()
    assert "the configuration is valid" in printed.out
    assert printed.err.startswith("warning: raft.fsync")


def test_config_check_names_what_is_wrong(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = tmp_path / "themis.toml"
    file.write_text("[http]\nprot = 1\n")

    assert main(["config", "check", str(file)]) == 1
    assert capsys.readouterr().err == f"http.prot ({file}:2): there is no such setting; did you mean http.port?\n"


def test_tls_files_are_checked_as_the_start_does(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    authority = make_ca(tmp_path, "themis", now=datetime.now(UTC))
    old, new = (issue_node(authority, name, [], tmp_path, now=datetime.now(UTC)) for name in ("old", "new"))
    started = node(monkeypatch)
    file = tmp_path / "themis.toml"
    file.write_text(f"[http]\ntls_cert = '{new.certificate}'\ntls_key = '{old.key}'\n")

    assert main(["config", "check", str(file)]) == main(["start", "--config", str(file)]) == 1

    why = f"http.tls_key: {old.key} is not the key of the first certificate in {new.certificate} (http.tls_cert)\n"
    assert capsys.readouterr().err == f"{why}themis-server: the node does not start\n{why}"
    assert started.started == []


def test_config_print_shows_the_effective_configuration(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("THEMIS_HTTP_PORT", "9000")

    assert main(["config", "print", "--set", "shards.count=3"]) == 0

    printed = capsys.readouterr().out
    assert tomllib.loads(printed)["http"]["port"] == 9000
    assert "port = 9000  # from THEMIS_HTTP_PORT" in printed
    assert "count = 3  # from command line" in printed


def test_set_says_to_delete_the_setting_defaults(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["config", "print", "--set", "defaults=0.7"]) == 1

    assert "defaults (command line): there is no such setting; delete it" in capsys.readouterr().err


def test_config_print_of_defaults_ignores_every_source(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("THEMIS_HTTP_PORT", "9000")

    assert main(["config", "print", "--defaults"]) == 0

    assert tomllib.loads(capsys.readouterr().out)["http"]["port"] == 8080


def test_config_print_refuses_what_start_would_refuse(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["config", "print", "--port", "x"]) == 1
    assert "http.port (command line): 'x' is not allowed" in capsys.readouterr().err


@pytest.mark.medium
def test_version_is_printed_as_text_and_json(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["version"]) == 0
    assert capsys.readouterr().out.startswith(f"themis-server {__version__} (Python ")

    assert main(["version", "-o", "json"]) == 0
    assert json.loads(capsys.readouterr().out)["server"] == __version__


@pytest.mark.medium
def test_a_closed_pipe_is_not_an_error() -> None:
    code = "import sys; from themis_server.cli import main; sys.exit(main(['config', 'print', '--defaults']))"
    command = subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert command.stdout is not None
    command.stdout.close()

    _, complaint = command.communicate(timeout=60)

    assert (command.returncode, complaint) == (0, b"")
