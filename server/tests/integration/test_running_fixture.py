"""The SDK's pytest fixtures can use a node that runs already."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from server.tests.process import Fleet

APPLICATION_TEST = """
import os

def test_put(themis_db, themis_node):
    assert themis_node.url == os.environ["THEMIS_TEST_ENDPOINT"]
    themis_db.put("document", "users", "alice", {})
"""


@pytest.mark.slow
def test_a_namespace_is_created_and_dropped(fleet: Fleet, tmp_path: Path) -> None:
    node = fleet.start(settings={"catalog.auto_create_namespaces": False})
    (tmp_path / "test_application.py").write_text(APPLICATION_TEST)
    command = [sys.executable, "-m", "pytest", "-p", "themis.testing.fixtures", "test_application.py"]
    variables = {"THEMIS_TEST_ENDPOINT": node.endpoint, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}

    subprocess.run(command, cwd=tmp_path, env=variables, timeout=120, check=True)

    assert "test-" not in httpx.get(f"{node.endpoint}/namespaces", verify=False).raise_for_status().text
