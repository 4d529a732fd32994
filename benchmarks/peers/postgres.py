"""PostgreSQL with tables of jsonb under uuid keys.

Single documents are read by pgbench with a prepared statement. That is its own binary protocol, so the figure is for
orientation: no HTTP and no JSON text is made. Queries are asked through psql.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from benchmarks import process, servers
from benchmarks.load import documents
from benchmarks.load.queries import BenchmarkQuery
from benchmarks.load.rows import Rows
from benchmarks.load.transfers import Tally
from benchmarks.peers.database import END, Client, client
from benchmarks.peers.peer import Contender, PeerContext, PeerMissingError, install
from tools import ports

CONNECTIONS = 16
_GRACE_S = 60.0


class Postgres:
    """One PostgreSQL server with its default settings."""

    name = "PostgreSQL jsonb, pgbench -M prepared"

    @contextlib.contextmanager
    def running(self, setting: PeerContext) -> Iterator[Contender]:
        """Run it with the documents in it."""
        with started(setting.scratch) as server:
            server.execute(_fill(setting.stored), "VACUUM ANALYZE people")
            text = "SELECT doc FROM people WHERE id = md5((:i)::text)::uuid"
            yield server.contender(text, setting.stored)


class PostgresDatabase:
    """A loaded server, queried over one connection."""

    def __init__(self, name: str, pid: int, client: Client) -> None:
        self.name = name
        self.pid = pid
        self._client = client

    def ask(self, query: BenchmarkQuery) -> list[Any]:
        """Return the rows of the query's SQL."""
        return list(self.rows(query.sql))

    def rows(self, sql: str) -> Iterator[Any]:
        """Yield the rows of a statement."""
        return self._client.rows(f"{sql};\n\\echo {END}\n")


@contextlib.contextmanager
def postgres(setting: PeerContext, tables: Sequence[Rows], more: Sequence[str] = ()) -> Iterator[PostgresDatabase]:
    """Run it with `tables` and without parallel workers; raises `PeerMissingError`.

    The statements in `more` run between the load and ANALYZE.
    """
    with started(setting.scratch) as server:
        for rows in tables:
            server.take(rows)
        server.execute(*more, "VACUUM ANALYZE")
        with server.session(setting.scratch / "psql.log") as session:
            session.ask(f"SET max_parallel_workers_per_gather = 0;\n\\echo {END}\n")
            yield PostgresDatabase("PostgreSQL", server.pid, session)


@dataclass(frozen=True, slots=True)
class Server:
    """A running server; `connect` has the connection arguments of its client programs."""

    pid: int
    home: Path
    connect: list[str]
    programs: Path | None

    def url(self, database: str = "postgres") -> str:
        """Return the connection URL of a database."""
        host, port, user = self.connect[1::2]
        return f"postgresql://{user}@{host}:{port}/{database}"

    def execute(self, *commands: str) -> None:
        """Run commands, each by itself; raises `PeerMissingError` if one fails."""
        for command in commands:
            psql = [_program("psql", self.programs), "-Xq", "-v", "ON_ERROR_STOP=1"]
            install([*psql, "-c", command, *self.connect], self.home)

    def session(self, log: Path) -> contextlib.AbstractContextManager[Client]:
        """Open a psql session, whose errors go to `log`."""
        return client([_program("psql", self.programs), "-XAtq", "-v", "ON_ERROR_STOP=1", *self.connect], log)

    def take(self, rows: Rows) -> None:
        """Make a table of documents."""
        # No character of the documents is read as an escape.
        form = "FORMAT csv, DELIMITER E'\\t', QUOTE E'\\x01'"
        self.execute(
            f"CREATE TABLE {rows.name} (id uuid PRIMARY KEY, doc jsonb NOT NULL)",
            f"\\copy {rows.name} FROM '{rows.file}' WITH ({form})",
        )

    def dump(self, file: Path) -> None:
        """Write everything to a compressed file with pg_dump; raises `PeerMissingError` if that fails."""
        install([_program("pg_dump", self.programs), "-Fc", "-f", str(file), *self.connect], self.home)

    def restore(self, file: Path) -> None:
        """Load the file of `dump`; raises `PeerMissingError` if that fails."""
        *flags, database = self.connect
        install([_program("pg_restore", self.programs), *flags, "-d", database, str(file)], self.home)

    def copy_to(self, database: str) -> None:
        """Pipe pg_dump into psql; raises `ServerError`."""
        psql = [_program("psql", self.programs), "-Xq", "-v", "ON_ERROR_STOP=1", self.url(database)]
        with subprocess.Popen([_program("pg_dump", self.programs), self.url()], stdout=subprocess.PIPE) as dump:
            loaded = subprocess.run(psql, stdin=dump.stdout, capture_output=True, text=True, check=False)
        if dump.returncode or loaded.returncode:
            raise servers.ServerError(f"pg_dump | psql failed: {loaded.stderr.strip()[-500:]}")

    def contender(self, text: str, among: int) -> Contender:
        """Return a contender that runs a prepared query in pgbench, with a random `:i` below `among`."""
        script = f"\\set i random(0, {among - 1})\n{text};\n"

        def measure(duration_s: float, number: int) -> float:
            before_s = process.cpu_s(self.pid)
            count = parse_transactions(self.pgbench(script, duration_s, number))
            return count / (process.cpu_s(self.pid) - before_s)

        return measure

    def transactions(self, script: str, clients: int, duration_s: float, seed: int) -> Tally:
        """Run a script for one round, and retry its serialization failures; raises `ServerError`."""
        before_s = process.cpu_s(self.pid)
        output = self.pgbench(script, duration_s, seed, "--max-tries=0", clients=clients)
        # A conflict after the end of the round is not retried, and pgbench counts it as a failure.
        commits = parse_transactions(output, failures_max=clients)
        latency_ms = clients * duration_s / commits * 1000
        return Tally(commits, parse_retries(output), duration_s, latency_ms, process.cpu_s(self.pid) - before_s)

    def pgbench(self, script: str, duration_s: float, seed: int, *flags: str, clients: int = CONNECTIONS) -> str:
        """Run a script with prepared statements, and return pgbench's report; raises `ServerError`."""
        file = self.home.parent / "asked.sql"
        file.write_text(script, encoding="utf-8")
        command = [_program("pgbench", self.programs), "-n", "-M", "prepared", "-c", str(clients), "-j", "1"]
        command += ["-T", f"{duration_s:.0f}", f"--random-seed={seed}", *flags, "-f", str(file), *self.connect]
        ended = subprocess.run(command, capture_output=True, text=True, timeout=duration_s + _GRACE_S, check=False)
        if ended.returncode:
            raise servers.ServerError(f"pgbench failed: {ended.stderr.strip()[-500:]}")
        process.wait_until_quiet(self.pid)  # until the backends, too, have ended and been counted
        return ended.stdout


@contextlib.contextmanager
def started(scratch: Path, programs: Path | None = None) -> Iterator[Server]:
    """Make a database cluster and run it with its default settings, as an unprivileged user (it refuses root).

    `programs` is the folder of its programs; without one they are Debian's.
    """
    user = _user()
    home = scratch / "postgres"
    home.mkdir()
    if user is not None:
        scratch.chmod(0o711)
        shutil.chown(home, user)
    data, port = home / "data", ports.single()
    wrap = ["setpriv", f"--reuid={user}", f"--regid={_group(user)}", "--clear-groups"] if user else []
    initdb = [
        _program("initdb", programs),
        "--pgdata",
        str(data),
        "--username=bench",
        "--auth=trust",
        "--encoding=UTF8",
    ]
    install([*wrap, *initdb, "--no-locale"], home)
    command = [
        *wrap,
        _program("postgres", programs),
        "-D",
        str(data),
        "-p",
        str(port),
        "-h",
        servers.HOST,
        "-k",
        str(home),
    ]
    with servers.running(command, port, partial(_is_ready, programs), log=scratch / "postgres.log", cwd=home) as server:
        yield Server(server.pid, home, ["-h", servers.HOST, "-p", str(port), "-U", "bench", "postgres"], programs)


def _is_ready(programs: Path | None, port: int) -> bool:
    """Whether it takes connections: it listens before it does."""
    asked = [_program("pg_isready", programs), "-q", "-h", servers.HOST, "-p", str(port)]
    return subprocess.run(asked, check=False).returncode == 0


def parse_transactions(output: str, failures_max: int = 0) -> int:
    """Find how many transactions pgbench made; raises `ServerError` if it says none, or that too many failed."""
    made = re.search(r"^number of transactions actually processed: (\d+)", output, re.MULTILINE)
    failed = re.search(r"^number of failed transactions: (\d+)", output, re.MULTILINE)
    if made is None or not int(made[1]) or (failed is not None and int(failed[1]) > failures_max):
        raise servers.ServerError(f"pgbench reported failures or no transactions:\n{output.strip()[-1000:]}")
    return int(made[1])


def parse_retries(output: str) -> int:
    """Find how often pgbench retried after a serialization failure; raises `ServerError` if it does not say."""
    retries = re.search(r"^total number of retries: (\d+)", output, re.MULTILINE)
    if retries is None:
        raise servers.ServerError(f"pgbench reports no retries:\n{output.strip()[-1000:]}")
    return int(retries[1])


def _fill(stored: int) -> str:
    document = documents.document(0).decode().replace("'", "''")
    return (
        "CREATE TABLE people (id uuid PRIMARY KEY, doc jsonb NOT NULL);"
        "INSERT INTO people SELECT md5(i::text)::uuid, "
        f"jsonb_set('{document}', '{{name}}', to_jsonb('Person ' || i)) FROM generate_series(0, {stored - 1}) i;"
    )


def _program(name: str, programs: Path | None = None) -> str:
    """Find a program of PostgreSQL: in a folder, on the PATH, or where Debian keeps those of each version."""
    if programs is not None:
        return str(programs / name)
    versions = sorted(Path("/usr/lib/postgresql").glob(f"*/bin/{name}"))
    found = shutil.which(name) or (str(versions[-1]) if versions else None)
    if found is None:
        raise PeerMissingError(f"{name} is not installed; on Debian: apt-get install -y postgresql")
    return found


def _user() -> str | None:
    """Return the unprivileged user to run as, or None unless this process is root."""
    if os.geteuid() != 0:
        return None
    known = {entry.pw_name for entry in pwd.getpwall()}
    return "postgres" if "postgres" in known else "nobody"


def _group(user: str) -> int:
    return pwd.getpwnam(user).pw_gid
