"""docs/tutorial.md, also that of the previous release, works with the built packages, outside the source tree.

A block with a title is a file, a `bash` block is run, and a `text` block is output of the block before it.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from tools import ports, previous
from tools.package.tests.installing import environment_with, the

_BLOCK = re.compile(r'^```(\w+)(?: title="(.+?)")?\n(.*?)^```$', re.MULTILINE | re.DOTALL)
_PORT = re.compile(r"\b[89]08\d\b")
_SEPARATOR = "=== next block ==="
_RETIRED = re.compile(r' --set defaults=0\.7|defaults = "0\.7"\n\n')
"""What the upgrade step deletes from the previous release's tutorial."""
_TUTORIALS = previous.examples(
    "docs/tutorial.md", lambda page: [_RETIRED.sub("", "\n".join(one[0] for one in _BLOCK.finditer(page)))]
)


def follow(tutorial: str, programs: Path, folder: Path) -> None:
    """Run the tutorial on free ports, in one shell that stops at the first failure."""
    offset = ports.block() - 8080
    page = _PORT.sub(lambda port: str(int(port[0]) + offset), tutorial)
    commands: list[str] = []
    expected: dict[int, str] = {}
    for language, name, text in _BLOCK.findall(page):
        if name:
            (folder / name).write_text(text)
        elif language == "text":
            expected[len(commands) - 1] = text
        else:
            assert language == "bash", f"this block would not be tested:\n{text}"
            commands.append(text)

    outputs = _run(f"echo '{_SEPARATOR}'\n".join(commands), programs, folder).split(_SEPARATOR)

    assert expected
    for number, text in expected.items():
        assert text in outputs[number], f"{commands[number]}{outputs[number]}"


def _run(script: str, programs: Path, folder: Path) -> str:
    transcript = folder / "transcript"
    with transcript.open("w") as output:
        shell = subprocess.Popen(
            ["bash", "-ec", script],
            cwd=folder,
            env={"PATH": f"{programs}:/usr/bin:/bin", "HOME": str(folder)},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
    try:
        assert shell.wait() == 0, transcript.read_text()
    finally:
        with suppress(ProcessLookupError):  # only a failure leaves nodes running
            os.killpg(shell.pid, signal.SIGKILL)
    return transcript.read_text()


@pytest.mark.slow
@pytest.mark.timeout(900)
@pytest.mark.parametrize("name", _TUTORIALS)
def test_the_tutorial_works_as_written(name: str, tmp_path: Path) -> None:
    programs = environment_with(tmp_path / "venv", the("themis_server-*.whl"), the("themis_python-*.whl"))

    follow(_TUTORIALS[name], programs, tmp_path)
