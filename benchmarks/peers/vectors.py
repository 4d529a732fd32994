"""PostgreSQL with pgvector, the specialist for vectors."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

from benchmarks.peers import postgres
from benchmarks.peers.conda import installed
from benchmarks.peers.database import END, Client
from benchmarks.peers.peer import PeerContext

NAME: Final = "pgvector"
PGVECTOR: Final = ("pgvector=0.8", "postgresql")
_SETUP: Final = """
CREATE EXTENSION vector; SET maintenance_work_mem = '1GB'; SET hnsw.iterative_scan = strict_order; SET jit = off;
SET max_parallel_workers_per_gather = 0; SET max_parallel_maintenance_workers = 0"""


class PgVector:
    """A session. An HNSW index is scanned iteratively until enough rows pass the filter."""

    def __init__(self, pid: int, client: Client) -> None:
        self.pid = pid
        self._client = client

    def ask(self, sql: str) -> list[Any]:
        """Return the rows of statements, each of which must be JSON."""
        return self._client.ask(f"{sql};\n\\echo {END}\n")

    def copy(self, table: str, rows: Iterable[Sequence[object]]) -> None:
        """Store rows whose values have no tabs or backslashes."""
        lines = "".join("\t".join(map(str, row)) + "\n" for row in rows)
        self._client.ask(f"COPY {table} FROM STDIN;\n{lines}\\.\n\\echo {END}\n")


@contextlib.contextmanager
def pgvector(setting: PeerContext) -> Iterator[PgVector]:
    """Install it from conda-forge, once, and run it without parallel workers; raises `PeerMissingError`."""
    with (
        postgres.started(setting.scratch, installed(setting.programs, NAME, PGVECTOR)) as server,
        server.session(setting.scratch / "psql.log") as session,
    ):
        peer = PgVector(server.pid, session)
        peer.ask(_SETUP)
        yield peer
