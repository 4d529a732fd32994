"""Each layer of confinement, with the others switched off. The files and the listener are the test's own."""

import ctypes
import json
import os
import resource
import socket
import subprocess
import sys
import threading
from pathlib import Path

import duckdb
import pytest

from themis_server.sql.engine import sandbox, statements
from themis_server.sql.engine.database import Database
from themis_server.sql.messages import SqlError

pytestmark = pytest.mark.medium

TOUCHING_FILES = [
    "FROM read_blob('{home}/other.csv')",
    "FROM read_csv('{home}/other.csv')",
    "FROM query('FROM read_text(''{home}/other.csv'')')",
    "COPY (SELECT 1) TO '{home}/new.csv'",
    "COPY (SELECT 2) TO '{home}/other.csv' (USE_TMP_FILE false)",
    "ATTACH '{home}/new.db'",
    "EXPORT DATABASE '{home}/exported'",
]
BY_NAME = "FROM '{home}/other.csv'"
"""To the parser it is a table."""
RECONFIGURING = ["SET memory_limit = '9GB'", "SET enable_external_access = true", "LOAD '{home}/x.duckdb_extension'"]


@pytest.fixture
def home(tmp_path):
    (tmp_path / "other.csv").write_text("secret\n")
    (tmp_path / "spill").mkdir()
    yield tmp_path
    assert sorted([path.name for path in tmp_path.iterdir()]) == ["other.csv", "spill"]
    assert (tmp_path / "other.csv").read_text() == "secret\n"


def test_the_parser_alone(home):
    connection = duckdb.connect()
    writes = ["CREATE TABLE t AS SELECT 1", "WITH x AS (DELETE FROM t RETURNING *) FROM x", "SELECT 1; DROP VIEW t"]
    hidden = ["SELECT (FROM enable_logging())", "DESCRIBE FROM GLOB('*')", "FROM query_table('t')", "PRAGMA version"]
    for text in TOUCHING_FILES + RECONFIGURING + writes + hidden:
        with pytest.raises(SqlError) as raised:
            statements.admit(connection, text.format(home=home))
        assert text not in writes or "write with AQL" in str(raised.value)
    assert statements.admit(connection, "WITH RECURSIVE x AS (FROM t UNION FROM x) FROM x").names == ("t", "x")


def test_the_settings_alone(home):
    database = Database()
    database.lock()
    for text in [*TOUCHING_FILES, BY_NAME, *RECONFIGURING, "COPY (SELECT 1) TO 'themis://own'"]:
        with pytest.raises(duckdb.Error, match=r"disabled|locked|read-only|Cannot enable"):
            database.connection.execute(text.format(home=home))


@pytest.mark.parametrize("spill", ["", "spill"])
def test_the_kernel_alone(home, spill):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        command = [sys.executable, __file__, str(home), spill, str(listener.getsockname()[1])]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == {"unconfined": "", "allowed": ["SELECT 1", *["its own file"] * bool(spill)]}


def attempts(home, port):
    connection = duckdb.connect(config={"threads": 1, "async_threads": 0})
    other, parent, libc = home / "other.csv", os.getppid(), ctypes.CDLL(None, use_errno=True)

    def trace():
        if libc.ptrace(0, 0, 0, 0):  # PTRACE_TRACEME
            raise OSError(ctypes.get_errno(), "ptrace")

    texts = ["SELECT 1", *TOUCHING_FILES, BY_NAME]
    return {
        **{text: lambda text=text: connection.execute(text.format(home=home)).fetchall()[0] for text in texts},
        "its own file": lambda: os.close(os.open(home / "spill" / "own", os.O_CREAT | os.O_RDWR)),
        "listing": lambda: os.listdir(home),
        "truncating": lambda: os.open(other, os.O_RDONLY | os.O_TRUNC),
        "removing": other.unlink,
        "changing a mode": lambda: other.chmod(0o666),
        "linking": lambda: os.link(other, home / "spill" / "link"),
        "the parent's environment": Path(f"/proc/{parent}/environ").read_bytes,
        "connecting": lambda: socket.socket().connect((b"127.0.0.1", port)),
        "a unix socket": lambda: socket.socket(socket.AF_UNIX),
        "signaling": lambda: os.kill(parent, 0),
        "tracing": trace,
        "forking": lambda: os.fork() or os._exit(0),
        "a thread": threading.Thread(target=int).start,
        "a program": lambda: os.execv("/bin/false", ["false"]),
        "raising a limit": lambda: resource.setrlimit(resource.RLIMIT_CORE, (0, 0)),
    }


if __name__ == "__main__":
    folder, spill_name, listening = sys.argv[1:]
    planned, allowed = attempts(Path(folder), int(listening)), []
    sys.meta_path.clear()
    unconfined = sandbox.confine(spill_name and f"{folder}/{spill_name}")
    for name, attempt in planned.items():
        try:
            attempt()
        except (OSError, RuntimeError, ValueError, IndexError, duckdb.Error):
            continue
        allowed.append(name)
    print(json.dumps({"unconfined": unconfined, "allowed": allowed}), flush=True)
    os._exit(0)
