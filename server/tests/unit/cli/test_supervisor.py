"""The supervisor treats its processes as one service."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.medium

READY = "echo READY=1 >&$THEMISDB_SUPERVISOR_FD"


def supervise(folder: Path, scripts: dict[str, str], **variables: str) -> int:
    commands = {name: ["bash", "-c", script] for name, script in scripts.items()}
    program = f"from themis_server.cli.supervisor import Supervisor; print(Supervisor({commands}).run())"
    return int(
        subprocess.check_output([sys.executable, "-c", program], cwd=folder, env=os.environ | variables, timeout=60)
    )


def test_a_process_that_cannot_start_stops_the_others(tmp_path: Path) -> None:
    assert supervise(tmp_path, {"good": f"{READY}; exec sleep 100", "bad": "exit 1"}) == 1


def test_a_silent_process_is_killed_and_restarted(tmp_path: Path) -> None:
    script = f"if [ -e started ]; then kill $PPID; else touch started; {READY}; fi; exec sleep 100"

    assert supervise(tmp_path, {"stuck": script}, WATCHDOG_USEC="100000") == 0
