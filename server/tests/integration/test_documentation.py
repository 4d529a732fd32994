"""The examples in README.md and docs/, also those of the previous release, run as they are written on a real node.

Python blocks run one after the other in one interpreter a page; sh blocks run in one shell a page, and every request
they make must be answered as well as the page says.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import sys

import pytest

from server.tests.process import Fleet
from tools import previous

pytestmark = pytest.mark.slow

_DOCUMENTED = "http://127.0.0.1:8080"
_BLOCK = re.compile(r"^```(python|sh)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
# What the pages show on purpose beside success: not modified, and a precondition that does not hold.
_EXPECTED = {"200", "201", "204", "304", "412"}
# Needs the demo's data, which tools/demo/tests loads.
_SKIPPED = {
    "docs/develop/demo-data.md": "sh",
    "docs/develop/aql.md": "python",
    "docs/develop/graphs.md": "python",
    # Needs packages that are installed apart: integrations/tests runs it.
    "docs/develop/langchain.md": "python",
}


def _blocks(language: str) -> list[tuple[str, str]]:
    def joined(page: str) -> list[str]:
        texts = [text for kind, text in _BLOCK.findall(page) if kind == language]
        return ["\n".join(texts)] if texts else []

    found = []
    for name, program in (previous.examples("README.md", joined) | previous.examples("docs/**/*.md", joined)).items():
        page = name.removeprefix(f"{previous.PREVIOUS}/").removesuffix("-1")
        runnable = page == "docs/reference/themis-client.md" or not page.startswith("docs/reference/")
        if runnable and _SKIPPED.get(page) != language:
            found.append((name, program))
    return found


@pytest.mark.parametrize(("page", "program"), _blocks("python"), ids=lambda value: value if "/" in value[:40] else "")
def test_the_python_examples_run(page: str, program: str, fleet: Fleet) -> None:
    node = fleet.start()

    ended = subprocess.run(
        [sys.executable, "-"],
        input=program.replace(_DOCUMENTED, node.endpoint),
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )

    assert ended.returncode == 0, f"{page}\n{ended.stdout}\n{ended.stderr}"


@pytest.mark.skipif(shutil.which("curl") is None, reason="there is no curl on this machine")
@pytest.mark.parametrize(("page", "program"), _blocks("sh"), ids=lambda value: value if "/" in value[:40] else "")
def test_the_curl_examples_run(page: str, program: str, fleet: Fleet) -> None:
    node = fleet.start()
    reporting = "curl() { command curl -sS -w '%{stderr}<%{http_code}>' \"$@\"; }\n"

    ended = subprocess.run(
        ["sh", "-e"],
        input=reporting + program.replace(_DOCUMENTED, node.endpoint),
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )

    statuses = re.findall(r"<(\d+)>", ended.stderr)
    assert ended.returncode == 0, f"{page}\n{ended.stdout}\n{ended.stderr}"
    assert statuses, ended.stdout
    assert set(statuses) <= _EXPECTED, f"{page}: {statuses}\n{ended.stdout}"
