"""The log of a node of a cluster: read as events over all its lives."""

from __future__ import annotations

import json
import mmap
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from tools.cluster import log, process


@dataclass
class _Program:
    log: str
    id: str = "node-0"
    pid: int = 0
    started: int = 0


def _line(size: int) -> bytes:
    """Return a JSON line of `size` bytes, its end included."""
    empty = len(json.dumps({"event": ""})) + 1
    return json.dumps({"event": "x" * (size - empty)}).encode() + b"\n"


def test_a_process_begins_on_a_line_of_its_own_behind_half_a_line(tmp_path: Path) -> None:
    file = tmp_path / "node.log"
    file.write_bytes(_line(mmap.PAGESIZE - 10) + _line(100)[:10])
    program = _Program(log=str(file))
    process.launch(program, [sys.executable, "-c", """print('{"event": "next"}')"""])
    assert process.wait_gone(program)
    assert [event["event"][:4] for event in log.events(file)] == ["xxxx", "next"]
    process.launch(program, [sys.executable, "-c", """print('{"event": "last"}')"""])
    assert process.wait_gone(program)
    assert file.read_bytes().endswith(b'{"event": "next"}\n{"event": "last"}\n')


def test_half_a_line_that_no_kill_explains_is_named(tmp_path: Path) -> None:
    file = tmp_path / "node.log"
    file.write_bytes(b'not JSON, like a traceback\n{"event": "ha\n' + _line(50))
    with pytest.raises(ValueError, match='"ha'):
        list(log.events(file))
