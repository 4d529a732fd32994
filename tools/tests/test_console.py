"""The committed console is of its sources and within its sizes, or a check says so."""

from __future__ import annotations

import random
import shutil
from pathlib import Path

import pytest

from tools import tree
from tools.console import budget, build
from tools.console.__main__ import main
from tools.steps import BootstrapError

FILES = {
    "index.html": b'<script src="./index-1.js"></script><link href="./theme-1.js">',
    "index-1.js": b"a",
    "theme-1.js": b"b",
    "monaco-1.js": b"c",
    "Chart-1.js": b"d",
}


@pytest.fixture
def sources(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A copy of the sources, with a committed console that is current."""
    for path in build.sources():
        copy = tmp_path / path.relative_to(tree.ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, copy)
    for name in ("CONSOLE", "JAVASCRIPT", "ROOT"):
        monkeypatch.setattr(tree, name, tmp_path / getattr(tree, name).relative_to(tree.ROOT))
    monkeypatch.setattr(build, "COMMITTED", tmp_path / "committed")
    monkeypatch.setattr(build, "SCRATCH", tmp_path / "scratch")
    monkeypatch.setattr(build, "build", lambda: FILES)
    assert main([]) == 0
    return tree.CONSOLE


@pytest.mark.parametrize(
    ("changed", "status"),
    [
        ("src/main.tsx", 1),
        ("src/new.ts", 1),
        ("package-lock.json", 1),
        ("../clients/javascript/src/values/json.ts", 1),
        ("src/new.test.ts", 0),
        ("src/api/spec.d.ts", 0),
    ],
)
def test_the_check_fails_when_what_is_built_has_changed(sources: Path, changed: str, status: int) -> None:
    (sources / changed).write_text("changed", encoding="utf-8")

    assert main(["--check"]) == status


@pytest.mark.usefixtures("sources")
def test_a_committed_file_that_the_sources_do_not_give_is_named(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--verify"]) == 0
    (build.COMMITTED / "theme-1.js.gz").write_bytes(build.packed(b"planted"))

    assert main(["--verify"]) == 1
    assert "differs in theme-1.js." in capsys.readouterr().err


def test_newer_sources_are_built_beside_the_committed_console(sources: Path) -> None:
    assert build.node_settings() == {}
    (sources / "src" / "new.ts").touch()

    assert build.node_settings() == {"THEMIS_HTTP_CONSOLE_DIR": str(build.SCRATCH)}
    assert build.differing(build.SCRATCH, FILES) == []


def test_without_node_the_older_console_is_served_and_called_so(
    sources: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def lacking() -> dict[str, bytes]:
        raise BootstrapError("This machine lacks Node")

    monkeypatch.setattr(build, "build", lacking)
    (sources / "src" / "new.ts").touch()

    assert build.node_settings() == {}
    assert "older than admin-ui/" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("name", "kib", "over"),
    [
        ("theme-1.js", 199, []),
        ("theme-1.js", 201, ["the shell"]),
        ("monaco-1.js", 701, ["Monaco's script"]),
        ("Chart-1.js", 1401, ["the largest other file", "all"]),
    ],
)
def test_what_is_too_large_is_named(name: str, kib: int, over: list[str]) -> None:
    shares = budget.shares({**FILES, name: random.Random(1).randbytes(kib * 1024)})

    assert [share.name for share in shares if share.is_over] == over
