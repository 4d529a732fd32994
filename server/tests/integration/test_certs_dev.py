"""What `themis-server certs dev` makes and prints works as it is pasted."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from server.tests.process import SERVER, Fleet
from tools import ports

QUERY = "RETURN 6 * 7"


def run(folder: Path, *command: str, given: str = "") -> str:
    """Run a command as a user would who has the environment's programs on the PATH; return what it prints."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}
    environment["PATH"] = f"{SERVER.parent}:{environment['PATH']}"
    done = subprocess.run(
        command, cwd=folder, env=environment, input=given, capture_output=True, text=True, timeout=60, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_the_lines_to_paste_work(fleet: Fleet, tmp_path: Path) -> None:
    port = ports.single()
    printed = run(tmp_path, "themis-server", "certs", "dev", "--host", "localhost", "--port", str(port))
    settings = re.search(r"themis-server start --config (\S+)", printed)
    assert settings is not None
    fleet.start(config=tmp_path / settings[1], settings={"http.port": port})
    client = tmp_path / "certs" / "client"
    pasted = (client / "connect.txt").read_text()

    shell, curl = re.findall(r"^    ((?:themis|curl) .*)$", pasted, re.MULTILINE)
    assert "42" in run(client, "sh", "-c", shell, given=QUERY)
    if shutil.which("curl") is not None:
        assert '"api"' in run(client, "sh", "-c", curl)

    python = re.search(r"^Python\n\n(.*?)^\w", pasted, re.MULTILINE | re.DOTALL)
    assert python is not None
    program = re.sub("^    ", "", python[1], flags=re.MULTILINE) + f"print(list(db.query({QUERY!r})))\n"
    assert "42" in run(client, sys.executable, "-", given=program)
