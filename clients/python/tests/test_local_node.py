"""`themis.testing`: a node for users' own tests."""

from __future__ import annotations

import importlib.util
import os
import subprocess
import sys
from pathlib import Path

import pytest

from themis import ConfigurationError, ThemisClient, TooLarge
from themis.testing import LocalNode

pytestmark = pytest.mark.medium

needs_a_server = pytest.mark.skipif(
    importlib.util.find_spec("themis_server") is None, reason="themis-server is not installed"
)

USE = """
import pytest


def test_the_first(themis_db):
    themis_db.put("document", "users", "alice", {"name": "Alice"})
    assert themis_db.collection("users").count() == 1


def test_the_second(themis_db, themis_node):
    assert themis_db.collection("users").count() == 0
    assert themis_db.endpoints == [themis_node.url]


@pytest.mark.asyncio
@pytest.mark.parametrize("run", [1, 2])
async def test_the_database(themis_database, themis_async_database, run):
    await themis_async_database.collection("users").insert({"_key": "alice"})
    assert themis_database.collection("users").count() == 1
"""


@pytest.mark.slow
@needs_a_server
def test_a_node_runs_in_a_folder_that_vanishes(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr("tempfile.tempdir", None)
    monkeypatch.setenv("THEMIS_HTTP_PORT", "1")
    with LocalNode({"limits.body_bytes_max": 2000}) as node, ThemisClient(node.url) as db:
        assert len(list(tmp_path.iterdir())) == 1
        db.put("document", "users", "alice", {"name": "Alice"})
        with pytest.raises(TooLarge):
            db.put("document", "users", "bob", {"name": "b" * 3000})
    assert list(tmp_path.iterdir()) == []
    with ThemisClient(node.url) as db:
        assert not db.health(timeout=5).live


@pytest.mark.slow
@needs_a_server
def test_one_line_brings_the_fixtures(tmp_path: Path) -> None:
    (tmp_path / "conftest.py").write_text('pytest_plugins = ["themis.testing.fixtures"]\n')
    (tmp_path / "test_mine.py").write_text(USE)
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(tmp_path)]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert "4 passed" in done.stdout, done.stdout + done.stderr


@needs_a_server
def test_why_a_node_does_not_start_is_reported() -> None:
    with pytest.raises(ConfigurationError, match="colour"):
        LocalNode({"http.colour": "red"})


def test_without_a_server_it_reports_how_to_get_one(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("PATH", os.devnull)
    monkeypatch.setattr("sys.executable", str(tmp_path / "python"))
    monkeypatch.delenv("THEMIS_SERVER", raising=False)
    with pytest.raises(ConfigurationError, match="pip install themis-server"):
        LocalNode()
    monkeypatch.setenv("THEMIS_SERVER", "/nowhere/themis-server")
    with pytest.raises(ConfigurationError, match="THEMIS_SERVER is '/nowhere/themis-server'"):
        LocalNode()
