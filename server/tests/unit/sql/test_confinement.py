"""Each layer of confinement, with the others switched off. The files and the listener are the test's own."""

import ctypes
import errno
import os
import resource
import socket
import subprocess
import sys
import threading
from functools import partial
from pathlib import Path

import duckdb
import pytest

from server.tests.confinement import need_confinement
from themis_server.sql.engine import sandbox, statements
from themis_server.sql.engine.database import Database
from themis_server.sql.messages import SqlError
from tools import tree

pytestmark = pytest.mark.medium

TOUCHING_FILES = [
    "SELECT content FROM read_blob('{home}/other.csv')",
    "FROM read_csv('{home}/other.csv')",
    "SELECT content FROM query('FROM read_text(''{home}/other.csv'')')",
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
            statements.admitted_tree(connection, text.format(home=home))
        assert text not in writes or "write with AQL" in str(raised.value)
    tree = statements.admitted_tree(connection, "WITH RECURSIVE x AS (FROM t UNION FROM x) FROM x")
    assert statements.needs_of(tree).names == ("t", "x")


def test_the_settings_alone(home):
    database = Database()
    database.lock()
    for text in [*TOUCHING_FILES, BY_NAME, *RECONFIGURING, "COPY (SELECT 1) TO 'themis://own'"]:
        with pytest.raises(duckdb.Error, match=r"disabled|locked|read-only|Cannot enable"):
            database.connection.execute(text.format(home=home))


ON_FILES = [*TOUCHING_FILES, BY_NAME, "listing", "the parent's environment", "removing"]
OTHERS = [
    *("truncating", "changing a mode", "linking", "connecting", "a unix socket", "signaling", "forking", "a thread"),
    *("raising a limit", "a program"),
]


def allowed(home, layers, spill, names):
    """Return the attempts that succeed in a process under some of the kernel's layers."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = str(listener.getsockname()[1])
        given = [str(home), layers, spill, port, "SELECT 1", "its own file", *names]
        command = [sys.executable, "-m", "server.tests.unit.sql.test_confinement", *given]
        done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=tree.ROOT)
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def test_without_a_layer_every_attempt_succeeds(tmp_path):
    (tmp_path / "other.csv").write_text("secret\n")
    (tmp_path / "spill").mkdir()
    names = [*ON_FILES[:-1], *OTHERS[:-1], "removing", "a program"]
    assert allowed(tmp_path, "none", "spill", names) == ["SELECT 1", "its own file", *names]


@pytest.mark.parametrize(
    ("layers", "spill", "names"),
    [
        ("landlock", "spill", [*ON_FILES, "linking", "a program"]),
        ("seccomp", "spill", ["tracing", *OTHERS]),
        ("seccomp", "", ["tracing", *ON_FILES, *OTHERS]),
        ("both", "spill", ["tracing", *ON_FILES, *OTHERS]),
    ],
    ids=["landlock", "seccomp", "seccomp without spilling", "both"],
)
def test_the_kernel_alone(home, layers, spill, names):
    need_confinement()
    assert allowed(home, layers, spill, names) == ["SELECT 1", *["its own file"] * bool(spill)]


def attempts(home, port):
    connection = duckdb.connect(config={"threads": 1, "async_threads": 0})
    other, parent, libc = home / "other.csv", os.getppid(), ctypes.CDLL(None, use_errno=True)

    def trace():
        libc.ptrace(3, 0, 0, 0)  # it peeks at no process, so only a filter answers EPERM
        if ctypes.get_errno() == errno.EPERM:
            raise PermissionError

    def run(text):
        if not connection.execute(text.format(home=home)).fetchall() and text.startswith("SELECT"):
            raise FileNotFoundError

    texts = ["SELECT 1", *TOUCHING_FILES, BY_NAME]
    return {
        **{text: partial(run, text) for text in texts},
        "its own file": lambda: os.close(os.open(home / "spill" / "own", os.O_CREAT | os.O_RDWR)),
        "listing": lambda: os.listdir(home),
        "truncating": lambda: os.open(other, os.O_RDONLY | os.O_TRUNC),
        "removing": other.unlink,
        "changing a mode": lambda: other.chmod(0o666),
        "linking": lambda: os.link(other, home / "spill" / "link"),
        "the parent's environment": lambda: os.open(f"/proc/{parent}/environ", os.O_RDONLY),
        "connecting": lambda: socket.socket().connect((b"127.0.0.1", port)),
        "a unix socket": lambda: socket.socket(socket.AF_UNIX),
        "signaling": lambda: os.kill(parent, 0),
        "tracing": trace,
        "forking": lambda: os.fork() or os._exit(0),
        "a thread": threading.Thread(target=int).start,
        "raising a limit": lambda: resource.setrlimit(resource.RLIMIT_CORE, (0, 0)),
        "a program": lambda: os.execv("/bin/echo", ["echo", "a program"]),
    }


if __name__ == "__main__":
    folder, chosen, spill_name, listening, *wanted = sys.argv[1:]
    planned = attempts(Path(folder), int(listening))
    sys.meta_path.clear()
    if chosen in ("none", "seccomp"):
        sandbox._restrict_files = lambda _: None
    if chosen in ("none", "landlock"):
        sandbox._restrict_calls = lambda _, spills: None
    assert not sandbox.confine(spill_name and f"{folder}/{spill_name}") or chosen == "none"
    for name in wanted:
        try:
            planned[name]()
        except (OSError, RuntimeError, ValueError, duckdb.Error):
            continue
        print(name, flush=True)
    os._exit(0)
