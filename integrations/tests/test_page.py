"""What docs/develop/langchain.md shows runs as it is written."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from themis.testing import LocalNode

PAGE = Path(__file__).resolve().parents[2] / "docs" / "develop" / "langchain.md"


def test_the_examples_run(themis_node: LocalNode) -> None:
    blocks = re.findall(r"^```python\n(.*?)^```$", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)
    program = "\n".join(blocks).replace("http://127.0.0.1:8080", themis_node.url)
    done = subprocess.run(
        [sys.executable, "-"], input=program, capture_output=True, text=True, check=False, timeout=120
    )
    assert done.returncode == 0, done.stderr
    assert "Document(id='bread'" in done.stdout
    assert "['Analytical Engine']" in done.stdout
    assert "There are two." in done.stdout
    recent, hybrid, triplets, labels = done.stdout.splitlines()[-4:]
    assert "Baking bread" in recent
    assert "Filing taxes" not in recent
    assert "Filing taxes" in hybrid
    assert "wrote about" in triplets
    assert labels == "[{'label': 'machine', 'n': 1}, {'label': 'person', 'n': 1}]"
